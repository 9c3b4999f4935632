//! Reads `stories.txt`, and defines its words.

use interlock_record::{Span, Time};
use interlock_wire::v1::{self, DisputeGround, Measure};

use super::setup::LENDERS;

/// One borrower's year.
pub(super) struct Story {
    pub(super) title: &'static str,
    pub(super) lines: Vec<Line>,
}

pub(super) struct Line {
    pub(super) day: u16,
    /// An index into [`LENDERS`], and what happens there.
    pub(super) event: Option<(usize, Event)>,
    measure: Option<Measure>,
    /// Keys and their expected values.
    pub(super) answer: Vec<(&'static str, &'static str)>,
    /// The lenders whose loans are at risk from now on, or `none`.
    at_risk: Option<&'static str>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Event {
    Applies,
    Draws,
    DrawsTwelveTimes,
    Borrows,
    BorrowsByPassport,
    RepaysByPassport,
    MissesPayment,
    PaysInstalment,
    CatchesUp,
    Repays,
    RepaysAtDesk,
    IsWrittenOff,
    IsSold,
    WasNeverLate,
    IsListedAsOverdue,
    LeavesBook,
    AlwaysSetsNewFacts,
    Reports,
    Reinstates,
    AsksWhy,
    DisputesArrears(DisputeGround),
    DisownsLoans,
    WinsDispute,
    WinsAllDisputes,
    LosesDispute,
    HasNoTrace,
    CounterIsBackedUp,
    CounterIsRestored,
    NodeIsBackedUp,
    NodeIsRestored,
}

pub(super) fn stories() -> Vec<Story> {
    let mut stories = Vec::new();
    for paragraph in include_str!("stories.txt").split("\n\n") {
        let mut lines = paragraph.lines().filter(|line| !line.starts_with('#'));
        let Some(title) = lines.next() else { continue };
        let lines: Vec<_> = lines.map(line).collect();
        assert!(
            lines.is_sorted_by_key(|it| it.day),
            "{title}: the days are out of order"
        );
        stories.push(Story { title, lines });
    }
    stories
}

impl Event {
    /// Whether it makes a write that must reach the other lenders before the next event.
    pub(super) const fn is_shared_at_once(self) -> bool {
        matches!(
            self,
            Self::Borrows
                | Self::BorrowsByPassport
                | Self::RepaysByPassport
                | Self::WasNeverLate
                | Self::DrawsTwelveTimes
                | Self::Reinstates
                | Self::WinsAllDisputes
                | Self::DisputesArrears(_)
                | Self::DisownsLoans
                | Self::WinsDispute
                | Self::LosesDispute
                | Self::RepaysAtDesk
        )
    }
}

impl Story {
    /// Whether this lender must never learn of the borrower, and so does not register them.
    pub(super) fn is_hidden_from(&self, lender: usize) -> bool {
        self.lines
            .iter()
            .any(|it| it.event == Some((lender, Event::HasNoTrace)))
    }

    /// The measure after the night of this day.
    pub(super) fn measure(&self, day: u16) -> Measure {
        let past = self.lines.iter().filter(|it| it.day <= day);
        past.rev()
            .find_map(|it| it.measure)
            .unwrap_or(Measure::None)
    }

    /// Whether this lender's loan is at risk after the night of this day.
    pub(super) fn is_at_risk(&self, lender: usize, day: u16) -> bool {
        let past = self.lines.iter().filter(|it| it.day <= day);
        let lenders = past.rev().find_map(|it| it.at_risk).unwrap_or_default();
        lenders.split(", ").any(|it| it == LENDERS[lender])
    }
}

/// The value of a key in the answer to a check.
pub(super) fn value(check: &v1::CheckApplicationResponse, key: &str) -> String {
    let attributes = check
        .attributes
        .as_ref()
        .expect("the check asked for attributes");
    match key {
        "apply" => check.apply().as_str_name().replace("MEASURE_", ""),
        "applied" => check
            .counts
            .expect("the counter answered")
            .lenders
            .to_string(),
        "until" => {
            let start: Time = super::START.parse().expect("a time");
            let day = |at: Time| at.since(start).micros() / Span::from_days(1).micros();
            end(check).map_or("unset".to_owned(), |at| day(at).to_string())
        }
        "loans" => attributes.running_loans.to_string(),
        "late" => attributes.overdue_lenders.to_string(),
        "ever_late" => attributes
            .overdue
            .last()
            .expect("a window")
            .lenders
            .to_string(),
        "repaid" => attributes
            .repaid_lenders
            .map_or("unset".to_owned(), |it| it.to_string()),
        _ => panic!("unknown key {key:?}"),
    }
}

