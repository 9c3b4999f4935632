//! What a borrower can do about a decision: disputes, victim protection and notices. One lender with
//! a stepped clock and a sample policy is driven through the command line.

mod activity;
mod arrears;
mod blocked_cases;
mod disputes;
mod lost_disputes;
mod notices;
mod protection;
mod streams;

use interlock_test_support::program::without_activity_rules;
use serde_json::Value;

use crate::counter::fixture::{StoredActivity, granted};
use crate::privacy::documented;
use crate::support::consortium::{Consortium, run};
use crate::support::governed::{CommandOutput, say, word};
use crate::support::node::Node;
use crate::support::stepped_clock::step;

const SAMPLE: &str = include_str!("../../../node-config/policy.toml");
const WHO: &str = "--id-number 11010519491231002X";

/// The sample policy without activity rules, and without what later versions added.
fn policy(version: i64) -> String {
    let mut policy: toml::Table = without_activity_rules(SAMPLE).parse().expect("TOML");
    policy["version"] = version.into();
    if version < 3 {
        policy["reason"]
            .as_table_mut()
            .expect("a table")
            .remove("IDENTITY_THEFT_VICTIM");
        policy["reason"]["OVERDUE"]
            .as_table_mut()
            .expect("a table")
            .remove("days");
    }
    policy.to_string()
}

/// A loan of the first day.
fn loan(number: &str) -> StoredActivity {
    StoredActivity {
        observed_at: "2090-01-01T00:00:00Z".parse().expect("a time"),
        ..granted("11010519491231002X", number)
    }
}

/// Puts activity into a node's feed, as stored data has it, a second after the start of a day.
async fn store(node: &mut Node, day: &str, activity: StoredActivity) {
    let time = format!("2090-{day}T00:00:01Z");
    node.set("clock.stands_at", &time);
    node.store_activity_at(time.parse().expect("a time"), &[activity])
        .await;
}

struct Lender(Consortium);

impl Lender {
    /// Starts on 1 January 2090, under these rules and the policy version of the same number.
    async fn start(rules: i64) -> Self {
        Self::with_policy(rules, &policy(rules)).await
    }

    async fn with_policy(rules: i64, policy: &str) -> Self {
        let config = "seen_every = \"36500d\"\n";
        let consortium = Consortium::found_fully(&["acme"], policy, config, |_, _| {
            ",contact=ops@acme.example,governance".to_owned()
        });
        let consortium = consortium.with_rules(rules.try_into().expect("the rules are positive"));
        let node = &consortium.nodes[0];
        node.edit(
            "node.toml",
            "[api]",
            "[clock]\nstands_at = \"2090-01-01T00:00:00Z\"\n[api]",
        );
        Self(consortium.run(1).await)
    }

    /// Starts under the whole sample policy, with a loan in its feed.
    async fn with_loan_in_feed(number: &str) -> Self {
        let mut this = Self::with_policy(3, SAMPLE).await;
        store(&mut this.0.nodes[0], "01-01", loan(number)).await;
        this
    }

    /// Steps the clock to a day, given as `MM-DD`.
    async fn on(&self, day: &str) {
        step(&self.0.nodes[0], &format!("2090-{day}T00:00:00Z"))
            .await
            .expect("a later day");
    }

    fn attempt(&self, command: &str) -> CommandOutput {
        let api = self.0.nodes[0].api();
        say(&documented(command)
            .split_whitespace()
            .chain(["--node", &api])
            .collect::<Vec<_>>())
    }

    #[track_caller]
    fn run(&self, command: &str) -> Value {
        self.attempt(command).success()
    }

    #[track_caller]
    fn refuses(&self, command: &str, expected: &str) {
        let output = self.attempt(command);
        assert!(
            output.code != Some(0) && output.stderr.contains(expected),
            "{output:?}"
        );
    }

    fn flag(&self, reason: &str, severity: &str, case: &str) -> String {
        self.flag_applying("LOCK", reason, severity, case)
    }

    fn flag_applying(&self, measure: &str, reason: &str, severity: &str, case: &str) -> String {
        let raised = self.run(&format!(
            "flag raise {WHO} --reason {reason} --severity {severity} --case-ref {case} \
             --confidence 100 --applied-measure {measure}"
        ));
        raised["statements"][0].as_str().expect("an id").to_owned()
    }

    /// Reports loan L-1 as overdue on a day in UTC or some time ago, and returns its first flag.
    fn overdue(&self, who: &str, as_of: &str, options: &str) -> String {
        let time = if as_of.contains('-') {
            "T00:00:00Z"
        } else {
            ""
        };
        let reported = self.run(&format!(
            "loan report L-1 {who} --as-of {as_of}{time} --status OVERDUE --days-overdue 95 \
             --applied-measure LOCK {options}"
        ));
        reported["statements"][0]["statement"]
            .as_str()
            .expect("an id")
            .to_owned()
    }

    fn decision(&self) -> Value {
        self.run(&format!("lookup {WHO}"))["decisions"][0].clone()
    }

    /// Asserts what the notice says and omits, over both languages.
    #[track_caller]
    fn notice(&self, says: &[&str], omits: &[&str]) {
        let texts = ["en", "zh"].map(|language| {
            let notice = self.run(&format!("explain {WHO} --borrower --lang {language}"));
            notice["text"].as_str().expect("text").to_owned()
        });
        let text = texts.join("\n");
        println!("{text}\n");
        for part in says {
            assert!(text.contains(part), "{part:?} is missing");
        }
        for part in omits.iter().chain(&["ops@", "所有成员"]) {
            assert!(!text.contains(part), "{part:?} is present");
        }
    }

    /// Changes the charter from a day on, and steps to that day.
    async fn amend(&self, day: &str, change: &[&str]) {
        let (file, node) = (self.0.path(&format!("{day}.toml")), &self.0.nodes[0]);
        let from = format!("2090-{day}T00:00:00Z");
        let propose = [
            "charter",
            "propose",
            "--effective-from",
            &from,
            "--out",
            word(&file),
        ];
        run(&[&propose, change, &["--node", &node.api()]].concat());
        let applied = self.0.apply(node, &file, &["acme"]);
        assert_eq!(applied.code, Some(0), "{applied:?}");
        self.on(day).await;
    }

    /// Restarts the node on a day, with a replacement in its configuration.
    async fn restart(&mut self, day: &str, from: &str, to: &str) {
        let node = &mut self.0.nodes[0];
        node.terminate().await;
        node.edit("node.toml", from, to);
        node.edit(
            "node.toml",
            "stands_at = ",
            &format!("stands_at = \"2090-{day}T00:00:00Z\" #"),
        );
        node.start();
        node.answers().await;
        node.signs().await;
    }

    /// Restarts with a second pepper on one day, and rotates to it on another.
    async fn rotate(&mut self, restart: &str, day: &str) {
        let pepper = self.0.nodes[0].path("pepper-2.key");
        run(&["key", "generate", "--pepper", word(&pepper)]);
        self.restart(
            restart,
            "\"pepper.key\"",
            "{ 1 = \"pepper.key\", 2 = \"pepper-2.key\" }",
        )
        .await;
        self.amend(day, &["--pepper", word(&pepper)]).await;
    }
}
