## A loan's standing after its disputes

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
standing_remedy =
    { $remedy ->
        [FLAG] 如逾期属实，请告知借款人并恢复这笔借款；否则请更正报送。
        [COUNT] 如借款属实，请告知借款人并恢复这笔借款；否则请报送为“误报”。
        [REPORT] 如借款属实，请先将其报送为在贷，再告知借款人并恢复；否则请关闭该记录。
       *[FINAL] 无法恢复计入。如并非该借款人所借，请报送为“误报”。
    }
