//! Counts the groups that lack a hole's content, from confirmed ranges and from copies of its record.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use interlock_record::{FeedId, MemberId, RecordId, Time, VerifiedRecord};
use interlock_rules::charter::Charters;

use super::ContentSearch;
use crate::ledger::rows::{IndexRow, MissingContentRow, StoredRow as _};
use crate::ledger::{Column, Ledger, Result, hole_key, hole_of_key, index_key, row};
use crate::replica::replication::erasure::{Hole, Witnesses};
use crate::replica::step::heads::verified_at;
use crate::replica::step::work::Work;

/// Each group but this node's own, and the record of one feed up to which it has confirmed.
struct Confirmations<'a>(BTreeMap<&'a str, u64>);

impl Confirmations<'_> {
    fn witnesses(&self, sequence: u64, row: &MissingContentRow) -> Witnesses {
        let lacking = self.0.iter().filter(|(group, through)| {
            sequence <= **through || row.missed_by.iter().any(|it| it == **group)
        });
        Witnesses {
            lacking: lacking.count(),
            groups: self.0.len(),
        }
    }
}

impl ContentSearch {
    fn confirmations<'a>(&self, feed: FeedId, charters: &'a Charters) -> Confirmations<'a> {
        let charter = charters.newest();
        let mut groups: BTreeMap<_, _> = charter.groups().into_iter().map(|it| (it, 0)).collect();
        groups.retain(|group, _| Some(*group) != self.own.and_then(|own| charter.group_of(own)));
        for (member, scan) in &self.scans {
            let group = charter
                .group_of(*member)
                .and_then(|group| groups.get_mut(group));
            if let Some((known, through)) = group.zip(scan.confirmed_through.get(&feed)) {
                *known = (*through).max(*known);
            }
        }
        Confirmations(groups)
    }

    /// Closes the holes in these records whose content enough groups lack. Returns whether there were any.
    pub(super) fn close_confirmed(
        &self,
        feed: FeedId,
        sequences: &RangeInclusive<u64>,
        charters: &Charters,
        work: &mut Work<'_>,
    ) -> Result<bool> {
        let confirmations = self.confirmations(feed, charters);
        let from = index_key(feed, *sequences.start());
        let to = index_key(feed, sequences.end() + 1);

        let mut has_closed = false;
        let mut current = None;
        for (key, value) in work.draft.range(Column::Holes, &from, &to, usize::MAX)? {
            let Some((_, sequence, index)) = hole_of_key(&key) else {
                continue;
            };
            let witnesses = confirmations.witnesses(sequence, &MissingContentRow::decode(&value)?);
            if !witnesses.are_majority() {
                continue;
            }

            if current.is_none_or(|(of, _)| of != sequence) {
                current = id_and_time(feed, sequence, &work.draft)?.map(|it| (sequence, it));
            }
            let Some((_, record)) = current else { continue };
            let hole = Hole {
                feed,
                sequence,
                index,
                record,
            };
            has_closed |= hole.close_if_destroyed(witnesses, charters, work)?;
        }
        Ok(has_closed)
    }

    /// A member's copy of a record lacks the content of these holes too. Returns whether that has closed any.
    pub(crate) fn copy_lacks(
        &self,
        from: MemberId,
        (record, indexes): (&VerifiedRecord, &[u32]),
        charters: &Charters,
        work: &mut Work<'_>,
    ) -> Result<bool> {
        let header = record.header();
        let feed = header.feed;
        let sequence = header.sequence;
        let record = (record.id(), header.time);
        let confirmations = self.confirmations(feed, charters);
        let group = charters
            .newest()
            .group_of(from)
            .filter(|it| confirmations.0.contains_key(it));
        let Some(group) = group else { return Ok(false) };

        let mut has_closed = false;
        for &index in indexes {
            let hole = Hole {
                feed,
                sequence,
                index,
                record,
            };
            let key = hole_key(feed, sequence, index);
            let Some(mut row) = work.draft.row::<MissingContentRow>(&key)? else {
                continue;
            };

            let is_new = !row.missed_by.iter().any(|known| known == group);
            if is_new {
                row.missed_by.push(group.to_owned());
            }
            if hole.close_if_destroyed(confirmations.witnesses(sequence, &row), charters, work)? {
                has_closed = true;
            } else if is_new && hole.may_be_destroyed(charters, work)? {
                work.draft.put(key, &row);
            }
        }
        Ok(has_closed)
    }
}

fn id_and_time(
    feed: FeedId,
    sequence: u64,
    ledger: &dyn Ledger,
) -> Result<Option<(RecordId, Time)>> {
    let index = row::<IndexRow>(ledger, &index_key(feed, sequence))?;
    let known = index.and_then(|it| RecordId::from_slice(&it.id).zip(Time::from_micros(it.time?)));
    if known.is_some() {
        return Ok(known);
    }
    // The index row may lack the time.
    let record = verified_at(ledger, feed, sequence)?;
    Ok(record.map(|record| (record.id(), record.header().time)))
}
