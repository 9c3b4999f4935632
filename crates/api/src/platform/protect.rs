//! `Protect`: raising and ending the marker of a victim of identity theft.

use std::collections::BTreeSet;

use interlock_engine::ledger::Result;
use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::{OBSERVED_WHEN_SIGNED, subject_evidence};
use interlock_node::access::{Caller, require_role_of};
use interlock_record::{
    Digest, Flag, Measure, Position, Reason, Severity, Statement, SubjectTag, Withdraw,
    WithdrawCause,
};
use interlock_rules::timeline::{EvaluationContext, over_at};
use interlock_wire::methods::Method;
use interlock_wire::{ErrorReason, Violations, refusal, timestamp, v1};
use tonic::{Response, Status};

use crate::borrower::{Borrower, Names, Resolver, Usage};
use crate::queries::records::verified_record;
use crate::requests::{Draft, person};
use crate::responses::id_bytes;
use crate::{PlatformService, ReadContext, Reply, random_bytes, read_store};

const VICTIM: Reason = Reason::IdentityTheftVictim;

impl PlatformService {
    pub(super) async fn set_protection(
        &self,
        mut request: v1::ProtectRequest,
        origin: &person::Origin,
    ) -> Reply<v1::PublishResponse> {
        let (resolver, _, drafts) = protection(self, &mut request).await?;
        resolver.check_audited(origin, &[&request.why, &request.by])?;
        let person = Some(person::or_account(&request.by, &request.why, origin)?);

        let key = std::mem::take(&mut request.idempotency_key);
        let request = resolver.idempotency(origin.method.name(), key, &request);
        if !drafts.is_empty() {
            return self
                .write
                .publish_drafts(origin, request, drafts, person)
                .await;
        }

        // A retry finds nothing left to withdraw, and gets the statements of the first call.
        let earlier = self
            .write
            .publish_some(origin, request, drafts, person)
            .await?;
        if let Some(earlier) = earlier.filter(|it| !it.statements.is_empty()) {
            let withdrawn = v1::StatementOutcome {
                effect: v1::StatementEffect::InEffect.into(),
                ..Default::default()
            };
            return Ok(Response::new(v1::PublishResponse {
                statements: id_bytes(&earlier.statements),
                time: Some(timestamp(earlier.time)),
                sequence: earlier.sequence,
                repeated_request: true,
                outcomes: vec![withdrawn; earlier.statements.len()],
                measures_hidden: true,
                ..Default::default()
            }));
        }
        Err(no_marker())
    }
}

/// Validates a request, and returns its borrower and the statements to write.
pub(crate) async fn protection(
    context: &ReadContext,
    request: &mut v1::ProtectRequest,
) -> Result<(Resolver, Borrower, Vec<Draft>), Status> {
    // Ending a protection is what an impostor would ask a clerk for.
    if request.end {
        require_role_of(Method::Withdraw, &Caller::require()?)?;
    }

    let resolver = context
        .resolver(Names::of(None, request.borrower.as_ref()))
        .await?;
    let mut violations = Violations::default();
    resolver.check_key(&request.idempotency_key, &mut violations);
    let usage = if request.end {
        Usage::Write
    } else {
        Usage::Record
    };
    let borrower = resolver.borrower(
        "borrower",
        request.borrower.as_mut(),
        usage,
        &mut violations,
    );
    let borrower = context.with_customer(violations.finish(borrower)?).await?;

    let drafts = if request.end {
        let borrower = borrower.clone();
        read_store(context, move |reader| {
            marker_withdrawals(&reader, &borrower)
        })
        .await?
    } else {
        require_markers(context, &resolver)?;
        let call = Digest(random_bytes()?);
        markers(borrower.identifiers.clone(), call)
    };
    Ok((resolver, borrower, drafts))
}

/// Refuses a marker that would protect nobody.
fn require_markers(context: &ReadContext, resolver: &Resolver) -> Result<(), Status> {
    let charters = context.charters.now();
    let rules = resolver.rules;
    let required = VICTIM.since_rules();
    let problem = match charters.policies().at(resolver.now).reasons.get(&VICTIM) {
        _ if rules < required => {
            format!("rules = {required}, but the charter has rules = {rules}")
        }
        Some(reason) if reason.base(Severity::High) > 0 => return Ok(()),
        _ => format!("a policy with points for [reason.{VICTIM}]"),
    };
    let message = format!("the victim marker needs {problem}: see interlock charter propose");
    Err(refusal(ErrorReason::NeedsRules, message))
}

