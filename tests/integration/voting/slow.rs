//! Votes that take days: late admissions, new peppers and overtaken drafts.

use interlock_rules::charter::Charter;
use serde_json::json;

use super::MEMBERS;
use super::company::{Company, short_hash};
use crate::support::consortium::Consortium;

const OUTAGE: &str = "calls will be refused until every lender has fetched it";

#[tokio::test]
async fn a_late_batch_of_admissions_needs_no_option_unless_it_changes_more() {
    let consortium = Consortium::start_governed(&MEMBERS, 1).await;
    let [acme, bolt, cato] = &Company::all::<3>(&consortium);
    acme.run("charter export --out chain.json");
    for member in ["dune", "echo"] {
        let address = crate::support::process::reserve_address();
        acme.run(&format!(
            "join chain.json --member {member} --address {address} --country CN --time-zone UTC"
        ));
    }
    let batch = "--join dune/dune.join echo/echo.join --quorum 3 --effective-from +0s";
    let hash = acme.propose(&format!("{batch} --out v2.toml"));
    acme.prints(
        &format!("charter review {hash} --out v2.json"),
        "--out acme.v2.sig\n",
    );
    acme.prints(
        &format!("charter review {hash} --plain --out plain.toml"),
        "--out ID.v2.sig\n",
    );

    // An edit invalidates the hint, and a wrong hint misleads nobody who has the chain.
    let text = acme
        .read("v2.toml")
        .replace("\nquorum = 3", "\nquorum = 3\nrelease_k = 1");
    acme.write("edited.toml", &text);
    acme.attempt(&acme.signing("edited.toml"))
        .fails_with("say --late");
    let (hint, rest) = text.split_once('\n').expect("the hint is the first line");
    let (hint, _) = hint.rsplit_once(' ').expect("it ends with a checksum");
    let checksum = Charter::parse("edited.toml", rest)
        .expect("it is valid")
        .id();
    acme.write("edited.toml", &format!("{hint} {checksum}\n{rest}"));
    acme.warns(
        "charter review edited.toml --out edited.json",
        "need --late",
    );
    acme.attempt(&acme.signing("edited.json"))
        .fails_with("say --late");
    acme.attempt("charter apply edited.toml")
        .fails_with("say --late");

    for signer in [bolt, cato] {
        signer.write("v2.toml", &acme.read("v2.toml"));
        signer.warns(&signer.signing("v2.toml"), "as its proposer says");
        acme.write("received.sig", &signer.read("v2.toml.sig"));
        acme.run("charter vote received.sig");
    }
    acme.adopt(&hash, &[acme]).await;
    acme.run("charter propose --out v3.toml");
    assert!(!acme.read("v3.toml").contains(hint));
}

#[tokio::test]
async fn every_step_warns_of_an_early_pepper_and_prints_a_command_that_avoids_it() {
    const REMEDY: &str = "charter propose --pepper pepper.2 --effective-from +14d --publish";
    let consortium = Consortium::start_governed(&["acme"], 1).await;
    let [acme] = &Company::all::<1>(&consortium);
    acme.run("key generate --pepper pepper.2");
    for command in [
        "charter propose --pepper pepper.2 --effective-from +47h --out v2.toml",
        "charter publish v2.toml",
        "charter review v2.toml --out v2.json",
        &acme.signing("v2.toml"),
        &acme.signing("v2.json"),
        "charter apply v2.toml",
        "charter vote v2.toml.sig",
    ] {
        let warnings = acme.attempt(command).stderr;
        assert!(
            warnings.contains(OUTAGE) && warnings.contains(REMEDY),
            "{command}: {warnings}"
        );
    }
    acme.warns("charter review v2.toml", "interlock charter withdraw ");
    acme.prints(
        "charter publish v2.toml",
        "in time for every lender to install the pepper",
    );
    acme.write(
        "old.toml",
        acme.read("v2.toml")
            .split_once('\n')
            .expect("it has a hint")
            .1,
    );
    acme.warns(&acme.signing("old.toml"), "if it is new in this version");

    let remedy = acme.attempt(REMEDY);
    assert!(!remedy.stderr.contains(OUTAGE), "{remedy:?}");
    acme.adopt(&short_hash(&remedy.success()), &[acme]).await;
    acme.warns(
        "charter propose --supersede --effective-from +1h --out v3.toml",
        OUTAGE,
    );
    acme.warns(&acme.signing("v3.toml"), OUTAGE);
    acme.warns("charter apply v3.toml --signature v3.toml.sig", OUTAGE);
    for command in [
        "charter propose --retire acme/1 --out v4.toml",
        &acme.signing("v4.toml"),
    ] {
        let unrelated = acme.attempt(command);
        assert!(
            unrelated.code == Some(0) && !unrelated.stderr.contains(OUTAGE),
            "{unrelated:?}"
        );
        assert!(
            !unrelated.stderr.contains("trustee"),
            "acme is still active: {unrelated:?}"
        );
    }
}

#[tokio::test]
async fn a_proposer_sees_its_overtaken_draft_until_it_replaces_or_withdraws_it() {
    let mut consortium = Consortium::start_governed(&["acme"], 1).await;
    let [acme] = &Company::all::<1>(&consortium);
    let first = acme.propose("--limit disputes_a_day=7");
    acme.adopt(&acme.propose("--limit disputes_a_day=8"), &[acme])
        .await;
    consortium.nodes[0].terminate().await;
    let _running = consortium.run(1).await;
    let notice = format!("your draft {first} of version 2 was overtaken");
    acme.prints("charter review", &notice);
    acme.prints("node status", &format!("({first}) was overtaken"));
    acme.attempt(&format!("charter apply {first}"))
        .fails_with(&notice);

    let second = acme.propose("--limit disputes_a_day=7");
    acme.adopt(&acme.propose("--limit disputes_a_day=9"), &[acme])
        .await;
    acme.run(&format!("charter withdraw {second}"));
    acme.until("charter review", |it| it["overtaken_drafts"] == json!([]))
        .await;
}
