//! Packs runs of similar states, so that a nightly report need not decode and rewrite each of them.
//!
//! The first state of a run carries the others as differences. The last one stays unpacked, so a search for the
//! first or last state of a kind works on a packed row. A change to the first state applies to all that it carries.

use interlock_types::loans::LoanState;
use prost::Message;

use super::super::StoredRow;
use super::super::compact::{Reader, Writer};
use super::{DatedState, ImportMark, LoanRow};
use crate::ledger::{Column, LedgerError, Result};

/// The most states that one state carries. Adding one reads all the others.
const MAX_REPEATS: u32 = 127;
/// What is assumed to change from one state to the next: it is a day later.
const USUAL_CHANGE: Numbers = [86_400_000_000, 0, 0, 0, 0, 0, 0];

/// The fields in which the states of a run may differ. See [`DatedState::numbers`].
type Numbers = [i64; 7];

/// The states that follow one state and are like it.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RepeatedStates {
    #[prost(uint32, tag = "1")]
    count: u32,
    /// For each state, a byte with one bit per number that changes unusually, then those deviations as zigzag varints.
    #[prost(bytes = "vec", tag = "2")]
    changes: Vec<u8>,
}

/// A loan's row as it is stored. Decoding a [`LoanRow`] unpacks all of its states instead.
#[derive(Debug, Default)]
pub struct PackedLoanRow(pub LoanRow);

impl StoredRow for PackedLoanRow {
    const COLUMN: Column = Column::Retention;

    fn encode(&self) -> Vec<u8> {
        self.0.encode_to_vec()
    }

    fn decode(bytes: &[u8]) -> Result<Self> {
        Message::decode(bytes)
            .map(Self)
            .map_err(|error| LedgerError::corrupt(Self::COLUMN, error))
    }
}

impl StoredRow for LoanRow {
    const COLUMN: Column = Column::Retention;

    fn encode(&self) -> Vec<u8> {
        self.encode_to_vec()
    }

    fn decode(bytes: &[u8]) -> Result<Self> {
        let PackedLoanRow(mut row) = PackedLoanRow::decode(bytes)?;
        let count = row.state_count();
        row.unpack(|_| true);
        if row.history.len() != count {
            return Err(LedgerError::corrupt(
                Self::COLUMN,
                "a malformed run of loan states",
            ));
        }
        Ok(row)
    }
}

impl LoanRow {
    #[cfg(test)]
    pub(crate) fn is_packed(&self) -> bool {
        self.history.iter().any(|it| it.repeats.is_some())
    }

    pub(crate) fn state_count(&self) -> usize {
        self.history.iter().map(DatedState::count).sum()
    }

    /// The states from an `as_of` on, whether or not they are packed.
    pub(crate) fn states_from(&self, as_of: i64) -> impl Iterator<Item = DatedState> {
        let first = self
            .history
            .partition_point(|it| it.state.as_of <= as_of)
            .saturating_sub(1);
        self.history[first..]
            .iter()
            .flat_map(move |it| it.run_from(as_of))
    }

    /// Unpacks the runs whose first state matches.
    pub(crate) fn unpack(&mut self, filter: impl Fn(&DatedState) -> bool) {
        let is_wanted = |it: &DatedState| it.repeats.is_some() && filter(it);
        if !self.history.iter().any(is_wanted) {
            return;
        }
        for first in std::mem::take(&mut self.history) {
            if is_wanted(&first) {
                self.history.extend(first.run_from(i64::MIN));
            } else {
                self.history.push(first);
            }
        }
    }

    /// Packs every state that is like both of its neighbours. Those that the next report may change stay single.
    pub(crate) fn pack(&mut self) {
        let current = [Some(self.latest.as_of), self.payment().map(|it| it.as_of)];
        let is_past =
            |it: &DatedState| it.waiting.is_none() && !current.contains(&Some(it.state.as_of));
        let history = &mut self.history;
        let mut kept = 0;
        for index in 1..history.len() {
            let first = &history[kept];
            let state = &history[index];
            if state.repeats.is_none()
                && first
                    .repeats
                    .as_ref()
                    .is_none_or(|it| it.count < MAX_REPEATS)
                && is_past(first)
                && is_past(state)
                && history
                    .get(index + 1)
                    .is_some_and(|next| state.is_like(next))
                && first.is_like(state)
            {
                let numbers = state.numbers();
                history[kept].push(numbers);
            } else {
                kept += 1;
                history.swap(kept, index);
            }
        }
        history.truncate(kept + 1);
    }
}

