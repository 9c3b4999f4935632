//! `[retention]`: what readers of a trimmed journal are told, and what is left of an erased borrower.

use std::cell::Cell;
use std::path::PathBuf;

use interlock_engine::ledger::{Column, Ledger as _};
use interlock_record::{Span, Time, unhex};
use interlock_store::Store;
use interlock_wire::{timestamp, v1};
use tonic::Status;
use tonic_types::StatusExt as _;

use crate::eventually;
use crate::released::fixture::Released;
use crate::released::releases::EXPIRED_C1959F6;
use crate::support::commands::{CONSENT, cli, json};
use crate::support::consortium::Consortium;
use crate::support::needles::{contains, files};
use crate::support::node::Node;
use crate::support::stepped_clock::step;

const POLICY: &str = include_str!("../../../node-config/policy.toml");
const CLOCK: &str = "[clock]\nstands_at = \"2090-01-01T00:00:00Z\"\n";
const RETENTION: &str = "[retention]\njournal = \"400d\"\nidempotency_keys = \"400d\"\n[api]";
const ANN: &str = "--id-number 11010519491231002X";
const BOB: &str = "--id-number 999999199001010016";
const OVERDUE: &str =
    "--reason OVERDUE --severity HIGH --confidence 100 --applied-measure LOCK --notice-ref N-1";

/// A lone member whose clock stands at the start of 2090, and whose evidence is kept for 30 days.
fn found() -> Consortium {
    let config = &format!("retention_every = \"1s\"\n{CLOCK}");
    let limits = "min_keep = \"1d\"\nretention = \"30d\"\nmax_clock_skew = ";
    Consortium::found_fully(&["acme"], POLICY, config, |_, _| String::new())
        .rewrite_charter(|text| text.replace("max_clock_skew = ", limits))
}

#[track_caller]
fn raise(node: &Node, line: &str) -> String {
    let raised = json(node, &format!("flag raise {OVERDUE} {line}"));
    raised["statements"][0].as_str().expect("an id").to_owned()
}

#[track_caller]
fn exempt(node: &Node, who: &str, until: &str) {
    json(
        node,
        &format!(
            "review exempt {who} --greatest REVIEW --until {until}T00:00:00Z --by li --why ok"
        ),
    );
}

async fn go_to(node: &Node, day: &str) {
    step(node, &format!("{day}T00:00:00Z"))
        .await
        .expect("time passes");
}

fn reason(status: &Status) -> String {
    status.get_details_error_info().expect("a reason").reason
}

/// The entries that exist now.
async fn journal(
    node: &Node,
    request: v1::WatchJournalRequest,
) -> Result<Vec<v1::WatchJournalResponse>, Status> {
    let request = v1::WatchJournalRequest {
        until_now: true,
        ..request
    };
    let mut stream = node
        .operator()
        .await
        .watch_journal(request)
        .await?
        .into_inner();
    let mut entries = Vec::new();
    while let Some(entry) = stream.message().await? {
        entries.push(entry);
    }
    Ok(entries)
}

/// Waits until the journal begins after the entry `floor`.
async fn trimmed_through(node: &Node, floor: u64) {
    eventually("the journal is trimmed", async || {
        let entries = journal(node, v1::WatchJournalRequest::default()).await;
        let first = entries
            .map_err(|it| it.to_string())?
            .first()
            .map(|entry| entry.number);
        (first == Some(floor + 1))
            .then_some(())
            .ok_or_else(|| format!("{first:?}"))
    })
    .await;
}

