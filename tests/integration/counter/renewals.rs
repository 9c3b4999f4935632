//! Leaving out unchanged reports hides no pepper rotation, erasure or refusal.

use std::path::Path;

use interlock_node_transport::system::clock::now;
use interlock_record::{Span, Time};
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::{timestamp, v1};

use super::loan_checks::restore;
use super::losses::{erase, has_copied};
use super::{Backing, Rig, about, all_sent, borrower, counts, document, found, open_disputes};
use crate::governance::peppers;
use crate::support::backups::back_up;
use crate::support::calls::lookup_request;
use crate::support::node::Node;

const ERASED: &str = "erased at the counter";
const REFUSED: &str = "not counted";

/// The first member has shared the loans of persons 1 and 2.
struct Book {
    rig: Rig,
    granted_at: Time,
}

impl Book {
    async fn start(members: usize) -> Self {
        let rig = Rig::new(found(members), Backing::Memory);
        let book = Self {
            rig: rig.run().await,
            granted_at: now().minus(Span::from_days(5)),
        };
        has_copied(book.node()).await;
        book.report([1, 2], now()).await;
        all_sent(book.node()).await;
        book
    }

    fn node(&self) -> &Node {
        self.rig.node(0)
    }

    /// Reports these people's loans as current in one batch, and returns each outcome as text.
    async fn report<const N: usize>(&self, people: [usize; N], as_of: Time) -> [String; N] {
        let loans = people.map(|who| v1::LoanReport {
            loan: format!("L-{who}"),
            borrower: Some(borrower(who, &[])),
            as_of: Some(timestamp(as_of)),
            status: v1::LoanStatus::Current.into(),
            record_activity: true,
            granted_at: Some(timestamp(self.granted_at)),
            ..Default::default()
        });
        let request = v1::ReportLoansRequest {
            loans: loans.into(),
            ..Default::default()
        };
        let mut client = LoansClient::new(self.node().channel().await.expect("the node runs"));
        let answer = client.report_loans(request).await.expect("it answers");
        std::array::from_fn(|index| format!("{:?}", answer.get_ref().outcomes[index]))
    }

    async fn assert_running(&self, expected: [u32; 3]) {
        all_sent(self.node()).await;
        for (who, loans) in (1..).zip(expected) {
            assert_eq!(counts(self.node(), who).await.1, loans, "person {who}");
        }
    }

    async fn restore(&mut self, backup: &Path) {
        all_sent(self.node()).await;
        restore(&mut self.rig.consortium.nodes[0], backup).await;
        has_copied(self.node()).await;
        self.node().ask("store acknowledge --why resent").success();
    }

    /// Stops the counter, so that a queued report would stay in the outbox.
    async fn assert_repeat_is_left_out(mut self, who: usize) {
        all_sent(self.node()).await;
        self.rig.stop_counter().await;
        self.report([who], now()).await;
        assert_eq!(
            self.node()
                .status()
                .await
                .counter
                .expect("a counter")
                .unsent,
            0
        );
    }
}

/// Disputes the person's loan, because a dispute shows the tag that its entry has at the counter.
async fn has_current_tag(node: &Node, who: usize) -> bool {
    let request = v1::DisputeActivityRequest {
        borrower: Some(borrower(who, &[])),
        ..Default::default()
    };
    node.activities()
        .await
        .dispute_activity(request)
        .await
        .expect("it answers");
    let disputes = open_disputes(node).await;
    let dispute = disputes
        .iter()
        .find(|it| it.case_ref == format!("L-{who}"))
        .expect("it is open");
    let request = v1::LookupRequest {
        subjects: vec![document(who)],
        ..lookup_request()
    };
    let found = node
        .platform()
        .await
        .lookup(request)
        .await
        .expect("it answers")
        .into_inner();
    dispute.subject == found.decisions[0].subject
}

#[tokio::test(flavor = "multi_thread")]
async fn the_first_report_after_a_rotation_moves_a_loan_to_the_new_pepper() {
    let mut book = Book::start(2).await;
    book.report([3], now()).await;
    all_sent(book.node()).await;
    peppers::rotate(&mut book.rig.consortium).await;
    has_copied(book.node()).await;

    book.report([1, 3], now()).await;
    all_sent(book.node()).await;
    assert_eq!(counts(book.rig.node(1), 1).await.1, 1);
    assert!(has_current_tag(book.node(), 1).await);
    assert!(
        !has_current_tag(book.node(), 2).await,
        "it has not been reported again"
    );
    book.assert_repeat_is_left_out(3).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn every_report_of_an_erased_loan_warns_even_after_a_restore() {
    let mut book = Book::start(1).await;
    let backup = back_up(book.node(), "backup");
    // The backup lacks loan 3, so only a tombstone tells the restored node of its erasure.
    for who in [2, 3] {
        erase(book.node(), who, "LAW").await;
    }
    for night in 0..4 {
        if night == 2 {
            book.restore(&backup).await;
        }
        let outcomes = book.report([3, 1, 2], now()).await;
        assert_eq!(
            outcomes.map(|it| it.contains(ERASED)),
            [true, false, true],
            "night {night}"
        );
        book.assert_running([1, 0, 0]).await;
    }
    book.assert_repeat_is_left_out(1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn every_report_that_precedes_a_forgotten_close_warns() {
    let mut book = Book::start(1).await;
    let first = now();
    let backup = back_up(book.node(), "backup");
    let second = now();
    about(
        book.node(),
        2,
        "activity close --case-ref L-2 --cause REPAID",
    );
    book.restore(&backup).await;

    for as_of in [first, second] {
        let outcomes = book.report([1, 2, 3], as_of).await;
        assert_eq!(
            outcomes.map(|it| it.contains(REFUSED)),
            [false, true, false]
        );
        book.assert_running([1, 0, 1]).await;
    }
    let outcomes = book.report([1, 2, 3], now()).await;
    assert_eq!(outcomes.map(|it| it.contains(REFUSED)), [false; 3]);
    book.assert_running([1, 1, 1]).await;
    book.assert_repeat_is_left_out(2).await;
}
