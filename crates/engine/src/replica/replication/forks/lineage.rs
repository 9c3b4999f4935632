//! Reading the records of a branch from the ledger.

use interlock_record::{FeedHead, FeedId, RecordId, leaf_hash};

use crate::ledger::rows::{BranchRow, IndexRow, LogRow};
use crate::ledger::{Column, Ledger, LedgerError, Result, branch_key, index_key, number_key, row};
use crate::replica::step::heads::{on_line, record_at, verified_at};

/// Reads a record of any branch.
pub(crate) fn branch_record(
    ledger: &dyn Ledger,
    feed: FeedId,
    sequence: u64,
    id: RecordId,
) -> Result<Option<LogRow>> {
    if on_line(ledger, feed, sequence, id)? {
        return record_at(ledger, feed, sequence);
    }
    match row::<BranchRow>(ledger, &branch_key(feed, sequence, id))? {
        Some(branch) => row(ledger, &number_key(branch.arrival)),
        None => Ok(None),
    }
}

/// The records that lead from this node's line to a head, the latest first; none where one of them
/// is missing.
fn lineage(
    ledger: &dyn Ledger,
    feed: FeedId,
    head: (u64, RecordId),
) -> Result<Option<Vec<(u64, RecordId)>>> {
    let mut steps = Vec::new();
    let (mut sequence, mut id) = head;
    while !on_line(ledger, feed, sequence, id)? {
        let Some(row) = branch_record(ledger, feed, sequence, id)? else {
            return Ok(None);
        };
        steps.push((sequence, id));
        match row.verified()?.header().previous {
            None => break,
            Some(previous) => id = previous,
        }
        sequence -= 1;
    }
    Ok(Some(steps))
}

/// Reads the records of one branch one by one, so that a sender can pause between two.
#[derive(Debug)]
pub struct BranchReader {
    feed: FeedId,
    next: u64,
    /// The last record of the branch that is on this node's line.
    last: u64,
    /// The records that are not, the latest first.
    off_line: Vec<(u64, RecordId)>,
}

impl BranchReader {
    /// Reads the records `first..=last` of the branch that ends in `head`, or of this node's line
    /// where no head is named.
    ///
    /// # Errors
    /// [`LedgerError`].
    pub fn new(
        ledger: &dyn Ledger,
        feed: FeedId,
        (first, last): (u64, u64),
        head: Option<RecordId>,
    ) -> Result<Self> {
        let off_line = match head {
            None => Some(Vec::new()),
            Some(head) => lineage(ledger, feed, (last, head))?,
        };
        let Some(mut off_line) = off_line else {
            // A record that leads to that head is missing here.
            return Ok(Self {
                feed,
                next: 1,
                last: 0,
                off_line: Vec::new(),
            });
        };
        let last = off_line
            .last()
            .map_or(last, |(branch_start, _)| last.min(branch_start - 1));
        off_line.retain(|(sequence, _)| *sequence >= first);
        Ok(Self {
            feed,
            next: first,
            last,
            off_line,
        })
    }

    /// The next record; none at the end, or where it is missing.
    ///
    /// # Errors
    /// [`LedgerError`].
    pub fn next(&mut self, ledger: &dyn Ledger) -> Result<Option<LogRow>> {
        if self.next <= self.last {
            let row = record_at(ledger, self.feed, self.next)?;
            self.next += 1;
            if row.is_none() {
                // None of the later ones is here either.
                self.last = 0;
                self.off_line = Vec::new();
            }
            return Ok(row);
        }
        match self.off_line.pop() {
            Some((sequence, id)) => branch_record(ledger, self.feed, sequence, id),
            None => Ok(None),
        }
    }
}

/// The feed's head as of record `sequence` of this node's line.
pub(crate) fn head_at(ledger: &dyn Ledger, feed: FeedId, sequence: u64) -> Result<FeedHead> {
    let mut head = FeedHead::default();
    for at in 1..=sequence {
        let Some(index) = row::<IndexRow>(ledger, &index_key(feed, at))? else {
            break;
        };
        let id = RecordId::from_slice(&index.id).ok_or_else(|| {
            LedgerError::corrupt(Column::Index, "a record id of the wrong length")
        })?;
        head.tree.append(leaf_hash(id.as_bytes()));
        head.id = Some(id);
    }
    if let Some(record) = verified_at(ledger, feed, sequence)? {
        head.sequence = sequence;
        head.time = Some(record.header().time);
        head.charter_version = record.header().charter_version;
    }
    Ok(head)
}
