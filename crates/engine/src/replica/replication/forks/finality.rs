//! Finality: the heads that members have named of each feed, and up to where the feed is final by
//! the rule of [`interlock_rules::finality`].

mod line_cache;

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{FeedId, MemberId, RecordId, SeenHead, Statement};
use interlock_rules::charter::Charters;
use interlock_rules::finality::{NamedHeights, last_counted, needed, witnesses};

use crate::ledger::rows::{SeenMark, SeenRow, StoredRow};
use crate::ledger::{Column, Draft, Ledger, LedgerError, Result, feed_key, feed_of_key, seen_key};
use crate::replica::replication::forks::{FeedBranches, Forks, RecordRef};
use crate::replica::step::heads::{Heads, on_line, verified_at};
use crate::replica::step::work::Work;

/// Of the heads of one feed that another feed has named, only the latest so many count.
pub const MAX_HEADS_NAMED: u64 = 16;

/// Up to where feeds are final.
#[derive(Debug, Default)]
pub(crate) struct Finality {
    /// The height up to which each feed's line is final.
    heights: BTreeMap<FeedId, u64>,
    /// The named heads of feeds without a fork or an end, so that one more head costs no reading. All of
    /// them are on this node's line.
    line_cache: BTreeMap<FeedId, NamedHeads>,
    /// Records that members have named before they arrived here.
    awaited: BTreeMap<FeedId, BTreeSet<u64>>,
    /// Whether a feed became final further up since erasures were last checked.
    height_rose: bool,
}

/// The height up to which each feed's line is final.
///
/// # Errors
/// [`LedgerError`].
pub fn final_heights(ledger: &dyn Ledger, charters: &Charters) -> Result<BTreeMap<FeedId, u64>> {
    let (heads, voids) = Heads::read(ledger)?;
    Ok(Forks::read(ledger, charters, &heads, voids)?
        .finality
        .heights)
}

/// The height up to which a feed's line is final.
fn final_height_of(charters: &Charters, branches: &FeedBranches) -> u64 {
    // A consortium with one group needs no confirmation by others.
    if charters.newest().groups().len() <= 1 {
        u64::MAX
    } else {
        branches.height
    }
}

/// The heads of a feed that groups other than its issuer's have named.
#[derive(Debug, Clone, Default)]
pub(crate) struct NamedHeads {
    /// The highest record on this node's line that each group has named.
    pub line: NamedHeights,
    /// The highest record on this node's line that each member has named.
    pub members: BTreeMap<MemberId, u64>,
    /// Heads that are on other branches or are missing here, and the groups that have named them.
    pub others: BTreeMap<RecordRef, BTreeSet<String>>,
    /// How many groups must name a head to make it final.
    pub needed: usize,
}

impl NamedHeads {
    /// The sequence numbers above `height` of heads that are not known to be on the line.
    fn after(&self, height: u64) -> BTreeSet<u64> {
        self.others
            .keys()
            .map(|(sequence, _)| *sequence)
            .filter(|at| *at > height)
            .collect()
    }
}

/// Reads the heads of a feed that groups other than its issuer's have named.
fn read_named_heads(
    ledger: &dyn Ledger,
    charters: &Charters,
    forks: &Forks,
    feed: FeedId,
) -> Result<NamedHeads> {
    let newest = charters.newest();
    let mut named = NamedHeads {
        needed: needed(newest, feed),
        ..NamedHeads::default()
    };
    let rows: BTreeMap<Vec<u8>, Vec<u8>> = ledger
        .prefix(Column::Seen, &feed_key(feed))?
        .into_iter()
        .collect();
    if rows.is_empty() {
        return Ok(named);
    }

    for (member, state) in witnesses(newest, feed) {
        let Some(seen) = rows.get(&seen_key(feed, member)) else {
            continue;
        };
        let seen = SeenRow::decode(seen)?;
        let counted = seen.heads.iter().filter(|mark| {
            forks.is_seen_counted(charters, mark.source_feed(member), mark.source_sequence)
        });
        for mark in counted {
            let Some(id) = RecordId::from_slice(&mark.id) else {
                continue;
            };
            if on_line(ledger, feed, mark.sequence, id)? {
                named.line.name(&state.group, mark.sequence);
                let height = named.members.entry(member).or_default();
                *height = mark.sequence.max(*height);
            } else {
                let groups = named.others.entry((mark.sequence, id)).or_default();
                groups.insert(state.group.clone());
            }
        }
    }
    Ok(named)
}

