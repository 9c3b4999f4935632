# The diagnostics about loans. diagnostic.proto documents their arguments.
# Warnings that are stored in the audit log may lack those that are tested with KNOWN.

diagnostic_loan_conflict =
    { KNOWN($conflict) ->
        [yes] { $conflict ->
           *[SAME_TIME] a different report with the same date and time is stored
            [CORRECTED_SINCE] this correction was stored before and has been corrected since
        }
       *[no] this report conflicts with a stored one of the same date and time
    }
    .advice =
        { $conflict ->
           *[SAME_TIME] use a later as_of, or mark this one as a correction
            [CORRECTED_SINCE] use a later as_of
        }
    .staff =
        { $conflict ->
           *[SAME_TIME] if both are true, use a later date or time of day; if that report was wrong, mark this one as a correction
            [CORRECTED_SINCE] use a later date
        }
diagnostic_loan_superseded = a later report is stored, as of { TIME($at) }
    .staff = if this one is newer, give it a later date
diagnostic_loan_borrower_unverifiable = cannot tell whether this is the loan's borrower without an identifier and the pepper of epoch { $epoch }: provide them; a correction would treat this as a different borrower
diagnostic_loan_dispute_upheld =
    not flagged: a dispute was upheld at { TIME($at) }{ KNOWN($blocks) ->
        [yes] ; { $blocks ->
            [ALL] no arrears of this loan count until it is reinstated
           *[PRESENT] only arrears that begin after a report without arrears count, until the loan is reinstated
        }
       *[no] { "" }
    }
    .advice = if the reports are true, have staff reinstate it (interlock loan reinstate)
    .staff = if the arrears are true, reinstate the loan from the work list or the borrower’s page
diagnostic_loan_dispute_lapsed =
    not flagged: a dispute went unanswered and lapsed at { TIME($at) }{ KNOWN($blocks) ->
        [yes] ; { $blocks ->
            [ALL] no arrears of this loan count until it is reinstated
           *[PRESENT] only arrears that begin after a report without arrears count, until the loan is reinstated
        }
       *[no] { "" }
    }
    .advice = if the reports are true, have staff reinstate it (interlock loan reinstate)
    .staff = if the arrears are true, reinstate the loan from the work list or the borrower’s page
diagnostic_loan_flagged_after_dispute = the loan is flagged again, although a dispute was lost at { TIME($at) } and nobody has reinstated it: check the arrears, and notify the borrower
diagnostic_loan_not_counted =
    { KNOWN($at) ->
        [yes] not counted as running: a dispute ended its count at { TIME($at) }
       *[no] not counted as running: it was granted too long ago, or was disputed or closed
    }
    .advice =
        { KNOWN($cause) ->
            [yes] { $cause ->
               *[ENDED] { "" }
                [DISPUTE] if the loan is true, a person must reinstate it (interlock loan reinstate)
                [FINAL_DISPUTE] that is final; if the loan is not this borrower's, report it as REPORTED_IN_ERROR
            }
           *[no] { "" }
        }
    .staff =
        { $cause ->
           *[ENDED] { "" }
            [DISPUTE] if the loan is true, reinstate it from the work list or the borrower’s page
            [FINAL_DISPUTE] that is final; if the loan is not this borrower’s, report it as a mistake
        }
diagnostic_loan_not_reinstated =
    { $needs ->
        [PERSON] not reinstated: that needs an account that names a person
        [NOTICE] not reinstated: that needs the reference of a notice which this loan did not have before the dispute ended
        [LATER_DATE] { KNOWN($at) ->
            [yes] not reinstated: the report is dated before the end of the dispute, at { TIME($at) }
           *[no] not reinstated: the report is dated before the end of the dispute
        }
       *[DISPUTE] not reinstated: no dispute blocks this loan or keeps it from counting
    }
    .advice =
        { $needs ->
            [PERSON] use a person's token, because a backend, an import or the node's socket cannot do it
            [NOTICE] send the borrower a new one (--notice-ref)
            [LATER_DATE] use a later as_of
           *[DISPUTE] { "" }
        }
    .staff =
        { $needs ->
            [NOTICE] send the borrower a new notice, and enter its reference
           *[other] { "" }
        }
diagnostic_loan_flagged_at_next_report = reinstated, but its latest report dates from before the end of the dispute: the next report of arrears raises the flag
diagnostic_loan_reopened = the loan runs again, although it was settled as of { TIME($at) }
    .advice = if this report comes from an outdated list, correct it to SETTLED
    .staff = if this report is outdated, correct it, or undo its import
diagnostic_loan_changed_since = the loan's flag or activity has changed since this report
    .advice = report a later as_of
    .staff = use a later date
diagnostic_loan_not_shared = this report does not share the new loan with the counter, or mark it as private
    .advice = for other lenders to count it, send record_activity (--record-activity) and its grant date, and otherwise keep_private (--keep-private); a report that was stored needs a later as_of
    .staff = choose “Shared” if its borrower has consented, and otherwise “Private”
