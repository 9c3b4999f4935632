//! Remembers the sizes of ranges until the next write. A list of disputes counts, for each one, those
//! that precede it on its day, which would otherwise take quadratic time.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use interlock_engine::ledger::{Column, LedgerError};

/// The most ranges that are remembered.
const MAX_RANGES: usize = 16_384;

/// A column, a first key and an exclusive last one.
type Range = (Column, Vec<u8>, Vec<u8>);

/// The database's sequence number, and the counts that began at it.
#[derive(Default)]
pub(crate) struct CountCache(Mutex<(u64, BTreeMap<Range, u64>)>);

impl CountCache {
    /// Adds to the longest known start of the range what `count_from` finds in the rest of it.
    pub(crate) fn get_or_count(
        &self,
        sequence: u64,
        (column, from, to): (Column, &[u8], &[u8]),
        count_from: impl FnOnce(&[u8]) -> Result<u64, LedgerError>,
    ) -> Result<u64, LedgerError> {
        let lock = || {
            let mut guard = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            if guard.0 != sequence || guard.1.len() >= MAX_RANGES {
                *guard = (sequence, BTreeMap::new());
            }
            guard
        };
        let range = |to: &[u8]| (column, from.to_vec(), to.to_vec());
        let start = lock()
            .1
            .range(range(from)..=range(to))
            .next_back()
            .map(|(it, n)| (it.2.clone(), *n));
        let count = match start {
            Some((end, known)) if end == to => known,
            Some((end, known)) => known + count_from(&end)?,
            None => count_from(from)?,
        };
        lock().1.insert(range(to), count);
        Ok(count)
    }
}
