//! Reads the facts of a notice: the explanation, each loan's arrears, and the disputes that wait to be sent.

use std::collections::BTreeSet;

use interlock_engine::ledger::Result;
use interlock_engine::ledger::rows::PendingChangeRow;
use interlock_i18n::{Language, msg};
use interlock_node::sentences;
use interlock_record::{Statement, Time};
use interlock_wire::{Diagnose as _, v1};

use super::arrears::reported_arrears;
use super::text;
use crate::ReadContext;
use crate::activities::CountedPerson;
use crate::approvals::pending_statements;
use crate::borrower::{Borrower, PersonEvidence};
use crate::diagnostics::PartialFailure;
use crate::platform::borrower_part::with_disputed_flag;
use crate::queries::disputes::ground_number;
use crate::responses::stored_time;

impl ReadContext {
    /// What the borrower may be told at `at`.
    pub(crate) fn notice(
        &self,
        asked: &Borrower,
        (counted, past): (&CountedPerson, Option<Time>),
        at: Time,
        language: Language,
    ) -> Result<v1::GetNoticeResponse> {
        let readiness = Some(self.readiness.verdict().into());
        let mut explained = self.explanation(asked, at, (None, 1))?;
        counted.explain(&mut explained, past);
        let mut borrower = explained.borrower.unwrap_or_default();
        add_notice_facts(self, &mut borrower, asked, past, at)?;

        let gap = explained.decision.and_then(|it| it.warning_diagnostic);
        let mut diagnostics = Vec::from_iter(gap);
        let mut text = text(&borrower, at, language, &self.time_zone);
        if let Some(error) = &counted.error {
            let (note, failure) = if borrower.last_check.is_some() {
                (
                    msg!(notice_disputes_unknown),
                    PartialFailure::NoticeDisputes(error),
                )
            } else {
                (
                    msg!(notice_check_unknown),
                    PartialFailure::NoticeCheck(error),
                )
            };
            text = format!("{text}\n{}", note.text(language));
            diagnostics.push(failure.diagnostic());
        }

        let (warning, warning_diagnostic) = sentences::why(&diagnostics);
        Ok(v1::GetNoticeResponse {
            warning,
            warning_diagnostic,
            diagnostics,
            readiness,
            text,
            time_zone: self.time_zone.iana_name().unwrap_or("UTC").to_owned(),
            borrower: Some(borrower),
        })
    }
}

/// Completes the borrower's part of an explanation. `past` is set if the caller chose the time. Blocks.
fn add_notice_facts(
    context: &ReadContext,
    part: &mut v1::BorrowerPart,
    borrower: &Borrower,
    past: Option<Time>,
    at: Time,
) -> Result<()> {
    let mut all = context.evidence(&context.profile(borrower)?)?;
    all.retain(|tag, _| !context.settings.placeholders.contains(tag));
    part.arrears = reported_arrears(context, &all, at)?;
    for dispute in &mut part.disputes {
        dispute.received_at = super::received::received_at(context, dispute)?;
    }
    if past.is_none() {
        add_pending_disputes(context, part, &all, at)?;
    }
    if may_be_victim(part) {
        part.repayment_helps = false;
    }
    Ok(())
}

/// Lists the disputes that wait for a second person, and no longer invites them. Other requests stay
/// out of a notice: no borrower has asked for them, and a fraud suspect must not be warned.
fn add_pending_disputes(
    context: &ReadContext,
    part: &mut v1::BorrowerPart,
    all: &PersonEvidence,
    at: Time,
) -> Result<()> {
    let find = |id: &[u8]| {
        all.values()
            .find_map(|it| Some((it, it.ids.flags.iter().position(|it| it.0 == id)?)))
    };

    let mut covered = BTreeSet::new();
    for row in PendingChangeRow::pending(&context.store, at)?
        .iter()
        .filter(|it| it.is_dispute)
    {
        for statement in pending_statements(row) {
            if let Statement::Dispute(dispute) = statement
                && !covered.contains(&dispute.flag)
                && let Some((known, index)) = find(&dispute.flag.0)
            {
                let state = v1::BorrowerDispute {
                    since: context.audit_entry(row.id)?.at,
                    deadline: stored_time(row.due_at),
                    ground: ground_number(dispute.ground),
                    ..Default::default()
                };
                part.pending_disputes
                    .push(with_disputed_flag(context, state, known, index)?);
                covered.extend(context.flags_of_request(row, all)?);
            }
        }
    }

    part.disputable_flags
        .retain(|id| covered.iter().all(|it| it.0 != id.as_slice()));
    for principal in &mut part.reasons {
        let reason = principal.reason();
        let mut left = part
            .disputable_flags
            .iter()
            .filter_map(|id| find(id.as_slice()));
        principal.disputable &= left
            .any(|(known, index)| v1::Reason::from(known.evidence.flags[index].reason) == reason);
    }
    Ok(())
}

/// Whether the debts may be an impostor's. Disputes of applications and loans are listed without their ground.
pub(super) fn may_be_victim(part: &v1::BorrowerPart) -> bool {
    part.protection.is_some()
        || part
            .disputes
            .iter()
            .chain(&part.pending_disputes)
            .any(|it| {
                (it.ground() == v1::DisputeGround::NotMine || it.activities > 0)
                    && it.outcome() != v1::Outcome::Rejected
            })
}
