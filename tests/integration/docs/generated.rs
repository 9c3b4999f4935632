//! Generates the manual's tables of settings and errors from their source.

use std::fs;

use interlock_test_support::manual::assert_generated;
use interlock_wire::ErrorReason;
use itertools::Itertools as _;

use super::links::{headings, root};

const SAMPLE: &str = include_str!("../../../node-config/node.toml");
const ERRORS: &str = include_str!("../../../crates/wire/src/error_reason.rs");

/// Turns the page that a comment names at its end, after "See", into a link from a reference page.
fn with_link(comment: &str) -> String {
    let Some((text, place)) = comment.rsplit_once("See ") else {
        return comment.to_owned();
    };
    let place = place.trim_matches(['`', '.']);
    let Some((_, place)) = place.split_once('/') else {
        return comment.to_owned();
    };

    let (file, anchor) = place.split_once('#').unwrap_or((place, ""));
    let page = fs::read_to_string(root().join("docs").join(file)).expect(place);
    let (title, _) = headings(&page)
        .into_iter()
        .find(|(_, it)| anchor.is_empty() || it == anchor)
        .expect(place);
    format!("{text}See [{title}](../{place}).")
}

/// The sample's settings by their full names, with the comment above each.
fn settings() -> Vec<(String, String)> {
    let mut settings = Vec::new();
    let mut table = String::new();
    let mut comment = Vec::new();
    for line in SAMPLE.lines() {
        if let Some(text) = line.strip_prefix("# ") {
            comment.push(text);
            continue;
        }

        let line = line.trim_start_matches('#');
        let name = if let Some(header) = line.strip_prefix('[') {
            table = header.replace(']', ".");
            Some(format!("[{header}"))
        } else {
            let key = line.split_once(" = ");
            key.map(|(key, _)| format!("{table}{key}"))
        };
        if let Some(name) = name
            && !comment.is_empty()
        {
            settings.push((name, comment.join(" ")));
        }
        comment.clear();
    }
    settings
}

#[test]
fn the_manual_has_the_settings_of_the_sample() {
    let rows = settings()
        .into_iter()
        .map(|(name, comment)| format!("| `{name}` | {} |", with_link(&comment)))
        .join("\n");
    let table = format!("| Setting | Description |\n| --- | --- |\n{rows}");
    assert_generated("reference/configuration.md", "settings", &table);
}

#[test]
fn the_sample_describes_every_setting() {
    let described: Vec<String> = settings().into_iter().map(|(name, _)| name).collect();
    let wrong = tempfile::NamedTempFile::new().expect("a temporary file can be created");
    let mut tables = vec![String::new()];
    while let Some(table) = tables.pop() {
        fs::write(wrong.path(), format!("{table}nothing = 1\n")).expect("the file is writable");
        let error = interlock_node::Config::load(wrong.path()).expect_err("the key is unknown");
        let error = format!("{error:#}");
        let first = error.lines().next().expect("it has a message");
        let (_, known) = first.split_once("expected").expect("it lists the keys");

        for key in known.split('`').skip(1).step_by(2) {
            let name = format!("{table}{key}");
            let header = format!("[{name}]");
            if table.is_empty() && SAMPLE.contains(&header) {
                tables.push(format!("{name}."));
                continue;
            }
            let is_other_name = SAMPLE.contains(&format!("`{key}`"));
            assert!(
                described.contains(&name) || described.contains(&header) || is_other_name,
                "node-config/node.toml does not describe {name}"
            );
        }
    }
}

#[test]
fn the_manual_has_the_errors_of_the_source() {
    let (_, list) = ERRORS.split_once("\nerror_reasons! {\n").expect("a list");
    let (list, _) = list.split_once("\n}\n").expect("the list ends");

    let mut lines = Vec::new();
    let mut comment = Vec::new();
    let mut reasons = 0;
    for line in list.lines().map(str::trim) {
        if let Some(text) = line.strip_prefix("/// ").or(line.strip_prefix("// ")) {
            comment.push(text);
            continue;
        }

        let text = with_link(&comment.drain(..).join(" "));
        if let Some(code) = line.strip_suffix(" {") {
            let code = heck::AsShoutySnakeCase(code);
            lines.push(format!("\n## {code}\n\n{text}\n").replace("\n\n\n", "\n"));
        } else if let Some(reason) = line.split('"').nth(1) {
            lines.push(format!("- `{reason}`: {text}"));
            reasons += 1;
        }
    }
    assert_eq!(reasons, ErrorReason::ALL.len());
    assert_generated("reference/errors.md", "errors", &lines.join("\n"));
}
