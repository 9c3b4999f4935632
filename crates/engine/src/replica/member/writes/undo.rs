//! Undoes imports, one page in each tick. Each pass finds what is left, so a restart loses nothing.

use interlock_record::{Entry, FeedId, Statement, Time, WithdrawCause, statement_id};
use interlock_types::effects::ImportKind;

use super::{BACK_OFF, Outcome, WriteExecutor, WriteTimers};
use crate::ledger::rows::{ImportRow, ImportState, LoanRow, QueuedWrite, StoredRow as _};
use crate::ledger::{Column, LOANS, Ledger as _, Result, end_of_prefix, number_key, number_of_key};
use crate::local::{ActionError, Actor, AuditDetail};
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::member::outbox::deferred::defer_undo;
use crate::replica::member::outbox::{acknowledge, enqueue};
use crate::replica::publish::import_claims::UndoScope;
use crate::replica::publish::withdrawal;
use crate::replica::step::heads::record_at;
use crate::replica::step::interface::{
    LoanBatch, LoanReport, LoanResult, SaltedDraft, Write, WriteOutcome,
};
use crate::replica::step::work::Work;

/// The key prefix, in the column `meta`, of the imports that are being undone.
const QUEUE: &[u8] = b"import-undo/";
/// How many loan rows one page examines, and how many it undoes.
const PAGE: (usize, usize) = (4_096, 256);

/// Where the current pass continues.
#[derive(Debug, Default)]
pub(super) struct UndoProgress {
    /// The least id of the import to work on.
    import: u64,
    from: Vec<u8>,
    /// Whether the quota, a daily limit or the signer has refused something in this pass.
    has_left_some: bool,
    /// When the last round over all queued imports ended.
    paused_at: Option<Time>,
}

impl UndoProgress {
    pub(super) const fn has_next_page(&self) -> bool {
        !self.from.is_empty()
    }
}

/// Part of what is left of an import.
#[derive(Debug, Default)]
pub struct UndoPage {
    /// The loans that have its states, for a batch with [`LoanBatch::undo`].
    pub loans: Vec<LoanReport>,
    /// The withdrawals of its activities.
    pub withdrawals: Vec<Statement>,
    /// Where the next page begins.
    pub next: Option<Vec<u8>>,
}

impl EvidenceReader<'_> {
    /// The page of an undo that begins at `from`, which is empty for the first.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn undo_page(self, import: &ImportRow, from: &[u8]) -> Result<UndoPage> {
        let mut scope = UndoScope::new(self.ledger, import);
        if import.file.kind() == ImportKind::Loans {
            return self.imported_loans(&mut scope, from);
        }

        let mut page = UndoPage::default();
        let index = number_of_key(from).unwrap_or(0);
        let Some(place) = usize::try_from(index)
            .ok()
            .and_then(|it| import.records.get(it))
        else {
            return Ok(page);
        };
        page.next = Some(number_key(index + 1));

        let feed = FeedId::new(self.member, place.feed);
        let Some(row) = record_at(self.ledger, feed, place.sequence)? else {
            return Ok(page);
        };

        let record = row.verified()?;
        for (index, entry) in (0..).zip(&record.signed().body) {
            let Entry::Kept { salt, .. } = entry else {
                continue;
            };
            let prefix = (u128::from_be_bytes(*salt) >> 64) as u64;
            // If the import's signature was lost, another record may have this sequence number.
            if !place.salts.is_empty() && !place.salts.contains(&prefix) {
                continue;
            }
            let Some(Statement::Activity(activity)) = entry.statement().and_then(Statement::reread)
            else {
                continue;
            };

            let id = statement_id(&record.id(), index);
            if self
                .history([activity.subject])?
                .is_undone(id, &mut scope)?
            {
                page.withdrawals.push(withdrawal(id, WithdrawCause::Error));
            }
        }
        Ok(page)
    }

    fn imported_loans(self, scope: &mut UndoScope<'_>, from: &[u8]) -> Result<UndoPage> {
        let rows = self.ledger.range(
            Column::Retention,
            from.max(LOANS),
            &end_of_prefix(LOANS),
            PAGE.0 + 1,
        )?;
        let mut page = UndoPage::default();
        for (index, (key, value)) in rows.into_iter().enumerate() {
            if index == PAGE.0 || page.loans.len() == PAGE.1 {
                page.next = Some(key);
                break;
            }
            let row = LoanRow::decode(&value)?;
            let undone = scope.states(&row)?.first().and_then(|it| row.state_at(*it));
            page.loans
                .extend(undone.and_then(|it| LoanReport::of_row(&row, &it.state)));
        }
        Ok(page)
    }
}

impl WriteTimers {
    /// Takes sent items out of the outbox. An undo that is done at the counter continues in the feed.
    /// Returns whether there is one.
    pub(crate) fn note_sent(&mut self, last: u64, work: &mut Work<'_>) -> Result<bool> {
        let undone = acknowledge(last, work)?;
        for import in &undone {
            work.draft.put_key(Column::Meta, queue_key(*import));
            self.undo = UndoProgress::default();
        }
        Ok(!undone.is_empty())
    }
}

