//! Where a person applied is revealed only by an audited export.

use interlock_record::hex;
use interlock_wire::v1::{self, Severity};

use crate::eventually;
use crate::loans::applications::{check, policy};
use crate::support::calls::{flag, subject, tag};
use crate::support::commands::{audit_log, cli};
use crate::support::consortium::Consortium;
use crate::support::hostile::reason;
use crate::support::process::reserve_address;
use crate::support::tokens::create;

#[tokio::test]
async fn the_journal_does_not_name_who_resolves_or_withdraws_an_application() {
    let consortium = Consortium::found_with(&["acme", "bolt"], &policy());
    let consortium = consortium.configure("seen_every = \"1s\"\n").run(2).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        unreachable!("two members")
    };
    let first = hex(&check(acme, "A-1").await.activity);
    let second = hex(&check(acme, "A-2").await.activity);
    let (flagged, _) = acme.raise(flag(tag(2), Severity::High)).await;
    for (node, line) in [
        (bolt, format!("activity dispute --tag {}", tag(1))),
        (acme, format!("dispute resolve {first} --outcome UPHELD")),
        (acme, format!("flag withdraw {second} --cause ERROR")),
        (acme, format!("flag withdraw {flagged} --cause ERROR")),
        (acme, format!("flag erase {flagged} --ground RETENTION")),
    ] {
        consortium.agreed().await;
        cli(node, "", &line).expect(&line);
    }
    let mut journal = eventually("the flag is erased", async || {
        let journal = bolt.journal_after("").await;
        let erased = journal
            .iter()
            .filter(|entry| entry.kind == "STATEMENT_ERASED")
            .count();
        if erased == 1 {
            Ok(journal)
        } else {
            Err(format!("{journal:?}"))
        }
    })
    .await;
    journal.retain(|entry| entry.kind != "SEEN_ACCEPTED" && entry.detail.contains("acme"));
    assert_eq!(
        journal.iter().map(|entry| &*entry.kind).collect::<Vec<_>>(),
        [
            "FLAG_ACCEPTED",
            "WITHDRAW_ACCEPTED",
            "ERASE_ACCEPTED",
            "STATEMENT_ERASED"
        ],
        "only the flag's entries name acme"
    );
    assert_eq!(audit_log(bolt).await[0].act, "DISPUTE");
    assert_eq!(audit_log(acme).await[0].act, "RESOLVE");
}

#[tokio::test]
async fn an_export_that_names_lenders_is_restricted_and_logged() {
    let mut consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &mut consortium.nodes[0];
    check(acme, "A-1").await;
    acme.raise(flag(tag(2), Severity::High)).await;
    acme.terminate().await;
    let settings = "[lookups]\nlog = \"lookups\"\nrequire = [\"purpose\", \"consent\"]\n[api]\ntokens = \"tokens.toml\"";
    acme.edit("node.toml", "[api]", settings);
    acme.start();
    acme.answers().await;
    let review = create(acme, "desk", &["--role", "review"]);
    let disclose = create(acme, "legal", &["--role", "disclose"]);
    let bare = format!("proof export --tag {} --out - --names-lenders", tag(1));
    let full = format!("{bare} --purpose court --consent K-1");
    cli(acme, &review, &full).expect("unrestricted by default");

    acme.terminate().await;
    let tokens = std::fs::read_to_string(acme.path("tokens.toml")).expect("tokens were created");
    let tokens: toml::Table = tokens.parse().expect("TOML");
    assert!(
        !tokens.to_string().contains("DISCLOSE"),
        "0.6.0 nodes in the same cluster would refuse it"
    );
    acme.edit("node.toml", "[api]", "[api]\nrestrict_lender_names = true");
    acme.start();
    acme.answers().await;
    for (token, line, expected) in [
        (&review, &full, "role disclose"),
        (&disclose, &bare, "purpose"),
    ] {
        let refused = cli(acme, token, line).expect_err(expected);
        assert!(refused.contains(expected), "{refused}");
    }
    cli(acme, &disclose, &format!("{full} --by li --why subpoena")).expect("it has the role");
    cli(
        acme,
        &review,
        &format!("proof export --tag {} --out -", tag(2)),
    )
    .expect("only flags");

    let log = audit_log(acme).await;
    let exports = log.iter().filter(|entry| entry.act == "EXPORT");
    let named = "proof that names lenders";
    assert_eq!(
        exports
            .map(|entry| (&*entry.by, &*entry.detail))
            .collect::<Vec<_>>(),
        [("desk", named), ("legal: li", named), ("desk", "proof")]
    );
    let lookups = cli(acme, "", "audit lookup-log -o json").expect("the log is on");
    let counts =
        ["\"desk\"", "\"legal\"", "court", "K-1"].map(|text| lookups.matches(text).count());
    assert_eq!(counts, [2, 1, 2, 2], "{lookups}");
}

#[tokio::test]
async fn without_tokens_the_restriction_leaves_only_the_socket() {
    let (consortium, listen) = (
        Consortium::found_with(&["acme"], &policy()),
        reserve_address(),
    );
    let api = format!("[api]\nlisten = \"{listen}\"\nrestrict_lender_names = true");
    consortium.nodes[0].edit("node.toml", "[api]", &api);
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];
    check(acme, "A-1").await;
    cli(
        acme,
        "",
        &format!("proof export --tag {} --names-lenders", tag(1)),
    )
    .expect("the owner may");
    let request = v1::ExportDecisionRequest {
        subject: Some(subject(tag(1))),
        names_lenders: true,
        ..Default::default()
    };
    let client = v1::proof_client::ProofClient::connect(format!("http://{listen}")).await;
    let refused = client
        .expect("the node listens")
        .export_decision(request)
        .await;
    assert_eq!(reason(&refused.expect_err("anonymous")), "MISSING_ROLE");
}
