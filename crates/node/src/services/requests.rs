//! Converts requests of the API to statements: checks every field, and replaces raw identifiers by
//! tags.

use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::{IdempotencyKey, OBSERVED_WHEN_SIGNED, PublishOptions};
use interlock_record::{
    Cure, Digest, Dispute, Erase, FeedId, FeedNumber, Flag, IdType, Measure, Recall, Receipt,
    Release, Resolve, Statement, StatementId, SubjectTag, Time, Withdraw, find_identifier, hex,
};
use interlock_wire::v1::{self, subject::By};
use interlock_wire::{Violations, time};
use prost::Message;
use prost_types::Timestamp;
use sha2::{Digest as _, Sha256};
use tonic::Status;

use super::borrower::{Borrower, Resolver, Usage, wipe_identifiers};
use super::diagnostics::{ContainsIdentifier, InvalidItem, Tolerated};
use super::warning;
use crate::custody::peppers::Peppers;

/// The most flags of one request.
pub(super) const MAX_FLAGS: usize = 1_000;
/// The longest idempotency key, in bytes.
pub(super) const MAX_KEY_BYTES: usize = 128;

/// How many entries a list has by default, and at most.
pub(super) type PageSize = (u32, u32);

/// The most statements that one call asks for.
const STATEMENTS_ASKED: usize = 1_000;

/// A value of a request whose fields are right, or the status that lists what is wrong.
pub(super) type Validated<T> = Result<T, Status>;

/// The path of a field below another. It is formatted only if the field is wrong.
struct FieldPath<'a>(&'a str, &'a str);

impl From<FieldPath<'_>> for String {
    fn from(FieldPath(parent, name): FieldPath<'_>) -> Self {
        format!("{parent}.{name}")
    }
}

/// Checks a text of the platform's own, which is stored, or signed and sent to every member.
pub(super) fn free_text(field: impl Into<String>, text: &str, violations: &mut Violations) {
    if let Some(id_type) = find_identifier(text) {
        violations.add_coded(field, &ContainsIdentifier(id_type));
    }
}

/// The longest reference of the platform's own, in bytes.
const MAX_REFERENCE_BYTES: usize = 128;

/// Checks the length and characters of a reference that stays at this node.
pub(super) fn reference_format(field: impl Into<String>, text: &str, violations: &mut Violations) {
    if text.len() > MAX_REFERENCE_BYTES || text.chars().any(char::is_control) {
        let expected =
            format!("expected at most {MAX_REFERENCE_BYTES} bytes without control characters");
        violations.add(field, expected);
    }
}

pub(super) fn non_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

/// A statement to publish.
#[derive(Debug)]
pub(super) struct Draft {
    /// Its index in the request.
    pub index: usize,
    pub statement: Statement,
    pub terms: PublishOptions,
    /// The reference of the borrower's notice, which is not signed.
    pub notice: Option<String>,
    /// The identifiers of the person it is about, if the request named one.
    pub borrower: Vec<IdentifierTags>,
}

impl Draft {
    pub(super) fn new(index: usize, statement: Statement, borrower: Vec<IdentifierTags>) -> Self {
        Self { index, statement, terms: PublishOptions::default(), notice: None, borrower }
    }

    /// Every tag of the borrower whom the request named.
    pub(super) fn named_tags(&self) -> Vec<SubjectTag> {
        self.borrower.iter().flat_map(|it| it.all.iter().copied()).collect()
    }
}

pub(super) fn statement_id(
    field: impl Into<String>,
    bytes: &[u8],
    violations: &mut Violations,
) -> Option<StatementId> {
    let id = StatementId::from_slice(bytes).ok_or("expected a statement id of 32 bytes");
    violations.check(field, id)
}

/// Up to 1,000 statements.
pub(super) fn statement_ids(
    ids: &[Vec<u8>],
    violations: &mut Violations,
) -> Option<Vec<StatementId>> {
    if ids.len() > STATEMENTS_ASKED {
        violations.add("statements", format!("expected at most {STATEMENTS_ASKED} flags"));
        return None;
    }
    let ids = ids.iter().enumerate();
    let ids = ids.map(|(at, id)| statement_id(format!("statements[{at}]"), id, violations));
    ids.collect::<Vec<_>>().into_iter().collect()
}

/// A time that need not be given.
#[expect(
    clippy::option_option,
    reason = "the outer is none for a wrong value, the inner for a missing one"
)]
pub(super) fn optional_time(
    field: impl Into<String>,
    timestamp: Option<&Timestamp>,
    violations: &mut Violations,
) -> Option<Option<Time>> {
    match timestamp {
        None => Some(None),
        Some(timestamp) => violations.check(field, time(timestamp)).map(Some),
    }
}

