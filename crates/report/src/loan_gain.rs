//! What sharing adds for loans with a known outcome, in the back-test and in the lender's results.

use interlock_client::Measure;
use interlock_client::view::Term;
use interlock_i18n::{Message, msg};
use serde::Serialize;

use crate::gain::{ComparedCounts, Figure, Row, grouped};

/// The two answers to an application.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct ComparedMeasures {
    /// From the lender's own evidence.
    pub alone: Term<Measure>,
    /// From all evidence.
    pub sharing: Term<Measure>,
}

/// The warnings that bad and good loans had when they were applied for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct LoanGain {
    /// Bad loans with a warning.
    pub bad_warned: ComparedCounts,
    /// Good loans with a warning.
    pub good_troubled: ComparedCounts,
    /// Good loans with exactly REVIEW.
    pub good_questioned: ComparedCounts,
}

impl ComparedMeasures {
    /// Adds applications with these answers to a figure that counts the measures that match.
    pub(crate) fn count(
        self,
        figure: &mut ComparedCounts,
        count: u64,
        matches: fn(Term<Measure>) -> bool,
    ) {
        let alone = matches(self.alone);
        let sharing = matches(self.sharing);
        figure.of += count;
        figure.alone += count * u64::from(alone);
        figure.sharing += count * u64::from(sharing);
        figure.only_sharing += count * u64::from(sharing && !alone);
    }
}

impl LoanGain {
    /// Adds the bad and the good loans that had these answers.
    pub fn add(&mut self, measures: ComparedMeasures, bad: u64, good: u64) {
        measures.count(&mut self.bad_warned, bad, is_warning);
        measures.count(&mut self.good_troubled, good, is_warning);
        measures.count(&mut self.good_questioned, good, |it| it == Measure::Review);
    }

    /// The gain and its cost in words, or `None` without loans.
    pub fn answer(&self) -> Option<Message> {
        let bad = self.bad_warned;
        let good = self.good_troubled;
        (bad.of + good.of > 0).then(|| {
            msg!(
                results_answer_loans,
                warned = grouped(bad.only_sharing),
                bad = grouped(bad.of),
                troubled = grouped(good.only_sharing),
                good = grouped(good.of)
            )
        })
    }

    /// The rows for [`Table::paired`](crate::gain::Table::paired).
    pub fn rows(&self) -> Vec<Row> {
        vec![
            self.bad_warned.row(Figure::BadWarned),
            self.good_troubled.row(Figure::GoodTroubled),
            self.good_questioned.row(Figure::GoodQuestioned),
        ]
    }
}

pub(crate) fn is_warning(measure: Term<Measure>) -> bool {
    measure >= Measure::Review
}
