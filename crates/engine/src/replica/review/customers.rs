//! Compares this member's customers in the forecasts without and with a draft.

use std::collections::BTreeSet;

use interlock_record::{Measure, Time};

use super::announced::ROWS_PER_PAGE;
use super::forecast::ForecastReplica;
use super::{ReviewBudget, ReviewError};
use crate::ledger::Result;
use crate::local::{Account, AppliedReason, ApplyInputs, MeasureMoves, Mode};

/// How customers' measures differ at one time. It counts only the people whom the draft affects.
#[derive(Debug)]
pub struct CustomerEffect {
    /// The time.
    pub at: Time,
    /// By the applied measures without and with the draft.
    pub moves: MeasureMoves,
    /// By the applied measure, and the one that releasing the brake would apply.
    pub braked: MeasureMoves,
    /// By the applied measure, and the one that waits for a manual confirmation.
    pub unconfirmed: MeasureMoves,
    /// By the applied measure, and what it would be without `exit_percent`.
    pub kept: MeasureMoves,
    /// Whether the brake is engaged at any moment since the review's previous time.
    pub brake_engaged: bool,
    /// The same without the draft.
    pub brake_engaged_without: bool,
}

pub(super) struct CustomerComparison<'a> {
    /// Without and with the draft.
    forecasts: [ForecastReplica<'a>; 2],
    /// The customers with a decision in either. A decision includes its future, so no others get one.
    references: Vec<String>,
}

/// One account's measures in one forecast.
struct AccountMeasures {
    applied: Measure,
    /// After the brake is released.
    released: Measure,
    /// What waits for a confirmation even then.
    proposed: Measure,
    /// Without `exit_percent`.
    entered: Measure,
}

impl<'a> CustomerComparison<'a> {
    pub(super) fn new(
        mut forecasts: [ForecastReplica<'a>; 2],
        budget: &mut ReviewBudget<'_>,
    ) -> Result<Self, ReviewError> {
        let mut references = BTreeSet::new();
        for forecast in &mut forecasts {
            forecast.follow_customers(&mut references, budget)?;
        }
        Ok(Self {
            forecasts,
            references: references.into_iter().collect(),
        })
    }

    /// Advances both forecasts to `at`, and compares them.
    pub(super) fn effect_at(
        &mut self,
        at: Time,
        budget: &mut ReviewBudget<'_>,
    ) -> Result<CustomerEffect, ReviewError> {
        let brake_engaged_without = self.forecasts[0].advance_to(at, budget)?;
        let brake_engaged = self.forecasts[1].advance_to(at, budget)?;
        let mut effect = CustomerEffect {
            at,
            moves: MeasureMoves::default(),
            braked: MeasureMoves::default(),
            unconfirmed: MeasureMoves::default(),
            kept: MeasureMoves::default(),
            brake_engaged,
            brake_engaged_without,
        };
        for page in self.references.chunks(ROWS_PER_PAGE) {
            for reference in page {
                let (_, without) = read_account(&self.forecasts[0], reference)?;
                let (account, with) = read_account(&self.forecasts[1], reference)?;
                effect.add(&account, &without, &with);
            }
            budget.end_batch()?;
        }
        Ok(effect)
    }
}

impl CustomerEffect {
    fn add(&mut self, account: &Account<'_>, without: &AccountMeasures, with: &AccountMeasures) {
        if without.applied != with.applied {
            self.moves
                .add_holder((without.applied, with.applied), account);
        }
        for (moves, holds, [old, new]) in [
            (
                &mut self.braked,
                with.released > with.applied,
                [without.released, with.released],
            ),
            (
                &mut self.unconfirmed,
                with.proposed > with.released,
                [without.proposed, with.proposed],
            ),
            (
                &mut self.kept,
                with.entered < with.applied,
                [without.entered, with.entered],
            ),
        ] {
            if holds && (without.applied, old) != (with.applied, new) {
                moves.add_holder((with.applied, new), account);
            }
        }
    }
}

fn read_account<'r>(
    forecast: &ForecastReplica<'_>,
    reference: &'r str,
) -> Result<(Account<'r>, AccountMeasures)> {
    let ForecastReplica {
        ledger, evaluator, ..
    } = forecast;
    let at = forecast.now;
    let settings = forecast.settings();
    let policies = &evaluator.policies;
    let account = Account::read(ledger, reference, evaluator.charters.at(at).pepper_epoch)?;

    let [mut applied, mut released, mut proposed, mut entered] = [Measure::None; 4];
    let tags = if settings.mode == Mode::Real {
        &account.profile.tags[..]
    } else {
        &[]
    };
    for rows in tags {
        let scope = rows.scope();
        let mut local = account.profile.local(rows, settings);
        let of_tag = ApplyInputs {
            scope,
            policies,
            local: &local,
        }
        .apply(at);
        applied = applied.max(of_tag.measure);
        if of_tag.because == AppliedReason::Overridden {
            entered = entered.max(of_tag.measure);
        } else if of_tag.measure > entered {
            let evidence = evaluator.evidence(ledger, rows.tag)?;
            entered = entered.max(evaluator.entered(&evidence, at).min(of_tag.measure));
        }

        // Releasing the brake leaves out the customers whose measure was refused.
        if local.braked.is_some() && local.refusal.as_ref().is_none_or(|it| it.ended) {
            local.to_mut().braked = None;
        }
        let unbraked = ApplyInputs {
            scope,
            policies,
            local: &local,
        };
        released = released.max(unbraked.apply(at).measure);
        proposed = proposed.max(unbraked.proposal(at).map_or(Measure::None, |it| it.measure));
    }

    Ok((
        account,
        AccountMeasures {
            applied,
            released,
            proposed,
            entered,
        },
    ))
}
