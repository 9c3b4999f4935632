//! Carries a lost dispute over to a loan's new number.
//!
//! A lender renumbers a loan by selling it to itself, and nothing names the new number. So each loan of
//! the borrower that is first reported around that sale takes over the dispute, unless its grant date
//! shows that it is another loan. If it is another all the same, a person reinstates it.

use interlock_record::{Span, StatementId};
use interlock_types::loans::{LoanState, LoanStatus};

use super::lost::{LoanDisputes, is_arrears};
use super::standing::standing;
use crate::ledger::Result;
use crate::ledger::rows::{LoanRow, LostActivity, LostDispute};
use crate::local::IdentifierTags;
use crate::replica::evidence::known::History;
use crate::replica::publish::own_case_number;
use crate::replica::step::interface::LoanReport;

/// The longest time between the sale and the first report under the new number. It covers a monthly list.
const RENUMBERED_WITHIN: Span = Span::from_days(45);
/// Two systems may date one grant this far apart, in µs.
const ONE_DAY: u64 = Span::from_days(1).micros().unsigned_abs();

impl History<'_> {
    /// Reads a loan's disputes, including those under a former number. `entry` is the one that its entry at
    /// the counter has lost. `batch` has the reports that are being applied, whose rows are not stored yet.
    pub(super) fn loan_disputes(
        &self,
        (number, row): (&str, &LoanRow),
        borrower: &[IdentifierTags],
        entry: Option<LostActivity>,
        batch: &[LoanReport],
    ) -> Result<LoanDisputes> {
        let mut disputes = self.disputes_of_number((number, row), borrower, entry)?;
        if !self.has_disputes() {
            return Ok(disputes);
        }

        for other in self.disputed_numbers()?.into_iter().flatten() {
            let former = self.reader.loan_row(&other)?;
            let unstored = batch.iter().filter(|it| it.loan == other);
            let Some(former) = former.filter(|it| {
                other != number && self.may_continue(it, unstored.map(|it| &it.state), row)
            }) else {
                continue;
            };

            let lost = self.disputes_of_number((&other, &former), borrower, None)?;
            let inherited = standing(&former, &lost, self.reader.policy());
            let Some(block) = inherited.block else {
                continue;
            };
            if disputes
                .lost
                .iter()
                .all(|it| it.closed_at != block.closed_at)
            {
                disputes.lost.push(block);
            }
            // The flags that came before the sale was reported must not pass for a resumption.
            let reinstated_at = row.reinstated_at.max(row.unblocked_at);
            disputes.flags.retain(|(_, at)| *at <= block.closed_at);
            if reinstated_at <= Some(block.closed_at) {
                // Nothing shows for certain that it is the same loan, so a person can reverse this.
                let uncounted = inherited.uncounted.map(|it| LostActivity {
                    is_permanent: false,
                    ..it
                });
                disputes.uncounted = disputes.uncounted.or(uncounted);
            }
        }
        Ok(disputes)
    }

    /// The live flags of the loans that were reported before the sale that renumbers the blocked loan `former`.
    pub(super) fn flags_under_new_numbers(
        &self,
        (number, former): (&str, &LoanRow),
        block: LostDispute,
    ) -> Result<Vec<StatementId>> {
        let mut flags = Vec::new();
        for flag in self.own_flags(|it| is_arrears(it) && it.is_live() && !it.is_of_loan(number)) {
            let Some(other) = own_case_number(self.reader.ledger, flag.placed.id)? else {
                continue;
            };
            if let Some(row) = self.reader.loan_row(&other)?
                && self.may_continue(former, [].into_iter(), &row)
                && row.reinstated_at.max(row.unblocked_at) <= Some(block.closed_at)
            {
                flags.push(flag.placed.id);
            }
        }
        Ok(flags)
    }

    /// Whether `row` may be the loan `former` under a new number. `unstored` are further states of `former`.
    fn may_continue<'a>(
        &self,
        former: &'a LoanRow,
        unstored: impl Iterator<Item = &'a LoanState>,
        row: &LoanRow,
    ) -> bool {
        let is_renumbering = |it: &&LoanState| {
            let is_own = |buyer: &String| buyer.eq_ignore_ascii_case(self.reader.member.as_str());
            it.status() == LoanStatus::Sold && it.buyer.as_ref().is_some_and(is_own)
        };
        let mut states = former.states().chain(unstored);
        let (Some(sale), Some(first)) = (states.find(is_renumbering), row.states().next()) else {
            return false;
        };

        let grant_dates = former.granted_at().zip(row.granted_at());
        let is_other = grant_dates.is_some_and(|(one, other)| one.abs_diff(other) > ONE_DAY);
        let was_reported_together = former
            .states()
            .any(|it| it.status() != LoanStatus::Sold && it.as_of >= first.as_of);
        (first.as_of - sale.as_of).abs() <= RENUMBERED_WITHIN.micros()
            && !is_other
            && !was_reported_together
    }
}
