## Forms with a separate preview

ui_entry_field =
    { $field ->
        [SEVERITY] Severity
        [CONFIDENCE] Our certainty (%)
        [APPLIED_MEASURE] Our own measure
        [CASE_REF] Case number
        [NOTICE_REF] Notice reference
        [LOAN] Loan number
        [AS_OF] As of
        [STATUS] Status
        [DAYS_OVERDUE] Days overdue
        [BUYER] Buyer
        [OVERDUE_AMOUNT] Arrears (optional)
        [BALANCE] Balance (optional)
        [SHARING] Should other lenders count this loan?
        [GRANTED_AT] Granted on
        [CORRECTION] Our report for that day was wrong: replace it
        [NEW_FACTS] Reinstate the loan after a lost dispute, or confirm that we bought it back
        [FROM] Raised from
        [TO] Raised before
        [REASON] Flagged for
        [RULE_VERSION] Rule version
        [CAUSE] Why are they recalled?
       *[REPLACED] Earlier flags that they replaced
    }
ui_entry_invalid_amount = Enter “{ $field }” as a number such as 1200.50, with a point before the decimals and without a currency.
ui_entry_invalid = Check “{ $field }”: it is missing, is not valid, or contradicts another entry.
ui_entry_notice_hint = The notice that the borrower received. A flag needs one.
ui_entry_needs_identifier = Search for this person by ID number first.
ui_entry_preview = Preview
ui_entry_preview_again = Preview again
ui_entry_effect = If you submit this
ui_entry_changed = Something changed after the preview, so nothing was sent. Check the new preview, and submit again.

## A fraud flag

ui_fraud_severity_hint = The Policy page defines the levels.
ui_fraud_confidence_hint = From 1 to 100.
ui_fraud_case_hint = Our own number for the application. Do not enter an ID number.
ui_fraud_filed_under = Identifier that is flagged: { $id_type }.

## One loan

ui_loan_update = Update
ui_loan_correct = Correct
ui_loan_measure_hint = Required if it is overdue or written off.
ui_loan_buyer_hint = Only if it was sold. Give a member’s full name, or your own if the loan has a new number.
ui_loan_sharing =
    { $choice ->
        [SHARE] Yes, share it through the counter
       *[KEEP_PRIVATE] No, keep it private
    }
ui_loan_sharing_hint = Required for a current loan that we have not reported before. Share it only with the borrower’s consent.
ui_loan_granted_hint = Only if you share it.
ui_loan_new = We have not reported this loan number before.
ui_loan_unchanged = The same report is already stored.
ui_loan_superseded = A later report remains the loan’s current state. This one is only part of its history.
ui_loan_of_another = This loan was reported under other identifiers. Check its number. If the earlier report named the wrong person, search for the loan and mark it as reported in error first.
ui_loan_nothing_to_correct =
    { KNOWN($dates) ->
        [yes] There is no report for that day to correct. The latest reports are for: { $dates }.
       *[no] This loan has no report to correct. Check its number.
    }
ui_loan_statement =
    { $kind ->
        [FLAG] The borrower is flagged for arrears.
        [HISTORY] The arrears are shared as history, and lead to no measure.
        [CURE] All lenders learn that the arrears are repaid.
        [ACTIVITY] The loan counts as running.
       *[WITHDRAWAL] An earlier record of this loan is withdrawn.
    }
ui_done_loan = Done. The loan has been reported.

## A recall

ui_recall_link = Reported many borrowers by mistake? Recall a batch of flags
ui_recall_to_hint = If empty: until you opened this form.
ui_recall_any_hint = If empty: any.
ui_recall_replaced =
    { $choice ->
        [RESTORE] Raise them again
       *[LEAVE] Do not raise them again
    }
ui_recall_restore_later = This request cannot include the earlier flags. To raise them, repeat the recall after its approval.
ui_recall_restore_uncounted = The recall takes effect first. The earlier flags follow separately, and are not counted in this preview.
ui_recall_nothing = None of our flags match, or they have already been recalled.
ui_recall_count = Flags recalled: { $flags }. Identifiers affected: { $subjects }.
ui_recall_earlier =
    { $choice ->
        [RESTORE] Earlier flags that are then raised again, and may bring measures back: { $count }.
       *[LEAVE] Earlier flags that are not raised again: { $count }.
    }
ui_done_restored =
    { KNOWN($refused) ->
        [yes] { $result } Earlier flags raised again: { $count }. Another { $refused } exceed our quota: repeat the recall later, with an end before this one was sent.
       *[no] { $result } Earlier flags raised again: { $count }.
    }
