//! Makes the entries of a loan match its reports, as the engine does with activity in the feeds.

use std::collections::BTreeSet;

use interlock_wire::counter::{Draft, Entry, Loan};
use interlock_wire::v1::WithdrawCause;

use super::put::{close, latest_disputes};
use super::{Call, owned};
use crate::index;
use crate::store::Pseudonym;
use crate::transaction::Transaction;

impl Call {
    pub(super) fn apply_loan(&self, loan: &Loan, rows: &mut Transaction) {
        let draft = loan.draft.as_ref().expect("the request was validated");
        let now = rows.now;
        if self.may_be_replay(loan, draft, rows) {
            return return_tombstones(draft, rows);
        }
        let returned = self.returning_entry(loan, draft, rows);
        self.change(&loan.former_ids, rows, |entry| {
            close(entry, WithdrawCause::Error, now);
            (entry.is_closed_by_report, entry.as_of) = (true, loan.as_of);
            entry.closed_until = entry
                .closed_until
                .max(loan.version.and_then(|it| it.closed_until));
        });
        if let Some((subject, entry)) = returned
            && self.find(&draft.ids, rows).next().is_none()
        {
            rows.put(&subject, &entry);
        }
        let mut known: Vec<_> = self.find(&draft.ids, rows).map(owned).collect();
        remove_duplicates(draft, &mut known, rows);
        let is_shared = !draft.subject.is_empty() && loan.has_run;
        let has_moved = known
            .iter()
            .any(|(_, it)| it.id == draft.ids[0] && it.is_reported);
        if known.is_empty() && is_shared {
            if self.may_record(loan, draft, rows) {
                let was_deleted = loan.version.is_some_and(|it| it.closed_until.is_some())
                    || self.was_deleted(draft, rows);
                let resumed_at = was_deleted.then_some(now);
                known.push((
                    draft.subject.clone(),
                    Entry {
                        resumed_at,
                        ..self.new_entry(draft, now)
                    },
                ));
            } else {
                return_tombstones(draft, rows);
            }
        }
        let mut current = None;
        for (mut subject, mut entry) in known {
            if !apply_loan_state(&mut entry, loan, is_shared, now) {
                continue;
            }
            // An entry moves to a preferred identifier or a new pepper, unless that would shake off a dispute.
            if is_shared
                && entry.dispute.is_none()
                && entry.closed_at.is_none()
                && entry.id != draft.ids[0]
            {
                let cause = WithdrawCause::Error.into();
                let earlier_disputes = Vec::new();
                rows.put(
                    &subject,
                    &Entry {
                        cause,
                        earlier_disputes,
                        ..entry.clone()
                    },
                );
                // A report that was resent after a restore has recorded the former id again.
                if has_moved && entry.senders.is_empty() {
                    continue;
                }
                let Draft {
                    ids,
                    id_type,
                    sealed,
                    ..
                } = draft.clone();
                (subject, entry) = (
                    draft.subject.clone(),
                    Entry {
                        id: ids[0].clone(),
                        id_type,
                        sealed,
                        ..entry
                    },
                );
                if let Some(replaced) = self.entry(&subject, &entry.id, rows) {
                    keep_disputes(&mut entry, replaced);
                }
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
        let moved = self
            .find(&loan.former_ids, rows)
            .map(|(_, it)| it)
            .find(|entry| {
                let is_same_person = entry.documents.iter().any(|it| home.documents.contains(it));
                let mut tombstones = draft
                    .ids
                    .iter()
                    .filter_map(|id| rows.tombstone(self.member(), id));
                let has_moved = loan.recorded.is_some()
                    || tombstones
                        .any(|it| !it.bars_loan && (is_same_person || it.moved_to == entry.id));
                has_moved && !entry.senders.is_empty() && entry.is_true(rows.now)
            })?;
        let Draft {
            ids,
            subject,
            id_type,
            sealed,
            documents,
            ..
        } = home.clone();
        let mut entry = Entry {
            id: ids[0].clone(),
            id_type,
            sealed,
            documents,
            ..moved.clone()
        };
        // These were about the removed document, or follow from the loan's state.
        (entry.dispute, entry.earlier_disputes) = Default::default();
        (entry.defaulted_at, entry.joined) = Default::default();
        Some((subject, entry))
    }

    /// Whether the counter may have replaced this state during the period that its node has lost.
    fn may_be_replay(&self, loan: &Loan, draft: &Draft, rows: &Transaction) -> bool {
        // An upheld dispute is final, so no later state can have replaced it.
        let lost = loan
            .lost
            .filter(|_| loan.end() != WithdrawCause::DisputeUpheld);
        let Some(lost) = lost else { return false };
        let ids = [&draft.ids[..], &loan.former_ids[..]].concat();
        let mut tombstones = ids
            .iter()
            .filter_map(|id| rows.tombstone(self.member(), id));
        let mut entries = self.find(&ids, rows);
        entries.any(|(_, it)| lost.may_have_applied(loan.as_of, it))
            || tombstones.any(|it| lost.may_have_deleted(loan.as_of, &it))
    }

    /// Whether the tombstones of a loan without an entry let this state record it.
    fn may_record(&self, loan: &Loan, draft: &Draft, rows: &Transaction) -> bool {
        let mut tombstones = draft
            .ids
            .iter()
            .filter_map(|id| rows.tombstone(self.member(), id));
        let lifts_bar = |since: i64| loan.is_correction && loan.as_of > since;
        self.barred_since(draft, rows).is_none_or(lifts_bar)
            && !tombstones.any(|it| it.refuses(loan))
    }

    /// For a defaulted loan, the other pseudonyms that this member has checked together with its documents.
    fn joined(&self, loan: &Loan, documents: &[Pseudonym], rows: &Transaction) -> Vec<Pseudonym> {
        let ranges = documents.iter().map(|it| index::joined(self.member(), it));
        let found = ranges
            .filter(|_| loan.has_defaulted)
            .flat_map(|it| rows.range(&it));
        let others = found
            .map(|(_, it)| it.to_vec())
            .filter(|it| !documents.contains(it));
        others.collect::<BTreeSet<_>>().into_iter().collect()
    }
}

/// Keeps the disputes of a replaced entry on record. Otherwise its copy could reopen them after a loss.
fn keep_disputes(entry: &mut Entry, replaced: &Entry) {
    entry.earlier_disputes.extend(replaced.dispute_results());
    entry.earlier_disputes.sort_by_key(|it| it.since);
    entry.earlier_disputes = latest_disputes(entry);
}

/// Removes the entries of a loan that were recorded again under an id from which it has moved.
fn remove_duplicates(draft: &Draft, entries: &mut Vec<(Pseudonym, Entry)>, rows: &mut Transaction) {
    if entries.len() < 2 {
        return;
    }
    let standing = entries.iter().filter(|(_, it)| it.stands_for(it.id_type()));
    let Some(first) = standing
        .min_by_key(|(_, it)| it.recorded_at)
        .map(|(_, it)| it.clone())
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
fn return_tombstones(draft: &Draft, rows: &mut Transaction) {
    rows.touched.shown.extend(
        draft
            .ids
            .iter()
            .map(|id| (id.clone(), draft.subject.clone())),
    );
}

/// Applies a loan's state to its entry. Returns false if the entry has a later one.
fn apply_loan_state(entry: &mut Entry, loan: &Loan, is_shared: bool, now: i64) -> bool {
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
    let date = loan
        .defaulted_at
        .map(|at| at.max(0).min(now))
        .or(entry.defaulted_at);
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
