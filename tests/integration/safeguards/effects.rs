//! What a dry run shows and an approver approves is what happens, and an auditor can trace it.

use interlock_client::view::ErrorReason;
use interlock_import::loans::{LoanList, Options};
use interlock_import::{Error, Map, NodeContext, Source};
use interlock_node_transport::system::clock::now;
use interlock_wire::v1::{self, Measure};
use serde_json::{Value, json};

use super::imports::LIST;
use super::methods::customer;
use super::{ALONE, ANN, BOB, Office, PENDING, STRICT};
use crate::counter::fixture::granted;
use crate::importing::person;
use crate::program::terminal::{terminal, typing};
use crate::sso::issuer::Issuer;
use crate::support::approvals::{approval, by, owner, reason};
use crate::support::doctor::doctor;

/// One such flag freezes, and those of two lenders lock.
pub(super) const RAISE: &str =
    "flag raise --reason OVERDUE --confidence 100 --applied-measure LOCK --severity HIGH";

impl Office {
    /// Runs a command of Li's that has to wait, and returns the request's id.
    pub(super) fn request(&self, command: &str) -> u64 {
        let output = self.run("li", command);
        assert_eq!(output.code, PENDING, "{command}: {output:?}");
        self.done("wang", "review approvals")["approvals"][0]["id"]
            .as_u64()
            .expect("an id")
    }

    pub(super) fn shown(&self, id: u64) -> Value {
        self.done("wang", &format!("review approvals {id}"))["approvals"][0].take()
    }

    /// What Wang sees at a terminal while typing `input`.
    pub(super) fn at_terminal(&self, command: &str, input: &str) -> String {
        typing(self.terminal(command), input).stdout
    }

    pub(super) fn terminal(&self, command: &str) -> std::process::Command {
        let mut program = terminal(&command.split(' ').collect::<Vec<_>>());
        program
            .env("INTERLOCK_TOKEN", &self.tokens["wang"])
            .env("INTERLOCK_NODE", self.acme().api());
        program
    }

    async fn bolt_flags_ann(&self) {
        self.done(
            "",
            &format!("{RAISE} ANN --node {}", self.consortium.nodes[1].api()),
        );
        self.consortium.agreed().await;
    }

    /// The audit entries about a borrower, oldest first, as action, person and approver.
    pub(super) async fn trail(&self, id_number: &str) -> Vec<[String; 3]> {
        let borrower = Some(by(v1::IdType::IdNumber, id_number));
        let filter = Some(v1::AuditFilter {
            borrower,
            ..Default::default()
        });
        let request = v1::SearchAuditRequest {
            filter,
            ..Default::default()
        };
        let entries = owner(self.acme())
            .call(&request)
            .await
            .expect("it answers")
            .entries;
        entries
            .into_iter()
            .rev()
            .map(|it| [it.act, it.person, it.approved_by])
            .collect()
    }
}

pub(super) fn approve(id: u64) -> String {
    format!("review approve {id} --by desk --why checked")
}

pub(super) fn moves(from: &str, to: &str, subjects: u64) -> Value {
    json!([{"from": from, "to": to, "subjects": subjects}])
}

#[track_caller]
pub(super) fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part:?} is not in: {text}");
    }
}

#[tokio::test]
async fn an_approver_is_asked_again_when_a_request_has_become_more_severe() {
    let office = Office::open(STRICT).await;
    let id = office.request(&format!("{RAISE} ANN"));
    office.bolt_flags_ann().await;
    let shown = office.shown(id);
    assert_eq!(
        shown["requested_effect"]["measures"],
        moves("NONE", "FREEZE", 1)
    );
    assert_eq!(shown["effect"]["measures"], moves("FREEZE", "LOCK", 1));

    let refused = office.run("wang", &approve(id));
    assert_eq!(refused.code, Some(5), "{refused:?}");
    assert_has(
        &refused.stderr,
        &["add --effect FREEZE:LOCK=1 [ACTION_CONFLICT]"],
    );
    let declined = office.at_terminal(&approve(id), "n\n");
    assert_has(
        &declined,
        &["is now: FREEZE -> LOCK for 1 person", "nothing was done"],
    );
    assert_eq!(office.announced(ANN).await, Measure::Freeze);

    assert_has(
        &office.at_terminal(&approve(id), "y\n"),
        &["effect: FREEZE -> LOCK for 1 person"],
    );
    assert_eq!(office.announced(ANN).await, Measure::Lock);
}

