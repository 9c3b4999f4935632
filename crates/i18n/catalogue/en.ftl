### All translated text, in Fluent syntax (https://projectfluent.org). Every language has the same
### entries in the same order: letters to borrowers, shared terms, explanations for staff, reports,
### node diagnostics, doctor, the demo.
###
### To review or change the wording:
### - Edit the text after "=" or after a [VARIANT]. Lines that start with "#" are comments.
### - { $name } is filled in by the program. It can be moved, but not renamed or removed.
### - "->" picks one of the variants below it; "*" marks the one used when no other matches.
### - KNOWN($name) is "yes" if that value exists, for example an end date.

## Letters to borrowers
##
## The text of GetNotice and `interlock explain --borrower`, in order. A letter never shows risk
## points. $lender is the member that sends it. Dates are YYYY-MM-DD in the node's time zone.

# $measure is notice_measure.
notice_applies =
    { KNOWN($since) ->
        [yes] What applies to you at { $lender } since { $since }: { $measure }.
       *[no] What applies to you at { $lender }: { $measure }.
    }
# Replaces notice_applies if the lender has reported a more severe measure of its own. One of the next two entries follows.
notice_own_measure = What applies to you at { $lender }: { $measure }. This is our own decision, as we reported it on { $date }. Contact us to have it reviewed.
notice_also_applies =
    { KNOWN($since) ->
        [yes] Separately, a milder measure has applied since { $since }: { $measure }. The rest of this notice is about that measure.
       *[no] Separately, a milder measure applies: { $measure }. The rest of this notice is about that measure.
    }
# Replaces notice_measure for OBSERVE in notice_also_applies, where the lender's own measure does restrict.
notice_monitored = your account is monitored more closely
notice_nothing_else =
    { $because ->
        [OVERRIDDEN] A person has reviewed the reports that lenders share, and decided that they lead to no further measure here.
        [EXEMPTED] A person has reviewed the reports that lenders share, and decided that they lead to no further measure here.
        [REFUSED] A person has reviewed the reports that lenders share, and decided that they lead to no further measure here.
        [WAITS] The reports that lenders share have led to no further measure here so far. One awaits approval by a person.
       *[DECIDED] The reports that lenders share lead to no further measure here.
    }
notice_measure =
    { $measure ->
        [OBSERVE] your account is monitored more closely; nothing is restricted
        [REVIEW] we ask you for more proof before we decide on credit
        [REDUCE_LIMIT] your credit limit is reduced
        [ZERO_LIMIT] your credit limit is set to zero
        [FREEZE] you cannot draw on your credit
        [LOCK] we cannot offer you credit at present
        [CLOSE] your account is closed
       *[NONE] no restriction
    }
# Replaces notice_measure if the measure rests on a victim marker alone.
notice_identity_check = for your protection, we verify your identity before we lend
# Only if an earlier measure has ended. $cause is notice_end_cause.
notice_ended = The previous measure ended on { $date }: { $cause }.
notice_end_cause =
    { $cause ->
        [RAN_OUT] the reports behind it are too old to count
        [REPLACED] the report was updated
        [CURED] the missing information was verified
        [REPAID] a lender reported a repayment
        [DISPUTED] a dispute was opened
        [UNANSWERED] a dispute was not answered in time
        [RECALLED] it was based on a mistake
        [MISTAKE] it was based on a mistake
        [UPHELD] a dispute was upheld
       *[WITHDRAWN] the report was withdrawn
    }
# Replaces notice_ended if a victim marker ended.
notice_protection_ended = Your protection against identity theft ended on { $date }.
notice_reasons = The principal reasons, most important first, and who reported them:
# Replaces notice_reasons if the reports did not decide the measure.
notice_reports = Reports on file, and who made them:
# One of up to four items. $reason is notice_reason; $reporters is a list of notice_contact.
# $earlier dates late payments that the same lenders have reported only as history.
notice_reason_item =
    { KNOWN($earlier) ->
        [yes] { "  " }{ $number }. { $reason }, first observed on { $earlier } in past records, and on { $since } in current reports; reported by { $reporters }; last reported on { $last }
       *[no] { "  " }{ $number }. { $reason }, first observed on { $since }; reported by { $reporters }; last reported on { $last }
    }
notice_arrears = Late payments reported in your name:
# One line per loan. Members share only a range of days. $repayment is one of the next three entries.
notice_arrears_item =
    { KNOWN($to) ->
        [yes] { "  " }- On { $date }, a loan from { $lender } was { $from } to { $to } days overdue. { $repayment }
       *[no] { "  " }- On { $date }, a loan from { $lender } was at least { $from } days overdue, or had been written off. { $repayment }
    }
notice_arrears_repaid = The lender reported on { $date } that the overdue amount had been repaid.
notice_arrears_unpaid = The lender has not reported it as repaid.
notice_arrears_past = This is a past record, which does not show whether the loan was repaid.
# Replaces notice_arrears_item for a loan of our own, whose exact days are known.
notice_arrears_exact = { "  " }- On { $date }, a loan from { $lender } was { $days } overdue. { $repayment }
# If an earlier report of the loan was more severe. $item is notice_arrears_item.
notice_arrears_peak =
    { KNOWN($exact) ->
        [yes] { $item } On { $date }, it had been { $exact } days overdue.
       *[no] { $item } An earlier report, for { $date }, classed it as at least { $from } days overdue.
    }
# Follows an item with a report that is not on an identity document. $identifier is notice_identifier.
notice_shared_identifier = { "     " }This includes a report on a { $identifier } linked to you. It may concern someone else who has used that { $identifier }.
notice_identifier =
    { $id_type ->
        [PHONE] phone number
        [BANK_CARD] bank card
       *[DEVICE] device
    }
# FRAUD_SUSPECTED must not accuse the reader, who may be a victim of identity theft.
notice_reason =
    { $reason ->
        [OVERDUE] a payment is late
        [MULTI_PLATFORM_BORROWING] borrowing on many platforms within a short time
        [ABNORMAL_OPERATION] unusual activity on an account
        [FRAUD_SUSPECTED] fraud is suspected in an application made in your name, which has to be verified
        [IDENTITY_STALE] identity documents are out of date
        [INCOME_INSUFFICIENT] income no longer supports the credit limit
        [POLICY_CHANGE] a platform changed its own rules
        [SYSTEM_FAULT] a platform's own system was at fault
        [IDENTITY_THEFT_VICTIM] protection against identity theft
       *[OTHER] another reason
    }
# Counted applications and loans. $lenders says how many lenders, never which; see the shared terms.
notice_applications =
    { KNOWN($until) ->
        [yes] Credit was applied for at { $lenders } within { $period }. This counts until { $until }.
       *[no] Credit was applied for at { $lenders } within { $period }.
    }
notice_loans =
    { KNOWN($until) ->
        [yes] Within { $period }, { $lenders } gave you loans that are not repaid. This counts until { $until }.
       *[no] Within { $period }, { $lenders } gave you loans that are not repaid.
    }
# What scorecard attributes show. $reporters is a list of notice_contact.
notice_scored_arrears = Your history shows late payment, last observed on { $date }. It stays there after repayment, and lenders may use it when they assess an application. If it is wrong, ask for a correction from: { $reporters }.
notice_scored_activity = Lenders can see how many lenders you have recently applied to or borrowed from, and may use that when they assess an application.
# For a victim of identity theft. $reporters is a list of notice_contact.
notice_protection = At your request, you are protected against identity theft until { $until }: lenders are asked to verify that applications in your name are yours. This is not a negative record. To renew or end the protection, contact { $reporters }.
# Replaces notice_protection if no marker is on an identity document. $identifier is notice_identifier.
notice_shared_protection = A { $identifier } linked to you is protected against identity theft until { $until }, at the request of one of its users: lenders are asked to verify who applies with it. This is not a negative record. For details, contact { $reporters }.
# A future measure, where its wording differs from $current, which is its notice_measure.
notice_next_measure =
    { $measure ->
       *[other] { $current }
    }
# $measure is notice_next_measure.
notice_next_change = This measure changes on { $date }, unless new reports arrive. From then on, { $measure }.
# Replaces notice_next_change if the next measure is less severe.
notice_next_milder = This measure is replaced by a milder one on { $date }, unless new reports arrive. Under the new measure, { $measure }.
notice_next_lifted = This measure ends on { $date }, unless new reports arrive.
notice_own_stays = However, our own decision stays in force until we change it: { $measure }. Contact us to have it reviewed.
notice_no_change = No automatic change is scheduled.
# While a dispute is open, the next change assumes that it lapses.
notice_depends_on_dispute = The answer to your dispute may change the measure and this date.
# Only if repayment would lower the measure under the policy.
notice_repayment_helps = Repaying helps: once the lenders report that you have repaid, this measure is eased or lifted automatically.
# Discloses whether the decision was automated.
notice_decided_by =
    { $because ->
        [CONFIRMED] This measure was decided by a program and confirmed by a person.
        [OVERRIDDEN] A person decided it.
        [EXEMPTED] A person looked at it and limited what applies.
        [REFUSED] A person looked at it and limited what applies.
        [GROUP] This measure was decided by a program, which limits what applies to you.
        [WAITS] This measure was decided by a program. A more severe measure awaits approval by a person.
        [SIMULATED] The program is being tested, and nothing is applied.
       *[DECIDED] This measure was decided by a program. You may ask for a person to look at it.
    }
