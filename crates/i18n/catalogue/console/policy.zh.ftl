## The Policy page

ui_policy_lead = 各机构报送的标记折算为风险分。风险分和独立机构数达到条件即触发措施，所有成员的结论一致。风险分随时间衰减。
ui_policy_version =
    章程第 { $version } 版{ KNOWN($since) ->
        [yes] ，{ $since } 起生效
       *[no] ，自联盟成立起生效
    }
ui_policy_pending = 章程第 { $version } 版将于 { $date } 生效
ui_policy_pending_same = 该版本不改变本页的任何规则。
ui_policy_contents = 本页内容

## Measures

ui_policy_measures_title = 措施何时触发、何时解除
ui_policy_measure = 措施
ui_policy_begins = 触发条件
ui_policy_ends = 解除条件
ui_policy_effect = 是否需人工确认
ui_policy_needs_points = 风险分达到 { $points }
ui_policy_needs_witnesses = 至少 { $count } 家独立机构佐证
ui_policy_needs_peers = { $percent } 的同业已执行
ui_policy_below_points = 风险分低于 { $points }
ui_policy_below_witnesses = 佐证机构不足 { $count } 家
ui_policy_below_peers = 已执行的同业不足 { $percent }
ui_policy_all_of = ，且
ui_policy_any_of = ，或
ui_policy_or = 或{ $text }
ui_policy_and = 且{ $text }
ui_policy_begins_activity = 多头申请或借款
ui_policy_ends_activity = 近期申请和借款回落
ui_policy_no_rule = 无单独的触发条件
ui_policy_automatic = 自动执行
ui_policy_manual = 须各机构人工确认
ui_policy_notice_label = 预告期
ui_policy_notice = 加重的措施在预告 { $period }后生效；减轻的措施立即生效。
ui_policy_exit_label = 提前解除
ui_policy_exit = 风险分自然衰减时，保有触发分的 { $percent }% 即维持措施；标记被撤回、有异议或情况好转（如还款）后，须重新达到触发分才维持。

## Reasons

ui_policy_reasons_title = 各类标记的风险分（按原因和程度）
ui_policy_reason = 原因
ui_policy_decay = 衰减与有效期
ui_policy_ceiling = 措施上限
ui_policy_disputed_ceiling = 异议期间上限
ui_policy_decay_step = { $period }后剩 { $percent }%
ui_policy_expires = { $period }后失效
ui_policy_own_only = 仅对报送机构有效
ui_policy_undefined_label = 未定义的原因
ui_policy_undefined = 以下原因不计分，也不会到期：{ $reasons }。
ui_policy_severities_title = 程度如何划分
# The criteria of node-config/policy.toml. The English text must equal that file's.
ui_policy_sample_criterion =
    { $key ->
        [OVERDUE_LOW] 逾期 1 至 29 天
        [OVERDUE_MEDIUM] 逾期 30 至 59 天
        [OVERDUE_HIGH] 逾期 60 至 89 天
        [OVERDUE_CRITICAL] 逾期 90 天及以上，或已核销
        [FRAUD_SUSPECTED_LOW] 一项信息不符，例如联系不上工作单位
        [FRAUD_SUSPECTED_MEDIUM] 多项信息相互矛盾
        [FRAUD_SUSPECTED_HIGH] 证件或人脸不符
        [FRAUD_SUSPECTED_CRITICAL] 已查实：材料伪造，或已被起诉
        [ABNORMAL_OPERATION_LOW] 地点或时间异常
        [ABNORMAL_OPERATION_MEDIUM] 更换设备后不久，又更换手机号或银行卡
        [ABNORMAL_OPERATION_HIGH] 出现本人从未有过的资金转移方式
        [ABNORMAL_OPERATION_CRITICAL] 本人声明系他人操作
        [MULTI_PLATFORM_BORROWING_LOW] 在其他机构有 2 至 3 笔未结清借款
        [MULTI_PLATFORM_BORROWING_MEDIUM] 4 至 6 笔
        [MULTI_PLATFORM_BORROWING_HIGH] 7 至 9 笔
        [MULTI_PLATFORM_BORROWING_CRITICAL] 10 笔及以上
        [IDENTITY_STALE_LOW] 证件将在一个月内到期
        [IDENTITY_STALE_MEDIUM] 证件已过期
        [IDENTITY_STALE_HIGH] 手机号或地址已属于他人
        [IDENTITY_STALE_CRITICAL] 身份证号已失效
       *[other] { $key }
    }
