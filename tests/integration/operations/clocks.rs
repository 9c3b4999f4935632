//! Nodes whose clocks are wrong: what their operators, their backends and load balancers are told.

use interlock_record::{Span, Time};
use interlock_wire::v1::{self, ClockState, DecisionChange, Measure, Scope, Severity};
use tonic::Code;
use tonic::transport::Endpoint;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

use crate::eventually;
use crate::support::calls::{flag, instant, lookup_request, raising, subject, tag};
use crate::support::commands::CONSENT;
use crate::support::consortium::{Consortium, run};
use crate::support::node::Node;
use crate::support::stepped_clock::step;

/// In µs.
const HOUR: i64 = 3_600_000_000;
const NOON: &str = "2026-03-01T12:00:00Z";
/// When what was announced at noon is in force.
const LATER: &str = "2026-03-01T12:00:03Z";

/// Has a node's clock stand at this time from its next start on.
pub(crate) fn set_clock(node: &Node, at: &str) {
    let path = node.path("node.toml");
    let config = std::fs::read_to_string(&path).expect("it is there");
    let (before, after) = config
        .split_once("[api]")
        .expect("every configuration has one");
    let before = before.split("[clock]").next().expect("something");
    let clock = format!("{before}[clock]\nstands_at = \"{at}\"\ncompared = true\n[api]{after}");
    std::fs::write(path, clock).expect("it is ours");
}

pub(crate) async fn serves(node: &Node, service: &str) -> bool {
    let channel = Endpoint::from_shared(node.api())
        .expect("an address")
        .connect()
        .await;
    let mut client = HealthClient::new(channel.expect("it answers"));
    let request = HealthCheckRequest {
        service: service.to_owned(),
    };
    let status = client
        .check(request)
        .await
        .expect("it answers")
        .into_inner()
        .status();
    status == ServingStatus::Serving
}

/// Whether two times or offsets are the same but for what clocks differ while they are stepped.
fn is_near(a: i64, b: i64) -> bool {
    (a - b).abs() < 1_000_000
}

/// Waits until it is known whether a node's clock is right; what is wrong with it, if anything.
pub(crate) async fn clock_is(node: &Node, expected: ClockState) -> (v1::ClockStatus, String) {
    eventually(
        &format!("the clock of {} is {expected:?}", node.name),
        async || {
            let status = node.status().await;
            let clock = status.clock.clone().expect("it is given");
            if clock.state() == expected {
                Ok((clock, status.not_signing))
            } else {
                Err(format!("{status:?}"))
            }
        },
    )
    .await
}

/// Looks a borrower up until this measure is to be applied; how fresh that answer is.
async fn looked_up(node: &Node, number: u8, expected: Measure) -> v1::Freshness {
    eventually(&format!("{} answers {expected:?}", node.name), async || {
        let request = v1::LookupRequest {
            subjects: vec![subject(tag(number))],
            ..lookup_request()
        };
        let answer = node
            .platform()
            .await
            .lookup(request)
            .await
            .expect("it answers")
            .into_inner();
        if answer.decisions[0].apply() == expected {
            Ok(answer.freshness.expect("it is given"))
        } else {
            Err(format!("{answer:?}"))
        }
    })
    .await
}

/// A node with a wrong clock tells load balancers and, once, its log; operators still reach it.
async fn warns(node: &Node) {
    eventually("load balancers are told", async || {
        let serving = serves(node, "").await || serves(node, "interlock.v1.Platform").await;
        if serving {
            Err("it serves".to_owned())
        } else {
            Ok(())
        }
    })
    .await;
    assert!(
        serves(node, "interlock.v1.Operator").await,
        "operators need it now"
    );
    let log = std::fs::read_to_string(node.path("node.log")).expect("text");
    assert_eq!(
        log.matches("this node's clock is wrong: ").count(),
        1,
        "{log}"
    );
}

/// Has the clocks of nodes that began at these times go on until what was announced is in force: by so
/// little at once that no clock is wrong meanwhile.
async fn pass_notice(nodes: &[Node], began: &[&str]) {
    for ms in [500, 1_000, 1_500, 2_000, 2_500, 3_000] {
        for (node, began) in nodes.iter().zip(began) {
            let to = began
                .parse::<Time>()
                .expect("a time")
                .plus(Span::from_millis(ms));
            step(node, &to.to_string()).await.expect("it goes on");
        }
    }
}

/// Two of three members lock a borrower, and all three know it.
async fn locked() -> Consortium {
    let consortium = Consortium::found(&["acme", "bolt", "coil"]);
    consortium
        .nodes
        .iter()
        .for_each(|node| set_clock(node, NOON));
    let consortium = consortium.run(3).await;
    for node in &consortium.nodes[1..] {
        node.raise(flag(tag(1), Severity::Critical)).await;
    }
    consortium.agreed().await;
    pass_notice(&consortium.nodes, &[NOON; 3]).await;
    for node in &consortium.nodes {
        looked_up(node, 1, Measure::Lock).await;
    }
    consortium
}

/// What whoever follows a node's decisions believes of a borrower: the measure that is announced, in
/// force, and applied.
async fn told(node: &Node, number: u8) -> [Measure; 3] {
    let mut told = [Measure::None; 3];
    for event in node.all_events(tag(number)).await {
        let place = match (event.change(), event.scope()) {
            (DecisionChange::Announced | DecisionChange::Revised, Scope::Consortium) => 0,
            (DecisionChange::Effective, Scope::Consortium) => 1,
            (DecisionChange::Applied, _) => 2,
            _ => continue,
        };
        told[place] = event.to();
    }
    told
}