/// Times up to this one stand for "unset": year 1 in Go and .NET, 1900 in spreadsheets and databases,
/// and the Unix epoch in any time zone.
const LAST_UNSET_SECOND: i64 = 86_400;

/// The optional time of an event. An unset value is refused: the event would silently never count.
#[expect(clippy::option_option, reason = "as for `optional_time`")]
pub(super) fn event_time(
    field: impl Into<String>,
    timestamp: Option<&Timestamp>,
    violations: &mut Violations,
) -> Option<Option<Time>> {
    if let Some(Ok(unset)) = timestamp.filter(|at| at.seconds <= LAST_UNSET_SECOND).map(time) {
        violations.add(
            field,
            format!("expected the time of the event, got {unset}, which looks like an unset value"),
        );
        return None;
    }
    optional_time(field, timestamp, violations)
}

/// As [`event_time`], but an unset value is only warned about unless `api.strict_input` is set.
#[expect(clippy::option_option, reason = "as for `optional_time`")]
pub(super) fn observation_time(
    resolver: &Resolver,
    field: impl Into<String>,
    timestamp: Option<&Timestamp>,
    violations: &mut Violations,
) -> Option<Option<Time>> {
    if !resolver.is_strict && timestamp.is_some_and(|at| at.seconds <= LAST_UNSET_SECOND) {
        warning::note_input(Tolerated::UnsetTime);
        return optional_time(field, timestamp, violations);
    }
    event_time(field, timestamp, violations)
}

/// A measure, whose number may be one that this version does not know.
pub(super) fn measure(
    field: impl Into<String>,
    number: i32,
    violations: &mut Violations,
) -> Option<Measure> {
    let measure = u32::try_from(number).ok().and_then(Measure::from_number);
    violations.check(field, measure.ok_or("expected a measure"))
}

/// The number of entries that a list may have.
pub(super) fn page_limit(
    limit: u32,
    (default, most): PageSize,
    violations: &mut Violations,
) -> usize {
    let limit = if limit == 0 { default } else { limit };
    if limit > most {
        violations.add("limit", format!("expected 1 to {most}, got {limit}"));
    }
    usize::try_from(limit).unwrap_or(usize::MAX)
}

/// What makes a repeated request the same write: its idempotency key, and a digest that tells it
/// from another request with that key. `None` without a key. Identifiers in the request must have
/// been replaced by tags.
pub(super) fn idempotency(
    peppers: &Peppers,
    method: &str,
    key: String,
    request: &impl Message,
) -> Option<IdempotencyKey> {
    (!key.is_empty()).then(|| {
        // 128 bits rule out collisions, and take no more room than a generated key.
        let digests = peppers.all().map(|(_, pepper)| hex(&pepper.key_digest(&key).0[..16]));
        IdempotencyKey {
            key_digests: digests.collect(),
            ..IdempotencyKey::new(key, digest(method, request))
        }
    })
}

fn digest(method: &str, request: &impl Message) -> Digest {
    digest_of_bytes(method, &request.encode_to_vec())
}

pub(super) fn digest_of_bytes(method: &str, encoded: &[u8]) -> Digest {
    let mut hash = Sha256::new();
    hash.update(b"interlock/request/v1\0");
    hash.update(method.as_bytes());
    hash.update([0]);
    hash.update(encoded);
    Digest(hash.finalize().into())
}

/// Checks a key's length. A request that names someone uses [`Resolver::check_key`].
pub(super) fn idempotency_key(key: &str, violations: &mut Violations) {
    if key.len() > MAX_KEY_BYTES {
        violations.add("idempotency_key", format!("expected at most {MAX_KEY_BYTES} bytes"));
    }
}

/// The flags of a request.
#[derive(Debug)]
pub(super) struct FlagStatements {
    pub statements: Vec<Draft>,
    /// The places of those that are malformed, and what is wrong; none where one makes the whole request wrong.
    pub malformed: Vec<(usize, InvalidItem)>,
}

