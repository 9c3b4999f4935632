//! Members that fork their feeds, and fork them again: whatever they show to whom and when, whoever
//! restarts or is cut off meanwhile, all honest replicas end on the same line up to where it is void,
//! with the same evidence, and decide the same.

mod known;
mod named;

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::replica::{Input, JournalEvent, MAX_FORKS_PER_FEED};
use interlock_record::{FeedId, RecordId, Seen, SeenHead, Span, Statement, VerifiedRecord};
use interlock_trials::checks::{journal, journal_is_true};
use interlock_trials::consortium::{Consortium, Shape, feed, member};
use interlock_trials::dice::Dice;
use interlock_trials::network::{Faults, Network};
use proptest::prelude::*;

use crate::network::support::world::{RawSigner, at, flag, secs};
use known::Known;

/// A consortium of which the first members are honest and the others sign from signers only.
struct Stage {
    network: Network,
    honest: u32,
    members: u32,
}

impl Stage {
    fn new(honest: u32, members: u32, faults: Faults, seed: u64) -> Self {
        let shape = Shape {
            members,
            ..Shape::default()
        };
        let network = Network::new(Consortium::new(&shape), faults, seed);
        let mut stage = Self {
            network,
            honest,
            members,
        };
        stage.partition(&[]);
        stage
    }

    /// Puts honest members on other sides than the first; those not named are together.
    fn partition(&mut self, sides: &[(u32, u32)]) {
        let liars = (self.honest..self.members).map(|liar| (member(liar), 100 + liar));
        let sides = sides.iter().map(|(number, side)| (member(*number), *side));
        self.network.partition(&liars.chain(sides).collect());
    }

    /// Gives records to a member as if `from` had pushed them.
    fn push(&mut self, to: u32, from: u32, records: &[VerifiedRecord]) {
        for record in records {
            let records = vec![record.clone()];
            let input = Input::Records {
                from: member(from),
                records,
            };
            self.network.inject(member(to), vec![input]);
        }
    }

    fn see(&mut self, numbers: &[u32]) {
        for number in numbers {
            self.network.see(member(*number));
        }
        self.network.run(secs(1));
    }

    fn known(&self, number: u32) -> Known {
        Known::of(self.network.ledger(member(number)))
    }

    /// All honest members know the same.
    fn alike(&self) -> Result<(), String> {
        let first = self.known(0);
        for number in 0..self.honest {
            let known = self.known(number);
            if known != first {
                return Err(format!("m0 has {first:#?}\n\nm{number} has {known:#?}"));
            }
            let id = member(number);
            let told = journal_is_true(self.network.replica(id), self.network.ledger(id));
            told.map_err(|wrong| format!("m{number}: {wrong}"))?;
        }
        Ok(())
    }
}

/// Records of one branch, each with a flag, appended to those that the signer has signed.
fn more(signer: &mut RawSigner, records: &mut Vec<VerifiedRecord>, count: i64, subject: u8) {
    for _ in 0..count {
        let ms = records
            .last()
            .map_or(0, |last| last.header().time.micros() / 1_000);
        let ms = ms - at(0).micros() / 1_000 + 1;
        records.push(signer.sign(at(ms.max(1)), &[flag(subject, at(0))]));
    }
}

/// Two branches of m4's feed: both have the first two records, then three each.
fn branches(consortium: &Consortium) -> [(RawSigner, Vec<VerifiedRecord>); 2] {
    let (mut signer, mut shared) = (RawSigner::new(consortium, feed(4, 1)), Vec::new());
    more(&mut signer, &mut shared, 2, 9);
    [1, 2].map(|subject| {
        let (mut signer, mut records) = (signer.clone(), shared.clone());
        more(&mut signer, &mut records, 3, subject);
        (signer, records)
    })
}