impl WriteExecutor<'_, '_> {
    pub(super) fn start_undo(&mut self, id: u64, author: &Actor) -> Outcome {
        let why = match ImportRow::find(&self.work.draft, id)? {
            None => "does not exist",
            Some(import) if import.undo.is_some() => {
                // A trial counts what is still to be undone.
                if self.notes.is_some()
                    && self.work.draft.get(Column::Meta, &queue_key(id))?.is_some()
                {
                    self.timers.undo.import = id;
                    self.continue_undo()?;
                }
                return Ok(Ok(WriteOutcome::Import(id)));
            }
            Some(import) if import.is_trustee_list => {
                "cannot be undone, because a trustee cannot raise the withdrawn flags again"
            }
            Some(import) if import.can_undo() => {
                let mut detail = AuditDetail::from(format!("import {id}, {:?}", import.file.name));
                detail.facts.import = Some(id);
                let undo = Some(
                    self.work
                        .append_audit(author, "IMPORT_UNDONE", None, detail)?,
                );

                self.store_import(&ImportRow {
                    state: ImportState::Undoing.into(),
                    undo,
                    ..import
                });

                // The counter's part comes first. Once it is sent, `note_sent` continues the undo in the feed.
                if import.is_at_counter {
                    enqueue(
                        QueuedWrite::Undo {
                            import: id,
                            is_deferred: false,
                        },
                        self.work,
                    )?;
                    defer_undo(id, self.work)?;
                    return Ok(Ok(WriteOutcome::Import(id)));
                }

                self.work.draft.put_key(Column::Meta, queue_key(id));
                // Earlier undos go first, but are no part of the effect of this one.
                let first = if self.notes.is_some() { id } else { 0 };
                self.timers.undo = UndoProgress {
                    import: first,
                    ..UndoProgress::default()
                };
                // A small import is undone before its caller is answered.
                self.continue_undo()?;
                return Ok(Ok(WriteOutcome::Import(id)));
            }
            Some(import) if import.file.kind() == ImportKind::Customers => {
                "is a list of customers, which has no undo: import the right list instead"
            }
            Some(_) => "has sent no rows",
        };
        Ok(Err(ActionError::Import(id, why)))
    }

    pub(super) fn continue_undo(&mut self) -> Result<()> {
        let now = self.work.now;
        let paused_at = self.timers.undo.paused_at;
        let is_paused = paused_at.is_some_and(|at| (at..at.plus(BACK_OFF)).contains(&now));
        if is_paused || !self.can_sign() {
            return Ok(());
        }

        let UndoProgress {
            import,
            from,
            has_left_some,
            ..
        } = std::mem::take(&mut self.timers.undo);
        let first = self
            .work
            .draft
            .range(Column::Meta, &queue_key(import), &end_of_prefix(QUEUE), 1)?
            .pop();
        let id = first.and_then(|(key, _)| number_of_key(&key[QUEUE.len()..]));
        let Some(import) = id
            .map(|id| ImportRow::find(&self.work.draft, id))
            .transpose()?
            .flatten()
        else {
            self.timers.undo.paused_at = Some(now);
            return Ok(());
        };

        self.catch_up()?;
        let mut page = self.reader().undo_page(&import, &from)?;
        let next = page.next.take();
        let has_left_some = !self.undo(import.id, page)? || has_left_some;
        if let Some(from) = next {
            self.timers.undo = UndoProgress {
                import: import.id,
                from,
                has_left_some,
                paused_at: None,
            };
            return Ok(());
        }

        self.timers.undo.import = import.id + 1;
        // If anything was refused, the import stays queued, and the next round tries again.
        if !has_left_some {
            self.work.draft.remove(Column::Meta, queue_key(import.id));
            self.store_import(&ImportRow {
                state: ImportState::Undone.into(),
                records: Vec::new(),
                ..import
            });
        }
        Ok(())
    }

    /// Returns whether the whole page is undone.
    fn undo(
        &mut self,
        import: u64,
        UndoPage {
            loans, withdrawals, ..
        }: UndoPage,
    ) -> Result<bool> {
        let Ok(mut seed) = self.seed() else {
            return Ok(false);
        };
        let now = self.work.now;

        if withdrawals.is_empty() {
            let batch = LoanBatch::new(loans, seed, Actor::node());
            let change = Write::Loans(LoanBatch {
                within_quota: true,
                undo: Some(import),
                ..batch
            });
            return Ok(matches!(self.apply(change, &Actor::node(), None)?,
                Ok(WriteOutcome::Loans(done)) if done.outcomes.iter().all(|it| it.result != LoanResult::Refused)));
        }

        // Withdrawals over the daily limit would be inert.
        let limit = self.feeds.charters.limits_at(now).statements_a_day;
        if self.feeds.statements_today(now) + withdrawals.len() as u64 > limit {
            return Ok(false);
        }

        let drafts = withdrawals
            .into_iter()
            .map(|it| SaltedDraft::new(seed.bytes(), it));
        let write = Write::Statements {
            drafts: drafts.collect(),
            is_audited: false,
        };
        Ok(self.apply(write, &Actor::node(), None)?.is_ok())
    }
}

fn queue_key(import: u64) -> Vec<u8> {
    [QUEUE, &import.to_be_bytes()].concat()
}
