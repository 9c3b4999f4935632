//! The parts of the replica import one another in one direction only.
#![allow(
    clippy::disallowed_methods,
    reason = "it reads the sources, which the engine itself never does"
)]

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// The parts, the lowest first: each may import those before it. A folder's parts stand together.
const LAYERS: &[&str] = &[
    "step::clock",
    "step::interface",
    "step::heads",
    "step::journal",
    "step::rematch",
    "step::work",
    "step::backoff",
    "step::idempotency",
    "evidence::voided",
    "evidence::index",
    "evidence::known",
    "evidence::voided_effect",
    "evidence::ending",
    "evidence::wrongful",
    "replication::loss",
    "replication::daily_limit",
    "replication::forks",
    "replication::gossip",
    "replication::erasure",
    "replication::content",
    "replication::recalls",
    "replication::revisit",
    "replication::accept",
    "decide",
    "publish",
    "member::rows",
    "member::outbox",
    "member::mailbox",
    "member::acts",
    "member::customers",
    "member::placeholders",
    "member::loans",
    "member::writes",
    "member::trim",
    "start",
    "view",
    "review",
];

fn sources(path: &Path) -> Vec<PathBuf> {
    if path.is_file() {
        return vec![path.to_owned()];
    }
    let entries = fs::read_dir(path).expect("a folder of sources");
    entries
        .flat_map(|entry| sources(&entry.expect("an entry").path()))
        .collect()
}

/// The place among the layers of a path below `crate::replica`.
fn layer(path: &str) -> Option<usize> {
    let is_whole = |rest: &str| !rest.starts_with(|it: char| it.is_alphanumeric() || it == '_');
    LAYERS
        .iter()
        .position(|name| path.strip_prefix(name).is_some_and(is_whole))
}

#[test]
fn every_folder_and_part_of_the_replica_imports_only_lower_ones() {
    let mut folders: Vec<_> = LAYERS
        .iter()
        .filter_map(|it| it.split("::").next())
        .collect();
    folders.dedup();
    assert_eq!(
        folders,
        [
            "step",
            "evidence",
            "replication",
            "decide",
            "publish",
            "member",
            "start",
            "view",
            "review"
        ]
    );

    let replica = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/replica");
    let mut found = BTreeSet::new();
    for source in sources(&replica)
        .into_iter()
        .filter(|it| *it != replica.join("mod.rs"))
    {
        let file = source
            .strip_prefix(&replica)
            .expect("a file below it")
            .display()
            .to_string();
        let text = fs::read_to_string(&source).expect("UTF-8");
        let mut code = text
            .lines()
            .filter(|it| !it.is_empty() && !it.trim_start().starts_with("//"));
        let Some(own) = layer(&file.replace('/', "::")) else {
            assert!(
                code.all(|it| it.starts_with("pub(super) mod ")),
                "{file} is in no layer"
            );
            continue;
        };
        found.insert(own);
        for import in code.flat_map(|line| line.split("crate::replica::").skip(1)) {
            let other = layer(if import.starts_with("Replica") {
                "start"
            } else {
                import
            });
            assert!(
                other.is_some_and(|it| it <= own),
                "{file} must not import {import}"
            );
        }
    }
    assert_eq!(found.len(), LAYERS.len());
}
