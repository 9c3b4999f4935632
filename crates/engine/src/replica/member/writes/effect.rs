//! The effect summary: compares people's measures before and after a trial, and collects its warnings.

use std::collections::BTreeSet;

use interlock_record::{Measure, Statement, SubjectTag};

use crate::ledger::rows::{
    ApprovalRow, DecisionRow, EffectRow, ImportRow, ImportState, LocalRow, MeasureChangeRow,
};
use crate::ledger::{Column, Draft, LedgerError};
use crate::local::{ApplyInputs, IdentifierTags, LEAST_GUARDED, LocalSettings, Mode, Profile};
use crate::policy::Schedule;
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::step::interface::{
    Action, EffectSummary, EffectWarning, LoanResult, SaltedDraft, StatementOutcome, Write,
    WriteOutcome, WriteWarning,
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
    pub(super) fn note_write(&mut self, write: &Write, work: &Work<'_>) -> Result<(), LedgerError> {
        match write {
            Write::Statements { drafts, .. } => {
                self.statements = Some(drafts.len());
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
                self.borrowers.extend(batch.reports.iter().map(|it| it.borrower.clone()));
            }
            Write::Action { action: Action::Take { target, .. }, .. } => {
                self.borrowers.push(target.identifiers.clone());
            }
            Write::Action { action: Action::Approve(id), .. } => {
                let request = ApprovalRow::find(&work.draft, *id, work.now)?;
                self.borrowers.extend(request.map(|it| it.target().identifiers));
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
            Write::UndoImport(id) => (self.undo, self.effective) = (Some(*id), Some(0)),
            _ => {}
        }
        Ok(())
    }

    pub(super) fn note_outcome(&mut self, outcome: &WriteOutcome) {
        use StatementOutcome::{Held, InEffect};
        let effective = match outcome {
            WriteOutcome::Statements(published) => {
                let outcomes =
                    published.outcomes.iter().take(self.statements.unwrap_or(usize::MAX));
                let unusual = outcomes.clone().filter(|it| **it != InEffect);
                self.warnings.extend(unusual.copied().map(EffectWarning::Statement));
                self.doubtful
                    .retain(|(index, _)| published.outcomes.get(*index) == Some(&InEffect));
                outcomes.filter(|it| matches!(it, InEffect | Held)).count()
            }
            WriteOutcome::Loans(reported) => {
                self.warnings.extend(reported.outcomes.iter().filter_map(|it| match it.caveat {
                    Some(caveat) => Some(EffectWarning::Loan(caveat)),
                    None if it.similar_cases.is_empty() => None,
                    None => Some(EffectWarning::Shortfall(WriteWarning::NothingMatched(
                        it.similar_cases.clone(),
                    ))),
                }));
                let outcomes = reported.outcomes.iter();
                outcomes.filter(|it| it.is_change || it.result == LoanResult::Stored).count()
            }
            WriteOutcome::Customers(changed) => {
                let warnings = changed.warnings.iter();
                self.warnings.extend(warnings.map(|(_, it)| EffectWarning::Registration(*it)));
                (changed.added + changed.changed + changed.removed) as usize
                    + changed.warnings.len()
            }
            WriteOutcome::Action(_) | WriteOutcome::Brake(_) | WriteOutcome::Import(_) => return,
        };
        *self.effective.get_or_insert(0) += effective;
    }

    pub(super) fn summarise(
        mut self,
        mut comparison: Comparison<'_>,
        mut is_partial: bool,
    ) -> Result<EffectSummary, LedgerError> {
        use WriteWarning::{NoCureRule, NothingMatched, StillFlagged};
        let (after, mut futile) = (comparison.after, 0);
        for (_, SaltedDraft { statement, borrower, .. }) in &self.doubtful {
            let warning = after.warning(statement, borrower, after.now)?;
            futile += usize::from(match statement {
                Statement::Recall(_) => comparison.subjects.is_empty(),
                _ => matches!(warning, Some(NoCureRule | NothingMatched(_) | StillFlagged(_))),
            });
            self.warnings.extend(warning.map(EffectWarning::Shortfall));
        }
        if let Some(id) = self.undo {
            let import = ImportRow::find(after.ledger, id)?;
            is_partial |= import.is_some_and(|it| it.state() == ImportState::Undoing);
        }
        let moves = comparison.moves(&self.borrowers, self.counts_accounts)?;
        let mut people = self.plan.unwrap_or_else(|| moves.into_iter().collect());
        people.is_partial |= is_partial;
        people.no_effect =
            self.effective == Some(futile) && people.measures.is_empty() && !is_partial;
        Ok(EffectSummary { people, warnings: self.warnings })
    }
}

/// The state before and after a trial.
pub(super) struct Comparison<'a> {
    pub before: Draft<'a>,
    pub after: EvidenceReader<'a>,
    /// This member's own policies.
    pub policies: &'a Schedule,
    pub settings: &'a LocalSettings,
    /// The subjects and customers whose measures may differ.
    pub subjects: &'a BTreeSet<SubjectTag>,
    pub customers: &'a BTreeSet<String>,
}

