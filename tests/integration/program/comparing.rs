//! `interlock sim run` and `sim play` under other policies. The guide's examples cover the short answer.

use std::fs;

use serde_json::Value;

use crate::program::terminal::{terminal, typing};
use crate::program::{ProgramExit, command, run};
use crate::support::process::reserve_address;

const FEW: [&str; 5] = [
    "sim",
    "run",
    "frozen-account",
    "--set",
    "borrowers.count=600",
];
const SAMPLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../node-config/policy.toml");

fn documents(more: &[&str]) -> Vec<Value> {
    let ended = run(&[&FEW[..], more, &["-o", "json"]].concat());
    ended
        .ended(0)
        .lines()
        .map(|line| serde_json::from_str(line).expect("JSON"))
        .collect()
}

#[test]
fn each_policy_gives_what_it_gives_alone_in_a_document_and_a_directory() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let out = dir.path().display().to_string();
    let all = documents(&[
        "--policy",
        "scenario",
        "--policy",
        "automatic",
        "--policy",
        SAMPLE,
        "--out",
        &out,
    ]);
    let (own, set) = (
        documents(&[]),
        documents(&["--set", &format!("policy={SAMPLE}")]),
    );
    assert_eq!(own[0].get("policy"), None);
    assert!(
        all.iter()
            .map(|it| &it["policy"])
            .eq(["scenario", "automatic", SAMPLE].map(Value::from).iter())
    );
    assert!(
        all.iter()
            .map(|it| &it["columns"])
            .eq([&own, &set, &set].map(|it| &it[0]["columns"]))
    );
    assert_ne!(own[0]["columns"], set[0]["columns"]);
    let rows =
        |name: &str| fs::read(dir.path().join(name).join("rows.csv")).expect("it was written");
    assert!(rows("1-scenario") != rows("2-automatic") && rows("2-automatic") == rows("3-policy"));
    run(&["sim", "plot", &out]).failed(3, "in subdirectories");
    run(&[&FEW[..], &["--policy", "reviewed", "--out", &out]].concat())
        .failed(3, "without results");
}

#[test]
fn a_wrong_policy_or_an_existing_report_is_refused_before_anything_is_written() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let [out, page] = ["out", "page.html"].map(|it| dir.path().join(it).display().to_string());
    let with =
        |more: &[&str]| run(&[&FEW[..], &["--out", &out, "--policy", "scenario"], more].concat());
    with(&["--html", &page, "--policy", "automatik"])
        .failed(3, "expected scenario, automatic, reviewed");
    with(&["--html", SAMPLE]).failed(3, "already exists");
    run(&[
        &FEW[..],
        &["--policy", "automatic", "--set", "policy=mine.toml"],
    ]
    .concat())
    .failed(2, "--set policy has no effect");
    with(&["--policy", "automatic"].repeat(8)).failed(2, "at most 8");
    assert_eq!(fs::read_dir(dir.path()).expect("it exists").count(), 0);
}

#[test]
fn a_terminal_gets_an_answer_that_fits_or_every_figure_in_plain_words() {
    let shown = |more: &[&str]| {
        typing(terminal(&[&FEW[..], more].concat()), "")
            .ended(0)
            .to_owned()
    };
    let policies = [
        "--policy",
        "scenario",
        "--policy",
        "automatic",
        "--policy",
        "reviewed",
    ];
    let answer = shown(&[&policies[..], &["--reps", "3"]].concat());
    let answer = &answer[answer
        .find("frozen-account simulates")
        .expect("it begins so")..];
    assert!(
        answer.lines().all(|line| line.chars().count() <= 80),
        "{answer}"
    );
    assert!(
        answer.contains('±') && answer.contains("means of 3 runs"),
        "{answer}"
    );
    let all = shown(&["--all"]);
    assert!(
        all.contains("wrongful_share_p95") && !all.contains("objections"),
        "{all}"
    );
    assert!(!run(&FEW).ended(0).contains("objections"));
    let no_losses = [
        "sim",
        "run",
        "deserved-locks",
        "--set",
        "borrowers.count=100",
        "--all",
    ];
    let tried = |text: &str| {
        let row = text.lines().find(|line| line.starts_with("amount_tried"));
        row.expect("it has the row").contains("not modelled")
    };
    assert!(tried(typing(terminal(&no_losses), "").ended(0)));
    assert!(tried(run(&no_losses).ended(0)));
    assert!(!tried(&all));
}

