//! The effect that the list shows for an item, and whether that makes the item routine.

use std::time::Duration;

use interlock_client::v1::preview_action_request::Action;
use interlock_client::view::{ApprovedEffect, EffectView};
use interlock_client::{Measure, v1};
use interlock_i18n::{Message, msg};

use super::item::WorkItem;
use crate::effect::EffectSummary;
use crate::staff::Staff;

/// The list opens without an effect that takes longer than this.
const PREVIEW_TIMEOUT: Duration = Duration::from_secs(4);

/// Where an item's effect comes from.
pub(super) enum EffectSource {
    /// The node previews this action.
    Preview(Box<Action>),
    /// The node counted it when the request was made.
    Requested(v1::EffectSummary),
    /// There is nothing to count.
    Note(Message),
}

pub(super) struct ItemEffect {
    pub caption: Message,
    pub summary: Option<EffectSummary>,
    /// The effect that a decision in the list is tied to. `None` unless the item is routine.
    pub routine: Option<ApprovedEffect>,
}

impl ItemEffect {
    /// The effect when the list was read. It takes a call only if the node did not list it.
    pub(super) async fn listed(staff: &Staff, item: &WorkItem) -> Self {
        let Some(effect) = &item.listed_effect else {
            return Self::current(staff, item).await;
        };
        Self {
            caption: msg!(ui_change_effect),
            summary: Some(EffectSummary::new(effect.clone(), &staff.locale.zone)),
            routine: routine(item, effect.clone()),
        }
    }

    pub(super) async fn current(staff: &Staff, item: &WorkItem) -> Self {
        let (caption, summary, current) = match &item.effect_source {
            EffectSource::Note(note) => (note.clone(), None, Some(v1::EffectSummary::default())),
            EffectSource::Requested(effect) => (
                msg!(ui_work_effect_requested),
                Some(EffectSummary::new(effect.clone(), &staff.locale.zone)),
                None,
            ),
            EffectSource::Preview(action) => {
                let request = v1::PreviewActionRequest {
                    action: Some(Action::clone(action)),
                    effect_only: true,
                    ..Default::default()
                };
                let client = staff.client.with_timeout(PREVIEW_TIMEOUT);
                let caption = match **action {
                    Action::ResolveDispute(_) => msg!(ui_work_effect_upheld),
                    _ => msg!(ui_change_effect),
                };
                match client.call(&request).await.map(|it| it.effect) {
                    Ok(effect) => {
                        let summary = effect
                            .clone()
                            .map(|it| EffectSummary::new(it, &staff.locale.zone));
                        (caption, summary, effect)
                    }
                    Err(error) => (caption, Some(EffectSummary::unknown(&error)), None),
                }
            }
        };
        Self {
            caption,
            summary,
            routine: current.and_then(|it| routine(item, it)),
        }
    }
}

fn routine(item: &WorkItem, effect: v1::EffectSummary) -> Option<ApprovedEffect> {
    (item.may_be_routine && is_mild(&effect.clone().into())).then(|| effect.into())
}

/// Whether an effect is fully known, has no warning, and neither begins nor ends FREEZE or more.
pub(super) fn is_mild(effect: &EffectView) -> bool {
    !(effect.partial || effect.measures_hidden || effect.no_effect)
        && effect.warnings.is_empty()
        && effect
            .measures
            .iter()
            .all(|it| it.from.max(it.to) < Measure::Freeze)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_known_effect_below_a_freeze_is_mild() {
        let parse =
            |text: &str| v1::EffectSummary::from(text.parse::<ApprovedEffect>().expect(text));
        assert!(is_mild(&parse("NONE:ZERO_LIMIT=1").into()));
        for effect in [
            parse("NONE:FREEZE=1"),
            parse("NONE:REVIEW=1,LOCK:NONE=1"),
            parse("NONE:UNKNOWN_99=1"),
            parse("none,partial"),
            v1::EffectSummary {
                no_effect: true,
                ..parse("none")
            },
            v1::EffectSummary {
                measures_hidden: true,
                ..parse("none")
            },
            v1::EffectSummary {
                warnings: vec![v1::EffectWarning::default()],
                ..parse("none")
            },
        ] {
            assert!(!is_mild(&effect.clone().into()), "{effect:?}");
        }
    }
}
