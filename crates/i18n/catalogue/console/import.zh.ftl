## Import: choosing a file

ui_import_title = 导入
ui_import_lead = 上传后先核对各列、预览结果，确认导入之前不会改动任何数据。
ui_import_kind_question = 文件的内容是什么？
ui_import_kind =
    { $kind ->
        [LOANS] 贷款台账或逾期名单
        [CUSTOMERS] 客户名单
        [ACTIVITY] 申请或放款记录
       *[other] { $kind }
    }
ui_import_kind_hint =
    { $kind ->
        [LOANS] 借款在某一天的状态：逾期的报送标记，已还清的报送还款，并监测借款人在其他机构的风险。需要借据号、证件号或手机号，以及逾期天数或贷款状态。
        [CUSTOMERS] 登记本机构的客户，之后可按客户编号查找。需要客户编号，以及证件号或手机号。
        [ACTIVITY] 谁申请过、谁借过款，用于识别多头借贷，不纳入风险贷款监测。需要借据号或申请编号、证件号或手机号，以及日期。
       *[other] { $kind }
    }
ui_import_file = 文件
ui_import_file_hint = 支持 CSV（UTF-8、GBK 或 UTF-16）、XLSX 和 XLS，最大 { $mib } MB、{ $rows } 行。文件只暂存在内存中，退出登录即清除。
ui_import_map = 映射文件（可选）
ui_import_map_hint = 以前导入同类文件时确认并保存的映射文件。如果没有，下一页会生成草稿。
ui_import_upload = 上传并核对
ui_import_uploads = 本次登录上传的文件
ui_import_state =
    { $state ->
        [CHECK] 待核对
        [PLANNED] 待导入
        [WORKING] 处理中
        [DONE] 已导入
        [PARTLY] 未完成
        [UNUSABLE] 无法读取
       *[other] { $state }
    }
ui_import_resume_title = 导入中断了怎么办
ui_import_resume_hint = 重新上传同一文件并填写相同的选项即可。预览中会显示还剩哪些，已导入的不会重复。
ui_import_discard = 移除文件
ui_import_refusal_missing = 请选择文件内容的类型，并选择一个非空的文件。
ui_import_refusal_too_large = 文件超过 { $mib } MB。请拆分后逐个导入。
ui_import_refusal_too_many = 您已有 { $most } 个未完成的文件，请先移除一个。
ui_import_refusal_busy = 控制台暂时没有空间处理这个文件。请移除不再需要的文件，或稍后再试。
ui_import_refusal_broken = 文件没有传完，请重新上传。
ui_import_refusal_bad_map = 映射文件无效。请选择导入时保存的映射文件，或不选。
ui_import_refusal_gone = 该文件已不在控制台中（已移除、已退出登录或控制台重启过）。已导入的行不受影响。请重新上传并填写相同的选项，预览中会显示还剩哪些。

## Import: checking the columns

ui_import_steps = 步骤
ui_import_step_check = 核对
ui_import_step_plan = 预览
ui_import_step_apply = 导入
ui_import_rows = { $count } 行
ui_import_sheets = 要读取的工作表
ui_import_sheets_button = 只读取勾选的工作表
ui_import_columns = 各列的含义
ui_import_columns_hint = 请核对每一列的含义。证件号、手机号等在此脱敏显示，导入时使用完整内容。
ui_import_column_title = 文件中的列
ui_import_column_samples = 示例
ui_import_column_read_as = 读取为
ui_import_choose = 请选择…
ui_import_not_read = 不读取
ui_import_field =
    { $field ->
        [LOAN] 借据号
        [CASE_REF] 借据号
        [CONTRACT_NO] 合同号
        [APPLICATION] 查询时使用的申请编号
        [APPLICATION_NO] 申请编号
        [STATUS] 贷款状态
        [DAYS_OVERDUE] 逾期天数
        [APPLIED_MEASURE] 已采取的措施
        [CLOSED_AT] 结清日期
        [GRANTED_AT] 放款日期
        [OBSERVED_AT] 放款日期
        [APPLICATION_DATE] 申请日期
        [AS_OF] 数据日期
        [NOTICE_REF] 告知编号
        [KIND] 类型（申请或放款）
        [REFERENCE] 客户编号
        [GROUP] 客户分组
        [ID_NUMBER] 身份证号
        [PHONE] 手机号
        [BANK_CARD] 银行卡号
        [DEVICE] 设备号
        [PASSPORT] 护照号
        [PASSPORT_COUNTRY] 护照签发国
        [TRAVEL_PERMIT] 通行证号
        [RESIDENCE_PERMIT] 永久居留证号
        [DOCUMENT_TYPE] 证件类型
        [OTHER_DAYS_OVERDUE] 本金或利息逾期天数
        [OVERDUE_AMOUNT] 逾期金额
        [BALANCE] 余额
        [ARREARS] 其他逾期信息
        [CLASSIFICATION] 风险分类或其他状态
        [SETTLED] 是否结清
        [SOLD] 是否转让
        [WRITTEN_OFF] 是否核销
        [RECOVERED] 核销后收回
        [BUYER] 受让方
        [OVERDUE_SINCE] 逾期起始日
        [MATURES_AT] 到期日
        [ROLE] 客户角色
        [OWED] 可能逾期的应还金额
        [INTEREST] 未还利息
        [REMAINING] 其他未还金额
        [UNPAID_SINCE] 最早未还的应还日期
        [EXTENDED] 是否展期
        [NOT_GRANTED] 是否放款失败
        [PAID_BY_OTHER] 是否由他人代偿
        [ENFORCED] 是否正在诉讼或执行
        [IMPERSONATED] 是否被冒用身份
        [INSTALMENT] 期次
        [CURRENCY] 币种或金额单位
        [LIST_DAY] 数据所属日
        [LIST_MONTH] 数据所属月（仅核对）
        [REPORT_DATE] 报表日期（仅核对）
        [REMARK] 备注
       *[other] { $field }
    }
