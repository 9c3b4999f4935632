//! Changes a member's own entries. An update that no longer applies is ignored, because nodes send
//! them from a queue, at least once.

use std::collections::BTreeSet;
use std::slice::from_ref;

use interlock_rules::limits::activity_kept;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{
    CallResponse, Draft, Entry, EntryDispute, LINK_LIFE, Loan, LoanDefault, LoanVersion,
    MAX_EARLIER_DISPUTES, Tombstone, Undo, Update,
};
use interlock_wire::v1::{ActivityKind, DisputeGround, WithdrawCause};

use super::{Call, list, owned};
use crate::retention::is_persons;
use crate::store::{Pseudonym, Query};
use crate::transaction::Transaction;
use crate::{index, tombstones};

impl Call {
    /// Adds the rows that [`Self::update`] needs to `query`.
    pub(super) fn want_update(&self, update: &Update, rows: &Transaction, query: &mut Query) {
        let (draft, ids) = match &update.action {
            Some(Action::Record(draft)) => (Some(draft), &[][..]),
            Some(Action::Loan(loan)) => (loan.draft.as_ref(), &loan.former_ids[..]),
            _ => (None, from_ref(&update.id)),
        };
        self.want_entries(ids, rows, query);

        if let Some(Draft {
            ids: current,
            subject,
            documents,
            ..
        }) = draft
        {
            self.want_entries(current, rows, query);
            let all = current.iter().chain(ids);
            query
                .ranges
                .extend(all.map(|id| tombstones::of_entry(self.member(), id)));
            query.subjects.extend(
                documents
                    .iter()
                    .chain([subject])
                    .filter(|it| !it.is_empty())
                    .cloned(),
            );

            let Some(Action::Loan(loan)) = &update.action else {
                return;
            };
            query
                .subjects
                .extend(loan.recorded.iter().map(|it| it.subject.clone()));
            if loan.has_defaulted {
                for document in documents {
                    list::want(index::joined(self.member(), document), rows, query);
                }
            }
        }
    }

    /// Applies one update. A trustee cannot record anything, or open a dispute.
    pub(super) fn update(&self, update: &Update, rows: &mut Transaction) {
        let is_trustee = rows.consortium.charters.is_trustee_feed(self.feed);
        let id = from_ref(&update.id);
        let now = rows.now;
        if update.action == Some(Action::Dispute(DisputeGround::NotMine.into())) {
            self.change(id, rows, crate::stolen::note_ground);
        }

        match &update.action {
            Some(Action::Close(cause)) => {
                self.close_by_call(update, (*cause).try_into().unwrap_or_default(), rows);
            }
            Some(Action::Resolve(outcome)) => self.change(id, rows, |entry| {
                if entry.open_dispute(now).is_some()
                    && let Some(dispute) = &mut entry.dispute
                {
                    dispute.answered_at = Some(now);
                    dispute.outcome = *outcome;
                }
            }),
            Some(Action::Erase(may_return)) => {
                self.change(id, rows, |entry| {
                    entry.dispute = None;
                    entry.earlier_disputes = Vec::new();
                    entry.closed_at = None;
                    close(entry, WithdrawCause::Error, now);
                });
                if !may_return {
                    rows.bar_loan(self.member(), &update.id);
                }
            }
            Some(Action::Loan(
                loan @ Loan {
                    draft: Some(draft), ..
                },
            )) if is_trustee && loan.end() == WithdrawCause::Repaid => {
                self.change(&draft.ids, rows, |it| close(it, WithdrawCause::Repaid, now));
            }
            _ if is_trustee => {}
            Some(Action::Dispute(ground)) => {
                for (subject, mut entry) in self.find_owned(id, rows) {
                    if self.may_dispute(&entry, rows) {
                        entry.dispute = Some(self.new_dispute(&subject, *ground, rows));
                        rows.put(&subject, &entry);
                    }
                }
            }
            Some(Action::Record(draft)) if draft.update_only => {
                self.change(&draft.ids, rows, |entry| {
                    if entry.stands_for(draft.id_type()) {
                        entry.add_sender(draft.sender, &draft.lost_senders);
                    }
                });
            }
            Some(Action::Record(draft)) if self.barred_since(draft, rows).is_none() => {
                // An application's documents decide who counts as one person, so only a logged check sets them.
                let documents = if draft.kind() == ActivityKind::Applied {
                    Vec::new()
                } else {
                    draft.documents.clone()
                };
                let draft = Draft {
                    documents,
                    ..draft.clone()
                };
                let same = self.find_owned(&draft.ids, rows);
                self.record(&draft, &same, rows);
            }
            Some(Action::Loan(loan)) => self.apply_loan(loan, rows),
            Some(Action::Carry(it)) => self.carry(id, it, rows),
            Some(Action::Record(_)) | None => {}
        }
    }

