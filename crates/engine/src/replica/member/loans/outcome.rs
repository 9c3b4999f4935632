//! Decides the result and the caveat of each accepted report.

use interlock_record::{CureKind, IdType, Statement, WithdrawCause};
use interlock_rules::timeline::moot_dispute;
use interlock_types::loans::LoanStatus;

use super::derive::Derived;
use super::merge::{Merged, MergedLoan, time};
use super::waiting::is_waiting_history;
use crate::ledger::Result;
use crate::replica::evidence::known::History;
use crate::replica::step::interface::{LoanCaveat, LoanOutcome, LoanReport, LoanResult};

/// The result of an accepted report, and its most important caveat. A repeat gets the same warning
/// result as the first attempt, whose answer may have been lost.
pub(super) fn report_outcome(
    report: &LoanReport,
    merged: Merged,
    loan: &MergedLoan,
    derived: &Derived,
) -> (LoanResult, Option<LoanCaveat>) {
    let caveat = main_caveat(report, merged, loan, derived);

    // A reinstatement succeeds even if the dispute has ended the flag of the state that it repeats.
    let has_ended = matches!(
        caveat,
        Some(LoanCaveat::UpheldLater(_) | LoanCaveat::FlagEnded)
    );
    if has_ended && report.reinstated_at.is_some() {
        return (merged.result, Some(LoanCaveat::FlaggedAtNextReport));
    }

    let is_repeat =
        !merged.is_past && merged.result == LoanResult::Unchanged && derived.current.was_flagged;
    let result = match caveat {
        // A waiting history flag changes the result only in a back-fill, which an importer paces by it.
        Some(it) if is_waiting_history(it) && !loan.is_backfill => merged.result,
        Some(LoanCaveat::BeforeRestore) if merged.result == LoanResult::Superseded => merged.result,
        Some(it) => result_with_caveat(merged.result, it, is_repeat),
        None => merged.result,
    };

    // A possible misunderstanding matters more than any remark on a report that has succeeded.
    let is_remark =
        result == merged.result && merged.caveat.is_none() && caveat != Some(LoanCaveat::Simulated);
    let doubt = interpretation(merged, derived)
        .filter(|it| !matches!(it, LoanCaveat::CorrectionMatched(_)));
    if is_remark && doubt.is_some() {
        return (result, doubt);
    }

    let caveat = caveat.or_else(|| remarks(report, merged, loan, derived).next());
    (result, caveat)
}

/// Why a report's state has less effect than its status suggests. This may change its result.
fn main_caveat(
    report: &LoanReport,
    merged: Merged,
    loan: &MergedLoan,
    derived: &Derived,
) -> Option<LoanCaveat> {
    use LoanCaveat::{BeforeRestore, Held, LaterFlagStands, LaterReport};
    let past = derived.past.caveats.get(&report.state.as_of).copied();

    if merged.result == LoanResult::Superseded {
        let unflagged =
            past.filter(|it| is_waiting_history(*it) || matches!(it, Held(_) | BeforeRestore));
        merged
            .dropped()
            .or(unflagged)
            .or_else(|| later_flag_ended(report, loan, derived))
            .or(derived.advice)
            .or(derived.erased)
            .or(Some(LaterReport(time(loan.newest_as_of()))))
    } else if merged.is_past {
        // The merge cannot know whether the later report really has a flag.
        let applies =
            |it: &LoanCaveat| derived.summary.is_flagged || !matches!(it, LaterFlagStands(_));
        past.or(merged.caveat.filter(applies))
    } else {
        derived.current.caveat.or(merged.caveat)
    }
}

/// The warnings that never change a report's result, the most important first.
fn remarks(
    report: &LoanReport,
    merged: Merged,
    loan: &MergedLoan,
    derived: &Derived,
) -> impl Iterator<Item = LoanCaveat> {
    let keeps_fraud_flags = derived.keeps_fraud_flags;
    let removes_document = report.correction && !loan.changes.removed.is_empty();
    let document_waits = derived.current.has_waiting_document && !merged.is_past;
    let id_numbers = report
        .borrower
        .iter()
        .filter(|it| it.id_type == Some(IdType::IdNumber));
    let waiting_history = if merged.is_past {
        None
    } else {
        derived
            .past
            .caveats
            .values()
            .copied()
            .find(|it| is_waiting_history(*it))
    };

    let remarks = [
        keeps_fraud_flags.then_some(LoanCaveat::FraudFlagsKept),
        removes_document.then_some(LoanCaveat::DocumentRemoved),
        document_waits.then_some(LoanCaveat::DocumentWaits),
        derived.advice,
        derived.erased,
        (id_numbers.count() > 1).then_some(LoanCaveat::SeveralIdNumbers),
        interpretation(merged, derived),
        waiting_history,
    ];
    remarks.into_iter().flatten()
}

