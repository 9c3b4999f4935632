//! Retention in rounds: a round costs what is new and what is due, not what is done, and finds all
//! that one without any mark would find.

use interlock_engine::ledger::rows::RetentionRow;
use interlock_engine::ledger::{Draft, feed_key};
use interlock_engine::replica::{Input, ROUNDS_TO_A_DAYS_LIMIT};
use interlock_record::{
    Cure, CureKind, Dispute, FeedId, Reason, Seen, SeenHead, Span, Statement, StatementId,
};
use interlock_trials::consortium::{Consortium, POLICY, feed, member};
use interlock_trials::dice::Dice;
use interlock_trials::network::{Faults, Network};
use interlock_trials::random_statements::{Topics, statement, subject};
use proptest::prelude::*;

use crate::network::support::retention::{
    World, erase, flag_and_withdraw, from_the_start, marked, policy, round, shape, sorted,
};
use crate::network::support::world::{RawSigner, at, flag, flag_of, flag_on, id, secs, withdraw};

const HOUR_MS: i64 = 3_600_000;
const DAY_MS: i64 = 24 * HOUR_MS;

#[test]
fn a_round_costs_what_is_new_and_not_what_is_done() {
    let mut costs = Vec::new();
    for done in [10, 200] {
        let mut world = World::new("");
        for number in 0..done {
            flag_and_withdraw(&mut world, number * 10);
        }
        let (asked, read) = world.round(20_000);
        assert_eq!(asked as i64, done);
        assert!(
            read as i64 >= 2 * done,
            "the first round looks at everything"
        );
        world.seen(20_500);
        world.round(21_000);
        assert_eq!(
            world.marked(),
            (2 * done as u64, vec![]),
            "all of that is done"
        );
        let before = world.lone.ledger.clone();
        let (asked, read) = world.round(22_000);
        assert_eq!(
            (asked, world.lone.ledger == before),
            (0, true),
            "and is left alone"
        );
        flag_and_withdraw(&mut world, 22_100);
        let (asked, more) = world.round(40_000);
        assert_eq!(asked, 1);
        costs.push((read, more));
        // The mark is in the ledger: a node that starts anew begins there.
        world.lone.reopen();
        assert_eq!(world.round(40_100).0, 0);
    }
    assert!(costs[0].0 <= 3, "{costs:?}");
    assert_eq!(costs[0].0, costs[1].0, "a round with nothing to do");
    // What is new is one flag, its withdrawal, and the records with the erasures so far.
    assert!(costs[1].1 - costs[0].1 <= 1, "{costs:?}");
}

#[test]
fn what_has_not_ended_is_looked_at_again_and_holds_nothing_up() {
    let mut world = World::new("");
    let long = flag_of(|flag| flag.reason = Reason::FraudSuspected, 2, at(0));
    let first = world.publish(0, vec![long]);
    for number in 1..20 {
        flag_and_withdraw(&mut world, number * 10);
    }
    assert_eq!(world.round(20_000).0, 19);
    world.seen(20_500);
    world.round(21_000);
    assert_eq!(
        world.marked(),
        (39, vec![first]),
        "the flag that stands is named"
    );
    // It is taken back, and five seconds later it is over.
    let flagged = id(&world.record(first), 0);
    world.publish(22_000, vec![withdraw(flagged)]);
    assert_eq!(world.round(26_000).0, 0);
    assert_eq!(world.round(27_000).0, 1);
    // Asked for, but not final: it stays open, and is asked for once.
    assert_eq!(world.round(28_000).0, 0);
    assert!(world.marked().1.contains(&first));
    world.seen(28_500);
    world.round(29_000);
    assert!(!world.marked().1.contains(&first));
}

