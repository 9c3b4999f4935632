//! What an export costs for a borrower with many loans.

use super::{ACME, BOLT, COIN, Lenders, export, request};
use crate::support::approvals::owner;
use crate::support::node::Node;

const LOANS: usize = 300;
/// Exports are repeated for this much CPU time, in the kernel's ticks of 10 ms.
const MIN_TICKS: u32 = 30;

fn cpu_ticks(node: &Node) -> u32 {
    let stat = std::fs::read_to_string(format!("/proc/{}/stat", node.process_id()));
    let stat = stat.expect("the node runs");
    let (_, fields) = stat.rsplit_once(')').expect("the name is in brackets");
    let user_and_system = fields.split_whitespace().skip(11).take(2);
    user_and_system
        .map(|it| it.parse::<u32>().expect("a number"))
        .sum()
}

/// The node's CPU time for one export, in ms.
async fn cpu_ms(node: &Node) -> f64 {
    let client = owner(node);
    let before = cpu_ticks(node);
    let mut exports = 0;
    while cpu_ticks(node) < before + MIN_TICKS {
        assert_eq!(export(&client, request()).await.0.len(), LOANS);
        exports += 1;
    }
    f64::from(10 * (cpu_ticks(node) - before)) / f64::from(exports)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_loan_costs_no_more_if_its_borrower_has_hundreds() {
    let it = Lenders::start(|_| {}).await;
    let overdue = |n: usize, who| it.overdue(&format!("L-{n}"), who, 65);
    it.report(ACME, (0..LOANS).map(|n| overdue(n, 1 + n / 10)))
        .await;
    it.report(COIN, (0..LOANS).map(|n| overdue(n, 31))).await;
    it.report(BOLT, (1..=31).map(|who| overdue(who, who))).await;
    it.0.settle().await;

    let with_ten = cpu_ms(&it.0.nodes[ACME]).await;
    let with_hundreds = cpu_ms(&it.0.nodes[COIN]).await;
    let figures = format!("{with_hundreds:.1} ms for one borrower, {with_ten:.1} ms for 30");
    println!("{figures}");
    assert!(with_hundreds <= 2.0 * with_ten, "{figures}");
}
