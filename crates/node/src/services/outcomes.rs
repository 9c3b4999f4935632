//! What became of the statements of a write, and of the decisions on their subjects.

use interlock_engine::charter::Charters;
use interlock_engine::ledger::rows::{DecisionRow, ScopeRow, measure};
use interlock_engine::ledger::{Column, Ledger as _, LedgerFault};
use interlock_engine::replica::{Published, StatementOutcome, subject_of};
use interlock_record::{Flag, Measure, Span, Statement, SubjectTag, Time};
use interlock_wire::{sentence_and_code, timestamp, v1};
use tonic::Status;

use super::diagnostics::NotCounted;
use super::{Services, decode_row, read_store, responses};

/// The most statements whose subjects are looked at on the task itself.
const MAX_INLINE: usize = 16;

/// A subject's row; none: nothing was decided about it.
type Decided = Option<DecisionRow>;

impl Services {
    /// What became of each statement of a write.
    pub(super) async fn outcomes(
        &self,
        statements: Vec<Statement>,
        published: &Published,
    ) -> Result<Vec<v1::StatementOutcome>, Status> {
        let subjects: Option<Vec<SubjectTag>> = statements.iter().map(own_subject).collect();
        let cached =
            subjects.filter(|subjects| subjects.len() <= MAX_INLINE).and_then(|subjects| {
                let keys: Vec<&[u8]> =
                    subjects.iter().map(|tag| tag.as_bytes().as_slice()).collect();
                let rows = self.store.cached_many(Column::Decisions, &keys).ok()??;
                rows.into_iter().map(decoded).collect::<Result<Vec<_>, _>>().ok()
            });
        let (decided, statements) = if let Some(decided) = cached {
            (decided, statements)
        } else {
            let this = self.clone();
            read_store(move || {
                let of = |statement: &Statement| this.decided(statement);
                let decided = statements.iter().map(of).collect::<Result<Vec<_>, _>>()?;
                Ok((decided, statements))
            })
            .await?
        };
        let charters = self.charters.now();
        let now = self.now();
        let rows = statements.iter().zip(decided).zip(&published.outcomes);
        let outcomes = rows.map(|((statement, row), outcome)| {
            let changed = match outcome {
                StatementOutcome::NoEffect { .. } | StatementOutcome::OverQuota { .. } => {
                    Change::none(row.as_ref(), now)
                }
                _ => change(row.as_ref(), published, statements.len()),
            };
            let mut told = outcome_of(*outcome, changed, statement, published, &charters);
            if row.is_none() && matches!(statement, Statement::Cure(_)) && told.why.is_empty() {
                explain(&mut told, NotCounted::NoFlagToCure);
            }
            told
        });
        Ok(outcomes.collect())
    }

    /// The decision on the subject that a statement is about.
    fn decided(&self, statement: &Statement) -> Result<Decided, LedgerFault> {
        let subject = match (own_subject(statement), statement) {
            (Some(subject), _) => Some(subject),
            (None, Statement::Withdraw(withdraw)) => subject_of(&self.store, withdraw.statement)?,
            (None, Statement::Dispute(dispute)) => subject_of(&self.store, dispute.flag)?,
            (None, Statement::Resolve(resolve)) => subject_of(&self.store, resolve.flag)?,
            _ => None,
        };
        let Some(subject) = subject else { return Ok(None) };
        decoded(self.store.get(Column::Decisions, subject.as_bytes())?)
    }
}

fn decoded(row: Option<Vec<u8>>) -> Result<Decided, LedgerFault> {
    row.map(|bytes| decode_row::<DecisionRow>(&bytes)).transpose()
}

/// The subject that a statement names itself.
fn own_subject(statement: &Statement) -> Option<SubjectTag> {
    match statement {
        Statement::Flag(flag) => Some(flag.subject),
        Statement::Cure(cure) => Some(cure.subject),
        Statement::Receipt(receipt) => Some(receipt.subject),
        Statement::Activity(activity) => Some(activity.subject),
        _ => None,
    }
}

/// How a write has changed the announced measure on a subject.
struct Change {
    before: Measure,
    after: Measure,
    in_force_at: Option<Time>,
}