#[tokio::test]
async fn no_reader_takes_a_trimmed_journal_for_a_whole_one() {
    let consortium = found();
    consortium.nodes[0].edit("node.toml", "[api]", RETENTION);
    let mut consortium = consortium.run(1).await;
    let acme = &mut consortium.nodes[0];
    exempt(acme, ANN, "2090-01-02");
    go_to(acme, "2090-01-05").await;
    let old = journal(acme, v1::WatchJournalRequest::default())
        .await
        .expect("it is whole");
    let floor = old.last().expect("the exemption and its end");
    go_to(acme, "2090-12-01").await;
    exempt(acme, BOB, "2090-12-02");
    go_to(acme, "2091-03-01").await;
    trimmed_through(acme, floor.number).await;

    let after = |cursor: &str| v1::WatchJournalRequest {
        cursor: cursor.into(),
        ..Default::default()
    };
    let kept = journal(acme, after(&floor.cursor))
        .await
        .expect("nothing after it is missing");
    assert_eq!(kept[0].number, floor.number + 1);
    let refused = journal(acme, after(&old[0].cursor))
        .await
        .expect_err("a gap");
    assert_eq!(reason(&refused), "CURSOR_OF_OTHER_STORE");
    assert!(refused.message().contains("retention.journal"), "{refused}");
    let latest = v1::WatchJournalRequest {
        latest: 1,
        ..after(&old[0].cursor)
    };
    assert_eq!(
        journal(acme, latest).await.expect("it asks to skip")[..],
        kept[kept.len() - 1..]
    );
    let since = |time: &str| v1::WatchJournalRequest {
        since: Some(timestamp(time.parse().expect("a time"))),
        ..Default::default()
    };
    assert_eq!(
        journal(acme, since("2090-02-01T00:00:00Z"))
            .await
            .expect("it is kept"),
        kept
    );
    let refused = journal(acme, since("2090-01-01T00:00:00Z"))
        .await
        .expect_err("a gap");
    assert_eq!(reason(&refused), "JOURNAL_CUT");

    let stale = v1::WatchDecisionsRequest {
        cursor: old[0].cursor.clone(),
        ..Default::default()
    };
    let refused = acme
        .platform()
        .await
        .watch_decisions(stale)
        .await
        .expect_err("a gap");
    assert_eq!(reason(&refused), "CURSOR_OF_OTHER_STORE");
    let (_, resynced) = acme.watch(v1::WatchDecisionsRequest::default()).await;
    assert_eq!(resynced.cursor, kept[kept.len() - 1].cursor);

    let refused = cli(acme, "", "report month 2090-01").expect_err("a partial month");
    assert!(refused.contains("retention.journal"), "{refused}");
    assert_eq!(json(acme, "report month 2090-12")["actions"]["EXEMPTED"], 1);
    let person = json(acme, &format!("report person {ANN}"));
    assert_eq!(person["changes_after"], "2090-01-02T00:00:00Z");
    let limitations = person["limitations"].as_array().expect("a list");
    assert!(
        limitations.contains(&"JOURNAL_TRIMMED".into()),
        "{limitations:?}"
    );
    assert_eq!(
        person["actions"][0]["act"], "EXEMPTED",
        "the audit log is kept"
    );
    let refused = cli(
        acme,
        "",
        &format!("proof export {ANN} --event 1 --out proof"),
    );
    assert!(
        refused
            .as_ref()
            .is_err_and(|it| it.contains("journal begins at")),
        "{refused:?}"
    );

    // A restored store keeps the floor, also without the setting.
    json(acme, "store backup --out copy");
    acme.terminate().await;
    std::fs::remove_dir_all(acme.path("data")).expect("it is ours");
    json(acme, "store restore --backup copy --data data");
    acme.edit("node.toml", RETENTION, "[api]");
    acme.edit("node.toml", "2090-01-01", "2091-03-01");
    acme.start();
    acme.answers().await;
    trimmed_through(acme, floor.number).await;
    let refused = journal(acme, since("2090-01-01T00:00:00Z"))
        .await
        .expect_err("a gap");
    assert_eq!(reason(&refused), "JOURNAL_CUT");
    cli(acme, "", "audit --verify").expect("the chain is whole");
}

/// The node's files that contain the tag, except the audit log's tables.
///
/// A table stores a key without the prefix that it shares with the one before, and compression
/// keeps the first occurrence of random bytes in each block. So any eight bytes count.
fn holders(node: &Node, tag: &[u8]) -> Vec<PathBuf> {
    let text = interlock_record::hex(tag);
    let needles = || tag.chunks(8).chain(text.as_bytes().chunks(16));
    let holds = |(path, bytes): &(PathBuf, Vec<u8>)| {
        let is_table = path.extension().is_some_and(|it| it == "sst");
        // The end of the table property `rocksdb.column.family.name`, and its value.
        let is_audit = is_table && contains(bytes, b"nameaudit");
        !is_audit && needles().any(|needle| contains(bytes, needle))
    };
    files(&node.home)
        .into_iter()
        .filter(holds)
        .map(|(path, _)| path)
        .collect()
}

