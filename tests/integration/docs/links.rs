//! Checks that references to the manual resolve, and that nothing in it is obsolete.

use std::fs;
use std::path::{Path, PathBuf};

use interlock_wire::ErrorReason;
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

/// Directories that hold build output or installed dependencies.
const GENERATED: [&str; 4] = ["target", "build", "node_modules", "venv"];

pub(super) fn root() -> &'static Path {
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

/// A page's headings, each with the anchor that GitHub derives from it.
pub(super) fn headings(page: &str) -> Vec<(String, String)> {
    let mut headings = Vec::new();
    let mut heading = String::new();
    for event in Parser::new(page) {
        match event {
            Event::Start(Tag::Heading { .. }) => heading.clear(),
            Event::Text(text) | Event::Code(text) => heading.push_str(&text),
            Event::End(TagEnd::Heading(_)) => {
                let mut anchor = heading.to_lowercase().replace(' ', "-");
                anchor.retain(|c| c.is_alphanumeric() || "-_".contains(c));
                headings.push((heading.clone(), anchor));
            }
            _ => {}
        }
    }
    headings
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
    fs::read_to_string(target).is_ok_and(|text| headings(&text).iter().any(|it| it.1 == anchor))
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

#[test]
fn only_the_upgrade_guide_names_a_release() {
    for (path, text) in text_files(&root().join("docs")) {
        if path.extension().is_none_or(|it| it != "md") || path.ends_with("upgrade.md") {
            continue;
        }
        let named = (1..10).find(|minor| text.contains(&format!(" 0.{minor}.0")));
        assert_eq!(named, None, "{} names a release", path.display());
    }
}

#[test]
fn every_documented_error_can_occur() {
    let sources = [
        "api",
        "gateway",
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
