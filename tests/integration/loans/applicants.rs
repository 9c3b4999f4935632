//! A loan service looks an applicant up by everything that an application has.

use interlock_record::{IdType, SubjectTag};
use interlock_wire::v1::{self, Measure, Severity, subject::By};
use tonic::Code;

use crate::eventually;
use crate::support::calls::{flag, lookup_request, raising};
use crate::support::consortium::Consortium;
use crate::support::governed::said;

const ID_NUMBER: &str = "11010519491231002X";
const PHONE: &str = "13800138001";
/// What phones give to apps where tracking is refused.
const NO_DEVICE: &str = "00000000-0000-0000-0000-000000000000";

fn named(id_type: IdType, value: &str) -> v1::Subject {
    let id_type = v1::IdType::from(id_type).into();
    let identifier = v1::RawIdentifier {
        id_type,
        value: value.to_owned(),
    };
    v1::Subject {
        by: Some(By::Identifier(identifier)),
    }
}

fn draft(subject: v1::Subject) -> v1::FlagDraft {
    v1::FlagDraft {
        subject: Some(subject),
        id_type: 0,
        ..flag(SubjectTag([0; 32]), Severity::High)
    }
}

fn asking(identifiers: Vec<v1::Subject>) -> v1::LookupRequest {
    let applicants = vec![v1::Applicant {
        identifiers,
        customer: String::new(),
    }];
    v1::LookupRequest {
        applicants,
        ..lookup_request()
    }
}

#[tokio::test]
async fn an_applicant_gets_one_answer_for_all_identifiers() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    let applicant = || {
        vec![
            named(IdType::IdNumber, ID_NUMBER),
            named(IdType::Phone, "+86 138-0013-8001"),
            named(IdType::Device, NO_DEVICE),
        ]
    };
    let look_up = async |request| {
        acme.platform()
            .await
            .lookup(request)
            .await
            .map(tonic::Response::into_inner)
    };
    let before = look_up(asking(applicant())).await.expect("it answers");
    acme.raise(draft(named(IdType::Phone, PHONE))).await;
    let found = eventually("the phone brings REVIEW", async || {
        let found = look_up(asking(applicant()))
            .await
            .expect("it answers")
            .applicants
            .remove(0);
        (found.apply() == Measure::Review)
            .then_some(found.clone())
            .ok_or(format!("{found:?}"))
    })
    .await;
    assert_eq!(
        (found.decided_by, found.complete),
        (Some(1), true),
        "{found:?}"
    );
    let [id, phone, device] = &found.identifiers[..] else {
        panic!("{found:?}")
    };
    assert_eq!(
        (id.apply(), phone.apply(), device.apply()),
        (Measure::None, Measure::Review, Measure::None)
    );
    assert!(
        device.problem.contains("placeholder") && id.problem.is_empty(),
        "{found:?}"
    );
    let placeholder = v1::DiagnosticCode::IdentifierPlaceholder
        .with("id_type", "DEVICE")
        .with("description", &device.problem);
    assert_eq!(
        (&device.problem_diagnostic, &id.problem_diagnostic),
        (&Some(placeholder), &None)
    );

    // Who goes on from the first answer misses nothing.
    let request = v1::WatchDecisionsRequest {
        cursor: before.cursor,
        ..Default::default()
    };
    let (mut watch, _) = acme.watch(request).await;
    assert_eq!(watch.event().await.subject, phone.subject);

    // The command line tells the same.
    let words = [
        "lookup",
        "--person",
        "--id-number",
        ID_NUMBER,
        "--phone",
        PHONE,
        "--purpose=test",
        "--consent=K-1",
        "--node",
        &acme.api(),
    ];
    assert_eq!(
        said(&words)["person"],
        serde_json::json!({"apply": "REVIEW", "decided_by": "phone 1", "complete": true})
    );
}

#[tokio::test]
async fn a_wrong_identifier_costs_its_own_answer_and_a_placeholder_is_nobody() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    let malformed = || named(IdType::IdNumber, "11010519491231003X");
    let request = asking(vec![malformed(), named(IdType::Phone, PHONE)]);
    let refused = acme
        .platform()
        .await
        .lookup(request.clone())
        .await
        .expect_err("it is malformed");
    assert_eq!(refused.code(), Code::InvalidArgument);
    assert!(
        refused
            .message()
            .contains("applicants[0].identifiers[0].identifier.value"),
        "{refused}"
    );
    let request = v1::LookupRequest {
        partial: true,
        subjects: vec![named(IdType::Phone, PHONE), malformed()],
        ..request
    };
    let answer = acme
        .platform()
        .await
        .lookup(request)
        .await
        .expect("the rest is right")
        .into_inner();
    let problems = answer
        .decisions
        .iter()
        .map(|decision| decision.problem.contains("check digit"));
    assert_eq!(problems.collect::<Vec<_>>(), [false, true]);
    assert!(!answer.applicants[0].complete);

    // Nobody can flag a placeholder, and backends that look one up go on.
    let flagged = acme
        .platform()
        .await
        .raise_flags(raising(draft(named(IdType::Device, NO_DEVICE))))
        .await;
    let refused = flagged.expect_err("it is everybody who refuses to be tracked");
    assert!(refused.message().contains("placeholder"), "{refused}");
    let subjects = vec![named(IdType::Device, NO_DEVICE)];
    let request = v1::LookupRequest {
        subjects,
        ..lookup_request()
    };
    let answer = acme
        .platform()
        .await
        .lookup(request)
        .await
        .expect("it answers")
        .into_inner();
    assert_eq!(answer.decisions[0].apply(), Measure::None);
    assert_eq!(answer.decisions[0].subject.len(), 32);
}
