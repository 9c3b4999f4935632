//! The order of identifiers, malformed ones, and references that look like one.

use interlock_client::{IdType, identifier};
use interlock_wire::v1;

use super::{
    CUSTOMER, FLAG, ID, NUMBER, OTHER_ID, PHONE, attempt, by_tag, cli, id_number, policy, register,
};
use crate::support::calls::check_request;
use crate::support::consortium::Consortium;
use crate::support::governed::word;

async fn with_counter() -> Consortium {
    let consortium = Consortium::found_with(&["acme"], &policy());
    consortium.with_counter().run(1).await
}

#[tokio::test]
async fn the_order_of_documents_does_not_split_an_applicant() {
    let rule = "[[activity]]\nkind = 'APPLIED'\nwithin = '1d'\nlenders = 4\nmeasure = 'REVIEW'\n";
    let consortium = Consortium::found_with(&["acme", "bolt", "coil", "dune"], &(policy() + rule))
        .with_counter()
        .run(4)
        .await;
    for (node, who) in consortium
        .nodes
        .iter()
        .zip([ID, "--travel-permit H76543210"])
    {
        cli(
            node,
            &["activity record --kind GRANTED --case-ref L-1", who],
        );
    }
    let mut identifiers = vec![id_number(), identifier(IdType::TravelPermit, "H76543210")];
    let mut last = v1::CheckApplicationResponse::default();
    for node in &consortium.nodes {
        consortium.agreed().await;
        identifiers.reverse();
        let applicant = Some(v1::Applicant {
            identifiers: identifiers.clone(),
            ..Default::default()
        });
        let request = v1::CheckApplicationRequest {
            applicant,
            case_ref: "A-1".into(),
            ..check_request()
        };
        last = node
            .activities()
            .await
            .check_application(request)
            .await
            .expect("valid")
            .into_inner();
    }
    let counts = last.counts.unwrap_or_default();
    assert_eq!(
        (counts.lenders, counts.loans, last.apply()),
        (4, 2, v1::Measure::Review)
    );
}

#[tokio::test]
async fn invalid_input_costs_no_more_than_it_must() {
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    let check = "activity check --case-ref A-1 --phone 1391234";
    let partial = attempt(acme, &[check, ID]);
    assert_eq!(
        (&partial.json["seen"]["lenders"], &partial.json["complete"]),
        (&1.into(), &false.into())
    );
    assert!(partial.stderr.contains("phone 1: "), "{partial:?}");
    let record = "activity record --kind GRANTED --case-ref L-1";
    for (command, expected) in [
        (&[check][..], "applicant.identifiers[0]"),
        (&["lookup --customer C-9"], "no customer is registered"),
        (&["explain --customer C-9"], "no customer is registered"),
        (&["explain --customer C-1", ID], "cannot be used with"),
        (&["flag cure --kind REPAID", ID, OTHER_ID], "got several"),
        (
            &[FLAG, ID, "--observed-at 0001-01-01T00:00:00Z"],
            "unset value",
        ),
        (
            &[record, ID, "--observed-at 1970-01-01T00:00:00Z"],
            "unset value",
        ),
    ] {
        let done = attempt(acme, command);
        assert!(
            done.code != Some(0) && done.stderr.contains(expected),
            "{command:?}: {done:?}"
        );
    }
}

#[tokio::test]
async fn a_reference_is_refused_only_for_the_requests_own_identifiers() {
    // A loan number that is also a valid ID number.
    const LOAN: &str = "932682198501010017";
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    register(acme, &format!("{CUSTOMER}\n{LOAN},,,13900139001"));
    let raised = cli(
        acme,
        &[
            FLAG,
            ID,
            "--case-ref",
            LOAN,
            "--notice-ref",
            LOAN,
            "--idempotency-key",
            LOAN,
        ],
    );
    let flag = raised["statements"][0].as_str().expect("an id");
    cli(
        acme,
        &[
            "flag withdraw --cause ERROR",
            flag,
            "--idempotency-key",
            &format!("undo-{LOAN}"),
        ],
    );
    assert_eq!(
        attempt(
            acme,
            &[
                FLAG,
                &by_tag(acme, ID),
                "--id-type ID_NUMBER --case-ref",
                LOAN
            ]
        )
        .code,
        Some(5)
    );

    let record = "activity record --kind GRANTED";
    for who in [&format!("{ID} {PHONE}"), "--customer C-1"] {
        cli(acme, &[record, who, "--case-ref", LOAN]);
        for text in [
            NUMBER,
            "L110105-19491231-002x",
            "110105491231002",
            "L-１３９１２３４５６７８",
        ] {
            for option in ["--case-ref", "--case-ref L-1 --idempotency-key"] {
                let done = attempt(acme, &[record, who, option, text]);
                assert!(
                    done.stderr.contains("expected no identifier") && !done.stderr.contains(text),
                    "{text}: {done:?}"
                );
            }
        }
    }
}

#[tokio::test]
async fn an_identifier_in_a_reference_and_an_unset_time_are_refused() {
    let consortium = with_counter().await;
    let node = &consortium.nodes[0];
    let path = node.path("customers.csv");
    std::fs::write(&path, "reference,phone\n13912345678,13912345678\n").expect("writable");
    let commands: [&[&str]; 8] = [
        &["customers import", word(&path)],
        &["activity check", ID, PHONE, "--case-ref A-13912345678"],
        &[
            "activity record --kind GRANTED",
            PHONE,
            "--case-ref 13912345678-01",
        ],
        &[FLAG, PHONE, "--case-ref L-1 --notice-ref sms-13912345678"],
        &[FLAG, PHONE, "--case-ref L-2 --idempotency-key k13912345678"],
        &[FLAG, ID, "--case-ref L11010519491231002X"],
        &[
            FLAG,
            "--device 7f3a9c51e08b42d6 --case-ref fraud-7f3a9c51e08b42d6",
        ],
        &[FLAG, "--device dev-7 --observed-at 1970-01-01T00:00:00Z"],
    ];
    for command in commands {
        let done = attempt(node, command);
        let said = format!("{done:?}");
        let names_the_cause = ["expected no identifier", "unset value"]
            .iter()
            .any(|it| said.contains(it));
        assert!(
            done.code == Some(5) && names_the_cause,
            "{command:?}: {said}"
        );
    }
}
