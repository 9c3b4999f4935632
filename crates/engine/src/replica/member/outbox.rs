//! The replica's part in using a counter: it queues writes in the step that accepts them, and keeps a
//! copy of the disputes that this member must answer there. The node does the sending.
//!
//! The outbox is a numbered queue in the column `meta`. A *barrier* names the last queued item
//! about one entry, so that a check of the same application can wait until that item has been sent.

pub(crate) mod deferred;
pub(crate) mod unreadable;

use std::collections::BTreeMap;

use interlock_record::{MemberId, Statement, StatementId, SubjectTag, Time, VerifiedRecord};
use interlock_rules::charter::Charters;
use sha2::{Digest as _, Sha256};

use crate::ledger::rows::{
    DisputeRow, OutboxItem, OutboxRow, QueuedItem, QueuedWrite, StoredRow as _,
    loss_awaiting_replay,
};
use crate::ledger::{
    Column, DisputeOf, Feature, Ledger, Result, dispute_key, number_key, number_of_key,
};
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::erasure::purge;
use crate::replica::step::work::Work;

/// Whether the policy at `at` has activity rules, although the charter has started no counter for them.
pub fn lacks_counter(charters: &Charters, at: Time) -> bool {
    charters.counter_at(at).is_none() && !charters.policy_at(at).activities.is_empty()
}

/// Marks the ledger as using a counter, once. Also notes whether the member's feeds may have
/// activity to move there.
pub(crate) fn start_using_counter(feeds: &Feeds, work: &mut Work<'_>) -> Result<()> {
    if Feature::Counter.is_used_by(&work.draft)? {
        return Ok(());
    }

    let charters = &feeds.charters;
    let mut own = charters
        .newest()
        .feeds()
        .filter(|it| it.member == feeds.own.member);
    if !charters.is_trustee_feed(feeds.own)
        && own.any(|it| feeds.heads.sequence(it) > 0)
        && Feature::Activities.is_used_by(&work.draft)?
    {
        update_outbox(work, |it| it.awaits_move = true)?;
    }
    work.draft.add_feature(Feature::Counter)
}

impl Feeds {
    /// Notes this member's activity that returns from its peers after the switch to a counter.
    pub(crate) fn note_unmoved(&self, record: &VerifiedRecord, work: &mut Work<'_>) -> Result<()> {
        let header = record.header();
        let body = record.signed().body.iter();
        let mut statements = body.filter_map(|it| Statement::reread(it.statement()?));

        if header.feed.member == self.own.member
            && Feature::Counter.is_used_by(&work.draft)?
            && header.flags < header.statements
            && !self.charters.is_trustee_feed(self.own)
            && statements.any(|it| matches!(it, Statement::Activity(_)))
        {
            update_outbox(work, |it| it.awaits_move = true)?;
        }
        Ok(())
    }
}

/// Notes that the feeds' activity has been moved to the counter.
pub(crate) fn finish_move(work: &mut Work<'_>) -> Result<()> {
    update_outbox(work, |it| it.awaits_move = false)
}

pub(super) fn update_outbox(
    work: &mut Work<'_>,
    change: impl FnOnce(&mut OutboxRow),
) -> Result<()> {
    let mut outbox = OutboxRow::read(&work.draft)?;
    change(&mut outbox);
    work.draft.put(OutboxRow::KEY, &outbox);
    Ok(())
}

/// The key in `meta` of an entry's barrier: the number of the last item that its checks must wait for.
fn entry_barrier(entry: &[u8]) -> Vec<u8> {
    [b"outbox-barrier/", entry].concat()
}

/// The same for items that name only a case number, because the engine cannot compute an entry's id.
fn case_barrier(number: &str) -> Vec<u8> {
    entry_barrier(&Sha256::digest(entry_barrier(number.as_bytes())))
}

fn barrier_of(write: &QueuedWrite) -> Option<Vec<u8>> {
    match write {
        QueuedWrite::Follow(activity) => activity.number.as_deref().map(case_barrier),
        QueuedWrite::Disown { number, .. } => Some(case_barrier(number)),
        _ => write.entry().map(entry_barrier),
    }
}

fn barrier(ledger: &dyn Ledger, key: &[u8]) -> Result<Option<u64>> {
    Ok(ledger
        .get(Column::Meta, key)?
        .and_then(|it| number_of_key(&it)))
}

