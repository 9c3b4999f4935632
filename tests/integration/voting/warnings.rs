//! Versions that are late, meet a fork, or are applied while members are unavailable or still writing.

use interlock_wire::v1::Severity;

use super::MEMBERS;
use super::company::{Company, short_hash};
use crate::program::terminal::{terminal, typing};
use crate::support::calls::{flag, tag};
use crate::support::consortium::Consortium;
use crate::support::governed::all_at;
use crate::support::metrics::metric;
use crate::support::process::reserve_address;

#[tokio::test]
async fn a_published_draft_whose_time_has_passed_needs_the_late_option() {
    let consortium = Consortium::start_governed(&["acme"], 1).await;
    let [acme] = &Company::all::<1>(&consortium);
    assert_eq!(
        acme.attempt("charter propose").code,
        Some(2),
        "it needs --out or --publish"
    );
    acme.warns(
        "charter propose --effective-from +0s --out v2.toml --publish",
        "need --late",
    );
    let hash = short_hash(&acme.warns("charter publish v2.toml", "need --late"));
    acme.prints(
        "charter publish v2.toml --node unix:interlock.sock",
        &format!("apply {hash} --late --node"),
    );
    acme.warns(
        &format!("charter review {hash} --out v2.json"),
        "need --late",
    );
    acme.attempt(&acme.signing("v2.json"))
        .fails_with("say --late");
    acme.prints(
        &format!("charter review {hash} --out v2.json"),
        "--out acme.v2.sig --late",
    );
    acme.prints(
        "charter propose --effective-from +0s --out other.toml",
        "--out ID.v2.sig --late",
    );
    acme.prints("charter review other.toml", "--out ID.sig --late");
    acme.prints(
        &format!("{} --late", acme.signing("v2.json")),
        "OTHER.sig --late",
    );
    acme.prints("charter vote v2.json.sig", &format!("apply {hash} --late"));
    acme.attempt(&format!("charter apply {hash}"))
        .fails_with("say --late");
    acme.run(&format!("charter apply {hash} --late"));
}

#[tokio::test]
async fn signers_see_the_pending_changes_that_a_draft_brings_forward() {
    let consortium = Consortium::start_governed(&["acme"], 1).await;
    let [acme] = &Company::all::<1>(&consortium);
    acme.adopt(
        &acme.propose("--limit retention=400d --effective-from +100d"),
        &[acme],
    )
    .await;
    let same_date = acme.attempt("charter propose --supersede --out v3.toml");
    assert!(
        same_date.code == Some(0) && !same_date.stderr.contains("brought forward"),
        "{same_date:?}"
    );
    let hash = acme.propose("--supersede --effective-from +1h");
    acme.review(&hash).await;
    acme.warns(
        &acme.signing(&format!("{hash}.json")),
        "brought forward: + limits.retention: 400d",
    );
}

#[tokio::test]
async fn a_fork_is_resolved_by_a_vote_that_names_what_it_undoes() {
    let members = &MEMBERS[..2];
    let consortium = Consortium::found_governed(members, |_| String::new()).with_rules(2);
    let consortium = consortium.run(2).await;
    let [acme, bolt] = &Company::all::<2>(&consortium);
    let nodes = [&consortium.nodes[0], &consortium.nodes[1]];
    let (rival, _) = consortium.propose(nodes[0], &[]);
    consortium.amend(nodes[0], &["--rules", "3"], members);
    all_at(&nodes, 2).await;
    consortium.offer(nodes[0], &rival, members).await;
    all_at(&nodes, 1).await;

    acme.warns("charter propose --out plain.toml", "the charter has forked");
    acme.attempt("charter publish plain.toml")
        .fails_with("--resolves");
    acme.warns(
        "charter propose --resolves --out lower.toml",
        "~ rules: 3 -> 2",
    );
    acme.warns(
        "charter review lower.toml --out lower.json",
        "~ rules: 3 -> 2",
    );
    acme.warns(&acme.signing("lower.json"), "~ rules: 3 -> 2");
    acme.adopt(&acme.propose("--resolves --rules 3"), &[acme, bolt])
        .await;
    all_at(&nodes, 2).await;
}

#[tokio::test]
async fn a_node_that_is_cut_off_says_so() {
    const WARNING: &str = "has waited for other members since its start";
    let mut consortium = Consortium::found_governed(&MEMBERS[..2], |_| String::new());
    let [acme] = &Company::all::<1>(&consortium);
    let apply_next = |consortium: &Consortium| {
        let (draft, _) = consortium.propose(&consortium.nodes[0], &[]);
        let applied = consortium.apply(&consortium.nodes[0], &draft, &MEMBERS[..2]);
        assert_eq!(applied.code, Some(0), "{applied:?}");
        applied.stderr
    };
    consortium.nodes[0].start();
    consortium.nodes[0].answers().await;
    acme.prints("charter review", "until these members are reachable: bolt");
    acme.attempt("charter review abcd")
        .fails_with("This node cannot reach bolt");
    assert!(apply_next(&consortium).contains(WARNING));
    consortium.nodes[1].start();
    consortium.connected(2).await;
    assert!(!apply_next(&consortium).contains(WARNING));
    consortium.nodes[1].terminate().await;
    acme.until("charter review", |it| {
        it["unreachable_members"][0] == "bolt"
    })
    .await;
    assert!(apply_next(&consortium).contains("this node cannot reach bolt"));
}

#[tokio::test]
async fn a_vote_says_whose_drafts_it_cannot_check_and_waits_for_its_proposer() {
    let mut consortium = Consortium::start_governed(&MEMBERS[..2], 2).await;
    let [acme, bolt] = &Company::all::<2>(&consortium);
    let hash = acme.propose("--limit disputes_a_day=7");
    let vote = bolt.prepare_vote(&hash).await;
    consortium.nodes[0].terminate().await;
    bolt.until("charter review", |it| {
        it["unreachable_members"][0] == "acme"
    })
    .await;
    assert_eq!(
        bolt.warns(&vote, "cannot check for competing drafts from acme")["queued"],
        true
    );
    bolt.prints(&vote, "will deliver the vote later");
    consortium.nodes[0].start();
    consortium.connected(2).await;
    acme.adopt(&hash, &[acme]).await;
}

#[tokio::test]
async fn the_effect_of_voided_records_is_evaluated_once_at_a_terminal() {
    let consortium = Consortium::found_governed(&["acme"], |_| String::new());
    let metrics = reserve_address();
    let lines = format!("[metrics]\nlisten = \"{metrics}\"\n[api]");
    consortium.nodes[0].edit("node.toml", "[api]", &lines);
    let consortium = consortium.run(1).await;
    let ([acme], node) = (Company::all::<1>(&consortium), &consortium.nodes[0]);
    node.raise(flag(tag(1), Severity::High)).await;
    let key = consortium.enrol("acme").1;
    let hash = acme.propose(&format!("--retire acme/1=0 --add-feed acme/2={key}"));
    acme.vote(&hash).await;
    let applied = typing(
        terminal(&["charter", "apply", &hash, "--node", &node.api()]),
        "y\n",
    );
    assert!(
        applied.code == Some(0) && applied.stdout.contains("the measure rises"),
        "{applied:?}"
    );
    let calls = r#"interlock_api_calls_total{method="ListVoidedRecords",token="",code="OK"}"#;
    let calls = metric(&metrics, calls).await;
    assert_eq!(
        calls.as_deref(),
        Some("3"),
        "a list before and after the prompt, and one effect"
    );
}
