use Measure::{Lock, None as Free, Review};
use interlock_client::view::EndedBecause;

use super::*;

fn change(reference: &str, measure: Measure) -> Change {
    Change::new(reference.to_owned(), String::new(), measure)
}

fn mirror(entries: &[(&str, Measure, Status)]) -> Mirror {
    let entry = |&(reference, measure, status): &(&str, Measure, Status)| {
        (
            reference.to_owned(),
            Entry::new(&change(reference, measure), status),
        )
    };
    Mirror::new(entries.iter().map(entry).collect(), Some("cursor"))
}

/// The changes for a snapshot, as sorted words.
fn compare(mirror: &mut Mirror, customers: &[(&str, Measure)], trust: Trust) -> String {
    let customers = customers
        .iter()
        .map(|&(it, measure)| (it.to_owned(), change(it, measure)));
    let word = |it: Change| {
        format!(
            "{}={}",
            it.reference,
            if it.removed {
                "removed"
            } else {
                it.measure.name()
            }
        )
    };
    let words: BTreeSet<_> = mirror
        .on_snapshot(customers.collect(), trust)
        .into_iter()
        .map(word)
        .collect();
    Vec::from_iter(words).join(" ")
}

#[test]
fn a_snapshot_eases_measures_only_as_far_as_it_is_trusted() {
    let mut mirror = mirror(&[
        ("same", Lock, Status::Stored),
        ("lifted", Lock, Status::Stored),
        ("eased", Lock, Status::Stored),
        ("raised", Review, Status::Stored),
        ("gone", Lock, Status::Stored),
        ("gone-free", Free, Status::Stored),
    ]);
    let node = [
        ("same", Lock),
        ("lifted", Free),
        ("eased", Review),
        ("raised", Lock),
        ("new", Lock),
        ("new-free", Free),
    ];
    assert_eq!(
        compare(&mut mirror, &node, Trust::Degraded),
        "new=LOCK raised=LOCK"
    );
    assert_eq!(Vec::from_iter(mirror.held()), ["eased", "gone", "lifted"]);
    assert_eq!(
        compare(&mut mirror, &node, Trust::KnownCustomers),
        "eased=REVIEW lifted=NONE new-free=NONE"
    );
    assert_eq!(Vec::from_iter(mirror.held()), ["gone"]);
    assert_eq!(
        compare(&mut mirror, &node, Trust::Full),
        "gone-free=removed gone=removed"
    );
    assert_eq!(compare(&mut mirror, &node, Trust::Full), "");
    assert!(mirror.held().is_empty());
}

#[test]
fn an_interrupted_delivery_is_repeated_whatever_the_node_says() {
    let mut mirror = mirror(&[
        ("a", Lock, Status::Uncertain),
        ("b", Lock, Status::Uncertain),
    ]);
    assert_eq!(
        compare(&mut mirror, &[("a", Lock), ("b", Free)], Trust::Full),
        "a=LOCK b=NONE"
    );
}

#[test]
fn only_this_run_suppresses_an_event() {
    let mut mirror = mirror(&[("a", Free, Status::Stored)]);
    for change in [
        change("a", Free),
        change("b", Free),
        Change::removal("b".to_owned()),
    ] {
        assert!(mirror.on_event(change.clone(), Trust::Full).is_some());
        assert!(mirror.on_event(change, Trust::Full).is_none());
    }
    assert!(
        mirror.on_event(change("b", Free), Trust::Full).is_some(),
        "registered again"
    );
}

#[test]
fn a_degraded_node_eases_nothing_by_event_or_by_snapshot() {
    for status in [Status::Uncertain, Status::Stored, Status::Sent] {
        for (after, is_sent) in [(Free, false), (Review, false), (Measure::Close, true)] {
            let [mut by_event, mut by_snapshot] = [(); 2].map(|()| mirror(&[("a", Lock, status)]));
            assert_eq!(
                by_event
                    .on_event(change("a", after), Trust::Degraded)
                    .is_some(),
                is_sent
            );
            assert_eq!(by_event.needs_snapshot(), !is_sent);
            let sent = compare(&mut by_snapshot, &[("a", after)], Trust::Degraded);
            assert_eq!(sent.is_empty(), !is_sent);
            assert_eq!(by_event.held(), by_snapshot.held());
        }
    }
}

#[test]
fn a_withheld_lift_keeps_its_cause_unless_the_lock_is_back() {
    let repaid = Change {
        ended_because: Some(EndedBecause::Repaid),
        ..change("a", Free)
    };
    for expected in [repaid.clone(), change("a", Lock)] {
        let mut mirror = mirror(&[("a", Lock, Status::Stored)]);
        assert_eq!(compare(&mut mirror, &[("a", Lock)], Trust::Degraded), "");
        for event in [repaid.clone(), change("a", Free)] {
            assert!(mirror.on_event(event, Trust::Degraded).is_none());
        }
        let node = HashMap::from([("a".to_owned(), change("a", expected.measure))]);
        assert_eq!(mirror.on_snapshot(node, Trust::Full), [expected]);
        assert!(!mirror.needs_snapshot());
    }
}

#[test]
fn withheld_events_are_sent_later_whatever_the_stored_state_says() {
    let mut mirror = mirror(&[("a", Free, Status::Stored), ("b", Lock, Status::Stored)]);
    let removals = ["b", "c"].map(|it| Change::removal(it.to_owned()));
    for event in removals.into_iter().chain([change("a", Free)]) {
        assert!(mirror.on_event(event, Trust::Degraded).is_none());
        assert!(mirror.needs_snapshot());
    }
    let sent = compare(&mut mirror, &[("a", Free)], Trust::KnownCustomers);
    assert_eq!(sent, "a=NONE b=removed c=removed");
}

#[test]
fn without_the_stored_state_any_measure_may_ease_another() {
    let damaged = Mirror::new(mirror(&[("a", Free, Status::Uncertain)]).entries, None);
    for mut mirror in [mirror(&[]), damaged] {
        assert_eq!(compare(&mut mirror, &[("a", Review)], Trust::Degraded), "");
        assert!(
            mirror
                .on_event(change("a", Review), Trust::Degraded)
                .is_none()
        );
        assert_eq!(
            compare(&mut mirror, &[("a", Review)], Trust::KnownCustomers),
            "a=REVIEW"
        );
        assert!(
            mirror.needs_snapshot(),
            "a reset would lift the measures of unknown customers"
        );
        assert!(
            mirror
                .on_event(change("a", Lock), Trust::Degraded)
                .is_some()
        );
        assert_eq!(compare(&mut mirror, &[("a", Lock)], Trust::Full), "");
        assert!(!mirror.needs_snapshot());
        assert!(
            mirror
                .on_event(change("new", Review), Trust::Degraded)
                .is_some()
        );
    }
}

#[test]
fn locks_and_lifts_come_before_unrestricted_customers() {
    let mut mirror = mirror(&[("lifted", Lock, Status::Stored)]);
    let node = [
        change("free", Free),
        change("lifted", Free),
        change("new", Review),
    ];
    let changes = mirror.on_snapshot(
        node.map(|it| (it.reference.clone(), it)).into(),
        Trust::Full,
    );
    let order: Vec<_> = changes
        .iter()
        .map(|change| change.reference.as_str())
        .collect();
    assert_eq!(order, ["lifted", "new", "free"]);
}