diagnostic_loan_stays_shared = the loan is already shared, and marking it as private does not end that
    .advice = if the borrower has withdrawn consent, erase its activity (interlock flag erase ID --ground CONSENT_WITHDRAWN)
    .staff = to remove its entry from the counter, erase it
diagnostic_loan_erased = not counted: the loan was erased at the counter, for withdrawn consent or on another ground
    .advice = if you may share it again, report it as a correction with record_activity and a current as_of
diagnostic_loan_disowned = the loan is not this borrower's, so its flags and its history of arrears are withdrawn too
diagnostic_loan_flags_stay = the loan no longer counts as running, and its arrears are blocked until new ones begin or it is reinstated; its flags and history stay: if they are wrong, report the repayment or correct the loan
diagnostic_loan_flag_ended = not flagged again: the flag was withdrawn, recalled or has lapsed
    .advice = if the arrears are true, report them with a later as_of
    .staff = use a later date if it is still overdue
diagnostic_loan_repaid_later = not flagged: the loan was reported as repaid at { TIME($at) }
    .advice = report a later as_of if it is overdue again
    .staff = use a later date if it is overdue again
diagnostic_loan_flagged_later = the loan keeps a flag that was observed later, at { TIME($at) }
    .advice = report a later as_of
    .staff = use a later date
diagnostic_fraud_flags_kept = the loan's fraud flags on a phone, card or device still count: withdraw them yourself if they are wrong too
diagnostic_loan_simulated = the flag is simulated: it is neither signed nor sent
diagnostic_loan_below_minimum = not flagged: the overdue amount is below this node's minimum
    .advice = see min_overdue_amount
    .staff = an earlier flag ends
diagnostic_loan_sold_to_member = the buyer is a member, so this loan's flags for arrears stay only as history: the debt is unflagged until the buyer reports it
diagnostic_loan_sold_after_dispute = this loan has lost a dispute: it stays blocked under a new number of yours, but another buyer does not know of that unless you tell it
diagnostic_loan_flag_continues =
    { KNOWN($buyer) ->
        [yes] { $buyer ->
            [UNNAMED] the flag stays in force; if the buyer is a member, name it in a correction, or the debt will count twice
           *[NOT_A_MEMBER] the flag stays in force, because the buyer is not the id of an active member
        }
       *[no] the flag stays in force, because the report names no buyer that is an active member
    }
diagnostic_loan_history_waits =
    { $limit ->
       *[QUOTA] a history flag must wait, because history uses only half of the quota: the node signs it when there is room
        [DAILY] a history flag must wait for a daily limit on statements: the node signs it tomorrow (UTC)
    }
diagnostic_loan_later_flag_stands = withdrawn up to this date, but the report as of { TIME($at) } still flags the borrower
    .advice = to withdraw the whole loan, report the error with a later as_of
    .staff = to withdraw the whole loan, report the mistake with a later date
diagnostic_loan_later_reports_voided = the reports up to { TIME($at) } named the former borrower and are withdrawn too: send them again for the right one
diagnostic_loan_past_mismatch =
    { KNOWN($mismatch) ->
        [yes] { $mismatch ->
           *[BORROWER] not part of the history, because the loan's other reports name another borrower: add a document that they have, or correct the latest report
            [VOIDED] { KNOWN($at) ->
                [yes] not part of the history, because the loan was reported in error, or for another borrower, as of { TIME($at) }
               *[no] not part of the history, because the loan was later reported in error, or for another borrower
            }: if this report is true, report the loan's present state first, and then mark this report as a correction
        }
       *[no] not part of the history, because it names another borrower, or precedes an error or a change of borrower
    }
diagnostic_loan_not_past = a back-fill does not change the loan's current state, as of { TIME($at) }
    .advice = send this as an ordinary report
    .staff = import the latest list as usual
diagnostic_loan_document_kept = a document that this correction omits stays flagged, because the report as of { TIME($at) } names it: if it is wrong, correct that report
diagnostic_loan_document_removed = this correction omits a document, so the loan's flags under it are withdrawn as errors
diagnostic_loan_document_waits = a new document is not flagged while the loan is disputed, or soon after a dispute was rejected
diagnostic_loan_later_flag_ended = not flagged again: the flag of the later report, as of { TIME($at) }, was withdrawn, recalled or has lapsed
    .advice = correct that report, or report the arrears with a later as_of
    .staff = correct that report, or use a later date if the loan is still overdue
diagnostic_loan_flagged_after_sale = the debt may count twice, because the loan was sold to a member as of { TIME($at) }
    .advice = unless you have bought it back, correct the later reports to SOLD with that buyer
    .staff = unless you have bought it back, correct the later reports to sold, with that buyer
diagnostic_loan_history_incomplete = the loan's arrears up to { TIME($at) } do not count under all of its documents
    .advice = if they are this borrower's, back-fill those reports
    .staff = if they are this borrower’s, import the past lists to add them
