## What is at risk under each condition of `GetProtection`. `doctor` and the console show these.

unprotected =
    { $code ->
        [COUNTER] The counter cannot be used, so application checks fail or miss the borrower's loans at other lenders.
        [FAILING_CALLS] Most recent calls of { $count ->
            [one] one program
           *[other] { $count } programs
        } have failed, so your systems may be lending without checks, or not reporting.
        [NO_CUSTOMERS] No customer is registered, so your systems are not told when the borrower of one of your running loans is restricted.
        [BRAKE] The brake holds back { $count ->
            [one] one measure, which is not enforced until a person reviews it.
           *[other] { $count } measures, which are not enforced until a person reviews them.
        }
        [MISSING_REPORTS] { $count ->
            [one] One running loan has
           *[other] { $count } running loans have
        } no recent report, so other lenders do not learn of new arrears or repayments.
        [REFUSED_REPORTS] Reports on at least { $count ->
            [one] one loan
           *[other] { $count } loans
        } were refused, so other lenders do not learn of those arrears or repayments.
        [UNFINISHED_IMPORT] { $count ->
            [one] One import has
           *[other] { $count } imports have
        } not been finished, so some rows have had no effect.
        [UNCONFIRMED_LIST] Too many loans have left a complete list at once. { $count ->
            [one] One of them keeps
           *[other] { $count } of them keep
        } counting until the list has them again, or a person confirms it.
        [ABSENT_LOANS] { $count ->
            [one] One overdue loan has
           *[other] { $count } overdue loans have
        } left a complete list without a last report.{ KNOWN($deadline) ->
            [yes] { " " }Unless you report the true status, flags begin to end on { $deadline }.
           *[no] { "" }
        }
        [UNREPORTED_ARREARS] { $count ->
            [one] One flagged loan is no longer reported, so its borrower stays
           *[other] { $count } flagged loans are no longer reported, so their borrowers stay
        } restricted even after a repayment.
        [COUNTER_BUDGET] { $count }% of today's budget at the counter is used; drawdown checks stop at 80%, and application checks at 100%.
        [STALE_LOANS] { $count ->
            [one] One unpaid loan needs a new report, or its borrower
           *[other] { $count } unpaid loans need a new report, or their borrowers
        } will appear to have repaid.
        [UNSHARED_LOANS] { $count ->
            [one] One running loan is not shared with the counter, so no application check counts it.
           *[other] { $count } running loans are not shared with the counter, so no application check counts them.
        }
        [HELD_RECORDS] { $count ->
            [one] One flag has exceeded a member's quota, and protects nobody until other members accept it.
           *[other] { $count } flags have exceeded a member's quota, and protect nobody until other members accept them.
        }
        [COUNTER_GAPS] The counter has lost entries, so checks may count too few applications and loans.
        [MEMBER_SILENT] { $count ->
            [one] One member no longer reports its arrears, so its defaulters
           *[other] { $count } members no longer report their arrears, so their defaulters
        } will appear to have repaid.
        [NO_TRUSTEE] { $count ->
            [one] One flag of a former member has
           *[other] { $count } flags of former members have
        } no trustee, so borrowers who repay can stay restricted.
        [STACKING] No activity rule can reach REVIEW in this consortium, so someone can borrow from every member without being questioned.
        [TOKEN] { $count ->
            [one] One token has expired or will soon, and its callers
           *[other] { $count } tokens have expired or will soon, and their callers
        } are then rejected.
        [API_CERTIFICATE] The API's certificate has expired or will within 30 days, and your systems then cannot connect.
        [BACKUP] No backup was made in the last two days, so a failed disk could lose loan reports, customers and manual actions.
       *[OTHER] The node reports { $code } (count: { $count }), which only a newer program can explain.
    }