#[tokio::test]
async fn an_approval_that_names_no_effect_covers_only_the_requested_one() {
    let office = Office::open(STRICT).await;
    let wang = office.client("wang");
    let unchanged = approval(office.request(&format!("{RAISE} BOB")));
    wang.call(&unchanged).await.expect("its effect is the same");

    let mut grown = approval(office.request(&format!("{RAISE} ANN")));
    office.bolt_flags_ann().await;
    assert_eq!(reason(wang.call(&grown).await), ErrorReason::ActionConflict);
    assert_eq!(office.announced(ANN).await, Measure::Freeze);

    let current = wang.find_approval(grown.id).await.expect("it answers");
    grown.approved_effect = current.expect("it is still pending").effect;
    wang.call(&grown).await.expect("its effect was reviewed");
    assert_eq!(office.announced(ANN).await, Measure::Lock);
}

#[tokio::test]
async fn a_request_about_several_people_has_an_effect_and_is_audited_for_each() {
    let office = Office::open(STRICT).await;
    let id = office.request(&format!("{RAISE} ANN BOB"));
    let approving = |count| format!("{} --effect NONE:FREEZE={count}", approve(id));
    assert_eq!(office.run("wang", &approving(1)).code, Some(5));
    assert_eq!(
        office.done("wang", &approving(2))["effect"]["measures"],
        moves("NONE", "FREEZE", 2)
    );
    for borrower in [ANN, BOB] {
        assert_eq!(
            office.trail(borrower).await,
            [
                ["APPROVAL_REQUESTED", "李娜", ""],
                ["FLAG_RAISED", "李娜", "Wang"],
                ["APPROVAL_GRANTED", "Wang", "Wang"]
            ]
        );
    }
    let link = format!("request {id}; approved by Wang");
    assert_has(
        &office.at_terminal("audit", ""),
        &[&link, "NONE -> FREEZE for 2 people"],
    );
    office.done("", "export audit --all-columns --out audit.csv");
    let csv = std::fs::read_to_string(office.acme().path("audit.csv")).expect("it was written");
    let titles = r#""customers","time_zone","request","approved_by","import""#;
    assert_has(&csv, &[titles, &format!(r#""{id}","Wang","""#)]);
}

#[tokio::test]
async fn the_withdrawal_of_a_renewed_flag_says_that_it_does_nothing() {
    let office = Office::open(STRICT).await;
    let raise = format!("{RAISE} ANN --case-ref A");
    let raised = office.done("backend", &raise);
    let flag = raised["statements"][0].as_str().expect("an id");
    let id = office.request(&format!("flag withdraw {flag} --cause OTHER"));
    office.done("backend", &raise);
    assert_has(
        &office.at_terminal(&format!("review approvals {id}"), ""),
        &[
            "when requested: FREEZE -> NONE for 1 person",
            "now: none, it no longer does anything",
        ],
    );
    assert_eq!(
        office.done("wang", &approve(id))["effect"]["no_effect"],
        true
    );
}

#[tokio::test]
async fn the_audit_log_keeps_warnings_without_case_numbers() {
    let office = Office::open(STRICT).await;
    office.done("backend", &format!("{RAISE} ANN --case-ref A-77"));
    let id = office.request("flag cure ANN --kind REPAID --case-ref B");
    assert_has(
        &office.done("wang", &approve(id))["effect"].to_string(),
        &["A-77"],
    );
    for entry in office.audit().await {
        let warnings = format!("{:?}", entry.effect.expect("an effect").warnings);
        assert!(
            warnings.contains("still open: …") && !warnings.contains("A-77"),
            "{warnings}"
        );
    }
}

#[tokio::test]
async fn an_outdated_request_says_that_it_cannot_be_approved() {
    let office = Office::open(STRICT).await;
    let raise = format!("{RAISE} ANN --case-ref A");
    office.done("backend", &raise);
    let id = office.request("flag cure ANN --kind REPAID --case-ref A");
    office.done("backend", &raise);
    assert_has(
        &office.at_terminal(&format!("review approvals {id}"), ""),
        &["cannot be approved now"],
    );
}

#[tokio::test]
async fn the_brake_shows_its_effect_before_it_is_answered() {
    let office = Office::open("brake = { customers = 1, within = '1h' }\n").await;
    for (reference, id_number) in [("C-1", ANN), ("C-2", BOB)] {
        office
            .client("backend")
            .call(&customer(reference, id_number, ""))
            .await
            .expect("it is applied");
    }
    office.done("backend", &format!("{RAISE} ANN BOB"));
    crate::eventually("the brake holds a measure", async || {
        let brake = owner(office.acme())
            .status()
            .await
            .expect("it answers")
            .brake;
        if brake.is_some_and(|it| it.waiting == 1) {
            Ok(())
        } else {
            Err("it holds none".to_owned())
        }
    })
    .await;
    let asked = office.at_terminal("review brake let-through --by desk --why checked", "y\n");
    for shown in [asked, office.at_terminal("audit", "")] {
        assert_has(&shown, &["-> FREEZE for 1 person"]);
    }
}

#[tokio::test]
async fn an_import_whose_plan_has_grown_is_approved_again_and_audited_with_its_undo() {
    let office = Office::open(STRICT).await;
    office.write_list(&format!("L-1,{ANN},65\n"));
    let id = office.request(LIST);
    office.bolt_flags_ann().await;
    office.done("wang", &approve(id));
    let stopped = office.run("li", LIST);
    assert_eq!(stopped.code, PENDING, "{stopped:?}");
    assert_has(
        &stopped.stderr,
        &["New effect: FREEZE -> LOCK for 1 person. Applied so far: 0"],
    );
    assert_eq!(office.announced(ANN).await, Measure::Freeze);

    assert_eq!(
        office.approve()["requested_effect"]["measures"],
        moves("FREEZE", "LOCK", 1)
    );
    let import = &office.done("li", LIST)["import"];
    assert_eq!(office.announced(ANN).await, Measure::Lock);

    let undo = office.request(&format!("imports undo {import} --why wrong"));
    assert_eq!(
        office.shown(undo)["effect"]["measures"],
        moves("LOCK", "FREEZE", 1)
    );
    office.done("wang", &approve(undo));
    crate::eventually("the import is undone", async || {
        match office.announced(ANN).await {
            Measure::Freeze => Ok(()),
            other => Err(format!("{other:?}")),
        }
    })
    .await;
    let trail = office.trail(ANN).await;
    let count = |entry: [&str; 2]| trail.iter().filter(|it| it[..2] == entry).count();
    let entries = [
        ["IMPORT", "李娜"],
        ["IMPORT_UNDONE", "李娜"],
        ["APPROVAL_GRANTED", "Wang"],
    ];
    assert_eq!(entries.map(count), [1, 1, 3], "{trail:?}");
    assert!(office.trail(BOB).await.is_empty());
}

#[tokio::test]
async fn an_import_stops_before_the_batch_that_exceeds_its_approval_and_then_resumes() {
    let office = Office::open(STRICT).await;
    // The current loans fill the first batch.
    let current: Vec<_> = (0..1_000)
        .map(|it| format!("C-{it},{},0", person(it)))
        .collect();
    let list = format!("L-1,{ANN},65\n{}\n", current.join("\n"));
    office.write_list(&list);
    let command = LIST.replace("DAY", "DAYT00:00:00Z");
    office.done("wang", &approve(office.request(&command)));

    let options = Options {
        as_of: format!("{}T00:00:00Z", office.day).parse().expect("a time"),
        applied_measure: Some(interlock_record::Measure::Lock),
        sharing: None,
        complete_list: None,
        is_unattended: false,
        correction: false,
        backfill: false,
        trust_as_of: false,
        rule_version: String::new(),
    };
    let list = std::fs::read(office.acme().path("list.csv")).expect("it was written");
    let li = office.client("li").with_reason("monthly");
    let node = NodeContext::of(&li).await.expect("it answers");
    let source = Source::bytes("list.csv", list, node);
    let list = LoanList::read(source, &Map::default(), options, &|_| ()).expect("a valid list");
    let mut plan = list.plan(&li, now(), &|_| ()).await.expect("it answers");
    office.bolt_flags_ann().await;
    let stopped = plan.apply(&li, now(), &|_| ()).await;
    assert!(
        matches!(stopped, Err(Error::EffectExceeded { applied: 1_000, .. })),
        "{stopped:?}"
    );
    assert_eq!(office.announced(ANN).await, Measure::Freeze);

    let waiting = office.run("li", &command);
    assert_eq!(waiting.code, PENDING, "{waiting:?}");
    assert_has(
        &waiting.stderr,
        &["FREEZE -> LOCK for 1 person. Applied so far: 1000 rows"],
    );
    office.approve();
    assert_eq!(
        office.done("li", &command)["import"].as_u64(),
        plan.input.import_id()
    );
    assert_eq!(office.announced(ANN).await, Measure::Lock);
}

#[tokio::test]
async fn a_preview_of_customers_counts_and_warns_as_the_write_does() {
    let office = Office::open(ALONE).await;
    let backend = office.client("backend");
    let mut twice = customer("C-1", ANN, "");
    twice.customers.extend_from_within(..);
    let preview = v1::PreviewCustomersRequest {
        add: twice.customers.clone(),
        ..Default::default()
    };
    let previewed = backend.call(&preview).await.expect("it answers").add;
    let added = backend.call(&twice).await.expect("it is applied");
    assert_eq!((added.added, previewed), (1, Some(added)));

    office.done("backend", "loan report L-1 --customer C-1 --as-of DAY --status OVERDUE --days-overdue 65 --applied-measure LOCK");
    office.write(
        "customers.csv",
        &format!("reference,id_number\nC-1,{BOB}\n"),
    );
    let import = "customers import customers.csv --correction --why typo";
    let planned = office.done("li", &format!("{import} --dry-run"));
    assert_has(
        &planned["warnings"].to_string(),
        &["your flags still count"],
    );
    assert_eq!(office.done("li", import)["warnings"], planned["warnings"]);
}

#[tokio::test]
async fn an_operator_is_warned_that_a_token_and_an_account_can_count_as_two_people() {
    let office = Office::open(STRICT).await;
    for (command, warns) in [
        ("token create --name zhou --role review --person Zhou", true),
        ("token mark zhou --person zhou.min", true),
        ("token mark zhou --backend", false),
    ] {
        let output = office.run("", command);
        assert_eq!(
            (output.code, output.stderr.contains("two people")),
            (Some(0), warns),
            "{output:?}"
        );
    }
    let finding = || {
        doctor(office.acme())
            .1
            .into_iter()
            .find(|it| it["check"] == "TOKEN_PERSON")
    };
    assert_eq!(finding(), None);
    Issuer::new("a").configure(office.acme());
    let finding = finding().expect("a finding");
    assert_eq!(finding["state"], "WARNING");
    assert_has(&finding["what"].to_string(), &["wang (Wang)"]);
}

#[tokio::test]
async fn a_preview_closes_activity_for_the_given_cause() {
    let mut office = Office::open("").await;
    let acme = &mut office.consortium.nodes[0];
    acme.store_activity(&[granted(ANN, "L-1")]).await;
    acme.signs().await;
    let (borrower, case_ref) = (Some(by(v1::IdType::IdNumber, ANN)), "L-1".to_owned());
    let close = vec![v1::ActivityCase {
        borrower,
        case_ref,
        ..Default::default()
    }];
    let [repaid, error] = [v1::WithdrawCause::Repaid, v1::WithdrawCause::Error].map(i32::from);
    let request = v1::CloseActivityRequest {
        activities: close.clone(),
        cause: repaid,
        ..Default::default()
    };
    office
        .client("backend")
        .call(&request)
        .await
        .expect("it is applied");
    // A repaid loan can still be withdrawn as a mistake.
    for (cause, no_effect) in [(repaid, true), (error, false)] {
        let request = v1::PreviewActivityRequest {
            close: close.clone(),
            causes: vec![cause],
            ..Default::default()
        };
        let preview = office
            .client("backend")
            .call(&request)
            .await
            .expect("it answers");
        assert_eq!(preview.effect.map(|it| it.no_effect), Some(no_effect));
    }
}

#[tokio::test]
async fn a_governor_sees_the_effect_of_a_release_but_not_which_customers_exist() {
    let mut office = Office::open("").await;
    for (name, roles) in [("wang", "--role=govern,lookup"), ("li", "--role=govern")] {
        let token =
            crate::support::tokens::create(office.acme(), &format!("{name}-governor"), &[roles]);
        office.tokens.insert(name, token);
    }
    office.bolt_flags_ann().await;
    let bolt = office.consortium.nodes[1].api();
    let held = office.run("", &format!("{RAISE} BOB --node {bolt}")).json;
    office.consortium.agreed().await;
    let asked = office.at_terminal(
        &format!("breaker accept bolt/1 {}", held["sequence"]),
        "n\n",
    );
    assert_has(
        &asked,
        &[
            "Of 2 groups",
            "no further group accepts it: no measure changes",
        ],
    );

    let borrower = Some(v1::Borrower {
        customer: "C-1".to_owned(),
        ..Default::default()
    });
    let request = v1::PreviewActionRequest {
        borrower,
        ..Default::default()
    };
    let refusal = async || {
        office
            .client("li")
            .call(&request)
            .await
            .expect_err("it has no action")
            .to_string()
    };
    let unknown = refusal().await;
    office
        .client("backend")
        .call(&customer("C-1", ANN, ""))
        .await
        .expect("it is applied");
    assert_eq!(refusal().await, unknown);
}
