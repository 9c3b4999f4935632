//! Charters that change while the network lives: whoever was away, started from nothing or heard of
//! rivals first ends with the same chain and the same decisions.

use std::collections::BTreeMap;

use interlock_engine::replica::{
    BatchLimits, EXCHANGE_CHARTERS_EVERY, Effect, Input, JournalEvent, Step,
};
use interlock_record::{Digest, MemberId, Time};
use interlock_rules::charter::{Charter, NEWEST_CHARTER_RULES, SignedCharter};
use interlock_trials::checks::{agree, journal};
use interlock_trials::consortium::{Consortium, Shape, feed, feed_key, member};
use interlock_trials::network::{Faults, Network};
use interlock_types::claims::{FrontierCompleteness, HeadClaim};
use interlock_types::not_signing::NotSigning;

use crate::network::support::world::{Lone, RawSigner, at, flag, frontier, pulls, secs};

fn network() -> Network {
    Network::new(Consortium::new(&Shape::default()), Faults::NONE, 1)
}

fn newest(network: &Network, number: u32) -> std::sync::Arc<Charter> {
    network.replica(member(number)).charters().newest().clone()
}

fn amend(network: &Network, from: Time, edit: impl FnOnce(String) -> String) -> SignedCharter {
    let signers: Vec<MemberId> = (0..3).map(member).collect();
    Consortium::amendment(&newest(network, 0), from, edit, &signers)
}

/// Nothing supports anything above `OBSERVE` any more.
fn mild(text: &str) -> String {
    text.replace("ceiling = \"LOCK\"", "ceiling = \"OBSERVE\"")
}

#[test]
fn a_policy_switches_at_one_instant_everywhere_and_leaves_the_past_alone() {
    let mut network = network();
    for number in 0..2 {
        let clock = network.clock(member(number));
        network.publish(member(number), vec![flag(1, clock)], None);
        network.run(secs(1));
    }
    network.run(secs(3));
    let switch = network.now().plus(secs(5));
    let signed = amend(&network, switch, |text| mild(&text));
    assert_eq!(network.amend(member(2), signed), Ok(2));
    network.run(secs(15));
    for number in 0..4 {
        assert_eq!(newest(&network, number).version, 2, "at m{number}");
        let events = journal(network.ledger(member(number)));
        let decided = events.iter().filter_map(|entry| match &entry.event {
            JournalEvent::Announced(decided) => Some(decided.at),
            _ => None,
        });
        let decided: Vec<Time> = decided.collect();
        assert_eq!(decided.last(), Some(&switch), "at m{number}: {decided:?}");
        assert!(decided[0] < switch, "what was decided before stays");
        let revised = |entry: &&interlock_engine::replica::JournalEntry| {
            matches!(entry.event, JournalEvent::Revised { .. })
        };
        assert_eq!(
            events.iter().filter(revised).count(),
            0,
            "the past is not decided again"
        );
    }
    agree(&network).expect("alike");
}

#[test]
fn who_was_away_for_ten_versions_gets_and_checks_them_all() {
    let mut network = network();
    network.partition(&BTreeMap::from([(member(3), 1)]));
    for round in 0..10 {
        let from = network.now().plus(secs(1 + round));
        let signed = amend(&network, from, |text| text);
        assert_eq!(network.amend(member(round % 3), signed), Ok(round + 2));
        network.run(secs(15));
    }
    assert_eq!(newest(&network, 3).version, 1);
    network.heal();
    network.run(secs(30));
    assert_eq!(newest(&network, 3).id(), newest(&network, 0).id());
    assert_eq!(network.replica(member(3)).charters().chain().len(), 11);
    network.restart(member(3));
    assert_eq!(newest(&network, 3).version, 11, "it is on disk");
}

#[test]
fn an_unsigned_version_is_refused_and_changes_nothing() {
    let mut network = network();
    let two: Vec<MemberId> = (0..2).map(member).collect();
    let from = network.now().plus(secs(1));
    let signed = Consortium::amendment(&newest(&network, 0), from, |text| mild(&text), &two);
    let refused = network.amend(member(0), signed).expect_err("too few");
    assert!(refused.contains("signed by 2 of the 3 groups"), "{refused}");
    network.run(secs(15));
    assert!((0..4).all(|number| newest(&network, number).version == 1));
}

