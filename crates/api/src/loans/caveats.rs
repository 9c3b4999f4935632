//! The code and the arguments of each caveat of a loan report. The catalogue has the sentences.

use interlock_engine::ledger::rows::{LostActivity, LostDispute};
use interlock_engine::replica::LoanCaveat;
use interlock_wire::Diagnose as _;
use interlock_wire::counter::time;
use interlock_wire::v1::{Diagnostic, DiagnosticCode as Code};

use crate::diagnostics::NotCounted;

/// The diagnostic of a caveat. `groups` is the number of groups that must accept a held record.
pub(crate) fn diagnostic(caveat: LoanCaveat, groups: u32) -> Diagnostic {
    match caveat {
        LoanCaveat::Held(0) => Code::OverQuotaHeld.with("groups", groups),
        LoanCaveat::Held(sequence) => NotCounted::Held { groups, sequence }.diagnostic(),
        LoanCaveat::OverQuota(_) => Code::OverQuotaRefused.into(),
        LoanCaveat::OverDailyLimit => Code::OverDailyLimit.with("of", "LOAN"),
        LoanCaveat::NoAppliedMeasure => Code::NoAppliedMeasure.into(),
        LoanCaveat::NoWeight => Code::NoWeight.with("of", "LOAN"),
        LoanCaveat::TooOld => Code::FlagExpired.with("of", "LOAN"),
        LoanCaveat::NoCureRule => Code::NoCureRule.into(),
        LoanCaveat::DisputeMoot(deadline) => Code::DisputeMoot.with("deadline", deadline),
        LoanCaveat::UpheldLater(at) => Code::DisputeUpheld.with("at", at),
        LoanCaveat::Erased => Code::LoanErased.into(),
        LoanCaveat::Conflict => Code::LoanConflict.with("conflict", "SAME_TIME"),
        LoanCaveat::AlreadyCorrected => Code::LoanConflict.with("conflict", "CORRECTED_SINCE"),
        LoanCaveat::Blocked(block) => blocked(block),
        LoanCaveat::Uncounted(lost) => uncounted(lost),
        LoanCaveat::NotCounted => Code::LoanNotCounted.with("cause", "ENDED"),
        LoanCaveat::SoldWithoutBuyer => Code::LoanFlagContinues.with("buyer", "UNNAMED"),
        LoanCaveat::SoldToOutsider => Code::LoanFlagContinues.with("buyer", "NOT_A_MEMBER"),
        LoanCaveat::OtherBorrower => Code::LoanPastMismatch.with("mismatch", "BORROWER"),
        LoanCaveat::Voided(at) => Code::LoanPastMismatch
            .with("mismatch", "VOIDED")
            .with("at", at),
        LoanCaveat::EpochUnknown(epoch) => Code::LoanBorrowerUnverifiable.with("epoch", epoch),
        LoanCaveat::LaterReport(at) => Code::LoanSuperseded.with("at", at),
        LoanCaveat::NothingToReinstate => Code::LoanNotReinstated.with("needs", "DISPUTE"),
        LoanCaveat::ReinstatementNeedsPerson => Code::LoanNotReinstated.with("needs", "PERSON"),
        LoanCaveat::ReinstatementNeedsNotice => Code::LoanNotReinstated.with("needs", "NOTICE"),
        LoanCaveat::ReinstatementTooEarly(at) => Code::LoanNotReinstated
            .with("needs", "LATER_DATE")
            .with("at", at),
        LoanCaveat::FlaggedAtNextReport => Code::LoanFlaggedAtNextReport.into(),
        LoanCaveat::Reopened(at) => Code::LoanReopened.with("at", at),
        LoanCaveat::ChangedSince => Code::LoanChangedSince.into(),
        LoanCaveat::NotShared => Code::LoanNotShared.into(),
        LoanCaveat::StaysShared => Code::LoanStaysShared.into(),
        LoanCaveat::Disowned => Code::LoanDisowned.into(),
        LoanCaveat::FlagsStay => Code::LoanFlagsStay.into(),
        LoanCaveat::FlagEnded => Code::LoanFlagEnded.into(),
        LoanCaveat::RepaidLater(at) => Code::LoanRepaidLater.with("at", at),
        LoanCaveat::FlaggedLater(at) => Code::LoanFlaggedLater.with("at", at),
        LoanCaveat::FraudFlagsKept => Code::FraudFlagsKept.into(),
        LoanCaveat::Simulated => Code::LoanSimulated.into(),
        LoanCaveat::BelowMinimum => Code::LoanBelowMinimum.into(),
        LoanCaveat::SoldToMember => Code::LoanSoldToMember.into(),
        LoanCaveat::SoldAfterDispute => Code::LoanSoldAfterDispute.into(),
        LoanCaveat::HistoryOverQuota(_) => Code::LoanHistoryWaits.with("limit", "QUOTA"),
        LoanCaveat::HistoryOverDailyLimit => Code::LoanHistoryWaits.with("limit", "DAILY"),
        LoanCaveat::LaterFlagStands(at) => Code::LoanLaterFlagStands.with("at", at),
        LoanCaveat::LaterReportsVoided(at) => Code::LoanLaterReportsVoided.with("at", at),
        LoanCaveat::NotPast(at) => Code::LoanNotPast.with("at", at),
        LoanCaveat::DocumentKept(at) => Code::LoanDocumentKept.with("at", at),
        LoanCaveat::DocumentRemoved => Code::LoanDocumentRemoved.into(),
        LoanCaveat::DocumentWaits => Code::LoanDocumentWaits.into(),
        LoanCaveat::LaterFlagEnded(at) => Code::LoanLaterFlagEnded.with("at", at),
        LoanCaveat::FlaggedAfterSale(at) => Code::LoanFlaggedAfterSale.with("at", at),
        LoanCaveat::HistoryIncomplete(at) => Code::LoanHistoryIncomplete.with("at", at),
        LoanCaveat::SeveralIdNumbers => Code::LoanSeveralIdNumbers.into(),
        LoanCaveat::FlagWaits(_) => Code::LoanFlagWaits.into(),
        LoanCaveat::BorrowerChanged => Code::LoanBorrowerChanged.into(),
        LoanCaveat::BorrowerAssumed => Code::LoanBorrowerAssumed.into(),
        LoanCaveat::UnconfirmedBorrower => Code::LoanNeedsConfirmation.with("change", "BORROWER"),
        LoanCaveat::UnconfirmedBuyBack(at) => Code::LoanNeedsConfirmation
            .with("change", "BUY_BACK")
            .with("at", at),
        LoanCaveat::CorrectionMatched(at) => Code::LoanCorrectionMatched.with("at", at),
        LoanCaveat::NothingCorrected(Some(at)) => Code::LoanNothingCorrected.with("at", at),
        LoanCaveat::NothingCorrected(None) => Code::LoanNothingCorrected.into(),
        LoanCaveat::NotARepayment => Code::LoanNotRepayment.into(),
        LoanCaveat::UnmatchedRepayment => Code::LoanRepaymentUnmatched.into(),
        LoanCaveat::BeforeRestore => Code::LoanBeforeRestore.into(),
        LoanCaveat::RepaymentLeft(at) => Code::LoanRepaymentLeft.with("at", at),
        LoanCaveat::ReturnedFlagsLeft(at) => Code::LoanReturnedFlagsLeft.with("at", at),
        LoanCaveat::RepeatLeft(import) => Code::LoanRepeatLeft.with("import", import),
        LoanCaveat::RecallIncomplete => Code::LoanRecallIncomplete.into(),
        LoanCaveat::FlagLeft(at) => Code::LoanFlagLeft.with("at", at),
    }
}