/// The warnings that an outcome has whatever its caveat is.
pub(super) fn warnings(
    outcome: &LoanOutcome,
    report: &LoanReport,
    merged: Merged,
    loan: &MergedLoan,
    derived: &Derived,
) -> Vec<LoanCaveat> {
    use LoanCaveat::{BorrowerChanged, FlagLeft, RepaymentLeft};
    let mut warnings: Vec<_> = remarks(report, merged, loan, derived).collect();
    if outcome.result == LoanResult::Refused || merged.dropped().is_some() {
        // Withdrawals are signed even if a limit refuses the report.
        warnings.retain(|it| matches!(it, BorrowerChanged | FlagLeft(_) | RepaymentLeft(_)));
        return warnings;
    }

    // A possible misunderstanding has taken the place of the main caveat.
    if outcome.caveat.is_some() && outcome.caveat == merged.interpretation {
        let displaced = main_caveat(report, merged, loan, derived);
        warnings.extend(displaced.filter(|it| !warnings.contains(it)));
    }
    warnings.extend(loan_warnings(report, merged, loan, derived));
    warnings
}

/// The warnings about a loan's standing, and about a settled loan that runs again.
fn loan_warnings(
    report: &LoanReport,
    merged: Merged,
    loan: &MergedLoan,
    derived: &Derived,
) -> Vec<LoanCaveat> {
    let row = &loan.row;
    let state = &report.state;
    let standing = &derived.standing;
    let mut warnings = Vec::new();
    if state.status() == LoanStatus::Sold && standing.block.is_some() {
        warnings.push(LoanCaveat::SoldAfterDispute);
    }
    if state.status().has_ended() || !row.is_running() {
        return warnings;
    }

    // Once a blocked loan has caught up, its next arrears count. Those of a denied loan do not.
    if let Some(block) = standing.block
        && (block.is_denial || standing.blocks_latest(row))
        && !derived.summary.is_flagged
    {
        warnings.push(LoanCaveat::Blocked(block));
    }
    warnings.extend(standing.uncounted.map(LoanCaveat::Uncounted));
    if let Some(Err(why)) = merged.reinstatement
        && standing.reversible_since().is_some()
    {
        warnings.push(why);
    }

    // A payment can bounce, but an outdated extract is the likelier cause.
    let before = row.states().rfind(|it| it.as_of < state.as_of);
    if let Some(settled) = before.filter(|it| it.status() == LoanStatus::Settled)
        && report.reinstated_at.is_none()
        && !loan.is_backfill
    {
        warnings.push(LoanCaveat::Reopened(time(settled.as_of)));
    }
    warnings
}

/// How the report was understood. A correction that matches no stored report needs no warning if it
/// retracts a statement from another call.
fn interpretation(merged: Merged, derived: &Derived) -> Option<LoanCaveat> {
    merged.interpretation.filter(|it| {
        !(matches!(it, LoanCaveat::NothingCorrected(_)) && derived.statements.iter().any(is_error))
    })
}

/// The warning for a superseded report of arrears, if all later reports are unpaid too but the
/// loan's flag has ended.
fn later_flag_ended(
    report: &LoanReport,
    loan: &MergedLoan,
    derived: &Derived,
) -> Option<LoanCaveat> {
    let later = loan
        .row
        .states()
        .filter(|it| it.as_of >= report.state.as_of);
    let is_unpaid = later
        .chain([&report.state])
        .all(|it| it.status().is_in_arrears() && !it.is_trivial);
    (is_unpaid
        && !derived.summary.is_flagged
        && derived.current.caveat == Some(LoanCaveat::FlagEnded))
    .then(|| LoanCaveat::LaterFlagEnded(time(loan.newest_as_of())))
}

/// The warning that the loan's open disputes cover nothing that counts once its mistakes are
/// withdrawn.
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
            || derived.past.flags.iter().any(|it| it.1.subject == on.tag)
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

/// The result of a report that has this caveat. `is_repeat` says that it repeats the flagged
/// current state.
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
        | It::FlagWaits(_)
        | It::DisputeMoot(_)
        | It::FlaggedAfterSale(_)
        | It::UnmatchedRepayment
        | It::HistoryIncomplete(_)
        | It::DocumentKept(_) => result,
        // The report had its effect when it was first sent. Only time or a later call has changed
        // that.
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
        || history.grants(number).next().is_some()
}

/// For a repayment that matches no flag: the open cases that may be the same loan.
pub(super) fn similar_cases(
    MergedLoan { number, row, .. }: &MergedLoan,
    history: &History<'_>,
) -> Result<Vec<String>> {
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
