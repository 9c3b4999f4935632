//! Seeded calls about a few borrowers, and a model of what the counter must then answer.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use interlock_client::{Client, Rpc};
use interlock_node_transport::system::clock::now;
use interlock_record::{Span, Time};
use interlock_trials::dice::Dice;
use interlock_wire::counter::MIN_PEOPLE;
use interlock_wire::timestamp;
use interlock_wire::v1::{self, IdType, LoanStatus, Outcome};
use prost_types::Timestamp;

use crate::counter::{application, borrower, document};
use crate::eventually;

const PEOPLE: usize = 8;

/// What is required of an answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ExpectedAnswer {
    /// It equals the model's, and is not marked.
    Right,
    /// It equals the model's, unless it says that the counter is recovering.
    RightOrMarked,
    /// Nothing, because no node has polled since the loss.
    Anything,
}

/// A person and a lender.
type Customer = (usize, usize);

#[derive(Debug, PartialEq)]
enum Dispute {
    Open(Option<Timestamp>),
    Answered(Outcome),
}

struct Application {
    id: Vec<u8>,
    case: String,
    dispute: Option<Dispute>,
}

/// People who share one device. Calls about them are made one at a time, so each has one right answer.
pub(super) struct Cohort {
    dice: Dice,
    people: Range<usize>,
    granted_at: Time,
    applications: BTreeMap<Customer, Application>,
    running_loans: BTreeSet<Customer>,
    /// What has been done, for the message of a failure.
    pub history: Vec<String>,
}

/// Repeats a call until it is acknowledged, as a backend would.
pub(super) async fn call<Q: Rpc>(node: &Client, request: Q) -> Q::Response {
    let attempt = async || node.call(&request).await.map_err(|it| it.to_string());
    Box::pin(eventually(std::any::type_name::<Q>(), attempt)).await
}

impl Cohort {
    pub(super) fn new(number: usize, seed: u64) -> Self {
        let first = 100 * (number + 1);
        Self {
            dice: Dice::new(seed),
            people: first..first + PEOPLE,
            granted_at: now().minus(Span::from_days(5)),
            applications: BTreeMap::new(),
            running_loans: BTreeSet::new(),
            history: Vec::new(),
        }
    }

    /// Makes one random call, and waits until the counter has acknowledged it.
    pub(super) async fn step(&mut self, lenders: &[Client], expect: ExpectedAnswer) {
        let customer = (
            self.people.start + self.below(PEOPLE),
            self.below(lenders.len()),
        );
        let (node, action) = (&lenders[customer.1], self.below(10));
        let idempotency_key = self.unique_name();
        match (action, self.applications.get_mut(&customer)) {
            (0..3, _) => self.report(node, customer).await,
            (3, Some(known)) => {
                let (statement, ground) = (known.id.clone(), v1::EraseGround::Law.into());
                self.history.push(format!("erase {customer:?}"));
                call(
                    node,
                    v1::EraseRequest {
                        statement,
                        ground,
                        idempotency_key,
                    },
                )
                .await;
                self.applications.remove(&customer);
            }
            (4..8, Some(known)) if matches!(known.dispute, Some(Dispute::Open(_))) => {
                let outcome = if action == 4 {
                    Outcome::Rejected
                } else {
                    Outcome::Upheld
                };
                self.history.push(format!("{outcome:?} {customer:?}"));
                let request = v1::ResolveDisputeRequest {
                    flag: known.id.clone(),
                    outcome: outcome.into(),
                    idempotency_key,
                    ..Default::default()
                };
                call(node, request).await;
                known.dispute = Some(Dispute::Answered(outcome));
            }
            _ => return self.apply(node, customer, expect).await,
        }
        eventually("the outbox is empty", async || {
            let status = call(node, v1::GetStatusRequest {})
                .await
                .counter
                .expect("a counter");
            if status.unsent == 0 {
                Ok(())
            } else {
                Err(format!("{status:?}"))
            }
        })
        .await;
    }

    /// Disputes all of one person's applications, through any lender.
    pub(super) async fn dispute(&mut self, lenders: &[Client]) {
        let (who, lender) = (
            self.people.start + self.below(PEOPLE),
            self.below(lenders.len()),
        );
        let request = v1::DisputeActivityRequest {
            subject: Some(document(who)),
            kind: v1::ActivityKind::Applied.into(),
            idempotency_key: self.unique_name(),
            ..Default::default()
        };
        self.history.push(format!("dispute ({who}, {lender})"));
        let deadline = call(&lenders[lender], request).await.deadline;
        for (_, known) in self.applications.range_mut((who, 0)..(who + 1, 0)) {
            known.dispute.get_or_insert(Dispute::Open(deadline));
        }
    }

