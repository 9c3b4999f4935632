//! `interlock counter` as its operator uses it, and what a node's operator sees of a counter.

mod ci;

use std::fs;
use std::io::Read as _;
use std::process::Command;

use serde_json::{Value, json};

use crate::support::consortium::{Consortium, run};
use crate::support::doctor::{doctor, found};
use crate::support::governed::{outcome, said, say, word};
use crate::support::metrics::metric;
use crate::support::needles::{contains, forms};
use crate::support::node::{Node, program};
use crate::support::process::reserve_address;

const POLICY: &str = include_str!("../../../node-config/policy.toml");

/// A consortium with a counter key and a `counter.toml`. Nothing runs yet.
struct Site {
    consortium: Consortium,
    listen: String,
    metrics: String,
}

impl Site {
    fn new(consortium: Consortium, database: &str) -> Self {
        let key_check = run(&[
            "counter",
            "key",
            "--out",
            word(&consortium.path("counter.key")),
        ]);
        let (listen, metrics) = (reserve_address(), reserve_address());
        let config = format!(
            "charter = 'charter.toml'\nsigning_key = 'signing.key'\nkey_check = '{}'\nlisten = '{listen}'\n\
             database = '{database}'\n[metrics]\nlisten = '{metrics}'\n",
            key_check.trim()
        );
        fs::write(consortium.path("counter.toml"), config).expect("the directory is writable");
        Self {
            consortium,
            listen,
            metrics,
        }
    }

    /// Nothing listens at its database's address.
    fn without_database(consortium: Consortium) -> Self {
        Self::new(
            consortium,
            &format!("postgresql://nobody:sesame@{}/counter", reserve_address()),
        )
    }

    fn command(&self, name: &str) -> Command {
        let mut command = program();
        command
            .args(["counter", name, "--config"])
            .arg(self.consortium.path("counter.toml"));
        command
    }

    /// Gives every node the key and this `[counter]`, which it uses as if it had switched under 0.6.0.
    fn switch_nodes(&self, table: &str) {
        for node in &self.consortium.nodes {
            fs::copy(
                self.consortium.path("counter.key"),
                node.path("counter.key"),
            )
            .expect("the key exists");
            fs::write(node.path(&format!("{}.uses-counter", node.name)), "")
                .expect("the directory is writable");
            node.edit(
                "node.toml",
                "[api]",
                &format!("{table}\ntimeout = '30s'\n[api]"),
            );
        }
    }

    /// As [`Self::switch_nodes`], to a counter that does not run.
    fn switch_nodes_to_nothing(&self) {
        let public_key = interlock_record::SigningKey::from_seed([7; 32]).public();
        self.switch_nodes(&format!(
            "[metrics]\nlisten = '{}'\n[counter]\naddresses = ['{}']\npublic_key = '{public_key}'\nkey = 'counter.key'",
            self.metrics, self.listen
        ));
    }
}

#[track_caller]
fn assert_fails(command: &mut Command, code: i32, message: &str) {
    let ended = outcome(command);
    assert_eq!(ended.code, Some(code), "{ended:?}");
    assert!(
        ended.stderr.contains(message) && !ended.stderr.contains("sesame"),
        "{ended:?}"
    );
}

/// Runs a command, whose words contain no spaces, at a node.
fn ask(node: &Node, command: &str) -> Value {
    said(
        &command
            .split(' ')
            .chain(["--node", &node.api()])
            .collect::<Vec<_>>(),
    )
}

fn stdout(command: &mut Command) -> String {
    String::from_utf8(command.output().expect("the program starts").stdout)
        .expect("it prints UTF-8")
}

#[test]
fn a_counter_key_is_never_printed_or_overwritten() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let file = dir.path().join("counter.key");
    let key = |option| say(&["counter", "key", option, word(&file)]);
    assert_eq!(key("--check").code, Some(3));
    let made = key("--out");
    assert_eq!((made.code, key("--out").code), (Some(0), Some(3)));
    assert_eq!(key("--check").json, made.json);
    assert!(!format!("{made:?}").contains(fs::read_to_string(&file).expect("it exists").trim()));
}

