## The simulator's answer

sim_between_sentences = { " " }
sim_people =
    { $count ->
        [one] { $number } person
       *[other] { $number } people
    }
sim_setting =
    { $name } simulates { $lenders } and { $count ->
        [one] { $borrowers } borrower
       *[other] { $borrowers } borrowers
    } for { $horizon }.
sim_flagged = Lenders flag { $people }, { $mistaken } of them by mistake.
sim_changed = The scenario is changed by { $settings }.
sim_overlaid = Some lenders add rules of their own to every policy.
sim_defaulters = Among them, { $people } will never repay.
sim_own_policy = the scenario's policy
sim_own_title = scenario
sim_result_locks = Under { $policy }, other lenders apply at least { $watch } to { $rightly } rightly and to { $wrongly } wrongly.
sim_result_milder = Other lenders wrongly apply { $measures } to { $people }.
sim_or = { " or " }
sim_result_out_of_reach = Under { $policy }, nothing in this scenario can trigger { $watch } at another lender: the most severe possible measure is { $reach }.
sim_result_loans = Under { $policy }, { $asked } who would repay must show proof, and { $refused } get a refusal or a lower offer.
sim_result_no_rules = Under { $policy }, nothing changes, because it has no rule for applications or loans.
sim_result_loss = Lenders prevent { $alone } of the losses acting alone, and { $sharing } by sharing.
sim_result_difference = The difference is { $value } percentage points (95% interval: { $low } to { $high }).
sim_attempts = Draws and applications that would end in a loss: { $attempts }.
sim_one_run = This is a single run, so its figures have no interval. Add --reps 20 to see how much is chance.
sim_few_runs = With only { $runs } runs, intervals are wide and may extend beyond the possible values.
sim_averaged = All counts are averages per run.
sim_result_activity_not_modelled = This policy also counts applications and loans, which are not modelled here; borrowing-everywhere has them.
sim_policy = Policy
sim_difference = Difference
sim_points = { $value } pp
sim_sensitivity = { $figure }, with one assumption changed
sim_as_stated = As the scenario states
sim_varied_proof = Proof stops { $share } of attempts
sim_varied_noticing = Time to notice × { $factor }
sim_varied_together = Lenders err together in { $share }
sim_locked_elsewhere = People wrongly locked by other lenders
sim_money = In money
sim_induced_amount = Defaults caused
sim_details = With sharing, in detail
sim_loss_prevented_elsewhere = Loss prevented at other lenders
sim_wrongful_lock_days = Wrongful lock days at other lenders
sim_outlasting_lock_days = Of these, after a rightful lock
sim_people_locked = People locked ({ $watch } or more), rightly / wrongly
sim_by_any_lender = By any lender
sim_by_other_lenders = By other lenders
sim_collectively = By { $percent }% of all lenders
sim_most_severe = Most severe measure at other lenders, rightly / wrongly
sim_wrongful_locks = Wrongful locks
sim_widest_mistake = Most lenders locking one person
sim_spread_after = Spread to other lenders after
sim_lifted_after = Lifted at other lenders after
sim_never_lifted = People still locked there at the end
sim_applicants = Applicants
sim_defaulters_with_loan = Never repay, but got a loan
sim_honest_asked = Honest, but asked for proof
sim_honest_refused = Honest, but refused or offered less
sim_honest_without_loan = Honest, but left without a loan
sim_regulars = Of those, regular users of credit lines
sim_regulars_asked = People asked for proof / all
sim_regulars_refused = People refused or offered less
sim_regulars_proofs = Drawdowns that needed proof / all
sim_not_modelled = not modelled
sim_no_case = none
sim_uncertain = { $value } ±{ $margin }
sim_note_terms = Other lenders are those that have not flagged the person, even if the person has no account there. Lock days count each lender. A rightful lock becomes wrongful when its reason ends. Times are medians.
sim_note_runs = Figures are means of { $runs } runs. ± gives the 95% confidence interval, which covers chance but not wrong assumptions.
sim_note_counts = Bad loans include draws. A warning on an account counts even if the borrower does not try to draw. A wrongful measure is REDUCE_LIMIT or more that was undeserved when imposed, and counts once per borrower and lender. Questioned means asked for proof and nothing more, so a reduced limit counts as a wrongful measure instead.
sim_note_compare = To compare with the sample policy, add: --policy scenario --policy automatic
sim_note_more = --all adds every figure and assumption, and --html FILE draws the cascade.
sim_note_sensitivity = --sensitivity shows how the answer moves with three assumptions.

## The simulator's report