#[test]
fn a_feed_that_forks_again_after_that_was_settled_is_judged_again() {
    let mut stage = Stage::new(4, 5, Faults::NONE, 1);
    let consortium = stage.network.consortium().clone();
    let [(mut signer, mut a), (_, b)] = branches(&consortium);
    stage.push(0, 4, &a);
    stage.network.run(secs(2));
    stage.see(&[0, 1, 2]);
    stage.push(3, 4, &b);
    stage.network.run(secs(2));
    assert_eq!(
        stage.known(3).voids,
        BTreeMap::new(),
        "the first branch is final"
    );
    // It goes on, and forks in its seventh record.
    more(&mut signer, &mut a, 1, 1);
    let (mut other, mut c) = (signer.clone(), a.clone());
    more(&mut signer, &mut a, 3, 3);
    more(&mut other, &mut c, 3, 4);
    stage.partition(&[(2, 1), (3, 1)]);
    stage.push(0, 4, &a);
    stage.push(2, 4, &c);
    stage.network.run(secs(2));
    stage.partition(&[]);
    stage.network.run(secs(30));
    stage.alike().expect("alike");
    assert_eq!(
        stage.known(0).voids,
        BTreeMap::from([(feed(4, 1).to_string(), 7)])
    );
    assert_eq!(stage.known(0).lines[&feed(4, 1).to_string()].len(), 6);
}

#[test]
fn a_final_branch_is_fetched_after_a_restart_too() {
    let mut stage = Stage::new(4, 5, Faults::NONE, 2);
    let consortium = stage.network.consortium().clone();
    let [(_, a), (_, b)] = branches(&consortium);
    stage.partition(&[(3, 1)]);
    stage.push(0, 4, &a);
    stage.push(3, 4, &b);
    stage.network.run(secs(2));
    stage.see(&[0, 1, 2]);
    // m3 hears of the fork, and of who has seen the other branch, but not the branch itself.
    stage.push(3, 4, &a[2..3]);
    let said = interlock_trials::checks::records(stage.network.ledger(member(0)));
    let said: Vec<_> = said
        .into_iter()
        .filter(|it| it.header().feed.member != member(4))
        .collect();
    stage.push(3, 4, &said);
    stage.network.run(secs(2));
    assert_eq!(
        stage.known(3).voids.values().copied().collect::<Vec<_>>(),
        [3]
    );
    stage.network.restart(member(3));
    stage.partition(&[]);
    stage.network.run(secs(30));
    stage.alike().expect("alike");
    assert_eq!(stage.known(3).lines[&feed(4, 1).to_string()].len(), 5);
}

#[test]
fn members_that_name_different_heads_of_one_branch_make_it_final_together() {
    let mut stage = Stage::new(4, 5, Faults::NONE, 3);
    let consortium = stage.network.consortium().clone();
    let [(_, a), (_, b)] = branches(&consortium);
    stage.partition(&[(0, 1), (1, 2), (2, 3), (3, 4)]);
    for (number, known) in [(0, 3), (1, 4), (2, 5)] {
        stage.push(number, 4, &a[..known]);
    }
    stage.push(3, 4, &b);
    stage.see(&[0, 1, 2]);
    stage.partition(&[]);
    stage.network.run(secs(30));
    stage.alike().expect("alike");
    let known = stage.known(3);
    assert_eq!(
        known.voids,
        BTreeMap::new(),
        "three of four others have named it or a later one"
    );
    assert_eq!(
        known.lines[&feed(4, 1).to_string()].last(),
        a.last().map(VerifiedRecord::id).as_ref()
    );
}

#[test]
fn a_feed_that_forks_without_end_keeps_what_is_final_and_proofs_are_bounded() {
    let mut stage = Stage::new(4, 5, Faults::NONE, 4);
    let consortium = stage.network.consortium().clone();
    let (mut signer, mut line) = (RawSigner::new(&consortium, feed(4, 1)), Vec::new());
    let mut forks = Vec::new();
    for _ in 0..MAX_FORKS_PER_FEED + 6 {
        let mut other = signer.clone();
        more(&mut signer, &mut line, 1, 1);
        forks.push(other.sign(at(1_000), &[flag(2, at(0))]));
    }
    stage.push(0, 4, &line);
    stage.network.run(secs(2));
    stage.see(&[0, 1, 2]);
    // Two members hear of them from the first on, two from the last.
    stage.partition(&[(2, 1), (3, 1)]);
    for (first, last) in forks.iter().zip(forks.iter().rev()) {
        stage.push(0, 4, std::slice::from_ref(first));
        stage.push(2, 4, std::slice::from_ref(last));
    }
    more(&mut signer, &mut line, 1, 3);
    stage.push(0, 4, &line);
    stage.partition(&[]);
    stage.network.run(secs(30));
    stage.alike().expect("alike");
    assert_eq!(
        stage.known(3).lines[&feed(4, 1).to_string()].len(),
        MAX_FORKS_PER_FEED + 6
    );
    for number in 0..4 {
        let proofs = stage
            .network
            .replica(member(number))
            .counters()
            .equivocations;
        assert_eq!(proofs, MAX_FORKS_PER_FEED as u64, "m{number}");
    }
}

