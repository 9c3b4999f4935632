## Actions

ui_task =
    { $task ->
        [REVIEW] Review a proposed measure
        [APPROVAL] Second approval
        [EXEMPT] Ease here only
        [OVERRIDE] Set by hand
        [END_EXEMPTION] Stop easing
        [END_OVERRIDE] Cancel the manual setting
        [END_CONFIRMATION] Undo the approval
        [END_REFUSAL] Undo the refusal
        [PROTECT] Protect a victim of identity theft
        [END_PROTECTION] End identity theft protection
        [DISPUTE] Dispute a flag
        [DISPUTE_ACTIVITY] Dispute applications and loans
        [DISPUTE_IDENTIFIER] Dispute a phone, card or device
        [ANSWER] Answer a dispute
        [WITHDRAW] Withdraw our flag
        [VERIFY_IDENTITY] Record an identity check
        [FRAUD] Report a suspicious application
        [LOAN] Report or correct a loan
        [RECALL] Recall a batch of flags
        [TOLD] Tell the borrower
        [REINSTATE] Reinstate a loan
       *[REMEDY] Record a remedy
    }
# Under the action's name on the Borrower page.
ui_task_summary =
    { $task ->
        [EXEMPT] Cap the measure for a while. Other lenders are not affected.
        [OVERRIDE] Replace the measure for a while. Other lenders are not affected.
        [END_CONFIRMATION] The measure awaits approval again.
        [END_REFUSAL] The measure awaits approval again.
        [PROTECT] All lenders will verify identity before they lend.
        [END_PROTECTION] Withdraw the protection that we asked for.
        [DISPUTE_ACTIVITY] The lenders that recorded them must answer.
        [DISPUTE_IDENTIFIER] Lenders must confirm the applications that used it.
        [VERIFY_IDENTITY] Clear the flags that verifying the person’s identity resolves.
        [FRAUD] Warn all lenders of suspected fraud.
        [LOAN] Report arrears or a repayment, or fix a wrong report.
       *[other] Return to the measure that is decided automatically.
    }
ui_task_explanation =
    { $task ->
        [REVIEW] This measure is enforced here only if somebody approves it. Your decision does not affect other lenders.
        [APPROVAL] This request waits for a second person to approve it.
        [EXEMPT] Until the end date, nothing more severe than your choice is enforced here. No debt is forgiven, and other lenders are not affected.
        [OVERRIDE] Until the end date, your choice is enforced here in place of the consortium's decision. Other lenders are not affected.
        [END_CONFIRMATION] The measure awaits approval again.
        [END_REFUSAL] The measure awaits approval again.
        [PROTECT] Do this at the victim's own request. It accuses nobody, and removes no flags, applications or loans: dispute those separately.
        [END_PROTECTION] This withdraws our institution's protection. Protection that other lenders asked for remains.
        [DISPUTE] The lender must answer by a deadline, or its flag lapses everywhere. Meanwhile the flag counts for less.
        [DISPUTE_ACTIVITY] This disputes all of the records below. Those that their lenders do not confirm in time stop counting.
        [DISPUTE_IDENTIFIER] This disputes the latest 128 recorded uses of one phone, card or device, by anyone and at any lender. Uses that their lenders do not confirm in time stop counting. We are not told their answers.
        [ANSWER] The borrower disputes one of our records. Your answer applies at every lender. Without one by the deadline, the record lapses.
        [WITHDRAW] The flag stops counting at every lender. Correct your loan system too, or its next report may raise the flag again.
        [REMEDY] We restricted this customer because of a mistake. Restore what they lost, tell them, and record it here.
        [VERIFY_IDENTITY] Do this after you have checked the person’s identity yourself. The policy says which flags then count for less. If one of our flags is wrong, withdraw it instead.
        [FRAUD] This flag counts at every lender, and the borrower can see and dispute it. If the person is the victim, protect them instead.
        [LOAN] Enter the state of the loan on one day. Update your loan system too, or its next report will replace this one.
        [RECALL] This withdraws all of our flags that match, at every lender, including those from our loan system. It cannot be undone.
        [TOLD] Interlock does not contact borrowers. Tell them the result and the measure that now applies, and record it here.
        [REINSTATE] The latest report of this loan counts again at every lender, although we lost a dispute about it. Check it against our own files, and notify the borrower first. They can dispute it again.
       *[other] The measure that is decided automatically applies again.
    }