    /// Checks every person, and one more user of the device, at a member that takes no other part.
    /// The model counts these applications, so this is a cohort's first call.
    pub(super) async fn audit(&self, auditor: &Client, expect: ExpectedAnswer) {
        for who in self.people.clone() {
            self.check(auditor, who, application(who, "audit", &[]), expect)
                .await;
        }
        let request = application(
            self.people.end,
            "audit",
            &[(IdType::Device, self.device().as_str())],
        );
        self.check(auditor, self.people.end, request, expect).await;
    }

    /// The entries whose disputes a lender has to answer, with their deadlines.
    pub(super) fn open_disputes(&self, lender: usize) -> Vec<(Vec<u8>, Option<Timestamp>)> {
        let own = self
            .applications
            .iter()
            .filter(|(customer, _)| customer.1 == lender);
        own.filter_map(|(_, it)| match it.dispute {
            Some(Dispute::Open(deadline)) => Some((it.id.clone(), deadline)),
            _ => None,
        })
        .collect()
    }

    async fn apply(&mut self, node: &Client, customer: Customer, expect: ExpectedAnswer) {
        let new = Application {
            id: Vec::new(),
            case: self.unique_name(),
            dispute: None,
        };
        let case = self
            .applications
            .entry(customer)
            .or_insert(new)
            .case
            .clone();
        self.history.push(format!("check {customer:?}"));
        let device = self.device();
        let more = Vec::from_iter(names_device(customer).then_some((IdType::Device, &*device)));
        let id = self
            .check(
                node,
                customer.0,
                application(customer.0, &case, &more),
                expect,
            )
            .await;
        self.applications
            .entry(customer)
            .and_modify(|it| it.id = id);
    }

    /// Reports a running loan as repaid, and any other as running.
    async fn report(&mut self, node: &Client, customer: Customer) {
        let status = if self.running_loans.remove(&customer) {
            LoanStatus::Settled
        } else {
            self.running_loans.insert(customer);
            LoanStatus::Current
        };
        self.history.push(format!("{status:?} {customer:?}"));
        let loan = v1::LoanReport {
            loan: format!("L-{}", customer.0),
            borrower: Some(borrower(customer.0, &[])),
            as_of: Some(timestamp(now())),
            status: status.into(),
            record_activity: true,
            granted_at: Some(timestamp(self.granted_at)),
            ..Default::default()
        };
        call(
            node,
            v1::ReportLoansRequest {
                loans: vec![loan],
                ..Default::default()
            },
        )
        .await;
    }

    /// Compares the answer to a check with the model, and returns the application's id.
    async fn check(
        &self,
        node: &Client,
        who: usize,
        request: v1::CheckApplicationRequest,
        expect: ExpectedAnswer,
    ) -> Vec<u8> {
        let answer = call(node, request).await;
        let mut readiness = answer.freshness.iter().flat_map(|it| &it.readiness);
        let is_complete = readiness.any(|it| it.ready) && !answer.counts_recovering;
        assert_eq!(answer.complete, is_complete, "{answer:?}");
        if answer.counts_recovering {
            assert_ne!(expect, ExpectedAnswer::Right, "{answer:?}");
        } else if expect != ExpectedAnswer::Anything {
            assert!(
                expect != ExpectedAnswer::Right || !answer.counts_partial,
                "{answer:?}"
            );
            let counts = answer.counts.expect("counts");
            let lenders = 1 + self.counted().filter(|it| it.0 == who).count();
            let loans = self.running_loans.iter().filter(|it| it.0 == who).count();
            assert_eq!(
                (counts.lenders as usize, counts.loans as usize),
                (lenders, loans),
                "person {who} after {}",
                self.history.join(", ")
            );
            let others = usize::from(who != self.people.end)
                + self
                    .counted()
                    .filter(|it| it.0 != who && names_device(*it))
                    .count();
            for device in &answer.shared_identifiers {
                assert_eq!(
                    device.windows[0].counts.map(|it| it.people as usize),
                    (others >= MIN_PEOPLE as usize).then_some(others),
                    "the device of person {who} after {}",
                    self.history.join(", ")
                );
            }
        }
        answer.activity
    }

    fn counted(&self) -> impl Iterator<Item = Customer> {
        let all = self.applications.iter();
        all.filter(|(_, it)| it.dispute != Some(Dispute::Answered(Outcome::Upheld)))
            .map(|it| *it.0)
    }

    fn device(&self) -> String {
        format!("tablet-{}", self.people.start)
    }

    fn unique_name(&self) -> String {
        format!("C{}-N{}", self.people.start, self.history.len())
    }

    fn below(&mut self, end: usize) -> usize {
        usize::try_from(self.dice.below(end as u64)).expect("it is below a usize")
    }
}

/// Each person names the device at one lender only, so that every lost link changes a count.
const fn names_device((who, lender): Customer) -> bool {
    who % super::LENDERS == lender
}