ui_import_concern = 这一列像是“{ $field }”，请指定含义或选择不读取。
ui_import_code_value = 文件中的写法
ui_import_code_meaning = 含义
ui_import_status =
    { $status ->
        [RUNNING] 未结清：按逾期天数判断
        [CURRENT] 正常，无逾期：解除标记
        [OVERDUE] 逾期：报送标记
        [SETTLED] 已结清：解除标记
        [WRITTEN_OFF] 已核销，未还清：报送标记
        [SOLD] 已转让：债权归他人
        [REPORTED_IN_ERROR] 误报：撤回标记
        [SKIP] 不是借款，跳过该行
       *[other] { $status }
    }
ui_import_questions = 文件说明
ui_import_as_of = 数据日期
ui_import_as_of_hint = 名单反映的是哪一天的状态。继续之前的导入时，请填写同一日期。
ui_import_as_of_time = 时间（选填）
ui_import_as_of_time_hint = 仅当其中的借款当天已报送过时需要填写。
ui_import_measure = 本机构对逾期借款已采取的措施
ui_import_measure_hint = 随标记一同报送，适用于未填写措施的行。
ui_import_measure_in_file = 以文件中各行为准
ui_import_wrong_identifiers = 这些客户原先登记的标识有误：解除原标识上的人工处理
ui_import_correction = 本名单用于更正同一日期的旧名单
ui_import_backfill = 这是往期名单：仅补录为历史记录，不改变任何措施
ui_import_trust_as_of = 即使文件标题上的日期不同，也以所填日期为准
ui_import_sharing = 本名单中未结清的借款
ui_import_sharing_by_map = 按映射的设置
ui_import_others = 这是完整的客户名单吗？
ui_import_others_keep = 不是：只新增和更新文件中的客户，其余保持不变
ui_import_others_remove = 是：同时移除不在文件中的客户
ui_import_removals_confirm = 确认最多可移除 { $count } 位客户
ui_import_activity_kind = 未注明类型的行是什么记录？
ui_import_hidden_rows = 同时读取隐藏和被筛选掉的行
ui_import_activity =
    { $kind ->
        [GRANTED] 已放款的借款
        [APPLIED] 借款申请
       *[other] { $kind }
    }
ui_import_or = 或
ui_import_more = 更多选项（时区 { $zone }）
ui_import_zone = 日期所用的时区
ui_import_zone_hint = 填写时区名称（如 Asia/Shanghai）或与 UTC 的时差（如 +08:00）。
ui_import_label = 标记的批次标签
ui_import_label_hint = 选填。标签相同的标记可以一并召回。
ui_import_show_plan = 预览结果
ui_import_problem =
    { $problem ->
        [UNDECIDED] 有些项目可能影响各行的含义，请先处理标出的项目。
        [MAP_OUTDATED] 文件与映射不符，请核对各列、代码和格式。
        [MAP_REQUIRED] 此文件需要已确认的映射。请重新上传，并确认其读取方式。
        [DATE] 请填写数据日期。
        [BACKFILL_ACTIVITY] 往期名单中的借款不能计入多头借贷统计，请取消其中一个选项。
        [INVALID_DATE] 数据日期无效，不能晚于今天。
        [MEASURE] 文件中有逾期借款，请选择本机构已采取的措施。
        [OTHERS] 请选择这是不是完整的客户名单。
        [KIND] 请选择这些行是放款还是申请。
        [DAYS] 天数请填写整数，例如 31。
        [ZONE] 时区请填写名称（如 Asia/Shanghai）或时差（如 +08:00）。
        [SHEETS] 请至少勾选一个工作表。
        [OUTDATED] 刚才的预览已失效，因此没有导入。请核对本页后再继续。
        [UNAVAILABLE] 节点暂时不可用。
        [FAILED] 处理文件时出错。
       *[other] { $problem }
    }
ui_import_too_many_removals = 本机构 { $known } 位客户中有 { $missing } 位不在文件中，移除后对他们的措施将被解除。如果属实，请在下方确认。
ui_import_unusable = 无法导入这个文件
ui_import_another = 导入其他文件

## Import: confirming the map

ui_import_map_state =
    { $state ->
        [DRAFT] 请确认文件的读取方式
        [EDITED] 请确认对映射的修改
        [CHANGED] 文件与映射不一致
        [FITS] 文件与已确认的映射一致
        [NEEDLESS] 这个文件不需要映射
       *[other] { $state }
    }
ui_import_map_state_hint =
    { $state ->
        [DRAFT] 映射记录每一列和每个代码的含义。以下是根据列名推测的草稿。请核对修改，查看示例后确认一次，同类文件以后即可沿用。
        [EDITED] 请查看示例，然后重新确认映射。
        [CHANGED] 尚未导入任何数据。请核对有变化的部分，查看示例后重新确认映射。
        [FITS] 没有新的列或代码。
        [NEEDLESS] 文件只使用了 Interlock 的标准列名和代码。
       *[other] { $state }
    }
