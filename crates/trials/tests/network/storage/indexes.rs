//! The indexes of pending erasures and held records: neither is found by reading the log, and both are
//! rebuilt where a ledger lacks them.

use interlock_engine::ledger::rows::CountersRow;
use interlock_engine::ledger::{Column, Ledger as _, MetaKey, PENDING_ERASURES};
use interlock_engine::replica::{Replica, SigningPrecondition, latest_held};
use interlock_trials::consortium::{Consortium, Shape, feed};

use crate::network::support::retention::{Counting, World, flag_and_withdraw, policy, shape};
use crate::network::support::world::{Lone, RawSigner, at, flag, flag_on, id};

/// A world in which so many flags are erased, and the erasure of three more is not final.
fn with_erasures(done: u32) -> World {
    let mut world = World::new("");
    for first in (0..done).step_by(200) {
        world.publish(
            first.into(),
            (first..first + 200).map(|it| flag_on(it, at(0))).collect(),
        );
    }
    assert_eq!(world.round(70_000).0, done as usize);
    world.seen(70_500);
    world.publish(
        71_000,
        (1..4).map(|number| flag(number, at(71_000))).collect(),
    );
    assert_eq!((world.round(140_000).0, world.pending()), (3, 3));
    world
}

#[test]
fn the_only_member_carries_out_each_erasure_at_once() {
    let policy = policy("");
    let lone = Lone::new(
        Consortium::new(&Shape {
            members: 1,
            ..shape(&policy)
        }),
        feed(0, 1),
    );
    let mut world = World {
        lone,
        seen_by: Vec::new(),
    };
    for ms in [0, 30_000] {
        flag_and_withdraw(&mut world, ms);
        assert_eq!((world.round(ms + 20_000).0, world.pending()), (1, 0));
    }
}

#[test]
fn a_start_reads_only_pending_erasures() {
    let [few, many] = [200, 1_200].map(|done| {
        let World { lone, .. } = with_erasures(done);
        let counting = Counting::new(&lone.ledger);
        let opening = lone.consortium.opening(
            lone.feed,
            SigningPrecondition::Careful { last_signed: None },
        );
        Replica::open(&counting, opening).expect("opens");
        counting.rows.get()
    });
    assert_eq!(few, many);
}

#[test]
fn erasures_that_the_index_lacks_are_indexed_in_bounded_steps() {
    let mut world = with_erasures(2_200);
    let counters = CountersRow {
        has_erasure_index: false,
        ..world.lone.replica.counters()
    };
    let index = world
        .lone
        .ledger
        .prefix(Column::Meta, PENDING_ERASURES)
        .expect("memory");
    let done = [PENDING_ERASURES, &id(&world.record(1), 0).0].concat();
    world.restart_after(|draft| {
        draft.put(MetaKey::Counters.bytes(), &counters);
        for (key, _) in index {
            draft.remove(Column::Meta, key);
        }
        // And one that the index still lists has been carried out.
        draft.put_key(Column::Meta, done);
    });
    world.lone.tick(at(141_000));
    assert!(
        !world.lone.replica.counters().has_erasure_index,
        "one step does not read them all"
    );
    world.restart_after(|_| {});
    while world.lone.replica.is_erasing() {
        world.lone.tick(at(141_000));
    }
    assert_eq!(
        (
            world.lone.replica.counters().has_erasure_index,
            world.pending()
        ),
        (true, 3)
    );
    world.seen(142_000);
    assert_eq!(world.pending(), 0);
    assert_eq!(world.lone.ledger.all(Column::Evidence).expect("memory"), []);
}

#[test]
fn held_records_are_found_without_reading_the_log_and_a_missing_index_is_rebuilt() {
    let consortium = Consortium::new(&Shape {
        quota: Some((1, "1s")),
        ..Shape::default()
    });
    let issuer = feed(0, 1);
    let mut signer = RawSigner::new(&consortium, issuer);
    let mut world = World {
        lone: Lone::new(consortium, feed(3, 1)),
        seen_by: Vec::new(),
    };
    for sequence in 1..=300 {
        let now = at(i64::from(sequence) * 10_000);
        let count = if [3, 280].contains(&sequence) { 2 } else { 1 };
        let flags: Vec<_> = (0..count)
            .map(|number| flag_on(sequence * 2 + number, now))
            .collect();
        world.lone.take(now, &[&signer.sign(now, &flags)]);
    }
    let list = |world: &World| {
        let counting = Counting::new(&world.lone.ledger);
        let latest = |last| {
            latest_held(&counting, issuer, last)
                .expect("memory")
                .map(|it| it.0)
        };
        let held: Vec<u64> = std::iter::successors(latest(300), |last| latest(last - 1)).collect();
        (held, counting.records.get())
    };
    assert_eq!(list(&world), (vec![280, 3], 2));
    let counters = CountersRow {
        held_indexed: 0,
        ..world.lone.replica.counters()
    };
    let index = world
        .lone
        .ledger
        .prefix(Column::Meta, b"held/")
        .expect("memory");
    world.restart_after(|draft| {
        draft.put(MetaKey::Counters.bytes(), &counters);
        for (key, _) in index {
            draft.remove(Column::Meta, key);
        }
    });
    for read in [300, 2] {
        world.lone.tick(at(3_000_000));
        assert_eq!(list(&world), (vec![280, 3], read));
    }
}
