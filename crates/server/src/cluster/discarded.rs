//! What a node gives up when a copy replaces its store.
//!
//! Unless the log has all of it, the old store is kept as a backup. Its latest entries and loans are also
//! noted in the file `last-signed.discarded`. If the copy lacks any of them, acknowledged writes are
//! lost: the node then takes the lead in order to raise the loss alarm, and only after that deletes the
//! file.
//!
//! The backup loses the loans that the copy lacks, because nothing would ever expire their keys. It
//! keeps the statements that the copy lacks, and no erasure reaches those.

use std::io::{BufWriter, ErrorKind, Write as _};
use std::path::PathBuf;

use anyhow::{Context as _, Result};
use interlock_engine::ledger::rows::{JournalRow, LoanRow, StoredRow};
use interlock_engine::ledger::{CUSTOMER_CHANGES, Column, Draft, Ledger as _, MetaKey};
use interlock_engine::replica::with_stored_charters;
use interlock_files::{draft_of, replace};
use interlock_node_api::audit_entry;
use interlock_record::{Time, hex};
use interlock_rules::charter::Charters;
use interlock_store::{BackupError, ContentKeys, Store};
use interlock_types::loss::LossRow;
use interlock_wire::sibling::Step;
use interlock_wire::v1;
use prost::Message as _;

use super::history::{entry_time, journal_entries, latest_loans, stored_time, tails};
use super::step::{group, ungroup};
use crate::runtime::startup::Node;

/// Both files are as private as the store.
const MODE: u32 = 0o600;

/// Whether a store is backed up before it is replaced. Its note is written in any case.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Backup {
    /// The store is not replaced if the backup cannot be written.
    Required,
    /// A failure is only logged.
    IfPossible,
    /// There is no backup.
    Skipped,
}

/// The entries of a replaced store that its replacement lacks.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Discarded {
    /// The time of the last entry that both have, if it is known.
    pub since: Option<Time>,
    /// The time of the last discarded entry.
    pub until: Option<Time>,
    /// How many journal entries there are, at least.
    pub journal_entries: u64,
    /// How many loans have reports that are lost, at least.
    pub loans: u64,
    /// Whether customers were added, changed or removed.
    pub customers: bool,
    /// The audit entries: manual actions, changes of tokens and the like.
    pub audit: Vec<v1::AuditEntry>,
    /// The file that has them.
    note: PathBuf,
}

fn note_path(node: &Node) -> PathBuf {
    node.config.last_signed.with_added_extension("discarded")
}

/// Keeps a store that is about to be replaced. Returns the backup, unless there is none or the store is
/// too damaged for one. Blocks.
pub(super) fn keep(
    node: &Node,
    store: &Store,
    step: u64,
    backup: Backup,
) -> Result<Option<PathBuf>> {
    // Another origin's writes were never the cluster's. An existing note has not raised its alarm yet.
    let note = note_path(node);
    if store.is_replicated().unwrap_or(false) && !note.try_exists()? {
        match latest_entries(store) {
            Ok(bytes) => drop(replace(&note, MODE, |file| file.write_all(&bytes))?),
            Err(error) => tracing::warn!("cannot tell what the old store had: {error:#}"),
        }
    }

    if backup == Backup::Skipped {
        return Ok(None);
    }
    let name = format!("discarded-{}-{step}.backup", hex(&store.id()));
    let path = node.config.last_signed.with_file_name(name);
    let keys = ContentKeys::open_with(&node.config.content_keys(), node.config.secret_access())?;
    let mut damage = None;
    let written = replace(&path, MODE, |file| {
        let mut out = BufWriter::new(file);
        match store.back_up(&keys, node.clock.now(), &mut out) {
            Ok(_) => out.flush(),
            Err(BackupError::Write(error)) => Err(error),
            Err(error) => Err(std::io::Error::other(damage.insert(error).to_string())),
        }
    });
    if written.is_err() {
        // It may have filled the disk.
        let _ = std::fs::remove_file(draft_of(&path));
    }

    if let Some(error) = damage {
        tracing::warn!(%error, "the old store is damaged, and is not kept");
        return Ok(None);
    }
    match written {
        Ok(_) => Ok(Some(path)),
        Err(error) if backup == Backup::IfPossible => {
            tracing::warn!(file = %path.display(), %error, "the old store is not kept");
            Ok(None)
        }
        Err(error) => Err(error).with_context(|| {
            format!(
                "cannot keep the old store in {} (make room, or add --no-backup)",
                path.display()
            )
        }),
    }
}

