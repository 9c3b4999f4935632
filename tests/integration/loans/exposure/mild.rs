//! Borrowers whose arrears elsewhere are too mild for a measure.

use interlock_wire::timestamp;
use interlock_wire::v1::{self, ExportExposureRequest, LoanStatus, Measure};

use super::{ACME, BOLT, Lenders, export, figures, logged, owing, request};
use crate::importing::person;
use crate::support::approvals::owner;
use crate::support::commands::{audit_log, cli, json};

fn with_mild() -> ExportExposureRequest {
    ExportExposureRequest {
        include_mild: true,
        ..request()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn unpaid_arrears_without_a_measure_are_a_group_of_their_own() {
    let it = Lenders::start(|_| {}).await;
    let [acme, bolt, _] = &it.0.nodes[..] else {
        unreachable!("there are three");
    };
    let elsewhere = [
        it.overdue("B-1", 1, 65),
        it.overdue("B-2", 2, 5),
        it.overdue("B-3", 3, 5),
        it.overdue("B-4", 4, 5),
    ];
    it.report(BOLT, elsewhere).await;
    let late_report = it.overdue("B-5", 5, 5);

    it.next_day().await;
    let ends = [
        it.current("B-3", 3),
        it.loan("B-4", 4, LoanStatus::ReportedInError, 0),
        it.current("B-5", 5),
    ];
    it.report(BOLT, ends).await;
    let history = v1::ReportLoansRequest {
        loans: vec![late_report],
        ..Default::default()
    };
    owner(bolt).call(&history).await.expect("it is answered");
    let fraud = "--reason FRAUD_SUSPECTED --severity LOW --confidence 100 --applied-measure REVIEW";
    let who = person(6);
    json(
        bolt,
        &format!("flag raise --id-number {who} {fraud} --notice-ref N-1"),
    );

    let book = [
        owing("100", it.current("measure", 1)),
        owing("20", it.current("mild", 2)),
        // So small a sum raises no flag.
        owing("0.5", it.loan("lost", 2, LoanStatus::WrittenOff, 0)),
        it.current("repaid", 3),
        it.current("withdrawn", 4),
        it.current("history", 5),
        it.current("no arrears", 6),
        it.overdue("late only here", 7, 5),
    ];
    it.report(ACME, book).await;
    it.0.settle().await;

    let (rows, usual_totals) = export(&owner(acme), request()).await;
    assert_eq!(rows.keys().collect::<Vec<_>>(), ["measure"]);
    assert_eq!(usual_totals.mild, None);

    let earlier = logged(&owner(acme)).await.len();
    let (rows, mut totals) = export(&owner(acme), with_mild()).await;
    let groups: Vec<_> = rows.values().map(|it| (&*it.loan, it.mild)).collect();
    assert_eq!(groups, [("measure", false), ("mild", true)]);
    let arrears = rows["mild"].worst_arrears.expect("they are the reason");
    assert_eq!((arrears.min_days, arrears.repaid), (1, false));
    assert_eq!(rows["mild"].worst_measure(), Measure::None);
    assert_eq!(figures(totals.mild.take().as_ref()), (1, 1, "20.00", 0));
    assert_eq!(totals, usual_totals);

    let entry = audit_log(acme).await.pop().expect("an entry");
    assert_eq!(entry.detail, "exposure with mild arrears");
    let lookups = logged(&owner(acme)).await.split_off(earlier);
    let mut answers: Vec<_> = lookups.iter().map(v1::LoggedLookup::apply).collect();
    answers.sort();
    assert_eq!(answers, [Measure::None, Measure::Review]);
    assert_eq!(it.count().await, 1);

    let with_measure = ExportExposureRequest {
        min_measure: Measure::Observe.into(),
        ..with_mild()
    };
    assert_eq!(it.numbers(with_measure).await, ["measure"]);

    let csv = cli(acme, "", "export exposure --purpose test --include-mild");
    let csv = csv.expect("it is exported");
    let mild_cell = |start: &str| {
        let line = csv.lines().find(|it| it.contains(start)).expect(start);
        // Only `result` follows it.
        line.rsplit(',').nth(1).expect("a cell")
    };
    assert_eq!(mild_cell("days_overdue"), "\"mild\"");
    assert_eq!(mild_cell("\"mild\",\"CURRENT"), "\"true\"");
    assert_eq!(mild_cell("\"measure\",\"CURRENT"), "\"false\"");

    let page = cli(acme, "", "report exposure --purpose test --lang en").expect("a page");
    for expected in [
        "1 of our 7 running loans is at risk",
        "One running loan is listed separately",
        "<h2>Mild arrears elsewhere, no measure</h2>",
    ] {
        assert!(page.contains(expected), "{expected}: {page}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn mild_arrears_are_news_when_they_begin_but_not_after_a_measure() {
    let it = Lenders::start(|_| {}).await;
    let book = [
        it.current("same", 1),
        it.current("better", 2),
        it.current("first", 3),
    ];
    it.report(ACME, book).await;
    it.report(BOLT, [it.overdue("B-1", 1, 5), it.overdue("B-2", 2, 35)])
        .await;

    let since = it.next_day().await;
    it.next_day().await;
    let elsewhere = [
        it.overdue("B-1", 1, 7),
        it.overdue("B-2", 2, 7),
        it.overdue("B-3", 3, 1),
    ];
    it.report(BOLT, elsewhere).await;
    it.report(ACME, [it.current("new loan", 1)]).await;
    it.0.settle().await;

    let news = ExportExposureRequest {
        news_since: Some(timestamp(since)),
        ..with_mild()
    };
    assert_eq!(it.numbers(news).await, ["first", "new loan"]);
    assert_eq!(it.numbers(with_mild()).await.len(), 4);
}
