//! A lender's backend as the manual describes it: it checks applications, reports loans and follows its customers.
//! A careless one never reports a repayment, and reports back the measures that it enforces.

use std::collections::BTreeMap;

use interlock_client::Client;
use interlock_record::{Span, Time};
use interlock_wire::timestamp;
use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{self, Measure};
use tokio::sync::watch;

use super::book::{Loan, id_number, loan_number, passport};
use crate::support::approvals::owner;
use crate::support::node::Node;
use crate::support::tokens::{create, with_token};

const CARELESS: &str = "echo";

pub(super) struct Backend {
    pub(super) book: BTreeMap<usize, Loan>,
    /// The drawdowns on each borrower's credit line, after the first.
    drawdowns: BTreeMap<usize, Vec<Loan>>,
    /// The loans that have left the book today, each with its final status.
    ended: Vec<Loan>,
    /// The outcomes of the last nightly list, by borrower.
    pub(super) outcomes: BTreeMap<usize, v1::LoanOutcome>,
    is_careless: bool,
    /// Its overdue loans that have left the list without a report, each with the first list that lacked it.
    absent: BTreeMap<usize, Option<Time>>,
    borrowers: Vec<usize>,
    client: Client,
    token: String,
    /// Each customer's measure, as the stream has told it.
    accounts: watch::Receiver<BTreeMap<String, Measure>>,
}

impl Backend {
    /// Registers these borrowers as customers, so that their stories are checked in the stream.
    pub(super) async fn start(node: &Node, borrowers: Vec<usize>) -> Self {
        let token = create(
            node,
            "loans",
            &["--backend", "--role", "lookup,watch,flag,apply"],
        );
        let client = owner(node).with_token(&token).expect("the token is valid");
        let client = client.with_timeout(crate::DEADLINE);
        let customers = borrowers.iter().map(|&who| v1::Customer {
            reference: format!("C-{who}"),
            identifiers: vec![id_number(who)],
            ..Default::default()
        });
        let request = v1::AddCustomersRequest {
            customers: customers.collect(),
            ..Default::default()
        };
        client
            .call(&request)
            .await
            .expect("the customers are valid");
        let accounts = follow(node, &token).await;
        Self {
            book: BTreeMap::new(),
            drawdowns: BTreeMap::new(),
            ended: Vec::new(),
            outcomes: BTreeMap::new(),
            is_careless: node.name == CARELESS,
            absent: BTreeMap::new(),
            borrowers,
            client,
            token,
            accounts,
        }
    }

    /// Starts again from a snapshot, because a restore makes cursors invalid.
    pub(super) async fn follow_again(&mut self, node: &Node) {
        self.accounts = follow(node, &self.token).await;
    }

    pub(super) fn enforced(&self, who: usize) -> Measure {
        self.accounts
            .borrow()
            .get(&format!("C-{who}"))
            .copied()
            .unwrap_or(Measure::None)
    }

    pub(super) fn loan(&mut self, who: usize) -> &mut Loan {
        self.book
            .get_mut(&who)
            .expect("the story has a loan at this lender")
    }

    pub(super) async fn look_up(&self) -> Vec<(usize, Measure)> {
        let request = v1::LookupRequest {
            applicants: self.borrowers.iter().copied().map(applicant).collect(),
            purpose: "account review".to_owned(),
            consent: "terms-1".to_owned(),
            brief: true,
            ..Default::default()
        };
        let answer = self
            .client
            .call(&request)
            .await
            .expect("the look-up is answered");
        let measures = answer.applicants.iter().map(v1::ApplicantDecision::apply);
        self.borrowers.iter().copied().zip(measures).collect()
    }

    /// Checks on the same day are about the same application.
    pub(super) async fn check(&self, who: usize, now: Time) -> v1::CheckApplicationResponse {
        let request = v1::CheckApplicationRequest {
            applicant: Some(applicant(who)),
            case_ref: format!("A-{who}-{}", now.micros() / Span::from_days(1).micros()),
            purpose: "loan application".to_owned(),
            consent: format!("consent-{who}"),
            attributes: true,
            ..Default::default()
        };
        let answer = self
            .client
            .call(&request)
            .await
            .expect("the check is answered");
        assert!(answer.complete && !answer.counts_partial, "{answer:?}");
        answer
    }

    pub(super) async fn check_drawdown(&self, who: usize) -> v1::CheckApplicationResponse {
        let request = v1::CheckDrawdownRequest {
            applicant: Some(applicant(who)),
            loan: loan_number(who),
            purpose: "drawdown".to_owned(),
            consent: format!("consent-{who}"),
            attributes: true,
            ..Default::default()
        };
        let answer = self
            .client
            .call(&request)
            .await
            .expect("the check is answered");
        assert!(answer.complete && !answer.counts_partial, "{answer:?}");
        answer
    }

    /// Checks before paying out, and shares the loan at once.
    pub(super) async fn lend(&mut self, who: usize, now: Time) {
        let measure = self.check(who, now).await.apply();
        assert!(
            measure < Measure::Review,
            "borrower {who} gets no loan: {measure:?}"
        );
        self.book.insert(who, Loan::new(who, now));
        if self.is_careless {
            self.loan(who).early_measure = Measure::Review;
        }
        let report = self.loan(who).report(now);
        assert_eq!(self.send(vec![report]).await, []);
    }

    pub(super) fn settle(&mut self, who: usize) {
        if !self.is_careless {
            self.loan(who).status = v1::LoanStatus::Settled;
        } else if self
            .book
            .remove(&who)
            .is_some_and(|it| it.status == v1::LoanStatus::Overdue)
        {
            self.absent.insert(who, None);
        }
    }

