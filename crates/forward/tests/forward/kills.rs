//! Kills the node, both forwarders and the broker in turn while customers change. `SEED` selects the changes.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use interlock_client::Measure;
use interlock_trials::dice::Dice;

use crate::broker::Broker;
use crate::forwarder::Forwarder;
use crate::node::{Backend, Node};
use crate::receiver::{Mode, Receiver};
use crate::{converges, eventually};

const TOPIC: &str = "measures";
const CUSTOMERS: u64 = 40;

mod ci {
    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs a Kafka broker"]
    async fn one_round() {
        Box::pin(super::kill_in_turn(1)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes minutes"]
async fn many_rounds() {
    Box::pin(kill_in_turn(12)).await;
}

async fn kill_in_turn(rounds: u64) {
    let seed = std::env::var("SEED").map_or(rounds, |seed| seed.parse().expect("a number"));
    println!("SEED={seed}");
    let mut broker = Broker::start().await;
    let (mut node, receiver) = (Node::alone().await, Receiver::start().await);
    broker.create(TOPIC, "compact").await;
    receiver.set_mode(Mode::Flaky);
    // Customers who were never restricted arrive only with a resync. The first address is never up.
    let keys = format!(
        "address = 'http://{},http://{}'\nresync_interval = '5s'",
        crate::reserve_address(),
        node.address
    );
    let mut forwarders = [broker.sasl(TOPIC, "SCRAM-SHA-512"), receiver.section()]
        .map(|section| Forwarder::start_with(&node, &keys, &section));
    let mut dice = Dice::new(seed);
    for _ in 0..rounds {
        let changes = Arc::new(AtomicU64::new(0));
        let load = change_customers(node.backend.clone(), dice.next(), changes.clone());
        let load = tokio::spawn(load);
        for victim in 0..4 {
            for forwarder in &forwarders {
                forwarder
                    .reports("delivered_total", |count| count > 0)
                    .await;
            }
            advance(&changes, 1 + dice.below(100)).await;
            let process = match victim {
                0 => &mut node.process,
                1 | 2 => &mut forwarders[victim - 1].process,
                _ => &mut broker.process,
            };
            process.kill();
            if victim > 0 {
                advance(&changes, 1 + dice.below(100)).await;
            }
            process.start();
        }
        load.abort();
        converges(&node, || broker.measures(TOPIC)).await;
        converges(&node, || receiver.measures()).await;
    }
    let measures = receiver.measures();
    assert!(
        ["LOCK", "NONE"]
            .iter()
            .all(|it| measures.values().any(|measure| measure == it))
    );
}

async fn advance(changes: &AtomicU64, count: u64) {
    let goal = changes.load(Ordering::Relaxed) + count;
    let has_advanced = async || {
        (changes.load(Ordering::Relaxed) >= goal)
            .then_some(())
            .ok_or(())
    };
    eventually("customers change", has_advanced).await;
}

async fn change_customers(backend: Backend, seed: u64, changes: Arc<AtomicU64>) {
    let mut dice = Dice::new(seed);
    let mut pace = tokio::time::interval(std::time::Duration::from_millis(20));
    pace.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        pace.tick().await;
        let [reference, other] = [(); 2].map(|()| format!("C-{}", dice.below(CUSTOMERS)));
        let result = match dice.below(10) {
            0..3 => backend.add(&reference, &reference).await,
            3 => backend.add(&reference, &other).await,
            4 => backend.remove(&reference).await,
            5 => backend.impose(&reference, Measure::Freeze, 2).await,
            6 | 7 => backend.impose(&reference, Measure::None, 3_600).await,
            _ => backend.impose(&reference, Measure::Lock, 3_600).await,
        };
        // Calls fail while the node is down, and for customers who are not registered.
        changes.fetch_add(result.is_ok().into(), Ordering::Relaxed);
    }
}
