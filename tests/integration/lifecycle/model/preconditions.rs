//! When each operation can happen.

use super::policy::{self, DAY};
use super::{Api, KEY_RETENTION, Model, Report, Sharing, TICK, ends_loan};
use crate::lifecycle::cast::Loan;
use crate::lifecycle::history::{Op, Status};

const MAX_ROTATIONS: u32 = 2;
/// Keeps a history shorter than the retention of evidence.
const MAX_DURATION: i64 = 1_000 * DAY;
/// Until when a node can refill its store from its peers. Giving up on expired activity takes several
/// rounds of requests, and so a running clock.
const LATEST_REFILL: i64 = 90 * DAY;

impl Model {
    /// Whether an operation can happen now.
    pub(crate) fn allows(&self, op: Op) -> bool {
        let is_specified = || {
            let mut after = self.clone();
            after.apply(op);
            !after.is_unspecified
        };
        !(self.sharing == Sharing::CounterDown && self.needs_counter(op))
            && op
                .loan()
                .map_or_else(|| self.allows_other(op), |it| self.allows_on_loan(it, op))
            && (!self.has_covering() || is_specified())
    }

    fn allows_on_loan(&self, loan: Loan, op: Op) -> bool {
        let (account, uses_reports) = (self.account(loan), self.api(loan.0) == Api::Reports);
        let has_borrower = account
            .stored()
            .is_some_and(|it| it.status != Status::InError);
        let is_plain = has_borrower && account.stored().is_some_and(|it| !it.correction);
        let is_sold = account.truth.is_some_and(|it| it.status.is_sale());
        let can_become = |status| match status {
            Status::InError => account.truth.is_some(),
            Status::SoldToMember if !uses_reports => false,
            Status::Sold | Status::SoldToMember | Status::Settled => {
                account.truth.is_some() && !is_sold
            }
            _ => !is_sold,
        };
        match op {
            // The model does not follow a loan that returns to its list.
            _ if account.has_left_list => false,
            Op::DropFromList(_) => {
                let is_undisputed = !account.was_disputed
                    && self.dispute_covering(loan).is_none()
                    && account.lost_at == [None; 2]
                    && account.activity_disputes.open.is_none();
                let is_listable = |it: Report| {
                    matches!(it.status, Status::Current | Status::Overdue(..90))
                        && it.flag() == account.flag
                        && it.as_of + 8 * DAY <= self.now
                        && it.as_of > self.rotated_at
                        && !it.by_phone
                        && it.new_facts.is_none()
                };
                is_plain
                    && is_undisputed
                    && account.delayed.is_empty()
                    && self.full_quota.is_none()
                    && account.stored().is_some_and(is_listable)
            }
            Op::Grant(loan) => {
                let has_ended = account.delivered.iter().any(|it| ends_loan(it.status));
                self.uses_counter() && !uses_reports && loan.is_shared() && !has_ended
            }
            Op::Report(_, status) => can_become(status),
            Op::ByPhone(_, status) => {
                let stays_valid = account
                    .delayed
                    .iter()
                    .all(|it| it.status != Status::InError);
                has_borrower && stays_valid && can_become(status)
            }
            Op::NextDay(_) => {
                let is_in_arrears = account.truth.is_some_and(|it| it.flag().is_some());
                uses_reports && is_in_arrears && self.allows_other(Op::WaitDays(1))
            }
            Op::Stray(..) => has_borrower,
            // Arrears that overtook it would be refused as an unconfirmed buy-back.
            Op::Delay(_, Status::InError) if is_sold => false,
            // Among statements only flags carry a date, so the others cannot arrive late.
            Op::Delay(_, status) => {
                can_become(status) && (uses_reports || policy::severity(status).is_some())
            }
            Op::Deliver(loan, nth) => account
                .delayed
                .get(nth)
                .is_some_and(|it| it.api == self.api(loan.0) && self.is_recent(*it)),
            Op::Retry(loan, nth) => account.delivered.iter().nth_back(nth).is_some_and(|it| {
                let has_key = self.trimming != Some(loan.0) || self.now < it.as_of + KEY_RETENTION;
                it.api == Api::Reports
                    || (has_key && !matches!(it.status, Status::Sold | Status::InError))
            }),
            Op::Correct(_, change) | Op::Contradict(_, change) => account
                .correction(change)
                .is_some_and(|it| self.is_recent(it)),
            Op::CorrectByDate(_, change, _) => {
                let mut dates = account.delivered.iter().rev().map(|it| it.as_of / DAY);
                let (last, previous) = (dates.next(), dates.next());
                is_plain && last != previous && self.allows_on_loan(loan, Op::Correct(loan, change))
            }
            Op::CorrectPast(_, nth, status) => account.past_correction(nth, status).is_some(),
            Op::Backfill(..) => uses_reports,
            Op::AddPassport(_) => is_plain && !account.has_new_passport,
            Op::Erase(loan) => self.can_erase(loan),
            Op::NewFacts(_) => {
                // The model does not follow a loan that counts as running again.
                let is_counted = account.activity_disputes.winners.is_empty();
                uses_reports && account.lost_at != [None; 2] && !is_sold && is_counted
            }
            Op::CorrectBorrower(_) => account.stored().is_some() && !is_sold,
            Op::MistypeCure(loan) => !uses_reports && account.flag.is_some() && loan.2 != 3,
            Op::RepaidThenError(loan) => {
                let is_split = self.split.contains(&self.borrower(loan));
                !uses_reports && account.flag.is_some() && !is_split
            }
            Op::Disown(..) | Op::ClaimRepaid(..) if !self.has_rules_3 => false,
            Op::Dispute(loan, _) | Op::Disown(loan, _) | Op::ClaimRepaid(loan, _) => {
                // The scope of a rules 2 dispute is one tag, which the model cannot follow after a split.
                let scope_is_known = self.has_rules_3 || !self.split.contains(&self.borrower(loan));
                let is_open = self.dispute_covering(loan).is_some_and(|it| it.is_open);
                account.flag.is_some() && scope_is_known && !is_open
            }
            Op::Resolve(loan, _) => self
                .dispute_covering(loan)
                .is_some_and(|it| it.is_open && it.loan == loan),
            Op::ResolveActivity(..) => account.activity_disputes.open.is_some(),
            _ => true,
        }
    }

