//! Withdraws a flag that has been withdrawn before.

use interlock_wire::v1::{self, WithdrawCause};

use super::views::counts_as_arrears;
use super::{Driver, answer_of};
use crate::lifecycle::cast::Loan;
use crate::lifecycle::model::Answer;

impl Driver<'_> {
    /// The answer to the second withdrawal.
    pub(super) async fn withdraw_twice(&self, loan: Loan) -> tonic::Result<Answer> {
        let mut platform = self.platform(loan.0);
        let request = v1::GetFlagsRequest { case_ref: loan.number(), ..Default::default() };
        let flags = platform.get_flags(request).await?.into_inner().flags;
        let Some(flag) = flags.into_iter().find(counts_as_arrears) else {
            return Ok(Answer::Unmatched);
        };
        let request = |cause: WithdrawCause| v1::WithdrawRequest {
            statement: flag.statement.clone(),
            cause: cause.into(),
            ..Default::default()
        };
        platform.withdraw(request(WithdrawCause::Repaid)).await?;
        Ok(answer_of(platform.withdraw(request(WithdrawCause::Error)).await?.get_ref()))
    }
}
