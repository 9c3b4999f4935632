## The last application check

ui_check_title = Last application check
ui_drawdown_title = Last drawdown check
ui_check_verdict = Our last application check, on { $date }, called for this. No measure applies to the account itself.
ui_drawdown_verdict = Our last drawdown check, on { $date }, called for this. No measure applies to the account itself.
ui_check_differs = Our last application check, on { $date }, called for “{ $measure }”, before any manual action.
ui_drawdown_differs = Our last drawdown check, on { $date }, called for “{ $measure }”, before any manual action.
ui_check_past = Our last application check, on { $date }, called for “{ $measure }”. That stopped counting on { $end }.
ui_drawdown_past = Our last drawdown check, on { $date }, called for “{ $measure }”. That stopped counting on { $end }.
ui_check_was = Past: it called for “{ $measure }”
ui_check_counted_until = stopped counting on { $date }
ui_check_none = The counter has no application check by us on this person. Their applications and loans at other lenders are unknown.
ui_check_unavailable = The counter is unavailable, so this page omits our shared applications and loans. A check that called for a measure may be missing too. Try again later.
ui_check_no_measure = The counts called for no measure
ui_check_lenders = Lenders applied to within { $period }
ui_check_shared = Other applicants used the same { $identifier }
ui_check_users = Other users, within
ui_check_few = Fewer than three
ui_check_people =
    { $bound ->
        [AT_LEAST] { $count } or more people
       *[EXACT] { $count } people
    }
ui_check_spread =
    { $bound ->
        [AT_LEAST] at { $lenders } or more; at least { $defaulted } defaulted
       *[EXACT] at { $lenders }; { $defaulted } defaulted
    }
ui_check_shared_hint = Do not give the borrower the numbers in this table: they are about other people. “Defaulted” means that a loan was later written off or 90 days overdue.
ui_check_partial = Note that { $note }.
ui_check_hint = These are the counts at the time of the check. Later applications and disputes show only in a new check.
ui_unknown = Unknown
ui_attribute_activity_unknown = Applications and loans are counted only when an application is checked.

## Disputes

ui_dispute_uncounted = All that can be disputed, here and at other lenders. Their number is unknown until you submit.
ui_dispute_no_preview = The effect on later application checks cannot be previewed.
ui_dispute_identifier_type = Choose a type
ui_dispute_identifier = Number or device ID
ui_dispute_identifier_hint = Copy it from the application. Interlock does not store it, and cannot tell you if it is the wrong one.
ui_dispute_needs_document = This dispute needs the borrower’s identity document. Search by ID number, passport or permit.
ui_dispute_link = Somebody disputes that our applicant may use the { $identifier } in this application. They may not be our applicant. Unless you answer that our record is right, its use stops counting. The application itself stays.
ui_done_identifier = The dispute is open. Uses that their lenders do not confirm in time stop counting.
ui_done_identifier_refused = Nothing was disputed, because we have reached our limit on disputes. Try again tomorrow.

## Sharing, and the state of the counter

ui_sharing_title = Who sees applications and loans
ui_sharing_counter = They go to the counter, and no other lender receives them. A lender checking an applicant gets counts, and the check is logged. The operator sees pseudonyms, including which defaulted or share a phone, card or device, and must not collude with any lender. Flags, and repayments of flagged loans, still go to every member under our name.
ui_sharing_none = They stay at our node, because no counter is in use. Flags, and repayments of flagged loans, go to every member under our name.
ui_import_effect_counter = No effect on measures is shown, because applications and loans at the counter affect only later application checks.
ui_counter_title = Counter
ui_counter_outage = Applications cannot be counted. Flags and look-ups continue, and loan reports reach the counter later.
ui_counter_budget = Identifiers asked about since midnight UTC: { $used } of { $budget }
ui_counter_unsent = Writes waiting to be sent: { $count }
ui_counter_groups = Independent lenders with checks in the last 30 days: { $count }. With fewer than five, counts can reveal a person’s lenders.
ui_error_counter = The counter is unavailable. Try again later, and tell your administrator if this continues.
ui_error_counter_budget = We have used today’s budget at the counter. It is renewed at midnight UTC.

## Reports

report_disputed_identifier = Use of a { $identifier }
report_dispute_undisclosed = Answers not disclosed
report_lenders_concerned = The lenders concerned
report_at_counter = Other lenders' applications, loans and checks, and the links to phones, cards and devices, are not in this report. Ask the operator of the consortium's counter for them.
report_before_counter = Other lenders' applications and loans that this node received directly, without the counter: { $count }.
report_pseudonyms = Pseudonyms at the counter
report_pseudonyms_note = The counter's operator needs these to find the person's records. It verifies the person's identity and has a second lender confirm the pseudonyms, so it learns whose they are.

## The demo

demo_example_ring = a fraud ring: eight others applied from the device { $device }
