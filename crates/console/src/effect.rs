//! What a write does to people, as every page shows it.

use askama::Template;
use interlock_client::view::{ChangeView, EffectView};
use interlock_client::{Client, Error, Remarks, v1};
use interlock_i18n::{Message, msg};
use jiff::tz::TimeZone;

use crate::{filters, problem, words};

/// The people by measure before and after, and the warnings.
#[derive(PartialEq, Template)]
#[template(path = "effect.html")]
pub(crate) struct EffectSummary {
    measures: Vec<ChangeView>,
    /// Replaces the change of one person's measure, if our loan system applies a more severe one.
    own: Option<Message>,
    /// Why there are no measures.
    absence: Option<Message>,
    warnings: Vec<Message>,
}

impl EffectSummary {
    pub(crate) fn new(effect: impl Into<EffectView>, zone: &TimeZone) -> Self {
        let effect: EffectView = effect.into();
        let mut warnings = Vec::new();
        warnings.extend(effect.no_effect.then(|| msg!(ui_effect_nothing)));
        warnings.extend(effect.partial.then(|| msg!(ui_effect_partial)));
        let mut measures = effect.measures;
        let own = effect.own_measure.map(|own| {
            let otherwise = measures.pop().map(|it| words::measure(it.to));
            msg!(ui_effect_own, measure = words::measure(own), otherwise)
        });
        let absence = if effect.measures_hidden {
            Some(msg!(ui_effect_hidden))
        } else {
            (measures.is_empty() && own.is_none() && warnings.is_empty())
                .then(|| msg!(ui_effect_no_changes))
        };
        warnings.extend(effect.warnings.iter().filter_map(|it| {
            let remarks = Remarks::single(&it.why, it.why_diagnostic.as_ref());
            let why = words::remarks(&remarks, zone)?;
            let count = (it.count > 1).then_some(it.count);
            Some(msg!(ui_effect_warning, why, count))
        }));
        Self {
            measures,
            own,
            absence,
            warnings,
        }
    }

    /// Changes of measures, without warnings.
    pub(crate) fn of_changes(changes: &[ChangeView]) -> Self {
        Self::new(changes, &TimeZone::UTC)
    }

    /// Asks the node. A failure is only shown, because the write may be urgent.
    pub(crate) async fn preview(
        client: &Client,
        action: v1::PreviewActionRequest,
        zone: &TimeZone,
    ) -> Self {
        match client.effect_of(&action).await {
            Ok(effect) => Self::new(effect, zone),
            Err(error) => Self::unknown(&error),
        }
    }

    /// Says why a preview failed.
    pub(crate) fn unknown(error: &Error) -> Self {
        let warning = msg!(
            ui_sentences,
            first = msg!(ui_effect_unknown),
            next = problem::describe(error)
        );
        Self {
            measures: Vec::new(),
            own: None,
            absence: None,
            warnings: vec![warning],
        }
    }

    /// Leaves out what a page about one borrower already shows. `None` if nothing remains.
    pub(crate) fn beyond(mut self, is_shown: impl Fn(&ChangeView) -> bool) -> Option<Self> {
        if matches!(&self.measures[..], [only] if only.subjects == 1 && is_shown(only)) {
            self.measures.clear();
        }
        self.absence = None;
        (!self.measures.is_empty() || self.own.is_some() || self.has_warnings()).then_some(self)
    }

    pub(crate) const fn has_warnings(&self) -> bool {
        !self.warnings.is_empty()
    }

    /// A notice, followed by the changes and warnings as plain text.
    pub(crate) fn appended_to(self, notice: Message) -> Message {
        let changes = words::items(self.measures.iter().map(|it| {
            let [from, to] = [it.from, it.to].map(words::measure);
            msg!(
                ui_effect_change,
                from,
                to,
                people = msg!(ui_effect_people, count = it.subjects)
            )
        }));
        let changes = changes.map(|changes| msg!(ui_effect_changes, changes));
        words::followed_by(
            notice,
            changes.into_iter().chain(self.own).chain(self.warnings),
        )
    }
}

#[cfg(test)]
mod tests {
    use interlock_client::Options;

    use super::*;

    #[tokio::test]
    async fn a_failed_preview_warns_and_does_not_say_that_nothing_changes() {
        let node = "unix:missing.sock".parse().expect("a valid address");
        let client =
            Client::connect_lazy(&node, Options::default()).expect("it does not connect yet");
        let action = v1::PreviewActionRequest::default();
        let shown = EffectSummary::preview(&client, action, &TimeZone::UTC).await;
        assert!(shown.has_warnings() && shown.absence.is_none());
    }
}