# For a restriction other than DECIDED, whose text already offers a review.
notice_ask_review = If you disagree, you may ask us to review this decision.
# A dispute that waits for a second person. On a phone, card or device, it may be from another user.
notice_dispute_pending = On { $since } we received a dispute of { $about }. We are checking it, and it has no effect yet. Unless we decline it, it will take effect by { $deadline }, and the lender must then answer.
# One line per dispute. $about is one of the next three entries.
notice_dispute_open = On { $since } we received your dispute of { $about }. The answer is due by { $deadline }; without one, the disputed information no longer counts, unless the lender reports it again.
notice_disputed_report = the report by { $lender } on { $case } ({ $reason })
# If the case number is unknown, as at another lender. $reference is the start of the flag's id.
notice_disputed_unnumbered = the report made by { $lender } on { $date } ({ $reason }; reference { $reference })
notice_disputed_activities =
    { $count ->
        [one] { $count } application or loan
       *[other] { $count } applications or loans
    }
# $result is notice_dispute_result. $again is known while a new dispute would be refused.
notice_dispute_closed =
    { KNOWN($again) ->
        [yes] Your dispute of { $about }, received on { $since }, { $result }. It cannot be disputed again before { $again }.
       *[no] Your dispute of { $about }, received on { $since }, { $result }.
    }
# Nothing that the dispute covers counts. $identifier is known for a report that is not on an identity document.
notice_dispute_moot =
    { KNOWN($identifier) ->
        [yes] On { $since }, you or another user of your { $identifier } disputed { $about }. That report has been withdrawn or has expired, and no longer counts.
       *[no] On { $since } we received your dispute of { $about }. That report has been withdrawn or has expired, and no longer counts.
    }
# These two replace the others for a report that is not on an identity document. $identifier is notice_identifier.
notice_shared_dispute_open = On { $since }, you or another user of your { $identifier } disputed { $about }. The answer is due by { $deadline }; without one, the disputed information no longer counts, unless the lender reports it again.
notice_shared_dispute_closed =
    { KNOWN($again) ->
        [yes] On { $since }, you or another user of your { $identifier } disputed { $about }. The dispute { $result }. It cannot be disputed again before { $again }.
       *[no] On { $since }, you or another user of your { $identifier } disputed { $about }. The dispute { $result }.
    }
notice_dispute_result =
    { $outcome ->
        [UPHELD] was upheld on { $date }: the disputed information no longer counts, unless the lender reports it again
        [REJECTED] was rejected on { $date }: the lender confirmed the information
        [RETRACTED] was rejected on { $date }, but the lender has withdrawn that report, and it no longer counts
        [CORRECTED] was closed on { $date }: the lender says that it has corrected the information
       *[LAPSED] was not answered by { $date }: the disputed information no longer counts, unless the lender reports it again
    }
# Replaces notice_dispute_result if the lender has reported the same case again. notice_reported_again follows.
notice_dispute_past_result =
    { $outcome ->
        [UPHELD] was upheld on { $date }, and the disputed information stopped counting then
       *[LAPSED] was not answered by { $date }, and the disputed information stopped counting then
    }
# Must hold for new arrears too. $about is what was disputed: a flag of arrears, another flag, or one or more activities.
notice_reported_again =
    { $about ->
        [ARREARS] However, the lender reported this loan as overdue again on { $date }. The result of the dispute does not apply to that new report.
        [ACTIVITY] However, the lender reported it again on { $date }. The result of the dispute does not apply to that new report.
        [ACTIVITIES] However, at least one of them was reported again on { $date }. The result of the dispute does not apply to new reports.
       *[FLAG] However, the lender reported the same case again on { $date }. The result of the dispute does not apply to that new report.
    }
# Replaces notice_reported_again if only the lender that made the report can tell whether it is the same case.
notice_similar_report =
    { $about ->
        [ACTIVITY] On { $date }, the lender reported an application or loan with the same date. We cannot tell whether it is the disputed one.
        [ACTIVITIES] On { $date }, one of these lenders reported an application or loan with the same date as a disputed one. We cannot tell whether it is the same one.
       *[FLAG] On { $date }, the lender made another report of this kind. We cannot tell whether it is about the same case; the lender can.
    }
# Only if a dispute would open. $which and $within are the next two entries.
notice_how_to_dispute = How to dispute{ $which }: tell { $lender } what is wrong. We pass your dispute to the lender that made the report. Evidence is not passed on with it: please send any documents to that lender yourself. While the dispute is open, the report may count for less. Without an answer { $within }, the report no longer counts, unless the lender reports it again. You may also ask that lender to correct it.
# $items numbers the reasons with a report that can be disputed. It is known if others may not be.
notice_dispute_which =
    { KNOWN($items) ->
        [yes] { " " }a report in item { $items } that you have not yet disputed
       *[no] { "" }
    }
notice_dispute_within =
    { KNOWN($days) ->
        [yes] within { $days }
       *[no] in time
    }
# While the member's daily limit of disputes is used up.
notice_disputes_resume = We have reached our daily limit for passing on disputes. To open a new one, contact us after { $time }.
# Replaces notice_how_to_dispute if no listed report can be disputed now.
notice_ask_reporter = If you have new evidence, send it to the lender that made the report.
notice_applies_to_account = Your account at { $lender } is not restricted. Each application for credit is checked separately.
notice_applies_to_drawdowns = Your account at { $lender } is not restricted, but each drawdown is checked separately.
notice_check = When we checked your application on { $date }, a program found the following, which can lead to a review of an application or to a lower limit.
notice_drawdown_check = When we checked your drawdown on { $date }, a program found the following, which can lead us to ask for more proof or to pay out less.
notice_check_degraded =
    { $kind ->
        [DRAWDOWN] When we checked your drawdown on { $date }, our own system could not confirm that its records were up to date, so it called for a review. This says nothing about you. You may ask us to check again.
       *[APPLICATION] When we checked your application on { $date }, our own system could not confirm that its records were up to date, so it called for a review. This says nothing about you. You may ask us to check again.
    }
# Only if the check would have been milder without the running loans.
notice_check_repayment_helps = Repaying helps: once a lender reports that you have repaid one of these loans, later checks no longer count it as a running loan.
# Replaces the end date in notice_applications and notice_loans once it has passed.
notice_check_ended = { $finding } This stopped counting on { $date }.
notice_check_ask_review = If you disagree, you may ask us to review the result of this check.
# $identifier is notice_identifier.
notice_check_shared = The { $identifier } in your application has also been used in applications by other people. If it is not yours, or they should not have used it, tell us: we will dispute it with all lenders concerned.
notice_check_unknown = This notice does not cover the checks of your applications, which we cannot retrieve at the moment. Please ask us again later.
notice_disputes_unknown = This notice does not cover any disputes of your applications and loans, which we cannot retrieve at the moment. Please ask us again later.
notice_identifier_disputed = On { $since }, you disputed the use of a { $identifier }. After { $deadline }, those uses count only if their lenders have confirmed them.
notice_how_to_dispute_activity = If an application or a loan is not yours, tell us: we will dispute it with all of these lenders at once.
# $contact is notice_contact.
notice_questions = Contact: { $contact }
# A member's name and its borrower_contact.
notice_contact =
    { KNOWN($contact) ->
        [yes] { $name }, { $contact }
       *[no] { $name }
    }

## Shared terms: measures, reasons and severities
##
## The names that staff see. English keeps the API names, which commands take as arguments. A value
## that only a newer node knows is shown as it is.

measure = { $measure }
reason = { $reason }
severity = { $severity }

## Shared terms: quantities and lists

lenders =
    { $count ->
        [one] { $count } lender
       *[other] { $count } lenders
    }
days =
    { $count ->
        [one] { $count } day
       *[other] { $count } days
    }
hours =
    { $count ->
        [one] { $count } hour
       *[other] { $count } hours
    }
minutes =
    { $count ->
        [one] { $count } minute
       *[other] { $count } minutes
    }
seconds =
    { $count ->
        [one] { $count } second
       *[other] { $count } seconds
    }
separator_comma = { ", " }
separator_items = { ", " }
separator_remarks = { "; also, " }
separator_reasons = { ", " }
separator_semicolon = { "; " }

