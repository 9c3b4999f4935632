//! A lender's results, for histories whose truth is known.

use interlock_wire::timestamp;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::reports_client::ReportsClient;
use interlock_wire::v1::{self, ReportResultsRequest};
use prost_types::Timestamp;

use super::{fields, flag, found, json, register, text};
use crate::importing::person;
use crate::support::backups::{back_up, start_from_backup};
use crate::support::commands::CONSENT;
use crate::support::consortium::Consortium;
use crate::support::node::Node;
use crate::support::stepped_clock::step;

/// A time on a day such as `01-31`. It cannot be taken for a whole date.
fn at(day: &str) -> String {
    format!("2090-{day}T10:00:01Z")
}

fn stamp(day: &str) -> Timestamp {
    timestamp(at(day).parse().expect("a time"))
}

fn who(number: usize) -> String {
    format!("--id-number {}", person(number))
}

async fn two_lenders() -> Consortium {
    let consortium = found(&["acme", "bolt"]);
    for node in &consortium.nodes {
        node.edit(
            "node.toml",
            "[api]",
            &format!("[clock]\nstands_at = '{}'\n[api]", at("01-01")),
        );
    }
    consortium.run(2).await
}

async fn go_to(consortium: &Consortium, day: &str) {
    consortium.agreed().await;
    for node in &consortium.nodes {
        step(node, &at(day)).await.expect("a later day");
    }
}

fn check(node: &Node, number: usize, case_ref: &str) {
    text(
        node,
        &format!(
            "activity check {} --case-ref {case_ref} {CONSENT}",
            who(number)
        ),
    );
}

fn report(node: &Node, number: usize, day: &str, state: &str) {
    text(
        node,
        &format!(
            "loan report L-{number} {} --as-of {} --notice-ref N-1 --status {state}",
            who(number),
            at(day)
        ),
    );
}

async fn last_part(
    node: &Node,
    request: ReportResultsRequest,
) -> tonic::Result<v1::ReportResultsResponse> {
    let mut client = ReportsClient::new(node.channel().await.expect("the node answers"));
    let mut parts = client.report_results(request).await?.into_inner();
    loop {
        let part = parts.message().await?.expect("the report is complete");
        if part.last {
            return Ok(part);
        }
    }
}

async fn results_for(node: &Node, request: ReportResultsRequest) -> v1::LenderResults {
    last_part(node, request)
        .await
        .expect("a valid request")
        .results
        .expect("the counts")
}

async fn results(node: &Node) -> v1::LenderResults {
    results_for(node, ReportResultsRequest::default()).await
}

/// A line for each pair of measures, with its good, bad, immature and unknown loans.
fn lines(results: &v1::LenderResults) -> Vec<String> {
    let counts = |loans: Option<v1::LoanPerformance>| {
        let loans = loans.expect("it is always set");
        [loans.good, loans.bad, loans.immature, loans.unknown]
            .map(|it| it.expect("it is always set").count)
    };
    let pairs = results.measures.iter().map(|it| {
        format!(
            "{:?}/{:?}: {} applied, {:?}",
            it.alone(),
            it.sharing(),
            it.applications,
            counts(it.loans.clone())
        )
    });
    let rest = format!(
        "unmatched {:?}, {} undated",
        counts(results.unmatched.clone()),
        results.undated_loans
    );
    pairs.chain([rest]).collect()
}

