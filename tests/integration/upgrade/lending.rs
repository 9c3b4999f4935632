//! Lenders check applications, report loans and look borrowers up. Every answer that is not marked as
//! degraded or incomplete must be what the acknowledged calls imply.

use std::cell::{Cell, RefCell};
use std::fmt::Debug;
use std::sync::Arc;

use futures_util::future::join_all;
use interlock_node_transport::system::clock::now;
use interlock_record::{Span, Time};
use interlock_torture::callers::{is_degraded, is_transient};
use interlock_torture::consent::{NOTICE, check_request, lookup_request};
use interlock_torture::consortium::Consortium;
use interlock_torture::node::Node;
use interlock_wire::timestamp;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::{self, DegradedReason, IdType, LoanResult, LoanStatus, Measure};
use tonic::Status;

use super::deployment::MEMBERS;
use crate::eventually;
use crate::importing::person;

/// Someone who applies at two members, and borrows from the first.
#[derive(Debug, Clone, Copy)]
struct Borrower {
    number: usize,
    /// The loan's last acknowledged status, once there is a loan.
    status: Option<LoanStatus>,
}

/// What a check counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Counts {
    lenders: u32,
    loans: u32,
}

impl Borrower {
    const fn lender(self) -> &'static str {
        MEMBERS[self.number % MEMBERS.len()]
    }

    const fn competitor(self) -> &'static str {
        MEMBERS[(self.number + 1) % MEMBERS.len()]
    }

    fn document(self) -> v1::Subject {
        let identifier = v1::RawIdentifier {
            id_type: IdType::IdNumber.into(),
            value: person(self.number),
        };
        v1::Subject {
            by: Some(v1::subject::By::Identifier(identifier)),
        }
    }

    fn is_overdue(self) -> bool {
        self.status == Some(LoanStatus::Overdue)
    }

    fn expected_measure(self) -> Measure {
        if self.is_overdue() {
            Measure::Review
        } else {
            Measure::None
        }
    }

    fn expected_counts(self) -> Counts {
        Counts {
            lenders: 2,
            loans: self.is_overdue().into(),
        }
    }
}

/// The backends of all members.
pub(super) struct Lending {
    consortium: Arc<Consortium>,
    started_at: Time,
    /// How many borrowers have applied for a loan from each member.
    applicants: [Cell<usize>; MEMBERS.len()],
    /// The borrowers whose last write has been seen at both members.
    book: RefCell<Vec<Borrower>>,
    /// Counts the attempts, which go to a cluster's nodes in turn.
    attempts: Cell<usize>,
}

impl Lending {
    pub(super) fn new(consortium: &Arc<Consortium>) -> Self {
        Self {
            consortium: consortium.clone(),
            started_at: now(),
            applicants: Default::default(),
            book: RefCell::default(),
            attempts: Cell::new(0),
        }
    }

    /// Keeps every member lending until `event` is over.
    pub(super) async fn during(&self, event: impl Future<Output = ()>) {
        let is_over = &Cell::new(false);
        let lenders = join_all((0..MEMBERS.len()).map(|member| async move {
            while !is_over.get() {
                self.serve(member).await;
            }
        }));
        let event = Box::pin(async {
            event.await;
            is_over.set(true);
        });
        tokio::join!(lenders, event);
    }

    /// Has every member serve a new borrower. Marked answers do not count, so no part can pass by marking
    /// all of them.
    pub(super) async fn goes_on(&self) {
        join_all((0..MEMBERS.len()).map(|member| self.serve(member))).await;
    }

    /// Asks about every borrower again.
    pub(super) async fn audit_all(&self) {
        let book = self.book.borrow().clone();
        for borrower in book {
            self.audit(borrower).await;
        }
    }

    /// Serves the next borrower of the member with this index.
    async fn serve(&self, member: usize) {
        let applicants = &self.applicants[member];
        let number = member + MEMBERS.len() * applicants.replace(applicants.get() + 1);
        let borrower = Borrower {
            number,
            status: None,
        };
        for (member, lenders) in [(borrower.lender(), 1), (borrower.competitor(), 2)] {
            let counts = self.check(member, borrower).await;
            assert_eq!(counts, Counts { lenders, loans: 0 }, "{borrower:?}");
        }

        let mut borrower = self.report(borrower, LoanStatus::Overdue).await;
        if number.is_multiple_of(2) {
            borrower = self.report(borrower, LoanStatus::Settled).await;
        }
        self.book.borrow_mut().push(borrower);

        // This one was probably served before the latest restart.
        let earlier = self.book.borrow()[self.book.borrow().len() / 4];
        self.audit(earlier).await;
    }

    async fn audit(&self, borrower: Borrower) {
        for member in [borrower.lender(), borrower.competitor()] {
            let answers = (
                self.look_up(member, borrower).await,
                self.check(member, borrower).await,
            );
            let expected = (borrower.expected_measure(), borrower.expected_counts());
            assert_eq!(answers, expected, "{borrower:?} at {member}");
        }
    }

