//! Applications and loans in an explanation: the feeds' counts, and those of the last check.

use interlock_i18n::{Message, msg};
use interlock_record::Measure;

use super::ColumnKind::{Number, Text};
use super::sections::plain;
use super::summary::because_of;
use super::{ABSENT, Body, Writer, activity_reason, duration, name};
use crate::view::{ActivityView, ExplanationView, SeenView, SharedWindowView};

impl Writer<'_> {
    /// The activity in the feeds. With a counter, only rules from before the switch are left.
    pub(super) fn activities(&self) -> Option<(Message, Body)> {
        let rules = self.activity_rules(&self.account.activities);
        let Some(SeenView {
            lenders,
            within,
            loans,
        }) = self.account.counts
        else {
            return Some((msg!(explain_activities_before_counter), rules?));
        };
        if lenders == 0 && loans == 0 {
            return None;
        }

        let lenders = msg!(lenders, count = lenders);
        let title = msg!(
            explain_activities,
            lenders,
            period = duration(within),
            loans
        );
        Some((title, rules.unwrap_or(Body::Empty)))
    }

    /// The headline leaves out the measure of a check, because it applies only to that application.
    pub(super) fn check_summary(&self) -> Option<Message> {
        let check = self
            .account
            .last_check
            .as_ref()
            .filter(|it| it.measure != Measure::None)?;
        let rules = check
            .activities
            .iter()
            .filter(|it| it.measure == check.measure);
        let shared = check
            .shared_identifiers
            .iter()
            .filter(|it| it.review && check.measure == Measure::Review);
        let mut id_types: Vec<_> = shared.map(|it| it.id_type).collect();
        id_types.sort_by_key(ToString::to_string);
        id_types.dedup();
        let shared = id_types.into_iter().map(|id_type| {
            msg!(
                explain_reason_shared,
                identifier = msg!(notice_identifier, id_type)
            )
        });
        let reasons = because_of(rules.map(activity_reason).chain(shared).collect())?;
        let time = self.minute_or_dash(check.at);
        let measure = name(check.measure);
        let summary = if check.drawdown {
            msg!(explain_drawdown_summary, time, measure, reasons)
        } else {
            msg!(explain_check_summary, time, measure, reasons)
        };
        Some(match self.account.at.and_then(|at| check.ended_by(at)) {
            Some(end) => msg!(explain_check_ended, summary, time = self.minute(end)),
            None => summary,
        })
    }

    pub(super) fn counter_problem(&self) -> Option<Message> {
        let problem = self.account.counter.as_ref()?.problem.as_ref()?;
        Some(msg!(explain_note_counter, problem))
    }

    pub(super) fn check_counts(&self) -> Option<(Message, Body)> {
        let Some(check) = &self.account.last_check else {
            let counter = self.account.counter.as_ref()?;
            return counter
                .problem
                .is_none()
                .then(|| (msg!(explain_no_check), Body::Empty));
        };
        let SeenView {
            lenders,
            within,
            loans,
        } = check.seen?;
        let time = self.minute_or_dash(check.at);
        let lenders = msg!(lenders, count = lenders);
        let title = msg!(
            explain_check,
            time,
            lenders,
            period = duration(within),
            loans
        );
        Some((
            title,
            self.activity_rules(&check.activities)
                .unwrap_or(Body::Empty),
        ))
    }

    pub(super) fn shared_identifiers(&self) -> Option<(Message, Body)> {
        let rows = self
            .account
            .last_check
            .as_ref()?
            .shared_identifiers
            .iter()
            .flat_map(|shared| {
                shared.windows.iter().map(|window| {
                    let [people, lenders, defaulted] = shared_counts(window);
                    vec![
                        (
                            msg!(column_identifier),
                            Text,
                            msg!(report_id_type, id_type = shared.id_type),
                        ),
                        (msg!(column_within), Text, msg!(days, count = window.days)),
                        (msg!(column_other_people), Number, people),
                        (msg!(column_lenders), Number, lenders),
                        (msg!(column_defaulted), Number, defaulted),
                    ]
                })
            });
        Some((msg!(explain_shared), self.table(rows)?))
    }

    fn activity_rules(&self, rules: &[ActivityView]) -> Option<Body> {
        self.table(rules.iter().map(|rule| {
            vec![
                (msg!(column_measure), Text, name(rule.measure)),
                (
                    msg!(column_activity),
                    Text,
                    msg!(explain_activity_kind, kind = rule.kind),
                ),
                (msg!(column_within), Text, duration(rule.within)),
                (msg!(column_lenders), Number, plain(&rule.counted)),
                (msg!(column_needed), Number, plain(&rule.lenders)),
                (
                    msg!(column_until),
                    Text,
                    plain(&self.minute_or_dash(rule.until)),
                ),
            ]
        }))
    }
}

/// A note if the last check was answered by a degraded node, and one for each set of counts that may be too low.
pub fn check_notes(account: &ExplanationView) -> Vec<Message> {
    let degraded = account.last_check.as_ref().and_then(|check| {
        let reasons = check.degraded.as_ref()?.causes()?;
        Some(if check.raised_by_degradation {
            msg!(explain_note_check_raised, reasons)
        } else {
            msg!(explain_note_check_degraded, reasons)
        })
    });
    let current = account
        .counts_partial
        .then(|| msg!(explain_note_counts_partial));
    let checked = account
        .last_check_partial
        .then(|| msg!(explain_note_check_partial));
    [degraded, current, checked].into_iter().flatten().collect()
}

/// A window's other people, their lenders and their defaults, as table cells.
pub fn shared_counts(window: &SharedWindowView) -> [Message; 3] {
    let Some(counts) = window.counts else {
        return [msg!(explain_fewer_than_three), plain(ABSENT), plain(ABSENT)];
    };
    [counts.people, counts.lenders, counts.defaulted].map(|count| {
        if counts.capped {
            msg!(explain_at_least, count)
        } else {
            plain(&count)
        }
    })
}
