//! The service without a counter. Checks answer from flags, and no activity is recorded. What earlier
//! releases have published in the feeds can be listed, closed and disputed.

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::ImportRow;
use interlock_engine::local::Actor;
use interlock_engine::replica::{ActivityChange, IdempotencyKey, Repeated, subject_evidence};
use interlock_node::checks::new_row;
use interlock_node::config::LACKS_COUNTER;
use interlock_node::counter::unavailable;
use interlock_record::{
    ActivityKind, Dispute, Statement, StatementId, SubjectTag, Time, WithdrawCause,
};
use interlock_rules::evidence::is_mistake;
use interlock_wire::{ErrorReason, refusal, timestamp, v1};
use tonic::Status;

use super::super::borrower::{Borrower, without_activity};
use super::super::{ReadContext, Reply, WriteContext, read_store};
use super::check::{Application, decide_application, read_applicant};
use super::in_effect;
use super::keeping::keep_check;
use super::list::list_own_activity;
use super::own::{OwnCase, add_withdrawals, kept_applications, kept_drawdowns};
use super::sharing::{ActivityDispute, Sharing};
use crate::queries::disputes::dispute_counts;
use crate::requests::Draft;
use crate::requests::person::Origin;

/// Why an application or a loan is not recorded.
pub(super) const NEEDS_COUNTER: &str = "applications and loans are shared only through a counter, and the charter has started none: report only flags and loans, or switch to a counter (docs/guides/upgrade.md#switch-to-a-counter)";

/// Implements the service for a member without a counter.
pub(super) struct WithoutCounter<'a>(pub &'a WriteContext);

#[tonic::async_trait]
impl Sharing for WithoutCounter<'_> {
    async fn check(
        &self,
        _: &Origin,
        application: Application,
    ) -> Result<v1::CheckApplicationResponse, Status> {
        let node = self.0;
        if node.counter_context.lacks_counter() {
            return Err(unavailable(LACKS_COUNTER));
        }

        let at = node.now();
        let (mut rows, found) = read_applicant(node, &application, at).await?;
        let response = v1::CheckApplicationResponse {
            counts_unknown: true,
            attributes: rows.attributes.take().map(without_activity),
            ..decide_application(node, &application, rows, at)
        };
        let findings = v1::LastCheck {
            at: Some(timestamp(at)),
            drawdown: application.is_drawdown(),
            ..Default::default()
        };
        let row = new_row(at, Some(&findings), application.activity.observed_at);
        keep_check(node, row, &application, &found, &response);
        Ok(response)
    }

    async fn record(
        &self,
        _: &Origin,
        _: Option<IdempotencyKey>,
        _: Vec<Draft>,
    ) -> Reply<v1::PublishResponse> {
        Err(refusal(ErrorReason::NoCounter, NEEDS_COUNTER))
    }

    async fn close(
        &self,
        origin: &Origin,
        mut request: Option<IdempotencyKey>,
        cases: Vec<OwnCase>,
        cause: WithdrawCause,
    ) -> Result<v1::CloseActivityResponse, Status> {
        let node = self.0.clone();
        let is_mistaken =
            move |it: &OwnCase| is_mistake(cause) && it.kind != Some(ActivityKind::Granted);

        // Closing an application as a mistake also deletes its stored checks, which may still be queued.
        if cases.iter().any(is_mistaken) {
            node.checks.flush(&node.writer).await;
        }

        let (withdrawn, mistaken, unknown) = read_store(move || {
            let mut withdrawn = Vec::new();
            let mut mistaken = Vec::new();
            let mut unknown = Vec::new();
            for (index, case) in (0..).zip(cases) {
                if is_mistake(cause) && case.kind != Some(ActivityKind::Applied) {
                    mistaken.extend(kept_drawdowns(&node, &case)?);
                }
                let before = withdrawn.len() + mistaken.len();
                if is_mistaken(&case) {
                    mistaken.extend(kept_applications(&node, &case)?);
                }
                add_withdrawals(&node, case, cause, &mut withdrawn)?;
                if withdrawn.len() + mistaken.len() == before {
                    unknown.push(index);
                }
            }
            Ok((withdrawn, mistaken, unknown))
        })
        .await?;

        if let Some(request) = &mut request {
            request.unknown.clone_from(&unknown);
        }
        let published = self
            .0
            .publish_some(origin, request, withdrawn, None)
            .await?;
        self.0.forget_checks(mistaken).await?;

        let closed = published.as_ref().map_or(0, in_effect);
        let repeated = published.filter(|published| published.repeated == Repeated::Yes);
        Ok(v1::CloseActivityResponse {
            closed,
            unknown: repeated.map_or(unknown, |first| first.unknown),
        })
    }

    async fn dispute(
        &self,
        origin: &Origin,
        request: Option<IdempotencyKey>,
        dispute: ActivityDispute,
        person: Actor,
    ) -> Result<v1::DisputeActivityResponse, Status> {
        let node = self.0.clone();
        let published = node
            .publish_some(
                origin,
                request,
                disputes_in_feeds(&node, dispute).await?,
                Some(person),
            )
            .await?;
        let Some(published) = published.filter(|published| in_effect(published) > 0) else {
            return Ok(v1::DisputeActivityResponse::default());
        };

        let deadline = published.time.plus(
            node.charters
                .now()
                .policy_at(published.time)
                .dispute_deadline,
        );
        let disputed = in_effect(&published);
        let opened = read_store(move || {
            published
                .statements
                .iter()
                .map(|id| dispute_counts(&node, *id).map(u32::from))
                .sum()
        });
        Ok(v1::DisputeActivityResponse {
            disputed,
            over_limit: disputed.saturating_sub(opened.await?),
            deadline: Some(timestamp(deadline)),
            ..Default::default()
        })
    }

    async fn preview(
        &self,
        changes: Vec<(Borrower, ActivityChange)>,
        undo: Option<ImportRow>,
    ) -> Result<v1::PreviewActivityResponse, Status> {
        self.0.preview_in_feeds(changes, undo).await
    }

    async fn list(&self, page_token: &str) -> Result<v1::ListActivityResponse, Status> {
        list_own_activity(self.0, page_token).await
    }
}

/// The statements that dispute a borrower's activity in the feeds.
pub(crate) async fn disputes_in_feeds(
    node: &ReadContext,
    dispute: ActivityDispute,
) -> Result<Vec<Draft>, Status> {
    let ActivityDispute {
        borrower,
        kind,
        ground,
        shared,
    } = dispute;
    let node = node.clone();
    let at = node.now();
    read_store(move || {
        let mut disputes = Vec::new();
        // The feeds do not record who has used a phone, card or device.
        if !shared.is_empty() {
            return Ok(disputes);
        }

        for tag in borrower.tags() {
            for flag in undisputed(&node, tag, kind, at)? {
                let statement = Statement::Dispute(Dispute { flag, ground });
                disputes.push(Draft::new(
                    disputes.len(),
                    statement,
                    borrower.identifiers.clone(),
                ));
            }
        }
        Ok(disputes)
    })
    .await
}

/// The applications and loans of a subject that still count and have not been disputed.
fn undisputed(
    node: &ReadContext,
    subject: SubjectTag,
    kind: Option<ActivityKind>,
    at: Time,
) -> Result<Vec<StatementId>, LedgerError> {
    let charters = node.charters.now();
    let known = subject_evidence(&node.store, &charters, subject)?;
    let mut open = node.disputable_activities(&known, at);
    open.retain(|(_, activity)| kind.is_none_or(|kind| kind == activity.kind));
    Ok(open.into_iter().map(|(id, _)| id).collect())
}
