//! Which of a loan's states are defaults, and when a default began. A counter counts only the defaults
//! that began after the borrower used a phone, card or device.

use interlock_record::{Span, Time};
use interlock_types::loans::LoanStatus;

use crate::ledger::rows::{DatedState, LoanRow};

/// From this many days overdue, a loan is in default.
const DEFAULT_DAYS: u32 = 90;
/// For how long after its `as_of` a state counts as a default.
const DEFAULT_SENT_FOR: Span = Span::from_days(180);
const DAY_MICROS: i64 = Span::from_days(1).micros();

impl LoanRow {
    /// The recent states that are defaults. Back-filled ones are left out, because they must raise no measure.
    pub(super) fn defaults(&self, now: Time) -> impl Iterator<Item = DatedState> {
        let from = now.minus(DEFAULT_SENT_FOR).micros() + 1;
        let candidates = self
            .history
            .iter()
            .filter(|it| !it.is_backfilled && !it.state.status().is_paid());
        candidates
            .flat_map(move |it| it.run_from(from))
            .filter(|it| default_date(it).is_some())
    }

    /// Whether the loan has a recent default, or the counter was told that it has.
    pub(super) fn has_default(&self, now: Time) -> bool {
        self.counted.is_some_and(|it| it.has_defaulted) || self.defaults(now).next().is_some()
    }

    /// The start of the default that the loan was in at `as_of`. Only catching up ends a default. A
    /// back-filled state does not: it would give the default a later start, which could raise a
    /// count.
    pub(super) fn default_began(&self, as_of: i64) -> Option<i64> {
        let oldest = self.history.first()?.state.as_of;
        // A full history may have dropped the state that gave the date.
        let known = self.counted.and_then(|it| it.defaulted_at);
        let mut began = known.filter(|at| *at < oldest && self.state_count() >= Self::MAX_STATES);
        for dated in self
            .states_from(oldest)
            .take_while(|it| it.state.as_of <= as_of)
        {
            let ends_default = dated.state.is_caught_up() && !dated.is_backfilled;
            began = if ends_default {
                None
            } else {
                began.into_iter().chain(default_date(&dated)).min()
            };
        }
        began
    }
}

/// Since when the loan has been in default, according to one state alone.
pub(super) fn default_date(dated: &DatedState) -> Option<i64> {
    let days = dated.state.days_overdue;
    let elapsed = i64::from(days.saturating_sub(DEFAULT_DAYS)).saturating_mul(DAY_MICROS);
    (dated.state.status() == LoanStatus::WrittenOff || days >= DEFAULT_DAYS)
        .then_some(dated.observed_at().saturating_sub(elapsed))
}

#[cfg(test)]
mod tests {
    use interlock_types::loans::{
        LoanState,
        LoanStatus::{Current, Overdue, WrittenOff},
    };

    use super::*;
    use crate::ledger::rows::CountedLoanRow;

    /// Each state is a day, a status and the days overdue.
    fn loan(states: impl IntoIterator<Item = (i64, LoanStatus, u32)>) -> LoanRow {
        let history = states.into_iter().map(|(day, status, days_overdue)| {
            let (as_of, status) = (day * DAY_MICROS, status.into());
            let state = LoanState {
                as_of,
                status,
                days_overdue,
                ..LoanState::default()
            };
            DatedState {
                state,
                ..DatedState::default()
            }
        });
        LoanRow {
            history: history.collect(),
            ..LoanRow::default()
        }
    }

    #[test]
    fn a_default_keeps_its_date_until_the_borrower_catches_up() {
        let row = loan([
            (100, Overdue, 89),
            (130, Overdue, 119),
            (160, Overdue, 60),
            (400, WrittenOff, 0),
            (430, Current, 0),
            (460, WrittenOff, 20),
        ]);
        for (day, began) in [
            (100, None),
            (130, Some(101)),
            (400, Some(101)),
            (460, Some(460)),
        ] {
            assert_eq!(
                row.default_began(day * DAY_MICROS)
                    .map(|at| at / DAY_MICROS),
                began
            );
        }
    }

    #[test]
    fn a_backfilled_repayment_does_not_give_a_default_a_later_date() {
        let mut row = loan([(100, Overdue, 90), (130, Current, 0), (260, WrittenOff, 0)]);
        row.history[1].is_backfilled = true;
        assert_eq!(row.default_began(i64::MAX), Some(100 * DAY_MICROS));
    }

    #[test]
    fn only_a_full_history_keeps_the_date_of_a_dropped_state() {
        for (states, began) in [(LoanRow::MAX_STATES, 1), (LoanRow::MAX_STATES - 1, 10)] {
            let mut row = loan((10..).take(states).map(|day| (day, WrittenOff, 0)));
            row.counted = Some(CountedLoanRow {
                defaulted_at: Some(DAY_MICROS),
                ..Default::default()
            });
            row.pack();
            assert_eq!(row.default_began(i64::MAX), Some(began * DAY_MICROS));
        }
    }
}
