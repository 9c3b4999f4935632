//! Makes the entry of a reported loan match the state that its lender's node has sent.
//!
//! A node sends a loan's whole current state, a [`Loan`], at least once. After a restore from a
//! backup it may also send states that are out of date, which must not undo later ones.
//!
//! The counter learns whether a loan is running and whether it has defaulted, but not how many days
//! it is overdue. So an overdue loan counts like any other running loan, until its node reports a
//! default: the loan is 90 days overdue or written off. The entry then gets `defaulted_at`, and
//! [`Transaction::put`] notes the default in the borrower's rows. From there it reaches the checks
//! of other people who use the same phone, card or device (see `counting`).
//!
//! Terms:
//! - A loan has one possible *id* for each tag of its borrower. `draft.ids[0]` is the preferred one.
//! - A loan is *shared* if a report has asked to count it. It may also be *recorded* without any
//!   report, by a call or an import, which the entry lists in `senders`.
//! - An entry is closed either *by a report* that ends the loan, or *by a call* that names the entry.
//! - Closing an entry with the cause `Error` deletes it and leaves a *tombstone*, unless the entry
//!   has to stay as the record of a dispute.

use std::collections::BTreeSet;

use interlock_wire::counter::{Draft, Entry, Loan};
use interlock_wire::v1::WithdrawCause;

use super::Call;
use super::put::{close, latest_disputes};
use crate::index;
use crate::store::Pseudonym;
use crate::transaction::Transaction;

impl Call {
    /// Creates, updates, moves or closes the caller's entries for one loan.
    pub(super) fn apply_loan(&self, loan: &Loan, rows: &mut Transaction) {
        let draft = loan.draft.as_ref().expect("the request was validated");
        if self.may_be_replay(loan, draft, rows) {
            return_tombstones(draft, rows);
            return;
        }

        self.close_former_entries(loan, draft, rows);
        let entries = self.find_or_create_entries(loan, draft, rows);
        let imported_id = self.update_entries(entries, loan, draft, rows);
        self.update_tombstones(loan, draft, imported_id.as_deref(), rows);
    }

    /// Whether the counter may already have seen and replaced this state. That can happen while a
    /// backend resends the reports that its node has lost.
    fn may_be_replay(&self, loan: &Loan, draft: &Draft, rows: &Transaction) -> bool {
        let Some(lost) = loan.lost else {
            return false;
        };
        // An upheld dispute is final, so no later state can have replaced it.
        if loan.end() == WithdrawCause::DisputeUpheld {
            return false;
        }

        let ids = [&draft.ids[..], &loan.former_ids[..]].concat();
        let mut entries = self.find(&ids, rows);
        let mut tombstones = self.tombstones(&ids, rows);
        entries.any(|(_, it)| lost.may_have_applied(loan.as_of, it))
            || tombstones.any(|it| lost.may_have_deleted(loan.as_of, &it))
    }

    /// Closes the entries under identifiers that were reported by mistake. If a call or an import
    /// has also recorded the loan, its entry moves back to the borrower's own document.
    fn close_former_entries(&self, loan: &Loan, draft: &Draft, rows: &mut Transaction) {
        let now = rows.now;
        // This comes first, because the close deletes the entry that it copies.
        let returning = self.returning_entry(loan, draft, rows);

        self.change(&loan.former_ids, rows, |entry| {
            close(entry, WithdrawCause::Error, now);
            entry.is_closed_by_report = true;
            entry.as_of = loan.as_of;
            entry.closed_until = entry.closed_until.max(known_closed_until(loan));
        });

        if let Some((subject, entry)) = returning
            && self.find(&draft.ids, rows).next().is_none()
        {
            rows.put(&subject, &entry);
        }
    }

    /// The new entry for a recorded loan, if earlier reports have moved it to a document that the
    /// current ones no longer name.
    fn returning_entry(
        &self,
        loan: &Loan,
        draft: &Draft,
        rows: &Transaction,
    ) -> Option<(Pseudonym, Entry)> {
        let home = loan.recorded.as_deref().unwrap_or(draft);
        if home.subject.is_empty() {
            return None;
        }

        let (_, moved) = self.find(&loan.former_ids, rows).find(|(_, entry)| {
            let is_same_person = entry.documents.iter().any(|it| home.documents.contains(it));
            let mut tombstones = self.tombstones(&draft.ids, rows);
            let has_moved = loan.recorded.is_some()
                || tombstones
                    .any(|it| !it.bars_loan && (is_same_person || it.moved_to == entry.id));
            has_moved && !entry.senders.is_empty() && entry.is_true(rows.now)
        })?;

        let mut entry = with_preferred_id(moved.clone(), home);
        entry.documents.clone_from(&home.documents);
        // The disputes were about the removed document.
        entry.dispute = None;
        entry.earlier_disputes = Vec::new();
        // `update_entries` sets these again from the loan's state.
        entry.defaulted_at = None;
        entry.joined = Vec::new();
        Some((home.subject.clone(), entry))
    }

