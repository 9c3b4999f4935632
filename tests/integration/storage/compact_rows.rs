//! Compact and batched rows on disk, beside plain ones, and the store's settings.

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
async fn a_case_number_and_its_packed_digest_survive_a_restore_and_not_an_erasure() {
    let mut consortium = Consortium::found(&["acme", "bolt"])
        .rewrite_charter(|text| {
            text.replace("max_clock_skew = ", "min_keep = \"1ms\"\nmax_clock_skew = ")
        })
        .configure("seen_every = \"100ms\"\ncache_mib = 16\n")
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
    run(&["store", "backup", "--node", &acme.api(), "--out", &backup]);
    acme.terminate().await;
    std::fs::remove_dir_all(&data).expect("the test made it");
    run(&[
        "store",
        "restore",
        "--backup",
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

/// The nodes of a cluster have the same rows, and each writes them in its own forms while it leads.
mod ci {
    use super::*;
    use crate::released::releases::NEWEST_RELEASE;
    use crate::support::commands::json;
    use crate::support::consortium::POLICY;

    const LOAN: &str = "loan report L-9 --id-number 11010519491231002X --status CURRENT";
    /// The subjects of each batch.
    const BATCH: u8 = 4;

    /// Raises flags with case numbers on the subjects of a turn, in one batch, and reports a loan on four days.
    async fn write(node: &Node, turn: u8) -> Vec<Vec<u8>> {
        for day in 0..4 {
            json(node, &format!("{LOAN} --as-of {}d", 20 - 4 * turn - day));
        }
        let flags = (turn * BATCH..(turn + 1) * BATCH).map(|number| v1::FlagDraft {
            case_ref: format!("L-{number}"),
            ..flag(tag(number), Severity::High)
        });
        let request = v1::RaiseFlagsRequest {
            flags: flags.collect(),
            ..Default::default()
        };
        let raised = node.platform().await.raise_flags(request).await;
        raised.expect("they are signed").into_inner().statements
    }

    /// Checks the timers, the journal, the case numbers and the loan of all turns up to `turn`.
    async fn read(node: &Node, turn: u8) {
        for number in 0..(turn + 1) * BATCH {
            node.told(tag(number), DecisionChange::Effective, Measure::Review)
                .await;
            let explained = json(node, &format!("explain --tag {}", tag(number)));
            assert_eq!(explained["flags"][0]["case_ref"], format!("L-{number}"));
        }
        let loan = json(node, "loan show L-9");
        let states = loan["loans"][0]["history"].as_array().map(Vec::len);
        assert_eq!(states, Some(4 * usize::from(turn + 1)), "{loan}");
    }

    /// Erases a flag, and waits until the digest of its case is in no file, in either form.
    async fn erase(node: &Node, witness: &Node, number: u8, statement: &[u8]) {
        let explained = json(witness, &format!("explain --tag {}", tag(number)));
        let signed = explained["flags"][0]["case_ref"].as_str().expect("a case");
        let digits = signed.strip_prefix("sha256:").expect("others get a digest");
        let forms = [digits.into(), unhex(digits).expect("it is hexadecimal")];
        let held = || -> Vec<_> {
            let data = node.path("data");
            // In parts, because compression may interrupt the digits.
            let parts = forms.iter().flat_map(|form| form.chunks(16));
            parts.flat_map(|part| holders(&data, part)).collect()
        };
        assert!(!held().is_empty(), "else this test sees nothing");

        let request = v1::EraseRequest {
            statement: statement.to_vec(),
            ground: v1::EraseGround::Error.into(),
            idempotency_key: String::new(),
        };
        let erased = node.governance().await.erase(request).await;
        erased.expect("its issuer may, after min_keep");
        eventually("the digest is gone", async || {
            let held = held();
            held.is_empty().then_some(()).ok_or(format!("{held:?}"))
        })
        .await;
    }

    /// The two programs take turns on one store. Each is stopped while the timers of its batch are pending.
    async fn take_turns(settings: &str) {
        let Some(released) = NEWEST_RELEASE.program() else {
            return;
        };
        let policy = POLICY.replace("version = 1", "version = 2");
        let mut consortium = Consortium::found_with(&["acme", "bolt"], &policy)
            .rewrite_charter(|text| {
                text.replace("max_clock_skew = ", "min_keep = \"1ms\"\nmax_clock_skew = ")
            })
            .configure(&format!("seen_every = \"100ms\"\n{settings}"));
        let [acme, bolt] = &mut consortium.nodes[..] else {
            unreachable!("two members")
        };
        bolt.start();
        acme.start_program(&released);
        acme.answers().await;
        acme.signs().await;

        let mut raised = Vec::new();
        for turn in 0..3 {
            raised.extend(write(acme, turn).await);
            acme.terminate().await;
            if turn == 1 {
                acme.start_program(&released);
            } else {
                acme.start();
            }
            acme.answers().await;
            acme.signs().await;
            read(acme, turn).await;
        }

        for number in [0, BATCH] {
            erase(acme, bolt, number, &raised[usize::from(number)]).await;
        }
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs a released program: runs in `scripts/test ci`"]
    async fn the_last_release_with_plain_rows_shares_a_store() {
        take_turns("").await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs a released program: runs in `scripts/test ci`"]
    async fn the_last_release_with_compact_rows_shares_a_store() {
        take_turns("compact_rows = true\n").await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs a released program: runs in `scripts/test ci`"]
    async fn the_last_release_with_batched_rows_and_packed_loans_shares_a_store() {
        take_turns("batched_rows = true\nloans.renew_every = \"14d\"\n").await;
    }
}
