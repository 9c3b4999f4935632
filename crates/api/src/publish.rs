//! Publishing statements, and the response that all such calls share.

use std::sync::Arc;

use interlock_engine::ledger::Changes;
use interlock_engine::local::Actor;
use interlock_engine::replica::{
    EffectSummary, IdempotencyKey, Published, Repeated, SaltedDraft, StatementOutcome, Write,
};
use interlock_node::access::Caller;
use interlock_node::sentences;
use interlock_record::{Statement, StatementId};
use interlock_wire::{Diagnose as _, timestamp, v1};
use prost::Message;
use tonic::{Response, Result};

use crate::diagnostics::InvalidItem;
use crate::requests::Draft;
use crate::requests::person::Origin;
use crate::responses::outcomes::draft_outcomes;
use crate::responses::{id_bytes, saturated};
use crate::write::Submission;
use crate::{ReadContext, Reply, WriteContext, random_seed, requests, responses};

impl WriteContext {
    /// Publishes a statement through the writer, once for each idempotency key.
    pub(crate) async fn publish(
        &self,
        origin: &Origin,
        key: String,
        request: &impl Message,
        statement: Statement,
        person: Actor,
    ) -> Reply<v1::PublishResponse> {
        let key = requests::idempotency(&self.peppers, origin.method.name(), key, request);
        let drafts = vec![Draft::new(0, statement, Vec::new())];
        self.publish_drafts(origin, key, drafts, Some(person)).await
    }

    /// The same for statements about borrowers.
    pub(crate) async fn publish_drafts(
        &self,
        origin: &Origin,
        request: Option<IdempotencyKey>,
        statements: Vec<Draft>,
        person: Option<Actor>,
    ) -> Reply<v1::PublishResponse> {
        let (published, effect) = self
            .write_drafts(origin, request, &statements, person)
            .await?;
        self.respond(statements, published, effect).await
    }

    /// The response for the result of [`Self::write_drafts`].
    pub(crate) async fn respond(
        &self,
        statements: Vec<Draft>,
        published: Published,
        effect: Option<EffectSummary>,
    ) -> Reply<v1::PublishResponse> {
        let mut response = self
            .publish_response(statements, published, self.writer.last_commit())
            .await?;
        let answer = response.get_mut();
        answer.effect = self.effect_on_person(effect, answer.measures_hidden).await;
        Ok(response)
    }

    /// Writes statements with their places in a request, and returns once they are on disk.
    pub(crate) async fn write_drafts(
        &self,
        origin: &Origin,
        request: Option<IdempotencyKey>,
        statements: &[Draft],
        person: Option<Actor>,
    ) -> Result<(Published, Option<EffectSummary>)> {
        if let [only] = statements
            && only
                .statement
                .target()
                .is_some_and(StatementId::is_of_counter)
            && let Some(write) =
                Box::pin(self.counter_write(&only.statement, request.as_ref())).await?
        {
            // A request for approval rests on the dispute being in the queue.
            self.refresh_disputes().await;
            let published = Box::pin(self.commit(
                origin,
                Submission::new(Write::Counter(write), person, request),
            ))
            .await?;
            self.refresh_disputes().await;
            return Ok(published);
        }
        let write = self.statements(request.as_ref(), statements)?;
        self.commit(origin, Submission::new(write, person, request))
            .await
    }

    /// The write that publishes these statements, with fresh salts.
    pub(crate) fn statements(
        &self,
        request: Option<&IdempotencyKey>,
        statements: &[Draft],
    ) -> Result<Write> {
        let mut seed = random_seed()?;
        let drafted = |draft: &Draft| SaltedDraft {
            salt: self.salts.salt(request, saturated(draft.index), &mut seed),
            statement: draft.statement.clone(),
            terms: draft.terms,
            notice: draft.notice.clone(),
            borrower: draft.borrower.clone(),
            seed: Some(seed.split()),
        };

        Ok(Write::Statements {
            drafts: statements.iter().map(drafted).collect(),
            is_audited: false,
        })
    }

    /// Writes statements that the node has derived from a request. Returns `None` if there is nothing to write,
    /// and no idempotency key under which to remember that.
    pub(crate) async fn publish_some(
        &self,
        origin: &Origin,
        request: Option<IdempotencyKey>,
        statements: Vec<Draft>,
        person: Option<Actor>,
    ) -> Result<Option<Published>> {
        if statements.is_empty() && request.is_none() {
            return Ok(None);
        }
        self.write_drafts(origin, request, &statements, person)
            .await
            .map(|(published, _)| Some(published))
    }
}

impl ReadContext {
    /// The answer to a write, with what became of each statement. The rows in `last_commit` are not read from
    /// the store, so they must be at least as new as the write.
    pub(crate) async fn publish_response(
        &self,
        statements: Vec<Draft>,
        mut published: Published,
        last_commit: Arc<Changes>,
    ) -> Reply<v1::PublishResponse> {
        // Copies on the borrower's other tags are not the caller's concern.
        published.statements.truncate(statements.len());
        published.outcomes.truncate(statements.len());
        let mut outcomes = draft_outcomes(self, statements, &published, last_commit).await?;

        let is_at_counter = published.statements.iter().any(|it| it.is_of_counter());
        let measures_hidden = is_at_counter || !Caller::require()?.may_look_up();
        if measures_hidden {
            for outcome in &mut outcomes {
                outcome.before = 0;
                outcome.after = 0;
                outcome.in_force_at = None;
            }
        }

        let is_held = published.outcomes.contains(&StatementOutcome::Held);
        let quota = if is_held { self.quota().await? } else { None };
        let named = published.statements.iter().zip(&published.outcomes);
        let named = named.map(|(id, it)| {
            if it.is_refused() || it.needs_caller() {
                Vec::new()
            } else {
                id.to_vec()
            }
        });

        // Sequence numbers begin at 1: a simulated flag has none.
        let mut accepted = published
            .outcomes
            .iter()
            .filter(|it| it.flag_refusal().is_none());
        let simulated = published.sequence == 0
            && !is_at_counter
            && published.refusal_of_all().is_none()
            && accepted.all(|it| *it == StatementOutcome::InEffect);
        Ok(Response::new(v1::PublishResponse {
            statements: if published.outcomes.is_empty() {
                id_bytes(&published.statements)
            } else {
                named.collect()
            },
            time: Some(timestamp(published.time)),
            sequence: published.sequence,
            repeated_request: published.repeated == Repeated::Yes,
            simulated,
            outcomes,
            quota,
            measures_hidden,
            effect: None,
            restored: 0,
        }))
    }

    /// How much of its quota this node's feed has used.
    pub(crate) async fn quota(&self) -> Result<Option<v1::QuotaUse>> {
        let report = self.report().await?;
        Ok(report.quota.map(responses::quota_use))
    }
}

/// Adds the outcomes of statements that were malformed, with their places in the request, and why.
pub(crate) fn with_malformed(
    mut answer: v1::PublishResponse,
    malformed: Vec<(usize, InvalidItem)>,
) -> v1::PublishResponse {
    for (index, item) in malformed {
        let diagnostics = vec![item.diagnostic()];
        let (why, why_diagnostic) = sentences::why(&diagnostics);
        let effect = v1::StatementEffect::Refused.into();
        let refused = v1::StatementOutcome {
            effect,
            why,
            why_diagnostic,
            diagnostics,
            ..Default::default()
        };
        answer.outcomes.insert(index, refused);
        answer.statements.insert(index, Vec::new());
    }
    answer
}
