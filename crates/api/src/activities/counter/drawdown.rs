//! Asks the counter about a drawdown. The counter may lag behind the node's own reports of the loan.

use interlock_engine::ledger::rows::PackedLoanRow;
use interlock_engine::ledger::{loan_key, row};
use interlock_engine::local::{IdentifierTags, Profile};
use interlock_node::counter::unavailable;
use interlock_record::{ActivityKind, SubjectTag};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::{
    CallResponse, Drawdown, EntryCopy, Identifier, MAX_IDENTIFIERS, Person,
};
use tonic::{Code, Result};

use super::super::drawdown::{no_running_loan, personal_tags, reported_borrower};
use super::CounterSharing;
use crate::read_store;

impl CounterSharing<'_> {
    /// Asks for the counts on the borrower of loan `number`. The counter answers only if it has that loan
    /// as running, and records no application.
    pub(super) async fn ask_drawdown(
        &self,
        number: &str,
        profile: &Profile,
        person: Person,
        shared: Vec<u32>,
    ) -> Result<CallResponse> {
        let context = &self.node.counter_context;
        let tags = personal_tags(&profile.identifiers);
        let mut drawdown = Drawdown {
            person: Some(person),
            loan_ids: self.loan_ids(number, &tags),
            shared,
        };
        self.check_not_ended(number, &drawdown.loan_ids).await?;
        if let Some(response) = self.try_drawdown(&drawdown).await? {
            return Ok(response);
        }

        // The counter lacks the loan. If it was reported, it may still be in the outbox, or be recorded
        // under another of its documents: wait for the outbox, and ask again with those documents.
        let loan = number.to_owned();
        let reported = read_store(self.node, move |node| {
            reported_borrower(&node, &loan, &tags)
        })
        .await?;
        if !reported.is_empty() {
            let sent = self.counter.await_queued(context).await;
            drawdown.loan_ids = self.loan_ids(number, &personal_tags(&reported));
            self.add_documents(drawdown.person.get_or_insert_default(), reported);
            if let Some(mut response) = self.try_drawdown(&drawdown).await? {
                // The response cannot name an added document, so attribute its rules to the
                // preferred identifier.
                for rule in response.answer.iter_mut().flat_map(|it| &mut it.rules) {
                    if rule.identifier as usize >= profile.identifiers.len() {
                        rule.identifier = 0;
                    }
                }
                return Ok(response);
            }
            // If the outbox could not be sent, that may be why the loan is missing.
            sent?;
        }

        // If this node's copy of the entry is still running, the counter has lost it.
        let is_lost = self
            .counter
            .is_any_running(context, &drawdown.loan_ids)
            .await?;
        if is_lost {
            Err(unavailable(
                "the counter lacks this loan until the node has sent it again",
            ))
        } else {
            Err(no_running_loan())
        }
    }

    /// Refuses a loan that a report has ended, unless another call has recorded it again since.
    async fn check_not_ended(&self, number: &str, ids: &[Vec<u8>]) -> Result<()> {
        let key = loan_key(number);
        let stored = read_store(&self.node.store, move |store| {
            row::<PackedLoanRow>(&store, &key)
        })
        .await?;
        let Some(PackedLoanRow(loan)) = stored.filter(|it| it.0.has_ended()) else {
            return Ok(());
        };

        let held = self.counter.held(&self.node.counter_context, ids).await?;
        let mut entries = held.entries.iter().filter_map(EntryCopy::read);
        if entries.any(|it| it.resumed_at.unwrap_or(it.recorded_at) > loan.reported_at) {
            Ok(())
        } else {
            Err(no_running_loan())
        }
    }

    /// Returns `None` if the counter has no such running loan.
    async fn try_drawdown(&self, drawdown: &Drawdown) -> Result<Option<CallResponse>> {
        let operation = Operation::Drawdown(drawdown.clone());
        match self.call(operation).await {
            Err(error) if error.code() == Code::NotFound => Ok(None),
            answered => answered.map(Some),
        }
    }

    /// The id that the loan's entry would have under each of these tags.
    fn loan_ids(&self, number: &str, tags: &[SubjectTag]) -> Vec<Vec<u8>> {
        self.counter.key.ids(
            self.node.me,
            ActivityKind::Granted,
            number,
            tags.iter().copied(),
        )
    }

    /// Adds the documents from the loan's reports that `person` does not have yet.
    fn add_documents(&self, person: &mut Person, mut reported: Vec<IdentifierTags>) {
        IdentifierTags::retain_personal(&mut reported);
        for document in self.counter.key.person(&reported).identifiers {
            let is_named = |it: &Identifier| it.pseudonyms.contains(&document.pseudonyms[0]);
            if !person.identifiers.iter().any(is_named) {
                person.identifiers.push(Identifier {
                    is_counted: true,
                    ..document
                });
            }
        }
        person.identifiers.truncate(MAX_IDENTIFIERS);
    }
}
