//! Converts the outcome of a loan report, with a sentence and a code for each caveat.

use interlock_engine::ledger::rows::{LostActivity, LostDispute};
use interlock_engine::replica::{LoanCaveat, LoanOutcome, LoanResult, NoEffect, WriteWarning};
use interlock_record::Statement;
use interlock_wire::counter::time;
use interlock_wire::v1::{self, DerivedKind, DiagnosticCode as Code};
use interlock_wire::{sentence_and_code, timestamp};

use super::super::common::diagnostics::{Gap, InvalidItem, NotAchieved, NotCounted};
use super::super::common::responses::measure_number;

/// Converts the engine's outcome of a valid report. `gap` says why some of the borrower's tags are
/// unknown, and `groups` is the number of groups that must accept a held record.
pub(super) fn of(outcome: LoanOutcome, gap: Option<&Gap>, groups: u32) -> v1::LoanOutcome {
    let result = match outcome.result {
        LoanResult::Stored => v1::LoanResult::Applied,
        LoanResult::Unchanged => v1::LoanResult::Unchanged,
        LoanResult::Superseded => v1::LoanResult::Superseded,
        LoanResult::Held => v1::LoanResult::Held,
        LoanResult::NotInEffect => v1::LoanResult::NotInEffect,
        LoanResult::Refused => v1::LoanResult::Refused,
    };

    // The response has one code: that of the caveat, or else of the similar cases, the gap or the
    // first warning. The remaining warnings only add to the text.
    let mut further: Vec<_> = outcome
        .further_warnings()
        .map(|it| describe(it, groups))
        .collect();
    let (mut why, why_diagnostic) = match outcome.caveat {
        Some(caveat) => describe(caveat, groups),
        None if !outcome.similar_cases.is_empty() => sentence_and_code(Some(&NotAchieved(
            WriteWarning::NothingMatched(outcome.similar_cases),
        ))),
        None if gap.is_none() && !further.is_empty() => further.remove(0),
        None => sentence_and_code(gap),
    };

    let has = |kind| {
        outcome
            .statements
            .iter()
            .map(derived)
            .any(|it| it.kind() == kind)
    };
    let is_waiting = matches!(outcome.result, LoanResult::Held | LoanResult::Refused)
        || matches!(outcome.caveat, Some(LoanCaveat::FlagWaits(_)));
    if is_waiting && (has(DerivedKind::Withdrawal) || has(DerivedKind::Cure)) {
        why += "; its withdrawals and cures take effect at once";
    } else if outcome.caveat == Some(LoanCaveat::TooOld) && has(DerivedKind::Flag) {
        why += "; the arrears count as history";
    }
    for (warning, _) in further {
        why = format!("{why}; also, {warning}");
    }

    let statements = outcome
        .statements
        .iter()
        .enumerate()
        .map(|(index, statement)| {
            let id = outcome.ids.get(index).map(|id| id.0.to_vec());
            v1::DerivedStatement {
                statement: id.unwrap_or_default(),
                ..derived(statement)
            }
        });
    v1::LoanOutcome {
        result: result.into(),
        why,
        why_diagnostic,
        statements: statements.collect(),
        before: measure_number(outcome.before),
        after: measure_number(outcome.after),
        borrower_corrected: outcome.borrower_corrected,
        former_before: measure_number(outcome.former.0),
        former_after: measure_number(outcome.former.1),
        imports: outcome.imports,
        standing_flag: outcome
            .standing_flag
            .map(|id| id.0.to_vec())
            .unwrap_or_default(),
        ends_refusal: outcome.ends_refusal,
        already_signed: outcome.is_already_signed,
        room_at: match outcome.caveat {
            Some(LoanCaveat::OverQuota(at) | LoanCaveat::HistoryOverQuota(at)) => at.map(timestamp),
            Some(LoanCaveat::FlagWaits(at)) => Some(timestamp(at)),
            _ => None,
        },
    }
}

/// The outcome of a report that has failed validation.
pub(super) fn invalid(item: &InvalidItem) -> v1::LoanOutcome {
    let (why, why_diagnostic) = sentence_and_code(Some(item));
    let result = v1::LoanResult::Refused.into();
    v1::LoanOutcome {
        result,
        why,
        why_diagnostic,
        ..Default::default()
    }
}

