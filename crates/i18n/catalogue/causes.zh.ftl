# See causes.en.ftl.

## The parts around a cause

labelled = { $label }：{ $text }
detail_cells = { $one } 与 { $other } 相互矛盾：{ $text }
detail_customer = 客户 { $reference }：{ $text }
detail_sheet = 工作表 { $name }：{ $text }
detail_value = { $text }，实际为 { $value }
named_line = 第 { $lines } 行
named_lines = 第 { $lines } 行
named_lines_and_more = 第 { $lines } 行及另外 { $more } 行
separator_and = 、
separator_or = { " 或 " }

## Text from elsewhere

cause_other = { $text }
cause_node = { $sentence }
cause_identifier = { $fault }
cause_not_chinese_id = { $fault }

## Files and sheets

cause_unreadable = 无法读取该文件
    .advice = { $error }
cause_damaged = XLSX 或 zip 文件已损坏、不完整或已加密
    .advice = { $error }
    .staff = 请重新保存为 XLSX 或 CSV
cause_damaged_workbook = 无法读取该 { $format } 工作簿
    .advice = { $error }
    .staff = 文件已损坏、已加密或格式过旧，请重新保存为 XLSX 或 CSV
cause_password = 工作簿设有密码，请去掉密码后重新保存
cause_other_format = 应为 CSV、XLSX 或 XLS 文件
    .staff = 请将表格另存或导出为其中一种格式
advice_other_format = 请将表格另存或导出为 XLSX 或 CSV
cause_other_archive = zip 压缩包中有多个文件或不是表格，请先解压
cause_too_large = 文件不能超过 { $size }，请拆分
cause_too_large_unpacked = 表格解压后不能超过 { $size }，请拆分，或另存为 CSV
cause_too_large_workbook = 工作簿不能超过 { $cells } 个单元格和 { $size } 文本，请拆分，或另存为 CSV
cause_too_many_values = 文件的内容超过 4 GiB，请拆分
cause_too_many_rows = 表格不能超过 { $count } 行，请拆分
cause_too_many_columns = 表格不能超过 { $count } 列
    .staff = 请删除数据右侧多余的单元格
cause_stray_cell = 工作表 { $sheet } 的单元格 { $cell } 超出了前 { $count } 列，请删除
cause_no_table = 没有包含内容的可见工作表
cause_no_rows = 表头下面没有数据
cause_no_such_sheet = 没有工作表 { $name }，只有 { $names }
    .staff = 请勾选要读取的工作表
cause_which_sheet = 有多个工作表可能包含数据（{ $names }）
    .advice = 请将要读取的工作表另存为单独的文件
    .staff = 请勾选要读取的工作表
advice_map_sheets = 也可在映射文件中用 sheets = ["NAME"] 选择工作表
cause_other_sheet = 工作表 { $name } 中可能也有数据，但没有相同的表头，请将数据移到主表，或选择要读取的工作表
cause_missed_sheet = 未读取的工作表 { $name } 中可能也有数据
cause_unmapped_sheet = 工作表 { $name } 不在映射中，其中可能也有数据
cause_similar_sheet = 未读取的工作表 { $name } 可能是另一日期的同一份清单，请核对所选工作表
cause_file_changed = 文件在导入过程中发生了变化

## Headers and captions

cause_no_header = 未能识别表头，表格需要有一行列名，例如 { $examples }
    .staff = 请指定各列的含义
cause_missing_title = 表头应包含 { $names }，但缺少 { $name }{ KNOWN($synonym) ->
        [yes] （{ $synonym }）
       *[no] { "" }
    }
    .staff = 请指定各列的含义
cause_no_mapped_header = 未能识别表头，其中没有映射中的列名
    .staff = 请指定各列的含义
cause_absent_title = 没有可读取为 { $name } 的列 { $title }
    .staff = 请指定各列的含义
cause_missing_column = 缺少 { $names } 所在的列
    .staff = 请指定各列的含义
