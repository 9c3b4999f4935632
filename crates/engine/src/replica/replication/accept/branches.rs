//! Switching a forked feed to another branch. Records of a branch that may become final are kept
//! until the branch is complete; then it replaces the one that this node followed.

use interlock_record::{FeedId, Seen, VerifiedRecord};

use crate::ledger::rows::{BranchRow, HeadRow, IndexRow, LogRow};
use crate::ledger::{Column, Result, branch_key, feed_key, index_key, number_key};
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::accept::records::fork_proof;
use crate::replica::replication::erasure::rewind_mark;
use crate::replica::replication::forks::{
    FeedBranches, Lineage, RecordRef, SeenOrder, branch_record, head_at,
};
use crate::replica::replication::revisit::revisit_feed;
use crate::replica::step::heads::{record_at, verified_at};
use crate::replica::step::journal::JournalEvent;
use crate::replica::step::work::Work;

/// The most records of other branches that are kept of one feed. Records that are known to lead to
/// a wanted head do not count.
pub const MAX_BRANCH_RECORDS: usize = 65_536;

impl Feeds {
    /// Recomputes the finality of every feed, after a charter change: other members may count, or a
    /// feed may have ended.
    pub(crate) fn update_all_finality(&mut self, work: &mut Work<'_>) -> Result<()> {
        self.forks.clear_line_cache();
        let heads: Vec<(FeedId, u64)> = self
            .heads
            .all()
            .iter()
            .map(|(feed, head)| (*feed, head.sequence))
            .collect();
        for (feed, head) in &heads {
            let last = self.charters.feed(*feed).and_then(|feed| feed.last);
            if last.is_some_and(|last| last.sequence < *head) {
                // Its `Seen` statements after its last counted record no longer count.
                self.reread_seen(*feed, work)?;
            }
        }
        heads
            .into_iter()
            .try_for_each(|(feed, _)| self.update_finality(feed, work))
    }

    /// Resolves the forks that had to wait.
    pub(crate) fn resolve_postponed(&mut self, work: &mut Work<'_>) -> Result<()> {
        let unresolved = std::mem::take(&mut self.forks.unresolved);
        unresolved
            .into_iter()
            .try_for_each(|feed| self.update_finality(feed, work))
    }

    /// Recomputes up to where a feed is final, and resolves its fork.
    pub(crate) fn update_finality(&mut self, feed: FeedId, work: &mut Work<'_>) -> Result<()> {
        let branches =
            self.forks
                .update_finality(feed, &self.charters, &self.heads, &work.draft)?;
        if self.forks.may_resolve(feed) {
            self.resolve_fork(feed, branches, work)
        } else {
            Ok(())
        }
    }

    /// Decides from where on a feed is void, and switches to another branch where that one is
    /// final.
    fn resolve_fork(
        &mut self,
        feed: FeedId,
        branches: FeedBranches,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let head = self.heads.sequence(feed);
        // The two records where a branch starts prove the exact place of the fork.
        if let Some(place) = self.forks.unproven_branch(feed, head, &branches)
            && self.prove_branch_start(feed, place, work)?
        {
            // Storing the proof resolved the fork.
            return Ok(());
        }

        let mut outcome =
            self.forks
                .resolve(feed, branches, (&self.charters, head), &work.draft)?;
        outcome
            .missing
            .extend(self.forks.missing_before_awaited(feed, &work.draft)?);
        if !outcome.missing.is_empty() {
            self.gossip.request_pull_check();
        }
        self.forks.wanted.set(feed, outcome.missing);

        if let Some(head) = outcome.switch_to
            && self.switch_branch(feed, head, work)?
        {
            // The finality of the new branch must be computed from the start.
            return self.update_finality(feed, work);
        }
        self.set_void_from(feed, outcome.void_from, work)
    }

    /// Sets which record of this node's own feed is awaited.
    pub(crate) fn set_awaited(
        &mut self,
        record: Option<RecordRef>,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let awaited = record.map(|record| (self.own, record));
        if std::mem::replace(&mut self.forks.awaited, awaited) != awaited
            && self.forks.is_forked(self.own)
        {
            self.update_finality(self.own, work)?;
        }
        Ok(())
    }

