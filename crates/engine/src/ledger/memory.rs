//! A ledger in memory: for the simulator and for tests.

use std::collections::BTreeMap;
use std::ops::Bound;

use super::{Changes, Column, Ledger, Result, Row, RowChange};

/// A ledger in memory.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MemoryLedger(BTreeMap<Column, BTreeMap<Vec<u8>, Vec<u8>>>);

impl MemoryLedger {
    /// Commits changes.
    pub fn commit(&mut self, changes: &Changes) {
        self.apply(changes.iter());
    }

    /// Commits changes without copying them.
    pub fn take(&mut self, changes: Changes) {
        for (column, key, value) in changes.into_rows() {
            self.set(column, key, value);
        }
    }

    pub(crate) fn apply<'a>(&mut self, rows: impl Iterator<Item = RowChange<'a>>) {
        for (column, key, value) in rows {
            self.set(column, key.to_vec(), value.map(<[u8]>::to_vec));
        }
    }

    fn set(&mut self, column: Column, key: Vec<u8>, value: Option<Vec<u8>>) {
        if let Some(value) = value {
            self.0.entry(column).or_default().insert(key, value);
        } else if let Some(rows) = self.0.get_mut(&column) {
            rows.remove(&key);
            // So that a ledger equals one in which the row never existed.
            if rows.is_empty() {
                self.0.remove(&column);
            }
        }
    }
}

impl Ledger for MemoryLedger {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.0.get(&column).and_then(|rows| rows.get(key)).cloned())
    }

    fn range(&self, column: Column, from: &[u8], to: &[u8], most: usize) -> Result<Vec<Row>> {
        if from >= to {
            return Ok(Vec::new());
        }
        let Some(rows) = self.0.get(&column) else {
            return Ok(Vec::new());
        };
        let rows = rows
            .range::<[u8], _>((Bound::Included(from), Bound::Excluded(to)))
            .take(most);
        Ok(rows
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect())
    }
}
