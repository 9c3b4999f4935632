//! Loans and applications as a lender's backend knows them, and the write for each step of a history.

use interlock_record::Time;
use interlock_wire::timestamp;
use interlock_wire::v1::{self, ActivityKind, IdType, LoanStatus, Outcome, WithdrawCause};

use super::world::days_ago;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    Report(LoanStatus),
    /// Replaces the previous report.
    Correct(LoanStatus),
    /// Reports the loan as current, dated just after the previous report.
    LateReport,
    AddDocument,
    SwapBorrower,
    /// `RecordActivity`, unless the loan is reported as settled.
    Record,
    Close(WithdrawCause),
    ImportReport,
    ImportRecord,
    /// Undoes the latest import that is not undone yet.
    Undo,
    Check,
    Dispute,
    Resolve(Outcome),
    Idle,
}

pub(super) const REPORTS: [Step; 7] = [
    Step::Report(LoanStatus::Current),
    Step::Report(LoanStatus::Settled),
    Step::Report(LoanStatus::ReportedInError),
    Step::Correct(LoanStatus::Current),
    Step::Correct(LoanStatus::Settled),
    Step::AddDocument,
    Step::SwapBorrower,
];

pub(super) const RECORDS: [Step; 3] = [
    Step::Record,
    Step::Close(WithdrawCause::Repaid),
    Step::Close(WithdrawCause::Error),
];

/// Every case has its own three documents.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Document {
    Passport,
    IdNumber,
    /// Another person's passport.
    Stranger,
}

pub(super) const DOCUMENTS: [Document; 3] =
    [Document::Passport, Document::IdNumber, Document::Stranger];

/// A write that can be sent again. An import is known by the time at which it was first sent.
#[derive(Clone)]
pub(super) enum Write {
    Report(v1::LoanReport),
    Record(v1::ActivityDraft),
    Close(WithdrawCause, v1::ActivityCase),
    ImportReport(Time, v1::LoanReport),
    ImportRecord(Time, v1::ActivityDraft),
    Undo(Time),
    Check(v1::CheckApplicationRequest),
    Dispute(v1::Borrower),
    Resolve(Outcome),
}

#[derive(Clone)]
pub(super) struct Case {
    index: usize,
    pub number: String,
    kind: ActivityKind,
    /// The documents that its writes name, the preferred one last.
    pub documents: &'static [Document],
    as_of: Option<Time>,
    is_settled: bool,
    imports: Vec<Time>,
}

impl Case {
    pub(super) fn new(index: usize, kind: ActivityKind) -> Self {
        Self {
            index,
            number: format!("L-{index}"),
            kind,
            documents: &[Document::Passport],
            as_of: None,
            is_settled: false,
            imports: Vec::new(),
        }
    }

    /// Returns `None` if the step has nothing to send.
    pub(super) fn write(&mut self, step: Step, now: Time) -> Option<Write> {
        match step {
            Step::Report(_) | Step::ImportReport => self.as_of = Some(now),
            Step::LateReport => self.as_of = Time::from_micros(self.as_of?.micros() + 1),
            Step::AddDocument if self.documents == [Document::Passport] => {
                self.documents = &[Document::Passport, Document::IdNumber];
                self.as_of = Some(now);
            }
            Step::SwapBorrower if self.documents == [Document::Stranger] => {
                self.documents = &[Document::Passport];
            }
            Step::SwapBorrower => self.documents = &[Document::Stranger],
            _ => {}
        }
        let correction = |report| {
            Write::Report(v1::LoanReport {
                correction: true,
                ..report
            })
        };
        Some(match step {
            Step::Report(status) => Write::Report(self.report(status, now)),
            Step::Correct(status) => correction(self.report(status, now)),
            Step::AddDocument | Step::LateReport => {
                Write::Report(self.report(LoanStatus::Current, now))
            }
            Step::SwapBorrower => correction(self.report(LoanStatus::Current, now)),
            Step::Record | Step::ImportRecord if self.is_settled => return None,
            Step::Record => Write::Record(v1::ActivityDraft {
                observed_at: None,
                ..self.draft(0)
            }),
            Step::Close(cause) => Write::Close(cause, self.reference()),
            Step::ImportReport => {
                self.imports.push(now);
                Write::ImportReport(now, self.report(LoanStatus::Current, now))
            }
            Step::ImportRecord => {
                self.imports.push(now);
                Write::ImportRecord(now, self.draft(5))
            }
            Step::Undo => Write::Undo(self.imports.pop()?),
            Step::Check => Write::Check(self.application(Document::Passport)),
            Step::Dispute => Write::Dispute(self.borrower()),
            Step::Resolve(outcome) => Write::Resolve(outcome),
            Step::Idle => return None,
        })
    }

