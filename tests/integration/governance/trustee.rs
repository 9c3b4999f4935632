//! A member that is gone: what it said stays, and a trustee takes it back for it.

use interlock_record::StatementId;
use interlock_wire::v1::preview_action_request::Action;
use interlock_wire::v1::{self, Measure, Severity};
use serde_json::{Value, json};

use crate::counter::fixture::granted;
use crate::eventually;
use crate::importing::{day, person};
use crate::support::approvals::{by, owner};
use crate::support::calls::{flag, raising, tag};
use crate::support::commands::CONSENT;
use crate::support::console_session::ConsoleSession;
use crate::support::consortium::{Consortium, run};
use crate::support::decisions::{all_decide, decides};
use crate::support::governed::{SEEN_SOON, alike, all_at, word};
use crate::support::node::Node;
use crate::support::process::reserve_address;
use crate::support::tokens::create;

const POLICY: &str = include_str!("../../../clients/test-policy.toml");
const OVERDUE: &str = "OVERDUE --days-overdue 65 --applied-measure LOCK --notice-ref N-1";
const SIGNERS: [&str; 2] = ["acme", "bolt"];

#[tokio::test]
async fn a_trustee_takes_back_what_a_member_that_is_gone_has_said() {
    let mut consortium = Consortium::start_governed(&["acme", "bolt", "cato", "dune"], 4).await;
    let (one, _) = consortium.nodes[3]
        .raise(flag(tag(1), Severity::High))
        .await;
    consortium.nodes[3]
        .raise(flag(tag(2), Severity::High))
        .await;
    for number in [1, 2] {
        consortium.nodes[0]
            .raise(flag(tag(number), Severity::High))
            .await;
    }
    consortium.agreed().await;
    consortium.nodes[3].terminate().await;
    let (mut desk, key) = consortium.enrol("dune");
    let [acme, bolt, cato, _] = &consortium.nodes[..] else {
        unreachable!("four")
    };
    let others = [acme, bolt, cato];
    for number in [1, 2] {
        all_decide(others, number, Measure::Lock).await;
    }
    let trustee = format!("dune/2=bolt:{key}");
    let address = format!("dune={}", desk.address);
    let words = [
        "--remove",
        "dune",
        "--trustee",
        &trustee,
        "--address",
        &address,
    ];
    consortium.amend(acme, &words, &["acme", "bolt", "cato"]);
    all_at(&others, 2).await;

    // Bolt's second node, which speaks in dune's second feed.
    std::fs::copy(consortium.export(bolt), desk.path("charter.toml")).expect("both are ours");
    desk.configure("dune", &format!("feed = 2\n{SEEN_SOON}"));
    desk.start();
    desk.answers().await;
    decides(&desk, 1, Measure::Lock).await;
    let refused = desk
        .platform()
        .await
        .raise_flags(raising(flag(tag(3), Severity::High)))
        .await;
    let refused = refused.expect_err("a trustee raises nothing");
    assert!(refused.message().contains("trustee"), "{refused:?}");
    // It finds what there is to take back.
    let listed = desk
        .platform()
        .await
        .list_flags(v1::ListFlagsRequest::default())
        .await;
    assert_eq!(listed.expect("it answers").into_inner().flags.len(), 2);
    withdraw(&desk, one).await;
    all_decide(others, 1, Measure::Review).await;
    all_decide(others, 2, Measure::Lock).await;
    let recall = v1::RecallRequest {
        reason: v1::Reason::Overdue.into(),
        cause: v1::WithdrawCause::Other.into(),
        ..Default::default()
    };
    desk.platform()
        .await
        .recall(recall)
        .await
        .expect("it recalls for the member");
    all_decide(others, 2, Measure::Review).await;
}

async fn withdraw(desk: &Node, flag: StatementId) {
    // The trustee's node knows the flag as soon as it has dune's first feed.
    eventually("the trustee may withdraw", async || {
        let request = v1::WithdrawRequest {
            statement: flag.0.to_vec(),
            cause: v1::WithdrawCause::Other.into(),
            idempotency_key: "once".to_owned(),
            ..Default::default()
        };
        let withdrawn = desk.platform().await.withdraw(request).await;
        withdrawn
            .map(|_| ())
            .map_err(|status| format!("{status:?}"))
    })
    .await;
}

/// A consortium in which acme and cato have locked the first three people. cato's feed also has its loans to
/// them, as 0.6.0 shared them.
async fn with_locked_borrowers() -> Consortium {
    let consortium =
        Consortium::found_governed_with(&["acme", "bolt", "cato"], POLICY, |_| String::new());
    let mut consortium = consortium.run(3).await;
    let loans = [1, 2, 3].map(|who| granted(&person(who), &format!("L-{who}")));
    consortium.nodes[2].store_activity(&loans).await;
    consortium.nodes[2].signs().await;
    for who in 1..=3 {
        report(&consortium.nodes[0], who, 9, OVERDUE);
        report(&consortium.nodes[2], who, 9, OVERDUE);
    }
    consortium.agreed().await;
    consortium
}