    /// How many loans the node should name as absent after the list of this time.
    pub(super) fn absent_loans(&mut self, as_of: Time) -> u64 {
        let is_named = |since: Time| as_of < since.plus(Span::from_days(7));
        self.absent
            .retain(|_, since| is_named(*since.get_or_insert(as_of)));
        self.absent.len() as u64
    }

    /// Checks a drawdown on a credit line, and reports it as a loan of its own.
    pub(super) async fn pay_out(&mut self, who: usize, drawdown: usize, now: Time) {
        self.check_drawdown(who).await;
        let mut loan = Loan::new(who, now);
        loan.number = format!("{}-{drawdown}", loan.number);
        assert_eq!(self.send(vec![loan.report(now)]).await, []);
        self.drawdowns.entry(who).or_default().push(loan);
    }

    /// Leaves a borrower's loans out of the nightly list. [`Self::report_ended`] tells the node why.
    pub(super) fn remove(&mut self, who: usize, status: v1::LoanStatus) {
        let drawdowns = self.drawdowns.remove(&who).unwrap_or_default();
        let loans = self.book.remove(&who).into_iter().chain(drawdowns);
        self.ended.extend(loans.map(|loan| Loan { status, ..loan }));
    }

    pub(super) async fn report_ended(&mut self, as_of: Time) {
        let reports = self
            .ended
            .drain(..)
            .map(|mut it| it.report(as_of))
            .collect();
        assert_eq!(self.send(reports).await, []);
    }

    pub(super) async fn lend_by_passport(&mut self, who: usize, now: Time) {
        let activities = vec![v1::ActivityDraft {
            subject: Some(passport(who)),
            kind: v1::ActivityKind::Granted.into(),
            case_ref: loan_number(who),
            ..Default::default()
        }];
        let request = v1::RecordActivityRequest {
            activities,
            ..Default::default()
        };
        self.client
            .call(&request)
            .await
            .expect("the loan is recorded");
        self.book.insert(who, Loan::new(who, now));
        self.loan(who).documents.push(passport(who));
    }

    pub(super) async fn close_by_passport(&mut self, who: usize) {
        let activities = vec![v1::ActivityCase {
            subject: Some(passport(who)),
            case_ref: loan_number(who),
            ..Default::default()
        }];
        let cause = v1::WithdrawCause::Repaid.into();
        let request = v1::CloseActivityRequest {
            activities,
            cause,
            ..Default::default()
        };
        self.client
            .call(&request)
            .await
            .expect("the close is answered");
        self.remove(who, v1::LoanStatus::Settled);
    }

    /// The nightly job, which sends a complete list. Returns the outcomes that are not successes.
    pub(super) async fn report_book(&mut self, as_of: Time) -> Vec<v1::LoanOutcome> {
        let listed = self.book.iter_mut().filter(|(_, it)| it.is_listed());
        let (borrowers, mut reports): (Vec<_>, Vec<_>) =
            listed.map(|(who, it)| (*who, it.report(as_of))).unzip();
        for (who, report) in borrowers.iter().zip(&mut reports) {
            if self.is_careless && report.applied_measure.is_some() {
                report.set_applied_measure(report.applied_measure().max(self.enforced(*who)));
            }
        }
        reports.extend(
            self.drawdowns
                .values_mut()
                .flatten()
                .map(|it| it.report(as_of)),
        );
        let list = v1::CompleteList {
            name: "nightly".to_owned(),
            as_of: Some(timestamp(as_of)),
            size: Some(reports.len() as u64),
            unreported: self.ended.iter().map(|it| it.number.clone()).collect(),
            ..Default::default()
        };
        let outcomes = self.outcomes_of(reports, Some(list)).await;
        self.outcomes = borrowers.into_iter().zip(outcomes.clone()).collect();
        failures(outcomes)
    }

    /// Returns the outcomes that are not successes.
    pub(super) async fn send(&self, loans: Vec<v1::LoanReport>) -> Vec<v1::LoanOutcome> {
        failures(self.outcomes_of(loans, None).await)
    }

    async fn outcomes_of(
        &self,
        loans: Vec<v1::LoanReport>,
        list: Option<v1::CompleteList>,
    ) -> Vec<v1::LoanOutcome> {
        if loans.is_empty() {
            return Vec::new();
        }
        let request = v1::ReportLoansRequest {
            loans,
            list,
            ..Default::default()
        };
        let answer = self.client.call(&request).await;
        answer.expect("it is answered").outcomes
    }
}

fn failures(mut outcomes: Vec<v1::LoanOutcome>) -> Vec<v1::LoanOutcome> {
    outcomes.retain(|it| it.result() != v1::LoanResult::Applied);
    outcomes
}

fn applicant(who: usize) -> v1::Applicant {
    v1::Applicant {
        identifiers: vec![id_number(who)],
        ..Default::default()
    }
}

/// Mirrors the customers' stream until the node stops.
async fn follow(node: &Node, token: &str) -> watch::Receiver<BTreeMap<String, Measure>> {
    let request = v1::WatchDecisionsRequest {
        customers: true,
        early_warnings: true,
        changes: vec![v1::DecisionChange::Applied.into()],
        ..Default::default()
    };
    let response = node
        .platform()
        .await
        .watch_decisions(with_token(request, token))
        .await;
    let mut stream = response.expect("the stream opens").into_inner();
    let (sender, accounts) = watch::channel(BTreeMap::new());
    tokio::spawn(async move {
        while let Ok(Some(message)) = stream.message().await {
            let customers = match message.kind {
                Some(Kind::State(state)) => state.customers,
                Some(Kind::Event(event)) => event.customers,
                _ => continue,
            };
            let measures = customers
                .iter()
                .map(|it| (it.reference.clone(), it.apply()));
            sender.send_modify(|accounts| accounts.extend(measures));
        }
    });
    accounts
}