cause_misspelt = 列名 { $title } 可能拼错了，是否应为 { $name }？请改名或删除该列
cause_duplicate_column = { $titles }{ KNOWN($letters) ->
        [yes] （{ $letters } 列）
       *[no] { " " }
    }被读取为同一项内容 { $name }，请只保留一列
cause_unknown_field = 映射为 { $title } 指定的含义 { $name } 不适用于此类导入
    .advice = 应为 { $names } 之一
cause_several_identifier_columns = 这种身份标识只能有一列，但有 { $first } 和 { $second } 两列
cause_unused_column = 不会使用列 { $title }：其内容由选项统一指定。请删除该列，或拆分文件
cause_no_selecting_column = 没有可用于筛选的列 { $title }
cause_by_position = 该列仅按位置识别
    .advice = 请在映射中将其写作 { $name }
    .staff = 请确认各列的位置没有变动
cause_too_many_headings = 表中的小标题和备注行过多（最多 { $count } 种），请删除这些行或拆分文件
cause_new_caption = 有一个标题不在映射中，因此不起作用
    .advice = 请核对其所指的借款、状态、单位和日期，并在 [captions] 下添加 { $key }
cause_list_date = 清单上的日期与所填日期不符（{ $caption }）
    .advice = 请使用清单上的日期；如标题有误，请加上 --trust-as-of
    .staff = 请填写清单上的日期，或在“更多选项”中确认所填日期
cause_caption_date = { $caption } 与所填日期不同，以所填日期为准
cause_no_caption_date = 按映射，标题中应有数据日期，但文件中没有
    .staff = 请核对所填日期
cause_other_unit = { $caption }：以这种单位表示的金额仅用于核对，不报送

## Rows that are not data

cause_skipped_above_header = 位于表头上方
cause_skipped_header = 表头
cause_skipped_total = 合计行
cause_skipped_note = 备注行
cause_skipped_heading = 小标题行
cause_skipped_hidden = 该行已隐藏或被筛选掉
cause_skipped_sheet = 所在的工作表未读取
cause_hidden = 该行已隐藏或被筛选掉，请取消隐藏或删除该行
cause_above_header = 该行含有身份标识，但位于第 { $line } 行的表头上方
cause_one_page = 这只是多页中的一页，可能缺少部分行
cause_other_table = 从第 { $line } 行起是列名不同的另一张表，请将那张表另存为单独的文件
cause_fields = 该行的列数与表头不一致（应为 { $expected } 列，实际为 { $count } 列）
advice_quote_separator = 请给含有分隔符的单元格加上引号
cause_refused_rows = 有 { $count } 行被退回
cause_hidden_rows = 有 { $count } 行已隐藏或被筛选掉
cause_only_refused = 本文件只包含另一个文件中被退回的行

## Cells

