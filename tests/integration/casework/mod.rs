//! The service `Casework` and the filters of the queues, on one lender with a stepped clock.

mod case;
mod copies;
mod desk;
mod filters;
mod moot;
mod overview;
mod owners;

use interlock_test_support::program::without_activity_rules;
use interlock_wire::v1::casework_client::CaseworkClient;
use serde_json::Value;
use tonic::transport::Channel;

use crate::privacy::documented;
use crate::support::commands::{cli, json};
use crate::support::consortium::Consortium;
use crate::support::node::Node;
use crate::support::stepped_clock::step;

const SAMPLE: &str = include_str!("../../../node-config/policy.toml");

struct Lender(Consortium);

impl Lender {
    /// Starts on 1 January 2090 in Shanghai. One CRITICAL flag is enough for its reason's ceiling.
    /// `confirm` applies to FREEZE and LOCK, and `config` goes before `[api]`.
    async fn start(confirm: &str, config: &str) -> Self {
        let mut policy: toml::Table = without_activity_rules(SAMPLE).parse().expect("TOML");
        policy.remove("id_type");
        for (measure, points) in [("FREEZE", 75), ("LOCK", 80)] {
            let rules = format!("confirm = {confirm:?}\nrule = [{{ points = {points} }}]");
            policy["measure"][measure] = rules.parse::<toml::Table>().expect("TOML").into();
        }
        let top = "seen_every = \"36500d\"\ntime_zone = \"Asia/Shanghai\"\n";
        let no_quota = |_: &_, _: &str| ",quota=none".to_owned();
        let consortium = Consortium::found_fully(&["acme"], &policy.to_string(), top, no_quota);
        let clock = "[clock]\nstands_at = \"2090-01-01T00:00:00Z\"";
        let config = format!("{clock}\n{config}\n[api]");
        consortium.nodes[0].edit("node.toml", "[api]", &config);
        Self(consortium.run(1).await)
    }

    fn node(&self) -> &Node {
        &self.0.nodes[0]
    }

    async fn casework(&self) -> CaseworkClient<Channel> {
        CaseworkClient::new(self.node().channel().await.expect("the node answers"))
    }

    /// Steps the clock to midnight UTC of a day, given as `MM-DD`.
    async fn on(&self, day: &str) {
        step(self.node(), &format!("2090-{day}T00:00:00Z"))
            .await
            .expect("a later day");
    }

    async fn restart(&mut self, day: &str) {
        let node = &mut self.0.nodes[0];
        assert!(node.terminate().await.success());
        node.edit(
            "node.toml",
            "stands_at = ",
            &format!("stands_at = \"2090-{day}T00:00:00Z\" #"),
        );
        node.start();
        node.answers().await;
    }

    #[track_caller]
    fn run(&self, line: &str) -> Value {
        json(self.node(), &documented(line))
    }

    /// Raises a CRITICAL flag, and returns its id.
    #[track_caller]
    fn flag(&self, who: &str, reason: &str) -> String {
        let terms = "--severity CRITICAL --confidence 100 --applied-measure LOCK --case-ref K-1";
        let raised = self.run(&format!("flag raise {who} --reason {reason} {terms}"));
        raised["statements"][0].as_str().expect("an id").to_owned()
    }

    /// Registers customers. The first row has the column names.
    #[track_caller]
    fn register(&self, table: &str) {
        std::fs::write(self.node().path("customers.csv"), table).expect("the directory is ours");
        cli(self.node(), "", "customers import customers.csv").expect("a valid list");
    }
}

#[tokio::test]
async fn manual_actions_are_listed_whole_among_many_customers() {
    let acme = Lender::start("auto", "").await;
    let rows = (0..5_000).map(|it| format!("C-{it},device-{it}\n"));
    acme.register(&format!("reference,device\n{}", rows.collect::<String>()));
    for customer in 0..12 {
        let terms = "--measure REVIEW --until 2090-02-01 --by li --why test";
        acme.run(&format!("review override --customer C-{customer} {terms}"));
    }

    let listed = acme.run("review local");
    assert_eq!(listed["subjects"].as_array().map(Vec::len), Some(12));
}
