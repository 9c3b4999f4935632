//! Loans that are no longer reported: who is told, and when they end.

use std::ops::Range;

use interlock_client::view::ListView;
use interlock_client::{Borrower, Client, PreviewLoans, timestamp};
use interlock_record::Span;
use interlock_test_support::process;
use interlock_wire::v1::{self, LoanStatus, Measure};

use super::Lender;
use crate::support::approvals::{approval, owner, pending, staff};
use crate::support::governed::outcome;
use crate::support::node::program;
use crate::support::tokens::create;
use crate::year::book::{Loan, id_number, loan_number};

const NIGHTLY: &str = "nightly";

impl Lender {
    /// A report on a loan that is this many days overdue.
    fn report(&self, who: usize, days_overdue: u16) -> v1::LoanReport {
        let now = self.setup.now();
        let mut loan = Loan::new(who, "2089-01-01T00:00:00Z".parse().expect("a time"));
        loan.status = LoanStatus::Overdue;
        loan.due_at = now.minus(Span::from_days(days_overdue));
        loan.report(now)
    }

    /// The loan of borrower 0 is 60 days overdue. The others are paid on time.
    fn book(&self, borrowers: Range<usize>) -> Vec<v1::LoanReport> {
        borrowers
            .map(|who| self.report(who, if who == 0 { 60 } else { 0 }))
            .collect()
    }

    async fn send_list(&self, name: &str, reports: Vec<v1::LoanReport>) -> ListView {
        let on_outcome = |loan: &str, outcome: interlock_client::view::LoanOutcomeView| {
            assert_eq!(outcome.why, None, "{loan}");
        };
        let list = self
            .backend
            .report_complete_list(name, self.setup.now(), reports, on_outcome);
        let list = list.await.expect("it is answered");
        self.setup.settle().await;
        list
    }

    /// Sends a list in one call.
    async fn send_call(&self, loans: Vec<v1::LoanReport>, list: v1::CompleteList) -> ListView {
        let list = Some(v1::CompleteList {
            name: NIGHTLY.to_owned(),
            as_of: list.as_of.or(Some(timestamp(self.setup.now()))),
            ..list
        });
        let request = v1::ReportLoansRequest {
            loans,
            list,
            ..Default::default()
        };
        let answer = self.backend.call(&request).await.and_then(ListView::of);
        answer.expect("it is answered")
    }

    fn other_lender(&self) -> Client {
        owner(&self.setup.nodes[1]).with_timeout(crate::DEADLINE)
    }

    /// What another lender learns about a borrower: the measure, and the running loans.
    async fn seen_elsewhere(&self, who: usize) -> (Measure, u32) {
        let request = v1::LookupRequest {
            subjects: vec![id_number(who)],
            purpose: "account review".to_owned(),
            consent: "terms-1".to_owned(),
            ..Default::default()
        };
        let found = self
            .other_lender()
            .call(&request)
            .await
            .expect("it is answered");
        let request = v1::CheckApplicationRequest {
            applicant: Some(v1::Applicant {
                identifiers: vec![id_number(who)],
                ..Default::default()
            }),
            case_ref: format!("A-{who}"),
            purpose: "loan application".to_owned(),
            consent: "terms-1".to_owned(),
            attributes: true,
            ..Default::default()
        };
        let check = self
            .other_lender()
            .call(&request)
            .await
            .expect("it is answered");
        let attributes = check.attributes.expect("the check has attributes");
        (found.decisions[0].apply(), attributes.running_loans)
    }

    fn stale_loans(&self) -> String {
        let line = [
            "export",
            "stale-loans",
            "--by",
            "li",
            "--why",
            "check",
            "--node",
        ];
        let sheet = process::run(program().args(line).arg(self.node().api()));
        sheet.expect("it is exported").replace('"', "")
    }
}

fn totals(list: &ListView) -> [u64; 4] {
    assert!(list.finished, "{list:?}");
    [list.absent, list.overdue, list.unconfirmed, list.ended]
}

