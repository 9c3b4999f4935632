//! Checking what a bundle claims about the status of its records: held by the breaker or not,
//! within the daily limits, on a final branch, seen by other groups.

use std::collections::BTreeMap;

use interlock_record::{FeedId, MAX_STATEMENTS, Position, Span};
use interlock_rules::breaker::{self, Window};
use interlock_rules::charter::{Charters, day_of};
use interlock_rules::finality::{NamedHeights, last_counted, needed, other_groups};

use super::check::{Heads, SeenAt};
use super::evaluate::BundleRow;
use super::feeds::FeedRecords;
use super::verdict::{Countersigned, VerifyError};
use crate::replica::ForkPoints;

/// The most statements that this many records can have.
fn at_most(records: u64) -> u64 {
    records.saturating_mul(MAX_STATEMENTS as u64)
}

/// The headers before the record `sequence`, the latest first, until one is missing.
fn run<'a>(
    line: &'a FeedRecords<'_>,
    sequence: u64,
) -> impl Iterator<Item = &'a interlock_record::Header> {
    (1..sequence)
        .rev()
        .map_while(|below| Some(&line.records.get(&below)?.header))
}

/// Checks whether the breaker held a record, and how many statements preceded it that day, as far
/// as the bundle has the headers for it. The rest is added to `on_its_word`.
pub(super) fn check_hold_and_day(
    line: &FeedRecords<'_>,
    sequence: u64,
    charters: &Charters,
    on_its_word: &mut Vec<String>,
) -> Result<(), VerifyError> {
    let placement = &line.records[&sequence];
    let header = &placement.header;
    let record = placement.record;
    let place = format!("{} #{sequence}", line.feed);

    let mut window = Window::new();
    let mut day = 0;
    let mut window_whole = sequence == 1;
    let mut day_whole = sequence == 1;
    let quota = charters.quota_at(line.feed, header.time);
    let reach = quota.map(|(quota, allowance)| breaker::reach(&quota, allowance.as_ref()));
    let start = reach.map(|reach| header.time.minus(reach));
    for earlier in run(line, sequence) {
        let first = earlier.sequence == 1;
        let outside = start.is_none_or(|start| earlier.time <= start);
        if !outside && !window_whole {
            window.push_front((earlier.time, u64::from(earlier.flags)));
        }
        window_whole |= outside || first;
        let same_day = day_of(earlier.time) == day_of(header.time);
        if same_day && !day_whole {
            day += u64::from(earlier.statements);
        }
        day_whole |= !same_day || first;
    }

    let held = match quota {
        None => Some(false),
        Some((quota, _)) if at_most(sequence) <= quota.flags => Some(false),
        Some(quota) => window_whole.then(|| {
            let flags = u64::from(header.flags);
            breaker::holds(quota, Span::ZERO, &mut window, header.time, flags)
        }),
    };
    match held {
        Some(held) if held != record.held => {
            return Err(VerifyError::at(
                place,
                "the bundle misstates whether the breaker held it",
            ));
        }
        Some(_) => {}
        None => on_its_word.push(format!(
            "{place}: {} by the breaker",
            if record.held { "held" } else { "not held" }
        )),
    }

    let most = charters.limits_at(header.time).statements_a_day;
    if record.day_before > at_most(sequence - 1) || (day_whole && record.day_before != day) {
        return Err(VerifyError::at(
            place,
            "the count of earlier statements on its day is wrong",
        ));
    }
    if !day_whole && at_most(sequence) > most {
        on_its_word.push(format!(
            "{place}: {} statements of its feed before it that day, of {most} that count",
            record.day_before
        ));
    }
    Ok(())
}

/// Which records are final, by the `Seen` statements and proofs of forks in the bundle.
pub(super) struct FinalityCheck<'a> {
    charters: &'a Charters,
    lines: &'a BTreeMap<FeedId, FeedRecords<'a>>,
    forks: &'a BTreeMap<FeedId, ForkPoints>,
    /// The highest record of each feed in the bundle that each group has named.
    named: BTreeMap<FeedId, NamedHeights>,
    /// The highest head that each group has named on another branch of the feed.
    against: BTreeMap<FeedId, NamedHeights>,
}

impl<'a> FinalityCheck<'a> {
    pub(super) fn new(
        charters: &'a Charters,
        lines: &'a BTreeMap<FeedId, FeedRecords<'a>>,
        forks: &'a BTreeMap<FeedId, ForkPoints>,
        heads: &Heads,
        seen: Vec<SeenAt>,
    ) -> Self {
        let mut check = Self {
            charters,
            lines,
            forks,
            named: BTreeMap::new(),
            against: BTreeMap::new(),
        };

        for SeenAt {
            source,
            sequence,
            seen,
        } in seen
        {
            if !check.counts(source, sequence) {
                continue;
            }
            let Some(group) = charters.newest().group_of(source.member) else {
                continue;
            };

            for head in seen.heads {
                if charters.newest().group_of(head.feed.member) == Some(group) {
                    continue;
                }
                let Some(line) = lines.get(&head.feed) else {
                    continue;
                };

                let beyond = heads
                    .get(&head.feed)
                    .is_none_or(|(last, _)| head.sequence > *last);
                let heights = match line.records.get(&head.sequence) {
                    Some(record) if record.id == head.id && record.linked => &mut check.named,
                    Some(record) if record.id != head.id => &mut check.against,
                    // In a feed that is not void, it may simply not have arrived yet.
                    None if beyond && line.void_from.is_some() => &mut check.against,
                    _ => continue,
                };
                heights
                    .entry(head.feed)
                    .or_default()
                    .name(group, head.sequence);
            }
        }
        check
    }

