//! Selecting the `Seen` statements of a bundle: as few as prove that more than half of the other
//! groups have named each record concerned, or a later one of its feed.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{FeedId, MemberId, RecordId, Statement, VerifiedRecord};
use interlock_rules::finality::{last_counted, needed, witnesses};

use super::OptionalContent;
use super::moment::Snapshot;
use crate::ledger::rows::{IndexRow, SeenRow};
use crate::ledger::{Ledger, Result, index_key, row, seen_key};
use crate::replica::{ForkPoints, SEEN_EVERY, default_seen_every, on_line, verified_at};

/// The bytes that one `Seen` statement needs besides itself: signature, the header that it names,
/// paths.
pub(super) const SEEN_OVERHEAD_BYTES: usize = 1_100;

/// A `Seen` statement to include, and the heads that it names of the feeds concerned.
#[derive(Debug)]
pub(super) struct SelectedSeen {
    pub source: FeedId,
    pub sequence: u64,
    pub index: u32,
    pub names: Vec<(FeedId, u64)>,
    group: String,
    bytes: usize,
}

/// Selects them. `concerned` has the lowest and highest record of each feed concerned.
pub(super) fn select_seen(
    room: &OptionalContent,
    ledger: &dyn Ledger,
    snapshot: &Snapshot,
    concerned: &BTreeMap<FeedId, (u64, u64)>,
) -> Result<Vec<SelectedSeen>> {
    let newest = snapshot.charters.newest();
    let mut left = candidates(room, ledger, snapshot, concerned)?;
    let mut missing: BTreeMap<FeedId, usize> = concerned
        .keys()
        .map(|feed| (*feed, needed(newest, *feed)))
        .collect();
    let mut named: BTreeSet<(FeedId, String)> = BTreeSet::new();
    let mut selected = Vec::new();
    let mut bytes = 0;

    loop {
        // A group counts for a feed if it has named the highest record concerned.
        let gain = |seen: &SelectedSeen| -> usize {
            let new = seen.names.iter().filter(|(feed, sequence)| {
                missing[feed] > 0
                    && *sequence >= concerned[feed].1
                    && !named.contains(&(*feed, seen.group.clone()))
            });
            new.map(|(feed, _)| {
                if snapshot.forks.contains_key(feed) {
                    1_000
                } else {
                    1
                }
            })
            .sum()
        };

        let best =
            (0..left.len()).max_by_key(|index| (gain(&left[*index]), std::cmp::Reverse(*index)));
        let Some(best) = best.filter(|best| gain(&left[*best]) > 0) else {
            break;
        };

        // A statement that helps to settle a fork is included whatever its size.
        let settles_a_fork = gain(&left[best]) >= 1_000;
        let seen = left.remove(best);
        if !settles_a_fork && bytes + seen.bytes > room.seen_bytes {
            continue;
        }
        if !settles_a_fork {
            bytes += seen.bytes;
        }

        for (feed, sequence) in &seen.names {
            if *sequence >= concerned[feed].1 && named.insert((*feed, seen.group.clone())) {
                let missing = missing.entry(*feed).or_default();
                *missing = missing.saturating_sub(1);
            }
        }
        selected.push(seen);
    }

    let seen_of_other_branches = seen_of_other_branches(ledger, snapshot, concerned, &selected)?;
    selected.extend(seen_of_other_branches);
    Ok(selected)
}

/// A final branch is void only if another branch is final too. To prove that, adds one `Seen`
/// statement of each group that has named a head of another branch, as many as are needed.
fn seen_of_other_branches(
    ledger: &dyn Ledger,
    snapshot: &Snapshot,
    concerned: &BTreeMap<FeedId, (u64, u64)>,
    selected: &[SelectedSeen],
) -> Result<Vec<SelectedSeen>> {
    let newest = snapshot.charters.newest();
    let mut seen_of_other_branches = Vec::new();
    for (feed, from) in snapshot
        .voids
        .iter()
        .filter(|(feed, _)| concerned.contains_key(feed))
    {
        let of_line = |seen: &&SelectedSeen| {
            seen.names
                .iter()
                .any(|(named, sequence)| named == feed && sequence >= from)
        };
        let line: BTreeSet<&str> = selected
            .iter()
            .filter(of_line)
            .map(|seen| seen.group.as_str())
            .collect();
        if line.len() < needed(newest, *feed) {
            continue;
        }

        let mut groups: BTreeSet<&str> = BTreeSet::new();
        for (member, state) in witnesses(newest, *feed) {
            if groups.len() >= needed(newest, *feed) || groups.contains(&*state.group) {
                continue;
            }
            if let Some(seen_of_other_branch) =
                seen_of_other_branch(ledger, snapshot, (*feed, *from), member, &state.group)?
            {
                groups.insert(&state.group);
                seen_of_other_branches.push(seen_of_other_branch);
            }
        }
    }
    Ok(seen_of_other_branches)
}