ui_policy_days_label = 报送的借款
ui_policy_days_between = 逾期 { $first } 至 { $last } 天
ui_policy_days_from = 逾期 { $first } 天及以上

## Adding up

ui_policy_points_title = 风险分如何累计
ui_policy_formula_label = 单个标记
ui_policy_formula = 上表的分值 × 机构确信度 × 机构权重 × 衰减和好转后的剩余比例。
ui_policy_cases_label = 多笔借款
ui_policy_cases = 同一机构、同一原因的标记只计最高的一个；同一笔借款的新标记取代旧标记。
ui_policy_no_cases = 同一机构、同一原因的新标记取代旧标记，不区分是哪笔借款。
ui_policy_cap_label = 单家机构上限
ui_policy_cap = 无论报送多少，一家机构最多计 { $points } 分。
ui_policy_witness_label = 佐证机构
ui_policy_witness = 一家机构的标记达到 { $points } 分，才算一家佐证机构。
ui_policy_groups_label = 关联机构
ui_policy_group = { $members }合并算作一家机构。
ui_policy_no_groups = 无，各成员相互独立。
ui_policy_trust_label = 机构权重
ui_policy_trust = { $member }：{ $percent }%
ui_policy_trust_all = 所有机构：{ $percent }%
ui_policy_trust_others = 其他机构：{ $percent }%
ui_policy_skin_label = 报送机构自身的措施
ui_policy_skin_in_game = 标记引发的措施不会重于报送机构自己采取的措施。
ui_policy_no_skin_in_game = 标记引发的措施可以重于报送机构自己采取的措施。
ui_policy_id_types_label = 各类标识的措施上限
ui_policy_id_type = { $id_type }：最高“{ $measure }”
ui_policy_no_id_types = 无，手机号、设备上的标记与身份证号上的同等对待。
ui_policy_receipts_label = 同业的执行情况
ui_policy_receipts_ignored = 不作为额外的依据。
ui_policy_receipts_counted =
    { KNOWN($members) ->
        [yes] 计入以下同业的执行回执：{ $members }。
       *[no] 计入所有成员的执行回执。
    }

## Applications and loans

ui_policy_activity_title = 多头申请与多头借款
ui_policy_applied_label = 申请
ui_policy_applied = { $period }内向 { $lenders } 家及以上机构申请：“{ $measure }”
ui_policy_granted_label = 借款
ui_policy_granted = { $period }内获 { $lenders } 家及以上机构放款且未结清：“{ $measure }”
ui_policy_no_activity = 不触发任何措施。
ui_policy_counting_label = 机构数的算法
ui_policy_lender_once = 每家机构只计一次；关联机构、同一次导流涉及的机构合并算作一家。
ui_policy_lender_per_journey = 关联机构、同一次导流涉及的机构合并算作一家；同一机构经多次导流则重复计数。

## Disputes

