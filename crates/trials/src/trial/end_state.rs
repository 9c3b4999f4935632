//! What must hold at the end of a trial, after its quiet part.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{ForkRow, IndexRow, StatementRow, StoredRow as _};
use interlock_engine::ledger::{Column, Ledger as _, MemoryLedger, index_key};
use interlock_engine::replica::{Input, Replica, SigningPrecondition, final_heights};
use interlock_record::{
    FeedId, ForkProof, MemberId, RecordId, Time, VerifiedRecord, hex, statement_id,
};

use super::backends::Acknowledged;
use super::locks;
use super::tally::{State, Tally};
use crate::checks::{DecisionHistory, decisions, events_are_true, evidence, journal, records};
use crate::network::{FIRST_FEED, Network};

/// The records that the others take in at once when everything is read again.
const BATCH: usize = 64;

/// The end of a trial, and what the checks need to know of it.
pub(super) struct EndState<'a> {
    pub network: &'a Network,
    pub honest: &'a [MemberId],
    /// How many groups it takes to lock somebody.
    pub witnesses: u32,
    /// Members whose node was restored from an old copy.
    pub restored: BTreeSet<MemberId>,
}

impl EndState<'_> {
    /// Checks everything.
    ///
    /// # Errors
    /// The first thing that does not hold.
    pub(super) fn check<'a>(
        &self,
        acknowledged: impl Iterator<Item = (usize, &'a Acknowledged)>,
        tally: &mut Tally,
    ) -> Result<(), String> {
        let forked = self.forked()?;
        for member in self.honest {
            let replica = self.network.replica(*member);
            let ledger = self.network.ledger(*member);
            let events = journal(ledger);
            events_are_true(&events, replica, ledger)
                .map_err(|wrong| format!("{member}: {wrong}"))?;
            finality_is_true(replica, ledger).map_err(|wrong| format!("{member}: {wrong}"))?;
            tally.read(&events);
            tally.add(State::ForgedTurnedAway, self.network.forged(*member));
            tally.add(State::Refused, self.network.refusals(*member));
            tally.deliveries += replica.counters().statements;
        }
        self.same(&forked)?;
        let first = self.honest[0];
        let replica = self.network.replica(first);
        let ledger = self.network.ledger(first);
        let case = locks::Case {
            charters: replica.charters(),
            witnesses: self.witnesses,
            now: self.network.now(),
            forked: &forked,
            restored: &self.restored,
        };
        locks::check(ledger, &case, tally)?;
        self.kept(acknowledged, &forked)?;
        if forked.is_empty() {
            self.read_again(first)
        } else {
            Ok(())
        }
    }

    /// Members whose feeds are forked: every honest node knows of each.
    fn forked(&self) -> Result<BTreeSet<MemberId>, String> {
        self.honest
            .iter()
            .try_for_each(|member| self.proofs_hold(*member))?;
        let known = |member: &MemberId| -> BTreeSet<FeedId> {
            self.network.replica(*member).forked_feeds().collect()
        };
        let all: BTreeSet<FeedId> = self.honest.iter().flat_map(known).collect();
        for member in self.honest {
            if let Some(feed) = all.difference(&known(member)).next() {
                return Err(format!(
                    "{member} does not know that feed {feed} has forked"
                ));
            }
            if all.contains(&FeedId {
                member: *member,
                number: FIRST_FEED,
            }) {
                return Err(format!("{member} is honest and has forked its own feed"));
            }
        }
        Ok(all.into_iter().map(|feed| feed.member).collect())
    }

    /// Whoever says that a feed has forked can prove it to anybody.
    fn proofs_hold(&self, member: MemberId) -> Result<(), String> {
        let charters = self.network.replica(member).charters();
        let rows = self.network.ledger(member).all(Column::Forks);
        for (_, row) in rows.expect("memory does not fail") {
            let row = ForkRow::decode(&row).expect("a row that was written");
            let proof = ForkProof::decode(&row.proof).expect("a proof that was written");
            let feed = proof.feed().expect("a proof that was written");
            let named = charters.feed(feed).ok_or("a proof of an unknown feed")?;
            if let Err(error) = proof.verify(&charters.consortium(), &named.key) {
                return Err(format!(
                    "{member} says that {feed} has forked, and cannot show it: {error}"
                ));
            }
        }
        Ok(())
    }

    /// All honest nodes know the same records and have decided the same.
    fn same(&self, forked: &BTreeSet<MemberId>) -> Result<(), String> {
        let first = self.honest[0];
        let expected = NodeState::of(self.network, first, forked);
        for member in &self.honest[1..] {
            let known = NodeState::of(self.network, *member, forked);
            if let Some(difference) = expected.difference(&known) {
                return Err(format!("{first} and {member} differ: {difference}"));
            }
        }
        Ok(())
    }

    /// Every acknowledged statement is at every honest node, once.
    fn kept<'a>(
        &self,
        acknowledged: impl Iterator<Item = (usize, &'a Acknowledged)>,
        forked: &BTreeSet<MemberId>,
    ) -> Result<(), String> {
        for (operation, write) in
            acknowledged.filter(|(_, write)| !forked.contains(&write.feed.member))
        {
            for member in self.honest {
                let key = index_key(write.feed, write.sequence);
                let row = self.network.ledger(*member).get(Column::Index, &key);
                let row = row.expect("memory does not fail");
                let row = row.map(|row| IndexRow::decode(&row).expect("a row that was written"));
                let id = row.and_then(|row| RecordId::from_slice(&row.id));
                let last = write.last_written.as_ref();
                let has = last.is_none()
                    || id.is_some_and(|id| {
                        // Records before it may have the first statements of the same request.
                        (0..256).any(|index| Some(&statement_id(&id, index)) == last)
                    });
                if !has {
                    return Err(format!(
                        "{member} has not what was acknowledged: record {} of feed {}, statement {operation} of the backends",
                        write.sequence, write.feed
                    ));
                }
            }
        }
        Ok(())
    }

    /// One that gets all records at once, feed by feed, decides the same.
    fn read_again(&self, first: MemberId) -> Result<(), String> {
        let mut feeds: BTreeMap<FeedId, Vec<VerifiedRecord>> = BTreeMap::new();
        for record in records(self.network.ledger(first)) {
            feeds.entry(record.header().feed).or_default().push(record);
        }
        let mut reader = Reader::new(self.network, first);
        // The last feed first: what is about a flag comes before it.
        for records in feeds.into_values().rev() {
            for batch in records.chunks(BATCH) {
                reader.take(batch.to_vec());
            }
        }
        let nobody = BTreeSet::new();
        let expected = NodeState::of(self.network, first, &nobody);
        let read = NodeState::new(&reader.replica, &reader.ledger, &nobody);
        expected.difference(&read).map_or(Ok(()), |difference| {
            Err(format!(
                "who reads all records again finds other than {first}: {difference}"
            ))
        })
    }
}

