//! A loan's standing: whether the disputes that it has lost keep it from being flagged or counted.
//!
//! | Standing | Cause | It ends with |
//! | --- | --- | --- |
//! | Blocked | A dispute on the ground `REPAID`, `WRONG_DETAILS` or `OTHER` | New arrears, or reinstatement |
//! | Denied | A dispute on the ground `NOT_MINE`, or without one | Reinstatement |
//! | Uncounted | A dispute of its activity, or an upheld `NOT_MINE` | Reinstatement |
//!
//! A later flag ends a block too, but only a person with a new notice can raise one. `lost` lists the
//! disputes, and `reinstatement` applies a report's `new_facts`.

use interlock_record::Span;
use interlock_rules::policy::Policy;
use interlock_types::loans::LoanStatus;

use super::lost::LoanDisputes;
use super::merge::time;
use crate::ledger::Result;
use crate::ledger::rows::{LoanRow, LostActivity, LostDispute};
use crate::replica::evidence::known::EvidenceReader;

/// What disputes have done to a loan. The default is a loan that flags and counts as usual.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LoanStanding {
    /// The last dispute that keeps its arrears from being flagged. It is a denial if any of them is.
    pub block: Option<LostDispute>,
    /// The dispute that keeps it from counting as running.
    pub uncounted: Option<LostActivity>,
    /// Whether its latest report has arrears, which the block keeps from counting.
    pub is_suppressed: bool,
    /// No arrears up to this time may be flagged, even as history.
    pub(super) cleared_until: Option<i64>,
    /// The disputes that its row must remember.
    pub(super) unresolved: Vec<LostDispute>,
}

impl LoanStanding {
    /// The standing of a loan of which nothing is known but the dispute of its entry.
    pub fn uncounted(lost: LostActivity) -> Self {
        Self {
            uncounted: Some(lost),
            ..Self::default()
        }
    }

    /// Whether it is blocked, and the latest report in its row has arrears.
    pub(super) fn blocks_latest(&self, row: &LoanRow) -> bool {
        self.block.is_some() && !row.latest.is_caught_up()
    }

    /// Whether the lender must act on the loan with this row.
    pub fn needs_attention(&self, row: &LoanRow) -> bool {
        // After a permanent end, the lender can only stop reporting the loan, or confirm its reports.
        let is_uncounted = self.uncounted.is_some_and(|it| {
            let is_confirmed = row.reinstated_at > Some(it.closed_at);
            !it.is_permanent || (row.latest.as_of > it.closed_at && !is_confirmed)
        });
        row.is_running() && (self.is_suppressed || is_uncounted)
    }
}

impl EvidenceReader<'_> {
    /// The standing of a stored loan. `entry` is the dispute that its entry at the counter has lost.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn loan_standing(
        self,
        (number, row): (&str, &LoanRow),
        entry: Option<LostActivity>,
    ) -> Result<LoanStanding> {
        let history = self.borrower_history(row)?;
        let disputes = history.loan_disputes((number, row), &row.borrower(), entry, &[])?;
        Ok(standing(row, &disputes, self.policy()))
    }
}

/// The standing of the loan with this row.
pub(super) fn standing(row: &LoanRow, disputes: &LoanDisputes, policy: &Policy) -> LoanStanding {
    let unblocked = LoanStanding {
        uncounted: disputes.uncounted,
        ..LoanStanding::default()
    };
    let Some(&last) = disputes.lost.iter().max_by_key(|it| it.closed_at) else {
        return unblocked;
    };

    // A flag or a reinstatement ends the blocks before it.
    let flagged = disputes.flags.iter().map(|(_, observed_at)| *observed_at);
    let resumptions = flagged.chain(row.reinstated_at).chain(row.unblocked_at);
    let (earlier, later): (Vec<_>, Vec<_>) = resumptions.partition(|at| *at <= last.closed_at);
    let mut unresolved = disputes.lost.clone();
    unresolved.retain(|it| earlier.iter().all(|at| *at <= it.closed_at));

    // The last dispute, with the strictest terms of all unresolved ones.
    let block = LostDispute {
        disputed_at: unresolved.iter().filter_map(|it| it.disputed_at).max(),
        is_denial: unresolved.iter().any(|it| it.is_denial),
        ..last
    };

    // An impostor can pay instalments too, so a repayment says nothing against a denial.
    let new_arrears = if block.is_denial {
        None
    } else {
        new_arrears_at(row, block, policy)
    };
    if let Some(resumed_at) = later.into_iter().chain(new_arrears).min() {
        return LoanStanding {
            cleared_until: Some(resumed_at - 1),
            ..unblocked
        };
    }

    let is_suppressed = row.is_running()
        && row.dated_payment().is_some_and(|it| {
            (it.flagged.is_empty() || !disputes.has_live_flag)
                && it.state.severity(policy).is_some()
        });
    LoanStanding {
        block: Some(block),
        is_suppressed,
        cleared_until: Some(block.closed_at),
        unresolved,
        ..unblocked
    }
}

/// The first report after a dispute whose arrears are not the disputed ones: the loan has caught up
/// since the disputed flag, and they began after it. Without a flag, they must begin after the answer.
fn new_arrears_at(row: &LoanRow, dispute: LostDispute, policy: &Policy) -> Option<i64> {
    let disputed_until = time(dispute.disputed_at.unwrap_or(dispute.closed_at));
    let mut has_caught_up = false;
    let mut began_at = None;

    for dated in row.states_from(dispute.disputed_at.unwrap_or(i64::MIN)) {
        let state = &dated.state;
        if state.status() == LoanStatus::Current || state.is_trivial {
            has_caught_up = true;
            began_at = None;
            continue;
        }

        // A write-off need not state its days overdue, and then continues any earlier arrears.
        if began_at.is_none() || state.days_overdue > 0 {
            let days = u16::try_from(state.days_overdue).unwrap_or(u16::MAX);
            began_at = Some(time(state.as_of).minus(Span::from_days(days)));
        }
        let is_new = has_caught_up && began_at > Some(disputed_until);
        if is_new && dated.observed_at() > dispute.closed_at && state.severity(policy).is_some() {
            return Some(dated.observed_at());
        }
    }
    None
}
