//! The program at a terminal: what it shows to people, and what it asks them.

use std::fs;
use std::io::{self, BufRead, BufReader, Write as _};
use std::process::{Command, Stdio};

use interlock_wire::v1;
use tokio::task::spawn_blocking;

use crate::program::fake::{FakeNode, Shared};
use crate::program::online::ask;
use crate::program::{ProgramExit, command};

/// The program at a terminal of 80 columns in Shanghai. What it writes to either stream comes from the
/// terminal's stdout. The terminal closes after five minutes, so a test that waits for it fails instead of hanging.
pub(crate) fn terminal(words: &[&str]) -> Command {
    let words: Vec<String> = words.iter().map(|word| format!("'{word}'")).collect();
    let program = env!("CARGO_BIN_EXE_interlock");
    let line = format!("stty cols 80 -echo; exec '{program}' {}", words.join(" "));
    let mut script = Command::new("timeout");
    script
        .args(["--foreground", "5m", "script"])
        .args(["--quiet", "--return", "--command", &line, "/dev/null"])
        .env("TZ", "Asia/Shanghai")
        .env("LC_ALL", "C")
        .env_remove("NO_COLOR")
        .env_remove("RUST_LOG")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    script
}

/// Runs it while somebody types `input`.
pub(crate) fn typing(mut terminal: Command, input: &str) -> ProgramExit {
    let mut running = terminal.spawn().expect("`script` of util-linux is there");
    let mut keyboard = running.stdin.take().expect("it is piped");
    keyboard.write_all(input.as_bytes()).expect("it reads");
    let mut exit = ProgramExit::from(running.wait_with_output().expect("it ran"));
    drop(keyboard);
    exit.stdout = exit.stdout.replace('\r', "");
    exit
}

/// Reads a terminal up to the first line, or redrawn line, that has this text.
#[track_caller]
pub(crate) fn wait_until_shown(screen: &mut impl BufRead, text: &str) {
    let mut lines = screen.split(b'\r').map_while(Result::ok);
    assert!(lines.any(|it| String::from_utf8_lossy(&it).contains(text)));
}

/// Asks a node while somebody types `input`.
async fn at_terminal(node: &FakeNode, words: &[&str], input: &'static str) -> ProgramExit {
    let mut terminal = terminal(words);
    terminal.env("INTERLOCK_NODE", node.url());
    spawn_blocking(move || typing(terminal, input))
        .await
        .expect("it ran")
}

/// Half past ten on Christmas Eve, London time.
const EVENING: prost_types::Timestamp = prost_types::Timestamp {
    seconds: 1_798_108_200,
    nanos: 123_456_000,
};

#[tokio::test]
async fn people_see_their_own_time_and_programs_all_of_it() {
    let shared = Shared::default();
    let node = FakeNode::start(&shared, "acme").await;
    let freshness = v1::Freshness {
        as_of: Some(EVENING),
        ..Default::default()
    };
    shared.memory().explanation = Some(v1::ExplainResponse {
        at: Some(EVENING),
        freshness: Some(freshness),
        ..Default::default()
    });
    let explain = ["explain", "--device", "d1"];
    let seen = at_terminal(&node, &explain, "").await;
    assert!(
        seen.stdout
            .contains("as of 2026-12-24 18:30 (Asia/Shanghai time)\n"),
        "{seen:?}"
    );
    for words in [&explain[..], &[&explain[..], &["-o", "json"]].concat()] {
        let read = ask(&node, words).await;
        assert!(
            read.ended(0).contains("2026-12-24T10:30:00.123456Z"),
            "{read:?}"
        );
    }
    let json = at_terminal(&node, &[&explain[..], &["-o", "json"]].concat(), "").await;
    assert!(
        json.stdout.contains("2026-12-24T10:30:00.123456Z"),
        "{json:?}"
    );
}