## Explanations for staff: summary
##
## The text of `interlock explain` on a terminal, in order. "Here" means this member, as opposed to
## the consortium. Times are in the reader's time zone.

# $time is known if the reader asked about another time. $meaning and $how are the next entries.
explain_headline =
    { KNOWN($time) ->
        [yes]
            { KNOWN($how) ->
                [yes] { $measure } here at { $time }{ $meaning } ({ $how })
               *[no] { $measure } here at { $time }{ $meaning }
            }
       *[no]
            { KNOWN($how) ->
                [yes] { $measure } here{ $meaning } ({ $how })
               *[no] { $measure } here{ $meaning }
            }
    }
# Empty in a language whose names for the measures explain themselves.
explain_meaning =
    { $measure ->
        [NONE] : no restriction
        [OBSERVE] : monitor closely, no restriction
        [REVIEW] : ask for more proof
        [REDUCE_LIMIT] : a lower credit limit
        [ZERO_LIMIT] : a credit limit of zero
        [FREEZE] : no new drawdown
        [LOCK] : no credit at all
        [CLOSE] : close the account
       *[other] { "" }
    }
explain_how_own = our loan system’s own decision; without it: { $measure }
explain_how =
    { $because ->
        [CONFIRMED] approved manually
        [WAITS] { $decided } awaits approval
        [REFUSED] { $decided } was not approved
        [EXEMPTED] eased here only
        [OVERRIDDEN] set by hand, here only
        [SIMULATED] simulated mode, nothing is enforced
        [GROUP] the maximum for this customer group
       *[other] { $because }
    }
explain_period_open =
    { KNOWN($since) ->
        [yes] since { $since }, no end date
       *[no] no end date
    }
explain_period_lifted =
    { KNOWN($since) ->
        [yes] since { $since }, until { $until }, then no restriction
       *[no] until { $until }, then no restriction
    }
explain_period_followed =
    { KNOWN($since) ->
        [yes] since { $since }, until { $until }, then { $next }
       *[no] until { $until }, then { $next }
    }
# A manual action expires.
explain_period_expires =
    { KNOWN($since) ->
        [yes] since { $since }, until { $until }
       *[no] until { $until }
    }
# The next measure is not known.
explain_period_changes =
    { KNOWN($since) ->
        [yes] since { $since }, until { $until }
       *[no] until { $until }
    }
# Each reason is one of the next three entries.
explain_reasons =
    { KNOWN($others) ->
        [yes] because of { $others } and { $last }
       *[no] because of { $last }
    }
explain_reason_reported =
    { KNOWN($lenders) ->
        [yes] { $reason } ({ $lenders })
       *[no] { $reason }
    }
explain_reason_applications = applications to { $lenders } within { $period }
explain_reason_loans = open loans from { $lenders } within { $period }
# $identifier is notice_identifier.
explain_reason_shared = a { $identifier } that other applicants have used
# $reasons is explain_reasons.
explain_check_summary = the application check of { $time } called for { $measure }, { $reasons }
explain_drawdown_summary = the drawdown check of { $time } called for { $measure }, { $reasons }
explain_check_ended = { $summary }; that stopped counting on { $time }
explain_consortium =
    { KNOWN($since) ->
        [yes] consortium: { $measure } since { $since }
       *[no] consortium: { $measure }
    }
explain_consortium_pending =
    { KNOWN($until) ->
        [yes] consortium: { $measure }, not yet in force; { $effective } until { $until }
       *[no] consortium: { $measure }, not yet in force; { $effective }
    }
explain_earlier =
    { KNOWN($since) ->
        [yes] earlier: { $measure } from { $since } to { $until }; it ended because { $cause }
       *[no] earlier: { $measure } to { $until }; it ended because { $cause }
    }
explain_end_cause =
    { $cause ->
        [RAN_OUT] its flags expired or decayed
        [REPLACED] a flag was updated
        [CURED] the missing information was verified
        [REPAID] a lender reported a repayment
        [DISPUTED] a dispute is open
        [UNANSWERED] a dispute was not answered in time
        [RECALLED] its flags were recalled in bulk
        [MISTAKE] a flag was withdrawn as a mistake
        [UPHELD] a dispute was upheld
       *[WITHDRAWN] a flag was withdrawn
    }

## Explanations for staff: notes

explain_note = note: { $note }
explain_note_counts_partial = the counts of applications and loans may be too low, because new ones are not shared through the feeds
explain_note_check_partial = the counts of the last check may be too low, because some applications and loans could not be counted then
explain_note_check_raised = the last check gave a stricter answer through no fault of the borrower, only because the node was degraded: { $reasons }
explain_note_check_degraded = the last check may have been wrong, because the node was degraded: { $reasons }
# $problem is in English.
explain_note_counter = applications and loans are unknown, and the last check may be missing: { $problem }
# Empty, and then not shown, in a language whose name for the reason already says this.
explain_note_suspicion = FRAUD_SUSPECTED is a suspicious application to verify, not proof
# $effective is known if it differs from $measure.
explain_note_own_decision =
    { KNOWN($effective) ->
        [yes] our own decision is { $measure } ({ $effective } is in force): it also counts our flags that are not shared, ignores placeholders, and does not count us as a peer
       *[no] our own decision is { $measure }: it also counts our flags that are not shared, ignores placeholders, and does not count us as a peer
    }
explain_note_own_measure = we apply { $measure } ourselves, as we reported for { $time }: it stays until we report a change
explain_note_verify_identity = verify identity before lending: this person has reported identity theft. The marker is not an accusation
explain_note_simulated = this node is in simulated mode: it enforces nothing
explain_note_would_apply = without simulation, { $measure } would apply
explain_note_disputed = flag { $flag } is disputed: { $issuer } must answer before { $deadline }, or the flag lapses
explain_note_count_once = { $issuer } has { $count } flags for { $reason }: only the one with the most points counts
explain_note_split_evidence = the evidence is under several tags (different identifiers or peppers). Tags are not added up: the rules below show the most severe one.
explain_note_held =
    { $count ->
        [one] { $count } flag is over the quota and is held until enough lenders accept it
       *[other] { $count } flags are over the quota and are held until enough lenders accept them
    }
explain_note_stale = this answer may be out of date: no recent contact with { $members }
explain_note_upgrade = this node cannot read charter version { $version }: it receives no new records until it is upgraded
explain_note_catching_up =
    { $count ->
        [one] this node is still fetching { $count } record: lender counts may be too low
       *[other] this node is still fetching { $count } records: lender counts may be too low
    }

## Explanations for staff: flags and their points
##
## Keep column titles and cells short: each table must fit 80 columns.

explain_flags = flags about this person
explain_no_flags = no flags about this person
column_flag = FLAG
column_lender = LENDER
column_reason = REASON
column_severity = SEVERITY
column_observed = OBSERVED
column_flag_count = COUNT
explain_dates = { $from } to { $to }
explain_note_periods = repeated flags that have ended are shown as periods, each with the id of its last flag; --all-flags lists them all
column_identifier = IDENTIFIER
column_case = CASE
explain_points = risk points of each flag (more points, more risk)
column_up_to = UP TO
column_points = POINTS
column_calculation = CALCULATION
explain_calculation =
    { KNOWN($factors) ->
        [yes] base { $base } × { $factors }
       *[no] base { $base }
    }
# The reporter's certainty. "Confidence" would be misread as trust in the borrower.
explain_factor_confidence = certainty { $percent }%
explain_factor_trust = trust { $percent }%
explain_factor_decay = decay { $percent }%
explain_factor_cured = cured { $percent }%
explain_history = past arrears: counted for attributes only
explain_not_counted =
    { $standing ->
        [NOT_YET] not counted: not yet in effect
        [EXPIRED] not counted: expired
        [TAKEN_BACK] not counted: withdrawn
        [REPLACED] not counted: replaced by a newer flag
        [SETTLED] not counted: its dispute is settled
        [ECHO] not counted: it repeats another flag
        [HELD] not counted: held, over the quota
        [REASON_UNNAMED] not counted: this reason is not in the policy
        [NOT_PROPAGATED] not counted: this reason is not shared
       *[other] not counted: { $standing }
    }

## Explanations for staff: rules, applications and loans

explain_rules = thresholds of each measure (current/required)
column_measure = MEASURE
column_witnesses = LENDERS
column_peers = PEERS
column_exit_points = KEPT AT
column_missing = STILL MISSING
# The cells under column_missing.
explain_rule_met = nothing
explain_rule_unmet = { $missing }
# Not enough to trigger the measure, but enough to keep it.
explain_rule_kept = { $missing } (kept if active)
explain_missing_points =
    { $count ->
        [one] { $count } point
       *[other] { $count } points
    }
explain_missing_witnesses =
    { $count ->
        [one] { $count } lender
       *[other] { $count } lenders
    }
