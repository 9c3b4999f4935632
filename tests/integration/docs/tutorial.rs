//! Runs the examples of the manual, and checks the output that they show.
//!
//! `tests/run-page` describes how a page marks its examples and how output is compared.

use std::fs;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use interlock_test_support::ports;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

/// Defines a test for each list of pages, which run in one shell, and `PAGES` with all of them.
macro_rules! pages {
    ($check:ident, $($(#[$attribute:meta])* $test:ident: $($page:literal)+;)+) => {
        pub(super) const PAGES: &[&str] = &[$($($page),+),+];
        $(
            #[test]
            $(#[$attribute])*
            fn $test() {
                $check(&[$($page),+]);
            }
        )+
    };
}

pages! { check,
    first_loan: "tutorial";
    audit: "guides/audit";
    configuration: "reference/configuration";
    countries: "guides/countries";
    disputes: "guides/disputes";
    following: "guides/following";
    four_eyes: "guides/four-eyes";
    importing: "guides/importing";
    integrating: "integrating";
    loans: "guides/loans";
    policy: "guides/policy";
    results: "guides/results";
    sandbox: "guides/sandbox";
    simulation: "guides/simulation";
}

mod ci {
    use std::path::Path;

    use interlock_test_support::manual::shell_commands;
    use interlock_test_support::postgres::Postgres;

    /// The databases that the pages tell the reader to create.
    const DATABASE: &str = "postgresql://trial:trial@localhost/trial";
    const CLUSTER_DATABASE: &str = "postgresql://trial:trial@localhost/lender1";

    pages! { check_with_database,
        #[ignore = "needs PostgreSQL"]
        cluster: "guides/production" "guides/cluster";
        #[ignore = "needs PostgreSQL"]
        operating: "guides/production" "guides/monitoring" "guides/backup";
        #[ignore = "needs PostgreSQL"]
        governing: "guides/production" "guides/governance";
        #[ignore = "needs PostgreSQL"]
        keys: "guides/production" "guides/keys";
        #[ignore = "needs PostgreSQL"]
        running_a_counter: "guides/production" "guides/running-a-counter";
    }

    #[test]
    #[ignore = "needs the built examples"]
    fn the_rust_examples_print_what_their_guide_shows() {
        let examples = Path::new(env!("CARGO_BIN_EXE_interlock")).with_file_name("examples");
        super::check_edited(&["guides/rust"], |text| {
            let blocks = text.split("```text\n$ cargo run -q -p interlock-client --example ");
            let runs = blocks.skip(1).map(|block| {
                let (shown, _) = block.split_once("```").expect("the block ends");
                format!(
                    r#"```console
$ interlock dev --listen $address >log 2>&1 & sandbox=$!
```
```console retry
$ grep -c INTERLOCK_TOKEN= log
1
```
```console
$ export INTERLOCK_NODE=http://$address INTERLOCK_TOKEN=$(awk '$1 == "backend" {{ print $2 }}' log)
$ '{}'/{shown}$ kill $sandbox && wait $sandbox && rm log
```
"#,
                    examples.display()
                )
            });
            let runs: Vec<String> = runs.collect();
            assert_eq!(runs.len(), 3);
            let address = crate::support::process::reserve_address();
            format!("```console\n$ address={address}\n```\n{}", runs.concat())
        });
    }

    /// The commands that need more than a node, such as a file, a service, a vote or an earlier event.
    const NEED_MORE: [&str; 9] = [
        "activity close",
        "breaker accept",
        "charter ",
        "console",
        "counter ",
        "flag withdraw",
        "key encrypt",
        "key fetch-counter-key",
        "loan report L-78",
    ];

    #[test]
    #[ignore = "needs PostgreSQL"]
    fn shell_commands_work_on_a_node_from_go_live() {
        let needs_more = |command: &str| {
            let command = command.trim_start_matches("interlock ");
            NEED_MORE.iter().any(|it| command.starts_with(it))
        };
        let mut lines = vec!["$ export INTERLOCK_NODE=unix:lender1/interlock.sock".to_owned()];
        for (_, command) in shell_commands() {
            if !needs_more(&command) {
                lines.push(format!("$ {command} >command.log 2>&1"));
            }
        }
        assert!(lines.len() > 8, "too few commands found: {lines:?}");

        let commands = format!("```console\n{}\n```\n", lines.join("\n"));
        check_with_database_and(&["guides/production"], &commands);
    }

    fn check_with_database(names: &[&str]) {
        check_with_database_and(names, "");
    }

    /// Runs the pages, each followed by `more`.
    fn check_with_database_and(names: &[&str], more: &str) {
        let directory = tempfile::tempdir().expect("a temporary directory can be created");
        let postgres = Postgres::start(directory.path()).expect("PostgreSQL starts");
        postgres.set("fsync", "on").expect("the setting exists");
        postgres
            .create_database("lender1")
            .expect("the name is unused");
        super::check_edited(names, |text| {
            text.replace(DATABASE, &postgres.url("postgres"))
                .replace(CLUSTER_DATABASE, &postgres.url("lender1"))
                + more
        });
    }
}

/// Runs pages, given by name and text, in one shell and an empty directory.
fn run_pages(pages: &[(&str, String)]) -> Output {
    let directory = tempfile::tempdir().expect("a temporary directory can be created");
    let program = Path::new(env!("CARGO_BIN_EXE_interlock"));
    let programs = program
        .parent()
        .expect("the program is in a directory")
        .display();
    let path = std::env::var("PATH").expect("PATH is set");
    let mut runner = Command::new(Path::new(ROOT).join("tests/run-page"));
    for (name, text) in pages {
        let file =
            Path::new(Path::new(name).file_name().expect("a page has a name")).with_extension("md");
        fs::write(directory.path().join(&file), text).expect("the directory is writable");
        runner.arg(file);
    }
    runner
        .current_dir(directory.path())
        .env("PATH", format!("{programs}:{path}"))
        .env("CHECKOUT", ROOT)
        .env("no_proxy", "*")
        .env_remove("INTERLOCK_NODE")
        .env_remove("RUST_LOG")
        .stdin(Stdio::null())
        .output()
        .expect("bash starts")
}

#[test]
fn every_page_with_examples_is_run() {
    // `tests/package` runs the last two.
    let run = [PAGES, ci::PAGES, &["guides/containers", "guides/upgrade"]].concat();
    for directory in ["", "guides/", "reference/", "internals/"] {
        for entry in fs::read_dir(format!("{ROOT}/docs/{directory}")).expect("it exists") {
            let path = entry.expect("the directory is readable").path();
            let has_examples = fs::read_to_string(&path).is_ok_and(|it| it.contains("```console"));
            let name = format!(
                "{directory}{}",
                path.file_stem().expect("it has a name").display()
            );
            assert!(
                !has_examples || run.contains(&name.as_str()),
                "no test runs {name}"
            );
        }
    }
}

#[test]
fn the_check_in_both_readmes_works_when_pasted() {
    let example = |name: &str| {
        let text = fs::read_to_string(format!("{ROOT}/{name}")).expect("it exists");
        // The test has the program in its `PATH` already.
        let (_, rest) = text.split_once(":$PATH\n").expect("it has an example");
        let (script, rest) = rest.split_once("```\n\n```text\n").expect("and its output");
        let (shown, _) = rest.split_once("```").expect("the block ends");
        format!("```console\n$ cat >pasted <<'END'\n{script}END\n$ bash -e pasted\n{shown}```\n")
    };
    let page = example("README.md");
    assert_eq!(page, example("README.zh.md"));
    assert_passed(&run_pages(&[("README", page)]));
}

#[test]
fn the_rust_guide_shows_the_examples_that_are_compiled() {
    let read = |path: &str| fs::read_to_string(format!("{ROOT}/{path}")).expect("it exists");
    let page = read("docs/guides/rust.md");
    let shown = page
        .split("```")
        .filter_map(|block| block.strip_prefix("rust\n"));
    let files =
        ["lookup", "backend", "counter"].map(|it| read(&format!("crates/client/examples/{it}.rs")));
    assert!(page.contains("```rust\n"));
    for excerpt in shown {
        assert!(
            files.iter().any(|file| file.contains(excerpt)),
            "no example has {excerpt}"
        );
    }
}

fn check(names: &[&str]) {
    check_edited(names, |text| text);
}

fn check_edited(names: &[&str], edit: impl Fn(String) -> String) {
    // The pages have fixed ports, so they get their own host, which a reserved port number makes unique.
    let [high, low] = ports::reserve()
        .expect("a port is available")
        .port()
        .to_be_bytes();
    let host = format!("127.1.{high}.{low}");
    let pages = names.iter().map(|&name| {
        let text = fs::read_to_string(format!("{ROOT}/docs/{name}.md"));
        (
            name,
            edit(text.expect("the page exists").replace("127.0.0.1", &host)),
        )
    });
    assert_passed(&run_pages(&pages.collect::<Vec<_>>()));
}

fn assert_passed(output: &Output) {
    let [transcript, errors] =
        [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    assert!(output.status.success(), "{transcript}\n{errors}");
}

#[test]
fn only_timestamps_hashes_alignment_and_omissions_may_differ() {
    let cases = [
        (
            "echo at 2026-01-02T03:04:05.6Z",
            "at 2027-11-12T13:14:15+08:00\n",
            true,
        ),
        (
            "echo since 2026-01-02 03:04, until",
            "since 2027-11-12 13:14, until\n",
            true,
        ),
        ("test -t 1 && echo terminal", "terminal\n", true),
        ("echo 0123456789ab", "d154 f672 2a5a 3d8d\n", true),
        ("echo 'a   (b)'", "a (b)\n", true),
        ("echo a b c", "a … c\n", true),
        ("seq 4", "1\n…\n4\n…\n", true),
        ("read -p 'Name: ' n; echo $n", "Name: li⏎\nli\n", true),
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
        assert_eq!(
            output.status.success(),
            passes,
            "{command} shown as {shown:?}: {output:?}"
        );
    }
}
