//! Competing, late and superseding charter versions in a simulated network.

use std::collections::BTreeMap;

use interlock_engine::replica::{Input, JournalEvent};
use interlock_record::{Digest, Measure, Time};
use interlock_rules::charter::{Charters, NEWEST_CHARTER_RULES, SignedCharter};
use interlock_trials::checks::{agree, journal};
use interlock_trials::consortium::{Consortium, Shape, feed_key, member};
use interlock_trials::dice::Dice;
use interlock_trials::network::{Faults, Memory, Network};

use crate::network::support::world::{flag, secs};

/// Four members, all at a version 2 with these rules.
fn start(rules: u32, seed: u64) -> Network {
    let mut network = Network::new(Consortium::new(&Shape::default()), Faults::NONE, seed);
    network.run(secs(1));
    amend(&mut network, 0, |text| {
        text.replace("rules = 1", &format!("rules = {rules}"))
    });
    network
}

fn charters(network: &Network, at: u32) -> &Charters {
    network.replica(member(at)).charters()
}

fn draft(
    network: &Network,
    at: u32,
    from: Time,
    edit: impl FnOnce(String) -> String,
) -> SignedCharter {
    Consortium::amendment(
        charters(network, at).newest(),
        from,
        edit,
        &[0, 1, 2].map(member),
    )
}

/// Applies the next version at a member, and lets one second pass.
fn amend(network: &mut Network, at: u32, edit: impl FnOnce(String) -> String) {
    let signed = draft(network, at, network.now(), edit);
    network
        .amend(member(at), signed)
        .expect("it follows the version in force");
    network.run(secs(1));
}

fn resolve(network: &mut Network, at: u32) {
    let ids = charters(network, at).next_resolves();
    amend(network, at, |text| resolving(&ids, &text));
}

fn resolving(ids: &[Digest], text: &str) -> String {
    let ids: Vec<String> = ids.iter().map(ToString::to_string).collect();
    format!("resolves = {ids:?}\n{text}")
}

fn has_locked(network: &Network, at: u32) -> bool {
    journal(network.ledger(member(at)))
        .iter()
        .any(|entry| matches!(&entry.event, JournalEvent::Announced(it) if it.to == Measure::Lock))
}

fn raise(network: &mut Network, at: u32) {
    let clock = network.clock(member(at));
    network.publish(member(at), vec![flag(1, clock)], None);
    network.run(secs(1));
}

/// Lets the nodes converge; returns the number of versions for which each raises the alert.
fn converge(network: &mut Network) -> usize {
    network.run(secs(40));
    let state = |at| {
        let known = charters(network, at);
        (
            known.known_digest(),
            known.newest().id(),
            known.unresolved().len(),
        )
    };
    assert_eq!([1, 2, 3].map(state), [state(0); 3]);
    state(0).2
}

#[test]
fn a_version_spreads_at_once_even_just_after_another() {
    let mut network = start(3, 1);
    for (version, at) in (3..).zip([0, 0, 1, 2, 0]) {
        amend(&mut network, at, |text| text);
        assert_eq!(
            [0, 1, 2, 3].map(|it| charters(&network, it).newest().version),
            [version; 4]
        );
    }
}

#[test]
fn every_conflict_after_a_partition_and_a_restore_is_reported_and_can_be_resolved() {
    for (seed, rules) in (0..16).zip([3, 4].into_iter().cycle()) {
        println!("seed {seed}, rules {rules}");
        let mut dice = Dice::new(seed);
        let mut network = start(rules, seed);
        let backup = network.ledger(member(3)).clone();
        let stale = draft(&network, 3, network.now(), |text| text + "# stale\n");
        network.partition(&BTreeMap::from([(member(2), 1), (member(3), 1)]));
        for at in [0, 2] {
            for _ in 0..=dice.below(3) {
                amend(&mut network, at, |text| text);
            }
            raise(&mut network, at);
        }
        let refused = network
            .amend(member(3), stale.clone())
            .expect_err("it is overtaken");
        assert!(refused.contains("overtaken"), "{refused}");
        network.restore(member(3), backup, Memory::Kept);
        if dice.permille(500) {
            assert_eq!(
                network.amend(member(3), stale),
                Ok(3),
                "the node has forgotten the rival"
            );
        }
        network.heal();

        let mut rounds = 0;
        while converge(&mut network) > 0 {
            rounds += 1;
            assert!(rounds <= 3, "no branch is longer than three versions");
            resolve(&mut network, 1);
        }
        assert!(rounds > 0, "the conflict raised no alert");
        agree(&network).expect("all nodes decide alike");
    }
}

#[test]
fn under_rules_4_a_member_removed_during_a_partition_cannot_complete_a_lock() {
    for rules in [3, 4] {
        let mut network = start(rules, 1);
        network.partition(&BTreeMap::from([(member(2), 1), (member(3), 1)]));
        let key = format!("key = \"{}\"\n", feed_key(3, 1).public());
        amend(&mut network, 0, |text| {
            text.replace("id = \"m3\"\n", "id = \"m3\"\nstatus = \"removed\"\n")
                .replace(&key, &format!("{key}last = {{ sequence = 0 }}\n"))
        });
        amend(&mut network, 2, |text| text);
        network.heal();
        assert!(converge(&mut network) > 0, "the conflict raised no alert");
        raise(&mut network, 0);
        raise(&mut network, 3);
        network.run(secs(3));
        assert_eq!(has_locked(&network, 1), rules == 3, "rules {rules}");
        resolve(&mut network, 1);
        assert_eq!(converge(&mut network), 0);
    }
}