cause_empty = 未填写
cause_no_value = 未填写，或填写的是占位内容
cause_too_long = 内容过长，最多 { $most } 字节，实际为 { $length } 字节
cause_line_too_long = 该行的内容超过 1 MiB
cause_quote = 单元格中有换行，或引号没有闭合
cause_unclosed_quote = 该行有引号没有闭合，请补全或删除该引号
cause_not_calculated = 该公式尚未计算，请用表格软件打开工作簿，重新计算后保存
cause_formula = 单元格是错误值，或因列宽不足而未显示内容
cause_broken_text = 有字符被截断，或编码不一致，请更正该单元格
cause_encoding = 文件按 { $encoding } 编码读取，如有乱码，请重新保存为带 BOM 的 UTF-8（Excel：CSV UTF-8）
cause_guessed_encoding = 文件按 { $encoding } 编码读取，但换一种编码，此处会是另一个值。请重新保存为带 BOM 的 UTF-8（Excel：CSV UTF-8）
cause_not_text = 文件不是 { $encoding } 文本，可能是不带 BOM 的 UTF-16。请重新保存为 UTF-8（Excel：CSV UTF-8）
cause_space_before_quote = 单元格开头的引号前有空格，请删除该空格
cause_rounded = 号码被表格软件截断或变成了科学计数法。请将该列设为文本格式，再从原始数据重新导出
cause_rounded_card = 号码被表格软件截断，只保留了前 15 位。请将该列设为文本格式，再从原始数据重新导出
cause_rounded_column = 号码被表格软件截断：{ $all } 个号码中有 { $count } 个以 { $zeros } 结尾。请将该列设为文本格式，再从原始数据重新导出
cause_probably_rounded = 该列有号码被表格软件截断，这个号码很可能也是。请将该列设为文本格式，再从原始数据重新导出
cause_bad_date = 日期无效，请按 2026-01-05 的格式填写
cause_bad_day_first_date = 日期无效，请按 31/01/2026 的格式填写
cause_bad_month_first_date = 日期无效，请按 01/31/2026 的格式填写
cause_year_last = 各国日和月的顺序不同，请按 2026-01-05 的格式将年份写在最前
cause_impossible_date = 日期无效，不存在这样的日期或时间
cause_has_identifier = 应为日期，但填写的是身份标识，请检查各列是否错位
cause_unreadable_check = 无法识别该单元格，因此无法核对这一行
cause_not_checked = 无法识别该值，未据此核对该行
cause_not_needed = 该值无法使用，但并非必需，已略去
cause_refused_code = 按映射的设置，含此值的行予以退回
cause_not_a_code = 该值不能作为代码
    .advice = 如确为代码，请列在映射的 [codes] 下；并请检查各列是否错位
    .staff = 请核对单元格及该列的含义
cause_bad_mark = 应填写“是”或“否”
    .advice = 请更正，或在映射中忽略该列
cause_bad_recovery = 应填写“是”、“否”或日期

## Borrowers and customers

cause_no_identifier = 缺少身份证号或其他身份标识
cause_masked = 内容已脱敏，请导出完整号码
cause_hashed = 内容已加密或经过哈希处理，请导出明文
cause_document_type = 不支持用这种证件识别借款人，因此无法使用 { $title }
cause_other_document_type = 应为 { $expected }，但证件类型是 { $found }
cause_country = 无法确定签发国。请在号码前写上 { $home } 或{ KNOWN($other) ->
        [yes] { " " }{ $other }
       *[no] 其他国家的代码
    }；如所有号码均由 { $home } 签发，可不读取国家列
cause_left_out = 不是一个有效的号码，已略去。该行按其余有效号码导入
cause_misplaced_number = 该证件号看起来像金额或手机号，请核对
cause_foreign_row = 应为 { $home } 的号码，但该行似乎来自 { $country }
    .advice = 请设置节点的 `country`，或加上 + 和国际区号
    .staff = 请加上 + 和国际区号，或请管理员设置节点所在国家
cause_foreign_phone = 该电话可能是境外号码，但按中国的固定电话处理
    .advice = 如为境外号码，请设置节点的 `country`，或加上 + 和国际区号
    .staff = 请加上 + 和国际区号，或请管理员设置节点所在国家
cause_other_role = 该行不是借款人本人
cause_not_a_person = 借款人不是自然人
cause_bad_role = 无法识别该角色，应为借款人、保证人等
    .advice = 请更正，或在映射的 [codes] 下指定其含义
cause_many_loans = 多笔借款（{ $count } 笔或以上）使用同一个借款人号码。请确认它不是员工为不同客户填写的占位号码
cause_customer_in_doubt = 该客户另有一行被退回或已隐藏
cause_groups = 同一客户的各行分组不一致（{ $lines }）
cause_too_many_identifiers = 该客户各行的身份标识总数超过了上限（{ $lines }）
cause_nobody_removed = 文件未完整读取，因此不移除任何客户：{ $gap }。不在文件中的客户数：{ $missing }

## The state of a loan