#[test]
fn rivals_take_everybody_back_and_the_one_that_names_both_forward_again() {
    let mut network = network();
    for number in 0..2 {
        let clock = network.clock(member(number));
        network.publish(member(number), vec![flag(1, clock)], None);
        network.run(secs(1));
    }
    network.run(secs(3));
    network.partition(&BTreeMap::from([(member(2), 1), (member(3), 1)]));
    let first = newest(&network, 0);
    let from = network.now().plus(secs(1));
    let all: Vec<MemberId> = (0..4).map(member).collect();
    let one = Consortium::amendment(&first, from, |text| mild(&text), &all);
    let other = Consortium::amendment(&first, from, |text| text + "\n# another\n", &all);
    network.amend(member(0), one.clone()).expect("signed");
    network.amend(member(2), other.clone()).expect("signed");
    network.run(secs(5));
    assert!((0..4).all(|number| newest(&network, number).version == 2));
    network.heal();
    network.run(secs(40));
    for number in 0..4 {
        let charters = network.replica(member(number)).charters().clone();
        assert_eq!(
            charters.newest().version,
            1,
            "m{number} is back at the version before"
        );
        assert_eq!(charters.rivals().map(|rivals| rivals.ids.len()), Some(2));
        let events = journal(network.ledger(member(number)));
        let told = events
            .iter()
            .any(|entry| matches!(entry.event, JournalEvent::CharterForked { .. }));
        assert!(told, "m{number} tells of it");
    }
    agree(&network).expect("alike");
    let ids: Vec<String> = network
        .replica(member(0))
        .charters()
        .rivals()
        .expect("rivals")
        .ids
        .iter()
        .map(|id| format!("\"{id}\""))
        .collect();
    let resolve = |text: String| {
        text.replacen(
            "rules = ",
            &format!("resolves = [{}]\nrules = ", ids.join(", ")),
            1,
        )
    };
    let from = network.now().plus(secs(1));
    let resolving = Consortium::amendment(&first, from, resolve, &all);
    assert_eq!(network.amend(member(3), resolving), Ok(2));
    network.run(secs(20));
    assert!((0..4).all(|number| newest(&network, number).version == 2));
    agree(&network).expect("alike");
}

#[test]
fn a_rival_of_what_everybody_holds_reaches_everybody() {
    let mut network = network();
    let first = newest(&network, 0);
    let from = network.now().plus(secs(1));
    let all: Vec<MemberId> = (0..4).map(member).collect();
    let one = Consortium::amendment(&first, from, |text| mild(&text), &all);
    let other = Consortium::amendment(&first, from, |text| text + "\n# another\n", &all);
    network.amend(member(0), one).expect("signed");
    network.run(secs(15));
    assert!((0..4).all(|number| newest(&network, number).version == 2));
    // Whoever it is brought to falls back below the others, who have to ask it all the same.
    network.inject(member(2), sent(&other));
    network.run(secs(15));
    for number in 0..4 {
        let charters = network.replica(member(number)).charters().clone();
        assert_eq!(charters.newest().version, 1, "at m{number}");
        assert_eq!(
            charters.rivals().map(|rivals| rivals.ids.len()),
            Some(2),
            "at m{number}"
        );
    }
}