#[tokio::test]
async fn two_years_of_daily_flags_are_a_period_only_on_a_terminal() {
    let shared = Shared::default();
    let node = FakeNode::start(&shared, "acme").await;
    let id = |days_ago: i64| days_ago.to_be_bytes().to_vec();
    let flags = (0..730).rev().map(|ago| v1::FlagAccount {
        statement: id(ago),
        issuer: "acme".to_owned(),
        standing: if ago == 0 {
            v1::Standing::Counts
        } else {
            v1::Standing::Replaced
        }
        .into(),
        observed_at: Some(prost_types::Timestamp {
            seconds: EVENING.seconds - ago * 86_400,
            nanos: 0,
        }),
        dispute_deadline: Some(EVENING),
        ..Default::default()
    });
    shared.memory().explanation = Some(v1::ExplainResponse {
        flags: flags.collect(),
        transitions: vec![v1::Transition {
            because: vec![id(400), id(0)],
            ..Default::default()
        }],
        ..Default::default()
    });
    let explain = ["explain", "--device", "d1", "--lang", "en"];
    let seen = at_terminal(&node, &explain, "").await.stdout;
    assert!(seen.lines().count() < 40, "{seen}");
    for part in [
        "2024-12-25 to 2026-12-23    729",
        "flag 1, flag 2",
        "flag 2 is disputed",
        "--all-flags",
    ] {
        assert!(seen.contains(part), "{part}: {seen}");
    }
    let all = at_terminal(&node, &[&explain[..], &["--all-flags"]].concat(), "").await;
    for output in [all, ask(&node, &explain).await] {
        assert_eq!(
            output.stdout.matches("replaced by a newer flag").count(),
            729
        );
    }
}

#[tokio::test]
async fn people_read_an_explanation_in_their_language_and_programs_in_english() {
    const CHINESE: &str = "本机构执行：";
    const ENGLISH: &str = "NONE here: no restriction";
    let node = FakeNode::start(&Shared::default(), "acme").await;
    let url = node.url();
    let run = async |words: &'static [&'static str], is_terminal: bool| {
        let mut program = if is_terminal {
            terminal(words)
        } else {
            command(words)
        };
        program
            .env("LC_ALL", "zh_CN.UTF-8")
            .env("INTERLOCK_NODE", &url);
        let run = move || {
            if is_terminal {
                return typing(program, "");
            }
            program.output().expect("it starts").into()
        };
        spawn_blocking(run).await.expect("it ran").stdout
    };
    let explain = &["explain", "--device", "d1"];
    let chinese = &["explain", "--device", "d1", "--lang", "zh"];
    let english = &["explain", "--device", "d1", "--lang", "en"];
    // The terminal's shell may say that it does not know the locale.
    assert!(run(explain, true).await.contains(CHINESE));
    assert!(run(english, true).await.contains(ENGLISH));
    assert!(run(explain, false).await.starts_with("subject "));
    assert!(run(chinese, false).await.starts_with(CHINESE));
    assert!(run(english, false).await.starts_with(ENGLISH));
    let json = run(
        &["explain", "--device", "d1", "--lang", "zh", "-o", "json"],
        false,
    )
    .await;
    assert!(json.contains("\"apply\":\"NONE\""), "{json}");
}

#[tokio::test]
async fn a_table_fits_the_terminal() {
    let shared = Shared::default();
    let node = FakeNode::start(&shared, "acme").await;
    let lookup = ["lookup", "--device", "d1", "--device", "d2"];
    let seen = at_terminal(&node, &lookup, "").await;
    assert!(seen.stdout.lines().all(|line| line.len() <= 80), "{seen:?}");
    let flag = v1::FlagAccount {
        issuer: "bolt".to_owned(),
        time: Some(EVENING),
        ..Default::default()
    };
    let members_unheard = (1..20).map(|number| format!("member-{number}")).collect();
    shared.memory().explanation = Some(v1::ExplainResponse {
        flags: vec![flag],
        freshness: Some(v1::Freshness {
            members_unheard,
            ..Default::default()
        }),
        ..Default::default()
    });
    let explain = ["explain", "--device", "d1"];
    let seen = at_terminal(&node, &explain, "").await.stdout;
    assert!(
        seen.contains("\n    member-") && seen.lines().all(|line| line.len() <= 80),
        "{seen}"
    );
    let titles = |text: &str| {
        let line = text
            .lines()
            .find(|line| line.contains("REASON"))
            .expect("a table");
        line.to_owned()
    };
    assert!(titles(&seen).contains("OBSERVED"), "{seen}");
    assert!(
        titles(ask(&node, &explain).await.ended(0)).contains("SUPPORTS"),
        "one line elsewhere"
    );
}

