//! A copy of the replica that runs ahead in time without new records.
//!
//! It decides only on customers' tags. No other tag affects them, not even through the brake.

use interlock_record::{SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_rules::timeline::Perspective;

use super::announced::ScheduleEvaluator;
use super::{ReviewBudget, ReviewError, ReviewedNode};
use crate::ledger::rows::{DecisionRow, LocalRow};
use crate::ledger::{ForecastLedger, Result};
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

    /// Sets the timers of these tags, and returns those that have a decision.
    pub(super) fn follow(
        &mut self,
        tags: &[SubjectTag],
        budget: &mut ReviewBudget<'_>,
    ) -> Result<Vec<SubjectTag>, ReviewError> {
        let mut decided = Vec::new();
        self.step(budget, |_, work| {
            for &tag in tags {
                if let Some(decision) = work.draft.row::<DecisionRow>(&tag.0)? {
                    let due = decision.due.and_then(Time::from_micros);
                    work.timers.extend(due.map(|due| (due, tag)));
                    decided.push(tag);
                }
            }
            work.write_decided();
            Ok(())
        })?;
        Ok(decided)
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