/// Of the journal and the loans only times and counts are noted, since their rows may have to be removed later.
fn latest_entries(store: &Store) -> Result<Vec<u8>> {
    let [mut journal, audit] = tails(store)?;
    for (_, value) in &mut journal {
        let JournalRow {
            recorded_at,
            kind,
            count,
            ..
        } = StoredRow::decode(value)?;
        *value = StoredRow::encode(&JournalRow {
            recorded_at,
            kind,
            count,
            ..JournalRow::default()
        });
    }

    let loan = |(time, key): (Time, _)| {
        (
            key,
            StoredRow::encode(&LoanRow {
                reported_at: time.micros(),
                ..LoanRow::default()
            }),
        )
    };
    let loans: Vec<_> = latest_loans(store)?.into_iter().map(loan).collect();
    let customers = store.prefix(Column::Meta, CUSTOMER_CHANGES)?;

    let columns = [
        (Column::Journal, &journal),
        (Column::Audit, &audit),
        (Column::Retention, &loans),
        (Column::Meta, &customers),
    ];
    let rows = columns.into_iter().flat_map(|(column, rows)| {
        rows.iter()
            .map(move |(key, value)| (column, key.as_slice(), Some(value.as_slice())))
    });
    Ok(Step {
        changes: group(rows),
    }
    .encode_to_vec())
}

impl Discarded {
    /// Compares the note with the new store. Deletes it if nothing is missing there. Blocks.
    pub(super) fn find(node: &Node, store: &Store) -> Result<Option<Self>> {
        let note = note_path(node);
        let unreadable = || format!("cannot read {}", note.display());
        let step = match std::fs::read(&note) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            bytes => {
                Step::decode(bytes.with_context(unreadable)?.as_slice()).with_context(unreadable)?
            }
        };

        let journal_start = store
            .range_from(Column::Journal, &[], 1)?
            .pop()
            .map(|(key, _)| key);
        let charters = with_stored_charters(Charters::first(node.first.clone()), store)?;
        let now = node.clock.now();
        let may_have_expired = |time: Time| {
            charters
                .scheduled()
                .iter()
                .any(|charter| time.plus(charter.limits.retention) <= now)
        };

        let mut this = Self {
            note,
            ..Self::default()
        };
        let mut shared = Vec::new();
        let mut first = Time::MAX;
        for (column, key, value) in ungroup(&step.changes)? {
            let value = value.unwrap_or_default();
            let Some(time) = entry_time(column, key, value) else {
                continue;
            };
            let stored = stored_time(store, column, key)?;
            let is_obsolete = match column {
                Column::Journal => journal_start.as_deref().is_some_and(|it| key < it),
                Column::Retention => stored > Some(time) || may_have_expired(time),
                Column::Meta => stored > Some(time),
                _ => false,
            };

            if stored == Some(time) {
                shared.push(time);
            } else if !is_obsolete {
                first = first.min(time);
                this.until = this.until.max(Some(time));
                if column == Column::Journal {
                    this.journal_entries += journal_entries(value);
                }
                this.loans += u64::from(column == Column::Retention);
                this.customers |= column == Column::Meta;
                if column == Column::Audit {
                    this.audit.push(audit_entry(key, value));
                }
            }
        }

        this.since = shared.into_iter().filter(|time| *time <= first).max();
        if this.until.is_none() {
            this.forget();
            return Ok(None);
        }
        Ok(Some(this))
    }

    /// A view of the store with the loss alarm raised. A replica that is opened on it journals the loss
    /// in its first step, and so commits it.
    pub(super) fn raised_in(&self, store: &Store, now: Time) -> Result<Store> {
        let since = self.since.map(Time::micros);
        let until = self.until.map(Time::micros);
        let known = store.loss()?.unwrap_or(LossRow {
            since,
            ..LossRow::default()
        });
        let loss = LossRow {
            found_at: now.micros(),
            // An unknown start sorts first, and so stays unknown.
            since: known.since.min(since),
            committed_at: known.committed_at.max(until),
            entries: known.entries.max(self.journal_entries),
            journaled: false,
            is_store_intact: false,
            degrades: true,
            records: known.records,
            restored: known.restored,
            voided_records: known.voided_records,
        };
        let mut draft = Draft::new(store);
        draft.put(MetaKey::Loss.bytes(), &loss);
        Ok(store.with_changes(draft.into_changes()))
    }

    /// Deletes the note.
    pub(super) fn forget(&self) {
        if let Err(error) = std::fs::remove_file(&self.note) {
            let file = self.note.display();
            tracing::warn!(%file, %error, "cannot remove this file: the next start may raise the loss alarm again");
        }
    }
}
