//! Real nodes of the real program over real sockets: what a consortium promises, and what it does
//! when somebody in it or outside it means harm.
//!
//! Nothing here sleeps to let things happen: [`eventually`] polls for a condition, with a deadline.

mod api;
mod borrowers;
mod casework;
mod cluster;
mod counter;
mod counter_operator;
mod decisions;
mod defaults;
mod docs;
mod feeds;
mod governance;
mod importing;
mod lifecycle;
mod loans;
mod operations;
mod privacy;
mod program;
mod protection;
mod redress;
mod released;
mod replication;
mod reporting;
mod safeguards;
mod sandbox;
mod sso;
mod standing;
mod storage;
mod support;
mod torture;
mod upgrade;
mod voting;
mod year;

use interlock_test_support::wait::{DEADLINE, POLL, eventually};

/// Waits for something that comes by itself.
async fn soon<T>(what: &str, coming: impl Future<Output = T>) -> T {
    let Ok(came) = tokio::time::timeout(DEADLINE, coming).await else {
        panic!("{what}: not within {DEADLINE:?}")
    };
    came
}

/// The seeds that `SEED` selects: a number, or a range such as `0..8`.
fn seeds() -> Option<Vec<u64>> {
    let number = |text: &str| text.parse::<u64>().expect("SEED is a number or a range");
    let text = std::env::var("SEED").ok()?;
    Some(match text.split_once("..") {
        Some((start, end)) => (number(start)..number(end)).collect(),
        None => vec![number(&text)],
    })
}
