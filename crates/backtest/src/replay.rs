//! Gets evidence from loan lists, by reporting each to the engine on its date.
//!
//! Unrelated borrowers are replayed in separate chunks, so that the engine's ledgers stay small.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::replica::{
    CounterEntry, LoanCaveat, LoanReplay, LoanReport, LoanResult, ReplayError, SubjectEvidence,
};
use interlock_record::{MemberId, StatementId, Time};
use interlock_rules::evidence::{Evidence, Flag};
use interlock_rules::timeline::EvaluationContext;
use interlock_types::loans::LoanState;

use crate::identifiers::Identifier;
use crate::lists::{MonthlyLists, Row};

/// A chunk ends with the group of borrowers that reaches this many rows.
const ROWS_PER_CHUNK: usize = 2_048;

/// What the engine answered about the loans of the borrowers in a back-test.
#[derive(Debug, Default)]
pub struct ListWarnings {
    /// How many rows it refused.
    pub refused: u64,
    /// The buyers of flagged loans that are not among the lenders.
    pub outside_buyers: BTreeSet<String>,
}

/// Some subjects, and all loans that can affect their evidence.
#[derive(Default)]
pub(crate) struct Chunk<'a> {
    pub subjects: Vec<(&'a str, Identifier)>,
    loans: Vec<&'a [Row]>,
}

/// A chunk's evidence under one policy.
pub(crate) struct ReplayedChunk<'a> {
    engine: LoanReplay,
    /// For each statement, the rows of its loan from the one that caused it.
    sources: BTreeMap<StatementId, &'a [Row]>,
}

/// Divides the wanted subjects into chunks.
pub(crate) fn chunks(lists: &MonthlyLists, is_wanted: impl Fn(&str) -> bool) -> Vec<Chunk<'_>> {
    let mut subjects: Vec<_> = lists
        .identifiers
        .subjects()
        .filter(|it| is_wanted(it.0))
        .collect();
    subjects.sort_unstable_by_key(|(_, it)| (lists.groups.of(*it), *it));
    let mut chunks = Vec::new();
    let mut chunk = Chunk::default();
    let mut rows = 0;
    for group in subjects.chunk_by(|a, b| lists.groups.of(a.1) == lists.groups.of(b.1)) {
        chunk.subjects.extend(group);
        // Most loans are never in arrears, and cause no statement.
        let loans = lists.loans_in(lists.groups.of(group[0].1));
        for loan in loans.filter(|loan| loan.iter().any(|it| it.status.is_in_arrears())) {
            rows += loan.len();
            chunk.loans.push(loan);
        }
        if rows >= ROWS_PER_CHUNK {
            chunks.push(std::mem::take(&mut chunk));
            rows = 0;
        }
    }
    chunks.push(chunk);
    chunks
}

impl<'a> Chunk<'a> {
    /// Reports the loans of the context's members.
    pub(crate) fn replay(
        &self,
        context: &EvaluationContext<'_>,
        warnings: &mut ListWarnings,
    ) -> Result<ReplayedChunk<'a>, ReplayError> {
        let mut lists = BTreeMap::<(MemberId, Time), Vec<&'a [Row]>>::new();
        for loan in self
            .loans
            .iter()
            .filter(|it| context.members.contains(&it[0].lender))
        {
            for (index, row) in loan.iter().enumerate() {
                lists
                    .entry((row.lender, row.as_of))
                    .or_default()
                    .push(&loan[index..]);
            }
        }

        let mut engine = LoanReplay::new(context.members, context.policies);
        let mut sources = BTreeMap::new();
        for ((lender, as_of), mut list) in lists {
            // Under policy version 1, a lender's last flag replaces those for its other loans.
            list.sort_by_key(|rows| rows[0].line);
            let reports = list.iter().map(|rows| report(&rows[0])).collect();
            for (outcome, rows) in engine.report(lender, as_of, reports)?.into_iter().zip(list) {
                warnings.refused += u64::from(outcome.result == LoanResult::Refused);
                if outcome.caveat == Some(LoanCaveat::SoldToOutsider) {
                    warnings
                        .outside_buyers
                        .extend(rows[0].buyer.as_deref().map(str::to_owned));
                }
                sources.extend(outcome.ids.into_iter().map(|id| (id, rows)));
            }
        }
        Ok(ReplayedChunk { engine, sources })
    }
}

impl ReplayedChunk<'_> {
    /// A subject's evidence, and for each flag, when its arrears were over according to the lists.
    ///
    /// A blacklist needs these times: it keeps flags that have expired, which the engine never cures.
    pub(crate) fn evidence(
        &self,
        subject: Identifier,
    ) -> Result<(Evidence, Vec<Option<Time>>), ReplayError> {
        let SubjectEvidence { evidence, ids, .. } = self.engine.evidence(subject.tag())?;
        let over_at = |(flag, id): (&Flag, &StatementId)| {
            let mut rows = self.sources.get(id).copied().into_iter().flatten();
            let paid = rows.find(|it| it.status.is_paid() || it.is_trivial);
            // Only history flags have an expiry.
            flag.expires_at.or(paid.map(|it| it.as_of))
        };
        let times = evidence.flags.iter().zip(&ids.flags).map(over_at).collect();
        Ok((evidence, times))
    }
}

fn report(row: &Row) -> LoanReport {
    LoanReport {
        loan: row.loan.to_string(),
        borrower: row.borrower.iter().map(|it| it.tags()).collect(),
        epochs: vec![LoanReplay::EPOCH],
        state: LoanState {
            as_of: row.as_of.micros(),
            status: row.status.into(),
            days_overdue: row.days_overdue,
            applied_measure: row.applied_measure,
            is_trivial: row.is_trivial,
            buyer: row.buyer.as_deref().map(str::to_owned),
            ..LoanState::default()
        },
        correction: false,
        new_facts: false,
        keep_private: false,
        granted_at: None,
        application: None,
        entry: CounterEntry::Unknown,
        reinstated_at: None,
        placeholders: Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use interlock_record::{IdType, Measure};
    use interlock_rules::policy::{Policy, Schedule};
    use interlock_rules::timeline::Perspective;
    use interlock_types::loans::LoanStatus;

    use super::*;
    use crate::identifiers::Identifiers;

    #[test]
    fn rows_that_the_engine_refuses_are_counted_for_the_warning() {
        let lender: MemberId = "acme".parse().expect("a member");
        let document = (IdType::IdNumber, "11010519491231002X".to_owned());
        let borrower = Identifiers::default()
            .add(&[document])
            .expect("a valid number");
        let conflicting = [5, 95].map(|days_overdue| Row {
            lender,
            loan: 0,
            as_of: "2026-10-31T00:00:00Z".parse().expect("a time"),
            line: 2,
            borrower: borrower.clone(),
            status: LoanStatus::Overdue,
            days_overdue,
            applied_measure: Measure::Lock.number().into(),
            is_trivial: false,
            buyer: None,
        });
        let policy = Policy::from_toml("p", include_str!("../../../node-config/policy.toml"));
        let context = EvaluationContext {
            policies: &Schedule::constant(policy.expect("a valid policy")),
            members: &BTreeSet::from([lender]),
            view: Perspective::Consortium,
        };
        let mut warnings = ListWarnings::default();
        let chunk = Chunk {
            subjects: Vec::new(),
            loans: vec![conflicting.as_slice()],
        };
        chunk
            .replay(&context, &mut warnings)
            .expect("the rows are replayed");
        assert_eq!(warnings.refused, 1);
    }
}
