//! A ledger with uncommitted changes on top, so that the next step can run while earlier ones are
//! written to disk.

use std::collections::VecDeque;
use std::sync::Arc;

use super::changes::KeyChange;
use super::{Changes, Column, Ledger, Result, Row};

/// A column, its first key, and the key after its last.
type KeyRange<'a> = (Column, &'a [u8], &'a [u8]);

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
        Self {
            ledger,
            steps: VecDeque::new(),
        }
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

    /// A range as the first `steps` leave it.
    fn range_after(&self, steps: usize, range: KeyRange<'_>, most: usize) -> Result<Vec<Row>> {
        let (column, from, to) = range;
        match steps.checked_sub(1) {
            Some(last) => {
                let changed = self.steps[last].range(column, from, to);
                merged(|most| self.range_after(last, range, most), changed, most)
            }
            None => self.ledger.range(column, from, to, most),
        }
    }

    #[expect(clippy::option_option, reason = "as `Changes::get`")]
    fn changed(&self, column: Column, key: &[u8]) -> Option<Option<&[u8]>> {
        self.steps
            .iter()
            .rev()
            .find_map(|changes| changes.get(column, key))
    }
}

impl<L: Ledger> Ledger for Layers<L> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>> {
        match self.changed(column, key) {
            Some(changed) => Ok(changed.map(<[u8]>::to_vec)),
            None => self.ledger.get(column, key),
        }
    }

    fn get_many(&self, column: Column, keys: &[&[u8]]) -> Result<Vec<Option<Vec<u8>>>> {
        merged_values(&self.ledger, |key| self.changed(column, key), column, keys)
    }

    fn range(&self, column: Column, from: &[u8], to: &[u8], most: usize) -> Result<Vec<Row>> {
        self.range_after(self.steps.len(), (column, from, to), most)
    }
}

/// The values at `keys` with changes applied. The unchanged ones are read in one batch.
pub(super) fn merged_values<'a>(
    ledger: &dyn Ledger,
    changed: impl Fn(&[u8]) -> Option<Option<&'a [u8]>>,
    column: Column,
    keys: &[&[u8]],
) -> Result<Vec<Option<Vec<u8>>>> {
    let changes: Vec<_> = keys.iter().map(|key| changed(key)).collect();
    let unchanged = keys
        .iter()
        .zip(&changes)
        .filter(|(_, change)| change.is_none());
    let unchanged: Vec<&[u8]> = unchanged.map(|(key, _)| *key).collect();
    let mut read = ledger.get_many(column, &unchanged)?.into_iter();
    let values = changes.into_iter().map(|change| match change {
        Some(value) => value.map(<[u8]>::to_vec),
        None => read.next().flatten(),
    });
    Ok(values.collect())
}

/// A range with changes applied. `below` reads a number of its rows without them.
pub(super) fn merged<'a>(
    below: impl FnOnce(usize) -> Result<Vec<Row>>,
    changes: impl Iterator<Item = KeyChange<'a>> + Clone,
    most: usize,
) -> Result<Vec<Row>> {
    let mut changed = changes.clone().peekable();
    if changed.peek().is_none() {
        return below(most);
    }
    // Each removed row may be among the first `most`, so read that many more.
    let removed = changes.filter(|(_, value)| value.is_none()).count();
    let mut below = below(most.saturating_add(removed))?.into_iter().peekable();
    let mut rows = Vec::new();
    while rows.len() < most {
        if let Some(row) =
            below.next_if(|(key, _)| changed.peek().is_none_or(|(next, _)| key[..] < **next))
        {
            rows.push(row);
            continue;
        }
        let Some((key, value)) = changed.next() else {
            break;
        };
        below.next_if(|(replaced, _)| replaced == key);
        rows.extend(value.map(|value| (key.to_vec(), value.to_vec())));
    }
    Ok(rows)
}

#[cfg(test)]
mod tests {
    use super::super::{Draft, MemoryLedger};
    use super::*;

    fn step(ledger: &dyn Ledger, put: &[&[u8]], removed: &[&[u8]]) -> Arc<Changes> {
        let mut draft = Draft::new(ledger);
        for key in put {
            draft.put_key(Column::Timers, key);
        }
        for key in removed {
            draft.remove(Column::Timers, key);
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
                assert_eq!(
                    found,
                    ledger.get(Column::Timers, key).expect("memory"),
                    "{key:?}"
                );
            }
            let all = keys.map(<[u8; 1]>::as_slice);
            assert_eq!(
                layers.get_many(Column::Timers, &all).expect("memory"),
                ledger.get_many(Column::Timers, &all).expect("memory")
            );
            for (from, to) in keys.iter().flat_map(|from| keys.map(|to| (*from, to))) {
                for most in 0..4 {
                    assert_eq!(
                        layers
                            .range(Column::Timers, from, to, most)
                            .expect("memory"),
                        ledger
                            .range(Column::Timers, from, to, most)
                            .expect("memory"),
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
