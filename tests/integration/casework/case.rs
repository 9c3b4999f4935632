//! `GetCaller`, `FindBorrower` and `GetCase`. The lifecycle test covers peppers and restores.

use interlock_wire::v1::reports_client::ReportsClient;
use interlock_wire::v1::{self, IdType, Measure};
use tonic::Code;

use super::Lender;
use crate::counter::fixture::{StoredActivity, applied};
use crate::support::hostile::reason;
use crate::support::tokens::{create, with_token};

const ANN: &str = "--id-number 11010519491231002X";
const BOB: &str = "--id-number 999999199001010016";
const PHONE: &str = "--phone 13912345678";
const OVERDUE: &str = "--status OVERDUE --days-overdue 100 --applied-measure LOCK";
const AS_OF: &str = "--as-of 2089-12-31T00:00:00Z";

fn ann() -> v1::Borrower {
    let by = Some(v1::identifier::By::Value("11010519491231002X".to_owned()));
    let identifiers = vec![v1::Identifier {
        id_type: IdType::IdNumber.into(),
        by,
    }];
    v1::Borrower {
        identifiers,
        ..Default::default()
    }
}

fn case_of(borrower: v1::Borrower) -> v1::GetCaseRequest {
    let (purpose, consent) = ("complaint".to_owned(), "call-7".to_owned());
    v1::GetCaseRequest {
        borrower: Some(borrower),
        purpose,
        consent,
        notice_language: "en".into(),
        ..Default::default()
    }
}

fn decision(case: &v1::GetCaseResponse) -> &v1::SubjectDecision {
    case.explanation
        .as_ref()
        .and_then(|it| it.decision.as_ref())
        .expect("a decision")
}

#[tokio::test]
async fn a_token_on_the_socket_is_not_the_owner() {
    let acme = Lender::start("auto", "").await;
    let token = create(acme.node(), "feed", &["--role", "watch"]);
    let mut client = acme.casework().await;
    let caller = client
        .get_caller(with_token(v1::GetCallerRequest {}, &token))
        .await;
    let caller = caller.expect("any role will do").into_inner();
    let shown = caller.token.expect("a token");
    assert_eq!(
        (&*shown.name, shown.roles),
        ("feed", vec![v1::Role::Watch.into()])
    );
    assert_eq!(caller.source.expect("a source").time_zone, "Asia/Shanghai");
    assert!(caller.member_names.contains_key("acme"));
    assert!(caller.consent_required && caller.four_eyes);
    // The console of 0.6.0 reads these.
    assert!(caller.lookups_logged && caller.strict_four_eyes);

    let wrong = client
        .get_caller(with_token(v1::GetCallerRequest {}, "ilk_1"))
        .await;
    assert_eq!(reason(&wrong.expect_err("an unknown token")), "BAD_TOKEN");
    let owner = client
        .get_caller(v1::GetCallerRequest {})
        .await
        .expect("the owner");
    assert_eq!(owner.into_inner().token, None);
}

#[tokio::test]
async fn a_reference_leads_to_the_whole_person() {
    let acme = Lender::start("auto", "").await;
    acme.register("reference,id_number,phone\nC-1,11010519491231002X,13800001111\n");
    acme.run(&format!("loan report C-1 {ANN} {AS_OF} --status CURRENT"));
    acme.run(&format!(
        "loan report L-2 {BOB} {PHONE} {AS_OF} --status CURRENT"
    ));
    acme.flag(PHONE, "FRAUD_SUSPECTED");
    acme.on("01-02").await;
    let find = async |reference: &str| {
        let request = v1::FindBorrowerRequest {
            reference: reference.to_owned(),
        };
        acme.casework()
            .await
            .find_borrower(request)
            .await
            .map(tonic::Response::into_inner)
    };
    let both = find("C-1").await.expect("an answer");
    let customer = Some(v1::Borrower {
        customer: "C-1".to_owned(),
        ..Default::default()
    });
    assert_eq!((&both.customer, &both.loan), (&customer, &customer));
    assert_eq!(
        find("C-9").await.expect("an answer"),
        v1::FindBorrowerResponse::default()
    );
    assert_eq!(
        find("").await.expect_err("no reference").code(),
        Code::InvalidArgument
    );

    let bob = find("L-2").await.expect("an answer");
    assert_eq!(bob.customer, None);
    let case = acme
        .casework()
        .await
        .get_case(case_of(bob.loan.expect("a borrower")))
        .await;
    assert_eq!(
        decision(case.expect("a case").get_ref()).apply(),
        Measure::Lock,
        "by the phone"
    );
}

