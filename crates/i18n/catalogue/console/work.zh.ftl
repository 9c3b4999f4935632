## Actions

ui_task =
    { $task ->
        [REVIEW] 确认拟采取的措施
        [APPROVAL] 第二人批准
        [EXEMPT] 本机构放宽
        [OVERRIDE] 人工调整
        [END_EXEMPTION] 取消放宽
        [END_OVERRIDE] 取消人工调整
        [END_CONFIRMATION] 撤销确认
        [END_REFUSAL] 撤销不批准的决定
        [PROTECT] 保护身份被冒用者
        [END_PROTECTION] 结束身份保护
        [DISPUTE] 提出异议
        [DISPUTE_ACTIVITY] 对申请和借款记录提出异议
        [DISPUTE_IDENTIFIER] 对手机号、银行卡或设备提出异议
        [ANSWER] 答复异议
        [WITHDRAW] 撤回本机构的标记
        [VERIFY_IDENTITY] 登记身份已核实
        [FRAUD] 报送可疑申请
        [LOAN] 报送或更正单笔借款
        [RECALL] 批量召回标记
        [TOLD] 告知借款人
        [REINSTATE] 恢复借款
       *[REMEDY] 登记补救情况
    }
# Under the action's name on the Borrower page.
ui_task_summary =
    { $task ->
        [EXEMPT] 在一段时间内为措施设上限，不影响其他机构。
        [OVERRIDE] 在一段时间内指定措施，不影响其他机构。
        [END_CONFIRMATION] 该措施将重新等待人工确认。
        [END_REFUSAL] 该措施将重新等待人工确认。
        [PROTECT] 所有机构放款前都须核实身份。
        [END_PROTECTION] 撤回本机构发起的保护。
        [DISPUTE_ACTIVITY] 登记这些记录的机构须作答复。
        [DISPUTE_IDENTIFIER] 登记过其使用记录的机构须作答复。
        [VERIFY_IDENTITY] 消除核实身份后即可排除的标记。
        [FRAUD] 向所有机构提示疑似欺诈。
        [LOAN] 报送逾期或还款，或更正有误的报送。
       *[other] 恢复为自动决定的措施。
    }
ui_task_explanation =
    { $task ->
        [REVIEW] 此措施须经人工确认后才在本机构执行。您的决定不影响其他机构。
        [APPROVAL] 此申请需等待第二人批准。
        [EXEMPT] 截止日期前，本机构执行的措施不会重于您的选择。这不是债务减免，也不影响其他机构。
        [OVERRIDE] 截止日期前，本机构以您选择的措施代替联盟决定。不影响其他机构。
        [END_CONFIRMATION] 该措施将重新等待人工确认。
        [END_REFUSAL] 该措施将重新等待人工确认。
        [PROTECT] 应本人请求办理。这不是指控，也不会撤销已有的标记、申请或借款记录；如记录有误，请另行提出异议。
        [END_PROTECTION] 将撤回本机构发起的保护。其他机构发起的保护不受影响。
        [DISPUTE] 标记机构须在期限内答复，否则该标记在所有机构失效。答复前，该标记的影响会降低。
        [DISPUTE_ACTIVITY] 将对下列全部记录提出异议。未获登记机构按期确认的记录不再计入。
        [DISPUTE_IDENTIFIER] 将对一个手机号、银行卡或设备最近的 128 条使用记录提出异议，不限使用人和机构。未获按期确认的记录不再计入。本机构不会得知各机构的答复。
        [ANSWER] 借款人对本机构的记录提出异议。您的答复对所有机构生效；逾期未答复，该记录即失效。
        [WITHDRAW] 撤回后，该标记在所有机构均不再计入。请同时更正贷款系统，否则下次报送可能再次标记。
        [REMEDY] 该客户曾因错误记录受到限制。请恢复其权益、告知本人，并在此登记。
        [VERIFY_IDENTITY] 请在亲自核实对方身份后登记。哪些标记因此减轻，由策略规定。如本机构的标记有误，请直接撤回。
        [FRAUD] 该标记在所有机构计入，借款人可以知悉并提出异议。如此人是身份被冒用者，请改用“保护身份被冒用者”。
        [LOAN] 请填写该笔借款在某一天的状态，并同步更新贷款系统，否则下次报送会取代本次报送。
        [RECALL] 符合条件的本机构标记（含贷款系统报送的）将在所有机构撤回。此操作无法撤销。
        [TOLD] Interlock 不会联系借款人。请将处理结果和当前措施告知本人，并在此登记。
        [REINSTATE] 尽管异议已成立或未按期答复，恢复后这笔借款的最新报送将在所有机构重新计入。请先核对本机构的档案，并告知借款人。借款人可再次提出异议。
       *[other] 将恢复执行自动决定的措施。
    }
