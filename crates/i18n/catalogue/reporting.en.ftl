## Doctor: loan reports

doctor_stale_loans =
    { $count ->
        [one] { $count } loan that is overdue or written off needs a new report (checked at { $checked })
       *[other] { $count } loans that are overdue or written off need a new report (checked at { $checked })
    }
doctor_stale_loans_why = unreported arrears lose points, starting at { $decay }, and finally look repaid
doctor_stale_loans_fix =
    list the loans, and report their current status:
    { $command }
doctor_disputed_loans =
    { $count ->
        [one] { $count } running loan is not flagged or not counted, because it lost a dispute: { $loans }
       *[other] { $count } running loans are not flagged or not counted, because they lost a dispute: { $loans }
    }
doctor_disputed_loans_why = other members do not learn what you report, so either your reports are wrong or a true debt is hidden
doctor_disputed_loans_fix =
    have staff check each loan, and either correct its reports or run `interlock loan reinstate`; { $see }. To list the loans:
    { $command }
doctor_member_silent = { $member } has reported no arrears since { $since }
doctor_member_silent_why =
    { $count ->
        [one] its { $count } flag for unpaid arrears decays, so that borrower will appear to have repaid
       *[other] its { $count } flags for unpaid arrears decay, so those borrowers will appear to have repaid
    }
doctor_member_silent_fix = ask that member whether its reporting job has stopped, or it has sold those loans outside the consortium; { $see }
doctor_own_silence = other members are warned that you have reported no arrears since { $since }
doctor_own_silence_why = your flags for unpaid arrears decay (flags: { $count }), and other members cannot see a sale outside the consortium
doctor_own_silence_fix = if you have sold those loans, tell the other members, and do not report the loans again; { $see }
doctor_arrears_unchecked = the node is still checking for unreported arrears
doctor_arrears_unchecked_why = this takes longer with a large store
doctor_arrears_unchecked_fix = run this command again in a few minutes
doctor_renewal_capped = renew_every under [loans] is { $interval }, and is shortened to { $cap }
doctor_renewal_capped_why = the interval is limited to a third of the age at which the policy's OVERDUE flags first lose points
doctor_renewal_fix = set renew_every = "{ $interval }" under [loans] in { $config }, and restart the node
