//! Decides the result and the caveat of each accepted report.

use interlock_record::{CureKind, IdType, Statement, WithdrawCause};

use crate::ledger::LedgerError;
use crate::ledger::rows::LoanRow;
use crate::replica::evidence::known::History;
use crate::replica::member::loans::activity::grants;
use crate::replica::member::loans::derive::Derived;
use crate::replica::member::loans::merge::{Merged, MergedLoan, time};
use crate::replica::member::loans::waiting::is_waiting_history;
use crate::replica::step::interface::{LoanCaveat, LoanReport, LoanResult};
use crate::timeline::moot_dispute;

/// A repeat gets the same warning result as the first attempt, whose answer may have been lost.
pub(super) fn report_outcome(
    report: &LoanReport,
    merged: Merged,
    loan: &MergedLoan,
    derived: &Derived,
) -> (LoanResult, Option<LoanCaveat>) {
    use LoanCaveat::{BeforeRestore, Held, LaterFlagStands, LaterReport};
    let past = derived.past_caveats.get(&report.state.as_of).copied();
    let waits = |it: &LoanCaveat| is_waiting_history(*it);
    let interpretation = interpretation(merged, derived);
    let caveat = match merged.result {
        LoanResult::Superseded => {
            let unflagged = past.filter(|it| waits(it) || matches!(it, Held(_) | BeforeRestore));
            merged
                .dropped()
                .or(unflagged)
                .or_else(|| later_flag_ended(report, loan, derived))
                .or(derived.advice)
                .or(derived.erased)
                .or(Some(LaterReport(time(loan.newest_as_of()))))
        }
        _ if merged.is_past => past.or(merged
            .caveat
            .filter(|it| derived.is_flagged || !matches!(it, LaterFlagStands(_)))),
        _ => derived.caveat.or(merged.caveat),
    };
    let is_repeat =
        !merged.is_past && merged.result == LoanResult::Unchanged && derived.was_flagged;
    let result = match caveat {
        // An importer paces a back-fill by this result.
        Some(it) if waits(&it) && !loan.is_backfill => merged.result,
        Some(BeforeRestore) if merged.result == LoanResult::Superseded => merged.result,
        Some(it) => result_with_caveat(merged.result, it, is_repeat),
        None => merged.result,
    };
    // A possible misunderstanding matters more than any remark on a report that has succeeded.
    let is_remark =
        result == merged.result && merged.caveat.is_none() && caveat != Some(LoanCaveat::Simulated);
    let doubt =
        interpretation.filter(|it| is_remark && !matches!(it, LoanCaveat::CorrectionMatched(_)));
    let caveat = doubt.or(caveat);
    let id_numbers = report
        .borrower
        .iter()
        .filter(|it| it.id_type == Some(IdType::IdNumber));
    let warning = (id_numbers.count() > 1).then_some(LoanCaveat::SeveralIdNumbers);
    let waiting = derived
        .past_caveats
        .values()
        .copied()
        .find(waits)
        .filter(|_| !merged.is_past);
    let kept = derived
        .keeps_fraud_flags
        .then_some(LoanCaveat::FraudFlagsKept);
    let removed =
        (report.correction && !loan.removed.is_empty()).then_some(LoanCaveat::DocumentRemoved);
    let unflagged =
        (derived.has_waiting_document && !merged.is_past).then_some(LoanCaveat::DocumentWaits);
    (
        result,
        caveat
            .or(kept)
            .or(removed)
            .or(unflagged)
            .or(derived.advice)
            .or(derived.erased)
            .or(warning)
            .or(interpretation)
            .or(waiting),
    )
}

/// The warnings that no other caveat may hide.
pub(super) fn warnings(result: LoanResult, merged: Merged, derived: &Derived) -> Vec<LoanCaveat> {
    use LoanCaveat as It;
    let is_warning = |it: &It| match it {
        // Withdrawals are signed even if a limit refuses the report.
        It::BorrowerChanged | It::FlagLeft(_) | It::RepaymentLeft(_) => true,
        It::Erased | It::BorrowerAssumed | It::NothingCorrected(_) | It::FlaggedAfterSale(_) => {
            result != LoanResult::Refused && merged.dropped().is_none()
        }
        _ => false,
    };
    [
        interpretation(merged, derived),
        derived.advice,
        derived.erased,
    ]
    .into_iter()
    .flatten()
    .filter(is_warning)
    .collect()
}

/// How the report was understood. A correction without a stored report may still overrule a flag from another call.
fn interpretation(merged: Merged, derived: &Derived) -> Option<LoanCaveat> {
    merged.interpretation.filter(|it| {
        !(matches!(it, LoanCaveat::NothingCorrected(_)) && derived.statements.iter().any(is_error))
    })
}

