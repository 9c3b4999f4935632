//! A counter's process on PostgreSQL.

use std::collections::BTreeSet;
use std::fs;
use std::sync::Arc;

use interlock_node::CounterKey;
use interlock_node::custody::SecretAccess;
use interlock_node_transport::config::secret;
use interlock_node_transport::connection::{Dial as _, Roster, Transport};
use interlock_record::{ConsortiumId, FeedId, PublicKey, SigningKey, hex};
use interlock_test_support::manual;
use interlock_test_support::postgres::{Postgres, Replication};
use interlock_wire::counter::counter_client::CounterClient;
use interlock_wire::counter::{self, CallRequest};
use rustix::process::Signal;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{POLICY, Site, ask, assert_fails, stdout};
use crate::eventually;
use crate::operations::service_manager::ServiceManager;
use crate::support::commands::CONSENT;
use crate::support::consortium::Consortium;
use crate::support::doctor::{doctor, found};
use crate::support::governed::{outcome, say};
use crate::support::metrics::{http, metric};
use crate::support::process::Process;

const LI: &str = "--id-number 999999199001010016";
const WANG: &str = "--id-number 11010519491231002X";
const PHONE: &str = "--phone 13800138077";

fn with_database(members: &[&str]) -> (TempDir, Postgres, Site) {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let postgres = Postgres::start(dir.path()).expect("PostgreSQL starts");
    postgres.set("fsync", "on").expect("the setting exists");
    let site = Site::new(
        Consortium::found_with(members, POLICY),
        &postgres.url("postgres"),
    );
    (dir, postgres, site)
}

impl Site {
    /// Sets the counter up, gives the nodes the table that `init` prints, and starts it.
    async fn start(&self, variables: &[(&str, &str)]) -> Process {
        self.switch_nodes(&stdout(&mut self.command("init")));
        let log = self.consortium.path("counter.log");
        let process = Process::spawn(self.command("run").envs(variables.iter().copied()), log);
        process
            .wait_for("the counter is ready", || process.log().find("is ready"))
            .await;
        process
    }

    /// The checks that `counter doctor` objects to, and its exit code.
    fn doctor(&self, variables: &[(&str, &str)]) -> Value {
        let output = self
            .command("doctor")
            .envs(variables.iter().copied())
            .args(["-o", "json"])
            .output();
        let output = output.expect("the program starts");
        let findings = serde_json::Deserializer::from_slice(&output.stdout)
            .into_iter::<Value>()
            .flatten();
        let checks = findings
            .filter(|it| it["fix"].is_string())
            .map(|it| it["check"].clone());
        checks.chain([json!(output.status.code())]).collect()
    }

    async fn shows(&self, name: &str, expected: &str) {
        eventually(name, async || {
            let value = metric(&self.metrics, &format!("interlock_counter_{name}")).await;
            if value.as_deref() == Some(expected) {
                Ok(())
            } else {
                Err(format!("{value:?}"))
            }
        })
        .await;
    }

    async fn probe(&self, path: &str) -> String {
        let (head, _) = http(&self.metrics, &format!("GET {path}")).await;
        head.split(' ').nth(1).expect("a status line").to_owned()
    }

    fn secret(&self, file: &str) -> [u8; 32] {
        *secret(&self.consortium.path(file), SecretAccess::Owner).expect("it is private")
    }

