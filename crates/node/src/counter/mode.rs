//! Whether this member uses a counter. Without one, it shares no applications or loans.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use interlock_engine::ledger::Feature;
use interlock_engine::ledger::rows::OutboxRow;
use interlock_engine::local::CounterUse;
use interlock_engine::replica::lacks_counter;
use interlock_rules::charter::CounterTerms;
use interlock_wire::{ErrorReason, refusal};
use tonic::Result;

use super::progress::ReconcileProgress;
use super::{Counter, CounterContext, store_failed, unavailable};
use crate::config::MISSING_COUNTER;

const NOT_CONFIGURED: &str = "the charter names a counter, but this node has no [counter]: add the table from the counter's operator, and restart the node. If you lack counter.key, first run `interlock key fetch-counter-key`";
const WRONG_KEY: &str = "this node's counter.key is not the one that the charter names: remove it, run `interlock key fetch-counter-key`, and restart the node";

impl CounterContext {
    /// The counter, if the charter has started one or this member has used one before.
    ///
    /// # Errors
    /// When the charter or its cluster requires one, but this node lacks the settings.
    pub fn counter(&self) -> Result<Option<&Arc<Counter>>> {
        let started = self.started_counter();
        let is_in_store = || {
            Feature::Counter
                .is_used_by(&self.store)
                .map_err(store_failed)
        };

        let Some(counter) = &self.configured else {
            return match started {
                Some(_) => Err(unavailable(NOT_CONFIGURED)),
                None if self.cluster.is_some() && is_in_store()? => {
                    Err(unavailable(MISSING_COUNTER))
                }
                None => Ok(None),
            };
        };
        if started.is_some_and(|it| it.key_check != counter.key.check()) {
            return Err(refusal(ErrorReason::CounterWrongKey, WRONG_KEY));
        }

        if !counter.is_active()
            && ((self.cluster.is_none() && !self.awaits_counter_start()) || is_in_store()?)
        {
            counter.is_active.store(true, Relaxed);
        }
        Ok((counter.is_active() || started.is_some()).then_some(counter))
    }

    /// Whether this member shares activity through a counter.
    pub fn uses_counter(&self) -> bool {
        !matches!(self.counter(), Ok(None))
    }

    /// Whether the policy has activity rules that no counter applies. Checks then fail.
    pub fn lacks_counter(&self) -> bool {
        !self.uses_counter() && lacks_counter(&self.charters.now(), self.now())
    }

    /// Whether explanations count activity in the feeds. Where members share only flags,
    /// counts of zero would mislead.
    pub fn counts_in_feeds(&self) -> bool {
        !self.uses_counter() && (self.feeds_have_activity() || self.lacks_counter())
    }

    /// The charter's terms, once their starting time has come.
    pub(super) fn started_counter(&self) -> Option<CounterTerms> {
        self.charters
            .now()
            .counter()
            .filter(|it| it.from <= self.now())
    }

    /// Whether this node started with a `[counter]` that it was not yet known to use.
    pub(super) fn awaits_counter_start(&self) -> bool {
        self.settings.counter_use == CounterUse::AwaitsCharter
    }

    /// See [`OutboxRow::awaits_move`].
    pub fn awaits_activity_move(&self) -> bool {
        OutboxRow::read(&self.store).is_ok_and(|it| it.awaits_move)
    }

    /// Whether the charter's counter has all of this member's activity from the feeds. A restored node
    /// cannot tell until it has its own records back.
    pub(super) fn has_moved_activity(&self) -> bool {
        self.started_counter().is_some()
            && self
                .writer
                .latest_report()
                .is_some_and(|it| it.has_own_records)
            && !self.has_uncounted_activity()
    }

    /// Whether any member may have published an application or a loan.
    pub(super) fn feeds_have_activity(&self) -> bool {
        Feature::Activities.is_used_by(&self.store).unwrap_or(true)
    }

    /// Whether this member uses a counter, but the counter does not have all its activity yet.
    pub(super) fn has_uncounted_activity(&self) -> bool {
        match self.counter() {
            Ok(None) => false,
            Ok(Some(counter)) => {
                // The writer's first step with a counter finds out whether there is anything to move.
                let is_decided = Feature::Counter.is_used_by(&self.store).unwrap_or(false);
                !counter.is_active()
                    || (!is_decided && self.feeds_have_activity())
                    || self.awaits_activity_move()
                    || ReconcileProgress::read(&self.store).is_ok_and(|it| it.is_unawaited)
            }
            Err(_) => true,
        }
    }
}
