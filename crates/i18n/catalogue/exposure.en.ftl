## Loans at risk

exposure_title = Loans at risk
exposure_sentence =
    { $number } of our { $running } { $count ->
        [one] is
       *[other] are
    } at risk{ KNOWN($filters) ->
        [yes] { " " }({ $filters })
       *[no] { "" }
    }, with { $borrowers } and { $balance }, and { $on_time } on time here.
exposure_none =
    No loan at risk was found among our { $running }{ KNOWN($filters) ->
        [yes] { " " }with these filters: { $filters }.
       *[no] . Loans appear here when another lender flags their borrowers and a measure follows, so keep our reports up to date.
    }
exposure_no_loans = No running loan has been reported yet. Import a list of our loans, with ID numbers and balances, to see which borrowers are in trouble elsewhere.
exposure_running =
    { $number } running { $count ->
        [one] loan
       *[other] loans
    }
exposure_borrowers =
    { $number } { $count ->
        [one] borrower
       *[other] borrowers
    }
exposure_paying =
    { $number } of these loans { $count ->
        [one] pays
       *[other] pay
    }
exposure_balance = a balance of { $part } out of { $whole }
exposure_no_balance = no reported balance
exposure_at_least = “{ $measure }” or more severe
exposure_news = news since { $time }
exposure_unmonitored =
    { $count ->
        [one] One running loan has no identity document, and is
       *[other] { $number } running loans have no identity document, and are
    } not monitored.
exposure_outdated_note =
    The list may be incomplete: { $number } running { $count ->
        [one] loan has
       *[other] loans have
    } not been reported since the consortium changed its secret, so newer flags are missed.
exposure_written_off_note =
    The list also has { $number } written-off { $count ->
        [one] loan
       *[other] loans
    }.
exposure_mild_note =
    { $count ->
        [one] One running loan is listed separately: its borrower is
       *[other] { $number } running loans are listed separately: their borrowers are
    } overdue elsewhere, but too mildly for a measure.
exposure_to_list = Go to the list of loans

exposure_chart = Balance at risk, by measure
exposure_chart_loans = Number of loans at risk, by measure. None of them has a reported balance.
exposure_bar =
    { $number } { $count ->
        [one] loan
       *[other] loans
    }{ KNOWN($unknown) ->
        [yes] , { $unknown } without a balance
       *[no] { "" }
    }

exposure_totals = Totals
exposure_which = Group
exposure_loans_title = Loans
exposure_borrowers_title = Borrowers
exposure_without_balance = Without a reported balance
exposure_all = All
exposure_book = Running loans
exposure_without_document = No identity document: not monitored
exposure_outdated = Outdated: newer flags are missed until we report them again
exposure_written_off_listed = In trouble elsewhere

exposure_about = About this list
exposure_note_meaning = A loan is at risk if its borrower has a measure, and another lender has flagged one of their identity documents. Loans that pay on time here come first, because only sharing reveals them.
exposure_note_measure = The chart, the totals and the filter use the most severe measure: the one applied here, the one decided by the policy, or an announced one. Balances are those of our latest reports.
exposure_note_unseen = The list cannot see loan stacking, which appears only at an application or drawdown check. It leaves out loans that lost a “not mine” dispute, or whose borrowers have withdrawn consent.
exposure_note_logged = Each listed borrower counts as a look-up, and is recorded if the node keeps a look-up log.

exposure_cut =
    The list shows the first { $shown } of { $all } loans. The totals and the export have all of them.{ KNOWN($unknown) ->
        [yes] { " " }Loans left out whose balance is unknown, and may be large: { $unknown }.
       *[no] { "" }
    }
exposure_on_time = Paying on time here
exposure_overdue = Overdue here too
exposure_written_off = Written off
exposure_mild = Mild arrears elsewhere, no measure
exposure_loan = Loan
exposure_apply = Measure here
exposure_elsewhere = Flagged elsewhere
exposure_balance_unknown = Balance unknown
exposure_state =
    { KNOWN($amount) ->
        [yes] { $state } on { $date }, amount { $amount }
       *[no] { $state } on { $date }
    }
exposure_period =
    { KNOWN($until) ->
        [yes] Since { $since }, expected until { $until }
       *[no] Since { $since }
    }
exposure_own = Our loan system’s own decision. Without it: { $measure }
exposure_decided = By the policy: { $measure }. { $because }.
exposure_announced = Announced, not yet in force: { $measure }
exposure_lenders =
    { $count } other { $count ->
        [one] lender
       *[other] lenders
    }{ KNOWN($reasons) ->
        [yes] : { $reasons }
       *[no] { "" }
    }
exposure_arrears = At least { $days } overdue on { $date }
exposure_arrears_repaid = At least { $days } overdue on { $date }, since repaid
exposure_disputed = The borrower disputes our flag or another lender's

## In the console

ui_purpose_exposure = List of loans at risk
ui_exposure_lead = Which of our borrowers are in trouble elsewhere, and what they owe us.
ui_exposure_min_measure = Mildest measure
ui_exposure_since = Only news since
ui_exposure_hint = News is a more severe measure, new mild arrears, or a newly reported loan. The request is recorded in the audit log, and each listed borrower counts as a look-up.
ui_exposure_show = Show loans at risk
ui_exposure_settings = Filters
ui_exposure_download = Download all rows
ui_exposure_include_mild = Include mild arrears elsewhere
ui_exposure_download_hint = The file has the same filters, the latest data and unmasked loan numbers. It is recorded like the list.
ui_exposure_upload = Import a list of loans
ui_exposure_counted =
    { KNOWN($time) ->
        [yes] Counted { $time }
       *[no] Not counted yet
    }