ui_task_question =
    { $task ->
        [EXEMPT] 措施上限
        [OVERRIDE] 执行的措施
        [DISPUTE] 借款人的理由
        [DISPUTE_ACTIVITY] 借款人的理由
        [DISPUTE_IDENTIFIER] 借款人的理由
        [WITHDRAW] 撤回原因
       *[other] 您的决定
    }
ui_task_submit =
    { $task ->
        [DISPUTE] 提交异议
        [DISPUTE_ACTIVITY] 提交异议
        [DISPUTE_IDENTIFIER] 提交异议
        [WITHDRAW] 撤回标记
        [FRAUD] 报送标记
        [RECALL] 召回标记
        [REINSTATE] 恢复这笔借款
       *[other] 提交
    }
ui_choice_decide =
    { $choice ->
        [YES] 批准
       *[NO] 不批准
    }
ui_choice_withdraw_request = 撤回我的申请
ui_choice_not_corrected = 异议提出后，该标记尚未更正。请先撤回标记，或重新正确报送该笔借款。
ui_choice_ground =
    { $ground ->
        [NOT_MINE] 非本人
        [REPAID] 已还清
        [WRONG_DETAILS] 信息有误
       *[other] 其他
    }
ui_choice_outcome =
    { $outcome ->
        [UPHELD] 异议成立：撤销该记录
        [REJECTED] 异议不成立：恢复计入
       *[CORRECTED] 已更正：更正后的记录继续计入
    }
ui_choice_cause =
    { $cause ->
        [ERROR] 本机构标记有误
        [REPAID] 欠款已还清
        [SYSTEM_FAULT] 本机构系统故障
       *[other] 因其他原因不再适用
    }
ui_effect_same = 本机构不变：
ui_effect_same_everywhere = 联盟决定不变：
ui_effect_here = 本机构：
ui_effect_everywhere = 联盟决定：
ui_effect_later = 于 { $time } 预告期结束时生效，此前为“{ $measure }”。
ui_effect_issuer_may_extend = 该机构还标记了此人的其他身份标识。若属同一笔贷款，异议将一并适用，措施可能进一步放宽。
ui_effect_verify_identity =
    { $state ->
        [ON] 所有机构都会收到核实身份的提示。
       *[OFF] 各机构不再收到核实身份的提示。
    }
ui_effect_needs_approval = 需第二人批准
# $why may be the node's message in English.
ui_effect_none = 不产生效果：{ $why }
ui_action_full_case = 查看全部记录和告知函
ui_action_claimed = { $name } 几分钟前打开了此项，可能正在处理。
ui_action_yields = 未经第二人批准的选择，在日后出现“暂停提款”或更严厉的措施时不再适用。
ui_action_end = 截止日期
ui_action_end_hint = 于当日 0 点结束。
ui_action_reason = 理由
ui_action_remedy = 已为客户做了什么
ui_action_reason_hint = 将永久保存在审计日志中。请勿填写身份证号、手机号或银行卡号。
ui_action_submit_next = 提交并处理下一项
ui_action_skip = 跳过
ui_cancel = 取消
ui_back = 返回
ui_action_closed = 此项已不再待处理。
ui_action_closed_advice = 可能已由他人处理，或已变化、已过期。
ui_action_not_sent = 此项此前已结束，本次提交未作任何更改。
ui_action_needs_choice = 请选择一项。
ui_action_needs_reason = 请填写理由。
ui_action_reason_too_long = 理由过长，请缩短至 170 个汉字以内。
ui_action_reason_has_identifier = 理由中含有身份证号、手机号或银行卡号，请删除或缩写。
ui_action_needs_end = 请选择今天之后的截止日期。
# $subject names the person, and $result is one of the entries below.
ui_done = { $subject }：{ $result }
ui_done_acted = 已完成。
ui_done_measure = 本机构当前执行“{ $measure }”。
ui_done_measure_for_now = 预告期内，本机构执行“{ $measure }”。
ui_done_published = 已完成，将发送给各机构；暂时无法连接的机构稍后补发。
ui_done_answered = 已完成，您的答复对所有机构生效。
ui_done_pending = 尚未生效，须经第二人批准。
ui_done_rejected = 申请未获批准，措施不变。
ui_done_recorded = 已记入审计日志。
ui_done_simulated = 仅在本节点模拟，未通知其他机构。
ui_done_activities =
    { KNOWN($refused) ->
        [yes] 已对 { $count } 条记录提出异议。另有 { $refused } 条超出本机构每日上限，请明天再次提交。
       *[no] 已对 { $count } 条记录提出异议。
    }

