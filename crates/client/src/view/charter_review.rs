//! What a draft of the charter would do at one member.

use interlock_record::Time;
use interlock_rules::charter::KeyChange;
use interlock_wire::v1;
use serde::Serialize;

use super::{DiagnosticView, MoveView, ReadinessView, time, views};

/// What would follow if a draft were applied now, and nothing else happened.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct CharterReviewView {
    /// The keys that differ from the newest version.
    pub changes: Vec<KeyChange>,
    /// The settings of the draft's policy that are probably unintended.
    pub policy_warnings: Vec<String>,
    /// The feeds with records that would become void.
    pub voided: Vec<VoidedFeedView>,
    /// The number of registered customer accounts.
    pub accounts: u64,
    /// Whether the node has a brake.
    pub has_brake: bool,
    /// The effect on customers as soon as the draft is applied.
    pub now: CustomerEffectView,
    /// The effect on the draft's effective date.
    pub effective: CustomerEffectView,
    /// The effect one notice delay later, when the rises are in force too.
    pub after_notice: CustomerEffectView,
    /// The tags whose announced measure differs on the effective date, in the whole consortium.
    pub borrowers: Vec<MoveView>,
    /// The tags that then keep their measure only through `exit_percent`.
    pub borrowers_kept: Vec<MoveView>,
    /// Set if the draft changes the policy at a future date.
    pub if_effective_today: Option<PolicyTodayView>,
    /// What the figures do not cover.
    pub caveats: Vec<ReviewCaveatView>,
    /// Whether the node's evidence can be relied on.
    pub readiness: ReadinessView,
}

/// How customers' measures differ with and without a draft at one time. It counts people.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct CustomerEffectView {
    /// The time.
    pub at: Option<Time>,
    /// Those whose applied measure is `from` without the draft, and `to` with it.
    pub moves: Vec<MoveView>,
    /// Those whom the brake holds at `from` instead of `to`.
    pub braked: Vec<MoveView>,
    /// Those who stay at `from` until someone confirms `to`.
    pub unconfirmed: Vec<MoveView>,
    /// Those who keep `from` only through `exit_percent`, and would otherwise have `to`.
    pub kept: Vec<MoveView>,
    /// Whether the brake is engaged with the draft, at any moment since the review's previous time.
    pub brake_engaged: bool,
    /// Whether it is engaged without the draft.
    pub brake_engaged_without: bool,
}

/// The records of one feed that a draft would void.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct VoidedFeedView {
    /// The feed, as `member/number`.
    pub feed: String,
    /// The number of records.
    pub records: u64,
    /// The number of flags whose repayment would be lost.
    pub repaid_flags: u64,
    /// The same for running loans.
    pub repaid_loans: u64,
    /// Whether the numbers are only lower bounds.
    pub partial: bool,
}

/// Something that a review does not cover.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct ReviewCaveatView {
    /// An English sentence.
    pub message: String,
    /// Its code.
    pub message_diagnostic: Option<DiagnosticView>,
}

impl From<v1::ReviewCaveat> for ReviewCaveatView {
    fn from(caveat: v1::ReviewCaveat) -> Self {
        Self {
            message: caveat.message,
            message_diagnostic: DiagnosticView::from_wire(caveat.message_diagnostic),
        }
    }
}

/// What a draft would do if its policy took effect now, before today's flags have decayed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct PolicyTodayView {
    /// The effect on customers after the notice delay.
    pub customers: CustomerEffectView,
    /// As [`CharterReviewView::borrowers`].
    pub borrowers: Vec<MoveView>,
    /// As [`CharterReviewView::borrowers_kept`].
    pub borrowers_kept: Vec<MoveView>,
}

/// What a draft does to the brake.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum BrakeOutlook {
    /// The draft engages it.
    Engages,
    /// It is engaged without the draft too.
    EngagedAnyway,
    /// It does not engage.
    StaysOff,
    /// The node has no brake.
    NoBrake,
}

impl CharterReviewView {
    /// What the draft does to the brake, up to its date or with today's flags.
    pub fn brake_outlook(&self) -> BrakeOutlook {
        let today = self.if_effective_today.as_ref().map(|it| &it.customers);
        let mut effects = [&self.now, &self.effective, &self.after_notice]
            .into_iter()
            .chain(today);
        if effects
            .clone()
            .any(|it| it.brake_engaged && !it.brake_engaged_without)
        {
            BrakeOutlook::Engages
        } else if effects.any(|it| it.brake_engaged) {
            BrakeOutlook::EngagedAnyway
        } else if self.has_brake {
            BrakeOutlook::StaysOff
        } else {
            BrakeOutlook::NoBrake
        }
    }

    /// [`Self::if_effective_today`], unless it only repeats the dated figures.
    pub fn differs_today(&self) -> Option<&PolicyTodayView> {
        self.if_effective_today.as_ref().filter(|it| {
            it.customers.lists() != self.after_notice.lists()
                || it.borrowers != self.borrowers
                || it.borrowers_kept != self.borrowers_kept
        })
    }
}

impl CustomerEffectView {
    /// All of its lists of people.
    pub fn lists(&self) -> [&[MoveView]; 4] {
        [&self.moves, &self.kept, &self.unconfirmed, &self.braked].map(Vec::as_slice)
    }
}

impl From<v1::CharterReview> for CharterReviewView {
    fn from(review: v1::CharterReview) -> Self {
        let change = |v1::CharterKeyChange { key, before, after }| KeyChange { key, before, after };
        let voided = |it: v1::VoidedFeed| VoidedFeedView {
            feed: format!("{}/{}", it.member, it.feed),
            records: it.records,
            repaid_flags: it.repaid_flags,
            repaid_loans: it.repaid_loans,
            partial: it.partial,
        };
        Self {
            changes: review.changes.into_iter().map(change).collect(),
            policy_warnings: review.policy_warnings,
            voided: review.voided.into_iter().map(voided).collect(),
            accounts: review.accounts,
            has_brake: review.has_brake,
            now: review.now.unwrap_or_default().into(),
            effective: review.effective.unwrap_or_default().into(),
            after_notice: review.after_notice.unwrap_or_default().into(),
            borrowers: views(review.borrowers),
            borrowers_kept: views(review.borrowers_kept),
            if_effective_today: review.if_effective_today.map(|it| PolicyTodayView {
                customers: it.customers.unwrap_or_default().into(),
                borrowers: views(it.borrowers),
                borrowers_kept: views(it.borrowers_kept),
            }),
            caveats: views(review.caveats),
            readiness: review.readiness.unwrap_or_default().into(),
        }
    }
}

impl From<v1::CustomerEffect> for CustomerEffectView {
    fn from(effect: v1::CustomerEffect) -> Self {
        Self {
            at: time(effect.at),
            moves: views(effect.moves),
            braked: views(effect.braked),
            unconfirmed: views(effect.unconfirmed),
            kept: views(effect.kept),
            brake_engaged: effect.brake_engaged,
            brake_engaged_without: effect.brake_engaged_without,
        }
    }
}
