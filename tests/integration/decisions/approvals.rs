//! Four eyes and concurrent manual actions, through the API and the command line.

use interlock_client::Client;
use interlock_client::view::ErrorReason;
use interlock_wire::v1::{self, Measure};

use crate::support::approvals::{
    approval, by, customer, overriding, owner, pending, reason, staff,
};
use crate::support::calls::tag;
use crate::support::consortium::{Consortium, run};
use crate::support::node::{Node, program};
use crate::support::tokens::create;

const ID_NUMBER: &str = "11010519491231002X";
const PHONE: &str = "13912345670";

async fn start() -> Consortium {
    let mut consortium = Consortium::found(&["acme"]);
    let acme = &mut consortium.nodes[0];
    acme.forced = true;
    acme.start();
    acme.answers().await;
    register(acme).await;
    consortium
}

async fn register(acme: &Node) {
    let raw = |id_type: v1::IdType, value: &str| v1::Subject {
        by: Some(v1::subject::By::Identifier(v1::RawIdentifier {
            id_type: id_type.into(),
            value: value.to_owned(),
        })),
    };
    let identifiers = vec![
        raw(v1::IdType::IdNumber, ID_NUMBER),
        raw(v1::IdType::Phone, PHONE),
    ];
    let customer = v1::Customer {
        reference: "C-1".to_owned(),
        identifiers,
        group: String::new(),
    };
    let request = v1::AddCustomersRequest {
        customers: vec![customer],
        ..Default::default()
    };
    owner(acme).call(&request).await.expect("a valid customer");
}

fn lifting(borrower: v1::Borrower) -> v1::LiftRequest {
    let (kind, why) = (v1::ActKind::Override.into(), "case closed".to_owned());
    v1::LiftRequest {
        borrower: Some(borrower),
        kind,
        why,
        ..Default::default()
    }
}

async fn applied(client: &Client) -> Measure {
    let request = v1::ExplainRequest {
        borrower: Some(customer()),
        ..Default::default()
    };
    client
        .call(&request)
        .await
        .expect("it answers")
        .decision
        .expect("a decision")
        .apply()
}

/// The author and the name of each audit entry about a person.
async fn audited(client: &Client) -> Vec<String> {
    let entries = client
        .call(&v1::ListAuditRequest::default())
        .await
        .expect("it answers")
        .entries;
    let entries = entries.iter().filter(|it| !it.subject.is_empty());
    entries.map(|it| format!("{} {}", it.by, it.act)).collect()
}

#[tokio::test]
async fn a_request_survives_a_restore_and_only_a_second_token_approves_it() {
    let mut consortium = start().await;
    let acme = &mut consortium.nodes[0];
    let (li, wang) = (staff(acme, "li", "review"), staff(acme, "wang", "review"));
    let request = v1::OverrideRequest {
        idempotency_key: "first".to_owned(),
        ..overriding(by(v1::IdType::IdNumber, ID_NUMBER), Measure::Lock)
    };
    let id = pending(li.override_measure(request.clone()).await);
    assert_eq!(applied(&li).await, Measure::None);
    let other_name = v1::ApproveRequest {
        by: "wang".to_owned(),
        ..approval(id)
    };
    assert_eq!(
        reason(li.approve(other_name).await),
        ErrorReason::OwnRequest
    );
    let lookup = staff(acme, "shop", "lookup");
    assert_eq!(
        reason(lookup.approve(approval(id)).await),
        ErrorReason::MissingRole
    );
    run(&["token", "revoke", "li", "--node", &acme.api()]);
    let li = staff(acme, "li", "review");
    assert_eq!(
        reason(li.approve(approval(id)).await),
        ErrorReason::OwnRequest
    );

    let path = |name| acme.path(name).display().to_string();
    let (backup, data) = (path("backup"), path("data"));
    run(&["store", "backup", "--node", &acme.api(), "--out", &backup]);
    acme.terminate().await;
    let bytes = std::fs::read(&backup).expect("a backup");
    assert!(
        !bytes
            .windows(17)
            .any(|it| it == &ID_NUMBER.as_bytes()[..17])
    );
    std::fs::remove_dir_all(&data).expect("the store");
    run(&["store", "restore", "--backup", &backup, "--data", &data]);
    acme.start();
    acme.answers().await;

    let of_customer = v1::ListApprovalsRequest {
        borrower: Some(customer()),
        ..Default::default()
    };
    let listed = li
        .list_approvals(of_customer)
        .await
        .expect("it answers")
        .approvals;
    let [listed] = &listed[..] else {
        panic!("{listed:?}")
    };
    assert_eq!(
        (listed.id, listed.own, &listed.customers[..]),
        (id, true, &["C-1".to_owned()][..])
    );
    assert_eq!(pending(li.override_measure(request.clone()).await), id);
    let answer = v1::ApproveRequest {
        idempotency_key: "second".to_owned(),
        ..approval(id)
    };
    let done = wang.approve(answer.clone()).await.expect("a second person");
    assert_eq!(applied(&li).await, Measure::Lock);
    for retry in [
        wang.approve(answer).await,
        li.override_measure(request).await,
    ] {
        let retry = retry.expect("it is done");
        assert_eq!((retry.audit, retry.repeated_request), (done.audit, true));
    }
    assert_eq!(
        reason(wang.approve(approval(id)).await),
        ErrorReason::NotPending
    );
    assert_eq!(
        audited(&li).await,
        [
            "li: clerk APPROVAL_REQUESTED",
            "li: clerk OVERRIDDEN",
            "wang APPROVAL_GRANTED"
        ]
    );
}

