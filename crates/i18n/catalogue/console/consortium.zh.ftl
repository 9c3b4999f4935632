## The Consortium page

ui_consortium_summary = { $name } · { $count } 家成员
ui_consortium_needs_operate = 实时联动、连接状态和配额须有“operate”角色才能查看。

## The cascade

ui_cascade_title = 实时联动
ui_cascade_lead = 各机构的标记如何变成措施，以本节点的记录为准。
ui_cascade_live = 实时
ui_cascade_paused = 已停止更新
# A strftime format.
ui_cascade_format_clock = %H:%M:%S
ui_cascade_map = 本节点与各成员的连接图，详情见成员列表。
ui_cascade_map_of = 哪些机构报送了借款人 { $label }
ui_cascade_in_force = 联盟决定，适用于全体成员：
ui_cascade_ring_unconfirmed = 尚未确认执行
ui_cascade_ring_receipt = 此后已报送执行回执
ui_cascade_map_note = 其他机构是否已执行，只能从其回执得知。
ui_cascade_map_more = 另有 { $count } 家成员，见下表。
ui_cascade_all_members = 其他 { $total } 家机构中，{ $connected } 家已连接
ui_cascade_receipts = 执行回执：{ $count } 家
ui_cascade_this_node = 本节点
ui_cascade_borrower = 借款人 { $label }
ui_cascade_labels = 借款人编号仅用于本页展示。
ui_cascade_enforced = 本机构执行
ui_cascade_partial = 更早的步骤未显示
ui_cascade_more = 近期另有至少 { $count } 位借款人发生变化。
ui_cascade_empty = 近期没有新的标记或措施
ui_cascade_empty_hint = 有机构标记借款人时，每一步都会在几秒内显示在这里。
ui_cascade_burst = 事件过多，无法逐一显示：已略过 { $count } 条，下方步骤取自最新的 { $most } 条。合计数不受影响。
ui_cascade_totals = 联盟当前决定合计
ui_cascade_flagged = 报送标记
ui_cascade_corroborated = 独立佐证
ui_cascade_held = 超出配额，标记被暂扣
ui_cascade_withdrawn = 撤回
ui_cascade_disputed = 提出异议
ui_cascade_resolved = 答复异议
ui_cascade_cured = 已还清或已核实
ui_cascade_receipt = 执行回执
ui_cascade_and_others = { $member }及另外 { $count } 份
ui_cascade_announced = { $time } 预告
ui_cascade_effective = { $time } 生效
ui_cascade_not_effective = 未生效
ui_cascade_lock_lifted = 解除锁定
ui_cascade_lifted = 解除措施
ui_cascade_eased = 措施减轻
ui_cascade_revised = 更正决定
ui_cascade_now = 现为{ $measure }
ui_cascade_here = 本机构：{ $measure }
ui_cascade_local =
    { $because ->
        [CONFIRMED] 人工确认
        [WAITS] 待人工确认
        [REFUSED] 未予确认
        [EXEMPTED] 本机构放宽
        [OVERRIDDEN] 人工调整
       *[other] 本机构变更
    }

## Members

ui_members_title = 成员
ui_members_period = 标记和异议为本节点自 { $date } 以来收到的数量
ui_members_counting = 节点仍在统计，以下数字尚不完整。
ui_members_member = 机构
ui_members_own = 本机构
ui_members_others = 其他机构
ui_members_affiliates = 关联机构：{ $members }
ui_members_connection = 连接
ui_members_lag = 同步情况
ui_members_flags = 标记
ui_members_mistakes = 误报撤回
ui_members_disputes = 异议
ui_members_upheld = 异议成立
ui_members_note = 误报撤回指报送机构因有误而撤回的标记；异议成立含已更正的。一笔借款在每个身份证件下各有一个标记，但其异议只计一次。百分比为占该机构标记数的比例。
ui_members_connected = 已连接
ui_members_lagging = 同步滞后
ui_members_one_way = 单向连通
ui_members_withholding = 疑似扣留记录
ui_members_blocked = 暂时屏蔽
ui_members_unavailable = 无法连接
ui_members_left = 已退出
ui_members_caught_up = 已同步
ui_members_behind = 落后 { $count } 条记录，已 { $seconds } 秒
ui_members_ahead = 本节点尚缺其 { $count } 条记录
ui_members_last_heard =
    { KNOWN($time) ->
        [yes] 最后联系：{ $time }
       *[no] 本节点启动以来未曾联系
    }
ui_quota_title = 本机构配额
ui_quota_used = 最近 { $period }已报送 { $used } 个标记，配额 { $flags } 个
ui_quota_full = 已用完
ui_quota_hint = 超出配额的标记会被拒绝，或被暂扣至其他机构接受。
ui_quota_none = 章程未对本机构的标记设置配额。

## Held records

ui_held_title = 暂扣标记
ui_held_lead = 超出配额的标记，须有足够的其他机构接受后才计分。
ui_held_empty = 没有暂扣标记
ui_held_member = 报送机构
ui_held_record = 第 { $sequence } 条记录
ui_held_state = 状态
ui_held_accepted_by = 已接受的机构
ui_held_nobody = 暂无
ui_held_action = 操作
ui_held_counts = 已接受，开始计分
ui_held_waits = 还需 { $count } 家机构接受
ui_held_own = 本机构及关联机构的标记须由其他机构接受。
ui_held_accepted_here = 本机构或关联机构已接受过这些标记。
ui_held_counts_already = 已有足够的机构接受了这些标记。
ui_held_first_page = 第一页
ui_held_next_page = 下一页
ui_held_accept = 接受暂扣标记
ui_held_what = { $member }超出了配额，此记录中的 { $count } 个标记被暂扣，暂不计分。
ui_held_effect_title = 接受后会怎样
ui_held_effect_last = 本机构接受后即满足条件：这些标记立即在所有机构计分，相关借款人可能被限制或锁定。
ui_held_effect_waits = 本机构接受后，还需 { $count } 家独立机构接受。届时这些标记在所有机构计分，相关借款人可能被限制或锁定。
ui_held_effect_final = 此操作不会解除任何措施，且无法撤销。请先向{ $member }核实这些标记属实。
ui_held_back = 返回
ui_held_done_counts = 已接受{ $member }的标记，现已开始计分。
ui_held_done_waits = 已接受{ $member }的标记，还需 { $count } 家机构接受后才计分。
ui_held_customers = 涉及本机构客户数
