//! Gives a member the copies of its entries, and the list of changes by which it keeps them current.

use std::collections::BTreeSet;

use interlock_wire::counter::{
    self, CallResponse, Change, Changes, Entry, EntryCopy, MAX_BATCH, MAX_MESSAGE_BYTES, Mark,
    Synced,
};
use prost::Message as _;

use super::{Call, list};
use crate::changes::Touched;
use crate::index::{self, List};
use crate::recovery::Verdict;
use crate::store::{HistoryQuery, Query, Range};
use crate::tombstones;
use crate::transaction::Transaction;

/// A response gets no further subject once it is this large.
const FULL_BYTES: usize = MAX_MESSAGE_BYTES / 2;
/// The first byte of a page token of `copy_from`.
const ENTRIES: u8 = b'e';
const TOMBSTONES: u8 = b't';

impl Call {
    pub(super) fn history_query(&self, sync: &counter::Sync) -> HistoryQuery {
        HistoryQuery {
            member: self.member().to_owned(),
            numbers: marks(sync).map(|it| it.number).collect(),
            after: sync.cursor.as_ref().map(|it| it.number),
        }
    }

    pub(super) fn sync(&self, sync: &counter::Sync, rows: &mut Transaction) -> Synced {
        let query = self.history_query(sync);
        let verdict = rows.verify_marks(&query, marks(sync), self.recovery_window);
        rows.note_poll(self.member(), sync, verdict);
        let synced = Synced {
            is_awaited: rows.recovery.awaited.iter().any(|it| it == self.member()),
            has_gap: rows.recovery.gaps.iter().any(|it| it == self.member()),
            moved: rows.recovery.moved.clone(),
            ..Synced::default()
        };

        let after = if verdict == Verdict::Kept {
            query.after
        } else {
            None
        };
        let Some(after) = after else {
            // The worker sets the cursor to the mark of this commit.
            rows.changes_of(self.member());
            let is_stale = verdict == Verdict::Stale || sync.cursor.is_none();
            return Synced {
                is_lost: verdict == Verdict::Lost,
                is_stale,
                ..synced
            };
        };

        let history = &rows.histories[&query];
        let last = history
            .page
            .last_key_value()
            .map_or(after, |(number, _)| *number);
        // Protobuf messages are merged by concatenating them.
        let page: Vec<u8> = history.page.values().flatten().copied().collect();
        Synced {
            cursor: history.marks.get(&last).cloned(),
            changes: Changes::decode(&page[..]).ok(),
            has_more: last < history.newest,
            ..synced
        }
    }

    pub(super) fn want_page(&self, token: &[u8], rows: &Transaction, query: &mut Query) {
        match token {
            [TOMBSTONES, from @ ..] => {
                query.ranges.insert(tombstones::page(self.member(), from));
            }
            _ => list::want(self.entries_page(token), rows, query),
        }
    }

    pub(super) fn copy_page(
        &self,
        token: &[u8],
        rows: &mut Transaction,
        response: &mut CallResponse,
    ) {
        let after = |part: u8, key: &[u8]| [&[part][..], index::id_of(key), &[0]].concat();
        if let [TOMBSTONES, from @ ..] = token {
            let page = tombstones::page(self.member(), from);
            response.copies.get_or_insert_default().tombstones = rows
                .range(&page)
                .into_iter()
                .map(tombstones::read)
                .collect();
            response.next = rows
                .cut_at(&page)
                .map_or_default(|it| after(TOMBSTONES, it));
            return;
        }

        let page = self.entries_page(token);
        let listed = self.listed(&page, rows, response).into_iter();
        let (subjects, ids): (Vec<_>, Vec<_>) = listed
            .map(|(subject, it)| (subject.to_vec(), it.id.clone()))
            .unzip();

        // The first copy after the migration from schema 1 visits every row, so it also indexes their defaults.
        for subject in &subjects {
            let has_old_defaults = rows
                .row(subject)
                .is_some_and(|row| row.layout == 0 && !row.defaults.is_empty());
            if has_old_defaults {
                rows.rewrite(subject, |_| ());
            }
        }

        response.next = match (self.fetch(&subjects, rows, response), rows.cut_at(&page)) {
            (Some(unserved), _) => [&[ENTRIES][..], &ids[unserved]].concat(),
            (None, Some(last)) => after(ENTRIES, last),
            (None, None) => vec![TOMBSTONES],
        };
    }

