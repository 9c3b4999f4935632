//! Converts a `RaiseFlags` request to flags.

use interlock_engine::ledger::rows::DraftSource;
use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::{OBSERVED_WHEN_SIGNED, PublishOptions};
use interlock_node::sentences::AddCoded as _;
use interlock_record::{Digest, Flag, IdType, Statement, StatementId, Time};
use interlock_wire::Violations;
use interlock_wire::v1::{self, subject::By};

use super::fields::{
    event_time, free_text, measure, non_empty, optional_time, reference_format, statement_id,
};
use super::{Draft, Validated};
use crate::ReadContext;
use crate::borrower::{Names, Resolver, Usage, wipe_identifiers};
use crate::diagnostics::InvalidItem;

/// The most flags of one request.
pub(super) const MAX_FLAGS: usize = 1_000;

/// The path of a field below another. It is formatted only if the field is wrong.
struct FieldPath<'a>(&'a str, &'a str);

impl From<FieldPath<'_>> for String {
    fn from(FieldPath(parent, name): FieldPath<'_>) -> Self {
        format!("{parent}.{name}")
    }
}

/// The flags of a request.
#[derive(Debug)]
pub(crate) struct FlagStatements {
    pub statements: Vec<Draft>,
    /// The index and error of each malformed flag. Empty unless the request is `partial`.
    pub malformed: Vec<(usize, InvalidItem)>,
}

/// This node's requirements for flags.
#[derive(Debug, Clone, Copy)]
pub(super) struct FlagRules {
    /// The latest `observed_at` that is accepted. Other clocks may be slightly ahead.
    pub latest: Time,
    /// Whether it needs the reference of the notice that the borrower got.
    pub needs_notice: bool,
}

impl ReadContext {
    /// Validates a request's flags, and returns them with the resolver of their subjects.
    pub(crate) async fn read_flags(
        &self,
        request: &mut v1::RaiseFlagsRequest,
        needs_notice: bool,
    ) -> Validated<(Resolver, FlagStatements)> {
        let subjects = request.flags.iter().filter_map(|it| it.subject.as_ref());
        let resolver = self.resolver(Names::default().subjects(subjects)).await?;
        let skew = self.charters.now().newest().limits.max_clock_skew;
        let rules = FlagRules {
            latest: resolver.now.plus(skew),
            needs_notice,
        };
        let statements = flags(&resolver, request, rules)?;
        Ok((resolver, statements))
    }
}

/// The flags of a request.
pub(super) fn flags(
    resolver: &Resolver,
    request: &mut v1::RaiseFlagsRequest,
    rules: FlagRules,
) -> Validated<FlagStatements> {
    let mut violations = Violations::default();
    resolver.check_key(&request.idempotency_key, &mut violations);
    let within_quota = request.over_quota() == v1::OverQuota::Refuse;
    let count = request.flags.len();
    if count == 0 || count > MAX_FLAGS {
        violations.add(
            "flags",
            format!("expected 1 to {MAX_FLAGS} flags, got {count}"),
        );
        wipe_identifiers(
            request
                .flags
                .iter_mut()
                .filter_map(|draft| draft.subject.as_mut()),
        );
        return violations.finish(None);
    }

    let mut statements = Vec::with_capacity(count);
    let mut malformed = Vec::new();

    for (index, draft) in request.flags.iter_mut().enumerate() {
        let field = format!("flags[{index}]");
        let terms = PublishOptions {
            is_new: draft.is_new,
            within_quota,
            source: match draft.applied_measure {
                Some(_) => DraftSource::Caller,
                None => DraftSource::CallerWithoutMeasure,
            },
            ..PublishOptions::default()
        };
        let notice = non_empty(&draft.notice_ref);
        let drafted = |(statement, borrower)| Draft {
            index,
            statement,
            terms,
            notice,
            borrower,
        };

        if !request.partial {
            let flag = flag(resolver, &field, draft, rules, &mut violations);
            statements.extend(flag.map(drafted));
            continue;
        }
        let mut of_flag = Violations::default();
        let flag = flag(resolver, &field, draft, rules, &mut of_flag);
        match of_flag.finish(flag) {
            Ok(flag) => statements.push(drafted(flag)),
            Err(status) => malformed.push((index, InvalidItem(status))),
        }
    }

    if statements.is_empty()
        && let Some((_, InvalidItem(first))) = malformed.first()
    {
        return Err(first.clone());
    }
    violations.finish(Some(FlagStatements {
        statements,
        malformed,
    }))
}

