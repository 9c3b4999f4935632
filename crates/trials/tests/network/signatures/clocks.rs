//! Members whose clocks are wrong: they neither sign nor decide by them, and whoever follows their
//! journals ends with the truth.

use interlock_engine::ledger::rows::{DecisionRow, StoredRow as _, measure};
use interlock_engine::ledger::{Column, Ledger as _};
use interlock_engine::replica::{JournalEvent, LocalEvent};
use interlock_record::{Measure, MemberId, Reason, Span};
use interlock_trials::checks::{journal, journal_is_true};
use interlock_trials::consortium::{Consortium, Shape, member};
use interlock_trials::network::{Faults, Network};
use interlock_trials::random_statements::subject;
use proptest::prelude::*;

use crate::network::support::world::{flag_of, secs};

/// In µs.
const HOUR: i64 = 3_600_000_000;

fn network(members: u32) -> Network {
    let shape = Shape {
        members,
        ..Shape::default()
    };
    Network::new(Consortium::new(&shape), Faults::NONE, 7)
}

/// Two members flag a borrower for fraud, which locks for two minutes.
fn lock(network: &mut Network, number: u8) {
    for by in [member(0), member(1)] {
        let fraud = flag_of(
            |flag| flag.reason = Reason::FraudSuspected,
            number,
            network.clock(by),
        );
        network.publish(by, vec![fraud], None);
    }
    network.run(secs(4));
}

/// What whoever follows a member's journal believes of a borrower: the measure that is announced, in
/// force, and applied.
fn told(network: &Network, by: MemberId, number: u8) -> [Measure; 3] {
    let mut told = [Measure::None; 3];
    for entry in journal(network.ledger(by)) {
        let (index, of, to) = match entry.event {
            JournalEvent::Announced(decided) | JournalEvent::Revised { decided, .. }
                if !decided.own =>
            {
                (0, decided.subject, decided.to)
            }
            JournalEvent::Effective(decided) if !decided.own => (1, decided.subject, decided.to),
            JournalEvent::Local(LocalEvent::Applied { subject, to, .. }) => (2, subject, to),
            _ => continue,
        };
        if of == subject(number) {
            told[index] = to;
        }
    }
    told
}

/// What a member has decided on a borrower, at the true time.
fn decided(network: &Network, by: MemberId, number: u8) -> [Measure; 3] {
    let row = network
        .ledger(by)
        .get(Column::Decisions, &subject(number).0)
        .expect("memory");
    let row = row.map_or_default(|row| DecisionRow::decode(&row).expect("a row"));
    let scope = row.consortium.unwrap_or_default();
    let now = network.now();
    [
        scope.announced(now),
        scope.in_force(now),
        measure(row.applied),
    ]
}

fn signs(network: &Network, by: MemberId) -> bool {
    network.replica(by).not_signing(network.clock(by)).is_none()
}

#[test]
fn a_node_whose_clock_is_ahead_decides_with_the_others_and_signs_nothing() {
    let mut network = network(4);
    lock(&mut network, 1);
    network.set_clock(member(3), HOUR);
    network.run(secs(10));
    assert_eq!(
        told(&network, member(3), 1),
        [Measure::Lock; 3],
        "the lock lasts two minutes"
    );
    assert!(!signs(&network, member(3)));
    assert!(
        (0..3).all(|other| signs(&network, member(other))),
        "one wrong clock stops nobody else"
    );
    lock(&mut network, 2);
    assert_eq!(told(&network, member(3), 2), [Measure::Lock; 3]);
    network.set_clock(member(3), 0);
    network.run(secs(10));
    assert!(
        signs(&network, member(3)),
        "nothing was signed ahead of time"
    );
    network.run(secs(120));
    assert_eq!(told(&network, member(3), 2), [Measure::None; 3]);
}

#[test]
fn a_node_whose_clock_is_behind_knows_what_the_others_know() {
    let mut network = network(4);
    network.set_clock(member(3), -HOUR);
    network.run(secs(10));
    lock(&mut network, 1);
    assert_eq!(told(&network, member(3), 1), [Measure::Lock; 3]);
    assert!(!signs(&network, member(3)));
    assert!((0..3).all(|other| signs(&network, member(other))));
}

