//! The brake: once a set number of customers have newly come to FREEZE or more within a window, further ones wait for a
//! person. One mistake of a policy or of another member then does not cut off a whole portfolio.
//!
//! The window goes by the times at which measures come into force, not by when this node hears of them: what a node
//! catches up on after a pause counts in its own hour.

use std::collections::BTreeMap;

use interlock_record::{Measure, Span, SubjectTag, Time};

use crate::ledger::rows::{ActRow, BrakeRow, BrakeWindowRow, CustomerRow, LocalRow, ScopeRow};
use crate::ledger::{
    BRAKE_WINDOW, Column, Ledger, MetaKey, Result, brake_window_key, braked_key, customer_key, row,
    rows_under,
};
use crate::local::{Applied, AppliedReason, BrakeSettings, LEAST_BRAKED};
use crate::replica::step::interface::BrakeState;
use crate::replica::step::journal::{JournalEvent, LocalEvent};
use crate::replica::step::work::Work;

/// The most that is newly applied while the brake holds a measure. A more severe earlier measure stays.
pub(super) const WHILE_BRAKED: Measure = Measure::Review;

/// The brake's state.
#[derive(Debug, Clone, Default)]
pub(crate) struct Brake {
    pub row: BrakeRow,
    /// How many customers came to such a measure at each time. Mirrors the ledger's rows.
    window: BTreeMap<Time, u64>,
}

/// A subject whose measure has changed.
pub(super) struct Newly<'a> {
    pub from: Measure,
    pub to: Applied,
    /// Since when.
    pub at: Time,
    pub local: &'a LocalRow,
}

impl Newly<'_> {
    /// Whether a person has set this measure, or has answered the proposal from which it follows.
    fn is_chosen(&self) -> bool {
        let mut confirmations = self.local.confirmations.iter();
        matches!(
            self.to.because,
            AppliedReason::Confirmed | AppliedReason::Overridden | AppliedReason::Refused
        ) || confirmations.any(|it| !it.ended && it.measure() >= self.to.measure)
    }
}

impl Brake {
    pub(super) fn read(ledger: &dyn Ledger) -> Result<Self> {
        let row = row::<BrakeRow>(ledger, MetaKey::Brake.bytes())?.unwrap_or_default();
        let mut window = BTreeMap::new();
        for BrakeWindowRow { at, customers } in rows_under(ledger, BRAKE_WINDOW)? {
            window.extend(Time::from_micros(at).map(|at| (at, customers)));
        }
        Ok(Self { row, window })
    }

    pub(crate) fn state(&self) -> BrakeState {
        let engaged_at = self.row.engaged_at.and_then(Time::from_micros);
        BrakeState {
            engaged_at,
            waiting: self.row.waiting,
        }
    }

    /// Whether a measure that has newly come to a customer must wait.
    pub(super) fn stops(
        &mut self,
        settings: Option<BrakeSettings>,
        newly: &Newly<'_>,
        work: &mut Work<'_>,
    ) -> Result<bool> {
        let &Newly {
            from,
            to,
            at,
            local,
        } = newly;
        let Some(BrakeSettings { customers, within }) = settings else {
            return Ok(false);
        };
        let Some(customer) = local.customers.first() else {
            return Ok(false);
        };
        let is_newly = from < LEAST_BRAKED && to.measure >= LEAST_BRAKED;
        if !is_newly || newly.is_chosen() || self.lets_through(within, at) {
            return Ok(false);
        }

        let key = customer_key(&customer.reference);
        let Some(known) = work.draft.row::<CustomerRow>(&key)? else {
            return Ok(false);
        };
        let counted_at = known.counted_at.and_then(Time::from_micros);
        let begin = at.minus(within);
        // A time in the future is left over from a wrong clock.
        if counted_at.is_some_and(|counted| counted > begin && counted <= work.now) {
            return Ok(false);
        }

        let count: u64 = self.window.range(begin..=at).map(|(_, count)| count).sum();
        if count >= u64::from(customers) {
            return Ok(true);
        }

        work.draft.put(
            key,
            &CustomerRow {
                counted_at: Some(at.micros()),
                ..known
            },
        );
        self.note(counted_at, at, within, work);
        Ok(false)
    }

