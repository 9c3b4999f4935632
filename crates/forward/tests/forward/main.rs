//! The forwarder as a process, beside real nodes, a real Kafka broker and a webhook receiver.
//! `crates/forward/test` builds and runs it.

mod broker;
mod certificates;
mod forwarder;
mod kafka;
mod kills;
mod nginx;
mod node;
mod process;
mod proxy;
mod receiver;
mod webhook;

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::time::Duration;

use interlock_test_support::program::write_secret;
use interlock_test_support::wait::retry;

/// Each customer's measure, by reference.
type Measures = BTreeMap<String, String>;

/// Only a failing test waits this long.
const PATIENCE: Duration = Duration::from_secs(180);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Polls until `check` succeeds. A timeout shows its last error.
async fn eventually<T, E: Debug>(what: &str, check: impl AsyncFnMut() -> Result<T, E>) -> T {
    retry(PATIENCE, POLL_INTERVAL, check)
        .await
        .unwrap_or_else(|error| panic!("{what}: {error:#?}"))
}

/// Waits until a destination has exactly the node's customers and measures.
async fn converges(node: &node::Node, destination: impl Fn() -> Measures) {
    eventually("the destination equals the node", async || {
        let (expected, actual) = (node.measures().await?, destination());
        anyhow::ensure!(
            expected == actual,
            "the node has {expected:?}\nbut it has {actual:?}"
        );
        Ok(())
    })
    .await;
}

/// Waits until a destination has this measure for a customer, or no record.
async fn shows(destination: impl Fn() -> Measures, reference: &str, expected: Option<&str>) {
    eventually(&format!("{reference} is {expected:?}"), async || {
        let actual = destination().remove(reference);
        if actual.as_deref() == expected {
            Ok(())
        } else {
            Err(actual)
        }
    })
    .await;
}

fn reserve_address() -> std::net::SocketAddr {
    interlock_test_support::ports::reserve().expect("a port is available")
}
