//! `tests/threats.md` names the tests behind each attack of the security page: each of them exists,
//! and both files have the same attacks.

use std::fs;
use std::path::{Path, PathBuf};

/// The repository.
fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// All Rust sources below a directory, one after another.
fn sources(dir: &Path) -> String {
    let entries = fs::read_dir(dir).unwrap_or_else(|error| panic!("{}: {error}", dir.display()));
    let mut text = String::new();
    for path in entries.map(|entry| entry.expect("it can be listed").path()) {
        if path.is_dir() {
            text += &sources(&path);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            text += &fs::read_to_string(&path).expect("a source is text");
        }
    }
    text
}

/// The rows of a document's tables, without their titles.
fn rows(document: &str, cells: usize) -> Vec<Vec<String>> {
    let text = fs::read_to_string(root().join(document)).expect("it is there");
    text.lines()
        .filter(|line| line.starts_with("| "))
        .map(|line| {
            line.trim_matches('|')
                .split('|')
                .map(|cell| cell.trim().to_owned())
                .collect()
        })
        .filter(|row: &Vec<String>| !matches!(row[0].as_str(), "attack" | "---"))
        .inspect(|row| assert_eq!(row.len(), cells, "expected {cells} cells: {row:?}"))
        .collect()
}

#[test]
fn every_attack_names_tests_that_exist() {
    let (attacks, covered) = (
        rows("docs/internals/security.md", 3),
        rows("tests/threats.md", 2),
    );
    let first = |rows: &[Vec<String>]| rows.iter().map(|row| row[0].clone()).collect::<Vec<_>>();
    assert_eq!(
        first(&attacks),
        first(&covered),
        "expected the same attacks in the same order"
    );
    let sources = sources(&root().join("crates")) + &sources(&root().join("tests"));
    let mut missing = Vec::new();
    for row in &covered {
        let named: Vec<&str> = row[1].split('`').skip(1).step_by(2).collect();
        assert!(!named.is_empty(), "expected a test: {row:?}");
        missing.extend(
            named
                .into_iter()
                .filter(|name| !sources.contains(&format!("fn {name}("))),
        );
    }
    assert!(missing.is_empty(), "tests that do not exist: {missing:?}");
    assert!(
        covered.len() >= 35,
        "only {} rows were understood",
        covered.len()
    );
}
