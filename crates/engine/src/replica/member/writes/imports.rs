//! Starts imports, admits their rows, and counts what they change.

use std::collections::BTreeSet;

use interlock_record::{Span, Time, hex};
use interlock_types::audit::AuditFacts;
use interlock_types::effects::{EffectRow, ImportFile, ImportKind, MeasureChangeRow};

use super::{Outcome, WriteExecutor};
use crate::ledger::Result;
use crate::ledger::rows::{EffectLimit, ImportRow, ImportState, PendingChangeRow};
use crate::local::{ActionError, Actor, AuditDetail, MAX_PENDING_APPROVALS};
use crate::replica::step::interface::{
    IdempotencyKey, LoanResult, Repeated, StatementOutcome, Write, WriteOutcome,
};
use crate::replica::step::work::Work;

/// How long an import may send rows. A large list can wait for the quota for days.
const OPEN_FOR: Span = Span::from_days(30);
/// How many of the latest imports are searched for one to continue.
const MAX_SEARCHED: usize = 1_000;

impl WriteExecutor<'_, '_> {
    pub(super) fn start_import(
        &mut self,
        file: &ImportFile,
        author: &Actor,
        needs_approval: bool,
    ) -> Outcome {
        let now = self.work.now;
        let latest = ImportRow::list(&self.work.draft, u64::MAX, MAX_SEARCHED)?;
        let unfinished = latest.into_iter().find(|import| {
            (import.file.kind, &import.file.items_digest) == (file.kind, &file.items_digest)
                && import.file.list == file.list
                && import.owner == owner(author)
                && match import.state() {
                    ImportState::Pending => needs_approval,
                    _ => import.is_open(now) && (import.approval.is_some() || !needs_approval),
                }
        });
        if let Some(import) = unfinished {
            return self.resume_import(import, file, author);
        }
        if needs_approval
            && PendingChangeRow::pending(&self.work.draft, now)?.len() >= MAX_PENDING_APPROVALS
        {
            return Ok(Err(ActionError::TooManyPending));
        }

        // An import's id is the number of its audit entry, which is appended below.
        let id = self.work.next_audit()?;
        let ImportFile {
            name,
            items,
            changes,
            refused,
            digest,
            ..
        } = file;
        let plan = file.plan();
        let detail = AuditDetail {
            text: format!(
                "{name:?}: {items} accepted, {changes} to change, {refused} refused, digest {}",
                hex(digest)
            ),
            facts: AuditFacts {
                import: Some(id),
                file: Some(Box::new(file.clone())),
                effect: Some(plan.clone()),
                ..AuditFacts::default()
            },
        };
        self.work.append_audit(author, "IMPORT", None, detail)?;

        let import = ImportRow {
            id,
            file: file.clone(),
            state: ImportState::Open.into(),
            owner: owner(author),
            started_at: now.micros(),
            needs_proofs: author.person.is_some(),
            is_trustee_list: file.kind() == ImportKind::Loans
                && self.feeds.charters.is_trustee_feed(self.feeds.own),
            ..ImportRow::default()
        };
        if needs_approval {
            return Ok(self
                .hold_import(import, plan, author)?
                .map(|_| WriteOutcome::Import(id)));
        }
        self.store_import(&import);
        Ok(Ok(WriteOutcome::Import(id)))
    }

    /// Continues an import with a new plan for its remaining rows, which may need a new approval.
    fn resume_import(
        &mut self,
        mut import: ImportRow,
        plan: &ImportFile,
        author: &Actor,
    ) -> Outcome {
        let outcome = WriteOutcome::Import(import.id);
        let total = import.effect_with(&plan.measures);
        import.file.measures_unknown = plan.measures_unknown;
        import.file.warnings.clone_from(&plan.warnings);
        match (
            import.state(),
            import.limit.as_ref().map(|it| it.covers(&total)),
        ) {
            (ImportState::Open, Some(false)) => {
                return Ok(self.hold_import(import, total, author)?.map(|_| outcome));
            }
            // If the plan is covered, the request is for a batch that differs from it.
            (ImportState::Pending, None | Some(false)) => {
                import.file.measures = total.measures;
                self.store_import(&import);
            }
            _ => {}
        }
        Ok(Ok(outcome))
    }

    /// Stops an import until this effect is approved, and returns the id of the request.
    fn hold_import(
        &mut self,
        mut import: ImportRow,
        effect: EffectRow,
        author: &Actor,
    ) -> Outcome<u64> {
        import.file.measures = effect.measures;
        Ok(
            match self.hold(
                &Write::AdmitImport(import.id),
                author,
                None,
                import.file.plan(),
            )? {
                ActionError::Pending(id) => {
                    let state = ImportState::Pending.into();
                    self.store_import(&ImportRow {
                        state,
                        approval: Some(id),
                        ..import
                    });
                    Ok(id)
                }
                refused => Err(refused),
            },
        )
    }

    /// Stores the effect that an approver has accepted. What was approved earlier stays approved, and an
    /// approval that names no effect covers any.
    pub(super) fn limit_import(&mut self, id: u64, mut limit: Option<EffectLimit>) -> Result<()> {
        if let Some(import) = ImportRow::find(&self.work.draft, id)? {
            if let Some((limit, earlier)) = limit.as_mut().zip(import.limit.as_ref()) {
                limit.include(earlier);
            }
            self.store_import(&ImportRow { limit, ..import });
        }
        Ok(())
    }