/// Reports the person's loan as of some days ago.
fn report(node: &Node, who: usize, ago: i64, status: &str) -> Value {
    let (id, as_of) = (person(who), day(ago));
    node.ask(&format!(
        "loan report L-{who} --id-number {id} --as-of {as_of} --status {status}"
    ))
    .json
}

/// The cause of each withdrawal in the outcome of a report.
fn causes(outcome: &Value) -> Vec<&str> {
    let statements = outcome["statements"].as_array().expect("a list");
    statements
        .iter()
        .map(|it| it["cause"].as_str().expect("a withdrawal"))
        .collect()
}

async fn announces(node: &Node, who: usize, measure: &str) {
    eventually(
        &format!("{} announces {measure} for person {who}", node.name),
        async || {
            let found = node
                .ask(&format!("lookup --id-number {} {CONSENT}", person(who)))
                .json;
            let is_expected = found["decisions"][0]["consortium"]["announced"] == measure;
            is_expected.then_some(()).ok_or_else(|| found.to_string())
        },
    )
    .await;
}

/// Removes cato, and configures its trustee's node.
async fn appoint_trustee(consortium: &Consortium) -> Node {
    let (desk, key) = consortium.enrol("cato");
    let (trustee, address) = (
        format!("cato/2=bolt:{key}"),
        format!("cato={}", desk.address),
    );
    let removal = [
        "--remove",
        "cato",
        "--trustee",
        &trustee,
        "--address",
        &address,
    ];
    consortium.amend(&consortium.nodes[0], &removal, &SIGNERS);
    install_trustee(consortium, &desk).await;
    desk
}

async fn install_trustee(consortium: &Consortium, desk: &Node) {
    all_at(&[&consortium.nodes[0], &consortium.nodes[1]], 2).await;
    std::fs::copy(
        consortium.export(&consortium.nodes[0]),
        desk.path("charter.toml"),
    )
    .expect("the file is writable");
    desk.configure("cato", "feed = 2\n");
}

#[tokio::test]
async fn a_trustees_repayments_become_withdrawals() {
    let mut consortium = with_locked_borrowers().await;
    let second_loan = format!(
        "loan report M-2 --id-number {} --as-of 9d --status {OVERDUE}",
        person(2)
    );
    consortium.nodes[2].ask(&second_loan).success();
    consortium.agreed().await;
    consortium.nodes[2].terminate().await;
    alike(&[&consortium.nodes[0], &consortium.nodes[1]]).await;
    let mut desk = appoint_trustee(&consortium).await;
    for node in &mut consortium.nodes[..2] {
        node.terminate().await;
    }
    desk.start();
    desk.answers().await;
    let early = format!(
        "loan report L-1 --id-number {} --as-of 1d --status SETTLED",
        person(1)
    );
    desk.ask(&early).fails_with("once it has received cato/1");
    let consortium = consortium.run(2).await;
    let acme = &consortium.nodes[0];
    desk.signs().await;
    alike(&[acme, &desk]).await;

    assert_eq!(
        report(&desk, 1, 3, OVERDUE)["why_diagnostic"]["code"],
        "LOAN_NOT_REPAYMENT"
    );
    for status in ["SETTLED --dry-run", "SETTLED"] {
        let outcome = report(&desk, 1, 2, status);
        assert_eq!(
            json!([
                outcome["result"],
                outcome["before"],
                outcome["after"],
                causes(&outcome)
            ]),
            json!(["APPLIED", "LOCK", "REVIEW", ["REPAID", "REPAID"]]),
            "{outcome}"
        );
    }
    let repeat = report(&desk, 1, 2, "SETTLED");
    assert_eq!(
        json!([repeat["result"], repeat["why_diagnostic"]]),
        json!(["UNCHANGED", null])
    );
    for loan in ["L-22", "L-3"] {
        let words = format!(
            "loan report {loan} --id-number {} --as-of {} --status SETTLED",
            person(2),
            day(1)
        );
        let outcome = desk.ask(&words).json;
        assert_eq!(
            outcome["why_diagnostic"]["code"], "LOAN_REPAYMENT_UNMATCHED",
            "{outcome}"
        );
    }
    // L-3 is the third person's, whose arrears were true and must stay in their history.
    let corrected = report(&desk, 3, 1, "SETTLED --correction");
    assert_eq!(causes(&corrected), ["REPAID", "REPAID"], "{corrected}");

    let cure = |options: &str| desk.ask(&format!("flag cure --id-number {} {options}", person(2)));
    cure("--kind IDENTITY_VERIFIED").fails_with("a trustee only withdraws");
    cure("--kind REPAID --case-ref L-9").fails_with("covers no live flag");
    for is_retry in [false, true] {
        let cured = cure("--kind REPAID --all-cases --idempotency-key both-loans").success();
        let outcome = &cured["outcomes"][0];
        assert_eq!(
            json!([cured["repeated_request"], outcome["after"], outcome["why"]]),
            json!([is_retry, "REVIEW", null])
        );
    }

    for who in 1..=3 {
        announces(acme, who, "REVIEW").await;
    }
}