#[tokio::test]
async fn one_token_cannot_change_a_lock_under_any_name() {
    let consortium = start().await;
    let acme = &consortium.nodes[0];
    let (li, wang) = (staff(acme, "li", "review"), staff(acme, "wang", "review"));
    owner(acme)
        .override_measure(overriding(customer(), Measure::Lock))
        .await
        .expect("the owner");
    assert!(audited(&li).await[1].ends_with(" APPROVAL_BYPASSED"));
    let names = [
        customer(),
        by(v1::IdType::IdNumber, ID_NUMBER),
        by(v1::IdType::Phone, PHONE),
    ];
    let mut ids = Vec::new();
    for name in &names {
        for measure in [Measure::None, Measure::Lock] {
            ids.push(pending(
                li.override_measure(overriding(name.clone(), measure)).await,
            ));
        }
    }
    pending(li.lift(lifting(names[0].clone())).await);
    pending(li.lift(lifting(names[1].clone())).await);
    assert_eq!(applied(&li).await, Measure::Lock);

    wang.approve(approval(ids[0]))
        .await
        .expect("a second person");
    assert_eq!(applied(&li).await, Measure::None);
    let listed = li
        .list_approvals(v1::ListApprovalsRequest::default())
        .await
        .expect("it answers");
    assert!(listed.approvals.is_empty(), "{:?}", listed.approvals);
    for id in &ids[1..] {
        assert_eq!(
            reason(wang.approve(approval(*id)).await),
            ErrorReason::ActionConflict
        );
    }
    // Nothing severe is left to lift or to bring back.
    li.lift(lifting(customer()))
        .await
        .expect("one person suffices");
}

#[tokio::test]
async fn an_unapproved_override_does_not_replace_a_lock_when_identifiers_are_linked_later() {
    let consortium = start().await;
    let acme = &consortium.nodes[0];
    let (li, wang) = (staff(acme, "li", "review"), staff(acme, "wang", "review"));
    let removal = v1::RemoveCustomersRequest {
        references: vec!["C-1".to_owned()],
    };
    owner(acme).call(&removal).await.expect("a customer");
    let lock = overriding(by(v1::IdType::Phone, PHONE), Measure::Lock);
    wang.approve(approval(pending(li.override_measure(lock).await)))
        .await
        .expect("a second person");
    let clear = overriding(by(v1::IdType::IdNumber, ID_NUMBER), Measure::None);
    li.override_measure(clear)
        .await
        .expect("nothing severe is known of the document");
    register(acme).await;
    assert_eq!(applied(&li).await, Measure::Lock);
}

