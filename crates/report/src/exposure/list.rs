//! The list of loans at risk: which loans it has, in which order, and how a row reads.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use askama::Template;
use interlock_client::view::{AppliedBecause, LoanStatus, Term, time};
use interlock_client::{Language, Measure, Reason, v1};
use interlock_i18n::{Message, msg};

use super::ExposureReport;
use crate::Balance;
use crate::document::date;
use crate::gain::grouped;

const MAX_LOANS: usize = 1_000;

/// How a row names its loan.
#[derive(Debug)]
pub struct LoanName {
    /// The loan number to show. Empty if the node has not stored it.
    pub number: String,
    /// The page that the row opens.
    pub path: Option<String>,
}

/// The first [`MAX_LOANS`] of a stream of any length.
#[derive(Default)]
pub(super) struct FirstLoans {
    kept: BTreeMap<Rank, v1::ExposedLoan>,
    seen: u64,
}

/// A loan's place in the list. The fields are compared in this order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    group: Group,
    /// Unknown balances follow the known ones.
    balance: Reverse<Option<Balance>>,
    measure: Reverse<i32>,
    number: String,
    /// Tells loans without a stored number apart.
    arrival: u64,
}

/// A part of the list.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    OnTime,
    Overdue,
    WrittenOff,
    Mild,
}

#[derive(Template)]
#[template(path = "exposure/list.html")]
pub(super) struct List<'a> {
    pub report: &'a ExposureReport,
    pub language: Language,
    pub name: &'a dyn Fn(&v1::ExposedLoan) -> LoanName,
}

struct Row {
    name: LoanName,
    state: Message,
    balance: Option<String>,
    apply: Term<Measure>,
    measure_notes: Vec<Message>,
    elsewhere: Message,
    elsewhere_notes: Vec<Message>,
}

impl FirstLoans {
    pub(super) fn extend(&mut self, loans: Vec<v1::ExposedLoan>) {
        for loan in loans {
            let rank = Rank {
                group: Group::of(&loan),
                balance: Reverse(Balance::reported(&loan.balance)),
                measure: Reverse(loan.worst_measure),
                number: loan.loan.clone(),
                arrival: self.seen,
            };
            self.seen += 1;
            self.kept.insert(rank, loan);
            if self.kept.len() > MAX_LOANS {
                self.kept.pop_last();
            }
        }
    }

    pub(super) fn into_sorted(self) -> Vec<v1::ExposedLoan> {
        self.kept.into_values().collect()
    }
}

impl Group {
    fn of(loan: &v1::ExposedLoan) -> Self {
        if loan.mild {
            Self::Mild
        } else if loan.status() == v1::LoanStatus::WrittenOff {
            Self::WrittenOff
        } else if loan.on_time {
            Self::OnTime
        } else {
            Self::Overdue
        }
    }

    fn title(self) -> Message {
        match self {
            Self::OnTime => msg!(exposure_on_time),
            Self::Overdue => msg!(exposure_overdue),
            Self::WrittenOff => msg!(exposure_written_off),
            Self::Mild => msg!(exposure_mild),
        }
    }
}

impl List<'_> {
    fn say(&self, message: impl AsRef<Message>) -> String {
        message.as_ref().text(self.language)
    }

    /// Says what the list leaves out, if anything.
    fn cut(&self) -> Option<Message> {
        let report = self.report;
        let totals = [report.listed, report.written_off, report.mild];
        let all: u64 = totals.iter().map(|it| it.loans).sum();
        let shown = report.loans.len() as u64;
        let unknown: u64 = totals.iter().map(|it| it.without_balance).sum();
        let unknown_shown = report
            .loans
            .iter()
            .filter(|it| it.balance.is_empty())
            .count() as u64;
        let unknown = (unknown > unknown_shown).then(|| grouped(unknown - unknown_shown));
        (all > shown).then(|| {
            msg!(
                exposure_cut,
                shown = grouped(shown),
                all = grouped(all),
                unknown
            )
        })
    }

    fn groups(&self) -> impl Iterator<Item = (Message, Vec<Row>)> {
        self.report
            .loans
            .chunk_by(|a, b| Group::of(a) == Group::of(b))
            .map(|loans| {
                let rows = loans.iter().map(|loan| self.row(loan));
                (Group::of(&loans[0]).title(), rows.collect())
            })
    }

    fn row(&self, loan: &v1::ExposedLoan) -> Row {
        let day = |at| time(at).map(|at| date(&self.report.source, at));

        let state = if loan.days_overdue > 0 {
            msg!(report_overdue, days = msg!(days, count = loan.days_overdue))
        } else {
            msg!(report_loan_status, status = LoanStatus::from(loan.status()))
        };
        let overdue = Balance::reported(&loan.overdue_amount).filter(|it| it.0 > 0);
        let state = msg!(
            exposure_state,
            state,
            amount = overdue.map(Balance::exact),
            date = day(loan.as_of).unwrap_or_default()
        );

        let name = |measure| msg!(ui_measure, measure = Term::<Measure>::from_wire(measure));
        let because = msg!(
            report_because,
            because = AppliedBecause::from(loan.applied_because())
        );
        let is_own = loan.result > loan.apply;
        let measure_notes = [
            is_own.then(|| msg!(exposure_own, measure = name(loan.apply))),
            day(loan.apply_since)
                .filter(|_| !is_own)
                .map(|since| msg!(exposure_period, since, until = day(loan.apply_until))),
            (loan.decided != loan.apply)
                .then(|| msg!(exposure_decided, measure = name(loan.decided), because)),
            (loan.announced() != v1::Measure::None)
                .then(|| msg!(exposure_announced, measure = name(loan.announced))),
        ];

        let reasons = Term::<Reason>::all(&loan.reasons)
            .into_iter()
            .map(|reason| msg!(report_reason, reason));
        let reasons = Message::list(reasons, msg!(separator_semicolon));
        let arrears = loan.worst_arrears.map(|it| {
            let days = msg!(days, count = it.min_days);
            let date = day(it.observed_at).unwrap_or_default();
            if it.repaid {
                msg!(exposure_arrears_repaid, days, date)
            } else {
                msg!(exposure_arrears, days, date)
            }
        });
        let dispute = loan.disputed.then(|| msg!(exposure_disputed));

        Row {
            name: (self.name)(loan),
            state,
            balance: Balance::reported(&loan.balance).map(Balance::exact),
            apply: Term::from_wire(loan.result),
            measure_notes: measure_notes.into_iter().flatten().collect(),
            elsewhere: msg!(exposure_lenders, count = loan.other_lenders, reasons),
            elsewhere_notes: arrears.into_iter().chain(dispute).collect(),
        }
    }
}
