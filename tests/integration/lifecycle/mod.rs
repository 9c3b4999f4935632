//! A model-based test of the borrower lifecycle: random histories run on real nodes, through the public API
//! and the command line, and after each operation the nodes must agree with a model of what happened.
//!
//! To add an operation, give it a variant and a weight in `history`, a precondition and an effect in `model`,
//! and its calls in `driver`. If it leads to a new state worth testing, name that in `coverage`.

mod cast;
mod cluster;
mod coverage;
mod driver;
mod history;
mod known_faults;
mod model;
mod regressions;
mod violation;
mod with_counter;

use self::cluster::Target;
use self::history::Op;
use self::violation::Violation;

/// Replaces the seeds: `7` or `100..200`.
const SEED: &str = "SEED";
/// Replaces the program under test.
const PROGRAM: &str = "INTERLOCK_PROGRAM";

#[tokio::test]
async fn random_histories() {
    check_seeds(target(), common_seeds).await;
}

#[tokio::test]
async fn a_clerk_alone() {
    check_clerk_alone(target(), 0..1).await;
}

mod ci {
    use super::coverage::{RARE, seeds_reaching};

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn random_histories() {
        super::check_seeds(super::target(), || {
            seeds_reaching(RARE, 20..200, &super::common_seeds(), super::history::generate)
        })
        .await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL: runs in `scripts/test ci`"]
    async fn on_a_cluster() {
        // This seed has every kind of disruption.
        super::check_seeds(super::target().with_siblings(), || vec![0]).await;
    }
}

mod full {
    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test full`"]
    async fn random_histories() {
        super::check_seeds(super::target(), || (0..200).collect()).await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test full`"]
    async fn a_clerk_alone() {
        super::check_clerk_alone(super::target(), 1..60).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL: runs in `scripts/test full`"]
    async fn on_a_cluster() {
        super::check_seeds(super::target().with_siblings(), || (1..22).collect()).await;
    }
}

fn common_seeds() -> Vec<u64> {
    coverage::seeds_reaching(coverage::COMMON, 0..20, &[], history::generate)
}

fn target() -> Target {
    Target::new(std::env::var_os(PROGRAM).unwrap_or(env!("CARGO_BIN_EXE_interlock").into()))
}

async fn check_seeds(target: Target, default: impl FnOnce() -> Vec<u64>) {
    if target.has_siblings {
        check(target, "full::on_a_cluster -- --ignored", default, |seed, ops| {
            history::disrupt(seed, &ops)
        })
        .await;
    } else if target.has_counter_database {
        check(target, "ci::random -- --ignored", default, |_, ops| ops).await;
    } else {
        check(target, "random", default, |_, ops| ops).await;
    }
}

async fn check_clerk_alone(target: Target, seeds: std::ops::Range<u64>) {
    check(target, "a_clerk_alone", || seeds.collect(), history::act_alone).await;
}

/// Runs each seed's history as `edit` changes it. `test` is for the command that repeats a failure.
async fn check(
    target: Target,
    test: &str,
    default: impl FnOnce() -> Vec<u64>,
    edit: fn(u64, Vec<Op>) -> Vec<Op>,
) {
    let number = |text: &str| text.parse::<u64>().expect("SEED is a number or a range");
    let seeds = std::env::var(SEED).ok().map_or_else(default, |text| match text.split_once("..") {
        Some((start, end)) => (number(start)..number(end)).collect(),
        None => vec![number(&text)],
    });
    let program = std::env::var(PROGRAM).map(|it| format!("{PROGRAM}={it} ")).unwrap_or_default();
    let module = if target.has_counter { "with_counter::" } else { "" };
    for seed in seeds {
        let command = format!(
            "{program}{SEED}={seed} scripts/test --test integration lifecycle::{module}{test}"
        );
        // Also identifies the history if a node crashes.
        println!("{command}");
        let ops = edit(seed, target.history(seed));
        if let Some((violation, length)) = driver::run(&target, seed, &ops, None).await {
            println!("{violation}\nShrinking {:?}", &ops[..length]);
            let (violation, ops) = shrink(&target, seed, violation, &ops[..length]).await;
            panic!("{}\nTo repeat: {command}", describe(&violation, &ops));
        }
    }
}

async fn shrink(
    target: &Target,
    seed: u64,
    mut violation: Violation,
    ops: &[Op],
) -> (Violation, Vec<Op>) {
    let ops = history::shrink(ops.to_vec(), async |ops| {
        let length;
        (violation, length) = driver::run(target, seed, ops, Some(violation.check)).await?;
        Some(length)
    })
    .await;
    (violation, ops)
}

/// The history is in the syntax of `regressions`.
fn describe(violation: &Violation, ops: &[Op]) -> String {
    let lines: Vec<String> = ops.iter().map(|op| format!("    {op:?},")).collect();
    format!("Violated {violation}\nafter this history:\n{}", lines.join("\n"))
}
