//! Programs that know different versions of the charter's rules: what nodes tell each other of it, and
//! what a node does under a charter that its program cannot read.

use interlock_record::{SigningKey, hex, unhex};
use interlock_rules::charter::{CharterSignature, NEWEST_CHARTER_RULES, Role};
use interlock_wire::v1::{ApplyCharterRequest, Measure, Severity};
use serde_json::Value;

use crate::eventually;
use crate::support::calls::{flag, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::governed::{said, say, word};
use crate::support::hostile::reason;
use crate::support::metrics::metric;
use crate::support::node::Node;
use crate::support::process::reserve_address;

const THREE: [&str; 3] = ["acme", "bolt", "cato"];

/// Which rules a node says that a member's program knows; null: it has not heard it.
fn known_to(node: &Node, member: &str) -> Value {
    let peers = said(&["node", "peers", "--node", &node.api()]);
    let peers = peers["peers"].as_array().expect("a list");
    let peer = peers
        .iter()
        .find(|peer| peer["member"] == member)
        .expect("it is listed");
    peer["newest_rules"].clone()
}

#[tokio::test]
async fn nodes_remember_which_rules_a_peers_program_knows_until_they_end() {
    let mut consortium = Consortium::start(&THREE, 3).await;
    let newest = Value::from(NEWEST_CHARTER_RULES);
    let acme = &consortium.nodes[0];
    assert_eq!(
        said(&["node", "status", "--node", &acme.api()])["newest_rules"],
        newest
    );
    assert_eq!(
        ["bolt", "cato"].map(|member| known_to(acme, member)),
        [newest.clone(), newest.clone()]
    );

    consortium.nodes[2].terminate().await;
    let acme = &mut consortium.nodes[0];
    eventually("acme has lost cato", async || {
        let peers = acme.peers().await.peers;
        let cato = peers
            .iter()
            .find(|peer| peer.member == "cato")
            .expect("it is listed");
        if cato.dialled || cato.heard {
            Err(format!("{cato:?}"))
        } else {
            Ok(())
        }
    })
    .await;
    assert_eq!(known_to(acme, "cato"), newest);

    acme.terminate().await;
    acme.start();
    acme.answers().await;
    eventually("acme hears bolt again", async || {
        let known = known_to(&consortium.nodes[0], "bolt");
        if known == newest {
            Ok(())
        } else {
            Err(known.to_string())
        }
    })
    .await;
    assert_eq!(
        known_to(&consortium.nodes[0], "cato"),
        Value::Null,
        "nobody has heard it since"
    );
}

/// A version after the first one, with rules that no program knows yet, signed by everybody.
fn version_of_the_future(consortium: &Consortium) -> ApplyCharterRequest {
    let (document, _) = consortium.propose(&consortium.nodes[0], &[]);
    let text = std::fs::read_to_string(document).expect("it was written");
    let rules = |version: u32| format!("rules = {version}\n");
    let (known, newer) = (rules(NEWEST_CHARTER_RULES), rules(NEWEST_CHARTER_RULES + 1));
    assert!(text.contains(&known), "{text}");
    let text = text.replace(&known, &newer);
    let signatures = THREE.map(|member| {
        let key = std::fs::read_to_string(consortium.signing_key("governance", member));
        let seed = unhex(key.expect("it was written").trim()).expect("hexadecimal digits");
        let key = SigningKey::from_seed(seed.try_into().expect("32 bytes"));
        let id = member.parse().expect("an id");
        let signed = CharterSignature::new(id, Role::Governance, &key, &text);
        interlock_wire::v1::CharterSignature {
            member: member.to_owned(),
            role: signed.role.name().to_owned(),
            key: signed.key.as_bytes().to_vec(),
            signature: signed.signature.0.to_vec(),
        }
    });
    ApplyCharterRequest {
        document: text.into_bytes(),
        signatures: signatures.into(),
    }
}

#[tokio::test]
async fn a_node_that_cannot_read_the_charter_says_so_everywhere_and_goes_on() {
    let consortium = Consortium::found_governed(&THREE, |_| String::new());
    let metrics = reserve_address();
    let lines = format!("[metrics]\nlisten = \"{metrics}\"\n[api]");
    consortium.nodes[0].edit("node.toml", "[api]", &lines);
    let consortium = consortium.run(3).await;
    let [acme, bolt, _] = &consortium.nodes[..] else {
        unreachable!("three")
    };
    let outdated = async || metric(&metrics, "interlock_program_outdated").await;
    assert_eq!(outdated().await.as_deref(), Some("0"));

    let version = version_of_the_future(&consortium);
    let mut unsigned = version.clone();
    unsigned.signatures.truncate(1);
    let refused = acme
        .governance()
        .await
        .apply_charter(unsigned)
        .await
        .expect_err("one of three");
    assert_eq!(
        reason(&refused),
        "BAD_CHARTER",
        "one member alone can alarm nobody"
    );
    assert_eq!(outdated().await.as_deref(), Some("0"));
    let refused = acme.governance().await.apply_charter(version.clone()).await;
    let refused = refused.expect_err("no program knows these rules");
    assert_eq!(reason(&refused), "UNREADABLE_CHARTER");
    assert!(
        refused.message().contains("upgrade the program"),
        "{refused:?}"
    );

    let status = run(&["node", "status", "--node", &acme.api()]);
    let newer = NEWEST_CHARTER_RULES + 1;
    let says =
        format!("charter version 2 has rules {newer}, which the node's program does not know");
    assert!(
        status.starts_with("UPGRADE ") && status.contains(&says),
        "{status}"
    );
    assert_eq!(outdated().await.as_deref(), Some("1"));
    assert!(acme.log().contains("upgrade the program"), "{}", acme.log());

    // It signs, takes in what it can read, and answers with how old its knowledge may be.
    acme.raise(flag(tag(1), Severity::High)).await;
    bolt.raise(flag(tag(1), Severity::High)).await;
    eventually("acme locks", async || {
        match acme.decision(tag(1)).await.announced() {
            Measure::Lock => Ok(()),
            other => Err(format!("{other:?}")),
        }
    })
    .await;
    let subject = hex(&tag(1).0);
    let answer = said(&[
        "lookup",
        "--purpose=test",
        "--consent=K-1",
        "--tag",
        &subject,
        "--node",
        &acme.api(),
    ]);
    assert!(
        answer["freshness"]["readiness"]
            .to_string()
            .contains("UNREADABLE_CHARTER"),
        "{answer}"
    );
    let unreadable = &answer["freshness"]["unreadable_charter"];
    assert_eq!(
        (&unreadable["version"], &unreadable["rules"]),
        (&2.into(), &newer.into())
    );
    assert!(unreadable["issued_at"].is_string(), "{answer}");
    let text = run(&[
        "lookup",
        "--purpose=test",
        "--consent=K-1",
        "--tag",
        &subject,
        "--node",
        &acme.api(),
    ]);
    assert!(
        text.contains("\nBEHIND since ") && text.contains(&says),
        "{text}"
    );

    // Whoever has only the file is told the same.
    let file = consortium.path("future.toml");
    std::fs::write(&file, &version.document).expect("it is ours");
    let shown = say(&["charter", "show", word(&file)]);
    assert!(
        shown.code == Some(3) && shown.stderr.contains("upgrade it"),
        "{shown:?}"
    );
}

#[tokio::test]
async fn rules_are_raised_to_what_the_program_knows_and_never_lowered() {
    let consortium = Consortium::start_governed(&THREE, 1).await;
    let acme = &consortium.nodes[0];
    let out = consortium.path("next.toml");
    let (api, out) = (acme.api(), word(&out));
    let propose = |rules: u32| {
        let rules = rules.to_string();
        say(&[
            "charter", "propose", "--rules", &rules, "--out", out, "--node", &api,
        ])
    };
    let newer = propose(NEWEST_CHARTER_RULES + 1);
    assert!(
        newer.code == Some(3) && newer.stderr.contains("upgrade it"),
        "{newer:?}"
    );
    let older = propose(NEWEST_CHARTER_RULES - 1);
    assert!(
        older.code == Some(3) && older.stderr.contains("rules: expected"),
        "{older:?}"
    );
    // Others do not run; but these rules hold already.
    let same = propose(NEWEST_CHARTER_RULES);
    assert_eq!(
        (same.code, &same.json["newer_rules"]),
        (Some(0), &Value::Null),
        "{same:?}"
    );
}
