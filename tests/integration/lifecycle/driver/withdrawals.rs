//! Takes statements back: a second withdrawal, and erasures.

use interlock_wire::v1::{self, WithdrawCause};

use super::views::counts_as_arrears;
use super::{Driver, answer_of};
use crate::lifecycle::cast::Loan;
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::history::Status;
use crate::lifecycle::model::{Answer, Api, Report};
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    /// The answer to the second withdrawal.
    pub(super) async fn withdraw_twice(&self, loan: Loan) -> tonic::Result<Answer> {
        let flags = self.flags_of(loan).await?;
        let Some(flag) = flags.into_iter().find(counts_as_arrears) else {
            return Ok(Answer::Unmatched);
        };
        let request = |cause: WithdrawCause| v1::WithdrawRequest {
            statement: flag.statement.clone(),
            cause: cause.into(),
            ..Default::default()
        };
        self.write(loan.0, request(WithdrawCause::Repaid)).await?;
        Ok(answer_of(
            &self.write(loan.0, request(WithdrawCause::Error)).await?,
        ))
    }

    /// The oldest flag goes first and the cures last, so that no flag counts again.
    pub(super) async fn erase(&mut self, loan: Loan) -> tonic::Result<()> {
        let ground = v1::EraseGround::Law.into();
        let erasing = |statement| v1::EraseRequest {
            statement,
            ground,
            ..Default::default()
        };
        let mut erased = Vec::new();
        // Erasing a flag erases its copies too.
        while let Some(oldest) = self.flags_of(loan).await?.pop() {
            if erased.contains(&oldest.statement) {
                return Err(tonic::Status::unknown("an erased flag is still listed"));
            }
            erased.push(oldest.statement.clone());
            self.write(loan.0, erasing(oldest.statement)).await?;
        }
        for cure in self.cures.remove(&loan).unwrap_or_default() {
            self.write(loan.0, erasing(cure)).await?;
        }
        self.check_stale_batch(loan).await
    }

    /// A repaid case is not flagged again by a batch from before the repayment.
    async fn check_stale_batch(&mut self, loan: Loan) -> tonic::Result<()> {
        let Some(flag) = self.before.account(loan).past.last().copied() else {
            return Ok(());
        };
        let delivered = self.model.account(loan).delivered;
        if let Some(paid) = delivered
            .last()
            .filter(|it| it.api == Api::Statements && it.status.is_paid())
        {
            // Another time gives it another idempotency key.
            let stale = Report {
                as_of: flag.observed_at + 1,
                status: Status::Overdue(90),
                ..*paid
            };
            let answer = self
                .derive_statements(loan, stale, timestamp(stale.as_of))
                .await?;
            self.compare(
                Check::Answer,
                "a stale flag after the erasure",
                &answer,
                &Answer::Stale,
            );
        }
        Ok(())
    }
}