    fn allows_other(&self, op: Op) -> bool {
        match op {
            Op::UseCounter => self.now == 0,
            Op::SwitchToCounter => self.has_rules_3 && !self.uses_counter(),
            Op::MoveActivity(_) => self.switched_at.is_some(),
            Op::ConfirmAfterLoss(_) => self.uses_counter(),
            Op::StopCounter => self.can_stop_counter(),
            Op::StartCounter => self.sharing == Sharing::CounterDown,
            Op::DisputePhone(..) => self.uses_counter() && !self.phone_uses.is_empty(),
            Op::Batch(lender, _) => self.batch_of(lender).len() > 1,
            Op::FillQuota(lender, _) => {
                self.api(lender) == Api::Reports && self.full_quota.is_none()
            }
            Op::RenewEvery(lender) => {
                self.api(lender) == Api::Reports && !self.renewing.contains(&lender)
            }
            Op::RenewAlways(lender) => self.renewing.contains(&lender),
            Op::Backup(lender) => self.api(lender) == Api::Reports,
            Op::UseClerks(lender) => !self.with_clerks.contains(&lender),
            Op::OptOutOfFourEyes(lender) => self.has_four_eyes(lender),
            Op::Recall(lender) => self
                .accounts
                .iter()
                .any(|(loan, it)| loan.0 == lender && it.flag.is_some()),
            Op::DisputeActivity(_, person) => self.counts(person).1 > 0,
            Op::DisputeApplications(_, person, _) => self.counts(person).0 > 0,
            Op::Reregister(lender, person, _) => self.can_renew(lender, person),
            Op::Protect(..) => self.has_rules_3,
            Op::Unprotect(lender, person) => self.between(lender, person).protected.is_some(),
            Op::LiftOverride(lender, person) => self.between(lender, person).overridden.is_some(),
            Op::LiftExemption(lender, person) => self.between(lender, person).exempted.is_some(),
            Op::Prove(_, person) => self.flags(person).next().is_some(),
            Op::Respell(lender, spelling) => self.spelling(lender) != spelling,
            Op::UseReports(lender) => self.api(lender) == Api::Statements,
            Op::WaitDays(days) => {
                let end = self.now + days * DAY;
                end < MAX_DURATION && !self.has_only_late_dispute(end + TICK)
            }
            Op::RotatePepper => self.rotations < MAX_ROTATIONS,
            Op::Restore(..) => self.now < LATEST_REFILL,
            Op::Draft(proposer, step) => self.allows_draft_step(proposer, step),
            // The model does not know which steps of a rotation add a charter version.
            Op::RotateKey(_) => self.open_drafts().next().is_none(),
            Op::RepayTrustee(loan) => {
                self.account(loan).flag.is_some()
                    && !self.uses_counter()
                    && self.now < LATEST_REFILL
            }
            Op::OmitPepper(_) => self.rotations > 0,
            Op::ShortenRetention(_) => self.trimming.is_none(),
            Op::Rules3 => !self.has_rules_3,
            _ => true,
        }
    }
}