#[tokio::test]
async fn an_action_based_on_an_outdated_view_is_refused_and_names_who_acted() {
    let consortium = start().await;
    let acme = &consortium.nodes[0];
    let client = owner(acme);
    let head = async || {
        Some(
            client
                .call(&v1::ListAuditRequest::default())
                .await
                .expect("it answers")
                .head_number,
        )
    };
    let guarded = |borrower, by: &str, if_unchanged_since| v1::OverrideRequest {
        by: by.to_owned(),
        if_unchanged_since,
        ..overriding(borrower, Measure::Review)
    };
    let seen = head().await;
    client
        .override_measure(guarded(by(v1::IdType::Device, "dev-7"), "zhao", seen))
        .await
        .expect("unrelated");
    client
        .override_measure(guarded(customer(), "zhou", seen))
        .await
        .expect("the first");
    let second = client
        .override_measure(guarded(by(v1::IdType::Phone, PHONE), "wu", seen))
        .await;
    let message = second.expect_err("the second").to_string();
    assert!(
        message.contains("zhou") && message.contains("ACTION_CONFLICT"),
        "{message}"
    );
    let lift = |if_unchanged_since| v1::LiftRequest {
        by: "wu".to_owned(),
        if_unchanged_since,
        ..lifting(customer())
    };
    assert_eq!(
        reason(client.lift(lift(seen)).await),
        ErrorReason::ActionConflict
    );
    let seen = head().await;
    client.lift(lift(seen)).await.expect("up to date");
    let after_lift = client
        .override_measure(guarded(customer(), "zhou", seen))
        .await;
    assert_eq!(reason(after_lift), ErrorReason::ActionConflict);
}

#[tokio::test]
async fn the_command_line_never_reports_a_pending_action_as_done() {
    let consortium = start().await;
    let acme = &consortium.nodes[0];
    let [li, wang] =
        ["li", "wang"].map(|name| create(acme, name, &["--role", "review", "--person", name]));
    let cli = |token: &str, line: &str| {
        let mut command = program();
        command
            .env("INTERLOCK_TOKEN", token)
            .args(line.split(' '))
            .args(["--node", &acme.api()]);
        let ended = command.output().expect("the program starts");
        (
            ended.status.code(),
            String::from_utf8_lossy(&[ended.stdout, ended.stderr].concat()).into_owned(),
        )
    };
    let exempt = format!(
        "review exempt --tag {} --greatest FREEZE --until 30d --by a --why b",
        tag(1)
    );
    for (id, answer, left) in [(3, "reject", false), (5, "approve", true)] {
        let (code, said) = cli(&li, &exempt);
        assert!(
            code == Some(9) && said.contains(&format!("review approve {id}")),
            "{said}"
        );
        let (_, listed) = cli(&wang, "review approvals");
        assert!(
            listed.contains("EXEMPTION FREEZE") && listed.contains("  li  "),
            "{listed}"
        );
        let (code, said) = cli(&wang, &format!("review {answer} {id} --by c --why d"));
        assert_eq!(code, Some(0), "{said}");
        assert_eq!(cli(&wang, "review local").1.contains("EXEMPTION"), left);
    }
}

#[tokio::test]
async fn a_correction_of_a_customer_is_no_way_around_four_eyes() {
    let consortium = start().await;
    let acme = &consortium.nodes[0];
    owner(acme)
        .override_measure(overriding(customer(), Measure::Lock))
        .await
        .expect("the owner");
    let identifiers = vec![interlock_client::identifier(
        interlock_client::IdType::Passport,
        "USA 910239248",
    )];
    let corrected = v1::Customer {
        reference: "C-1".to_owned(),
        identifiers,
        group: String::new(),
    };
    let request = v1::AddCustomersRequest {
        customers: vec![corrected],
        partial: false,
        correction: true,
    };
    assert_eq!(
        reason(staff(acme, "shop", "watch").call(&request).await),
        ErrorReason::MissingRole
    );
    let warnings = owner(acme)
        .call(&request)
        .await
        .expect("a valid customer")
        .warnings;
    let codes: Vec<_> = warnings
        .iter()
        .flat_map(|it| &it.why_diagnostic)
        .map(v1::Diagnostic::code)
        .collect();
    assert_eq!(codes, [v1::DiagnosticCode::ActionNotReleased]);
    assert_eq!(applied(&owner(acme)).await, Measure::Lock);
    let borrower = Some(by(v1::IdType::IdNumber, ID_NUMBER));
    let earlier = owner(acme)
        .call(&v1::ExplainRequest {
            borrower,
            ..Default::default()
        })
        .await;
    assert_eq!(
        earlier
            .expect("it answers")
            .decision
            .expect("a decision")
            .apply(),
        Measure::Lock
    );
}