/// Only bolt knows of 1, 2 and 7, and acme refuses 7. acme itself doubts 3 and 4. Nobody knows of 5 and 6 when
/// they first apply. 2 gives proof and is cleared. 8 is never checked, and 9 has no grant date.
async fn grant_loans(consortium: &Consortium) {
    let (acme, bolt) = (&consortium.nodes[0], &consortium.nodes[1]);
    for (node, number) in [(bolt, 1), (bolt, 2), (bolt, 7), (acme, 3)] {
        flag(node, &who(number), "HIGH", &format!("K-{number}"));
    }
    text(
        acme,
        &format!(
            "review override {} --measure REVIEW --until {} --by li --why x",
            who(4),
            at("02-01")
        ),
    );
    go_to(consortium, "01-02").await;
    for number in 1..=7 {
        check(acme, number, &format!("A-{number}"));
    }
    go_to(consortium, "01-03").await;
    for number in [5, 6] {
        flag(bolt, &who(number), "HIGH", &format!("K-{number}"));
    }
    go_to(consortium, "01-04").await;
    text(
        acme,
        &format!(
            "review exempt {} --greatest NONE --until {} --by li --why proof",
            who(2),
            at("02-01")
        ),
    );
    check(acme, 2, "A-2");
    check(acme, 6, "B-6");
    go_to(consortium, "01-05").await;
    let granted = format!("CURRENT --granted-at {}", at("01-05"));
    for number in [1, 2, 3, 4, 5, 8] {
        report(acme, number, "01-05", &granted);
    }
    report(acme, 6, "01-05", &format!("{granted} --application A-6"));
    report(acme, 9, "01-05", "CURRENT");
    go_to(consortium, "01-06").await;
    check(acme, 5, "A-5");
}

#[tokio::test]
async fn the_results_use_only_what_was_known_at_each_grant() {
    let mut consortium = two_lenders().await;
    grant_loans(&consortium).await;
    let acme = &mut consortium.nodes[0];
    let early = [
        "None/None: 1 applied, [0, 0, 2, 0]",
        "None/Review: 5 applied, [0, 0, 2, 0]",
        "Review/Review: 2 applied, [0, 0, 2, 0]",
        "unmatched [0, 0, 1, 0], 1 undated",
    ];
    assert_eq!(lines(&results(acme).await), early);
    // A start also runs the daily scan, which stores the loans' summaries.
    acme.edit("node.toml", &at("01-01"), &at("01-06"));
    acme.restart().await;
    assert_eq!(lines(&results(acme).await), early);
    let (from, to) = (Some(stamp("01-03")), Some(stamp("01-05")));
    let part = results_for(
        acme,
        ReportResultsRequest {
            from,
            to,
            ..Default::default()
        },
    )
    .await;
    assert_eq!(
        (part.from, part.applications_from, part.to),
        (from, from, to)
    );
    assert_eq!(
        lines(&part),
        [
            "None/Review: 1 applied, [0, 0, 0, 0]",
            "unmatched [0, 0, 0, 0], 1 undated"
        ]
    );

    // The windows ended on 5 April, and all checks have expired.
    go_to(&consortium, "04-10").await;
    let acme = &consortium.nodes[0];
    let overdue =
        |days: u32| format!("OVERDUE --applied-measure LOCK --balance 700.5 --days-overdue {days}");
    for (number, days) in [(1, 35), (3, 65), (5, 65), (6, 34)] {
        report(acme, number, "04-10", &overdue(days));
    }
    for (number, state) in [(2, "CURRENT"), (5, "CURRENT --correction"), (8, "SETTLED")] {
        report(acme, number, "04-10", state);
    }
    let late = results(acme).await;
    let expected = [
        "None/None: 0 applied, [2, 0, 0, 0]",
        "None/Review: 0 applied, [1, 1, 0, 0]",
        "Review/Review: 0 applied, [0, 1, 0, 1]",
        "unmatched [1, 0, 0, 0], 1 undated",
    ];
    assert_eq!(lines(&late), expected);
    assert_eq!(
        (late.applications_from, late.to),
        (Some(stamp("01-10")), Some(stamp("04-10")))
    );
    let warned = late.measures[1].loans.clone().expect("it is always set");
    assert_eq!(
        [warned.good, warned.bad].map(|it| it.expect("it is always set").balance),
        ["", "700.50"]
    );
    let kept = json(acme, &format!("report person {}", who(2)));
    assert_eq!(
        fields(&kept["checks"], &["apply"]),
        serde_json::json!([["REVIEW"], ["NONE"]])
    );
    let lenient = ReportResultsRequest {
        bad_days: Some(60),
        ..Default::default()
    };
    assert_eq!(
        lines(&results_for(acme, lenient).await)[1],
        "None/Review: 0 applied, [2, 0, 0, 0]"
    );
    let closed = text(
        acme,
        &format!("activity close {} --case-ref A-2 --cause ERROR", who(2)),
    );
    assert_eq!(closed.trim_end(), "removed as a mistake");
    assert_eq!(
        lines(&results(acme).await)[1],
        "None/Review: 0 applied, [0, 1, 0, 0]"
    );
}