cause_no_number = 缺少借据号
cause_repeated = 与前面的行重复
cause_disagree = 同一笔借款有多行且内容不一致（{ $lines }），请每笔只保留一行
cause_in_doubt = 有被退回或未读取的行可能涉及同一笔借款
cause_bad_status = 尚未指定这种状态的含义
    .advice = 请在映射文件的 [status] 下指定
    .staff = 请选择其含义
cause_not_a_loan = 状态表明这不是一笔借款
cause_no_days = 缺少逾期天数
cause_no_start_of_arrears = 缺少逾期起始日，且逾期金额不为 0
cause_bad_days = 应为整数天数
advice_signed_days = 如表示尚未到期，请在映射中加上限定词 signed
cause_negative_days = 逾期天数均不大于零，请核对负数是否仍表示尚未到期
cause_future_arrears = 逾期起始日不能晚于数据日期
    .advice = 如果这一列是应还日期，请在映射中设置 days_since = "due_date"
    .staff = 如果这一列是应还日期，请在“逾期天数的起算日”中选择
cause_loan_age = 按放款后的月数读取，不视为逾期期数
cause_other_date = 与所填的数据日期相差超过一天
cause_own_day = 有 { $count } 行按前一天报送，因为文件中注明的是该日期
    .advice = 如需所有行都使用 --as-of，请加上 --trust-as-of
cause_scaled_twice = 数字格式 { $format } 只是将金额缩小显示，再按该列的单位换算会使金额过大
    .advice = 请在映射的 [units] 中将该列的单位设为 1，或按显示的数值保存金额
    .staff = 请将该列的单位设为“按原数”，或按显示的数值保存金额
cause_other_month = 与所填的数据日期相差超过一个月
cause_no_loan_date = 缺少放款日期，无法计入多头借贷统计
cause_unread_grant = 无法识别该放款日期，因此不报送
    .advice = 请更正，或在映射中设置 date_format
cause_future_grant = 该放款日期晚于数据日期，因此不报送
cause_grants_differ = 同一借款各行的放款日期不一致，因此不报送
cause_bad_measure = 逾期借款需要填写有效的措施，例如“暂停提款”或“锁定”
cause_no_measure = 逾期或已核销的借款需要填写措施
cause_bad_application = 申请编号无法识别、不唯一、过长或含有个人标识，因此不报送申请编号
cause_in_collection = 没有逾期，但仍在催收中，请核实
cause_one_instalment = 该行可能只是其中一期，但整笔借款将按已结清报送，请核实
cause_unsold_buyer = 这笔借款有受让方，但未按已转让报送
cause_not_written_off = 显示有核销后收回，但这笔借款并未核销

## Amounts

cause_not_zero = 没有逾期，但该金额不为零
cause_negative_debts = 该清单以负数表示欠款，这笔借款可能尚未还清
cause_stale_arrears = 借款已结清且余额为 0，该金额视为已减免，不予报送
cause_small_arrears = 该列仅用于核对。未报送逾期金额，因此极小的欠款也会被标记
    .advice = 如需适用 min_overdue_amount，请在映射中指定 overdue_amount
    .staff = 如需适用本机构设定的最低金额，请指定逾期金额所在的列
cause_charges_added = 该金额可能不含利息和罚息，已加上其他列中的相应金额
cause_doubtful_unit = 金额的币种或单位可能不同，因此不报送金额
    .staff = 请在列名中注明单位
cause_partial_amount = 该金额无法确定，或可能不是全部逾期金额，因此不报送
cause_unclear_amount = 无法识别该金额，因此不报送
    .advice = 请按 1234.50 的格式填写，或确认一份含 decimal_mark 和 symbols 的映射
    .staff = 请检查单元格和小数点符号
cause_amount_of_damaged_row = 该金额不报送，因为该行有损坏的单元格
cause_amount_in_other_unit = 该金额不报送，因为币种或单位可能不同
cause_amount_in_several_columns = 该金额不报送，因为它出现在多列中
    .advice = 请在映射中只保留一列
    .staff = 请只选择其中一列