    /// Closes an entry that a call names. For a reported loan, the entry or else its tombstone keeps
    /// the time of the close, so that an older report does not reopen it.
    fn close_by_call(&self, update: &Update, cause: WithdrawCause, rows: &mut Transaction) {
        let id = from_ref(&update.id);
        let now = rows.now;
        let affected = self.find(id, rows).find(|(_, it)| it.is_closed_by(cause));
        let closed_until = affected.and_then(|(_, it)| it.date_close(update.queued_at, now));

        self.change(id, rows, |entry| {
            close(entry, cause, now);
            entry.closed_until = entry.closed_until.max(closed_until);
        });

        if closed_until.is_some() && self.find(id, rows).next().is_none() {
            let version = LoanVersion {
                closed_until,
                reported_at: 0,
            };
            rows.note_loan_version(self.member(), &update.id, version);
        }
    }

    /// Records a draft, unless one of `same`, the entries with its case number, already stands for
    /// it. Returns the entry with its pseudonym, and whether it existed.
    pub(super) fn record(
        &self,
        draft: &Draft,
        same: &[(Pseudonym, Entry)],
        rows: &mut Transaction,
    ) -> (Pseudonym, Entry, bool) {
        let known = same
            .iter()
            .find(|(_, it)| it.stands_for(draft.id_type()))
            .cloned();
        let is_known = known.is_some();
        let (subject, mut entry) =
            known.unwrap_or_else(|| (draft.subject.clone(), self.new_entry(draft, rows.now)));

        // A case that is recorded again replaces its old entry, but keeps that entry's disputes.
        if let Some((subject, replaced)) = same.iter().find(|it| !is_known && it.1.id == entry.id) {
            entry.earlier_disputes = latest_disputes(replaced);
            entry.generation = replaced.generation.saturating_add(1);
            if !replaced.is_true(rows.now) {
                rows.update(subject, |row| {
                    for link in row
                        .entries
                        .iter_mut()
                        .filter(|it| it.member == replaced.member)
                    {
                        link.applications.retain(|id| *id != replaced.id);
                    }
                });
            }
        }

        let may_be_resent = draft.kind() == ActivityKind::Granted || draft.sender != 0;
        if !is_known && may_be_resent && (!same.is_empty() || self.was_deleted(draft, rows)) {
            entry.resumed_at = Some(rows.now);
        }

        entry.add_sender(draft.sender, &draft.lost_senders);
        let keeps_documents = entry
            .documents
            .iter()
            .all(|it| draft.documents.contains(it));
        if !entry.is_reported && keeps_documents {
            entry.documents.clone_from(&draft.documents);
        }

        rows.put(&subject, &entry);
        (subject, entry, is_known)
    }

    pub(super) fn undo(&self, undo: &Undo, rows: &mut Transaction, response: &mut CallResponse) {
        let page = self.imported(undo.sender);
        for (subject, mut entry) in self
            .listed(&page, rows, response)
            .into_iter()
            .map(owned)
            .collect::<Vec<_>>()
        {
            if entry.is_undone_by(undo) {
                close(&mut entry, WithdrawCause::Error, rows.now);
            }
            entry
                .senders
                .retain(|it| *it != undo.sender && !undo.repeats.contains(it));
            rows.put(&subject, &entry);
        }
    }

    /// Whether one of the draft's ids has a tombstone.
    pub(super) fn was_deleted(&self, draft: &Draft, rows: &Transaction) -> bool {
        self.tombstones(&draft.ids, rows).next().is_some()
    }

    /// When a loan was erased, if that bars recording it again and it has no entry now.
    pub(super) fn barred_since(&self, draft: &Draft, rows: &Transaction) -> Option<i64> {
        let since = Tombstone::barred_since(self.tombstones(&draft.ids, rows))?;
        let has_entry = self.find(&draft.ids, rows).next().is_some();
        (!has_entry).then_some(since)
    }

