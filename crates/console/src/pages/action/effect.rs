//! Previews a request, and words what would come of it.

use interlock_client::v1::preview_action_request::Action;
use interlock_client::view::{
    LoanOutcomeView, LoanResult, OutcomeView, StatementEffect, SubjectView, Term,
};
use interlock_client::{Error, Measure, diagnostic, v1};
use interlock_i18n::{Message, msg};

use super::request::Request;
use crate::effect::EffectSummary;
use crate::pages::borrower::subject::Subject;
use crate::staff::Staff;

/// What a choice would change.
#[derive(Default, PartialEq)]
pub(super) struct Effect {
    /// The measure enforced here, before and after.
    pub here: Option<(Term<Measure>, Term<Measure>)>,
    /// The consortium's decision before and after, if it changes or `here` is unknown.
    pub everywhere: Option<(Term<Measure>, Term<Measure>)>,
    /// The effect on everyone, unless the lines above say it all.
    pub summary: Option<EffectSummary>,
    pub notes: Vec<Message>,
    pub needs_approval: bool,
}

impl Effect {
    /// Adds the node's summary. A `caveat` about the write's outcome takes the place of its warnings.
    pub(super) fn summarised(
        mut self,
        effect: Option<v1::EffectSummary>,
        caveat: Option<Message>,
    ) -> Self {
        let mut summary = effect.map(EffectSummary::new);
        if let Some(caveat) = caveat {
            self.notes.insert(0, caveat);
            summary = summary.map(EffectSummary::without_warnings);
        }
        let shown = [self.here, self.everywhere];
        self.summary =
            summary.and_then(|all| all.beyond(|it| shown.contains(&Some((it.from, it.to)))));
        self
    }
}

impl Request {
    pub(super) async fn preview(self, staff: &Staff, subject: &Subject) -> Result<Effect, Error> {
        let Self::Action(action) = self else {
            return Ok(Effect::default());
        };
        if staff.uses_counter && matches!(*action, Action::DisputeActivity(_)) {
            return Ok(Effect {
                notes: vec![msg!(ui_dispute_no_preview)],
                ..Effect::default()
            });
        }

        let is_approval = matches!(*action, Action::Approve(_));
        let request = v1::PreviewActionRequest {
            borrower: Some(subject.borrower.clone()),
            purpose: subject.purpose.clone(),
            consent: subject.consent.clone(),
            action: Some(*action),
            ..Default::default()
        };
        let preview = staff.client.call(&request).await?;

        let caveat = preview
            .outcomes
            .into_iter()
            .find_map(|it| caveat(&it.into()));
        // An approval's page shows the summary above its choices.
        let summary = if is_approval { None } else { preview.effect };
        let mut effect = Effect {
            needs_approval: preview.needs_approval,
            ..Effect::default()
        };
        let Some((before, after)) = preview.before.zip(preview.after) else {
            return Ok(effect.summarised(summary, caveat));
        };

        let before = SubjectView::from(before);
        let after = SubjectView::from(after);
        let later = preview
            .after_notice
            .map(SubjectView::from)
            .filter(|it| it.apply > after.apply);
        effect.here = Some((
            before.apply,
            later.as_ref().map_or(after.apply, |it| it.apply),
        ));
        effect.everywhere = Some((before.consortium.announced, after.consortium.announced))
            .filter(|(before, after)| before != after);

        if let Some(at) = later.and(after.own.effective_until) {
            let measure = msg!(ui_measure, measure = after.apply);
            effect
                .notes
                .push(msg!(ui_effect_later, measure, time = staff.locale.time(at)));
        }
        if preview.issuer_may_extend {
            effect.notes.push(msg!(ui_effect_issuer_may_extend));
        }
        if before.verify_identity != after.verify_identity {
            let state = if after.verify_identity { "ON" } else { "OFF" };
            effect.notes.push(msg!(ui_effect_verify_identity, state));
        }
        Ok(effect.summarised(summary, caveat))
    }
}

/// Why a statement does less than its author expects.
pub(super) fn caveat(outcome: &OutcomeView) -> Option<Message> {
    let translated = outcome
        .why_diagnostic
        .as_ref()
        .and_then(diagnostic::message);
    let why = translated
        .clone()
        .unwrap_or_else(|| Message::verbatim(&outcome.why));
    match outcome.effect {
        StatementEffect::Held => Some(msg!(ui_effect_held)),
        StatementEffect::InEffect if !outcome.not_opened => translated,
        _ => Some(msg!(ui_effect_none, why)),
    }
}

/// The same for a loan report.
pub(super) fn loan_caveat(outcome: &LoanOutcomeView) -> Option<Message> {
    let translated = outcome
        .why_diagnostic
        .as_ref()
        .and_then(diagnostic::message);
    let why = translated.or_else(|| outcome.why.as_ref().map(Message::verbatim));
    match outcome.result {
        LoanResult::Applied => why,
        LoanResult::Held => Some(msg!(ui_effect_held)),
        LoanResult::Unchanged => Some(msg!(ui_loan_unchanged)),
        LoanResult::Superseded => Some(msg!(ui_loan_superseded)),
        result => Some(msg!(
            ui_effect_none,
            why = why.unwrap_or_else(|| Message::verbatim(result.name()))
        )),
    }
}