diagnostic_loan_several_id_numbers = several ID numbers are flagged as one person's; report each joint borrower under a loan number of their own
diagnostic_loan_flag_waits = the renewed or milder flag waits for the quota: the node signs it when there is room
diagnostic_loan_borrower_changed = the loan was reported for another borrower before, and those reports are withdrawn as mistakes
    .advice = if this report is the mistake, correct it and back-fill them as corrections
    .staff = if this is the same person with a new document, list both documents instead
diagnostic_loan_borrower_assumed = the loan keeps its borrower, although this report has none of their known identifiers: to change the borrower, send a document
diagnostic_loan_needs_confirmation =
    { $change ->
       *[BORROWER] the loan's earlier reports name another borrower
        [BUY_BACK] { KNOWN($at) ->
            [yes] the loan was sold to a member as of { TIME($at) }
           *[no] the loan was sold to a member
        }
    }
    .advice =
        { $change ->
           *[BORROWER] if this is the same person with a new document, send both documents once. Only if those reports were wrong, mark this one as a correction, which withdraws them
            [BUY_BACK] if you have bought it back, mark this report as new facts or as a correction
        }
    .staff =
        { $change ->
           *[BORROWER] if this is the same person with a new document, list both documents once, each in a column of its own. Only if those reports were wrong, mark this one as a correction, which withdraws them
            [BUY_BACK] if you have bought it back, mark this report as a correction
        }
diagnostic_loan_correction_matched = this corrects the only report of that date, as of { TIME($at) }
diagnostic_loan_nothing_corrected =
    { KNOWN($at) ->
        [yes] this correction matches no stored report, and is stored as a new one: to correct the nearest, send it as of { TIME($at) }
       *[no] this correction matches no stored report, and is stored as the loan's first: check the loan number
    }
diagnostic_loan_not_repayment = a trustee reports only repayments
    .advice = send SETTLED or CURRENT; if a flag is a mistake, withdraw it with the cause ERROR
    .staff = report the loan as settled or no longer overdue; if a flag is a mistake, withdraw it
diagnostic_loan_repayment_unmatched = no flag is withdrawn, because this borrower has none with this loan number: check the number and the borrower
diagnostic_loan_before_restore = not flagged: the report dates from before this node lost data, and its flag may have been corrected or erased since
    .advice = if the arrears are true, send it as a correction or with today's as_of
    .staff = if the arrears are true, mark it as a correction, or use today’s list
diagnostic_loan_repayment_left = a loan stays cleared by a repayment or sale that was signed at { TIME($at) }, for another call or for a report that this node has lost
    .advice = if that is wrong too, report the arrears with a later as_of
    .staff = if that is wrong too, report the arrears with a later date
diagnostic_loan_returned_flags_left = flags and repayments as of { TIME($at) } that peers returned after a loss of data may stay: if rows of this list were not imported again since, import the whole list and undo that import too
diagnostic_loan_repeat_left = the loans that import { $import } has added since the restore stay, because the node cannot tell which of them this import had sent: undo import { $import } to remove them
diagnostic_loan_recall_incomplete = this node has lost data since, so the recall may miss loan flags that waited for the quota and were signed after its period
    .advice = recall by rule_version alone, or report those loans again as corrections
    .staff = recall by rule version alone, or correct those loans
diagnostic_loan_flag_left = a loan stays flagged as of { TIME($at) }, by another call or by a report that this node has lost
    .advice = if that flag is wrong too, report the loan as REPORTED_IN_ERROR
    .staff = if that flag is wrong too, report the loan as reported in error
diagnostic_loan_field_ignored = invalid fields that this report does not need are ignored
diagnostic_loan_relief_applied = its withdrawals and cures take effect at once
diagnostic_loan_counts_as_history = the arrears count as history
diagnostic_list_incomplete = the node has only { $received } of the list's { $size } loans, so the list makes no loan absent
    .advice = send the whole list again, with the same name and as_of in every call, and a loan number in every report
diagnostic_list_superseded = a later list of this name is stored, as of { TIME($at) }, so this one makes no loan absent
diagnostic_list_unconfirmed = too many loans have left the list at once, so { $count } of them do not end until a person confirms it
    .advice = if the list is only a part of the book, repair the job; otherwise run `interlock loan confirm-absent { $name } --why REASON` with your own token
    .staff = if the list is only a part of the book, import the whole book; otherwise confirm it in the work list
diagnostic_list_ends_delayed = { $count } of the absent loans end only with a later list, because { $cause ->
        [DEGRADED] the node is degraded
       *[other] the daily limit of statements is reached
    }
diagnostic_loan_not_routine = the report says something new, and the call accepts only routine ones
diagnostic_list_abandoned = most loans of the list { $name } have moved to another list, and no list shows whether the other { $count } are still outstanding
    .advice = if this is the same list, give it its former name again; otherwise send that list once more
    .staff = if this is the same list, import it with its former map; otherwise import that list once more