#[test]
fn a_feed_that_has_ended_counts_up_to_its_last_head_and_a_new_one_takes_over() {
    let mut network = network();
    let consortium = network.consortium().clone();
    let mut signer = RawSigner::new(&consortium, feed(3, 1));
    network.partition(&BTreeMap::from([(member(3), 1)]));
    let good = signer.sign(at(1), &[flag(1, at(0))]);
    let stolen = signer.sign(at(2), &[flag(2, at(0))]);
    for record in [&good, &stolen] {
        let records = vec![record.clone()];
        network.inject(
            member(0),
            vec![interlock_engine::replica::Input::Records {
                from: member(3),
                records,
            }],
        );
    }
    network.run(secs(3));
    let revoke = |text: String| {
        let key = feed_key(3, 1).public().to_string();
        let new = feed_key(3, 2).public();
        let last = format!(
            "key = \"{key}\"\nlast = {{ sequence = 1, id = \"{}\" }}\n[[member.feed]]\nnumber = 2\nkey = \"{new}\"",
            good.id()
        );
        text.replace(&format!("key = \"{key}\""), &last)
    };
    let signed = amend(&network, network.now().plus(secs(1)), revoke);
    assert_eq!(network.amend(member(1), signed), Ok(2));
    network.run(secs(15));
    let mut fresh = RawSigner::new(&consortium, feed(3, 2));
    fresh.charter_version = 2;
    let records = vec![fresh.sign(network.now(), &[flag(3, at(0))])];
    network.inject(
        member(2),
        vec![interlock_engine::replica::Input::Records {
            from: member(3),
            records,
        }],
    );
    network.run(secs(5));
    for number in 0..3 {
        let ledger = network.ledger(member(number));
        let charters = network.replica(member(number)).charters();
        let flags = |subject: u8| {
            let known = interlock_engine::replica::subject_evidence(
                ledger,
                charters,
                interlock_record::SubjectTag([subject; 32]),
            );
            known.expect("memory").evidence.flags.len()
        };
        assert_eq!((flags(1), flags(2), flags(3)), (1, 0, 1), "at m{number}");
    }
    // The old key's holder is told why it cannot sign.
    network.heal();
    network.run(secs(20));
    let why = network.replica(member(3)).not_signing(network.now());
    assert!(
        matches!(why, Some(NotSigning::FeedRetired { .. })),
        "{why:?}"
    );
}

/// Whom a step asks for charters, and from which version on.
fn asked(step: &Step) -> Vec<(MemberId, u32)> {
    let asked = step.effects.iter().filter_map(|effect| match effect {
        Effect::FetchCharters { from, version } => Some((*from, *version)),
        _ => None,
    });
    asked.collect()
}

#[test]
fn whoever_answers_with_another_charter_is_asked_for_it() {
    let mut lone = Lone::new(Consortium::new(&Shape::default()), feed(0, 1));
    let own = lone.replica.charters().known_digest();
    let cases = [
        (1, own, vec![]),
        (2, Digest([7; 32]), vec![(member(1), 1)]),
        // A rival of the version that this node has.
        (1, Digest([7; 32]), vec![(member(1), 1)]),
    ];
    for (number, (version, known, expected)) in (0..).zip(cases) {
        let answer = Input::CharterNamed {
            from: member(1),
            version,
            known,
        };
        let step = lone.step(at(number * 60_000), vec![Input::Dialled(member(1)), answer]);
        assert_eq!(asked(&step), expected, "{version} {known:?}");
    }
}

/// A version after the first one, signed by a quorum.
fn amended(lone: &Lone, from: Time, edit: impl FnOnce(String) -> String) -> SignedCharter {
    let signers: Vec<MemberId> = (0..3).map(member).collect();
    let first = &lone.replica.charters().chain()[0];
    Consortium::amendment(first, from, edit, &signers)
}

/// Rules that this program does not know.
fn newer_rules(text: &str) -> String {
    text.replace(
        "rules = 1\n",
        &format!("rules = {}\n", NEWEST_CHARTER_RULES + 1),
    )
}

/// One of the other members sends a charter version.
fn sent(charter: &SignedCharter) -> Vec<Input> {
    vec![Input::Charters {
        from: member(1),
        charters: vec![charter.clone()],
    }]
}

