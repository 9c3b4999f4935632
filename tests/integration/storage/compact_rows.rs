//! Nodes with `compact_rows` or `batched_rows`, and the store's other settings.

use interlock_record::unhex;
use interlock_wire::v1::{self, DecisionChange, Measure, Severity};

use crate::eventually;
use crate::storage::erasure::holders;
use crate::support::calls::{flag, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::node::Node;

fn case_shown(node: &Node) -> String {
    let words = [
        "explain",
        "-o",
        "json",
        "--tag",
        &tag(1).to_string(),
        "--node",
        &node.api(),
    ];
    let explained: serde_json::Value = serde_json::from_str(&run(&words)).expect("it is JSON");
    explained["flags"][0]["case_ref"]
        .as_str()
        .expect("a case")
        .to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_packed_case_digest_survives_a_restore_and_not_an_erasure() {
    restore_and_erase("compact_rows").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_case_number_in_batched_rows_survives_a_restore_and_not_an_erasure() {
    restore_and_erase("batched_rows").await;
}

async fn restore_and_erase(setting: &str) {
    let mut consortium = Consortium::found(&["acme", "bolt"])
        .rewrite_charter(|text| {
            text.replace("max_clock_skew = ", "min_keep = \"1ms\"\nmax_clock_skew = ")
        })
        .configure(&format!(
            "seen_every = \"100ms\"\n{setting} = true\ncache_mib = 16\n"
        ))
        .run(2)
        .await;
    let [acme, bolt] = &mut consortium.nodes[..] else {
        unreachable!("two members")
    };
    let draft = v1::FlagDraft {
        case_ref: "L-2041".to_owned(),
        ..flag(tag(1), Severity::High)
    };
    let raised = acme.raise(draft).await;
    bolt.told(tag(1), DecisionChange::Announced, Measure::Review)
        .await;
    let signed = case_shown(bolt);
    let digits = signed.strip_prefix("sha256:").expect("others get a digest");
    let digest = unhex(digits).expect("it is hexadecimal");
    assert!(
        holders(&bolt.path("data"), digits.as_bytes()).is_empty(),
        "it is packed"
    );
    assert!(
        !holders(&bolt.path("data"), &digest).is_empty(),
        "else this test sees nothing"
    );

    let (backup, data) = (acme.path("backup").display().to_string(), acme.path("data"));
    run(&["backup", "--node", &acme.api(), "--out", &backup]);
    acme.terminate().await;
    std::fs::remove_dir_all(&data).expect("the test made it");
    run(&[
        "restore",
        "--from",
        &backup,
        "--data",
        &data.display().to_string(),
    ]);
    acme.start();
    acme.answers().await;
    acme.signs().await;
    assert_eq!(case_shown(acme), "L-2041");

    let request = v1::EraseRequest {
        statement: raised.0.0.to_vec(),
        ground: v1::EraseGround::Error.into(),
        idempotency_key: String::new(),
    };
    acme.governance()
        .await
        .erase(request)
        .await
        .expect("its issuer may, after min_keep");
    eventually("the digest is gone", async || {
        match holders(&bolt.path("data"), &digest)[..] {
            [] => Ok(()),
            ref held => Err(format!("{held:?}")),
        }
    })
    .await;
}

#[tokio::test]
async fn a_cache_size_out_of_range_is_refused() {
    let consortium = Consortium::found(&["acme"]).configure("cache_mib = 0\n");
    let ended = consortium.nodes[0].refused().await;
    assert!(
        ended
            .stderr
            .contains("cache_mib: expected 16 to 1048576, got 0"),
        "{ended:?}"
    );
}
