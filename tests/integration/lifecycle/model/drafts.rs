//! Charter drafts: who has signed them, and how they end. Each lender has at most one.

use std::collections::BTreeSet;

use super::policy::{self, DAY, Thresholds};
use super::{Answer, Model, TICK};
use crate::lifecycle::cast::{Lender, Loan};
use crate::lifecycle::history::DraftStep;

/// Less than a day, so that nothing expires while a draft waits for its date.
const VOTING_TIME: i64 = 60 * TICK;
/// How long a draft stays open after its date.
const GRACE: i64 = 14 * DAY;
const QUORUM: usize = 2;

#[derive(Debug, Clone)]
pub(crate) struct Draft {
    thresholds: Thresholds,
    /// When it is to be applied, which is a second before it takes effect.
    pub(crate) due: i64,
    pub(crate) signers: BTreeSet<Lender>,
    is_overtaken: bool,
}

impl Draft {
    fn is_open_at(&self, time: i64) -> bool {
        !self.is_overtaken && time < self.due + GRACE
    }

    pub(crate) fn awaits(&self, lender: Lender) -> bool {
        self.signers.len() < QUORUM && !self.signers.contains(&lender)
    }
}

impl Model {
    /// The policy with these thresholds, for the rules in force.
    pub(crate) fn policy_text(&self, thresholds: Thresholds) -> String {
        let version = if self.has_rules_3 { 3 } else { 2 };
        policy::text(version, thresholds, self.uses_counter())
    }

    /// The open drafts with their proposers.
    pub(crate) fn open_drafts(&self) -> impl Iterator<Item = (&Lender, &Draft)> {
        self.drafts
            .iter()
            .filter(|(_, draft)| draft.is_open_at(self.now))
    }

    pub(crate) fn has_overtaken_draft(&self, proposer: Lender) -> bool {
        self.drafts
            .get(&proposer)
            .is_some_and(|it| it.is_overtaken && self.now < it.due + GRACE)
    }

    pub(super) fn allows_draft_step(&self, proposer: Lender, step: DraftStep) -> bool {
        let (draft, then) = (self.drafts.get(&proposer), self.now + TICK);
        let open = draft.filter(|it| it.is_open_at(then));
        match step {
            DraftStep::Publish(_) => open.is_none(),
            DraftStep::VoteBy(_) | DraftStep::Withdraw => open.is_some(),
            // A late version revises the past, which the model does not keep.
            DraftStep::Adopt => open.is_some_and(|it| it.signers.len() >= QUORUM && then <= it.due),
            DraftStep::AdoptOvertaken => draft.is_some_and(|it| it.is_overtaken),
            DraftStep::Supersede => self.has_rules_3,
        }
    }

    pub(super) fn take_draft_step(&mut self, proposer: Lender, step: DraftStep) -> Answer {
        match step {
            DraftStep::Publish(thresholds) => {
                let (due, signers) = (self.now + VOTING_TIME, BTreeSet::new());
                let draft = Draft {
                    thresholds,
                    due,
                    signers,
                    is_overtaken: false,
                };
                self.drafts.insert(proposer, draft);
            }
            DraftStep::VoteBy(voter) => {
                self.drafts
                    .get_mut(&proposer)
                    .expect("the draft is open")
                    .signers
                    .insert(voter);
            }
            DraftStep::Withdraw => _ = self.drafts.remove(&proposer),
            DraftStep::Adopt => {
                let draft = self.drafts.remove(&proposer).expect("the draft is open");
                (self.now, self.thresholds) = (draft.due, draft.thresholds);
            }
            DraftStep::AdoptOvertaken => return Answer::Refused,
            DraftStep::Supersede => {}
        }
        Answer::Done
    }

    pub(super) fn overtake_drafts(&mut self) {
        for draft in self.drafts.values_mut() {
            draft.is_overtaken = true;
        }
    }

    /// The history ends here, so only what decides the measures is updated.
    pub(super) fn repay_trustee(&mut self, loan: Loan) {
        let account = self.accounts.entry(loan).or_default();
        (account.flag, account.running) = (None, None);
    }
}
