//! Runs docs/tutorial.md and the guides that continue it, and checks the output that they show.
//!
//! `tests/run-page` describes how a page marks its examples and how output is compared.

use std::fs;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use interlock_test_support::ports;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

/// The pages in the order in which they run. `tests/package/tutorial-job` has the same list.
const PAGES: [&str; 4] =
    ["tutorial.md", "guides/monitoring.md", "guides/backup.md", "guides/upgrade.md"];

/// Runs pages, given by name and text, in one shell and an empty directory.
fn run_pages(pages: &[(&str, String)]) -> Output {
    let directory = tempfile::tempdir().expect("a temporary directory can be created");
    let program = Path::new(env!("CARGO_BIN_EXE_interlock"));
    let programs = program.parent().expect("the program is in a directory").display();
    let path = std::env::var("PATH").expect("PATH is set");
    let mut runner = Command::new(Path::new(ROOT).join("tests/run-page"));
    for (name, text) in pages {
        let file = Path::new(name).file_name().expect("a page has a file name");
        fs::write(directory.path().join(file), text).expect("the directory is writable");
        runner.arg(file);
    }
    runner
        .current_dir(directory.path())
        .env("PATH", format!("{programs}:{path}"))
        .env_remove("INTERLOCK_NODE")
        .env_remove("RUST_LOG")
        .stdin(Stdio::null())
        .output()
        .expect("bash starts")
}

#[test]
fn the_tutorial_and_its_guides_print_what_they_show() {
    check_pages(&PAGES);
}

#[test]
fn the_importing_guide_prints_what_it_shows() {
    check_pages(&["guides/importing.md"]);
}

#[test]
fn the_loans_guide_prints_what_it_shows() {
    check_pages(&["guides/loans.md"]);
}

#[test]
fn the_customers_guide_prints_what_it_shows() {
    check_pages(&["guides/customers.md"]);
}

#[test]
fn the_four_eyes_guide_prints_what_it_shows() {
    check_pages(&["guides/four-eyes.md"]);
}

#[test]
fn the_guide_to_the_collective_lock_prints_what_it_shows() {
    check_pages(&["guides/collective-lock.md"]);
}

fn check_pages(names: &[&str]) {
    // The pages have fixed ports, so they get their own host, which a reserved port number makes unique.
    let [high, low] = ports::reserve().expect("a port is available").port().to_be_bytes();
    let host = format!("127.1.{high}.{low}");
    let pages = names.iter().map(|&name| {
        let text = fs::read_to_string(Path::new(ROOT).join("docs").join(name));
        (name, text.expect("the page exists").replace("127.0.0.1", &host))
    });
    let output = run_pages(&pages.collect::<Vec<_>>());
    let [transcript, errors] =
        [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    assert!(output.status.success(), "{transcript}\n{errors}");
}

#[test]
fn only_timestamps_hashes_alignment_and_omissions_may_differ() {
    let cases = [
        ("echo at 2026-01-02T03:04:05.6Z", "at 2027-11-12T13:14:15+08:00\n", true),
        ("echo since 2026-01-02 03:04, until", "since 2027-11-12 13:14, until\n", true),
        ("test -t 1 && echo terminal", "terminal\n", true),
        ("echo 0123456789ab", "d154 f672 2a5a 3d8d\n", true),
        ("echo 'a   (b)'", "a (b)\n", true),
        ("echo a b c", "a … c\n", true),
        ("seq 4", "1\n…\n4\n…\n", true),
        ("echo LOCK", "NONE\n", false),
        ("echo 125 points", "120 points\n", false),
        ("echo abc", "a.c\n", false),
        ("echo UNLOCK", "…\nLOCK\n", false),
        ("seq 3", "1…3\n", false),
        ("seq 2", "1\n", false),
        ("seq 2", "…\n2\n…\n1\n", false),
        ("echo warning >&2", "", false),
        ("false", "…\n", false),
    ];
    for (command, shown, passes) in cases {
        let output = run_pages(&[("page.md", format!("```console\n$ {command}\n{shown}```\n"))]);
        assert_eq!(output.status.success(), passes, "{command} shown as {shown:?}: {output:?}");
    }
}
