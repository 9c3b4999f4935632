//! Accepting records one by one: append, defer, compare or refuse.

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{
    ChainError, Entry, FeedHead, FeedId, ForkProof, MemberId, SignedHeader, SignedRecord, Time,
    VerifiedFork, VerifiedHeader, VerifiedRecord,
};

use crate::ledger::rows::{ForkRow, IndexRow, LogRow};
use crate::ledger::{Result, fork_key, hole_key, hole_of_key, index_key, number_key};
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::erasure::{close_hole, holes_of};
use crate::replica::replication::forks::ForkPoint;
use crate::replica::step::heads::{record_at, verified_at};
use crate::replica::step::interface::Effect;
use crate::replica::step::journal::JournalEvent;
use crate::replica::step::work::Work;

/// How a record was accepted.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Acceptance {
    /// Whether the breaker holds it.
    pub held: bool,
    /// How many statements its feed had made earlier that day.
    pub day_before: u64,
}

/// What this node did with a record that arrived.
enum RecordOutcome {
    Accepted,
    /// Kept until its time or its charter version comes, or as part of another branch.
    Deferred,
    /// The ledger has a record with that sequence number already.
    Duplicate,
    Refused(&'static str, String),
}

impl Feeds {
    pub(crate) fn receive_records(
        &mut self,
        from: MemberId,
        records: Vec<VerifiedRecord>,
        work: &mut Work<'_>,
    ) -> Result<()> {
        self.gossip.note_alive(from, work.now);

        let mut new = 0;
        let mut stale = 0;
        for record in records {
            let feed = record.header().feed;
            match self.receive_record(from, record, work)? {
                RecordOutcome::Accepted => {
                    new += 1;
                    self.retry_deferred(feed, work)?;
                    self.retry_early(feed, work)?;
                }
                RecordOutcome::Deferred => new += 1,
                RecordOutcome::Duplicate => stale += 1,
                RecordOutcome::Refused(code, detail) => {
                    self.gossip.count_refusal(from);
                    work.effects.push(Effect::Refuse {
                        peer: from,
                        feed,
                        code,
                        detail,
                    });
                }
            }
        }

        if new + stale > 0 {
            work.effects.push(Effect::RatePeer {
                peer: from,
                new,
                stale,
            });
        }
        Ok(())
    }

    fn receive_record(
        &mut self,
        from: MemberId,
        record: VerifiedRecord,
        work: &mut Work<'_>,
    ) -> Result<RecordOutcome> {
        let header = record.header();
        let feed = header.feed;
        let sequence = header.sequence;
        if !self.forks.wanted.wants_any(feed) {
            // While other branches are pulled, a peer may send records of a branch that it does not
            // follow itself.
            self.gossip.raise_claim(from, feed, sequence, record.id());
        }

        match self.heads.state(feed).next(&record) {
            Ok(_) if self.must_defer(&record, work.now) => self.defer(from, record, work),
            Ok(head) => {
                self.accept_record(&record, head, Vec::new(), work)?;
                self.gossip.announce_unless_pushed(from, feed, work.now);
                self.gossip.note_same_record(from, feed, sequence);
                if feed == self.own {
                    self.gossip.own_feed_progressed(work.now);
                }
                Ok(RecordOutcome::Accepted)
            }
            Err(ChainError::Known { .. }) => {
                self.compare_with_accepted(from, &record, work)?;
                Ok(RecordOutcome::Duplicate)
            }
            // The record before it is deferred: defer this one too.
            Err(ChainError::Gap { .. }) if self.follows_deferred(feed, sequence) => {
                self.defer(from, record, work)
            }
            // It is pulled again after the upgrade.
            Err(ChainError::Gap { .. }) if self.awaits_upgrade(feed) => Ok(RecordOutcome::Deferred),
            Err(ChainError::Gap { .. }) if self.is_early(from, feed, work) => {
                self.gossip.note_ahead(from, feed, work.now);
                self.early.keep(from, record);
                Ok(RecordOutcome::Deferred)
            }
            Err(error) => {
                let is_gap = matches!(error, ChainError::Gap { .. });
                if is_gap {
                    // The sender has the records that are missing before it.
                    self.gossip.note_ahead(from, feed, work.now);
                }

                let other_branch =
                    matches!(error, ChainError::WrongPrevious | ChainError::WrongFeedRoot);
                if self.forks.wanted.wants_any(feed) && (other_branch || is_gap) {
                    self.store_branch_record(&record, work)?;
                    return Ok(RecordOutcome::Deferred);
                }

                if other_branch {
                    // The sender follows another branch: its record at this node's head differs.
                    self.gossip
                        .note_different_record(from, feed, self.heads.sequence(feed));
                }
                Ok(RecordOutcome::Refused(
                    error.code(),
                    format!("{feed} #{sequence}: {error}"),
                ))
            }
        }
    }

