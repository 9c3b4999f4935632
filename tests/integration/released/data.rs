//! Data that the released program wrote: today's program opens it, and answers every query about it as the
//! released program did.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;

use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use interlock_wire::v1;
use serde_json::{Value, json};

use super::differences;
use super::fixture::{
    MEMBERS, Released, move_to_own_addresses, program_under_test, records_answers,
};
use super::releases::{
    CORRECTIONS_2D1D4D7F, ERASURES_0AC3781C, EXTENDED_0AC3781C, EXTENDED_2D1D4D7F,
    EXTENDED_42095E34, EXTENDED_BEC0C64F, RELEASE_0AC3781C, RELEASE_2D1D4D7F, RELEASE_6E89E7C,
    RELEASE_42095E34, RELEASE_BEC0C64F, RELEASE_C1959F6, Release, STANDING_4A2FDDE6,
    UNFINISHED_C1959F6,
};
use super::versioned_node::{VersionedNode, run};
use crate::eventually;
use crate::support::calls::instant;
use crate::support::governed::word;
use crate::support::node::{Node, program};

/// What every node is asked. Queries are the keys of the recorded answers, and [`command_of`] gives their commands.
const QUERIES: [&str; 13] = [
    "status",
    "issuers",
    "issuers --independence",
    "charter show",
    "held",
    "forks",
    "dispute list",
    "review list",
    "review local",
    "flag list --limit 1000",
    "audit --limit 1000",
    "audit --verify",
    "audit replay",
];
/// The whole journal, for which there is no command.
pub(super) const JOURNAL: &str = "journal";
/// Looks up an identifier that was flagged, and more subjects.
const LOOKUP: &str = "check --id-number";
/// The queries whose command has another name.
const RENAMED: [(&str, &str); 6] = [
    // On a busy machine, the largest store takes longer than the default timeout.
    ("audit replay", "audit recompute --timeout 1m"),
    ("check", "lookup"),
    ("forks", "node forks"),
    ("held", "breaker list"),
    ("lookup-log", "audit lookup-log"),
    ("status", "node status"),
];

/// Answers by query.
pub(super) type Answers = BTreeMap<String, Value>;

/// The words of the command that answers a query.
fn command_of(query: &str) -> Vec<&str> {
    let renamed = RENAMED
        .into_iter()
        .find_map(|(name, command)| Some([command, query.strip_prefix(name)?]));
    let parts = renamed.unwrap_or([query, ""]);
    parts.into_iter().flat_map(str::split_whitespace).collect()
}

async fn journal(node: &Node) -> Vec<Value> {
    // A trimmed journal does not begin with entry 1.
    let watch = node
        .operator()
        .await
        .watch_journal(v1::WatchJournalRequest::default())
        .await;
    let first = watch.expect("it answers").into_inner().message().await;
    let first = first
        .expect("the stream is open")
        .expect("the journal has entries");
    let rest = node.journal_after(&first.cursor).await;
    let entries = std::iter::once(first).chain(rest).map(|entry| {
        let detail: Value = serde_json::from_str(&entry.detail).expect("JSON");
        let at = instant(entry.recorded_at).to_string();
        json!({ "number": entry.number, "at": at, "kind": entry.kind, "detail": detail })
    });
    entries.collect()
}

/// The queries for a member's node: about everything that it keeps, and every subject that it knows.
async fn queries(release: &Release, node: &Node) -> Vec<String> {
    let journal = journal(node).await;
    let subjects: BTreeSet<&str> = journal
        .iter()
        .filter_map(|entry| entry["detail"]["subject"].as_str())
        .collect();
    let tags: Vec<String> = subjects
        .iter()
        .map(|subject| format!("--tag {subject}"))
        .collect();
    let mut queries: Vec<String> = QUERIES.map(str::to_owned).into();
    queries.extend([
        JOURNAL.to_owned(),
        format!("{LOOKUP} {} {}", release.id_number, tags.join(" ")),
    ]);
    let own = release
        .queries
        .iter()
        .filter(|(member, _)| *member == node.name);
    queries.extend(own.map(|(_, query)| (*query).to_owned()));
    // All have the same records: it is enough that one node explains the decisions.
    if node.name == "coil" {
        queries.push(release.watch.to_owned());
        queries.extend(tags.iter().map(|tag| format!("explain {tag}")));
    }
    queries
}

