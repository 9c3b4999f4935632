//! Reads and changes the stored copies of this member's entries. Only the counter can merge two copies,
//! because the result needs its proof, so the node keeps every copy that no other covers.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{CopyChanges, CopyKey};
use interlock_engine::ledger::{Column, Ledger, LedgerError, Result, end_of_prefix};
use interlock_record::ActivityKind;
use interlock_rules::limits::activity_kept;
use interlock_wire::counter::{
    self, Change, Copies, Entry, EntryCopy, Expiry, MAX_BATCH, MAX_MARKS, Mark, Tombstone,
};
use interlock_wire::v1;
use prost::Message;
use sha2::{Digest as _, Sha256};

/// A call takes no further rows once its copies have this size.
pub(super) const MAX_COPIES_BYTES: usize = 4 << 20;

/// The copies under one pseudonym, each with its decoded entry.
pub(super) type Row = Vec<(Entry, EntryCopy)>;

/// The stored copies, with uncommitted changes on top.
pub(super) struct CopyDraft<'a> {
    pub ledger: &'a dyn Ledger,
    pub changes: CopyChanges,
    /// The entries that tombstones have deleted, and when.
    pub deleted: Vec<(Entry, i64)>,
    /// The last item of the outbox to acknowledge after the changes.
    pub sent: Option<u64>,
}

/// As many unconfirmed marks as one call takes.
#[derive(Default)]
pub(super) struct StoredMarks {
    pub marks: Vec<Mark>,
    /// The key of each batch, with its greatest number.
    pub batches: Vec<(Vec<u8>, u64)>,
    pub has_more: bool,
}

impl<'a> CopyDraft<'a> {
    pub(super) fn new(ledger: &'a dyn Ledger) -> Self {
        Self {
            ledger,
            changes: CopyChanges::default(),
            deleted: Vec::new(),
            sent: None,
        }
    }

    pub(super) fn get<M: Message + Default>(&self, key: &[u8]) -> Result<Option<M>> {
        let bytes = match self.changes.rows.get(key) {
            Some(changed) => changed.clone(),
            None => self.ledger.get(Column::Retention, key)?,
        };
        bytes.as_deref().map(decode).transpose()
    }

    /// The rows of one kind that these names have, each with its name. They are read in one batch.
    fn get_many<'n, M: Message + Default>(
        &self,
        kind: CopyKey,
        names: &[&'n Vec<u8>],
    ) -> Result<Vec<(&'n Vec<u8>, M)>> {
        let keys: Vec<_> = names.iter().map(|name| kind.of(name)).collect();
        let keys: Vec<_> = keys.iter().map(Vec::as_slice).collect();
        let stored = self.ledger.get_many(Column::Retention, &keys)?;

        let mut rows = Vec::new();
        for ((name, key), stored) in names.iter().zip(keys).zip(&stored) {
            if let Some(bytes) = self.changes.rows.get(key).unwrap_or(stored) {
                rows.push((*name, decode(bytes)?));
            }
        }
        Ok(rows)
    }

    pub(super) fn put(&mut self, key: &[u8], value: &impl Message) {
        self.changes
            .rows
            .insert(key.to_vec(), Some(value.encode_to_vec()));
    }

    pub(super) fn remove(&mut self, key: Vec<u8>) {
        self.changes.rows.insert(key, None);
    }

    /// A page of the committed keys that follow `after`. Neither includes the prefix.
    pub(super) fn page(&self, prefix: &[u8], after: &[u8]) -> Result<Vec<Vec<u8>>> {
        Ok(self.page_with_values(prefix, after)?.into_keys().collect())
    }

    fn page_with_values(&self, prefix: &[u8], after: &[u8]) -> Result<BTreeMap<Vec<u8>, Vec<u8>>> {
        let from = [prefix, after, &[0]].concat();
        let rows =
            self.ledger
                .range(Column::Retention, &from, &end_of_prefix(prefix), MAX_BATCH)?;
        Ok(rows
            .into_iter()
            .map(|(key, value)| (key[prefix.len()..].to_vec(), value))
            .collect())
    }

