//! Previews a request, and words what would come of it.

use interlock_client::v1::preview_action_request::Action;
use interlock_client::view::{EffectView, SubjectView, Term};
use interlock_client::{Error, Measure, v1};
use interlock_i18n::{Message, msg};
use jiff::tz::TimeZone;

use super::caveat::Caveat;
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
    /// Adds the caveat about the write's outcome, and the rest of the node's summary.
    pub(super) fn summarised(
        mut self,
        effect: Option<v1::EffectSummary>,
        caveat: Option<Caveat>,
        zone: &TimeZone,
    ) -> Self {
        let mut effect = effect.map(EffectView::from);
        if let Some(caveat) = caveat {
            if let Some(effect) = &mut effect {
                caveat.remove_from(effect);
            }
            self.notes.insert(0, caveat.text);
        }

        let summary = effect.map(|it| EffectSummary::new(it, zone));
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

        let zone = &staff.locale.zone;
        let caveat = preview
            .outcomes
            .into_iter()
            .find_map(|it| Caveat::of_statement(&it.into(), zone));
        // An approval's page shows the summary above its choices.
        let summary = if is_approval { None } else { preview.effect };
        let mut effect = Effect {
            needs_approval: preview.needs_approval,
            ..Effect::default()
        };
        let Some((before, after)) = preview.before.zip(preview.after) else {
            return Ok(effect.summarised(summary, caveat, zone));
        };

        let before = SubjectView::from(before);
        let after = SubjectView::from(after);
        let later = preview
            .after_notice
            .map(SubjectView::from)
            .filter(|it| it.result() > after.result());
        effect.here = Some((before.result(), later.as_ref().unwrap_or(&after).result()));
        effect.everywhere = Some((before.consortium.announced, after.consortium.announced))
            .filter(|(before, after)| before != after);

        if let Some(at) = later.and(after.own.effective_until) {
            let measure = msg!(ui_measure, measure = after.result());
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
        Ok(effect.summarised(summary, caveat, zone))
    }
}