    /// Whether a record must wait: its time is too far in the future, or it names an unknown
    /// charter version.
    pub(crate) fn must_defer(&self, record: &VerifiedRecord, now: Time) -> bool {
        let header = record.header();
        header.time > now.plus(self.charters.limits_at(now).max_clock_skew)
            || header.charter_version > self.charters.newest().version
    }

    fn follows_deferred(&self, feed: FeedId, sequence: u64) -> bool {
        self.deferred
            .get(&feed)
            .is_some_and(|waiting| waiting.contains_key(&(sequence - 1)))
    }

    /// Whether a record that leaves a gap waits for what is being pulled: its issuer has pushed it.
    fn is_early(&self, from: MemberId, feed: FeedId, work: &Work<'_>) -> bool {
        from == feed.member
            && self.gossip.is_pulled(feed)
            && !self.forks.wanted.wants_any(feed)
            && self.early.count(feed) < work.limits.early_records
    }

    /// Accepts the early records that follow a feed's head now.
    fn retry_early(&mut self, feed: FeedId, work: &mut Work<'_>) -> Result<()> {
        while let Some((from, record)) = self.early.take(feed, self.heads.sequence(feed) + 1) {
            self.receive_record(from, record, work)?;
            self.retry_deferred(feed, work)?;
        }
        Ok(())
    }

    /// Keeps a record until it is due. Two different records with one sequence number prove a fork,
    /// whatever their time.
    fn defer(
        &mut self,
        from: MemberId,
        record: VerifiedRecord,
        work: &mut Work<'_>,
    ) -> Result<RecordOutcome> {
        let feed = record.header().feed;
        let sequence = record.header().sequence;
        let newer_charter = record.header().charter_version > self.charters.newest().version;
        let waiting = self.deferred.entry(feed).or_default();
        if let Some((_, other)) = waiting.get(&sequence) {
            if other.id() != record.id() {
                let proof = fork_proof(other.signed(), record.signed());
                self.note_fork(feed, sequence, &proof, work)?;
            }
            return Ok(RecordOutcome::Duplicate);
        }
        let most = work.limits.deferred_records;
        if waiting.len() < most || mutated(Mutant::QueueWithoutLimit) {
            waiting.insert(sequence, (from, record));
        } else if !newer_charter {
            let detail =
                format!("{feed} #{sequence}: {most} of its records wait for their time already");
            return Ok(RecordOutcome::Refused("TOO_MANY_WAITING", detail));
        }
        Ok(RecordOutcome::Deferred)
    }

    /// Accepts the deferred records of a feed that are due.
    fn retry_deferred(&mut self, feed: FeedId, work: &mut Work<'_>) -> Result<()> {
        if mutated(Mutant::FutureRecordForgotten) {
            return Ok(());
        }
        loop {
            let next = self.heads.sequence(feed) + 1;
            let Some(mut passed) = self.deferred.remove(&feed) else {
                return Ok(());
            };
            let mut waiting = passed.split_off(&next);
            let due = waiting.remove(&next);
            if !waiting.is_empty() {
                self.deferred.insert(feed, waiting);
            }
            // Meanwhile another record was accepted with this sequence number.
            passed
                .values()
                .try_for_each(|(from, record)| self.compare_with_accepted(*from, record, work))?;
            let Some((from, record)) = due else {
                return Ok(());
            };
            if !matches!(
                self.receive_record(from, record, work)?,
                RecordOutcome::Accepted
            ) {
                return Ok(());
            }
        }
    }

