## The simulator's answer

sim_between_sentences = { "" }
sim_people =
    { $count ->
       *[other] { $number } 人
    }
sim_setting =
    { $name }：模拟 { $lenders }、{ $count ->
       *[other] { $borrowers } 名借款人
    }，为期 { $horizon }。
sim_flagged = 各机构共报送 { $people }，其中 { $mistaken } 人属于误报。
sim_changed = 已修改的设置：{ $settings }。
sim_overlaid = 部分机构在各套规则之外另有本机构的规定。
sim_defaulters = 其中 { $people }不会还款。
sim_own_policy = 场景自带规则
sim_own_title = 场景自带规则
sim_result_locks = 采用“{ $policy }”时，其他机构对 { $rightly }正确采取了“{ $watch }”或更严格的措施，对 { $wrongly } 人错误采取了此类措施。
sim_result_milder = 另有 { $people }被错误采取了“{ $measures }”。
sim_or = ”或“
sim_result_out_of_reach = 采用“{ $policy }”时，本场景中的任何情况都不会使其他机构采取“{ $watch }”，最多只到“{ $reach }”。
sim_result_loans = 采用“{ $policy }”时，会正常还款的申请人中有 { $asked }被要求补充证明，{ $refused }被拒绝或降额。
sim_result_no_rules = “{ $policy }”没有针对申请和贷款的条件，因此不起作用。
sim_result_loss = 各项措施合计可避免 { $percent }% 的损失。
sim_result_activity_not_modelled = 该规则还会统计申请和贷款，但本场景未模拟这些内容，可改用 collective-lock-loans。
sim_policy = 规则
sim_loss_prevented = 避免的损失
sim_loss_prevented_elsewhere = 其他机构避免的损失
sim_wrongful_lock_days = 其他机构的错误锁定天数
sim_outlasting_lock_days = 其中：正确锁定未及时解除
sim_people_locked = 被锁定人数（{ $watch }及以上，正确 / 错误）
sim_by_any_lender = 被任一机构锁定
sim_by_other_lenders = 被其他机构锁定
sim_collectively = 被 { $percent }% 的机构同时锁定
sim_most_severe = 在其他机构受到的最严措施（正确 / 错误）
sim_wrongful_locks = 错误锁定
sim_widest_mistake = 锁定同一人的最多机构数
sim_spread_after = 多久波及其他机构
sim_lifted_after = 其他机构多久解除
sim_never_lifted = 期末仍被其他机构锁定的人数
sim_applicants = 申请人
sim_defaulters_with_loan = 不会还款却获得贷款
sim_honest_asked = 正常客户被要求补充证明
sim_honest_refused = 正常客户被拒绝或降额
sim_honest_without_loan = 正常客户未获得任何贷款
sim_not_modelled = 未模拟
sim_no_case = 未发生
sim_uncertain = { $value } ±{ $margin }
sim_note_terms = “其他机构”指未报送此人的机构。锁定天数按机构累计。正确的锁定在原因消失后即计为错误锁定。时间均为中位数。
sim_note_runs = 数值为 { $runs } 次模拟的平均值，± 表示 95% 置信区间。
sim_note_compare = 如需与示例规则对比，请加上：--policy scenario --policy automatic
sim_note_more = --all 显示全部指标，--html FILE 生成连锁过程图。

## The simulator's report

