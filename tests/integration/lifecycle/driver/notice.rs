//! Checks what a borrower is told.

use interlock_wire::v1::{self, Measure};

use super::Driver;
use super::books::time;
use crate::lifecycle::cast::{Group, Lender, Person};
use crate::lifecycle::history::Op;
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    pub(super) async fn check_notice(
        &mut self,
        lender: Lender,
        person: Person,
    ) -> tonic::Result<()> {
        let (who, applied) = (
            format!("{person:?} at {lender:?}"),
            self.applied[&(lender, person)],
        );
        let (subject, borrower) = self.subject_or_borrower(lender, person);
        let request = v1::GetNoticeRequest {
            subject,
            borrower,
            language: "en".to_owned(),
            ..Default::default()
        };
        let response = self
            .platform(lender)
            .get_notice(request)
            .await?
            .into_inner();
        let notice = response.borrower.unwrap_or_default();
        self.compare(Check::Notice, &who, &notice.measure(), &applied);
        let is_about_dispute =
            |line: &str| line.contains(" dispute") || line.contains("another report of this kind");
        let opening = response
            .text
            .lines()
            .position(|it| !is_about_dispute(it))
            .unwrap_or(0);
        let open = notice
            .disputes
            .iter()
            .filter(|it| it.closed_at.is_none())
            .count();
        let what = format!("the letter to {who} starts with the open disputes");
        self.compare(Check::Notice, what, &(opening >= open), &true);
        let is_free = response
            .text
            .lines()
            .nth(opening)
            .is_some_and(|it| it.contains("no restriction"));
        let what = format!("{who} is told \"no restriction\"");
        // Every lender reports that it has locked a borrower in arrears.
        let has_locked = self.model.flags(person).any(|(loan, _)| loan.0 == lender);
        // A letter that explains the measure of a check does not open with these words.
        let expected = applied == Measure::None && !has_locked && notice.last_check.is_none();
        // A rotation under rules 2 can leave a replaced flag on the old tag.
        let is_split = self.model.split.contains(&person);
        // A suppressed report shows the lender's lock too, for as long as a dispute leads to its loan.
        let mut accounts = self.model.accounts.iter();
        let may_have_locked = accounts.any(|(loan, it)| {
            loan.0 == lender
                && (it.suppresses_arrears_of(person)
                    || it.has_lost_in_arrears(person)
                    || it.has_unflagged_arrears_under_dispute(person))
        });
        if has_locked || !(is_split || may_have_locked) {
            self.compare(Check::Notice, what, &is_free, &expected);
        }
        if has_locked && applied < Measure::Lock {
            let promises = ["nothing is restricted", "This measure ends on"];
            let promise = promises.into_iter().find(|it| response.text.contains(it));
            self.compare(
                Check::Notice,
                format!("what {who} is promised"),
                &promise,
                &None,
            );
        }
        self.check_start(lender, person, &notice);
        self.check_advice(lender, person, &notice);
        if !self.model.split.contains(&person) {
            self.check_outlook(lender, person, &notice);
        }
        Ok(())
    }

    /// The date from which a measure applies moves only when the measure changes.
    fn check_start(&mut self, lender: Lender, person: Person, notice: &v1::BorrowerPart) {
        let Some(before) = self.notices.insert((lender, person), notice.clone()) else {
            return;
        };
        let model = &self.model;
        let local = model.between(lender, person);
        // A milder flag on a new tag waits for the notice delay, which interrupts a capped measure.
        let is_interrupted = model.split.contains(&person) && local.customer == Some(Group::Good);
        // A known limit (decision 0013): a non-customer's new tag has no history of earlier actions.
        let forgets_action = matches!(self.op, Op::LiftOverride(..) | Op::LiftExemption(..))
            && model.rotations > 0
            && local.customer.is_none();
        // A corrected or eased flag ends at once, and its replacement waits for the quota.
        if is_interrupted || forgets_action || model.excess.is_some() {
            return;
        }
        // While days pass, a measure may end and return unobserved.
        if before.measure == notice.measure
            && notice.measure() != Measure::None
            && !matches!(self.op, Op::WaitDays(_) | Op::NextDay(_))
        {
            let what = format!("the start of the measure on {person:?} at {lender:?}");
            self.compare(
                Check::NoticeStart,
                what,
                &time(notice.since),
                &time(before.since),
            );
        }
    }

    /// The notice gives the deadlines of open disputes, and invites no dispute that would not open.
    fn check_advice(&self, lender: Lender, person: Person, notice: &v1::BorrowerPart) {
        let open = notice
            .disputes
            .iter()
            .filter(|it| it.closed_at.is_none() && it.shared_id_type() != v1::IdType::Phone);
        let got = open.map(|it| time(it.deadline)).collect();
        let what = format!("whether the deadlines are {got:?}");
        self.compare(
            Check::NoticeAdvice,
            what,
            &true,
            &self.model.has_deadlines(lender, person, &got),
        );
        if notice
            .reasons
            .iter()
            .any(|it| it.reason() == v1::Reason::Overdue && it.disputable)
        {
            let would_open = self
                .model
                .flags(person)
                .any(|(loan, _)| self.model.dispute_covering(loan).is_none());
            self.compare(
                Check::NoticeAdvice,
                "a dispute is invited",
                &true,
                &would_open,
            );
        }
    }

    /// What the notice predicts must happen in the model.
    fn check_outlook(&self, lender: Lender, person: Person, notice: &v1::BorrowerPart) {
        let who = format!("{person:?} at {lender:?}");
        if notice.until.is_some() {
            let mut future = self.model.clone();
            let expected = [-1, 0].map(|offset| {
                future.advance_to(time(notice.until) + offset);
                *future.applied(lender, person).end()
            });
            let got = [notice.measure(), notice.next_measure()];
            self.compare(
                Check::NoticeOutlook,
                format!("the next change for {who}"),
                &got,
                &expected,
            );
        }
        let mut repaid = self.model.clone();
        repaid
            .accounts
            .values_mut()
            .for_each(|it| (it.flag, it.running) = (None, None));
        let may_be_victim = self.model.is_protected(person)
            || notice.disputes.iter().any(|it| {
                (it.ground() == v1::DisputeGround::NotMine || it.activities > 0)
                    && it.outcome() != v1::Outcome::Rejected
            });
        let helps = !may_be_victim && *repaid.applied(lender, person).end() < notice.measure();
        self.compare(
            Check::NoticeOutlook,
            format!("repaying helps {who}"),
            &notice.repayment_helps,
            &helps,
        );
    }
}
