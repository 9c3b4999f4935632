# The history of imports, and changes that wait for a second person.

ui_imports_title = 导入历史
ui_imports_lead = 本机构的全部导入：操作人、理由和变更内容。导入有误时可在其中撤销。
ui_imports_none = 尚无导入记录。
ui_imports_one = 导入 #{ $id }
ui_imports_plan = 导入预览
ui_imports_applied = 已导入条数
ui_imports_counts = 有效 { $items } 条，需变更 { $changes } 条，退回 { $refused } 条
ui_imports_state =
    { $state ->
        [PENDING] 待第二人批准
        [OPEN] 未完成
        [FINISHED] 已完成
        [NOT_APPROVED] 未获批准
        [UNDOING] 正在撤销
        [UNDONE] 已撤销
       *[other] { $state }
    }
ui_imports_event =
    { $event ->
        [APPROVED] 批准人
        [NOT_APPROVED] 处理人
        [UNDONE] 撤销人
       *[STARTED] 导入人
    }
ui_imports_undo = 撤销此次导入
ui_imports_undo_effect = 撤销的影响
ui_imports_undo_counts =
    { $kind ->
        [LOANS] 将删除 { $count } 条借款状态，重新报送 { $restored } 个旧标记。此后的报送不受影响。
       *[other] 将撤回 { $count } 条申请和借款记录。
    }
ui_imports_undo_over_quota = 配额不足，有 { $count } 个旧标记暂时无法重新报送。在此期间，这些借款没有任何标记。
ui_imports_undo_kept = 有 { $count } 条不会撤销，因为它们替换了原有记录，或此后又被报送。更正之前，其标记和借款记录仍然有效。
ui_imports_undo_partial = 此次导入的数据量过大，无法完整预览，实际数量可能更多。
ui_imports_undo_started =
    { $state ->
        [UNDONE] 此次导入已撤销。
       *[other] 已开始撤销，将在后台继续。可刷新本页查看进度。
    }
ui_imports_irreversible =
    { $kind ->
        [CUSTOMERS] 客户名单无法撤销。如有错误，请导入正确的名单。
       *[other] 有 { $count } 条更正或结束了原有记录，或变更了借款人。撤销不会恢复被替换的内容，请重新导入正确的数据。
    }
ui_import_approved = 导入 #{ $id } 已获批准，请在本页再次导入。
ui_import_not_approved = 导入 #{ $id } 未获批准，没有导入任何数据。如需再次申请，请返回修改或上传其他文件。
ui_import_awaits_approval = 尚未导入任何数据：导入 #{ $id } 须经第二人批准。获批后，请在本页再次导入，或重新上传同一文件并填写相同的选项。
ui_import_exceeds_approval = 导入 #{ $id } 将超出已批准的影响范围，因此已暂停，须再次经第二人批准。
ui_import_resume = 目前已导入 { $applied } 条。新的影响获批后，请继续导入。
ui_change_items = 共 { $count } 条
ui_change_effect = 批准后
ui_change_outdated = 此申请目前无法批准。若非等待配额，请驳回。如仍有需要，请重新申请。
ui_change_approved = 申请已批准。
ui_change_takes_effect = 如截止时仍无人处理，该异议将自动生效。
ui_change_term =
    { $term ->
        [CORRECTION] 更正
        [BACKFILL] 补录历史
        [NEW_FACTS] 声明有新的事实
        [REINSTATEMENT] 恢复因异议不再计入的借款
        [ECHO] 转述其他标记，不计风险分
        [CONFIRMATION] 取消确认
        [REFUSAL] 取消“不予确认”
        [RETENTION] 保存期届满
        [LAW] 法律要求
        [CONSENT_WITHDRAWN] 已撤回授权
        [ERROR] 误报
       *[other] 其他
    }
ui_change_field =
    { $field ->
        [AMOUNT] 逾期金额：{ $value }
        [BUYER] 受让方：{ $value }
        [LIST] 完整清单 { $value }
        [AS_OF] 截至 { $value }
        [MEASURE] 措施：{ $value }
        [FROM] 自 { $value } 起
        [UNTIL] 至 { $value }
        [GROUP] 客户分组：{ $value }
        [NOTICE] 新的告知编号：{ $value }
        [ADDED] 新关联：{ $value }
        [NO_GROUP] 无客户分组
       *[FORMER] 不再关联：{ $value }
    }
ui_change_act =
    { $act ->
        [FLAG_RAISED] 报送标记
        [WITHDRAW] 撤回记录
        [RECALL] 批量召回标记
        [DISPUTE] 提出异议
        [RESOLVE] 答复异议
        [CURE] 报送还款或核实结果
        [RECEIPT] 报送已执行的措施
        [RELEASE] 接受暂扣标记
        [ERASE] 删除记录
        [LOAN_REPORTED] 报送借款
        [LOAN_REINSTATED] 恢复借款
        [ABSENCES_CONFIRMED] 确认终止已不在清单中的借款
        [CUSTOMER_REGISTERED] 登记或变更客户
        [CUSTOMER_REMOVED] 移除客户
        [EXEMPTED] 本机构放宽
        [OVERRIDDEN] 人工调整
        [CONFIRMED] 确认此前不予确认的措施
        [REFUSED] 不予确认
        [LIFTED] 撤销人工处理
        [BRAKE_KEPT_BACK] 批量不予确认
        [IMPORT] 导入文件
        [IMPORT_UNDONE] 撤销导入
       *[other] { $act }
    }

## What a write does to people

ui_effect_no_changes = 没有借款人的措施会因此改变。
ui_effect_own =
    { KNOWN($otherwise) ->
        [yes] 本机构信贷系统自行执行“{ $measure }”，在该系统中解除前持续有效。若无此项，将适用“{ $otherwise }”。
       *[no] 本机构信贷系统自行执行“{ $measure }”，在该系统中解除前持续有效。
    }
ui_effect_nothing = 此操作已不再产生任何效果。
ui_effect_unknown = 无法显示影响。
ui_effect_partial = 影响未能完整统计，实际受影响的人可能更多。
ui_effect_hidden = 您没有查询借款人的权限，因此不显示对措施的影响。
ui_effect_people = { $count } 人
ui_effect_change = { $from } → { $to }（{ $people }）
ui_effect_changes = 影响：{ $changes }。
# $why may be the node's message in English.
ui_effect_warning =
    { KNOWN($count) ->
        [yes] 注意（共 { $count } 项）：{ $why }
       *[no] 注意：{ $why }
    }
ui_sentences = { $first }{ $next }
