//! What each kind of write does. Nothing here depends on whether the changes are kept.

use super::pending::answered_by;
use super::waiting::WaitingPass;
use super::{Outcome, WriteExecutor};
use crate::ledger::Result;
use crate::local::{ActionError, Actor};
use crate::replica::member::acts::{self, ApprovalExpiry};
use crate::replica::member::customers::change_customers;
use crate::replica::member::loans::list_conceded_loans;
use crate::replica::member::loans::{confirm_absences, report_loans};
use crate::replica::publish::{PublishRequest, reader};
use crate::replica::step::interface::{
    ActRequest, IdempotencyKey, PublishRefused, SaltedDraft, Seed, Write, WriteOutcome,
};

impl WriteExecutor<'_, '_> {
    pub(super) fn apply(
        &mut self,
        write: Write,
        author: &Actor,
        key: Option<IdempotencyKey>,
    ) -> Outcome {
        if let Some(notes) = &mut self.notes {
            notes.note_write(&write, self.work)?;
            notes.note_upheld_loan(&write, reader(self.feeds, self.work))?;
        }

        let answered = answered_by(&write, self.work)?;
        let Self {
            feeds,
            decisions,
            publisher,
            work,
            ..
        } = self;
        let result = match write {
            Write::Statements {
                mut drafts,
                is_audited,
            } => {
                for draft in &mut drafts {
                    draft.terms.is_by_person = author.decides_each_item();
                }
                let request = self.publish_request(drafts, is_audited.then_some(author), key)?;
                self.publish(vec![request])?.remove(0)
            }
            Write::Counter(write) => self.queue_for_counter(&write, author, key)?,
            Write::Loans(batch) => {
                let reported = report_loans(&batch, publisher, feeds, &decisions.settings, work)?;
                if std::mem::take(&mut work.has_queued_flags) {
                    self.timers.waiting.iter_mut().for_each(WaitingPass::wake);
                }
                reported.map(WriteOutcome::Loans).map_err(Into::into)
            }
            Write::ConfirmAbsences(edition) => Ok(WriteOutcome::LoanList(confirm_absences(
                &edition, author, work,
            )?)),
            Write::Customers(change) => Ok(WriteOutcome::Customers(change_customers(
                change, decisions, feeds, work,
            )?)),
            Write::Action {
                action,
                token,
                entries,
            } => {
                let request = ActRequest {
                    action,
                    person: author.clone(),
                    token,
                    request: key,
                };
                let result = match answered {
                    Some(mut row) => {
                        row.change.set_entries(&entries);
                        self.answer(&row, request)?
                    }
                    None => acts::perform(request, decisions, feeds, work)?,
                };
                if matches!(result, Err(ActionError::Pending(_))) {
                    // The new request may expire before the cached time of the next expiry.
                    self.timers.approvals = ApprovalExpiry::default();
                }
                result.map(WriteOutcome::Action)
            }
            Write::ReleaseBrake | Write::KeepBraked => {
                let answer = (matches!(write, Write::ReleaseBrake), author, key);
                let limit = self
                    .notes
                    .as_ref()
                    .and_then(|it| it.max_queued)
                    .unwrap_or(usize::MAX);
                acts::answer_brake(answer, limit, decisions, work)?.map(WriteOutcome::Brake)
            }
            Write::StartImport(file) => self.start_import(&file, author, false)?,
            Write::AdmitImport(id) => Ok(WriteOutcome::Import(id)),
            Write::FinishImport(id) => self.finish_import(id, author)?,
            Write::UndoImport(id) => self.start_undo(id, author)?,
        };

        if let (Some(notes), Ok(outcome)) = (&mut self.notes, &result) {
            notes.note_outcome(outcome);
        }
        Ok(result)
    }

    /// A request for [`Self::publish`], which is audited if it has an author.
    pub(super) fn publish_request(
        &mut self,
        drafts: Vec<SaltedDraft>,
        author: Option<&Actor>,
        key: Option<IdempotencyKey>,
    ) -> Result<PublishRequest> {
        list_conceded_loans(&drafts, self.work)?;

        let number = self.publisher.next_number();
        if let Some(author) = author {
            self.publisher.note_attestation(
                number,
                &drafts,
                author,
                reader(self.feeds, self.work),
            )?;
        }
        Ok(PublishRequest {
            number,
            drafts,
            request: key,
        })
    }

    /// Publishes requests in as few records as possible, and returns the result of each.
    pub(super) fn publish(
        &mut self,
        mut requests: Vec<PublishRequest>,
    ) -> Result<Vec<Result<WriteOutcome, ActionError>>> {
        let Self {
            feeds,
            decisions,
            publisher,
            returned,
            work,
            ..
        } = self;
        let numbers: Vec<_> = requests.iter().map(|it| it.number).collect();
        // Until the node can sign, more of its own records may come back, and nothing is written anyway.
        if publisher.not_signing(feeds, work.now).is_none() {
            requests = returned.answer(requests, feeds, work)?;
        }
        let requests = publisher.keep_simulated(requests, feeds, &decisions.settings, work)?;
        publisher.publish(requests, feeds, work)?;
        publisher.audit_attestations(work)?;
        if !work.disputes.is_empty() {
            publisher.copy_disputes(feeds, work)?;
        }
        let result = |number| Ok(WriteOutcome::Statements(work.take_published(number)?));
        Ok(numbers.into_iter().map(result).collect())
    }

    /// A source of salts for statements whose caller has gone.
    pub(super) fn seed(&mut self) -> Result<Seed, ActionError> {
        let seed = self.publisher.seed.as_mut().map(Seed::split);
        seed.ok_or_else(|| PublishRefused::NotReady("it has no source of salts".to_owned()).into())
    }
}
