//! Where a person applied is revealed only by an audited export.

use interlock_record::hex;
use interlock_wire::v1::Severity;

use crate::borrowers::policy;
use crate::counter::fixture::{StoredActivity, applied};
use crate::eventually;
use crate::support::calls::{flag, subject, tag};
use crate::support::commands::{audit_log, cli};
use crate::support::consortium::Consortium;
use crate::support::tokens::create;

/// An application of subject 1, as 0.6.0 wrote it into the feeds.
fn application(case: &str) -> StoredActivity {
    StoredActivity {
        subject: subject(tag(1)),
        ..applied("11010519491231002X", case)
    }
}

#[tokio::test]
async fn the_journal_does_not_name_who_resolves_or_withdraws_an_application() {
    let consortium = Consortium::found_with(&["acme", "bolt"], &policy());
    let mut consortium = consortium.configure("seen_every = \"1s\"\n").run(2).await;
    let applications = ["A-1", "A-2"].map(application);
    let stored = consortium.nodes[0].store_activity(&applications).await;
    consortium.connected(2).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        unreachable!("two members")
    };
    let first = hex(&stored[0]);
    let second = hex(&stored[1]);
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
    assert!(audit_log(acme).await.iter().any(|it| it.act == "RESOLVE"));
}

#[tokio::test]
async fn an_export_that_names_lenders_is_restricted_and_logged() {
    let mut consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &mut consortium.nodes[0];
    acme.store_activity(&[application("A-1")]).await;
    acme.raise(flag(tag(2), Severity::High)).await;
    let review = create(acme, "desk", &["--role", "review"]);
    let disclose = create(acme, "legal", &["--role", "disclose"]);
    let bare = format!("proof export --tag {} --out - --names-lenders", tag(1));
    let full = format!("{bare} --purpose court --consent K-7");
    let tokens = std::fs::read_to_string(acme.path("tokens.toml")).expect("tokens were created");
    let tokens: toml::Table = tokens.parse().expect("TOML");
    assert!(
        !tokens.to_string().contains("DISCLOSE"),
        "0.6.0 nodes in the same cluster would refuse it"
    );
    for (token, line, expected) in [
        (&review, &full, "role disclose"),
        (&disclose, &bare, "purpose"),
    ] {
        let refused = cli(acme, token, line).expect_err(expected);
        assert!(refused.contains(expected), "{refused}");
    }
    cli(acme, "", &format!("{full} --by wu --why audit")).expect("the owner needs no role");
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
        [("wu", named), ("legal: li", named), ("desk", "proof")]
    );
    let lookups = cli(acme, "", "audit lookup-log -o json").expect("the log is on");
    let counts =
        ["\"desk\"", "\"legal\"", "court", "K-7"].map(|text| lookups.matches(text).count());
    assert_eq!(counts, [1, 1, 2, 2], "{lookups}");
}