## The work list

ui_work_kind =
    { $kind ->
        [DISPUTES] 异议
        [APPROVALS] 审批申请
        [REMEDIES] 待补救
        [REVIEWS] 待人工确认
        [TELL] 待告知借款人
        [LOANS] 待核实的借款
       *[ALL] 全部
    }
ui_work_state =
    { $state ->
        [OPEN] 待处理
        [WAITING] 等待他人处理
        [CLOSED] 已结束
        [BRAKED] 批量暂缓
        [MOOT] 记录已不再计入
        [REQUESTED] 您的申请待第二人批准
        [TO_IMPORT] 已批准，请再次导入
        [ANSWERED] 答复待第二人批准
        [ELSEWHERE] 待其他机构答复
        [FOR_COLLEAGUE] 待负责异议的同事答复
        [FOR_REPORTER] 待负责借款报送的同事处理
        [REINSTATING] 恢复申请待第二人批准
       *[ALL] 全部
    }
ui_work_whose =
    { $whose ->
        [ASSIGNED] 由我负责
        [UNASSIGNED] 未分配
        [MINE] 我的申请
        [CUSTOMERS] 仅本机构客户
        [OTHERS] 待其他机构答复的异议
       *[ALL] 本机构全部事项
    }
ui_work_filter =
    { $field ->
        [KIND] 类型
        [WHOSE] 范围
       *[ONLY] 措施或原因
    }
ui_work_expiry =
    { $expiry ->
        [LAPSES] 届时记录失效
        [TAKES_EFFECT] 届时自动生效
        [LOAN_ENDS] 届时借款随下一份清单终止
       *[EXPIRES] 届时申请失效
    }
ui_work_item = 事项
ui_work_effect = 影响
ui_work_deadline = 期限
ui_work_no_deadline = 无期限
ui_untold_what = 告知内容
ui_untold_reinstated = 尽管借款人曾提出异议，本机构仍将重新计入或报送这笔借款；请说明所依据的新事实，并告知其可再次提出异议。
ui_untold_mixed = 异议结束：各项结果不同
ui_untold_results = 申请或借款记录的结果 { $count } 项
ui_work_numbered_request = 审批申请 #{ $id }
ui_work_since = { $date }起
ui_work_request = 申请 #{ $id }
ui_work_holder = { $name } 正在查看
ui_work_ended = { $date }结束：{ $cause }。
ui_work_includes = 涉及：{ $subject }
ui_work_effect_of_record = 仅作登记，不改变措施。
ui_work_effect_upheld = 异议成立后
ui_work_effect_requested = 申请时预计
ui_work_effect_of_request = 取决于申请 #{ $id }。
ui_work_effect_for_respondent = 仅向有权答复的人员显示。
ui_work_start = 开始逐项处理
ui_work_empty = 没有待办事项。
ui_work_incomplete = 尚未全部列出，处理后会继续显示其余事项。
ui_together = 一并处理所选事项
ui_together_hint = 只有常规事项可以勾选。每个事项的影响须仍与上方所示一致，才会被处理。
ui_together_select = 选择：{ $subject }
ui_together_all = 选择本页全部常规事项
ui_together_choice =
    { $choice ->
        [YES] 批准所选申请
        [NO] 驳回所选申请
       *[TOLD] 登记为已告知
    }
ui_together_done =
    { $choice ->
        [YES] 已批准 { $count } 项申请。
        [NO] 已驳回 { $count } 项申请。
       *[TOLD] 已登记告知 { $count } 项。
    }
ui_together_needs_items = 请至少选择一个事项。
ui_together_changed = 影响已变化或无法核对，未予处理。
ui_together_other_kind = 事项类型不符，未予处理。
ui_together_closed = 另有 { $count } 项已不在待办之列。
ui_restrictions =
    { $tab ->
        [MANUAL] 放宽与人工调整
       *[RESTRICTED] 受限客户
    }
