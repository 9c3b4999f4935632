//! The effect summary of a trial: the people who move between measures, and the warnings.

use interlock_record::Statement;
use interlock_types::effects::EffectRow;

use super::comparison::TrialComparison;
use crate::ledger::Result;
use crate::ledger::rows::{ApprovalRow, ImportRow, ImportState};
use crate::local::IdentifierTags;
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::publish::import_claims::UndoScope;
use crate::replica::step::interface::{
    Action, EffectSummary, EffectWarning, LoanCaveat, LoanOutcome, LoanResult, SaltedDraft,
    StatementOutcome, Write, WriteOutcome, WriteWarning,
};
use crate::replica::step::work::Work;

/// What the rows do not show about the writes of a trial. An approval or an undo makes further writes.
#[derive(Default)]
pub(crate) struct EffectNotes {
    /// The identifiers of each borrower that was named.
    borrowers: Vec<Vec<IdentifierTags>>,
    /// The statements that may be written and still achieve nothing, with their indexes.
    doubtful: Vec<(usize, SaltedDraft)>,
    /// How many statements were requested. Their copies follow them in the outcome.
    statements: Option<usize>,
    restores_flags: bool,
    /// How many items changed something; `None` if the write has no items.
    effective: Option<usize>,
    warnings: Vec<EffectWarning>,
    /// An import's rows are not here yet, so its effect is its plan.
    plan: Option<EffectRow>,
    undo: Option<u64>,
    /// A registration counts each account, so that the sum over a list does not depend on its batches.
    counts_accounts: bool,
    /// The trial stops before it has decided this many subjects, so the write need not queue more.
    pub(super) max_queued: Option<usize>,
}

impl EffectNotes {
    pub(super) fn note_write(&mut self, write: &Write, work: &Work<'_>) -> Result<()> {
        match write {
            Write::Statements { drafts, .. } => {
                self.statements = Some(drafts.len());
                self.restores_flags = write.restores_flags();
                for (index, draft) in drafts.iter().enumerate() {
                    self.borrowers.push(draft.borrower.clone());
                    if let Statement::Cure(_) | Statement::Withdraw(_) | Statement::Recall(_) =
                        draft.statement
                    {
                        self.doubtful.push((index, draft.clone()));
                    }
                }
            }
            Write::Loans(batch) => {
                self.borrowers
                    .extend(batch.reports.iter().map(|it| it.borrower.clone()));
            }
            Write::Action {
                action: Action::Take { target, .. },
                ..
            } => {
                self.borrowers.push(target.identifiers.clone());
            }
            Write::Action {
                action: Action::Approve(id),
                ..
            } => {
                let request = ApprovalRow::find(&work.draft, *id, work.now)?;
                self.borrowers
                    .extend(request.map(|it| it.target().identifiers));
            }
            Write::Customers(_) => self.counts_accounts = true,
            Write::StartImport(file) => self.plan = Some(file.plan()),
            Write::AdmitImport(id) => {
                let import = ImportRow::find(&work.draft, *id)?;
                match import.filter(|it| it.state() == ImportState::Pending) {
                    Some(import) => self.plan = Some(import.file.plan()),
                    None => self.effective = Some(0),
                }
            }
            Write::UndoImport(id) => {
                self.undo = Some(*id);
                self.effective = Some(0);
            }
            _ => {}
        }
        Ok(())
    }

    /// Says whether an answer withdraws a loan's flags. Measures alone do not show what happens to its history.
    pub(super) fn note_upheld_loan(
        &mut self,
        write: &Write,
        reader: EvidenceReader<'_>,
    ) -> Result<()> {
        let withdrawals = match write {
            Write::Statements { drafts, .. } if drafts.len() == 1 => {
                reader.disowned_by_answer(&drafts[0].statement)?
            }
            Write::Counter(write) => reader.disowned_at_counter(write)?,
            _ => Vec::new(),
        };
        if !withdrawals.is_empty() {
            self.warnings
                .push(EffectWarning::Loan(LoanCaveat::Disowned));
        } else if reader.upholds_flagged_loan(write)? {
            self.warnings
                .push(EffectWarning::Loan(LoanCaveat::FlagsStay));
        }
        Ok(())
    }