    /// The loan's entries. A shared loan that has none gets a new one, which is not stored yet.
    fn find_or_create_entries(
        &self,
        loan: &Loan,
        draft: &Draft,
        rows: &mut Transaction,
    ) -> Vec<(Pseudonym, Entry)> {
        let mut entries = self.find_owned(&draft.ids, rows);
        remove_duplicates(draft, &mut entries, rows);
        if !entries.is_empty() || !is_shared(loan) {
            return entries;
        }

        if self.may_create_entry(loan, draft, rows) {
            let was_deleted = known_closed_until(loan).is_some() || self.was_deleted(draft, rows);
            let entry = Entry {
                resumed_at: was_deleted.then_some(rows.now),
                ..self.new_entry(draft, rows.now)
            };
            entries.push((draft.subject.clone(), entry));
        } else {
            return_tombstones(draft, rows);
        }
        entries
    }

    /// Whether the loan's tombstones allow a new entry. After an erasure only a later correction
    /// creates one, and no state does if its node has forgotten the deletion.
    fn may_create_entry(&self, loan: &Loan, draft: &Draft, rows: &Transaction) -> bool {
        let lifts_bar = |since: i64| loan.is_correction && loan.as_of > since;
        self.barred_since(draft, rows).is_none_or(lifts_bar)
            && !self.tombstones(&draft.ids, rows).any(|it| it.refuses(loan))
    }

    /// Applies the loan's state to its entries, moves them to the preferred id, and stores them.
    /// Returns the id of the last stored entry that an import has recorded.
    fn update_entries(
        &self,
        entries: Vec<(Pseudonym, Entry)>,
        loan: &Loan,
        draft: &Draft,
        rows: &mut Transaction,
    ) -> Option<Vec<u8>> {
        let now = rows.now;
        let has_moved = entries
            .iter()
            .any(|(_, it)| it.id == draft.ids[0] && it.is_reported);

        let mut imported_id = None;
        for (mut subject, mut entry) in entries {
            if !apply_loan_state(&mut entry, loan, now) {
                continue;
            }

            // The preferred id changes with a better identifier or a new pepper. A disputed entry
            // stays where it is, because it would escape the dispute by moving.
            let may_move = entry.dispute.is_none() && entry.closed_at.is_none();
            if is_shared(loan) && may_move && entry.id != draft.ids[0] {
                delete_for_move(&subject, &entry, rows);
                // The loan has moved before, and a report that was resent after a restore has
                // created this entry under the old id again.
                if has_moved && entry.senders.is_empty() {
                    continue;
                }

                subject.clone_from(&draft.subject);
                entry = with_preferred_id(entry, draft);
                if let Some(replaced) = self.entry(&subject, &entry.id, rows) {
                    keep_disputes(&mut entry, replaced);
                }
            }

            if is_shared(loan) {
                entry.documents.clone_from(&draft.documents);
                entry.joined = self.joined(loan, &draft.documents, rows);
                // A call or an import that has recorded the loan decides its grant date.
                if entry.senders.is_empty() {
                    entry.observed_at = draft.observed_at.min(now);
                }
            }

            rows.put(&subject, &entry);
            if entry.is_imported() {
                imported_id = Some(entry.id);
            }
        }
        imported_id
    }

    /// The further pseudonyms under which a loan's default is noted: those that the caller has
    /// checked together with one of the loan's documents. Empty unless the loan has defaulted.
    fn joined(&self, loan: &Loan, documents: &[Pseudonym], rows: &Transaction) -> Vec<Pseudonym> {
        if !loan.has_defaulted {
            return Vec::new();
        }

        let others: BTreeSet<_> = documents
            .iter()
            .flat_map(|document| rows.subjects_in(&index::joined(self.member(), document)))
            .filter(|subject| !documents.contains(subject))
            .collect();
        others.into_iter().collect()
    }