#[test]
fn another_charter_finds_what_is_over_by_its_word() {
    let mut world = World::new("");
    flag_and_withdraw(&mut world, 0);
    flag_and_withdraw(&mut world, 8_000);
    assert_eq!(world.round(10_000).0, 1, "the second is too young");
    let amend = |world: &mut World, retention: &str| {
        let signers: Vec<_> = (0..3).map(member).collect();
        let newest = world.lone.replica.charters().newest().clone();
        let charter = Consortium::amendment(
            &newest,
            at(10_100),
            |text| {
                let text = text.replace(
                    "retention = \"5s\"",
                    &format!("retention = \"{retention}\""),
                );
                text.replace("min_keep = \"5s\"", "min_keep = \"1s\"")
            },
            &signers,
        );
        world
            .lone
            .step(at(10_200), vec![Input::ApplyCharter { ticket: 1, charter }]);
    };
    amend(&mut world, "1s");
    assert_eq!(world.round(10_300).0, 1, "now it is over");
    let mut world = World::new("");
    flag_and_withdraw(&mut world, 0);
    amend(&mut world, "60s");
    assert_eq!(world.round(20_000).0, 0, "kept for longer now");
    assert_eq!(world.round(61_500).0, 1);
}

/// Flags that end after 200 days, and are kept for `retention` more.
fn long_lived(retention: &str, limits: &str) -> World {
    let policy = POLICY.replace("max_life = \"60s\"", "max_life = \"200d\"");
    World::with(&format!(
        "[limits]\nmin_keep = \"1d\"\nretention = \"{retention}\"\n{limits}{policy}"
    ))
}

#[test]
fn statements_that_are_not_due_cost_nothing_and_fall_due_at_the_start_of_a_day() {
    let mut world = long_lived("100d", "");
    for number in 0..1_100 {
        world.publish(
            HOUR_MS + i64::from(number),
            vec![flag_on(number, at(HOUR_MS))],
        );
    }
    assert_eq!(world.round(101 * DAY_MS).0, 0);
    assert_eq!((world.marked().0, world.marked().1.len()), (1_100, 1_100));
    let (asked, read) = world.round(102 * DAY_MS);
    assert!(asked == 0 && read <= 2, "{read} records were read");
    let flagged = id(&world.record(7), 0);
    world.publish(103 * DAY_MS + HOUR_MS, vec![withdraw(flagged)]);
    for (hours, asked) in [
        (160 * 24, 0),
        (203 * 24 + 23, 0),
        (204 * 24, 1),
        (300 * 24 + 23, 0),
    ] {
        assert_eq!(world.round(hours * HOUR_MS).0, asked, "after {hours} hours");
    }
    assert_eq!(world.round(301 * DAY_MS).0, 1_099);
}

#[test]
fn cures_are_kept_as_long_as_the_flag_that_they_relieve() {
    let mut world = long_lived("30d", "");
    world.publish(
        HOUR_MS,
        vec![flag_of(|it| it.reason = Reason::Overdue, 1, at(HOUR_MS))],
    );
    let cure = Cure {
        subject: subject(1),
        kind: CureKind::Repaid,
        case_ref: None,
    };
    for day in [1, 2] {
        world.publish(day * DAY_MS, vec![Statement::Cure(cure.clone())]);
    }
    for day in [40, 199, 229] {
        assert_eq!(world.round(day * DAY_MS).0, 0, "on day {day}");
    }
    assert_eq!(world.round(232 * DAY_MS).0, 3);
}

#[test]
fn a_dispute_is_kept_while_the_flag_would_return_without_it() {
    let mut world = long_lived("30d", "");
    let consortium = world.lone.consortium.clone();
    let overdue = flag_of(|it| it.reason = Reason::Overdue, 1, at(HOUR_MS));
    let flagged = RawSigner::new(&consortium, feed(0, 1)).sign(at(HOUR_MS), &[overdue]);
    world.lone.take(at(HOUR_MS), &[&flagged]);
    let dispute = Dispute {
        flag: id(&flagged, 0),
        ground: None,
    };
    world.publish(DAY_MS, vec![Statement::Dispute(dispute)]);
    for (day, asked) in [(40, 0), (199, 0), (232, 1)] {
        assert_eq!(world.round(day * DAY_MS).0, asked, "on day {day}");
    }
}