/// A replica to which nobody speaks.
struct Reader {
    replica: Replica,
    ledger: MemoryLedger,
    from: MemberId,
    now: Time,
}

impl Reader {
    fn new(network: &Network, from: MemberId) -> Self {
        let ledger = MemoryLedger::default();
        let feed = FeedId {
            member: from,
            number: FIRST_FEED,
        };
        let opening = network
            .consortium()
            .opening(feed, SigningPrecondition::Careful { last_signed: None });
        let replica = Replica::open(&ledger, opening).expect("it opened before");
        Self {
            replica,
            ledger,
            from,
            now: network.clock(from),
        }
    }

    fn take(&mut self, records: Vec<VerifiedRecord>) {
        let inputs = vec![Input::Records {
            from: self.from,
            records,
        }];
        let step = self.replica.step(&self.ledger, self.now, inputs);
        self.ledger
            .commit(&step.expect("memory does not fail").changes);
    }
}

/// What a node knows and has decided.
///
/// Of a forked feed no branch may be final: then each node goes on with its own, and it means nothing. So
/// the heads of such feeds may differ, and the evidence on whom they speak of, but no decision.
struct NodeState {
    heads: BTreeMap<FeedId, (u64, Option<RecordId>)>,
    evidence: BTreeMap<Vec<u8>, Vec<StatementRow>>,
    decisions: BTreeMap<Vec<u8>, DecisionHistory>,
}

impl NodeState {
    fn of(network: &Network, member: MemberId, forked: &BTreeSet<MemberId>) -> Self {
        Self::new(network.replica(member), network.ledger(member), forked)
    }

    fn new(replica: &Replica, ledger: &MemoryLedger, forked: &BTreeSet<MemberId>) -> Self {
        let heads = replica
            .heads()
            .iter()
            .filter(|(feed, _)| !forked.contains(&feed.member));
        let heads = heads
            .map(|(feed, head)| (*feed, (head.sequence, head.id)))
            .collect();
        let evidence = evidence(ledger).map(|(subject, row)| {
            let mut statements = row.statements;
            statements.retain(|row| !forked.contains(&row.position.member));
            (subject.0.to_vec(), statements)
        });
        let evidence = evidence
            .filter(|(_, statements): &(_, Vec<_>)| !statements.is_empty())
            .collect();
        Self {
            heads,
            evidence,
            decisions: decisions(ledger),
        }
    }

    fn difference(&self, other: &Self) -> Option<String> {
        if let Some(feed) = differs(&self.heads, &other.heads) {
            let of = |known: &Self| known.heads.get(feed).map_or(0, |(sequence, _)| *sequence);
            return Some(format!(
                "feed {feed} ends at {} and {}",
                of(self),
                of(other)
            ));
        }
        if let Some(subject) = differs(&self.evidence, &other.evidence) {
            let of = |known: &Self| known.evidence.get(subject).cloned().unwrap_or_default();
            return Some(format!(
                "the evidence on {:.12} is {:?} and {:?}",
                hex(subject),
                of(self),
                of(other)
            ));
        }
        let subject = differs(&self.decisions, &other.decisions)?;
        let of = |known: &Self| known.decisions.get(subject).cloned();
        Some(format!(
            "on {:.12} they decided {:?} and {:?}",
            hex(subject),
            of(self),
            of(other)
        ))
    }
}

/// The first key whose values differ.
fn differs<'a, K: Ord, V: PartialEq>(
    a: &'a BTreeMap<K, V>,
    b: &'a BTreeMap<K, V>,
) -> Option<&'a K> {
    a.keys()
        .chain(b.keys())
        .find(|key| a.get(key) != b.get(key))
}

/// What a replica remembers of how far feeds are final is what its ledger says.
fn finality_is_true(replica: &Replica, ledger: &MemoryLedger) -> Result<(), String> {
    let heights = final_heights(ledger, replica.charters()).expect("memory does not fail");
    match heights
        .iter()
        .find(|(feed, height)| replica.final_height(**feed) != **height)
    {
        Some((feed, height)) => Err(format!(
            "feed {feed} is final up to {height}, and it believes {}",
            replica.final_height(*feed)
        )),
        None => Ok(()),
    }
}

/// What must be so at any time: no queue is longer than its limit.
///
/// # Errors
/// Which is.
pub(super) fn queues(member: MemberId, replica: &Replica) -> Result<(), String> {
    match replica
        .waiting()
        .find(|(_, _, count)| *count > replica.limits().deferred_records)
    {
        Some((feed, _, count)) => Err(format!("{member} keeps {count} records of feed {feed}")),
        None => Ok(()),
    }
}