explain_missing_peers = { $share } of peers
explain_activities =
    { $loans ->
        [one] borrowing: applied to { $lenders } within { $period }, { $loans } open loan
       *[other] borrowing: applied to { $lenders } within { $period }, { $loans } open loans
    }
explain_activities_before_counter = borrowing that was shared before the switch to the counter
explain_no_check = borrowing: unknown, because no application check is on record here
explain_check =
    { $loans ->
        [one] last check, { $time }: applied to { $lenders } within { $period }, { $loans } open loan
       *[other] last check, { $time }: applied to { $lenders } within { $period }, { $loans } open loans
    }
explain_shared = other users of that application's phones, cards and devices
column_other_people = OTHER PEOPLE
column_defaulted = DEFAULTED
explain_fewer_than_three = fewer than 3
explain_at_least = at least { $count }
column_activity = COUNTED
column_within = WITHIN
column_lenders = LENDERS
column_needed = NEEDED
column_until = UNTIL
explain_activity_kind =
    { $kind ->
        [APPLIED] applications
        [GRANTED] loans
       *[other] { $kind }
    }

## Explanations for staff: history, ids and footer

explain_changes = changes to the consortium's decision
explain_no_changes = the consortium has never decided on a measure for this person
column_time = AT
column_from = FROM
column_to = TO
column_evidence = BECAUSE OF
explain_planned = planned
explain_flag = flag { $number }
explain_activity_count =
    { $count ->
        [one] { $count } application or loan
       *[other] { $count } applications or loans
    }
explain_actions = manual actions here
# $action is the next entry; $by is who acted, and $why the reason they gave.
explain_action =
    { KNOWN($until) ->
        [yes] { $action } until { $until }; { $by }: { $why } (entry { $entry } of the audit log)
       *[no] { $action }; { $by }: { $why } (entry { $entry } of the audit log)
    }
explain_action_kind =
    { $kind ->
        [EXEMPTION] eased here: { $measure } at most
        [OVERRIDE] set by hand: { $measure }
        [CONFIRMATION] approved: { $measure }
        [REFUSAL] not approved: { $measure }
       *[other] { $kind }: { $measure }
    }
explain_ids = ids (for other commands, such as interlock dispute open)
explain_borrower = borrower
explain_as_of =
    { KNOWN($zone) ->
        [yes] as of { $time } ({ $zone } time)
       *[no] as of { $time }
    }
degraded = the node is degraded, so its answers may be wrong: { $reasons }
degraded_reason =
    { $reason ->
        [BEHIND] it has not caught up
        [ISOLATED] it hears no peer
        [CLOCK] its clock is wrong or unconfirmed
        [DISK] its disk is full
        [MISSING_PEPPER] it lacks a pepper
        [MISSING_CONTENT] it is still fetching statements
        [UNREADABLE_CHARTER] it needs an upgrade to read the charter
        [REMOVED] its feed was retired or its member removed
        [NO_DATABASE] it cannot reach its cluster's database
        [REPLICATION_LAG] it may lack its cluster's latest writes
        [NO_LEADER] its cluster has no leader
        [DIVERGED] it cannot follow its cluster's log
        [CONFIGURATION] its settings differ from the leader's
        [DATA_LOSS] its store has lost commits, and may lack customers and manual actions
       *[other] a reason that this program does not know
    } ({ $reason })
explain_clock_warning = this node's clock is wrong ({ $state }: { $problem }): a measure may be missing, or may have ended
explain_note_incomplete = This result may be incomplete: { $problem }.

## Reports: shared terms
##
## The pages of `interlock report`. Borrowers and auditors read them, so English uses plain words
## instead of API names. Times are in the node's time zone.

report_reason =
    { $reason ->
        [OVERDUE] Overdue payment
        [MULTI_PLATFORM_BORROWING] Borrowing from many lenders
        [ABNORMAL_OPERATION] Unusual account activity
        [FRAUD_SUSPECTED] Suspicious application, please verify
        [IDENTITY_STALE] Outdated identity details
        [INCOME_INSUFFICIENT] Insufficient income
        [POLICY_CHANGE] Change of lender's rules
        [SYSTEM_FAULT] Lender's system fault
        [IDENTITY_THEFT_VICTIM] Identity theft protection
        [OTHER] Other reason
       *[other] { $reason }
    }
report_severity =
    { $severity ->
        [LOW] Low
        [MEDIUM] Medium
        [HIGH] High
        [CRITICAL] Critical
       *[other] { $severity }
    }
report_taken_back =
    { $because ->
        [MISTAKE] Withdrawn as a mistake
        [UPHELD] Dispute upheld
        [UNANSWERED] Lapsed: dispute not answered
        [REPAID] Withdrawn after repayment
        [WITHDRAWN] Withdrawn
       *[other] { $because }
    }
report_dispute_result =
    { $result ->
        [OPEN] Awaiting answer
        [UPHELD] Upheld
        [CORRECTED] Corrected
        [REJECTED] Rejected
        [LAPSED] Not answered in time
        [MOOT] The record no longer counts
       *[other] { $result }
    }
report_ground =
    { $ground ->
        [NOT_MINE] Ground: not the borrower's
        [REPAID] Ground: already repaid
        [WRONG_DETAILS] Ground: wrong details
       *[OTHER] Ground: other
    }
# The kind of an audit entry.
report_act =
    { $act ->
        [CONFIRMED] Measure approved
        [REFUSED] Measure not approved
        [EXEMPTED] Eased here only
        [OVERRIDDEN] Set by hand
        [LIFTED] Manual action cancelled
        [ACTION_MOVED] Manual action moved to new identifiers
        [ACTION_LEFT] Manual action left on earlier identifiers
        [ACTION_RELEASED] Manual action removed from wrong identifiers
        [APPROVAL_REQUESTED] Approval requested
        [APPROVAL_GRANTED] Request approved
        [APPROVAL_REJECTED] Request rejected
        [APPROVAL_EXPIRED] Request expired
        [APPROVAL_DROPPED] Request dropped, because the case has changed
        [APPROVAL_TIMED_OUT] Dispute took effect without an answer
        [FLAG_RAISED] Flag raised
        [CURE] Repayment or verification reported
        [RECEIPT] Enforced measure reported
        [ACTIVITY] Application or loan recorded
        [LOAN_REPORTED] Loan reported
        [LOAN_CORRECTED] Loan report corrected
        [LOAN_REINSTATED] Loan reinstated
        [ABSENT_LOAN_ENDED] Loan ended, because its list lacks it
        [LOAN_REPORTED_IN_ERROR] Loan withdrawn as an error
        [CUSTOMER_REGISTERED] Customer registered or changed
        [CUSTOMER_CORRECTED] Customer's identifiers corrected
        [CUSTOMER_GROUP_CHANGED] Customer's group changed
        [CUSTOMER_REMOVED] Customer removed
        [APPROVAL_BYPASSED] Emergency action without a second person
        [BRAKE_LET_THROUGH] Measures approved in bulk
        [BRAKE_KEPT_BACK] Measures refused in bulk
        [DISPUTE] Dispute opened
        [RESOLVE] Dispute answered
        [WITHDRAW] Record withdrawn
        [ERASE] Record erased
        [FLAG] Identity theft protection requested
        [EXPORT] Proof exported
        [REPORT] Personal report made
        [REMEDIED] Wrongful measure remedied
        [BORROWER_TOLD] Borrower told the result
        [ITEM_TAKEN] Work item taken
        [ITEM_HANDED_OVER] Work item handed over
        [ITEM_RELEASED] Work item released
       *[other] { $act }
    }
report_disputed_activities = Applications and loans: { $count }
report_case_note = Case { $case }
report_unnamed_lender = Another lender
report_none = None.
report_made_at = { $time } (all times are in { $zone })
# $warning is the entry `degraded`.
report_warning = Warning: { $warning }.
report_data_lost = This node has lost data, for example through a restore from backup. Customers, loans, manual actions, audit entries, look-ups and other history may be missing.
report_lost_period = Entries may be missing
report_lost_between = from { $since } to { $until }
report_lost_until = up to { $until }
report_simulated = This node is in simulated mode and enforces no measures.

## Reports: labels and column titles

