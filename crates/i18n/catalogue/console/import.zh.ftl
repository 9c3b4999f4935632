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
ui_import_file_hint = 支持 CSV、XLSX 和 XLS，最大 { $mib } MB、{ $rows } 行。文件只暂存在内存中，退出登录即清除。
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
ui_import_encoding = 文件按 { $encoding } 编码读取。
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
ui_import_measure_hint = 指仅因该笔借款本身（而非因联盟的决定）采取的措施。如不再放款，即为锁定。适用于未填写措施的行。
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
        [CURRENCY] 部分金额的币种或单位与本节点不同时需要。这些金额不报送。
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
        [QUALIFIES] 该列的值可能表示金额的币种或证件的种类。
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
        [COMPLETE_LIST] 包含全部未结清的借款
        [APPLIED_MEASURE] 本机构已采取的措施
        [DAYS_SINCE] 逾期天数的起算日
        [ZERO_DAYS] 有逾期金额但天数为 0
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
        [DUE_TODAY] 当天有一期应还，借款仍属正常
        [REFUSE] 数据有误：拒绝这些行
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
ui_import_all_refused = 此文件没有可导入的行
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
        [STILL_FLAGGED] 标记保持不变
        [BLOCKED] 因异议成立而不再标记
        [EXEMPT] 低于最低金额
        [SOLD] 已转让给成员机构
        [ABSENT] 不在清单中
        [ENDED] 因缺失而终止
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
ui_import_partial = 本文件只包含清单“{ $name }”中的部分借款
ui_import_absent = 有 { $count } 笔逾期借款已不在清单中。请报送其真实状态，否则连续七天不在清单中的借款即告终止。
ui_import_ended = 有 { $count } 笔逾期借款已连续七天不在清单中，随本清单终止。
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

ui_import_remark_example = 以第 { $line } 行为例：{ $cause }
ui_import_contradiction = “{ $one }”与“{ $other }”相互矛盾。
