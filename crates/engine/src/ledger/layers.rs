//! A ledger with uncommitted changes on top, so that the next step can run while earlier ones are
//! written to disk.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use super::{Changes, Column, Ledger, LedgerError, Row};

/// A ledger with the changes of steps that are not committed yet. The next step reads from it.
#[derive(Debug)]
pub struct Layers<L> {
    ledger: L,
    /// The earliest first.
    steps: VecDeque<Arc<Changes>>,
}

impl<L: Ledger> Layers<L> {
    /// A ledger without uncommitted changes.
    pub const fn new(ledger: L) -> Self {
        Self { ledger, steps: VecDeque::new() }
    }

    /// Adds a step's changes.
    pub fn push(&mut self, changes: Arc<Changes>) {
        self.steps.push_back(changes);
    }

    /// Drops the earliest changes: they are committed to the ledger now.
    pub fn committed(&mut self) {
        self.steps.pop_front();
    }

    /// How many steps are not committed.
    pub fn uncommitted(&self) -> usize {
        self.steps.len()
    }

    #[expect(clippy::option_option, reason = "as `Changes::get`")]
    fn changed(&self, column: Column, key: &[u8]) -> Option<Option<&[u8]>> {
        self.steps.iter().rev().find_map(|changes| changes.get(column, key))
    }
}

impl<L: Ledger> Ledger for Layers<L> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerError> {
        match self.changed(column, key) {
            Some(changed) => Ok(changed.map(<[u8]>::to_vec)),
            None => self.ledger.get(column, key),
        }
    }

    fn get_many(
        &self,
        column: Column,
        keys: &[&[u8]],
    ) -> Result<Vec<Option<Vec<u8>>>, LedgerError> {
        merged_values(&self.ledger, |key| self.changed(column, key), column, keys)
    }

    fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        most: usize,
    ) -> Result<Vec<Row>, LedgerError> {
        if from >= to {
            return Ok(Vec::new());
        }
        // For each key, the latest step wins.
        let steps = self.steps.iter().flat_map(|changes| changes.range(column, from, to));
        merged(&self.ledger, steps.collect(), (column, from, to), most)
    }
}

/// The values at `keys` with changes applied. The unchanged ones are read in one batch.
pub(super) fn merged_values<'a>(
    ledger: &dyn Ledger,
    changed: impl Fn(&[u8]) -> Option<Option<&'a [u8]>>,
    column: Column,
    keys: &[&[u8]],
) -> Result<Vec<Option<Vec<u8>>>, LedgerError> {
    let changes: Vec<_> = keys.iter().map(|key| changed(key)).collect();
    let unchanged = keys.iter().zip(&changes).filter(|(_, change)| change.is_none());
    let unchanged: Vec<&[u8]> = unchanged.map(|(key, _)| *key).collect();
    let mut read = ledger.get_many(column, &unchanged)?.into_iter();
    let values = changes.into_iter().map(|change| match change {
        Some(value) => value.map(<[u8]>::to_vec),
        None => read.next().flatten(),
    });
    Ok(values.collect())
}

/// Rows of a ledger with changes applied. `changed` must have all changes in the range.
pub(super) fn merged(
    ledger: &dyn Ledger,
    changed: BTreeMap<&[u8], Option<&[u8]>>,
    (column, from, to): (Column, &[u8], &[u8]),
    most: usize,
) -> Result<Vec<Row>, LedgerError> {
    if changed.is_empty() {
        return ledger.range(column, from, to, most);
    }
    // Each removed row may be among the first `most`, so read that many more.
    let removed = changed.values().filter(|value| value.is_none()).count();
    let below = ledger.range(column, from, to, most.saturating_add(removed))?;
    let mut rows: BTreeMap<Vec<u8>, Vec<u8>> = below.into_iter().collect();
    for (key, value) in changed {
        match value {
            Some(value) => rows.insert(key.to_vec(), value.to_vec()),
            None => rows.remove(key),
        };
    }
    Ok(rows.into_iter().take(most).collect())
}

#[cfg(test)]
mod tests {
    use super::super::{Draft, MemoryLedger};
    use super::*;

    fn step(ledger: &dyn Ledger, put: &[&[u8]], removed: &[&[u8]]) -> Arc<Changes> {
        let mut draft = Draft::new(ledger);
        for key in put {
            draft.put_key(Column::Timers, key.to_vec());
        }
        for key in removed {
            draft.remove(Column::Timers, key.to_vec());
        }
        Arc::new(draft.into_changes())
    }

    #[test]
    fn it_answers_as_the_ledger_will_once_all_is_committed() {
        let mut ledger = MemoryLedger::default();
        ledger.commit(&step(&MemoryLedger::default(), &[b"a", b"b", b"c"], &[]));
        let mut layers = Layers::new(ledger.clone());
        let steps: [Arc<Changes>; 3] = [
            step(&ledger, &[b"d"], &[b"a", b"b"]),
            step(&ledger, &[b"b", b"e"], &[b"d", b"nothing"]),
            step(&ledger, &[b"a"], &[b"c"]),
        ];
        for changes in steps {
            layers.push(changes.clone());
            ledger.commit(&changes);
            let keys = [b"a", b"b", b"c", b"d", b"e"];
            for key in keys {
                let found = layers.get(Column::Timers, key).expect("memory");
                assert_eq!(found, ledger.get(Column::Timers, key).expect("memory"), "{key:?}");
            }
            let all = keys.map(<[u8; 1]>::as_slice);
            assert_eq!(
                layers.get_many(Column::Timers, &all).expect("memory"),
                ledger.get_many(Column::Timers, &all).expect("memory")
            );
            for (from, to) in keys.iter().flat_map(|from| keys.map(|to| (*from, to))) {
                for most in 0..4 {
                    assert_eq!(
                        layers.range(Column::Timers, from, to, most).expect("memory"),
                        ledger.range(Column::Timers, from, to, most).expect("memory"),
                        "{most} from {from:?} to {to:?}"
                    );
                }
            }
        }
        assert_eq!(layers.uncommitted(), 3);
        layers.committed();
        assert_eq!(layers.uncommitted(), 2);
    }
}