/// Gives a borrower a history of which nothing is left by 2092, and returns the borrower's tag.
fn make_history(node: &Node) -> Vec<u8> {
    let wrong = raise(node, &format!("{ANN} --case-ref L-1 --idempotency-key k-1"));
    let disputed = raise(node, &format!("{ANN} --case-ref L-2"));
    json(node, &format!("flag withdraw {wrong} --cause ERROR"));
    json(node, &format!("dispute open {disputed}"));
    json(
        node,
        &format!("dispute resolve {disputed} --outcome UPHELD"),
    );
    exempt(node, ANN, "2090-01-02");
    let found = json(node, &format!("lookup {ANN} {CONSENT}"));
    unhex(
        found["decisions"][0]["subject"]
            .as_str()
            .unwrap_or_else(|| panic!("{found}")),
    )
    .expect("a tag")
}

/// Succeeds once the journal shows this many erased statements.
async fn has_erased(node: &Node, statements: usize) -> Result<(), String> {
    let request = v1::WatchJournalRequest {
        kinds: vec!["STATEMENT_ERASED".into()],
        ..Default::default()
    };
    let erased = journal(node, request)
        .await
        .map_err(|it| it.to_string())?
        .len();
    (erased == statements)
        .then_some(())
        .ok_or_else(|| erased.to_string())
}

/// Checks the files of the running node, since a start rewrites some of them; then every row.
async fn is_forgotten(node: &mut Node, tag: &[u8]) {
    eventually("no file has the tag", async || {
        let holders = holders(node, tag);
        holders
            .is_empty()
            .then_some(())
            .ok_or_else(|| format!("{holders:?}"))
    })
    .await;
    cli(node, "", "audit --verify").expect("the chain is whole");
    node.terminate().await;
    let store = Store::open(&node.path("data"), [0; 8]).expect("it opens");
    let visited = store.visit_all(|column, key, value| {
        assert!(
            column == Column::Audit || !(contains(key, tag) || contains(value, tag)),
            "{column:?}"
        );
        true
    });
    visited.expect("it is readable");
}

#[tokio::test]
async fn an_erased_borrowers_tag_ends_up_in_no_file_but_the_audit_log() {
    let consortium = found();
    consortium.nodes[0].edit("node.toml", "[api]", RETENTION);
    let mut consortium = consortium.run(1).await;
    let acme = &mut consortium.nodes[0];
    let tag = make_history(acme);
    json(
        acme,
        &format!("loan report L-3 {ANN} --as-of 2089-12-20 --status CURRENT"),
    );
    std::fs::write(
        acme.path("customers.csv"),
        "reference,id_number\nC-1,11010519491231002X\n",
    )
    .expect("it is ours");
    json(acme, "customers import customers.csv");
    json(acme, "customers remove C-1");
    // The next round of erasures waits for the clock to move again.
    let now = Cell::new("2090-03-01T00:00:00Z".parse::<Time>().expect("a time"));
    eventually("the evidence is erased", async || {
        let to = now.replace(now.get().plus(Span::from_secs(1)));
        step(acme, &to.to_string()).await.expect("time passes");
        has_erased(acme, 3).await
    })
    .await;
    assert_ne!(
        holders(acme, &tag),
        Vec::<PathBuf>::new(),
        "the journal still has it"
    );
    // Another borrower's rows share the tables.
    go_to(acme, "2091-03-01").await;
    raise(acme, &format!("{BOB} --case-ref L-4"));
    go_to(acme, "2091-04-07").await;
    is_forgotten(acme, &tag).await;
}

#[tokio::test]
async fn so_does_that_of_a_borrower_whom_a_released_program_has_erased() {
    let tag =
        unhex("e65c64d9f1607df9b121f5151c5274461022eda6147b661992ccdde2409d1015").expect("a tag");
    let released = Released::unpack(&EXPIRED_C1959F6);
    let mut acme = released.node("acme").node;
    {
        let store = Store::open(&acme.path("data"), [0; 8]).expect("it opens");
        for column in [Column::Evidence, Column::Local] {
            assert!(
                store.get(column, &tag).expect("it is readable").is_some(),
                "{column:?}"
            );
        }
    }
    acme.edit("node.toml", "[api]", RETENTION);
    acme.reconfigure(|config| config["retention_every"] = "200ms".into());
    acme.start();
    acme.answers().await;
    is_forgotten(&mut acme, &tag).await;
}
