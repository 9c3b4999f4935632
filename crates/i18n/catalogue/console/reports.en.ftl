## Reports

ui_reports_title = Reports
ui_reports_tabs = Reports and logs
ui_reports_lead = Each report and export is recorded in the audit log, with your name and reason.
ui_reports_why = Reason
ui_reports_month_title = Monthly report
ui_reports_month_hint = Flags, measures, mistakes and disputes of one month, ready to print.
ui_reports_format_month = %B %Y
ui_reports_month = Month
ui_reports_month_running = { $month } (so far)
ui_reports_open = Open report
ui_reports_export_title = Export data
ui_reports_export =
    { $what ->
        [CUSTOMERS] Measures by customer
        [DECISIONS] All measures in force
        [FLAGS] Our flags
        [AUDIT] Audit log
       *[other] { $what }
    }
ui_reports_export_hint =
    { $what ->
        [CUSTOMERS] One row for each registered customer, as of now.
        [DECISIONS] One row for each identifier with a measure, as of now.
        [FLAGS] Each flag in the period, and what became of it.
        [AUDIT] Who did what in the period, and why.
       *[other] { $what }
    }
ui_reports_from = From
ui_reports_to = To
ui_reports_period_hint = Leave the dates empty to export everything.
ui_reports_format = Format
ui_reports_format_csv = CSV, for spreadsheets
ui_reports_format_json = JSON Lines, for programs
ui_reports_download = Download
ui_reports_problem =
    { $problem ->
        [WHY] Give a short reason on one line, without ID, phone or card numbers.
        [PERIOD] Check the dates: the period must not end before it begins.
        [DAYS] The number of days observed must be 1 to { $max_days }. The days overdue must be between 1 and that number.
        [TOO_LARGE] This export is too large for the console, so nothing was downloaded. Choose a shorter period, or ask your administrator to run “interlock export”.
        [TOO_MANY_ROWS] A spreadsheet would show only part of this export. Choose a shorter period, or JSON Lines.
        [BUSY] Other exports are running. Try again in a moment.
       *[other] { $problem }
    }

## Audit log and look-up log

ui_audit_title = Audit log
ui_audit_lead = Manual actions, reports and exports, newest first.
ui_audit_empty = No entries match.
ui_audit_number = No. { $number }
ui_audit_request =
    { KNOWN($approver) ->
        [yes] Request #{ $id }, approved by { $approver }
       *[no] Request #{ $id }
    }
ui_audit_tag = Pseudonym
ui_audit_who = Who
ui_audit_what = What
ui_audit_details = Details
ui_audit_newer = Newest
ui_audit_older = Older
ui_audit_pages = Pages
ui_audit_verify = Check for tampering
ui_audit_intact = The log is intact: none of its { $count } entries has been changed or removed.
ui_audit_fingerprint = Keep this fingerprint elsewhere, so that a log that was rewritten as a whole can be detected later:
ui_audit_broken = The log has been altered or damaged. Only its first { $count } entries could be verified. Tell your administrator at once.
ui_audit_act =
    { $act ->
        [TOKEN_CREATED] Token created
        [TOKEN_MARKED] Token holder set
        [TOKEN_REVOKED] Token revoked
        [BACKUP] Backup downloaded
        [CLOCK_CONFIRMED] Clock confirmed
        [RECALL] Flags recalled
        [RELEASE] Held flags accepted
        [LOSS_ACKNOWLEDGED] Data loss acknowledged
        [IMPORT] Import started
        [IMPORT_UNDONE] Import undone
        [ABSENT_LOANS_ENDED] Absent loans ended
        [ABSENCES_CONFIRMED] Absent loans confirmed
        [CHARTER_SUBMITTED] Charter version submitted
        [DRAFT_PUBLISHED] Charter draft published
        [DRAFT_VOTED] Signature submitted for a charter draft
        [DRAFT_WITHDRAWN] Charter draft withdrawn
        [EXPORT_DATA] Data exported
        [REPORT_MONTH] Monthly report made
        [REPORT_RESULTS] Report of results made
       *[other] { $other }
    }
ui_lookups_title = Look-up log
ui_lookups_lead = Who looked a borrower up, when, and for what purpose.
ui_lookups_from = Starting at
ui_lookups_empty = No look-ups match.
ui_lookups_damaged = Parts of the log are damaged, so this list may be incomplete.
ui_lookups_missing = Node { $node } did not answer, so its look-ups are missing from this list.
ui_lookups_cut = There are more look-ups. Choose a later time to see them.
ui_lookups_no_token = Without a token
ui_lookups_earlier = Earlier
ui_lookups_later = Later
ui_audit_none_yet = No entries match in this part of the log. Continue with the older ones.
ui_log_of_borrower = This person in the logs
ui_log_only_borrower = Only this person
ui_log_borrower_placeholder = Customer or ID number
ui_log_unknown_borrower = This does not name exactly one borrower. Check it, or find the person on the Borrower page and open the log from there.
ui_log_misplaced_identifier = Enter ID, phone and card numbers only under “Borrower”.
ui_log_export = Export all matching entries
# An action in a filter or an export, where one name covers entries with and without a borrower.
ui_log_act =
    { $act ->
        [EXPORT] Data or proof exported
        [REPORT] Report made
       *[other] { $other }
    }

## Translated CSV exports. English ones keep the names that scripts read.

export_column = { $column }
export_yes = true
export_no = false