/// Removes cato, and starts its trustee's node with `settings` in place of the line `[api]`.
async fn with_trustee(settings: &str) -> (Consortium, Node) {
    let mut consortium = with_locked_borrowers().await;
    consortium.nodes[2].terminate().await;
    alike(&[&consortium.nodes[0], &consortium.nodes[1]]).await;
    let mut desk = appoint_trustee(&consortium).await;
    desk.edit("node.toml", "[api]", settings);
    desk.start();
    desk.answers().await;
    desk.signs().await;
    alike(&[&consortium.nodes[0], &desk]).await;
    (consortium, desk)
}

#[tokio::test]
async fn a_trustees_list_may_be_incomplete_and_has_no_undo() {
    let (consortium, desk) = with_trustee("[api]").await;
    let list = desk.path("repaid.csv");
    let rows = format!(
        "loan,id_number,status\nL-3,{},CURRENT\nL-22,{},CURRENT\n",
        person(3),
        person(2)
    );
    std::fs::write(&list, rows).expect("the file is writable");
    let output = desk.online(&["loan", "import", word(&list), "--as-of", &day(2)]);
    let printed = format!("{output:?}");
    assert!(
        printed.contains("has none with this loan number"),
        "{printed}"
    );
    assert!(!printed.contains("after a restore"), "{printed}");
    let imported = output.success();
    assert_eq!(
        json!([imported["repayments"], imported["measures"]["fall"]]),
        json!([1, 1])
    );
    announces(&consortium.nodes[0], 3, "REVIEW").await;

    let listed = owner(&desk).call(&v1::ListImportsRequest::default()).await;
    assert!(!listed.expect("the node answers").imports[0].can_undo);
    for options in ["--dry-run", "--why mistake --yes"] {
        desk.ask(&format!("imports undo {} {options}", imported["import"]))
            .fails_with("cannot be undone");
    }
}

#[tokio::test]
async fn a_trustees_staff_preview_repayments_and_need_a_second_person() {
    let listen = reserve_address();
    let settings = format!("[api]\nlisten = '{listen}'");
    let (consortium, desk) = with_trustee(&settings).await;
    let [li, wang] = ["li", "wang"].map(|name| {
        create(
            &desk,
            name,
            &["--role", "lookup,flag,review", "--person", name],
        )
    });
    let [requester, approver] =
        [&li, &wang].map(|token| owner(&desk).with_token(token).expect("a valid token"));

    let cure = v1::RaiseCureRequest {
        borrower: Some(by(v1::IdType::IdNumber, &person(2))),
        kind: v1::CureKind::Repaid.into(),
        ..Default::default()
    };
    let request = v1::PreviewActionRequest {
        action: Some(Action::RaiseCure(cure.clone())),
        ..Default::default()
    };
    let preview = requester.call(&request).await.expect("a preview");
    assert!(preview.needs_approval);
    let announced = [preview.before, preview.after].map(|it| Some(it?.consortium?.announced()));
    assert_eq!(announced, [Some(Measure::Lock), Some(Measure::Review)]);
    assert!(
        requester
            .call(&cure)
            .await
            .expect_err("it waits")
            .pending_approval()
            .is_some()
    );
    settle_first_loan(&ConsoleSession::start(&consortium, &format!("http://{listen}"), &li).await);

    let pending = desk.ask("review approvals").success();
    for (index, who) in [2, 1].into_iter().enumerate() {
        announces(&desk, who, "LOCK").await;
        let approval = v1::ApproveRequest {
            id: pending["approvals"][index]["id"]
                .as_u64()
                .expect("a pending request"),
            by: "desk".to_owned(),
            why: "checked".to_owned(),
            ..Default::default()
        };
        approver
            .call(&approval)
            .await
            .expect("a second person may approve");
        announces(&consortium.nodes[0], who, "REVIEW").await;
    }
}

