//! Backs a node up, and restores it.

use std::path::{Path, PathBuf};
use std::process::Output;

use crate::support::consortium::run;
use crate::support::node::{Node, program};

pub(crate) fn back_up(node: &Node, file: &str) -> PathBuf {
    let path = node.path(file);
    run(&[
        "store",
        "backup",
        "--node",
        &node.api(),
        "--out",
        &path.display().to_string(),
    ]);
    path
}

pub(crate) fn restore(from: &Path, node: &Node, more: &[&str]) -> Output {
    let mut command = program();
    command
        .args(["store", "restore", "-o", "json", "--backup"])
        .arg(from);
    command.arg("--data").arg(node.path("data")).args(more);
    command.output().expect("the program starts")
}

pub(crate) fn restored(from: &Path, node: &Node, more: &[&str]) -> serde_json::Value {
    let done = restore(from, node, more);
    assert!(done.status.success(), "{done:?}");
    serde_json::from_slice(&done.stdout).expect("one line of JSON")
}

/// Replaces a stopped node's store with a backup, starts the node, and waits until it answers.
pub(crate) async fn start_from_backup(node: &mut Node, backup: &Path) {
    std::fs::remove_dir_all(node.path("data")).expect("the store exists");
    restored(backup, node, &[]);
    node.start();
    node.answers().await;
}

/// `data_lost` in the reports on a person, on this month and on an earlier month.
pub(crate) fn reports_admit_loss(node: &Node) -> [bool; 3] {
    let api = node.api();
    let report = |words: &[&str]| -> serde_json::Value {
        let words = [
            &["report"][..],
            words,
            &["-o", "json", "--node", api.as_str()],
        ]
        .concat();
        serde_json::from_str(&run(&words)).expect("one line of JSON")
    };
    let person = report(&["person", "--id-number", "999999199001010016"]);
    let month = jiff::ZonedDateTime::now().strftime("%Y-%m").to_string();
    [
        person,
        report(&["month", month.as_str()]),
        report(&["month", "2020-01"]),
    ]
    .map(|it| it["data_lost"] == true)
}
