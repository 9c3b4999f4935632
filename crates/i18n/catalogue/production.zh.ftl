## Doctor: the checks of --production

production_complete = { $config } 已包含全部生产环境配置
production_turned_off = { $setting } 关闭了一项保护措施
production_missing = { $setting } 未按生产环境要求设置
production_set = 在 { $config } 的开头设置 { $line }，然后重启节点
production_set_in_table = 在 { $config } 的 [{ $table }] 下设置 { $line }，然后重启节点
production_keys = 章程中已有本机构的治理密钥和恢复密钥
production_no_governance_key = 章程中没有本机构的治理密钥
production_no_recovery_key = 章程中没有本机构的恢复密钥
production_no_key_why = 如果无法签署或无法更换丢失密钥的机构过多，章程将永远无法修改
production_no_key_fix =
    在另一台机器上执行 `interlock key generate --governance DIR`，再提议将其输出的公钥写入章程：
    { $command }
production_charter_unchecked = 未检查恢复密钥和面向借款人的联系方式
production_charter_unchecked_why = 这两项位于现行章程中，但未能从节点读取章程
production_charter_unchecked_fix = 请在节点运行时，以节点的用户身份再次执行本命令

production_risk_core_dumps = 核心转储文件包含密钥和身份标识
production_risk_journal = 日志会永久保留已删除借款人的痕迹
production_risk_idempotency_keys = 幂等键会无限累积
production_risk_report_interval = 上报任务停止后，在标记衰减之前不会有任何提醒
production_risk_simulated = 节点不执行任何措施，也不发送任何标记
production_risk_require_notice = 没有告知记录也能标记借款人
production_risk_four_eyes = 一名员工即可在所有机构施加或解除锁定
production_risk_brake = 一份错误的名单或策略就可能同时限制全部客户
production_risk_keep_lookups = 查询记录属于个人信息，却永远不会被删除
production_risk_consent = 不提供用途或借款人授权也能查询
production_risk_metrics = 没有监控指标，任何告警都不会触发

## Doctor: whether the lender is protected

protection_stacking = 联盟的机构数量足以使多头借贷规则达到 REVIEW
protection_no_stacking_rule = 策略中没有能达到 REVIEW 的多头借贷规则
protection_too_few_lenders = 机构太少，任何多头借贷规则都无法使新申请人达到 REVIEW：需要 { $needed } 家独立机构，章程中只有 { $lenders } 家
protection_stacking_why = 多头借贷者可以向每家机构借款而不被要求补充证明
protection_stacking_fix = 请接纳更多机构，或启用计数服务并改用 `fast`、`cautious` 等只需三家机构的策略：{ $see }
protection_unshared = { $running } 笔未结清贷款中，有 { $count } 笔未共享给计数服务
protection_unshared_why = 任何机构的申请核查都不会计入这些贷款，其借款人可以多头借贷
protection_unshared_fix = 如已取得借款人授权，请在上报时设置 record_activity 和 granted_at，或在导入时加上 --record-activity；其余贷款请设置 keep_private
protection_shared = { $running } 笔未结清贷款均已设置为共享给计数服务
protection_no_loans = 本机构尚未上报任何未结清贷款
protection_no_loans_why = 申请核查只计入各机构已共享的贷款
protection_unshared_skipped = 未检查未结清贷款是否已共享给计数服务
protection_held = { $member } 有 { $count } 条标记位于被暂扣的记录中
protection_held_total = 曾被暂扣的记录（含此后已被接受的）：{ $count } 条
protection_held_why = 它们超出了配额，在其他机构接受之前不起作用
protection_held_fix =
    请让其他机构接受，或由上报机构撤回；如配额过小，请提高配额：{ $see }
    { $command }
protection_lone_node = 本机构只有一个节点
protection_lone_node_why = 一旦磁盘故障，上次备份之后的贷款上报、客户和人工操作，以及已保存的申请核查都会丢失
protection_lone_node_fix = 请增加第二个节点：{ $see }
protection_why =
    { KNOWN($since) ->
        [yes] 本机构自 { $since } 起未得到完整保护
       *[no] 本机构未得到完整保护
    }
