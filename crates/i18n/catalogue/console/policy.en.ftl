## The Policy page

ui_policy_lead = Members’ flags carry risk points. Enough points from enough independent lenders trigger a measure, the same at every member. Points fade with time.
ui_policy_version =
    From charter version { $version }{ KNOWN($since) ->
        [yes] , in force since { $since }
       *[no] , in force since the consortium was founded
    }
ui_policy_pending = Charter version { $version } takes effect on { $date }
ui_policy_pending_same = It changes nothing on this page.
ui_policy_contents = On this page

## Measures

ui_policy_measures_title = When a measure begins and ends
ui_policy_measure = Measure
ui_policy_begins = Begins with
ui_policy_ends = Ends with
ui_policy_effect = Approval
ui_policy_needs_points = { $points } risk points or more
ui_policy_needs_witnesses =
    { $count ->
        [one] at least one witness
       *[other] at least { $count } independent witnesses
    }
ui_policy_needs_peers = { $percent } of peers enforcing it
ui_policy_below_points = fewer than { $points } points
ui_policy_below_witnesses =
    { $count ->
        [one] no witness
       *[other] fewer than { $count } witnesses
    }
ui_policy_below_peers = fewer than { $percent } of peers
ui_policy_all_of = { " and " }
ui_policy_any_of = { " or " }
ui_policy_or = or { $text }
ui_policy_and = and { $text }
ui_policy_begins_activity = many applications or loans
ui_policy_ends_activity = fewer applications or loans
ui_policy_no_rule = no rule of its own
ui_policy_automatic = automatic
ui_policy_manual = a person at each member must approve
ui_policy_notice_label = Notice
ui_policy_notice = A more severe measure takes effect { $period } after it is announced. A milder one takes effect at once.
ui_policy_exit_label = Early end
ui_policy_exit = While points merely fade, { $percent }% of them keep a measure. After a withdrawal, a dispute or an improvement such as repayment, it needs the full points again.

## Reasons

ui_policy_reasons_title = Risk points of a flag, by reason and severity
ui_policy_reason = Reason
ui_policy_decay = Over time
ui_policy_ceiling = At most
ui_policy_disputed_ceiling = If disputed
ui_policy_decay_step = { $percent }% after { $period }
ui_policy_expires = expires after { $period }
ui_policy_own_only = only at the lender that reported it
ui_policy_undefined_label = Reasons without points
ui_policy_undefined = These score nothing and never expire: { $reasons }.
ui_policy_severities_title = What each severity means
# The criteria of node-config/policy.toml. The English text must equal that file's.
ui_policy_sample_criterion =
    { $key ->
        [OVERDUE_LOW] 1 to 29 days late
        [OVERDUE_MEDIUM] 30 to 59 days late
        [OVERDUE_HIGH] 60 to 89 days late
        [OVERDUE_CRITICAL] 90 days late or more, or written off
        [FRAUD_SUSPECTED_LOW] one detail does not fit, such as an employer that cannot be reached
        [FRAUD_SUSPECTED_MEDIUM] several details contradict each other
        [FRAUD_SUSPECTED_HIGH] a document or a face does not match
        [FRAUD_SUSPECTED_CRITICAL] proven: forged papers, or charges brought
        [ABNORMAL_OPERATION_LOW] an unusual place or hour
        [ABNORMAL_OPERATION_MEDIUM] a new device, and soon after it a new phone number or card
        [ABNORMAL_OPERATION_HIGH] money was moved in a way that the owner has never done
        [ABNORMAL_OPERATION_CRITICAL] the owner says that it was somebody else
        [MULTI_PLATFORM_BORROWING_LOW] 2 or 3 open loans at other lenders
        [MULTI_PLATFORM_BORROWING_MEDIUM] 4 to 6
        [MULTI_PLATFORM_BORROWING_HIGH] 7 to 9
        [MULTI_PLATFORM_BORROWING_CRITICAL] 10 or more
        [IDENTITY_STALE_LOW] a paper expires within a month
        [IDENTITY_STALE_MEDIUM] a paper has expired
        [IDENTITY_STALE_HIGH] a phone number or an address belongs to somebody else by now
        [IDENTITY_STALE_CRITICAL] the identity number is no longer valid
       *[other] { $key }
    }
ui_policy_days_label = Reported loans
ui_policy_days_between = { $first } to { $last } days overdue
ui_policy_days_from = { $first } or more days overdue

## Adding up

