## Forms with a separate preview

ui_entry_field =
    { $field ->
        [SEVERITY] 严重程度
        [CONFIDENCE] 机构确信度（%）
        [APPLIED_MEASURE] 本机构已采取的措施
        [CASE_REF] 业务编号
        [NOTICE_REF] 告知编号
        [LOAN] 借据号
        [AS_OF] 数据截至
        [STATUS] 状态
        [DAYS_OVERDUE] 逾期天数
        [BUYER] 受让方
        [OVERDUE_AMOUNT] 逾期金额（选填）
        [BALANCE] 余额（选填）
        [SHARING] 是否供其他机构计数
        [GRANTED_AT] 放款日期
        [CORRECTION] 该日的原报送有误，以本次报送更正
        [NEW_FACTS] 恢复因异议不再计入的借款，或确认已回购
        [FROM] 报送时间起
        [TO] 报送时间止（不含）
        [REASON] 标记原因
        [RULE_VERSION] 规则版本
        [CAUSE] 召回原因
       *[REPLACED] 被这批标记取代的旧标记
    }
ui_entry_invalid_amount = “{ $field }”请填写数字，如 1200.50，小数用小数点，不带货币单位。
ui_entry_invalid = 请检查“{ $field }”：未填写、内容无效，或与其他项矛盾。
ui_entry_notice_hint = 已向借款人发出的告知的编号，报送标记时必填。
ui_entry_needs_identifier = 请先按身份证号查询此人。
ui_entry_preview = 预览
ui_entry_preview_again = 重新预览
ui_entry_effect = 提交后的效果
ui_entry_changed = 预览后内容有变化，尚未提交。请核对新的预览，再次提交。

## A fraud flag

ui_fraud_severity_hint = 划分标准见“策略”页。
ui_fraud_confidence_hint = 填写 1 至 100。
ui_fraud_case_hint = 本机构对该申请的编号，请勿填写证件号码。
ui_fraud_filed_under = 被标记的身份标识：{ $id_type }。

## One loan

ui_loan_update = 更新
ui_loan_correct = 更正
ui_loan_measure_hint = 逾期或已核销时必填。
ui_loan_buyer_hint = 仅已转让时填写，联盟成员请写全称；借款更换了编号的，请写本机构。
ui_loan_sharing =
    { $choice ->
        [SHARE] 是，通过计数服务共享
       *[KEEP_PRIVATE] 否，不共享
    }
ui_loan_sharing_hint = 首次报送正常还款中的借款时必填。须经借款人授权方可共享。
ui_loan_granted_hint = 仅在共享时填写。
ui_loan_new = 本机构此前未报送过该借据号。
ui_loan_unchanged = 已有相同的报送，内容不变。
ui_loan_superseded = 该笔借款仍以更晚的报送为准，本次报送仅记入历史。
ui_loan_of_another = 该借据已报送在其他身份标识名下，请核对借据号。如原报送的借款人有误，请先查询该借据并报送为“误报”。
ui_loan_nothing_to_correct =
    { KNOWN($dates) ->
        [yes] 该日没有可更正的报送。最近几次报送的数据截至：{ $dates }。
       *[no] 该借据没有可更正的报送，请核对借据号。
    }
ui_loan_statement =
    { $kind ->
        [FLAG] 将为借款人添加逾期标记。
        [HISTORY] 该逾期仅作为历史记录共享，不触发措施。
        [CURE] 将通知各机构逾期欠款已还清。
        [ACTIVITY] 该笔借款将计入在贷笔数。
       *[WITHDRAWAL] 将撤回该笔借款此前的记录。
    }
ui_done_loan = 已完成，该笔借款已报送。

## A recall

ui_recall_link = 误报了一批借款人？批量召回标记
ui_recall_to_hint = 留空则截至打开本表单时。
ui_recall_any_hint = 留空则不限。
ui_recall_replaced =
    { $choice ->
        [RESTORE] 重新报送
       *[LEAVE] 不再报送
    }
ui_recall_restore_later = 本次申请无法包含旧标记。请在召回获批后再操作一次，以重新报送。
ui_recall_restore_uncounted = 召回将先行生效。旧标记随后另行报送，未计入本次预览。
ui_recall_nothing = 没有符合条件的本机构标记，或已全部召回。
ui_recall_count = 将召回 { $flags } 个标记，涉及 { $subjects } 个身份标识。
ui_recall_earlier =
    { $choice ->
        [RESTORE] 随后将重新报送 { $count } 个旧标记，相关措施可能恢复。
       *[LEAVE] 另有 { $count } 个旧标记不再报送。
    }
ui_done_restored =
    { KNOWN($refused) ->
        [yes] { $result }已重新报送 { $count } 个旧标记。另有 { $refused } 个超出配额，请稍后再次召回，截止时间须早于本次提交。
       *[no] { $result }已重新报送 { $count } 个旧标记。
    }
