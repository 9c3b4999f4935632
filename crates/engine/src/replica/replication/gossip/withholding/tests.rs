//! The history of heads is bounded, and peers that do not deliver are asked last.

use interlock_record::FeedNumber;

use super::*;

fn at(secs: i64) -> Time {
    Time::from_micros(secs * 1_000_000).expect("in range")
}

fn feed() -> FeedId {
    FeedId {
        member: "acme".parse().expect("a member id"),
        number: FeedNumber(1),
    }
}

#[test]
fn the_history_tells_since_when_a_record_is_here() {
    let mut past = HeadHistory::default();
    assert_eq!(past.held_since(feed(), 0), Time::MIN);
    past.head_reached(feed(), 8, at(100));
    // What was there before the first is as old as can be.
    assert_eq!(past.held_since(feed(), 3), Time::MIN);
    assert_eq!(past.held_since(feed(), 7), at(100));
    past.head_reached(feed(), 9, at(100));
    assert_eq!(past.held_since(feed(), 8), at(101));
    past.head_reached(feed(), 10, at(101));
    assert_eq!(past.held_since(feed(), 8), at(101));
    assert_eq!(past.held_since(feed(), 9), at(101));
}

#[test]
fn the_history_is_bounded_and_covers_every_age() {
    let mut past = HeadHistory::default();
    for second in 1..=100_000_i64 {
        past.head_reached(feed(), second.unsigned_abs(), at(second));
        assert!(past.0[&feed()].len() <= MAX_REMEMBERED_HEADS);
    }
    assert_eq!(past.held_since(feed(), 0), at(1));
    for age in [1_i64, 10, 60, 1_000, 50_000] {
        let since = past.held_since(feed(), (100_000 - age).unsigned_abs());
        let told = at(100_000).since(since).micros() / 1_000_000;
        assert!(
            told <= age && told * 5 >= age * 4 - 5,
            "{age} s are told as {told} s"
        );
    }
}

#[test]
fn a_peer_that_does_not_deliver_is_asked_last_until_it_delivers_or_time_passes() {
    let mut delivery = PeerDelivery::default();
    // A pull only for a proof proves nothing.
    delivery.asked(false);
    delivery.pull_ended(false, at(0));
    assert!(!delivery.is_asked_last(at(0)));
    delivery.asked(true);
    delivery.pull_ended(false, at(0));
    assert!(delivery.is_asked_last(at(599)));
    assert!(!delivery.is_asked_last(at(600)));
    delivery.asked(true);
    delivery.pull_ended(true, at(1));
    assert!(!delivery.is_asked_last(at(1)));
    assert_eq!(delivery.undelivered, 1);
}

#[test]
fn a_peer_that_does_not_deliver_gets_a_growing_back_off() {
    let mut delivery = PeerDelivery::default();
    delivery.dialled(at(0));
    let mut rests = Vec::new();
    for _ in 0..7 {
        delivery.asked(true);
        delivery.pull_ended(false, at(0));
        rests.push(delivery.backoff().micros() / 1_000_000);
    }
    assert_eq!(rests, [1, 2, 4, 8, 16, 16, 16]);
    delivery.asked(true);
    delivery.pull_ended(true, at(0));
    assert_eq!(delivery.backoff(), Span::from_secs(1));
}

#[test]
fn a_pull_that_ends_after_its_stream_is_no_sign() {
    let mut delivery = PeerDelivery::default();
    for second in 0..4 {
        delivery.dialled(at(second));
        delivery.asked(true);
        delivery.dial_lost();
        delivery.pull_ended(false, at(second));
    }
    assert_eq!(
        (delivery.undelivered, delivery.undelivered_in_a_row),
        (4, 0)
    );
    assert!(delivery.is_asked_last(at(4)));
}

#[test]
fn pulls_that_cannot_be_told_apart_are_not_judged() {
    let mut delivery = PeerDelivery::default();
    delivery.asked(true);
    delivery.dialled(at(0));
    delivery.asked(true);
    delivery.pull_ended(false, at(1));
    delivery.asked(true);
    delivery.pull_ended(false, at(1));
    delivery.pull_ended(false, at(1));
    assert_eq!(delivery.undelivered, 0);
    delivery.asked(true);
    delivery.pull_ended(false, at(2));
    assert_eq!(
        (delivery.undelivered, delivery.undelivered_in_a_row),
        (1, 1)
    );
    // An end without a pull is nothing.
    delivery.pull_ended(false, at(3));
    assert_eq!(delivery.undelivered, 1);
    delivery.dial_lost();
    assert_eq!(delivery.undelivered_in_a_row, 0);
    assert!(delivery.is_asked_last(at(4)));
}