ui_import_gone =
    { KNOWN($field) ->
        [yes] 文件中已没有“{ $title }”列，它原先读取为{ $field }。
       *[no] 文件中已没有“{ $title }”列，它原先未被读取。
    }
ui_import_show_entries = 查看或修改读取方式
ui_import_show_other_entries = 查看映射的其余部分
ui_import_form = 各字段在哪一列？
ui_import_form_accept = 确认字段
ui_import_form_change = 修改字段
ui_import_form_none = 无
ui_import_form_more = 更多列
ui_import_form_number = 身份证号（{ $number }）
ui_import_form_agreed = 请选择各成员约定使用的号码，否则其他成员查不到本机构的借款人。
ui_import_form_hint =
    { $field ->
        [LOAN] 每笔借款各不相同。
        [ID_NUMBER] 借款人本人的身份证号。
        [BVN] 如果各成员约定使用 BVN，请在此选择，NIN 选“无”。
        [DOCUMENT_TYPE] 部分号码属于护照或其他证件时需要。
        [ROLE] 部分行是保证人等其他人员时需要。
        [PHONE] 借款人本人的号码。
        [DAYS_OVERDUE] 天数、最早未还的应还日期，或开始逾期的日期。
        [STATUS] 如未结清、已结清、已核销。下一步核对各代码的含义。
        [OVERDUE_AMOUNT] 缺少此项时，极小额的逾期也会被标记。选择多列时取其合计。
        [BALANCE] 尚欠的全部金额。仍有余额的借款不算结清。
        [GRANTED_AT] 发放借款的日期。缺少此项时，其他成员无法统计这笔借款。
        [CLOSED_AT] 全部还清的日期。
        [NOTICE_REF] 向借款人发出的告知的编号。默认情况下，报送标记必须提供。
        [APPLIED_MEASURE] 各笔借款的措施不同时需要。
        [SOLD] 标志、日期或金额。
        [BUYER] 已转让的借款仍被标记，除非此列填写的是成员机构（含本机构）的编号。
        [WRITTEN_OFF] 标志、日期或金额，最好是金额。即使逾期天数为 0，这类借款也未还清。
        [RECOVERED] 全额收回的标志或日期，或已收回的金额。缺少此项时，已核销的借款即使还清也仍被标记。
        [LIST_DAY] 各行数据所属的日期或月份。将与所填的数据日期核对，以免误导入旧名单。
       *[ARREARS] 如欠息或风险分类。这些列显示有欠款的行不会解除标记。
    }
ui_import_caution =
    { $caution ->
        [NO_DAYS] 未读取逾期天数。状态为正常或已结清的借款，无论逾期多久都会解除标记。
        [NO_AMOUNT] 未读取逾期金额，因此极小额的逾期也会被标记。
       *[UNREAD] 请确认以下不读取的列不表示欠款、核销、结清或保证人，否则标记会出错：{ $columns }
    }
ui_import_example_days = { $row }（逾期 { $days }）
ui_import_upload_again = 退出登录后，控制台不保留上传的文件。导入获批后，请重新上传“{ $file }”，填写相同的选项，如有映射文件也请一并上传。
ui_import_caption = 文件中的标题或说明：“{ $caption }”
ui_import_unread = 不读取的列
ui_import_unread_hint = 这些列不起任何作用。请确认其中没有会改变各行含义的内容。
ui_import_owner = 从“{ $other }”来看，可能不是借款人本人的。请指定它的含义，或选择不读取。
ui_import_doubt =
    { $doubt ->
        [NEW] 映射中没有这一列。
        [MISSPELT] 列名可能拼错了。
        [KEY] 有多列可能是借据号，请选择能唯一标识每笔借款的那一列。
        [CONTRADICTS] 正常或已结清的借款在这一列似乎仍有欠款。如果读取，这些行将被退回，低于最低金额的尾差除外。
        [UNCLEAR_CHECK] 这一列可能表明借款未还清、已核销或已转让。
       *[other] { $doubt }
    }
ui_import_codes = “{ $title }”列的代码
ui_import_code_days = 至少逾期天数
ui_import_code_needs_days = 文件没有逾期天数列，请填写该状态代表的最少天数。
ui_import_code =
    { $code ->
        [APPLIED] 申请
        [GRANTED] 放款
        [BORROWER] 借款人本人
        [OTHER_PERSON] 其他人，跳过该行
        [COMPANY] 企业，退回该行
        [NORMAL] 正常类
        [NEUTRAL] 不表示是否逾期
        [IMPAIRED] 不良类
        [LOSS] 损失类
        [YES] 是
        [NO] 否
        [PENDING] 尚未完成
        [ID_NUMBER] 身份证
        [PASSPORT] 护照
        [TRAVEL_PERMIT] 通行证
        [RESIDENCE_PERMIT] 永久居留证
        [SAME_UNIT] 本币，单位相同
        [OTHER_UNIT] 其他币种或单位，不报送金额
        [REFUSE] 退回这些行
       *[other] { $code }
    }
ui_import_qualifiers = 具体内容
ui_import_qualifier =
    { $qualifier ->
        [DAYS] 天数
        [COUNT] 期数或展期次数
        [MARK] 是或否
        [OVERDUE] 是否逾期
        [AMOUNT] 金额，大于零即表示“是”
        [PRINCIPAL] 本金部分
        [INTEREST] 涵盖利息
        [PENALTY] 罚息或费用
        [TOTAL] 总额
        [SUBTOTAL] 其他几列之和
        [PART] 合计中的一部分
        [CURRENT] 当前值
        [OR_AGE] 也可能是借款的账龄
        [UNPAID] 到期未还
        [FUTURE] 尚未到期
        [MATURITY] 新的到期日
        [OR_CUSTOMER] 也可能是客户姓名
        [OF_LOAN] 针对整笔已发放的借款
        [SIGNED] 未到期时为负数
       *[other] { $qualifier }
    }
