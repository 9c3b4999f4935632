//! Records wrongful measures in the journal, where they outlast an erasure of their evidence.

use interlock_record::{Outcome, Statement, SubjectTag, Time};
use interlock_rules::evidence::PositionedStatement;
use interlock_rules::policy::Schedule;
use interlock_rules::timeline::{EvaluationContext, timeline};

use super::scope_row;
use crate::ledger::rows::{DecisionRow, ScopeRow, measure};
use crate::replica::evidence::index::SubjectEvidence;
use crate::replica::evidence::wrongful::{
    Judge, MILDEST_RESTRICTION, REMEDY_WINDOW, Verdict, enforced_since, falls, is_wrongful,
    was_restricted,
};
use crate::replica::step::interface::WrongfulMeasure;
use crate::replica::step::work::Work;

/// The evidence on a restricted subject that includes a mistake, and this member's decision on it.
/// Both disregard the erasures of this step.
pub(super) struct Mistakes {
    known: SubjectEvidence,
    scope: ScopeRow,
    is_erased: bool,
}

impl Mistakes {
    /// `known` is the subject's whole evidence, `scope` the decision in `context`, and `stored` the
    /// decision before this step.
    pub(super) fn find(
        subject: SubjectTag,
        (known, scope, stored): (&SubjectEvidence, &ScopeRow, Option<&DecisionRow>),
        context: &EvaluationContext<'_>,
        work: &mut Work<'_>,
    ) -> Option<Self> {
        let Some(mut kept) = work.unerased.remove(&subject) else {
            let is_found =
                was_restricted(stored, work.now) && known.statements.iter().any(admits_mistake);
            return is_found.then(|| Self {
                known: known.clone(),
                scope: scope.clone(),
                is_erased: false,
            });
        };

        kept.extend(known.statements.iter().map(|it| (it.position, it.clone())));
        let statements: Vec<_> = kept.into_values().collect();
        statements.iter().any(admits_mistake).then(|| {
            let known = SubjectEvidence::of(statements);
            let scope = scope_row(
                &timeline(context, &known.evidence),
                &known.ids,
                context.policies,
            );
            Self {
                known,
                scope,
                is_erased: true,
            }
        })
    }

    /// Adds the wrongful measures in the decision `new` to the journal entry `first`, which is the
    /// first of that decision. If the decision wrote no entry, nothing is recorded.
    pub(super) fn journal(
        &self,
        (old, new): (&DecisionRow, &DecisionRow),
        first: u64,
        policies: &Schedule,
        work: &mut Work<'_>,
    ) {
        let scope = &self.scope;
        let now = work.now;
        let judge = Judge {
            known: &self.known,
            scope,
            policies,
            now,
        };

        let changes: Vec<_> = new.applied_changes().collect();
        let mut wrongful = Vec::new();
        for (index, (before, after)) in changes.iter().zip(changes.iter().skip(1)).enumerate() {
            let from = measure(before.measure);
            let is_eased = from >= MILDEST_RESTRICTION && from > measure(after.measure);
            if !is_eased {
                continue;
            }
            let Some(journaled_at) = Time::from_micros(after.at) else {
                continue;
            };

            // A correction that arrives with its erasure is missing from the time of the entry.
            let is_new = new.applied != old.applied && index + 2 == changes.len();
            let is_hidden = self.is_erased && is_new && scope.announced(now) < from;
            let at = falls(scope, from)
                .rfind(|at| is_hidden && *at <= now)
                .unwrap_or(journaled_at);
            if at >= now.minus(REMEDY_WINDOW)
                && let Verdict::Wrongful(found) =
                    judge.verdict(from, enforced_since(new, from, at), at)
            {
                let found = WrongfulMeasure {
                    journaled_at,
                    ..found
                };
                wrongful.push(found.to_row());
            }
        }

        if !wrongful.is_empty() && first < work.next_entry() {
            work.wrongful.insert(first, wrongful);
        }
    }
}

fn admits_mistake(placed: &PositionedStatement) -> bool {
    match &placed.statement {
        Statement::Withdraw(it) => is_wrongful(it.cause.into()),
        Statement::Recall(it) => is_wrongful(it.cause.into()),
        Statement::Resolve(it) => it.outcome != Outcome::Rejected,
        _ => false,
    }
}