fn blocked(block: LostDispute) -> Diagnostic {
    let code = if block.is_lapse {
        Code::LoanDisputeLapsed
    } else {
        Code::LoanDisputeUpheld
    };
    let blocks = if block.is_denial { "ALL" } else { "PRESENT" };
    code.with("at", time(block.closed_at))
        .with("blocks", blocks)
}

fn uncounted(lost: LostActivity) -> Diagnostic {
    let cause = if lost.is_permanent {
        "FINAL_DISPUTE"
    } else {
        "DISPUTE"
    };
    Code::LoanNotCounted
        .with("at", time(lost.closed_at))
        .with("cause", cause)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use interlock_i18n::Language;
    use jiff::tz::TimeZone;

    use super::*;

    #[test]
    fn caveats_that_share_a_code_have_sentences_of_their_own() {
        use LoanCaveat as It;
        let at = time(1);
        let block = |is_lapse, is_denial| {
            It::Blocked(LostDispute {
                is_lapse,
                is_denial,
                ..LostDispute::default()
            })
        };
        let lost = |is_permanent| {
            It::Uncounted(LostActivity {
                is_permanent,
                ..LostActivity::default()
            })
        };
        let caveats = [
            It::Held(0),
            It::Held(7),
            It::Conflict,
            It::AlreadyCorrected,
            block(false, false),
            block(false, true),
            block(true, false),
            block(true, true),
            It::NotCounted,
            lost(false),
            lost(true),
            It::SoldWithoutBuyer,
            It::SoldToOutsider,
            It::OtherBorrower,
            It::Voided(at),
            It::NothingToReinstate,
            It::ReinstatementNeedsPerson,
            It::ReinstatementNeedsNotice,
            It::ReinstatementTooEarly(at),
            It::HistoryOverQuota(None),
            It::HistoryOverDailyLimit,
            It::UnconfirmedBorrower,
            It::UnconfirmedBuyBack(at),
            It::NothingCorrected(None),
            It::NothingCorrected(Some(at)),
        ];

        for language in [Language::English, Language::Chinese] {
            let mut sentences = BTreeSet::new();
            for caveat in caveats {
                let Diagnostic { code, args } = diagnostic(caveat, 2);
                let message = interlock_i18n::diagnostic(code, &args, &TimeZone::UTC);
                let sentence = message.expect("it has all arguments").sentence(language);
                assert!(sentences.insert(sentence), "{caveat:?}");
            }
        }
    }
}