#[tokio::test]
async fn only_people_are_asked_before_what_cannot_be_undone() {
    let shared = Shared::default();
    let node = FakeNode::start(&shared, "bolt").await;
    let accept = ["breaker", "accept", "acme/1", "3"];
    for answer in ["n\n", "\n"] {
        let refused = at_terminal(&node, &accept, answer).await;
        assert_eq!(
            (refused.code, shared.memory().publishes),
            (Some(6), 0),
            "{refused:?}"
        );
        assert!(
            refused.stdout.contains("Record 3 of acme/1 has 12 flags"),
            "{refused:?}"
        );
        assert!(
            refused.stdout.contains("interlock: nothing was done"),
            "{refused:?}"
        );
    }
    let done = at_terminal(&node, &accept, "y\n").await;
    assert_eq!(
        (done.code, shared.memory().publishes),
        (Some(0), 1),
        "{done:?}"
    );
    let unasked = at_terminal(&node, &[&accept[..], &["--yes"]].concat(), "").await;
    assert_eq!(
        (unasked.code, shared.memory().publishes),
        (Some(0), 2),
        "{unasked:?}"
    );
    assert!(!unasked.stdout.contains("[y/N]"), "{unasked:?}");
    ask(&node, &accept).await.ended(0);
    assert_eq!(shared.memory().publishes, 3);
}

#[tokio::test]
async fn the_end_of_a_flag_for_good_is_asked_for() {
    let node = FakeNode::start(&Shared::default(), "acme").await;
    let flag = "5d41".repeat(16);
    let resolve = |outcome| ["dispute", "resolve", &flag, "--outcome", outcome];
    let refused = at_terminal(&node, &resolve("UPHELD"), "n\n").await;
    assert!(
        refused.code == Some(6) && refused.stdout.contains("permanently ends"),
        "{refused:?}"
    );
    // The node here cannot resolve disputes, which shows that it was asked.
    let unasked = [&resolve("UPHELD")[..], &["--yes"]].concat();
    for words in [&resolve("REJECTED")[..], &unasked] {
        let done = at_terminal(&node, words, "").await;
        assert!(
            done.code == Some(5) && !done.stdout.contains("[y/N]"),
            "{done:?}"
        );
    }
    assert_eq!(
        ask(&node, &resolve("UPHELD")).await.code,
        Some(5),
        "a script is not asked"
    );
}

#[tokio::test]
async fn a_time_zone_that_there_is_not_is_told_once() {
    let node = FakeNode::start(&Shared::default(), "acme").await;
    let status = async |zone: &'static str| {
        let mut terminal = terminal(&["node", "status"]);
        terminal.env("INTERLOCK_NODE", node.url()).env("TZ", zone);
        spawn_blocking(move || typing(terminal, ""))
            .await
            .expect("it ran")
            .stdout
    };
    let wrong = status("Asia/Nowhere").await;
    let told = "interlock: TZ: Asia/Nowhere is no time zone: times are shown in UTC";
    assert_eq!(wrong.matches(told).count(), 1, "{wrong}");
    for zone in ["", "Asia/Shanghai"] {
        assert!(!status(zone).await.contains("time zone"), "{zone}");
    }
}

#[tokio::test]
async fn a_time_within_the_text_of_a_journal_entry_is_local() {
    let shared = Shared::default();
    let node = FakeNode::start(&shared, "acme").await;
    for lender in [&node, &FakeNode::start(&shared, "bolt").await] {
        ask(lender, &crate::program::online::RAISE).await.ended(0);
    }
    let seen = at_terminal(&node, &["node", "journal", "--all", "--details"], "").await;
    let expected = "wrong since 2026-12-24T18:30:00+08";
    assert!(seen.stdout.contains(expected), "{seen:?}");
}

