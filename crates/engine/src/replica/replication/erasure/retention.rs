//! Retention: finds statements of this node's member whose retention period is over, by record
//! time.
//!
//! The charter sets how long evidence is kept after its end. Then the node of its issuer requests
//! the erasure; each member does so only for its own statements.
//!
//! A node works in rounds. Each record is scanned once, when it is a retention period old, and a mark
//! per feed says how far that has got. Statements that are left go into an index by the time from which
//! their retention is counted, and stay there until their content *is* destroyed here. So a round costs
//! only new records and due statements. After a new charter version it checks the whole index, and
//! when this node leaves a branch, the mark moves back.

mod check;

use std::collections::BTreeSet;

use interlock_record::{FeedId, RecordId, StatementId, Time, VerifiedRecord, saturating_usize};
use interlock_rules::charter::{Charters, DAY_MICROS, Limits, day_of};

use crate::ledger::rows::RetentionRow;
use crate::ledger::{
    Column, Ledger, Result, end_of_prefix, feed_key, place_of_retained, retained_key,
    retained_prefix, row,
};
use crate::replica::step::heads::{head_of, on_line, record_at, verified_at};
use crate::replica::step::interface::RetentionMark;
use crate::replica::step::work::Work;
use check::{Cutoffs, RetentionCheck, Verdict};

/// However busy the platform is, a round may use this fraction of the daily limit of statements for
/// erasures, and at least one statement.
pub const ROUNDS_TO_A_DAYS_LIMIT: u64 = 48;

/// One pass over the feeds of this node's member.
#[derive(Debug)]
pub struct RetentionRound {
    cutoffs: Cutoffs,
    /// The feeds that are not finished, the current one last.
    feeds: Vec<FeedScan>,
    /// How many erasures this round may request.
    room: usize,
    /// Those that it has requested. After a branch switch, the index may name a statement twice.
    requested: BTreeSet<StatementId>,
}

/// The result of a part of a round.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ExpiredStatements {
    /// The statements to be erased.
    pub expired: Vec<StatementId>,
    /// What the replica must get as [`Input::Retained`](crate::replica::Input::Retained), before the
    /// next part's.
    pub mark: Option<RetentionMark>,
    /// Whether the round has further parts.
    pub more: bool,
}

/// A round's progress in one feed.
#[derive(Debug)]
struct FeedScan {
    feed: FeedId,
    /// The last record that was scanned.
    through: Option<(u64, RecordId)>,
    /// See [`RetentionRow::charter`].
    charter: u32,
    /// Where the index is read next; none: the round has moved on to new records.
    next_key: Option<Vec<u8>>,
}

/// One part of a round, in one feed.
struct Part<'a> {
    check: RetentionCheck<'a>,
    room: usize,
    requested: &'a mut BTreeSet<StatementId>,
    expired: Vec<StatementId>,
    removed: Vec<Vec<u8>>,
    added: Vec<Vec<u8>>,
}

impl RetentionRound {
    /// Begins a round at the node that signs in `own`.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn begin(ledger: &dyn Ledger, charters: &Charters, own: FeedId, now: Time) -> Result<Self> {
        let limits = charters.limits_at(now);
        let member = charters.newest().members.get(&own.member);
        let mut feeds = Vec::new();
        for number in member.iter().flat_map(|member| member.feeds.keys().rev()) {
            let feed = FeedId {
                member: own.member,
                number: *number,
            };
            let stored: RetentionRow = row(ledger, &feed_key(feed))?.unwrap_or_default();
            let through =
                verified_at(ledger, feed, stored.scanned())?.map(|it| (stored.scanned(), it.id()));
            let next_key = Some(retained_prefix(feed));
            feeds.push(FeedScan {
                feed,
                through,
                charter: stored.charter,
                next_key,
            });
        }

        let room = room(&limits, used_today(ledger, own, now)?, now);
        let room = saturating_usize(room);
        Ok(Self {
            cutoffs: Cutoffs::new(&limits, now),
            feeds,
            room,
            requested: BTreeSet::new(),
        })
    }

    /// Whether the round may request no more erasures, so that some may be left for the next one.
    pub fn is_out_of_room(&self) -> bool {
        self.requested.len() >= self.room
    }

    /// Checks about `most` further statements.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn scan(
        &mut self,
        ledger: &dyn Ledger,
        charters: &Charters,
        most: usize,
    ) -> Result<ExpiredStatements> {
        let Some(mut scan) = self.feeds.pop() else {
            return Ok(ExpiredStatements::default());
        };
        let from = scan.scanned();
        let checked_under = scan.charter;

        let mut part = Part {
            check: RetentionCheck {
                ledger,
                charters,
                cutoffs: self.cutoffs,
            },
            room: self.room,
            requested: &mut self.requested,
            expired: Vec::new(),
            removed: Vec::new(),
            added: Vec::new(),
        };
        let goes_on = if let Some(key) = scan.next_key.take() {
            part.check_due(&mut scan, &key, most)?;
            true
        } else {
            part.scan_records(&mut scan, most)?
        };
        let Part {
            expired,
            removed,
            added,
            ..
        } = part;

        let FeedScan { feed, charter, .. } = scan;
        let has_moved = (from, checked_under) != (scan.scanned(), charter);
        let is_changed = has_moved || !removed.is_empty();
        let through = if is_changed { scan.through } else { None };
        let mark = through.map(|through| RetentionMark {
            feed,
            from,
            through,
            charter,
            removed,
            added,
        });

        if goes_on {
            self.feeds.push(scan);
        }
        Ok(ExpiredStatements {
            expired,
            mark,
            more: !self.feeds.is_empty() && !self.is_out_of_room(),
        })
    }
}