    pub(crate) fn retry_all_deferred(&mut self, work: &mut Work<'_>) -> Result<()> {
        let feeds: Vec<FeedId> = self.deferred.keys().copied().collect();
        feeds
            .into_iter()
            .try_for_each(|feed| self.retry_deferred(feed, work))
    }

    /// Appends a record that follows its feed's head to the log, and applies its statements.
    /// `cases` becomes [`LogRow::cases`].
    pub(crate) fn accept_record(
        &mut self,
        record: &VerifiedRecord,
        head: FeedHead,
        mut cases: Vec<Vec<u8>>,
        work: &mut Work<'_>,
    ) -> Result<Acceptance> {
        let header = record.header();
        let feed = header.feed;
        let earlier = self.remove_branch_record(feed, (header.sequence, record.id()), work)?;
        // Case numbers are not in the record, so one that returns to this branch takes them from its old row.
        if earlier > 0 {
            cases = work
                .draft
                .row::<LogRow>(&number_key(earlier))?
                .unwrap_or_default()
                .cases;
        }

        let held = self.volumes.hold(&self.charters, record);
        if held {
            super::held::note_held(header, work);
            work.events.push(JournalEvent::Tripped {
                feed,
                sequence: header.sequence,
            });
        }

        work.counters.arrivals += 1;
        work.counters.statements += u64::from(header.statements);
        let arrival = work.counters.arrivals;
        let day_before = self.volumes.count_day(record);
        let journaled = work.next_entry();
        let row = LogRow {
            record: record.signed().encode(),
            received_at: work.now.micros(),
            held,
            day_before,
            journaled,
            earlier,
            cases,
        };
        work.draft.put(number_key(arrival), &row);

        let index = IndexRow {
            arrival,
            id: record.id().to_vec(),
            time: Some(header.time.micros()),
            flags: header.flags,
        };
        work.draft.put(index_key(feed, header.sequence), &index);

        self.heads.set(feed, head);
        self.put_head(feed, work);
        self.gossip.head_moved(feed, work.now);
        self.gossip
            .head_history
            .head_reached(feed, header.sequence, work.now);
        self.gossip.note_late(header, work);

        self.note_holes(arrival, record, work);
        self.note_unmoved(record, work)?;
        let all: Vec<u32> = (0..header.statements).collect();
        self.apply_statements(arrival, &row, record, &all, work)?;

        if self.forks.was_awaited(feed, header.sequence) {
            self.update_finality(feed, work)?;
        }
        Ok(Acceptance { held, day_before })
    }

    /// Compares a record with the accepted one that has the same sequence number: either it fills
    /// holes, or it proves a fork.
    fn compare_with_accepted(
        &mut self,
        from: MemberId,
        record: &VerifiedRecord,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let header = record.header();
        let feed = header.feed;
        let sequence = header.sequence;
        let Some(known) = work.draft.row::<IndexRow>(&index_key(feed, sequence))? else {
            return Ok(());
        };
        if known.id == record.id().0 || mutated(Mutant::HeightsCompared) {
            self.gossip.note_same_record(from, feed, sequence);
            return self.fill_holes(record, from, work);
        }

        let Some(row) = record_at(&work.draft, feed, sequence)? else {
            return Ok(());
        };
        let known = row.verified()?.into_signed();
        let proof = fork_proof(&known, record.signed());
        let point = ForkPoint::proven_by(&proof);
        self.gossip
            .note_other_branch(from, feed, sequence, point, work.now);

        // Once the feed is known to be forked, only a proof of the exact place of another fork is
        // news.
        if point == ForkPoint::Here || self.forks.lowest_fork(feed).is_none() {
            self.note_fork(feed, sequence, &proof, work)?;
        }
        self.store_branch_record(record, work)
    }