    /// Writes the loan's version into its tombstones, so that a restored node cannot reverse a
    /// deletion. They also get the id at which a resent import finds its entry.
    fn update_tombstones(
        &self,
        loan: &Loan,
        draft: &Draft,
        imported_id: Option<&[u8]>,
        rows: &mut Transaction,
    ) {
        // A stored outbox item may have no version.
        let Some(version) = loan.version else {
            return;
        };

        for id in draft.ids.iter().chain(&loan.former_ids) {
            rows.note_loan_version(self.member(), id, version);
        }
        if let Some(imported_id) = imported_id {
            for id in &draft.ids {
                rows.note_move(self.member(), id, imported_id);
            }
        }
    }
}

/// Applies a loan's state to one entry. Returns false if it ignores the state as out of date.
fn apply_loan_state(entry: &mut Entry, loan: &Loan, now: i64) -> bool {
    let defaulted_at = default_date(entry, loan, now);

    // A restored node may send a state from before a close that it has forgotten.
    let is_resent = !has_only_ids(loan) && entry.refuses(loan, now);
    if is_resent || is_superseded(entry, loan) {
        // A close by a call says nothing about a default. So reports can still add, date or
        // withdraw one, unless they are resent and older than the default.
        let precedes_default = is_resent && Some(loan.as_of) < entry.defaulted_at;
        let may_change_default = is_closed_by_call(entry) && (loan.overrules || !precedes_default);
        let is_corrected = may_change_default && entry.defaulted_at != defaulted_at;
        if is_corrected {
            entry.defaulted_at = defaulted_at;
        }
        return is_corrected;
    }

    reinstate(entry, loan, now);
    close_or_reopen(entry, loan, now);
    entry.is_reported |= is_shared(loan);
    entry.as_of = loan.as_of;
    entry.defaulted_at = defaulted_at;
    true
}

/// The entry's `defaulted_at` according to this state.
fn default_date(entry: &Entry, loan: &Loan, now: i64) -> Option<i64> {
    // A node that was restored from a backup may have forgotten the request to share the loan, and
    // then reports no default.
    if has_only_ids(loan) && !loan.overrules {
        return entry.defaulted_at;
    }

    // A stored outbox item may have no date. The default then dates from when the counter first
    // learnt of it.
    let sent = loan.defaulted_at.map(|at| at.max(0).min(now));
    let date = sent.or(entry.defaulted_at).unwrap_or(now);
    loan.has_defaulted.then_some(date)
}

/// Whether the entry has a later state or close, which this state may not replace.
fn is_superseded(entry: &Entry, loan: &Loan) -> bool {
    if !is_closed_by_call(entry) {
        return loan.as_of < entry.as_of && !loan.overrules;
    }

    // A deferred correction arrives as the loan's final state, which may be an ordinary report.
    // That reopens the entry too, if its node knows of the close.
    let knows_close = entry
        .closed_until
        .is_some_and(|at| Some(at) <= known_closed_until(loan));
    let is_resumed = loan.overrules && is_shared(loan) && knows_close;
    let overrules_close = loan.is_correction || is_resumed || !is_running(loan);
    loan.as_of <= entry.as_of && !overrules_close
}

/// Sets aside the dispute that the entry lost before the loan was reinstated. It then counts again,
/// and can be disputed again.
fn reinstate(entry: &mut Entry, loan: &Loan, now: i64) {
    let lost_at = entry.disproved_at().filter(|at| *at <= now);
    if lost_at.is_some() && loan.reinstated_at > lost_at && !entry.is_denied() {
        entry.earlier_disputes = latest_disputes(entry);
        entry.dispute = None;
    }
}

/// Closes the entry if the loan has ended or is no longer shared, and reopens it if it runs again.
fn close_or_reopen(entry: &mut Entry, loan: &Loan, now: i64) {
    let was_closed_by_call = is_closed_by_call(entry);
    let closed_until = entry.close_time().max(known_closed_until(loan));

    // A correction or an undo has withdrawn the request to share the loan. The entry stays only if
    // a call or an import has recorded it too.
    if entry.is_reported && loan.overrules && has_only_ids(loan) {
        entry.is_reported = false;
        if entry.senders.is_empty() {
            close(entry, WithdrawCause::Error, now);
        }
    }

    if is_running(loan) {
        // Reports that do not share the loan can reverse only an end that reports have caused.
        let may_reopen = is_shared(loan) || !(was_closed_by_call || entry.is_retracted());
        if entry.closed_at.is_some() && !entry.has_lost_dispute(now) && may_reopen {
            entry.earlier_disputes = latest_disputes(entry);
            entry.dispute = None;
            entry.closed_at = None;
            entry.set_cause(WithdrawCause::Unspecified);
            entry.resumed_at = Some(now);
        }
    } else {
        close(entry, loan.end(), now);
    }

    let stays_closed_by_call = is_running(loan) && was_closed_by_call;
    entry.is_closed_by_report = entry.closed_at.is_some() && !stays_closed_by_call;
    entry.closed_until = entry.closed_at.and(closed_until);
}

