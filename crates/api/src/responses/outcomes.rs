//! What became of the statements of a write, and of the decisions on their subjects.

use std::sync::Arc;

use interlock_engine::ledger::rows::{DecisionRow, ScopeRow, measure};
use interlock_engine::ledger::{Changes, Column, Ledger, Result, row};
use interlock_engine::replica::{Published, StatementOutcome, WriteWarning, subject_of};
use interlock_node::sentences;
use interlock_record::{Measure, Span, Statement, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_wire::{Diagnose as _, timestamp, v1};
use tonic::Status;

use super::measure_number;
use crate::diagnostics::{NotCounted, not_achieved};
use crate::read::cached::{Source, cache_miss};
use crate::requests::Draft;
use crate::{ReadContext, decode_row};

/// What became of each statement of a write.
pub(crate) async fn draft_outcomes(
    context: &ReadContext,
    drafts: Vec<Draft>,
    published: &Published,
    last_commit: Arc<Changes>,
) -> Result<Vec<v1::StatementOutcome>, Status> {
    let published = published.clone();
    let outcomes = context.read_memory_first(drafts.len(), move |context, ledger, source| {
        let charters = context.charters.now();
        let now = context.now();
        let outcomes = drafts
            .iter()
            .zip(&published.outcomes)
            .map(|(draft, outcome)| {
                let of_row = |row: Option<&DecisionRow>| match outcome {
                    StatementOutcome::NoEffect { .. }
                    | StatementOutcome::OverQuota { .. }
                    | StatementOutcome::Refused { .. } => MeasureStep::none(row, now),
                    _ => change(row, &published, drafts.len()),
                };
                let (tags, shortfall) = aftermath(context, draft, published.time, source)?;

                let mut changed = None;
                for tag in tags {
                    let next =
                        decision_after(ledger, &last_commit, tag)?.map(|it| of_row(Some(&it)));
                    changed = changed
                        .into_iter()
                        .chain(next)
                        .reduce(MeasureStep::most_severe);
                }
                let changed = changed.unwrap_or_else(|| of_row(None));

                let mut told =
                    outcome_of(*outcome, changed, &draft.statement, &published, &charters);
                if told.diagnostics.is_empty()
                    && let Some(shortfall) = shortfall
                {
                    add_shortfall(&mut told, &shortfall);
                }
                (told.why, told.why_diagnostic) = sentences::why(&told.diagnostics);
                Ok(told)
            });
        outcomes.collect()
    });
    outcomes.await
}

fn decision_after(
    ledger: &dyn Ledger,
    last_commit: &Changes,
    tag: SubjectTag,
) -> Result<Option<DecisionRow>> {
    match last_commit.get(Column::Decisions, &tag.0) {
        Some(bytes) => bytes.map(decode_row).transpose(),
        None => row(ledger, &tag.0),
    }
}

/// The tags that a statement concerns, and what it has failed to achieve.
fn aftermath(
    context: &ReadContext,
    draft: &Draft,
    written_at: Time,
    source: Source,
) -> Result<(Vec<SubjectTag>, Option<WriteWarning>)> {
    let mut tags = draft.named_tags();
    if draft.statement.subject().is_some() && !matches!(draft.statement, Statement::Cure(_)) {
        return Ok((tags, None));
    }
    if matches!(source, Source::Memory) {
        return Err(cache_miss());
    }
    if let Some(target) = draft.statement.target() {
        tags.extend(subject_of(&context.store, target)?);
    }
    let charters = context.charters.now();
    let reader = context.evidence_reader(&charters);
    Ok((
        tags,
        reader.warning(&draft.statement, &draft.borrower, written_at)?,
    ))
}

fn add_shortfall(outcome: &mut v1::StatementOutcome, shortfall: &WriteWarning) {
    match shortfall {
        WriteWarning::NoCureRule => outcome.nothing_matched = true,
        WriteWarning::NothingMatched(cases) => {
            outcome.nothing_matched = true;
            outcome.open_cases.clone_from(cases);
        }
        WriteWarning::SharedIdentifier {
            cases,
            nothing_matched,
        } => {
            outcome.nothing_matched = *nothing_matched;
            outcome.open_cases.clone_from(cases);
        }
        WriteWarning::CuredOnShared(_) | WriteWarning::MootDispute(_) => {}
        WriteWarning::StillFlagged(flag) => outcome.stands = flag.to_vec(),
    }
    outcome.diagnostics.push(not_achieved(shortfall));
}

/// How a write has changed the announced measure on a subject.
struct MeasureStep {
    before: Measure,
    after: Measure,
    in_force_at: Option<Time>,
}

impl MeasureStep {
    /// The change for a borrower who has both tags.
    fn most_severe(self, other: Self) -> Self {
        let before = self.before.max(other.before);
        let after = std::cmp::max_by_key(self, other, |it| {
            (it.after, it.in_force_at.map(std::cmp::Reverse))
        });
        Self { before, ..after }
    }

    /// Nothing was written: this is what holds.
    fn none(row: Option<&DecisionRow>, now: Time) -> Self {
        let scope = row.and_then(|row| row.consortium.as_ref());
        let announced = scope.map_or(Measure::None, |scope| scope.announced(now));
        Self {
            before: announced,
            after: announced,
            in_force_at: None,
        }
    }
}

fn change(row: Option<&DecisionRow>, published: &Published, statements: usize) -> MeasureStep {
    let nothing = ScopeRow::default();
    let scope = row
        .and_then(|row| row.consortium.as_ref())
        .unwrap_or(&nothing);
    // The records of one write follow each other by a microsecond, and each has at least one statement.
    let records = i64::try_from(statements.max(1))
        .ok()
        .and_then(Span::from_micros);
    let before = scope.announced(published.time.minus(records.unwrap_or(Span::ZERO)));
    let after = scope.announced(published.time);
    let in_force = |at: Time| scope.in_force(at) >= after;
    let later = scope.effective.iter().filter_map(|step| {
        Time::from_micros(step.at)
            .filter(|at| *at > published.time && measure(step.measure) >= after)
    });
    let in_force_at = if in_force(published.time) {
        Some(published.time)
    } else {
        later.min()
    };
    MeasureStep {
        before,
        after,
        in_force_at,
    }
}

fn outcome_of(
    outcome: StatementOutcome,
    MeasureStep {
        before,
        after,
        in_force_at,
    }: MeasureStep,
    statement: &Statement,
    published: &Published,
    charters: &Charters,
) -> v1::StatementOutcome {
    let effect = match outcome {
        StatementOutcome::InEffect => v1::StatementEffect::InEffect,
        StatementOutcome::Held => v1::StatementEffect::Held,
        StatementOutcome::OverDailyLimit => v1::StatementEffect::Inert,
        StatementOutcome::NoEffect { .. } => v1::StatementEffect::NoEffect,
        StatementOutcome::OverQuota { .. } | StatementOutcome::Refused { .. } => {
            v1::StatementEffect::Refused
        }
    };

    let why = NotCounted::of(outcome, charters.newest().release_k, published.sequence);
    let mut told = v1::StatementOutcome {
        effect: effect.into(),
        diagnostics: why.iter().map(NotCounted::diagnostic).collect(),
        before: measure_number(before),
        after: measure_number(after),
        in_force_at: in_force_at.map(timestamp),
        ..Default::default()
    };
    match outcome {
        StatementOutcome::NoEffect {
            stands: Some(stands),
            ..
        }
        | StatementOutcome::Refused {
            stands: Some(stands),
            ..
        } => told.stands = stands.to_vec(),
        StatementOutcome::OverQuota { room_at } => told.room_at = room_at.map(timestamp),
        _ => {}
    }

    if let Statement::Flag(flag) = statement {
        let at = published.time;
        let policy = charters.policies().at(at);
        let is_over = flag.expires_at.is_some_and(|end| end <= at)
            || policy.outlived(flag.reason, flag.observed_at, at);
        let supports = if is_over {
            Measure::None
        } else {
            policy.supported(flag.reason, flag.id_type, flag.applied_measure)
        };
        told.supports = measure_number(supports);
        if is_over && outcome == StatementOutcome::InEffect {
            told.effect = v1::StatementEffect::Inert.into();
        }
        let may_count = matches!(outcome, StatementOutcome::InEffect | StatementOutcome::Held);
        if may_count && supports == Measure::None {
            let why = if is_over {
                NotCounted::Expired
            } else if flag.applied_measure == Measure::None && policy.skin_in_game {
                NotCounted::NoAppliedMeasure
            } else {
                NotCounted::NoWeight
            };
            told.diagnostics.push(why.diagnostic());
        }
    }
    told
}
