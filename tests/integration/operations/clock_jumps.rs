//! Real nodes whose system clock jumps.

use interlock_torture::clock::{ClockError, ClockLibrary, WrongClock};
use interlock_wire::v1::{self, ClockState, DegradedReason, Measure, Severity};

use crate::eventually;
use crate::operations::clocks::clock_is;
use crate::support::calls::{flag, lookup_request, raising, subject, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::node::Node;

const HOUR_MS: i64 = 3_600_000;
const YEAR_MS: i64 = 365 * 24 * HOUR_MS;

async fn restart_ahead(node: &mut Node, ahead_ms: i64) -> WrongClock {
    node.terminate().await;
    let library = ClockLibrary::compile(&node.home).expect("there is a C compiler");
    let clock = WrongClock::new(library, node.path("clock")).expect("the directory is writable");
    clock
        .set(ClockError::Ahead(ahead_ms))
        .expect("the file is writable");
    node.start_with_clock(&clock);
    node.answers().await;
    clock_is(node, ClockState::Wrong).await;
    clock
}

async fn look_up(node: &Node) -> Measure {
    let request = v1::LookupRequest {
        subjects: vec![subject(tag(1))],
        ..lookup_request()
    };
    let response = node
        .platform()
        .await
        .lookup(request)
        .await
        .expect("the node answers");
    response.get_ref().decisions[0].apply()
}

#[tokio::test]
async fn a_lone_member_keeps_its_data_until_the_operator_confirms() {
    let settings = "retention_every = '1s'\nlookups = { keep = '30d' }\n";
    let mut consortium = Consortium::found(&["acme"])
        .configure(settings)
        .run(1)
        .await;
    let acme = &mut consortium.nodes[0];
    let api = acme.api();
    let cli = |line: &str| run(&line.split(' ').chain(["--node", &api]).collect::<Vec<_>>());
    cli(&format!(
        "review override --tag {} --measure LOCK --until 1d --by li --why fraud",
        tag(1)
    ));
    assert_eq!(look_up(acme).await, Measure::Lock);
    assert!(cli("node clock confirm").starts_with("nothing to confirm"));

    let clock = restart_ahead(acme, YEAR_MS).await;
    let logs = std::fs::read_dir(acme.path("lookups")).expect("the log exists");
    let log = logs
        .flatten()
        .next()
        .expect("the look-up is still logged")
        .path();
    acme.signs().await;
    assert!(cli("node status").contains("interlock node clock confirm"));
    clock.set(ClockError::None).expect("the file is writable");
    clock_is(acme, ClockState::Good).await;
    assert_eq!(look_up(acme).await, Measure::Lock);

    clock
        .set(ClockError::Ahead(YEAR_MS))
        .expect("the file is writable");
    clock_is(acme, ClockState::Wrong).await;
    assert!(log.exists());
    assert!(cli("node clock confirm").starts_with("confirmed"));
    assert!(cli("audit").contains("CLOCK_CONFIRMED"));
    acme.kill();
    acme.start_with_clock(&clock);
    eventually("the log expires", async || {
        (!log.exists()).then_some(()).ok_or_else(String::new)
    })
    .await;
}

#[tokio::test]
async fn with_one_peer_down_a_node_signs_only_after_its_clock_is_corrected() {
    let mut consortium = Consortium::start(&["acme", "bolt", "coil"], 3).await;
    consortium.nodes[2].kill();
    let acme = &mut consortium.nodes[0];
    // A year ahead, peers also reject the node's certificate.
    for (number, ahead_ms) in [(2, 8 * HOUR_MS), (3, YEAR_MS)] {
        let clock = restart_ahead(acme, ahead_ms).await;
        let draft = flag(tag(number), Severity::High);
        let refused = acme
            .platform()
            .await
            .raise_flags(raising(draft.clone()))
            .await;
        assert_eq!(
            refused.expect_err("signing waits").code(),
            tonic::Code::Unavailable
        );
        clock.set(ClockError::None).expect("the file is writable");
        acme.signs().await;
        acme.raise(draft).await;
    }
}

#[tokio::test]
async fn a_clock_too_far_ahead_for_peers_to_correct_degrades_the_node() {
    let mut consortium = Consortium::start(&["acme", "bolt"], 2).await;
    let acme = &mut consortium.nodes[0];
    acme.raise(flag(tag(1), Severity::High)).await;
    let _clock = restart_ahead(acme, 20 * 24 * HOUR_MS).await;
    acme.degraded(&[DegradedReason::Clock]).await;
}

#[tokio::test]
async fn a_slow_clock_degrades_the_node_although_only_one_of_two_peers_is_up() {
    let mut consortium = Consortium::start(&["acme", "bolt", "coil"], 1).await;
    let bolt = &mut consortium.nodes[1];
    let library = ClockLibrary::compile(&bolt.home).expect("there is a C compiler");
    let clock = WrongClock::new(library, bolt.path("clock")).expect("the directory is writable");
    clock
        .set(ClockError::Ahead(-2 * HOUR_MS))
        .expect("the file is writable");
    bolt.start_with_clock(&clock);
    bolt.answers().await;
    bolt.degraded(&[DegradedReason::Clock]).await;
}

#[tokio::test]
async fn a_lone_member_is_degraded_while_its_last_record_lies_in_the_future() {
    let mut consortium = Consortium::start(&["acme"], 1).await;
    let acme = &mut consortium.nodes[0];
    acme.raise(flag(tag(2), Severity::High)).await;
    let clock = restart_ahead(acme, YEAR_MS).await;
    acme.raise(flag(tag(1), Severity::High)).await;
    clock.set(ClockError::None).expect("the file is writable");
    acme.terminate().await;
    acme.start();
    acme.answers().await;
    let confirm = ["node", "clock", "confirm", "--node", &acme.api()];
    run(&confirm);
    clock_is(acme, ClockState::Good).await;
    acme.degraded(&[DegradedReason::Clock]).await;
}
