//! Judges whether a restriction that this member enforced rested on a mistake.
//!
//! The verdict is derived from the evidence. An erasure removes that evidence, so the step that
//! applies it records the subject's wrongful measures in the journal.

use interlock_record::{Measure, Outcome, Statement, StatementId, SubjectTag, Time};

use crate::charter::Charters;
use crate::evidence::assemble;
use crate::ledger::rows::{DecisionRow, JournalRow, ScopeRow, WrongfulRow, measure};
use crate::ledger::{Ledger, LedgerError, decision_of, number_key};
use crate::policy::Schedule;
use crate::replica::ending::ending_in;
use crate::replica::index::{SubjectEvidence, subject_evidence};
use crate::replica::interface::{EndCause, Ending};
use crate::replica::work::Work;

/// The mildest measure that takes credit away.
pub const MILDEST_RESTRICTION: Measure = Measure::ReduceLimit;

/// Whether a restriction that has ended rested on a mistake.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// It ended for another reason.
    Justified,
    /// A later change on the subject may show that it did.
    Undecided,
    /// It did.
    Wrongful(WrongfulMeasure),
}

/// A restriction that rested on a mistake.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WrongfulMeasure {
    /// The measure that was enforced.
    pub measure: Measure,
    /// When this member lifted or eased it.
    pub lifted_at: Time,
    /// The cause is [`EndCause::Mistake`] or [`EndCause::Upheld`].
    pub ending: Ending,
    /// When the flag was taken back.
    pub corrected_at: Time,
}

/// Judges the measure that this member lifted or eased at `at`, by the current evidence.
///
/// # Errors
/// [`LedgerError`].
pub fn verdict(
    ledger: &dyn Ledger,
    charters: &Charters,
    (subject, from, at): (SubjectTag, Measure, Time),
    now: Time,
) -> Result<Verdict, LedgerError> {
    let row = decision_of(ledger, subject)?.unwrap_or_default();
    let Some(scope) = row.own.as_ref().or(row.consortium.as_ref()) else {
        return Ok(Verdict::Undecided);
    };
    let known = subject_evidence(ledger, charters, subject)?;
    let judge = Judge { known: &known, scope, policies: charters.policies(), now };
    Ok(judge.verdict(from, enforced_since(&row, from, at), at))
}

/// Keeps a subject's statements for [`unerased_evidence`]. Called before one of them is erased.
pub(crate) fn keep_statements(
    subject: SubjectTag,
    charters: &Charters,
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    let row = work.draft.row::<DecisionRow>(subject.as_bytes())?.unwrap_or_default();
    if row.applied_changes().any(|it| measure(it.measure) >= MILDEST_RESTRICTION) {
        let statements = subject_evidence(&work.draft, charters, subject)?.statements;
        let kept = work.unerased.entry(subject).or_default();
        kept.extend(statements.into_iter().map(|it| (it.position, it)));
    }
    Ok(())
}

/// A subject's evidence without this step's erasures, if there were any and it shows a mistake.
pub(crate) fn unerased_evidence(
    subject: SubjectTag,
    charters: &Charters,
    work: &mut Work<'_>,
) -> Result<Option<SubjectEvidence>, LedgerError> {
    let Some(mut kept) = work.unerased.remove(&subject) else { return Ok(None) };
    let current = subject_evidence(&work.draft, charters, subject)?.statements;
    kept.extend(current.into_iter().map(|it| (it.position, it)));
    let statements: Vec<_> = kept.into_values().collect();
    Ok(statements.iter().any(|it| admits_mistake(&it.statement)).then(|| {
        let (evidence, ids) = assemble(&statements);
        SubjectEvidence { statements, evidence, ids }
    }))
}

fn admits_mistake(statement: &Statement) -> bool {
    match statement {
        Statement::Withdraw(it) => EndCause::from(it.cause) == EndCause::Mistake,
        Statement::Recall(it) => EndCause::from(it.cause) == EndCause::Mistake,
        Statement::Resolve(it) => it.outcome != Outcome::Rejected,
        _ => false,
    }
}