/// A branch that somebody has signed: its end, and all that leads to it.
type Branch = (RawSigner, Vec<VerifiedRecord>);

/// The most branches of one feed.
const MOST_BRANCHES: usize = 6;

/// What hostile members do between what honest ones do. They have a copy of an honest member's key too.
struct Liars<'a> {
    consortium: &'a Consortium,
    branches: BTreeMap<u32, Vec<Branch>>,
}

impl<'a> Liars<'a> {
    fn new(stage: &Stage, consortium: &'a Consortium) -> Self {
        let signer = |liar| {
            (
                liar,
                vec![(RawSigner::new(consortium, feed(liar, 1)), Vec::new())],
            )
        };
        Self {
            consortium,
            branches: (stage.honest..stage.members).map(signer).collect(),
        }
    }

    /// One of them signs more records, now and then on a new branch, and shows them to somebody.
    fn act(&mut self, stage: &mut Stage, dice: &mut Dice) {
        let (honest, members) = (u64::from(stage.honest), u64::from(stage.members));
        let shown_to = dice.below(honest) as u32;
        let liar = (honest + dice.below(members - honest)) as u32;
        let whose = if dice.permille(150) { 0 } else { liar };
        let heads = self.heads(stage, dice);
        let known = self.known(whose, stage);
        let branches = self.branches.entry(whose).or_default();
        if branches.is_empty() {
            branches.push(known);
        }
        let mut which = dice.below(branches.len() as u64) as usize;
        let length = branches[which].1.len() as u64;
        if length > 0 && branches.len() < MOST_BRANCHES && dice.permille(400) {
            let kept = dice.below(length) as usize;
            let branch = (
                branches[which].0.clone(),
                branches[which].1[..kept].to_vec(),
            );
            branches.push(rewound(branch));
            which = branches.len() - 1;
        }
        let (signer, records) = &mut branches[which];
        for _ in 0..dice.below(4) {
            let time = signer
                .head
                .time
                .map_or(at(1), |last| last.plus(Span::from_millis(1)));
            let said = match dice.below(3) {
                0 if !heads.is_empty() => Statement::Seen(Seen {
                    heads: heads.clone(),
                }),
                _ => flag(dice.below(4) as u8, at(0)),
            };
            records.push(signer.sign(time, &[said]));
        }
        let records = records.clone();
        stage.push(shown_to, liar, &records);
    }

    /// One of them shows one branch to a member that is cut off, and another to the others, who say that
    /// they have seen it.
    fn partition(&mut self, stage: &mut Stage, dice: &mut Dice) {
        let one = dice.below(u64::from(stage.honest)) as u32;
        let liar = stage.honest + dice.below(u64::from(stage.members - stage.honest)) as u32;
        let branches = self.branches.get_mut(&liar).expect("a liar");
        let which = dice.below(branches.len() as u64) as usize;
        stage.partition(&[(one, 1)]);
        for (shown_to, subject) in [(one, 1), ((one + 1) % stage.honest, 2)] {
            let (mut signer, mut records) = branches[which].clone();
            more(&mut signer, &mut records, 1 + dice.below(3) as i64, subject);
            stage.push(shown_to, liar, &records);
            if branches.len() < MOST_BRANCHES {
                branches.push((signer, records));
            }
        }
        stage.network.run(secs(1));
        let others: Vec<u32> = (0..stage.honest).filter(|number| *number != one).collect();
        stage.see(&others);
    }

    /// What an honest member has signed, for who has its key.
    fn known(&self, whose: u32, stage: &Stage) -> Branch {
        let all = interlock_trials::checks::records(stage.network.ledger(member(0)));
        let own = all
            .into_iter()
            .filter(|record| record.header().feed == feed(whose, 1));
        rewound((
            RawSigner::new(self.consortium, feed(whose, 1)),
            own.collect(),
        ))
    }

