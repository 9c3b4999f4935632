//! The manual's and the READMEs' simulated figures are those that the simulator gives.

use std::fs;
use std::process::Command;

use serde_json::Value;

use super::links::root;
use crate::support::consortium::run;
use crate::support::node::PROGRAM;

fn read(page: &str) -> String {
    fs::read_to_string(root().join(page)).expect("the page exists")
}

fn run_gains(arguments: &[&str]) -> String {
    let mut command = Command::new(root().join("scripts/gains"));
    command.env("INTERLOCK", PROGRAM);
    interlock_test_support::process::run(command.args(arguments)).expect("the script succeeds")
}

#[test]
fn the_readmes_have_the_net_of_the_collective_lock() {
    let thousands = |mean: &Value| {
        let [value, high] = ["value", "high"].map(|it| mean[it].as_f64().expect("a mean") / 1e3);
        format!("{value:.0} ±{:.0}", high - value)
    };
    let readmes = ["README.md", "README.zh.md"].map(|it| read(it).replace("| +", "| "));

    for line in run(&["sim", "run", "collective-lock", "-o", "json"]).lines() {
        let report: Value = serde_json::from_str(line).expect("a line is a document");
        let gain = &report["gain"];
        let row = |side: &str| {
            ["amount_prevented", "induced_amount", "net_amount"]
                .map(|name| thousands(&gain[name][side]))
                .join(" | ")
        };
        let difference = thousands(&gain["net_amount"]["difference"]);
        for row in [row("alone"), format!("{} | {difference}", row("sharing"))] {
            assert!(readmes.iter().all(|it| it.contains(&row)), "{row}");
        }
    }
}

#[test]
#[ignore = "needs jq: runs in `scripts/test full`"]
fn the_simulation_guide_has_the_gains() {
    // The guide adds words to the cells.
    let figures = |text: &str| text.replace(|c: char| c.is_alphabetic() || c == ' ', "");
    let guide = figures(&read("docs/guides/simulation.md"));
    let output = run_gains(&[]);
    let (table, _variations) = output.split_once("\n\n").expect("two groups of rows");
    for row in table.lines().filter(|line| line.contains('±')) {
        let cells = row.splitn(3, '|').nth(2).expect("a row has cells");
        assert!(guide.contains(&figures(cells)), "{row}");
    }
}

#[test]
#[ignore = "slow: runs in `scripts/test full`"]
fn the_policy_guide_has_the_cost_to_regulars() {
    let guide = read("docs/guides/policy.md");
    let output = run_gains(&["regulars", "--seed=8001", "--reps=100"]);
    for table in output.split("\n\n") {
        assert!(guide.contains(table), "{table}");
    }
}

#[test]
#[ignore = "slow: runs in `scripts/test full`"]
fn the_simulation_guide_has_the_net_by_the_share_of_dependent_borrowers() {
    let guide = read("docs/guides/simulation.md");
    let table = run_gains(&["dependent", "--seed=9001", "--reps=100"]);
    assert!(guide.contains(&table), "{table}");
}