report_lender = Lender
report_made = Generated
report_made_by = Generated by
report_period = Period
report_contact = Contact
report_customer = Customer reference
report_identifiers = Identifiers searched
report_identifier = Identifier
report_enforced = Enforced here
report_would_enforce = Simulated, not enforced
report_consortium = Consortium's decision
report_since = Since
report_own_measure = Our own decision, until we lift it
report_next_change = Next change
report_reasons = Main reasons
report_protection = Identity theft protection
report_time = Time
report_reported = Reported
report_reason_title = Reason
report_measure_title = Measure
report_lender_measure = Lender's measure
report_state = Status
report_points = Risk points
report_content = Content
report_case = Case number
report_as_of = As of
report_kept_until = Kept until
report_closed = Closed
report_opened = Opened
report_respondent = To be answered by
report_about = Disputed record
report_deadline = Deadline
report_result = Result
report_change_scope = Kind
report_from = Before
report_to = After
report_action = Action
report_by = By
report_why = Reason given
report_audit_number = Audit entry
report_caller = Account
report_purpose = Purpose
report_consent = Consent
report_answer = Answer
report_total = Total
report_imposed = Imposed
report_eased = Eased
report_lifted = Lifted
report_corrected = Lifted
report_time_to_lift = Time to lift
report_worst_measure = Most severe measure meanwhile
report_disputes = Disputes
report_scope = What this report does not contain

## Reports: one person
##
## In the order of the page. The warnings come first, and only if they apply.

report_person_title = Personal data report
report_customer_group =
    { KNOWN($group) ->
        [yes] { $customer } (group { $group })
       *[no] { $customer }
    }
report_id_type =
    { $id_type ->
        [ID_NUMBER] ID number
        [PHONE] Phone
        [BANK_CARD] Bank card
        [DEVICE] Device
        [PASSPORT] Passport
        [TRAVEL_PERMIT] Travel permit
        [RESIDENCE_PERMIT] Residence permit
        [TAG] Unknown type
       *[other] { $id_type }
    }
# For a person with several identifiers of one type.
report_numbered = { $name } { $number }
report_identifier_tag = { $identifier } (tag { $tag })
report_no_lookup_log = This node keeps no look-up log, so the report cannot show who looked this person up.
report_lookup_log_incomplete = Parts of the look-up log are damaged, unavailable or could not be written. Some look-ups may be missing.
report_tags_missing = Some records may be missing: the node lacks one of the keys that tags are made with, or the customer has not been imported since the key changed.
report_given_by_tag = The person was named by a tag. Records from before or after a key change may be missing; search by identity document to find them.
report_no_document = No identity document was given. Loans, customer details and records that are filed under one may be missing.
report_journal_trimmed = Older changes of measures were deleted at the end of their retention period, and are not listed.
report_changes_after = Changes up to { $date } may have been deleted.
report_shared_identifier = Some entries are not filed under an identity document. Phones, cards and devices can be shared, so those entries may concern someone else.
report_status = Current status
report_because =
    { $because ->
        [DECIDED] Decided automatically
        [CONFIRMED] Decided automatically and approved by staff
        [WAITS] A more severe measure awaits approval
        [REFUSED] A more severe measure was not approved
        [EXEMPTED] Eased here only
        [OVERRIDDEN] Set by hand
        [SIMULATED] Simulated mode
        [GROUP] Limited for this customer group
       *[other] { $because }
    }
report_next_measure = { $measure } from { $date }, unless something new is reported
report_until = until { $date }
report_flags = Flags from all lenders
report_flags_note = Risk points are each flag's weight today: more points mean more risk. They are not a credit score.
report_observed = observed { $date }
report_flag_weight = { $severity } severity; reporter's certainty { $percent }%
report_standing =
    { $standing ->
        [COUNTS] Active
        [DISPUTED] Under dispute
        [CURED] Repaid or resolved
        [NOT_YET] Not yet active
        [EXPIRED] Expired
        [HISTORY] Past arrears: history only
        [TAKEN_BACK] Withdrawn
        [REPLACED] Replaced by a later flag
        [SETTLED] Not counted: settled by a dispute
        [ECHO] Not counted: based on other flags
        [HELD] Not counted: over the lender's quota
        [REASON_UNNAMED] Not counted under the policy
        [NOT_PROPAGATED] Counts only at that lender
        [SIMULATED] Simulated, never shared
       *[other] { $standing }
    }
report_follow_ups = Repayments, verifications and measures reported by lenders
report_cure =
    { $kind ->
        [REPAID] Repaid
        [IDENTITY_VERIFIED] Identity verified
        [INCOME_VERIFIED] Income verified
        [OTHER] Other improvement
       *[other] { $kind }
    }
report_receipt = Measure applied: { $measure }
report_withdrawn = withdrawn on { $date }
report_loans = Loans at this lender
report_loan_states = Reported states of these loans
report_loan_index = No.
report_balance = Balance
report_overdue_amount = Overdue amount
report_buyer = Buyer
report_loan_unnumbered = Number not stored
report_granted = granted { $date }
report_loan_status =
    { $status ->
        [CURRENT] Up to date
        [OVERDUE] Overdue
        [SETTLED] Settled
        [WRITTEN_OFF] Written off
        [SOLD] Sold
        [REPORTED_IN_ERROR] Reported in error
       *[other] { $status }
    }
report_overdue = { $days } past due
report_activities = Applications and loans shared by this lender
report_checks = Application checks by this lender
report_check_drawdown = Drawdown check; not counted as an application
report_check_own = By our own records alone
report_check_rebuilt = Unknown: rebuilt from the counter
report_check_incomplete = The answer was incomplete.
report_check_degraded = This lender's system could not confirm that its records were up to date. This says nothing about the person.
report_check_counts = Lenders applied to: { $lenders }; running loans: { $loans }
report_other_activities = Other lenders' records are only counted, including closed ones. Applications: { $applications }. Loans: { $loans }.
report_activity =
    { $kind ->
        [APPLIED] Application
        [GRANTED] Loan granted
       *[other] { $kind }
    }
report_changes = History of measures
report_actions = Manual actions and other audited operations
report_lookups = Look-ups at this lender
report_lookups_since = The log begins on { $date }. Making this report counts as a look-up.
report_scope_identifiers = Names and identity numbers, which the node never stores, and records under identifiers that are not listed above.
report_scope_other_lenders = Where else the person applied or borrowed, and other lenders' look-ups and manual actions. Each lender can report on its own.
report_scope_erased = Records that were erased, or deleted at the end of their retention period.
report_scope_loans = Contracts and other data that are only in the lender's own systems.
report_scope_void = Stored statements that are void and affect no decision: { $count }.

## Reports: one month
##
## In the order of the page.

report_month_title = Monthly report { $month }
report_days = { $from } to { $to }
report_month_running = The month is not over yet. The figures are provisional.
report_flags_raised = Flags raised
report_measures_imposed = Measures imposed
report_mistakes = Mistakes lifted
report_median_to_lift = Median time to lift
report_disputes_received = Disputes received
report_deadlines_missed = Deadlines missed
report_flags_raised_note = This lender's flags by severity, including renewals and those withdrawn since. A loan has a flag under each identity document. Repayments reported: { $repayments }.
report_measures = Measures enforced here
report_measures_note = Changes are counted per identifier, whichever lender's records caused them. "Eased" means replaced by a milder measure. Customers are those registered today.
report_of_customers = { $title }, customers
report_manual_actions = Manual actions
report_mistakes_note = Cases whose flags were withdrawn or recalled as wrong, or ended by an upheld dispute. The time runs from the first such flag.
report_mistakes_cut = Only the slowest { $listed } of { $total } are listed.
report_tag = Tag { $tag }
report_dispute_counts = For this lender to answer: { $received } received, { $upheld } upheld, { $corrected } corrected, { $rejected } rejected, { $lapsed } not answered in time, { $moot } unanswered whose records no longer count, and { $open } open at the end of the period.
report_disputes_note = Forwarded to other lenders: { $forwarded }. The table includes disputes carried over from earlier months, and shows today's result.
report_month_scope_erased = Flags, mistakes and disputes whose records have been erased. Make the report before erasing mistakes.
report_month_scope_own = Other lenders' flags and mistakes, and simulated flags.

## Doctor: report layout
##
## The output of `interlock node doctor`. A finding says what was found; its _why entry gives the impact
## and its _fix entry the remedy. Keep commands on their own lines, so that they can be pasted.

# Scripts may match the states, labels and summaries.
doctor_state_good = ok
doctor_state_note = note
doctor_state_skipped = skip
doctor_state_warning = LOOK
doctor_state_wrong = WRONG
doctor_label_detail = said:{ " " }
doctor_label_translation = meaning:{ " " }
doctor_label_why = why:{ " " }
doctor_label_fix = do:{ " " }
doctor_summary_healthy = all is well
doctor_summary_skipped = { $skipped } not checked
# doctor_summary_healthy completes this sentence on the next line.
doctor_summary_except = { $skipped } not checked; in what was checked,
doctor_summary = { $wrong } wrong, { $warnings } to look at
# A reference to the manual: $see in the entries below.
doctor_see = see "{ $heading }" in { $file }

## Doctor: configuration and keys