/// What this node asks of flags.
#[derive(Debug, Clone, Copy)]
pub(super) struct FlagRules {
    /// When a flag's ground was observed at the latest: other clocks may be a little ahead.
    pub latest: Time,
    /// Whether it needs the reference of the notice that the borrower got.
    pub needs_notice: bool,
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
        violations.add("flags", format!("expected 1 to {MAX_FLAGS} flags, got {count}"));
        wipe_identifiers(request.flags.iter_mut().filter_map(|draft| draft.subject.as_mut()));
        return violations.finish(None);
    }
    let (mut statements, mut malformed) = (Vec::with_capacity(count), Vec::new());
    let mut first = None;
    for (index, draft) in request.flags.iter_mut().enumerate() {
        let field = format!("flags[{index}]");
        let terms = PublishOptions { is_new: draft.is_new, within_quota };
        let notice = non_empty(&draft.notice_ref);
        let drafted = |(statement, borrower)| Draft { index, statement, terms, notice, borrower };
        if !request.partial {
            let flag = flag(resolver, &field, draft, rules, &mut violations);
            statements.extend(flag.map(drafted));
            continue;
        }
        let mut of_flag = Violations::default();
        let flag = flag(resolver, &field, draft, rules, &mut of_flag);
        match of_flag.finish(flag) {
            Ok(flag) => statements.push(drafted(flag)),
            Err(status) => {
                malformed.push((index, InvalidItem(status.clone())));
                first.get_or_insert(status);
            }
        }
    }
    if let Some(status) = first.filter(|_| statements.is_empty()) {
        return Err(status);
    }
    violations.finish(Some(FlagStatements { statements, malformed }))
}

