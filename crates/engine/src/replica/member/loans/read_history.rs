//! Reads what has already been signed about a loan: by earlier reports, by other calls, or before
//! the loan's row was lost.

use interlock_record::{Reason, StatementId, SubjectTag, Time, WithdrawCause};
use interlock_types::loans::{LoanState, LoanStatus};

use super::borrowers::Borrowers;
use super::lost::LoanDisputes;
use super::merge::MergedLoan;
use super::standing::standing;
use crate::ledger::LedgerError;
use crate::ledger::rows::LoanRow;
use crate::local::IdentifierTags;
use crate::replica::evidence::known::{History, KnownFlag};
use crate::replica::step::interface::LoanReport;

/// What the evidence says about a loan, beyond its reports.
#[derive(Debug, Default)]
pub(super) struct EvidenceFindings {
    /// All tags of the former borrower and of the removed documents.
    pub retracted: Vec<SubjectTag>,
    /// Whether its case is flagged on a tag that the stored row lacks.
    pub has_new_tag: bool,
    /// When it was repaid according to erased statements.
    pub erased_repayment: Option<Time>,
    /// The disputes that it has lost. A reinstatement removes the one that keeps it from counting.
    pub disputes: LoanDisputes,
    /// If it is blocked and has been sold to this member: the flags that it has under a new number.
    pub renumbered_flags: Vec<StatementId>,
}

/// Reads the loan's evidence, and adds to the loan its `findings` and every further tag on which its case is flagged.
/// `report` is its main report, and `batch` has those of all loans.
pub(super) fn read_history_and_add_tags<'a>(
    loan: &mut MergedLoan,
    (report, batch): (&LoanReport, &[LoanReport]),
    borrowers: &Borrowers<'a>,
) -> Result<History<'a>, LedgerError> {
    let number = loan.number.as_str();
    let related = |identifiers: &[IdentifierTags]| {
        let mut history = borrowers.history(borrowers.read(identifiers)?.profile.subjects())?;
        history.add_siblings(number, |id| !loan.stored.has_derived(id))?;
        Ok::<_, LedgerError>(history)
    };

    let mut history = related(&loan.borrower)?;
    let former = related(&loan.changes.former)?;
    let mut retracted: Vec<_> = former.tags.iter().map(|on| on.tag).collect();
    let removed: Vec<_> = loan
        .changes
        .removed
        .iter()
        .flat_map(|it| it.all.iter().copied())
        .collect();
    retracted.extend(&removed);

    let mut has_new_tag = false;
    let is_adopted = |it: &KnownFlag<'_>| it.has_case(Some(number)) && it.is_live();
    for it in history.own_flags(|it| is_adopted(it) && !removed.contains(&it.on.tag)) {
        let tag = it.on.tag;
        // For example, the tag's pepper was missing when the report first came.
        has_new_tag |= !loan.stored.has_tag(&tag.0);
        if loan.tags().all(|known| known != tag) {
            loan.borrower
                .push(IdentifierTags::of_tag(tag, Some(it.flag.id_type)));
        }
    }
    loan.borrower.sort_by_key(IdentifierTags::rank);

    // A repayment that was itself reported is in the row, with its true date.
    let is_reported = loan.stored.states().any(LoanState::is_caught_up);
    let erased_repayment = if is_reported {
        None
    } else {
        history.erased_repayment(number)?
    };

    // A report that was refused or dropped may name somebody else, whose entry says nothing.
    let mut reported = report.borrower.iter().flat_map(|it| &it.all);
    let is_same_borrower = reported.any(|tag| loan.tags().any(|it| it == *tag));
    let entry = if is_same_borrower {
        report.entry.lost()
    } else {
        None
    };
    let disputes = history.loan_disputes((number, &loan.row), &loan.borrower, entry, batch)?;
    let mut renumbered_flags = Vec::new();
    if loan.row.latest.status() == LoanStatus::Sold
        && let Some(block) = standing(&loan.row, &disputes, history.reader.policy()).block
    {
        renumbered_flags = history.flags_under_new_numbers((number, &loan.row), block)?;
    }
    history.extend(retracted.iter().copied())?;

    if loan.row.latest != loan.stored.latest {
        date_repayment(number, &mut loan.row, &history);
    }
    loan.findings = EvidenceFindings {
        retracted,
        has_new_tag,
        erased_repayment,
        disputes,
        renumbered_flags,
    };
    Ok(history)
}

/// Treats the cures and withdrawals that other calls signed for a repayment as derived from the
/// report of that repayment. It then dates from the report's `as_of`, and no longer from when they
/// were sent.
fn date_repayment(number: &str, row: &mut LoanRow, history: &History<'_>) {
    let flags = history.own_flags(|it| it.has_case(Some(number)));
    let follows_flag = flags
        .last()
        .is_some_and(|it| it.flag.observed_at.micros() <= row.latest.as_of);
    let status = row.latest.status();
    let mut mark_derived = |id| {
        if !row.has_derived(id) {
            row.derived.push(LoanRow::id_prefix(id));
        }
    };

    if status == LoanStatus::Settled {
        for (end, cause) in history
            .grants(number)
            .flat_map(|(id, _)| history.withdrawals(id))
        {
            if cause == WithdrawCause::Repaid {
                mark_derived(end.id);
            }
        }
    }
    if let Some(cure) = history.repayment(Reason::Overdue, Some(number))
        && status.is_paid()
        && follows_flag
    {
        mark_derived(cure.id);
    }
}
