//! A report that finds its lender's quota used up waits for room, or for the other members.

use interlock_wire::v1::{self, LoanResult, Severity};

use super::Driver;
use super::books::time;
use crate::calls::{flag, tag};
use crate::lifecycle::cast::{LENDERS, Lender, Loan};
use crate::lifecycle::cluster::{QUOTA, QUOTA_WINDOW};
use crate::lifecycle::history::{Excess, Op};
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    /// Flags strangers, so that the quota has no room until a second after the operation.
    pub(super) async fn fill_quota(&mut self, lender: Lender) -> tonic::Result<()> {
        self.cluster.step(self.model.now + 1 - QUOTA_WINDOW, &[]).await?;
        let flags = (0..QUOTA).map(|it| flag(tag(254 - it), Severity::Low)).collect();
        let request = v1::RaiseFlagsRequest { flags, ..Default::default() };
        self.write(lender, request).await.map(drop)
    }

    /// Makes the first attempt. Returns whether the report is now stored, and otherwise waits for room.
    pub(super) async fn report_over_quota(
        &mut self,
        loan: Loan,
        mut request: v1::ReportLoansRequest,
        excess: Excess,
    ) -> tonic::Result<bool> {
        if excess == Excess::Refused {
            request.set_over_quota(v1::OverQuota::Refuse);
        }
        let before = self.counting_flags(loan).await?;
        let mut response = self.write(loan.0, request).await?;
        let (outcome, after) = (response.outcomes.remove(0), self.counting_flags(loan).await?);
        let added: Vec<_> = after.iter().filter(|it| !before.contains(it)).collect();
        self.compare(Check::Quota, "the flags over the quota that count", &added, &Vec::new());
        if let Op::Correct(..) | Op::CorrectBorrower(_) = self.op
            && let Some(wrong) = self.before.account(loan).flag
            && self.model.account(loan).flag.is_some_and(|it| it != wrong)
            && self.before.account(loan).stored().is_some_and(|it| it.as_of == wrong.observed_at)
        {
            let stays = after.iter().any(|it| it.1 == wrong.observed_at);
            self.compare(Check::Quota, "whether a mistake waits for the quota", &stays, &false);
        }
        if outcome.result() == LoanResult::Held {
            self.cluster.settle(self.model.now).await?;
            for other in LENDERS.into_iter().filter(|it| *it != loan.0) {
                let (member, feed) = response.feed.split_once('/').expect("a feed has a number");
                let request = v1::ReleaseRequest {
                    member: member.to_owned(),
                    feed: feed.parse().expect("a number"),
                    sequence: response.sequence,
                    ..Default::default()
                };
                self.write(other, request).await?;
            }
        }
        if outcome.room_at.is_some() {
            self.compare(Check::Quota, "room_at", &time(outcome.room_at), &(self.model.now + 1));
        }
        self.cluster.settle(self.model.now).await?;
        self.cluster.step_past(self.model.now + 1).await?;
        Ok(outcome.result() != LoanResult::Refused)
    }

    /// The id and the observation time of each.
    async fn counting_flags(&self, loan: Loan) -> tonic::Result<Vec<(Vec<u8>, i64)>> {
        let flags = self.flags_of(loan).await?.into_iter().filter(|it| it.points > 0);
        Ok(flags.map(|it| (it.statement, time(it.observed_at))).collect())
    }
}