doctor_config_invalid = { $config } is invalid
doctor_config_invalid_why = the node cannot start with this configuration
doctor_config_invalid_fix = correct the file. For the available settings, { $see }
doctor_other_user = the current user cannot read the node's files
doctor_other_user_why = the node cannot be checked
doctor_config_missing = configuration file { $config } not found
doctor_config_missing_why = there is no node to check
doctor_config_missing_fix = pass the node's node.toml with --config, or create a node: interlock init
doctor_secret_mode = others may read { $files }
doctor_secret_mode_why = the node will not start, and anyone who has read a key can use it
doctor_secret_group_why = the node will not start; if the group is trusted, as in a container, set allow_group_secrets = true instead of changing the mode
doctor_config_valid = { $config }: settings, charter and keys are consistent
doctor_charter_missing = the charter file is missing
doctor_charter_missing_fix =
    any member can export it from its own node; then copy it to { $file }:
    interlock charter export --out charter.json
doctor_charter_mismatch = the charter does not match this node
doctor_charter_mismatch_fix = correct `member` or `feed` in { $config }, or copy the consortium's charter to { $charter }
doctor_feed_key_missing = the feed key is missing
doctor_feed_key_missing_fix =
    restore it from a backup. If there is none, generate a new key and ask a member with a running node to propose the new feed:
    { $keygen }
    { $propose }
    { $see }
doctor_feed_key_unusable = the feed key cannot be used
doctor_feed_key_unusable_fix = restore the right key, or correct `feed_key`, `feed` or `[passphrase]` in { $config }
doctor_signer_unusable = the signer cannot be used
doctor_signer_unusable_fix = start the signer, or correct `[signer]` in { $config }: { $see }
doctor_signer_answers = the signer answers with the charter's public key
doctor_signer_not_started = the signer was not checked: only the node starts its command
doctor_passphrase_skipped = the feed key was not decrypted: its passphrase is not available to this command
doctor_pepper_missing = the consortium's pepper is missing
doctor_pepper_unusable = the consortium's pepper cannot be used
doctor_certificate_unusable = the API certificate cannot be used
doctor_tokens_unreadable = the API tokens cannot be read
doctor_tokens_unreadable_fix = restore the file set as `api.tokens` in { $config }, or move it aside and create new tokens
doctor_setting_invalid = a setting is invalid
doctor_setting_invalid_fix = correct { $config }, or the file named above
doctor_cannot_start_why = the node cannot start until this is fixed
doctor_join_unfinished_fix =
    { $command }
    resumes joining the consortium and shows the next step
doctor_charter_members_fix = { $fix }. The charter lists { $members }
doctor_pepper_fix = restore it from a backup, or run interlock key fetch-pepper
doctor_key_exposed_why = anyone who has read a key can use it
doctor_governance_key = the governance key is on this machine: { $files }
doctor_governance_key_why = anyone who compromises the node could sign charters for this member
doctor_governance_key_fix =
    copy it to a machine that does not run a node, then delete it here:
    scp -p { $files } OTHER-MACHINE:
    shred -u { $files }

## Doctor: file ownership

doctor_file_access_why = the node will fail at startup or later. It may have been run as another user
doctor_file_owner = the node runs as { $user } and cannot access files owned by { $owners }: { $files }
doctor_file_mode = the node's user { $user } cannot read or write its own files: { $files }
doctor_directory_denied = the node's user { $user } cannot create files in { $directories }
doctor_shared_directory = the node's user { $user } cannot create files in a shared directory: { $directories }
doctor_shared_directory_fix = set a dedicated directory for the node in { $config }

## Doctor: certificate and token expiry

doctor_certificate_fix =
    openssl x509 -in { $file } -noout -issuer
    shows who can renew it. The node reloads the file automatically; if you run your own CA, { $see }
doctor_certificate_expired = { $file } expired at { $time }
doctor_certificate_expired_why = backends on other machines cannot connect
doctor_certificate_expiring = { $file } expires at { $time }
doctor_certificate_expiring_why = backends on other machines will be unable to connect
doctor_certificate_valid = { $file } is a valid server certificate for { $hosts }
doctor_certificate_trust = not checked: whether backends trust the certificate's issuer and connect by one of its names
doctor_certificate_refused = Interlock's client refuses the certificate { $file }
doctor_certificate_refused_why = the CLI, the console and the forwarder cannot connect over TLS
doctor_certificate_refused_fix = issue a server certificate with a subjectAltName and CA:FALSE: { $see }
doctor_sso_up = loaded the keys of the identity provider { $issuer }
doctor_sso_sign_in = signing in was not checked: try it in the console
doctor_sso_keys_file = the identity provider { $issuer } was not checked: the node reads its keys from sso.keys_file
doctor_sso_down = cannot load the keys of the identity provider { $issuer }
doctor_sso_down_why = staff cannot sign in unless the node already has the current keys
doctor_sso_down_fix = check the provider, the network and `[sso]`: { $see }
doctor_tokens_skipped = the tokens were not checked: the node did not list them for this user
doctor_token_expired = the token { $name } expired at { $time }
doctor_token_expired_why = callers that still use it are rejected. If there are none, run only the first command
doctor_token_person = single sign-on is set up, and staff also have tokens: { $tokens }
doctor_token_person_why = a token and a company account count as two people unless the names match, so one person could approve their own request. Revoke these tokens, or check that each is marked with its holder's account name
doctor_token_expiring = the token { $name } expires at { $time }
doctor_token_expiring_why = its callers will be rejected: give them a new token, and then revoke this one

## Doctor: disk and limits

doctor_disk_space = { $free } of { $total } free for { $directory }
doctor_disk_space_why = with a full disk, the node accepts no new flags and no records from other members
doctor_disk_space_fix =
    { $command } | sort -h | tail
    shows what uses the most space: delete or move it
doctor_disk_space_skipped = the free space for { $directory } could not be read
doctor_disk_speed = a write in { $directory } takes { $ms } ms to reach the disk
doctor_disk_speed_why = every flag waits for a disk write
doctor_disk_speed_fix = use a local SSD, not a network disk
doctor_disk_write = cannot write to { $directory }
doctor_disk_write_why = the node stores its state there
doctor_open_files = a node started from this shell can open { $limit } files
doctor_open_files_why = connections and the database share this limit

## Doctor: the clock

doctor_clock_why = a node with a wrong clock stops signing and uses the other members' time for decisions
doctor_clock_fix =
    chronyc tracking
    shows the synchronisation status. { $step } corrects the clock; without chrony: { $start }
doctor_clock_behind = this machine's clock is { $seconds } s behind the other members' clocks
doctor_clock_ahead = this machine's clock is { $seconds } s ahead of the other members' clocks
doctor_clock_not_compared = the clock cannot be compared yet: no other member is connected
doctor_clock_unconfirmed = the clock has been unconfirmed since { $since }, after a jump or downtime
doctor_clock_unconfirmed_why = expired data is kept, and signing waits if there are other groups
doctor_clock_unconfirmed_fix = correct the clock. If it is right, wait for another group (a lone member: one day), or run: { $command }
doctor_clock_skipped = the clock's synchronisation was not checked: timedatectl gives no answer
doctor_clock_standby = this machine's clock was not compared with other members: only the leader's is
doctor_clock_leader = the leader's clock may be wrong
doctor_clock_leader_fix = run this command on the leader's machine
doctor_clock_suspect = this machine's clock may be wrong
doctor_clock_drift_why = the node will stop signing if the offset grows
doctor_clock_synchronised = the clock is synchronised
doctor_clock_not_synchronised = the clock is not synchronised

## Doctor: listen addresses

doctor_peer_address_why = the node cannot start: other members connect to this address
doctor_api_address_why = the node cannot start: it serves the API on this address
doctor_metrics_address_why = the node cannot start: Prometheus scrapes this address
doctor_address_not_local = { $address } is not an address of this machine
doctor_address_not_local_fix =
    if that address is forwarded to this machine, add this to { $config }, above [api]:
    listen = "0.0.0.0:{ $port }"
doctor_port_privileged = only root can listen on port { $port }
doctor_port_privileged_fix = use a port above 1023 for `{ $setting }` in { $config }
doctor_listen_failed = the node cannot listen on { $address }
doctor_listen_failed_fix = correct `{ $setting }` in { $config }
doctor_address_in_use = another program is listening on { $address }
doctor_address_in_use_fix =
    { $command }
    shows which one: stop it, or change `{ $setting }` in { $config }
doctor_address_in_use_by = process { $process } ({ $name }) is listening on { $address }
doctor_address_in_use_by_fix = stop it (kill { $process }), or change `{ $setting }` in { $config }

## Doctor: the node's status

doctor_not_running = the node is not running
doctor_not_running_why = borrowers cannot be looked up, and no flags arrive
doctor_not_running_fix =
    fix the errors above, then run:
    { $command }
doctor_service_log_fix =
    { $fix }
    the log shows why it stopped: { $command }
