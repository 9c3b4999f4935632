## Searching

ui_search_title = 查询借款人
ui_search_label = 查询对象
ui_search_placeholder = 身份证号、手机号、客户编号或借据号
ui_search_choose = 请选择用途
ui_search_consent = 授权编号
ui_search_submit = 查询
ui_search_hint = 也可输入银行卡号、护照号、通行证号或异议的记录编号。查询固定电话或设备号时，请选择号码类型。系统不保存姓名，因此不能按姓名查询。
ui_search_logged = 每次查询都会记录查询人和用途。
ui_search_invalid = 请输入一个证件号码、客户编号或借据号。
ui_search_needs_purpose = 请选择本次查询的用途。
ui_search_needs_consent = 请输入借款人的授权编号。编号不宜过长，且不得包含身份证号、手机号或银行卡号。
ui_search_mistyped = { $value } 不是有效的身份证号，至少有一位数字有误。请重新核对。
ui_search_no_match = 没有编号为 { $value } 的客户或借据，它也不是身份证号、手机号或银行卡号。请核对。
ui_search_unchecked = 没有该编号的客户或借据。如果是身份证号，请逐位核对后再继续：输错的号码可能属于他人。
ui_search_needs_country = 没有该编号的客户或借据，请核对。如果是护照号，请再填写签发国代码，例如 CHN 或 USA。
ui_search_country = 护照签发国
ui_search_type = 号码类型
ui_search_any_type = 自动识别
ui_search_not_of_type =
    { $id_type ->
        [PASSPORT] 无法识别该签发国代码。请填写护照上的三位字母代码，例如 CHN 或 USA。
       *[other] 这不是所选类型的有效号码，请核对。
    }
ui_search_ambiguous = 该号码有多种可能。
ui_search_registered = 仅凭{ $identifier } 不能确定身份，但它登记在以下客户名下。请先核实对方是谁。
ui_search_customer = { $customer }：{ $measure }
ui_search_only = 仅查{ $identifier }
ui_search_as = 请选择查询对象
# Purposes are written to the look-up log, and must not exceed 64 bytes.
ui_purpose =
    { $purpose ->
        [ENQUIRY] 客户咨询
        [APPLICATION] 贷款审批
        [COMPLAINT] 异议或投诉
       *[COMPLIANCE] 风险或合规核查
    }
ui_purpose_review = 措施人工确认
ui_purpose_dispute = 异议处理
ui_purpose_approval = 第二人批准
ui_purpose_remedy = 误判补救

## Naming a person

ui_subject_customer = 客户 { $reference }
ui_subject_of_customer =
    { KNOWN($id_type) ->
        [yes] 客户 { $reference } 的{ $id_type }
       *[no] 客户 { $reference }
    }
ui_subject_loan = 借据 { $reference } 的借款人
ui_subject_identifier = { $id_type } { $value }
# For a person who is not a registered customer.
ui_subject_unknown = 借款人 #{ $code }
ui_own_member = 本机构
ui_quote = “{ $text }”

## The answer

ui_answer_logged = 查询已留痕
ui_answer_meaning =
    { $measure ->
        [NONE] 目前没有任何限制措施。
        [OBSERVE] 不受限制，但账户受到更密切的关注。
        [REVIEW] 放款前须补充证明材料。
        [REDUCE_LIMIT] 授信额度已降低。
        [ZERO_LIMIT] 授信额度已降为零。
        [FREEZE] 暂不能新增提款。
        [LOCK] 目前不能提供任何授信。
        [CLOSE] 账户应予关闭。
       *[other] 请联系管理员升级控制台。
    }
ui_answer_until = 持续至
ui_answer_if_unchanged =
    { KNOWN($next) ->
        [yes] 如未还款或更正，且无新的报送；{ $next }
       *[no] 如未还款或更正，且无新的报送
    }
ui_answer_no_end = 暂无结束日期
ui_own_measure = 本机构信贷系统自行作出的决定
ui_answer_own_until = 本机构解除为止
ui_answer_own_how = 须在本机构的贷款系统中解除，并重新报送
ui_answer_own = 这是本机构自行作出的决定，报送于 { $date }。如无该决定，适用的是“{ $measure }”。
ui_answer_own_stays = 本机构自行决定的“{ $measure }”在贷款系统中解除之前仍然有效。
ui_answer_then = 之后本机构执行：{ $measure }
ui_answer_why = 原因
ui_answer_no_flags = 没有任何机构标记过此人。
ui_manual_action =
    { $kind ->
        [EXEMPTION] 本机构放宽：措施上限为“{ $ceiling }”
        [OVERRIDE] 人工调整为“{ $measure }”
        [CONFIRMATION] 已确认“{ $measure }”
       *[REFUSAL] 未批准“{ $measure }”
    }
ui_answer_manual =
    { KNOWN($until) ->
        [yes] { $action }，至 { $until }（{ $by }：“{ $why }”）。
       *[no] { $action }（{ $by }：“{ $why }”）。
    }