cause_negative_amount = 该金额不报送，因为它是负数
cause_amount_without_unit = 该金额不报送，因为未注明单位
    .advice = 请在映射中设置 amount_unit
    .staff = 请选择金额的单位
cause_amounts_of_rows = 该借款有多行，可能是分期明细，因此不报送金额
cause_no_written_off_sum = 没有明确的核销金额可供比较，因此这笔借款的标记继续有效

## Two cells that disagree

cause_contradiction = { $why }
    .staff = 请更正其中一项；如果某列无关，可选择不读取
advice_map_recovered = 如该列表示核销后已收回，请将其映射为 recovered
contradiction_impersonated = 此人可能不是真正的借款人
contradiction_in_arrears = 这笔借款仍有逾期
contradiction_balance = 已结清的借款不应有余额
contradiction_pending_write_off = 这笔借款即将核销
contradiction_not_performing = 这笔借款的分类不是正常
contradiction_owed = 仍有欠款
contradiction_disposed = 转让、核销或代偿不是还款
contradiction_matured = 这笔借款已到期，但仍有余额
contradiction_repaid = 两者对借款是否已结清说法不一
contradiction_normal = 这笔借款的分类是正常
contradiction_not_overdue = 这笔借款标为未逾期
contradiction_nothing_owed = 没有欠款
contradiction_days = 两者的逾期天数不一致
contradiction_older_than_loan = 逾期早于放款
contradiction_began_later = 逾期的起始日更晚
contradiction_enforced = 该债务正在诉讼或执行中
contradiction_recovered = 两者对是否已全部收回说法不一
    .advice = 请只映射表明该情况的那一列
contradiction_sold = 两者对借款是否已转让说法不一
contradiction_not_granted = 这笔借款未放款
contradiction_current_write_off = 正常的借款不应已核销
contradiction_ending = 两者对借款如何终止说法不一
contradiction_repaid_before_loan = 结清日期早于放款日期
contradiction_running_but_closed = 状态为未结清，但有结清日期
contradiction_repaid_but_open = 状态为已结清，但结清日期未到
contradiction_overdue_without_days = 状态为逾期，但逾期天数为 0
contradiction_current_with_days = 借款正常或已结清，但有逾期天数

## A list of loans at the node

cause_waiting = 等待配额或每日限额恢复
cause_relief = 其中的撤回和还款立即生效
cause_history_added = 本行计入该借款的历史记录
advice_later_as_of = 如本行是较新的状态，请用更晚的 --as-of 导入
advice_due_today = 如贵方系统在应还日当天即将该期列为逾期，请在映射中设置 zero_days = "due_today"
advice_time_of_day = 如两者均属实，请在 --as-of 中加上时间
cause_borrower_changed = 这笔借款此前报送在另一借款人名下，原报送将作为误报撤回。如为同一人换发了证件，请改为将新旧证件一并报送
cause_moves_loan = 这笔借款此前报送在另一人名下
    .advice = 请核对借据号，只有加上 --correction 才能更换借款人。如为同一人换发了证件，请改为将新旧证件一并报送一次，因为更正会撤回此前的报送
    .staff = 请核对借据号。如为同一人换发了证件，请将新旧证件各占一列，一并报送一次。仅当此前报错时，才将名单标为更正，此前的报送将被撤回
cause_no_sharing = 尚未说明这笔新借款是否计入多头借贷统计
    .advice = 如借款人已授权，请加上 --record-activity，否则加上 --keep-private。映射用 running_loans = "shared" 或 "private" 记住该选择
    .staff = 如借款人已授权，请在“本名单中未结清的借款”下选择“共享”，否则选择“不共享”
cause_unidentified = 这一行无法确认是该借款的借款人，请补充其证件号码
cause_no_match = 已结清，但该借款人名下没有这笔借款的记录
cause_flagged_elsewhere = 已结清，但该借据号标记在另一借款人或另一证件名下，该标记不会解除
cause_details_differ = 同一日期已有报送，其金额或受让方不同或未填写，因此本次不报送金额和受让方
    .advice = 如需替换，请加上 --correction
    .staff = 如需替换，请将名单标为更正
