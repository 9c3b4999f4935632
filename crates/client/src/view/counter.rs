//! What the consortium's counter has answered: the users of shared identifiers, and the last check.

use interlock_record::{IdType, Measure, Span, Time};
use interlock_wire::v1;
use serde::Serialize;

use super::{ActivityView, ReadinessView, SeenView, Term, some, time, views};

/// How many other people have used a phone, card or device in applications at any member.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct SharedIdentifierView {
    /// Its index in the check's identifiers. `None` in a [`LastCheckView`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub index: Option<usize>,
    /// The identifier's type.
    pub id_type: Term<IdType>,
    /// The counts for the last 1, 7, 30 and 180 days.
    pub windows: Vec<SharedWindowView>,
    /// Whether this member's settings turn the counts into REVIEW.
    pub review: bool,
}

/// The other users of an identifier within a period.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct SharedWindowView {
    /// The length of the period.
    pub days: u32,
    /// `None` means fewer than three other people, not zero.
    pub counts: Option<SharedCountsView>,
}

/// Counts over at least three people.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct SharedCountsView {
    /// How many other people have used the identifier.
    pub people: u32,
    /// At how many lenders they used it.
    pub lenders: u32,
    /// How many of them have since had a loan written off or 90 days overdue.
    pub defaulted: u32,
    /// Whether only the most recent users were counted, so that each number means "at least".
    pub capped: bool,
}

/// What an explanation shows of the counter.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct CounterPartView {
    /// Why the counter could not be asked, in English. If set, `last_check` may be missing or outdated.
    pub problem: Option<String>,
    /// The answer to this member's latest check of the borrower, if there is one.
    pub last_check: Option<LastCheckView>,
}

/// The counts in an earlier application check. Check again for current counts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LastCheckView {
    /// When the application was checked.
    pub at: Option<Time>,
    /// The measure that the counts required, before overrides and exemptions.
    pub measure: Term<Measure>,
    /// The borrower's applications and loans at that time.
    pub seen: Option<SeenView>,
    /// The activity rules that were met.
    pub activities: Vec<ActivityView>,
    /// The other users of the application's phones, cards and devices.
    pub shared_identifiers: Vec<SharedIdentifierView>,
    /// Whether a drawdown was checked, and not an application.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub drawdown: bool,
    /// Why the node was degraded when it answered. `None` if it was ready.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub degraded: Option<ReadinessView>,
    /// Whether that made the answer more severe than the evidence called for.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub raised_by_degradation: bool,
}

/// What a borrower may be told about a check that required a measure.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct CheckReasonsView {
    /// When the application was checked.
    pub at: Option<Time>,
    /// The activity rules that required the measure.
    pub activities: Vec<ActivityView>,
    /// The types of the identifiers that other applicants had used too.
    pub shared_id_types: Vec<Term<IdType>>,
    /// Whether a drawdown was checked, and not an application.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub drawdown: bool,
    /// Whether only the node's degradation required the measure. That says nothing about the borrower.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub degraded: bool,
}

impl LastCheckView {
    /// The measure that its findings still support at `now`. Later applications and repayments
    /// show only in a new check.
    pub fn measure_at(&self, now: Time) -> Term<Measure> {
        let lasting = self
            .findings()
            .filter(|(_, end)| end.is_none_or(|end| now < end));
        lasting
            .map(|(measure, _)| measure)
            .max()
            .unwrap_or(Term::Known(Measure::None))
    }

    /// When the last of its findings stopped counting, if that was by `now`.
    pub fn ended_by(&self, now: Time) -> Option<Time> {
        if self.measure_at(now) != Measure::None {
            return None;
        }
        self.findings().filter_map(|(_, end)| end).max()
    }

    /// When the uses that it counted for an identifier have all left the longest window.
    pub fn end_of(&self, shared: &SharedIdentifierView) -> Option<Time> {
        let days = shared.windows.iter().map(|it| it.days).max()?;
        Some(self.at?.plus(Span::from_days(days.try_into().ok()?)))
    }

    /// Each measure that it required, and when the reason stops counting.
    fn findings(&self) -> impl Iterator<Item = (Term<Measure>, Option<Time>)> {
        let rules = self.activities.iter().map(|it| (it.measure, it.until));
        let shared = self.shared_identifiers.iter().filter(|it| it.review);
        rules.chain(shared.map(|it| (Term::Known(Measure::Review), self.end_of(it))))
    }
}

impl From<v1::SharedIdentifier> for SharedIdentifierView {
    fn from(shared: v1::SharedIdentifier) -> Self {
        let counts = |v1::SharedCounts {
                          people,
                          lenders,
                          defaulted,
                          capped,
                      }| SharedCountsView {
            people,
            lenders,
            defaulted,
            capped,
        };
        let window = |it: v1::SharedWindow| SharedWindowView {
            days: it.days,
            counts: it.counts.map(counts),
        };
        Self {
            index: Some(shared.index as usize),
            id_type: Term::from_wire(shared.id_type),
            windows: shared.windows.into_iter().map(window).collect(),
            review: shared.review,
        }
    }
}

impl From<v1::CounterPart> for CounterPartView {
    fn from(part: v1::CounterPart) -> Self {
        Self {
            problem: some(part.problem),
            last_check: part.last_check.map(Into::into),
        }
    }
}

impl From<v1::LastCheck> for LastCheckView {
    fn from(check: v1::LastCheck) -> Self {
        let shared = |it: v1::SharedIdentifier| SharedIdentifierView {
            index: None,
            ..it.into()
        };
        let readiness = v1::Readiness {
            ready: check.degraded_reasons.is_empty(),
            reasons: check.degraded_reasons,
        };
        Self {
            degraded: (!readiness.ready).then(|| readiness.into()),
            raised_by_degradation: check.raised_by_degradation,
            at: time(check.at),
            drawdown: check.drawdown,
            measure: Term::from_wire(check.measure),
            seen: check.counts.map(Into::into),
            activities: views(check.activities),
            shared_identifiers: check.shared_identifiers.into_iter().map(shared).collect(),
        }
    }
}

impl From<v1::CheckReasons> for CheckReasonsView {
    fn from(reasons: v1::CheckReasons) -> Self {
        Self {
            at: time(reasons.at),
            drawdown: reasons.drawdown,
            degraded: reasons.degraded,
            activities: views(reasons.activities),
            shared_id_types: Term::all(&reasons.shared_id_types),
        }
    }
}