/// Makes two mistakes in the console's form, and then submits the repayment of L-1.
fn settle_first_loan(console: &ConsoleSession) {
    let found = console.post(
        "/borrower",
        &format!("q={}&purpose=ENQUIRY&consent=K-1", person(1)),
    );
    let (path, date) = (format!("{}/loan", found.headers["location"]), day(2));
    let submit = |form: &str| console.post(&path, &format!("as_of={date}&{form}"));
    for (form, warning) in [
        ("loan=L-1&status=SOLD", "A trustee reports only repayments"),
        ("loan=L-11&status=SETTLED", "has none with this loan number"),
    ] {
        let page = submit(form).body;
        assert!(page.contains(warning), "{page}");
    }
    let page = submit("loan=L-1&status=SETTLED").body;
    assert!(
        page.contains("is withdrawn.") && !page.contains("not reported this loan"),
        "{page}"
    );
    let (_, rest) = page
        .split_once("name=\"previewed\" value=\"")
        .expect("a preview");
    let (previewed, _) = rest.split_once('"').expect("a quoted value");
    let sent = submit(&format!(
        "loan=L-1&status=SETTLED&previewed={previewed}&send=1&why=repaid"
    ));
    assert_eq!(sent.status, 303, "{sent:?}");
}

#[tokio::test]
async fn repayments_that_a_removal_voids_are_shown_and_can_be_restored() {
    let mut consortium = with_locked_borrowers().await;
    let (mut desk, key) = consortium.enrol("cato");
    let (trustee, address) = (
        format!("cato/2=bolt:{key}"),
        format!("cato={}", desk.address),
    );
    let removal = [
        "--remove",
        "cato",
        "--trustee",
        &trustee,
        "--address",
        &address,
    ];
    let (draft, _) = consortium.propose(&consortium.nodes[0], &removal);
    // The second borrower falls behind again, so that their flag must stay.
    for (who, ago, status) in [(1, 5, "SETTLED"), (2, 5, "CURRENT"), (2, 2, OVERDUE)] {
        assert_eq!(
            report(&consortium.nodes[2], who, ago, status)["result"],
            "APPLIED"
        );
    }
    consortium.agreed().await;
    // The third borrower's repayment reaches no other node.
    for node in &mut consortium.nodes[..2] {
        node.terminate().await;
    }
    assert_eq!(
        report(&consortium.nodes[2], 3, 2, "CURRENT")["result"],
        "APPLIED"
    );
    consortium.nodes[2].terminate().await;
    let mut consortium = consortium.run(2).await;

    let acme = &consortium.nodes[0];
    let review = run(&["charter", "review", word(&draft), "--node", &acme.api()]);
    assert!(
        review.contains("of cato/1, with the repayment of 1 flag and 1 running loan"),
        "{review}"
    );
    let refused = consortium.apply(acme, &draft, &SIGNERS);
    let effect = json!({
        "feed": "cato/1",
        "repaid_flags": 1,
        "repaid_loans": 1,
        "rises": [{ "from": "REVIEW", "to": "LOCK", "people": 1 }],
        "partial": false,
    });
    assert_eq!(refused.json["voided"]["effects"][0], effect, "{refused:?}");
    assert!(
        refused
            .stderr
            .contains("cannot sign, so it needs a trustee"),
        "{refused:?}"
    );
    refused.fails_with("the repayment of 1 flag and 1 running loan is lost");
    let [one, two] = SIGNERS.map(|member| consortium.sign(&draft, member));
    let apply = ["charter", "apply", word(&draft), "--void-records", "--late"];
    acme.online(
        &[
            &apply[..],
            &["--signature", word(&one), "--signature", word(&two)],
        ]
        .concat(),
    )
    .success();
    announces(acme, 1, "LOCK").await;

    install_trustee(&consortium, &desk).await;
    desk.start();
    desk.answers().await;
    desk.signs().await;
    announces(&desk, 3, "LOCK").await;
    consortium.nodes[2].start();
    let [acme, _, cato] = &consortium.nodes[..] else {
        unreachable!("three nodes")
    };
    cato.answers().await;
    all_at(&[cato], 2).await;
    let repaid = |node: &Node| {
        run(&[
            "charter",
            "voided",
            "--repaid",
            "cato/1",
            "--node",
            &node.api(),
        ])
    };
    let all = repaid(cato);
    assert_eq!((repaid(acme).lines().count(), all.lines().count()), (2, 3));
    for id in all.lines() {
        desk.online(&["flag", "withdraw", "--cause", "REPAID", id])
            .success();
    }
    for (who, measure) in [(1, "REVIEW"), (2, "LOCK"), (3, "REVIEW")] {
        announces(acme, who, measure).await;
    }
    eventually("no repayment is left void", async || {
        let left = repaid(acme);
        if left.trim().is_empty() {
            Ok(())
        } else {
            Err(left)
        }
    })
    .await;
}