impl FeedScan {
    fn scanned(&self) -> u64 {
        self.through.map_or(0, |(sequence, _)| sequence)
    }
}

impl Part<'_> {
    fn has_room(&self) -> bool {
        self.requested.len() < self.room
    }

    /// Checks the statements in the index that are due, from the key `from` on.
    fn check_due(&mut self, scan: &mut FeedScan, from: &[u8], most: usize) -> Result<()> {
        let RetentionCheck {
            ledger,
            charters,
            cutoffs,
        } = self.check;
        let version = charters.newest().version;
        let end = if scan.charter == version {
            retained_key(scan.feed, cutoffs.ended_by, (u64::MAX, u32::MAX))
        } else {
            end_of_prefix(&retained_prefix(scan.feed))
        };

        let mut record: Option<VerifiedRecord> = None;
        let rows = ledger.range(Column::Retention, from, &end, most.saturating_add(1))?;
        for (checked, (key, _)) in rows.into_iter().enumerate() {
            if checked == most || !self.has_room() {
                scan.next_key = Some(key);
                return Ok(());
            }

            // An entry beyond the mark is from another branch, or from before the mark was reset.
            let place = place_of_retained(&key).filter(|(sequence, _)| *sequence <= scan.scanned());
            let mut next = None;
            if let Some((sequence, index)) = place {
                let is_loaded = record
                    .as_ref()
                    .is_some_and(|it| it.header().sequence == sequence);
                if !is_loaded {
                    record = verified_at(ledger, scan.feed, sequence)?;
                }
                if let Some(record) = &record {
                    next = self.check(record, index)?;
                }
            }
            if next.as_ref() != Some(&key) {
                self.removed.push(key);
                self.added.extend(next);
            }
        }

        scan.charter = version;
        Ok(())
    }

    /// Scans the records after the mark that are old enough; returns whether there may be more.
    fn scan_records(&mut self, scan: &mut FeedScan, most: usize) -> Result<bool> {
        let mut checked = 0;
        while checked < most && self.has_room() {
            let sequence = scan.scanned() + 1;
            let record = verified_at(self.check.ledger, scan.feed, sequence)?;
            let Some(record) = record.filter(|it| it.header().time <= self.check.cutoffs.signed_by)
            else {
                return Ok(false);
            };
            for index in 0..record.header().statements {
                let key = self.check(&record, index)?;
                self.added.extend(key);
            }
            checked += record.signed().body.len().max(1);
            scan.through = Some((sequence, record.id()));
        }
        Ok(true)
    }

    /// Requests a statement's erasure if that is due. Returns the key that it needs in the index.
    fn check(&mut self, record: &VerifiedRecord, index: u32) -> Result<Option<Vec<u8>>> {
        let header = record.header();
        let from = match self.check.statement(record, index)? {
            Verdict::Done => return Ok(None),
            Verdict::Retained(from) => from,
            Verdict::Expired(id) => {
                if self.has_room() && self.requested.insert(id) {
                    self.expired.push(id);
                }
                // The request may be lost, or turn out not to count.
                header.time
            }
        };
        Ok(Some(retained_key(
            header.feed,
            from,
            (header.sequence, index),
        )))
    }
}

/// How many statements a feed has made on the day of `now`.
fn used_today(ledger: &dyn Ledger, feed: FeedId, now: Time) -> Result<u64> {
    let Some(head) = head_of(ledger, feed)? else {
        return Ok(0);
    };
    let Some(last) = record_at(ledger, feed, head.sequence)? else {
        return Ok(0);
    };
    let record = last.verified()?;
    let is_today = day_of(record.header().time) >= day_of(now);
    Ok(if is_today {
        last.day_before + u64::from(record.header().statements)
    } else {
        0
    })
}

/// How many erasures a round may request: its fixed share of the daily limit or, if that is more, what
/// the platform has left unused of the hours that have passed. The rest of the day keeps its share.
fn room(limits: &Limits, used: u64, now: Time) -> u64 {
    const HOUR_MICROS: i64 = DAY_MICROS / 24;
    let hours = (now.micros().rem_euclid(DAY_MICROS) / HOUR_MICROS).unsigned_abs();
    let unused = (limits.activities_a_day().saturating_mul(hours) / 24).saturating_sub(used);
    let share = (limits.statements_a_day / ROUNDS_TO_A_DAYS_LIMIT).max(1);
    share
        .max(unused)
        .min(limits.statements_a_day.saturating_sub(used))
}

/// Stores the result of a part of a retention round.
pub(crate) fn advance_mark(mark: &RetentionMark, work: &mut Work<'_>) -> Result<()> {
    let key = feed_key(mark.feed);
    let (indexed, id) = mark.through;
    let stored = work.draft.row::<RetentionRow>(&key)?.unwrap_or_default();
    if stored.scanned() != mark.from || !on_line(&work.draft, mark.feed, indexed, id)? {
        return Ok(());
    }
    for key in &mark.removed {
        work.draft.remove(Column::Retention, key);
    }
    for key in &mark.added {
        work.draft.put_key(Column::Retention, key);
    }
    work.draft.put(
        key,
        &RetentionRow {
            indexed,
            charter: mark.charter,
            ..RetentionRow::default()
        },
    );
    Ok(())
}

/// Moves a feed's mark back: its records from `from` on are no longer on this node's branch.
pub(crate) fn rewind_mark(feed: FeedId, from: u64, work: &mut Work<'_>) -> Result<()> {
    let key = feed_key(feed);
    if let Some(row) = work.draft.row::<RetentionRow>(&key)? {
        let indexed = row.scanned().min(from.saturating_sub(1));
        work.draft.put(
            key,
            &RetentionRow {
                indexed,
                charter: row.charter,
                ..RetentionRow::default()
            },
        );
    }
    Ok(())
}