pub(super) async fn ask(
    node: &VersionedNode,
    queries: impl IntoIterator<Item = String>,
) -> Answers {
    let mut answers = Answers::new();
    for query in queries {
        let answer = match query.as_str() {
            JOURNAL => journal(&node.node).await.into(),
            query => node.run(&command_of(query)),
        };
        answers.insert(query, answer);
    }
    answers
}

/// The answers of the released program.
fn expected(release: &Release, name: &str) -> Answers {
    let file =
        File::open(release.file(&format!("{name}.json.gz"))).expect("it is in the repository");
    let mut answers: Answers = serde_json::from_reader(GzDecoder::new(file)).expect("JSON");
    // The `lookup-log` of c1959f6 made a look-up of its own to find the tag, and listed that too.
    let logs = answers
        .iter_mut()
        .filter(|(query, _)| query.starts_with("lookup-log"));
    for log in logs.filter_map(|(_, log)| log.as_array_mut()) {
        log.retain(|entry| entry["at"] != release.now);
    }
    // This field listed members whose programs could not exchange drafts.
    if let Some(Value::Object(review)) = answers.get_mut("charter review") {
        review.remove("members_needing_files");
    }
    answers
}

fn record(release: &Release, name: &str, answers: &Answers) -> std::io::Result<()> {
    let file = File::create(release.file(&format!("{name}.json.gz")))?;
    let mut packed = GzEncoder::new(file, Compression::best());
    serde_json::to_writer(&mut packed, answers)?;
    packed.finish().map(|_| ())
}

/// Recorded answers do not list a loan only because its report is overdue.
fn without_unreported_loans(mut answers: Value) -> Value {
    if let Some(Value::Array(loans)) = answers.get_mut("export stale-loans") {
        loans.retain(|it| it["report_due_at"].is_null() || !it["dispute_ended_at"].is_null());
    }
    answers
}

/// The data of 6e89e7c has a flag on this placeholder. The consortium's decision on it stays, but each node
/// lifts its own.
const PLACEHOLDER: &str = "4b5380acc30d4549df068e02d8f9875e8148f23c5ee564ee4e32aa971a95a52d";

/// Whether a field follows from a node's own decision on [`PLACEHOLDER`].
fn is_lifted(expected: &Value, path: &str) -> bool {
    let Some((parent, field)) = path.rsplit_once('/') else {
        return false;
    };
    let is_decision = expected
        .pointer(parent)
        .is_some_and(|it| it["subject"] == PLACEHOLDER);
    (is_decision && ["own", "apply", "apply_until"].contains(&field))
        || path == format!("/explain --tag {PLACEHOLDER}/borrower")
}

/// Expects the journal's entries about lifting that decision.
fn expect_lifting(expected: &mut Value, answers: &Value) {
    let (Some(Value::Array(recorded)), Some(journal)) =
        (expected.get_mut("journal"), answers["journal"].as_array())
    else {
        return;
    };
    let added = journal.get(recorded.len()..).unwrap_or_default();
    let is_lifting =
        |it: &Value| it["detail"]["subject"] == PLACEHOLDER && it["detail"]["to"] == "NONE";
    if added.is_empty() || !added.iter().all(is_lifting) {
        return;
    }
    recorded.extend_from_slice(added);
    for field in ["cursor", "journal"] {
        expected["status"][field] = answers["status"][field].clone();
    }
}