#[tokio::test]
async fn the_period_starts_after_a_loan_whose_early_states_were_dropped() {
    let clock = format!("clock.stands_at = '{}'\n", at("06-01"));
    let consortium = found(&["acme"]).configure(&clock).run(1).await;
    let acme = &consortium.nodes[0];
    for (number, day) in [(1, "01-05"), (2, "05-01")] {
        report(
            acme,
            number,
            day,
            &format!("CURRENT --granted-at {}", at(day)),
        );
    }
    assert!(!results(acme).await.period_shortened);

    // A loan keeps 400 states, so these displace its first.
    let raw = v1::RawIdentifier {
        id_type: v1::IdType::IdNumber.into(),
        value: person(1),
    };
    let subject = v1::Subject {
        by: Some(v1::subject::By::Identifier(raw)),
    };
    let loans = (0..400).map(|hour| v1::LoanReport {
        loan: "L-1".into(),
        borrower: Some(interlock_client::Borrower::new([subject.clone()]).into()),
        as_of: Some(Timestamp {
            seconds: stamp("05-01").seconds + hour * 3_600,
            nanos: 0,
        }),
        status: v1::LoanStatus::Current.into(),
        granted_at: Some(stamp("01-05")),
        ..Default::default()
    });
    let request = v1::ReportLoansRequest {
        loans: loans.collect(),
        ..Default::default()
    };
    let mut client = LoansClient::new(acme.channel().await.expect("the node answers"));
    client
        .report_loans(request)
        .await
        .expect("the reports are valid");
    let shortened = results(acme).await;
    assert!(shortened.period_shortened);
    assert_eq!(
        shortened.from,
        Some(Timestamp {
            nanos: 1_000,
            ..stamp("01-05")
        })
    );
    assert_eq!(lines(&shortened), ["unmatched [0, 0, 1, 0], 0 undated"]);
}

#[tokio::test]
async fn wrongful_measures_are_counted_alone_only_if_the_lender_would_have_imposed_them() {
    let consortium = two_lenders().await;
    let (acme, bolt) = (&consortium.nodes[0], &consortium.nodes[1]);
    register(
        acme,
        &[1, 2, 3, 4, 5]
            .map(|it| format!("C-{it},{},\n", person(it)))
            .concat(),
    );
    let flags = [
        (acme, 1, "ERROR"),
        (bolt, 2, "ERROR"),
        (bolt, 3, "ERROR"),
        (bolt, 4, "REPAID"),
    ]
    .map(|(node, number, cause)| {
        (
            node,
            flag(node, &who(number), "CRITICAL", &format!("K-{number}")),
            cause,
        )
    });
    // acme's mistake freezes the fifth customer only together with bolt's flag.
    let [joint, _] = [acme, bolt].map(|node| flag(node, &who(5), "HIGH", "K-5"));
    go_to(&consortium, "01-02").await;
    text(acme, &format!("flag withdraw {joint} --cause ERROR"));
    for (node, id, cause) in &flags {
        text(node, &format!("flag withdraw {id} --cause {cause}"));
    }
    go_to(&consortium, "01-04").await;
    let counts = |it: v1::LenderResults| (it.wrongful_own, it.wrongful_others, it.wrongful_partial);
    assert_eq!(counts(results(acme).await), (1, 3, false));
    let later = ReportResultsRequest {
        from: Some(stamp("01-03")),
        ..Default::default()
    };
    assert_eq!(counts(results_for(acme, later).await), (0, 0, false));
    text(acme, &format!("flag erase {} --ground LAW", flags[0].1));
    assert_eq!(counts(results(acme).await), (0, 4, true));
}