    fn pseudonym(&self, identifier: &str) -> String {
        let answer = ask(
            &self.consortium.nodes[0],
            &format!("lookup {identifier} {CONSENT}"),
        );
        let tag = answer["decisions"][0]["subject"]
            .as_str()
            .unwrap_or_else(|| panic!("no tag in {answer}"));
        hex(&CounterKey::new(&self.secret("counter.key")).pseudonym(tag.parse().expect("a tag")))
    }
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn only_init_creates_tables_and_a_counter_keeps_its_keys() {
    let (_dir, postgres, site) = with_database(&["acme"]);
    assert_eq!(site.doctor(&[]), json!(["CONFIGURATION", 1]));
    let table = stdout(&mut site.command("init"));
    assert!(table.starts_with("[counter]\n"), "{table}");
    assert_eq!(stdout(&mut site.command("init")), table);

    postgres.create_database("empty").expect("it is created");
    let empty = [("INTERLOCK__DATABASE", &*postgres.url("empty"))];
    assert_fails(site.command("run").envs(empty), 3, "interlock counter init");
    assert_eq!(
        site.doctor(&empty),
        json!(["COUNTER_DATABASE", "RUNNING", 1])
    );
    let mut recover = site.command("init");
    recover.arg("--recover").envs(empty);
    assert_eq!(stdout(&mut recover), table);
    for retired in ["false", "true", "sometimes"] {
        assert_eq!(stdout(recover.env("INTERLOCK__HISTORY", retired)), table);
    }
    let awaited = "SELECT position('acme' IN value) > 0 FROM counter_index WHERE key = 'r'";
    assert_eq!(postgres.sql("empty", awaited).expect("it answers"), "t");
    for name in ["init", "run"] {
        assert_fails(
            site.command(name)
                .env("INTERLOCK__KEY_CHECK", "ab".repeat(32)),
            3,
            "another key_check",
        );
    }
    let _taken = std::net::TcpListener::bind(&site.listen).expect("it is reserved");
    assert_fails(&mut site.command("run"), 8, "cannot listen");
    fs::remove_file(site.consortium.path("signing.key")).expect("init created it");
    assert_fails(
        &mut site.command("init"),
        3,
        "copy the key from another instance",
    );
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_charter_that_names_the_counter_implies_its_key_check_and_history() {
    let (_dir, postgres, site) = with_database(&["acme"]);
    let edit = |name, change: &dyn Fn(String) -> String| {
        let file = site.consortium.path(name);
        let text = fs::read_to_string(&file).expect("it exists");
        fs::write(file, change(text)).expect("it is writable");
    };
    edit("counter.toml", &|text| {
        text.replace("key_check", "#key_check")
    });
    assert_fails(
        &mut site.command("init"),
        3,
        "the charter file names no counter",
    );

    let check = CounterKey::new(&site.secret("counter.key")).check();
    let terms = format!("[counter]\nkey_check = '{check}'\nfrom = '2020-01-01T00:00:00Z'\n");
    edit("charter.toml", &|text| format!("{text}{terms}"));
    let table = stdout(&mut site.command("init"));
    assert!(table.starts_with("[counter]\n"), "{table}");
    postgres.create_database("empty").expect("it is created");
    for database in ["postgres", "empty"] {
        let mut recover = site.command("init");
        recover
            .arg("--recover")
            .env("INTERLOCK__DATABASE", postgres.url(database));
        assert_eq!(stdout(&mut recover), table, "{database}");
    }
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn an_instance_is_ready_while_commits_succeed_and_tells_systemd() {
    let (_dir, postgres, mut site) = with_database(&["acme"]);
    let manager = ServiceManager::start(&site.consortium);
    let socket = site.consortium.path("notify.sock").display().to_string();
    let counter = site.start(&[("NOTIFY_SOCKET", &socket)]).await;
    for line in ["READY=1", "WATCHDOG=1", "STATUS=ready"] {
        manager.hears(line, 0).await;
    }
    assert_eq!(
        site.doctor(&[]),
        json!(["COUNTER_SYNCHRONOUS", "COUNTER_GROUPS", 0])
    );
    counter.signal(Signal::HUP);

    let dir = tempfile::tempdir().expect("a temporary directory");
    let mut standby = postgres
        .standby(dir.path(), Replication::Synchronous)
        .expect("it follows");
    site.shows("database_synchronous", "1").await;
    assert_eq!(site.doctor(&[]), json!(["COUNTER_GROUPS", 0]));
    postgres.set("fsync", "off").expect("the setting exists");
    assert_eq!(
        site.doctor(&[]),
        json!(["DATABASE_FSYNC", "COUNTER_GROUPS", 0])
    );
    standby.stop();
    site.shows("database_up", "0").await;
    assert_eq!(
        [site.probe("/healthz").await, site.probe("/readyz").await],
        ["200", "503"]
    );
    assert_eq!(
        metric(&site.metrics, "interlock_counter_groups").await,
        None
    );
    site.consortium = site.consortium.run(1).await;
    eventually("the node knows, although reads succeed", async || {
        let problem = site.consortium.nodes[0]
            .status()
            .await
            .counter
            .unwrap_or_default()
            .problem;
        if problem.contains("its database") {
            Ok(())
        } else {
            Err(problem)
        }
    })
    .await;
    standby.restart().expect("it starts");
    site.shows("database_up", "1").await;
    assert_eq!(site.probe("/readyz").await, "200");

    counter.signal(Signal::TERM);
    assert!(counter.exited().await.success());
    manager.hears("STOPPING=1", 0).await;
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn doctor_advises_no_plain_init_and_names_the_awaited_members() {
    let (_dir, postgres, site) = with_database(&["acme", "bolt"]);
    stdout(&mut site.command("init"));
    postgres
        .sql(
            "postgres",
            "DROP SCHEMA public CASCADE; CREATE SCHEMA public",
        )
        .expect("it runs");
    let findings = stdout(&mut site.command("doctor"));
    assert!(
        findings.contains("--recover") && !findings.contains("init --config"),
        "{findings}"
    );
    stdout(site.command("init").arg("--recover"));
    assert_eq!(
        site.doctor(&[]),
        json!([
            "COUNTER_SYNCHRONOUS",
            "COUNTER_RECOVERY",
            "COUNTER_GROUPS",
            "RUNNING",
            1
        ])
    );
    assert!(stdout(&mut site.command("doctor")).contains("acme, bolt"));
    for (member, code) in [("acme", 0), ("acme", 3), ("bolt", 0)] {
        let output = site
            .command("confirm")
            .arg(member)
            .output()
            .expect("it starts");
        assert_eq!(output.status.code(), Some(code), "{output:?}");
    }
    assert!(!stdout(&mut site.command("doctor")).contains("has lost commits"));
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn both_sides_see_a_budget_run_out() {
    let (_dir, _postgres, mut site) = with_database(&["acme"]);
    let budgets = [("INTERLOCK__BUDGETS", "{ acme = 2, acne = 9 }")];
    let _counter = site.start(&budgets).await;
    site.consortium = site.consortium.run(1).await;
    let acme = &site.consortium.nodes[0];
    ask(
        acme,
        &format!("activity check {LI} {PHONE} --case-ref A-1 {CONSENT}"),
    );
    say(&[
        "activity",
        "check",
        "--phone",
        "13800138078",
        "--case-ref",
        "A-2",
        "--purpose=test",
        "--consent=K-1",
        "--node",
        &acme.api(),
    ]);
    for result in ["OK", "COUNTER_BUDGET_USED"] {
        site.shows(
            &format!(r#"calls_total{{member="acme",operation="Check",result="{result}"}}"#),
            "1",
        )
        .await;
    }
    site.shows(r#"call_seconds_count{operation="Check"}"#, "2")
        .await;
    site.shows(r#"member_budget_used{member="acme"}"#, "2")
        .await;
    let expected = json!([
        "COUNTER_SYNCHRONOUS",
        "COUNTER_GROUPS",
        "COUNTER_BUDGET",
        "COUNTER_MEMBER",
        0
    ]);
    assert_eq!(site.doctor(&budgets), expected);

    let expected = json!({ "problem": null, "unsent": 0, "used": 2, "budget": 2, "groups": 1 });
    eventually("the node has polled", async || {
        let status = &ask(acme, "node status")["counter"];
        if *status == expected {
            Ok(())
        } else {
            Err(status.to_string())
        }
    })
    .await;
    let (_, findings) = doctor(acme);
    assert_eq!(found(&findings, "COUNTER_BUDGET")["state"], "WRONG");
    assert_eq!(found(&findings, "COUNTER_GROUPS")["state"], "WARNING");

    let names = |text: &str| -> BTreeSet<String> {
        let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let names = words.filter_map(|it| it.strip_prefix("interlock_counter_"));
        let series = ["_bucket", "_sum", "_count", "_total"];
        names
            .map(|it| {
                series
                    .into_iter()
                    .fold(it, str::trim_end_matches)
                    .to_owned()
            })
            .collect()
    };
    let (_, scrape) = http(&site.metrics, "GET /metrics").await;
    let table = manual::metrics_table(&scrape, |_| "");
    manual::assert_generated("reference/metrics.md", "counter", &table);
    let served = names(&scrape);
    assert!(names(include_str!("../../../node-config/counter-alerts.yml")).is_subset(&served));
    assert!(names(include_str!("../../../node-config/counter-dashboard.json")).is_subset(&served));
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn a_report_has_all_of_one_person_and_nothing_of_the_phones_other_user() {
    let (_dir, _postgres, mut site) = with_database(&["acme", "bolt", "coin"]);
    let _counter = site.start(&[]).await;
    site.consortium = site.consortium.run(3).await;
    let [acme, bolt, coin] = &site.consortium.nodes[..] else {
        unreachable!("three members")
    };
    ask(
        acme,
        &format!("activity check {LI} {PHONE} --case-ref A-1 {CONSENT}"),
    );
    ask(
        bolt,
        &format!(
            "loan report L-1 {LI} --as-of 1d --status OVERDUE --days-overdue 95 --applied-measure FREEZE --notice-ref N-1 --record-activity --granted-at 200d"
        ),
    );
    ask(
        acme,
        &format!("activity dispute {LI} --kind GRANTED --ground NOT_MINE"),
    );
    ask(
        bolt,
        &format!("activity check {PHONE} --case-ref B-1 {CONSENT}"),
    );
    ask(
        coin,
        &format!("activity check {WANG} {PHONE} --case-ref C-1 {CONSENT}"),
    );
    ask(coin, &format!("activity dispute --shared {WANG} {PHONE}"));

    let [li, wang, phone] = [LI, WANG, PHONE].map(|it| site.pseudonym(it));
    let report =
        |words: &[&str]| outcome(site.command("report").args(["-o", "json"]).args(words)).json;
    let list = |items: &Value, field: &str| {
        let items = items.as_array().expect("a list").iter();
        let items =
            items.map(|it| format!("{} {}", it["lender"]["name"], it[field]).replace('"', ""));
        items.collect::<Vec<_>>().join(", ")
    };
    let words = ["--document", &li, "--shared", &phone];
    let full = report(&words);
    assert_eq!(
        list(&full["entries"], "kind"),
        "bolt GRANTED, acme APPLIED, acme LINK, bolt APPLIED"
    );
    assert_eq!(full["defaults"][0]["entry"], full["entries"][0]["id"]);
    assert_eq!(list(&full["disputes"], "ground"), "acme NOT_MINE");
    assert_eq!(
        list(&full["questions"], "call"),
        "acme CHECK, acme DISPUTE, bolt CHECK"
    );
    for text in [full.to_string(), stdout(site.command("report").args(words))] {
        assert!(text.contains("NOT_MINE"), "{text}");
        assert!(
            ["coin", &li[..12], &wang[..12], &phone[..12]]
                .iter()
                .all(|it| !text.contains(it)),
            "{text}"
        );
    }
    assert_eq!(
        list(&report(&["--document", &wang])["disputes"], "id_type"),
        "coin null, coin PHONE"
    );
    assert_eq!(
        report(&["--document", &"ab".repeat(32)])["entries"],
        json!([])
    );
    assert_fails(
        site.command("report").args(["--document", &phone]),
        3,
        "not of a document",
    );

    let link_end = || report(&words)["entries"][2]["disproved_at"].clone();
    assert_eq!(link_end(), Value::Null);
    ask(
        acme,
        &format!("activity close {LI} --case-ref A-1 --cause DISPUTE_UPHELD"),
    );
    assert!(
        link_end().is_string(),
        "a link ends with its last application"
    );

    // Only the log still knows this device.
    ask(
        coin,
        &format!("activity check {WANG} --device d-1 --case-ref C-2 {CONSENT}"),
    );
    ask(
        coin,
        &format!("activity close {WANG} --case-ref C-2 --cause ERROR"),
    );
    let device = site.pseudonym("--device d-1");
    assert_fails(
        site.command("report").args(["--document", &device]),
        3,
        "not of a document",
    );
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_report_reads_every_page_of_a_long_log() {
    // One question an hour. Several pages in the middle have only those about another person.
    const FILL: &str = "INSERT INTO counter_log SELECT (480000 + n) * 3600000000, 'acme', 'CHECK',
        decode(repeat(CASE WHEN n <= 150 OR n = 450 THEN 'ab' ELSE 'cd' END, 32), 'hex')
        FROM generate_series(1, 450) AS n";
    let (_dir, postgres, site) = with_database(&["acme"]);
    stdout(&mut site.command("init"));
    postgres.sql("postgres", FILL).expect("the table exists");
    let report =
        outcome(
            site.command("report")
                .args(["-o", "json", "--document", &"ab".repeat(32)]),
        );
    assert_eq!(report.json["questions"].as_array().map(Vec::len), Some(151));
}

struct OnlyCounter(ConsortiumId, PublicKey);

impl Roster for OnlyCounter {
    fn consortium(&self) -> ConsortiumId {
        self.0
    }

    fn key(&self, _: FeedId) -> Option<PublicKey> {
        Some(self.1)
    }
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn one_members_connections_are_limited_and_leave_room_for_the_others() {
    let (_dir, _postgres, mut site) = with_database(&["acme", "bolt"]);
    let _counter = site.start(&[]).await;
    let public_key = SigningKey::from_seed(site.secret("signing.key")).public();
    let roster = Arc::new(OnlyCounter(site.consortium.id(), public_key));
    let bolt = Transport {
        roster,
        ..site.consortium.transport(&site.consortium.traitor())
    };
    let connect = async || {
        let dialled = bolt
            .dial(&site.listen, counter::feed().member)
            .await
            .map_err(|it| it.to_string())?;
        match CounterClient::new(dialled.channel.clone())
            .call(CallRequest::default())
            .await
        {
            Err(refusal) if refusal.message().contains("counter.key") => Ok(dialled),
            other => Err(format!("{other:?}")),
        }
    };
    let mut open = Vec::new();
    for _ in 0..64 {
        open.push(connect().await.expect("it is within the limit"));
    }
    assert!(connect().await.is_err());
    site.shows(
        r#"refused_connections_total{reason="TOO_MANY_CONNECTIONS"}"#,
        "1",
    )
    .await;
    site.consortium = site.consortium.run(1).await;
    ask(
        &site.consortium.nodes[0],
        &format!("activity check {LI} --case-ref A-1 {CONSENT}"),
    );
    open.pop();
    eventually("a closed connection frees its place", connect).await;
}