#[test]
fn a_wrong_setting_exits_with_3_and_an_outage_with_8() {
    let site = Site::without_database(Consortium::found(&["acme"]));
    assert_fails(&mut site.command("init"), 8, "the database is unavailable");
    assert_fails(&mut site.command("run"), 3, "signing_key: cannot read");
    assert_fails(
        site.command("init").arg("--recover"),
        3,
        "signing_key: cannot read",
    );
    run(&[
        "key",
        "generate",
        "--pepper",
        word(&site.consortium.path("signing.key")),
    ]);
    assert_fails(&mut site.command("run"), 8, "the database is unavailable");
    for (name, value, message) in [
        ("MEMBER", "acme", "unknown field `member`"),
        ("KEY_CHECK", "abc", "64 hexadecimal digits"),
        ("LISTEN", "7500", "INTERLOCK__LISTEN"),
        ("BUDGETS__ACME", "-1", "invalid value"),
        ("LOG_RETENTION", "1h", "at least 1d"),
        ("RECOVERY_WINDOW", "2d", "at most 1d"),
        ("METRICS__LISTEN", "0.0.0.0:0", "allow_remote"),
        ("CHARTER", "counter.toml", "cannot read the charter"),
        ("PASSWORD_FILE", "missing", "cannot read password_file"),
        ("DATABASE", "sesame", "invalid database settings"),
        ("SIGNING_KEY", "counter.key", "a key of the counter's own"),
        ("SIGNING_KEY", "acme/feed.key", "a key of the counter's own"),
    ] {
        assert_fails(
            site.command("run").env(format!("INTERLOCK__{name}"), value),
            3,
            message,
        );
    }
}

#[test]
fn every_setting_is_in_the_sample_and_the_manual() {
    let sample = include_str!("../../../node-config/counter.toml");
    let manual = include_str!("../../../docs/guides/running-a-counter.md");
    let site = Site::without_database(Consortium::found(&["acme"]));
    let error = outcome(site.command("run").env("INTERLOCK__NOTHING", "1")).stderr;
    let (_, known) = error.split_once("expected").expect("it lists the settings");
    for name in known.split('`').skip(1).step_by(2) {
        assert!(sample.contains(name) && manual.contains(name), "{name}");
    }
}

#[tokio::test]
async fn a_node_reports_an_unreachable_counter_and_a_lost_setting() {
    let mut site = Site::without_database(Consortium::found_with(&["acme"], POLICY));
    let config = site.consortium.nodes[0].path("node.toml");
    let without_counter = fs::read(&config).expect("it exists");
    site.switch_nodes_to_nothing();
    site.consortium = site.consortium.run(1).await;
    let acme = &site.consortium.nodes[0];
    ask(
        acme,
        "loan report L-1 --id-number 999999199001010016 --as-of 1d --status CURRENT --record-activity --granted-at 200d",
    );

    let status = &ask(acme, "node status")["counter"];
    assert_eq!(
        json!([status["unsent"], status["used"], status["groups"]]),
        json!([1, null, null])
    );
    assert!(run(&["node", "status", "--node", &acme.api()]).contains("counter      UNUSABLE: "));
    for (name, value) in [
        ("up", Some("0")),
        ("unsent_writes", Some("1")),
        ("budget_used", None),
    ] {
        assert_eq!(
            metric(&site.metrics, &format!("interlock_counter_{name}"))
                .await
                .as_deref(),
            value
        );
    }
    let (code, findings) = doctor(acme);
    assert_eq!(code, Some(1));
    assert_eq!(found(&findings, "COUNTER")["state"], "WRONG");
    assert_eq!(found(&findings, "COUNTER_ADDRESSES")["state"], "WARNING");

    let (file, mut bundle) = (acme.path("bundle.tar.gz"), Vec::new());
    run(&[
        "node",
        "support-bundle",
        "--config",
        word(&config),
        "--out",
        word(&file),
    ]);
    let file = fs::File::open(file).expect("it exists");
    flate2::read::GzDecoder::new(file)
        .read_to_end(&mut bundle)
        .expect("it is complete");
    let key = fs::read_to_string(acme.path("counter.key")).expect("it exists");
    assert!(contains(
        &bundle,
        b"note   with a counter, look-ups, explanations and watchers"
    ));
    assert!(!forms(key.trim()).iter().any(|form| contains(&bundle, form)));

    let mut check = program();
    check.args(["node", "run", "--check", "--config", word(&config)]);
    assert_fails(
        check.env("INTERLOCK__COUNTER__KEY", key.trim()),
        3,
        "not the key itself",
    );
    fs::write(acme.path("counter.key"), "sesame").expect("it is writable");
    assert_fails(
        check.env_remove("INTERLOCK__COUNTER__KEY"),
        3,
        "64 hexadecimal digits",
    );
    fs::write(&config, without_counter).expect("it is writable");
    assert_fails(&mut check, 3, "has no [counter]");
}

#[tokio::test]
async fn doctor_says_what_keeps_a_node_from_using_its_counter() {
    let mut site = Site::without_database(Consortium::start(&["acme"], 1).await);
    let acme = &site.consortium.nodes[0];
    site.switch_nodes_to_nothing();
    assert!(
        found(&doctor(acme).1, "COUNTER")["fix"]
            .to_string()
            .contains("restart")
    );
    acme.edit("node.toml", "[api]", "[local]\nsimulated = true\n[api]");
    site.consortium.nodes[0].restart().await;
    let (_, findings) = doctor(&site.consortium.nodes[0]);
    assert_eq!(found(&findings, "COUNTER_POLICY")["state"], "WRONG");
    assert_eq!(found(&findings, "COUNTER_SIMULATED")["state"], "WARNING");
}