doctor_running = { $member }'s node is running version { $version }
doctor_not_listening = the node is not listening on its address in the charter
doctor_not_listening_why = the other members cannot reach this node
doctor_charter_fork = two charter versions conflict
doctor_charter_fork_why = a change that a quorum has signed is not in force, so a removed member may be back
doctor_charter_fork_fix =
    { $command }
    { $see }
doctor_ready = the node is ready
doctor_degraded_why = look-ups may miss a measure, or report one that has ended
doctor_signing = the node can sign
doctor_not_signing = the node is not signing
doctor_not_signing_why = this member cannot raise or withdraw flags
doctor_not_signing_fix =
    { $command }
    shows which members it is waiting for. For the meaning of each reason, { $see }
doctor_voided_records = a charter version has voided acknowledged records of this member
doctor_voided_records_why = their flags, cures and withdrawals do not count at any node
doctor_voided_records_fix =
    list them:
    { $list }
    send the genuine ones again from an active feed, then run:
    { $command }
doctor_lost_commits = the store has lost committed data
doctor_lost_commits_between = the store has lost data committed between { $since } and { $until }
doctor_lost_commits_why = customers, overrides and other manual actions, approvals, imports and loan states may be missing, so measures may be wrong. The audit log, the look-up log and the journal may have gaps, and a restore loses the stored checks
doctor_restored_fix =
    a backup was restored. Import the customers, repeat that period's manual actions and loan reports, then run:
    { $command }
    { $see }
doctor_lost_commits_fix =
    if a disk is not mounted, stop the node and mount it. Otherwise re-enter the manual actions, then run:
    { $command }
    { $see }
doctor_charter_unreadable = this release cannot read charter version { $version }
doctor_charter_unreadable_why = the node receives no new records
doctor_next_pepper_missing = the pepper for epoch { $epoch } is missing
doctor_next_pepper_missing_why = identifiers cannot be looked up once it takes effect
doctor_fetch_pepper_fix =
    { $command }
    then restart the node; { $see }
doctor_old_pepper_missing = the pepper for the earlier epoch { $epoch } is missing
doctor_old_pepper_missing_why = look-ups and cures miss all flags under that pepper
doctor_customers_outdated = customers registered without a required pepper: { $count }
doctor_customers_outdated_why = the customer stream misses their flags under that pepper
doctor_catching_up =
    { $count ->
        [one] the node is still fetching the content of { $count } statement
       *[other] the node is still fetching the content of { $count } statements
    }
doctor_catching_up_why = lender counts are too low until it has caught up
doctor_catching_up_fix = wait: the node catches up automatically
doctor_content_unavailable =
    { $count ->
        [one] no reachable member has the content of { $count } statement
       *[other] no reachable member has the content of { $count } statements
    }
doctor_content_unavailable_why = lender counts may be too low, and a flag may be missing
doctor_content_unavailable_fix = reconnect the members that are unavailable: the node keeps asking
doctor_lookups_brief = the look-up log is kept for only { $keep }
doctor_lookups_brief_why = in China, logs must be kept for six months, and records of providing personal data to others for three years
doctor_lookups_brief_fix = set keep = "1100d" under [lookups] in { $config }, and restart the node
doctor_no_counter = the policy has activity rules, and this node has no counter
doctor_no_counter_why = every application and drawdown check fails, and no loan is shared
doctor_stored_charter = the charter cannot be read from the store
doctor_counter_unread = the running node has no counter, although its configuration has [counter]
doctor_counter_unread_why = it cannot share or count applications and loans
doctor_counter_restart_fix = restart the node
doctor_counter_unnamed = the charter does not name the counter
doctor_counter_unnamed_why = a member that does not use it yet, such as a new one, cannot start to
doctor_counter_waits = the node has [counter], and waits for a charter version to name the counter
doctor_counter_starts = the node switches to the counter at { $from }
doctor_counter_unprepared = the counter starts at { $from }, but the running node lacks [counter] or the charter's counter key
doctor_counter_unprepared_why = from then on, it refuses application checks
doctor_counts_partial = the counter has only some members' applications and loans
doctor_counts_partial_why = counts are too low until every member uses it and has moved its activity there
doctor_activity_unmoved = your earlier applications and loans have not been moved to the counter
doctor_counter_cannot_recover = the counter keeps no history of changes
doctor_counter_cannot_recover_why = if its database is restored, this node cannot notice that and send its entries again
doctor_counter_cannot_recover_fix = ask its operator to upgrade every instance
doctor_counter_instance_up = the counter's instance at { $address } answers
doctor_counter_instance_down = the node cannot use the counter's instance at { $address }
doctor_counter_private = with a counter, look-ups, explanations and watchers do not show current applications and loans
doctor_counter_private_why = only an application check asks the counter about other lenders
doctor_counter_private_fix = call CheckApplication for every application
doctor_counter_missing = [counter] is missing from the configuration
doctor_counter_key = the counter key cannot be read
doctor_counter_key_fix = run interlock key fetch-counter-key if the charter names the counter, or else get the file from another lender over a secure channel. Do not generate a new key
doctor_counter_single = [counter] has only one address
doctor_counter_single_why = application checks fail while that instance restarts
doctor_counter_single_fix = list every instance in counter.addresses, unless this is a load balancer
doctor_counter_simulated = a node in simulated mode does not call the counter
doctor_counter_simulated_fix = remove local.simulated when the trial is over
doctor_counter_up = the counter is available
doctor_counter_down = the node cannot use the counter (unsent writes: { $unsent })
doctor_counter_down_why = application checks fail, or have no counts
doctor_counter_policy = a counter needs rules = 3 and policy version 3
doctor_counter_policy_fix = adopt a charter version that has both: { $see }
doctor_counter_groups = groups of members that used the counter in the last 30 days: { $groups }
doctor_counter_groups_why = with fewer than five, a count can reveal where a borrower has applied
doctor_counter_groups_fix = make sure that all members have switched to the counter, and that they accept this risk
doctor_copies_resent = the counter has lost data, and members are sending their entries again
doctor_copies_resent_why = until they have finished, counts may be wrong, and checks say so
doctor_copies_resent_fix = keep the node running; the recovery needs no action
doctor_counter_budget = { $member } has used { $used } of its daily budget of { $budget } identifiers
doctor_counter_budget_why = the counter refuses the member's drawdown checks from 80%, and all its checks and disputes from 100%, until midnight UTC
doctor_instance_why = this instance cannot answer application checks
doctor_instance_database = the counter cannot use PostgreSQL
doctor_instance_running = { $address } accepts connections
doctor_instance_stopped = nothing is listening at { $address }
doctor_instance_asynchronous_why = its failover can lose commits, and the nodes cannot restore all of them
doctor_instance_no_history = the database keeps no history of commits
doctor_instance_no_history_why = nodes would not notice a restore or lost commits. The next start of an instance migrates the database, so back it up first
doctor_instance_awaited = the database has lost commits, and these members have not sent their entries again: { $members }
doctor_instance_awaited_fix = if this lasts, ask them to start their nodes
doctor_instance_gaps = the database has lost commits, and these members lacked copies or have left: { $members }
doctor_entries_missing = the counter has lost data, and some member has not restored its entries
doctor_unreadable_writes = writes for the counter that could not be read in the last 30 days: { $count }
doctor_unreadable_writes_why = they were set aside, so a loan may be missing from the counts, or may still count after its end
doctor_unreadable_writes_fix = check the disk, and repeat the calls that were waiting; send loan reports as corrections with a new date
doctor_own_entries_missing = the counter may have lost applications and loans of which this node had no copy
doctor_entries_missing_why = counts may be wrong, and checks say so
doctor_instance_stranger = [budgets] names { $member }, which is not in the charter
doctor_instance_stranger_why = if the name is misspelled, that member has the default budget
doctor_no_borrower_contact = no contact for borrowers is set
doctor_no_borrower_contact_why = notices do not tell borrowers how to reach you
doctor_no_borrower_contact_fix =
    { KNOWN($propose) ->
        [yes]
            set borrower_contact in { $config } and restart the node (in a cluster, every node), or set it for all members' notices:
            { $propose }
       *[no] set borrower_contact in { $config } and restart the node (in a cluster, every node)
    }
doctor_last_backup = the last backup was made at { $time }
doctor_no_backup = no backup was made in the last two days
doctor_no_backup_why = the journal, the audit log and manual actions exist only on this disk

## Doctor: the cluster