impl DatedState {
    /// The number of states that it stands for.
    pub(crate) fn count(&self) -> usize {
        1 + self.repeats.as_ref().map_or(0, |it| it.count as usize)
    }

    /// Replaces the state with the first one that it carries. Returns whether there was one.
    pub(crate) fn advance(&mut self) -> bool {
        let Some(mut repeats) = self.repeats.take() else {
            return false;
        };
        let mut changes = Reader::new(&repeats.changes);
        let Some(numbers) = read_change(self.numbers(), &mut changes) else {
            return false;
        };
        let read = repeats.changes.len() - changes.left();
        repeats.changes.drain(..read);
        repeats.count = repeats.count.saturating_sub(1);
        *self = Self {
            repeats: Some(repeats).filter(|it| it.count > 0),
            ..self.with_numbers(numbers)
        };
        true
    }

    /// This state and those that it carries, from an `as_of` on.
    pub(crate) fn run_from(&self, as_of: i64) -> impl Iterator<Item = Self> {
        self.run()
            .filter(move |it| it[0] >= as_of)
            .map(|it| self.with_numbers(it))
    }

    fn run(&self) -> impl Iterator<Item = Numbers> {
        let mut changes = Reader::new(self.repeats.as_ref().map_or(&[], |it| &it.changes));
        std::iter::successors(Some(self.numbers()), move |last| {
            read_change(*last, &mut changes)
        })
    }

    fn push(&mut self, numbers: Numbers) {
        let last = self.run().last().expect("a run has its first state");
        let deviations: Numbers = std::array::from_fn(|index| {
            numbers[index]
                .wrapping_sub(last[index])
                .wrapping_sub(USUAL_CHANGE[index])
        });
        let RepeatedStates { count, changes } = self.repeats.take().unwrap_or_default();
        let mut out = Writer::from(changes);
        out.byte(
            deviations
                .iter()
                .rfold(0, |mask, it| mask << 1 | u8::from(*it != 0)),
        );
        for deviation in deviations.into_iter().filter(|it| *it != 0) {
            out.number(((deviation << 1) ^ (deviation >> 63)).cast_unsigned());
        }
        self.repeats = Some(RepeatedStates {
            count: count + 1,
            changes: out.into_bytes(),
        });
    }

    /// Whether another state can be rebuilt from this one and its own numbers.
    fn is_like(&self, other: &Self) -> bool {
        let has_numbers =
            other.covered_by != Some(0) && other.arrived_at != Some(other.state.as_of);
        has_numbers && self.fixed_fields() == other.fixed_fields()
    }

    /// Everything that [`Self::numbers`] leaves out.
    fn fixed_fields(&self) -> impl PartialEq {
        let Self {
            state,
            arrived_at: _,
            flagged,
            is_corrected,
            is_backfilled,
            imported,
            covered_by: _,
            waiting,
            is_withheld,
            repeats: _,
            kept_measure,
        } = self;
        let LoanState {
            as_of: _,
            status,
            days_overdue: _,
            applied_measure,
            granted_at,
            notice,
            rule_version,
            buyer,
            balance,
            overdue_amount,
            is_trivial,
        } = state;
        let mark = imported.as_ref().map(|mark| {
            let ImportMark {
                id: _,
                ends,
                documents,
                repeated_by,
            } = mark;
            (ends, documents, repeated_by)
        });
        (
            (
                status,
                applied_measure,
                granted_at,
                notice,
                rule_version,
                buyer,
                is_trivial,
            ),
            (balance.is_some(), overdue_amount.is_some()),
            (
                flagged,
                is_corrected,
                is_backfilled,
                mark,
                waiting,
                is_withheld,
                kept_measure,
            ),
        )
    }

