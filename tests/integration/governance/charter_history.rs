//! When the signatures of a charter version are verified: before it is stored, and not at a start.

use interlock_engine::ledger::rows::{CharterRow, StoredRow as _};
use interlock_engine::ledger::{Column, Draft, Ledger as _};
use interlock_record::Time;
use interlock_rules::charter::{Charter, SignedCharter, file::ChainFile};
use interlock_store::Store;
use interlock_trials::consortium::{self as generated, governance_key};

use crate::importing::person;
use crate::support::backups::restored;
use crate::support::commands::CONSENT;
use crate::support::consortium::{Consortium, POLICY};
use crate::support::governed::{say, word};
use crate::support::node::Node;

pub(crate) const UNSIGNED: &str = "signed by 0 of the 1 groups";

/// A consortium of `acme` alone, for which [`history`] can sign.
pub(crate) fn found(policy: &str) -> Consortium {
    let id = "id = \"acme\"\n";
    let key = governance_key("acme".parse().expect("a member")).public();
    Consortium::found_with(&["acme"], policy)
        .rewrite_charter(|text| text.replace(id, &format!("{id}governance_key = \"{key}\"\n")))
}

/// Versions 1 to `last`. The later ones end with a comment of `padding` bytes.
pub(crate) fn history(first: &Charter, last: i64, padding: usize) -> Vec<SignedCharter> {
    let signers = ["acme".parse().expect("a member")];
    let mut versions = vec![SignedCharter {
        document: first.text.clone(),
        signatures: Vec::new(),
    }];
    let mut previous = first.clone();
    previous.text = format!("{}\n#{}\n", first.text, "x".repeat(padding));
    for version in 2..=last {
        let from = Time::from_micros(version).expect("a time");
        let signed = generated::Consortium::amendment(&previous, from, |text| text, &signers);
        previous = Charter::parse("next", &signed.document).expect("a charter");
        versions.push(signed);
    }
    versions
}

pub(crate) fn export(versions: &[SignedCharter]) -> String {
    serde_json::to_string(&ChainFile::of(versions)).expect("it has only text")
}

pub(crate) fn install(node: &Node, versions: &[SignedCharter]) {
    std::fs::write(node.path("charter.toml"), export(versions)).expect("the file is writable");
}

fn spoil_stored_signatures(node: &Node) {
    let store = Store::open(&node.path("data"), [1; 8]).expect("the node has stopped");
    let mut draft = Draft::new(&store);
    for (key, value) in store.all(Column::Charters).expect("the store is readable") {
        let mut row = CharterRow::decode(&value).expect("a charter row");
        row.signatures[0].signature[9] ^= 1;
        draft.put(key, &row);
    }
    store
        .commit(&draft.into_changes())
        .expect("the store is writable");
}

#[tokio::test]
async fn a_start_trusts_stored_versions_but_audits_proofs_and_restores_do_not() {
    let consortium = found(POLICY);
    let mut versions = history(&consortium.charter, 4, 0);
    install(&consortium.nodes[0], &versions[..3]);
    let mut consortium = consortium.run(1).await;
    let id = consortium.charter.id().to_string();
    let acme = &mut consortium.nodes[0];
    let borrower = format!("--id-number {}", person(1));
    acme.ask(&format!("flag raise {borrower} --reason OVERDUE --severity HIGH --confidence 100 --applied-measure FREEZE --notice-ref N-1")).success();
    let prove = |node: &Node, file: &str| {
        let bundle = node.path(file);
        node.ask(&format!(
            "proof export {borrower} {CONSENT} --out {}",
            word(&bundle)
        ));
        say(&["proof", "verify", word(&bundle), "--consortium", &id]).code
    };
    assert_eq!(prove(acme, "valid.proof"), Some(0));
    acme.terminate().await;
    spoil_stored_signatures(acme);
    for version in &mut versions[1..] {
        version.signatures[0].signature.0[9] ^= 1;
    }

    install(acme, &versions);
    let refused = acme.refused().await;
    assert_eq!(refused.code, Some(3));
    assert!(
        refused.stderr.contains(&format!("version 4: {UNSIGNED}")),
        "{refused:?}"
    );

    install(acme, &versions[..3]);
    acme.start();
    acme.answers().await;
    assert_eq!(acme.status().await.charter_version, 3);
    assert_ne!(acme.ask("audit recompute").code, Some(0));
    assert!(acme.log().contains(UNSIGNED), "{}", acme.log());
    assert_ne!(prove(acme, "invalid.proof"), Some(0));

    let backup = acme.path("backup");
    acme.ask(&format!("store backup --out {}", word(&backup)))
        .success();
    acme.terminate().await;
    std::fs::remove_dir_all(acme.path("data")).expect("the store exists");
    restored(&backup, acme, &[]);
    let refused = acme.refused().await;
    assert!(
        refused.stderr.contains(&format!("version 2: {UNSIGNED}")),
        "{refused:?}"
    );
}