/// The last queued item that a check must not overtake, given its case number and its entry's possible ids.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn outbox_barrier(ledger: &dyn Ledger, number: &str, ids: &[Vec<u8>]) -> Result<Option<u64>> {
    let outbox = OutboxRow::read(ledger)?;
    let mut last = None;
    if outbox.sent < outbox.last {
        for key in ids
            .iter()
            .map(|id| entry_barrier(id))
            .chain([case_barrier(number)])
        {
            last = last.max(barrier(ledger, &key)?);
        }
    }
    // A stored barrier may belong to an item that has been sent.
    Ok(last.filter(|it| *it > outbox.sent))
}

/// Appends a write to the outbox. While a loss is being replayed, a loan is also deferred, so that
/// it is sent again in its final state.
pub(crate) fn enqueue(mut write: QueuedWrite, work: &mut Work<'_>) -> Result<()> {
    let mut outbox = OutboxRow::read(&work.draft)?;
    outbox.last += 1;
    if let QueuedWrite::Loan(loan) = &mut write {
        loan.loss = loss_awaiting_replay(&work.draft)?;
        if loan.loss.is_some() {
            deferred::store(outbox.last, write.clone(), work);
        }
    }

    if let Some(key) = barrier_of(&write) {
        work.draft
            .put_bytes(Column::Meta, key, number_key(outbox.last));
    }
    work.draft.put(
        OutboxItem::key(outbox.last),
        &write.into_row(work.now.micros()),
    );
    work.draft.put(OutboxRow::KEY, &outbox);
    Ok(())
}

/// Removes the items up to `sent`, and returns the imports that they have undone.
pub(crate) fn acknowledge(sent: u64, work: &mut Work<'_>) -> Result<Vec<u64>> {
    let mut outbox = OutboxRow::read(&work.draft)?;
    let mut undone = Vec::new();
    while outbox.sent < sent.min(outbox.last) {
        outbox.sent += 1;
        let Some(item) = take(&OutboxItem::key(outbox.sent), work)? else {
            continue;
        };

        if let Some(key) = barrier_of(&item.write)
            && barrier(&work.draft, &key)? == Some(outbox.sent)
        {
            work.draft.remove(Column::Meta, key);
        }
        if let QueuedWrite::Undo {
            import,
            is_deferred: false,
        } = item.write
        {
            undone.push(import);
        }
    }

    work.draft.put(OutboxRow::KEY, &outbox);
    Ok(undone)
}

/// Removes an item. One with tags is also purged from the disk, and one that cannot be decoded is
/// set aside.
fn take(key: &[u8], work: &mut Work<'_>) -> Result<Option<QueuedItem>> {
    let Some(item) = QueuedItem::read(&work.draft, key)? else {
        unreadable::set_aside(key, work)?;
        return Ok(None);
    };

    let has_tags = match &item.write {
        QueuedWrite::Update(update) => !update.tags.is_empty(),
        QueuedWrite::Loan(loan) => !loan.tags.is_empty() || !loan.former.is_empty(),
        QueuedWrite::Disown { .. } | QueuedWrite::Follow(_) => true,
        QueuedWrite::Undo { .. } | QueuedWrite::Barrier { .. } | QueuedWrite::Placeholder => false,
    };
    if has_tags {
        purge(Column::Meta, key, work);
    }
    work.draft.remove(Column::Meta, key);
    Ok(Some(item))
}

/// The counter's disputes in this member's queue, by their keys.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn counter_disputes(ledger: &dyn Ledger) -> Result<BTreeMap<Vec<u8>, DisputeRow>> {
    let mut rows = BTreeMap::new();
    for (key, value) in ledger.prefix(Column::Disputes, &[DisputeOf::Own as u8])? {
        let row = DisputeRow::decode(&value)?;
        if StatementId::from_slice(&row.flag).is_some_and(StatementId::is_of_counter) {
            rows.insert(key, row);
        }
    }
    Ok(rows)
}

/// Replaces the copy of this member's disputes at the counter.
pub(crate) fn replace_disputes(
    rows: Vec<DisputeRow>,
    member: MemberId,
    work: &mut Work<'_>,
) -> Result<()> {
    let mut old = counter_disputes(&work.draft)?;
    for row in rows {
        let Some((subject, deadline)) =
            SubjectTag::from_slice(&row.subject).zip(Time::from_micros(row.deadline))
        else {
            continue;
        };
        let key = [
            &dispute_key(DisputeOf::Own, deadline, subject, member, 0)[..],
            &row.flag,
        ]
        .concat();
        if old.remove(&key).as_ref() != Some(&row) {
            work.draft.put(key, &row);
        }
    }

    for key in old.into_keys() {
        work.draft.remove(Column::Disputes, key);
    }
    Ok(())
}
