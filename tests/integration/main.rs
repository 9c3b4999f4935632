//! Real nodes of the real program over real sockets: what a consortium promises, and what it does
//! when somebody in it or outside it means harm.
//!
//! Nothing here sleeps to let things happen: [`eventually`] polls for a condition, with a deadline.

mod absent_members;
mod alerting;
mod amending;
mod applicants;
mod applications;
mod approvals;
mod auditing;
mod backing_up;
mod backup_job;
mod bad_input;
mod borrowers;
mod breaker;
mod calls;
mod canaries;
mod casework;
mod charter_history;
mod charter_mistakes;
mod clock_jumps;
mod clocks;
mod cluster;
mod colluding;
mod compact_rows;
mod compatibility;
mod connecting;
mod console_session;
mod consortium;
mod containers;
mod counter;
mod counter_operator;
mod custody;
mod customers;
mod deciding;
mod demo;
mod disputing;
mod doctoring;
mod encrypting;
mod enduring;
mod equivocating;
mod erasing;
mod explaining;
mod failover;
mod feeds;
mod flooding;
mod fork_recovery;
mod golden;
mod governed;
mod health;
mod hostile;
mod importing;
mod independence;
mod joining;
mod json;
mod lateness;
mod lender_names;
mod lifecycle;
mod lists;
mod loan_batches;
mod loans;
mod lookup_logging;
mod losing;
mod mailbox;
mod moving;
mod needles;
mod newer_rules;
mod nginx;
mod node;
mod operators;
mod outcomes;
mod oversized;
mod own_head;
mod paging;
mod path_authority;
mod peppers;
mod playing;
mod previews;
mod process;
mod production;
mod program;
mod protection;
mod proving;
mod readiness;
mod recovering;
mod redress;
mod reflecting;
mod refusing;
mod reinstalling;
mod released;
mod reporting;
mod restarting;
mod retaining;
mod reviewing;
mod safeguards;
mod sandbox;
mod service_manager;
mod shared_stream;
mod sso;
mod starting;
mod stepping;
mod streaming_lookup;
mod succession;
mod supporting;
mod suspending;
mod timers;
mod tokens;
mod torture;
mod trimming;
mod trustee;
mod tutorial;
mod undialable;
mod voting;
mod watching;
mod withholding;
mod writing;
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