cause_bad_buyer = 受让方名称过长或含有个人标识，因此不报送金额和受让方
    .staff = { "" }
cause_same_day = 这一行本应改变标记或结束在贷，但同一天已有时间更晚的报送
    .advice = 如本行是较新的状态，请在 --as-of 中填写本行的日期并加上时间，例如 T18:00
    .staff = 如本行是较新的状态，请返回并在数据日期下补填时间
cause_still_counts = 状态表明这不是一笔借款，但本机构已报送过这笔借款，且仍在计入
    .advice = 如已还清，请将该状态映射为 SETTLED；如从未放款，请映射为 REPORTED_IN_ERROR
    .staff = 如已还清，请将该状态的含义选为已结清；如从未放款，请选为误报
cause_skipped_loans_count = 跳过的借款在终止之前仍在计入（{ $lines }）
cause_lost_zeros = 借据号 { $listed } 与已标记的 { $flagged } 仅开头的 0 不同，可能是表格软件去掉了 0。请将借据号设为文本格式后重新导出
    .advice = 如果 { $flagged } 有误，请将其报送为 REPORTED_IN_ERROR
    .staff = 如果此前的借据号有误，请将那笔借款报告为误报
cause_past_list = 这可能是往期名单
    .advice = 加上 --backfill 可将其作为历史记录导入，不改变当前标记
    .staff = 如不想改变当前标记，请返回并将其标为往期名单
cause_flags_not_listed = 查询本机构的标记超时，因此不显示名单中缺少的借款，续报也按有变化计算
    .advice = { $error }
cause_list_not_read = 未能读取的行过多，无法判断完整清单中缺少哪些借款，因此本次不将任何借款视为缺失
cause_unnamed_flags = 本节点缺少部分标记（{ $count } 条）的借据号，无法判断名单是否遗漏了这些借款。恢复备份后，请先重新导入此前的名单
cause_unknown_quota = 节点未提供配额信息，本次导入可能用尽全部配额

## Applications and running loans

cause_bad_kind = 应填写“申请”或“放款”
cause_no_date = 缺少放款或申请日期
cause_too_old = 时间过早，不再计入
cause_disagree_on_end = 同一笔借款有多行且内容不一致（{ $lines }），请每笔只保留一行
cause_end_in_doubt = 未终止，因为有被退回或未读取的行可能涉及同一笔借款
cause_no_counter = 申请和借款只能通过计数服务共享，而本机构的节点未使用计数服务
    .advice = 请参阅指南 "Switch to a counter"
cause_simulated = 节点处于试运行，不会实际报送
cause_unmatched_end = 已结清，但该借款人名下没有这笔借款的记录
cause_not_closed = 已结清，但该借款人名下没有这笔借款的记录，或此前已终止
cause_other_borrower = 本文件中，同一编号也登记在另一借款人或另一证件名下
cause_counts_elsewhere = 同一编号也登记在另一借款人或另一证件名下，且仍在计入
advice_close_activity = 如有误，请运行 `interlock activity close --tag { $tag } --case-ref { $number } --cause ERROR`
cause_stays_ended = 此前已结清或异议成立，不会重新计入
    .advice = 如已结清的借款恢复为未结清，请使用 `interlock loan report`，并加上 --status CURRENT、当前的 --as-of 和 --record-activity
cause_not_recorded = 没有这条记录
cause_recorded_elsewhere = 这条记录来自另一次导入或调用
    .advice = 如需一并撤回，请加上 --since { $since }

## Lists of identifiers on stdin

advice_list_sheet = 可用 --sheet NAME 选择工作表
advice_list_column = 可用 --column TITLE 选择要读取的列，用 --ignore-column TITLE 忽略某一列