#[tokio::test]
async fn an_import_sends_usable_application_numbers_and_refuses_no_row_for_the_others() {
    let consortium = found(&["acme"]).run(1).await;
    let acme = &consortium.nodes[0];
    // Two borrowers share the number A-1, and the first of them is also checked by phone alone.
    for (borrower, case_ref) in [(2, "A-1"), (3, "A-3"), (4, "A-4"), (5, "A-5")] {
        check(acme, borrower, case_ref);
    }
    let by_phone = format!("activity check --phone 13912340071 --case-ref A-1 {CONSENT}");
    text(acme, &by_phone);
    text(acme, &format!("{by_phone} {}", who(1)));
    let (now, identifier) = (interlock_node_transport::system::clock::now(), person(3));
    let too_long = "A".repeat(129);
    // Only the second loan gets a number that was never checked.
    let rows = [
        (1, "A-1"),
        (2, "B-2"),
        (3, identifier.as_str()),
        (4, too_long.as_str()),
        (5, "B-5"),
        (5, "C-5"),
    ]
    .map(|(it, application)| format!("L-{it},{},{now},CURRENT,{application}\n", person(it)));
    let table = format!(
        "loan,id_number,granted_at,status,application\n{}",
        rows.concat()
    );
    std::fs::write(acme.path("loans.csv"), table).expect("the directory is writable");
    let imported = json(acme, &format!("loan import loans.csv --as-of {now}"));
    assert_eq!(imported["rows"]["applied"], 5, "{imported}");
    assert!(
        imported.to_string().contains("usable application number"),
        "{imported}"
    );
    let expected = [
        "None/None: 5 applied, [0, 0, 4, 0]",
        "unmatched [0, 0, 1, 0], 0 undated",
    ];
    assert_eq!(lines(&results(acme).await), expected);

    // The node names one problem at a time: here the application, and then the other balance.
    for (balance, application) in [(5, ""), (6, identifier.as_str())] {
        let table = format!(
            "loan,id_number,status,balance,application\nL-6,{identifier},CURRENT,{balance},{application}\n"
        );
        std::fs::write(acme.path("loans.csv"), table).expect("the directory is writable");
        let imported = json(acme, &format!("loan import loans.csv --as-of {now}"));
        assert_eq!(imported["rows"]["refused"], 0, "{imported}");
    }
}

#[tokio::test]
async fn invalid_criteria_are_refused_and_simulation_and_losses_are_disclosed() {
    let mut consortium = found(&["acme"])
        .configure("local.simulated = true\n")
        .run(1)
        .await;
    let acme = &mut consortium.nodes[0];
    for (window_days, bad_days, expected) in [
        (Some(0), None, "window_days: expected 1 to 730 days, got 0"),
        (
            Some(731),
            None,
            "window_days: expected 1 to 730 days, got 731",
        ),
        (Some(14), None, "bad_days: expected 1 to 14 days, got 30"),
        (None, Some(0), "bad_days: expected 1 to 90 days, got 0"),
    ] {
        let request = ReportResultsRequest {
            window_days,
            bad_days,
            ..Default::default()
        };
        assert_eq!(
            last_part(acme, request)
                .await
                .expect_err(expected)
                .message(),
            expected
        );
    }
    check(acme, 1, "A-1");
    let simulated = results(acme).await;
    assert_eq!(
        (simulated.unusable_applications, simulated.measures.len()),
        (1, 0)
    );

    let backup = back_up(acme, "one.backup");
    acme.terminate().await;
    start_from_backup(acme, &backup).await;
    text(acme, "store acknowledge --why restored");
    for (from, is_affected) in [(None, true), (Some(stamp("01-01")), false)] {
        let request = ReportResultsRequest {
            from,
            ..Default::default()
        };
        let part = last_part(acme, request).await.expect("a valid request");
        assert_eq!(part.source.map(|it| it.data_lost), Some(is_affected));
    }
}
