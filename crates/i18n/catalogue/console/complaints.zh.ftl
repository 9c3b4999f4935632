## The disputes of one complaint

ui_complaint = 同一次投诉的异议
ui_complaint_disputes = 同一次投诉的 { $count } 项异议
ui_complaint_answers = 对同一次投诉中 { $count } 项异议的答复
ui_complaint_more = { $records }及另外 { $count } 项
ui_complaint_hidden = 另有 { $count } 项，处理完以上事项后显示。
ui_complaint_effect = 打开后可查看每一项的影响。
ui_complaint_record =
    { $kind ->
        [APPLIED] 申请
       *[GRANTED] 借款
    }
ui_complaint_numbered = { $record } { $case }
ui_complaint_dated =
    { $kind ->
        [APPLIED] { $date } 申请
       *[GRANTED] { $date } 放款
    }
ui_complaint_other_cases = 异议成立将同时撤销 { $cases }
ui_complaint_answer = 待答复
ui_complaint_answer_hint = 请勾选答复相同的记录，其余记录可另行答复。所示影响仅为单独答复该项的结果，一并答复的影响可能更大。
ui_complaint_corrected_hint = 如已更正某条标记，请打开该项异议单独答复。
ui_complaint_submit = 答复所选异议
ui_complaint_approve = 待第二人批准的答复
ui_complaint_approve_hint = 每项答复都是一项单独的申请。如因此被暂停提款、锁定或获得解除的人数多于此处所示，该项申请不会获批，仍留在待办中。
ui_complaint_request = 答复
ui_complaint_all = 全选
ui_complaint_already_pending = 已有答复待第二人批准，未重复答复。
ui_complaint_not_sent = 节点暂不可用，未发送。
ui_complaint_failed = { $total } 项中有 { $count } 项未能完成。尚未处理的事项列于下方，可再次提交，不会重复处理。
