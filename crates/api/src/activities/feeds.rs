//! The service without a counter. Checks answer from flags, and no activity is recorded. What earlier
//! releases have published in the feeds can be listed, closed and disputed.

use interlock_engine::local::Actor;
use interlock_engine::replica::{IdempotencyKey, Repeated};
use interlock_node::checks::new_row;
use interlock_node::config::LACKS_COUNTER;
use interlock_node::counter::unavailable;
use interlock_record::{ActivityKind, Dispute, Statement, WithdrawCause};
use interlock_rules::evidence::is_mistake;
use interlock_wire::{timestamp, v1};
use tonic::Result;

use super::check::{Application, decide_application, read_applicant};
use super::keeping::keep_check;
use super::own::{OwnCase, add_withdrawals, kept_applications, kept_drawdowns};
use super::{ActivityDispute, in_effect};
use crate::borrower::without_activity;
use crate::queries::disputes::dispute_counts;
use crate::requests::Draft;
use crate::requests::person::Origin;
use crate::{ReadContext, WriteContext, read_store};

/// Why an application or a loan is not recorded.
pub(super) const NEEDS_COUNTER: &str = "applications and loans are shared only through a counter, and the charter has started none: report only flags and loans, or switch to a counter (docs/guides/upgrade.md#switch-to-a-counter)";

/// Answers an application check or a drawdown check from flags alone.
pub(super) async fn check_without_counter(
    node: &ReadContext,
    application: Application,
) -> Result<v1::CheckApplicationResponse> {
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

impl WriteContext {
    pub(super) async fn close_in_feeds(
        &self,
        origin: &Origin,
        mut request: Option<IdempotencyKey>,
        cases: Vec<OwnCase>,
        cause: WithdrawCause,
    ) -> Result<v1::CloseActivityResponse> {
        let is_mistaken =
            move |it: &OwnCase| is_mistake(cause) && it.kind != Some(ActivityKind::Granted);

        // Closing an application as a mistake also deletes its stored checks, which may still be queued.
        if cases.iter().any(is_mistaken) {
            self.checks.flush(&self.writer).await;
        }

        let (withdrawn, mistaken, unknown) = read_store(self, move |node| {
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
        let published = self.publish_some(origin, request, withdrawn, None).await?;
        self.forget_checks(mistaken).await?;

        let closed = published.as_ref().map_or(0, in_effect);
        let repeated = published.filter(|published| published.repeated == Repeated::Yes);
        Ok(v1::CloseActivityResponse {
            closed,
            unknown: repeated.map_or(unknown, |first| first.unknown),
        })
    }

    pub(super) async fn dispute_in_feeds(
        &self,
        origin: &Origin,
        request: Option<IdempotencyKey>,
        dispute: ActivityDispute,
        person: Actor,
    ) -> Result<v1::DisputeActivityResponse> {
        let published = self
            .publish_some(
                origin,
                request,
                disputes_in_feeds(self, dispute).await?,
                Some(person),
            )
            .await?;
        let Some(published) = published.filter(|published| in_effect(published) > 0) else {
            return Ok(v1::DisputeActivityResponse::default());
        };

        let deadline = published.time.plus(
            self.charters
                .now()
                .policy_at(published.time)
                .dispute_deadline,
        );
        let disputed = in_effect(&published);
        let opened = read_store(self, move |node| {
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
}

/// The statements that dispute a borrower's activity in the feeds.
pub(crate) async fn disputes_in_feeds(
    node: &ReadContext,
    ActivityDispute {
        borrower,
        kind,
        ground,
        shared,
    }: ActivityDispute,
) -> Result<Vec<Draft>> {
    let at = node.now();
    read_store(node, move |node| {
        let mut disputes = Vec::new();
        // The feeds do not record who has used a phone, card or device.
        if !shared.is_empty() {
            return Ok(disputes);
        }

        for tag in borrower.tags() {
            let known = node.evidence_on(tag)?;
            let mut open = node.disputable_activities(&known, at);
            open.retain(|(_, activity)| kind.is_none_or(|kind| kind == activity.kind));

            for (flag, _) in open {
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
