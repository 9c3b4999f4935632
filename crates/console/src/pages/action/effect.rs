//! Sends a choice's request, as a preview or for real, and words what comes of it.

use interlock_client::v1::preview_action_request::Action;
use interlock_client::view::{
    ActView, OutcomeView, PublishView, StatementEffect, SubjectView, Term,
};
use interlock_client::{Error, Measure, diagnostic, v1};
use interlock_i18n::{Message, msg};

use super::request::Request;
use crate::layout::Tone;
use crate::pages::borrower::subject::Subject;
use crate::staff::Staff;

/// What a choice would change.
#[derive(Default, PartialEq)]
pub(super) struct Effect {
    /// The measure enforced here, before and after.
    pub here: Option<(Term<Measure>, Term<Measure>)>,
    /// The consortium's decision before and after, if it changes.
    pub everywhere: Option<(Term<Measure>, Term<Measure>)>,
    pub notes: Vec<Message>,
    pub needs_approval: bool,
}

impl Request {
    pub(super) async fn preview(self, staff: &Staff, subject: &Subject) -> Result<Effect, Error> {
        let Self::Action(action) = self else { return Ok(Effect::default()) };
        let request = v1::PreviewActionRequest {
            borrower: Some(subject.borrower.clone()),
            purpose: subject.purpose.clone(),
            consent: subject.consent.clone(),
            action: Some(*action),
        };
        let preview = staff.client.call(&request).await?;
        let outcomes = preview.outcomes.into_iter().map(OutcomeView::from);
        let mut effect = Effect {
            notes: outcomes.filter_map(|outcome| caveat(&outcome)).take(1).collect(),
            needs_approval: preview.needs_approval,
            ..Effect::default()
        };
        let Some((before, after)) = preview.before.zip(preview.after) else { return Ok(effect) };
        let (before, after) = (SubjectView::from(before), SubjectView::from(after));
        let later = preview.after_notice.map(SubjectView::from).filter(|it| it.apply > after.apply);
        effect.here = Some((before.apply, later.as_ref().map_or(after.apply, |it| it.apply)));
        effect.everywhere = Some((before.consortium.announced, after.consortium.announced))
            .filter(|(before, after)| before != after);
        if let Some(at) = later.and(after.own.effective_until) {
            let measure = msg!(ui_measure, measure = after.apply);
            effect.notes.push(msg!(ui_effect_later, measure, time = staff.locale.time(at)));
        }
        if preview.issuer_may_extend {
            effect.notes.push(msg!(ui_effect_issuer_may_extend));
        }
        if before.verify_identity != after.verify_identity {
            let state = if after.verify_identity { "ON" } else { "OFF" };
            effect.notes.push(msg!(ui_effect_verify_identity, state));
        }
        Ok(effect)
    }

    /// Performs the request. The message says what holds afterwards.
    pub(super) async fn send(self, staff: &Staff) -> Result<(Tone, Message), Error> {
        let client = &staff.client;
        let result = match self {
            Self::Remedy(request) => client.call(&request).await.map(|_| recorded()),
            Self::Reject(request) => {
                client.call(&request).await.map(|_| (Tone::Done, msg!(ui_done_rejected)))
            }
            Self::Action(action) => match *action {
                Action::Confirm(request) => client.confirm(request).await.map(|it| acted(&it)),
                Action::Refuse(request) => client.refuse(request).await.map(|it| acted(&it)),
                Action::Exempt(request) => client.exempt(request).await.map(|it| acted(&it)),
                Action::Override(request) => {
                    client.override_measure(request).await.map(|it| acted(&it))
                }
                Action::Lift(request) => client.lift(request).await.map(|it| acted(&it)),
                Action::Approve(request) => client.call(&request).await.map(|it| acted(&it.into())),
                Action::OpenDispute(request) => {
                    client.open_dispute(request).await.map(|it| published(&it))
                }
                Action::ResolveDispute(request) => {
                    client.resolve_dispute(request).await.map(|it| published(&it))
                }
                Action::RaiseFlags(request) => {
                    client.raise_flags(request).await.map(|it| published(&it))
                }
                Action::RaiseCure(request) => {
                    client.raise_cure(request).await.map(|it| published(&it))
                }
                Action::Protect(request) => client.protect(request).await.map(|it| published(&it)),
                Action::Withdraw(request) => {
                    client.withdraw(request).await.map(|it| published(&it))
                }
                Action::DisputeActivity(request) => {
                    client.dispute_activity(request).await.map(|it| {
                        let count = it.disputed.saturating_sub(it.over_limit);
                        let tone = if count > 0 && it.over_limit == 0 {
                            Tone::Done
                        } else {
                            Tone::Warning
                        };
                        (
                            tone,
                            msg!(
                                ui_done_activities,
                                count,
                                refused = (it.over_limit > 0).then_some(it.over_limit)
                            ),
                        )
                    })
                }
            },
        };
        match result {
            Err(error) if error.pending_approval().is_some() => {
                Ok((Tone::Warning, msg!(ui_done_pending)))
            }
            result => result,
        }
    }
}

fn recorded() -> (Tone, Message) {
    (Tone::Done, msg!(ui_done_recorded))
}

fn acted(act: &ActView) -> (Tone, Message) {
    (Tone::Done, msg!(ui_done_acted, measure = msg!(ui_measure, measure = act.decision.apply)))
}

fn published(view: &PublishView) -> (Tone, Message) {
    match view.outcomes.iter().find_map(caveat) {
        Some(caveat) => (Tone::Warning, caveat),
        None if view.simulated => (Tone::Warning, msg!(ui_done_simulated)),
        None => (Tone::Done, msg!(ui_done_published)),
    }
}

/// Why a statement does less than its author expects.
fn caveat(outcome: &OutcomeView) -> Option<Message> {
    let translated = outcome.why_diagnostic.as_ref().and_then(diagnostic::message);
    let why = translated.clone().unwrap_or_else(|| Message::verbatim(&outcome.why));
    match outcome.effect {
        StatementEffect::Held => Some(msg!(ui_effect_held)),
        StatementEffect::InEffect if !outcome.not_opened => translated,
        _ => Some(msg!(ui_effect_none, why)),
    }
}
