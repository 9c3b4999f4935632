//! The effect on borrowers that `ListVoidedRecords` returns on request.

use interlock_engine::replica::{VoidedEffect, voided_effect};
use interlock_record::FeedId;
use interlock_wire::v1;
use tonic::Status;

use crate::responses::measure_number;
use crate::{ReadContext, read_store};

pub(super) async fn read_voided_effect(
    context: &ReadContext,
    feed: FeedId,
    last: u64,
) -> Result<v1::VoidedEffect, Status> {
    let context = context.clone();
    let charters = context.charters.now();
    let VoidedEffect {
        repaid_flags,
        repaid_loans,
        rises,
        is_partial,
    } = read_store(move || voided_effect(context.evidence_reader(&charters), feed, last)).await?;
    let rises = rises
        .groups
        .into_iter()
        .map(|((from, to), group)| v1::MeasureMove {
            from: measure_number(from),
            to: measure_number(to),
            people: group.count,
        });
    Ok(v1::VoidedEffect {
        repaid_flags: repaid_flags.iter().map(|id| id.0.to_vec()).collect(),
        repaid_loans: repaid_loans.iter().map(|id| id.0.to_vec()).collect(),
        rises: rises.collect(),
        partial: is_partial,
    })
}