const OTHER_ID_NUMBER: &str = "999999199001010016";

/// Registers a customer with these ID numbers, and returns the warnings.
async fn register_as(acme: &Node, reference: &str, numbers: &[&str], correction: bool) -> String {
    let id_number =
        |it: &&str| interlock_client::identifier(interlock_client::IdType::IdNumber, *it);
    let identifiers = numbers.iter().map(id_number).collect();
    let customer = v1::Customer {
        reference: reference.into(),
        identifiers,
        group: String::new(),
    };
    let request = v1::AddCustomersRequest {
        customers: vec![customer],
        partial: false,
        correction,
    };
    let warnings = owner(acme)
        .call(&request)
        .await
        .expect("a valid customer")
        .warnings;
    warnings
        .into_iter()
        .map(|it| it.why)
        .collect::<Vec<_>>()
        .join("\n")
}

#[tokio::test]
async fn a_request_is_dropped_when_the_persons_documents_change() {
    let consortium = start().await;
    let acme = &consortium.nodes[0];
    let (li, wang) = (staff(acme, "li", "review"), staff(acme, "wang", "review"));
    let (document, both) = (
        by(v1::IdType::IdNumber, ID_NUMBER),
        [ID_NUMBER, OTHER_ID_NUMBER],
    );
    for (named, reference, numbers, correction) in [
        (customer(), "C-1", &both[1..], false),
        (customer(), "C-1", &both[1..], true),
        (document.clone(), "C-1", &both[1..], true),
        (document.clone(), "C-1", &both[..], false),
        (document, "C-2", &both[..], false),
    ] {
        register(acme).await;
        let request = overriding(named, Measure::Lock);
        let id = pending(li.override_measure(request).await);
        let warnings = register_as(acme, reference, numbers, correction).await;
        assert!(warnings.contains(&format!("request {id} ")), "{warnings}");
        assert_eq!(
            reason(wang.approve(approval(id)).await),
            ErrorReason::NotPending
        );
        assert!(
            audited(&li)
                .await
                .iter()
                .rfind(|it| !it.ends_with(" APPROVAL_BYPASSED"))
                .is_some_and(|it| it.ends_with(" APPROVAL_DROPPED"))
        );
    }
}

#[tokio::test]
async fn a_request_survives_a_new_phone_but_not_the_reuse_of_its_reference() {
    let consortium = start().await;
    let acme = &consortium.nodes[0];
    let (li, wang) = (staff(acme, "li", "review"), staff(acme, "wang", "review"));
    let id = pending(
        li.override_measure(overriding(customer(), Measure::Lock))
            .await,
    );
    assert_eq!(register_as(acme, "C-1", &[ID_NUMBER], false).await, "");
    assert_eq!(register_as(acme, "C-2", &[ID_NUMBER], false).await, "");
    wang.approve(approval(id)).await.expect("the same person");

    let request = v1::OverrideRequest {
        idempotency_key: "easing".to_owned(),
        ..overriding(customer(), Measure::None)
    };
    pending(li.override_measure(request.clone()).await);
    let removal = v1::RemoveCustomersRequest {
        references: vec!["C-1".to_owned()],
    };
    owner(acme).call(&removal).await.expect("a customer");
    register_as(acme, "C-1", &[OTHER_ID_NUMBER], false).await;
    assert_eq!(
        reason(li.override_measure(request).await),
        ErrorReason::ApprovalRejected
    );
}

#[tokio::test]
async fn an_approved_override_does_not_replace_the_lock_of_a_document_that_is_added_later() {
    let consortium = start().await;
    let acme = &consortium.nodes[0];
    let client = owner(acme);
    let other = by(v1::IdType::IdNumber, OTHER_ID_NUMBER);
    client
        .override_measure(overriding(other, Measure::Lock))
        .await
        .expect("the owner");
    client
        .override_measure(overriding(customer(), Measure::Freeze))
        .await
        .expect("the owner");
    let warnings = register_as(acme, "C-1", &[ID_NUMBER, OTHER_ID_NUMBER], false).await;
    assert!(warnings.contains("gives way"), "{warnings}");
    assert_eq!(applied(&client).await, Measure::Lock);
}
