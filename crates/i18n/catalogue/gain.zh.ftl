## Acting alone and sharing: the simulator, the back-test and a lender's results

gain_loss_prevented = 避免的损失
gain_applications_warned = 收到预警的申请
gain_bad_warned = 事先预警的不良贷款
gain_good_troubled = 受影响的正常借款人
gain_good_questioned = 被要求补充证明的正常借款人
gain_wrongful_measures = 错误措施
gain_induced_defaults = 因受限导致的违约
gain_comparison = 单独行动与共享信息对比
gain_item = 项目
gain_alone = 单独行动
gain_sharing = 共享信息
gain_only_sharing = 仅共享时出现
gain_assumptions = 假设
gain_labelled = { $label }：{ $value }
gain_share = { $count } / { $of }，{ $percent }%（{ $low }–{ $high }%）
gain_few_events = { $value } †
gain_no_cases = 无样本
gain_note_terms = “单独行动”指规则相同，但只使用本机构自己的记录。“预警”指要求补充证明或更严格的措施。借款人遇到任何预警即为“受影响”。
gain_note_shares = 括号内为 95% 置信区间。最后一列统计共享时出现、单独行动时不出现的情形，因此可能大于前两列之差。
gain_note_few_events = † 表示该数值依据的事件少于 { $events } 个。
gain_note_refused = 被拒绝的申请没有还款结果，因此无法衡量避免的损失。
gain_note_per_loan = 借款人按贷款笔数计数，置信区间假设各笔贷款相互独立。
