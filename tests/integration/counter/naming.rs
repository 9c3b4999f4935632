//! The charter names the counter: the switch, new members, and members that differ.

use std::os::unix::fs::PermissionsExt as _;
use std::time::Duration;

use interlock_node_transport::connection::Dial as _;
use interlock_record::hex;
use interlock_wire::counter::List;
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::list::Of;
use interlock_wire::peer::FetchPeppersRequest;
use interlock_wire::peer::peppers_client::PeppersClient;
use interlock_wire::peer::reply_frame::Kind;

use super::fixture::applied;
use super::{
    Backing, KEY, Rig, all_sent, check, counts, found, mark_switched, refusal, report, stores,
    write_secret,
};
use crate::eventually;
use crate::importing::person;
use crate::support::backups::{back_up, start_from_backup};
use crate::support::doctor::{self, doctor, doctor_output};
use crate::support::governed::{CommandOutput, alike, all_at, said, say, word};
use crate::support::node::Node;

const BOTH: [&str; 2] = ["acme", "bolt"];

fn disconnect(node: &Node) {
    node.reconfigure(|config| drop(config.remove("counter")));
}

/// acme has `[counter]` and waits for the charter. bolt has none.
async fn prepared() -> Rig {
    let rig = Rig::with_own_charter(found(2).with_rules(3), Backing::Memory);
    disconnect(rig.node(1));
    let rig = rig.run().await;
    hears_instances(rig.node(0)).await;
    rig
}

async fn hears_instances(node: &Node) {
    eventually("every instance has answered", async || {
        let instances = node
            .status()
            .await
            .configured_counter
            .expect("a counter")
            .instances;
        instances
            .iter()
            .all(|it| it.newest_rules > 0)
            .then_some(())
            .ok_or(format!("{instances:?}"))
    })
    .await;
}

/// Applies version 2, which names the counter.
async fn name_counter(rig: &Rig, from: &str) {
    let key = rig.consortium.path("counter.key");
    let words = [
        "--rules",
        "4",
        "--counter-key",
        word(&key),
        "--counter-from",
        from,
    ];
    rig.consortium.amend(rig.node(0), &words, &BOTH);
    all_at(&[rig.node(1)], 2).await;
}

fn fetch(node: &Node) -> CommandOutput {
    say(&[
        "key",
        "fetch-counter-key",
        "--config",
        word(&node.path("node.toml")),
    ])
}

#[track_caller]
fn assert_refused(output: &CommandOutput, why: &str) {
    assert!(
        output.code == Some(3) && output.stderr.contains(why),
        "{output:?}"
    );
}