impl Comparison<'_> {
    /// One move for each person whose measure differs. Registrations say best which tags are one
    /// person's, then the write's own `borrowers`, and then the links between the flags of a case.
    fn moves(
        &mut self,
        borrowers: &[Vec<IdentifierTags>],
        counts_accounts: bool,
    ) -> Result<Vec<MeasureChangeRow>, LedgerError> {
        let subjects: Vec<_> = self.subjects.iter().copied().collect();
        self.before.prefetch(Column::Decisions, &subjects)?;
        self.before.prefetch(Column::Local, &subjects)?;
        let (mut moves, mut seen, mut counted) = (Vec::new(), BTreeSet::new(), BTreeSet::new());
        // A person with several accounts or loans counts once, unless they move differently.
        let mut count = |profiles: [Profile; 2]| {
            let Some(moved) = self.compare(&profiles)? else { return Ok(()) };
            // A customer who is removed has documents only before.
            let person = &profiles[usize::from(!profiles[1].tags.is_empty())];
            let documents = || person.documents().map(|it| (it.tag, moved.from, moved.to));
            moves.extend(documents().all(|it| !counted.contains(&it)).then_some(moved));
            counted.extend(documents().filter(|_| !counts_accounts));
            Ok::<_, LedgerError>(())
        };
        for reference in self.customers {
            count(self.profiles(&[], Some(reference), &mut seen)?)?;
        }
        for identifiers in borrowers {
            let mut tags = identifiers.iter().flat_map(|it| &it.all);
            if tags.any(|tag| self.subjects.contains(tag) && !seen.contains(tag)) {
                count(self.profiles(identifiers, None, &mut seen)?)?;
            }
        }
        for tag in subjects {
            if !seen.contains(&tag) {
                let links = self.before.row::<LocalRow>(&tag.0)?.unwrap_or_default().case_links;
                let linked = links.iter().filter_map(|it| SubjectTag::from_slice(&it.other));
                let tags = linked.filter(|it| self.subjects.contains(it) && !seen.contains(it));
                let tags: Vec<_> =
                    tags.chain([tag]).map(|it| IdentifierTags::of_tag(it, None)).collect();
                count(self.profiles(&tags, None, &mut seen)?)?;
            }
        }
        Ok(moves)
    }

    /// Reads a person before and after, and adds their tags to `seen`.
    fn profiles(
        &self,
        identifiers: &[IdentifierTags],
        customer: Option<&str>,
        seen: &mut BTreeSet<SubjectTag>,
    ) -> Result<[Profile; 2], LedgerError> {
        let epoch = self.after.charters.at(self.after.now).pepper_epoch;
        let before = Profile::read(&self.before, identifiers, customer, epoch)?;
        let after = Profile::read(self.after.ledger, identifiers, customer, epoch)?;
        seen.extend(before.tags.iter().chain(&after.tags).map(|it| it.tag));
        Ok([before, after])
    }

    /// The consortium's measure reaches every lender, so its change is preferred to that of the applied
    /// measure, unless only the latter is severe.
    fn compare(
        &self,
        [before, after]: &[Profile; 2],
    ) -> Result<Option<MeasureChangeRow>, LedgerError> {
        let announced = |row: Option<&DecisionRow>| {
            let scope = row.and_then(|it| it.consortium.as_ref());
            scope.map_or(Measure::None, |it| it.announced(self.after.now))
        };
        // On the same tags, because a registration changes nothing for other lenders.
        let mut shared = (Measure::None, Measure::None);
        for rows in &after.tags {
            shared.0 = shared.0.max(announced(self.before.row(&rows.tag.0)?.as_ref()));
            shared.1 = shared.1.max(announced(rows.decision.as_deref()));
        }
        let changes = [shared, (self.applied(before), self.applied(after))].into_iter();
        let change = changes
            .filter(|(from, to)| from != to)
            .min_by_key(|(from, to)| *from.max(to) < LEAST_GUARDED);
        Ok(change.map(|(from, to)| MeasureChangeRow {
            from: from.number().into(),
            to: to.number().into(),
            subjects: 1,
        }))
    }

    /// What this member applies to a person once the notice delay is over.
    fn applied(&self, person: &Profile) -> Measure {
        let tags = person.tags.iter().filter(|_| self.settings.mode == Mode::Real);
        let measures = tags.map(|rows| {
            let local = person.local(rows, self.settings);
            let inputs =
                ApplyInputs { scope: rows.scope(), policies: self.policies, local: &local };
            inputs.apply_at_once(self.after.now).measure
        });
        measures.max().unwrap_or(Measure::None)
    }
}