doctor_database_up = PostgreSQL is available
doctor_database_down = the node cannot use PostgreSQL
doctor_database_down_why = its look-ups are degraded, and its writes fail
doctor_database_down_fix = check the server, and [cluster] in { $config }. A running node reconnects by itself
doctor_synchronous = PostgreSQL is configured for synchronous replication
doctor_not_synchronous = PostgreSQL has no synchronous standby
doctor_not_synchronous_why = its failover can lose commits, which stops the cluster until you recover it
doctor_no_cluster = the database contains no cluster
doctor_not_joined = this node has not joined the cluster
doctor_other_cluster = this node belongs to a different cluster than the database
doctor_other_cluster_why = the node cannot follow that cluster's log. That cluster may be an empty one: replace this node's store only if it has your data
doctor_discarded = the backup of a replaced store is still kept
doctor_discarded_why = erasures do not reach the statements that only that store had
doctor_discarded_fix = once you have repeated what was lost, delete { $files }
doctor_outside_cluster_why = the node cannot follow the cluster's log
doctor_cluster_files = a file of [cluster] cannot be used
doctor_diverged = the node cannot follow its cluster's log
doctor_diverged_why = its writes fail, and its look-ups are degraded
doctor_leader = this is node { $node } of a cluster whose leader is { $leader }
doctor_no_leader = the cluster has no leader
doctor_no_leader_why = writes fail, and other members' flags do not arrive
doctor_cluster_status_fix =
    { $command }
    shows which nodes are absent or not eligible; { $see }
doctor_lagging = the node is { $seconds } s behind the cluster
doctor_lagging_why = its look-ups are degraded, and it cannot take over quickly
doctor_lagging_fix = if this lasts, check its disk, its load and its connection to the database
doctor_standbys = nodes that can take over: { $nodes }
doctor_no_standby = no node can take over from the leader
doctor_no_standby_why = if the leader fails, writes stop
doctor_settings_differ = this node's settings differ from the leader's
doctor_settings_differ_why = it may answer differently, so its answers are degraded
doctor_node_unfit = this node cannot do what another node can
doctor_node_unfit_why = it does not take over, and it leaves the load balancer while its calls would fail
doctor_awaited_nodes = no leader is elected until these nodes run: { $nodes }
doctor_awaited_nodes_why = the database was restored or restarted, and may lack commits that they have
doctor_old_snapshot = a snapshot in PostgreSQL has been open for { $transactions } transactions
doctor_old_snapshot_why = it keeps old rows from being removed, which slows every write and look-up
doctor_no_fsync = PostgreSQL runs with fsync = off
doctor_no_fsync_why = a power failure can lose acknowledged writes and corrupt the database
doctor_pooler = PostgreSQL is behind a transaction pooler
doctor_pooler_why = it drops the session's settings, so statements can be slow or fail
doctor_database_skipped = PostgreSQL's settings were not checked, because this command cannot read the cluster's log
doctor_country_changed = country has changed from { $stored } to { $country } on a used store
doctor_country_changed_why = numbers and phones without a country no longer find their earlier flags, loans and customers
doctor_country_changed_fix = change it back, or confirm the change: { $command }
doctor_zones_differ = the nodes have different time zones
doctor_zones_differ_why = a takeover can change which loan report a correction matches, and the dates in notices
doctor_zones_differ_fix = set the same time_zone on every node, and restart them one at a time
doctor_versions_differ = the nodes run different versions
doctor_versions_differ_why = a takeover can change which features are available

## Doctor: peers

doctor_no_peers = there are no other members yet
doctor_peers_connected =
    { $count ->
        [one] connected in both directions with { $count } other member
       *[other] connected in both directions with { $count } other members
    }
doctor_peers_newer = other members run a newer release
doctor_peers_newer_why = once the charter adopts the newer rules, this node will receive no new records
doctor_outbound_only = { $members } cannot dial this node, so records flow over its outbound connections
doctor_outbound_only_why = members that cannot be dialled either cannot send to this node directly
doctor_peer_calls_back = { $feed } cannot be dialled, so records flow over connections that it opens
doctor_peer_not_heard = this node reaches { $member }, but receives nothing from it
doctor_peer_not_heard_why = its records arrive only through other members
doctor_unreachable = no other member can reach this node
doctor_unreachable_why = this node receives no records
doctor_unreachable_fix =
    open TCP port { $port } in the firewall, and check the address in the charter:
    interlock charter show
doctor_peer_unreachable = cannot reach { $member } at { $address }
doctor_peer_unreachable_why = its records arrive late, or through other members
doctor_peer_unreachable_fix =
    { $command }
    tests the connection. If it fails, ask { $member } whether its node is running

## Demo
##
## The output of `interlock demo`, in order. After a change, run `scripts/demo --pictures`.

demo_introduction =
    Five lenders, each with its own node. One person has applied to all of them for a loan.
    REVIEW means: ask for proof. LOCK means: no credit at all.
# One row of the story. $event and $measure are padded to form columns.
demo_step = { $seconds } s  { $event }{ $measure }at all 5, { $timing }
demo_suspicion = lender-1 suspects fraud
demo_suspicion_timing = decided within { $ms } ms
demo_overdue = lender-2 reports a loan 180 days overdue
demo_overdue_timing = in force within { $ms } ms of each other
demo_points = because the suspicion has { $fraud } risk points and the overdue loan { $overdue }: { $sum } from two lenders trigger a lock
demo_withdrawal = lender-2 withdraws its report as a mistake
demo_withdrawal_timing = lifted after { $ms } ms
demo_stacking =
    Another person has paid lender-1 on time for 200 days. Before each drawdown, lenders ask a
    counting service, which tells them how many loans she has, but not where.
demo_stacking_before = she owes only lender-1
demo_stacking_before_scope = at lender-1, which pays out as usual
demo_stacking_borrows = she borrows from three others in a month
demo_stacking_borrows_scope = at all 4, including lender-1
demo_stacking_repays = she repays lender-4
demo_stacking_repays_scope = at the other 3, from their next check
demo_replay =
    { $borrowers ->
        [one] Replaying six months of { $borrowers } synthetic borrower.
       *[other] Replaying six months of { $borrowers } synthetic borrowers.
    }
demo_replay_pace =
    This is not a benchmark: each lender sends a few reports at a time and waits until they are
    on disk, and all five nodes verify and store every report on this one machine.
demo_replay_agreed = { $reports } in { $seconds } s; { $locks }; all five lenders agreed on every decision
demo_replay_disagreed = { $reports }, and the lenders did NOT agree on every decision
demo_reports =
    { $count ->
        [one] { $count } report
       *[other] { $count } reports
    }
demo_locks =
    { $count ->
        [one] { $count } lock
       *[other] { $count } locks
    }

## The output and the invented data of `interlock demo --console`.

demo_console_preparing = Playing four months of synthetic borrowers through five lenders' nodes...
demo_console_links = Open a link to sign in. Use a private window to be two people at once.
demo_console_examples = Borrowers to search for:
demo_console_warning = Today warns that flags are held. That is part of the story: a lender has sent too many at once.
demo_console_end = The Consortium page shows a new lock every 20 seconds. Ctrl-C stops the demo and deletes its data.
demo_lender_1 = Larkspur Credit
demo_lender_2 = Bluefinch Finance
demo_lender_3 = Tidewell Loans
demo_lender_4 = Dunmere Microcredit
demo_lender_5 = Oriel Instalments
demo_staff = { $lender }, { $role }
demo_staff_reviewer = reviewer
demo_staff_colleague = second reviewer
demo_staff_clerk = clerk who can only look up
demo_staff_outsider = reviewer at another lender
demo_example_locked = locked after months of arrears at several lenders
demo_example_wrongful = was locked by mistake
demo_example_queued = in the review queue
demo_example_disputed = disputes another lender's flag
demo_example_victim = a victim of identity theft
demo_why_dispute = The customer called and sent supporting documents
demo_why_resolve = Checked against the contract and the repayment records
demo_why_confirm = No answer to three calls, and no recent income
demo_why_exempt = In hospital; a repayment plan is agreed
demo_why_approve = Checked the documents
demo_why_override = Sent receipts for both loans; the lenders have not updated their reports
demo_why_protect = Reported a stolen ID card, with a police receipt

## The back-test report

backtest_title = Policy back-test
backtest_policy = Policy
backtest_compared = Second policy
backtest_ever_flagged = Blacklist: ever flagged
backtest_uncured_flag = Blacklist: until repaid
backtest_listed = listed
backtest_measure = Measure
backtest_loans = Loans
backtest_bad = Bad loans
backtest_with_evidence = Loans with evidence
backtest_bad_rate = Bad rate
backtest_lift = Lift
backtest_bad_caught = Bad loans caught
backtest_good_hit = Good loans affected
backtest_bad_amount = Bad amount
backtest_good_amount = Good amount
backtest_moves = Where the second policy differs
backtest_bars = Bad rate by measure at the time of application
backtest_curves = Each point is a cut-off. A curve nearer the top left corner ranks risk better.
backtest_note_columns = Loans caught and affected, and their amounts, include all more severe measures. Amounts are those lent, not losses.
backtest_note_bias = Each loan is judged by what had been reported when it was applied for. Declined applications have no outcome, so the results hold only for loans that were granted.