#[tokio::test]
async fn a_case_agrees_with_the_report_and_is_logged_once() {
    let mut acme = Lender::start("manual", "").await;
    let application = StoredActivity {
        observed_at: "2089-12-31T00:00:00Z".parse().expect("a time"),
        ..applied("11010519491231002X", "A-1")
    };
    let at = "2089-12-31T12:00:00Z".parse().expect("a time");
    acme.0.nodes[0].store_activity_at(at, &[application]).await;
    acme.register("reference,id_number,phone\nC-1,11010519491231002X,13912345678\n");
    acme.run(&format!("loan report L-1 {ANN} {PHONE} {AS_OF} {OVERDUE}"));
    acme.run(&format!(
        "loan report L-BOB {BOB} {PHONE} {AS_OF} {OVERDUE}"
    ));
    let disputed = acme.flag(PHONE, "ABNORMAL_OPERATION");
    acme.on("01-02").await;
    acme.run(&format!("dispute open {disputed}"));
    acme.run(
        "review exempt --customer C-1 --greatest REVIEW --until 2090-02-01T00:00:00Z --by li --why x",
    );
    acme.run("review lift exemption --customer C-1 --by li --why y");
    acme.on("01-03").await;
    let mut client = acme.casework().await;

    let bare = v1::GetCaseRequest {
        consent: String::new(),
        ..case_of(ann())
    };
    let refused = client
        .get_case(bare)
        .await
        .expect_err("consent is required");
    assert_eq!(refused.code(), Code::InvalidArgument);
    let token = create(acme.node(), "desk", &["--role", "lookup"]);
    let limited = client.get_case(with_token(case_of(ann()), &token)).await;
    let limited = limited.expect("a case").into_inner();
    let mut log = acme.node().review().await;
    let log = log
        .list_lookups(v1::ListLookupsRequest::default())
        .await
        .expect("a log");
    let logged = log
        .into_inner()
        .message()
        .await
        .expect("readable")
        .expect("entries")
        .lookups;
    let logged: Vec<_> = logged
        .iter()
        .filter(|it| it.purpose == "complaint")
        .collect();
    assert!(matches!(logged[..], [it] if it.caller == "desk" && it.consent == "call-7"));

    let case = client
        .get_case(case_of(ann()))
        .await
        .expect("a case")
        .into_inner();
    assert_eq!(
        (&*decision(&case).customers[0].reference, case.truncated),
        ("C-1", false)
    );
    assert!(decision(&case).attributes.is_some());
    let language = "en".to_owned();
    let request = v1::GetNoticeRequest {
        borrower: Some(ann()),
        language,
        ..Default::default()
    };
    let notice = acme
        .node()
        .platform()
        .await
        .get_notice(request)
        .await
        .expect("a notice");
    assert_eq!(case.notice, Some(notice.into_inner()));
    assert!(
        case.queued.iter().any(|it| it.measure() == Measure::Lock),
        "{:?}",
        case.queued
    );
    assert_eq!(
        case.loans.iter().map(|it| &it.loan).collect::<Vec<_>>(),
        ["L-1"]
    );
    assert_eq!((limited.actions.len(), limited.queued.len()), (0, 0));
    assert_eq!(limited.flags, case.flags);
    assert!(limited.loans.is_empty() && limited.activities.is_empty());

    let request = v1::ReportPersonRequest {
        borrower: Some(ann()),
        ..Default::default()
    };
    let mut reports = ReportsClient::new(acme.node().channel().await.expect("it answers"));
    let mut parts = reports
        .report_person(request)
        .await
        .expect("a report")
        .into_inner();
    let mut report = v1::ReportPersonResponse::default();
    while let Some(part) = parts.message().await.expect("a part") {
        report.flags.extend(part.flags);
        report.disputes.extend(part.disputes);
        report.activities.extend(part.activities);
        report.actions.extend(part.actions);
    }
    let own_entry = report
        .actions
        .pop()
        .and_then(|it| it.entry)
        .expect("the report's entry");
    assert_eq!(own_entry.number, case.audit_head + 1);
    assert!(case.actions.iter().any(|it| it.until.is_some()));
    assert_eq!(case.actions, report.actions);
    assert_eq!(
        (case.disputes, case.activities),
        (report.disputes, report.activities)
    );
    assert_eq!(case.flags.len(), report.flags.len());
    assert!(case.flags.iter().all(|it| report.flags.contains(it)));
}