sim_title = Simulation: { $name }
sim_caution = The borrowers, their behaviour and the lenders' mistakes are assumptions, not measurements. They are the same under every policy, and are listed at the end. The decisions are made by the same engine as on a real node.
sim_trade_off = Loss prevented, and what it costs innocent people
sim_meaning = { $measure }: { $meaning }
sim_trade_off_caption = A large point is a mean, and a small one a single run. Nearer the top left corner is better.
sim_trade_off_not_modelled = No losses occur in this scenario, so there is nothing to plot against the cost.
sim_cascade_mistake = One borrower who was affected by mistake
sim_cascade_deserved = One borrower who was restricted rightly
sim_cascade_choice = Borrower { $borrower } is the one of this kind whom most lenders restricted in the first run, and so is not typical.
sim_cascade_fewer_steps = Some events are left out.
sim_cascade_fewer_lenders = Only { $count } lenders are drawn.
sim_cascade_flag_legend = A circle is a lender. One with a black ring has flagged the borrower, and the lines carry its flag to the others.
sim_time = Time
sim_event = Event
sim_moment = Day { $day }, { $time }
sim_measure_at = { $measure } at { $lenders }
sim_no_measure = No measure
sim_loans_so_far =
    { $count ->
        [one] { $count } loan paid out
       *[other] { $count } loans paid out
    }
sim_event_flag = { $lender } flags the borrower: { $reason }, { $severity }
sim_event_copy = { $lender } copies the flag
sim_event_withdrawal = { $lender } withdraws its flag
sim_event_recall = { $lender } recalls its faulty flags
sim_event_cure = { $lender } reports a repayment or a verification
sim_event_dispute = The borrower disputes a flag at { $lender }
sim_event_rejection = { $lender } rejects the dispute
sim_event_upholding = { $lender } upholds the dispute
sim_event_release = { $lender } accepts a held flag
sim_event_application = The borrower applies at { $lender }
sim_event_spread = Lenders apply the decision
sim_event_lifting = Lenders ease or lift their measures
sim_event_changes = Lenders change their measures
sim_play_introduction = { $lenders } run a real node each, with clocks that jump ahead. This follows borrower { $borrower }. The measures are what the nodes answer; a flagging lender may do more on its own.
sim_policies = The policies
sim_rule_reasons = What a flag counts for at other lenders
sim_rule_reason = { $points } points for { $life }, up to { $ceiling }
sim_rule_measures = What flags must add up to
sim_rule_threshold = { $points } points from { $lenders }
sim_rule_peers = { $percent }% of the other lenders have acted
sim_rule_manual = { $rules }, confirmed by staff
sim_rule_activities = What applications and loans trigger
sim_rule_activity = { $kind } at { $lenders } within { $within }
sim_rule_or = { "; or " }
sim_rule_none = no rule
sim_rule_note = Points are for low, medium, high and critical flags. A policy can also reduce them by a flag's confidence and age, cap them per lender, and require a lender to apply a measure itself.
sim_rule_note_varies = These are the rules at the start. The scenario changes them later, or for some lenders.
sim_range = { $least } to { $most }
sim_milliseconds = { $count } ms
sim_assumed_effects = Asking for proof (REVIEW) stops { $stopped } of the bad draws and applications. REDUCE_LIMIT asks for the same proof and then pays { $paid }. More severe measures pay nothing.
sim_assumed_proof = Proof takes an applicant { $after }, and { $share } of the honest ones fail it.
sim_assumed_only_freeze = Only FREEZE or more stops a draw. Asking for proof or lowering the limit stops none, which favours strict policies.
sim_assumed_offers = An applicant is reviewed at REVIEW, and gets { $paid } of the amount at REDUCE_LIMIT.
sim_assumed_no_scoring = A lender's own credit scoring is not modelled: the bad applications are those that get past it.
sim_assumed_draws_anywhere = Money is drawn at any lender, even where the borrower has no account. This overstates the gain from sharing.
sim_assumed_reported_once = Each stage of arrears is reported once, not monthly, so its flag ages while the debt remains.
sim_assumed_no_losses = Nobody causes a loss, so this scenario shows only the cost of a policy.
sim_assumed_erring_together = The share of one lender's mistakes that the borrower's other lenders can make too: { $shares }.
sim_assumed_cut_off = Of the people who would have paid, but whom all their lenders refuse or cut off for { $after }, { $share } default on { $amount }. This is not deducted from the loss prevented.
sim_assumed_onset = It begins { $after } after the start.
sim_assumed_share =
    { KNOWN($lender) ->
        [yes] { $name }: affects { $share } of the customers of { $lender }.
       *[no] { $name }: affects { $share } of the borrowers.
    }
