//! Attacks of hostile members. Each runs a correct node, and also signs records with its keys by hand.

use std::collections::BTreeMap;

use interlock_engine::ledger::MemoryLedger;
use interlock_engine::replica::{LATE_AFTER, record_at};
use interlock_record::{
    FeedHead, FeedId, MemberId, RecordId, SignedRecord, Span, Statement, Time, VerifiedRecord,
};
use interlock_types::claims::HeadClaim;

use super::backends::{SECOND_FEED, pick, subject};
use super::plan::Attack;
use crate::dice::Dice;
use crate::network::{Delivery, FIRST_FEED, Network, stripped};
use crate::random_statements::hard_flag;
use crate::raw_signer::RawSigner;

/// How many records a flood has; each with as many flags.
const FLOOD: u32 = 16;
/// More records of the future than a node keeps.
const TOO_MANY_AHEAD: u32 = 300;

/// The hostile members of a trial.
#[derive(Debug)]
pub(super) struct Attackers {
    /// Each signs its second feed by hand.
    signers: BTreeMap<MemberId, RawSigner>,
    /// What was left out, to be sent later.
    left_out: BTreeMap<MemberId, Vec<Vec<u8>>>,
    dice: Dice,
}

impl Attackers {
    pub(super) fn new(seed: u64) -> Self {
        Self {
            signers: BTreeMap::new(),
            left_out: BTreeMap::new(),
            dice: Dice::new(seed),
        }
    }

    /// Begins an attack of a member.
    pub(super) fn begin(&mut self, member: MemberId, attack: Attack, network: &mut Network) {
        match attack {
            Attack::Equivocates => self.equivocate(member, network),
            Attack::Withholds(what) => network.set_omission(member, what),
            Attack::Floods => {
                let now = network.clock(member);
                let records: Vec<_> = (0..FLOOD)
                    .map(|_| self.sign(member, now, FLOOD, network))
                    .collect();
                self.spread(member, &records, 3, network);
            }
            Attack::SignsAhead => {
                let far = self.dice.permille(250);
                let (ahead, count) = if far {
                    (Span::from_days(3_650), TOO_MANY_AHEAD)
                } else {
                    (Span::from_secs(60), 3)
                };
                let time = network.clock(member).plus(ahead);
                let records: Vec<_> = (0..count)
                    .map(|_| self.sign(member, time, 1, network))
                    .collect();
                self.spread(member, &records, 20, network);
            }
            Attack::SignsBehind => {
                let time = network.clock(member).minus(LATE_AFTER).minus(LATE_AFTER);
                let records: Vec<_> = (0..3)
                    .map(|_| self.sign(member, time, 1, network))
                    .collect();
                self.spread(member, &records, 20, network);
            }
            Attack::Forges => self.forge(member, network),
            Attack::Replays => {
                let feeds: Vec<FeedId> = network.replica(member).heads().keys().copied().collect();
                if !feeds.is_empty() {
                    let feed = feeds[pick(&mut self.dice, feeds.len())];
                    let old = (1..=20).map_while(|at| record(network.ledger(member), feed, at));
                    let old: Vec<_> = old.map(|record| record.signed().encode()).collect();
                    self.spread(member, &old, 4, network);
                }
            }
            Attack::LeavesGaps => {
                let now = network.clock(member);
                let mut records: Vec<_> =
                    (0..5).map(|_| self.sign(member, now, 1, network)).collect();
                let late = records.drain(1..3).collect::<Vec<_>>();
                self.left_out.entry(member).or_default().extend(late);
                self.spread(member, &records, 20, network);
            }
            Attack::TellsHalf => {
                let now = network.clock(member);
                let whole = self.sign(member, now, 3, network);
                for (index, peer) in others(network, member).into_iter().enumerate() {
                    let shown = if index % 2 == 0 {
                        whole.clone()
                    } else {
                        stripped(&whole)
                    };
                    network.deliver(member, peer, Delivery::Records(vec![shown]));
                }
            }
            Attack::SignsTwice => {
                let now = network.clock(member);
                let one = self.sign(member, now, 1, network);
                let record = SignedRecord::decode(&one).expect("it was just written");
                let record = VerifiedRecord::from_trusted_store(record).expect("it was sealed");
                let other = self.signers[&member].sign_otherwise(&record).encode();
                let next = self.sign(member, now, 1, network);
                for (index, peer) in others(network, member).into_iter().enumerate() {
                    let shown = if index % 2 == 0 { &one } else { &other };
                    let records = vec![shown.clone(), next.clone()];
                    network.deliver(member, peer, Delivery::Records(records));
                }
            }
            Attack::Lies => {
                let heads = network.replica(member).heads().iter();
                let more = 1 + self.dice.below(1_000);
                let id = RecordId([0xaa; 32]);
                let lies = heads.map(|(feed, head)| HeadClaim {
                    feed: *feed,
                    sequence: head.sequence + more,
                    id,
                });
                let lies: Vec<HeadClaim> = lies.collect();
                for peer in others(network, member) {
                    network.deliver(member, peer, Delivery::Heads(lies.clone()));
                }
            }
        }
    }

