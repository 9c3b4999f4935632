## Doctor: the checks of --production

production_complete = { $config } 已包含全部生产环境配置
production_prepare = 添加以下配置前，请先更新业务系统
production_prepare_why = 严格配置会拒绝目前可用的部分调用；启用 renew_every 后，回滚版本需要多一个步骤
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

production_risk_country = 未注明国家的证件号码和电话号码会按中国号码处理
production_risk_time_zone = 告知书中的日期和更正的匹配取决于本机的时区
production_risk_core_dumps = 核心转储文件包含密钥和身份标识
production_risk_tokens = 任何能访问 API 的人都能以任意名义发起所有调用
production_risk_lender_names = 任何审核人员都能导出含有其他机构名称的证明
production_risk_strict_input = 写在业务编号中的借款人身份标识会以明文保存
production_risk_journal = 日志会永久保留已删除借款人的痕迹
production_risk_idempotency_keys = 幂等键会无限累积
production_risk_strict_loans = 与此前上报内容矛盾的贷款上报也会被接受
production_risk_renew_every = 逾期状态未变时，每次上报仍会签发标记并占用配额
production_risk_require_map = 导入时可能猜错各列的含义，从而标记错误的人
production_risk_simulated = 节点不执行任何措施，也不发送任何标记
production_risk_require_notice = 没有告知记录也能标记借款人
production_risk_four_eyes = 一名员工即可在所有机构施加或解除锁定。启用前，请先用 `interlock token mark` 标明每个令牌的归属
production_risk_brake = 一份错误的名单或策略就可能同时限制全部客户
production_risk_keep_lookups = 查询记录属于个人信息，却永远不会被删除
production_risk_consent = 不提供用途或借款人授权也能查询
production_risk_metrics = 没有监控指标，任何告警都不会触发