ui_import_code_blank = （空白）
ui_import_terms = 标题、月份和符号
ui_import_term_text = 文件中的文字
ui_import_month = { $month } 月
ui_import_term_meaning =
    { $meaning ->
        [NONE] 不是月份
        [NEUTRAL] 不涉及借款状态或人员
        [SETTLED] 均已结清
        [WRITTEN_OFF] 均已核销、转让或代偿
        [OTHER_PERSON] 均不是借款人
        [SAME_UNIT] 本币或天数
        [OTHER_UNIT] 其他单位，不报送此类数字
       *[other] { $meaning }
    }
ui_import_formats = 格式
ui_import_format = 项目
ui_import_unit_of = “{ $title }”的单位
ui_import_unit = 乘以 { $factor }
ui_import_setting =
    { $setting ->
        [DATE_FORMAT] 日期顺序
        [DECIMAL_MARK] 小数点
        [AMOUNT_UNIT] 金额单位
        [DAYS_APPLY_TO] 逾期天数适用于
        [RUNNING_LOANS] 未结清的借款
        [DAYS_SINCE] 逾期天数的起算日
        [CAPTION_DATE] 标题中的数据日期
       *[other] { $setting }
    }
ui_import_setting_value =
    { $value ->
        [YMD] 年、月、日
        [DMY] 日、月、年
        [MDY] 月、日、年
        [POINT] 圆点：1,234.50
        [COMMA] 逗号：1.234,50
        [COMMON] 与其他金额相同
        [CENTS] 以分为单位，除以 100
        [AS_WRITTEN] 按原数
        [THOUSANDS] 以千为单位
        [TEN_THOUSANDS] 以万为单位
        [LAKHS] 以十万为单位
        [MILLIONS] 以百万为单位
        [CRORES] 以千万为单位
        [UNKNOWN] 不确定，不报送金额
        [ALL] 所有借款
        [RUNNING] 仅未结清的借款
        [SHARED] 共享：计入多头借贷统计（需要授权和放款日期）
        [PRIVATE] 不共享：其他机构只能得知逾期情况
        [PER_IMPORT] 每次导入时选择
        [DUE_DATE] 最早未还的应还日期，可能尚未到期
        [FIRST_DAY] 开始逾期的第一天
        [NONE] 都不是
       *[other] { $value }
    }
ui_import_show_examples = 查看示例
ui_import_examples = 按此映射导入的示例
ui_import_examples_hint = 以下是节点对其中几行的预览。如有不符，请修改上面的项目。
ui_import_examples_link = 请查看下方的示例，并确认映射。
ui_import_example =
    { $state ->
        [CURRENT] 借款 { $key } 还款正常
        [OVERDUE] 借款 { $key } 逾期 { $days }
        [SETTLED] 借款 { $key } 已结清
        [WRITTEN_OFF] 借款 { $key } 已核销
        [SOLD] 借款 { $key } 已转让
        [REPORTED_IN_ERROR] 借款 { $key } 属于误报
        [RUNNING] 借款 { $key } 尚未结清
        [APPLIED] { $key } 是一笔申请
        [CUSTOMER] { $key } 是本机构客户
       *[other] { $state }
    }
ui_import_example_effect =
    { $effect ->
        [FLAGGED] { $row }，将报送标记。
        [RENEWED] { $row }，将续报标记。
        [FLAG_ENDS] { $row }，其标记将解除。
        [FLAG_STAYS] { $row }，已有的标记继续有效，除非该行填写的受让方是成员机构。
        [EXEMPT] { $row }，不予标记。
        [SOLD] { $row }，其标记将转为历史记录。
        [NO_FLAG] { $row }，不新增标记。
        [RECORDED] { $row }，将予以记录。
        [UNCHANGED] { $row }，没有变化。
       *[other] { $effect }
    }
ui_import_example_amount = { $row }，逾期金额 { $amount }
ui_import_example_refused = 第 { $line } 行将被退回。
ui_import_example_skipped = 第 { $line } 行将被跳过。
ui_import_confirm = 确认映射
ui_import_confirm_hint = 下一步是预览结果，此时还不会导入。
ui_import_map_confirmed = 映射已确认

## Import: progress, plan and result

ui_import_stage =
    { $stage ->
        [READING] 正在读取文件…
        [PLANNING] 正在计算导入的影响…
        [APPLYING] 正在导入…
       *[other] { $stage }
    }
ui_import_stage_hint = 可以离开本页。只要不退出登录，处理就会继续。
ui_import_refresh = 刷新
ui_import_plan_title = 导入后的变化
ui_import_plan_empty = 没有需要导入的内容
ui_import_plan_hint = 目前尚未改动任何数据。
ui_import_done_title = 导入完成
ui_import_done_refused = 导入完成，部分行被退回
ui_import_partly_title = 导入尚未完成
ui_import_figure =
    { $figure ->
        [CHANGES] 新增或变更标记
        [RENEWALS] 续报标记
        [REPAYMENTS] 还款
        [OTHERS] 仅记录，不标记
        [HISTORY] 补录为历史逾期
        [EXEMPT] 低于最低金额
        [SOLD] 已转让给成员机构
        [ADDED] 新增客户
        [CHANGED] 更新客户
        [UNCHANGED] 无变化的客户
        [REMOVED] 移除客户
        [RECORDED] 新增记录
        [KNOWN] 此前已记录
        [CLOSED] 已结束
        [TOO_OLD] 时间过早，不计入
       *[other] { $figure }
    }
