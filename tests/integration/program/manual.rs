//! Checks that references to the manual resolve, and that it lists the API's errors.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use interlock_wire::ErrorReason;
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

/// Directories that hold build output or installed dependencies.
const GENERATED: [&str; 4] = ["target", "build", "node_modules", "venv"];

fn root() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."))
}

/// The text files under a directory with their contents, except hidden and generated ones.
fn text_files(directory: &Path) -> Vec<(PathBuf, String)> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).expect("the directory is readable") {
        let entry = entry.expect("the directory is readable");
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.starts_with('.') || GENERATED.contains(&name.as_str()) {
            continue;
        }
        let (path, kind) = (entry.path(), entry.file_type().expect("the entry exists"));
        if kind.is_dir() {
            files.extend(text_files(&path));
        } else if kind.is_file() {
            let bytes = fs::read(&path).expect("the file is readable");
            files.extend(String::from_utf8(bytes).ok().map(|text| (path, text)));
        }
    }
    files
}

/// The anchors of a page's headings, as GitHub derives them.
fn anchors(page: &str) -> Vec<String> {
    let (mut anchors, mut heading) = (Vec::new(), String::new());
    for event in Parser::new(page) {
        match event {
            Event::Start(Tag::Heading { .. }) => heading.clear(),
            Event::Text(text) | Event::Code(text) => heading.push_str(&text),
            Event::End(TagEnd::Heading(_)) => {
                heading.retain(|c| c.is_alphanumeric() || " -_".contains(c));
                anchors.push(heading.to_lowercase().replace(' ', "-"));
            }
            _ => {}
        }
    }
    anchors
}

/// Whether a relative link in `page` leads to an existing file and heading.
fn resolves(page: &Path, link: &str) -> bool {
    let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
    let target = if file.is_empty() {
        page.to_owned()
    } else {
        page.with_file_name(file)
    };
    if anchor.is_empty() {
        return target.exists();
    }
    fs::read_to_string(target).is_ok_and(|text| anchors(&text).iter().any(|it| it == anchor))
}

/// Each relative link in a Markdown file, with that file.
fn relative_links() -> Vec<(PathBuf, String)> {
    let mut links = Vec::new();
    for (path, text) in text_files(root()) {
        if path.extension().is_none_or(|extension| extension != "md") {
            continue;
        }
        for event in Parser::new_ext(&text, Options::ENABLE_TABLES) {
            if let Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) = event {
                links.push((path.clone(), dest_url.into_string()));
            }
        }
    }
    assert!(links.len() > 100, "too few links found: {links:?}");
    links.retain(|(_, link)| !link.contains("://"));
    links
}

/// Each path in the manual that a text file names, with that file.
fn named_pages() -> Vec<(PathBuf, String)> {
    let mut named = Vec::new();
    for (path, text) in text_files(root()) {
        let lines = text.lines().filter(|line| line.contains("docs/"));
        let is_separator = |c: char| !c.is_ascii_alphanumeric() && !"/.-_#".contains(c);
        let words = lines.flat_map(|line| line.split(is_separator));
        // A URL is split at its colon, which leaves a word that starts with two slashes.
        for word in words.filter(|word| !word.starts_with("//")) {
            if let Some((_, page)) = word.split_once("docs/") {
                named.push((path.clone(), page.trim_end_matches('.').to_owned()));
            }
        }
    }
    assert!(named.len() > 50, "too few paths found: {named:?}");
    named
}

#[test]
fn relative_links_resolve() {
    let mut links = relative_links();
    links.retain(|(page, link)| !resolves(page, link));
    assert!(links.is_empty(), "broken links: {links:#?}");
}

#[test]
fn pages_named_in_the_source_exist() {
    let index = root().join("docs/README.md");
    let mut named = named_pages();
    named.retain(|(_, page)| !resolves(&index, page));
    assert!(named.is_empty(), "missing pages: {named:#?}");
}

fn is_reason(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_uppercase() || c == '_')
}

#[test]
fn api_errors_match_the_source() {
    let read = |page: &str| fs::read_to_string(root().join(page)).expect("the page exists");
    let mut documented = BTreeSet::new();
    for section in read("docs/reference/errors.md").split("\n## ").skip(1) {
        let (code, body) = section.split_once('\n').expect("a section has a body");
        let items = body
            .lines()
            .filter_map(|line| line.strip_prefix("- ")?.split_once(':'));
        let reasons = items
            .flat_map(|(names, _)| names.split('`'))
            .filter(|it| is_reason(it));
        documented.extend(reasons.map(|reason| (code.replace('_', ""), reason.to_owned())));
    }

    // It has a retry delay if the flags will fit later.
    assert!(documented.remove(&("RESOURCEEXHAUSTED".to_owned(), "OVER_QUOTA".to_owned())));

    let json_guide = read("docs/guides/json.md");
    let is_grpc = |reason: &&ErrorReason| !json_guide.contains(&format!("| `{reason}` |"));
    let pair = |it: &ErrorReason| (format!("{:?}", it.code()).to_uppercase(), it.to_string());
    assert_eq!(
        documented,
        ErrorReason::ALL.iter().filter(is_grpc).map(pair).collect()
    );

    let sources = [
        "api",
        "counter",
        "counter-core",
        "node",
        "server",
        "transport",
        "wire",
    ]
    .map(|it| text_files(&root().join("crates").join(it).join("src")));
    for reason in ErrorReason::ALL {
        let used = format!("ErrorReason::{reason:?}");
        assert!(
            sources.iter().flatten().any(|(_, it)| it.contains(&used)),
            "{reason} is obsolete"
        );
    }
}

#[test]
#[ignore = "slow: runs in `scripts/test full`"]
fn the_readmes_have_the_simulated_gains() {
    let output = run_gains(&[]);
    let (table, _variations) = output.split_once("\n\n").expect("two groups of rows");
    for name in ["README.md", "README.zh.md"] {
        let page = fs::read_to_string(root().join(name)).expect("the page exists");
        assert_eq!(gains(&page), gains(table), "{name}");
    }
}

#[test]
#[ignore = "slow: runs in `scripts/test full`"]
fn the_stacking_guide_has_the_simulated_cost_to_regulars() {
    let guide = root().join("docs/guides/stacking.md");
    let guide = fs::read_to_string(guide).expect("the page exists");
    let output = run_gains(&["regulars", "--seed=8001", "--reps=100"]);
    for table in output.split("\n\n") {
        assert!(guide.contains(table), "{table}");
    }
}

#[test]
#[ignore = "slow: runs in `scripts/test full`"]
fn the_simulation_guide_has_the_net_by_the_share_of_dependent_borrowers() {
    let guide = root().join("docs/guides/simulation.md");
    let guide = fs::read_to_string(guide).expect("the page exists");
    let table = run_gains(&["dependent", "--seed=9001", "--reps=100"]);
    assert!(guide.contains(&table), "{table}");
}

fn run_gains(arguments: &[&str]) -> String {
    let mut command = std::process::Command::new(root().join("scripts/gains"));
    command.env("INTERLOCK", crate::support::node::PROGRAM);
    interlock_test_support::process::run(command.args(arguments)).expect("the script succeeds")
}

/// The figures in each row of a table of gains, without any words.
fn gains(text: &str) -> Vec<String> {
    let rows = text.lines().filter(|line| line.contains('±'));
    let figures = rows.filter_map(|row| row.splitn(3, '|').nth(2));
    figures
        .map(|it| it.replace(|c: char| c.is_alphabetic() || c == ' ', ""))
        .collect()
}