    /// Adds what the counter has returned, in any order.
    pub(super) fn add(&mut self, copies: &Copies) -> Result<()> {
        for tombstone in &copies.tombstones {
            self.add_tombstone(tombstone)?;
        }
        for same_subject in copies.entries.chunk_by(|a, b| a.subject == b.subject) {
            self.add_to_row(&same_subject[0].subject, same_subject)?;
        }
        Ok(())
    }

    fn add_tombstone(&mut self, tombstone: &Tombstone) -> Result<()> {
        if self
            .tombstone(&tombstone.id)?
            .is_some_and(|known| !tombstone.supersedes(&known))
        {
            return Ok(());
        }

        self.put(
            &CopyKey::Tombstone.of(&tombstone.id),
            &Tombstone {
                id: Vec::new(),
                ..tombstone.clone()
            },
        );

        if let Some(subject) = self.subject(&tombstone.id)? {
            let row = self.row(&subject)?;
            let deleted = self.delete(&subject, row, |it| tombstone.deletes(it));
            self.deleted
                .extend(deleted.into_iter().map(|(entry, _)| (entry, tombstone.at)));
        }
        Ok(())
    }

    fn add_to_row(&mut self, subject: &[u8], copies: &[EntryCopy]) -> Result<()> {
        let mut row = self.row(subject)?;
        let mut is_changed = false;
        let expiry = Expiry::new(row.iter().map(|it| &it.0));

        for copy in copies {
            let Some(new) = copy.read() else { continue };
            let mut same = row.iter().filter(|(old, _)| old.id == new.id);
            // An equal entry with another proof is from the counter's new signing key.
            if same.any(|(old, stored)| stored == copy || (old.covers(&new) && !new.covers(old))) {
                continue;
            }
            if let Some(at) = self.deleted_at(&new)? {
                self.deleted.push((new, at));
                continue;
            }

            if row.iter().all(|(old, _)| old.id != new.id) {
                self.put(&CopyKey::Subject.of(&new.id), &copy.subject);
            }
            let earlier = row.iter().filter(|(old, _)| old.id == new.id);
            if earlier
                .flat_map(|(old, _)| &old.documents)
                .any(|it| !new.documents.contains(it))
            {
                // A correction has removed a stranger's document.
                self.changes.purged.push(CopyKey::Entries.of(subject));
            }

            self.index_dispute(&new)?;
            let had_expired =
                |old: &Entry| old.created_at < new.created_at && expiry.of(old) <= new.recorded_at;
            row.retain(|(old, _)| old.id != new.id || !(had_expired(old) || new.covers(old)));
            row.push((new, copy.clone()));
            is_changed = true;
        }

        if is_changed {
            self.put_row(subject, row);
        }
        Ok(())
    }

    /// Adds a loan's entry to the index of disputed ones, if it belongs there.
    fn index_dispute(&mut self, entry: &Entry) -> Result<()> {
        if is_disputed_loan(entry) {
            let key = CopyKey::Disputed.of(&entry.id);
            if self.get::<bool>(&key)?.is_none() {
                self.put(&key, &true);
            }
        }
        Ok(())
    }

    /// Removes the matching entries from a row and from the disk, and returns them.
    fn delete(&mut self, subject: &[u8], row: Row, matches: impl Fn(&Entry) -> bool) -> Row {
        let (deleted, kept): (Row, Row) = row.into_iter().partition(|(entry, _)| matches(entry));
        for (entry, _) in &deleted {
            if kept.iter().all(|(other, _)| other.id != entry.id) {
                self.remove(CopyKey::Subject.of(&entry.id));
                self.changes.purged.push(CopyKey::Subject.of(&entry.id));
                if is_disputed_loan(entry) {
                    self.remove(CopyKey::Disputed.of(&entry.id));
                    self.changes.purged.push(CopyKey::Disputed.of(&entry.id));
                }
            }
        }
        if !deleted.is_empty() {
            self.put_row(subject, kept);
            self.changes.purged.push(CopyKey::Entries.of(subject));
        }
        deleted
    }

