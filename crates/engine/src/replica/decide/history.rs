//! Decisions that have changed very often: once a decision goes on from a checkpoint, changes of long
//! before it move to rows of their own.

use interlock_record::{Measure, SubjectTag, Time};

use crate::ledger::rows::{DecisionRow, EarlierRow, EffectiveRow, ScopeRow};
use crate::ledger::{Column, Result, history_key, with_history};
use crate::replica::step::work::Work;

/// How many changes of the announced measure move to one row.
const CHANGES_A_ROW: usize = 128;

/// Makes two decisions comparable: where not the same changes of both are in further rows, all of them are
/// read, and these rows are removed.
pub(super) fn align(
    subject: SubjectTag,
    old: &mut DecisionRow,
    (consortium, own): (&mut ScopeRow, &mut Option<ScopeRow>),
    work: &mut Work<'_>,
) -> Result<()> {
    let earlier = |scope: Option<&ScopeRow>| scope.and_then(|scope| scope.earlier.clone());
    let old_own = old.own.as_ref().or(old.consortium.as_ref());
    let new_own = own.as_ref().unwrap_or(&*consortium);
    if earlier(old.consortium.as_ref()) == consortium.earlier && earlier(old_own) == new_own.earlier
    {
        return Ok(());
    }
    let (_, history) = with_history(&work.draft, subject)?;
    let scopes = [
        Some(consortium),
        own.as_mut(),
        old.consortium.as_mut(),
        old.own.as_mut(),
    ];
    scopes
        .into_iter()
        .flatten()
        .try_for_each(|scope| scope.complete(&history))?;
    for number in history.into_keys() {
        work.draft
            .remove(Column::Decisions, history_key(subject, number));
    }
    Ok(())
}

/// Moves changes from before `before` to rows of their own, where there are many.
pub(super) fn divide(
    subject: SubjectTag,
    before: Time,
    decided: &mut DecisionRow,
    work: &mut Work<'_>,
) {
    let scopes = [&decided.consortium, &decided.own].into_iter().flatten();
    let rows = scopes
        .filter_map(|scope| scope.earlier.as_ref())
        .flat_map(|it| &it.rows);
    let mut next = rows.max().map_or(0, |last| last + 1);

    let mut moved: Vec<(u32, Option<EarlierRow>, ScopeRow)> = Vec::new();
    for scope in [&mut decided.consortium, &mut decided.own]
        .into_iter()
        .flatten()
    {
        while let Some(changes) = scope.split_earliest(before) {
            // This member's own decision often has the same past as the consortium's.
            let same = moved.iter().find(|(_, earlier, other)| {
                *earlier == scope.earlier && other.is_same_past(&changes)
            });
            let at_least = changes.at_least_at_end(scope.earlier.clone());
            let number = if let Some((number, ..)) = same {
                *number
            } else {
                let row = DecisionRow {
                    consortium: Some(changes.clone()),
                    ..DecisionRow::default()
                };
                work.draft.put(history_key(subject, next), &row);
                moved.push((next, scope.earlier.clone(), changes));
                next += 1;
                next - 1
            };

            let earlier = scope.earlier.get_or_insert_default();
            earlier.rows.push(number);
            earlier.at_least = at_least;
        }
    }
}

impl ScopeRow {
    /// Splits off a row's worth of the earliest changes, if so many are from before `before` and
    /// another such change is left.
    fn split_earliest(&mut self, before: Time) -> Option<Self> {
        let next = self.transitions.get(CHANGES_A_ROW)?;
        if next.at >= before.micros() || next.number == 0 {
            return None;
        }
        // The one that is in force at the first change that is left stays.
        let effective = self
            .effective
            .partition_point(|step| step.at <= next.at)
            .saturating_sub(1);
        Some(Self {
            transitions: self.transitions.drain(..CHANGES_A_ROW).collect(),
            effective: self.effective.drain(..effective).collect(),
            ..Self::default()
        })
    }

    /// Whether both say the same but for the numbers of journal entries.
    fn is_same_past(&self, other: &Self) -> bool {
        let plain = super::without_entry_numbers;
        plain(self) == plain(other)
    }

    /// For each measure, since when it or a more severe one had been announced, as of the last of these changes.
    fn at_least_at_end(&self, earlier: Option<EarlierRow>) -> Vec<EffectiveRow> {
        let whole = Self {
            transitions: self.transitions.clone(),
            earlier,
            ..Self::default()
        };
        let since = |measure: &Measure| {
            let since = whole.at_least_since(*measure, Time::MAX)?;
            Some(EffectiveRow {
                at: since.micros(),
                measure: measure.number().into(),
            })
        };
        Measure::ALL.iter().filter_map(since).collect()
    }
}
