## The simulator's answer

sim_between_sentences = { " " }
sim_people =
    { $count ->
        [one] { $number } person
       *[other] { $number } people
    }
sim_setting = { $name } simulates { $lenders } and { $borrowers } borrowers for { $horizon }.
sim_flagged = Lenders flag { $people }, { $mistaken } of them by mistake.
sim_defaulters = Among them, { $people } will never repay.
sim_own_policy = the scenario's policy
sim_own_title = scenario
sim_result_locks = Under { $policy }, other lenders apply { $watch } to { $rightly } rightly and to { $wrongly } wrongly.
sim_result_out_of_reach = Under { $policy }, nothing in this scenario can trigger { $watch } at another lender: the limit is { $reach }.
sim_result_loans = Under { $policy }, lenders ask { $asked } who would repay for proof, and refuse { $refused } or offer them less.
sim_result_no_rules = Under { $policy }, nothing changes, because it has no rule for applications or loans.
sim_result_loss = { $percent }% of the losses are prevented.
sim_result_activity_not_modelled = This policy also counts applications and loans, which are not modelled here; collective-lock-loans has them.
sim_policy = Policy
sim_loss_prevented = Loss prevented
sim_wrongful_lock_days = Wrongful lock days at other lenders
sim_people_locked = People locked, rightly / wrongly
sim_by_any_lender = By any lender
sim_by_other_lenders = By other lenders
sim_collectively = By { $percent }% of all lenders
sim_most_severe = Most severe measure at other lenders, rightly / wrongly
sim_wrongful_locks = Wrongful locks
sim_all_wrongful_lock_days = Lock days at all lenders
sim_widest_mistake = Most lenders for one person
sim_spread_after = Spread to another lender after
sim_lasted = Lasted
sim_lifted_after = Lifted after the retraction within
sim_applicants = Applicants
sim_defaulters_with_loan = Never repay, but got a loan
sim_honest_asked = Honest, but asked for proof
sim_honest_refused = Honest, but refused or offered less
sim_honest_without_loan = Honest, but left without a loan
sim_not_modelled = not modelled
sim_no_case = no case
sim_uncertain = { $value } ±{ $margin }
sim_note_watch = A lock here is { $watch } or more.
sim_note_terms = Other lenders are those that have not flagged the person. Lock days count each lender, and include locks that outlast their reason; a lender's own lock lasts as long as its flag. Times are medians.
sim_note_runs = Figures are means of { $runs } runs, and ± gives their 95% confidence interval.
sim_note_compare = To compare with the sample policy, add: --policy scenario --policy automatic
sim_note_more = --all shows every figure, and --html FILE draws the cascade.

## The simulator's report

sim_title = Simulation: { $name }
sim_caution = The borrowers, their behaviour and the lenders' mistakes are assumptions, not measurements. They are the same under every policy, and are listed at the end. The decisions are made by the same engine as on a real node.
sim_trade_off = Loss prevented, and what it costs innocent people
sim_meaning = { $measure }: { $meaning }
sim_trade_off_caption = A large point is a policy, and a small one a single run. Nearer the top left corner is better.
sim_trade_off_not_modelled = No losses occur in this scenario, so there is nothing to plot against the cost.
sim_cascade_mistake = One borrower who was affected by mistake
sim_cascade_deserved = One borrower who was a real risk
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
sim_play_introduction = { $lenders } run a real node each, with clocks that jump ahead. This follows borrower { $borrower }; the measures are what the nodes answer.
sim_assumptions = Assumptions
sim_range = { $least } to { $most }
sim_assumed_share =
    { KNOWN($lender) ->
        [yes] { $name }: affects { $share } of the customers of { $lender }.
       *[no] { $name }: affects { $share } of the borrowers.
    }
sim_assumed_group = { $name }: { $people }.
sim_assumed_defaulters = They apply at { $lenders } lenders within { $within }, and never repay.
sim_assumed_honest = They apply at { $lenders } lenders within { $within }, and repay.
sim_assumed_flags = A lender that can see it raises a flag ({ $reason }) with a chance of { $chance }, after { $after }. It applies up to { $applied } itself, and the borrower deserves { $deserved }.
sim_assumed_draws = Money is drawn after { $after }, and is lost unless the account is frozen.
sim_assumed_disputes = { $share } of the flags are disputed after { $after }.
sim_assumed_withdrawals = { $share } of the flags are withdrawn after { $after }.
sim_assumed_recall = All are recalled { $after } after the start.
sim_assumed_cures = { $share } of the cases are cured after { $after }.
sim_assumed_delays = Lenders apply a more severe measure after { $react }, and a milder one after { $reopen }.
sim_assumed_review = Where staff must decide, they take { $after }, and confirm { $deserved } of the deserved and { $undeserved } of the undeserved restrictions.
sim_limits = Every lender applies every decision. A lender's other checks, and how borrowers adapt to a policy, are not modelled.
sim_repeat = This command repeats the results:
