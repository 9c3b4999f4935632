//! The sandbox's settings, its tokens, and the outcomes that it prints.

use std::process::Command;

use serde_json::Value;

use super::Sandbox;
use crate::eventually;
use crate::support::node::program;
use crate::support::process::reserve_address;

const CONSENT: &str = "--purpose loan --consent K-1";
pub(super) const DEFAULT: &str = "--status OVERDUE --days-overdue 90 --applied-measure LOCK";

fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}

/// Runs a command with the backend's token, and returns its JSON or its error.
pub(super) fn call(facts: &Value, words: &str) -> Result<Value, String> {
    let mut command = program();
    command.env("INTERLOCK_NODE", text(&facts["address"]));
    command.env("INTERLOCK_TOKEN", text(&facts["token"]));
    let output = command
        .args(words.split(' '))
        .args(["-o", "json"])
        .output()
        .expect("it runs");
    if !output.status.success() {
        return Err(format!("{output:?}"));
    }
    Ok(serde_json::from_slice(&output.stdout).expect("JSON"))
}

pub(super) async fn wait_for_measure(facts: &Value, person: &str, measure: &str) {
    eventually(&format!("{person} gets {measure}"), async || {
        let found = call(facts, &format!("lookup --person {person} {CONSENT}"))?;
        if found["person"]["apply"] == measure {
            Ok(())
        } else {
            Err(found.to_string())
        }
    })
    .await;
}

#[tokio::test]
async fn every_printed_outcome_is_true() {
    let words = ["--listen", "127.0.0.1:0", "-o", "json"];
    let sandbox = Sandbox::start(&words).await;
    let facts = &sandbox.facts();
    for row in facts["identifiers"].as_array().expect("a list") {
        let [device, id_number, phone, outcome] =
            ["device", "id_number", "phone", "outcome"].map(|key| text(&row[key]));
        let person = &format!("--id-number {id_number} --device {device} --phone {phone}");
        let lookup = call(facts, &format!("lookup --person {person} {CONSENT}"));
        let check = || {
            call(
                facts,
                &format!(
                    "activity check {person} --case-ref A-{} {CONSENT}",
                    &device[4..]
                ),
            )
        };
        let (measure, then) = outcome.split_once([';', ',', ':']).unwrap_or((outcome, ""));
        match then.trim() {
            "UNAVAILABLE" => {
                assert!(lookup.expect_err(outcome).contains("SHUTTING_DOWN"));
                continue;
            }
            "after 10 s REVIEW, and so on" => {
                wait_for_measure(facts, person, "REVIEW").await;
                wait_for_measure(facts, person, measure).await;
                continue;
            }
            "LOCK if you report a default" => {
                assert_eq!(check().expect(outcome)["apply"], measure);
                let report = format!("loan report L-{} {person}", &device[4..]);
                call(
                    facts,
                    &format!("{report} --as-of 1h {DEFAULT} --notice-ref N-1"),
                )
                .expect(outcome);
                wait_for_measure(facts, person, "LOCK").await;
                call(facts, &format!("{report} --as-of 1m --status SETTLED")).expect(outcome);
                wait_for_measure(facts, person, measure).await;
            }
            "REVIEW if it applies" => assert_eq!(check().expect(outcome)["apply"], "REVIEW"),
            "" | "even if it applies" => assert_eq!(check().expect(outcome)["apply"], measure),
            "a check finds no counter" => {
                assert!(check().expect_err(outcome).contains("COUNTER_UNAVAILABLE"));
            }
            "a placeholder, nobody" | "after 5 s" => {}
            other => panic!("untested outcome: {other}"),
        }
        assert_eq!(
            lookup.expect(outcome)["person"]["apply"],
            measure,
            "{device}"
        );
    }
    let left = sandbox.end().await;
    let files = std::fs::read_dir(left.path()).expect("it is ours").count();
    assert_eq!(files, 2, "only its output is left");
}

#[tokio::test]
async fn it_is_strict_and_keeps_its_tokens_and_counts_across_a_restart() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let home = directory.path().display().to_string();
    let address = reserve_address();
    let first = Sandbox::start(&[
        "--production",
        "--dir",
        &home,
        "--listen",
        &address,
        "-o",
        "json",
    ])
    .await;
    let facts = &first.facts();
    let person = "--id-number 999999199001010139";
    let report = format!("loan report L-1 {person} --as-of 1m");
    for (words, missing) in [
        (format!("lookup {person} --purpose loan"), "consent"),
        (format!("{report} {DEFAULT}"), "notice"),
        ("dispute list".to_owned(), "role"),
    ] {
        let error = call(facts, &words).expect_err(missing);
        assert!(error.contains(missing), "{error}");
    }
    let config = format!("{home}/you/node.toml");
    let doctor = program()
        .args(["node", "doctor", "--production", "--config", &config])
        .output();
    let doctor = String::from_utf8(doctor.expect("it runs").stdout).expect("text");
    assert_eq!(
        doctor.matches("is not set for production").count(),
        1,
        "{doctor}"
    );
    assert!(doctor.contains("metrics.listen is not set"), "{doctor}");

    call(
        facts,
        &format!("{report} --status CURRENT --record-activity --granted-at 1h"),
    )
    .expect("it is reported");
    let both_loans_count = async || {
        let checked = call(
            facts,
            &format!("activity check {person} --case-ref A-1 {CONSENT}"),
        )?;
        let is_exact = checked["complete"] == true && checked["counts_partial"] != true;
        if is_exact && checked["seen"]["loans"] == 2 {
            Ok(())
        } else {
            Err(checked.to_string())
        }
    };
    eventually("both loans count", both_loans_count).await;
    first.end().await;

    let again = Sandbox::start(&["--dir", &home, "-o", "json"]).await;
    assert_eq!(
        again.facts()["people"][1]["token"],
        text(&facts["people"][1]["token"])
    );
    eventually("both loans count again", both_loans_count).await;
    again.end().await;
}

#[tokio::test]
async fn the_suggested_commands_and_links_work_in_another_country() {
    let sandbox = Sandbox::start(&["--country", "ID", "--listen", "127.0.0.1:0"]).await;
    let mut script = vec![r#"interlock() { "$0" "$@"; }"#];
    let lines = || sandbox.printed.lines().map(str::trim);
    script.extend(lines().filter(|it| it.starts_with("export ") || it.starts_with("interlock ")));
    let output = Command::new("sh")
        .args(["-ec", &script.join("\n")])
        .arg(program().get_program())
        .output();
    let output = output.expect("the shell starts");
    let printed = String::from_utf8_lossy(&output.stdout);
    assert!(
        output.status.success() && output.stderr.is_empty(),
        "{output:?}"
    );
    assert!(
        printed.contains("LOCK") && printed.contains("apply REVIEW"),
        "{printed}"
    );

    for name in ["li.na", "wang.fang"] {
        let line = lines().find(|it| it.starts_with(name)).expect(name);
        let link = line.split_whitespace().nth(2).expect("a link");
        let page = Command::new("curl")
            .args(["-fsSL", "--cookie", "", link])
            .output();
        let page = String::from_utf8(page.expect("curl is installed").stdout).expect("text");
        assert!(page.contains(name) && page.contains("/sign-out"), "{page}");
    }
    sandbox.end().await;
}
