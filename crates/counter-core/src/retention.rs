//! What leaves a subject's row, and when.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::Span;
use interlock_wire::counter::{Entry, Expiry, LoanDefault, SubjectRow};
use interlock_wire::v1::{Outcome, WithdrawCause};

/// How long after its deadline the dispute of an identifier is shown.
const RESULT_KEPT: i64 = Span::from_days(90).micros();
/// The most entries of one member and kind on one subject. Closed ones go first, and then the oldest,
/// so that the number of lenders stays right.
pub(crate) const MAX_ENTRIES: usize = 256;

/// Changes a row and then removes what has expired. A default leaves with the application that joined its documents.
pub fn apply(row: &mut SubjectRow, now: i64, change: impl FnOnce(&mut SubjectRow)) -> i64 {
    let joined: Vec<_> = defaults(row)
        .filter(|it| !it.via.is_empty())
        .cloned()
        .collect();
    change(row);
    let due_at = expire(row, now);
    row.defaults
        .retain(|it| !joined.contains(it) || is_persons(it, &row.entries, row.updated_at));
    due_at
}

/// Brings a row up to `now`, and returns when it next changes by itself.
pub(crate) fn expire(row: &mut SubjectRow, now: i64) -> i64 {
    let now = now.max(row.updated_at);
    let expiry = Expiry::new(&row.entries);
    let mut due_at = i64::MAX;
    let mut is_ahead = |at: i64| {
        due_at = due_at.min(if at > now { at } else { i64::MAX });
        at > now
    };

    row.entries.retain(|entry| {
        if let Some(dispute) = &entry.dispute {
            is_ahead(dispute.deadline);
        }
        !is_deleted(entry) && is_ahead(expiry.of(entry))
    });
    row.defaults.retain(|it| is_ahead(it.until));
    row.disputes.retain(|it| {
        it.dispute
            .as_ref()
            .is_some_and(|it| is_ahead(it.deadline + RESULT_KEPT))
    });

    drop_surplus(&mut row.entries);
    drop_orphaned_links(&mut row.entries);
    row.updated_at = now;
    due_at
}

/// The defaults that count for a row's person. Others may wait in the row, because after a loss a loan
/// may be restored before the application that joins its documents.
pub(crate) fn defaults(row: &SubjectRow) -> impl Iterator<Item = &LoanDefault> {
    row.defaults
        .iter()
        .filter(move |it| is_persons(it, &row.entries, row.updated_at))
}

/// Whether a default is under one of its loan's documents, or an application at its lender still joins them.
pub(crate) fn is_persons(default: &LoanDefault, entries: &[Entry], now: i64) -> bool {
    let joins = |it: &Entry| {
        it.member == default.member
            && it.is_true(now)
            && it
                .documents
                .iter()
                .any(|document| default.via.contains(document))
    };
    default.via.is_empty() || entries.iter().any(joins)
}

/// A mistake stays only as the record of a dispute that it has lost, or has answered.
pub(crate) fn is_deleted(entry: &Entry) -> bool {
    entry.is_retracted()
        && entry.cause() != WithdrawCause::DisputeUpheld
        && entry
            .dispute_results()
            .all(|it| it.outcome() == Outcome::Rejected)
}

/// Removes missing applications from the links, and the links that have none left.
pub(crate) fn drop_orphaned_links(entries: &mut Vec<Entry>) {
    if entries.iter().any(Entry::is_link) {
        let ids: BTreeSet<_> = entries.iter().map(|it| it.id.clone()).collect();
        entries.retain_mut(|it| {
            it.applications.retain(|id| ids.contains(id));
            !it.is_link() || !it.applications.is_empty()
        });
    }
}

fn drop_surplus(entries: &mut Vec<Entry>) {
    if entries.len() > MAX_ENTRIES {
        entries.sort_by_key(|it| (it.closed_at.is_some(), -it.observed_at));
        let mut counts = BTreeMap::<_, usize>::new();
        entries.retain(|it| {
            let count = counts.entry((it.member.clone(), it.kind)).or_default();
            *count += 1;
            *count <= MAX_ENTRIES
        });
    }
}
