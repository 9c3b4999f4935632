use Measure::{Lock, None as Free, Review};

use super::*;

fn change(reference: &str, measure: Measure) -> Change {
    Change::new(reference.to_owned(), String::new(), measure)
}

fn mirror(entries: &[(&str, Measure, Status)]) -> Mirror {
    let entry = |&(reference, measure, status): &(&str, Measure, Status)| {
        (reference.to_owned(), Entry::new(&change(reference, measure), status))
    };
    Mirror::new(entries.iter().map(entry).collect())
}

/// The changes for a snapshot, as sorted words.
fn compare(mirror: &mut Mirror, customers: &[(&str, Measure)], trust: Trust) -> String {
    let customers = customers.iter().map(|&(it, measure)| (it.to_owned(), change(it, measure)));
    let word = |it: Change| {
        format!("{}={}", it.reference, if it.removed { "removed" } else { it.measure.name() })
    };
    let words: BTreeSet<_> =
        mirror.on_snapshot(customers.collect(), trust).into_iter().map(word).collect();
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
    assert_eq!(compare(&mut mirror, &node, Trust::Degraded), "new=LOCK raised=LOCK");
    assert_eq!(Vec::from_iter(mirror.held()), ["eased", "gone", "lifted"]);
    assert_eq!(
        compare(&mut mirror, &node, Trust::KnownCustomers),
        "eased=REVIEW lifted=NONE new-free=NONE"
    );
    assert_eq!(Vec::from_iter(mirror.held()), ["gone"]);
    assert_eq!(compare(&mut mirror, &node, Trust::Full), "gone-free=removed gone=removed");
    assert_eq!(compare(&mut mirror, &node, Trust::Full), "");
    assert!(mirror.held().is_empty());
}

#[test]
fn an_interrupted_delivery_is_repeated_whatever_the_node_says() {
    let mut mirror = mirror(&[("a", Lock, Status::Uncertain), ("b", Lock, Status::Uncertain)]);
    assert_eq!(compare(&mut mirror, &[("a", Lock), ("b", Free)], Trust::Full), "a=LOCK b=NONE");
}

#[test]
fn only_this_run_suppresses_an_event() {
    let mut mirror = mirror(&[("a", Free, Status::Stored)]);
    for change in [change("a", Free), change("b", Free), Change::removal("b".to_owned())] {
        assert!(mirror.on_event(change.clone(), Trust::Full).is_some());
        assert!(mirror.on_event(change, Trust::Full).is_none());
    }
    assert!(mirror.on_event(change("b", Free), Trust::Full).is_some(), "registered again");
}

#[test]
fn a_node_that_is_catching_up_does_not_ease_a_held_lock() {
    let mut mirror = mirror(&[("a", Lock, Status::Stored)]);
    assert_eq!(compare(&mut mirror, &[("a", Free)], Trust::Degraded), "");
    assert!(mirror.on_event(change("a", Review), Trust::Degraded).is_none());
    assert!(mirror.on_event(change("a", Lock), Trust::Degraded).is_some());
    assert!(mirror.on_event(change("a", Free), Trust::Degraded).is_some(), "a real lift");
}

#[test]
fn locks_and_lifts_come_before_unrestricted_customers() {
    let mut mirror = mirror(&[("lifted", Lock, Status::Stored)]);
    let node = [change("free", Free), change("lifted", Free), change("new", Review)];
    let changes = mirror.on_snapshot(node.map(|it| (it.reference.clone(), it)).into(), Trust::Full);
    let order: Vec<_> = changes.iter().map(|change| change.reference.as_str()).collect();
    assert_eq!(order, ["lifted", "new", "free"]);
}
