//! The texts for a node's remarks on rows.
//!
//! The diagnostic code decides. Phrases serve the sentences that share a code or have none of
//! their own.

use interlock_client::v1::DiagnosticCode as Code;
use interlock_i18n::{Message, msg};
use interlock_tables::CauseKind;

/// A node appends further warnings with this, and sends only the code of the first.
const FURTHER_WARNING: &str = "; also, ";
/// This many of the first [`REMARKS`] matter more than that a report is added to the history.
const ABOVE_HISTORY: usize = 6;

/// The remarks by priority.
#[rustfmt::skip]
#[expect(clippy::disallowed_types, reason = "the table is a constant, and holds no state")]
static REMARKS: std::sync::LazyLock<Vec<(Code, &str, Message)>> = std::sync::LazyLock::new(|| vec![
    (Code::LoanBelowMinimum, "below this node's min_overdue_amount", msg!(ui_cause_below_minimum)),
    (Code::LoanSoldToMember, "the buyer is a member, so", msg!(ui_cause_sold_to_member)),
    (Code::LoanFlagContinues, "the flag stays in force", msg!(ui_cause_flag_continues)),
    (Code::LoanHistoryWaits, "a history flag must wait", msg!(ui_cause_history_waits)),
    (Code::LoanNotPast, "a back-fill does not change", msg!(ui_cause_not_past)),
    (Code::LoanPastMismatch, "other reports name another borrower", msg!(ui_cause_past_mismatch)),
    (Code::LoanPastMismatch, "the loan was reported in error, or for", msg!(ui_cause_voided)),
    (Code::LoanDocumentKept, "that this correction omits stays flagged", msg!(ui_cause_document_kept)),
    (Code::LoanDocumentRemoved, "this correction omits a document, so", msg!(ui_cause_document_removed)),
    (Code::LoanDocumentWaits, "a new document is not flagged", msg!(ui_cause_document_waits)),
    (Code::LoanSeveralIdNumbers, "several ID numbers are", msg!(ui_cause_several_ids)),
    (Code::CustomerSeveralIdNumbers, "several ID numbers are", msg!(ui_cause_several_ids)),
    (Code::WrongDocumentFlagged, "your flags still count under", msg!(ui_cause_wrong_document_flagged)),
    (Code::ApprovalDropped, "for approval is dropped", msg!(ui_cause_approval_dropped)),
    (Code::ActionEasesDocument, "now eases FREEZE", msg!(ui_cause_action_eases)),
    (Code::ActionGivesWay, "gives way to FREEZE", msg!(ui_cause_action_yields)),
    (Code::LoanFlaggedAfterSale, "the debt may count twice", msg!(ui_cause_after_sale)),
    (Code::LoanHistoryIncomplete, "do not count under all of its documents", msg!(ui_cause_history_incomplete)),
    (Code::DisputeMoot, "nothing that the dispute covers counts", msg!(ui_cause_dispute_moot)),
    (Code::LoanFlagWaits, "the renewed or milder flag waits", msg!(ui_cause_flag_waits)),
    (Code::LoanBorrowerAssumed, "the loan keeps its borrower", msg!(ui_cause_borrower_assumed)),
    (Code::LoanNeedsConfirmation, "earlier reports name another borrower", msg!(ui_cause_unconfirmed_borrower)),
    (Code::LoanNeedsConfirmation, "if you have bought it back, mark", msg!(ui_cause_unconfirmed_buy_back)),
    (Code::LoanCorrectionMatched, "corrects the only report of that date", msg!(ui_cause_correction_matched)),
    (Code::LoanNothingCorrected, "and is stored as a new one", msg!(ui_cause_nothing_corrected)),
    (Code::LoanNothingCorrected, "and is stored as the loan's first", msg!(ui_cause_no_loan_to_correct)),
    (Code::LoanNotRepayment, "a trustee reports only repayments", msg!(ui_cause_not_a_repayment)),
    (Code::LoanErased, "the loan was erased at the counter", msg!(ui_cause_loan_erased)),
    (Code::LoanRepaymentUnmatched, "has none with this loan number", msg!(ui_cause_repayment_unmatched)),
    (Code::LoanBeforeRestore, "from before this node lost data", msg!(ui_cause_before_restore)),
    (Code::LoanRecallIncomplete, "so the recall may miss loan flags", msg!(ui_cause_recall_incomplete)),
    (Code::LoanRepaymentLeft, "a loan stays cleared by", msg!(ui_cause_repayment_left)),
    (Code::LoanReturnedFlagsLeft, "that peers returned after a loss of data", msg!(ui_cause_returned_flags_left)),
    (Code::LoanRepeatLeft, "which of them this import had sent", msg!(ui_cause_repeat_left)),
    (Code::LoanFlagLeft, "a loan stays flagged as of", msg!(ui_cause_flag_left)),
    (Code::LoanFieldIgnored, "that this report does not need", msg!(ui_cause_field_ignored)),
    (Code::IdentifierCheckDigit, "the check digit does not", msg!(ui_cause_check_digit)),
    (Code::Unspecified, "read as a landline in China", msg!(ui_cause_foreign_phone)),
    (Code::IdentifierCountry, "ambiguous without +", msg!(ui_cause_phone_form)),
    (Code::IdentifierImpossible, "follows the calling code", msg!(ui_cause_phone_form)),
    (Code::IdentifierLength, "code and number, got a length of", msg!(ui_cause_chinese_length)),
    (Code::IdentifierLength, "got a length of", msg!(ui_cause_length)),
    (Code::IdentifierCharacter, "is something else", msg!(ui_cause_character)),
    (Code::IdentifierDate, "the birth date in it", msg!(ui_cause_birth_date)),
    (Code::IdentifierImpossible, "no such number can exist", msg!(ui_cause_impossible)),
    (Code::IdentifierCountry, "which country issued it", msg!(ui_cause_country)),
    (Code::IdentifierPlaceholder, "this is a placeholder", msg!(ui_cause_placeholder)),
    (Code::ContainsIdentifier, "expected no identifier", msg!(ui_cause_has_identifier)),
    (Code::Unspecified, "expected a time like", msg!(ui_cause_bad_date)),
    (Code::Unspecified, "required for an overdue", msg!(ui_cause_bad_measure)),
    (Code::FlagExpired, "as_of is too long ago", msg!(ui_cause_too_old)),
    (Code::LoanBorrowerChanged, "reported for another borrower before", msg!(ui_cause_borrower_changed)),
    (Code::LoanConflict, "has been corrected since", msg!(ui_cause_corrected_since)),
    (Code::LoanConflict, "with the same as_of is stored", msg!(ui_cause_conflict)),
    (Code::LoanSuperseded, "a later report is stored", msg!(ui_cause_superseded)),
    (Code::LoanFlaggedAfterDispute, "flagged again, although a dispute", msg!(ui_cause_flagged_after_dispute)),
    (Code::LoanDisputeUpheld, "was upheld at", msg!(ui_cause_upheld)),
    (Code::LoanDisputeLapsed, "went unanswered and lapsed", msg!(ui_cause_lapsed)),
    (Code::Unspecified, "a dispute ended its count", msg!(ui_cause_uncounted)),
    (Code::LoanReopened, "although it was settled", msg!(ui_cause_reopened)),
    (Code::LoanFlagEnded, "not flagged again", msg!(ui_cause_flag_ended)),
    (Code::LoanLaterFlagEnded, "not flagged again", msg!(ui_cause_flag_ended)),
    (Code::LoanRepaidLater, "was reported as repaid at", msg!(ui_cause_repaid_later)),
    (Code::NoWeight, "no weight", msg!(ui_cause_no_weight)),
    (Code::NoAppliedMeasure, "applied no measure", msg!(ui_cause_no_weight)),
    (Code::NoAppliedMeasure, "applied none", msg!(ui_cause_no_weight)),
    (Code::LoanSimulated, "is simulated", msg!(ui_cause_simulated)),
    (Code::Unspecified, "in simulated mode", msg!(ui_cause_simulated)),
    (Code::DocumentsReplaced, "no earlier identity document is kept", msg!(ui_cause_documents_replaced)),
    (Code::ActionKept, "stays with this customer", msg!(ui_cause_action_kept)),
    (Code::ActionLeftBehind, "no longer applies to this customer", msg!(ui_cause_action_left)),
    (Code::LoanStaysShared, "keep_private does not end that", msg!(ui_cause_stays_shared)),
    (Code::LoanNotShared, "does not share the new loan", msg!(ui_cause_not_shared)),
]);

/// The text for the remark in `sentence`, unless it is unknown or the import's own `kind` matters more.
pub(super) fn wording(kind: CauseKind, code: i32, sentence: &str) -> Option<Message> {
    let code = Code::try_from(code).unwrap_or_default();
    let by_code = REMARKS
        .iter()
        .rposition(|it| it.0 == code && code != Code::Unspecified);
    let code_decides = by_code.is_some() && !sentence.contains(FURTHER_WARNING);
    let by_phrase = REMARKS
        .iter()
        .position(|(own, phrase, _)| (*own == code || !code_decides) && sentence.contains(phrase));
    let rank = by_phrase.or(by_code)?;
    let (code, _, text) = &REMARKS[rank];
    match kind {
        CauseKind::HistoryAdded if rank >= ABOVE_HISTORY => None,
        CauseKind::Relief if *code == Code::LoanNotShared => None,
        _ => Some(text.clone()),
    }
}
