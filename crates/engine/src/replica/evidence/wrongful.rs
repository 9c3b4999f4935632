//! Judges whether a restriction that this member enforced rested on a mistake.
//!
//! The verdict is derived from the evidence, which an erasure removes. The journal therefore records
//! each wrongful measure with the decision that reveals it.

use interlock_record::{Measure, Position, Span, StatementId, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_rules::policy::Schedule;

use crate::ledger::rows::{DecisionRow, ScopeRow, measure};
use crate::ledger::{Ledger, Result, decision_of, evidence_of};
use crate::replica::evidence::ending::ending_in;
use crate::replica::evidence::index::{SubjectEvidence, check_eligibility, subject_evidence};
use crate::replica::step::interface::{EndCause, Ending, WrongfulMeasure};
use crate::replica::step::work::Work;

/// The mildest measure that takes credit away.
pub const MILDEST_RESTRICTION: Measure = Measure::ReduceLimit;
/// How long after its end a wrongful measure can be remedied.
pub const REMEDY_WINDOW: Span = Span::from_days(90);

/// Whether a restriction that has ended rested on a mistake.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// It ended for another reason.
    Justified,
    /// A later change on the subject may show that it rested on a mistake.
    Undecided,
    /// It rested on a mistake.
    Wrongful(WrongfulMeasure),
}

/// Judges the measure that this member lifted or eased at `at`, by the current evidence.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn verdict(
    ledger: &dyn Ledger,
    charters: &Charters,
    (subject, from, at): (SubjectTag, Measure, Time),
    now: Time,
) -> Result<Verdict> {
    let row = decision_of(ledger, subject)?.unwrap_or_default();
    let Some(scope) = row.own.as_ref().or(row.consortium.as_ref()) else {
        return Ok(Verdict::Undecided);
    };
    let known = subject_evidence(ledger, charters, subject)?;
    let judge = Judge {
        known: &known,
        scope,
        policies: charters.policies(),
        now,
    };
    Ok(judge.verdict(from, enforced_since(&row, from, at), at))
}

/// Keeps a subject's statements until the end of the step. `erased` has just been marked as erased.
pub(crate) fn keep_statements(
    subject: SubjectTag,
    erased: Option<Position>,
    charters: &Charters,
    work: &mut Work<'_>,
) -> Result<()> {
    let kept = work.unerased.get(&subject);
    let is_kept = kept
        .zip(erased)
        .is_some_and(|(kept, erased)| kept.contains_key(&erased));
    if is_kept || !was_restricted(work.draft.row(subject.as_bytes())?.as_ref(), work.now) {
        return Ok(());
    }
    let mut rows = evidence_of(&work.draft, subject)?
        .unwrap_or_default()
        .statements;
    for row in &mut rows {
        row.erased &= Some(row.position) != erased;
    }
    let checked = check_eligibility(&work.draft, charters, &rows)?;
    let eligible = checked.into_iter().filter(|(_, why_not)| why_not.is_none());
    work.unerased
        .entry(subject)
        .or_default()
        .extend(eligible.map(|(it, _)| (it.position, it)));
    Ok(())
}

/// Whether this member has enforced a restriction within [`REMEDY_WINDOW`].
pub(crate) fn was_restricted(row: Option<&DecisionRow>, now: Time) -> bool {
    row.is_some_and(|row| {
        let start = now.minus(REMEDY_WINDOW);
        let later = row.applied_changes().filter(|it| it.at > start.micros());
        let mut enforced = later
            .map(|it| measure(it.measure))
            .chain([row.applied_at(start)]);
        enforced.any(|it| it >= MILDEST_RESTRICTION)
    })
}

pub(crate) const fn is_wrongful(cause: EndCause) -> bool {
    matches!(cause, EndCause::Mistake | EndCause::Upheld)
}

/// The evidence on one subject, and this member's decision on it.
pub(crate) struct Judge<'a> {
    pub known: &'a SubjectEvidence,
    pub scope: &'a ScopeRow,
    pub policies: &'a Schedule,
    pub now: Time,
}

impl Judge<'_> {
    /// Judges the measure `from`, which was enforced from `since` to `at`.
    pub(crate) fn verdict(&self, from: Measure, since: Option<Time>, at: Time) -> Verdict {
        let decided_at = decided_end(self.scope, from, since, at).filter(|end| *end <= self.now);
        let Some(decided_at) = decided_at else {
            return Verdict::Undecided;
        };

        // If the two times differ, the flag that kept the measure in force may have been erased.
        let no_mistake = if decided_at == at {
            Verdict::Justified
        } else {
            Verdict::Undecided
        };
        let Some(found) = ending_in(self.known, self.policies, self.scope, (from, decided_at))
        else {
            return no_mistake;
        };

        let (corrected_at, cause) = match (found.cause, found.flag) {
            (EndCause::Disputed | EndCause::Recalled, Some(flag)) => {
                let Some(taken_back) = self.taken_back(flag) else {
                    return Verdict::Undecided;
                };
                taken_back
            }
            (cause, _) => (decided_at, cause),
        };
        if !is_wrongful(cause) {
            return no_mistake;
        }

        let since = since.or(found.since.filter(|since| *since < at));
        let ending = Ending {
            cause,
            since,
            ..found
        };
        Verdict::Wrongful(WrongfulMeasure {
            measure: from,
            journaled_at: at,
            lifted_at: at,
            ending,
            corrected_at,
        })
    }

    fn taken_back(&self, flag: StatementId) -> Option<(Time, EndCause)> {
        let index = self.known.ids.flags.iter().position(|id| *id == flag)?;
        self.known.taken_back(self.policies, self.now)[index]
    }
}

/// Since when `least` or a more severe measure had been enforced before `at`, if the row still records it.
pub(crate) fn enforced_since(row: &DecisionRow, least: Measure, at: Time) -> Option<Time> {
    let before = row
        .applied_changes()
        .rev()
        .skip_while(|it| it.at >= at.micros());
    Time::from_micros(
        before
            .take_while(|it| measure(it.measure) >= least)
            .last()?
            .at,
    )
}

/// When the decision fell below `from`, or will: later than `at` if staff lifted the measure first.
/// `None` if the decision did not require the measure, as with an override.
fn decided_end(scope: &ScopeRow, from: Measure, since: Option<Time>, at: Time) -> Option<Time> {
    if scope.announced(at) >= from {
        falls(scope, from).find(|fall| *fall > at)
    } else {
        falls(scope, from).rfind(|fall| (since.unwrap_or(at)..=at).contains(fall))
    }
}

/// The times at which the decision falls below `least`.
pub(crate) fn falls(scope: &ScopeRow, least: Measure) -> impl DoubleEndedIterator<Item = Time> {
    let steps = scope.transitions.iter();
    let falls = steps.filter(move |it| measure(it.from) >= least && least > measure(it.to));
    falls.filter_map(|it| Time::from_micros(it.at))
}
