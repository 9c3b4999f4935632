//! A node with only its required keys, and calls with only their required fields, give the right result or a
//! refusal that names the cause. Other directories test each safeguard in depth.

mod access;
mod checks;
mod flags;
mod founding;
mod loans;

use serde_json::Value;

use crate::importing::person;
use crate::support::commands::{CONSENT, cli, json};
use crate::support::consortium::{Consortium, run};
use crate::support::node::Node;

/// Seven hours ahead of UTC and one behind China, so that a time in either of those would be noticed.
const TIME_ZONE: &str = "Asia/Jakarta";

/// A consortium with the recommended policy for flags alone. No node runs yet.
fn found(members: &[&str]) -> Consortium {
    found_with(members, &["--flags-only"])
}

/// The same with the activity rules and a counter.
fn found_with_counter(members: &[&str]) -> Consortium {
    found_with(members, &[]).with_counter()
}

fn found_with(members: &[&str], options: &[&str]) -> Consortium {
    let policy = run(&[&["policy", "show", "cautious"], options].concat());
    let consortium = Consortium::found_with(members, &policy);
    for node in &consortium.nodes {
        let required = format!(
            "charter = 'charter.toml'\nmember = '{}'\nfeed_key = 'feed.key'\npepper = 'pepper.key'\n\
             data = 'data'\ncountry = 'CN'\ntime_zone = '{TIME_ZONE}'\n",
            node.name
        );
        std::fs::write(node.path("node.toml"), required).expect("the directory is writable");
    }
    consortium
}

/// The option that names a borrower.
fn borrower(number: usize) -> String {
    format!("--id-number {}", person(number))
}

/// A check of a new application.
fn check(node: &Node, number: usize) -> Value {
    let who = borrower(number);
    json(
        node,
        &format!("activity check {who} --case-ref A-1 {CONSENT}"),
    )
}

/// Requires a command to fail with a message that has these words.
#[track_caller]
fn assert_refused(node: &Node, line: &str, cause: &str) {
    let message = cli(node, "", line).expect_err(line);
    assert!(message.contains(cause), "{line}: {message}");
}
