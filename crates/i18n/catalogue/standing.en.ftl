## A loan's standing after its disputes, and its absence from its list

standing_block =
    { $ending ->
        [LAPSED] A dispute went unanswered, and lapsed on { $date }.
       *[UPHELD] A dispute was upheld on { $date }.
    } { $state ->
        [DENIED] No arrears are flagged, because the loan may not be this borrower’s.
       *[BLOCKED] Only new arrears are flagged, after the loan has caught up.
    }
standing_uncounted =
    { $term ->
        [FINAL] A dispute permanently ended its count as a running loan on { $date }.
       *[OPEN] A dispute ended its count as a running loan on { $date }.
    }
standing_absent =
    The list “{ $list }” has lacked this loan since { $since }. { $state ->
        [ENDED] It has ended, so it supports no lock and does not count as running.
        [UNCONFIRMED] It does not end until a person confirms that list.
       *[ABSENT] It ends with the first list from { $deadline } on that still lacks it.
    }
standing_remedy =
    { $remedy ->
        [ABSENT] Report its true status: repaid, sold, written off or still outstanding.
        [FLAG] If the arrears are true, notify the borrower and reinstate the loan. If not, correct your reports.
        [COUNT] If the loan is true, notify the borrower and reinstate it. If not, report it as an error.
        [REPORT] If the loan is true, report it as a running loan, notify the borrower and reinstate it. If not, close it.
       *[FINAL] It cannot count again. If it is not this borrower’s loan, report it as an error.
    }