ui_import_counts = 共 { $total } 行：有变化 { $applied } 行，无变化 { $unchanged } 行，跳过或等待 { $skipped } 行，退回 { $refused } 行。
ui_import_effect = 对借款人的影响
ui_import_effect_unknown = 无法显示对措施的影响：您没有查询借款人的权限。
ui_import_effect_summary = { $rise } 人的措施加重，{ $fall } 人的措施减轻。
ui_import_quota_label = 报送配额
ui_import_quota = 每 { $window }可报送 { $flags } 条，已用 { $used } 条。导入最多用到 { $share } 条，其余留给紧急报送。
ui_import_will_remain = 有 { $count } 笔借款超出当前配额，需要稍后继续导入。
ui_import_remains = 配额或每日限额已用完，还剩 { $count } 笔借款未导入。
ui_import_room = 预计 { $next } 起可以继续，{ $done } 可全部导入。
ui_import_slow = 按当前配额，这份名单需要一天以上。可请管理员提议将配额调整为每小时 { $flags } 条。
ui_import_interrupted = 还剩 { $count } 条未发送。已发送的部分不受影响。
ui_import_interrupted_kept = 已发送的部分不受影响。
ui_import_option = 选项
ui_import_complete = 完整名单
ui_import_how_to_continue = 可以在此继续，也可以稍后重新上传同一文件并填写相同的选项，不会重复导入。
ui_import_continue = 继续导入
ui_import_not_in_effect = 有 { $count } 笔借款已记录，但其标记或还款未生效。
ui_import_withheld = 该名单的日期早于本节点丢失数据的时间，因此有 { $count } 笔借款的逾期暂未标记。导入下一期名单时会予以标记。如需立即标记，请核实逾期属实，再勾选“更正旧名单”重新导入。
ui_import_missing = 有 { $count } 笔已标记的借款不在本名单中。其标记目前仍然有效，但会随时间衰减直至失效。请按当前状态将其重新列入名单。
ui_import_and_more = { $items } 等（另有 { $count } 项）
ui_import_not_removed = 有 { $count } 位客户不在文件中，但因部分行被退回或未读取，本次不移除。
ui_import_group_without_limit = 以下客户分组未配置措施上限：{ $groups }
ui_import_remarks = 退回、跳过和需注意的行
ui_import_remark_fate = 处理
ui_import_remark_cause = 原因
ui_import_remark_count = 行数
ui_import_remark_lines = 行号
ui_import_fate =
    { $fate ->
        [REFUSED] 退回
        [SKIPPED] 跳过
        [WAITING] 等待
        [WARNING] 注意
       *[other] { $fate }
    }
ui_import_remarks_cut = 另有 { $count } 行因其他原因未列出。
ui_import_download_refused = 下载退回的行
ui_import_download_hint = 在表格软件中改正后可直接导入。该文件含有未脱敏的证件号等信息，请妥善保管。
ui_import_download_map = 保存映射文件
ui_import_download_map_hint = 控制台不会保留映射，请现在保存。下次与文件一起上传，就只需核对有变化的部分。
ui_import_settings = 文件的读取方式
ui_import_pair = { $name }：{ $value }
ui_import_apply = 确认导入
ui_import_back = 返回修改

## Import: why a file or a row is not accepted

ui_import_waiting =
    { KNOWN($warning) ->
        [yes] 等待配额或每日限额恢复。{ $warning }
       *[no] 等待配额或每日限额恢复。
    }
