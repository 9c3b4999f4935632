//! `interlock sim`: real logs in virtual time, and what others have published.

use std::fs;

use tempfile::TempDir;

use crate::program::{ProgramExit, run, with_content};

const POLICY: &str = "version = 1
[reason.FRAUD_SUSPECTED]
points = { LOW = 10, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }
max_life = \"90d\"
ceiling = \"LOCK\"
[[measure.LOCK.rule]]
points = 100
";

/// A source lists two subjects, a copier follows, and the source takes one back; a third is on three
/// lists, and one of them says of another that it paid.
const EVENTS: &str = "time,issuer,op,subject,batch
2026-01-01T00:00:00Z,source,add,s1,1
2026-01-01T00:00:00Z,source,add,s2,1
2026-01-02T00:00:00Z,copier,add,s1,1
2026-01-02T00:00:00Z,copier,add,s2,1
2026-01-03T00:00:00Z,source,del,s1,1
2026-01-04T00:00:00Z,copier,add,s3,1
2026-01-04T00:00:00Z,other,add,s3,1
2026-01-05T00:00:00Z,source,add,s3,1
2026-01-06T00:00:00Z,other,repay,s2,1
";

fn replay(events: &str, more: &[&str]) -> ProgramExit {
    let dir: TempDir = tempfile::tempdir().expect("a directory of our own");
    let (file, policy) = (dir.path().join("events.csv"), dir.path().join("p.toml"));
    fs::write(&file, with_content(events)).expect("written");
    fs::write(&policy, POLICY).expect("written");
    let (file, policy) = (file.display().to_string(), policy.display().to_string());
    run(&[&["events", "evaluate", &file, "--policy", &policy], more].concat())
}

fn outcomes(more: &[&str]) -> serde_json::Value {
    let ended = replay(EVENTS, &[more, &["-o", "json"]].concat());
    let json: serde_json::Value = serde_json::from_str(ended.ended(0)).expect("one document");
    assert_eq!(
        (&json["flags"], &json["withdrawals"], &json["cures"]),
        (&7.into(), &1.into(), &1.into())
    );
    assert_eq!(
        json["issuers"],
        serde_json::json!({"copier": 3, "other": 2, "source": 4})
    );
    assert_eq!(json["subjects"], 3);
    json["outcomes"].clone()
}

#[test]
fn a_log_is_decided_under_a_policy() {
    let expected =
        serde_json::json!([{"k": null, "ever": 3, "opened_by_withdrawal": 1, "at_end": 2}]);
    assert_eq!(outcomes(&[]), expected);
    assert_eq!(
        outcomes(&["--k", "1,2,3"]),
        serde_json::json!([
            {"k": 1, "ever": 3, "opened_by_withdrawal": 0, "at_end": 3},
            {"k": 2, "ever": 3, "opened_by_withdrawal": 1, "at_end": 2},
            {"k": 3, "ever": 1, "opened_by_withdrawal": 0, "at_end": 1},
        ])
    );
}

#[test]
fn what_is_derived_is_no_witness() {
    assert_eq!(
        outcomes(&["--k", "1,2", "--derived", "copier=source"]),
        serde_json::json!([
            {"k": 1, "ever": 3, "opened_by_withdrawal": 1, "at_end": 2},
            {"k": 2, "ever": 1, "opened_by_withdrawal": 0, "at_end": 1},
        ])
    );
    let ended = replay(EVENTS, &["--k", "2", "--derived", "copier=source"]);
    let text = ended.ended(0);
    assert!(
        text.contains("7 flags (2 derived), 1 withdrawal, 1 cure"),
        "{text}"
    );
}

#[test]
fn what_cannot_be_replayed_is_refused() {
    replay(EVENTS, &["--derived", "copier=nobody"])
        .failed(2, "expected issuers of the file, got nobody");
    replay(EVENTS, &["--derived", "copier"]).failed(2, "expected COPIER=SOURCE");
    replay(EVENTS, &["--k", "0"]).failed(2, "'--k <N,N,...>'");
    replay(EVENTS, &["--k", "1001"]).failed(2, "'--k <N,N,...>'");
    replay(EVENTS, &["--k", "1000"]).ended(0);
    replay(EVENTS, &["--measure", "NONE"]).failed(2, "expected a measure above NONE");
    let bad = format!("{EVENTS}2026-01-07T00:00:00Z,other,lock,s1,1\n");
    replay(&bad, &[]).failed(
        3,
        "events.csv:11: op: expected add, del or repay, got \"lock\"",
    );
}

