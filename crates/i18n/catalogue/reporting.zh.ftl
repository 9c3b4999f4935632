## Doctor: loan reports

doctor_stale_loans = 有 { $count } 笔逾期或已核销的借款需要重新报送（检查时间：{ $checked }）
doctor_stale_loans_why = 未再报送的逾期自 { $decay } 起分值衰减，最终与已还清无异
doctor_stale_loans_fix =
    列出这些借款，并报送其当前状态：
    { $command }
doctor_disputed_loans = 有 { $count } 笔未结清的借款因异议不再标记或不再计为在贷：{ $loans }
doctor_disputed_loans_why = 其他成员看不到这些报送：要么报送有误，要么真实的欠款被隐藏
doctor_disputed_loans_fix =
    请业务人员逐笔核实，更正报送或运行 `interlock loan reinstate`；{ $see }。列出这些借款：
    { $command }
doctor_member_silent = { $member } 自 { $since } 起未再报送逾期
doctor_member_silent_why = 该机构 { $count } 条未还清的逾期标记会逐步衰减，相关借款人将看似已还清
doctor_member_silent_fix = 请向该机构确认：是报送任务已停止，还是这些借款已转让给联盟以外的机构；{ $see }
doctor_own_silence = 其他成员会收到提醒：本机构自 { $since } 起未再报送逾期
doctor_own_silence_why = 本机构 { $count } 条未还清的逾期标记会逐步衰减，而其他成员看不到向联盟以外的转让
doctor_own_silence_fix = 如这些借款已转让，请告知其他成员，不要再次报送；{ $see }
doctor_arrears_unchecked = 节点仍在检查未再报送的逾期
doctor_arrears_unchecked_why = 存储较大时，此项检查耗时较长
doctor_arrears_unchecked_fix = 请几分钟后再次运行本命令
doctor_renewal_capped = 配置中 [loans] 下的 renew_every 为 { $interval }，实际缩短为 { $cap }
doctor_renewal_capped_why = 该间隔最长为策略中逾期标记开始衰减所需时间的三分之一
doctor_renewal_fix = 在 { $config } 的 [loans] 下设置 renew_every = "{ $interval }"，然后重启节点
