//! What lost disputes do to a loan, and what its lender can do about that.

use interlock_i18n::{Message, msg};
use interlock_record::Time;
use interlock_wire::v1;
use serde::Serialize;

use super::time;

/// The standing of a loan that has lost a dispute. At least one field is set.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct LoanStandingView {
    /// Set while its arrears are not flagged.
    pub block: Option<LoanBlockView>,
    /// Set while other members do not count it as running.
    pub uncounted: Option<LoanUncountedView>,
}

/// Why a loan's arrears are not flagged.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct LoanBlockView {
    /// When the last dispute was upheld, or lapsed.
    pub since: Option<Time>,
    /// Whether only a reinstatement ends the block. Otherwise new arrears do too.
    pub denied: bool,
    /// Whether the last dispute lapsed without an answer.
    pub lapsed: bool,
    /// Whether the loan has been reported since, with arrears that would otherwise be flagged.
    pub suppresses_arrears: bool,
}

/// Why other members do not count a loan as running.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct LoanUncountedView {
    /// When the dispute was answered, or lapsed.
    pub since: Option<Time>,
    /// Whether no reinstatement restores the count, as after an upheld `NOT_MINE`.
    pub permanent: bool,
}

impl LoanStandingView {
    /// The names of its states: `BLOCKED` or `DENIED`, and `UNCOUNTED`.
    pub fn states(&self) -> Vec<&'static str> {
        let block = self.block.map(LoanBlockView::state);
        let uncounted = self.uncounted.map(|_| "UNCOUNTED");
        block.into_iter().chain(uncounted).collect()
    }

    /// When the last of its disputes ended.
    pub fn since(&self) -> Option<Time> {
        let blocked_at = self.block.and_then(|it| it.since);
        blocked_at.max(self.uncounted.and_then(|it| it.since))
    }

    /// Whether reinstating the loan would change anything.
    pub fn can_reinstate(&self) -> bool {
        self.block.is_some() || self.uncounted.is_some_and(|it| !it.permanent)
    }

    /// The name of each state, and a sentence that explains it. `date` formats a time.
    pub fn explanations(&self, date: impl Fn(Time) -> String) -> Vec<(&'static str, Message)> {
        let date = |at: Option<Time>| at.map_or_default(&date);
        let block = self.block.map(|it| {
            let ending = if it.lapsed { "LAPSED" } else { "UPHELD" };
            let state = it.state();
            let text = msg!(standing_block, state, ending, date = date(it.since));
            (state, text)
        });
        let uncounted = self.uncounted.map(|it| {
            let term = if it.permanent { "FINAL" } else { "OPEN" };
            let text = msg!(standing_uncounted, term, date = date(it.since));
            ("UNCOUNTED", text)
        });
        block.into_iter().chain(uncounted).collect()
    }

    /// What the lender can do, if a report of the loan is stored.
    pub fn remedy(&self) -> Message {
        let remedy = match (self.block, self.uncounted) {
            (Some(block), uncounted) if block.suppresses_arrears || uncounted.is_none() => "FLAG",
            (_, Some(uncounted)) if uncounted.permanent => "FINAL",
            _ => "COUNT",
        };
        msg!(standing_remedy, remedy)
    }

    /// What the lender can do about a loan that it has shared, but never reported.
    pub fn remedy_without_report() -> Message {
        msg!(standing_remedy, remedy = "REPORT")
    }
}

impl LoanBlockView {
    const fn state(self) -> &'static str {
        if self.denied { "DENIED" } else { "BLOCKED" }
    }
}

impl From<v1::LoanStanding> for LoanStandingView {
    fn from(standing: v1::LoanStanding) -> Self {
        Self {
            block: standing.block.map(|it| LoanBlockView {
                since: time(it.since),
                denied: it.denied,
                lapsed: it.lapsed,
                suppresses_arrears: it.suppresses_arrears,
            }),
            uncounted: standing.uncounted.map(|it| LoanUncountedView {
                since: time(it.since),
                permanent: it.permanent,
            }),
        }
    }
}
