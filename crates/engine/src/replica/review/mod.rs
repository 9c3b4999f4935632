//! What a draft of the charter would do at this member.
//!
//! Two copies of the replica run ahead to the draft's effective date (`forecast`), and only one of them
//! adopts the draft. What happens in both, such as the decay of flags, is thus not the draft's effect.

mod announced;
mod applicants;
mod customers;
mod forecast;

use interlock_record::{FeedId, Time};
use interlock_rules::charter::{BadCharter, Charter, Charters};
use interlock_types::drafts::ReviewCaveat;
use interlock_types::loss::MAX_VOIDED_RECORDS;

pub use announced::{AnnouncedComparison, AnnouncedMeasure, AnnouncedMoves, ComparedTag};
use customers::CustomerComparison;
pub use customers::CustomerEffect;
use forecast::ForecastReplica;

use crate::ledger::{Feature, Ledger, LedgerError, Result};
use crate::local::{LocalSettings, Mode};
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::evidence::voided::voided_records;
use crate::replica::evidence::voided_effect::voided_effect;
use crate::replica::step::heads::on_line;

/// The state against which a draft is reviewed.
pub struct ReviewedNode<'a> {
    /// The ledger, which must not change meanwhile.
    pub ledger: &'a dyn Ledger,
    /// The known charter versions.
    pub charters: &'a Charters,
    /// The node's own feed.
    pub feed: FeedId,
    /// The member's settings.
    pub settings: &'a LocalSettings,
    /// When the draft is assumed to be applied.
    pub now: Time,
}

/// What a review may use.
pub struct ReviewBudget<'a> {
    /// The memory that is left for changed rows.
    pub bytes: usize,
    /// Called after each batch of work.
    pub may_continue: &'a mut dyn FnMut() -> bool,
}

/// What would follow if a draft were applied, and nothing else happened.
#[derive(Debug)]
pub struct CharterReview {
    /// The number of registered customer accounts.
    pub accounts: u64,
    /// The effect on customers as soon as the draft is applied.
    pub now: CustomerEffect,
    /// The effect on the effective date, or now if that has passed.
    pub effective: CustomerEffect,
    /// The effect one notice delay later, when the rises are in force too.
    pub after_notice: CustomerEffect,
    /// The tags whose announced measure differs on the effective date.
    pub borrowers: AnnouncedMoves,
    /// Set if the draft changes the policy at a future date.
    pub if_effective_today: Option<PolicyToday>,
    /// The feeds with records that become void.
    pub voided: Vec<VoidedFeed>,
    /// What the figures do not cover.
    pub caveats: Vec<ReviewCaveat>,
}

/// What a draft would do if its policy took effect now. Flags decay in a forecast although lenders
/// renew them, so this is the better guide to a distant date.
#[derive(Debug)]
pub struct PolicyToday {
    /// The effect on customers after the notice delay.
    pub customers: CustomerEffect,
    /// The tags whose announced measure differs.
    pub borrowers: AnnouncedMoves,
}

/// The records of one feed that a draft voids.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VoidedFeed {
    /// The feed.
    pub feed: FeedId,
    /// The number of records.
    pub records: usize,
    /// The number of flags whose repayment is lost.
    pub repaid_flags: usize,
    /// The same for running loans.
    pub repaid_loans: usize,
    /// Whether the numbers are only lower bounds.
    pub is_partial: bool,
}

/// Why there is no review. Nothing has changed.
#[derive(Debug, thiserror::Error)]
pub enum ReviewError {
    /// The ledger cannot be read.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// The node would refuse the draft even with enough signatures.
    #[error(transparent)]
    Refused(#[from] BadCharter),
    /// [`ReviewBudget::bytes`] is used up.
    #[error("too many customers have measures to review the draft within the memory limit")]
    TooLarge,
    /// [`ReviewBudget::may_continue`] returned false.
    #[error("the review was cancelled")]
    Cancelled,
}

impl ReviewedNode<'_> {
    /// Reviews a draft.
    ///
    /// # Errors
    /// [`ReviewError`].
    pub fn review(
        &self,
        draft: &Charter,
        budget: &mut ReviewBudget<'_>,
    ) -> Result<CharterReview, ReviewError> {
        let changed = self.charters.with_draft(draft.clone())?;
        let effective_at = draft
            .effective_from
            .map_or(self.now, |from| from.max(self.now));
        let if_effective_today = self.policy_today(&changed, effective_at, budget)?;

        let without = ForecastReplica::start(self, None, budget)?;
        let with = ForecastReplica::start(self, Some(changed), budget)?;
        let accounts = with.replica.customers().total();
        let mut caveats = self.caveats(&with)?;
        let borrowers = compare_borrowers([&without, &with], effective_at, budget)?;

        let today = if_effective_today
            .as_ref()
            .map_or(0, |it| it.borrowers.unjudged);
        let unjudged = borrowers.unjudged.max(today);
        if unjudged > 0 {
            caveats.push(ReviewCaveat::UnjudgedApplicants(unjudged));
        }
        caveats.extend(
            if_effective_today
                .as_ref()
                .map_or(&borrowers, |it| &it.borrowers)
                .changed_checks(),
        );

        let mut customers = CustomerComparison::new([without, with], budget)?;
        Ok(CharterReview {
            accounts,
            now: customers.effect_at(self.now, budget)?,
            effective: customers.effect_at(effective_at, budget)?,
            after_notice: customers
                .effect_at(effective_at.plus(draft.policy.notice_delay), budget)?,
            borrowers,
            if_effective_today,
            voided: self.voided(draft)?,
            caveats,
        })
    }