/// The entry with the draft's preferred id, and the fields that depend on that id's tag.
fn with_preferred_id(entry: Entry, draft: &Draft) -> Entry {
    Entry {
        id: draft.ids[0].clone(),
        id_type: draft.id_type,
        sealed: draft.sealed.clone(),
        ..entry
    }
}

/// Deletes an entry under its old id. Its earlier disputes move with it, so they do not keep it here.
fn delete_for_move(subject: &[u8], entry: &Entry, rows: &mut Transaction) {
    let deleted = Entry {
        cause: WithdrawCause::Error.into(),
        earlier_disputes: Vec::new(),
        ..entry.clone()
    };
    rows.put(subject, &deleted);
}

/// Keeps the disputes of a replaced entry on record. Otherwise the node's copy of that entry could
/// reopen them after the counter has lost data.
fn keep_disputes(entry: &mut Entry, replaced: &Entry) {
    entry.earlier_disputes.extend(replaced.dispute_results());
    entry.earlier_disputes.sort_by_key(|it| it.since);
    entry.earlier_disputes = latest_disputes(entry);
}

/// Deletes the entries that were recorded again under an id from which the loan has moved. The
/// loan's oldest entry takes over their senders.
fn remove_duplicates(draft: &Draft, entries: &mut Vec<(Pseudonym, Entry)>, rows: &mut Transaction) {
    if entries.len() < 2 {
        return;
    }
    let valid = entries.iter().filter(|(_, it)| it.stands_for(it.id_type()));
    let Some((_, oldest)) = valid.min_by_key(|(_, it)| it.recorded_at) else {
        return;
    };
    let oldest = oldest.clone();

    let is_duplicate = |entry: &Entry| {
        let is_unchanged =
            !entry.is_reported && entry.closed_at.is_none() && entry.dispute.is_none();
        let is_former =
            entry.id != oldest.id && entry.id != draft.ids[0] && entry.resumed_at.is_some();
        is_former && is_unchanged && oldest.stands_for(entry.id_type())
    };
    let duplicates: Vec<_> = entries.extract_if(.., |(_, it)| is_duplicate(it)).collect();

    for (subject, mut duplicate) in duplicates {
        if let Some((subject, kept)) = entries.iter_mut().find(|(_, it)| it.id == oldest.id) {
            for sender in &duplicate.senders {
                kept.add_sender(*sender, &[]);
            }
            rows.put(subject, kept);
        }
        close(&mut duplicate, WithdrawCause::Error, rows.now);
        rows.put(&subject, &duplicate);
    }
}

/// Adds the tombstones of an ignored loan to the response. The node needs them to warn its backend.
fn return_tombstones(draft: &Draft, rows: &mut Transaction) {
    for id in &draft.ids {
        rows.touched.shown.insert(id.clone(), draft.subject.clone());
    }
}

/// Whether the state names no borrower, because no report has asked to share the loan. It can then
/// change an existing entry, but not create one.
fn has_only_ids(loan: &Loan) -> bool {
    loan.draft.iter().all(|it| it.subject.is_empty())
}

/// Whether the loan should have an entry: it was running in a report that asked to share it.
fn is_shared(loan: &Loan) -> bool {
    !has_only_ids(loan) && loan.has_run
}

/// Whether the loan has not ended. An overdue or written-off loan is still running.
fn is_running(loan: &Loan) -> bool {
    loan.end() == WithdrawCause::Unspecified
}

/// The time up to which the node knows that the loan was closed, or reported in error.
fn known_closed_until(loan: &Loan) -> Option<i64> {
    loan.version.and_then(|it| it.closed_until)
}

fn is_closed_by_call(entry: &Entry) -> bool {
    entry.closed_at.is_some() && !entry.is_closed_by_report
}