ui_policy_disputes_title = 异议与情况好转
ui_policy_deadline_label = 答复期限
ui_policy_deadline = 报送机构须在 { $period }内答复异议，逾期未答复则标记失效。
ui_policy_rest_label = 异议被驳回后
ui_policy_rest = { $period }内不能就同一记录再次提出异议。
ui_policy_dispute_scope_label = 异议的范围
ui_policy_dispute_one = 一次异议只针对一笔借款。
ui_policy_dispute_all = 一次异议涵盖该机构同一原因的全部标记。
ui_policy_dispute_anywhere = 任何成员均可受理，包括报送机构自己。
ui_policy_dispute_elsewhere = 报送机构及其关联机构不能受理。
ui_policy_cure_ends_own = 该机构自己的标记不再计分。适用于：{ $reasons }。
ui_policy_cure_ends_any = 所有机构的标记均不再计分。适用于：{ $reasons }。
ui_policy_cure_own = 该机构自己的标记保留 { $percent }% 的风险分。适用于：{ $reasons }。
ui_policy_cure_any = 所有机构的标记保留 { $percent }% 的风险分。适用于：{ $reasons }。

## Limits

ui_policy_limits_title = 章程中的限额与期限
ui_policy_daily_label = 每日限额
ui_policy_daily_statements = 每个节点最多报送 { $count } 条
ui_policy_daily_disputes = 每家机构最多提出 { $count } 件异议
ui_policy_retention_label = 保存期限
ui_policy_retention = 记录结束后保存 { $period }。
ui_policy_min_keep = 满 { $period }后，报送机构可自行删除。
ui_policy_skew_label = 时钟误差
ui_policy_skew = 时间超前 { $period }以上的记录，到时才予接收。
ui_policy_release_label = 暂扣标记
ui_policy_release = 超出配额的标记，须另有 { $count } 家独立机构接受后才计分。
ui_policy_format_label = 格式版本
ui_policy_format = 策略格式第 { $version } 版，章程规则第 { $rules } 版

## Preview

ui_policy_preview_open = 试算新策略
ui_policy_preview_title = 试算新策略
ui_policy_preview_lead = 查看新策略若现在生效会有什么变化。试算不会改变任何数据；新策略须经成员签署新版章程后才能生效。
ui_policy_preview_back = 现行策略
ui_policy_text = 新策略
ui_policy_text_hint = 初始内容为现行策略，可直接修改，也可粘贴新内容。
ui_policy_file = 或上传策略文件（将替换上方内容）
ui_policy_preview_submit = 开始试算
ui_policy_preview_busy = 正在逐一评估借款人，数据较多时需要一些时间。
ui_policy_error_line = 第 { $line } 行有误
ui_policy_error_empty = 请填写策略内容，或选择文件。
ui_policy_error_large = 策略内容不能超过 { $size } KiB。
ui_policy_error_encoding = 文件不是 UTF-8 文本，请另存为 UTF-8 后重新上传。
ui_policy_error_groups = 请删除第 { $line } 行的设置：关联机构由章程规定，不能写在策略中。
ui_policy_effect_title = 对借款人的影响
ui_policy_evaluated = 共评估 { $count } 个借款人标识，数据截至 { $time }。其中 { $unaffected } 个在新旧策略下均无措施，不计入下方数字。结果为联盟决定，不含本机构的放宽和人工调整。
ui_policy_borrowers = 全部借款人（按标识计）
ui_policy_customers = 本机构客户
ui_policy_rise = 措施加重
ui_policy_fall = 措施减轻
ui_policy_stay = 措施不变
ui_policy_nobody = 没有人的措施会改变。
ui_policy_now = 现行
ui_policy_proposed = 新策略
ui_policy_before = 生效前
ui_policy_then = 生效后
ui_policy_count = 数量
ui_policy_examples = 例如：
ui_policy_changes_title = 策略有哪些变化
ui_policy_setting = 项目
ui_policy_no_changes = 新策略与现行策略的效果完全相同。
ui_policy_topic = { $row } · { $column }
ui_policy_topic_points = { $row } · 风险分（{ $column }）
ui_policy_absent = 未设置

## Warnings

