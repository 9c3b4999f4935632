//! A consortium from the plain `init` of the last release, which states no country or time zone, and shares
//! applications through the feeds.

use std::fs;
use std::path::Path;

use anyhow::ensure;
use interlock_test_support::program::without_activity_rules;
use interlock_torture::consortium::{Consortium, settled};
use interlock_torture::figures::Figures;
use interlock_torture::node::Node;
use interlock_torture::upgrade::upgrade;
use serde_json::json;

use crate::released::releases::NEWEST_RELEASE;
use crate::support::commands::CONSENT;
use crate::support::console_session::ConsoleSession;
use crate::support::node::PROGRAM;
use crate::upgrade::directory::{Directory, reconfigure};

const MEMBERS: [&str; 2] = ["acme", "bolt"];
const BORROWER: &str = "--id-number 999999199001010016";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the released program"]
async fn one_check_lists_every_step_and_the_node_then_upgrades_with_its_data() {
    let Some(released) = NEWEST_RELEASE.program() else {
        return;
    };
    let dir = Directory::new(&released);
    let consortium = start(&dir).await;
    let [acme, bolt] = [0, 1].map(|index| &consortium.nodes[index]);
    let apply = format!("activity check {BORROWER} {CONSENT} --case-ref");
    dir.ask_released(acme, &format!("{apply} A-1")).success();
    let arrears = "--status OVERDUE --days-overdue 65 --applied-measure FREEZE";
    let report = format!("loan report L-1 {BORROWER} --as-of 1d {arrears}");
    dir.ask_released(acme, &report).success();

    // The node has no tokens, so a console that is upgraded before it cannot tell who signs in.
    let console = ConsoleSession::without_sign_in(&dir.path(""), &acme.url()).await;
    assert_eq!(console.sign_in("anything"), 403);

    let config = acme.home.join("node.toml");
    let refusal = dir.check("node", &config).expect_err("steps are missing");
    let refusal = refusal.to_string();
    for step in ["country", "time_zone", "activity rules", "counter"] {
        assert!(refusal.contains(step), "no {step} in: {refusal}");
    }

    reconfigure(acme, |config| {
        config["country"] = toml_edit::value("CN");
        config["time_zone"] = toml_edit::value("Asia/Shanghai");
    });
    dir.check("node", &config).expect_err("a step is missing");
    remove_activity_rules(&dir, acme);
    let is_accepted = async || Ok(dir.check("node", &config)?);
    let accepted = settled("the check passes", is_accepted).await;
    accepted.expect("no step is missing");

    let today = Path::new(PROGRAM);
    let upgraded = upgrade(acme, today, &mut Figures::default()).await;
    upgraded.expect("the node is upgraded");
    let ask = |line: &str| dir.ask(today, acme, line).success();
    assert_eq!(ask("loan show L-1")["loans"][0]["days_overdue"], 65);

    // One application is stored, and the other comes from a member that has not upgraded.
    dir.ask_released(bolt, &format!("{apply} B-1")).success();
    consortium.agreed().await.expect("the nodes agree");
    assert_eq!(ask(&format!("explain {BORROWER}"))["seen"]["lenders"], 2);

    // A new application is answered from flags, and does not enter the feeds.
    let records = async || acme.status().await.expect("the node answers").records;
    let before = records().await;
    let checked = settled("the node is ready", async || {
        let checked = ask(&format!("{apply} A-2"));
        ensure!(checked["complete"] == true, "{checked}");
        Ok(checked)
    });
    let checked = checked.await.expect("the check is complete");
    assert_eq!(
        json!([checked["apply"], checked["seen"]]),
        json!(["REVIEW", null])
    );
    assert_eq!(records().await, before);
}

/// Founds the consortium with the released program's defaults, and starts it.
async fn start(dir: &Directory) -> Consortium {
    let nodes = MEMBERS.map(|member| dir.init(member, ""));
    dir.write("policy.toml", &dir.run_released("policy show automatic"));
    dir.run_released("key generate --pepper pepper.key");
    dir.run_released(
        "charter init --name north --policy policy.toml --pepper pepper.key --out charter.json \
         --member-file acme/acme.member bolt/bolt.member",
    );
    for node in &nodes {
        for file in ["charter.json", "pepper.key"] {
            fs::copy(dir.path(file), node.home.join(file)).expect("the file exists");
        }
        node.start().expect("the program starts");
    }

    let consortium = Consortium {
        nodes: nodes.into(),
    };
    consortium.connected().await.expect("the nodes connect");
    consortium
}

/// Has both members adopt their policy without its activity rules, with the released program.
fn remove_activity_rules(dir: &Directory, node: &Node) {
    let policy = fs::read_to_string(dir.path("policy.toml")).expect("the file exists");
    dir.write("flags-only.toml", &without_activity_rules(&policy));
    let propose = "charter propose --policy flags-only.toml --effective-from +1s --out next.toml";
    dir.ask_released(node, propose).success();

    for member in MEMBERS {
        dir.run_released(&format!(
            "charter sign next.toml --late --member {member} \
             --key {member}/governance/governance.key --out {member}.sig"
        ));
    }
    let apply = "charter apply next.toml --late --signature acme.sig --signature bolt.sig";
    dir.ask_released(node, apply).success();
}