/// The caveat of arrears that are unpaid by all later reports, of which the last has lost its flag.
fn later_flag_ended(
    report: &LoanReport,
    loan: &MergedLoan,
    derived: &Derived,
) -> Option<LoanCaveat> {
    let later = loan
        .row
        .history
        .iter()
        .map(|it| &it.state)
        .filter(|it| it.as_of >= report.state.as_of);
    let is_unpaid = later
        .chain([&report.state])
        .all(|it| it.status().is_in_arrears() && !it.is_trivial);
    (is_unpaid && !derived.is_flagged && derived.caveat == Some(LoanCaveat::FlagEnded))
        .then(|| LoanCaveat::LaterFlagEnded(time(loan.newest_as_of())))
}

/// The caveat of a loan whose open disputes cover nothing that counts once its errors are withdrawn.
pub(super) fn moot_dispute_caveat(
    number: &str,
    derived: &Derived,
    history: &History<'_>,
) -> Option<LoanCaveat> {
    let errors = || derived.statements.iter().filter(|it| is_error(it)).cloned();
    errors().next()?;
    let mut deadline = None;
    for on in history
        .tags
        .iter()
        .filter(|on| !on.known.evidence.disputes.is_empty())
    {
        let is_flag = |it: &Statement| matches!(it, Statement::Flag(it) if it.subject == on.tag);
        if derived.statements.iter().any(is_flag)
            || derived.history.iter().any(|it| it.1.subject == on.tag)
        {
            return None;
        }
        let after = on.with(errors());
        for (index, it) in after.flags().enumerate() {
            if it.is_own() && it.is_of_loan(number) && it.open_dispute().is_some() {
                let until = moot_dispute(
                    &history.reader.setting(),
                    &after.known.evidence,
                    index,
                    after.at,
                )?;
                deadline = deadline.max(Some(until));
            }
        }
    }
    deadline.map(LoanCaveat::DisputeMoot)
}

fn is_error(statement: &Statement) -> bool {
    matches!(statement, Statement::Withdraw(it) if it.cause == WithdrawCause::Error)
}

const fn result_with_caveat(result: LoanResult, caveat: LoanCaveat, is_repeat: bool) -> LoanResult {
    use LoanCaveat as It;
    match caveat {
        It::Held(_) => LoanResult::Held,
        // These are the lender's or the consortium's own choices, or only advice.
        It::Simulated
        | It::NoAppliedMeasure
        | It::NoWeight
        | It::NotCounted
        | It::Erased
        | It::BelowMinimum
        | It::SoldToMember
        | It::SoldWithoutBuyer
        | It::SoldToOutsider
        | It::LaterReport(_)
        | It::LaterReportsVoided(_)
        | It::Voided(_)
        | It::OtherBorrower
        | It::Conflict
        | It::AlreadyCorrected
        | It::FlagWaits(_)
        | It::DisputeMoot(_)
        | It::FlaggedAfterSale(_)
        | It::UnmatchedRepayment
        | It::HistoryIncomplete(_)
        | It::DocumentKept(_) => result,
        // The report had its effect, and time or a later call has moved on.
        It::TooOld
        | It::RepaidLater(_)
        | It::FlaggedLater(_)
        | It::ChangedSince
        | It::NoCureRule
            if is_repeat =>
        {
            result
        }
        _ => LoanResult::NotInEffect,
    }
}

/// Whether this member has ever flagged or shared the loan under the borrower's tags.
pub(super) fn has_statements(number: &str, history: &History<'_>) -> bool {
    !history.own_flags(|it| it.is_of_loan(number)).is_empty()
        || history
            .tags
            .iter()
            .any(|on| !grants(history, on, number).is_empty())
}

/// For a repayment that matches no flag: the open cases that may be the same loan.
pub(super) fn similar_cases(
    number: &str,
    row: &LoanRow,
    history: &History<'_>,
) -> Result<Vec<String>, LedgerError> {
    if row.payment().is_none_or(|it| it.status().is_in_arrears())
        || !history.own_flags(|it| it.has_case(Some(number))).is_empty()
    {
        return Ok(Vec::new());
    }
    let folded = |text: &str| {
        let text = text
            .to_lowercase()
            .replace(|it: char| !it.is_alphanumeric(), "");
        text.trim_start_matches('0').to_owned()
    };
    let mut cases = history.open_cases(CureKind::Repaid)?;
    cases.retain(|case| case.is_empty() || folded(case) == folded(number));
    Ok(cases)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_remarks_do_not_hide_an_erasure() {
        let derived = Derived {
            caveat: Some(LoanCaveat::NoAppliedMeasure),
            advice: Some(LoanCaveat::UnmatchedRepayment),
            erased: Some(LoanCaveat::Erased),
            ..Derived::default()
        };
        let found = warnings(
            LoanResult::Stored,
            Merged::past(LoanResult::Stored),
            &derived,
        );
        assert_eq!(found, [LoanCaveat::Erased]);
    }
}