impl Forks {
    /// Computes up to where every feed is final.
    pub(super) fn read_finality(
        &mut self,
        ledger: &dyn Ledger,
        charters: &Charters,
        heads: &Heads,
    ) -> Result<()> {
        self.finality.height_rose = true;
        for (feed, head) in heads.all() {
            let named = read_named_heads(ledger, charters, self, *feed)?;
            self.finality
                .awaited
                .insert(*feed, named.after(head.sequence));
            let branches = FeedBranches::of(ledger, &self.links, *feed, named)?;
            self.finality
                .heights
                .insert(*feed, final_height_of(charters, &branches));
        }
        Ok(())
    }

    /// The height up to which a feed's line is final.
    pub(crate) fn final_height(&self, feed: FeedId) -> u64 {
        self.finality.heights.get(&feed).copied().unwrap_or(0)
    }

    /// Whether any feed became final further up since the last call.
    pub(crate) fn take_height_rose(&mut self) -> bool {
        std::mem::take(&mut self.finality.height_rose)
    }

    /// Whether a `Seen` statement at this place of a feed counts.
    pub(crate) fn is_seen_counted(
        &self,
        charters: &Charters,
        source: FeedId,
        sequence: u64,
    ) -> bool {
        sequence <= last_counted(charters, source, self.lowest_fork(source))
    }

    /// Recomputes up to where a feed is final.
    pub(crate) fn update_finality(
        &mut self,
        feed: FeedId,
        charters: &Charters,
        heads: &Heads,
        draft: &Draft<'_>,
    ) -> Result<FeedBranches> {
        let named = read_named_heads(draft, charters, self, feed)?;
        self.cache_line(charters, feed, &named);
        let head = heads.sequence(feed);
        let mut awaited = named.after(head);
        let last = charters.feed(feed).and_then(|feed| feed.last);
        awaited.extend(last.map(|last| last.sequence).filter(|last| *last > head));
        self.finality.awaited.insert(feed, awaited);
        let branches = FeedBranches::of(draft, &self.links, feed, named)?;
        let height = final_height_of(charters, &branches);
        if self.finality.heights.insert(feed, height).unwrap_or(0) < height {
            self.finality.height_rose = true;
        }
        Ok(branches)
    }

    /// Whether a member has named this record before it arrived here.
    pub(crate) fn was_awaited(&self, feed: FeedId, sequence: u64) -> bool {
        self.finality
            .awaited
            .get(&feed)
            .is_some_and(|awaited| awaited.contains(&sequence))
    }

    /// Re-reads all heads that a feed has named, after fewer of them count than before. Returns the
    /// feeds of which it has named any.
    pub(crate) fn reread_seen(
        &mut self,
        source: FeedId,
        charters: &Charters,
        heads: &Heads,
        work: &mut Work<'_>,
    ) -> Result<BTreeSet<FeedId>> {
        let mut named = BTreeSet::new();
        for (key, value) in work.draft.all(Column::Seen)? {
            let Some(feed) = feed_of_key(&key) else {
                continue;
            };
            if key != seen_key(feed, source.member) {
                continue;
            }
            let mut row = SeenRow::decode(&value)?;
            row.heads.retain(|mark| mark.source != source.number.0);
            work.draft.put(key, &row);
            // Heads that are read again below may have been dropped for ones that no longer count.
            self.finality.line_cache.remove(&feed);
            named.insert(feed);
        }

        let end = last_counted(charters, source, self.lowest_fork(source));
        let last = heads.sequence(source);
        for sequence in 1..=last.min(end) {
            let Some(record) = verified_at(&work.draft, source, sequence)? else {
                break;
            };
            let rules = charters.rules_at(record.header().time);
            for (_, _, decoded) in record.statements(rules) {
                let Ok(Statement::Seen(seen)) = decoded else {
                    continue;
                };
                for head in seen.heads {
                    if head.feed.member != source.member {
                        self.note_seen(&head, source, sequence, (heads, work))?;
                        named.insert(head.feed);
                    }
                }
            }
        }
        Ok(named)
    }

