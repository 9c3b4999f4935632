//! What a write or a recall does to people, and the part of that which an approval covers.

use std::fmt;
use std::str::FromStr;

use interlock_record::Measure;
use interlock_wire::v1;
use serde::Serialize;

use super::{ActView, DiagnosticView, PublishView, Term};
use crate::term::wire;

const NO_CHANGES: &str = "none";
const PARTIAL: &str = ",partial";

/// What a write does to people.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct EffectView {
    /// The people whose measure changes, regardless of the notice delay.
    pub measures: Vec<ChangeView>,
    /// The warnings about the write's items, each kind once.
    pub warnings: Vec<EffectWarningView>,
    /// Whether the write achieves nothing.
    pub no_effect: bool,
    /// Whether the write was not counted in full, so that more people may be affected.
    pub partial: bool,
    /// Whether `measures` is empty because the caller may not look borrowers up.
    pub measures_hidden: bool,
    /// The more severe measure that the loan system applies to the write's one borrower.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub own_measure: Option<Term<Measure>>,
}

/// A warning about one or more items of a write.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct EffectWarningView {
    /// The warning for the first of these items, in English.
    pub why: String,
    /// The code and arguments of `why`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why_diagnostic: Option<DiagnosticView>,
    /// The number of items.
    pub count: u32,
}

/// The result of a write with its effect; see [`Client::write`](crate::Client::write).
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct WithEffect<V> {
    /// The result.
    #[serde(flatten)]
    pub view: V,
    /// `None` for a retry, or for a backend's statements.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub effect: Option<EffectView>,
}

/// A value for `ApproveRequest.approved_effect` that can be written as text and parsed again, such
/// as `NONE:LOCK=40,LOCK:REVIEW=1` or `none`. A partial count ends with `,partial`.
#[derive(Debug, Clone, PartialEq)]
pub struct ApprovedEffect(v1::EffectSummary);

/// The text is not an [`ApprovedEffect`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected changes such as NONE:LOCK=40,LOCK:REVIEW=1, or none")]
#[non_exhaustive]
pub struct InvalidEffect;

impl From<v1::EffectSummary> for EffectView {
    fn from(effect: v1::EffectSummary) -> Self {
        let warning = |it: v1::EffectWarning| EffectWarningView {
            why: it.why,
            why_diagnostic: DiagnosticView::from_wire(it.why_diagnostic),
            count: it.count,
        };
        Self {
            measures: effect.measures.iter().map(moved).collect(),
            warnings: effect.warnings.into_iter().map(warning).collect(),
            no_effect: effect.no_effect,
            partial: effect.partial,
            measures_hidden: effect.measures_hidden,
            own_measure: effect.own_measure.map(Term::from_wire),
        }
    }
}

/// For responses that only count measures, such as an import's plan.
impl From<&[ChangeView]> for EffectView {
    fn from(changes: &[ChangeView]) -> Self {
        let measures = changes
            .iter()
            .filter(|it| it.from != it.to)
            .cloned()
            .collect();
        Self {
            measures,
            ..Self::default()
        }
    }
}

impl From<v1::ActResponse> for WithEffect<ActView> {
    fn from(mut response: v1::ActResponse) -> Self {
        Self {
            effect: response.effect.take().map(Into::into),
            view: response.into(),
        }
    }
}

impl From<v1::PublishResponse> for WithEffect<PublishView> {
    fn from(mut response: v1::PublishResponse) -> Self {
        Self {
            effect: response.effect.take().map(Into::into),
            view: response.into(),
        }
    }
}

impl From<v1::EffectSummary> for ApprovedEffect {
    fn from(
        v1::EffectSummary {
            measures, partial, ..
        }: v1::EffectSummary,
    ) -> Self {
        Self(v1::EffectSummary {
            measures,
            partial,
            ..Default::default()
        })
    }
}

impl From<ApprovedEffect> for v1::EffectSummary {
    fn from(approved: ApprovedEffect) -> Self {
        approved.0
    }
}

impl fmt::Display for ApprovedEffect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let change = |ChangeView { from, to, subjects }| format!("{from}:{to}={subjects}");
        let parts: Vec<_> = self.0.measures.iter().map(moved).map(change).collect();
        let changes = if parts.is_empty() {
            NO_CHANGES
        } else {
            &parts.join(",")
        };
        write!(f, "{changes}{}", if self.0.partial { PARTIAL } else { "" })
    }
}

impl FromStr for ApprovedEffect {
    type Err = InvalidEffect;

    fn from_str(text: &str) -> Result<Self, InvalidEffect> {
        let mut effect = v1::EffectSummary {
            partial: text.ends_with(PARTIAL),
            ..Default::default()
        };
        let text = text.strip_suffix(PARTIAL).unwrap_or(text);
        if !text.eq_ignore_ascii_case(NO_CHANGES) {
            let changes: Option<_> = text.split(',').map(parse_change).collect();
            effect.measures = changes.ok_or(InvalidEffect)?;
        }
        Ok(Self(effect))
    }
}

fn parse_change(text: &str) -> Option<v1::MeasureMove> {
    let measure = |name: &str| match name.strip_prefix("UNKNOWN_") {
        Some(number) => number.parse().ok(),
        None => name.to_ascii_uppercase().parse::<Measure>().ok().map(wire),
    };
    let (from, rest) = text.split_once(':')?;
    let (to, count) = rest.split_once('=')?;
    Some(v1::MeasureMove {
        from: measure(from)?,
        to: measure(to)?,
        people: count.parse().ok()?,
    })
}

fn moved(it: &v1::MeasureMove) -> ChangeView {
    ChangeView {
        from: Term::from_wire(it.from),
        to: Term::from_wire(it.to),
        subjects: it.people,
    }
}

pub(super) fn measures(changes: &[v1::MeasureChange]) -> Vec<ChangeView> {
    let view = |it: &v1::MeasureChange| ChangeView {
        from: Term::from_wire(it.from),
        to: Term::from_wire(it.to),
        subjects: it.subjects,
    };
    changes.iter().map(view).collect()
}

/// What a recall would withdraw.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct RecallView {
    /// The number of flags.
    pub flags: u64,
    /// The number of subjects.
    pub subjects: u64,
    /// How announced measures would change.
    pub changes: Vec<ChangeView>,
    /// Earlier flags that the recalled ones had replaced.
    pub replaced: u64,
    /// Whether the recall would wait for a second person.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub needs_approval: bool,
}

/// The subjects that would move from one measure to another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ChangeView {
    /// The measure now.
    pub from: Term<Measure>,
    /// The measure after the recall.
    pub to: Term<Measure>,
    /// The number of subjects.
    pub subjects: u64,
}

impl From<v1::RecallSummary> for RecallView {
    fn from(summary: v1::RecallSummary) -> Self {
        Self {
            flags: summary.flags,
            subjects: summary.subjects,
            changes: measures(&summary.changes),
            replaced: summary.replaced,
            needs_approval: summary.needs_approval,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_approved_effect_round_trips_through_text() {
        for text in [
            "none",
            "none,partial",
            "LOCK:NONE=9,partial",
            "NONE:LOCK=40,LOCK:UNKNOWN_99=1",
        ] {
            assert_eq!(
                text.parse::<ApprovedEffect>().expect(text).to_string(),
                text
            );
        }
        for text in [
            "",
            "LOCK=1",
            "NONE:LOCK",
            "NONE:LOCKED=1",
            "NONE:LOCK=-1",
            "none,NONE:LOCK=1",
        ] {
            assert_eq!(text.parse::<ApprovedEffect>(), Err(InvalidEffect), "{text}");
        }
    }
}