/// Withdraws this member's markers under all of the borrower's tags, and under those that were
/// marked together with them. Blocks.
fn marker_withdrawals(context: &ReadContext, borrower: &Borrower) -> Result<Vec<Draft>> {
    let charters = context.charters.now();
    let setting = EvaluationContext::consortium(&charters);
    let mut drafts = Vec::new();
    let mut pending: BTreeSet<_> = borrower.tags().collect();
    let mut seen = BTreeSet::new();
    while let Some(tag) = pending.pop_first() {
        if !seen.insert(tag) {
            continue;
        }

        let known = subject_evidence(&context.store, &charters, tag)?;
        let over = over_at(&setting, &known.evidence, context.now()).flags;
        let own = known
            .evidence
            .flags
            .iter()
            .rev()
            .filter(|flag| flag.reason == VICTIM && flag.position.member == context.me);
        // A renewal may have named fewer documents. Markers from before an earlier end link nothing.
        for marker in own.take_while(|flag| flag.withdrawn_at.is_none()) {
            pending.extend(marked_with(context, marker.position)?);
        }

        for ((flag, statement), is_over) in
            known.evidence.flags.iter().zip(known.ids.flags).zip(over)
        {
            if flag.reason == VICTIM && flag.position.member == context.me && !is_over {
                let withdraw = Withdraw {
                    statement,
                    cause: WithdrawCause::ExpiredEarly,
                };
                drafts.push(Draft::new(
                    drafts.len(),
                    Statement::Withdraw(withdraw),
                    Vec::new(),
                ));
            }
        }
    }
    Ok(drafts)
}

/// The tags that one call marked, given one of its markers. Blocks.
fn marked_with(context: &ReadContext, marker: Position) -> Result<Vec<SubjectTag>> {
    let feed = marker.feed_id();
    let Some(record) = verified_record(&context.store, feed, marker.sequence)? else {
        return Ok(Vec::new());
    };

    let statements = record.statements(context.charters.now().rules_at(marker.time));
    let markers: Vec<_> = statements
        .filter_map(|(index, _, statement)| match statement {
            Ok(Statement::Flag(flag)) if flag.reason == VICTIM => {
                Some((index, flag.evidence_digest?, flag.subject))
            }
            _ => None,
        })
        .collect();
    let call = markers
        .iter()
        .find(|(index, ..)| *index == marker.index)
        .map(|(_, call, _)| call);
    Ok(markers
        .iter()
        .filter(|(_, other, _)| Some(other) == call)
        .map(|(.., tag)| *tag)
        .collect())
}

/// The status for ending a protection that does not exist.
pub(crate) fn no_marker() -> Status {
    let why = "this member has no victim marker on the borrower; only the member that raised one can end it";
    refusal(ErrorReason::NothingToLift, why)
}

/// One marker for each identity document, since an impostor may present any of them. Several
/// markers share `call` as their evidence digest, because their record may also hold other people's.
fn markers(mut identifiers: Vec<IdentifierTags>, call: Digest) -> Vec<Draft> {
    if identifiers.iter().any(IdentifierTags::is_document) {
        identifiers.retain(IdentifierTags::is_document);
    }
    let evidence_digest = (identifiers.len() > 1).then_some(call);
    let drafts = identifiers
        .into_iter()
        .enumerate()
        .filter_map(|(index, identifier)| {
            let flag = Flag {
                subject: identifier.current,
                id_type: identifier.id_type?,
                reason: VICTIM,
                severity: Severity::High,
                confidence: 100,
                applied_measure: Measure::Review,
                observed_at: OBSERVED_WHEN_SIGNED,
                expires_at: None,
                evidence_digest,
                rule_version: None,
                case_ref: None,
                derived_from: Vec::new(),
            };
            Some(Draft::new(index, Statement::Flag(flag), vec![identifier]))
        });
    drafts.collect()
}