#[test]
fn an_outdated_node_applies_no_rival_of_the_version_that_it_cannot_read() {
    let mut network = start(3, 1);
    let rules = format!("rules = {}", NEWEST_CHARTER_RULES + 1);
    let newer = draft(&network, 0, network.now(), |text| {
        text.replace("rules = 3", &rules)
    });
    network.inject(
        member(0),
        vec![Input::Charters {
            from: member(1),
            charters: vec![newer],
        }],
    );
    let rival = draft(&network, 0, network.now(), |text| text);
    let refused = network
        .amend(member(0), rival)
        .expect_err("it would fork upgraded nodes");
    assert!(refused.contains("upgrade the program"), "{refused}");
}

#[test]
fn an_outdated_node_applies_a_resolution() {
    for (rivals, names_unreadable) in [(0, true), (1, true), (2, true), (2, false)] {
        let mut network = start(3, 1);
        let (base, now) = (charters(&network, 0).newest().clone(), network.now());
        let rules = format!("rules = {}", NEWEST_CHARTER_RULES + 1);
        let mut sent = vec![draft(&network, 0, now, |text| {
            text.replace("rules = 3", &rules)
        })];
        sent.extend(
            (0..rivals).map(|it| draft(&network, 0, now, |text| format!("{text}# {it}\n"))),
        );
        network.inject(
            member(0),
            vec![Input::Charters {
                from: member(1),
                charters: sent,
            }],
        );
        let unreadable = network
            .replica(member(0))
            .unreadable_charter()
            .expect("it has arrived");
        let mut ids: Vec<Digest> = charters(&network, 0).known().map(|it| it.id()).collect();
        ids.extend(names_unreadable.then_some(unreadable.id));
        let signers = [0, 1, 2].map(member);
        let signed = Consortium::amendment(&base, now, |text| resolving(&ids, &text), &signers);
        let named = |version| Input::CharterNamed {
            from: member(1),
            version,
            known: unreadable.id,
        };
        if names_unreadable {
            network.inject(member(0), vec![named(4)]);
            network
                .amend(member(0), signed.clone())
                .expect_err("a peer has a successor");
            network.inject(member(0), vec![named(3)]);
        }
        assert_eq!(network.amend(member(0), signed), Ok(3), "{rivals} rivals");
        assert_eq!(
            network.replica(member(0)).unreadable_charter().is_none(),
            names_unreadable
        );
    }
}

#[test]
fn a_superseded_policy_locks_nobody() {
    let (right, wrong) = ("points = 100\nissuers = 2", "points = 1\nissuers = 1");
    for is_superseded in [false, true] {
        let mut network = start(4, 1);
        raise(&mut network, 0);
        let from = network.now().plus(secs(5));
        let edits = [(right, wrong), (wrong, right)];
        for (old, new) in edits.into_iter().take(1 + usize::from(is_superseded)) {
            let signed = draft(&network, 0, from, |text| text.replace(old, new));
            network
                .amend(member(0), signed)
                .expect("it follows the version in force");
            network.run(secs(1));
            // This member learns of the correction only after the date, and must revise its lock.
            network.partition(&BTreeMap::from([(member(2), 1)]));
        }
        network.run(secs(8));
        network.heal();
        assert_eq!(converge(&mut network), 0);
        assert_ne!(has_locked(&network, 3), is_superseded);
        agree(&network).expect("all nodes decide alike");
    }
}

/// Names a counter that starts in three seconds. Returns that time, and its table in the charter.
fn name_counter(network: &mut Network) -> (Time, String) {
    let from = network.now().plus(secs(3));
    let table = format!(
        "[counter]\nkey_check = \"{}\"\nfrom = \"{from}\"\n",
        "06".repeat(32)
    );
    amend(network, 0, |text| {
        let (head, _) = text.split_once("[policy]").expect("it has a policy");
        format!("{head}[policy]\nversion = 3\n{table}")
    });
    (from, table)
}

#[test]
fn a_resolution_cannot_drop_a_displaced_counter_that_has_started() {
    let mut network = start(4, 1);
    let winner = draft(&network, 0, network.now().plus(secs(1)), |text| text);
    name_counter(&mut network);
    network.inject(
        member(0),
        vec![Input::Charters {
            from: member(1),
            charters: vec![winner],
        }],
    );
    network.run(secs(5));
    let ids = charters(&network, 0).next_resolves();
    let resolution = draft(&network, 0, network.now(), |text| resolving(&ids, &text));
    let refused = network
        .amend(member(0), resolution)
        .expect_err("members have switched");
    assert!(refused.contains("the counter has started"), "{refused}");
}

#[test]
fn a_late_cancellation_of_the_counter_is_accepted_only_from_a_peer() {
    let mut network = start(4, 1);
    let (from, table) = name_counter(&mut network);
    let later = table.replace(&from.to_string(), &from.plus(secs(60)).to_string());
    let [cancelling, moving] = ["", later.as_str()]
        .map(|new| draft(&network, 0, network.now(), |text| text.replace(&table, new)));
    network.run(secs(5));
    for late in [cancelling.clone(), moving] {
        let refused = network
            .amend(member(0), late)
            .expect_err("its vote took too long");
        assert!(refused.contains("the counter has started"), "{refused}");
    }
    network.inject(
        member(0),
        vec![Input::Charters {
            from: member(1),
            charters: vec![cancelling],
        }],
    );
    network.run(secs(15));
    assert_eq!(
        [0, 1, 2, 3].map(|at| charters(&network, at).counter()),
        [None; 4]
    );
}
