//! The loan reports that a restore loses. Once they are resent, everything must be as it was before.

use super::{Answer, Model, Report};
use crate::lifecycle::cast::{Lender, Loan};
use crate::lifecycle::history::{Change, DraftStep, Op, Status};

#[derive(Debug, Clone)]
pub(crate) struct Backup {
    pub(crate) lender: Lender,
    pub(crate) taken_at: i64,
    /// The reports since then, in the order in which they were sent.
    pub(crate) lost: Vec<(Loan, Report)>,
}

impl Model {
    /// Notes what the backup lacks after an operation. Discards it if resending reports cannot make up for that.
    pub(super) fn update_backup(&mut self, op: Op, answer: Answer) {
        if let Op::Backup(lender) = op {
            self.backup = Some(Backup {
                lender,
                taken_at: self.now,
                lost: Vec::new(),
            });
            return;
        }
        let Some(mut backup) = self.backup.take() else {
            return;
        };
        let is_recoverable = match op {
            _ if answer == Answer::Refused || op.loan().is_some_and(|it| it.0 != backup.lender) => {
                false
            }
            Op::Report(_, status) | Op::Correct(_, Change::To(status)) => status != Status::InError,
            // A resent correction may raise a flag.
            Op::Erase(_) => backup.lost.iter().all(|(_, it)| !it.correction),
            // Both the voter and the proposer keep a vote.
            Op::Draft(proposer, DraftStep::VoteBy(voter)) => voter != proposer,
            Op::NextDay(_) | Op::Disrupt(_) => true,
            _ => false,
        };
        backup.lost.extend(op.loan().zip(self.sent));
        self.backup = is_recoverable.then_some(backup);
    }
}
