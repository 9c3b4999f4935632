## Loans that have lost a dispute

ui_standing_state =
    { $state ->
        [BLOCKED] 原逾期不再标记
        [DENIED] 停止标记
       *[UNCOUNTED] 不计为在贷
    }
ui_standing_item = 借据 { $loan }：{ $states }
ui_standing_latest = 最新报送
ui_standing_report = { $state }，截至 { $date }
ui_standing_reinstate = 恢复
ui_standing_notice_hint = 就此次恢复向借款人发出的新告知，不得与这笔借款此前的告知编号相同。
ui_standing_counts_again = 这笔借款将重新计为在贷。
ui_standing_flags_again = 其逾期可再次被标记。
ui_standing_never_counts = 异议已永久终止这笔借款的在贷记录，因此仍不计为在贷。
ui_purpose_standing = 异议后核实借款

## What an answer does to a loan

ui_answer_corrected_activity = 已更正：该记录同样不再计入
ui_answer_ends_count = 这笔借款不再计为在贷，直至人工恢复。
ui_answer_blocks = 此后再报送这笔借款的逾期，仅在属于新发生的逾期或经人工恢复后才会标记。
ui_answer_denies = 此后再报送这笔借款的逾期，须经人工恢复才会标记。
