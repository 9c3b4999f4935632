//! What `CheckDrawdown` adds to an application check: the borrower must have a running loan that this
//! member has shared. `counter/drawdown.rs` checks that at the counter, and this file in the feeds.

use interlock_engine::ledger::LedgerError;
use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::{activities_of_case, subject_evidence};
use interlock_record::{ActivityKind, SubjectTag};
use interlock_rules::timeline::disproved_at;
use interlock_wire::{ErrorReason, refusal, v1};
use tonic::Status;

use super::super::{ReadContext, read_store};
use super::check::Application;

/// Converts the request, so that it can take the path of an application. The loan becomes `case_ref`.
pub(super) fn as_application(request: v1::CheckDrawdownRequest) -> v1::CheckApplicationRequest {
    v1::CheckApplicationRequest {
        applicant: request.applicant,
        id_type: request.id_type,
        case_ref: request.loan,
        purpose: request.purpose,
        consent: request.consent,
        partial: request.partial,
        attributes: request.attributes,
        allow_unknown_counts: request.allow_unknown_counts,
        ..Default::default()
    }
}

pub(super) fn no_running_loan() -> Status {
    refusal(
        ErrorReason::NoSuchEntry,
        "this borrower has no running, shared loan with that number, or it is too old to count, \
         or a dispute has ended its count: name another loan, or check the drawdown as an application",
    )
}

/// The tags that identify the person. If there is a document, this leaves out phones, cards and devices,
/// which others may use too.
pub(super) fn personal_tags(identifiers: &[IdentifierTags]) -> Vec<SubjectTag> {
    let mut identifiers = identifiers.to_vec();
    IdentifierTags::retain_personal(&mut identifiers);
    identifiers.into_iter().flat_map(|it| it.all).collect()
}

/// The borrower's identifiers according to the reports on a loan. Empty unless the reports share the loan
/// as running, and name one of these tags. Blocks.
pub(super) fn reported_borrower(
    node: &ReadContext,
    number: &str,
    tags: &[SubjectTag],
) -> Result<Vec<IdentifierTags>, LedgerError> {
    let charters = node.charters.now();
    let loan = node
        .evidence_reader(&charters)
        .loan(number)?
        .filter(|it| it.is_running);
    let identifiers = loan.map(|it| it.identifiers()).unwrap_or_default();

    let is_borrower = personal_tags(&identifiers)
        .iter()
        .any(|it| tags.contains(it));
    Ok(if is_borrower { identifiers } else { Vec::new() })
}

/// Refuses a drawdown unless its loan is running, according to the feeds or to the loan's reports.
pub(super) async fn require_loan_in_feeds(
    node: &ReadContext,
    drawdown: &Application,
) -> Result<(), Status> {
    let node = node.clone();
    let borrower = drawdown.applicant.borrower.clone();
    let number = drawdown.number().to_owned();
    let is_running = read_store(move || {
        let tags = personal_tags(&node.expand(borrower)?.identifiers);
        for tag in &tags {
            if runs_under(&node, *tag, &number)? {
                return Ok(true);
            }
        }
        Ok(!reported_borrower(&node, &number, &tags)?.is_empty())
    });

    if is_running.await? {
        Ok(())
    } else {
        Err(no_running_loan())
    }
}

/// Whether the feeds have this member's loan under `tag`, and neither a withdrawal nor a dispute has ended
/// it. A dispute ends it unless it is rejected, or is still open and within its deadline.
fn runs_under(node: &ReadContext, tag: SubjectTag, number: &str) -> Result<bool, LedgerError> {
    let charters = node.charters.now();
    let known = subject_evidence(&node.store, &charters, tag)?;
    let mut own = activities_of_case(&known, node.me, (tag, number));
    own.retain(|it| it.kind == ActivityKind::Granted && !it.is_withdrawn);

    let mut all = known.ids.activities.iter().zip(&known.evidence.activities);
    Ok(all.any(|(id, activity)| {
        own.iter().any(|it| it.id == *id)
            && disproved_at(charters.policies(), activity).is_none_or(|at| node.now() < at)
    }))
}
