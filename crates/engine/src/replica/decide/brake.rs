//! The brake: once a set number of customers have newly come to FREEZE or more within a window, further ones wait for a
//! person. One mistake of a policy or of another member then does not cut off a whole portfolio.
//!
//! The window goes by the times at which measures come into force, not by when this node hears of them: what a node
//! catches up on after a pause counts in its own hour.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{Measure, Span, SubjectTag, Time};

use crate::ledger::rows::{ActRow, BrakeRow, LocalRow, ScopeRow};
use crate::ledger::{Column, Ledger, LedgerFault, MetaKey, braked_key, row};
use crate::local::{Applied, Because, BrakeSettings, LEAST_BRAKED};
use crate::replica::interface::BrakeState;
use crate::replica::journal::{JournalEvent, LocalEvent};
use crate::replica::work::Work;

/// What is applied to somebody who waits, at least where it is decided: whatever was applied before stays.
pub(super) const WHILE_BRAKED: Measure = Measure::Review;

/// The brake's state. A restart begins with an empty window.
#[derive(Debug, Clone, Default)]
pub(crate) struct Brake {
    pub row: BrakeRow,
    /// When customers came to such a measure, by time.
    recent: BTreeSet<(Time, String)>,
    /// The same by customer.
    customers: BTreeMap<String, Time>,
}

/// A subject whose measure has changed.
pub(super) struct Newly<'a> {
    pub from: Measure,
    pub to: Applied,
    /// Since when.
    pub at: Time,
    pub local: &'a LocalRow,
}

impl Brake {
    pub(super) fn read(ledger: &dyn Ledger) -> Result<Self, LedgerFault> {
        let row = row::<BrakeRow>(ledger, MetaKey::Brake.bytes())?.unwrap_or_default();
        Ok(Self { row, ..Self::default() })
    }

    pub(crate) fn state(&self) -> BrakeState {
        let engaged_at = self.row.engaged_at.and_then(Time::from_micros);
        BrakeState { engaged_at, waiting: self.row.waiting }
    }

    /// Whether a measure that has newly come to a customer must wait.
    pub(super) fn stops(&mut self, settings: Option<BrakeSettings>, newly: &Newly<'_>) -> bool {
        let Newly { from, to, at, local, .. } = newly;
        let (Some(BrakeSettings { customers, within }), Some(customer)) =
            (settings, local.customers.first())
        else {
            return false;
        };
        let is_newly = *from < LEAST_BRAKED && to.measure >= LEAST_BRAKED;
        if !is_newly || to.because != Because::Decided || self.lets_through(within, *at) {
            return false;
        }
        let begin = at.minus(within);
        if self.customers.get(&customer.reference).is_some_and(|known| *known > begin) {
            return false;
        }
        let window = (begin, String::new())..=(*at, char::MAX.to_string());
        let count = self.recent.range(window).count();
        if count >= usize::try_from(customers).unwrap_or(usize::MAX) {
            return true;
        }
        self.note(&customer.reference, *at, within);
        false
    }

    /// Whether a person has let measures through, within the last window.
    fn lets_through(&self, within: Span, at: Time) -> bool {
        let answer = self.row.answer.as_ref().filter(|answer| answer.lets_through);
        let given = answer.and_then(|answer| Time::from_micros(answer.at));
        given.is_some_and(|given| at < given.plus(within))
    }

    fn note(&mut self, reference: &str, at: Time, within: Span) {
        if let Some(before) = self.customers.insert(reference.to_owned(), at) {
            self.recent.remove(&(before, reference.to_owned()));
        }
        self.recent.insert((at, reference.to_owned()));
        // What is caught up on may be of some time before the latest.
        let latest = self.recent.last().map_or(at, |(latest, _)| *latest);
        let end = latest.minus(within).minus(within);
        while let Some((oldest, _)) = self.recent.first()
            && *oldest < end
            && let Some((_, reference)) = self.recent.pop_first()
        {
            self.customers.remove(&reference);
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
                let braked = LocalEvent::Braked { subject, measure, at: work.now };
                work.events.push(JournalEvent::Local(braked));
            }
        } else {
            work.draft.remove(Column::Local, braked_key(subject));
            self.row.waiting = self.row.waiting.saturating_sub(1);
            if self.row.waiting == 0 {
                self.row.engaged_at = None;
            }
        }
        work.draft.put(MetaKey::Brake.bytes().to_vec(), &self.row);
    }

    /// Does to a subject what a person answered while it waited.
    pub(super) fn answer(&self, scope: &ScopeRow, local: &mut LocalRow, work: &Work<'_>) {
        let now = work.now;
        if scope.announced(now).max(scope.announced(work.trusted.unwrap_or(now))) < LEAST_BRAKED {
            (local.braked, local.while_braked) = (None, 0);
        }
        let Some(answer) = &self.row.answer else { return };
        if local.braked.is_none_or(|since| since > answer.at) {
            return;
        }
        if answer.lets_through {
            (local.braked, local.while_braked) = (None, 0);
            return;
        }
        // Whatever is announced later still waits for a person.
        local.braked = Some(now.micros().max(answer.at + 1));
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