#[test]
fn the_answer_names_settings_perfect_staff_and_milder_or_rare_mistakes() {
    let shown = |line: &str| {
        let words: Vec<&str> = ["sim", "run"].into_iter().chain(line.split(' ')).collect();
        typing(terminal(&words), "")
            .ended(0)
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ")
    };
    let closing = shown(
        "missed-payments --reps 1 --set watch=CLOSE --set cause.wrong-account.together_ppm=1000000",
    );
    assert!(
        closing.contains("wrongly apply REDUCE_LIMIT or LOCK to 7 people"),
        "{closing}"
    );
    let reviewed = shown("frozen-account --policy reviewed --set borrowers.count=100");
    let opening = "of them by mistake. The scenario is changed by borrowers.count=100";
    assert!(reviewed.contains(opening), "{reviewed}");
    assert!(reviewed.contains("0% of the undeserved"), "{reviewed}");
    let rare = shown("frozen-account --reps 20 --set borrowers.count=5");
    assert!(
        rare.contains("rightly and to 0.") && !rare.contains("±0.0%"),
        "{rare}"
    );
    let rarer = shown(
        "frozen-account --reps 1000 --set borrowers.count=1 --set cause.journey.share_ppm=2000",
    );
    assert!(rarer.contains("Lenders flag 0.004 people"), "{rarer}");
}

#[test]
fn the_report_can_go_into_the_new_output_directory() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let words = [&FEW[..], &["--out", "out", "--html", "./out/page.html"]].concat();
    let output = command(&words)
        .current_dir(dir.path())
        .output()
        .expect("the program starts");
    ProgramExit::from(output).ended(0);
    let page = fs::read_to_string(dir.path().join("out/page.html")).expect("it was written");
    assert!(page.contains("Only one of the borrower"), "{page}");
}

#[test]
fn the_report_states_the_assumptions_that_decide_the_result_and_no_others() {
    let page = |scenario: &str, more: &[&str]| {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let path = dir.path().join("page.html").display().to_string();
        let few = [
            "sim",
            "run",
            scenario,
            "--set",
            "borrowers.count=100",
            "--html",
            &path,
        ];
        run(&[&few[..], more].concat()).ended(0);
        fs::read_to_string(path).expect("it was written")
    };
    for (releases, sentence) in [
        ("none", "They are never released"),
        ("'true'", "and never a mistaken one"),
        ("all", "including the mistaken ones"),
    ] {
        let setting = format!("platforms.breaker.releases={releases}");
        let page = page("one-platform-fault", &["--set", &setting]);
        assert!(
            page.contains(sentence) && page.contains("A borrower has 1 to 3"),
            "{releases}"
        );
        assert!(!page.contains("credit scoring"));
    }
    assert!(
        page("borrowing-everywhere", &["--reps", "1"]).contains("credit scoring is not modelled")
    );
}

#[test]
fn a_play_under_a_sample_policy_tells_what_the_nodes_answer() {
    let address = reserve_address();
    let (_, port) = address.rsplit_once(':').expect("an address has a port");
    let play = [
        "sim",
        "play",
        "frozen-account",
        "--policy",
        "automatic",
        "--set",
        "borrowers.count=100",
    ];
    let told = typing(
        terminal(&[&play[..], &["--nodes", "1", "--port", port]].concat()),
        "",
    );
    for line in [
        "p1 flags the borrower",
        "-> REVIEW at 1 lender",
        "-> No measure",
        "every node decided as",
    ] {
        assert!(told.ended(0).contains(line), "{told:?}");
    }
    run(&[&play[..], &["--port", "65535"]].concat()).failed(2, "room for 8 ports");
    let taken = std::net::TcpListener::bind("127.0.0.1:0").expect("a port is available");
    let taken = taken.local_addr().expect("it is bound");
    let port = taken.port().to_string();
    run(&[&play[..], &["--nodes", "1", "--port", &port]].concat()).failed(8, &taken.to_string());
    run(&["sim", "play", "borrowing-everywhere"]).failed(3, "`applies`");
}
