//! The loans that 4a2fdde6 has stored have no standing, and those that are not shared have no number.
//!
//! A loan's number is also a part of its borrower's passport number. These loans lost a dispute:
//!
//! | loan | disputed | ground | outcome | since then |
//! | --- | --- | --- | --- | --- |
//! | `details` | its flag | `WRONG_DETAILS` | upheld | a report had no effect |
//! | `denied` | its flag | none | upheld | a report had no effect |
//! | `renewed` | its flag | none | upheld | flagged again with `new_facts` |
//! | `ignored` | its flag | none | lapsed | flagged again |
//! | `entry` | its activity | none | lapsed | |
//! | `other` | its activity | `OTHER` | upheld | |

use std::path::Path;

use interlock_client::{Borrower, Client, IdType, identifier};
use interlock_record::{Span, Time};
use interlock_wire::timestamp;
use interlock_wire::v1::{self, DiagnosticCode, LoanResult, LoanStatus};

use super::counter::{Counter, has_drained};
use super::fixture::Released;
use super::releases::STANDING_4A2FDDE6;
use crate::eventually;
use crate::loans::exposure::{export, request};
use crate::support::approvals::owner;
use crate::support::commands::json;
use crate::support::node::{Node, PROGRAM};
use crate::support::stepped_clock::step;

/// When the loans were granted, and first reported.
const GRANTED_AT: &str = "2090-01-03T01:00:00Z";

#[tokio::test(flavor = "multi_thread")]
async fn a_loan_gets_its_number_from_a_repeated_report() {
    let released = Released::unpack(&STANDING_4A2FDDE6);
    let nodes = released.start().await;
    let acme = &nodes[0].node;
    let at_risk = async |request| -> Vec<String> {
        export(&owner(acme), request).await.0.into_keys().collect()
    };
    assert_eq!(at_risk(request()).await, [""]);

    let report = "loan report unshared --passport USA-unshared1 --status CURRENT";
    json(acme, &format!("{report} --as-of {GRANTED_AT}"));
    assert_eq!(at_risk(request()).await, ["unshared"]);
    let news = v1::ExportExposureRequest {
        news_since: Some(timestamp(day(31))),
        ..request()
    };
    assert!(at_risk(news).await.is_empty());
}

mod ci {
    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn loans_have_their_standing_after_an_upgrade() {
        Box::pin(super::loans_have_their_standing_after_an_upgrade()).await;
    }
}

async fn loans_have_their_standing_after_an_upgrade() {
    let release = &STANDING_4A2FDDE6;
    let released = Released::unpack(release);
    let _counter = Counter::start(&released, Path::new(PROGRAM), release.now).await;
    let nodes = released.start().await;
    let acme = &nodes[0].node;

    let names = ["details", "denied", "renewed", "ignored", "entry", "other"];
    let loans = names.map(|name| Loan::new(acme, name));
    let [details, denied, renewed, ignored, entry, other] = &loans;
    eventually("the copies of entries are indexed", async || {
        let listed = listed(acme).await;
        (listed == ["entry", "other"])
            .then_some(())
            .ok_or(listed.join(" "))
    })
    .await;
    let is_denied = async |loan: &Loan| loan.standing().await.block.map(|it| it.denied);
    assert_eq!(is_denied(details).await, Some(false));
    assert_eq!(is_denied(denied).await, Some(true));
    assert_eq!(is_denied(renewed).await, None);
    assert_eq!(is_denied(ignored).await, None);
    assert_eq!(is_denied(other).await, Some(false));
    let uncounted = entry.standing().await.uncounted;
    assert_eq!(uncounted.map(|it| it.permanent), Some(false));

    let applied = (LoanResult::Applied, None);
    let blocked = (
        LoanResult::NotInEffect,
        Some(DiagnosticCode::LoanDisputeUpheld),
    );
    let warned = (LoanResult::Applied, Some(DiagnosticCode::LoanNotCounted));
    let expected = [blocked, blocked, applied, applied, warned];
    for (loan, expected) in loans.iter().zip(expected) {
        assert_eq!(loan.report(day(31), 71).await, expected, "{}", loan.name);
    }
    has_drained(&nodes[0]).await;

    for node in &nodes {
        let stepped = step(&node.node, &day(40).to_string()).await;
        stepped.expect("the clock moves");
    }
    assert_eq!(listed(acme).await, ["denied", "details", "entry", "other"]);
    for (loan, expected) in [(details, applied), (denied, blocked)] {
        loan.report(day(35), 0).await;
        assert_eq!(loan.report(day(40), 2).await, expected, "{}", loan.name);
    }
}

/// So many days after the loans were granted. The data ends on day 31.
fn day(day: u16) -> Time {
    let granted_at: Time = GRANTED_AT.parse().expect("a time");
    granted_at.plus(Span::from_days(day))
}

/// A loan at its lender's node.
struct Loan {
    name: &'static str,
    lender: Client,
}

impl Loan {
    fn new(node: &Node, name: &'static str) -> Self {
        let lender = owner(node).with_timeout(crate::DEADLINE);
        Self { name, lender }
    }

    async fn report(&self, as_of: Time, days_overdue: u32) -> (LoanResult, Option<DiagnosticCode>) {
        let passport = identifier(IdType::Passport, format!("USA-{}1", self.name));
        let mut report = v1::LoanReport {
            loan: self.name.to_owned(),
            borrower: Some(Borrower::new([passport]).into()),
            as_of: Some(timestamp(as_of)),
            status: LoanStatus::Current.into(),
            days_overdue,
            record_activity: true,
            granted_at: Some(timestamp(day(0))),
            notice_ref: "N-1".to_owned(),
            ..Default::default()
        };
        if days_overdue > 0 {
            report.set_status(LoanStatus::Overdue);
            report.set_applied_measure(v1::Measure::Lock);
        }

        let request = v1::ReportLoansRequest {
            loans: vec![report],
            ..Default::default()
        };
        let answer = self.lender.call(&request).await.expect("it is answered");
        let outcome = &answer.outcomes[0];
        let code = outcome.why_diagnostic.as_ref().map(v1::Diagnostic::code);
        (outcome.result(), code)
    }

    async fn standing(&self) -> v1::LoanStanding {
        let loans = vec![self.name.to_owned()];
        let answer = self.lender.call(&v1::GetLoansRequest { loans }).await;
        let loan = answer.expect("it is answered").loans.remove(0);
        loan.standing.unwrap_or_default()
    }
}

async fn listed(node: &Node) -> Vec<String> {
    crate::standing::listed(&owner(node))
        .await
        .into_keys()
        .collect()
}