/// Finds a member's `Seen` statement that names a head of another branch, at or above `from`.
fn seen_of_other_branch(
    ledger: &dyn Ledger,
    snapshot: &Snapshot,
    (feed, from): (FeedId, u64),
    member: MemberId,
    group: &str,
) -> Result<Option<SelectedSeen>> {
    let Some(seen) = row::<SeenRow>(ledger, &seen_key(feed, member))? else {
        return Ok(None);
    };
    for mark in seen.heads.iter().filter(|mark| mark.sequence >= from) {
        let source = mark.source_feed(member);
        let Some(id) = RecordId::from_slice(&mark.id) else {
            continue;
        };
        let sequence = mark.source_sequence;
        let had = snapshot.had(source, sequence) && is_seen_counted(snapshot, source, sequence);
        if !had || on_line(ledger, feed, mark.sequence, id)? {
            continue;
        }

        let Some(record) = verified_at(ledger, source, sequence)? else {
            continue;
        };
        let rules = snapshot.charters.rules_at(record.header().time);
        let names_it = |statement: &Statement| match statement {
            Statement::Seen(seen) => seen
                .heads
                .iter()
                .any(|head| head.feed == feed && head.id == id),
            _ => false,
        };
        let mut statements = record.statements(rules);
        let Some((index, ..)) =
            statements.find(|(_, _, decoded)| decoded.as_ref().is_ok_and(names_it))
        else {
            continue;
        };

        // Include this node's record with the same sequence number, to show that the two differ.
        let place = snapshot
            .had(feed, mark.sequence)
            .then_some((feed, mark.sequence));
        let names = place.into_iter().collect();
        return Ok(Some(SelectedSeen {
            source,
            sequence,
            index,
            names,
            group: group.to_owned(),
            bytes: 0,
        }));
    }
    Ok(None)
}

/// All `Seen` statements that may be included, by member.
fn candidates(
    room: &OptionalContent,
    ledger: &dyn Ledger,
    snapshot: &Snapshot,
    concerned: &BTreeMap<FeedId, (u64, u64)>,
) -> Result<Vec<SelectedSeen>> {
    let mut found = Vec::new();
    let newest = snapshot.charters.newest();
    for (member, state) in newest.active() {
        let mut places: BTreeSet<(FeedId, u64)> = BTreeSet::new();
        let mut came_later = false;
        for feed in concerned.keys().filter(|feed| feed.member != member) {
            let Some(seen) = row::<SeenRow>(ledger, &seen_key(*feed, member))? else {
                continue;
            };
            for mark in seen.heads {
                let source = mark.source_feed(member);
                if snapshot.had(source, mark.source_sequence) {
                    places.insert((source, mark.source_sequence));
                } else {
                    came_later = true;
                }
            }
        }
        if came_later {
            places.extend(recent_records(room, ledger, snapshot, member)?);
        }

        // Of a member's statements that count for the same feeds, only the first is needed.
        let mut covered: BTreeSet<Vec<FeedId>> = BTreeSet::new();
        for (source, sequence) in places {
            if !is_seen_counted(snapshot, source, sequence) {
                continue;
            }
            let Some(record) = verified_at(ledger, source, sequence)? else {
                continue;
            };
            let group = &state.group;

            for (index, names, bytes) in seen_in(ledger, snapshot, &record, concerned, group)? {
                let counted = names
                    .iter()
                    .filter(|(feed, head)| *head >= concerned[feed].1);
                if !covered.insert(counted.map(|(feed, _)| *feed).collect()) {
                    continue;
                }
                found.push(SelectedSeen {
                    source,
                    sequence,
                    index,
                    names,
                    group: group.clone(),
                    bytes,
                });
            }
        }
    }
    Ok(found)
}

/// The last records of a member's feeds at that moment, where its latest `Seen` statements of that
/// time are. In a large consortium, the search of a busy feed goes back two intervals.
fn recent_records(
    room: &OptionalContent,
    ledger: &dyn Ledger,
    snapshot: &Snapshot,
    member: MemberId,
) -> Result<Vec<(FeedId, u64)>> {
    let every = default_seen_every(snapshot.charters.newest().active().count());
    let minutes = (every.micros() / SEEN_EVERY.micros()).unsigned_abs();
    let earliest_micros = snapshot.moment.at - 2 * every.micros();

    let mut records = Vec::new();
    for (&feed, &(head, _)) in snapshot
        .heads
        .iter()
        .filter(|(feed, _)| feed.member == member)
    {
        for depth in 0..head.min(room.seen_lookback * minutes) {
            let sequence = head - depth;
            if depth >= room.seen_lookback {
                let index = row::<IndexRow>(ledger, &index_key(feed, sequence))?;
                let time = index.and_then(|index| index.time);
                if time.is_none_or(|time| time < earliest_micros) {
                    break;
                }
            }
            records.push((feed, sequence));
        }
    }
    Ok(records)
}

/// Whether the `Seen` statements of a record count towards finality.
fn is_seen_counted(snapshot: &Snapshot, source: FeedId, sequence: u64) -> bool {
    let fork = snapshot.forks.get(&source).and_then(ForkPoints::lowest);
    sequence <= last_counted(&snapshot.charters, source, fork)
}

type SeenIn = (u32, Vec<(FeedId, u64)>, usize);

fn seen_in(
    ledger: &dyn Ledger,
    snapshot: &Snapshot,
    record: &VerifiedRecord,
    concerned: &BTreeMap<FeedId, (u64, u64)>,
    group: &str,
) -> Result<Vec<SeenIn>> {
    let mut found = Vec::new();
    let rules = snapshot.charters.rules_at(record.header().time);
    for (index, _, decoded) in record.statements(rules) {
        let Ok(Statement::Seen(seen)) = decoded else {
            continue;
        };

        let mut names = Vec::new();
        for head in seen.heads {
            let named = concerned
                .get(&head.feed)
                .filter(|(low, _)| head.sequence >= *low);
            let own = snapshot.charters.newest().group_of(head.feed.member) == Some(group);
            if named.is_none() || own || !snapshot.had(head.feed, head.sequence) {
                continue;
            }
            if on_line(ledger, head.feed, head.sequence, head.id)? {
                names.push((head.feed, head.sequence));
            }
        }

        if !names.is_empty() {
            let statement = record.signed().body[index as usize]
                .statement()
                .unwrap_or_default();
            let bytes = record.signed().header.len() + statement.len() + SEEN_OVERHEAD_BYTES;
            found.push((index, names, bytes));
        }
    }
    Ok(found)
}
