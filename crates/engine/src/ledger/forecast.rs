//! A ledger with the changes of many steps in memory on top, for a replica that is thrown away.

use std::collections::BTreeMap;
use std::ops::Bound;

use super::layers::merged;
use super::{Changes, Column, Ledger, Result, Row};

/// About what a row costs in memory besides its key and value.
const ROW_OVERHEAD_BYTES: usize = 96;

/// The changed rows of a column; `None` hides a stored row.
type ChangedRows = BTreeMap<Vec<u8>, Option<Vec<u8>>>;

/// It hides the stored timers, so that its owner chooses whose timers fire, and it discards changes
/// that no decision reads.
pub(crate) struct ForecastLedger<'a> {
    stored: &'a dyn Ledger,
    changed: BTreeMap<Column, ChangedRows>,
    bytes: usize,
}

impl<'a> ForecastLedger<'a> {
    pub(crate) const fn new(stored: &'a dyn Ledger) -> Self {
        Self {
            stored,
            changed: BTreeMap::new(),
            bytes: 0,
        }
    }

    /// About how much memory the changes take.
    pub(crate) const fn bytes(&self) -> usize {
        self.bytes
    }

    pub(crate) fn commit(&mut self, changes: &Changes) -> Result<()> {
        for (column, key, value) in changes.iter() {
            if matches!(column, Column::Journal | Column::Queue | Column::Disputes) {
                continue;
            }
            let size = |value: Option<&[u8]>| {
                ROW_OVERHEAD_BYTES + key.len() + value.map_or(0, <[u8]>::len)
            };
            let is_needed = value.is_some() || self.get_stored(column, key)?.is_some();
            let rows = self.changed.entry(column).or_default();
            let replaced = if is_needed {
                self.bytes += size(value);
                rows.insert(key.to_vec(), value.map(<[u8]>::to_vec))
            } else {
                rows.remove(key)
            };
            self.bytes -= replaced.map_or(0, |old| size(old.as_deref()));
        }
        Ok(())
    }

    fn get_stored(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>> {
        if column == Column::Timers {
            Ok(None)
        } else {
            self.stored.get(column, key)
        }
    }
}

impl Ledger for ForecastLedger<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>> {
        match self.changed.get(&column).and_then(|rows| rows.get(key)) {
            Some(value) => Ok(value.clone()),
            None => self.get_stored(column, key),
        }
    }

    fn range(&self, column: Column, from: &[u8], to: &[u8], most: usize) -> Result<Vec<Row>> {
        let stored = |most| match column {
            Column::Timers => Ok(Vec::new()),
            _ => self.stored.range(column, from, to, most),
        };
        let rows = match self.changed.get(&column) {
            Some(rows) if from < to => rows,
            _ => return stored(most),
        };

        // Later changes cannot be among the first `most` rows, and there may be millions.
        let mut changes = Vec::new();
        let mut written = 0;
        for (key, value) in rows.range::<[u8], _>((Bound::Included(from), Bound::Excluded(to))) {
            if written == most {
                break;
            }
            written += usize::from(value.is_some());
            changes.push((key.as_slice(), value.as_deref()));
        }
        merged(stored, changes.iter().copied(), most)
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::super::{Draft, MemoryLedger};
    use super::*;

    fn change(key: u8, value: Option<u8>) -> Changes {
        let empty = MemoryLedger::default();
        let mut draft = Draft::new(&empty);
        match value {
            Some(value) => draft.put_bytes(Column::Local, vec![key], vec![value]),
            None => draft.remove(Column::Local, vec![key]),
        }
        draft.into_changes()
    }

    proptest! {
        #[test]
        fn it_reads_like_a_ledger_that_has_committed_the_changes(
            keys in vec(0..8_u8, 0..8),
            steps in vec((0..8_u8, any::<Option<u8>>(), 0..9_u8, 0..9_u8, 0..5_usize), 0..24),
        ) {
            let mut stored = MemoryLedger::default();
            for key in keys {
                stored.commit(&change(key, Some(0)));
            }
            let (mut forecast, mut model) = (ForecastLedger::new(&stored), stored.clone());
            for (key, value, from, to, most) in steps {
                forecast.commit(&change(key, value))?;
                model.commit(&change(key, value));
                let column = Column::Local;
                prop_assert_eq!(forecast.get(column, &[from])?, model.get(column, &[from])?);
                prop_assert_eq!(
                    forecast.range(column, &[from], &[to], most)?,
                    model.range(column, &[from], &[to], most)?
                );
            }
        }
    }
}