ui_policy_points_title = How points add up
ui_policy_formula_label = One flag
ui_policy_formula = Its points × the reporter’s certainty × the lender’s weight × the share left after fading and improvements.
ui_policy_cases_label = Several loans
ui_policy_cases = Of one lender’s flags for the same reason, only the highest counts. A new flag replaces the earlier one on the same loan.
ui_policy_no_cases = A lender’s new flag replaces its earlier one for the same reason, whichever loan it concerns.
ui_policy_cap_label = Cap per lender
ui_policy_cap = One lender contributes at most { $points } points, however much it reports.
ui_policy_witness_label = Witnesses
ui_policy_witness = A lender is a witness once its flags reach { $points } points.
ui_policy_groups_label = Affiliates
ui_policy_group = These count as one lender: { $members }.
ui_policy_no_groups = None: all members are independent of each other.
ui_policy_trust_label = Lenders’ weights
ui_policy_trust = { $member }: { $percent }%
ui_policy_trust_all = All lenders: { $percent }%
ui_policy_trust_others = All other lenders: { $percent }%
ui_policy_skin_label = The reporter’s own measure
ui_policy_skin_in_game = A flag leads to nothing more severe than what its reporter has done itself.
ui_policy_no_skin_in_game = A flag can lead to a more severe measure than its reporter has taken itself.
ui_policy_id_types_label = Limits by identifier
ui_policy_id_type = { $id_type }: at most “{ $measure }”
ui_policy_no_id_types = None: a flag on a phone or device counts like one on an ID number.
ui_policy_receipts_label = What others enforce
ui_policy_receipts_ignored = It does not count as further evidence.
ui_policy_receipts_counted =
    { KNOWN($members) ->
        [yes] It counts when reported by these peers: { $members }.
       *[no] It counts when reported by any member.
    }

## Applications and loans

ui_policy_activity_title = Applications and loans at many lenders
ui_policy_applied_label = Applications
ui_policy_applied = Applied at { $lenders } or more lenders within { $period }: “{ $measure }”
ui_policy_granted_label = Loans
ui_policy_granted = Open loans granted by { $lenders } or more lenders within { $period }: “{ $measure }”
ui_policy_no_activity = They lead to no measure.
ui_policy_counting_label = Counting lenders
ui_policy_lender_once = Each lender counts once. Affiliates, and lenders reached through one referral, count as one.
ui_policy_lender_per_journey = Affiliates, and lenders reached through one referral, count as one. A lender counts again for each referral.

## Disputes

ui_policy_disputes_title = Disputes and improvements
ui_policy_deadline_label = Time to answer
ui_policy_deadline = The reporter has { $period } to answer a dispute. Otherwise its flag lapses.
ui_policy_rest_label = After a rejection
ui_policy_rest = The same report cannot be disputed again for { $period }.
ui_policy_dispute_scope_label = Scope of a dispute
ui_policy_dispute_one = It covers one loan.
ui_policy_dispute_all = It covers all of the reporter’s flags for that reason.
ui_policy_dispute_anywhere = Any member can open it, including the reporter.
ui_policy_dispute_elsewhere = The reporter and its affiliates cannot open it.
ui_policy_cure_ends_own = The reporting lender’s own flags stop counting. Applies to: { $reasons }.
ui_policy_cure_ends_any = All lenders’ flags stop counting. Applies to: { $reasons }.
ui_policy_cure_own = The reporting lender’s own flags keep { $percent }% of their points. Applies to: { $reasons }.
ui_policy_cure_any = All lenders’ flags keep { $percent }% of their points. Applies to: { $reasons }.

## Limits

ui_policy_limits_title = Limits in the charter
ui_policy_daily_label = Daily limits
ui_policy_daily_statements = { $count } reports of any kind per node
ui_policy_daily_disputes = { $count } disputes per member
ui_policy_retention_label = Retention
ui_policy_retention = Evidence is kept for { $period } after it ends.
ui_policy_min_keep = Its reporter may erase it alone after { $period }.
ui_policy_skew_label = Clocks
ui_policy_skew = A record dated more than { $period } ahead waits until its time.
ui_policy_release_label = Held flags
ui_policy_release =
    Flags over a member’s quota count only once { $count ->
        [one] another independent member accepts
       *[other] { $count } other independent members accept
    } them.
ui_policy_format_label = Format
ui_policy_format = Policy format { $version }, charter rules { $rules }

## Preview

ui_policy_preview_open = Preview a change
ui_policy_preview_title = Preview a proposed policy
ui_policy_preview_lead = See what would change if this policy took effect now. A preview changes nothing: adopting a policy takes a charter version that the members sign.
ui_policy_preview_back = Policy in force
ui_policy_text = Proposed policy
ui_policy_text_hint = Edit the text, which starts as the policy in force, or paste another.
ui_policy_file = Or upload a policy file, which replaces the text
ui_policy_preview_submit = Preview the effect
ui_policy_preview_busy = Evaluating every borrower. This can take a while on a large node.
ui_policy_error_line = There is a mistake in line { $line }
ui_policy_error_empty = Enter a policy, or choose a file.
ui_policy_error_large = A policy can have at most { $size } KiB.
ui_policy_error_encoding = The file is not UTF-8 text. Save it as UTF-8 and upload it again.
ui_policy_error_groups = Remove the setting in line { $line }: affiliates are named in the charter, not in the policy.
ui_policy_effect_title = Who would be affected
ui_policy_evaluated = Identifiers evaluated: { $count }, as of { $time }. Of those, { $unaffected } have no measure under either policy, and are not counted below. These are the consortium’s measures, without what was eased or set by hand here.
ui_policy_borrowers = All borrowers, counted per identifier
ui_policy_customers = Our customers
ui_policy_rise = stricter
ui_policy_fall = milder
ui_policy_stay = keep their measure
ui_policy_nobody = Nobody’s measure would change.
ui_policy_now = Now
ui_policy_proposed = Proposed
ui_policy_before = Before
ui_policy_then = From then on
ui_policy_count = Count
ui_policy_examples = For example:
ui_policy_changes_title = What would change
ui_policy_setting = Setting
ui_policy_no_changes = This policy decides exactly like the one in force.
ui_policy_topic = { $row } · { $column }
ui_policy_topic_points = { $row } · Risk points ({ $column })
ui_policy_absent = not set