    fn single(&self) -> Self {
        let Self {
            state,
            flagged,
            imported,
            ..
        } = self;
        Self {
            state: state.clone(),
            flagged: flagged.clone(),
            imported: imported.clone(),
            repeats: None,
            ..*self
        }
    }

    fn numbers(&self) -> Numbers {
        let state = &self.state;
        [
            state.as_of,
            state.days_overdue.into(),
            state.balance.unwrap_or(0).cast_signed(),
            state.overdue_amount.unwrap_or(0).cast_signed(),
            state.as_of.wrapping_sub(self.observed_at()),
            self.covered_by.unwrap_or(0),
            self.imported.as_ref().map_or(0, |it| it.id.cast_signed()),
        ]
    }

    fn with_numbers(
        &self,
        [as_of, days, balance, overdue, early_by, covered_by, import]: Numbers,
    ) -> Self {
        let mut new = self.single();
        let state = &mut new.state;
        state.as_of = as_of;
        state.days_overdue = days.try_into().unwrap_or_default();
        state.balance = state.balance.and(Some(balance.cast_unsigned()));
        state.overdue_amount = state.overdue_amount.and(Some(overdue.cast_unsigned()));
        new.arrived_at = (early_by != 0).then(|| as_of.wrapping_sub(early_by));
        new.covered_by = (covered_by != 0).then_some(covered_by);
        if let Some(mark) = &mut new.imported {
            mark.id = import.cast_unsigned();
        }
        new
    }
}

/// The numbers of the state after the one with `numbers`.
fn read_change(mut numbers: Numbers, changes: &mut Reader<'_>) -> Option<Numbers> {
    let mask = changes.byte()?;
    for (index, number) in numbers.iter_mut().enumerate() {
        *number = number.wrapping_add(USUAL_CHANGE[index]);
        if mask >> index & 1 == 1 {
            let zigzag = changes.number()?;
            *number =
                number.wrapping_add((zigzag >> 1).cast_signed() ^ -(zigzag & 1).cast_signed());
        }
    }
    Some(numbers)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(balances: &[u64]) -> LoanRow {
        let states = (1..).zip(balances).map(|(day, balance)| DatedState {
            state: LoanState {
                as_of: day * USUAL_CHANGE[0],
                balance: Some(*balance),
                ..LoanState::default()
            },
            ..DatedState::default()
        });
        LoanRow {
            history: states.collect(),
            ..LoanRow::default()
        }
    }

    #[test]
    fn the_stored_bytes_do_not_change() {
        let mut row = row(&[9, 9, 7, 7]);
        for dated in &mut row.history {
            (dated.state.overdue_amount, dated.imported) = (Some(0), Some(ImportMark::default()));
        }
        let third = &mut row.history[2];
        (
            third.state.as_of,
            third.state.days_overdue,
            third.state.overdue_amount,
        ) = (third.state.as_of + 1, 2, Some(3));
        (third.arrived_at, third.covered_by) = (Some(third.state.as_of - 4), Some(5));
        third.imported = Some(ImportMark {
            id: 6,
            ..ImportMark::default()
        });
        row.pack();
        assert_eq!(
            row.history[0].repeats,
            Some(RepeatedStates {
                count: 2,
                changes: vec![0, 127, 2, 4, 3, 6, 8, 10, 12]
            })
        );
    }

    #[test]
    fn extreme_amounts_survive_and_a_truncated_run_is_an_error() {
        let plain = row(&[0, u64::MAX, 1 << 63, 0, 1 << 63].repeat(60));
        let mut packed = plain.clone();
        packed.pack();
        let reread = |row: &LoanRow| <LoanRow as StoredRow>::decode(&row.encode_to_vec()).ok();
        assert_eq!((packed.history.len(), reread(&packed)), (4, Some(plain)));
        packed.history[0]
            .repeats
            .as_mut()
            .expect("it is packed")
            .changes
            .pop();
        assert_eq!(reread(&packed), None);
    }
}
