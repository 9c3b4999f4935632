## Loans that have lost a dispute

ui_standing_state =
    { $state ->
        [BLOCKED] Blocked
        [DENIED] Denied
       *[UNCOUNTED] Not counted
    }
ui_standing_item = Loan { $loan }: { $states }
ui_standing_latest = Latest report
ui_standing_report = { $state }, as of { $date }
ui_standing_reinstate = Reinstate
ui_standing_notice_hint = The new notice that tells the borrower of this. It must differ from the loan’s earlier notices.
ui_standing_counts_again = The loan counts as running again.
ui_standing_flags_again = Its arrears can be flagged again.
ui_standing_never_counts = The loan still does not count as running, because a dispute has ended that permanently.
ui_purpose_standing = Check of a loan after a dispute

## Loans that their complete list lacks

ui_absent_state =
    { $state ->
        [ENDED] Ended
       *[ABSENT] Absent
    }
ui_absent_item = Overdue loan { $loan } has left its list
ui_purpose_absent = Check of a loan that has left its list
ui_unconfirmed_list =
    { $count ->
        [one] { $count } loan has left the list “{ $name }”, and waits for your confirmation
       *[other] { $count } loans have left the list “{ $name }” at once, and wait for your confirmation
    }
ui_unconfirmed_facts = The list of { $date } has { $received } loans. It lacks { $absent }, of which { $overdue } were overdue.
ui_unconfirmed_explanation = If the list was only a part of the book, do not confirm it: the loans return with the next whole list. If they are no longer outstanding, confirm it. Each then ends with a list that still lacks it after seven days, which lifts the locks that rest on it.
ui_unconfirmed_submit = Confirm that they are no longer outstanding
ui_unconfirmed_done = The absent loans are confirmed.

## What an answer does to a loan

ui_answer_corrected_activity = We have already corrected it: the record ends too
ui_answer_ends_count = The loan stops counting as running, until somebody reinstates it.
ui_answer_blocks = If we report this loan’s arrears again, they are flagged only if they are new, or somebody reinstates the loan.
ui_answer_denies = If we report this loan’s arrears again, they are flagged only if somebody reinstates the loan.