#[test]
fn a_flag_is_kept_until_the_one_that_it_replaced_is_erased() {
    let mut world = long_lived("30d", "");
    world.publish(HOUR_MS, vec![flag(1, at(HOUR_MS))]);
    flag_and_withdraw(&mut world, DAY_MS);
    for (hour, asked) in [(0, 1), (1, 1), (2, 0)] {
        assert_eq!(
            world.round(40 * DAY_MS + hour * HOUR_MS).0,
            asked,
            "in hour {hour}"
        );
    }
}

#[test]
fn a_backlog_gets_what_the_platform_has_left_unused() {
    let mut world = long_lived("30d", "statements_a_day = 480\n");
    world.publish(0, (0..250).map(|number| flag_on(number, at(0))).collect());
    world.publish(1, (250..480).map(|number| flag_on(number, at(0))).collect());
    let asked = (0..24).map(|hour| {
        let ms = 231 * DAY_MS + hour * HOUR_MS;
        let (over, marks) = round(&world.lone.ledger, &world.lone.replica, world.own(), at(ms));
        world.publish(ms, over.iter().copied().map(erase).collect());
        world.lone.step(at(ms), marks);
        over.len()
    });
    assert_eq!(
        asked.sum::<usize>(),
        480 * 9 / 10 * 23 / 24,
        "fixed shares add up to only half"
    );
}

#[test]
fn a_mark_without_an_index_is_taken_over_and_cleared() {
    let mut world = World::new("");
    for number in 0..3 {
        flag_and_withdraw(&mut world, number * 10);
    }
    let key = feed_key(world.own());
    let unindexed = RetentionRow {
        through: 6,
        open: vec![3, 5],
        ..RetentionRow::default()
    };
    world.restart_after(|draft| draft.put(&key, &unindexed));
    let (over, marks) = round(
        &world.lone.ledger,
        &world.lone.replica,
        world.own(),
        at(20_000),
    );
    assert_eq!(over, [3, 5].map(|sequence| id(&world.record(sequence), 0)));
    world.lone.step(at(20_000), marks);
    assert_eq!(world.marked(), (6, vec![3, 5]));
    let row = Draft::new(&world.lone.ledger)
        .row::<RetentionRow>(&key)
        .expect("memory");
    assert_eq!(
        row.map(|row| (row.through, row.open)),
        Some((0, Vec::new()))
    );
}

#[test]
fn a_round_asks_for_no_more_than_its_part_of_the_day() {
    let part = 2;
    let limits = format!("statements_a_day = {}\n", part * ROUNDS_TO_A_DAYS_LIMIT);
    let mut world = World::new(&limits);
    for number in 0..5 {
        flag_and_withdraw(&mut world, number * 10);
    }
    let mut asked = Vec::new();
    for ms in [20_000, 21_000, 22_000, 23_000] {
        asked.push(world.round(ms).0);
    }
    assert_eq!(asked, [2, 2, 1, 0]);
}

#[test]
fn nothing_is_asked_for_past_the_days_limit_and_a_void_request_is_repeated() {
    // A day's statements are used up by flags.
    let mut world = World::new("statements_a_day = 10\n");
    for number in 0..5 {
        flag_and_withdraw(&mut world, number * 10);
    }
    assert_eq!(world.round(20_000).0, 0);
    let flagged = id(&world.record(1), 0);
    world.publish(21_000, vec![erase(flagged)]);
    let day = DAY_MS;
    let asked: usize = (1..9)
        .map(|second| world.round(day + second * 1_000).0)
        .sum();
    assert_eq!(asked, 5, "that one again, and the others");
    world.seen(day + 9_500);
    assert_eq!(world.round(day + 10_000).0, 0);
    let (through, open) = world.marked();
    assert!(through >= 10 && open.is_empty(), "{through} {open:?}");
}

