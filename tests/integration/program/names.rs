//! Commands under their older names do the very same: scripts written against those go on working.

use crate::program::fake::{FakeNode, Shared};
use crate::program::online::ask;
use crate::program::{ProgramExit, run};

/// Older names beside the present ones, one of each shape.
const NAMES: [(&str, &str); 8] = [
    ("check", "lookup"),
    ("held", "breaker list"),
    ("clock confirm", "node clock confirm"),
    ("decision verify", "proof verify"),
    ("sim replay", "events evaluate"),
    ("scenario", "events"),
    ("scenario population", "events generate"),
    ("scenario delinquency", "events delinquency"),
];

fn words<'a>(name: &'a str, more: &[&'a str]) -> Vec<&'a str> {
    name.split(' ').chain(more.iter().copied()).collect()
}

fn same(older: &ProgramExit, present: &ProgramExit) {
    assert_eq!(
        (older.code, &older.stdout, &older.stderr),
        (present.code, &present.stdout, &present.stderr)
    );
}

#[test]
fn older_names_take_the_same_options() {
    for (older, present) in NAMES {
        same(
            &run(&words(older, &["--help"])),
            &run(&words(present, &["--help"])),
        );
        same(
            &run(&words(older, &["--nothing"])),
            &run(&words(present, &["--nothing"])),
        );
    }
}

#[test]
fn older_names_do_the_same_without_a_node() {
    let lenders = ["--lender", "a", "--lender", "b"];
    let both = |older, present, more: &[&str], code| {
        let (old, new) = (run(&words(older, more)), run(&words(present, more)));
        same(&old, &new);
        assert_eq!(new.code, Some(code), "{new:?}");
        assert!(!new.stdout.is_empty() || code != 0, "{new:?}");
    };
    let population = [&lenders[..], &["--borrowers", "50", "-o", "json"]].concat();
    both("scenario population", "events generate", &population, 0);
    let absent = [&["absent.csv"], &lenders[..]].concat();
    both("scenario delinquency", "events delinquency", &absent, 3);
    let trial = [
        "--seed",
        "3",
        "--members",
        "5",
        "--lasts",
        "4m",
        "--faults",
        "3",
    ];
    both("sim fuzz", "sim chaos", &trial, 0);
}

#[tokio::test]
async fn older_names_do_the_same_at_a_node() {
    let shared = Shared::default();
    let node = FakeNode::start(&shared, "acme").await;
    let device = ["--device", "d1", "--at-least", "NONE"];
    for (older, present, more, code) in [
        ("check", "lookup", &device[..], 1),
        ("held", "breaker list", &["--limit", "3"], 0),
        (
            "held",
            "breaker list",
            &["--member", "acme", "-o", "json"],
            0,
        ),
        ("release", "breaker accept", &["acme/1", "4711"], 5),
    ] {
        let (old, new) = (
            ask(&node, &words(older, more)).await,
            ask(&node, &words(present, more)).await,
        );
        same(&old, &new);
        assert_eq!(new.code, Some(code), "{new:?}");
    }
    let accept = ["bolt/1", "4711", "--idempotency-key", "k"];
    let old = ask(&node, &words("release", &accept)).await;
    let new = ask(&node, &words("breaker accept", &accept)).await;
    assert!(
        new.ended(0).starts_with(old.ended(0).trim_end()),
        "{old:?} {new:?}"
    );
    assert_eq!(shared.memory().publishes, 1, "the same write");
}
