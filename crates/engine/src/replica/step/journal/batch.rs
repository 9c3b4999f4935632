//! Journal rows that hold a batch of entries.
//!
//! Only changes of a measure are batched. Nothing edits those later, and they do not change the state that the
//! journal's floor keeps, so erasure and trimming need not look inside a batch.

use prost::Message as _;

use super::event::BATCH;
use super::{JournalEvent, LocalEvent};
use crate::ledger::rows::{JournalRow, StoredRow};
use crate::ledger::{Column, Ledger, LedgerError, Result, number_key, number_of_key};

/// The most entries in one row. A reader decodes all of them to find one.
pub(super) const MAX_BATCHED_ENTRIES: u64 = 32;

impl JournalEvent {
    pub(super) const fn may_be_batched(&self) -> bool {
        matches!(
            self,
            Self::Announced(_) | Self::Effective(_) | Self::Local(LocalEvent::Applied { .. })
        )
    }
}

impl JournalRow {
    /// A batch that has only this entry so far.
    pub(super) fn into_batch(self) -> Self {
        const USUAL_BYTES: usize = 4_096;
        let batch = Vec::with_capacity(USUAL_BYTES);
        let mut batch = Self {
            kind: BATCH,
            recorded_at: self.recorded_at,
            batch,
            ..Self::default()
        };
        batch.push(&self);
        batch
    }

    pub(super) fn push(&mut self, entry: &Self) {
        entry
            .encode_length_delimited(&mut self.batch)
            .expect("a vector grows as needed");
        self.count += 1;
    }

    /// The entries of a batch whose key is `last`, with their numbers. Any other row is returned as it is.
    pub(super) fn unbatched(self, last: u64) -> Result<Vec<(u64, Self)>> {
        if self.kind != BATCH {
            return Ok(vec![(last, self)]);
        }
        let mut rest = self.batch.as_slice();
        let entries = (self.first(last)..=last).map(|number| {
            let entry = Self::decode_length_delimited(&mut rest).map_err(|error| {
                LedgerError::corrupt(Column::Journal, format!("entry {number}: {error}"))
            })?;
            Ok((number, entry))
        });
        entries.collect()
    }
}

/// The row of one journal entry, as it would be stored outside a batch.
///
/// # Errors
/// [`LedgerError`].
pub fn journal_row(ledger: &dyn Ledger, entry: u64) -> Result<Option<JournalRow>> {
    let Some((key, value)) = ledger
        .range_from(Column::Journal, &number_key(entry), 1)?
        .pop()
    else {
        return Ok(None);
    };
    let last = number_of_key(&key).unwrap_or_default();
    let entries = <JournalRow as StoredRow>::decode(&value)?.unbatched(last)?;
    Ok(entries
        .into_iter()
        .find(|(number, _)| *number == entry)
        .map(|(_, row)| row))
}