#[test]
fn a_version_with_newer_rules_stops_no_replica_and_is_nobodys_fault() {
    let mut lone = Lone::new(Consortium::new(&Shape::default()), feed(0, 1));
    let newer = amended(&lone, at(1), |text| newer_rules(&text));
    let told = |step: &Step| {
        step.effects
            .iter()
            .filter(|it| matches!(it, Effect::CharterUnreadable(_)))
            .count()
    };
    let blames = |step: &Step| {
        step.effects
            .iter()
            .any(|it| matches!(it, Effect::Refuse { .. }))
    };
    let step = lone.step(at(1), sent(&newer));
    assert_eq!((told(&step), blames(&step)), (1, false));
    assert_eq!(
        lone.replica
            .unreadable_charter()
            .map(|charter| charter.version),
        Some(2)
    );
    let again = lone.step(at(2), sent(&newer));
    assert_eq!(
        (told(&again), blames(&again)),
        (0, false),
        "it is said once"
    );

    // What was made under that version waits, and all else goes on.
    let consortium = lone.consortium.clone();
    let mut upgraded = RawSigner::new(&consortium, feed(1, 1));
    upgraded.charter_version = 2;
    let mut outdated = RawSigner::new(&consortium, feed(2, 1));
    let waits = upgraded.sign(at(3), &[flag(1, at(3))]);
    let counts = outdated.sign(at(3), &[flag(1, at(3))]);
    let step = lone.take(at(3), &[&waits, &counts]);
    assert!(!blames(&step));
    assert_eq!(
        lone.replica.waiting().collect::<Vec<_>>(),
        [(feed(1, 1), 1, 1)]
    );
    assert_eq!(
        lone.replica.heads().keys().collect::<Vec<_>>(),
        [&feed(2, 1)]
    );
}

#[test]
fn records_that_wait_for_an_upgrade_are_neither_refused_nor_pulled_again_and_again() {
    let mut lone = Lone::new(Consortium::new(&Shape::default()), feed(0, 1));
    let newer = amended(&lone, at(1), |text| newer_rules(&text));
    lone.step(at(1), sent(&newer));
    lone.step(
        at(1),
        vec![Input::Dialled(member(1)), Input::Heard(member(1))],
    );
    let mut upgraded = RawSigner::new(&lone.consortium, feed(1, 1));
    upgraded.charter_version = 2;
    let (mut refused, mut pulled) = (0, 0);
    let mut count = |step: &Step| {
        refused += step
            .effects
            .iter()
            .filter(|it| matches!(it, Effect::Refuse { .. }))
            .count();
        pulled += pulls(step);
    };
    let mut time = 1;
    for _ in 0..BatchLimits::DEFAULT.deferred_records + 10 {
        time += 1;
        let record = upgraded.sign(at(time), &[flag(1, at(time))]);
        count(&lone.take(at(time), &[&record]));
        let (feed, sequence) = (record.header().feed, record.header().sequence);
        let heads = vec![HeadClaim {
            feed,
            sequence,
            id: record.id(),
        }];
        count(&lone.step(
            at(time),
            vec![frontier(
                &lone.replica,
                member(1),
                heads,
                FrontierCompleteness::Changes,
            )],
        ));
    }
    assert_eq!((refused, pulled), (0, 0));
    assert_eq!(
        lone.replica
            .waiting()
            .map(|(.., count)| count)
            .sum::<usize>(),
        BatchLimits::DEFAULT.deferred_records
    );
    assert_eq!(lone.replica.withholding(at(time + 60_000))[0].signs, []);
}

#[test]
fn a_version_that_resolves_one_with_newer_rules_takes_its_place() {
    let mut lone = Lone::new(Consortium::new(&Shape::default()), feed(0, 1));
    let newer = amended(&lone, at(1), |text| newer_rules(&text));
    let rival = amended(&lone, at(2), |text| text + "# another\n");
    lone.step(at(1), sent(&newer));
    lone.step(at(2), sent(&rival));
    let unreadable = lone
        .replica
        .unreadable_charter()
        .expect("nothing has replaced it");
    let rival = lone.replica.charters().newest().id();
    let resolves = format!("resolves = [\"{}\", \"{rival}\"]\nnonce", unreadable.id);
    let settled = amended(&lone, at(3), |text| text.replace("nonce", &resolves));
    lone.step(at(3), sent(&settled));
    assert_eq!(lone.replica.charters().newest().resolves.len(), 2);
    assert_eq!(lone.replica.unreadable_charter(), None);
}

/// To whom a step offers charters, and from which version on.
fn offered(step: &Step) -> Vec<(MemberId, u32)> {
    let offered = step.effects.iter().filter_map(|effect| match effect {
        Effect::OfferCharters { to, version } => Some((*to, *version)),
        _ => None,
    });
    offered.collect()
}