/// Summarises a statement that the engine has derived from a report. The id is left empty.
fn derived(statement: &Statement) -> v1::DerivedStatement {
    let mut derived = v1::DerivedStatement::default();
    match statement {
        Statement::Flag(flag) => {
            derived.set_kind(DerivedKind::Flag);
            derived.set_severity(flag.severity.into());
            derived.history = flag.expires_at.is_some();
        }
        Statement::Withdraw(withdraw) => {
            derived.set_kind(DerivedKind::Withdrawal);
            derived.set_cause(withdraw.cause.into());
        }
        Statement::Cure(_) => derived.set_kind(DerivedKind::Cure),
        Statement::Activity(_) => derived.set_kind(DerivedKind::Activity),
        _ => {}
    }
    derived
}

/// The sentence and the code for a caveat. `groups` is as in [`of`].
#[expect(clippy::too_many_lines, reason = "one sentence for each caveat")]
pub(in crate::services) fn describe(
    caveat: LoanCaveat,
    groups: u32,
) -> (String, Option<v1::Diagnostic>) {
    let shared = |why: NotCounted| sentence_and_code(Some(&why));
    let (code, sentence) = match caveat {
        LoanCaveat::Held(0) => (
            Code::OverQuotaHeld.with("groups", groups),
            "over the quota: the breaker would hold the flag".into(),
        ),
        LoanCaveat::Held(sequence) => return shared(NotCounted::Held { groups, sequence }),
        LoanCaveat::OverQuota(_) => return shared(NotCounted::OverQuota),
        LoanCaveat::NoAppliedMeasure => return shared(NotCounted::NoAppliedMeasure),
        LoanCaveat::Erased => return shared(NotCounted::NoEffect(NoEffect::Erased)),
        LoanCaveat::NoCureRule => return sentence_and_code(Some(&NotAchieved(WriteWarning::NoCureRule))),
        LoanCaveat::DisputeMoot(until) => return sentence_and_code(Some(&NotAchieved(WriteWarning::MootDispute(until)))),
        LoanCaveat::NoWeight => (Code::NoWeight.into(), "the policy gives these arrears no weight".into()),
        LoanCaveat::OverDailyLimit => (
            Code::OverDailyLimit.into(),
            "it would exceed a daily limit on statements: report it again tomorrow (UTC)".into(),
        ),
        LoanCaveat::Conflict => (
            Code::LoanConflict.into(),
            "a different report with the same as_of is stored: use a later as_of, or mark this one as a correction".into(),
        ),
        LoanCaveat::EpochUnknown(epoch) => (
            Code::LoanBorrowerUnverifiable.with("epoch", epoch),
            format!("cannot tell whether this is the loan's borrower without an identifier and the pepper of epoch {epoch}: provide them; a correction would treat this as a different borrower"),
        ),
        LoanCaveat::LaterReport(at) => {
            (Code::LoanSuperseded.with("at", at), format!("a later report is stored, as of {at}"))
        }
        LoanCaveat::Blocked(block) => blocked(block),
        LoanCaveat::Uncounted(lost) => uncounted(lost),
        LoanCaveat::NothingToReinstate => (
            Code::LoanNotReinstated.with("needs", "DISPUTE"),
            "not reinstated: no dispute blocks this loan or keeps it from counting".into(),
        ),
        LoanCaveat::ReinstatementNeedsPerson => (
            Code::LoanNotReinstated.with("needs", "PERSON"),
            "not reinstated: that needs a person's token, and a backend, an import or the node's socket cannot do it".into(),
        ),
        LoanCaveat::ReinstatementNeedsNotice => (
            Code::LoanNotReinstated.with("needs", "NOTICE"),
            "not reinstated: that needs the reference of a notice (--notice-ref) which this loan did not have before the dispute ended: send the borrower a new one".into(),
        ),
        LoanCaveat::ReinstatementTooEarly(at) => (
            Code::LoanNotReinstated.with("needs", "LATER_DATE"),
            format!("not reinstated: that needs an as_of after the end of the dispute, at {at}"),
        ),
        LoanCaveat::FlaggedAtNextReport => (
            Code::LoanFlaggedAtNextReport.into(),
            "reinstated, but its latest report dates from before the end of the dispute: the next report of arrears raises the flag".into(),
        ),
        LoanCaveat::Reopened(at) => (
            Code::LoanReopened.with("at", at),
            format!("the loan runs again, although it was settled as of {at}: if this report comes from an outdated list, correct it to SETTLED"),
        ),
        LoanCaveat::UpheldLater(at) => (
            Code::DisputeUpheld.into(),
            format!("not flagged: a dispute that covers this loan was upheld at {at}; report a later as_of"),
        ),
        LoanCaveat::AlreadyCorrected => (
            Code::LoanConflict.into(),
            "this correction was stored before and has been corrected since: use a later as_of".into(),
        ),
        LoanCaveat::ChangedSince => (
            Code::LoanChangedSince.into(),
            "the loan's flag or activity has changed since this report: report a later as_of".into(),
        ),
        LoanCaveat::NotShared => (
            Code::LoanNotShared.into(),
            "this report does not share the new loan with the counter, or mark it as private: for other lenders to count it, send record_activity (--record-activity) and its grant date, and otherwise keep_private (--keep-private); a report that was stored needs a later as_of".into(),
        ),
        LoanCaveat::StaysShared => (
            Code::LoanStaysShared.into(),
            "the loan is already shared, and keep_private does not end that: if the borrower has withdrawn consent, erase its activity (interlock flag erase ID --ground CONSENT_WITHDRAWN)".into(),
        ),
        LoanCaveat::Disowned => (
            Code::LoanDisowned.into(),
            "the loan is not this borrower's, so its flags and its history of arrears are withdrawn too".into(),
        ),
        LoanCaveat::FlagsStay => (
            Code::LoanFlagsStay.into(),
            "the loan no longer counts as running, and its arrears are blocked until new ones begin or it is reinstated; its flags and history stay: if they are wrong, report the repayment or correct the loan".into(),
        ),
        LoanCaveat::NotCounted => (
            Code::LoanNotCounted.into(),
            "not counted as running: it was granted too long ago, or was disputed or closed".into(),
        ),
        LoanCaveat::FlagEnded => (
            Code::LoanFlagEnded.into(),
            "not flagged again: the flag was withdrawn, recalled or has lapsed; if the arrears are true, report them with a later as_of".into(),
        ),
        LoanCaveat::RepaidLater(at) => (
            Code::LoanRepaidLater.with("at", at),
            format!("not flagged: the loan was reported as repaid at {at}; report a later as_of if it is overdue again"),
        ),
        LoanCaveat::FlaggedLater(at) => (
            Code::LoanFlaggedLater.with("at", at),
            format!("the loan keeps a flag that was observed later, at {at}: report a later as_of"),
        ),
        LoanCaveat::FraudFlagsKept => (
            Code::FraudFlagsKept.into(),
            "the loan's fraud flags on a phone, card or device still count: withdraw them yourself if they are wrong too".into(),
        ),
        LoanCaveat::TooOld => (Code::FlagExpired.into(), "not flagged: as_of is too long ago".into()),
        LoanCaveat::Simulated => {
            (Code::LoanSimulated.into(), "the flag is simulated: it is neither signed nor sent".into())
        }
        LoanCaveat::BelowMinimum => (
            Code::LoanBelowMinimum.into(),
            "not flagged: the overdue amount is below this node's min_overdue_amount".into(),
        ),
        LoanCaveat::SoldToMember => (
            Code::LoanSoldToMember.into(),
            "the buyer is a member, so this loan's OVERDUE flags stay only as history: the debt is unflagged until the buyer reports it".into(),
        ),
        LoanCaveat::SoldWithoutBuyer => (
            Code::LoanFlagContinues.into(),
            "the flag stays in force; if the buyer is a member, name it in a correction, or the debt will count twice".into(),
        ),
        LoanCaveat::SoldToOutsider => (
            Code::LoanFlagContinues.into(),
            "the flag stays in force, because the buyer is not the id of an active member".into(),
        ),
        LoanCaveat::HistoryOverQuota(_) => (
            Code::LoanHistoryWaits.with("limit", "QUOTA"),
            "a history flag must wait, because history uses only half of the quota: the node signs it when there is room".into(),
        ),
        LoanCaveat::HistoryOverDailyLimit => (
            Code::LoanHistoryWaits.with("limit", "DAILY"),
            "a history flag must wait for a daily limit on statements: the node signs it tomorrow (UTC)".into(),
        ),
        LoanCaveat::LaterFlagStands(at) => (
            Code::LoanLaterFlagStands.with("at", at),
            format!("withdrawn up to this as_of, but the report as of {at} still flags the borrower: to withdraw the whole loan, report the error with a later as_of"),
        ),
        LoanCaveat::LaterReportsVoided(at) => (
            Code::LoanLaterReportsVoided.with("at", at),
            format!("the reports up to {at} named the former borrower and are withdrawn too: send them again for the right one"),
        ),
        LoanCaveat::OtherBorrower => (
            Code::LoanPastMismatch.into(),
            "not part of the history, because the loan's other reports name another borrower: add a document that they have, or correct the latest report".into(),
        ),
        LoanCaveat::Voided(at) => (
            Code::LoanPastMismatch.into(),
            format!("not part of the history, because the loan was reported in error, or for another borrower, as of {at}: if this report is true, report the loan's present state first, and then mark this report as a correction"),
        ),
        LoanCaveat::NotPast(at) => (
            Code::LoanNotPast.with("at", at),
            format!("a back-fill does not change the loan's current state, as of {at}: send this as an ordinary report"),
        ),
        LoanCaveat::DocumentKept(at) => (
            Code::LoanDocumentKept.with("at", at),
            format!("a document that this correction omits stays flagged, because the report as of {at} names it: if it is wrong, correct that report"),
        ),
        LoanCaveat::DocumentRemoved => (
            Code::LoanDocumentRemoved.into(),
            "this correction omits a document, so the loan's flags under it are withdrawn as errors".into(),
        ),
        LoanCaveat::DocumentWaits => (
            Code::LoanDocumentWaits.into(),
            "a new document is not flagged while the loan is disputed, or soon after a dispute was rejected".into(),
        ),
        LoanCaveat::LaterFlagEnded(at) => (
            Code::LoanLaterFlagEnded.with("at", at),
            format!("not flagged again: the flag of the later report, as of {at}, was withdrawn, recalled or has lapsed; correct that report, or report the arrears with a later as_of"),
        ),
        LoanCaveat::FlaggedAfterSale(at) => (
            Code::LoanFlaggedAfterSale.with("at", at),
            format!("the debt may count twice, because the loan was sold to a member as of {at}: unless you have bought it back, correct the later reports to SOLD with that buyer"),
        ),
        LoanCaveat::HistoryIncomplete(at) => (
            Code::LoanHistoryIncomplete.with("at", at),
            format!("the loan's arrears up to {at} do not count under all of its documents: if they are this borrower's, back-fill those reports"),
        ),
        LoanCaveat::SeveralIdNumbers => (
            Code::LoanSeveralIdNumbers.into(),
            "several ID numbers are flagged as one person's; report each joint borrower under a loan number of their own".into(),
        ),
        LoanCaveat::FlagWaits(_) => (
            Code::LoanFlagWaits.into(),
            "the renewed or milder flag waits for the quota: the node signs it when there is room".into(),
        ),
        LoanCaveat::BorrowerChanged => (
            Code::LoanBorrowerChanged.into(),
            "the loan was reported for another borrower before, and those reports are withdrawn as mistakes: if this report is the mistake, correct it and back-fill them as corrections".into(),
        ),
        LoanCaveat::BorrowerAssumed => (
            Code::LoanBorrowerAssumed.into(),
            "the loan keeps its borrower, although this report has none of their known identifiers: to change the borrower, send a document".into(),
        ),
        LoanCaveat::UnconfirmedBorrower => (
            Code::LoanNeedsConfirmation.with("change", "BORROWER"),
            "the loan's earlier reports name another borrower: if this is the same person with a new document, send both documents once. Only if those reports were wrong, mark this one as a correction, which withdraws them".into(),
        ),
        LoanCaveat::UnconfirmedBuyBack(at) => (
            Code::LoanNeedsConfirmation.with("change", "BUY_BACK"),
            format!("the loan was sold to a member as of {at}: if you have bought it back, mark this report as new facts or as a correction"),
        ),
        LoanCaveat::CorrectionMatched(at) => (
            Code::LoanCorrectionMatched.with("at", at),
            format!("this corrects the only report of that date, as of {at}"),
        ),
        LoanCaveat::NothingCorrected(Some(at)) => (
            Code::LoanNothingCorrected.with("at", at),
            format!("this correction matches no stored report, and is stored as a new one: to correct the nearest, send it as of {at}"),
        ),
        LoanCaveat::NothingCorrected(None) => (
            Code::LoanNothingCorrected.into(),
            "this correction matches no stored report, and is stored as the loan's first: check the loan number".into(),
        ),
        LoanCaveat::NotARepayment => (
            Code::LoanNotRepayment.into(),
            "a trustee reports only repayments, as SETTLED or CURRENT: if a flag is a mistake, withdraw it with the cause ERROR".into(),
        ),
        LoanCaveat::UnmatchedRepayment => (
            Code::LoanRepaymentUnmatched.into(),
            "no flag is withdrawn, because this borrower has none with this loan number: check the number and the borrower".into(),
        ),
        LoanCaveat::BeforeRestore => (
            Code::LoanBeforeRestore.into(),
            "not flagged: the report dates from before this node lost data, and its flag may have been corrected or erased since; if the arrears are true, send it as a correction or with today's as_of".into(),
        ),
        LoanCaveat::RepaymentLeft(at) => (
            Code::LoanRepaymentLeft.with("at", at),
            format!("a loan stays cleared by a repayment or sale that was signed at {at}, for another call or for a report that this node has lost: if that is wrong too, report the arrears with a later as_of"),
        ),
        LoanCaveat::ReturnedFlagsLeft(at) => (
            Code::LoanReturnedFlagsLeft.with("at", at),
            format!("flags and repayments as of {at} that peers returned after a loss of data may stay: if rows of this list were not imported again since, import the whole list and undo that import too"),
        ),
        LoanCaveat::RepeatLeft(import) => (
            Code::LoanRepeatLeft.with("import", import),
            format!("the loans that import {import} has added since the restore stay, because the node cannot tell which of them this import had sent: undo import {import} to remove them"),
        ),
        LoanCaveat::RecallIncomplete => (
            Code::LoanRecallIncomplete.into(),
            "this node has lost data since, so the recall may miss loan flags that waited for the quota and were signed after its period: recall by rule_version alone, or report those loans again as corrections".into(),
        ),
        LoanCaveat::FlagLeft(at) => (
            Code::LoanFlagLeft.with("at", at),
            format!("a loan stays flagged as of {at}, by another call or by a report that this node has lost: if that flag is wrong too, report the loan as REPORTED_IN_ERROR"),
        ),
    };
    (sentence, Some(code))
}

