//! When a node acknowledges records, depending on the size of its consortium.

use interlock_engine::replica::{Input, JournalEvent, default_seen_every};
use interlock_record::{Erase, EraseGround, FeedId, Span, Statement, StatementId};
use interlock_trials::checks::{agree, journal};
use interlock_trials::consortium::{Consortium, POLICY, Shape, feed, member};
use interlock_trials::network::{Faults, Network};

use crate::network::retention::erasure::erase;
use crate::network::storage::restarts::named;
use crate::network::support::world::{Lone, RawSigner, at, flag, secs};

/// A node that has received a flag from m1 at time 0.
fn node(members: u32) -> Lone {
    let mut lone = Lone::new(
        Consortium::new(&Shape {
            members,
            ..Shape::default()
        }),
        feed(0, 1),
    );
    receive(&mut lone, 1, 0, flag(1, at(0)));
    lone
}

/// Delivers a first record of a member's feed.
fn receive(lone: &mut Lone, from: u32, second: i64, statement: Statement) {
    let time = at(second * 1_000);
    let record = RawSigner::new(&lone.consortium, feed(from, 1)).sign(time, &[statement]);
    lone.take(time, &[&record]);
}

fn due(lone: &mut Lone, second: i64, every: Option<Span>) -> Vec<FeedId> {
    let seen = lone.replica.seen_due(at(second * 1_000), every);
    named(&seen).into_iter().map(|(feed, _)| feed).collect()
}

fn amend(lone: &mut Lone, edit: impl FnOnce(String) -> String) {
    let signers = lone.consortium.members();
    let charter = Consortium::amendment(&lone.consortium.charter, at(1), edit, &signers);
    let step = lone.step(at(1), vec![Input::ApplyCharter { ticket: 1, charter }]);
    assert_eq!(
        lone.replica.charters().newest().version,
        2,
        "{:?}",
        step.effects
    );
}

#[test]
fn the_interval_grows_above_ten_members_to_at_most_an_hour() {
    for (members, interval) in [
        (2, 60),
        (10, 60),
        (11, 72),
        (40, 960),
        (78, 3_600),
        (100, 3_600),
    ] {
        let mut lone = node(members);
        assert_eq!(due(&mut lone, interval - 1, None), [], "{members} members");
        assert_eq!(
            due(&mut lone, interval, None),
            [feed(1, 1)],
            "{members} members"
        );
    }
    assert_eq!(default_seen_every(usize::MAX), secs(3_600));
    assert_eq!(due(&mut node(100), 60, Some(secs(60))), [feed(1, 1)]);
}

#[test]
fn the_interval_follows_an_admission_without_a_restart() {
    let mut lone = node(10);
    let members = |text: &str| {
        let start = text.find("[[member]]").expect("it has members");
        text[start..].to_owned()
    };
    let larger = Consortium::new(&Shape {
        members: 12,
        ..Shape::default()
    });
    amend(&mut lone, |text| {
        text.replace(&members(&text), &members(&larger.charter.text))
    });
    assert_eq!(due(&mut lone, 85, None), []);
    assert_eq!(due(&mut lone, 86, None), [feed(1, 1)]);
}

#[test]
fn only_the_feed_with_a_requested_erasure_is_acknowledged_early() {
    let mut lone = node(100);
    let statement = StatementId([1; 32]);
    for (from, ground) in [(2, EraseGround::Retention), (3, EraseGround::Law)] {
        receive(
            &mut lone,
            from,
            10,
            Statement::Erase(Erase { statement, ground }),
        );
    }
    assert_eq!(due(&mut lone, 69, None), []);
    assert_eq!(
        due(&mut lone, 70, Some(secs(600))),
        [],
        "a configured interval is exact"
    );
    assert_eq!(due(&mut lone, 70, None), [feed(3, 1)]);
    assert_eq!(due(&mut lone, 3_599, None), []);
    assert_eq!(due(&mut lone, 3_600, None), [feed(1, 1), feed(2, 1)]);
}

#[test]
fn a_restart_does_not_begin_the_interval_again() {
    let mut lone = node(100);
    for (every, expected) in [
        (None, 1_860),
        (Some(secs(3_600)), 3_600),
        (Some(secs(600)), 1_860),
    ] {
        lone.reopen();
        assert_eq!(due(&mut lone, 1_800, every), []);
        assert_eq!(due(&mut lone, expected - 1, every), []);
        assert_eq!(due(&mut lone, expected, every), [feed(1, 1)]);
    }
}

/// Otherwise an erasure on the chosen branch would never become final.
#[test]
fn a_forked_feed_is_acknowledged_once_a_vote_has_chosen_its_branch() {
    let mut lone = node(20);
    let id = lone.replica.heads()[&feed(1, 1)]
        .id
        .expect("it has a record");
    receive(&mut lone, 1, 0, flag(2, at(0)));
    assert_eq!(due(&mut lone, 240, None), []);
    let key = format!("key = \"{}\"\n", lone.consortium.key(feed(1, 1)).public());
    let ended = format!("{key}last = {{ sequence = 1, id = \"{id}\" }}\n");
    amend(&mut lone, |text| text.replace(&key, &ended));
    assert_eq!(due(&mut lone, 241, None), [feed(1, 1)]);
}

#[test]
fn an_erased_flag_is_destroyed_after_a_minute_with_a_third_of_the_members_absent() {
    let policy = format!("[limits]\nmin_keep = \"1s\"\n{POLICY}");
    let shape = Shape {
        members: 21,
        policy: &policy,
        ..Shape::default()
    };
    let mut network = Network::new(Consortium::new(&shape), Faults::NONE, 1);
    network.see_every(None);
    network.publish(member(0), vec![flag(1, at(0))], None);
    network.run(secs(70));
    assert_eq!(network.replica(member(0)).final_height(feed(0, 1)), 0);
    for number in 14..21 {
        network.kill(member(number));
    }
    let flagged = network.published().next().expect("the flag");
    network.publish(member(0), vec![erase(flagged)], None);
    network.run(secs(65));
    for number in 0..14 {
        let entries = journal(network.ledger(member(number)));
        assert!(
            entries
                .iter()
                .any(|entry| matches!(entry.event, JournalEvent::Erased { .. }))
        );
    }
    for number in 14..21 {
        network.restart(member(number));
    }
    network.calm();
    agree(&network).expect("the others have caught up");
}