#[test]
fn a_peer_that_does_not_reach_a_node_is_offered_the_charters_that_it_lacks() {
    let mut lone = Lone::new(Consortium::new(&Shape::default()), feed(0, 1));
    let first = lone.replica.charters().clone();
    let everyone: Vec<MemberId> = (0..4).map(member).collect();
    let charter = Consortium::amendment(first.newest(), at(1), |text| text, &everyone);
    lone.step(at(0), vec![Input::ApplyCharter { ticket: 1, charter }]);
    let named = |peer: u32, version, known| {
        [
            Input::Dialled(member(peer)),
            Input::CharterNamed {
                from: member(peer),
                version,
                known,
            },
        ]
    };
    let now = lone.replica.charters().known_digest();
    let told = [
        named(1, 1, first.known_digest()),
        named(2, 2, now),
        named(3, 2, now),
    ];
    lone.step(at(0), told.into_iter().flatten().collect());
    let every = EXCHANGE_CHARTERS_EVERY.micros() / 1_000;
    let offers: Vec<_> = (0..=6)
        .flat_map(|turn| offered(&lone.tick(at(turn * every))))
        .collect();
    assert_eq!(offers, [(member(1), 2), (member(1), 2)]);
}

#[test]
fn peers_that_do_not_reach_a_node_are_offered_charters_in_turn() {
    let mut lone = Lone::new(Consortium::new(&Shape::default()), feed(0, 1));
    let known = lone.replica.charters().known_digest();
    let charter = amended(&lone, at(1), |text| text);
    lone.step(at(0), vec![Input::ApplyCharter { ticket: 1, charter }]);
    let dialled = (1..4).map(member).flat_map(|from| {
        let named = Input::CharterNamed {
            from,
            version: 1,
            known,
        };
        [Input::Dialled(from), named]
    });
    lone.step(at(0), dialled.chain([Input::Heard(member(2))]).collect());
    let every = EXCHANGE_CHARTERS_EVERY.micros() / 1_000;
    let mut turns = Vec::new();
    for tick in 0..=40 {
        turns.extend(offered(&lone.tick(at(tick * every / 10))));
    }
    assert_eq!(turns, [1, 3, 1, 3].map(|peer| (member(peer), 2)));
}

#[test]
fn only_members_with_a_feed_that_has_not_ended_are_waited_for() {
    let mut lone = Lone::new(Consortium::new(&Shape::default()), feed(0, 1));
    let first = lone.replica.charters().newest().clone();
    let removed = |text: String, number| {
        let id = format!("id = \"{}\"\n", member(number));
        text.replace(&id, &format!("{id}status = \"removed\"\n"))
    };
    let new_feed = |number| {
        format!(
            "[[member.feed]]\nnumber = 2\nkey = \"{}\"\n",
            feed_key(number, 2).public()
        )
    };
    let ended = |text: String, number, next: &str| {
        let key = format!("key = \"{}\"\n", feed_key(number, 1).public());
        text.replace(&key, &format!("{key}last = {{ sequence = 0 }}\n{next}"))
    };
    // One is removed, another has a trustee too, and a third has replaced its feed.
    let edit = |text: String| {
        let text = ended(removed(text, 1), 1, "");
        let trustee = format!("{}trustee = \"{}\"\n", new_feed(2), member(0));
        let text = ended(removed(text, 2), 2, &trustee);
        ended(text, 3, &new_feed(3))
    };
    let everyone: Vec<MemberId> = (0..4).map(member).collect();
    let charter = Consortium::amendment(&first, at(1), edit, &everyone);
    let step = lone.step(at(2), vec![Input::ApplyCharter { ticket: 1, charter }]);
    let applied = step.effects.iter().find_map(|effect| match effect {
        Effect::CharterApplied { result, .. } => Some(result.as_ref().map_err(ToString::to_string)),
        _ => None,
    });
    assert_eq!(applied, Some(Ok(&2)));
    let waited_for: Vec<MemberId> = lone.replica.heard().map(|(member, _)| member).collect();
    assert_eq!(waited_for, [member(2), member(3)]);
}