#[test]
fn figures_are_told_with_what_they_should_be() {
    let ended = run(&[
        "sim",
        "validate",
        "--case",
        "granovetter",
        "--case",
        "real-log",
        "-o",
        "json",
    ]);
    let lines: Vec<serde_json::Value> = ended
        .ended(0)
        .lines()
        .map(|line| serde_json::from_str(line).expect("a document a line"))
        .collect();
    assert_eq!(lines[0]["expected"], 100.0);
    assert_eq!(lines[0]["found"], 100.0);
    assert_eq!(lines[0]["pass"], true);
    let skipped = lines.last().expect("rows");
    assert_eq!(
        (&skipped["case"], &skipped["pass"]),
        (&"real-log".into(), &serde_json::Value::Null)
    );
    let ended = run(&["sim", "validate", "--case", "real-log"]);
    assert!(ended.ended(0).contains("skipped: no --log"));
    run(&["sim", "validate", "--case", "nothing"]).failed(2, "'nothing'");
    run(&["sim", "validate", "--jobs", "0"]).failed(2, "--jobs");
}

#[test]
fn figures_of_another_log_are_a_no() {
    let dir: TempDir = tempfile::tempdir().expect("a directory of our own");
    let file = dir.path().join("events.csv");
    fs::write(&file, EVENTS).expect("written");
    let file = file.display().to_string();
    let ended = run(&["sim", "validate", "--case", "real-log", "--log", &file]);
    assert!(ended.ended(1).contains("NO"));
}

#[test]
fn trials_go_on_where_they_were_stopped() {
    let dir: TempDir = tempfile::tempdir().expect("a directory of our own");
    let out = dir.path().join("trials").display().to_string();
    let small = ["--members", "5", "--lasts", "4m", "--faults", "3"];
    let chaos = |seeds: &str, more: &[&str]| {
        run(&[
            &["sim", "chaos", "--seeds", seeds, "--out", &out],
            &small[..],
            more,
        ]
        .concat())
    };
    let rows = || fs::read_to_string(dir.path().join("trials/rows.csv")).expect("written");
    chaos("2", &[]).ended(0);
    let two = rows();
    assert_eq!(two.lines().count(), 3, "{two}");
    // The second row was being written.
    fs::write(dir.path().join("trials/rows.csv"), &two[..two.len() - 7]).expect("written");
    let report: serde_json::Value =
        serde_json::from_str(chaos("4", &["-o", "json", "--jobs", "2"]).ended(0))
            .expect("a report");
    let four = rows();
    assert!(four.starts_with(&two), "the same seeds give the same rows");
    assert_eq!((four.lines().count(), &report["seeds"]), (5, &4.into()));
    let other = run(&["sim", "chaos", "--members", "6", "--out", &out]);
    assert_eq!(other.code, Some(3), "{other:?}");
    assert_eq!(
        chaos("4", &["--absent", "1"]).code,
        Some(3),
        "another shape"
    );
    assert_eq!(
        run(&["sim", "chaos", "--absent", "20"]).code,
        Some(3),
        "nobody would be online"
    );
    // One alone tells its faults.
    let one = run(&[&["sim", "chaos", "--seed", "3"], &small[..]].concat());
    let digest = four
        .lines()
        .nth(3)
        .and_then(|row| row.split(',').nth(2))
        .expect("a digest");
    assert!(one.ended(0).contains(digest));
}

#[test]
fn what_a_file_leaves_open_is_told() {
    let dir: TempDir = tempfile::tempdir().expect("a directory of our own");
    let (file, policy) = (dir.path().join("events.csv"), dir.path().join("p.toml"));
    fs::write(&file, EVENTS.replace("T00:00:00Z", "")).expect("written");
    fs::write(&policy, POLICY).expect("written");
    let (file, policy) = (file.display().to_string(), policy.display().to_string());
    let ended = run(&["events", "evaluate", &file, "--policy", &policy]);
    let told: Vec<&str> = ended.stderr.lines().collect();
    assert_eq!((ended.code, told.len()), (Some(0), 2), "{ended:?}");
    assert!(told[0].contains("7 flags do not say everything: taken as reason FRAUD_SUSPECTED"));
    assert!(told[1].contains("9 times have no offset from UTC: taken as UTC"));
}

#[test]
fn the_commit_is_embedded_and_needs_no_git_at_run_time() {
    let without_git = |words: &[&str]| {
        let output = super::command(words)
            .env("PATH", "")
            .output()
            .expect("the program starts");
        super::ProgramExit::from(output).ended(0).to_owned()
    };
    let (version, commit) = (env!("CARGO_PKG_VERSION"), env!("INTERLOCK_COMMIT"));
    assert_eq!(
        without_git(&["--version"]),
        format!("interlock {version} ({commit})\n")
    );
    assert_eq!(without_git(&["-V"]), format!("interlock {version}\n"));
    let dir = tempfile::tempdir().expect("a temporary directory");
    let out = dir.path().display().to_string();
    without_git(&[
        "sim",
        "chaos",
        "--seeds",
        "1",
        "--members",
        "5",
        "--out",
        &out,
    ]);
    let rows =
        std::fs::read_to_string(dir.path().join("rows.csv")).expect("the trial was recorded");
    assert!(rows.contains(&format!(",{commit},")), "{rows}");
}
