//! Founders, voters and `doctor` learn what leaves a lender unprotected, and exit codes do not change.

use std::fs;

use serde_json::Value;

use crate::eventually;
use crate::support::consortium::Consortium;
use crate::support::doctor::doctor_output;
use crate::support::governed::{CommandOutput, outcome, said, say, word};
use crate::support::node::{Node, program};

const AUTOMATIC: &str = include_str!("../../../node-config/policy.toml");
const FAST: &str = include_str!("../../../node-config/policy-fast.toml");

/// What `doctor` warns of under this check. It must find nothing wrong.
pub(crate) fn warnings(node: &Node, check: &str) -> Vec<String> {
    let (code, lines) = doctor_output(node);
    assert_eq!(code, Some(0), "{lines}");
    let findings = lines
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    let warnings = findings.filter(|it| it["check"] == check && it["state"] == "WARNING");
    warnings
        .map(|it| it["what"].as_str().expect("a sentence").to_owned())
        .collect()
}

/// Runs a command, whose words contain no spaces, at a node.
pub(crate) fn ask(node: &Node, command: &str) -> Value {
    said(
        &command
            .split(' ')
            .chain(["--node", &node.api()])
            .collect::<Vec<_>>(),
    )
}

/// `fast`, in which one lender is enough for FREEZE.
fn single_freeze() -> String {
    FAST.replacen("issuers = 2", "issuers = 1", 1)
}

/// Founds a consortium from member files, with one member for each letter, which is its group.
fn found(policy: &str, groups: &str) -> CommandOutput {
    const CONTACT: &str = "Call \"Help\", 9 to 5, $0";
    let directory = tempfile::tempdir().expect("a temporary directory");
    let run = |line: &str, more: &[&str]| {
        let mut command = program();
        command
            .current_dir(&directory)
            .args(line.split(' '))
            .args(more)
            .args(["-o", "json"]);
        let ended = outcome(&mut command);
        assert_eq!(ended.code, Some(0), "{ended:?}");
        ended
    };
    fs::write(directory.path().join("policy.toml"), policy).expect("it is writable");
    run("key generate --pepper pepper.key", &[]);
    run("counter key --out counter.key", &[]);
    let mut files = Vec::new();
    for (index, group) in groups.chars().enumerate() {
        let init = format!(
            "init --member m{index} --address 127.0.0.1:1{index} --group {group} --country CN --time-zone UTC"
        );
        run(&init, &["--borrower-contact", CONTACT]);
        files.push(format!("m{index}/m{index}.member"));
    }
    let init = "charter init --name north --policy policy.toml --pepper pepper.key --out charter";
    let ended = run(
        &format!("{init} --member-file {}", files.join(" ")),
        &["--counter-key", "counter.key"],
    );
    let text = fs::read_to_string(directory.path().join("charter")).expect("it was written");
    let charter: toml::Table = text.parse().expect("it is TOML");
    assert_eq!(
        charter["member"][0]["borrower_contact"].as_str(),
        Some(CONTACT)
    );
    ended
}

#[test]
fn founders_are_warned_of_rules_that_cannot_protect() {
    let distrust = format!("{FAST}\n[trust]\nm0 = 0\n");
    let only_observe = FAST.replace("measure = \"REVIEW\"", "measure = \"OBSERVE\"");
    for (policy, groups, expected) in [
        (FAST, "abc", ""),
        (
            FAST,
            "abb",
            "takes 3 independent lenders, and the charter has 2",
        ),
        (
            &distrust,
            "abc",
            "takes 3 independent lenders, and the charter has 2",
        ),
        (
            AUTOMATIC,
            "abcd",
            "takes 5 independent lenders, and the charter has 4",
        ),
        (AUTOMATIC, "abcde", ""),
        (&only_observe, "abc", "no activity rule reaches REVIEW"),
        (
            &single_freeze(),
            "abc",
            "one lender alone can trigger FREEZE",
        ),
    ] {
        let stderr = found(policy, groups).stderr;
        assert!(stderr.contains(expected), "{groups}: {stderr}");
        assert_eq!(stderr.is_empty(), expected.is_empty(), "{groups}: {stderr}");
    }
}

#[tokio::test]
async fn doctor_and_a_review_name_the_missing_protections() {
    let quota = |_: &str| ",quota=1/1h".to_owned();
    let consortium = Consortium::found_governed_with(&["acme", "bolt", "coin"], AUTOMATIC, quota);
    let consortium = consortium.with_counter().run(3).await;
    let acme = &consortium.nodes[0];
    assert!(warnings(acme, "STACKING")[0].contains("takes 5 independent lenders"));
    assert_eq!(warnings(acme, "LONE_NODE").len(), 1);

    let file = consortium.path("next-policy.toml");
    fs::write(&file, single_freeze()).expect("it is writable");
    assert_eq!(
        say(&["policy", "check", word(&file), "--deny-warnings"]).code,
        Some(0)
    );
    for (change, expected) in [
        (
            ["--policy", word(&file)],
            "one lender alone can trigger FREEZE",
        ),
        (
            ["--suspend", "coin"],
            "takes 5 independent lenders, and the charter has 2",
        ),
    ] {
        let (draft, _) = consortium.propose(acme, &change);
        let review = ask(acme, &format!("charter review {}", word(&draft))).to_string();
        assert!(review.contains(expected), "{review}");
    }

    let flag = "--reason FRAUD_SUSPECTED --severity HIGH --confidence 90 --applied-measure REVIEW --notice-ref N-1";
    for name in ["within", "recalled", "accepted"] {
        ask(
            acme,
            &format!("flag raise --device dev-{name} --rule-version {name} {flag}"),
        );
    }
    assert_eq!(
        warnings(acme, "HELD_RECORDS"),
        ["flags of acme in held records: 2"]
    );
    ask(
        acme,
        "flag recall --rule-version recalled --cause ERROR --yes",
    );
    consortium.agreed().await;
    let held = acme
        .governance()
        .await
        .list_held(interlock_wire::v1::ListHeldRequest::default())
        .await;
    let newest = held.expect("it answers").into_inner().records[0].sequence;
    for peer in &consortium.nodes[1..] {
        assert_eq!(
            warnings(peer, "HELD_RECORDS"),
            ["flags of acme in held records: 1"]
        );
        ask(
            peer,
            &format!("breaker accept acme/1 {newest} --why confirmed --yes"),
        );
    }
    eventually("accepted flags are no longer reported", async || {
        warnings(acme, "HELD_RECORDS").pop().map_or(Ok(()), Err)
    })
    .await;
}