    /// Removes what has expired from a page of entries or tombstones. Returns its last key, if it has one.
    pub(super) fn expire(
        &mut self,
        kind: CopyKey,
        after: &[u8],
        now: i64,
    ) -> Result<Option<Vec<u8>>> {
        let page = self.page_with_values(kind.prefix(), after)?;
        let oldest_tombstone = now.saturating_sub(activity_kept(ActivityKind::Granted).micros());

        for (name, committed) in &page {
            if matches!(kind, CopyKey::Entries) {
                if needs_no_change(committed, now) {
                    continue;
                }
                let row = self.row(name)?;
                // A stored copy may lack its row in the index.
                for (entry, _) in &row {
                    self.index_dispute(entry)?;
                }
                let expiry = Expiry::new(row.iter().map(|it| &it.0));
                self.delete(name, row, |it| expiry.of(it) <= now);
            } else if self
                .tombstone(name)?
                .is_some_and(|it| it.at <= oldest_tombstone)
            {
                self.remove(kind.of(name));
            }
        }
        Ok(page.into_keys().next_back())
    }

    /// A page of entries or tombstones to resend, and its last key, which is empty at the end.
    pub(super) fn resend_page(&self, kind: CopyKey, after: &[u8]) -> Result<(Copies, Vec<u8>)> {
        let mut page = Copies::default();
        let mut last = Vec::new();
        let mut bytes = 0;

        for name in self.page(kind.prefix(), after)? {
            if matches!(kind, CopyKey::Entries) {
                let row = self.stored(&name)?;
                bytes += row.encoded_len();
                page.entries.extend(row.entries);
            } else {
                page.tombstones.extend(self.tombstone(&name)?);
            }
            last = name;
            if bytes >= MAX_COPIES_BYTES {
                break;
            }
        }
        Ok((page, last))
    }