#[tokio::test]
async fn a_journal_without_entries_says_so_to_people_and_wrong_questions_are_refused() {
    let shared = Shared::default();
    let node = FakeNode::start(&shared, "acme").await;
    let seen = at_terminal(&node, &["node", "journal", "--all"], "").await;
    assert!(
        seen.code == Some(0) && seen.stdout.starts_with("nothing since 20"),
        "{seen:?}"
    );
    assert_eq!(ask(&node, &["node", "journal"]).await.ended(0), "");
    ask(&node, &["node", "journal", "--kind", "decision"])
        .await
        .failed(2, "DECISION_EFFECTIVE");
    for command in [["node", "journal"], ["audit", "lookup-log"]] {
        let words = [command, ["--since", "+30d"]].concat();
        ask(&node, &words)
            .await
            .failed(2, "expected a time that is not in the future");
    }
}

#[tokio::test]
async fn a_command_that_acts_on_a_day_says_which_instant_that_is() {
    let node = FakeNode::start(&Shared::default(), "acme").await;
    let words = [
        &crate::program::online::RAISE[..],
        &["--until", "2026-12-31"],
    ]
    .concat();
    let raised = at_terminal(&node, &words, "").await;
    assert!(
        raised
            .stdout
            .contains("--until is 2027-01-01T00:00:00+08\n"),
        "{raised:?}"
    );
    let words = [
        &crate::program::online::RAISE[..],
        &["--until", "31.12.2026"],
    ]
    .concat();
    ask(&node, &words)
        .await
        .failed(2, "such as 2026-12-24, \"2026-12-24 18:30\"");
}

#[tokio::test]
async fn a_node_may_be_named_before_the_command_and_empty_variables_name_none() {
    let node = FakeNode::start(&Shared::default(), "acme").await;
    let url = node.url();
    let run = async |words: Vec<String>, variable: &'static str| {
        let run = move || {
            let words: Vec<&str> = words.iter().map(String::as_str).collect();
            command(&words)
                .env("INTERLOCK_NODE", variable)
                .output()
                .expect("it starts")
                .into()
        };
        spawn_blocking(run).await.expect("it ran")
    };
    let words = |line: &str| line.split(' ').map(str::to_owned).collect::<Vec<_>>();
    for variable in ["", "unix:/nowhere.sock"] {
        let before: ProgramExit = run(words(&format!("--node {url} node status")), variable).await;
        assert!(before.ended(0).contains("acme"), "{before:?}");
    }
    let wrong = run(words("node status"), "nowhere").await;
    wrong.failed(2, "INTERLOCK_NODE: expected http://HOST:PORT");
}

#[test]
fn the_log_of_a_node_has_colours_unless_they_are_refused() {
    let dir = tempfile::tempdir().expect("a directory of our own");
    let config = dir.path().join("node.toml");
    let text = include_str!("../../../node-config/node.toml");
    // The node warns of this before it finds that there is no charter.
    fs::write(&config, format!("allow_core_dumps = true\n{text}")).expect("ours");
    let words = ["node", "run", "--config", config.to_str().expect("text")];
    for (variable, value, has_colours) in [
        ("NO_COLOR", "", true),
        ("NO_COLOR", "1", false),
        ("RUST_LOG", "", true),
    ] {
        let mut terminal = terminal(&words);
        terminal.env(variable, value);
        let seen = typing(terminal, "").stdout;
        assert!(
            seen.contains("allow_core_dumps is on"),
            "{variable}={value}: {seen}"
        );
        assert_eq!(
            seen.contains('\u{1b}'),
            has_colours,
            "{variable}={value}: {seen}"
        );
    }
}

#[test]
fn ctrl_c_ends_a_blocked_command_and_leaves_no_spinner() {
    let directory = tempfile::tempdir().expect("it can be made");
    let config = directory.path().join("node.toml");
    // Nobody writes to it, so reading it blocks.
    let made = Command::new("mkfifo").arg(&config).status();
    assert!(made.expect("it starts").success());

    let mut running = terminal(&["node", "doctor", "--config", &config.to_string_lossy()])
        .env("TERM", "xterm")
        .spawn()
        .expect("`script` of util-linux is there");
    let mut screen = BufReader::new(running.stdout.take().expect("it is piped"));
    wait_until_shown(&mut screen, "examining");

    let keyboard = running.stdin.as_mut().expect("it is piped");
    keyboard.write_all(b"\x03").expect("it reads");
    let rest = io::read_to_string(screen).expect("it is text");
    assert!(rest.ends_with("interlock: interrupted\r\n"), "{rest:?}");
    assert_eq!(running.wait().expect("it is our child").code(), Some(6));
}