    /// Some heads of the liars' branches, or such as do not exist, and what an honest member has.
    fn heads(&self, stage: &Stage, dice: &mut Dice) -> Vec<SeenHead> {
        let mut heads = Vec::new();
        for (_, records) in self.branches.values().flatten() {
            if !records.is_empty() && dice.permille(400) {
                let record = &records[dice.below(records.len() as u64) as usize];
                let header = record.header();
                let (feed, sequence) = (header.feed, header.sequence);
                heads.push(SeenHead {
                    feed,
                    sequence,
                    id: record.id(),
                });
            }
        }
        heads.truncate(8);
        let honest = member(dice.below(u64::from(stage.honest)) as u32);
        for (feed, head) in stage.network.replica(honest).heads().iter().take(8) {
            let Some(id) = head.id else { continue };
            heads.push(SeenHead {
                feed: *feed,
                sequence: head.sequence,
                id,
            });
        }
        if dice.permille(200) {
            for head in &mut heads {
                let nobodys = [dice.below(200) as u8 + 1; 32];
                (head.sequence, head.id) = (head.sequence + dice.below(9), RecordId(nobodys));
            }
        }
        heads
    }
}

/// A signer that goes on behind these records.
fn rewound((mut signer, mut records): Branch) -> Branch {
    signer.head = interlock_record::FeedHead::empty();
    records.retain(|record| match signer.head.next(record) {
        Ok(next) => {
            signer.head = next;
            true
        }
        // Of another branch.
        Err(_) => false,
    });
    (signer, records)
}

/// Everybody does what they like for a while; then honest members are left alone with each other.
fn play(seed: u64, honest: u32, members: u32) -> Stage {
    let mut dice = Dice::new(seed);
    let faults = if dice.permille(500) {
        Faults::ROUGH
    } else {
        Faults::NONE
    };
    let mut stage = Stage::new(honest, members, faults, dice.next());
    let consortium = stage.network.consortium().clone();
    let mut liars = Liars::new(&stage, &consortium);
    for _ in 0..20 + dice.below(40) {
        let one = dice.below(u64::from(honest)) as u32;
        match dice.below(16) {
            0 => stage.network.restart(member(one)),
            1 => {
                let sides: Vec<_> = (0..honest)
                    .map(|number| (number, dice.below(3) as u32))
                    .collect();
                stage.partition(&sides);
            }
            2 => stage.partition(&[(one, 1)]),
            3 => stage.partition(&[]),
            4 | 5 => stage.network.see(member(one)),
            6 => (0..honest).for_each(|number| stage.network.see(member(number))),
            7 => liars.partition(&mut stage, &mut dice),
            8 => {
                let clock = stage.network.clock(member(one));
                stage
                    .network
                    .publish(member(one), vec![flag(dice.below(4) as u8, clock)], None);
            }
            _ => liars.act(&mut stage, &mut dice),
        }
        stage
            .network
            .run(Span::from_millis(dice.below(1_200) as u32));
    }
    stage.network.set_faults(faults.calm());
    stage.partition(&[]);
    stage.network.run(secs(60));
    stage
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn honest_replicas_end_alike_however_often_others_fork(seed: u64) {
        play(seed, 4, 6).alike().map_err(TestCaseError::fail)?;
    }
}

#[test]
fn the_play_reaches_what_it_is_meant_to_test() {
    let (mut taken, mut void, mut settled, mut again) = (0, 0, 0, 0);
    for seed in 0..16 {
        let stage = play(seed, 4, 6);
        let mut forked: BTreeMap<FeedId, BTreeSet<u64>> = BTreeMap::new();
        for number in 0..stage.honest {
            for entry in journal(stage.network.ledger(member(number))) {
                match entry.event {
                    JournalEvent::Equivocation { feed, sequence } => {
                        forked.entry(feed).or_default().insert(sequence);
                    }
                    JournalEvent::BranchTaken { .. } => taken += 1,
                    _ => {}
                }
            }
        }
        let voids = stage.known(1).voids;
        void += voids.len();
        settled += forked
            .keys()
            .filter(|feed| !voids.contains_key(&feed.to_string()))
            .count();
        again += forked.values().filter(|places| places.len() > 1).count();
    }
    let reached = [taken, void, settled, again];
    assert!(reached.iter().all(|times| *times >= 3), "{reached:?}");
}

#[test]
fn a_replica_that_switches_to_a_shorter_branch_fetches_the_rest_of_it() {
    play(16_082_385_154_921_415_835, 4, 6)
        .alike()
        .expect("alike");
}