    /// Ends it.
    pub(super) fn end(&mut self, member: MemberId, attack: Attack, network: &mut Network) {
        match attack {
            Attack::Withholds(_) => network.set_omission(member, None),
            Attack::LeavesGaps => {
                let late = self.left_out.remove(&member).unwrap_or_default();
                self.spread(member, &late, 20, network);
            }
            _ => {}
        }
    }

    /// Signs a record of the member's second feed that flags so many people.
    fn sign(&mut self, member: MemberId, at: Time, flags: u32, network: &Network) -> Vec<u8> {
        let feed = FeedId {
            member,
            number: SECOND_FEED,
        };
        let signer = self
            .signers
            .entry(member)
            .or_insert_with(|| RawSigner::new(network.consortium(), feed));
        // Some of them are borrowers that others speak of too.
        let about = |number| subject(1 + number + u32::try_from(self.dice.below(50)).unwrap_or(0));
        let flags: Vec<Statement> = (0..flags)
            .map(about)
            .map(|who| Statement::Flag(hard_flag(who, at)))
            .collect();
        signer.sign(signer.earliest(at), &flags).signed().encode()
    }

    /// Sends records to at most so many others.
    fn spread(&mut self, from: MemberId, records: &[Vec<u8>], to: usize, network: &mut Network) {
        let mut peers = others(network, from);
        for _ in 0..to.min(peers.len()) {
            let peer = peers.swap_remove(pick(&mut self.dice, peers.len()));
            network.deliver(from, peer, Delivery::Records(records.to_vec()));
        }
    }

    /// Signs a record for those who are cut off, and another in its place for the rest.
    pub(super) fn split(&mut self, member: MemberId, cut: &[MemberId], network: &mut Network) {
        let now = network.clock(member);
        let before = self.signers.get(&member).cloned();
        let one = self.sign(member, now, 1, network);
        match before {
            Some(signer) => self.signers.insert(member, signer),
            None => self.signers.remove(&member),
        };
        let other = self.sign(member, now, 2, network);
        for peer in others(network, member) {
            let shown = if cut.contains(&peer) { &one } else { &other };
            network.deliver_out_of_band(member, peer, vec![shown.clone()]);
        }
    }

    /// Signs another record in the place of the last one, and shows it to half of the others.
    fn equivocate(&mut self, member: MemberId, network: &mut Network) {
        let feed = FeedId {
            member,
            number: FIRST_FEED,
        };
        let ledger = network.ledger(member);
        let last = network
            .replica(member)
            .heads()
            .get(&feed)
            .map_or(0, |head| head.sequence);
        let Some(rival) = record(ledger, feed, last) else {
            return;
        };
        let mut signer = RawSigner::new(network.consortium(), feed);
        signer.head = (1..last).fold(FeedHead::empty(), |head, at| {
            let record = record(ledger, feed, at).expect("a feed has no gap");
            head.next(&record).expect("it was accepted")
        });
        let time = rival.header().time;
        let flag = Statement::Flag(hard_flag(subject(1), time));
        let other = signer.sign(time, &[flag]).signed().encode();
        let half = network.members().len() / 2;
        self.spread(member, &[other], half, network);
    }

    fn forge(&mut self, member: MemberId, network: &mut Network) {
        let peers = others(network, member);
        let victim = peers[pick(&mut self.dice, peers.len())];
        let feed = FeedId {
            member: victim,
            number: FIRST_FEED,
        };
        let mut forged = vec![vec![0xff; 100], Vec::new()];

        let last = network
            .replica(member)
            .heads()
            .get(&feed)
            .map_or(0, |head| head.sequence);
        if let Some(record) = record(network.ledger(member), feed, last) {
            let genuine = record.signed();
            let mut signature = genuine.signature;
            signature.0[5] ^= 1;
            forged.push(
                SignedRecord {
                    signature,
                    ..genuine.clone()
                }
                .encode(),
            );
            // The right header over another body.
            let body = genuine
                .body
                .iter()
                .rev()
                .cloned()
                .chain(genuine.body.first().cloned());
            forged.push(
                SignedRecord {
                    body: body.collect(),
                    ..genuine.clone()
                }
                .encode(),
            );
        }

        // In another's name, and with its own key.
        let mut signer = RawSigner::new(
            network.consortium(),
            FeedId {
                member,
                number: FIRST_FEED,
            },
        );
        signer.write_as(feed);
        let now = network.clock(member);
        let flag = Statement::Flag(hard_flag(subject(1), now));
        forged.push(signer.sign(now, &[flag]).signed().encode());
        self.spread(member, &forged, 20, network);
    }
}

fn others(network: &Network, member: MemberId) -> Vec<MemberId> {
    network
        .members()
        .into_iter()
        .filter(|other| *other != member)
        .collect()
}

fn record(ledger: &MemoryLedger, feed: FeedId, sequence: u64) -> Option<VerifiedRecord> {
    let row = record_at(ledger, feed, sequence).expect("memory does not fail")?;
    Some(row.verified().expect("a record that was written"))
}
