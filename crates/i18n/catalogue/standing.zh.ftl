## A loan's standing after its disputes, and its absence from its list

standing_block =
    { $ending ->
        [LAPSED] 异议未按期答复，记录已于 { $date } 失效。
       *[UPHELD] 异议已于 { $date } 成立。
    }{ $state ->
        [DENIED] 该借款可能并非本人所借，任何逾期均不再标记。
       *[BLOCKED] 仅标记恢复正常还款后新发生的逾期。
    }
standing_uncounted =
    { $term ->
        [FINAL] 因异议，自 { $date } 起永久不再计为在贷。
       *[OPEN] 因异议，自 { $date } 起不再计为在贷。
    }
standing_absent =
    自 { $since } 起，清单“{ $list }”中不再有这笔借款。{ $state ->
        [ENDED] 该借款已终止，不再支持锁定，也不再计为在贷。
        [UNCONFIRMED] 须经人工确认该清单后，借款才会终止。
       *[ABSENT] 如 { $deadline } 及以后的清单中仍然没有，借款即告终止。
    }
standing_remedy =
    { $remedy ->
        [ABSENT] 请报送其真实状态：已结清、已转让、已核销或仍未结清。
        [FLAG] 如逾期属实，请告知借款人并恢复这笔借款；否则请更正报送。
        [COUNT] 如借款属实，请告知借款人并恢复这笔借款；否则请报送为“误报”。
        [REPORT] 如借款属实，请先将其报送为在贷，再告知借款人并恢复；否则请关闭该记录。
       *[FINAL] 无法恢复计入。如并非该借款人所借，请报送为“误报”。
    }