    /// Returns the index of the first subject that did not fit.
    pub(super) fn fetch(
        &self,
        subjects: &[Vec<u8>],
        rows: &Transaction,
        response: &mut CallResponse,
    ) -> Option<usize> {
        let copies = &mut response.copies.get_or_insert_default().entries;
        let mut served = BTreeSet::new();
        let mut bytes = 0;
        for (index, subject) in subjects
            .iter()
            .enumerate()
            .filter(|(_, it)| served.insert(*it))
        {
            if bytes >= FULL_BYTES {
                return Some(index);
            }

            let mut own: Vec<_> = self.entries_under(subject, rows).collect();
            // The order within a row depends on other members' entries.
            own.sort_by(|a, b| a.id.cmp(&b.id));
            for entry in own {
                copies.push(copy(subject, entry));
                bytes += entry.encoded_len();
                if entry.answer.is_some() {
                    response.entries.push(Entry {
                        answer: entry.answer.clone(),
                        ..copied(entry)
                    });
                    bytes += entry.encoded_len();
                }
            }
        }
        None
    }

    /// Adds what the call has changed to its owners' lists, and the caller's part to the response.
    pub(super) fn report_changes(&self, rows: &mut Transaction, response: &mut CallResponse) {
        let Touched {
            changed,
            deleted,
            mut shown,
        } = std::mem::take(&mut rows.touched);
        for ((member, id), subject) in changed {
            let Some(entry) = rows.entry(&member, &subject, &id) else {
                continue;
            };
            let copy = copy(&subject, entry);
            rows.changes_of(&member).entries.push(Change {
                subject,
                digest: copy.digest(),
            });
            if member == self.member() {
                shown.remove(&id);
                response.copies.get_or_insert_default().entries.push(copy);
            }
        }

        for ((member, _), tombstone) in deleted {
            if member == self.member() {
                shown.remove(&tombstone.id);
                response
                    .copies
                    .get_or_insert_default()
                    .tombstones
                    .push(tombstone.clone());
            }
            rows.changes_of(&member).tombstones.push(tombstone);
        }

        for (id, subject) in shown {
            let copies = response.copies.get_or_insert_default();
            copies
                .entries
                .extend(self.entry(&subject, &id, rows).map(|it| copy(&subject, it)));
            copies.tombstones.extend(rows.tombstone(self.member(), &id));
        }

        // Every copy comes with a mark, so that its owner notices if the database loses that state.
        if response.copies.is_some() {
            rows.changes_of(self.member());
        }
    }

    fn entries_page(&self, token: &[u8]) -> Range {
        let from = token.get(1..).unwrap_or_default().to_vec();
        Range {
            prefix: List::Entries.key(self.member(), &[]),
            from,
            limit: MAX_BATCH,
        }
    }
}

fn marks(sync: &counter::Sync) -> impl Iterator<Item = &Mark> {
    sync.cursor.iter().chain(&sync.marks)
}

fn copied(entry: &Entry) -> Entry {
    Entry {
        documents: entry.documents.clone(),
        joined: entry.joined.clone(),
        ..list::shown(entry)
    }
}

/// The server adds the proof.
fn copy(subject: &[u8], entry: &Entry) -> EntryCopy {
    EntryCopy {
        subject: subject.to_vec(),
        entry: copied(entry).encode_to_vec(),
        proof: Vec::new(),
    }
}