## Warnings

ui_policy_warnings_title = Valid, but check that it is intended
ui_policy_warning = { $topic }: { $problem }
ui_policy_warning_activity = Rule { $rule } on applications and loans
ui_policy_warning_cure = It removes no points.
ui_policy_warning_notice = A notice of { $period } is shorter than a charter normally accepts.
ui_policy_warning_nothing_counts = No flag scores any points.
ui_policy_warning_witnesses = A witness needs { $needed } points, but one lender contributes at most { $most }.
ui_policy_warning_no_stacking_rule = No rule asks for proof when someone borrows from many lenders at once.
ui_policy_warning_too_few_lenders = Someone can borrow from every lender without being asked for proof. The rules need { $needed } independent lenders, and the consortium would have { $lenders }.
ui_policy_warning_one_lender = One lender alone could impose “{ $measure }” on a borrower at every lender.
ui_policy_warning_no_rules = No measure has a rule, so flags trigger nothing.
ui_policy_warning_peers = It relies on peers, but what they enforce does not count.
ui_policy_warning_no_points = Every severity scores 0 points.
ui_policy_warning_decrease = A higher severity scores fewer points than a lower one.
ui_policy_warning_no_life = Its flags expire at once.
ui_policy_warning_no_ceiling = Its flags score points but can lead to no measure.
ui_policy_warning_dispute = A dispute does not ease the measure.
ui_policy_warning_decay = Its flags expire before they would fade at { $period }.
ui_policy_warning_no_rule = It has no rule, so it never begins.
ui_policy_warning_bypass = While it awaits approval, a zero limit applies automatically, which is the same to a borrower.
ui_policy_warning_close = It always needs approval, although the policy does not say so.
ui_policy_warning_unreachable = Rule { $rule } can never be met. { $why }
ui_policy_warning_unsupported = No flag with points can lead to this measure.
ui_policy_warning_too_many = It needs { $count } lenders, more than a consortium can have.
ui_policy_warning_single = One lender alone can meet rule { $rule }.
ui_policy_warning_redundant = Rule { $rule } adds nothing, because another rule is easier to meet.
ui_policy_warning_easier = Rule { $rule } needs { $points } points, but the milder “{ $milder }” needs { $milder_points }. Is a digit missing?
ui_policy_warning_no_window = Its period is zero, so it is never met.
ui_policy_warning_ceilings = No type of identifier may lead to “{ $measure }”.
ui_policy_warning_two_offers = Anybody who compares two offers meets it.
ui_policy_warning_activity_redundant = It adds nothing, because another rule is met first.

## After a preview

ui_policy_download = Download this policy
ui_policy_next_step = To propose it, give the file to your administrator, who drafts a charter version for the members to sign.
ui_policy_original = Technical details
ui_policy_mistake_syntax = The format is wrong. Check the quotes, brackets and equals signs, and that no setting appears twice.
ui_policy_mistake_missing = The setting { $setting } is missing.
ui_policy_mistake_unknown = There is no setting { $setting }. Check its spelling.
ui_policy_mistake_range = { $setting } must be a whole number in the range { $min }–{ $max }.
ui_policy_mistake_boolean = { $setting } must be true or false.
ui_policy_mistake_text = The value of { $setting } must be in double quotes.
ui_policy_mistake_list = { $setting } must be a list in square brackets.
ui_policy_mistake_duration = { $setting } must be a duration, such as "30d" or "12h".
ui_policy_mistake_too_much = { $setting } exceeds its limit.
ui_policy_mistake_repeated = { $setting } has the same entry twice.
ui_policy_mistake_version = { $setting } needs a newer policy version.
ui_policy_mistake_days = The days in { $setting } must rise with the severity.
ui_policy_mistake_steps = In { $setting }, the time must rise and the percentage must fall from step to step.
ui_policy_mistake_empty_rule = { $setting } has no condition, so everybody would meet it.
ui_policy_mistake_other = This value is not allowed for { $setting }.