    fn policy_today(
        &self,
        changed: &Charters,
        effective_at: Time,
        budget: &mut ReviewBudget<'_>,
    ) -> Result<Option<PolicyToday>, ReviewError> {
        let policy = changed.policy_at(effective_at);
        if effective_at == self.now || policy == self.charters.policy_at(effective_at) {
            return Ok(None);
        }
        let bytes = budget.bytes;
        // A pending policy comes forward too, so that it is not attributed to the draft. Without one,
        // the stored decisions are already right.
        let [old, new] = [self.charters, changed]
            .map(|it| it.with_policy_brought_forward(effective_at, self.now));
        let is_pending = self.charters.newest().effective_from > Some(self.now);
        let without = ForecastReplica::start(self, is_pending.then_some(old), budget)?;
        let with = ForecastReplica::start(self, Some(new), budget)?;
        let borrowers = compare_borrowers([&without, &with], self.now, budget)?;
        let customers = CustomerComparison::new([without, with], budget)?
            .effect_at(self.now.plus(policy.notice_delay), budget)?;
        // Both forecasts have been dropped.
        budget.bytes = bytes;
        Ok(Some(PolicyToday {
            customers,
            borrowers,
        }))
    }

    fn voided(&self, draft: &Charter) -> Result<Vec<VoidedFeed>> {
        let Self {
            ledger,
            charters,
            now,
            ..
        } = *self;
        let reader = EvidenceReader {
            ledger,
            charters,
            member: self.feed.member,
            now,
        };
        let mut voided = Vec::new();
        for (feed, last) in draft.retired_since(charters.newest()) {
            let records = voided_records(ledger, feed, last)?.len();
            if records > 0 {
                let effect = voided_effect(reader, feed, last)?;
                voided.push(VoidedFeed {
                    feed,
                    records,
                    repaid_flags: effect.repaid_flags.len(),
                    repaid_loans: effect.repaid_loans.len(),
                    is_partial: effect.is_partial || records == MAX_VOIDED_RECORDS,
                });
            }
        }
        Ok(voided)
    }

    fn caveats(&self, with: &ForecastReplica<'_>) -> Result<Vec<ReviewCaveat>> {
        let previous = self.charters.newest();
        let draft = with.replica.charters().newest();

        // Records that were signed under a conflicting version wait outside the ledger.
        let mut lacks_records = !draft.resolves.is_empty();
        for (feed, last) in draft.retired_since(previous) {
            if let Some(id) = draft.feed(feed).and_then(|it| it.last?.id) {
                lacks_records |= !on_line(&with.ledger, feed, last, id)?;
            }
        }

        let uses_counter = self.settings.uses_counter
            || self.charters.counter_at(self.now).is_some()
            || Feature::Counter.is_used_by(self.ledger)?;
        let names_counter = draft.counter.is_some() && draft.counter != previous.counter;

        let caveats = [
            (
                ReviewCaveat::NoCustomers,
                !with.replica.decisions.has_customers(),
            ),
            (
                ReviewCaveat::Simulated,
                self.settings.mode == Mode::Simulated,
            ),
            (
                ReviewCaveat::NewPepper,
                draft.pepper_epoch != previous.pepper_epoch,
            ),
            (ReviewCaveat::Counter, uses_counter),
            (ReviewCaveat::NewCounter, names_counter && !uses_counter),
            (ReviewCaveat::RecordsMissing, lacks_records),
        ];
        Ok(caveats
            .into_iter()
            .filter_map(|(caveat, holds)| holds.then_some(caveat))
            .collect())
    }
}

/// The tags whose announced measure differs at `at`.
fn compare_borrowers(
    [without, with]: [&ForecastReplica<'_>; 2],
    at: Time,
    budget: &mut ReviewBudget<'_>,
) -> Result<AnnouncedMoves, ReviewError> {
    let charters = [without.replica.charters(), with.replica.charters()];
    let mut announced =
        AnnouncedComparison::new(charters.map(|it| (it, it.policies().clone())), at);
    while announced
        .read_page(&without.ledger, Some(&with.ledger))?
        .is_some()
    {
        budget.end_batch()?;
    }
    announced
        .borrowers
        .moves
        .groups
        .retain(|(from, to), _| from != to);
    Ok(announced.borrowers)
}

impl ReviewBudget<'_> {
    fn end_batch(&mut self) -> Result<(), ReviewError> {
        if (self.may_continue)() {
            Ok(())
        } else {
            Err(ReviewError::Cancelled)
        }
    }
}