ui_task_question =
    { $task ->
        [EXEMPT] Most severe measure allowed
        [OVERRIDE] Measure to enforce
        [DISPUTE] What does the borrower say?
        [DISPUTE_ACTIVITY] What does the borrower say?
        [DISPUTE_IDENTIFIER] What does the borrower say?
        [WITHDRAW] Why does it end?
       *[other] Your decision
    }
ui_task_submit =
    { $task ->
        [DISPUTE] Open the dispute
        [DISPUTE_ACTIVITY] Open the dispute
        [DISPUTE_IDENTIFIER] Open the dispute
        [WITHDRAW] Withdraw the flag
        [FRAUD] Raise the flag
        [RECALL] Recall the flags
        [REINSTATE] Reinstate the loan
       *[other] Submit
    }
ui_choice_decide =
    { $choice ->
        [YES] Approve
       *[NO] Do not approve
    }
ui_choice_withdraw_request = Withdraw my request
ui_choice_not_corrected = The flag has not changed since the dispute. First withdraw it, or report the loan correctly.
ui_choice_ground =
    { $ground ->
        [NOT_MINE] It is not theirs
        [REPAID] It has been repaid
        [WRONG_DETAILS] The details are wrong
       *[other] Something else
    }
ui_choice_outcome =
    { $outcome ->
        [UPHELD] The borrower is right: the record ends
        [REJECTED] Our record is right: it counts in full again
       *[CORRECTED] We have already corrected it: what remains counts
    }
ui_choice_cause =
    { $cause ->
        [ERROR] It was our mistake
        [REPAID] The debt has been repaid
        [SYSTEM_FAULT] Our system had a fault
       *[other] It no longer applies for another reason
    }
ui_effect_same = Here, unchanged:
ui_effect_same_everywhere = Consortium, unchanged:
ui_effect_here = Here:
ui_effect_everywhere = Consortium:
ui_effect_later = From { $time }, when the notice period ends. Until then: “{ $measure }”.
ui_effect_issuer_may_extend = The issuer has also flagged another of this person’s identifiers. If that is the same loan, the dispute will cover it too, and the measure may fall further.
ui_effect_verify_identity =
    { $state ->
        [ON] Every lender will be asked to verify identity.
       *[OFF] Lenders will no longer be asked to verify identity.
    }
ui_effect_needs_approval = Needs a second person
# $why may be the node's message in English.
ui_effect_none = No effect: { $why }
ui_action_full_case = Full history and letter
ui_action_claimed = { $name } opened this item a few minutes ago and may be working on it.
ui_action_yields = A choice that needs no second person does not hold against “No new drawdown” or a more severe measure that comes later.
ui_action_end = End date
ui_action_end_hint = It ends at the start of that day.
ui_action_reason = Reason
ui_action_remedy = What was done for the customer?
ui_action_reason_hint = It stays in the audit log permanently. Do not include ID, phone or card numbers.
ui_action_submit_next = Submit and next
ui_action_skip = Skip
ui_cancel = Cancel
ui_back = Back
ui_action_closed = This item is no longer open.
ui_action_closed_advice = Somebody has dealt with it, or it has changed or lapsed.
ui_action_not_sent = This item had already been closed, so this submission changed nothing.
ui_action_needs_choice = Choose one of the options.
ui_action_needs_reason = Give a reason.
ui_action_reason_too_long = The reason is too long. Shorten it to 500 letters or 170 Chinese characters.
ui_action_reason_has_identifier = The reason contains an ID, phone or card number. Remove or shorten it.
ui_action_needs_end = Choose an end date after today.
# $subject names the person, and $result is one of the entries below.
ui_done = { $subject }: { $result }
ui_done_acted = Done.
ui_done_measure = The measure here is “{ $measure }”.
ui_done_measure_for_now = During the notice period, the measure here is “{ $measure }”.
ui_done_published = Done. It goes to every lender that can be reached, and to the others later.
ui_done_answered = Done. Your answer applies at every lender.
ui_done_pending = Not in effect yet. A second person must approve it.
ui_done_rejected = The request was not approved, and nothing has changed.
ui_done_recorded = Recorded in the audit log.
ui_done_simulated = This was only simulated here. No other lender is told.
ui_done_activities =
    { KNOWN($refused) ->
        [yes] Records disputed: { $count }. Another { $refused } exceed our daily limit: dispute them again tomorrow.
       *[no] Records disputed: { $count }.
    }

