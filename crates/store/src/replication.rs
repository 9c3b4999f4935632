//! A store that is one of several copies: it applies rows that were decided elsewhere, and can be
//! copied whole.

use std::path::Path;
use std::sync::PoisonError;

use interlock_engine::ledger::{BASE_FORMAT, Column, Feature, MetaKey, RowChange};
use interlock_record::Time;
use rocksdb::{DB, IteratorMode, Options, ReadOptions};

use crate::{STORE_ID_BYTES, Store, StoreError, known_format, repair, scratch};

impl Store {
    /// A row of the `meta` column.
    ///
    /// # Errors
    /// [`StoreError::Unreadable`].
    pub fn meta(&self, key: MetaKey) -> Result<Option<Vec<u8>>, StoreError> {
        let row = self.db.get_cf(self.handle(Column::Meta), key.bytes());
        Ok(row.map_err(crate::fault)?)
    }

    fn format(&self) -> Result<u32, StoreError> {
        let bytes = self
            .meta(MetaKey::Format)?
            .and_then(|bytes| bytes.try_into().ok());
        Ok(bytes.map_or(BASE_FORMAT, u32::from_be_bytes))
    }

    /// Whether the store is one of several copies.
    ///
    /// # Errors
    /// [`StoreError::Unreadable`].
    pub fn is_replicated(&self) -> Result<bool, StoreError> {
        Ok(Feature::Replicated.is_in(self.format()?))
    }

    /// Marks the store as one of several copies, or unmarks it, and writes `rows` in the same commit.
    ///
    /// # Errors
    /// [`StoreError`]; nothing has changed.
    pub fn set_replicated(
        &self,
        is_replicated: bool,
        rows: &[(MetaKey, Option<&[u8]>)],
    ) -> Result<(), StoreError> {
        let bit = if is_replicated {
            Feature::Replicated as u32
        } else {
            0
        };
        let format = (Feature::Replicated.without(self.format()?) + bit).to_be_bytes();
        let rows = rows
            .iter()
            .copied()
            .chain([(MetaKey::Format, Some(format.as_slice()))]);
        self.apply(rows.map(|(key, value)| (Column::Meta, key.bytes(), value)))
    }

    /// Commits rows in their order: all or none, and on disk when this returns.
    ///
    /// # Errors
    /// [`StoreError::NewerFormat`] if the rows need a newer program, or [`StoreError::Write`].
    pub fn apply<'a>(&self, rows: impl Iterator<Item = RowChange<'a>>) -> Result<(), StoreError> {
        let rows: Vec<_> = rows.collect();
        for &(column, key, value) in &rows {
            if column == Column::Meta
                && key == MetaKey::Format.bytes()
                && let Some(Ok(format)) = value.map(<[u8; 4]>::try_from)
            {
                known_format(self.db.path(), u32::from_be_bytes(format))?;
            }
        }
        self.write_rows(&rows)
    }

    /// Visits every row as of one instant, until `visit` returns `false`. Destructions wait for the end.
    ///
    /// # Errors
    /// [`StoreError::Unreadable`].
    pub fn visit_all(
        &self,
        mut visit: impl FnMut(Column, &[u8], &[u8]) -> bool,
    ) -> Result<(), StoreError> {
        let _reading = self
            .snapshots
            .read()
            .unwrap_or_else(PoisonError::into_inner);
        let snapshot = self.db.snapshot();
        for column in Column::ALL {
            let mut options = ReadOptions::default();
            options.fill_cache(false);
            for row in snapshot.iterator_cf_opt(self.handle(*column), options, IteratorMode::Start)
            {
                let (key, value) = row.map_err(crate::fault)?;
                if !visit(*column, &key, &value) {
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    /// Raises the loss alarm and gives the store another id, because another copy may have had
    /// later commits.
    ///
    /// # Errors
    /// [`StoreError`].
    pub fn note_possible_loss(
        &mut self,
        fresh_id: [u8; STORE_ID_BYTES],
        now: Time,
    ) -> Result<(), StoreError> {
        self.note_loss(None, fresh_id, now)
    }
}

/// Deletes the store at `path`, which may be damaged.
///
/// # Errors
/// [`StoreError`], also if a process has it open.
pub fn discard(path: &Path) -> Result<(), StoreError> {
    if !path.exists() {
        return Ok(());
    }
    repair::remove_saved_files(path)?;
    scratch::remove(path)?;
    DB::destroy(&Options::default(), path).map_err(StoreError::opening(path))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use interlock_engine::ledger::rows::{LoanCheckRow, LoanRow, StoredRow};
    use interlock_engine::ledger::{LOANS, Ledger as _};
    use interlock_record::StatementId;

    use super::*;
    use crate::content_keys::Found;
    use crate::{ContentKeys, FORMAT};

    fn copy(directory: &Path) -> Store {
        let store = Store::open(&directory.join("data"), [1; STORE_ID_BYTES]).unwrap();
        store.set_replicated(true, &[]).unwrap();
        store
    }

    #[test]
    fn a_new_copy_destroys_the_keys_of_loans_that_only_the_old_one_had() {
        let directory = tempfile::tempdir().unwrap();
        let store = copy(directory.path());
        let keys = ContentKeys::open(&directory.path().join("keys")).unwrap();
        let [ended, live] = [7, 8].map(|byte| StatementId([byte; 32]));
        keys.for_backup(&[ended, live]).unwrap();
        store.bury_loans(&[ended, live].into()).unwrap();
        assert_eq!(store.loan_content_ids().unwrap(), [ended, live].into());
        let row = StoredRow::encode(&LoanRow {
            content_id: live.0.to_vec(),
            ..LoanRow::default()
        });
        let key = [LOANS, b"a loan"].concat();
        store
            .apply([(Column::Retention, &*key, Some(&*row))].into_iter())
            .unwrap();
        store.spare_live_loans().unwrap();
        store.destroy_queued(&keys).unwrap();
        assert!(matches!(
            keys.find(&[ended, live]).unwrap()[..],
            [Found::Destroyed, Found::Key(_)]
        ));
    }

    #[test]
    fn the_key_of_a_summary_is_listed() {
        let directory = tempfile::tempdir().unwrap();
        let (store, id) = (copy(directory.path()), StatementId([7; 32]));
        let summary = LoanCheckRow {
            content_id: id.0.to_vec(),
            ..LoanCheckRow::default()
        };
        let (key, row) = (summary.key(), StoredRow::encode(&summary));
        store
            .apply([(Column::Retention, &*key, Some(&*row))].into_iter())
            .unwrap();
        assert_eq!(store.loan_content_ids().unwrap(), [id].into());
    }

    #[test]
    fn rows_of_a_newer_format_are_refused_together() {
        let directory = tempfile::tempdir().unwrap();
        let store = copy(directory.path());
        let newer = (FORMAT + 1).to_be_bytes();
        let rows: [RowChange<'_>; 2] = [
            (Column::Timers, b"a", Some(b"")),
            (Column::Meta, MetaKey::Format.bytes(), Some(&newer)),
        ];
        assert!(matches!(
            store.apply(rows.into_iter()),
            Err(StoreError::NewerFormat { .. })
        ));
        assert_eq!(store.all(Column::Timers).unwrap(), []);
    }
}
