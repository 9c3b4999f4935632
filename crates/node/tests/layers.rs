//! The node's modules import one another in one direction only. Tests may import anything.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// The layers, the lowest first. A module may import its own layer and those before it.
/// A submodule is in its parent's layer, unless it is listed.
const LAYERS: &[&[&str]] = &[
    &["sentences"],
    &["charter_watch"],
    &["custody"],
    &["access"],
    &["counter::keys"],
    &[
        "readiness::disk_space",
        "readiness::content",
        "readiness::sync",
    ],
    // The writer pushes records to the peers, and they submit what they receive.
    &["writer", "peers"],
    &["readiness", "protection"],
    &["storage"],
    &["checks"],
    &["config"],
    &["counter"],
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

/// The layer of a path below `crate`, and the name under which it is listed.
fn layer(path: &[&str]) -> Option<(usize, String)> {
    (1..=path.len()).rev().find_map(|length| {
        let name = path[..length].join("::");
        let index = LAYERS
            .iter()
            .position(|names| names.contains(&name.as_str()))?;
        Some((index, name))
    })
}

/// The paths in a module's source that begin with `crate` or `super`, relative to the crate.
fn imports<'a>(module: &[&'a str], source: &'a str) -> Vec<Vec<&'a str>> {
    let product = source
        .split("#[cfg(test)]\nmod tests {")
        .next()
        .unwrap_or_default();
    let code = product
        .lines()
        .filter(|line| !line.trim_start().starts_with("//"));
    let is_separator = |it: char| !it.is_alphanumeric() && it != '_' && it != ':';
    let mut paths = Vec::new();
    for word in code.flat_map(|line| line.split(is_separator)) {
        if let Some(path) = word.strip_prefix("crate::") {
            paths.push(path.split("::").collect());
        } else if word.starts_with("super::") {
            let levels = word.matches("super::").count();
            let mut path = module[..module.len() - levels].to_vec();
            path.extend(word.split("::").skip(levels));
            paths.push(path);
        }
    }
    paths
}

#[test]
fn no_module_imports_a_higher_layer() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut found = BTreeSet::new();
    let mut violations = Vec::new();
    for source in sources(&root) {
        let file = source
            .strip_prefix(&root)
            .expect("a file below it")
            .display()
            .to_string();
        let module: Vec<_> = file
            .trim_end_matches(".rs")
            .split('/')
            .filter(|it| *it != "mod")
            .collect();
        if module == ["lib"] || module.contains(&"tests") || module == ["writer", "stopped"] {
            continue;
        }
        let (own, name) = layer(&module).unwrap_or_else(|| panic!("{file} is in no layer"));
        found.insert(name);
        let text = fs::read_to_string(&source).expect("UTF-8");
        for path in imports(&module, &text) {
            // `crate::{…}` and the re-exports of `lib.rs` can name anything.
            let imported = layer(&path).map_or(LAYERS.len(), |(index, _)| index);
            if imported > own {
                violations.push(format!("{file} must not import crate::{}", path.join("::")));
            }
        }
    }
    assert!(violations.is_empty(), "{}", violations.join("\n"));
    assert_eq!(
        found.len(),
        LAYERS.concat().len(),
        "a listed module does not exist"
    );
}

#[test]
fn planning_a_write_for_the_counter_needs_no_running_node() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/counter");
    for source in ["plan", "updates.rs", "moves.rs"]
        .iter()
        .flat_map(|it| sources(&root.join(it)))
    {
        let text = fs::read_to_string(&source).expect("UTF-8");
        for word in [
            "async",
            "tokio",
            "CounterContext",
            "interlock_node_transport",
            "interlock_store",
        ] {
            assert!(
                !text.contains(word),
                "{} must not use {word}",
                source.display()
            );
        }
    }
}