    /// Re-reads all `Seen` statements of a feed, after fewer of them count than before.
    fn reread_seen(&mut self, source: FeedId, work: &mut Work<'_>) -> Result<()> {
        let named = self
            .forks
            .reread_seen(source, &self.charters, &self.heads, work)?;
        named
            .into_iter()
            .try_for_each(|feed| self.update_finality(feed, work))
    }

    /// Applies a `Seen` statement: a member names heads that it has.
    pub(super) fn apply_seen(
        &mut self,
        seen: &Seen,
        source: FeedId,
        source_sequence: u64,
        work: &mut Work<'_>,
    ) -> Result<()> {
        if !self
            .forks
            .is_seen_counted(&self.charters, source, source_sequence)
        {
            return Ok(());
        }

        let mut late = false;
        for head in &seen.heads {
            if self.charters.feed(head.feed).is_none() || head.feed.member == source.member {
                continue;
            }
            let noted = self
                .forks
                .note_seen(head, source, source_sequence, (&self.heads, work))?;
            late |= noted == SeenOrder::Late;
            let cache_updated = noted == SeenOrder::OnLine
                && self
                    .forks
                    .advance_cached_line(&self.charters, head, source.member);
            if !cache_updated {
                self.update_finality(head.feed, work)?;
            }
        }

        // The statement arrived late, as missing content: which heads are the feed's latest depends
        // on the order, so read them all again.
        if late {
            self.reread_seen(source, work)
        } else {
            Ok(())
        }
    }

    /// Sets from where on this node's branch of a feed is void, and re-evaluates the subjects
    /// concerned.
    fn set_void_from(
        &mut self,
        feed: FeedId,
        from: Option<u64>,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let Some(changed) = self.forks.set_void(feed, from) else {
            return Ok(());
        };
        self.put_head(feed, work);
        work.events.push(JournalEvent::Void {
            feed,
            from: from.unwrap_or(0),
        });
        revisit_feed(feed, changed, &self.charters, &self.heads, work)
    }

    /// Writes a feed's head, and from where on it is void.
    pub(crate) fn put_head(&self, feed: FeedId, work: &mut Work<'_>) {
        if let Some(head) = self.heads.get(feed) {
            let row = HeadRow {
                head: head.to_bytes(),
                void_from: self.forks.void_from(feed),
            };
            work.draft.put(feed_key(feed), &row);
        }
    }

    /// A proof of equivocation was stored; `lowest` was the feed's lowest fork before.
    pub(crate) fn fork_proven(
        &mut self,
        feed: FeedId,
        lowest: Option<u64>,
        work: &mut Work<'_>,
    ) -> Result<()> {
        if self.forks.lowest_fork(feed) != lowest {
            // The feed's own `Seen` statements count only from before its lowest fork.
            self.reread_seen(feed, work)?;
        }
        self.update_finality(feed, work)
    }

    /// Stores a record of another branch, while some are wanted of its feed.
    pub(crate) fn store_branch_record(
        &mut self,
        record: &VerifiedRecord,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let header = record.header();
        let feed = header.feed;
        let place = (header.sequence, record.id());
        let links = &self.forks.links;
        if !self.forks.wanted.wants_any(feed) || links.parent(feed, place).is_some() {
            return Ok(());
        }

        // A member that forked its feed can sign any number of such records, but it cannot make
        // other members name them.
        let is_wanted = self.forks.wanted.wants(feed, place);
        if !is_wanted && links.count(feed) >= MAX_BRANCH_RECORDS {
            return Ok(());
        }

        self.forks.links.insert(place, header, feed);
        work.counters.arrivals += 1;
        let arrival = work.counters.arrivals;
        let row = LogRow {
            record: record.signed().encode(),
            received_at: work.now.micros(),
            ..LogRow::default()
        };
        work.draft.put(number_key(arrival), &row);
        work.draft
            .put(branch_key(feed, place.0, place.1), &BranchRow { arrival });

        // Any other record only leads to one that has not arrived yet.
        if is_wanted {
            self.update_finality(feed, work)
        } else {
            Ok(())
        }
    }

