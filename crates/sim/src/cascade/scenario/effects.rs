//! `[effects]`: what measures do to requests for money.

use interlock_record::Measure;
use interlock_rules::text::Table;

use super::read::Read;
use super::read_parts::share;
use super::{PPM, Scenario};

/// What the measures below `ZERO_LIMIT` do, to draws and applications alike.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MeasureEffects {
    /// The chance that a lender's request for proof stops a loss, in parts per million.
    pub proof_stops_ppm: u64,
    /// The share that is still paid at `REDUCE_LIMIT`, in parts per million.
    pub reduced_ppm: u64,
}

impl Scenario {
    /// The chance that a request for proof stops someone who will not repay, in parts per million.
    pub fn proof_stops_ppm(&self) -> u64 {
        self.effects
            .map_or(self.review.confirms_true_ppm, |it| it.proof_stops_ppm)
    }

    /// Whether a lender asks for proof before it pays. With [`MeasureEffects`], a reduced limit includes the
    /// request, so that a more severe measure never pays more.
    pub(in crate::cascade) fn asks_for_proof(&self, measure: Measure) -> bool {
        measure == Measure::Review || (measure == Measure::ReduceLimit && self.effects.is_some())
    }

    /// How much of an amount a lender pays, once it has any proof that it asked for.
    pub(in crate::cascade) fn payable(&self, measure: Measure, amount: u64) -> u64 {
        match measure {
            Measure::None | Measure::Observe | Measure::Review => amount,
            Measure::ReduceLimit => {
                let ppm = self
                    .effects
                    .map_or(self.platforms.reduced_ppm, |it| it.reduced_ppm);
                // At most `MAX_AMOUNT * PPM`, which fits.
                amount * ppm / PPM
            }
            Measure::ZeroLimit | Measure::Freeze | Measure::Lock | Measure::Close => 0,
        }
    }
}

pub(super) fn effects(table: &mut Table<'_>) -> Read<MeasureEffects> {
    Ok(MeasureEffects {
        proof_stops_ppm: share(&table.require("proof_stops_ppm")?)?,
        reduced_ppm: share(&table.require("reduced_ppm")?)?,
    })
}
