//! Merges a member's copies and tombstones into its entries, and carries its disputes over from the feeds.
//! An entry that the member does not send stays as it is.

use std::collections::{BTreeMap, BTreeSet};
use std::slice::from_ref;

use interlock_record::Span;
use interlock_wire::counter::{Copies, Entry, EntryDispute, Expiry, Tombstone};
use interlock_wire::v1::WithdrawCause;

use super::Call;
use super::recheck::EntriesById;
use crate::store::{Pseudonym, Query};
use crate::tombstones;
use crate::transaction::Transaction;

/// How far ahead a tombstone's time may be. It may come from the clock of a former primary.
const MAX_AHEAD: i64 = Span::from_days(1).micros();

/// The verified copies and the tombstones that a call brings.
#[derive(Default)]
pub(crate) struct HeldCopies {
    entries: BTreeMap<Pseudonym, Vec<Entry>>,
    tombstones: Vec<Tombstone>,
}

impl From<Copies> for HeldCopies {
    fn from(
        Copies {
            entries: copies,
            tombstones,
        }: Copies,
    ) -> Self {
        let mut entries = BTreeMap::<_, Vec<Entry>>::new();
        for copy in copies {
            let entry = copy.read();
            entries.entry(copy.subject).or_default().extend(entry);
        }
        Self {
            entries,
            tombstones,
        }
    }
}

impl HeldCopies {
    pub(super) fn ids(&self) -> BTreeSet<&Vec<u8>> {
        self.entries.values().flatten().map(|it| &it.id).collect()
    }
}

impl Call {
    pub(super) fn want_held(&self, rows: &Transaction, query: &mut Query) {
        for Tombstone { id, .. } in &self.held.tombstones {
            query.ranges.insert(tombstones::of_entry(self.member(), id));
            self.want_entries(from_ref(id), rows, query);
        }
        for (subject, copies) in &self.held.entries {
            query.subjects.insert(subject.clone());
            // A link is not indexed by its id, so its tombstone applies when its row is merged.
            for entry in copies.iter().chain(self.entries_under(subject, rows)) {
                query
                    .ranges
                    .insert(tombstones::of_entry(self.member(), &entry.id));
                if entry.defaulted_at.is_some() {
                    query.subjects.extend(entry.default_subjects());
                }
            }
        }
    }

    /// The caller's tombstones that the counter lacks.
    pub(super) fn new_tombstones(&self, rows: &Transaction) -> Vec<Tombstone> {
        let sent = self.held.tombstones.iter();
        sent.map(|it| Tombstone {
            at: it.at.min(rows.now + MAX_AHEAD),
            ..it.clone()
        })
        .filter(|it| {
            rows.tombstone(self.member(), &it.id)
                .is_none_or(|known| it.supersedes(&known))
        })
        .collect()
    }

    pub(super) fn restore(&self, rows: &mut Transaction) {
        let mut subjects: BTreeSet<_> = self.held.entries.keys().cloned().collect();
        let mut new = self.new_tombstones(rows);
        new.sort_by_key(|it| it.at);
        for tombstone in &new {
            subjects.extend(
                self.find(from_ref(&tombstone.id), rows)
                    .map(|(it, _)| it.to_vec()),
            );
            rows.put_tombstone(self.member(), tombstone);
        }

        for subject in subjects {
            let copies = self
                .held
                .entries
                .get(&subject)
                .map_or(&[][..], Vec::as_slice);
            self.merge(&subject, copies, rows);
        }
    }

    /// One update takes all of a subject's copies, because links and applications keep each other.
    fn merge(&self, subject: &[u8], copies: &[Entry], rows: &mut Transaction) {
        let by_id = |rows: &Transaction| -> EntriesById {
            self.entries_under(subject, rows)
                .map(|it| (it.id.clone(), it.clone()))
                .collect()
        };
        rows.touched
            .shown
            .extend(copies.iter().map(|it| (it.id.clone(), subject.to_vec())));
        let before = by_id(rows);

        // The links of a case that was recorded again must not extend the life of its predecessor.
        let stored = Expiry::new(before.values());
        let sent = Expiry::new(copies);
        let is_replaced = |old: &Entry, expires_at: i64| {
            let mut all = before.values().chain(copies);
            expires_at <= rows.now
                && all.any(|it| {
                    it.id == old.id
                        && it.recorded_at >= expires_at
                        && it.created_at > old.created_at
                })
        };

        let mut merged = EntriesById::new();
        let stored = before.values().filter(|it| !is_replaced(it, stored.of(it)));
        for entry in stored.chain(copies.iter().filter(|it| !is_replaced(it, sent.of(it)))) {
            if rows
                .tombstone(self.member(), &entry.id)
                .is_some_and(|it| it.deletes(entry))
            {
                continue;
            }
            let entry = merged
                .get(&entry.id)
                .map_or_else(|| entry.clone(), |it| it.merged(entry));
            merged.insert(entry.id.clone(), with_dispute_subjects(entry, subject));
        }
        if merged == before {
            return;
        }

        rows.rewrite(subject, |row| {
            row.entries.retain(|it| it.member != self.member());
            row.entries.extend(merged.into_values());
        });

        let after = by_id(rows);
        for old in before.values().filter(|it| !after.contains_key(&it.id)) {
            rows.note_default(
                Some(old),
                &Entry {
                    cause: WithdrawCause::Error.into(),
                    ..old.clone()
                },
            );
        }
        for entry in after.values().filter(|it| before.get(&it.id) != Some(*it)) {
            rows.note_default(before.get(&entry.id), entry);
            rows.touched
                .changed
                .insert((entry.member.clone(), entry.id.clone()), subject.to_vec());
            *rows.restored.entry(self.feed.member).or_default() += 1;
        }
        self.apply_checks_again(subject, &before, rows);
    }

    /// Opens a dispute from the feeds on the caller's entry, with no more time than a new one would get.
    pub(super) fn carry(&self, ids: &[Vec<u8>], carried: &EntryDispute, rows: &mut Transaction) {
        for (subject, entry) in self.find_owned(ids, rows) {
            let new = self.new_dispute(&subject, carried.ground, rows);
            let dispute = EntryDispute {
                member: carried.member.clone(),
                since: carried.since.min(new.since),
                deadline: carried.deadline.min(new.deadline),
                ..new
            };

            let is_repeat = entry
                .earlier_disputes
                .iter()
                .any(|it| it.since == dispute.since);
            if entry.closed_at.is_none() && entry.dispute.is_none() && !is_repeat {
                rows.put(
                    &subject,
                    &Entry {
                        dispute: Some(dispute),
                        ..entry
                    },
                );
            }
        }
    }
}

/// A copy does not say who has disputed it. For an application or a loan, that is its borrower.
fn with_dispute_subjects(mut entry: Entry, subject: &[u8]) -> Entry {
    if !entry.is_link() {
        let disputes = entry.dispute.iter_mut().chain(&mut entry.earlier_disputes);
        disputes
            .filter(|it| it.subject.is_empty())
            .for_each(|it| it.subject = subject.to_vec());
    }
    entry
}