    /// Reports the loan. Its lender must know at once, and the competitor and the counter soon.
    async fn report(&self, before: Borrower, status: LoanStatus) -> Borrower {
        let after = Borrower {
            status: Some(status),
            ..before
        };
        let days_ago = |days| Some(timestamp(self.started_at.minus(Span::from_days(days))));
        let mut loan = v1::LoanReport {
            loan: format!("L-{}", after.number),
            borrower: Some(interlock_client::Borrower::new([after.document()]).into()),
            as_of: days_ago(1),
            status: status.into(),
            record_activity: true,
            granted_at: days_ago(90),
            ..Default::default()
        };
        if after.is_overdue() {
            loan.as_of = days_ago(2);
            loan.days_overdue = 65;
            loan.applied_measure = Some(Measure::Freeze.into());
            NOTICE.clone_into(&mut loan.notice_ref);
        }
        let request = v1::ReportLoansRequest {
            loans: vec![loan],
            ..Default::default()
        };
        let answer = self
            .call(after.lender(), async |node| {
                let mut loans = LoansClient::new(node.connect().await?);
                Ok(Some(
                    loans.report_loans(request.clone()).await?.into_inner(),
                ))
            })
            .await;
        let result = answer.outcomes[0].result();
        assert!(
            matches!(result, LoanResult::Applied | LoanResult::Unchanged),
            "{after:?}: {answer:?}"
        );

        let measure = self.look_up(after.lender(), after).await;
        assert_eq!(measure, after.expected_measure(), "{after:?}");
        let competitor = after.competitor();
        changes(before, after, Borrower::expected_measure, async || {
            self.look_up(competitor, after).await
        })
        .await;
        changes(before, after, Borrower::expected_counts, async || {
            self.check(competitor, after).await
        })
        .await;
        after
    }

    /// The measure that the consortium has announced.
    async fn look_up(&self, member: &str, borrower: Borrower) -> Measure {
        let request = lookup_request(vec![borrower.document()]);
        self.call(member, async |node| {
            let answer = node
                .platform()
                .await?
                .lookup(request.clone())
                .await?
                .into_inner();
            if is_marked(node, answer.freshness.as_ref()) {
                return Ok(None);
            }
            let decided = answer.decisions[0].consortium.clone().unwrap_or_default();
            Ok(Some(decided.announced()))
        })
        .await
    }

    /// Checks the borrower's only application at this member.
    async fn check(&self, member: &str, borrower: Borrower) -> Counts {
        let request = check_request(vec![borrower.document()], format!("A-{}", borrower.number));
        self.call(member, async |node| {
            let mut activities = ActivitiesClient::new(node.connect().await?);
            let answer = activities
                .check_application(request.clone())
                .await?
                .into_inner();
            if is_marked(node, answer.freshness.as_ref()) || !answer.complete {
                return Ok(None);
            }
            let counts = answer.counts.expect("a complete answer has counts");
            Ok(Some(Counts {
                lenders: counts.lenders,
                loans: counts.loans,
            }))
        })
        .await
    }

    /// Repeats a call while it fails temporarily, or returns `None` for a marked answer.
    async fn call<T>(
        &self,
        member: &str,
        attempt: impl AsyncFn(&Node) -> Result<Option<T>, Status>,
    ) -> T {
        let nodes = self.consortium.nodes.iter();
        let nodes: Vec<_> = nodes.filter(|it| it.member == member).collect();
        let what = format!("{member} answers");
        let answer = eventually(&what, async || {
            let turn = self.attempts.replace(self.attempts.get() + 1);
            let node = nodes[turn % nodes.len()];
            match attempt(node).await {
                Ok(answer) => answer.ok_or_else(|| format!("{}: a marked answer", node.name)),
                Err(status) if is_transient(&status) => Err(format!("{}: {status}", node.name)),
                Err(status) => panic!("{} refuses a call: {status}", node.name),
            }
        });
        Box::pin(answer).await
    }
}

/// Whether an answer is degraded. That must never be because the versions in a cluster read their settings
/// differently.
fn is_marked(node: &Node, freshness: Option<&v1::Freshness>) -> bool {
    let readiness = freshness.and_then(|it| it.readiness.as_ref());
    let mut reasons = readiness.into_iter().flat_map(v1::Readiness::reasons);
    assert!(
        !reasons.any(|it| it == DegradedReason::Configuration),
        "{} has other settings than its leader",
        node.name
    );
    is_degraded(freshness)
}

/// Waits until an answer reflects a report. Until then, it must be what it was before.
async fn changes<T: PartialEq + Debug>(
    before: Borrower,
    after: Borrower,
    expected: fn(Borrower) -> T,
    ask: impl AsyncFn() -> T,
) {
    eventually(&format!("the report on {after:?} arrives"), async || {
        let answer = ask().await;
        if answer == expected(after) {
            return Ok(());
        }
        assert_eq!(answer, expected(before), "{after:?}");
        Err(format!("{answer:?}"))
    })
    .await;
}