    /// Applies a write. If it is an import's batch, it must stay within the approved effect, and is counted.
    pub(super) fn apply_for_import(
        &mut self,
        write: Write,
        author: &Actor,
        key: Option<IdempotencyKey>,
        effect: Option<&EffectRow>,
    ) -> Outcome {
        let Some(import) = &self.work.import else {
            return self.apply(write, author, key);
        };

        let total = import.effect_with(effect.map_or(&[], |it| &it.measures));
        if import.limit.as_ref().is_some_and(|it| !it.covers(&total)) {
            // The request repeats the reason that was given at the start.
            let owner = self.work.author_of(import.id)?;
            let request = self.hold_import(import.clone(), total, &owner)?;
            return Ok(request.and_then(|id| Err(ActionError::Pending(id))));
        }

        let answer = import
            .answer
            .map_or(Ok(None), |it| self.work.read_audit(it))?;
        let context = AuditFacts {
            approval: import.approval,
            approved_by: answer.map(|it| it.person.unwrap_or(it.by)),
            ..self.work.draft.audit_context.clone()
        };

        let sequence = self.feeds.heads.sequence(self.feeds.own);
        let records = matches!(&write, Write::Counter(it) if !it.closes);
        let was_unsigned = self.publisher.has_pending_record();
        self.work.affected = Some(BTreeSet::new());
        let outer = std::mem::replace(&mut self.work.draft.audit_context, context);
        let result = self.apply(write, author, key)?;
        self.work.draft.audit_context = outer;

        let mut import = self.work.import.take().expect("a batch keeps its import");
        let Work {
            affected,
            touched,
            grown,
            ..
        } = &mut *self.work;
        let affected = affected.take().unwrap_or_default();
        let tags: Vec<_> = affected
            .union(touched)
            .chain(grown.keys())
            .map(|it| it.0)
            .collect();
        self.link(import.id, tags.into_iter())?;

        // If only a signature is missing, the batch may still take effect.
        if result.is_ok()
            || self.feeds.heads.sequence(self.feeds.own) > sequence
            || (self.publisher.has_pending_record() && !was_unsigned)
        {
            import.measures = total.measures;
        }
        if let Ok(outcome) = &result {
            import.count(outcome, records);
        }
        self.store_import(&import);
        Ok(result)
    }

    /// Notes the answer to an import's request for approval.
    pub(super) fn answer_import(&mut self, id: u64, audit: u64, is_approved: bool) -> Result<()> {
        // An import that has stopped half-way may have been undone meanwhile.
        let import = ImportRow::find(&self.work.draft, id)?;
        if let Some(import) = import.filter(|it| it.state() == ImportState::Pending) {
            let state = if is_approved {
                ImportState::Open
            } else {
                ImportState::NotApproved
            };
            self.store_import(&ImportRow {
                state: state.into(),
                answer: Some(audit),
                ..import
            });
        }
        Ok(())
    }

    /// The import, if this author may send its rows now.
    pub(super) fn open_import(&self, id: u64, author: &Actor) -> Outcome<ImportRow> {
        let why = match ImportRow::find(&self.work.draft, id)? {
            None => "does not exist",
            Some(import) if import.owner != owner(author) => "was started by someone else",
            Some(import) if import.is_open(self.work.now) => return Ok(Ok(import)),
            Some(import) => match import.state() {
                ImportState::Pending => return Ok(Err(ActionError::Pending(import.approval()))),
                ImportState::NotApproved => "was not approved",
                ImportState::Open | ImportState::Finished => "is closed: start a new one",
                ImportState::Undoing | ImportState::Undone => "was undone",
            },
        };
        Ok(Err(ActionError::Import(id, why)))
    }

    pub(super) fn finish_import(&mut self, id: u64, author: &Actor) -> Outcome {
        if ImportRow::find(&self.work.draft, id)?
            .is_some_and(|it| it.state() == ImportState::Finished)
        {
            return Ok(Ok(WriteOutcome::Import(id)));
        }
        Ok(self.open_import(id, author)?.map(|import| {
            self.store_import(&ImportRow {
                state: ImportState::Finished.into(),
                ..import
            });
            WriteOutcome::Import(id)
        }))
    }

    pub(super) fn store_import(&mut self, import: &ImportRow) {
        self.work.draft.put(ImportRow::key(import.id), import);
    }
}

impl ImportRow {
    /// Adds a batch. `records` says that it has recorded activity at the counter.
    fn count(&mut self, changed: &WriteOutcome, records: bool) {
        let (applied, irreversible) = match changed {
            WriteOutcome::Loans(reported) => {
                let outcomes = || {
                    reported
                        .outcomes
                        .iter()
                        .filter(|it| it.result != LoanResult::Refused)
                };
                (
                    outcomes().filter(|it| it.is_change).count(),
                    outcomes()
                        .filter(|it| it.is_correction || it.absence.is_some_and(|it| it.has_ended))
                        .count(),
                )
            }
            WriteOutcome::Statements(published) if published.repeated == Repeated::No => {
                let written = published
                    .outcomes
                    .iter()
                    .filter(|it| **it == StatementOutcome::InEffect)
                    .count();
                // An undo withdraws recorded activity, but cannot bring back what other statements ended.
                (written, if records { 0 } else { written })
            }
            WriteOutcome::Customers(changed) => {
                let count = (changed.added + changed.changed + changed.removed) as usize;
                (count, count)
            }
            _ => return,
        };

        self.applied += applied as u64;
        self.irreversible += irreversible as u64;
    }

    /// The effect of its batches so far, and of further ones.
    fn effect_with(&self, more: &[MeasureChangeRow]) -> EffectRow {
        self.measures.iter().chain(more).copied().collect()
    }

    fn is_open(&self, now: Time) -> bool {
        self.state() == ImportState::Open && now.minus(OPEN_FOR).micros() < self.started_at
    }
}

fn owner(author: &Actor) -> String {
    author.person.as_ref().map_or_else(
        || format!("account {}", author.by()),
        |it| format!("person {it}"),
    )
}