## The work list

ui_work_kind =
    { $kind ->
        [DISPUTES] Dispute
        [APPROVALS] Request for approval
        [REMEDIES] Wrongful measure to remedy
        [REVIEWS] Proposed measure
        [TELL] Borrower to tell
        [LOANS] Loan to check
       *[ALL] All
    }
ui_work_state =
    { $state ->
        [OPEN] To do
        [WAITING] Waiting for others
        [CLOSED] Closed
        [BRAKED] Held by the brake
        [MOOT] No longer counts
        [REQUESTED] Your request awaits a second person
        [TO_IMPORT] Approved: start the import again
        [ANSWERED] Answer awaits a second person
        [ELSEWHERE] Awaits the other lender
        [FOR_COLLEAGUE] Awaits a colleague who answers disputes
        [FOR_REPORTER] Awaits a colleague who reports loans
        [REINSTATING] Reinstatement awaits a second person
       *[ALL] All
    }
ui_work_whose =
    { $whose ->
        [ASSIGNED] Assigned to me
        [UNASSIGNED] Unassigned
        [MINE] My requests
        [CUSTOMERS] Our customers only
        [OTHERS] Disputes at other lenders
       *[ALL] All our work
    }
ui_work_filter =
    { $field ->
        [KIND] Kind
        [WHOSE] Show
       *[ONLY] Measure or reason
    }
ui_work_expiry =
    { $expiry ->
        [LAPSES] Then the record lapses
        [TAKES_EFFECT] Then it takes effect
        [LOAN_ENDS] Then the next list ends the loan
       *[EXPIRES] Then it expires
    }
ui_work_item = Item
ui_work_effect = Effect
ui_work_deadline = Deadline
ui_work_no_deadline = No deadline
ui_untold_what = What to tell
ui_untold_reinstated = That we count or report this loan again despite the dispute, on which new facts, and that they can dispute it again.
ui_untold_mixed = Dispute closed with different results
ui_untold_results = Results for applications and loans: { $count }
ui_work_numbered_request = Request for approval #{ $id }
ui_work_since = since { $date }
ui_work_request = Request #{ $id }
ui_work_holder = Opened by { $name }
ui_work_ended = Ended on { $date }: { $cause }.
ui_work_includes = Includes: { $subject }
ui_work_effect_of_record = Recording this changes no measure.
ui_work_effect_upheld = If the borrower is right
ui_work_effect_requested = Expected when it was requested
ui_work_effect_of_request = It depends on request #{ $id }.
ui_work_effect_for_respondent = Shown to those who may answer it.
ui_work_start = Work through the list
ui_work_empty = Nothing is waiting.
ui_work_incomplete = This list is not complete yet. More will appear as you work through it.
ui_together = Decide the selected items together
ui_together_hint = Only routine items can be selected. Each is decided only if its effect is still the one shown above.
ui_together_select = Select: { $subject }
ui_together_all = Select all routine items on this page
ui_together_choice =
    { $choice ->
        [YES] Approve the requests
        [NO] Reject the requests
       *[TOLD] Record as told
    }
ui_together_done =
    { $choice ->
        [YES] Requests approved: { $count }.
        [NO] Requests rejected: { $count }.
       *[TOLD] Recorded as told: { $count }.
    }
ui_together_needs_items = Select at least one item.
ui_together_changed = Not decided, because its effect has changed or could not be checked.
ui_together_other_kind = Not decided, because it is another kind of item.
ui_together_closed = Items that were no longer open: { $count }.
ui_restrictions =
    { $tab ->
        [MANUAL] Eased or set by hand
       *[RESTRICTED] Restricted customers
    }