    /// Whether a record's `Seen` statements count: its member is active, and the record precedes
    /// the feed's forks and its end.
    fn counts(&self, source: FeedId, sequence: u64) -> bool {
        let takes_part = self
            .charters
            .newest()
            .active()
            .any(|(id, _)| id == source.member);
        let fork = self.forks.get(&source).and_then(ForkPoints::lowest);
        takes_part && sequence <= last_counted(self.charters, source, fork)
    }

    /// How many groups have named this record or a later one.
    fn groups_at(&self, feed: FeedId, sequence: u64) -> usize {
        self.named
            .get(&feed)
            .map_or(0, |named| named.groups_at(sequence))
    }

    /// Whether this many groups make a head of the feed final.
    fn are_enough(&self, feed: FeedId, groups: usize) -> bool {
        groups >= needed(self.charters.newest(), feed)
    }

    /// How many groups have seen a record, if its place in its feed is proven.
    pub(super) fn seen_by(&self, position: &Position) -> Countersigned {
        let feed = position.feed_id();
        let line = self.lines.get(&feed);
        let record = line.and_then(|line| line.records.get(&position.sequence));
        let linked = record.is_some_and(|record| record.linked);
        let groups = if linked {
            self.groups_at(feed, position.sequence)
        } else {
            0
        };
        Countersigned {
            groups: groups as u64,
            of: other_groups(self.charters.newest(), feed) as u64,
        }
    }

    /// Checks the forks, ends and void parts of the feeds that have statements in the bundle.
    pub(super) fn check(
        &self,
        rows: &[BundleRow],
        on_its_word: &mut Vec<String>,
    ) -> Result<(), VerifyError> {
        let mut tops: BTreeMap<FeedId, u64> = BTreeMap::new();
        for row in rows {
            let top = tops.entry(row.feed).or_default();
            *top = row.sequence.max(*top);
        }
        for line in self.lines.values() {
            let top = tops.get(&line.feed).copied();
            self.check_line(line, top, rows, on_its_word)?;
        }
        for row in rows.iter().filter(|row| row.is_dispute) {
            let most = self
                .charters
                .limits_at(row.stored.position.time)
                .disputes_a_day;
            if at_most(row.sequence) > most {
                on_its_word.push(format!(
                    "{} #{}: {} disputes of its member before it that day, of {most} that count",
                    row.feed, row.sequence, row.disputes_before
                ));
            }
        }
        Ok(())
    }

    fn check_line(
        &self,
        line: &FeedRecords<'_>,
        top: Option<u64>,
        rows: &[BundleRow],
        on_its_word: &mut Vec<String>,
    ) -> Result<(), VerifyError> {
        let feed = line.feed;
        let ended = self.charters.feed(feed).and_then(|named| named.last);
        let none = ForkPoints::default();
        let places = self.forks.get(&feed).unwrap_or(&none);

        if let Some(from) = line.void_from {
            if ended.is_none() && places.lowest_above(from - 1) != Some(from) {
                return Err(VerifyError::at(
                    feed,
                    "it is marked void without proof of a fork",
                ));
            }
            if ended.is_none() && self.is_final(feed, from) {
                return Err(VerifyError::at(feed, "a final record is marked void"));
            }
            let both = ended.is_none() && self.are_enough(feed, self.groups_at(feed, from));
            on_its_word.push(if both {
                format!(
                    "{feed}: void from #{from} on, both branches being final: where the heads that \
                     others have named leave this one"
                )
            } else {
                format!("{feed}: void from #{from} on, neither branch being final")
            });
        }
        let Some(top) = top else { return Ok(()) };

        if let Some(last) = ended {
            let counts = rows
                .iter()
                .any(|row| row.feed == feed && row.sequence <= last.sequence);
            let at_end = line
                .records
                .get(&last.sequence)
                .filter(|record| record.linked);
            match at_end {
                Some(record) if line.void_from.is_none() && Some(record.id) != last.id => {
                    return Err(VerifyError::at(
                        feed,
                        "the charter names a different last record",
                    ));
                }
                None if line.void_from.is_none() && counts => on_its_word.push(format!(
                    "{feed}: its records here lead to #{}, the last that counts",
                    last.sequence
                )),
                _ => {}
            }
            return Ok(());
        }

        let counted = top.min(line.void_from.map_or(u64::MAX, |from| from - 1));
        for place in places.up_to(counted) {
            if !self.is_final(feed, place) {
                let place = format!("{feed} #{place}");
                return Err(VerifyError::at(
                    place,
                    "the feed forked there, and it is not shown that this branch is final",
                ));
            }

            let of_line = |row: &&BundleRow| row.feed == feed && row.sequence >= place;
            let are_all_linked = rows
                .iter()
                .filter(of_line)
                .all(|row| line.records[&row.sequence].linked);
            if !are_all_linked {
                return Err(VerifyError::at(
                    feed,
                    "it forked, and a record's branch is not shown",
                ));
            }
        }
        Ok(())
    }

    /// Whether more than half of the other groups have named this record or a later one, and fewer
    /// a head of another branch.
    fn is_final(&self, feed: FeedId, place: u64) -> bool {
        let against = self
            .against
            .get(&feed)
            .map_or(0, |against| against.groups_at(place));
        self.are_enough(feed, self.groups_at(feed, place)) && !self.are_enough(feed, against)
    }
}
