//! Fetches and prints a node's review of what a draft would do.

use std::fmt;

use interlock_admin::charter::Change;
use interlock_admin::wording::{counted, printable};
use interlock_client::view::{
    BrakeOutlook, CharterReviewView, CustomerEffectView, MoveTotals, MoveView, VoidedFeedView,
};
use interlock_client::{Client, Error};
use interlock_rules::charter::Charter;

use crate::progress;
use crate::view::moves::{write_captioned, write_kept, write_moves};
use crate::view::{Render, remark, time_or_dash};

/// The customers that a row names. The JSON output has more.
const EXAMPLES: usize = 3;

pub(super) async fn fetch(node: &Client, draft: &Charter) -> Result<CharterReviewView, Error> {
    let review = node.review_charter(draft.text.clone(), |_| ());
    progress::during("evaluating the draft", review).await
}

impl Render for CharterReviewView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("changes:")?;
        for change in &self.changes {
            write!(f, "\n  {}", Change(change.clone()))?;
        }
        for warning in &self.policy_warnings {
            write!(f, "\nwarning: the draft's policy: {}", printable(warning))?;
        }
        for voided in &self.voided {
            write!(f, "\nwarning: {}", voided.shown())?;
        }

        if self.accounts > 0 {
            write_customers(f, self)?;
        }

        f.write_str("\n\nall borrowers on the effective date, by tag: ")?;
        write_totals(f, &self.borrowers, 0)?;
        write_kept(f, &self.borrowers_kept, 0)?;
        if let Some(today) = self.differs_today() {
            f.write_str("\nif the policy took effect today: ")?;
            write_totals(f, &today.borrowers, 0)?;
            write_kept(f, &today.borrowers_kept, 0)?;
        }

        if self.effective.at > self.now.at {
            f.write_str(
                "\nnote: the dated figures assume that no flag is raised or renewed until then",
            )?;
        }
        for caveat in &self.caveats {
            let note = remark(&caveat.message, caveat.message_diagnostic.as_ref());
            write!(f, "\nnote: {}", printable(&note))?;
        }
        if self.readiness.ready {
            Ok(())
        } else {
            write!(f, "\nwarning: {}", self.readiness)
        }
    }
}

impl Render for VoidedFeedView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let at_least = if self.partial { "at least " } else { "" };
        write!(
            f,
            "the draft voids {at_least}{} of {}",
            counted(self.records, "record"),
            self.feed
        )?;
        if self.repaid_flags + self.repaid_loans > 0 {
            let flags = counted(self.repaid_flags, "flag");
            let loans = counted(self.repaid_loans, "running loan");
            write!(f, ", with the repayment of {at_least}{flags} and {loans}")?;
        }
        Ok(())
    }
}

fn write_customers(f: &mut fmt::Formatter<'_>, review: &CharterReviewView) -> fmt::Result {
    let stages = [
        ("as soon as it is applied".to_owned(), &review.now),
        (
            format!(
                "on the effective date, {}",
                time_or_dash(review.effective.at)
            ),
            &review.effective,
        ),
        (
            format!(
                "after the notice delay, {}",
                time_or_dash(review.after_notice.at)
            ),
            &review.after_notice,
        ),
    ];

    write!(
        f,
        "\n\nyour customers ({}), without and with the draft",
        counted(review.accounts, "account")
    )?;
    let mut previous = None;
    for (when, effect) in &stages {
        write!(f, "\n{when}: ")?;
        let lists = effect.lists();
        if previous.replace(lists) == Some(lists) && lists.iter().any(|it| !it.is_empty()) {
            f.write_str("the same")?;
        } else {
            write_effect(f, effect)?;
        }
    }

    if let Some(today) = review.differs_today() {
        f.write_str("\nif the policy took effect today: ")?;
        write_effect(f, &today.customers)?;
    }
    f.write_str(match review.brake_outlook() {
        BrakeOutlook::EngagedAnyway => "\nyour brake would be engaged even without the draft",
        BrakeOutlook::StaysOff => "\nyour brake would not engage",
        BrakeOutlook::NoBrake => "\nthis node has no brake",
        // `Engages`, which is also the safe reading of any later variant.
        _ => "\nyour brake would engage",
    })
}

fn write_effect(f: &mut fmt::Formatter<'_>, effect: &CustomerEffectView) -> fmt::Result {
    write_totals(f, &effect.moves, EXAMPLES)?;
    write_kept(f, &effect.kept, EXAMPLES)?;
    let titles = ["APPLIED", "WAITING"];
    write_captioned(
        f,
        "waiting for your confirmation",
        titles,
        &effect.unconfirmed,
        EXAMPLES,
    )?;
    write_captioned(f, "held by your brake", titles, &effect.braked, EXAMPLES)
}

fn write_totals(f: &mut fmt::Formatter<'_>, moves: &[MoveView], examples: usize) -> fmt::Result {
    let MoveTotals { rise, fall, .. } = MoveTotals::of(moves);
    write!(f, "{rise} rise, {fall} fall")?;
    write_moves(f, ["WITHOUT", "WITH"], moves, examples)
}

#[cfg(test)]
mod tests {
    use interlock_wire::v1;

    use super::*;

    #[test]
    fn todays_flags_are_shown_if_they_differ_and_count_for_the_brake() {
        let (from, to) = (v1::Measure::Review.into(), v1::Measure::Lock.into());
        for (brake_engaged, brake_engaged_without, verdict) in [
            (false, false, "would not engage"),
            (true, false, "would engage"),
            (true, true, "even without the draft"),
        ] {
            let rise = v1::PolicyMove {
                from,
                to,
                count: 7,
                examples: Vec::new(),
            };
            let moves = brake_engaged.then_some(rise).into_iter().collect();
            let customers = Some(v1::CustomerEffect {
                moves,
                brake_engaged,
                brake_engaged_without,
                ..Default::default()
            });
            let review = CharterReviewView::from(v1::CharterReview {
                accounts: 9,
                has_brake: true,
                if_effective_today: Some(v1::PolicyToday {
                    customers,
                    ..Default::default()
                }),
                ..Default::default()
            });
            let text = review.shown().to_string();
            assert!(text.contains(verdict), "{text}");
            assert_eq!(text.contains("took effect today"), brake_engaged, "{text}");
        }
    }
}