/// Asserts that nothing is missing or changed in the answers, but what `may_differ` names.
fn compare(expected: &Answers, answers: &Answers, may_differ: &dyn Fn(&str) -> bool) {
    let [mut expected, answers] = [expected, answers]
        .map(|all| without_peer_reasons(serde_json::to_value(all).expect("JSON")))
        .map(without_unreported_loans);
    expect_lifting(&mut expected, &answers);
    // Older recorded answers date a reason by its latest renewal, today's by the first report.
    let is_corrected = |path: &str| {
        let time = |all: &Value| {
            all.pointer(path)?
                .as_str()?
                .parse::<interlock_record::Time>()
                .ok()
        };
        path.contains("/reasons/")
            && path.ends_with("/since")
            && time(&answers).is_some_and(|since| Some(since) < time(&expected))
    };
    // Older recorded answers leave out earlier activities, although their disputes covered them.
    let was_too_low = |path: &str| {
        let count = |all: &Value| all.pointer(path)?.as_u64();
        path.ends_with("/disputable_activities") && count(&answers) > count(&expected)
    };
    // A node without `[brake]` gets the default one.
    let had_no_brake =
        |path: &str| path == "/status/brake" && expected["status"]["brake"].is_null();
    // Older recorded answers lack the lender's own measure until a blocked loan's next report.
    let lacked_own_measure = |path: &str| {
        path.ends_with("/borrower/reported_measure")
            && expected.pointer(path).is_none_or(Value::is_null)
    };
    let found = differences(&expected, &answers, &|path| {
        may_differ(path)
            || is_corrected(path)
            || was_too_low(path)
            || had_no_brake(path)
            || lacked_own_measure(path)
            || is_lifted(&expected, path)
    });
    let first = found
        .iter()
        .take(20)
        .map(String::as_str)
        .collect::<Vec<_>>()
        .join("\n");
    assert!(
        found.is_empty(),
        "{} answers differ, such as\n{first}",
        found.len()
    );
}

/// Removes the degraded reasons that a node without peers reports or not, depending on how long it has run.
fn without_peer_reasons(mut value: Value) -> Value {
    if let Some(Value::Array(reasons)) = value.pointer_mut("/readiness/reasons") {
        reasons.retain(|reason| reason != "BEHIND" && reason != "ISOLATED");
    }
    let clean = |child: &mut Value| *child = without_peer_reasons(child.take());
    match &mut value {
        Value::Array(items) => items.iter_mut().for_each(clean),
        Value::Object(fields) => fields.values_mut().for_each(clean),
        _ => {}
    }
    value
}

/// Compares the answers with those of the released program, or writes them down where that is what runs.
pub(super) fn compare_or_record(release: &Release, name: &str, answers: &Answers) {
    if records_answers(release) {
        record(release, name, answers).expect("the answers can be written");
    } else {
        compare(&expected(release, name), answers, &of_the_program);
    }
}

/// What may differ between two programs on the same data: its version, free disk space, and sentences for people.
fn of_the_program(path: &str) -> bool {
    ["/status/version", "/status/newest_rules", "/status/not_signing", "/status/disk"]
        .contains(&path)
        || path.ends_with("/hints")
        || path.ends_with("/cannot_show")
        || path.ends_with("/counter/problem")
        // An upgraded node also queues the dates of its defaults. `counter_data` checks the outbox.
        || path.ends_with("/counter/unsent")
        || path.ends_with("--borrower --lang zh/text")
}

