//! The loans that do not entitle their lender to watch the borrower.

use interlock_record::{Span, hex, unhex};
use interlock_wire::v1::{self, ActivityKind, DisputeGround, EraseGround};

use super::{ACME, BOLT, Lenders};
use crate::importing::person;
use crate::support::approvals::{owner, staff};
use crate::support::commands::json;
use crate::year::book::id_number;

fn shared(report: v1::LoanReport) -> v1::LoanReport {
    v1::LoanReport {
        record_activity: true,
        keep_private: false,
        ..report
    }
}

impl Lenders {
    /// Gives each of these borrowers a measure.
    async fn flag_elsewhere(&self, borrowers: impl Iterator<Item = usize>) {
        let loans = borrowers.map(|who| self.overdue(&format!("B-{who}"), who, 65));
        self.report(BOLT, loans).await;
    }

    /// Reports acme's loans, whatever the results.
    async fn send(&self, loans: Vec<v1::LoanReport>) {
        let request = v1::ReportLoansRequest {
            loans,
            ..Default::default()
        };
        let answer = owner(&self.0.nodes[ACME]).call(&request).await;
        answer.expect("it is answered");
        self.0.settle().await;
    }

    /// The id of acme's only flag on a borrower.
    fn own_flag(&self, who: usize) -> String {
        let line = format!("flag get --id-number {}", person(who));
        let flags = json(&self.0.nodes[ACME], &line);
        let id = flags["flags"][0]["statement"].as_str().expect("an id");
        id.to_owned()
    }

    /// The id of a shared loan's entry.
    async fn entry(&self, number: &str, who: usize) -> String {
        let request = v1::RecordActivityRequest {
            activities: vec![v1::ActivityDraft {
                subject: Some(id_number(who)),
                kind: ActivityKind::Granted.into(),
                case_ref: number.to_owned(),
                ..Default::default()
            }],
            ..Default::default()
        };
        let answer = owner(&self.0.nodes[ACME]).call(&request).await;
        hex(&answer.expect("it is answered").statements[0])
    }

    async fn dispute_flag(&self, who: usize, ground: DisputeGround) {
        let request = v1::OpenDisputeRequest {
            flag: unhex(&self.own_flag(who)).expect("an id"),
            ground: ground.into(),
            ..Default::default()
        };
        let answer = owner(&self.0.nodes[BOLT]).call(&request).await;
        answer.expect("the dispute is opened");
    }

    async fn dispute_entry(&self, who: usize, ground: DisputeGround) {
        let request = v1::DisputeActivityRequest {
            subject: Some(id_number(who)),
            kind: ActivityKind::Granted.into(),
            ground: ground.into(),
            ..Default::default()
        };
        let answer = owner(&self.0.nodes[BOLT]).call(&request).await;
        assert_eq!(answer.expect("the dispute is opened").disputed, 1);
    }

    /// Upholds the open disputes of the loans whose numbers say so.
    async fn uphold(&self) {
        let acme = owner(&self.0.nodes[ACME]);
        let request = v1::ListDisputesRequest {
            own_only: true,
            ..Default::default()
        };
        let open = acme.call(&request).await.expect("it is answered").disputes;
        for dispute in open.into_iter().filter(|it| it.case_ref.contains("upheld")) {
            let request = v1::ResolveDisputeRequest {
                flag: dispute.flag,
                outcome: v1::Outcome::Upheld.into(),
                ..Default::default()
            };
            acme.call(&request).await.expect("it is upheld");
        }
        self.0.settle().await;
    }

    async fn erase(&self, id: &str, ground: EraseGround) {
        let request = v1::EraseRequest {
            statement: unhex(id).expect("an id"),
            ground: ground.into(),
            ..Default::default()
        };
        let answer = owner(&self.0.nodes[ACME]).call(&request).await;
        answer.expect("the erasure is accepted");
    }

    /// Checks the export, and the count that Today shows.
    async fn assert_listed(&self, expected: &[&str]) {
        assert_eq!(self.rows().await.keys().collect::<Vec<_>>(), expected);
        assert_eq!(self.recount().await, expected.len() as u64);
    }
}

/// Lets acme's socket answer disputes and erase without a second person.
async fn start() -> Lenders {
    Lenders::start(|config| config["local"]["strict_four_eyes"] = false.into()).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_denied_loan_is_left_out_until_it_is_reinstated() {
    let it = start().await;
    let book = || {
        vec![
            it.overdue("flag upheld", 1, 35),
            it.current("her own loan", 1),
            it.overdue("flag lapsed", 2, 35),
            it.overdue("repayment upheld", 3, 35),
            shared(it.current("entry upheld", 4)),
            shared(it.current("entry lapsed", 5)),
        ]
    };
    it.flag_elsewhere(1..=5).await;
    it.send(book()).await;

    it.dispute_flag(1, DisputeGround::NotMine).await;
    it.dispute_flag(2, DisputeGround::NotMine).await;
    it.dispute_flag(3, DisputeGround::Repaid).await;
    it.dispute_entry(4, DisputeGround::NotMine).await;
    it.dispute_entry(5, DisputeGround::NotMine).await;
    it.0.settle().await;
    it.0.poll_counter(ACME).await;
    assert_eq!(it.rows().await.len(), 6);

    it.uphold().await;
    it.assert_listed(&[
        "entry lapsed",
        "flag lapsed",
        "her own loan",
        "repayment upheld",
    ])
    .await;

    it.0.advance(it.0.now().plus(Span::from_days(21))).await;
    let undenied = ["entry lapsed", "her own loan", "repayment upheld"];
    it.assert_listed(&undenied).await;
    it.send(book()).await;
    it.assert_listed(&undenied).await;

    let reinstatement = v1::ReportLoansRequest {
        reinstate: Some(v1::LoanReinstatement {
            loan: "flag lapsed".to_owned(),
            notice_ref: "N-2".to_owned(),
        }),
        ..Default::default()
    };
    let clerk = staff(&it.0.nodes[ACME], "li", "flag");
    clerk.call(&reinstatement).await.expect("it is reinstated");
    assert!(it.rows().await.contains_key("flag lapsed"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_loan_without_consent_is_left_out_until_a_correction_shares_it() {
    let it = start().await;
    let book = || {
        vec![
            shared(it.current("entry", 1)),
            it.current("other loan", 1),
            shared(it.current("entry by law", 2)),
            it.overdue("flag", 3, 35),
            it.overdue("flag by law", 4, 35),
        ]
    };
    it.flag_elsewhere(1..=4).await;
    it.send(book()).await;
    assert_eq!(it.rows().await.len(), 5);

    let withdrawn = EraseGround::ConsentWithdrawn;
    it.erase(&it.entry("entry", 1).await, withdrawn).await;
    it.erase(&it.entry("entry by law", 2).await, EraseGround::Law)
        .await;
    it.erase(&it.own_flag(3), withdrawn).await;
    it.erase(&it.own_flag(4), EraseGround::Law).await;
    let with_consent = ["entry by law", "flag by law", "other loan"];
    it.assert_listed(&with_consent).await;

    it.next_day().await;
    it.send(book()).await;
    it.assert_listed(&with_consent).await;

    it.next_day().await;
    let corrections = [it.current("entry", 1), it.overdue("flag", 3, 37)];
    let corrections = corrections.map(|report| v1::LoanReport {
        correction: true,
        ..shared(report)
    });
    it.send(corrections.into()).await;
    assert_eq!(it.rows().await.len(), 5);
}
