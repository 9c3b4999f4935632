//! Changes a member's own entries. An update that no longer applies is ignored, because nodes send
//! them from a queue, at least once.

use std::collections::BTreeSet;
use std::slice::from_ref;

use interlock_engine::replica::activity_kept;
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
    pub(super) fn want_update(&self, update: &Update, rows: &Transaction, query: &mut Query) {
        let (draft, ids) = match &update.action {
            Some(Action::Record(draft)) => (Some(draft), &[][..]),
            Some(Action::Loan(loan)) => (loan.draft.as_ref(), &loan.former_ids[..]),
            _ => (None, from_ref(&update.id)),
        };
        self.want_entries(ids, rows, query);
        if let Some(Draft { ids: current, subject, documents, .. }) = draft {
            self.want_entries(current, rows, query);
            let all = current.iter().chain(ids);
            query.ranges.extend(all.map(|id| tombstones::of_entry(self.member(), id)));
            query
                .subjects
                .extend(documents.iter().chain([subject]).filter(|it| !it.is_empty()).cloned());
            let Some(Action::Loan(loan)) = &update.action else { return };
            query.subjects.extend(loan.recorded.iter().map(|it| it.subject.clone()));
            if loan.has_defaulted {
                for document in documents {
                    list::want(index::joined(self.member(), document), rows, query);
                }
            }
        }
    }

    pub(super) fn update(&self, update: &Update, rows: &mut Transaction) {
        let is_trustee = rows.consortium.charters.is_trustee_feed(self.feed);
        let (id, now) = (from_ref(&update.id), rows.now);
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
                    (dispute.answered_at, dispute.outcome) = (Some(now), *outcome);
                }
            }),
            Some(Action::Erase(may_return)) => {
                self.change(id, rows, |entry| {
                    (entry.dispute, entry.earlier_disputes, entry.closed_at) = Default::default();
                    close(entry, WithdrawCause::Error, now);
                });
                if !may_return {
                    rows.bar_loan(self.member(), &update.id);
                }
            }
            Some(Action::Loan(loan @ Loan { draft: Some(draft), .. }))
                if is_trustee && loan.end() == WithdrawCause::Repaid =>
            {
                self.change(&draft.ids, rows, |it| close(it, WithdrawCause::Repaid, now));
            }
            _ if is_trustee => {}
            Some(Action::Dispute(ground)) => {
                for (subject, mut entry) in self.find(id, rows).map(owned).collect::<Vec<_>>() {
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
                self.record(
                    &Draft { documents, ..draft.clone() },
                    &self.find(&draft.ids, rows).map(owned).collect::<Vec<_>>(),
                    rows,
                );
            }
            Some(Action::Loan(loan)) => self.follow_loan(loan, rows),
            Some(Action::Carry(it)) => self.carry(id, it, rows),
            Some(Action::Record(_)) | None => {}
        }
    }

    /// A reported loan's entry, or else its tombstone, keeps the time of the close.
    fn close_by_call(&self, update: &Update, cause: WithdrawCause, rows: &mut Transaction) {
        let (id, now) = (from_ref(&update.id), rows.now);
        let affected = self.find(id, rows).find(|(_, it)| it.is_closed_by(cause));
        let closed_until = affected.and_then(|(_, it)| it.date_close(update.queued_at, now));
        self.change(id, rows, |entry| {
            close(entry, cause, now);
            entry.closed_until = entry.closed_until.max(closed_until);
        });
        if closed_until.is_some() && self.find(id, rows).next().is_none() {
            let version = LoanVersion { closed_until, reported_at: 0 };
            rows.note_loan_version(self.member(), &update.id, version);
        }
    }

    /// Records a draft, unless one of the entries with its case number stands for it. Returns the entry,
    /// and whether it existed.
    pub(super) fn record(
        &self,
        draft: &Draft,
        same: &[(Pseudonym, Entry)],
        rows: &mut Transaction,
    ) -> (Pseudonym, Entry, bool) {
        let known = same.iter().find(|(_, it)| it.stands_for(draft.id_type())).cloned();
        let is_known = known.is_some();
        let (subject, mut entry) =
            known.unwrap_or_else(|| (draft.subject.clone(), self.new_entry(draft, rows.now)));
        if let Some((subject, replaced)) = same.iter().find(|it| !is_known && it.1.id == entry.id) {
            entry.earlier_disputes = latest_disputes(replaced);
            entry.generation = replaced.generation.saturating_add(1);
            if !replaced.is_true(rows.now) {
                rows.update(subject, |row| {
                    for link in row.entries.iter_mut().filter(|it| it.member == replaced.member) {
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
        if !entry.is_reported && entry.documents.iter().all(|it| draft.documents.contains(it)) {
            entry.documents.clone_from(&draft.documents);
        }
        rows.put(&subject, &entry);
        (subject, entry, is_known)
    }

    pub(super) fn undo(&self, undo: &Undo, rows: &mut Transaction, response: &mut CallResponse) {
        let page = self.imported(undo.sender);
        for (subject, mut entry) in
            self.listed(&page, rows, response).into_iter().map(owned).collect::<Vec<_>>()
        {
            if entry.is_undone_by(undo) {
                close(&mut entry, WithdrawCause::Error, rows.now);
            }
            entry.senders.retain(|it| *it != undo.sender && !undo.repeats.contains(it));
            rows.put(&subject, &entry);
        }
    }

    /// Makes the entries of a loan match its reports, as the engine does with activity in the feeds.
    fn follow_loan(&self, loan: &Loan, rows: &mut Transaction) {
        let (draft, now) = (loan.draft.as_ref().expect("the request was validated"), rows.now);
        if self.may_be_replay(loan, draft, rows) {
            return show(draft, rows);
        }
        let returned = self.returning_entry(loan, draft, rows);
        self.change(&loan.former_ids, rows, |entry| {
            close(entry, WithdrawCause::Error, now);
            (entry.is_closed_by_report, entry.as_of) = (true, loan.as_of);
            entry.closed_until =
                entry.closed_until.max(loan.version.and_then(|it| it.closed_until));
        });
        if let Some((subject, entry)) = returned
            && self.find(&draft.ids, rows).next().is_none()
        {
            rows.put(&subject, &entry);
        }
        let mut known: Vec<_> = self.find(&draft.ids, rows).map(owned).collect();
        remove_duplicates(draft, &mut known, rows);
        let is_shared = !draft.subject.is_empty() && loan.has_run;
        let has_moved = known.iter().any(|(_, it)| it.id == draft.ids[0] && it.is_reported);
        if known.is_empty() && is_shared {
            if self.may_record(loan, draft, rows) {
                let was_deleted = loan.version.is_some_and(|it| it.closed_until.is_some())
                    || self.was_deleted(draft, rows);
                let resumed_at = was_deleted.then_some(now);
                known.push((
                    draft.subject.clone(),
                    Entry { resumed_at, ..self.new_entry(draft, now) },
                ));
            } else {
                show(draft, rows);
            }
        }
        let mut current = None;
        for (mut subject, mut entry) in known {
            if !follow(&mut entry, loan, is_shared, now) {
                continue;
            }
            // An entry moves to a preferred identifier or a new pepper, unless that would shake off a dispute.
            if is_shared
                && entry.dispute.is_none()
                && entry.closed_at.is_none()
                && entry.id != draft.ids[0]
            {
                let (cause, earlier_disputes) = (WithdrawCause::Error.into(), Vec::new());
                rows.put(&subject, &Entry { cause, earlier_disputes, ..entry.clone() });
                // A report that was resent after a restore has recorded the former id again.
                if has_moved && entry.senders.is_empty() {
                    continue;
                }
                let Draft { ids, id_type, sealed, .. } = draft.clone();
                (subject, entry) =
                    (draft.subject.clone(), Entry { id: ids[0].clone(), id_type, sealed, ..entry });
            }
            if is_shared {
                entry.documents.clone_from(&draft.documents);
                entry.joined = self.joined(loan, &draft.documents, rows);
                if entry.senders.is_empty() {
                    entry.observed_at = draft.observed_at.min(now);
                }
            }
            rows.put(&subject, &entry);
            if entry.is_imported() {
                current = Some(entry.id);
            }
        }
        if let Some(version) = loan.version {
            for id in draft.ids.iter().chain(&loan.former_ids) {
                rows.note_loan_version(self.member(), id, version);
            }
            if let Some(current) = current {
                for id in &draft.ids {
                    rows.note_move(self.member(), id, &current);
                }
            }
        }
    }

    /// The new entry of a recorded loan that has moved to a document which its reports no longer name.
    fn returning_entry(
        &self,
        loan: &Loan,
        draft: &Draft,
        rows: &Transaction,
    ) -> Option<(Pseudonym, Entry)> {
        let home =
            Some(loan.recorded.as_deref().unwrap_or(draft)).filter(|it| !it.subject.is_empty())?;
        let moved = self.find(&loan.former_ids, rows).map(|(_, it)| it).find(|entry| {
            let is_same_person = entry.documents.iter().any(|it| home.documents.contains(it));
            let mut left = draft.ids.iter().filter_map(|id| rows.tombstone(self.member(), id));
            let has_moved = loan.recorded.is_some()
                || left.any(|it| !it.bars_loan && (is_same_person || it.moved_to == entry.id));
            has_moved && !entry.senders.is_empty() && entry.is_true(rows.now)
        })?;
        let Draft { ids, subject, id_type, sealed, documents, .. } = home.clone();
        let mut entry = Entry { id: ids[0].clone(), id_type, sealed, documents, ..moved.clone() };
        // These were about the removed document, or follow from the loan's state.
        (entry.dispute, entry.earlier_disputes) = Default::default();
        (entry.defaulted_at, entry.joined) = Default::default();
        Some((subject, entry))
    }

    /// Whether the counter may have replaced this state during the period that its node has lost.
    fn may_be_replay(&self, loan: &Loan, draft: &Draft, rows: &Transaction) -> bool {
        // An upheld dispute is final, so no later state can have replaced it.
        let lost = loan.lost.filter(|_| loan.end() != WithdrawCause::DisputeUpheld);
        let Some(lost) = lost else { return false };
        let ids = [&draft.ids[..], &loan.former_ids[..]].concat();
        let mut left = ids.iter().filter_map(|id| rows.tombstone(self.member(), id));
        let mut entries = self.find(&ids, rows);
        entries.any(|(_, it)| lost.may_have_applied(loan.as_of, it))
            || left.any(|it| lost.may_have_deleted(loan.as_of, &it))
    }

    /// Whether the tombstones of a loan without an entry let this state record it.
    fn may_record(&self, loan: &Loan, draft: &Draft, rows: &Transaction) -> bool {
        let mut left = draft.ids.iter().filter_map(|id| rows.tombstone(self.member(), id));
        let lifts_bar = |since: i64| loan.is_correction && loan.as_of > since;
        self.barred_since(draft, rows).is_none_or(lifts_bar) && !left.any(|it| it.refuses(loan))
    }

    /// For a defaulted loan, the other pseudonyms that this member has checked together with its documents.
    fn joined(&self, loan: &Loan, documents: &[Pseudonym], rows: &Transaction) -> Vec<Pseudonym> {
        let ranges = documents.iter().map(|it| index::joined(self.member(), it));
        let found = ranges.filter(|_| loan.has_defaulted).flat_map(|it| rows.range(&it));
        let others = found.map(|(_, it)| it.to_vec()).filter(|it| !documents.contains(it));
        others.collect::<BTreeSet<_>>().into_iter().collect()
    }

    fn was_deleted(&self, draft: &Draft, rows: &Transaction) -> bool {
        draft.ids.iter().any(|id| rows.tombstone(self.member(), id).is_some())
    }

    fn barred_since(&self, draft: &Draft, rows: &Transaction) -> Option<i64> {
        let left = draft.ids.iter().filter_map(|id| rows.tombstone(self.member(), id));
        Tombstone::barred_since(left).filter(|_| self.find(&draft.ids, rows).next().is_none())
    }

    fn change(&self, ids: &[Vec<u8>], rows: &mut Transaction, change: impl Fn(&mut Entry)) {
        for (subject, mut entry) in self.find(ids, rows).map(owned).collect::<Vec<_>>() {
            change(&mut entry);
            rows.put(&subject, &entry);
        }
    }

    fn new_entry(&self, draft: &Draft, now: i64) -> Entry {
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

/// Removes the entries of a loan that were recorded again under an id from which it has moved.
fn remove_duplicates(draft: &Draft, entries: &mut Vec<(Pseudonym, Entry)>, rows: &mut Transaction) {
    if entries.len() < 2 {
        return;
    }
    let standing = entries.iter().filter(|(_, it)| it.stands_for(it.id_type()));
    let Some(first) = standing.min_by_key(|(_, it)| it.recorded_at).map(|(_, it)| it.clone())
    else {
        return;
    };
    let is_duplicate = |it: &Entry| {
        let is_unchanged = !it.is_reported && it.closed_at.is_none() && it.dispute.is_none();
        let is_former = it.id != first.id && it.id != draft.ids[0] && it.resumed_at.is_some();
        is_former && is_unchanged && first.stands_for(it.id_type())
    };
    let duplicates: Vec<_> = entries.extract_if(.., |(_, it)| is_duplicate(it)).collect();
    for (subject, mut duplicate) in duplicates {
        if let Some((subject, kept)) = entries.iter_mut().find(|(_, it)| it.id == first.id) {
            for sender in &duplicate.senders {
                kept.add_sender(*sender, &[]);
            }
            rows.put(subject, kept);
        }
        close(&mut duplicate, WithdrawCause::Error, rows.now);
        rows.put(&subject, &duplicate);
    }
}

/// Gives the node the tombstones of an ignored loan, which it needs to warn the sender.
fn show(draft: &Draft, rows: &mut Transaction) {
    rows.touched.shown.extend(draft.ids.iter().map(|id| (id.clone(), draft.subject.clone())));
}

/// Applies a loan's state to its entry. Returns false if the entry has a later one.
fn follow(entry: &mut Entry, loan: &Loan, is_shared: bool, now: i64) -> bool {
    let is_closed_by_call = entry.closed_at.is_some() && !entry.is_closed_by_report;
    let is_running = loan.end() == WithdrawCause::Unspecified;
    let is_older = loan.as_of < entry.as_of || (is_closed_by_call && loan.as_of == entry.as_of);
    let known = loan.version.and_then(|it| it.closed_until);
    let closed_until = entry.close_time().max(known);
    // A deferred correction arrives with the loan's final state, which may be an ordinary report.
    let is_resumed =
        loan.overrules && is_shared && entry.closed_until.is_some_and(|at| Some(at) <= known);
    let overrules = if is_closed_by_call {
        loan.is_correction || is_resumed || !is_running
    } else {
        loan.overrules
    };
    // Nodes of 0.3.0 send no date.
    let date = loan.defaulted_at.map(|at| at.max(0).min(now)).or(entry.defaulted_at);
    // A node that was restored from a backup may have forgotten the request to share the loan.
    let has_only_ids = loan.draft.iter().all(|it| it.subject.is_empty());
    let defaulted_at = if has_only_ids && !loan.overrules {
        entry.defaulted_at
    } else {
        loan.has_defaulted.then_some(date.unwrap_or(now))
    };
    let is_resent = !has_only_ids && entry.refuses(loan, now);
    if is_resent || (is_older && !overrules) {
        // A close says nothing about a default, which may be reported, dated or withdrawn after it.
        let precedes_default = is_resent && Some(loan.as_of) < entry.defaulted_at;
        let is_corrected = is_closed_by_call
            && (loan.overrules || !precedes_default)
            && entry.defaulted_at != defaulted_at;
        if is_corrected {
            entry.defaulted_at = defaulted_at;
        }
        return is_corrected;
    }
    if entry.is_reported && loan.overrules && has_only_ids {
        entry.is_reported = false;
        if entry.senders.is_empty() {
            close(entry, WithdrawCause::Error, now);
        }
    }
    if !is_running {
        close(entry, loan.end(), now);
    } else if entry.closed_at.is_some()
        && !entry.has_lost_dispute(now)
        && (is_shared || !(is_closed_by_call || entry.is_retracted()))
    {
        entry.earlier_disputes = latest_disputes(entry);
        (entry.closed_at, entry.cause, entry.dispute) = Default::default();
        entry.resumed_at = Some(now);
    }
    entry.is_closed_by_report = entry.closed_at.is_some() && !(is_running && is_closed_by_call);
    entry.closed_until = entry.closed_at.and(closed_until);
    entry.is_reported |= is_shared;
    entry.as_of = loan.as_of;
    entry.defaulted_at = defaulted_at;
    true
}

/// The disputes that stay on record when a closed entry runs again.
fn latest_disputes(entry: &Entry) -> Vec<EntryDispute> {
    let mut all: Vec<_> = entry.dispute_results().collect();
    all.split_off(all.len().saturating_sub(MAX_EARLIER_DISPUTES))
}

fn close(entry: &mut Entry, cause: WithdrawCause, now: i64) {
    crate::stolen::note_close(entry, cause, now);
    if entry.is_closed_by(cause) {
        entry.set_cause(cause);
        entry.closed_at.get_or_insert(now);
        (entry.is_closed_by_report, entry.as_of) = (false, now);
    }
}

impl Transaction {
    /// Stores an entry, with its default.
    pub(super) fn put(&mut self, subject: &[u8], entry: &Entry) {
        let is_same = |it: &Entry| it.id == entry.id && it.member == entry.member;
        let old = self.row(subject).and_then(|row| row.entries.iter().find(|it| is_same(it)));
        if old == Some(entry) {
            return;
        }
        let old = old.cloned();
        self.update(subject, |row| {
            row.entries.retain(|it| !is_same(it));
            row.entries.push(entry.clone());
        });
        self.note_default(old.as_ref(), entry);
    }

    /// Replaces a loan's default under each of the borrower's documents. Empty rows get it too, because
    /// an earlier application may still arrive.
    pub(super) fn note_default(&mut self, old: Option<&Entry>, entry: &Entry) {
        let Entry { id, member, documents, .. } = entry;
        let defaulted = old.into_iter().chain([entry]).filter(|it| it.defaulted_at.is_some());
        let noted: BTreeSet<_> = defaulted.flat_map(Entry::default_subjects).collect();
        // Without its entry, nobody could correct a default.
        let expires_at =
            entry.observed_at + activity_kept(interlock_record::ActivityKind::Granted).micros();
        let default = entry.defaulted_at.filter(|_| !entry.is_retracted()).map(|at| LoanDefault {
            member: member.clone(),
            id: id.clone(),
            at,
            until: entry
                .disproved_at()
                .unwrap_or(i64::MAX)
                .min(at + LINK_LIFE.micros())
                .min(expires_at),
            via: Vec::new(),
        });
        for document in noted {
            if self.row(&document).is_some() {
                self.update(&document, |row| {
                    let is_other = |it: &LoanDefault| it.id != *id || it.member != *member;
                    // The loan still names a pseudonym whose joining application has been removed.
                    let was_removed = old.is_some_and(|it| it.joined.contains(&document))
                        && row.defaults.iter().all(is_other);
                    row.defaults.retain(is_other);
                    if documents.contains(&document) {
                        row.defaults.extend(default.clone());
                    } else if entry.joined.contains(&document) {
                        let via = documents.clone();
                        let joined =
                            default.clone().map(|it| LoanDefault { via, ..it }).filter(|it| {
                                !was_removed || is_persons(it, &row.entries, row.updated_at)
                            });
                        row.defaults.extend(joined);
                    }
                });
            }
        }
    }
}
