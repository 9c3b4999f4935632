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

## Loans that their complete list lacks

ui_absent_state =
    { $state ->
        [ENDED] 已终止
       *[ABSENT] 不在清单中
    }
ui_absent_item = 逾期借款 { $loan } 已不在清单中
ui_purpose_absent = 核实已不在清单中的借款
ui_unconfirmed_list = 有 { $count } 笔借款同时从清单“{ $name }”中消失，等待确认
ui_unconfirmed_facts = { $date } 的清单包含 { $received } 笔借款，缺少 { $absent } 笔，其中 { $overdue } 笔此前逾期。
ui_unconfirmed_explanation = 如该清单只是台账的一部分，请勿确认：这些借款会随下一份完整清单恢复。如这些借款确已不再存续，请予确认。此后连续七天不在清单中的借款即告终止，以其为依据的锁定随之解除。
ui_unconfirmed_submit = 确认这些借款已不再存续
ui_unconfirmed_done = 已确认缺失的借款。

## What an answer does to a loan

ui_answer_corrected_activity = 已更正：该记录同样不再计入
ui_answer_ends_count = 这笔借款不再计为在贷，直至人工恢复。
ui_answer_blocks = 此后再报送这笔借款的逾期，仅在属于新发生的逾期或经人工恢复后才会标记。
ui_answer_denies = 此后再报送这笔借款的逾期，须经人工恢复才会标记。
