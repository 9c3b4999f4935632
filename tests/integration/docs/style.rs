//! No code searches or edits a node's sentences: it reads the diagnostics, so that any wording may change.

use std::fs;
use std::path::{Path, PathBuf};

/// What the API and the code call a sentence for people.
const SENTENCES: [&str; 9] = [
    "why",
    "why()",
    "sentence",
    "description",
    "problem",
    "warning",
    "not_signing",
    "last_error",
    "refusal.message",
];
const SEARCHES: [&str; 8] = [
    "contains",
    "starts_with",
    "ends_with",
    "strip_",
    "split",
    "rsplit",
    "replace",
    "find",
];

/// The Rust files at or below `path`, without those of tests.
fn product_sources(path: &Path) -> Vec<PathBuf> {
    if path.file_stem().is_some_and(|it| it == "tests") {
        return Vec::new();
    }
    if path.is_dir() {
        let entries = fs::read_dir(path).expect("a folder of sources");
        return entries
            .flat_map(|entry| product_sources(&entry.expect("an entry").path()))
            .collect();
    }
    let is_rust = path.extension().is_some_and(|it| it == "rs");
    is_rust.then(|| path.to_owned()).into_iter().collect()
}

/// The calls that search a sentence, outside the file's tests.
fn searches(source: &str) -> Vec<String> {
    let product = source.split("#[cfg(test)]\nmod tests {").next();
    // A chain of calls may be spread over several lines.
    let code: String = product.unwrap_or_default().lines().map(str::trim).collect();
    SENTENCES
        .iter()
        .flat_map(|sentence| SEARCHES.map(|search| format!("{sentence}.{search}")))
        .filter(|call| code.contains(call))
        .collect()
}

#[test]
fn no_code_matches_on_a_sentence() {
    let example = "outcome\n    .why\n    .contains(\"later report\")";
    assert_eq!(searches(example), ["why.contains"]);

    let crates = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let sources = product_sources(&crates);
    assert!(sources.len() > 100, "only {} files", sources.len());
    let mut found = Vec::new();
    for path in sources {
        let source = fs::read_to_string(&path).expect("a source file");
        let calls = searches(&source).into_iter();
        found.extend(calls.map(|call| format!("{}: {call}", path.display())));
    }
    assert!(found.is_empty(), "use a diagnostic's code: {found:#?}");
}
