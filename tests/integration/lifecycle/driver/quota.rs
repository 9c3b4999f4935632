//! A report that finds its lender's quota used up waits for room, or for the other members.

use interlock_test_support::wait::{DEADLINE, POLL, retry};
use interlock_wire::v1::{self, LoanResult, Severity};

use super::Driver;
use super::books::time;
use crate::lifecycle::cast::{LENDERS, Lender, Loan};
use crate::lifecycle::cluster::{QUOTA, QUOTA_WINDOW};
use crate::lifecycle::history::{Excess, Op};
use crate::lifecycle::violation::Check;
use crate::support::calls::{flag, tag};

impl Driver<'_> {
    /// Flags strangers, so that the quota has no room until a second after the operation.
    pub(super) async fn fill_quota(&mut self, lender: Lender) -> tonic::Result<()> {
        self.cluster
            .step(self.model.now + 1 - QUOTA_WINDOW, &[])
            .await?;
        let flags = (0..QUOTA)
            .map(|it| flag(tag(254 - it), Severity::Low))
            .collect();
        let request = v1::RaiseFlagsRequest {
            flags,
            ..Default::default()
        };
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
        let (outcome, after) = (
            response.outcomes.remove(0),
            self.counting_flags(loan).await?,
        );
        let added: Vec<_> = after.iter().filter(|it| !before.contains(it)).collect();
        self.compare(
            Check::Quota,
            "the flags over the quota that count",
            &added,
            &Vec::new(),
        );
        if let Op::Correct(..) | Op::CorrectByDate(..) | Op::CorrectBorrower(_) = self.op
            && let Some(wrong) = self.before.account(loan).flag
            && self.model.account(loan).flag.is_some_and(|it| it != wrong)
            && self
                .before
                .account(loan)
                .stored()
                .is_some_and(|it| it.as_of == wrong.observed_at)
        {
            let stays = after.iter().any(|it| it.1 == wrong.observed_at);
            self.compare(
                Check::Quota,
                "whether a mistake waits for the quota",
                &stays,
                &false,
            );
        }
        let allowed = self.model.account(loan).flag.map(|it| it.severity);
        let overstates = after.iter().any(|it| Some(it.2) > allowed);
        self.compare(
            Check::Quota,
            "whether an easing waits for the quota",
            &overstates,
            &false,
        );
        if let Some(expected) = self.result_over_quota(loan, excess) {
            self.compare(Check::Quota, "the result", &outcome.result(), &expected);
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
            self.compare(
                Check::Quota,
                "room_at",
                &time(outcome.room_at),
                &(self.model.now + 1),
            );
        }
        self.cluster.settle(self.model.now).await?;
        self.cluster.step_past(self.model.now + 1).await?;
        Ok(outcome.result() != LoanResult::Refused)
    }

    /// The breaker stops only new and more severe flags. `None` if the model cannot tell.
    fn result_over_quota(&self, loan: Loan, excess: Excess) -> Option<LoanResult> {
        let (before, after) = (self.before.account(loan), self.model.account(loan));
        let new = after.flag.filter(|it| it.observed_at == self.model.now)?;
        match before
            .flag
            .filter(|it| it.borrower == new.borrower && it.severity >= new.severity)
        {
            None if excess == Excess::Held => Some(LoanResult::Held),
            None => Some(LoanResult::Refused),
            Some(old) => {
                // Otherwise the flag may be the first under a document, or since a repayment.
                let mut since = before
                    .delivered
                    .iter()
                    .filter(|it| it.as_of > old.observed_at);
                let continues = before.report_of(old).is_some()
                    && !after.was_disputed
                    && self.before.dispute_covering(loan).is_none()
                    && since.all(|it| !it.status.is_paid());
                continues.then_some(LoanResult::Applied)
            }
        }
    }

    /// Once there is room, the node signs the report's flags by itself.
    pub(super) async fn await_waiting_flags(&self, loan: Loan) {
        let (before, account) = (self.before.account(loan), self.model.account(loan));
        let signed = retry(DEADLINE, POLL, async || {
            let flags = self
                .flags_of(loan)
                .await
                .map_err(|error| error.to_string())?;
            let new = account.past.iter().filter(|it| !before.past.contains(it));
            let missing = new.chain(&account.flag).find(|flag| {
                !flags.iter().any(|it| {
                    (it.severity(), time(it.observed_at)) == (flag.severity, flag.observed_at)
                        && (it.points > 0 || account.flag != Some(**flag))
                })
            });
            missing.map_or(Ok(()), |it| Err(format!("{it:?} is not signed")))
        });
        let signed = signed.await;
        self.compare(Check::Quota, "the flags that have waited", &signed, &Ok(()));
    }

    /// The id, the observation time and the severity of each.
    async fn counting_flags(&self, loan: Loan) -> tonic::Result<Vec<(Vec<u8>, i64, Severity)>> {
        let flags = self
            .flags_of(loan)
            .await?
            .into_iter()
            .filter(|it| it.points > 0);
        Ok(flags
            .map(|it| (it.statement.clone(), time(it.observed_at), it.severity()))
            .collect())
    }
}
