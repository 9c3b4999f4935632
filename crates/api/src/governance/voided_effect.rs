//! The effect on borrowers that `ListVoidedRecords` returns on request.

use interlock_engine::replica::voided_effect;
use interlock_record::FeedId;
use interlock_wire::v1;
use tonic::Result;

use crate::responses::{id_bytes, measure_number};
use crate::{ReadContext, read_store};

pub(super) async fn read_voided_effect(
    context: &ReadContext,
    feed: FeedId,
    last: u64,
) -> Result<v1::VoidedEffect> {
    let charters = context.charters.now();
    let effect = read_store(context, move |context| {
        voided_effect(context.evidence_reader(&charters), feed, last)
    })
    .await?;
    let rises = effect
        .rises
        .groups
        .into_iter()
        .map(|((from, to), group)| v1::MeasureMove {
            from: measure_number(from),
            to: measure_number(to),
            people: group.count,
        });
    Ok(v1::VoidedEffect {
        repaid_flags: id_bytes(&effect.repaid_flags),
        repaid_loans: id_bytes(&effect.repaid_loans),
        rises: rises.collect(),
        partial: effect.is_partial,
    })
}