fn flag(
    resolver: &Resolver,
    field: &str,
    draft: &mut v1::FlagDraft,
    FlagRules {
        latest,
        needs_notice,
    }: FlagRules,
    violations: &mut Violations,
) -> Option<(Statement, Vec<IdentifierTags>)> {
    let at = |name| FieldPath(field, name);
    let given_as = match draft
        .subject
        .as_ref()
        .and_then(|subject| subject.by.as_ref())
    {
        Some(By::Identifier(raw)) => raw.id_type(),
        _ => v1::IdType::Unspecified,
    };
    let borrower = resolver.subject(
        &[field, ".subject"].concat(),
        draft.subject.as_mut(),
        Usage::Record,
        violations,
    );

    let known = borrower
        .as_ref()
        .map(|borrower| borrower.preferred().id_type);
    let id_type = match (known, draft.id_type()) {
        (Some(Some(of_identifier)), v1::IdType::Unspecified) => Some(of_identifier),
        (Some(Some(of_identifier)), given) => {
            // A residence permit can normalise to an ID_NUMBER, so the type as given is accepted too.
            if given != given_as && IdType::try_from(given) != Ok(of_identifier) {
                violations.add(
                    at("id_type"),
                    format!("expected the identifier's, {of_identifier}"),
                );
            }
            Some(of_identifier)
        }
        // The identifier is wrong, which is a violation already.
        (None, given) if given == v1::IdType::Unspecified || given == given_as => None,
        (_, given) => resolver
            .id_type(given)
            .map_err(|error| violations.add_coded(at("id_type"), &error))
            .ok(),
    };

    let reason = violations.check(at("reason"), draft.reason().try_into());
    let severity = violations.check(at("severity"), draft.severity().try_into());
    let confidence = u8::try_from(draft.confidence)
        .ok()
        .filter(|confidence| (1..=100).contains(confidence))
        .ok_or("expected a whole number from 1 to 100");
    let confidence = violations.check(at("confidence"), confidence);
    let applied_measure = draft.applied_measure.unwrap_or_default();
    let applied_measure = measure(at("applied_measure"), applied_measure, violations);

    let observed_at = event_time(at("observed_at"), draft.observed_at.as_ref(), violations)
        .map(|observed_at| observed_at.unwrap_or(OBSERVED_WHEN_SIGNED));
    if draft.observed_at.is_some() && observed_at.is_some_and(|observed_at| observed_at > latest) {
        let now = resolver.now;
        violations.add(
            at("observed_at"),
            format!("expected a time that is not in the future: it is {now}"),
        );
    }
    let expires_at = optional_time(at("expires_at"), draft.expires_at.as_ref(), violations);

    let evidence_digest = match draft.evidence_digest.as_slice() {
        [] => Some(None),
        bytes => {
            let digest = Digest::from_slice(bytes).ok_or("expected a digest of 32 bytes");
            violations.check(at("evidence_digest"), digest).map(Some)
        }
    };
    let derived_from: Option<Vec<StatementId>> = draft
        .derived_from
        .iter()
        .enumerate()
        .map(|(index, id)| statement_id(format!("{field}.derived_from[{index}]"), id, violations))
        .collect();

    free_text(
        resolver.country,
        at("rule_version"),
        &draft.rule_version,
        violations,
    );
    resolver.check_foreign(
        at("rule_version"),
        &draft.rule_version,
        borrower.as_ref(),
        violations,
    );
    resolver.check_reference(
        at("case_ref"),
        &draft.case_ref,
        borrower.as_ref(),
        violations,
    );
    resolver.check_reference(
        at("notice_ref"),
        &draft.notice_ref,
        borrower.as_ref(),
        violations,
    );
    reference_format(at("notice_ref"), &draft.notice_ref, violations);
    if needs_notice && draft.notice_ref.is_empty() {
        violations.add(
            at("notice_ref"),
            "required: the reference of the notice that the borrower got, unless local.require_notice is off",
        );
    }

    let identifier = IdentifierTags {
        id_type,
        ..borrower?.identifiers.pop()?
    };
    let statement = Statement::Flag(Flag {
        subject: identifier.current,
        id_type: id_type?,
        reason: reason?,
        severity: severity?,
        confidence: confidence?,
        applied_measure: applied_measure?,
        observed_at: observed_at?,
        expires_at: expires_at?,
        evidence_digest: evidence_digest?,
        rule_version: non_empty(&draft.rule_version),
        case_ref: non_empty(&draft.case_ref),
        derived_from: derived_from?,
    });
    // Encoding applies the record format's own limits, including the statement's total size.
    violations.check(field, statement.encode())?;
    Some((statement, vec![identifier]))
}