/// The node's own feed has forked, and the branch that is final is not the one that it looked through.
#[test]
fn what_takes_records_off_the_line_takes_the_mark_back() {
    let mut world = World::new("");
    let own = world.own();
    let consortium = world.lone.consortium.clone();
    let mut signer = RawSigner::new(&consortium, own);
    let mut common = vec![signer.sign(at(0), &[flag(1, at(0))])];
    common.push(signer.sign(at(1), &[withdraw(id(&common[0], 0))]));
    let mut rival = signer.clone();
    let branch = |number: u8, signer: &mut RawSigner| {
        let flagged = signer.sign(at(i64::from(number)), &[flag(number, at(2))]);
        let back = signer.sign(at(100), &[withdraw(id(&flagged, 0))]);
        [flagged, back]
    };
    let (one, other) = (branch(2, &mut signer), branch(3, &mut rival));
    world
        .lone
        .take(at(200), &common.iter().chain(&one).collect::<Vec<_>>());
    // What it finds is not asked for: the feed is signed by the signers here.
    let look = |world: &World| round(&world.lone.ledger, &world.lone.replica, own, at(20_000));
    let ((over, marks), (_, stale)) = (look(&world), look(&world));
    assert_eq!(over, [id(&common[0], 0), id(&one[0], 0)]);
    world.lone.step(at(20_000), marks);
    assert_eq!(world.marked(), (4, vec![1, 3]));
    let head = SeenHead {
        feed: own,
        sequence: 4,
        id: other[1].id(),
    };
    for number in 0..2 {
        let mut signer = RawSigner::new(&consortium, feed(number, 1));
        let seen = Statement::Seen(Seen {
            heads: vec![head.clone()],
        });
        world
            .lone
            .take(at(20_100), &[&signer.sign(at(20_050), &[seen])]);
    }
    world
        .lone
        .take(at(20_200), &other.iter().collect::<Vec<_>>());
    assert_eq!(
        world.record(4).id(),
        other[1].id(),
        "the line is the final branch"
    );
    assert_eq!(world.marked().0, 2);
    // What was found on the line that was is not marked any more.
    world.lone.step(at(20_300), stale);
    assert_eq!(world.marked().0, 2);
    let (over, marks) = look(&world);
    assert_eq!(over, [id(&common[0], 0), id(&other[0], 0)]);
    world.lone.step(at(20_400), marks);
    assert_eq!(world.marked(), (4, vec![1, 3]));
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 32, failure_persistence: None, ..ProptestConfig::default() })]

    /// Members talk, everything goes wrong, and each looks from time to time: it finds whatever one
    /// would find that looks at everything.
    #[test]
    fn nothing_is_missed_that_a_look_at_everything_would_find(seed: u64) {
        let policy = policy("");
        let mut dice = Dice::new(seed);
        let mut network = Network::new(Consortium::new(&shape(&policy)), Faults::ROUGH, dice.next());
        let members = network.members();
        let feeds: Vec<FeedId> = (0..4).map(|number| feed(number, 1)).collect();
        let mut found = 0;
        for _ in 0..60 {
            let number = dice.below(members.len() as u64) as usize;
            let (member, own) = (members[number], feeds[number]);
            let now = network.clock(member);
            match dice.below(8) {
                0 => network.restart(member),
                1 => network.see(member),
                2..=4 => {
                    let (over, mark) = round(network.ledger(member), network.replica(member), own, now);
                    let all = from_the_start(network.ledger(member), network.replica(member), own, now);
                    prop_assert_eq!(sorted(over.clone()), sorted(all), "{} at {}", member, now);
                    found += over.len();
                    if !over.is_empty() {
                        network.publish(member, over.into_iter().map(erase).collect(), None);
                    }
                    network.inject(member, mark);
                }
                _ => {
                    let known: Vec<StatementId> = network.published().collect();
                    let topics = Topics { subjects: 3, statements: &known, feeds: &feeds, rules: 1 };
                    let said = vec![statement(&mut dice, &topics, now)];
                    network.publish(member, said, None);
                }
            }
            network.run(Span::from_millis(dice.below(3_000) as u32));
        }
        network.calm();
        network.run(secs(5));
        let marks: u64 = members.iter().zip(&feeds).map(|(id, own)| marked(network.ledger(*id), *own).0).sum();
        prop_assert!(found == 0 || marks > 0, "what was found lies behind a mark");
    }
}