    pub(super) fn note_outcome(&mut self, outcome: &WriteOutcome) {
        use StatementOutcome::{Held, InEffect};
        let effective = match outcome {
            WriteOutcome::Statements(published) => {
                let outcomes = published
                    .outcomes
                    .iter()
                    .take(self.statements.unwrap_or(usize::MAX));
                let unusual = outcomes.clone().filter(|it| **it != InEffect);
                self.warnings.extend(unusual.map(|outcome| match outcome {
                    StatementOutcome::NoEffect { .. } if self.restores_flags => {
                        EffectWarning::NotRestored
                    }
                    other => EffectWarning::Statement(*other),
                }));

                self.doubtful
                    .retain(|(index, _)| published.outcomes.get(*index) == Some(&InEffect));
                outcomes.filter(|it| matches!(it, InEffect | Held)).count()
            }
            WriteOutcome::Loans(reported) => {
                self.warnings
                    .extend(reported.outcomes.iter().filter_map(|it| match it.caveat {
                        Some(caveat) => Some(EffectWarning::Loan(caveat)),
                        None if it.similar_cases.is_empty() => None,
                        None => Some(EffectWarning::Shortfall(WriteWarning::NothingMatched(
                            it.similar_cases.clone(),
                        ))),
                    }));

                let outcomes = reported.outcomes.iter();
                let further = outcomes.clone().flat_map(LoanOutcome::further_warnings);
                self.warnings.extend(further.map(EffectWarning::Loan));
                outcomes
                    .filter(|it| it.is_change || it.result == LoanResult::Stored)
                    .count()
            }
            WriteOutcome::Customers(changed) => {
                let warnings = changed.warnings.iter();
                self.warnings
                    .extend(warnings.map(|(_, it)| EffectWarning::Registration(*it)));
                (changed.added + changed.changed + changed.removed) as usize
                    + changed.warnings.len()
            }
            WriteOutcome::Action(_)
            | WriteOutcome::Brake(_)
            | WriteOutcome::Import(_)
            | WriteOutcome::LoanList(_) => return,
        };
        *self.effective.get_or_insert(0) += effective;
    }

    pub(super) fn summarise(
        mut self,
        mut comparison: TrialComparison<'_>,
        mut is_partial: bool,
    ) -> Result<EffectSummary> {
        use WriteWarning::{NoCureRule, NothingMatched, StillFlagged};
        let after = comparison.after;
        let mut futile = 0;
        for (_, draft) in &self.doubtful {
            let SaltedDraft {
                statement,
                borrower,
                ..
            } = draft;
            let warning = after.warning(statement, borrower, after.now)?;
            futile += usize::from(match statement {
                Statement::Recall(recall) => {
                    self.warnings
                        .extend(after.late_flags_unknown(recall)?.map(EffectWarning::Loan));
                    comparison.subjects.is_empty() && !after.has_waited_during(recall)?
                }
                _ => matches!(
                    warning,
                    Some(NoCureRule | NothingMatched(_) | StillFlagged(_))
                ),
            });
            self.warnings.extend(warning.map(EffectWarning::Shortfall));
        }

        if let Some(id) = self.undo
            && let Some(import) = ImportRow::find(after.ledger, id)?
        {
            is_partial |= import.state() == ImportState::Undoing;
            let returned = after
                .returned_statements_left(&import)?
                .into_iter()
                .flatten();
            let repeat = UndoScope::new(after.ledger, &import).repeat_left()?;
            for left in returned.chain(repeat).map(EffectWarning::Loan) {
                if !self.warnings.contains(&left) {
                    self.warnings.push(left);
                }
            }
        }

        let moves = comparison.moves(&self.borrowers, self.counts_accounts, &mut self.warnings)?;
        let person = match (moves.rows.len(), &self.borrowers[..]) {
            (1, _) => moves.first,
            (0, [only]) => only.clone(),
            _ => Vec::new(),
        };
        let mut people = self
            .plan
            .unwrap_or_else(|| moves.rows.into_iter().collect());
        people.is_partial |= is_partial;
        people.no_effect =
            self.effective == Some(futile) && people.measures.is_empty() && !is_partial;
        Ok(EffectSummary {
            people,
            warnings: self.warnings,
            person,
            at: Some(after.now),
        })
    }
}