    /// It has the date of the previous report, if there is one.
    pub(super) fn report(&mut self, status: LoanStatus, now: Time) -> v1::LoanReport {
        self.is_settled = status == LoanStatus::Settled;
        v1::LoanReport {
            loan: self.number.clone(),
            borrower: Some(self.borrower()),
            as_of: Some(timestamp(*self.as_of.get_or_insert(now))),
            status: status.into(),
            applied_measure: (status == LoanStatus::WrittenOff).then_some(v1::Measure::Lock.into()),
            notice_ref: "N-1".to_owned(),
            record_activity: true,
            granted_at: Some(timestamp(days_ago(5))),
            ..Default::default()
        }
    }

    pub(super) fn draft(&self, age_days: u16) -> v1::ActivityDraft {
        v1::ActivityDraft {
            kind: self.kind.into(),
            case_ref: self.number.clone(),
            borrower: Some(self.borrower()),
            observed_at: Some(timestamp(days_ago(age_days))),
            ..Default::default()
        }
    }

    pub(super) fn application(&self, document: Document) -> v1::CheckApplicationRequest {
        let identifiers = vec![self.subject(document)];
        v1::CheckApplicationRequest {
            applicant: Some(v1::Applicant {
                identifiers,
                ..Default::default()
            }),
            case_ref: self.number.clone(),
            attributes: true,
            purpose: "test".to_owned(),
            consent: "K-1".to_owned(),
            ..Default::default()
        }
    }

    pub(super) fn subject(&self, document: Document) -> v1::Subject {
        v1::Subject {
            by: Some(v1::subject::By::Identifier(self.identifier(document))),
        }
    }

    pub(super) fn reference(&self) -> v1::ActivityCase {
        v1::ActivityCase {
            case_ref: self.number.clone(),
            borrower: Some(self.borrower()),
            ..Default::default()
        }
    }

    pub(super) fn borrower(&self) -> v1::Borrower {
        let identifiers = self.documents.iter().map(|document| {
            let v1::RawIdentifier { id_type, value } = self.identifier(*document);
            v1::Identifier {
                id_type,
                by: Some(v1::identifier::By::Value(value)),
            }
        });
        v1::Borrower {
            identifiers: identifiers.collect(),
            ..Default::default()
        }
    }

    fn identifier(&self, document: Document) -> v1::RawIdentifier {
        let (id_type, value) = match document {
            Document::Passport => (IdType::Passport, format!("DE:CF1X0{:04}", self.index)),
            Document::IdNumber => (IdType::IdNumber, id_number(self.index)),
            Document::Stranger => (IdType::Passport, format!("DE:CG1X0{:04}", self.index)),
        };
        v1::RawIdentifier {
            id_type: id_type.into(),
            value,
        }
    }
}

/// A valid identity number for each index below 1,000.
fn id_number(index: usize) -> String {
    let digits = format!("99010119800101{index:03}");
    let sum = digits
        .bytes()
        .fold(0, |sum, digit| (sum + usize::from(digit - b'0')) * 2 % 11);
    format!("{digits}{}", char::from(b"10X98765432"[sum]))
}