/// Makes a test of each release's data.
macro_rules! test_data {
    ($($(#[$attribute:meta])* $name:ident: $release:ident,)+) => {$(
        #[tokio::test(flavor = "multi_thread")]
        $(#[$attribute])*
        async fn $name() {
            let release = &crate::released::releases::$release;
            crate::released::data::nodes_open_released_data_and_form_the_same_consortium(release).await;
        }
    )+};
}

test_data! {
    release_bec0c64f: RELEASE_BEC0C64F,
    extended_bec0c64f: EXTENDED_BEC0C64F,
}

mod ci {
    test_data! {
        #[ignore = "runs in `scripts/test ci`"] release_6e89e7c: RELEASE_6E89E7C,
        #[ignore = "runs in `scripts/test ci`"] release_c1959f6: RELEASE_C1959F6,
        #[ignore = "runs in `scripts/test ci`"] release_2d1d4d7f: RELEASE_2D1D4D7F,
        #[ignore = "runs in `scripts/test ci`"] extended_2d1d4d7f: EXTENDED_2D1D4D7F,
        #[ignore = "runs in `scripts/test ci`"] release_0ac3781c: RELEASE_0AC3781C,
        #[ignore = "runs in `scripts/test ci`"] extended_0ac3781c: EXTENDED_0AC3781C,
        #[ignore = "runs in `scripts/test ci`"] release_42095e34: RELEASE_42095E34,
        #[ignore = "runs in `scripts/test ci`"] extended_42095e34: EXTENDED_42095E34,
        #[ignore = "runs in `scripts/test ci`"] extended_4a2fdde6: EXTENDED_4A2FDDE6,
    }
}

async fn nodes_open_released_data_and_form_the_same_consortium(release: &Release) {
    let released = Released::unpack(release);
    let mut nodes = MEMBERS.map(|member| released.node(member));
    nodes.iter_mut().for_each(VersionedNode::start);
    let mut decisions = Vec::new();
    for node in &nodes {
        node.node.answers().await;
        let answers = ask(node, queries(release, &node.node).await).await;
        compare_or_record(release, &node.node.name, &answers);
        decisions.extend(
            answers
                .into_iter()
                .find(|(query, _)| query.starts_with(LOOKUP)),
        );
    }

    move_to_own_addresses(&released, &nodes);
    for node in &nodes {
        node.connected().await;
    }
    for (node, (lookup, before)) in nodes.iter().zip(&decisions) {
        let after = node.run(&command_of(lookup));
        assert_eq!(
            after["decisions"], before["decisions"],
            "at {}",
            node.node.name
        );
    }
    let subject = "77".repeat(32);
    let raise = [
        "--reason",
        "OVERDUE",
        "--severity",
        "CRITICAL",
        "--applied-measure",
        "LOCK",
    ];
    let on = [
        "--confidence",
        "100",
        "--id-type",
        "ID_NUMBER",
        "--tag",
        &subject,
    ];
    for node in &nodes[1..] {
        node.run(&[&["flag", "raise"], &raise[..], &on].concat());
    }
    for node in &nodes {
        eventually(
            &format!("{} announces a lock", node.node.name),
            async || {
                let decision = node.run(&["lookup", "--tag", &subject]);
                let announced = &decision["decisions"][0]["consortium"]["announced"];
                if announced == "LOCK" {
                    Ok(())
                } else {
                    Err(decision.to_string())
                }
            },
        )
        .await;
    }
}

#[tokio::test]
async fn the_data_of_single_migrations_gives_its_recorded_answers() {
    for release in [
        &UNFINISHED_C1959F6,
        &CORRECTIONS_2D1D4D7F,
        &ERASURES_0AC3781C,
        &STANDING_4A2FDDE6,
    ] {
        let released = Released::unpack(release);
        let mut acme = released.node("acme");
        acme.start();
        acme.node.answers().await;
        let answers = ask(&acme, expected(release, "acme").into_keys()).await;
        compare_or_record(release, "acme", &answers);
    }
}

#[tokio::test]
#[ignore = "an older release: runs in `scripts/test full`"]
async fn a_released_backup_restores_everything_that_the_node_had() {
    let release = &RELEASE_6E89E7C;
    let released = Released::unpack(release);
    released.restore_coil();
    let mut node = released.node("coil");
    node.start();
    node.node.answers().await;
    let loss = node
        .node
        .status()
        .await
        .loss
        .expect("a restore raises the alarm");
    assert!(loss.restored && loss.since.is_some(), "{loss:?}");

    let mut expected = expected(release, "coil");
    // Cursors end with their store.
    expected.remove(release.watch);
    let mut answers = ask(&node, expected.keys().cloned()).await;
    // The last entry says that the backup was made. The restored journal goes on in its place.
    let [kept, restored] = [&mut expected, &mut answers].map(|answers| {
        answers
            .get_mut(JOURNAL)
            .and_then(Value::as_array_mut)
            .expect("entries")
    });
    kept.pop();
    restored.truncate(kept.len());
    compare(&expected, &answers, &|path| {
        of_the_program(path) || ["/status/journal", "/status/cursor"].contains(&path)
    });
}

#[tokio::test]
async fn a_released_backup_is_completed_with_activity_from_peers() {
    restore_beside_peers(&RELEASE_C1959F6).await;
}

#[tokio::test]
#[ignore = "a repeated variant: runs in `scripts/test full`"]
async fn later_backups_are_completed_from_peers() {
    restore_beside_peers(&RELEASE_BEC0C64F).await;
    restore_beside_peers(&RELEASE_42095E34).await;
    restore_beside_peers(&RELEASE_0AC3781C).await;
    restore_beside_peers(&RELEASE_2D1D4D7F).await;
}

/// Backups leave out applications and loans, so this node needs its peers to be complete again.
async fn restore_beside_peers(release: &Release) {
    if records_answers(release) {
        return; // It has no answers of its own.
    }
    let released = Released::unpack(release);
    released.restore_coil();
    let [_, _, coil] = &released.start().await;
    let loss = coil
        .node
        .status()
        .await
        .loss
        .expect("a restore raises the alarm");
    assert!(loss.restored && loss.since.is_some(), "{loss:?}");
    eventually("coil has fetched the missing content", async || {
        let missing = coil.node.status().await.missing_statements;
        if missing == 0 {
            Ok(())
        } else {
            Err(missing.to_string())
        }
    })
    .await;

    let mut expected = expected(release, "coil");
    // The new store and the new charter version change these.
    for query in [release.watch, JOURNAL, "status", "charter show"] {
        expected.remove(query);
    }
    // Stored checks are in no backup.
    for answer in expected.values_mut().filter_map(Value::as_object_mut) {
        answer.remove("last_check");
    }
    let answers = ask(coil, expected.keys().cloned()).await;
    compare(&expected, &answers, &|path| {
        of_the_program(path) || path.ends_with("/freshness") || path.ends_with("/cursor")
    });
}

#[test]
fn released_proofs_verify() {
    let own = [
        RELEASE_6E89E7C,
        RELEASE_C1959F6,
        RELEASE_2D1D4D7F,
        RELEASE_0AC3781C,
        RELEASE_42095E34,
        RELEASE_BEC0C64F,
    ];
    own.iter()
        .chain(&[
            EXTENDED_2D1D4D7F,
            EXTENDED_0AC3781C,
            EXTENDED_42095E34,
            EXTENDED_BEC0C64F,
        ])
        .for_each(verify_proof);
}

fn verify_proof(release: &Release) {
    let released = Released::unpack(release);
    let (proof, charter) = (released.path("coil.proof"), released.path("charter.toml"));
    let verify = ["proof", "verify", word(&proof), "--charter", word(&charter)];
    let verdict = run(&program_under_test(release), &verify);
    compare_or_record(
        release,
        "proof",
        &Answers::from([("decision verify".to_owned(), verdict)]),
    );
}

#[tokio::test]
async fn a_released_token_keeps_its_roles() {
    for release in [
        &RELEASE_C1959F6,
        &RELEASE_2D1D4D7F,
        &RELEASE_0AC3781C,
        &RELEASE_42095E34,
        &RELEASE_BEC0C64F,
    ] {
        check_token(release).await;
    }
}

async fn check_token(release: &Release) {
    let released = Released::unpack(release);
    let mut coil = released.node("coil");
    coil.start();
    coil.node.answers().await;
    let token = released.token("coil");
    let exit_code = |words: &[&str]| {
        let mut command = program();
        command
            .args(words)
            .args(["--node", &coil.node.api()])
            .env("INTERLOCK_TOKEN", &token);
        command.output().expect("the program starts").status.code()
    };
    assert_eq!(
        exit_code(&["lookup", "--id-number", release.id_number]),
        Some(0)
    );
    assert_eq!(exit_code(&["audit"]), Some(5));
}