ui_policy_warnings_title = 格式无误，但请确认是否有意如此
ui_policy_warning = { $topic }：{ $problem }
ui_policy_warning_activity = 多头规则第 { $rule } 条
ui_policy_warning_cure = 不会减少任何风险分。
ui_policy_warning_notice = 预告期 { $period }短于章程通常允许的下限。
ui_policy_warning_nothing_counts = 任何标记都不计分。
ui_policy_warning_witnesses = 佐证机构需要 { $needed } 分，但一家机构最多只能计 { $most } 分。
ui_policy_warning_no_stacking_rule = 没有任何规则会在多头借贷时要求补充证明。
ui_policy_warning_too_few_lenders = 借款人可以向每家机构借款而不被要求补充证明：规则需要 { $needed } 家独立机构，而联盟只有 { $lenders } 家。
ui_policy_warning_one_lender = 仅凭一家机构，即可使借款人在所有机构受到“{ $measure }”措施。
ui_policy_warning_no_rules = 所有措施都没有触发条件，标记不会引发任何措施。
ui_policy_warning_peers = 规则涉及同业，但同业的执行情况并不计入。
ui_policy_warning_no_points = 各程度的风险分均为 0。
ui_policy_warning_decrease = 程度更高，风险分反而更低。
ui_policy_warning_no_life = 标记一经报送即失效。
ui_policy_warning_no_ceiling = 标记虽计分，却不能引发任何措施。
ui_policy_warning_dispute = 提出异议后措施不会减轻。
ui_policy_warning_decay = 标记在 { $period }的衰减点之前就已失效。
ui_policy_warning_no_rule = 没有触发条件，永远不会触发。
ui_policy_warning_bypass = 等待人工确认期间会自动执行额度清零，对借款人而言效果相同。
ui_policy_warning_close = 虽未写明，但此措施始终须人工确认。
ui_policy_warning_unreachable = 第 { $rule } 条永远无法满足。{ $why }
ui_policy_warning_unsupported = 没有任何计分的标记能引发此措施。
ui_policy_warning_too_many = 需要 { $count } 家机构，超过联盟成员数的上限。
ui_policy_warning_single = 仅凭一家机构的标记即可满足第 { $rule } 条。
ui_policy_warning_redundant = 第 { $rule } 条是多余的，另一条更容易满足。
ui_policy_warning_easier = 第 { $rule } 条只需 { $points } 分，而较轻的“{ $milder }”需要 { $milder_points } 分，是否少写了一位数？
ui_policy_warning_no_window = 统计期间为 0，永远无法满足。
ui_policy_warning_ceilings = 没有任何一类标识可以引发“{ $measure }”。
ui_policy_warning_two_offers = 只要比较两家机构的产品就会触发。
ui_policy_warning_activity_redundant = 此条是多余的，另一条会先触发。

## After a preview

ui_policy_download = 下载此策略
ui_policy_next_step = 如需提议采用，请将文件交给管理员，由其起草新版章程供各成员签署。
ui_policy_original = 技术详情（英文）
ui_policy_mistake_syntax = 格式有误。请检查引号、括号和等号是否齐全且为半角，设置项是否重复。
ui_policy_mistake_missing = 缺少设置项 { $setting }。
ui_policy_mistake_unknown = 无法识别设置项 { $setting }，请检查拼写。
ui_policy_mistake_range = { $setting } 须为 { $min }–{ $max } 范围内的整数。
ui_policy_mistake_boolean = { $setting } 只能填 true 或 false。
ui_policy_mistake_text = { $setting } 的值须加半角双引号。
ui_policy_mistake_list = { $setting } 须为用方括号括起的列表。
ui_policy_mistake_duration = { $setting } 须为时长，例如 "30d"（30 天）或 "12h"（12 小时）。
ui_policy_mistake_too_much = { $setting } 超出了允许的上限。
ui_policy_mistake_repeated = { $setting } 中有重复项。
ui_policy_mistake_version = { $setting } 需要更高的策略版本。
ui_policy_mistake_days = { $setting } 的天数须随严重程度递增。
ui_policy_mistake_steps = { $setting } 中，各档的时间须递增，百分比须递减。
ui_policy_mistake_empty_rule = { $setting } 未设任何条件，将对所有人生效。
ui_policy_mistake_other = { $setting } 不能使用该值。