#[test]
fn a_node_that_starts_with_a_clock_ahead_signs_nothing_by_it() {
    let mut network = network(4);
    let one = member(3);
    lock(&mut network, 1);
    network.set_clock(one, HOUR);
    network.restart(one);
    for number in 0..200 {
        let flag = flag_of(|_| (), number, network.clock(one));
        network.publish(one, vec![flag], None);
        network.run(Span::from_millis(20));
    }
    let heads = network.replica(one).heads();
    let signed = heads.iter().find(|(feed, _)| feed.member == one);
    assert!(signed.is_none_or(|(_, head)| head.time.is_none_or(|at| at <= network.now())));
}

#[test]
fn with_one_other_member_the_time_before_is_the_second_witness() {
    let mut network = network(2);
    let one = member(1);
    lock(&mut network, 1);
    for wrong in [HOUR, -HOUR] {
        network.set_clock(one, wrong);
        network.run(secs(10));
        assert!(
            !signs(&network, one),
            "{wrong}: {:?}",
            network.replica(one).clock()
        );
        let off = network.replica(one).time(network.clock(one)).micros() - network.now().micros();
        assert!(off.abs() < 1_000_000, "{off}");
        assert!(signs(&network, member(0)));
        network.set_clock(one, 0);
        network.run(secs(10));
        assert!(signs(&network, one));
    }
}

#[test]
fn what_was_told_by_a_wrong_clock_is_put_right() {
    for wrong in [HOUR, -HOUR] {
        let mut network = network(4);
        lock(&mut network, 1);
        // It begins with the wrong clock, and nobody is there to compare it with.
        let apart = [(member(3), 1)].into();
        network.partition(&apart);
        network.set_clock(member(3), wrong);
        network.restart(member(3));
        network.run(secs(10));
        network.set_clock(member(3), 0);
        network.heal();
        network.run(secs(10));
        assert_eq!(told(&network, member(3), 1), [Measure::Lock; 3], "{wrong}");
        assert!(signs(&network, member(3)));
        network.run(secs(120));
        assert_eq!(told(&network, member(3), 1), [Measure::None; 3], "{wrong}");
    }
}

/// What happens to a member.
#[derive(Debug, Clone, Copy)]
enum Turn {
    Clock(i64),
    Restart,
    CutOff,
    Heal,
    Lock(u8),
}

fn turn() -> impl Strategy<Value = Turn> {
    let micros = prop_oneof![-2 * HOUR..2 * HOUR, -30_000_000..30_000_000_i64, Just(0)];
    prop_oneof![
        4 => micros.prop_map(Turn::Clock),
        1 => Just(Turn::Restart),
        1 => Just(Turn::CutOff),
        1 => Just(Turn::Heal),
        2 => (1..4_u8).prop_map(Turn::Lock),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn whatever_a_clock_did_the_last_that_was_told_is_what_is_decided(
        turns in proptest::collection::vec((turn(), 0..20_000_u32), 1..12),
    ) {
        let mut network = network(4);
        let one = member(3);
        for (turn, ms) in turns {
            match turn {
                Turn::Clock(ahead) => network.set_clock(one, ahead),
                Turn::Restart => network.restart(one),
                Turn::CutOff => network.partition(&[(one, 1)].into()),
                Turn::Heal => network.heal(),
                Turn::Lock(number) => lock(&mut network, number),
            }
            network.run(Span::from_millis(ms));
        }
        network.set_clock(one, 0);
        network.heal();
        network.run(secs(15));
        for number in 1..4 {
            prop_assert_eq!(told(&network, one, number), decided(&network, one, number));
            prop_assert_eq!(told(&network, one, number), told(&network, member(2), number));
        }
        let told = journal_is_true(network.replica(one), network.ledger(one));
        prop_assert!(told.is_ok(), "{:?}", told);
    }
}