    /// Removes a record from the other branches, because it moves onto this node's branch and into
    /// the log again. Returns its old arrival number if journal entries refer to it, else 0.
    pub(crate) fn remove_branch_record(
        &mut self,
        feed: FeedId,
        place: RecordRef,
        work: &mut Work<'_>,
    ) -> Result<u64> {
        if !self.forks.links.remove(feed, place) {
            return Ok(0);
        }
        let key = branch_key(feed, place.0, place.1);
        let arrival = work
            .draft
            .row::<BranchRow>(&key)?
            .map_or(0, |row| row.arrival);
        work.draft.remove(Column::Branches, key);
        let log = work.draft.row::<LogRow>(&number_key(arrival))?;
        if log.is_some_and(|log| log.journaled > 0) {
            return Ok(arrival);
        }
        work.draft.remove(Column::Log, number_key(arrival));
        Ok(0)
    }

    /// Stores the proof that a branch starts with this record; returns whether the proof was new.
    pub(crate) fn prove_branch_start(
        &mut self,
        feed: FeedId,
        (sequence, id): RecordRef,
        work: &mut Work<'_>,
    ) -> Result<bool> {
        let line = record_at(&work.draft, feed, sequence)?;
        let branch = branch_record(&work.draft, feed, sequence, id)?;
        let (Some(line), Some(branch)) = (line, branch) else {
            return Ok(false);
        };
        let proof = fork_proof(line.verified()?.signed(), branch.verified()?.signed());
        self.note_fork(feed, sequence, &proof, work)
    }

    /// Switches to the branch that ends in `head`, all records of which are here. Returns whether
    /// it did: the records may form no valid chain, or one of them may have to wait for its time.
    pub(crate) fn switch_branch(
        &mut self,
        feed: FeedId,
        head: RecordRef,
        work: &mut Work<'_>,
    ) -> Result<bool> {
        let Lineage::Known(steps) = self.forks.links.lineage(&work.draft, feed, head)? else {
            return Ok(false);
        };
        let Some((branch_start, _)) = steps.last().copied() else {
            return Ok(false);
        };

        // The whole chain is checked first, so that a failure leaves the current branch intact.
        let base = head_at(&work.draft, feed, branch_start - 1)?;
        let mut records = Vec::with_capacity(steps.len());
        let mut head = base.clone();
        for (sequence, id) in steps.iter().rev() {
            let Some(row) = branch_record(&work.draft, feed, *sequence, *id)? else {
                return Ok(false);
            };
            let record = row.verified()?;
            let Ok(next) = head.next(&record) else {
                return Ok(false);
            };
            if self.must_defer(&record, work.now) {
                self.forks.unresolved.insert(feed);
                return Ok(false);
            }
            head = next;
            records.push(record);
        }

        let old = self.heads.sequence(feed);
        // Moving the records updates finality, which must not resolve the fork halfway.
        self.forks.switching = Some(feed);
        self.leave_range(feed, branch_start, old, work)?;
        self.heads.set(feed, base);
        self.volumes
            .fill(&work.draft, &self.charters, feed, branch_start - 1)?;
        if branch_start <= old {
            work.events.push(JournalEvent::BranchTaken {
                feed,
                sequence: branch_start,
            });
        }

        for record in &records {
            let head = self
                .heads
                .state(feed)
                .next(record)
                .expect("the whole chain was checked above");
            self.accept_record(record, head, Vec::new(), work)?;
        }

        self.gossip.announce_by(work.now);
        self.forks.switching = None;
        self.gossip.restart_searches(feed, work)?;
        Ok(true)
    }

    /// Moves the records `from..=to` off this node's branch, and retracts their statements.
    fn leave_range(&mut self, feed: FeedId, from: u64, to: u64, work: &mut Work<'_>) -> Result<()> {
        rewind_mark(feed, from, work)?;
        // The latest first: a recall finds the flags that it names only as long as these are there.
        for sequence in (from..=to).rev() {
            let key = index_key(feed, sequence);
            let Some(index) = work.draft.row::<IndexRow>(&key)? else {
                continue;
            };
            let Some(record) = verified_at(&work.draft, feed, sequence)? else {
                continue;
            };
            self.retract_statements(index.arrival, &record, work)?;

            work.draft.remove(Column::Index, key);
            let branch = BranchRow {
                arrival: index.arrival,
            };
            work.draft
                .put(branch_key(feed, sequence, record.id()), &branch);
            self.forks
                .links
                .insert((sequence, record.id()), record.header(), feed);
        }
        Ok(())
    }
}
