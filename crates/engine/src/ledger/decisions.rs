//! The decision on a subject in the column `decisions`.
//!
//! It is one row. Only where the announced measure has changed very often, the earlier changes are in
//! further rows that are never changed, so that a look-up reads little and another change rewrites little.

use std::collections::BTreeMap;

use interlock_record::SubjectTag;

use super::rows::{DecisionRow, ScopeRow, StoredRow as _};
use super::{Column, Ledger, LedgerError, Result, row};

/// Rows with earlier changes, by their number.
pub(crate) type History = BTreeMap<u32, ScopeRow>;

/// The decision on a subject with all changes from the beginning on, if there is one.
///
/// # Errors
/// [`LedgerError`].
pub fn decision_of(ledger: &dyn Ledger, subject: SubjectTag) -> Result<Option<DecisionRow>> {
    let decided = row::<DecisionRow>(ledger, subject.as_bytes())?;
    if decided.as_ref().is_none_or(|decided| !decided.is_divided()) {
        return Ok(decided);
    }
    // One read: changes may be moving from one row to another.
    let (decided, history) = with_history(ledger, subject)?;
    let Some(mut decided) = decided else {
        return Ok(None);
    };
    for scope in [&mut decided.consortium, &mut decided.own]
        .into_iter()
        .flatten()
    {
        scope.complete(&history)?;
    }
    Ok(Some(decided))
}

/// The first row of a decision, and the others.
pub(crate) fn with_history(
    ledger: &dyn Ledger,
    subject: SubjectTag,
) -> Result<(Option<DecisionRow>, History)> {
    let mut first = None;
    let mut history = History::new();
    for (key, value) in ledger.prefix(Column::Decisions, subject.as_bytes())? {
        let row = DecisionRow::decode(&value)?;
        match key[subject.as_bytes().len()..].try_into() {
            Ok(number) => {
                history.insert(
                    u32::from_be_bytes(number),
                    row.consortium.unwrap_or_default(),
                );
            }
            Err(_) => first = Some(row),
        }
    }
    Ok((first, history))
}

/// The key of a row with earlier changes.
pub(crate) fn history_key(subject: SubjectTag, number: u32) -> Vec<u8> {
    [subject.as_bytes().as_slice(), &number.to_be_bytes()].concat()
}

impl DecisionRow {
    /// Whether earlier changes are in further rows.
    pub(crate) fn is_divided(&self) -> bool {
        self.consortium
            .iter()
            .chain(&self.own)
            .any(|scope| scope.earlier.is_some())
    }
}

impl ScopeRow {
    /// Puts the earlier changes back to the front.
    pub(crate) fn complete(&mut self, history: &History) -> Result<()> {
        let Some(earlier) = self.earlier.take() else {
            return Ok(());
        };
        let mut transitions = Vec::new();
        let mut effective = Vec::new();
        for number in earlier.rows {
            let part = history.get(&number).ok_or_else(|| {
                LedgerError::corrupt(Column::Decisions, "a row with earlier changes is missing")
            })?;
            transitions.extend_from_slice(&part.transitions);
            effective.extend_from_slice(&part.effective);
        }
        transitions.append(&mut self.transitions);
        effective.append(&mut self.effective);
        self.transitions = transitions;
        self.effective = effective;
        Ok(())
    }
}