ui_restrictions_about =
    { $tab ->
        [MANUAL] Action and reason
       *[RESTRICTED] Enforced here
    }
ui_restrictions_time =
    { $tab ->
        [MANUAL] Until
       *[RESTRICTED] Since
    }
ui_restrictions_empty =
    { $tab ->
        [MANUAL] Nothing is eased or set by hand at present.
       *[RESTRICTED] No registered customer is restricted.
    }
ui_restrictions_none_yet = There is nothing to show in this part of the list, but it continues.
ui_queue_proposed = Proposed measure
ui_queue_since = Waiting since
ui_queue_next_item = Next item
ui_queue_first_page = First page
ui_queue_next_page = Next page
ui_filter = Filter
ui_filter_all = All
ui_filter_no_match = Nothing matches these filters.
ui_dispute_activity = An application or loan
ui_dispute_note = Note
ui_dispute_ground = The borrower says
ui_dispute_other_cases = Upholding it also ends
ui_dispute_left = { $period } left
ui_approval_action = Request
ui_approval_by = Requested by
ui_approval_effect_changed = The effect has changed since you opened this request, so it was not approved. Check the new effect below, and decide again.
ui_approval_import_again = This import stopped because it would have exceeded its approved effect. The effect below includes the rows that are already applied. Once you approve it, the requester must continue the import.
ui_approval_restores = Earlier flags that the same approval raises again, if they still hold: { $count }.
ui_approval_restored = Raised again: { $flag }
ui_approval_undo_needed = The import will stay in effect until a second person approves the undo.
ui_approval_undo_pending = An undo has been requested. This import stays in effect until a second person approves the request.
ui_approval_claim = The borrower says: “{ $ground }”
ui_approval_applied = Lender’s own measure: { $measure }
ui_approval_import = Approving imports nothing yet: the requester must then start the import again. The plan below is the one that they submitted.
ui_approval_open = Open the request
ui_approval_request = { $action } until { $until }
ui_approval_detail = { $by }: “{ $why }”
ui_brake = Measures held by the brake: { $count }
ui_brake_explanation = Unusually many customers were restricted at once, so further measures wait. Decide them one by one in the work list, or all at once here. Enforcing all also suspends the brake for one period.
ui_brake_choice =
    { $choice ->
        [YES] Enforce all { $count } here
       *[NO] Enforce none of the { $count }
    }
ui_brake_changed = The number of held measures has changed, so nothing was done. Please check again.
ui_brake_done = Done. People affected: { $count }.

## Today

ui_today_ready = The node is ready
ui_today_degraded = The node is degraded
ui_today_unprotected = You are not fully protected
ui_today_unchecked = Your protection has not been checked yet
ui_today_risks = What is at risk
ui_today_risks_hint = Give the code to whoever operates your node. The troubleshooting guide has the remedy.
ui_today_since = since { $time }
ui_today_unavailable = The work list and actions are unavailable at the moment. You can still look up borrowers.
ui_today_tile =
    { $kind ->
        [DISPUTES] Disputes to answer
        [APPROVALS] Requests to decide
        [REMEDIES] Measures to remedy
        [REVIEWS] Proposed measures
        [TELL] Borrowers to tell
        [LOANS] Loans to check
        [ASSIGNED] Assigned to me
       *[MINE] My waiting requests
    }
ui_today_declined = Your requests that were not approved in the last 14 days: { $count }
ui_today_work = Most urgent work
ui_today_all = Show all
ui_today_nothing = Your role has no work list. Choose a page above.
ui_today_counting = The node is still counting recent locks and wrongful measures.
ui_today_locks = Locks
ui_today_begun = Begun today
ui_today_lifted = Lifted today
ui_today_lifted_as_wrong = Lifted because of a mistake: { $count }
ui_today_chart = Locks begun and lifted on each of the last { $count } days
ui_today_day = { $date }: { $begun } begun, { $lifted } lifted
