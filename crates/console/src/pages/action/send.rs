//! The one function through which forms write, [`Request::send`], and the wording of its results.

use interlock_client::v1::preview_action_request::Action;
use interlock_client::view::{ActView, EffectView, LoanOutcomeView, PublishView, WithEffect};
use interlock_client::{Client, Error, RestoreCounts, RestoreOrder, v1};
use interlock_i18n::{Message, msg};
use interlock_record::StatementId;
use jiff::tz::TimeZone;

use super::caveat::Caveat;
use super::request::{Replaced, Request};
use crate::effect::EffectSummary;
use crate::layout::Tone;
use crate::pages::untold::ResultGroup;
use crate::staff::Staff;

/// What holds after a write.
type Notice = (Tone, Message);

/// Sends a request that has its form's idempotency key.
macro_rules! send {
    ($client:ident, $request:ident) => {
        $client
            .write(&$request, $request.idempotency_key.clone())
            .await?
    };
}

impl Request {
    /// Performs the request for the reason `why`. Having to wait for a second person is not an error.
    pub(crate) async fn send(self, staff: &Staff, why: &str) -> Result<Notice, Error> {
        let client = staff.client.with_reason(why);
        match Box::pin(self.write(&client, why.to_owned(), &staff.locale.zone)).await {
            Err(error) if error.pending_approval().is_some() => {
                Ok((Tone::Warning, msg!(ui_done_pending)))
            }
            result => result,
        }
    }

    async fn write(self, client: &Client, why: String, zone: &TimeZone) -> Result<Notice, Error> {
        let by = String::new();
        let done = match self {
            Self::Action(action) => return act(client, *action, zone).await,
            Self::Recall(request, replaced) => {
                return recall(client, v1::RecallRequest { why, ..request }, replaced, zone).await;
            }
            Self::Loan(request) => {
                let mut response = client.call(&request).await?;
                let mut effect = response.effect.take().map(EffectView::from);
                let caveat = LoanOutcomeView::all(response)
                    .iter()
                    .find_map(|it| Caveat::of_loan(it, zone));
                let notice =
                    warned(caveat, effect.as_mut()).unwrap_or((Tone::Done, msg!(ui_done_loan)));
                return Ok(with_effect(notice, effect, zone));
            }
            Self::ApproveOne(request) => {
                let response: v1::ActResponse = send!(client, request);
                return Ok(with_effect(
                    (Tone::Done, msg!(ui_done_acted)),
                    response.effect,
                    zone,
                ));
            }
            Self::Reject(request) => {
                client.call(&request).await?;
                msg!(ui_done_rejected)
            }
            Self::ConfirmList(list) => {
                let request = v1::ReportLoansRequest {
                    list: Some(list),
                    ..Default::default()
                };
                client.call(&request).await?;
                msg!(ui_unconfirmed_done)
            }
            Self::Remedy(id) => {
                client
                    .call(&v1::MarkRemediedRequest { id, by, why })
                    .await?;
                msg!(ui_done_recorded)
            }
            Self::Told(id) => {
                let group = ResultGroup::find(client, id).await?;
                let earlier = group.map_or_default(|it| it.earlier);
                for id in earlier.iter().map(|it| it.id).chain([id]) {
                    client
                        .call(&v1::MarkToldRequest {
                            id,
                            by: by.clone(),
                            why: why.clone(),
                        })
                        .await?;
                }
                msg!(ui_done_recorded)
            }
            Self::Brake(request) => {
                let answer = client
                    .answer_brake(v1::AnswerBrakeRequest { why, ..request })
                    .await?;
                // Only the audit entry has the effect.
                let audit = client
                    .call(&v1::ListAuditRequest {
                        from: answer.audit,
                        limit: 1,
                    })
                    .await;
                let effect = audit.ok().and_then(|mut it| it.entries.pop()?.effect);
                return Ok(with_effect(
                    (Tone::Done, msg!(ui_brake_done, count = answer.subjects)),
                    effect,
                    zone,
                ));
            }
            Self::Release(request, done) => {
                let response: v1::PublishResponse = send!(client, request);
                return Ok(with_effect((Tone::Done, done), response.effect, zone));
            }
        };
        Ok((Tone::Done, done))
    }
}

