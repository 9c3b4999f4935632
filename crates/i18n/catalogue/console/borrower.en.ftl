## Searching

ui_search_title = Find a borrower
ui_search_label = Who is it about?
ui_search_placeholder = ID number, phone, customer reference or loan number
ui_search_choose = Choose a purpose
ui_search_consent = Consent reference
ui_search_submit = Look up
ui_search_hint = You can also enter a bank card, passport or permit, or the record reference of a dispute. For a landline or a device, choose its type. Names cannot be searched, because they are never stored.
ui_search_logged = Every look-up is recorded with your name and its purpose.
ui_search_invalid = Enter one identifier, customer reference or loan number.
ui_search_needs_purpose = Choose the purpose of this look-up.
ui_search_needs_consent = Enter the reference of the borrower's consent. It must be short, and must not contain an ID, phone or card number.
ui_search_mistyped = { $value } is not a valid ID number: at least one digit is wrong. Please ask for it again.
ui_search_no_match = No customer or loan has the reference { $value }, and it is not an ID number, mobile number or bank card. Please check it.
ui_search_unchecked = No customer or loan has this reference. If it is an ID number, check every digit before you continue: a mistyped one may be somebody else's.
ui_search_needs_country = No customer or loan has this reference. Please check it. If it is a passport number, also enter the issuing country's code, such as CHN or USA.
ui_search_country = Passport country
ui_search_type = Type
ui_search_any_type = Detect automatically
ui_search_not_of_type =
    { $id_type ->
        [PASSPORT] This country code is not known. Use the three letters on the passport, such as CHN or USA.
       *[other] This is not a valid number of the chosen type. Please check it.
    }
ui_search_ambiguous = This can mean more than one thing.
ui_search_registered = { $identifier } does not identify a person by itself, but it is registered to these customers. Ask the caller who they are.
ui_search_customer = { $customer }: { $measure }
ui_search_only = { $identifier } by itself
ui_search_as = Continue with
# Purposes are written to the look-up log, and must not exceed 64 bytes.
ui_purpose =
    { $purpose ->
        [ENQUIRY] Customer enquiry
        [APPLICATION] Loan application
        [COMPLAINT] Dispute or complaint
       *[COMPLIANCE] Risk or compliance check
    }
ui_purpose_review = Review of a proposed measure
ui_purpose_dispute = Answering a dispute
ui_purpose_approval = Second approval
ui_purpose_remedy = Remedy of a wrongful measure

## Naming a person

ui_subject_customer = Customer { $reference }
ui_subject_of_customer =
    { KNOWN($id_type) ->
        [yes] { $id_type } of customer { $reference }
       *[no] Customer { $reference }
    }
ui_subject_loan = Borrower of loan { $reference }
ui_subject_identifier = { $id_type } { $value }
# For a person who is not a registered customer.
ui_subject_unknown = Borrower #{ $code }
ui_own_member = Our institution
ui_quote = “{ $text }”

## The answer

ui_answer_logged = Look-up recorded
ui_answer_meaning =
    { $measure ->
        [NONE] No measure applies.
        [OBSERVE] Nothing is restricted, but the account is watched more closely.
        [REVIEW] Ask for more proof before lending.
        [REDUCE_LIMIT] The credit limit is lowered.
        [ZERO_LIMIT] The credit limit is zero.
        [FREEZE] No new money can be drawn.
        [LOCK] No credit can be given.
        [CLOSE] The account is to be closed.
       *[other] Ask your administrator to upgrade the console.
    }
ui_answer_until = Until
ui_answer_if_unchanged =
    { KNOWN($next) ->
        [yes] unless repaid or corrected, or more is reported; { $next }
       *[no] unless repaid or corrected, or more is reported
    }
ui_answer_no_end = No end date
ui_own_measure = Our loan system’s own decision
ui_answer_own_until = We lift it
ui_answer_own_how = in our loan system, which must then report the change
ui_answer_own = This is our own decision, as we reported it on { $date }. Without it, “{ $measure }” would apply.
ui_answer_own_stays = Our own decision, “{ $measure }”, stays in force until we lift it in our loan system.
ui_answer_then = then here: { $measure }
ui_answer_why = Why
ui_answer_no_flags = No lender has flagged this person.
ui_manual_action =
    { $kind ->
        [EXEMPTION] Ease here only, to at most “{ $ceiling }”
        [OVERRIDE] Set by hand to “{ $measure }”
        [CONFIRMATION] “{ $measure }” approved
       *[REFUSAL] “{ $measure }” not approved
    }
ui_answer_manual =
    { KNOWN($until) ->
        [yes] { $action }, until { $until } ({ $by }: “{ $why }”).
       *[no] { $action } ({ $by }: “{ $why }”).
    }
