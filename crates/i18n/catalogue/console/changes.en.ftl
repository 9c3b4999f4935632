# The history of imports, and changes that wait for a second person.

ui_imports_title = Import history
ui_imports_lead = All imports at this lender: who made them, why, and what they changed. A wrong one can be undone on its own page.
ui_imports_none = Nothing has been imported yet.
ui_imports_one = Import #{ $id }
ui_imports_plan = Plan
ui_imports_applied = Rows applied
ui_imports_counts = { $items } accepted, { $changes } to change, { $refused } refused
ui_imports_state =
    { $state ->
        [PENDING] Needs a second person
        [OPEN] Not finished
        [FINISHED] Finished
        [NOT_APPROVED] Not approved
        [UNDOING] Being undone
        [UNDONE] Undone
       *[other] { $state }
    }
ui_imports_event =
    { $event ->
        [APPROVED] Approved by
        [NOT_APPROVED] Closed by
        [UNDONE] Undone by
       *[STARTED] Imported by
    }
ui_imports_undo = Undo this import
ui_imports_undo_effect = What an undo changes
ui_imports_undo_counts =
    { $kind ->
        [LOANS] Loan states removed: { $count }. Earlier flags raised again: { $restored }. Later reports stay.
       *[other] Applications and loans withdrawn: { $count }.
    }
ui_imports_undo_over_quota = Earlier flags for which the quota has no room yet: { $count }. Until it has, these loans are not flagged at all.
ui_imports_undo_kept = Rows that are not undone, because they replaced something or were reported again since: { $count }. Their flags and loans count until you correct them.
ui_imports_undo_partial = The import is too large to preview in full, so the real numbers may be higher.
ui_imports_undo_started =
    { $state ->
        [UNDONE] The import is undone.
       *[other] The undo has started and continues in the background. Reload this page to check on it.
    }
ui_imports_irreversible =
    { $kind ->
        [CUSTOMERS] A customer list cannot be undone. Import the right list instead.
       *[other] Rows that corrected or closed a record, or moved a loan to another borrower: { $count }. An undo does not restore what they replaced, so import the right rows for these.
    }
ui_import_approved = Import #{ $id } is approved. Start it again here.
ui_import_not_approved = Import #{ $id } was not approved, and nothing was imported. To ask again, go back or upload another file.
ui_import_awaits_approval = Nothing has been imported yet: import #{ $id } needs a second person. Once it is approved, start the import again here, or upload the same file with the same options.
ui_import_exceeds_approval = Import #{ $id } has stopped, because it would now do more than was approved. It needs a second person again.
ui_import_resume = Rows applied so far: { $applied }. Continue the import once the new effect is approved.
ui_change_items = Records: { $count }
ui_change_effect = If approved
ui_change_outdated = This request cannot be approved now. Unless it only waits for the quota, reject it, and make a new one if it is still needed.
ui_change_approved = The request is approved.
ui_change_takes_effect = If nobody decides by the deadline, this dispute takes effect by itself.
ui_change_term =
    { $term ->
        [CORRECTION] Correction
        [BACKFILL] Past report
        [NEW_FACTS] Claims new facts
        [REINSTATEMENT] Overrules a dispute that we lost
        [ECHO] Derived from other flags, so it has no points
        [CONFIRMATION] Ends a confirmation
        [REFUSAL] Ends a refusal
        [RETENTION] Retention period over
        [LAW] Required by law
        [CONSENT_WITHDRAWN] Consent withdrawn
        [ERROR] Reported in error
       *[other] Other
    }
ui_change_field =
    { $field ->
        [AMOUNT] Amount overdue: { $value }
        [BUYER] Buyer: { $value }
        [LIST] Complete list { $value }
        [AS_OF] As of { $value }
        [MEASURE] Measure: { $value }
        [FROM] From { $value }
        [UNTIL] Until { $value }
        [GROUP] Group: { $value }
        [NOTICE] New notice: { $value }
        [ADDED] Newly names: { $value }
        [NO_GROUP] No group
       *[FORMER] No longer names: { $value }
    }
ui_change_act =
    { $act ->
        [FLAG_RAISED] Raise a flag
        [WITHDRAW] Withdraw a record
        [RECALL] Recall flags
        [DISPUTE] Open a dispute
        [RESOLVE] Answer a dispute
        [CURE] Report a repayment or verification
        [RECEIPT] Report an enforced measure
        [RELEASE] Accept held flags
        [ERASE] Erase a record
        [LOAN_REPORTED] Report a loan
        [LOAN_REINSTATED] Reinstate a loan
        [ABSENCES_CONFIRMED] Let the loans end that have left a list
        [CUSTOMER_REGISTERED] Register or change a customer
        [CUSTOMER_REMOVED] Remove a customer
        [EXEMPTED] Set an exemption
        [OVERRIDDEN] Set an override
        [CONFIRMED] Confirm a measure that was refused
        [REFUSED] Refuse a measure
        [LIFTED] End a manual action
        [BRAKE_KEPT_BACK] Refuse all measures that the brake holds
        [IMPORT] Import a file
        [IMPORT_UNDONE] Undo an import
       *[other] { $act }
    }

## What a write does to people

ui_effect_no_changes = No borrower's measure changes.
ui_effect_own =
    { KNOWN($otherwise) ->
        [yes] Our loan system applies “{ $measure }” itself, until we lift it there. Without that, “{ $otherwise }” would apply.
       *[no] Our loan system applies “{ $measure }” itself, until we lift it there.
    }
ui_effect_nothing = This no longer does anything.
ui_effect_unknown = The effect cannot be shown.
ui_effect_partial = The effect could not be counted in full, so more people may be affected.
ui_effect_hidden = The effect on measures is hidden, because your role may not look borrowers up.
ui_effect_people =
    { $count ->
        [one] { $count } borrower
       *[other] { $count } borrowers
    }
ui_effect_change = { $from } → { $to } for { $people }
ui_effect_changes = Effect: { $changes }.
# $why may be the node's message in English.
ui_effect_warning =
    { KNOWN($count) ->
        [yes] Warning for { $count } items: { $why }
       *[no] Warning: { $why }
    }
ui_sentences = { $first } { $next }
