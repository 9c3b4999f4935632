//! A loan in a lender's own system, and the report that describes it. A borrower is the index of their story.

use interlock_client::{Borrower, IdType, identifier};
use interlock_record::{Span, Time};
use interlock_wire::timestamp;
use interlock_wire::v1::{self, LoanStatus, Measure};

use crate::importing::person;

pub(crate) struct Loan {
    pub(crate) number: String,
    pub(crate) documents: Vec<v1::Subject>,
    pub(crate) granted_at: Time,
    pub(crate) status: LoanStatus,
    /// When the oldest unpaid instalment was due.
    pub(crate) due_at: Time,
    pub(crate) always_sets_new_facts: bool,
    /// What its lender does about it until it is 60 days overdue.
    pub(crate) early_measure: Measure,
    /// The time and status of each report so far.
    pub(crate) sent: Vec<(Time, LoanStatus)>,
}

pub(crate) fn id_number(who: usize) -> v1::Subject {
    identifier(IdType::IdNumber, person(who))
}

pub(crate) fn passport(who: usize) -> v1::Subject {
    identifier(IdType::Passport, format!("CHN EJ4829{who:03}"))
}

pub(crate) fn loan_number(who: usize) -> String {
    format!("L-{who}")
}

impl Loan {
    pub(crate) fn new(who: usize, now: Time) -> Self {
        Self {
            number: loan_number(who),
            documents: vec![id_number(who)],
            granted_at: now,
            status: LoanStatus::Current,
            due_at: now,
            always_sets_new_facts: false,
            early_measure: Measure::Freeze,
            sent: Vec::new(),
        }
    }

    /// Whether it belongs in the nightly list. A sale or a settlement is listed once.
    pub(crate) fn is_listed(&self) -> bool {
        let has_ended = matches!(self.status, LoanStatus::Settled | LoanStatus::Sold);
        !has_ended
            || self
                .sent
                .last()
                .is_none_or(|(_, status)| *status != self.status)
    }

    pub(crate) fn report(&mut self, as_of: Time) -> v1::LoanReport {
        let days = as_of.since(self.due_at).micros() / Span::from_days(1).micros();
        let status = match self.status {
            LoanStatus::Overdue if days == 0 => LoanStatus::Current,
            status => status,
        };
        self.sent.push((as_of, status));
        let mut report = v1::LoanReport {
            loan: self.number.clone(),
            borrower: Some(Borrower::new(self.documents.clone()).into()),
            as_of: Some(timestamp(as_of)),
            status: status.into(),
            record_activity: true,
            granted_at: Some(timestamp(self.granted_at)),
            new_facts: self.always_sets_new_facts,
            rule_version: "nightly-1".to_owned(),
            ..Default::default()
        };
        match status {
            LoanStatus::Overdue | LoanStatus::WrittenOff => {
                report.days_overdue = days.try_into().expect("the instalment is past due");
                report.set_applied_measure(if days < 60 {
                    self.early_measure
                } else {
                    Measure::Lock
                });
                report.notice_ref = format!("notice-{}", self.number);
            }
            LoanStatus::Sold => report.buyer.push_str("Harbour Collections"),
            _ => {}
        }
        report
    }

    /// Replaces every report of arrears with CURRENT.
    pub(crate) fn corrections(&mut self) -> Vec<v1::LoanReport> {
        self.status = LoanStatus::Current;
        let wrong: Vec<_> = self
            .sent
            .extract_if(.., |it| it.1 == LoanStatus::Overdue)
            .collect();
        let correct = |(as_of, _)| v1::LoanReport {
            correction: true,
            ..self.report(as_of)
        };
        wrong.into_iter().map(correct).collect()
    }
}