ui_answer_yields = That action had no second approval, so it does not hold against “No new drawdown” or a more severe measure.
ui_answer_differs = The consortium's decision is “{ $measure }”. { $cause }
ui_answer_differs_because =
    { $because ->
        [WAITS] Here it awaits approval.
        [REFUSED] Here it was not approved.
        [EXEMPTED] It is eased here only.
        [OVERRIDDEN] Here the measure is set by hand.
        [SIMULATED] This node only simulates, and enforces nothing.
        [GROUP] This customer's group has a lower maximum.
       *[other] Our own rules or unshared flags lead to a different measure.
    }
ui_answer_announced = “{ $measure }” has been announced, and takes effect on { $time }.
ui_answer_ended = “{ $measure }” ended on { $date }, because { $cause }.
ui_answer_disputed = A dispute is open. The end date assumes that it is not answered, so it may change.
ui_answer_dispute_open = A dispute is open.
ui_answer_repayment_helps = Repaying the overdue loans would ease or lift this measure.
ui_answer_verify_identity = This person has reported identity theft. Verify who you are dealing with before you lend or disclose anything.
ui_answer_customer_differs = This identifier belongs to customer { $reference }, for whom “{ $measure }” applies over all of their identifiers.
ui_answer_open_customer = Open the customer
ui_answer_only_identifier = This answer, the letter and any action cover only this { $identifier }. The person may have a measure under their identity document: search by ID number to be sure.
ui_answer_shared = Some of the evidence is on a { $identifier }, which somebody else may have used.
ui_waiting_review = “{ $measure }” is proposed and awaits approval.
ui_waiting_approval = Not in effect until a second person approves: { $action }. Requested by { $by }.
ui_waiting_open = Decide
ui_waiting_flag = Awaits a second person: { $action }
ui_waiting_closed = A request for this item already awaits a second person.
ui_waiting_closed_advice = Nothing more can be sent until it is decided. If it is wrong, ask a reviewer to reject it.
ui_request_withdrawn = Request withdrawn
ui_request_unapproved = Your request did not take effect: { $action }. { $details }
ui_past_arrears = Past arrears that lenders still see

## Flags, loans and the letter

ui_flags_none = There are no current flags.
ui_flag_days =
    { KNOWN($to) ->
        [yes] { $from }–{ $to } days overdue
       *[no] { $from } or more days overdue
    }
ui_flag_severity = { $severity } severity
ui_flag_certainty = reporter's certainty { $percent }%
ui_flag_deadline = answer due
ui_flag_dispute = Dispute
ui_flag_answer = Answer
ui_flag_withdraw = Withdraw
ui_loan_number = Loan number
ui_letter = What to tell the customer
ui_letter_in =
    { $language ->
        [ZH] Show in Chinese
       *[EN] Show in English
    }
ui_letter_title = Notice about your credit status
ui_letter_needs_document = There is no letter, because only an identity document can show that a person is not restricted. Search by ID number, passport or permit.
ui_letter_unreliable = Do not send this letter now: the node's data may be incomplete.
ui_copy = Copy
ui_copied = Copied
ui_print = Print
ui_actions = What you can do
ui_calculation = How this was calculated
ui_person_report_open = Open the report

## Timeline and history

ui_timeline = Timeline
ui_timeline_flag = Flag
ui_timeline_dispute = Dispute
ui_timeline_relief = Repaid, resolved or withdrawn
ui_timeline_dates = Dates and explanation
ui_timeline_now = Now
ui_timeline_planned = planned
ui_timeline_hint = A blue bar shows how long a flag was active. Measures after “Now” are planned, unless something new is reported. The past and the future have different scales. What we enforce can be milder, for example until it is approved.
ui_history = History
ui_history_none = Nothing has happened yet.
ui_history_older = Earlier events ({ $count })
ui_history_truncated = The oldest events may be missing here. The personal data report has all of them.
ui_history_past_arrears = Past arrears reported, as of { $date }
ui_history_flagged = Flagged: { $reason }
ui_history_period = { $count } reports, from { $from } to { $to }
ui_history_disputed = Disputed
ui_history_answered = Dispute closed: { $result }
ui_history_receipt = A lender reported its measure
ui_history_cure_withdrawn = Report withdrawn: { $cure }

## Attributes

ui_attributes = Across all lenders
ui_attributes_none = These figures need an identity document. Search by ID number or customer reference.
ui_attribute_running_loans = Running loans
ui_attribute_overdue_lenders = Lenders with undisputed arrears
ui_attribute_fraud_lenders = Lenders asking to verify
ui_attribute_open_disputes = Open disputes of flags
ui_attribute_days_since_overdue = Days since last arrears
ui_attribute_repaid_lenders = Lenders reporting repayment (others unknown)
ui_attribute_lenders =
    { $kind ->
        [APPLIED] Lenders applied to, within
       *[GRANTED] Lenders that lent, within
    }
ui_attribute_calendar_months = Calendar months in arrears, within
ui_attribute_overdue_months = 30-day periods in arrears, within
ui_months = { $count } months
ui_attribute_hint = This page shows only counts, not which lenders. “+” means that the records do not reach back that far.
