//! What a node answers who asks it to explain a decision.

use interlock_record::Time;
use interlock_wire::v1;
use serde::Serialize;

use super::{
    ActivityView, BorrowerView, CounterPartView, FlagView, FreshnessView, Hint, LastCheckView,
    LocalActView, MeasureView, SeenView, SubjectView, TransitionView, time, views,
};

/// One subject's decision, the arithmetic behind it, and what people did about it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ExplanationView {
    /// The instant that is explained.
    pub at: Option<Time>,
    /// The resulting decision.
    pub decision: SubjectView,
    /// The flags on the subject.
    pub flags: Vec<FlagView>,
    /// The sums and rules of each measure.
    pub measures: Vec<MeasureView>,
    /// Past and planned changes of the announced measure.
    pub transitions: Vec<TransitionView>,
    /// The policy's rules about applications and loans.
    pub activities: Vec<ActivityView>,
    /// The activity in the feeds. `None` with a counter, and if the consortium shares only flags.
    #[serde(rename = "seen")]
    pub counts: Option<SeenView>,
    /// Set if this member uses a counter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub counter: Option<Box<CounterPartView>>,
    /// Whether evidence also counts under other tags, which `measures` and `activities` leave out.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub split_evidence: bool,
    /// What this member's people did about it.
    pub local: Vec<LocalActView>,
    /// What the borrower may be told.
    pub borrower: BorrowerView,
    /// What a reviewer should be aware of.
    pub hints: Vec<Hint>,
    /// How current the answer is.
    pub freshness: FreshnessView,
    /// This member's latest check of the borrower, with or without a counter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_check: Option<LastCheckView>,
    /// Whether the counts of that check may be too low.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub last_check_partial: bool,
    /// Whether `counts` may be too low.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub counts_partial: bool,
}

impl From<v1::ExplainResponse> for ExplanationView {
    fn from(response: v1::ExplainResponse) -> Self {
        let mut account = Self {
            at: time(response.at),
            decision: response.decision.unwrap_or_default().into(),
            flags: views(response.flags),
            measures: views(response.measures),
            transitions: views(response.transitions),
            activities: views(response.activities),
            counts: response.counts.map(Into::into),
            counter: response.counter.map(|it| Box::new(it.into())),
            split_evidence: response.split_evidence,
            local: views(response.local.unwrap_or_default().acts),
            borrower: response.borrower.unwrap_or_default().into(),
            hints: Vec::new(),
            freshness: response.freshness.unwrap_or_default().into(),
            last_check_partial: response
                .last_check
                .as_ref()
                .is_some_and(|it| it.counts_partial),
            last_check: response.last_check.map(Into::into),
            counts_partial: response.counts_partial,
        };
        account.hints = Hint::all(&account);
        account
    }
}
