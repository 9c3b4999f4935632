//! A fork voids repayments that are not final yet. The steps in `docs/guides/keys.md` restore them.

use std::process::Command;

use interlock_wire::v1::{Measure, Severity};

use crate::support::calls::{flag, tag};
use crate::support::consortium::Consortium;
use crate::support::decisions::decides;
use crate::support::node::Node;

/// The default of a consortium with a hundred members.
const HOURLY: &str = "seen_every = \"1h\"\n";
const POLICY: &str = r#"version = 3
notice_delay = "1050ms"
[reason.OVERDUE]
points = { LOW = 10, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }
days = { LOW = 1, MEDIUM = 30, HIGH = 60, CRITICAL = 90 }
max_life = "180d"
ceiling = "LOCK"
[[measure.REVIEW.rule]]
points = 40
[[measure.LOCK.rule]]
points = 100
issuers = 2
[cure.REPAID]
reasons = ["OVERDUE"]
scope = "own"
percent = 0
"#;

fn report(node: &Node, borrower: u8, state: &str) {
    let subject = tag(borrower);
    let line = format!(
        "loan report L-{borrower} --tag {subject} --id-type ID_NUMBER --notice-ref N-1 {state}"
    );
    node.online(&line.split(' ').collect::<Vec<_>>()).success();
}

/// Waits until these nodes announce these measures for borrowers 1 and 2.
async fn all_decide(nodes: &[Node], measures: [Measure; 2]) {
    for node in nodes {
        decides(node, 1, measures[0]).await;
        decides(node, 2, measures[1]).await;
    }
}

fn shell(node: &Node, script: &str) {
    let status = Command::new("sh")
        .args(["-ec", script])
        .current_dir(node.path("."))
        .status();
    assert!(status.expect("sh starts").success(), "{script}");
}

/// Borrower 1 repays. Then acme's machine is rolled back and forced to sign, and borrower 2 repays.
async fn repay_on_two_branches(consortium: &mut Consortium) {
    let acme = &mut consortium.nodes[0];
    acme.terminate().await;
    shell(acme, "mkdir snapshot; cp -a data last-signed* snapshot");
    acme.start();
    consortium.connected(3).await;
    report(&consortium.nodes[0], 1, "--status SETTLED --as-of 1d");
    all_decide(&consortium.nodes, [Measure::Review, Measure::Lock]).await;
    for node in &mut consortium.nodes {
        node.terminate().await;
    }
    let acme = &mut consortium.nodes[0];
    shell(acme, "rm -r data last-signed*; mv snapshot/* .");
    acme.forced = true;
    acme.start();
    acme.forced = false;
    acme.answers().await;
    acme.signs().await;
    report(acme, 2, "--status SETTLED --as-of 1d");
    decides(acme, 2, Measure::Review).await;
    for node in &mut consortium.nodes[1..] {
        node.start();
        node.answers().await;
    }
}

#[tokio::test]
async fn a_vote_and_a_new_report_restore_the_repayments_of_both_branches() {
    let members = ["acme", "bolt", "cato"];
    let founded = Consortium::found_fully(&members, POLICY, HOURLY, |_, _| ",governance".into());
    let mut consortium = founded.run(3).await;
    for borrower in [1, 2] {
        let overdue = "--status OVERDUE --as-of 5d --days-overdue 95 --applied-measure LOCK";
        report(&consortium.nodes[0], borrower, overdue);
        consortium.nodes[1]
            .raise(flag(tag(borrower), Severity::High))
            .await;
    }
    all_decide(&consortium.nodes, [Measure::Lock; 2]).await;
    repay_on_two_branches(&mut consortium).await;
    all_decide(&consortium.nodes, [Measure::Lock; 2]).await;

    // The vote keeps the proposer's branch, without waiting for the version's date.
    let (fresh, key) = consortium.enrol("acme");
    let change = ["--retire", "acme/1", "--add-feed", &format!("acme/2={key}")];
    consortium.amend(&consortium.nodes[1], &change, &["bolt", "cato"]);
    all_decide(&consortium.nodes[1..], [Measure::Review, Measure::Lock]).await;

    let chain = consortium.export(&consortium.nodes[1]);
    let acme = &mut consortium.nodes[0];
    acme.terminate().await;
    std::fs::copy(chain, acme.path("charter.toml")).expect("the export exists");
    std::fs::copy(fresh.path("feed.key"), acme.path("feed.key")).expect("the key exists");
    acme.configure("acme", &format!("feed = 2\n{HOURLY}"));
    acme.start();
    consortium.connected(3).await;
    all_decide(&consortium.nodes, [Measure::Review, Measure::Lock]).await;
    for borrower in [1, 2] {
        report(
            &consortium.nodes[0],
            borrower,
            "--status SETTLED --as-of 1ms",
        );
    }
    all_decide(&consortium.nodes, [Measure::Review; 2]).await;
}