fn flag(
    resolver: &Resolver,
    field: &str,
    draft: &mut v1::FlagDraft,
    FlagRules { latest, needs_notice }: FlagRules,
    violations: &mut Violations,
) -> Option<(Statement, Vec<IdentifierTags>)> {
    let at = |name| FieldPath(field, name);
    let given_as = match draft.subject.as_ref().and_then(|subject| subject.by.as_ref()) {
        Some(By::Identifier(raw)) => raw.id_type(),
        _ => v1::IdType::Unspecified,
    };
    let borrower = resolver.subject(
        &[field, ".subject"].concat(),
        draft.subject.as_mut(),
        Usage::Record,
        violations,
    );
    let known = borrower.as_ref().map(|borrower| borrower.preferred().id_type);
    let id_type = match (known, draft.id_type()) {
        (Some(Some(of_identifier)), v1::IdType::Unspecified) => Some(of_identifier),
        (Some(Some(of_identifier)), given) => {
            if given != given_as && IdType::try_from(given) != Ok(of_identifier) {
                violations
                    .add(at("id_type"), format!("expected the identifier's, {of_identifier}"));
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
    let applied_measure = measure(at("applied_measure"), draft.applied_measure, violations);
    let observed_at =
        observation_time(resolver, at("observed_at"), draft.observed_at.as_ref(), violations)
            .map(|observed_at| observed_at.unwrap_or(OBSERVED_WHEN_SIGNED));
    if draft.observed_at.is_some() && observed_at.is_some_and(|observed_at| observed_at > latest) {
        let now = resolver.now;
        violations.add(at("observed_at"), format!("expected a time that has come: it is {now}"));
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
    free_text(at("rule_version"), &draft.rule_version, violations);
    resolver.check_reference(at("case_ref"), &draft.case_ref, borrower.as_ref(), violations);
    resolver.check_reference(at("notice_ref"), &draft.notice_ref, borrower.as_ref(), violations);
    reference_format(at("notice_ref"), &draft.notice_ref, violations);
    if needs_notice && draft.notice_ref.is_empty() {
        violations.add(at("notice_ref"), "required by this node's configuration, but not given");
    }
    let identifier = IdentifierTags { id_type, ..borrower?.identifiers.pop()? };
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
    violations.check(field, statement.encode())?;
    Some((statement, vec![identifier]))
}

pub(super) fn withdraw(request: &v1::WithdrawRequest) -> Validated<Statement> {
    let mut violations = Violations::default();
    idempotency_key(&request.idempotency_key, &mut violations);
    let statement = statement_id("statement", &request.statement, &mut violations);
    let cause = violations.check("cause", request.cause().try_into());
    let both = statement.zip(cause);
    violations
        .finish(both.map(|(statement, cause)| Statement::Withdraw(Withdraw { statement, cause })))
}

pub(super) fn recall(request: &v1::RecallRequest) -> Validated<Recall> {
    let mut violations = Violations::default();
    idempotency_key(&request.idempotency_key, &mut violations);
    let from = optional_time("from", request.from.as_ref(), &mut violations);
    let to = optional_time("to", request.to.as_ref(), &mut violations);
    // A reason that this version does not know must not count as none, which would recall more.
    let reason = match v1::Reason::try_from(request.reason) {
        Ok(v1::Reason::Unspecified) => Some(None),
        Ok(reason) => violations.check("reason", reason.try_into()).map(Some),
        Err(_) => violations.check("reason", Err("expected a reason")),
    };
    let cause = violations.check("cause", request.cause().try_into());
    free_text("rule_version", &request.rule_version, &mut violations);
    let version = (!request.rule_version.is_empty()).then(|| request.rule_version.clone());
    if from == Some(None) && to == Some(None) && reason == Some(None) && version.is_none() {
        violations.add("from", "expected at least one of from, to, rule_version and reason");
    }
    let recall = (|| {
        let recall =
            Recall { from: from?, to: to?, rule_version: version, reason: reason?, cause: cause? };
        violations.check("recall", Statement::Recall(recall.clone()).encode())?;
        Some(recall)
    })();
    violations.finish(recall)
}

pub(super) fn dispute(
    resolver: &Resolver,
    request: &mut v1::OpenDisputeRequest,
) -> Validated<(Statement, Option<Borrower>)> {
    let mut violations = Violations::default();
    resolver.check_key(&request.idempotency_key, &mut violations);
    let ground = super::disputes::ground(request.ground, &mut violations);
    let flag = statement_id("flag", &request.flag, &mut violations);
    let borrower = request
        .borrower
        .as_mut()
        .and_then(|given| resolver.borrower("borrower", Some(given), Usage::Read, &mut violations));
    violations.finish(flag.map(|flag| (Statement::Dispute(Dispute { flag, ground }), borrower)))
}

pub(super) fn resolve(request: &v1::ResolveDisputeRequest) -> Validated<Statement> {
    let mut violations = Violations::default();
    idempotency_key(&request.idempotency_key, &mut violations);
    let flag = statement_id("flag", &request.flag, &mut violations);
    let outcome = violations.check("outcome", request.outcome().try_into());
    let both = flag.zip(outcome);
    violations.finish(both.map(|(flag, outcome)| Statement::Resolve(Resolve { flag, outcome })))
}

pub(super) fn release(request: &v1::ReleaseRequest) -> Validated<Statement> {
    let mut violations = Violations::default();
    idempotency_key(&request.idempotency_key, &mut violations);
    let member = violations.check("member", request.member.parse());
    if request.feed == 0 {
        violations.add("feed", "expected the number of a feed, from 1");
    }
    if request.sequence == 0 {
        violations.add("sequence", "expected a sequence number from 1");
    }
    violations.finish(member.map(|member| {
        let feed = FeedId { member, number: FeedNumber(request.feed) };
        Statement::Release(Release { feed, sequence: request.sequence })
    }))
}

pub(super) fn erase(request: &v1::EraseRequest) -> Validated<Erase> {
    let mut violations = Violations::default();
    idempotency_key(&request.idempotency_key, &mut violations);
    let statement = statement_id("statement", &request.statement, &mut violations);
    let ground = violations.check("ground", request.ground().try_into());
    let both = statement.zip(ground);
    violations.finish(both.map(|(statement, ground)| Erase { statement, ground }))
}

pub(super) fn cure(
    resolver: &Resolver,
    request: &mut v1::RaiseCureRequest,
) -> Validated<(Statement, Borrower)> {
    let mut violations = Violations::default();
    resolver.check_key(&request.idempotency_key, &mut violations);
    let fields = (request.subject.as_mut(), request.borrower.as_mut());
    let borrower = resolver.either("", fields, Usage::Write, &mut violations);
    let kind = violations.check("kind", request.kind().try_into());
    resolver.check_existing_case(&request.case_ref, borrower.as_ref(), &mut violations);
    let cure = borrower.zip(kind).and_then(|(borrower, kind)| {
        let (subject, case_ref) = (borrower.preferred().current, non_empty(&request.case_ref));
        let statement = Statement::Cure(Cure { subject, kind, case_ref });
        violations.check("case_ref", statement.encode())?;
        Some((statement, borrower))
    });
    violations.finish(cure)
}

pub(super) fn receipt(
    resolver: &Resolver,
    request: &mut v1::ReportReceiptRequest,
) -> Validated<Draft> {
    let mut violations = Violations::default();
    resolver.check_key(&request.idempotency_key, &mut violations);
    let borrower =
        resolver.subject("subject", request.subject.as_mut(), Usage::Write, &mut violations);
    let measure = measure("measure", request.measure, &mut violations);
    let caused_by: Option<Vec<StatementId>> = request
        .caused_by
        .iter()
        .enumerate()
        .map(|(index, id)| statement_id(format!("caused_by[{index}]"), id, &mut violations))
        .collect();
    let receipt = (|| {
        let borrower = borrower?;
        let subject = borrower.preferred().current;
        let receipt = Receipt { subject, measure: measure?, caused_by: caused_by? };
        let statement = Statement::Receipt(receipt);
        violations.check("caused_by", statement.encode())?;
        Some(Draft::new(0, statement, borrower.identifiers))
    })();
    violations.finish(receipt)
}

#[cfg(test)]
mod tests;
