//! Finds out which entries an operation has changed or deleted, and stamps them.

use std::collections::BTreeMap;

use interlock_wire::counter::{Entry, SubjectRow, Tombstone};

use crate::retention::{self, MAX_ENTRIES};
use crate::store::Pseudonym;
use crate::transaction::Transaction;

/// An entry's member and id.
type EntryKey = (String, Vec<u8>);

/// What owners must learn about the running call.
#[derive(Default)]
pub(crate) struct Touched {
    /// The changed entries, and where they are stored.
    pub changed: BTreeMap<EntryKey, Pseudonym>,
    /// The new tombstones.
    pub deleted: BTreeMap<EntryKey, Tombstone>,
    /// The ids of the entries that the caller gets a copy of, even if they have not changed.
    pub shown: BTreeMap<Vec<u8>, Pseudonym>,
}

impl Transaction {
    /// Changes a row that has been read, and notes the changes for the entries' owners.
    pub(crate) fn update(&mut self, subject: &[u8], change: impl FnOnce(&mut SubjectRow)) {
        if self.is_dry_run {
            return self.rewrite(subject, change);
        }

        let stored = self
            .row(subject)
            .expect("the operation has asked for the row");
        let mut row = stored.clone();
        change(&mut row);
        remove_deleted(&mut row.entries);

        let mut before: BTreeMap<_, _> = stored.entries.iter().map(|it| (key(it), it)).collect();
        // Each changed entry, and its previous stamp if it existed.
        let mut changed = Vec::new();
        for entry in &mut row.entries {
            let old = before.remove(&key(entry));
            if self.stamp_entry(old, entry) {
                changed.push((key(entry), old.map(|it| it.changed_at)));
            }
        }
        changed.extend(
            before
                .into_iter()
                .map(|(key, old)| (key, Some(old.changed_at))),
        );

        self.rewrite(subject, |stored| *stored = row);
        for ((member, id), previous) in changed {
            if self.entry(&member, subject, &id).is_some() {
                self.touched.changed.insert((member, id), subject.to_vec());
            } else if let Some(previous) = previous {
                let at = self.stamp().max(previous);
                self.put_tombstone(
                    &member,
                    &Tombstone {
                        id,
                        at,
                        ..Tombstone::default()
                    },
                );
            }
        }
    }

    /// Returns whether the entry's copy has changed. A dispute sets no stamp, so that the dispute of a
    /// stale entry does not outrank a change that the database has lost.
    fn stamp_entry(&self, old: Option<&Entry>, entry: &mut Entry) -> bool {
        let Some(old) = old else {
            entry.created_at = self.stamp();
            entry.changed_at = entry.created_at;
            return true;
        };

        entry.created_at = old.created_at;
        entry.changed_at = old.changed_at;
        if entry == old {
            return false;
        }
        if body(entry) == body(old) {
            return entry.dispute != old.dispute || entry.earlier_disputes != old.earlier_disputes;
        }

        let known = old.unlinked.iter().chain(&old.applications);
        let mut unlinked: Vec<_> = known
            .filter(|it| !entry.applications.contains(it))
            .cloned()
            .collect();
        entry.unlinked = unlinked.split_off(unlinked.len().saturating_sub(MAX_ENTRIES));
        entry.changed_at = self.stamp().max(old.changed_at + 1);
        true
    }
}

fn key(entry: &Entry) -> EntryKey {
    (entry.member.clone(), entry.id.clone())
}

fn body(entry: &Entry) -> Entry {
    Entry {
        answer: None,
        dispute: None,
        earlier_disputes: Vec::new(),
        ..entry.clone()
    }
}

/// Removes mistakes and their links ahead of [`retention::expire`], whose removals leave no tombstone.
fn remove_deleted(entries: &mut Vec<Entry>) {
    entries.retain(|it| !retention::is_deleted(it));
    retention::drop_orphaned_links(entries);
}
