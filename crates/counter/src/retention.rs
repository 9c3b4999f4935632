//! What leaves a subject's row, and when.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::replica::activity_kept;
use interlock_record::Span;
use interlock_wire::counter::{Entry, LINK_LIFE, LoanDefault, SubjectRow};
use interlock_wire::v1::{Outcome, WithdrawCause};

/// How long after its deadline the dispute of an identifier is shown.
const RESULT_KEPT: i64 = Span::from_days(90).micros();
/// The most entries of one member and kind on one subject. Closed ones go first, and then the oldest,
/// so that the number of lenders stays right.
pub(crate) const MAX_ENTRIES: usize = 256;

/// Brings a row up to `now`, and returns when it next changes by itself.
pub(crate) fn expire(row: &mut SubjectRow, now: i64) -> i64 {
    let now = now.max(row.updated_at);
    // Each application with a link, and when a later check last added one.
    let mut linked = BTreeMap::<_, i64>::new();
    for link in &row.entries {
        for id in &link.applications {
            let added_at = linked.entry(id.clone()).or_default();
            *added_at = (*added_at).max(if link.is_added { link.observed_at } else { 0 });
        }
    }
    let mut due_at = i64::MAX;
    let mut is_ahead = |at: i64| {
        due_at = due_at.min(if at > now { at } else { i64::MAX });
        at > now
    };
    row.entries.retain(|entry| {
        if let Some(dispute) = &entry.dispute {
            is_ahead(dispute.deadline);
        }
        let end = match (entry.kind().try_into(), linked.get(&entry.id)) {
            (Ok(kind), None) => entry.observed_at + activity_kept(kind).micros(),
            (_, added_at) => {
                entry.observed_at.max(added_at.map_or(0, |it| *it)) + LINK_LIFE.micros()
            }
        };
        !is_deleted(entry) && is_ahead(end)
    });
    row.defaults.retain(|it| is_persons(it, &row.entries, now) && is_ahead(it.until));
    row.disputes
        .retain(|it| it.dispute.as_ref().is_some_and(|it| is_ahead(it.deadline + RESULT_KEPT)));
    drop_surplus(&mut row.entries);
    if row.entries.iter().any(Entry::is_link) {
        let ids: BTreeSet<_> = row.entries.iter().map(|it| it.id.clone()).collect();
        row.entries.retain_mut(|it| {
            it.applications.retain(|id| ids.contains(id));
            !it.is_link() || !it.applications.is_empty()
        });
    }
    row.updated_at = now;
    due_at
}

/// Whether a default is under one of its loan's documents, or an application at its lender still joins them.
fn is_persons(default: &LoanDefault, entries: &[Entry], now: i64) -> bool {
    let joins = |it: &Entry| {
        it.member == default.member
            && it.is_true(now)
            && it.documents.iter().any(|document| default.via.contains(document))
    };
    default.via.is_empty() || entries.iter().any(joins)
}

/// A mistake stays only as the record of a dispute that it has lost, or has answered.
fn is_deleted(entry: &Entry) -> bool {
    entry.is_retracted()
        && entry.cause() != WithdrawCause::DisputeUpheld
        && entry.dispute_results().all(|it| it.outcome() == Outcome::Rejected)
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