    /// Changes and stores each of the caller's entries with these ids.
    pub(super) fn change(
        &self,
        ids: &[Vec<u8>],
        rows: &mut Transaction,
        change: impl Fn(&mut Entry),
    ) {
        for (subject, mut entry) in self.find_owned(ids, rows) {
            change(&mut entry);
            rows.put(&subject, &entry);
        }
    }

    pub(super) fn new_entry(&self, draft: &Draft, now: i64) -> Entry {
        Entry {
            id: draft.ids[0].clone(),
            member: self.member().to_owned(),
            kind: draft.kind,
            id_type: draft.id_type,
            recorded_at: now,
            observed_at: draft.observed_at.min(now),
            journey: draft.journey.clone(),
            sealed: draft.sealed.clone(),
            ..Entry::default()
        }
    }
}

/// The disputes that stay on record when a closed entry runs again.
pub(super) fn latest_disputes(entry: &Entry) -> Vec<EntryDispute> {
    let mut all: Vec<_> = entry.dispute_results().collect();
    all.split_off(all.len().saturating_sub(MAX_EARLIER_DISPUTES))
}

/// Closes an entry as a call does. One that is closed already changes only if the cause retracts it.
pub(super) fn close(entry: &mut Entry, cause: WithdrawCause, now: i64) {
    crate::stolen::note_close(entry, cause, now);
    if entry.is_closed_by(cause) {
        entry.set_cause(cause);
        entry.closed_at.get_or_insert(now);
        entry.is_closed_by_report = false;
        entry.as_of = now;
    }
}

impl Transaction {
    /// Stores an entry. If it is a loan, this also adds, changes or removes its default.
    pub(super) fn put(&mut self, subject: &[u8], entry: &Entry) {
        let old = self.entry(&entry.member, subject, &entry.id);
        if old == Some(entry) {
            return;
        }

        let old = old.cloned();
        self.update(subject, |row| {
            row.entries
                .retain(|it| it.id != entry.id || it.member != entry.member);
            row.entries.push(entry.clone());
        });
        self.note_default(old.as_ref(), entry);
    }

    /// Replaces a loan's default in the row of each of the borrower's documents, and of each
    /// pseudonym in `joined`. Empty rows get it too, because an earlier application may still arrive.
    pub(super) fn note_default(&mut self, old: Option<&Entry>, entry: &Entry) {
        let Entry {
            id,
            member,
            documents,
            ..
        } = entry;
        let defaulted = old
            .into_iter()
            .chain([entry])
            .filter(|it| it.defaulted_at.is_some());
        let noted: BTreeSet<_> = defaulted.flat_map(Entry::default_subjects).collect();

        // A default ends with its entry at the latest, because nobody could correct it afterwards.
        let expires_at =
            entry.observed_at + activity_kept(interlock_record::ActivityKind::Granted).micros();
        let default = match entry.defaulted_at {
            Some(at) if !entry.is_retracted() => Some(LoanDefault {
                member: member.clone(),
                id: id.clone(),
                at,
                until: entry
                    .disproved_at()
                    .unwrap_or(i64::MAX)
                    .min(at + LINK_LIFE.micros())
                    .min(expires_at),
                via: Vec::new(),
            }),
            _ => None,
        };

        for document in noted {
            if self.row(&document).is_none() {
                continue;
            }
            self.update(&document, |row| {
                let is_other = |it: &LoanDefault| it.id != *id || it.member != *member;
                // The loan still names this pseudonym, but the default has left its row together
                // with the application that joined the two.
                let was_removed = old.is_some_and(|it| it.joined.contains(&document))
                    && row.defaults.iter().all(is_other);

                row.defaults.retain(is_other);
                if documents.contains(&document) {
                    row.defaults.extend(default.clone());
                } else if entry.joined.contains(&document) {
                    let via = documents.clone();
                    let joined = default
                        .clone()
                        .map(|it| LoanDefault { via, ..it })
                        .filter(|it| !was_removed || is_persons(it, &row.entries, row.updated_at));
                    row.defaults.extend(joined);
                }
            });
        }
    }
}
