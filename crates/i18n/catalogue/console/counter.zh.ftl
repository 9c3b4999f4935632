## The last application check

ui_check_title = 最近一次申请核查
ui_drawdown_title = 最近一次提款核查
ui_check_verdict = 这是本机构 { $date } 核查借款申请的结果。账户本身没有措施。
ui_drawdown_verdict = 这是本机构 { $date } 核查提款的结果。账户本身没有措施。
ui_check_differs = 本机构 { $date } 核查借款申请的结果为“{ $measure }”（未计入人工处理）。
ui_drawdown_differs = 本机构 { $date } 核查提款的结果为“{ $measure }”（未计入人工处理）。
ui_check_past = 本机构 { $date } 核查借款申请的结果为“{ $measure }”，该结果已于 { $end } 失效。
ui_drawdown_past = 本机构 { $date } 核查提款的结果为“{ $measure }”，该结果已于 { $end } 失效。
ui_check_was = 已失效：当时的结果为“{ $measure }”
ui_check_counted_until = 已于 { $date } 停止计入
ui_check_none = 计数服务中没有本机构对此人的申请核查记录，此人在其他机构的申请和借款情况未知。
ui_check_unavailable = 计数服务暂不可用，本页缺少本机构共享的申请、借款记录，也可能缺少曾触发措施的核查结果，请稍后再试。
ui_check_no_measure = 统计结果未触发措施
ui_check_lenders = { $period }内申请机构数
ui_check_shared = 其他申请人使用过同一{ $identifier }
ui_check_users = 其他使用人
ui_check_few = 少于 3 人
ui_check_people =
    { $bound ->
        [AT_LEAST] 至少 { $count } 人
       *[EXACT] { $count } 人
    }
ui_check_spread =
    { $bound ->
        [AT_LEAST] 至少涉及 { $lenders }，至少 { $defaulted } 人违约
       *[EXACT] 涉及 { $lenders }，{ $defaulted } 人违约
    }
ui_check_shared_hint = 表中数字涉及他人，请勿告知借款人。“违约”指此后有借款被核销或逾期达 90 天。
ui_check_partial = 请注意：{ $note }。
ui_check_hint = 以上为核查当时的数字。此后的申请和异议，须重新核查才会体现。
ui_unknown = 未知
ui_attribute_activity_unknown = 申请和借款数量只在核查借款申请时统计。

## Disputes

ui_dispute_uncounted = 本机构和其他机构所有可提出异议的记录，数量在提交后显示。
ui_dispute_no_preview = 无法预览对今后申请核查的影响。
ui_dispute_identifier_type = 请选择类型
ui_dispute_identifier = 号码或设备标识
ui_dispute_identifier_hint = 请从申请材料中复制。系统不保存号码，即使填错也无法提示。
ui_dispute_needs_document = 此类异议需要借款人的身份证件，请按身份证号、护照或通行证查询。
ui_dispute_link = 有人对本机构申请人在该申请中使用此{ $identifier }提出异议，提出人不一定是申请人本人。除非答复本机构记录无误，该使用记录将不再计入；申请记录本身保留。
ui_done_identifier = 已提出异议。未获相关机构按期确认的使用记录将不再计入。
ui_done_identifier_refused = 已达到本机构的异议数量上限，本次未提交，请明天再试。

## Sharing, and the state of the counter

ui_sharing_title = 谁能看到申请和借款记录
ui_sharing_counter = 这些记录发送给计数服务，其他机构不会收到。核查申请人的机构得到的是数量，且每次核查都记入日志。运营方能看到假名，包括哪些假名曾违约或共用手机号、银行卡、设备，因此不得与任何机构串通。标记及其还款报送仍以本机构名义发送给所有成员。
ui_sharing_none = 未启用计数服务，因此这些记录只保存在本机构的节点。标记及其还款报送以本机构名义发送给所有成员。
ui_import_effect_counter = 计数服务中的申请和借款记录只影响今后的申请核查，因此不显示对措施的影响。
ui_counter_title = 计数服务
ui_counter_outage = 暂时无法统计借款申请。标记和查询不受影响，借款报送将稍后补发给计数服务。
ui_counter_budget = 今日（按 UTC 计）已查询标识 { $used } 个，限额 { $budget } 个
ui_counter_unsent = 待发送的记录：{ $count } 条
ui_counter_groups = 近 30 天有核查的独立机构：{ $count } 家。少于五家时，可能从数量推断出具体机构。
ui_error_counter = 计数服务暂不可用，请稍后再试。如持续出现，请联系管理员。
ui_error_counter_budget = 本机构今日在计数服务的查询限额已用完，将于 UTC 零时恢复。

## Reports

report_disputed_identifier = { $identifier }的使用记录
report_dispute_undisclosed = 答复不予披露
report_lenders_concerned = 相关机构
report_at_counter = 本报告不含其他机构的申请、借款和核查记录，也不含手机号、银行卡和设备的使用记录。请向联盟计数服务的运营方查询。
report_before_counter = 本节点未经计数服务、直接收到的其他机构申请和借款记录：{ $count } 条。
report_pseudonyms = 在计数服务中的假名
report_pseudonyms_note = 运营方凭以下假名查找此人的记录。运营方会核实本人身份，并请另一家机构确认假名，因此会得知假名属于谁。

## The demo

demo_example_ring = 欺诈团伙：另有八人用设备 { $device } 申请过
