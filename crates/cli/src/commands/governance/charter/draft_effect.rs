//! Fetches and prints a node's review of what a draft would do.

use std::fmt;

use indicatif::ProgressBar;
use interlock_client::view::{
    CharterReviewView, CustomerEffectView, MoveTotals, MoveView, VoidedFeedView,
};
use interlock_client::{Client, Error};
use interlock_engine::charter::Charter;

use super::diff::Change;
use crate::output::{counted, printable};
use crate::view::moves::{write_captioned, write_kept, write_moves};
use crate::view::{Render, time_or_dash};

/// The customers that a row names. The JSON output has more.
const EXAMPLES: usize = 3;

pub(super) async fn fetch(node: &Client, draft: &Charter) -> Result<CharterReviewView, Error> {
    let spinner = ProgressBar::new_spinner().with_message("evaluating the draft");
    let review = node.review_charter(draft.text.clone(), |_| spinner.tick()).await;
    spinner.finish_and_clear();
    review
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
        for caveat in &self.caveats {
            write!(f, "\nnote: {}", printable(&caveat.message))?;
        }
        if self.readiness.ready { Ok(()) } else { write!(f, "\nwarning: {}", self.readiness) }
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
            format!("on the effective date, {}", time_or_dash(review.effective.at)),
            &review.effective,
        ),
        (
            format!("after the notice delay, {}", time_or_dash(review.after_notice.at)),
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
        let lists = [&effect.moves, &effect.kept, &effect.unconfirmed, &effect.braked];
        if previous.replace(lists) == Some(lists) && lists.iter().any(|it| !it.is_empty()) {
            f.write_str("the same")?;
            continue;
        }
        write_totals(f, &effect.moves, EXAMPLES)?;
        write_kept(f, &effect.kept, EXAMPLES)?;
        let titles = ["APPLIED", "WAITING"];
        write_captioned(f, "waiting for your confirmation", titles, &effect.unconfirmed, EXAMPLES)?;
        write_captioned(f, "held by your brake", titles, &effect.braked, EXAMPLES)?;
    }
    let any = |holds: fn(&CustomerEffectView) -> bool| stages.iter().any(|it| holds(it.1));
    let brake = if any(|it| it.brake_engaged && !it.brake_engaged_without) {
        "your brake would engage"
    } else if any(|it| it.brake_engaged) {
        "your brake would be engaged even without the draft"
    } else if review.has_brake {
        "your brake would not engage"
    } else {
        "this node has no brake"
    };
    write!(f, "\n{brake}")
}

fn write_totals(f: &mut fmt::Formatter<'_>, moves: &[MoveView], examples: usize) -> fmt::Result {
    let MoveTotals { rise, fall, .. } = MoveTotals::of(moves);
    write!(f, "{rise} rise, {fall} fall")?;
    write_moves(f, ["WITHOUT", "WITH"], moves, examples)
}