ui_answer_yields = 该操作未经第二人批准，因此在出现“暂停提款”或更严厉的措施时不适用。
ui_answer_differs = 联盟决定为“{ $measure }”。{ $cause }
ui_answer_differs_because =
    { $because ->
        [WAITS] 本机构尚待人工确认。
        [REFUSED] 本机构未予批准。
        [EXEMPTED] 仅本机构放宽。
        [OVERRIDDEN] 本机构已人工调整。
        [SIMULATED] 本节点处于模拟模式，不执行任何措施。
        [GROUP] 该客户所在分组设有措施上限。
       *[other] 因本机构的规则或未共享的标记，执行的措施有所不同。
    }
ui_answer_announced = “{ $measure }”已预告，将于 { $time } 生效。
ui_answer_ended = “{ $measure }”已于 { $date }结束：{ $cause }。
ui_answer_disputed = 有异议尚待答复。结束日期按异议逾期未答复推算，可能变化。
ui_answer_dispute_open = 有异议正在处理。
ui_answer_repayment_helps = 还清逾期借款后，此措施可减轻或解除。
ui_answer_verify_identity = 此人已申报身份被冒用。放款或告知信息前，请先核实对方身份。
ui_answer_customer_differs = 此号码属于客户 { $reference }。综合其全部证件和号码，该客户的措施为“{ $measure }”。
ui_answer_open_customer = 查看该客户
ui_answer_only_identifier = 此结果、告知函和各项操作仅针对该{ $identifier }。此人的身份证件名下可能另有措施，请再按身份证号查询。
ui_answer_shared = 部分依据来自{ $identifier }，可能由他人使用过。
ui_waiting_review = 拟采取“{ $measure }”，待人工确认。
ui_waiting_approval = 待第二人批准，尚未生效：{ $action }。申请人：{ $by }。
ui_waiting_open = 处理
ui_waiting_flag = 待第二人批准：{ $action }
ui_waiting_closed = 此项已有申请待第二人批准。
ui_waiting_closed_advice = 该申请有结果之前不能再次提交。如申请有误，请联系审核人员驳回。
ui_request_withdrawn = 申请已撤回
ui_request_unapproved = 您的申请未生效：{ $action }。{ $details }
ui_past_arrears = 放款机构仍可见的往期逾期

## Flags, loans and the letter

ui_flags_none = 目前没有有效标记。
ui_flag_days =
    { KNOWN($to) ->
        [yes] 逾期 { $from }–{ $to } 天
       *[no] 逾期 { $from } 天及以上
    }
ui_flag_severity = 严重程度：{ $severity }
ui_flag_certainty = 机构确信度 { $percent }%
ui_flag_deadline = 答复期限
ui_flag_dispute = 提出异议
ui_flag_answer = 答复异议
ui_flag_withdraw = 撤回
ui_loan_number = 借据号
ui_letter = 可以告诉客户
ui_letter_in =
    { $language ->
        [ZH] 显示中文版
       *[EN] 显示英文版
    }
ui_letter_title = 借款服务状态告知函
ui_letter_needs_document = 只有凭身份证件才能确认此人不受限制，因此不提供告知函。请按身份证号、护照号或通行证号查询。
ui_letter_unreliable = 节点数据可能不完整，请暂勿发出此告知函。
ui_copy = 复制
ui_copied = 已复制
ui_print = 打印
ui_actions = 处理
ui_calculation = 计算明细
ui_person_report_open = 打开报告

## Timeline and history

ui_timeline = 时间线
ui_timeline_flag = 标记
ui_timeline_dispute = 异议
ui_timeline_relief = 已还款、已解决或已撤回
ui_timeline_dates = 日期与说明
ui_timeline_now = 现在
ui_timeline_planned = 预计
ui_timeline_hint = 蓝色横条表示标记的有效期间。“现在”之后为预计措施，如有新情况会随之变化。过去和未来的时间比例不同。本机构执行的措施可能较轻，例如尚待人工确认时。
ui_history = 全部记录
ui_history_none = 暂无记录。
ui_history_older = 更早的记录（{ $count }）
ui_history_truncated = 此处可能未列出最早的记录，完整内容见个人信息报告。
ui_history_past_arrears = 补报历史逾期（截至 { $date }）
ui_history_flagged = 标记：{ $reason }
ui_history_period = { $from } 至 { $to } 共报送 { $count } 次
ui_history_disputed = 异议开始
ui_history_answered = 异议结束：{ $result }
ui_history_receipt = 机构回报已执行的措施
ui_history_cure_withdrawn = 已撤回：{ $cure }

## Attributes

ui_attributes = 跨机构概况
ui_attributes_none = 这些数据需要身份证件。请按身份证号或客户编号查询。
ui_attribute_running_loans = 在贷笔数
ui_attribute_overdue_lenders = 逾期机构数（不含异议中）
ui_attribute_fraud_lenders = 报送可疑申请的机构数
ui_attribute_open_disputes = 标记的未结异议
ui_attribute_days_since_overdue = 距最近逾期天数
ui_attribute_repaid_lenders = 已报送还款的机构数（其余未知）
ui_attribute_lenders =
    { $kind ->
        [APPLIED] 申请机构数
       *[GRANTED] 放款机构数
    }
ui_attribute_calendar_months = 逾期月份数（按自然月）
ui_attribute_overdue_months = 逾期月份数（按每 30 天）
ui_months = { $count } 个月
ui_attribute_hint = 只显示数量，不显示机构。“+”表示记录未覆盖整个期间。
