//! A copy of the replica that runs ahead in time without new records.
//!
//! It decides only on customers' tags. No other tag affects them, not even through the brake.

use std::collections::BTreeSet;

use interlock_record::{SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_rules::timeline::Perspective;

use super::announced::{ROWS_PER_PAGE, ScheduleEvaluator};
use super::{ReviewBudget, ReviewError, ReviewedNode};
use crate::ledger::rows::{DecisionRow, LocalRow, StoredRow as _};
use crate::ledger::{Column, ForecastLedger, Ledger as _, Result};
use crate::local::LocalSettings;
use crate::replica::Replica;
use crate::replica::replication::revisit::{RevisitCause, revisit, revisit_all};
use crate::replica::step::work::Work;

pub(super) struct ForecastReplica<'a> {
    pub replica: Replica,
    pub ledger: ForecastLedger<'a>,
    pub now: Time,
    /// Evaluates as this member does.
    pub evaluator: ScheduleEvaluator,
}

impl<'a> ForecastReplica<'a> {
    /// Copies the node, lets it adopt `changed` if that is given, and finishes re-evaluating.
    pub(super) fn start(
        node: &ReviewedNode<'a>,
        changed: Option<Charters>,
        budget: &mut ReviewBudget<'_>,
    ) -> Result<Self, ReviewError> {
        let mut replica = Replica::reader(node.ledger, node.charters.clone(), node.feed)?;
        replica
            .decisions
            .set_settings(node.ledger, node.settings.clone())?;

        let charters = changed.as_ref().unwrap_or(node.charters);
        let evaluator = ScheduleEvaluator::new(
            charters.clone().into(),
            node.settings.policies(charters.policies()),
            Perspective::Member(node.feed.member),
        );
        let ledger = ForecastLedger::new(node.ledger);
        let mut forecast = Self {
            replica,
            ledger,
            now: node.now,
            evaluator,
        };

        forecast.step(budget, |replica, work| {
            replica.decisions.note_settings(work)?;
            if let Some(charters) = changed {
                replica.feeds.adopt_charters(charters, work)?;
                revisit_all(RevisitCause::Charter, work)?;
            }
            revisit_customers(replica, work)
        })?;
        while forecast.replica.is_revisiting() {
            forecast.step(budget, revisit_customers)?;
        }
        Ok(forecast)
    }

    pub(super) const fn settings(&self) -> &LocalSettings {
        &self.replica.decisions.settings
    }

    /// Sets the timers of the customers who have a decision, and adds them to `references`.
    pub(super) fn follow_customers(
        &mut self,
        references: &mut BTreeSet<String>,
        budget: &mut ReviewBudget<'_>,
    ) -> Result<(), ReviewError> {
        let mut from = Vec::new();
        loop {
            let rows = self
                .ledger
                .range_from(Column::Decisions, &from, ROWS_PER_PAGE)?;
            let Some((last, _)) = rows.last() else {
                return Ok(());
            };
            from = [last.as_slice(), &[0]].concat();

            self.step(budget, |_, work| {
                for (key, decision) in &rows {
                    let Some(tag) = SubjectTag::from_slice(key) else {
                        continue;
                    };
                    let local = work.draft.row::<LocalRow>(key)?.unwrap_or_default();
                    if !local.customers.is_empty() {
                        let due = DecisionRow::decode(decision)?.due;
                        let due = due.and_then(Time::from_micros);
                        work.timers.extend(due.map(|due| (due, tag)));
                        references.extend(local.customers.into_iter().map(|it| it.reference));
                    }
                }
                work.write_decided();
                Ok(())
            })?;
        }
    }

    /// Fires every timer up to `end`, each at its own time. Returns whether the brake was ever engaged.
    pub(super) fn advance_to(
        &mut self,
        end: Time,
        budget: &mut ReviewBudget<'_>,
    ) -> Result<bool, ReviewError> {
        let mut was_braked = self.replica.brake().waiting > 0;
        while let Some(due) = self
            .replica
            .next_due(&self.ledger)?
            .filter(|due| *due <= end)
        {
            self.now = self.now.max(due);
            self.step(budget, |replica, work| {
                replica
                    .decisions
                    .fire_timers(&replica.feeds.charters, &replica.feeds.heads, work)
            })?;
            was_braked |= self.replica.brake().waiting > 0;
        }
        self.now = end;
        Ok(was_braked)
    }

    fn step(
        &mut self,
        budget: &mut ReviewBudget<'_>,
        run: impl FnOnce(&mut Replica, &mut Work<'_>) -> Result<()>,
    ) -> Result<(), ReviewError> {
        let counts = self.replica.decisions.counts;
        let mut work = self.replica.begin(&self.ledger, self.now)?;
        run(&mut self.replica, &mut work)?;
        // Only the journal needs them.
        self.replica.decisions.touched_customers.clear();
        let (changes, ..) = self.replica.finish(counts, work);
        let available = budget.bytes.saturating_add(self.ledger.bytes());
        self.ledger.commit(&changes)?;
        budget.bytes = available
            .checked_sub(self.ledger.bytes())
            .ok_or(ReviewError::TooLarge)?;
        budget.end_batch()
    }
}

/// Decides on the customers among the next subjects that wait to be re-evaluated.
fn revisit_customers(replica: &mut Replica, work: &mut Work<'_>) -> Result<()> {
    let Replica {
        feeds, decisions, ..
    } = replica;
    revisit(&feeds.charters, work)?;
    let grown = std::mem::take(&mut work.grown).into_keys();
    for tag in std::mem::take(&mut work.touched).into_iter().chain(grown) {
        if work
            .draft
            .row::<LocalRow>(&tag.0)?
            .is_some_and(|it| !it.customers.is_empty())
        {
            work.touched.insert(tag);
        }
    }
    decisions.decide_touched(&feeds.charters, &feeds.heads, work)
}