sim_assumed_group = { $name }: { $people }.
sim_assumed_defaulters = They ask { $lenders } lenders for { $amount } each within { $within }, and never repay.
sim_assumed_honest = They ask { $lenders } lenders for { $amount } each within { $within }, and repay after { $after }.
sim_assumed_marketplace = { $share } apply through a marketplace, which counts as one application.
sim_assumed_takes = They take { $offers } of the offers.
sim_assumed_line = They also draw { $amount } on an older credit line { $times } times, { $after } after their first application.
sim_assumed_regulars = They have credit lines at { $lines } lenders, draw on each every { $every }, and repay each drawdown a day after the next one.
sim_assumed_recent_proof = A lender that has accepted a person's proof does not ask again for their drawdowns for { $duration }.
sim_assumed_drawdown_check = Lenders check each drawdown on a credit line, and report it as a loan.
sim_assumed_no_drawdown_check = Lenders pay each drawdown on a credit line without a check, and report it as a loan.
sim_assumed_flags = { $who } raises a flag ({ $reason }; { $identifier }; confidence { $confidence }) with a chance of { $chance }, after { $after }.
sim_assumed_together = In { $share } of the cases, each of the borrower's lenders has that chance.
sim_assumed_repeats = The report is repeated every { $every }.
sim_assumed_expiry = A flag expires after { $after }.
sim_assumed_next_stage = After { $after }, { $share } reach the next stage.
sim_assumed_stage = The severity is { $severity }, the lender applies { $applied }, and the borrower deserves { $deserved }.
sim_seers_lenders = Each of the borrower's lenders
sim_seers_one_lender = Only one of the borrower's lenders
sim_seers_all = Every lender in the consortium
sim_assumed_lenders = A borrower has { $lenders } lenders.
sim_assumed_weights = The shares are { $shares }.
sim_weight = { $share } for { $lenders }
sim_assumed_lenders_given = A file lists each borrower's lenders.
sim_assumed_equal_sizes = All lenders are about the same size.
sim_assumed_zipf_sizes = The nth largest lender has 1/n as many customers as the largest.
sim_assumed_gossip = A report reaches the other lenders after { $after }.
sim_assumed_other_delays = The scenario file sets other delays for { $lenders }.
sim_assumed_payout_check = Lenders check again before they pay out.
sim_assumed_no_payout_check = Lenders do not check again before they pay out.
sim_assumed_follow_all = Where a policy counts other lenders' measures, each lender sees all of them.
sim_assumed_follow_graph = Where a policy counts other lenders' measures, each lender follows its neighbours in the scenario's graph.
sim_assumed_unnamed_receipts = Those measures still count after the flags behind them have ended.
sim_assumed_breaker = A lender's flags are held back beyond { $flags } within { $window }.
sim_assumed_releases_none = They are never released.
sim_assumed_releases_correct = Other lenders release every correct one after { $after }, and never a mistaken one.
sim_assumed_releases_all = Other lenders release all of them after { $after }, including the mistaken ones.
sim_assumed_lasts = That holds for { $duration }.
sim_assumed_episodes = It happens { $times } times, { $every } apart.
sim_assumed_draws = After { $after }, { $amount } is drawn { $times } times at { $place }, and is lost unless a measure stops it.
sim_at_any_lender = any lender
sim_at_own_lenders = the borrower's lenders
sim_assumed_echoes = { $who } copies a flag with a chance of { $chance }, after { $after }.
sim_assumed_hidden_copies = The copies look like first-hand flags.
sim_assumed_copies_withdrawn = They are withdrawn { $after } after the original.
sim_assumed_disputes = { $share } of the flags are disputed after { $after }. The lender answers { $answered } of the disputes after { $answer }, and upholds { $upheld } of those.
sim_assumed_withdrawals = { $share } of the flags are withdrawn after { $after }.
sim_assumed_recall = All are recalled { $after } after the start.
sim_assumed_cures = { $share } of the cases are cured after { $after }.
sim_assumed_delays = Lenders apply a more severe measure after { $react }, and a milder one after { $reopen }.
sim_assumed_review = Staff are assumed to take { $after } for a review, and to confirm { $deserved } of the deserved and { $undeserved } of the undeserved restrictions.
sim_limits = Every lender applies every decision. A lender's other checks, and how borrowers adapt to a policy, are not modelled.
sim_scenario_file = The scenario file
sim_repeat = This command repeats the results:
