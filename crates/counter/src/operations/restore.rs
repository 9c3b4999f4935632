//! Merges a member's copies and tombstones into its entries, and carries its disputes over from the feeds.
//! An entry that the member does not send stays as it is.

use std::collections::{BTreeMap, BTreeSet};
use std::slice::from_ref;

use interlock_record::Span;
use interlock_wire::counter::{Copies, Entry, EntryDispute, Tombstone};
use interlock_wire::v1::WithdrawCause;

use super::{Call, owned};
use crate::store::{Pseudonym, Query};
use crate::tombstones;
use crate::transaction::Transaction;

/// How far ahead a tombstone's time may be. It may come from the clock of a former primary.
const MAX_AHEAD: i64 = Span::from_days(1).micros();

/// The verified copies and the tombstones that a call brings.
#[derive(Default)]
pub(crate) struct Held {
    entries: BTreeMap<Pseudonym, Vec<Entry>>,
    tombstones: Vec<Tombstone>,
}

impl From<Copies> for Held {
    fn from(Copies { entries: copies, tombstones }: Copies) -> Self {
        let mut entries = BTreeMap::<_, Vec<Entry>>::new();
        for copy in copies {
            let entry = copy.read();
            entries.entry(copy.subject).or_default().extend(entry);
        }
        Self { entries, tombstones }
    }
}

impl Held {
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
                query.ranges.insert(tombstones::of_entry(self.member(), &entry.id));
                if entry.defaulted_at.is_some() {
                    query.subjects.extend(entry.default_subjects());
                }
            }
        }
    }

    /// The caller's tombstones that the counter lacks.
    pub(super) fn new_tombstones(&self, rows: &Transaction) -> Vec<Tombstone> {
        let sent = self.held.tombstones.iter();
        sent.map(|it| Tombstone { at: it.at.min(rows.now + MAX_AHEAD), ..it.clone() })
            .filter(|it| rows.tombstone(self.member(), &it.id).is_none_or(|known| known.at < it.at))
            .collect()
    }

    pub(super) fn restore(&self, rows: &mut Transaction) {
        let mut subjects: BTreeSet<_> = self.held.entries.keys().cloned().collect();
        let mut new = self.new_tombstones(rows);
        new.sort_by_key(|it| it.at);
        for tombstone in &new {
            subjects.extend(self.find(from_ref(&tombstone.id), rows).map(|(it, _)| it.to_vec()));
            rows.put_tombstone(self.member(), tombstone);
        }
        for subject in subjects {
            self.merge(
                &subject,
                self.held.entries.get(&subject).map_or(&[][..], Vec::as_slice),
                rows,
            );
        }
    }

    /// One update takes all of a subject's copies, because links and applications keep each other.
    fn merge(&self, subject: &[u8], copies: &[Entry], rows: &mut Transaction) {
        let by_id = |rows: &Transaction| -> BTreeMap<Vec<u8>, Entry> {
            self.entries_under(subject, rows).map(|it| (it.id.clone(), it.clone())).collect()
        };
        rows.touched.shown.extend(copies.iter().map(|it| (it.id.clone(), subject.to_vec())));
        let before = by_id(rows);
        let mut merged = BTreeMap::<Vec<u8>, Entry>::new();
        for entry in before.values().chain(copies) {
            let Some(mut entry) = self.survivor(entry, rows) else { continue };
            if let Some(known) = merged.get(&entry.id) {
                entry = known.merged(&entry);
            }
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
                &Entry { cause: WithdrawCause::Error.into(), ..old.clone() },
            );
        }
        for entry in after.values().filter(|it| before.get(&it.id) != Some(*it)) {
            rows.note_default(before.get(&entry.id), entry);
            rows.touched.changed.insert((entry.member.clone(), entry.id.clone()), subject.to_vec());
            *rows.restored.entry(self.feed.member).or_default() += 1;
        }
    }

    /// What its tombstone leaves of an entry. A check that found a deleted application in a restored
    /// database would otherwise have recorded the case again.
    fn survivor(&self, entry: &Entry, rows: &Transaction) -> Option<Entry> {
        let Some(tombstone) =
            rows.tombstone(self.member(), &entry.id).filter(|it| it.deletes(entry))
        else {
            return Some(entry.clone());
        };
        let checked_at = entry.answer.as_ref().map(|it| it.at).filter(|at| *at > tombstone.at)?;
        let closed_at = entry.closed_at.filter(|at| *at >= checked_at);
        Some(Entry {
            recorded_at: checked_at,
            observed_at: checked_at,
            created_at: checked_at,
            changed_at: entry.changed_at.max(checked_at),
            closed_at,
            cause: closed_at.map_or(0, |_| entry.cause),
            dispute: entry.dispute.clone().filter(|it| it.since >= checked_at),
            earlier_disputes: Vec::new(),
            ..entry.clone()
        })
    }

    /// Opens a dispute from the feeds on the caller's entry, with no more time than a new one would get.
    pub(super) fn carry(&self, ids: &[Vec<u8>], carried: &EntryDispute, rows: &mut Transaction) {
        for (subject, entry) in self.find(ids, rows).map(owned).collect::<Vec<_>>() {
            let new = self.new_dispute(&subject, carried.ground, rows);
            let dispute = EntryDispute {
                member: carried.member.clone(),
                since: carried.since.min(new.since),
                deadline: carried.deadline.min(new.deadline),
                ..new
            };
            let is_repeat = entry.earlier_disputes.iter().any(|it| it.since == dispute.since);
            if entry.closed_at.is_none() && entry.dispute.is_none() && !is_repeat {
                rows.put(&subject, &Entry { dispute: Some(dispute), ..entry });
            }
        }
    }
}

/// A copy does not say who has disputed it. For an application or a loan, that is its borrower.
fn with_dispute_subjects(mut entry: Entry, subject: &[u8]) -> Entry {
    if !entry.is_link() {
        let disputes = entry.dispute.iter_mut().chain(&mut entry.earlier_disputes);
        disputes.filter(|it| it.subject.is_empty()).for_each(|it| it.subject = subject.to_vec());
    }
    entry
}
