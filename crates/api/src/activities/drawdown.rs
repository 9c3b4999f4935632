//! What `CheckDrawdown` adds to an application check: the borrower must have a running loan that this
//! member has shared. `counter/drawdown.rs` checks that at the counter. Without one, any loan will do.

use interlock_engine::ledger::Result;
use interlock_engine::local::IdentifierTags;
use interlock_record::SubjectTag;
use interlock_wire::{ErrorReason, refusal, v1};
use tonic::Status;

use crate::ReadContext;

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
) -> Result<Vec<IdentifierTags>> {
    let loan = node.stored_loan(number)?.filter(|it| it.is_running);
    let identifiers = loan.map_or_default(|it| it.identifiers());

    let is_borrower = personal_tags(&identifiers)
        .iter()
        .any(|it| tags.contains(it));
    Ok(if is_borrower { identifiers } else { Vec::new() })
}
