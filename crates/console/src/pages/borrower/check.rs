//! The counts in this member's last application or drawdown check.

use askama::Template;
use interlock_client::explanation::{activity_reason, duration};
use interlock_client::view::{LastCheckView, SharedCountsView, Term};
use interlock_client::{Measure, Time};
use interlock_i18n::{Message, msg};

use crate::filters;

#[derive(Template)]
#[template(path = "borrower/check.html")]
pub(super) struct LastCheck {
    pub check: LastCheckView,
    pub now: Time,
}

impl LastCheck {
    fn is_past(&self) -> bool {
        self.check.ended_by(self.now).is_some()
    }

    /// Each finding with the measure that it required, and its end if that has passed. The most severe is first.
    fn reasons(&self) -> Vec<(Term<Measure>, Message, Option<Time>)> {
        let if_past = |end: Option<Time>| end.filter(|end| *end <= self.now);
        let rules = self
            .check
            .activities
            .iter()
            .map(|it| (it.measure, activity_reason(it), if_past(it.until)));
        let shared = self
            .check
            .shared_identifiers
            .iter()
            .filter(|it| it.review)
            .map(|it| {
                let identifier = msg!(notice_identifier, id_type = it.id_type);
                (
                    Term::Known(Measure::Review),
                    msg!(ui_check_shared, identifier),
                    if_past(self.check.end_of(it)),
                )
            });
        let mut reasons: Vec<_> = rules.chain(shared).collect();
        reasons.sort_by_key(|(measure, ..)| std::cmp::Reverse(*measure));
        reasons
    }
}

pub(super) fn title(check: &LastCheckView) -> Message {
    if check.drawdown {
        msg!(ui_drawdown_title)
    } else {
        msg!(ui_check_title)
    }
}

/// The number of people, and a line on their lenders and defaults.
fn users(counts: &SharedCountsView) -> (Message, Message) {
    let bound = if counts.capped { "AT_LEAST" } else { "EXACT" };
    let lenders = msg!(lenders, count = counts.lenders);
    (
        msg!(ui_check_people, bound, count = counts.people),
        msg!(
            ui_check_spread,
            bound,
            lenders,
            defaulted = counts.defaulted
        ),
    )
}