    /// The tombstones of these ids, and their whole rows, because links and applications need each other.
    pub(super) fn held<'i>(&self, ids: impl IntoIterator<Item = &'i Vec<u8>>) -> Result<Copies> {
        let ids = Vec::from_iter(ids);
        let tombstones = self.get_many::<Tombstone>(CopyKey::Tombstone, &ids)?;
        let tombstones = tombstones.into_iter().map(|(id, it)| Tombstone {
            id: id.clone(),
            ..it
        });

        let subjects = self.get_many::<Vec<u8>>(CopyKey::Subject, &ids)?;
        let subjects: BTreeSet<_> = subjects.iter().map(|(_, subject)| subject).collect();
        let rows = self.get_many::<Copies>(CopyKey::Entries, &Vec::from_iter(subjects))?;
        Ok(Copies {
            entries: rows.into_iter().flat_map(|(_, it)| it.entries).collect(),
            tombstones: tombstones.collect(),
        })
    }

    /// The subjects of the changes of which there is no copy.
    pub(super) fn uncopied(&self, changes: &[Change]) -> Result<Vec<Vec<u8>>> {
        let mut subjects = BTreeSet::new();
        for same in changes.chunk_by(|a, b| a.subject == b.subject) {
            let known: Vec<_> = self
                .stored(&same[0].subject)?
                .entries
                .iter()
                .map(EntryCopy::digest)
                .collect();
            if same.iter().any(|it| !known.contains(&it.digest)) {
                subjects.insert(same[0].subject.clone());
            }
        }
        Ok(subjects.into_iter().collect())
    }

    pub(super) fn deleted_at(&self, entry: &Entry) -> Result<Option<i64>> {
        Ok(self
            .tombstone(&entry.id)?
            .filter(|it| it.deletes(entry))
            .map(|it| it.at))
    }

    /// Keeps marks until the counter confirms them. A later mark does not prove that an earlier one survived.
    pub(super) fn add_marks(&mut self, mut marks: Vec<Mark>) {
        marks.sort_by_key(|it| (it.number, it.token));
        marks.dedup();
        for marks in marks.chunks(MAX_BATCH) {
            let batch = counter::Sync {
                marks: marks.to_vec(),
                ..Default::default()
            };
            // Numbers are used again after a loss.
            let digest = Sha256::digest(batch.encode_to_vec());
            let name = [&marks[0].number.to_be_bytes()[..], &digest[..8]].concat();
            self.put(&CopyKey::Marks.of(&name), &batch);
        }
    }

    pub(super) fn marks(&self) -> Result<StoredMarks> {
        let names = self.page(CopyKey::Marks.prefix(), &[])?;
        let mut stored = StoredMarks {
            has_more: names.len() == MAX_BATCH,
            ..Default::default()
        };
        for name in names {
            let key = CopyKey::Marks.of(&name);
            let marks = self.get::<counter::Sync>(&key)?.unwrap_or_default().marks;
            if stored.marks.len() + marks.len() > MAX_MARKS {
                stored.has_more = true;
                break;
            }
            stored
                .batches
                .push((key, marks.last().map_or(0, |it| it.number)));
            stored.marks.extend(marks);
        }
        Ok(stored)
    }

    pub(super) fn tombstone(&self, id: &[u8]) -> Result<Option<Tombstone>> {
        let stored = self.get::<Tombstone>(&CopyKey::Tombstone.of(id))?;
        Ok(stored.map(|it| Tombstone {
            id: id.to_vec(),
            ..it
        }))
    }

    pub(super) fn subject(&self, id: &[u8]) -> Result<Option<Vec<u8>>> {
        self.get(&CopyKey::Subject.of(id))
    }

    pub(super) fn stored(&self, subject: &[u8]) -> Result<Copies> {
        Ok(self
            .get::<Copies>(&CopyKey::Entries.of(subject))?
            .unwrap_or_default())
    }

    pub(super) fn row(&self, subject: &[u8]) -> Result<Row> {
        let copies = self.stored(subject)?.entries;
        Ok(copies
            .into_iter()
            .filter_map(|copy| Some((copy.read()?, copy)))
            .collect())
    }

    fn put_row(&mut self, subject: &[u8], row: Row) {
        let key = CopyKey::Entries.of(subject);
        if row.is_empty() {
            self.remove(key);
        } else {
            let entries = row.into_iter().map(|(_, copy)| copy).collect();
            self.put(
                &key,
                &Copies {
                    entries,
                    tombstones: Vec::new(),
                },
            );
        }
    }
}

fn decode<M: Message + Default>(bytes: &[u8]) -> Result<M> {
    M::decode(bytes).map_err(|error| LedgerError::Corrupt {
        column: Column::Retention.name(),
        what: error.to_string(),
    })
}

/// Whether an encoded row is intact and has no expired or disputed entry, so that it need not be read again.
fn needs_no_change(row: &[u8], now: i64) -> bool {
    let Ok(copies) = Copies::decode(row) else {
        return false;
    };
    let entries: Vec<_> = copies.read_entries().collect();
    let expiry = Expiry::new(&entries);
    entries
        .iter()
        .all(|it| now < expiry.of(it) && !is_disputed_loan(it))
}

/// Whether an entry is a loan that has ever been disputed, or was closed because of a dispute.
pub(super) fn is_disputed_loan(entry: &Entry) -> bool {
    entry.kind() == v1::ActivityKind::Granted
        && (entry.dispute.is_some() || !entry.earlier_disputes.is_empty() || entry.is_denied())
}

#[cfg(test)]
mod tests;
