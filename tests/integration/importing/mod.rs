//! The import commands against real nodes. This file has what their tests share.

mod activity;
mod columns;
mod complete;
mod countries;
mod customers;
mod displays;
mod entries;
mod life;
mod loans;
mod maps;
mod meanings;
mod quota;
mod restores;
mod sharing;
mod times;

use serde_json::Value;

use crate::support::consortium::Consortium;
use crate::support::governed::{CommandOutput, say, word};
use crate::support::node::Node;

const POLICY: &str = include_str!("../../../node-config/policy.toml");
const LIST: &str = "loan import --applied-measure LOCK --as-of";

/// A valid identity number.
pub(crate) fn person(number: usize) -> String {
    const WEIGHTS: [usize; 17] = [7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2];
    let digits = format!("9901011980010{}{:03}", number / 1_000 + 1, number % 1_000);
    let sum: usize = digits
        .bytes()
        .zip(WEIGHTS)
        .map(|(it, weight)| usize::from(it - b'0') * weight)
        .sum();
    format!("{digits}{}", char::from(b"10X98765432"[sum % 11]))
}

/// The date so many days ago.
pub(crate) fn day(ago: i64) -> String {
    (jiff::Timestamp::now() - jiff::SignedDuration::from_hours(24 * ago))
        .strftime("%F")
        .to_string()
}

/// Gives a list for `loan import` a last column of notices, unless it has one. Lines without a comma stay.
fn with_notices(command: &str, table: &str) -> String {
    if !command.starts_with("loan import") || table.contains("notice_ref") || table.contains(",N-")
    {
        return table.to_owned();
    }
    let mut cells = std::iter::once(",notice_ref").chain(std::iter::repeat(",N-1"));
    let line = |line: &str| {
        let is_row = line.contains(',');
        let cell = is_row.then(|| cells.next()).flatten().unwrap_or_default();
        format!("{line}{cell}\n")
    };
    table.lines().map(line).collect()
}

/// Writes a confirmed map with these entries, and returns the option that names it.
fn map_option(node: &Node, entries: &str) -> String {
    let path = node.path("map.toml");
    let text = format!("version = 2\nconfirmed = true\n{entries}\n");
    std::fs::write(&path, text).expect("the directory is writable");
    format!("--map {}", word(&path))
}

/// Imports a table in which `#1` stands for the first person, and `@9` for nine days ago.
fn import(node: &Node, command: &str, table: &str) -> CommandOutput {
    let cell = |cell: &str| match cell.split_at_checked(1) {
        Some(("#", number)) => person(number.parse().expect("a number")),
        Some(("@", ago)) => day(ago.parse().expect("a number")),
        _ => cell.to_owned(),
    };
    let table = with_notices(command, table);
    let lines = table
        .lines()
        .map(|line| line.split(',').map(cell).collect::<Vec<_>>().join(",") + "\n");
    let path = node.path("table.csv");
    std::fs::write(&path, lines.collect::<String>()).expect("the directory is writable");
    let words: Vec<String> = command.split(' ').map(cell).collect();
    say(&words
        .iter()
        .map(String::as_str)
        .chain([word(&path), "--node", &node.api()])
        .collect::<Vec<_>>())
}

/// The exit code, and the applied, unchanged, skipped and refused rows.
fn rows(output: &CommandOutput) -> (i32, [u64; 4]) {
    let count = |name| {
        output.json["rows"][name]
            .as_u64()
            .unwrap_or_else(|| panic!("{output:?}"))
    };
    let counts = ["applied", "unchanged", "skipped", "refused"].map(count);
    assert_eq!(counts.iter().sum::<u64>(), count("total"));
    (output.code.expect("it exited"), counts)
}

fn moves(output: &CommandOutput) -> [&Value; 2] {
    ["rise", "fall"].map(|name| &output.json["measures"][name])
}

async fn with_quota(quota: &str) -> Consortium {
    Consortium::found_fully(&["acme"], POLICY, "", |_, _| format!(",quota={quota}"))
        .run(1)
        .await
}

async fn with_counter() -> Consortium {
    Consortium::found_with(&["acme"], POLICY)
        .with_counter()
        .run(1)
        .await
}

fn counts<const N: usize>(output: &CommandOutput, names: [&str; N]) -> [u64; N] {
    names.map(|name| {
        output.json[name]
            .as_u64()
            .unwrap_or_else(|| panic!("{name}: {output:?}"))
    })
}