sim_title = 模拟报告：{ $name }
sim_caution = 借款人、其行为以及机构的差错均为假设，并非实测数据。各套规则使用相同的假设，主要假设见文末。措施由与真实节点相同的引擎计算。
sim_trade_off = 避免的损失与无辜客户的代价
sim_meaning = { $measure }：{ $meaning }
sim_trade_off_caption = 大点代表一套规则，小点代表单次模拟。越靠近左上角越好。
sim_trade_off_not_modelled = 本场景没有发生损失，因此无法绘制与代价的对比图。
sim_cascade_mistake = 一名被错误波及的借款人
sim_cascade_deserved = 一名被正确限制的借款人
sim_cascade_choice = 借款人 { $borrower } 是首次模拟中此类借款人里被最多机构限制的一位，并非典型情况。
sim_cascade_fewer_steps = 部分事件已省略。
sim_cascade_fewer_lenders = 图中仅显示 { $count } 家机构。
sim_cascade_flag_legend = 每个圆代表一家机构。带黑圈的机构报送了该借款人，连线表示报送记录传至其他机构。
sim_time = 时间
sim_event = 事件
sim_moment = 第 { $day } 天 { $time }
sim_measure_at = { $lenders }：{ $measure }
sim_no_measure = 无措施
sim_loans_so_far = 已放款 { $count } 笔
sim_event_flag = { $lender } 报送该借款人：{ $reason }，严重程度{ $severity }
sim_event_copy = { $lender } 转报了该记录
sim_event_withdrawal = { $lender } 撤回报送
sim_event_recall = { $lender } 批量召回错误的报送
sim_event_cure = { $lender } 报告已还款或已核实
sim_event_dispute = 借款人通过 { $lender } 提出异议
sim_event_rejection = { $lender } 驳回异议
sim_event_upholding = { $lender } 认定异议成立
sim_event_release = { $lender } 认可被暂扣的报送
sim_event_application = 借款人向 { $lender } 申请贷款
sim_event_spread = 各机构执行措施
sim_event_lifting = 各机构放宽或解除措施
sim_event_changes = 各机构调整措施
sim_play_introduction = { $lenders }各运行一个真实节点，时钟快进。以下跟踪借款人 { $borrower }，所示措施均为节点的实际答复；报送机构可能自行采取更严格的措施。
sim_policies = 各套规则
sim_rule_reasons = 一条报送在其他机构的效力
sim_rule_reason = { $points } 分，有效期 { $life }，最高“{ $ceiling }”
sim_rule_measures = 报送须达到的条件
sim_rule_threshold = { $lenders }合计 { $points } 分
sim_rule_peers = { $percent }% 的其他机构已采取措施
sim_rule_manual = { $rules }，须人工确认
sim_rule_activities = 申请和贷款触发的措施
sim_rule_activity = { $within }内涉及 { $lenders }（{ $kind }）
sim_rule_or = ；或
sim_rule_none = 无此规则
sim_rule_note = 分值依次对应低、中、高、极高四种严重程度。规则还可按置信度和时间折减分值、限制单家机构的总分，并要求报送机构自身先采取相应措施。
sim_rule_note_varies = 以上为开始时的规则，本场景之后会更改规则，或对部分机构另作规定。
sim_assumptions = 假设
sim_range = { $least }至 { $most }
sim_assumed_share =
    { KNOWN($lender) ->
        [yes] { $name }：涉及 { $lender } 客户的 { $share }。
       *[no] { $name }：涉及 { $share } 的借款人。
    }
sim_assumed_group = { $name }：{ $people }。
sim_assumed_defaulters = 他们在 { $within }内向 { $lenders } 家机构各申请 { $amount }，且不会还款。
sim_assumed_honest = 他们在 { $within }内向 { $lenders } 家机构各申请 { $amount }，并会正常还款。
sim_assumed_takes = 他们接受其中 { $offers } 笔。
sim_assumed_flags = { $who }有 { $chance } 的概率在 { $after }后报送（{ $reason }），并自行采取最高“{ $applied }”；借款人应受的措施为“{ $deserved }”。
sim_seers_lenders = 借款人的每家放贷机构
sim_seers_one_lender = 借款人的放贷机构中仅有一家
sim_seers_all = 联盟中的每家机构
sim_assumed_lenders = 每名借款人有 { $lenders } 家放贷机构。
sim_assumed_breaker = 一家机构在 { $window }内超过 { $flags } 条的报送会被暂扣。
sim_assumed_releases_none = 暂扣的报送不会被放行。
sim_assumed_releases_correct = 其他机构在 { $after }后放行所有正确的报送，误报一律不放行。
sim_assumed_releases_all = 其他机构在 { $after }后全部放行，包括误报。
sim_assumed_lasts = 该情况持续 { $duration }。
sim_assumed_episodes = 共发生 { $times } 次，间隔 { $every }。
sim_assumed_draws = { $after }后提款 { $times } 次，每次 { $amount }，若未暂停提款即形成损失。
sim_assumed_echoes = 其他机构有 { $chance } 的概率在 { $after }后转报。
sim_assumed_disputes = { $share } 的报送在 { $after }后被提出异议。机构在 { $answer }后答复其中的 { $answered }，已答复的异议有 { $upheld } 被认定成立。
sim_assumed_withdrawals = { $share } 的报送在 { $after }后撤回。
sim_assumed_recall = 开始 { $after }后全部召回。
sim_assumed_cures = { $share } 的情况在 { $after }后消除。
sim_assumed_delays = 机构在 { $react }后执行更严格的措施，在 { $reopen }后执行更宽松的措施。
sim_assumed_review = 假设人工审核耗时 { $after }；应受限制的情形有 { $deserved } 获确认，不应受限制的情形有 { $undeserved } 获确认。
sim_limits = 假设所有机构均执行全部措施。机构自身的其他风控手段，以及借款人针对规则改变行为的情况，均未模拟。
sim_repeat = 以下命令可重现本结果：