    /// Whether a person has let measures through, within the last window.
    fn lets_through(&self, within: Span, at: Time) -> bool {
        let answer = self
            .row
            .answer
            .as_ref()
            .filter(|answer| answer.lets_through);
        let given = answer.and_then(|answer| Time::from_micros(answer.at));
        given.is_some_and(|given| at < given.plus(within))
    }

    /// Counts a customer at `at` instead of `before`, and drops what has left the window.
    fn note(&mut self, before: Option<Time>, at: Time, within: Span, work: &mut Work<'_>) {
        if let Some((&before, &count)) = before.and_then(|it| self.window.get_key_value(&it)) {
            self.set_count(before, count.saturating_sub(1), work);
        }
        self.set_count(at, self.window.get(&at).unwrap_or(&0) + 1, work);
        // Measures that the node catches up on may date from before the latest one.
        let latest = self
            .window
            .range(..=work.now)
            .next_back()
            .map_or(at, |(latest, _)| *latest);
        let end = latest.minus(within).minus(within);
        while let Some((&oldest, _)) = self.window.first_key_value()
            && oldest < end
        {
            self.set_count(oldest, 0, work);
        }
    }

    fn set_count(&mut self, at: Time, customers: u64, work: &mut Work<'_>) {
        if customers == 0 {
            self.window.remove(&at);
            work.draft.remove(Column::Meta, brake_window_key(at));
        } else {
            self.window.insert(at, customers);
            work.draft.put(
                brake_window_key(at),
                &BrakeWindowRow {
                    at: at.micros(),
                    customers,
                },
            );
        }
    }

    /// Notes that a subject waits, or waits no longer. The first one raises the alarm.
    pub(super) fn count(
        &mut self,
        (subject, measure): (SubjectTag, Measure),
        (before, now): (bool, bool),
        work: &mut Work<'_>,
    ) {
        if before == now {
            return;
        }
        if now {
            work.draft.put_key(Column::Local, braked_key(subject));
            self.row.waiting += 1;
            if self.row.engaged_at.is_none() {
                self.row.engaged_at = Some(work.now.micros());
                let braked = LocalEvent::Braked {
                    subject,
                    measure,
                    at: work.now,
                };
                work.events.push(JournalEvent::Local(braked));
            }
        } else {
            work.draft.remove(Column::Local, braked_key(subject));
            self.row.waiting = self.row.waiting.saturating_sub(1);
            if self.row.waiting == 0 {
                self.row.engaged_at = None;
            }
        }
        work.draft.put(MetaKey::Brake.bytes(), &self.row);
    }

    /// Does to a subject what a person answered while it waited.
    pub(super) fn answer(&self, scope: &ScopeRow, local: &mut LocalRow, work: &Work<'_>) {
        let now = work.now;
        let announced = scope
            .announced(now)
            .max(scope.announced(work.trusted.unwrap_or(now)));
        if announced < LEAST_BRAKED {
            local.braked = None;
            local.while_braked = 0;
        }

        let Some(answer) = &self.row.answer else {
            return;
        };
        if local.braked.is_none_or(|since| since > answer.at) {
            return;
        }

        // Someone whose measure was refused did not wait, so the answer is not about them.
        let is_refused = local.refusal.as_ref().is_some_and(|it| !it.ended);
        if answer.lets_through && !is_refused {
            local.braked = None;
            local.while_braked = 0;
            return;
        }

        // Whatever is announced later still waits for a person.
        local.braked = Some(now.micros().max(answer.at + 1));
        if answer.lets_through {
            return;
        }

        let refused = scope.latest(now).filter(|latest| latest.at <= answer.at);
        local.refusal = refused.map(|latest| ActRow {
            measure: latest.to,
            at: answer.at,
            until: None,
            announced_since: Some(latest.at),
            by: answer.by.clone(),
            why: answer.why.clone(),
            audit: answer.audit,
            ..ActRow::default()
        });
    }
}