impl Change {
    /// Nothing was written: this is what holds.
    fn none(row: Option<&DecisionRow>, now: Time) -> Self {
        let scope = row.and_then(|row| row.consortium.as_ref());
        let announced = scope.map_or(Measure::None, |scope| scope.announced(now));
        Self { before: announced, after: announced, in_force_at: None }
    }
}

fn change(row: Option<&DecisionRow>, published: &Published, statements: usize) -> Change {
    let nothing = ScopeRow::default();
    let scope = row.and_then(|row| row.consortium.as_ref()).unwrap_or(&nothing);
    // The records of one write follow each other by a microsecond, and each has at least one statement.
    let records = i64::try_from(statements.max(1)).ok().and_then(Span::from_micros);
    let before = scope.announced(published.time.minus(records.unwrap_or(Span::ZERO)));
    let after = scope.announced(published.time);
    let in_force = |at: Time| scope.in_force(at) >= after;
    let later = scope.effective.iter().filter_map(|step| {
        Time::from_micros(step.at)
            .filter(|at| *at > published.time && measure(step.measure) >= after)
    });
    let in_force_at = if in_force(published.time) { Some(published.time) } else { later.min() };
    Change { before, after, in_force_at }
}

fn outcome_of(
    outcome: StatementOutcome,
    Change { before, after, in_force_at }: Change,
    statement: &Statement,
    published: &Published,
    charters: &Charters,
) -> v1::StatementOutcome {
    let (effect, why) = match outcome {
        StatementOutcome::InEffect => (v1::StatementEffect::InEffect, None),
        StatementOutcome::Held => {
            let (groups, sequence) = (charters.newest().release_k, published.sequence);
            (v1::StatementEffect::Held, Some(NotCounted::Held { groups, sequence }))
        }
        StatementOutcome::OverDailyLimit => {
            (v1::StatementEffect::Inert, Some(NotCounted::OverDailyLimit))
        }
        StatementOutcome::NoEffect { why, .. } => {
            (v1::StatementEffect::NoEffect, Some(NotCounted::NoEffect(why)))
        }
        StatementOutcome::OverQuota { .. } => {
            (v1::StatementEffect::Refused, Some(NotCounted::OverQuota))
        }
    };
    let (why, why_diagnostic) = sentence_and_code(why.as_ref());
    let mut told = v1::StatementOutcome {
        effect: effect.into(),
        why,
        why_diagnostic,
        before: responses::measure_number(before),
        after: responses::measure_number(after),
        in_force_at: in_force_at.map(timestamp),
        ..Default::default()
    };
    match outcome {
        StatementOutcome::NoEffect { stands: Some(stands), .. } => told.stands = stands.0.to_vec(),
        StatementOutcome::OverQuota { room_at } => told.room_at = room_at.map(timestamp),
        _ => {}
    }
    if let Statement::Flag(flag) = statement {
        let is_over = is_over(flag, charters, published.time);
        let supports =
            if is_over { Measure::None } else { supported(flag, charters, published.time) };
        told.supports = responses::measure_number(supports);
        if is_over && told.why.is_empty() {
            told.effect = v1::StatementEffect::Inert.into();
            explain(&mut told, NotCounted::Expired);
        }
        if supports == Measure::None && told.why.is_empty() {
            explain(&mut told, in_vain(flag, charters, published.time));
        }
    }
    told
}

fn explain(outcome: &mut v1::StatementOutcome, why: NotCounted) {
    (outcome.why, outcome.why_diagnostic) = sentence_and_code(Some(&why));
}

/// Whether a flag has expired, or outlived the policy's `max_life`, when it is raised.
fn is_over(flag: &Flag, charters: &Charters, at: Time) -> bool {
    flag.expires_at.is_some_and(|end| end <= at)
        || charters.policies().at(at).outlived(flag.reason, flag.observed_at, at)
}

fn supported(flag: &Flag, charters: &Charters, at: Time) -> Measure {
    let policy = charters.policies().at(at);
    policy.supported(flag.reason, flag.id_type, flag.applied_measure)
}

/// Why a flag that counts supports nothing.
fn in_vain(flag: &Flag, charters: &Charters, at: Time) -> NotCounted {
    if flag.applied_measure == Measure::None && charters.policies().at(at).skin_in_game {
        NotCounted::NoAppliedMeasure
    } else {
        NotCounted::NoWeight
    }
}