#[tokio::test]
async fn a_node_with_a_wrong_clock_says_so_and_goes_by_the_time_of_the_others() {
    let clocks = ["2026-03-01T13:00:00Z", "2026-03-01T11:00:00Z", NOON, NOON];
    let mut consortium = Consortium::found(&["ahead", "behind", "coil", "dune"]);
    for (node, at) in consortium.nodes.iter_mut().zip(clocks) {
        set_clock(node, at);
        node.start();
    }
    for node in &consortium.nodes {
        node.answers().await;
    }
    let [ahead, behind, coil, dune] = &consortium.nodes[..] else {
        unreachable!("four nodes")
    };
    for good in [coil, dune] {
        clock_is(good, ClockState::Good).await;
        good.signs().await;
        good.raise(flag(tag(1), Severity::Critical)).await;
    }
    consortium.agreed().await;
    pass_notice(&consortium.nodes, &clocks).await;
    let as_of: Time = LATER.parse().expect("a time");
    for (node, offset) in [(ahead, HOUR), (behind, -HOUR)] {
        let (clock, not_signing) = clock_is(node, ClockState::Wrong).await;
        assert!(
            clock
                .ahead_micros
                .is_some_and(|ahead| is_near(ahead, offset)),
            "{clock:?}"
        );
        let side = if offset > 0 { "ahead of" } else { "behind" };
        let problem = format!("{side} those of more than half of the other groups: correct it");
        assert!(not_signing.contains(&problem), "{not_signing}");
        for diagnostic in [
            clock.problem_diagnostic,
            node.status().await.not_signing_diagnostic,
        ] {
            assert_eq!(
                diagnostic.expect("a code").code(),
                v1::DiagnosticCode::ClockSkewed
            );
        }
        let refused = node
            .platform()
            .await
            .raise_flags(raising(flag(tag(2), Severity::High)))
            .await;
        assert_eq!(
            refused.expect_err("it does not sign").code(),
            Code::Unavailable
        );
        let freshness = looked_up(node, 1, Measure::Lock).await;
        let answered = instant(freshness.as_of);
        assert!(
            is_near(answered.micros(), as_of.micros()),
            "{answered}: the time of the others"
        );
        assert_eq!(
            freshness.clock.expect("it is given").state(),
            ClockState::Wrong
        );
        warns(node).await;
        let line = format!("lookup --tag {} {CONSENT} --node {}", tag(1), node.api());
        let lookup = run(&line.split(' ').collect::<Vec<_>>());
        let status = run(&["node", "status", "--node", &node.api()]);
        for (shown, title) in [(lookup, "CLOCK WRONG: "), (status, "clock        WRONG: ")] {
            let line = shown.lines().find(|line| line.starts_with(title));
            assert!(line.is_some_and(|line| line.contains(&problem)), "{shown}");
        }
        let peers = coil.peers().await.peers;
        let peer = peers
            .iter()
            .find(|peer| peer.member == node.name)
            .expect("it is a member");
        assert!(
            peer.clock_ahead_micros
                .is_some_and(|ahead| is_near(ahead, offset)),
            "{peer:?}"
        );
    }
    let shown = run(&["node", "peers", "--node", &coil.api()]);
    assert!(
        shown
            .lines()
            .next()
            .is_some_and(|titles| titles.contains("CLOCK")),
        "{shown}"
    );
    for good in [coil, dune] {
        let clock = looked_up(good, 1, Measure::Lock)
            .await
            .clock
            .expect("it is given");
        assert_eq!(clock.state(), ClockState::Good, "others are not disturbed");
        assert!(serves(good, "").await && serves(good, "interlock.v1.Platform").await);
    }
}

#[tokio::test]
async fn a_node_that_reaches_nobody_knows_that_its_clock_is_behind() {
    let mut consortium = locked().await;
    consortium.nodes.iter_mut().for_each(Node::kill);
    let alone = &mut consortium.nodes[0];
    set_clock(alone, "2026-03-01T11:00:00Z");
    alone.start();
    alone.answers().await;
    let (clock, _) = clock_is(alone, ClockState::Wrong).await;
    assert!(
        clock.ahead_micros.is_some_and(|ahead| ahead <= -HOUR),
        "{clock:?}"
    );
    let freshness = looked_up(alone, 1, Measure::Lock).await;
    assert_eq!(freshness.clock, Some(clock));
    warns(alone).await;
}

#[tokio::test]
async fn a_lock_that_a_wrong_clock_has_ended_is_told_again() {
    let mut consortium = locked().await;
    assert_eq!(told(&consortium.nodes[0], 1).await, [Measure::Lock; 3]);
    consortium.nodes.iter_mut().for_each(Node::kill);
    let alone = &mut consortium.nodes[0];
    // A flag counts for 180 days.
    set_clock(alone, "2027-03-01T12:00:00Z");
    alone.start();
    alone.answers().await;
    looked_up(alone, 1, Measure::None).await;
    assert_eq!(told(alone, 1).await, [Measure::None; 3]);
    alone.kill();
    consortium
        .nodes
        .iter()
        .for_each(|node| set_clock(node, "2026-03-01T12:00:10Z"));
    let consortium = consortium.run(3).await;
    let node = &consortium.nodes[0];
    let clock = looked_up(node, 1, Measure::Lock)
        .await
        .clock
        .expect("it is given");
    assert_eq!(clock.state(), ClockState::Good);
    eventually("the lock is told again", async || {
        let told = told(node, 1).await;
        if told == [Measure::Lock; 3] {
            Ok(())
        } else {
            Err(format!("{told:?}"))
        }
    })
    .await;
}
