//! The parts of the replica import one another in one direction only.
#![allow(
    clippy::disallowed_methods,
    reason = "it reads the sources, which the engine itself never does"
)]

use std::fs;
use std::path::{Path, PathBuf};

/// The parts, the lowest first: each may import those before it.
const LAYERS: [&str; 34] = [
    "clock",
    "interface",
    "not_signing",
    "heads",
    "journal",
    "work",
    "import_claims",
    "backoff",
    "idempotency",
    "voided",
    "loss",
    "daily_limit",
    "index",
    "known",
    "ending",
    "wrongful",
    "forks",
    "gossip",
    "erasure",
    "outbox",
    "content",
    "recalls",
    "decide",
    "accept",
    "acts",
    "customers",
    "publish",
    "loans",
    "preview",
    "returned",
    "writes",
    "trim",
    "start",
    "view",
];

fn sources(path: &Path) -> Vec<PathBuf> {
    if path.is_file() {
        return vec![path.to_owned()];
    }
    let entries = fs::read_dir(path).expect("a folder of sources");
    entries.flat_map(|entry| sources(&entry.expect("an entry").path())).collect()
}

/// The parts that a file imports by their path from the crate's root.
fn imports(text: &str) -> Vec<&str> {
    let code = text.lines().filter(|line| !line.trim_start().starts_with("//"));
    let paths = code.flat_map(|line| line.split("crate::replica::").skip(1));
    paths
        .map(|path| path.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or(path))
        .collect()
}

#[test]
fn every_part_of_the_replica_imports_only_lower_ones() {
    let replica = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/replica");
    let mut found = 0;
    for path in fs::read_dir(&replica).expect("a folder of sources") {
        let path = path.expect("an entry").path();
        let part = path.file_stem().and_then(|name| name.to_str()).expect("a name").to_owned();
        if part == "mod" {
            continue;
        }
        let layer = LAYERS.iter().position(|name| *name == part);
        let layer = layer.unwrap_or_else(|| panic!("{part} has no place among the layers"));
        found += 1;
        for source in sources(&path) {
            let text = fs::read_to_string(&source).expect("UTF-8");
            for import in imports(&text) {
                let lower = LAYERS[..=layer].contains(&import) || import == "Replica";
                assert!(lower, "{}: {part} must not import {import}", source.display());
            }
        }
    }
    assert_eq!(found, LAYERS.len());
}