/// Adds the wrongful measures in `row` to the latest journal entry, which must be about its subject.
/// `known` and `scope` are the evidence and this member's decision without this step's erasures.
/// `is_changed` says whether this step changed the applied measure.
pub(crate) fn journal_wrongful(
    (known, scope): &(SubjectEvidence, ScopeRow),
    (row, is_changed): (&DecisionRow, bool),
    policies: &Schedule,
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    let judge = Judge { known, scope, policies, now: work.now };
    let changes: Vec<_> = row.applied_changes().collect();
    let mut wrongful = Vec::new();
    for (index, (before, after)) in changes.iter().zip(changes.iter().skip(1)).enumerate() {
        let from = measure(before.measure);
        let is_eased = from >= MILDEST_RESTRICTION && from > measure(after.measure);
        let Some(lifted_at) = Time::from_micros(after.at).filter(|_| is_eased) else { continue };
        // The correction may have arrived with the erasure. It would have lifted the measure earlier.
        let is_new = is_changed && index + 2 == changes.len() && scope.announced(work.now) < from;
        let corrected = falls(scope, from).rfind(|at| is_new && *at <= work.now);
        let at = corrected.unwrap_or(lifted_at);
        if let Verdict::Wrongful(found) = judge.verdict(from, enforced_since(row, from, at), at) {
            wrongful.push(WrongfulMeasure { lifted_at, ..found }.to_row());
        }
    }
    let key = number_key(work.counters.journal);
    if let Some(entry) = work.draft.row::<JournalRow>(&key)?.filter(|_| !wrongful.is_empty()) {
        work.draft.put(key, &JournalRow { wrongful, ..entry });
    }
    Ok(())
}

/// The evidence on one subject, and this member's decision on it.
struct Judge<'a> {
    known: &'a SubjectEvidence,
    scope: &'a ScopeRow,
    policies: &'a Schedule,
    now: Time,
}

impl Judge<'_> {
    fn verdict(&self, from: Measure, since: Option<Time>, at: Time) -> Verdict {
        let decided_at = decided_end(self.scope, from, since, at).filter(|end| *end <= self.now);
        let Some(decided_at) = decided_at else { return Verdict::Undecided };
        // If the two times differ, the flag that kept the measure in force may have been erased.
        let no_mistake = if decided_at == at { Verdict::Justified } else { Verdict::Undecided };
        let Some(found) = ending_in(self.known, self.policies, self.scope, (from, decided_at))
        else {
            return no_mistake;
        };
        let (corrected_at, cause) = match (found.cause, found.flag) {
            (EndCause::Disputed | EndCause::Recalled, Some(flag)) => {
                let Some(taken_back) = self.taken_back(flag) else { return Verdict::Undecided };
                taken_back
            }
            (cause, _) => (decided_at, cause),
        };
        if !matches!(cause, EndCause::Mistake | EndCause::Upheld) {
            return no_mistake;
        }
        let since = since.or(found.since.filter(|since| *since < at));
        let ending = Ending { cause, since, ..found };
        Verdict::Wrongful(WrongfulMeasure { measure: from, lifted_at: at, ending, corrected_at })
    }

    fn taken_back(&self, flag: StatementId) -> Option<(Time, EndCause)> {
        let index = self.known.ids.flags.iter().position(|id| *id == flag)?;
        self.known.taken_back(self.policies, self.now)[index]
    }
}

/// Since when `least` or a more severe measure had been enforced before `at`, if the row still knows.
fn enforced_since(row: &DecisionRow, least: Measure, at: Time) -> Option<Time> {
    let before = row.applied_changes().rev().skip_while(|it| it.at >= at.micros());
    Time::from_micros(before.take_while(|it| measure(it.measure) >= least).last()?.at)
}

/// When the decision fell below `from`, or will: later than `at` if staff lifted the measure first.
/// `None` if the decision did not call for the measure, as with an override.
fn decided_end(scope: &ScopeRow, from: Measure, since: Option<Time>, at: Time) -> Option<Time> {
    if scope.announced(at) >= from {
        falls(scope, from).find(|fall| *fall > at)
    } else {
        falls(scope, from).rfind(|fall| (since.unwrap_or(at)..=at).contains(fall))
    }
}

/// The times at which the decision falls below `least`.
fn falls(scope: &ScopeRow, least: Measure) -> impl DoubleEndedIterator<Item = Time> {
    let steps = scope.transitions.iter();
    let falls = steps.filter(move |it| measure(it.from) >= least && least > measure(it.to));
    falls.filter_map(|it| Time::from_micros(it.at))
}

impl WrongfulMeasure {
    fn to_row(self) -> WrongfulRow {
        WrongfulRow {
            measure: self.measure.number().into(),
            lifted_at: self.lifted_at.micros(),
            corrected_at: self.corrected_at.micros(),
            since: self.ending.since.map(Time::micros),
            flag: self.ending.flag.map(|flag| flag.0.to_vec()).unwrap_or_default(),
            upheld: self.ending.cause == EndCause::Upheld,
        }
    }

    pub(crate) fn from_row(row: &WrongfulRow) -> Option<Self> {
        Some(Self {
            measure: measure(row.measure),
            lifted_at: Time::from_micros(row.lifted_at)?,
            corrected_at: Time::from_micros(row.corrected_at)?,
            ending: Ending {
                cause: if row.upheld { EndCause::Upheld } else { EndCause::Mistake },
                flag: StatementId::from_slice(&row.flag),
                since: row.since.and_then(Time::from_micros),
            },
        })
    }
}