async fn act(client: &Client, action: Action, zone: &TimeZone) -> Result<Notice, Error> {
    Ok(match action {
        Action::Confirm(request) => acted(send!(client, request), zone),
        Action::Refuse(request) => acted(send!(client, request), zone),
        Action::Exempt(request) => acted(send!(client, request), zone),
        Action::Override(request) => acted(send!(client, request), zone),
        Action::Lift(request) => acted(send!(client, request), zone),
        Action::OpenDispute(request) => published(send!(client, request), zone),
        Action::ResolveDispute(request) => {
            let is_at_counter =
                StatementId::from_slice(&request.flag).is_some_and(StatementId::is_of_counter);
            match published(send!(client, request), zone) {
                (Tone::Done, _) if is_at_counter => (Tone::Done, msg!(ui_done_answered)),
                notice => notice,
            }
        }
        Action::RaiseFlags(request) => published(send!(client, request), zone),
        Action::RaiseCure(request) => published(send!(client, request), zone),
        Action::Protect(request) => published(send!(client, request), zone),
        Action::Withdraw(request) => published(send!(client, request), zone),
        Action::Approve(request) => acted(send!(client, request), zone),
        Action::DisputeActivity(request) if request.identifiers_of.is_some() => {
            match client.dispute_activity(request).await?.over_limit {
                0 => (Tone::Done, msg!(ui_done_identifier)),
                _ => (Tone::Warning, msg!(ui_done_identifier_refused)),
            }
        }
        Action::DisputeActivity(request) => {
            let done = client.dispute_activity(request).await?;
            let count = done.disputed.saturating_sub(done.over_limit);
            let refused = (done.over_limit > 0).then_some(done.over_limit);
            let tone = if count > 0 && refused.is_none() {
                Tone::Done
            } else {
                Tone::Warning
            };
            (tone, msg!(ui_done_activities, count, refused))
        }
    })
}

async fn recall(
    client: &Client,
    request: v1::RecallRequest,
    replaced: Replaced,
    zone: &TimeZone,
) -> Result<Notice, Error> {
    if replaced == Replaced::Leave {
        return Ok(published(send!(client, request), zone));
    }
    if request.restore {
        let mut done = client.send_recall(request).await?;
        let recalled = outcome(&done.recall, done.effect.as_mut(), zone);
        return Ok(with_effect(
            restored(recalled, done.counts),
            done.effect,
            zone,
        ));
    }
    // The request stays as it was previewed.
    let (preview, plan) = client.prepare_restore(&mut request.clone()).await?;
    let key = request.idempotency_key.clone();
    // A form that is sent twice finds nothing left to do.
    let is_done = preview.summary.flags == 0 && preview.replaced.is_empty();
    let recalled = if is_done || plan.order == RestoreOrder::WithoutRecall {
        (Tone::Done, msg!(ui_done_published))
    } else {
        // The recall's effect is not shown, because the restore changes it.
        outcome(&client.recall(request).await?, None, zone)
    };
    let mut restore = client.restore(&preview, &key);
    while restore.next().await?.is_some() {}
    Ok(restored(recalled, restore.counts()))
}

fn restored((tone, result): Notice, restored: RestoreCounts) -> Notice {
    let refused = (restored.refused > 0).then_some(restored.refused);
    let tone = if refused.is_some() {
        Tone::Warning
    } else {
        tone
    };
    (
        tone,
        msg!(ui_done_restored, result, count = restored.raised, refused),
    )
}

/// Adds a write's effect to its confirmation.
pub(super) fn with_effect(
    (tone, text): Notice,
    effect: Option<impl Into<EffectView>>,
    zone: &TimeZone,
) -> Notice {
    let Some(summary) = effect.map(|it| EffectSummary::new(it, zone)) else {
        return (tone, text);
    };
    (
        if summary.has_warnings() {
            Tone::Warning
        } else {
            tone
        },
        summary.appended_to(text),
    )
}

fn acted(done: WithEffect<ActView>, zone: &TimeZone) -> Notice {
    let decision = done.view.decision;
    let is_delayed = decision.own.announced > decision.own.effective;
    let (tone, first) = with_effect((Tone::Done, msg!(ui_done_acted)), done.effect, zone);
    let measure = msg!(ui_measure, measure = decision.result());
    let next = if is_delayed {
        msg!(ui_done_measure_for_now, measure)
    } else {
        msg!(ui_done_measure, measure)
    };
    (tone, msg!(ui_sentences, first, next))
}

fn published(mut done: WithEffect<PublishView>, zone: &TimeZone) -> Notice {
    let notice = outcome(&done.view, done.effect.as_mut(), zone);
    with_effect(notice, done.effect, zone)
}

fn outcome(view: &PublishView, effect: Option<&mut EffectView>, zone: &TimeZone) -> Notice {
    let caveat = view
        .outcomes
        .iter()
        .find_map(|it| Caveat::of_statement(it, zone));
    match warned(caveat, effect) {
        Some(notice) => notice,
        None if view.simulated => (Tone::Warning, msg!(ui_done_simulated)),
        None => (Tone::Done, msg!(ui_done_published)),
    }
}

/// The caveat as a notice. What it says is removed from the write's effect.
fn warned(caveat: Option<Caveat>, effect: Option<&mut EffectView>) -> Option<Notice> {
    let caveat = caveat?;
    if let Some(effect) = effect {
        caveat.remove_from(effect);
    }
    Some((Tone::Warning, caveat.text))
}