    /// Stores a head that a feed has named. The latest [`MAX_HEADS_NAMED`] count, on whatever
    /// branch they are, so that all nodes count the same ones. A head on the line replaces lower
    /// ones on the line.
    pub(crate) fn note_seen(
        &self,
        head: &SeenHead,
        source: FeedId,
        source_sequence: u64,
        (heads, work): (&Heads, &mut Work<'_>),
    ) -> Result<SeenOrder> {
        let key = seen_key(head.feed, source.member);
        let row = work.draft.row::<SeenRow>(&key)?.unwrap_or_default();
        let own = |mark: &&SeenMark| mark.source == source.number.0;
        let known = |mark: &SeenMark| {
            mark.source_sequence == source_sequence && mark.id == head.id.0 && own(&mark)
        };
        if row.heads.iter().any(known) {
            return Ok(SeenOrder::InOrder);
        }

        let late = row
            .heads
            .iter()
            .filter(own)
            .any(|mark| mark.source_sequence > source_sequence);
        let number = row
            .heads
            .iter()
            .filter(own)
            .map(|mark| mark.number)
            .max()
            .unwrap_or(0)
            + 1;
        let named_on_line = is_on_line(head, heads, work)?;
        let all_on_line = !late && self.is_line_cached(head.feed, source.member);

        let mut kept = Vec::with_capacity(row.heads.len() + 1);
        for old in row.heads {
            // Heads named in the member's other feeds stay: one of these feeds may turn out to be
            // forked.
            if !own(&&old) {
                kept.push(old);
                continue;
            }
            let is_superseded = named_on_line
                && old.sequence <= head.sequence
                && (all_on_line || {
                    let id = RecordId::from_slice(&old.id);
                    let id = id.ok_or_else(|| {
                        LedgerError::corrupt(Column::Seen, "a record id of the wrong length")
                    })?;
                    on_line(&work.draft, head.feed, old.sequence, id)?
                });
            if !is_superseded && old.number + MAX_HEADS_NAMED > number {
                kept.push(old);
            }
        }

        kept.push(SeenMark {
            sequence: head.sequence,
            id: head.id.to_vec(),
            source: source.number.0,
            source_sequence,
            number,
        });
        work.draft.put(key, &SeenRow { heads: kept });
        Ok(match (late, named_on_line) {
            (true, _) => SeenOrder::Late,
            (false, true) => SeenOrder::OnLine,
            (false, false) => SeenOrder::InOrder,
        })
    }
}

/// Whether a named head is on this node's line. Nearly always it is the feed's last record.
fn is_on_line(head: &SeenHead, heads: &Heads, work: &Work<'_>) -> Result<bool> {
    let SeenHead { feed, sequence, id } = *head;
    match heads.get(feed) {
        Some(last) if last.sequence == sequence => Ok(last.id == Some(id)),
        Some(last) if last.sequence > sequence => on_line(&work.draft, feed, sequence, id),
        _ => Ok(false),
    }
}

/// How a newly named head relates to those that the same feed has named before.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SeenOrder {
    /// It is the latest, and on this node's line.
    OnLine,
    /// It is the latest on another branch, or it was known.
    InOrder,
    /// A later one was read before it.
    Late,
}