/// The value of a key in the outcome of a report.
pub(super) fn outcome_value(outcome: &v1::LoanOutcome, key: &str) -> String {
    match key {
        "result" => outcome.result().as_str_name().replace("LOAN_RESULT_", ""),
        "warning" => match &outcome.why_diagnostic {
            Some(warning) => warning
                .code()
                .as_str_name()
                .replace("DIAGNOSTIC_CODE_LOAN_", ""),
            None => "none".to_owned(),
        },
        _ => panic!("unknown key {key:?}"),
    }
}

/// When the last of the rules behind a check's measure ends.
pub(super) fn end(check: &v1::CheckApplicationResponse) -> Option<Time> {
    let rules = check
        .activities
        .iter()
        .filter(|it| it.measure == check.apply);
    rules
        .filter_map(|it| interlock_wire::time(&it.until?).ok())
        .max()
}

fn line(text: &'static str) -> Line {
    let (text, at_risk) = match text.split_once("| at risk: ") {
        Some((text, lenders)) => (text, Some(lenders)),
        None => (text, None),
    };
    let mut cells = text.split('|').map(str::trim);
    let [day, lender, words, measure, answer] = [(); 5].map(|()| cells.next().unwrap_or_default());
    let event = (!lender.is_empty()).then(|| {
        let index = LENDERS.iter().position(|it| *it == lender);
        (
            index.unwrap_or_else(|| panic!("unknown lender: {text}")),
            event(words),
        )
    });
    assert!(
        event.is_some() || answer.is_empty(),
        "an answer needs a lender: {text}"
    );
    let measure = (!measure.is_empty()).then(|| {
        Measure::from_str_name(&format!("MEASURE_{measure}"))
            .unwrap_or_else(|| panic!("unknown measure: {text}"))
    });
    let pairs = answer
        .split_terminator(';')
        .map(|it| it.trim().split_once('='));
    Line {
        day: day
            .parse()
            .unwrap_or_else(|_| panic!("expected a day: {text}")),
        event,
        measure,
        at_risk,
        answer: pairs
            .map(|it| it.unwrap_or_else(|| panic!("expected key=value: {text}")))
            .collect(),
    }
}

fn event(words: &str) -> Event {
    match words {
        "applies" => Event::Applies,
        "draws" => Event::Draws,
        "draws twelve times" => Event::DrawsTwelveTimes,
        "borrows" => Event::Borrows,
        "borrows by passport" => Event::BorrowsByPassport,
        "repays by passport" => Event::RepaysByPassport,
        "misses a payment" => Event::MissesPayment,
        "pays an instalment" => Event::PaysInstalment,
        "catches up" => Event::CatchesUp,
        "repays" => Event::Repays,
        "repays at the desk" => Event::RepaysAtDesk,
        "is written off" => Event::IsWrittenOff,
        "is sold" => Event::IsSold,
        "was never late" => Event::WasNeverLate,
        "is listed as overdue" => Event::IsListedAsOverdue,
        "leaves the book" => Event::LeavesBook,
        "always sets new_facts" => Event::AlwaysSetsNewFacts,
        "reports" => Event::Reports,
        "reinstates the loan" => Event::Reinstates,
        "asks why" => Event::AsksWhy,
        "says \"I have paid\"" => Event::DisputesArrears(DisputeGround::Repaid),
        "says \"wrong days\"" => Event::DisputesArrears(DisputeGround::WrongDetails),
        "says \"not my debts\"" => Event::DisputesArrears(DisputeGround::NotMine),
        "says \"not my loans\"" => Event::DisownsLoans,
        "wins the dispute" => Event::WinsDispute,
        "wins all 13 disputes" => Event::WinsAllDisputes,
        "loses the dispute" => Event::LosesDispute,
        "has no trace" => Event::HasNoTrace,
        "counter is backed up" => Event::CounterIsBackedUp,
        "counter is restored" => Event::CounterIsRestored,
        "node is backed up" => Event::NodeIsBackedUp,
        "node is restored" => Event::NodeIsRestored,
        _ => panic!("unknown event {words:?}"),
    }
}