/// The code and the sentence for a loan whose arrears are not flagged.
fn blocked(block: LostDispute) -> (v1::Diagnostic, String) {
    let at = time(block.closed_at);
    let (code, ended) = if block.is_lapse {
        (Code::LoanDisputeLapsed, "went unanswered and lapsed")
    } else {
        (Code::LoanDisputeUpheld, "was upheld")
    };
    let until = if block.is_denial {
        "no arrears of this loan count until it is reinstated"
    } else {
        "only arrears that begin after a CURRENT report count, until the loan is reinstated"
    };
    (
        code.with("at", at),
        format!(
            "not flagged: a dispute {ended} at {at}; {until}: if the reports are true, have staff reinstate it (interlock loan reinstate)"
        ),
    )
}

/// The code and the sentence for a loan that a dispute keeps from counting.
fn uncounted(lost: LostActivity) -> (v1::Diagnostic, String) {
    let at = time(lost.closed_at);
    let remedy = if lost.is_permanent {
        "that is final; if the loan is not this borrower's, report it as REPORTED_IN_ERROR"
    } else {
        "if the loan is true, a person must reinstate it (interlock loan reinstate)"
    };
    (
        Code::LoanNotCounted.with("at", at),
        format!("not counted as running: a dispute ended its count at {at}; {remedy}"),
    )
}
