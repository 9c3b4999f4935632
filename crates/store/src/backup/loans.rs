//! Loan rows and the summaries of their checks as erasable content: each is sealed in backups under a
//! content key of its own, and destroyed with it.

use std::collections::BTreeSet;

use chacha20poly1305::Nonce;
use chacha20poly1305::aead::{Aead as _, Payload};
use interlock_engine::ledger::rows::{LoanCheckRow, PackedLoanRow, PurgeRow, StoredRow};
use interlock_engine::ledger::{Column, LOAN_CHECKS, LOANS, LedgerError, PURGES};
use interlock_record::StatementId;
use prost::Message as _;
use rocksdb::WriteBatch;

use super::BackupError;
use super::messages::KeyValue;
use crate::content_keys::{ContentKeys, Key, cipher, no_randomness};
use crate::{Store, StoreError};

/// The associated data of a sealed row.
const DOMAIN: &[u8] = b"interlock/backup-loan/v1\0";
/// A row changes under one key, so each sealed copy starts with a random nonce.
const NONCE_BYTES: usize = 12;

impl Store {
    /// The ids of the content keys of all loan rows, and of those in the purge queue.
    ///
    /// # Errors
    /// [`StoreError::Unreadable`].
    pub fn loan_content_ids(&self) -> Result<BTreeSet<StatementId>, StoreError> {
        let mut ids = self.queued_content_keys()?;
        ids.extend(self.live_loans()?);
        Ok(ids)
    }

    /// Adds each of these content keys to the purge queue, before a copy replaces their rows.
    ///
    /// # Errors
    /// [`StoreError::Write`].
    pub fn bury_loans(&self, ids: &BTreeSet<StatementId>) -> Result<(), StoreError> {
        let mut batch = WriteBatch::default();
        for id in ids {
            let entry = PurgeRow {
                content_keys: vec![id.0.to_vec()],
                columns: Vec::new(),
            };
            batch.put_cf(
                self.handle(Column::Retention),
                [PURGES, &id.0].concat(),
                entry.encode_to_vec(),
            );
        }
        self.write(batch)
    }

    /// Deletes those entries again whose loans the copy has.
    ///
    /// # Errors
    /// [`StoreError`].
    pub fn spare_live_loans(&self) -> Result<(), StoreError> {
        let mut batch = WriteBatch::default();
        for id in self.live_loans()? {
            batch.delete_cf(self.handle(Column::Retention), [PURGES, &id.0].concat());
        }
        self.write(batch)
    }

    /// The ids of the content keys of the loans' summaries of checks.
    fn live_summaries(&self) -> Result<Vec<StatementId>, StoreError> {
        let mut ids = Vec::new();
        let mut from = Some(LOAN_CHECKS.to_vec());
        while let Some(key) = from {
            let (rows, next) = LoanCheckRow::page(self, &key)?;
            ids.extend(rows.iter().filter_map(LoanCheckRow::content_key));
            from = next;
        }
        Ok(ids)
    }

    fn live_loans(&self) -> Result<Vec<StatementId>, StoreError> {
        let mut ids = self.live_summaries()?;
        let mut failed = None;
        self.scan(Column::Retention, |key, value| {
            match key.starts_with(LOANS).then(|| PackedLoanRow::decode(value)) {
                Some(Ok(PackedLoanRow(row))) => {
                    ids.extend(StatementId::from_slice(&row.content_id));
                }
                Some(Err(error)) => failed = Some(error),
                None => {}
            }
            failed.is_none() && key < PURGES
        })?;
        failed.map_or(Ok(ids), |error| Err(error.into()))
    }
}

/// Seals the loan rows among rows of their column, keys included, and drops the purge queue.
pub(super) fn seal_loans(rows: &mut Vec<KeyValue>, keys: &ContentKeys) -> Result<(), BackupError> {
    rows.retain(|row| !row.key.starts_with(PURGES));
    let loans: Vec<_> = rows
        .extract_if(.., |row| {
            row.key.starts_with(LOANS) || row.key.starts_with(LOAN_CHECKS)
        })
        .collect();

    let ids = loans.iter().map(|row| {
        let id = if row.key.starts_with(LOANS) {
            StatementId::from_slice(&PackedLoanRow::decode(&row.value)?.0.content_id)
        } else {
            <LoanCheckRow as StoredRow>::decode(&row.value)?.content_key()
        };
        id.ok_or_else(|| LedgerError::corrupt(Column::Retention, "a loan without a content id"))
    });
    let ids = ids.collect::<Result<Vec<_>, _>>()?;

    for ((row, id), key) in loans.iter().zip(&ids).zip(keys.for_backup(&ids)?) {
        // A loan whose key was destroyed is left out of the backup.
        let Some(key) = key else { continue };

        let mut nonce = [0; NONCE_BYTES];
        getrandom::fill(&mut nonce).map_err(no_randomness)?;
        let payload = Payload {
            msg: &row.encode_to_vec(),
            aad: DOMAIN,
        };
        let sealed = cipher(&key).encrypt(&Nonce::from(nonce), payload);
        let sealed = sealed.expect("a row is shorter than the cipher's limit");

        rows.push(KeyValue {
            key: [LOANS, &id.0].concat(),
            value: [&nonce[..], &sealed].concat(),
        });
    }
    Ok(())
}

/// The id of the content key, if a row in a backup is a sealed loan.
pub(super) fn sealed_loan(column: Column, row: &KeyValue) -> Option<StatementId> {
    if column != Column::Retention {
        return None;
    }
    StatementId::from_slice(row.key.strip_prefix(LOANS)?)
}

/// Opens a sealed row; `None` if it was sealed under another key.
pub(super) fn open_loan(key: &Key, row: &KeyValue) -> Option<KeyValue> {
    let (nonce, msg) = row.value.split_first_chunk::<NONCE_BYTES>()?;
    let opened = cipher(key)
        .decrypt(&Nonce::from(*nonce), Payload { msg, aad: DOMAIN })
        .ok()?;
    KeyValue::decode(opened.as_slice()).ok()
}