#[tokio::test(flavor = "multi_thread")]
async fn an_absent_loan_is_named_at_once_and_supports_no_lock_after_seven_days() {
    let lender = Lender::start().await;
    let written_off = v1::LoanReport {
        status: LoanStatus::WrittenOff.into(),
        ..lender.report(2, 200)
    };
    let leaving = vec![
        lender.report(0, 60),
        lender.report(1, 100),
        written_off,
        lender.report(3, 0),
    ];
    let request = v1::ReportLoansRequest {
        loans: [0, 1].map(|who| lender.report(who, 100)).into(),
        ..Default::default()
    };
    lender
        .other_lender()
        .call(&request)
        .await
        .expect("it is answered");
    lender
        .send_list(NIGHTLY, [leaving, lender.book(4..10)].concat())
        .await;

    for hours in [24, 6 * 24] {
        lender.wait(hours).await;
        let list = lender.send_list(NIGHTLY, lender.book(4..10)).await;
        assert_eq!(totals(&list), [3, 2, 0, 0]);
        assert!(list.loans.iter().map(|it| &it.loan).eq(["L-0", "L-1"]));
    }
    let today = lender.expect(&[("ABSENT_LOANS", 2)]).await;
    assert!(today.contains("flags begin to end on"), "{today}");
    let stale = lender.stale_loans();
    assert!(
        stale.contains("L-1,") && stale.contains(",nightly,2090-01-02"),
        "{stale}"
    );
    let listed = lender.backend.call(&v1::ListDisputedLoansRequest {}).await;
    assert_eq!(listed.expect("it is answered").absent.len(), 2);
    assert_eq!(lender.seen_elsewhere(0).await, (Measure::Lock, 2));

    lender.wait(24).await;
    let list = lender.send_list(NIGHTLY, lender.book(4..10)).await;
    assert_eq!(totals(&list), [0, 0, 0, 3]);
    lender.expect(&[]).await;
    assert_eq!(lender.seen_elsewhere(0).await, (Measure::ReduceLimit, 1));
    assert_eq!(lender.seen_elsewhere(1).await, (Measure::ReduceLimit, 1));
    assert_eq!(lender.seen_elsewhere(2).await, (Measure::ReduceLimit, 1));
    assert_eq!(lender.seen_elsewhere(3).await, (Measure::None, 0));

    // The CRITICAL flag may be that of a charge-off, so it continues in a milder form.
    let stored = lender
        .backend
        .loans(vec![loan_number(1)])
        .await
        .expect("it is answered");
    let flag = stored[0].flag.as_ref().expect("a flag");
    assert_eq!(flag.applied_measure, interlock_record::Measure::ReduceLimit);
    let audit = owner(lender.node())
        .call(&v1::ListAuditRequest::default())
        .await;
    let entries = audit.expect("it is answered").entries;
    assert!(
        entries.iter().any(|it| it.act == "ABSENT_LOANS_ENDED"),
        "{entries:?}"
    );

    lender.wait(24).await;
    lender.send_list(NIGHTLY, lender.book(0..10)).await;
    assert_eq!(lender.seen_elsewhere(0).await, (Measure::Lock, 2));
    assert_eq!(lender.seen_elsewhere(3).await, (Measure::None, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn without_lists_one_flagged_loan_that_misses_its_reports_is_named_and_stays() {
    let lender = Lender::start().await;
    let reporting = |loans| v1::ReportLoansRequest {
        loans,
        ..Default::default()
    };
    lender.send(&reporting(lender.book(0..30))).await;
    lender.wait(10 * 24).await;
    lender.send(&reporting(lender.book(1..30))).await;

    lender.expect(&[("UNREPORTED_ARREARS", 1)]).await;
    assert!(lender.stale_loans().contains("L-0,"));
    assert_eq!(lender.seen_elsewhere(0).await, (Measure::Review, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_monthly_product_and_a_job_that_stops_end_nothing() {
    let lender = Lender::start().await;
    lender.send_list("monthly", lender.book(0..2)).await;
    for days in [0, 1, 8] {
        lender.wait(days * 24).await;
        let list = lender.send_list(NIGHTLY, lender.book(2..30)).await;
        assert_eq!(totals(&list), [0; 4]);
    }

    // For two weeks, the job loses a batch, or does not reach its last call.
    for _ in 0..2 {
        lender.wait(7 * 24).await;
        let size = v1::CompleteList {
            size: Some(28),
            ..Default::default()
        };
        let list = lender.send_call(lender.book(3..30), size).await;
        assert_eq!((list.finished, list.received, list.absent), (false, 27, 0));
    }
    lender.wait(7 * 24).await;
    assert_eq!(
        totals(&lender.send_list(NIGHTLY, lender.book(2..30)).await),
        [0; 4]
    );
    assert_eq!(
        totals(&lender.send_list("monthly", lender.book(0..2)).await),
        [0; 4]
    );
    assert_eq!(lender.seen_elsewhere(0).await, (Measure::Review, 1));
    assert_eq!(lender.seen_elsewhere(2).await, (Measure::None, 1));

    // Now the node knows how often each list comes.
    lender.wait(20 * 24).await;
    lender.send_list(NIGHTLY, lender.book(2..30)).await;
    lender.expect(&[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_third_of_the_book_ends_only_after_two_people_confirm_it() {
    let lender = Lender::start().await;
    lender.send_list(NIGHTLY, lender.book(0..30)).await;
    for days in [1, 8, 22] {
        lender.wait(days * 24).await;
        let list = lender.send_list(NIGHTLY, lender.book(10..30)).await;
        assert_eq!(totals(&list), [10, 1, 10, 0]);

        // A loan that is reported in between is absent anew, but has still vanished with the others.
        if days == 1 {
            lender.send(&lender.current([5])).await;
        }
    }
    lender
        .expect(&[("UNCONFIRMED_LIST", 10), ("ABSENT_LOANS", 1)])
        .await;
    assert_eq!(lender.seen_elsewhere(0).await, (Measure::Review, 1));

    let confirmation = v1::ReportLoansRequest {
        list: Some(v1::CompleteList {
            name: NIGHTLY.to_owned(),
            confirm: true,
            ..Default::default()
        }),
        ..Default::default()
    };
    let refused = lender
        .backend
        .call(&confirmation)
        .await
        .expect_err("it is no person");
    assert!(refused.to_string().contains("only a person"), "{refused}");
    let clerk = staff(lender.node(), "zhao", "flag").with_reason("the cards are sold");
    let request = approval(pending(clerk.call(&confirmation).await));
    let waiting = clerk
        .call(&PreviewLoans(confirmation))
        .await
        .and_then(ListView::of);
    assert_eq!(waiting.expect("it is answered").unconfirmed, 10);
    let approver = staff(lender.node(), "qian", "review,flag");
    approver.call(&request).await.expect("it is approved");

    let token = create(lender.node(), "sun", &["--person", "sun", "--role", "flag"]);
    let line = format!(
        "loan confirm-absent nightly --why sold -o json --node {}",
        lender.node().api()
    );
    let repeated = outcome(
        program()
            .env("INTERLOCK_TOKEN", token)
            .args(line.split(' ')),
    )
    .success();
    assert_eq!(repeated["list"]["unconfirmed"], 0);

    lender.wait(24).await;
    let list = lender.send_list(NIGHTLY, lender.book(10..30)).await;
    assert_eq!(totals(&list), [0, 0, 0, 10]);
    assert_eq!(lender.seen_elsewhere(0).await, (Measure::None, 0));
    lender.expect(&[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_does_not_count_for_a_loan_whose_row_is_refused_or_unsent() {
    let lender = Lender::start().await;
    lender.send_list(NIGHTLY, lender.book(0..10)).await;
    let first = lender.setup.now();

    lender.wait(24).await;
    let mut loans = lender.book(3..10);
    loans[0].borrower = None;
    let list = v1::CompleteList {
        size: Some(7),
        unreported: vec![loan_number(0)],
        unreported_borrowers: vec![Borrower::from(id_number(1)).into()],
        ..Default::default()
    };
    assert_eq!(totals(&lender.send_call(loans, list).await), [1, 0, 0, 0]);
    let stored = lender
        .backend
        .loans(vec![loan_number(2)])
        .await
        .expect("it is answered");
    assert!(stored[0].absence.is_some());

    let earlier = v1::CompleteList {
        as_of: Some(timestamp(first)),
        size: Some(0),
        ..Default::default()
    };
    assert!(!lender.send_call(Vec::new(), earlier).await.finished);
}

#[tokio::test(flavor = "multi_thread")]
async fn complete_lists_end_the_loans_that_a_restore_brings_back() {
    let mut lender = Lender::start().await;
    lender.send_list(NIGHTLY, lender.book(0..10)).await;
    lender.setup.back_up(0).await;

    lender.wait(24).await;
    let mut book = lender.book(0..10);
    for report in &mut book[..2] {
        report.set_status(LoanStatus::Settled);
        (report.days_overdue, report.applied_measure) = (0, None);
    }
    lender.send_list(NIGHTLY, book).await;

    lender.setup.restore(0).await;
    let token = create(lender.node(), "restored", &["--backend", "--role", "flag"]);
    let backend = owner(lender.node()).with_timeout(crate::DEADLINE);
    lender.backend = backend.with_token(&token).expect("the token is valid");
    for days in [1, 7] {
        lender.wait(days * 24).await;
        let as_of = lender.setup.now();
        let list =
            lender
                .backend
                .report_complete_list(NIGHTLY, as_of, lender.book(2..10), |_, _| {});
        assert_eq!(
            totals(&list.await.expect("it is answered")),
            [2, 1, 0, 0],
            "the node is degraded"
        );
    }

    lender
        .node()
        .ask("store acknowledge --why restored --yes")
        .success();
    lender.wait(24).await;
    let list = lender.send_list(NIGHTLY, lender.book(2..10)).await;
    assert_eq!(totals(&list), [0, 0, 0, 2]);
    let stored = lender
        .backend
        .loans(vec![loan_number(0), loan_number(1)])
        .await;
    assert!(stored.expect("it is answered").iter().all(|it| !it.running));
    for who in 0..2 {
        assert_eq!(lender.seen_elsewhere(who).await, (Measure::None, 0));
    }
}