ui_restrictions_about =
    { $tab ->
        [MANUAL] 操作及理由
       *[RESTRICTED] 本机构执行
    }
ui_restrictions_time =
    { $tab ->
        [MANUAL] 截止时间
       *[RESTRICTED] 起始时间
    }
ui_restrictions_empty =
    { $tab ->
        [MANUAL] 目前没有生效中的放宽或人工调整。
       *[RESTRICTED] 没有受限的已登记客户。
    }
ui_restrictions_none_yet = 名单的这一部分没有可显示的客户，后面还有更多。
ui_queue_proposed = 拟采取的措施
ui_queue_since = 开始等待时间
ui_queue_next_item = 下一项
ui_queue_first_page = 第一页
ui_queue_next_page = 下一页
ui_filter = 筛选
ui_filter_all = 全部
ui_filter_no_match = 没有符合筛选条件的事项。
ui_dispute_activity = 申请或借款记录
ui_dispute_note = 提示
ui_dispute_ground = 借款人称
ui_dispute_other_cases = 异议成立将同时撤销
ui_dispute_left = 还剩 { $period }
ui_approval_action = 申请内容
ui_approval_by = 申请人
ui_approval_effect_changed = 在您打开此申请后，其影响已发生变化，因此本次未批准。请核对下方的最新影响，再作决定。
ui_approval_import_again = 此次导入将超出已批准的影响范围，因此已暂停。下方的影响包含已导入的部分。批准后，须由申请人继续导入。
ui_approval_restores = 批准后将同时重新报送最多 { $count } 个仍然成立的旧标记。
ui_approval_restored = 重新报送：{ $flag }
ui_approval_undo_needed = 撤销须经第二人批准。批准之前，此次导入仍然有效。
ui_approval_undo_pending = 已申请撤销。第二人批准之前，此次导入仍然有效。
ui_approval_claim = 借款人称：“{ $ground }”
ui_approval_applied = 报送机构已采取的措施：{ $measure }
ui_approval_import = 批准后不会自动导入，须由申请人再次导入。下方的导入预览由申请人提交。
ui_approval_open = 查看申请
ui_approval_request = { $action }，至 { $until }
ui_approval_detail = { $by }：“{ $why }”
ui_brake = { $count } 项措施被批量暂缓
ui_brake_explanation = 短时间内受限的客户异常增多，后续措施已暂缓。可在待办中逐项处理，也可在此一并处理。全部执行后，批量暂缓会停用一个周期。
ui_brake_choice =
    { $choice ->
        [YES] 在本机构执行全部 { $count } 项
       *[NO] 全部 { $count } 项均不执行
    }
ui_brake_changed = 被暂缓的措施数量已变化，未执行任何操作。请重新查看。
ui_brake_done = 已完成，涉及 { $count } 人。

## Today

ui_today_ready = 节点正常
ui_today_degraded = 节点异常
ui_today_unprotected = 本机构未得到完整保护
ui_today_unchecked = 尚未完成保护状况检查
ui_today_risks = 当前风险
ui_today_risks_hint = 请将代码告知节点的运维人员，处理办法见故障排查指南。
ui_today_since = 自 { $time } 起
ui_today_unavailable = 待办事项和各项操作暂时不可用，仍可查询借款人。
ui_today_tile =
    { $kind ->
        [DISPUTES] 待答复的异议
        [APPROVALS] 待审批的申请
        [REMEDIES] 待补救
        [REVIEWS] 待人工确认
        [TELL] 待告知借款人
        [LOANS] 待核实的借款
        [ASSIGNED] 由我负责
       *[MINE] 我的待批申请
    }
ui_today_declined = 近 14 天内，您有 { $count } 项申请未获批准
ui_today_work = 优先处理
ui_today_all = 查看全部
ui_today_nothing = 您的角色没有待办事项，请在上方选择页面。
ui_today_counting = 节点仍在统计近期的锁定和误判情况。
ui_today_locks = 锁定情况
ui_today_begun = 今日新增
ui_today_lifted = 今日解除
ui_today_lifted_as_wrong = 其中 { $count } 例因误标解除
ui_today_chart = 近 { $count } 天每日新增和解除的锁定
ui_today_day = { $date }：新增 { $begun }，解除 { $lifted }