ui_import_contradiction = “{ $one }”与“{ $other }”相互矛盾。请更正其中一项；如果某列无关，可选择不读取。
ui_cause_new_caption = 有一个标题不在映射中，因此不起作用。
ui_cause_too_many_headings = 表中的小标题和备注行过多，请删除这些行或拆分文件。
ui_cause_negative_days = 逾期天数均不大于零，请核对负数是否仍表示尚未到期。
ui_cause_by_position = 有一列仅按位置识别，请确认各列的位置没有变动。
ui_cause_unreadable_check = 无法识别该单元格，因此无法核对这一行。
ui_cause_negative_debts = 该清单以负数表示欠款，这笔借款可能尚未还清。
ui_cause_unidentified = 这一行无法确认是该借款的借款人，请补充其证件号码。
ui_cause_too_large = 表格解压后过大。请拆分，或另存为 CSV。
ui_cause_too_many_rows = 表格的行数超过上限，请拆分。
ui_cause_other_format = 这不是 CSV、XLSX 或 XLS 文件。请将表格另存或导出为其中一种格式。
ui_cause_password = 工作簿设有密码，请去掉密码后重新保存。
ui_cause_damaged = 文件已损坏、已加密或格式过旧。请重新保存为 XLSX 或 CSV。
ui_cause_encoding = 无法确定文件的编码。请重新保存为“CSV UTF-8”。
ui_cause_no_rows = 表头下面没有数据。
ui_cause_which_sheet = 有多个工作表可能包含数据，请勾选要读取的工作表。
ui_cause_duplicate_column = 有两列被读取为同一项内容，请只保留一列。
ui_cause_no_header = 未能识别表头。表格需要有一行列名，请指定各列的含义。
ui_cause_misspelt = 有一列的列名可能拼错了，请指定它的含义。
ui_cause_rounded = 号码被表格软件截断或变成了科学计数法。请将该列设为文本格式，再从原始数据重新导出。
ui_cause_masked = 内容已脱敏，请导出完整号码。
ui_cause_hashed = 内容已加密或经过哈希处理，请导出明文。
ui_cause_formula = 单元格是错误值或尚未计算的公式。
ui_cause_check_digit = 校验位不符，号码中至少有一位有误。
ui_cause_length = 号码位数不对。
ui_cause_character = 号码中含有无效字符。
ui_cause_birth_date = 号码中的出生日期无效。
ui_cause_impossible = 不存在这样的号码。
ui_cause_country = 缺少签发国。请写在号码前，例如 USA 123456789。
ui_cause_chinese_length = 号码位数不对，应为中国居民身份证号。其他国家的号码请在前面加上国家代码，或请管理员设置节点所在国家。
ui_cause_misplaced_number = 该证件号看起来像金额或手机号，请核对。
ui_cause_foreign_phone = 该电话可能是境外号码，但本节点按本地号码处理。请加上 + 和国际区号，或请管理员设置节点所在国家。
ui_cause_phone_form = 请按“+、国际区号、现行号码”的格式填写，不要带 0 等拨号前缀。
ui_cause_placeholder = 这是占位号码，并非真实号码，请留空。
ui_cause_has_identifier = 这一列不能含有证件号、手机号或卡号。
ui_cause_no_identifier = 缺少身份证号或其他身份标识。
ui_cause_no_number = 缺少借据号。
ui_cause_empty = 未填写。
ui_cause_lost_zeros = 借据号与已标记借款的借据号仅开头的 0 不同，可能是表格软件去掉了 0。请将借据号设为文本格式后重新导出。如果此前的借据号有误，请将那些借款报告为误报。
ui_cause_many_loans = 多笔借款使用同一个借款人号码。请确认它不是员工为不同客户填写的占位号码。
ui_cause_not_needed = 该值无法使用。这一行不报告逾期，因此略去该值后照常导入。
ui_cause_small_arrears = 该列仅用于核对。未报送逾期金额，因此极小的欠款也会被标记。如需适用本机构设定的最低金额，请指定逾期金额所在的列。
ui_cause_no_days = 缺少逾期天数。
ui_cause_bad_days = 应为整数天数。
ui_cause_no_date = 缺少放款或申请日期。
ui_cause_bad_date = 日期无效，请按 2026-01-05 的格式填写。
ui_cause_other_date = 与所填的数据日期相差超过一天。
ui_cause_bad_status = 尚未指定这种状态的含义。
ui_cause_bad_kind = 应填写“申请”或“放款”。
ui_cause_bad_measure = 逾期借款需要填写有效的措施，例如“暂停提款”或“锁定”。
ui_cause_left_out = 不是一个有效的号码，已略去。该行按其余有效号码导入。
ui_cause_other_role = 该行不是借款人本人。
ui_cause_not_a_person = 借款人不是自然人。
ui_cause_not_zero = 没有逾期，但该金额不为零。
ui_cause_doubtful_unit = 金额的单位可能不是元，因此不报送金额。请在列名中注明单位。
ui_cause_charges_added = 该金额可能不含利息和罚息，已加上其他列中的相应金额。
ui_cause_loan_age = 按放款后的月数读取，不视为逾期期数。
ui_cause_other_month = 与所填的数据日期相差超过一个月。
ui_cause_unsold_buyer = 这笔借款有受让方，但未按已转让报送。
ui_cause_unclear_amount = 无法识别该金额，因此不报送。请检查单元格和小数点符号。
ui_cause_omitted_amount = 该金额不报送：金额为负数、单位不同或出现在多列中，或该行有损坏的单元格。
ui_cause_amounts_of_rows = 该借款有多行，可能是分期明细，因此不报送金额。
ui_cause_partial_amount = 该金额无法确定，或可能不是全部逾期金额，因此不报送。
ui_cause_in_collection = 没有逾期，但仍在催收中，请核实。
ui_cause_one_instalment = 该行可能只是其中一期，但整笔借款将按已结清报送，请核实。
ui_cause_after_sale = 这笔借款已转让给成员机构，债务可能被重复计算。如未回购，请将该行更正为已转让，并填写受让方。
ui_cause_history_incomplete = 较早的逾期未计入该借款人的全部证件。请导入往期名单补齐。
ui_cause_flag_waits = 续报或减轻后的标记正在等待配额，有配额后节点会自动发出。
ui_cause_borrower_assumed = 该行没有借款人已知的任何号码，这笔借款仍记在原借款人名下。如需更换借款人，请填写证件号码。
ui_cause_unconfirmed_borrower = 这笔借款此前报送的是另一位借款人。如为同一人换发了证件，请将新旧证件各占一列，一并报送一次。仅当此前报送有误时，才勾选“更正旧名单”，此前的报送将被撤回。
ui_cause_unconfirmed_buy_back = 这笔借款已转让给成员机构。如已回购，请勾选“更正旧名单”。
ui_cause_correction_matched = 该行更正的是同一数据日期的唯一一次报送。
ui_cause_nothing_corrected = 未找到要更正的报送，该行按新报送保存。请核对数据日期。
ui_cause_no_loan_to_correct = 未找到要更正的报送，该行按这笔借款的首次报送保存。请核对借据号。
ui_cause_not_a_repayment = 受托机构只能报送贷款已结清或不再逾期。
ui_cause_loan_erased = 该借款已因撤回同意或其他理由被删除，不再共享。
ui_cause_repayment_unmatched = 未撤回任何标记：该借款人名下没有这笔借款的标记。
ui_cause_before_restore = 未标记：该报送早于本节点丢失数据的时间，此后可能已被更正或删除。如逾期属实，请勾选“更正旧名单”，或导入今天的名单。
ui_cause_recall_incomplete = 本节点此后丢失过数据，召回可能遗漏曾等待配额、在该时段之后才发出的借款标记。请仅按规则版本召回，或更正这些借款。
ui_cause_repayment_left = 有一笔借款仍显示为已还款或已转让，来自另行录入的记录或本节点已丢失的报送。如该记录也有误，请以更晚的日期重新报送逾期。
ui_cause_repeat_left = 本次导入可能未完成，且该名单在恢复备份后被重新导入。后一次导入新增的借款仍然有效，须再撤销该次导入才会移除。
ui_cause_returned_flags_left = 数据丢失后由其他成员返还的该日期标记和还款记录可能仍然有效。如该名单未完整重新导入，请重新导入后再撤销该次导入。
ui_cause_flag_left = 有一笔借款仍有标记，来自另行录入的记录或本节点已丢失的报送。如该标记也有误，请将这笔借款报送为误报。
ui_cause_dispute_moot = 有异议的记录已不再计入。该异议在答复或到期前仍未结束。
ui_cause_moves_loan = 这笔借款此前报送在另一人名下，请核对借据号。如为同一人换发了证件，请将新旧证件各占一列，一并报送一次。仅当此前报错时，才将名单标为更正，此前的报送将被撤回。
ui_cause_refused_code = 按映射的设置，含此值的行予以退回。
ui_cause_not_a_code = 该值不能作为代码，请核对单元格及该列的含义。
ui_cause_no_caption_date = 按映射，标题中应有数据日期，但文件中没有。请核对所填日期。
ui_cause_bad_role = 无法识别该角色，应为借款人、保证人等。
ui_cause_bad_mark = 应填写“是”或“否”。
ui_cause_not_checked = 无法识别该值，未据此核对该行。
ui_cause_document_type = 不支持用这种证件识别借款人。
ui_cause_broken_text = 有字符被截断，或编码不一致。
ui_cause_list_date = 清单上的日期与所填日期不符。请填写清单上的日期，或在“更多选项”中确认所填日期。
ui_cause_caption_date = 与所填日期不同，以所填日期为准。
ui_cause_similar_sheet = 某个未读取的工作表可能是另一日期的同一份清单。请核对所选工作表。
ui_cause_disagree = 同一笔借款有多行且内容不一致，请每笔只保留一行。
ui_cause_in_doubt = 有被退回或未读取的行可能涉及同一笔借款或同一客户。
ui_cause_groups = 同一客户的各行分组不一致。
ui_cause_fields = 该行的列数与表头不一致。
ui_cause_quote = 单元格中有换行，或引号没有闭合。
ui_cause_other_sheet = 未读取的工作表中可能也有数据。
ui_cause_repeated = 与前面的行重复。
ui_cause_not_a_loan = 状态表明这不是一笔借款。
ui_cause_still_counts = 状态表明这不是一笔借款，但本机构已报送过这笔借款，且仍在计入。如已还清，请将该状态的含义选为已结清；如从未放款，请选为误报。
ui_cause_same_day = 这一行本应解除标记或结束在贷，但同一天已有时间更晚的报送。如本行是较新的状态，请返回并在数据日期下补填时间。
ui_cause_stale_arrears = 借款已结清且余额为 0，该金额视为已减免，不予报送。
ui_cause_future_arrears = 逾期起始日不能晚于数据日期。如果这一列是应还日期，请在“逾期天数的起算日”中选择。
ui_cause_not_data = 标题、合计或备注行。
ui_cause_hidden = 该行已隐藏或被筛选掉。
ui_cause_unread_sheet = 所在的工作表未读取。
ui_cause_too_old = 时间过早，不再计入。
ui_cause_no_match = 已结清，但该借款人名下没有这笔借款的记录。
ui_cause_flagged_elsewhere = 已结清，但该借据号标记在另一借款人或另一证件名下，该标记不会解除。
ui_cause_borrower_changed = 这笔借款此前报送在另一借款人名下，原报送将作为误报撤回。如为同一人换发了证件，请改为将新旧证件一并报送。
ui_cause_other_borrower = 同一编号也登记在另一借款人或另一证件名下。
ui_cause_stays_ended = 此前已结清或异议成立，不会重新计入。
ui_cause_conflict = 同一数据日期已有不同的报送。如两者均属实，请使用更晚的日期或时间；如原报送有误，请勾选“更正旧名单”。
ui_cause_superseded = 已有日期更晚的报送。如本行是较新的状态，请使用更晚的日期。
ui_cause_upheld = 这笔借款的异议已成立，不再标记。如逾期属实，请在待办事项或借款人页面恢复这笔借款。
ui_cause_lapsed = 这笔借款的异议未按期答复，不再标记。如逾期属实，请在待办事项或借款人页面恢复这笔借款。
ui_cause_flagged_after_dispute = 这笔借款在异议成立或未按期答复后，未经人工恢复即被再次标记。请核实逾期情况，并告知借款人。
ui_cause_uncounted = 这笔借款因异议不再计为在贷。处理办法见待办事项或借款人页面。
ui_cause_reopened = 这笔借款此前已报送为结清，现又报送为未结清。如名单已过时，请撤销此次导入。
ui_cause_field_ignored = 报送已受理；其中非必需的无效内容（如手机号、放款日期或余额）已忽略。
ui_cause_not_shared = 本名单未将这笔新借款计入多头借贷统计。如需计入，请为未结清的借款选择“共享”。
ui_cause_no_sharing = 尚未说明这笔新借款是否计入多头借贷统计。如借款人已授权，请在“本名单中未结清的借款”下选择“共享”，否则选择“不共享”。
ui_cause_stays_shared = 这笔借款已计入多头借贷统计，将继续计入。
ui_cause_no_counter = 申请和借款只能通过计数服务共享，而本机构的节点未使用计数服务。
ui_cause_flag_ended = 原标记已撤回或失效，不再重复标记。如仍逾期，请使用更晚的数据日期。
ui_cause_repaid_later = 这笔借款此后已报送结清，不再标记。
ui_cause_no_weight = 按现行策略该标记不计分，或本机构未采取措施，因此不会触发措施。
ui_cause_simulated = 节点处于试运行，不会实际报送。
ui_cause_only_refused = 本文件只包含另一个文件中被退回的行。
ui_cause_documents_replaced = 该客户原有的证件均未保留，原证件上的标记不再计入该客户，此后按客户号报送借款时还会被撤回。如为换发证件，请同时列出旧证件。
ui_cause_action_kept = 人工调整的措施继续适用于该客户及其原证件。
ui_cause_action_left = 一项人工处理不再适用于该客户。如仍需适用，请重新设置。
ui_cause_relief = 其中的撤回和还款立即生效。
ui_cause_details_differ = 同一日期已有报送，其金额或受让方不同或未填写，因此本次不报送金额和受让方。如需替换，请将名单标为更正。
ui_cause_bad_application = 申请编号无法识别、不唯一、过长或含有个人标识，因此不报送申请编号。
ui_cause_unread_grant = 该日期不报送：无法识别、晚于名单日期，或同一借款各行不一致。
ui_cause_bad_buyer = 受让方名称过长或含有个人标识，因此不报送金额和受让方。
ui_cause_other_unit = 表头注明金额以千元、万元等为单位。金额仅用于核对，不报送。
ui_cause_past_list = 这可能是往期名单。如不想改变当前标记，请返回并将其标为往期名单。
ui_cause_below_minimum = 逾期金额低于最低金额，不予标记，原有标记解除。
ui_cause_sold_to_member = 受让方是成员机构，本机构的标记仅保留为历史记录。在受让方报送之前，这笔债务没有标记。
ui_cause_flag_continues = 受让方未填写为有效成员机构的编号，标记继续有效。
ui_cause_history_waits = 历史逾期需等待配额或每日限额。
ui_cause_not_past = 往期名单不改变借款的当前状态，请照常导入最新名单。
ui_cause_history_added = 已有日期更晚的报送，本行计入该借款的历史记录。
ui_cause_voided = 这笔借款此后被报送为误报或属于另一借款人，本行不计入历史记录。如内容属实，请勾选“更正旧名单”。
ui_cause_document_kept = 本次更正未列出的某个证件出现在其他报送中，其标记继续有效。
ui_cause_document_removed = 本次更正未列出某个证件，该证件上这笔借款的标记将作为误报撤回。
ui_cause_document_waits = 这笔借款处于异议期间或异议刚被驳回，新增证件暂不标记。
ui_cause_several_ids = 多个身份证号被视为同一人。共同借款人请各占一行，并使用各自的编号。
ui_cause_wrong_document_flagged = 本机构的标记在本次更正去掉的证件上仍然有效。请更正相关借款，或撤回这些标记。
ui_cause_approval_dropped = 该客户的证件已变更，待第二人批准的申请已作废。如仍有需要，请重新提交。
ui_cause_action_eases = 人工处理将放宽新增证件上的暂停提款或锁定措施。请核实该证件属于该客户。
ui_cause_action_yields = 新增证件未经第二人批准，人工处理不会放宽其暂停提款或锁定措施。
ui_cause_past_mismatch = 这笔借款的其他报送中是另一位借款人。
ui_cause_above_header = 该行含有身份标识，但位于表头上方。
ui_cause_one_page = 这只是多页中的一页，可能缺少部分行。
ui_cause_too_many_columns = 表格的列数超过上限，请删除数据右侧多余的单元格。
ui_cause_too_long = 单元格或该行的内容过长。
ui_cause_unknown_field = 映射为该列指定的含义不适用于此类导入。
ui_cause_other_table = 该行属于列名不同的另一张表，请将那张表另存为单独的文件。
ui_cause_too_many_identifiers = 该客户各行的身份标识总数超过了上限。
ui_cause_flags_not_listed = 查询本机构的标记超时，因此不显示名单中缺少的借款，续报也按有变化计算。
ui_cause_unnamed_flags = 本节点缺少部分标记的借据号，无法判断名单是否遗漏了这些借款。恢复备份后，请先重新导入此前的名单。
ui_cause_unknown_quota = 节点未提供配额信息，本次导入可能用尽全部配额。
ui_cause_file_changed = 文件在导入过程中发生了变化。
ui_cause_unreadable = 无法读取该文件。
ui_cause_corrected_since = 该更正此前已保存，之后又被更正。请使用更晚的数据日期。
