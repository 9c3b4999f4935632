//! Seeded trials of two competing drafts, with partitions, restarts and a restored voter.

use std::collections::BTreeMap;

use interlock_rules::charter::Signers;
use interlock_trials::checks::agree;
use interlock_trials::consortium::{Consortium, Shape, member};
use interlock_trials::dice::Dice;
use interlock_trials::network::{Faults, Memory, Network};

use super::{adopt, apply, draft, listed, publish, start, vote};
use crate::network::support::world::secs;

const PROPOSERS: [u32; 2] = [0, 2];

/// What voters do when their node names a rival that they have signed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Warnings {
    Heeded,
    Ignored,
}

fn vote_if_listed(network: &mut Network, at: u32, proposer: u32, warnings: Warnings) {
    for open in network.open_drafts(member(at)) {
        if open.proposer == member(proposer)
            && (open.signed_rivals.is_empty() || warnings == Warnings::Ignored)
        {
            vote(network, at, proposer, &open.charter);
        }
    }
}

/// Votes in a random order among random faults, and then lets everyone catch up.
fn vote_among_faults(network: &mut Network, dice: &mut Dice, warnings: Warnings) {
    let backup = network.ledger(member(3)).clone();
    for turn in 1..=40 {
        let at = dice.below(4) as u32;
        match dice.below(8) {
            0 => network.partition(
                &(0..4)
                    .map(|it| (member(it), dice.below(2) as u32))
                    .collect(),
            ),
            1 => network.restart(member(at)),
            2 => network.exchange_drafts(),
            3 | 4 => network.offer_drafts(member(at), member(dice.below(4) as u32)),
            _ => vote_if_listed(network, at, PROPOSERS[dice.below(2) as usize], warnings),
        }
        if turn % 20 == 0 {
            network.restore(member(3), backup.clone(), Memory::Kept);
        }
    }
    network.heal();
    network.exchange_drafts();
    for at in 0..4 {
        for proposer in PROPOSERS {
            vote_if_listed(network, at, proposer, warnings);
        }
    }
    network.exchange_drafts();
}

/// Lets the nodes converge, and returns whether each raises the alert for a conflict.
fn alerts(network: &mut Network) -> Vec<bool> {
    network.run(secs(30));
    let charters: Vec<_> = network
        .members()
        .into_iter()
        .map(|at| network.replica(at).charters())
        .collect();
    assert!(
        charters
            .iter()
            .all(|it| it.known_digest() == charters[0].known_digest())
    );
    charters
        .iter()
        .map(|it| !it.unresolved().is_empty())
        .collect()
}

fn resolve(network: &mut Network) {
    assert!(
        network
            .members()
            .iter()
            .all(|at| network.open_drafts(*at).is_empty())
    );
    let ids = network.replica(member(0)).charters().next_resolves();
    let ids: Vec<String> = ids.iter().map(ToString::to_string).collect();
    adopt(network, |text| format!("resolves = {ids:?}\n{text}"));
    assert!(!alerts(network).contains(&true));
}

fn trial(seed: u64, rules: u32, warnings: Warnings) {
    println!("seed {seed}, rules {rules}, {warnings:?}");
    let mut network = start();
    adopt(&mut network, |text| {
        text.replace("rules = 1", &format!("rules = {rules}"))
    });
    for proposer in PROPOSERS {
        let next = draft(&network, &format!("{seed} from {proposer}"));
        publish(&mut network, proposer, &next);
    }
    vote_among_faults(&mut network, &mut Dice::new(seed), warnings);

    network.partition(&BTreeMap::from([(member(2), 1), (member(3), 1)]));
    let applied = PROPOSERS.map(|proposer| {
        let is_complete = listed(&network, 1, proposer)
            .quorums
            .iter()
            .all(Signers::suffice);
        assert_eq!(apply(&mut network, proposer).is_ok(), is_complete);
        is_complete
    });
    let has_conflict = applied == [true; 2];
    assert_eq!(has_conflict, warnings == Warnings::Ignored);
    network.run(secs(1));
    network.heal();
    assert_eq!(alerts(&mut network), [has_conflict; 4]);
    if has_conflict {
        resolve(&mut network);
    }
    agree(&network).expect("all nodes decide alike");
}

#[test]
fn with_a_quorum_of_three_in_four_voters_who_heed_the_warning_cause_no_conflict() {
    for (seed, rules) in (0..12).zip([3, 4].into_iter().cycle()) {
        trial(seed, rules, Warnings::Heeded);
    }
}

#[test]
fn every_conflict_raises_the_alert_and_is_resolved_by_another_vote() {
    for (seed, rules) in (0..12).zip([3, 4].into_iter().cycle()) {
        trial(seed, rules, Warnings::Ignored);
    }
}

#[test]
fn with_a_quorum_of_two_in_three_one_restored_voter_can_cause_a_conflict_that_is_resolved() {
    for rules in [3, 4] {
        let shape = Shape {
            members: 3,
            ..Shape::default()
        };
        let mut network = Network::new(Consortium::new(&shape), Faults::NONE, 1);
        adopt(&mut network, |text| {
            text.replace("rules = 1", &format!("rules = {rules}"))
        });
        let backup = network.ledger(member(1)).clone();
        for (proposer, cut_off) in [(0, 2), (2, 0)] {
            network.partition(&BTreeMap::from([(member(cut_off), 1)]));
            network.restore(member(1), backup.clone(), Memory::Kept);
            let next = draft(&network, &format!("from {proposer}"));
            publish(&mut network, proposer, &next);
            let voter = network.replica(member(1));
            let unreachable =
                voter
                    .mailbox()
                    .unreachable_members(member(1), voter.charters(), |_| true);
            assert_eq!(
                unreachable,
                [member(cut_off)],
                "this is the voter's only warning"
            );
            for at in [proposer, 1] {
                vote_if_listed(&mut network, at, proposer, Warnings::Heeded);
            }
            network.exchange_drafts();
        }
        assert_eq!(PROPOSERS.map(|at| apply(&mut network, at)), [Ok(3), Ok(3)]);
        network.heal();
        assert_eq!(alerts(&mut network), [true; 3]);
        resolve(&mut network);
    }
}