pub(super) async fn counts_partial(node: &Node, expected: bool) {
    eventually(
        "the check says whether its counts are partial",
        async || {
            let answer = check(node, 9, &[]).await;
            (answer.complete && answer.counts_partial == expected)
                .then_some(())
                .ok_or(format!("{answer:?}"))
        },
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_without_the_settings_publishes_nothing_and_fetches_the_key() {
    let mut rig = prepared().await;
    assert_refused(&fetch(rig.node(1)), "names no counter");
    name_counter(&rig, "+0s").await;
    let first = check(rig.node(0), 1, &[]).await;
    assert!(first.counts_partial, "from the first check on");
    assert!(!stores(rig.node(1), &first.identifiers[0].subject));
    rig.consortium.nodes[1].restart().await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    bolt.signs().await;
    assert_eq!(refusal(bolt).await, "COUNTER_UNAVAILABLE");
    assert!(doctor_output(bolt).1.contains("key fetch-counter-key"));
    report(bolt, 1, "CURRENT");
    assert_eq!(bolt.status().await.records, 0, "the loan is only queued");
    counts_partial(acme, true).await;
    eventually("acme remembers the switch", async || {
        acme.path("acme.uses-counter")
            .exists()
            .then_some(())
            .ok_or(String::new())
    })
    .await;

    let key = bolt.path("counter.key");
    write_secret(&key, &[1; 32]);
    rig.connect(bolt, 1);
    bolt.reconfigure(|config| config["counter"]["key"] = "counter.key".into());
    rig.consortium.nodes[1].restart().await;
    assert_eq!(refusal(rig.node(1)).await, "COUNTER_WRONG_KEY");
    assert_refused(&fetch(rig.node(1)), "move it away");
    std::fs::remove_file(&key).expect("the file exists");
    assert_eq!(fetch(rig.node(1)).code, Some(0));
    assert_eq!(
        key.metadata().expect("it was fetched").permissions().mode() & 0o777,
        0o600
    );
    rig.consortium.nodes[1].restart().await;
    all_sent(rig.node(1)).await;
    assert_eq!(counts(rig.node(1), 1).await, (2, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn peers_get_the_key_and_a_new_hello_only_once_the_charter_names_the_counter() {
    let rig = prepared().await;
    let (consortium, acme) = (&rig.consortium, rig.node(0));
    let transport = consortium.transport(&consortium.traitor());
    let dialled = transport
        .dial(&acme.address, "acme".parse().expect("a member id"))
        .await;
    let dialled = dialled.expect("bolt is a member");
    let key = async || {
        let request = FetchPeppersRequest {
            consortium: consortium.id().0.to_vec(),
        };
        let response = PeppersClient::new(dialled.channel.clone())
            .fetch_peppers(request)
            .await;
        response.expect("it answers").into_inner().counter_key
    };
    assert_eq!(key().await.len(), 0);
    name_counter(&rig, "+1d").await;
    assert_eq!(key().await, KEY);
    let mut stream = consortium.meet(acme).await;
    consortium.amend(acme, &["--counter-from", "+0s"], &BOTH);
    let announced = async {
        loop {
            let reply = stream
                .answers
                .message()
                .await
                .expect("no error")
                .expect("an open stream");
            if matches!(reply.kind, Some(Kind::Hello(hello)) if hello.uses_counter == Some(true)) {
                break;
            }
        }
    };
    tokio::time::timeout(Duration::from_secs(30), announced)
        .await
        .expect("acme reports its mode");
}

#[tokio::test(flavor = "multi_thread")]
async fn join_fetches_the_counter_key_and_asks_for_the_settings() {
    let rig = prepared().await;
    name_counter(&rig, "+1d").await;
    let (consortium, acme) = (&rig.consortium, rig.node(0));
    let (mut coin, key) = consortium.enrol("coin");
    consortium.amend(
        acme,
        &["--add-member", &consortium.candidate(&coin, &key)],
        &BOTH,
    );
    std::fs::copy(acme.path("charter.toml"), coin.path("charter.toml")).expect("the file exists");
    coin.configure("coin", "");
    let joined = say(&["join", "--dir", word(&coin.home)]);
    assert!(joined.stderr.contains("--counter-table"), "{joined:?}");
    let fetched = std::fs::read_to_string(coin.path("counter.key")).expect("it was fetched");
    assert_eq!(fetched.trim(), hex(&KEY));
    consortium.amend(acme, &["--counter-from", "+0s"], &BOTH);
    coin.start();
    coin.answers().await;
    all_at(&[&coin], 4).await;
    assert_eq!(refusal(&coin).await, "COUNTER_UNAVAILABLE");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_table_switches_nothing_while_a_counter_is_pending_or_cancelled() {
    let mut rig = prepared().await;
    name_counter(&rig, "+1d").await;
    assert_eq!(
        doctor::found(&doctor(rig.node(1)).1, "COUNTER_CHARTER")["state"],
        "WARNING"
    );
    assert_eq!(fetch(rig.node(1)).code, Some(0));
    rig.connect(rig.node(1), 1);
    rig.consortium.nodes[1].restart().await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    assert!(
        doctor_output(bolt)
            .1
            .contains("the node switches to the counter at")
    );
    let (api, out) = (acme.api(), acme.path("draft.toml"));
    let kept = say(&[
        "charter",
        "propose",
        "--supersede",
        "--node",
        &api,
        "--out",
        word(&out),
    ]);
    assert!(
        kept.stderr.contains("does not cancel the counter"),
        "{kept:?}"
    );
    rig.consortium
        .amend(acme, &["--supersede", "--no-counter"], &BOTH);
    all_at(&[bolt], 3).await;
    bolt.signs().await;
    assert_eq!(refusal(bolt).await, "COUNTER_UNAVAILABLE");
    assert!(bolt.status().await.counter.is_none());
    disconnect(bolt);
    rig.consortium.nodes[1].restart().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn loans_wait_for_the_counter_and_nodes_switch_without_a_restart() {
    let rig = Rig::with_own_charter(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    let bolt = rig.node(1);
    hears_instances(acme).await;
    report(acme, 1, "CURRENT");
    assert_eq!(refusal(acme).await, "COUNTER_UNAVAILABLE");
    assert_eq!(acme.status().await.records, 0, "the loan is only queued");
    let caller = super::members::Caller::connect(&rig, 0).await;
    let listed = caller
        .try_call(Operation::List(List {
            of: Some(Of::Prefix(Vec::new())),
            from: Vec::new(),
        }))
        .await;
    assert_eq!(listed.expect("it answers").entries, []);

    name_counter(&rig, "+0s").await;
    eventually("the loan counts", async || {
        let counted = counts(bolt, 1).await;
        (counted == (1, 1))
            .then_some(())
            .ok_or(format!("{counted:?}"))
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_draft_is_checked_against_the_counter_and_its_review_names_the_losses() {
    let mut rig = prepared().await;
    let (key, other) = (
        rig.consortium.path("counter.key"),
        rig.consortium.path("other.key"),
    );
    write_secret(&other, &[1; 32]);
    let draft = rig.consortium.path("draft.toml");
    let propose = |node: &Node, words: &[&str]| {
        let api = node.api();
        let command = [
            "charter",
            "propose",
            "--rules",
            "4",
            "--node",
            &api,
            "--out",
            word(&draft),
        ];
        say(&[&command[..], words].concat())
    };
    let (acme, bolt) = (rig.node(0), rig.node(1));
    let naming = ["--counter-key", word(&key), "--counter-from", "+0s"];
    for (node, words, why) in [
        (acme, &naming[..2], "give both"),
        (acme, &["--no-counter"][..], "names no counter"),
        (acme, &["--counter-from", "2020-01-01"][..], "has passed"),
        (
            acme,
            &["--counter-key", word(&other), "--counter-from", "+1d"][..],
            "another counter key",
        ),
        (bolt, &naming[..], "[counter]"),
    ] {
        assert_refused(&propose(node, words), why);
    }
    assert_eq!(propose(acme, &naming).code, Some(0));
    let review = said(&["charter", "review", word(&draft), "--node", &bolt.api()]).to_string();
    assert!(review.contains("watchers lose them"), "{review}");
    assert_refused(
        &say(&["charter", "apply", word(&draft), "--node", &acme.api()]),
        "--late",
    );

    let second = rig.instances.pop().expect("there are two");
    second.run_until(async {}).await.expect("it stops");
    rig.consortium.nodes[0].restart().await;
    let why = format!("{} cannot be checked", rig.addresses[1]);
    assert_refused(&rig.consortium.apply(rig.node(0), &draft, &BOTH), &why);
    assert!(
        doctor(rig.node(0))
            .1
            .iter()
            .any(|it| it["check"] == "COUNTER_INSTANCES")
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_started_counter_survives_a_conflict_and_a_late_cancellation() {
    let rig = prepared().await;
    let (consortium, acme, bolt) = (&rig.consortium, rig.node(0), rig.node(1));
    let first = consortium.export(acme);
    name_counter(&rig, "+0s").await;
    let (rival, _) = consortium.propose(acme, &["--base", word(&first), "--rules", "4"]);
    consortium.offer(acme, &rival, &BOTH).await;
    let (ordinary, _) = consortium.propose(acme, &[]);
    assert!(said(&["charter", "show", word(&ordinary)])["counter"].is_null());
    let (resolving, _) = consortium.propose(acme, &["--resolves"]);
    assert!(said(&["charter", "show", word(&resolving)])["counter"].is_object());
    assert_eq!(consortium.apply(acme, &resolving, &BOTH).code, Some(0));
    all_at(&[bolt], 3).await;
    assert_eq!(refusal(bolt).await, "COUNTER_UNAVAILABLE");

    // A cancellation that was drafted before the start.
    let (late, _) = consortium.propose(acme, &[]);
    let text = std::fs::read_to_string(&late).expect("the file exists");
    let mut document: toml_edit::DocumentMut = text.parse().expect("TOML");
    document.remove("counter");
    document["issued_at"] = "2020-01-01T00:00:00Z".into();
    std::fs::write(&late, document.to_string()).expect("the file is writable");
    assert_refused(
        &consortium.apply(acme, &late, &BOTH),
        "the counter has started",
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn counts_are_partial_until_every_member_has_moved() {
    let rig = Rig::with_own_charter(found(2).with_rules(3), Backing::Memory);
    mark_switched(rig.node(0));
    disconnect(rig.node(1));
    let mut rig = rig.run().await;
    let stored = [applied(&person(9), "A-9")];
    rig.consortium.nodes[1].store_activity(&stored).await;
    counts_partial(rig.node(0), true).await;
    let (_, lines) = doctor_output(rig.node(0));
    assert!(lines.contains("COUNTS_PARTIAL") && lines.contains("does not name the counter"));

    // Without a hello that reports the mode, published activity shows it.
    alike(&[rig.node(0), rig.node(1)]).await;
    for node in &mut rig.consortium.nodes {
        node.terminate().await;
    }
    rig.consortium.nodes[0].start();
    rig.node(0).answers().await;
    counts_partial(rig.node(0), true).await;

    rig.consortium.nodes[1].start();
    rig.node(1).answers().await;
    rig.consortium.connected(2).await;
    hears_instances(rig.node(0)).await;
    name_counter(&rig, "+1d").await;
    rig.consortium.nodes[0].restart().await;
    assert!(
        rig.node(0).status().await.counter.is_some(),
        "it keeps using its counter"
    );
    rig.consortium
        .amend(rig.node(0), &["--counter-from", "+0s"], &BOTH);
    all_at(&[rig.node(1)], 3).await;
    rig.consortium.nodes[1].terminate().await;
    rig.consortium.nodes[0].terminate().await;
    rig.consortium.nodes[0].start();
    rig.node(0).answers().await;
    assert!(
        check(rig.node(0), 9, &[]).await.counts_partial,
        "bolt is out of reach"
    );
    rig.connect(rig.node(1), 1);
    rig.consortium.nodes[1].start();
    rig.node(1).answers().await;
    rig.consortium.connected(2).await;
    let (acme, bolt) = (rig.node(0), rig.node(1));
    assert!(doctor_output(bolt).1.contains("ACTIVITY_MOVE"));
    counts_partial(acme, true).await;
    counts_partial(bolt, true).await;
    eventually("bolt has moved its activity", async || {
        let moved = say(&["activity", "switch", "--node", &bolt.api()]);
        (moved.code == Some(0)).then_some(()).ok_or(moved.stderr)
    })
    .await;
    counts_partial(acme, false).await;
    counts_partial(bolt, false).await;

    // The counter stands in for bolt's hello. The command makes bolt poll it.
    bolt.ask("activity switch").success();
    rig.consortium.nodes[1].kill();
    rig.consortium.nodes[0].terminate().await;
    rig.consortium.nodes[0].start();
    rig.node(0).answers().await;
    counts_partial(rig.node(0), false).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_counter_follows_the_charters_key() {
    let mut rig = prepared().await;
    name_counter(&rig, "+0s").await;
    rig.stop_counter().await;
    let exported = rig.consortium.export(rig.node(0));
    rig.options.charter = std::fs::read_to_string(exported).expect("the file exists");
    rig.options.store = interlock_counter::Store::Memory(interlock_counter::Memory::default());
    rig.options.key_check.0 = [1; 32];
    rig.start_counter().await;
    let mut acme = super::members::Caller::connect(&rig, 0).await;
    acme.request.key_check = vec![1; 32];
    let call = Operation::CopyFrom(Vec::new());
    let error = acme.try_call(call).await.expect_err("it is refused");
    assert!(
        error.message().contains("not the one in the charter"),
        "{error}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_node_reports_no_move_before_it_has_its_records() {
    let mut rig = prepared().await;
    name_counter(&rig, "+0s").await;
    let backup = back_up(rig.node(0), "backup");
    rig.consortium.nodes.iter_mut().for_each(Node::kill);
    rig.stop_counter().await;
    rig.options.store = interlock_counter::Store::Memory(interlock_counter::Memory::default());
    rig.start_counter().await;
    let acme = &mut rig.consortium.nodes[0];
    start_from_backup(acme, &backup).await;
    super::losses::has_copied(acme).await;
    let bolt = super::members::Caller::connect(&rig, 1).await;
    let polled = bolt
        .try_call(Operation::Sync(interlock_wire::counter::Sync::default()))
        .await;
    assert_eq!(
        polled.expect("it answers").synced.map(|it| it.moved),
        Some(Vec::new())
    );
}

mod full {
    use super::{Backing, Rig, applied, check, counts_partial, found, mark_switched, person};
    use crate::cluster::fixture::Cluster;

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and HAProxy"]
    async fn a_standby_learns_from_its_leader_that_counts_are_partial() {
        let mut consortium = found(2).with_rules(3);
        consortium = consortium.run(2).await;
        for node in &mut consortium.nodes {
            node.store_activity(&[applied(&person(1), "A-1")]).await;
        }
        consortium.agreed().await;
        for node in &mut consortium.nodes {
            node.terminate().await;
        }
        let mut cluster = Cluster::start(&mut consortium).await;
        let mut rig = Rig::with_own_charter(consortium, Backing::Memory);
        rig.start_counter().await;
        for node in &mut cluster.nodes {
            rig.connect(node, 0);
            mark_switched(node);
            node.restart().await;
        }
        let (_, [standby, _]) = cluster.roles().await;
        let standby = &cluster.nodes[standby];
        assert!(
            check(standby, 1, &[]).await.counts_partial,
            "from the first check on"
        );

        mark_switched(rig.node(0));
        rig.consortium.nodes[0].restart().await;
        standby.ask("activity switch").success();
        counts_partial(standby, true).await;
        rig.node(0).ask("activity switch").success();
        counts_partial(standby, false).await;
    }
}