    /// Compares a header with the accepted record that has the same sequence number: if that is
    /// another one, the two prove a fork.
    pub(crate) fn compare_header(
        &mut self,
        header: &VerifiedHeader,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let feed = header.header().feed;
        let sequence = header.header().sequence;
        let Some(known) = verified_at(&work.draft, feed, sequence)? else {
            return Ok(());
        };
        if known.id() != header.id() {
            let SignedHeader { header, signature } = header.signed().clone();
            let known = known.into_signed();
            let proof = ForkProof {
                a: (known.header, known.signature),
                b: (header, signature),
            };
            self.note_fork(feed, sequence, &proof, work)?;
        }
        Ok(())
    }

    /// Notes missing content of an accepted record: an erasure may explain it.
    pub(crate) fn note_holes(
        &mut self,
        arrival: u64,
        record: &VerifiedRecord,
        work: &mut Work<'_>,
    ) {
        if self.content.note(arrival, record, work) {
            self.erasures.request_check();
        }
    }

    /// A known record arrived again: copies from it any content that is missing here.
    fn fill_holes(
        &mut self,
        record: &VerifiedRecord,
        from: MemberId,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let header = record.header();
        let feed = header.feed;
        let sequence = header.sequence;
        let holes = holes_of(feed, sequence, &work.draft)?;
        if holes.is_empty() {
            return Ok(());
        }

        let indexes = holes.iter().filter_map(|key| Some(hole_of_key(key)?.2));
        let (filled, lacking): (Vec<u32>, Vec<u32>) = indexes.partition(|index| {
            matches!(
                record.signed().body.get(*index as usize),
                Some(Entry::Kept { .. })
            )
        });

        if !lacking.is_empty()
            && self
                .content
                .copy_lacks(from, (record, &lacking), &self.charters, work)?
        {
            self.erasures.request_check();
        }
        if filled.is_empty() {
            return Ok(());
        }

        self.content.delivered(from, work.now);
        let Some(mut row) = record_at(&work.draft, feed, sequence)? else {
            return Ok(());
        };
        let mut signed: SignedRecord = row.verified()?.into_signed();
        for &index in &filled {
            signed.body[index as usize] = record.signed().body[index as usize].clone();
            close_hole(hole_key(feed, sequence, index), work);
        }
        row.record = signed.encode();
        row.journaled = work.next_entry();
        let Some(IndexRow { arrival, .. }) = work.draft.row(&index_key(feed, sequence))? else {
            return Ok(());
        };
        work.draft.put(number_key(arrival), &row);

        // As if they arrived only now: statements that refer to them are waiting.
        self.apply_statements(arrival, &row, record, &filled, work)
    }

    /// Proofs of equivocation have arrived.
    pub(crate) fn receive_forks(
        &mut self,
        forks: &[VerifiedFork],
        work: &mut Work<'_>,
    ) -> Result<()> {
        for fork in forks {
            self.note_fork(fork.feed(), fork.sequence(), fork.proof(), work)?;
        }
        Ok(())
    }

    /// Stores a proof that narrows down where a feed forked, and forwards it to all peers before
    /// anything else. Returns whether the proof was new.
    pub(crate) fn note_fork(
        &mut self,
        feed: FeedId,
        sequence: u64,
        proof: &ForkProof,
        work: &mut Work<'_>,
    ) -> Result<bool> {
        let lowest = self.forks.lowest_fork(feed);
        if !self
            .forks
            .note_proof(feed, sequence, ForkPoint::proven_by(proof))
        {
            return Ok(false);
        }
        let proof = proof.encode();
        work.draft.put(
            fork_key(feed, sequence),
            &ForkRow {
                proof: proof.clone(),
            },
        );
        work.counters.equivocations += 1;
        work.counters.last_equivocation_at = Some(work.now.micros());
        work.events
            .push(JournalEvent::Equivocation { feed, sequence });
        let proofs = vec![std::sync::Arc::new(proof)];
        work.effects
            .insert(0, Effect::SpreadForks { to: None, proofs });
        self.fork_proven(feed, lowest, work)?;
        Ok(true)
    }
}

pub(crate) fn fork_proof(a: &SignedRecord, b: &SignedRecord) -> ForkProof {
    ForkProof {
        a: (a.header.clone(), a.signature),
        b: (b.header.clone(), b.signature),
    }
}
