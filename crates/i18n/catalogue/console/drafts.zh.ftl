## Whose measures change

ui_moves_without = 变更前
ui_moves_with = 变更后
ui_moves_stays_at = 实际措施
ui_moves_instead_of = 原本应为
ui_moves_braked = 被批量暂缓
ui_moves_braked_hint = 较重的措施须经本机构人员处理后才执行。
ui_moves_unconfirmed = 待人工确认
ui_moves_unconfirmed_hint = 较重的措施须经本机构人工确认后才执行。
ui_moves_kept = 低于触发分但仍维持原措施
ui_moves_kept_hint = 风险分未达到触发该措施的门槛，但仍足以维持（exit_percent）。今后风险分相同的借款人将适用较轻的措施。

## The list of drafts

ui_drafts_title = 章程草案
ui_drafts_lead = 草案须有足够的机构签署并由提议机构正式提交，此前不产生任何效果。
ui_drafts_unavailable = 未能查询章程是否有待定变更。{ $why }
ui_drafts_unreadable = 本机构节点无法读取 { $members } 的章程草案，请联系管理员确认是否需要升级。
ui_drafts_unreachable = 本机构节点暂时无法连接 { $members }，可能尚未收到其章程草案和签名。
ui_draft_title = { $proposer } 提议的章程第 { $version } 版草案
ui_draft_announcement = { $title }：{ $stage }
ui_draft_overtaken = 本机构的章程第 { $version } 版草案（{ $reference }）已被其他版本取代。请重新提议其中的变更，或撤回该草案。
ui_draft_awaits_us = 待本机构签署
ui_draft_sending = 本机构签名尚未送达
ui_draft_awaits_others = 待其他机构签署
ui_draft_ready = 待本机构正式提交
ui_draft_awaits_proposer = 待提议机构正式提交

## One draft

ui_draft_closed = 该草案不在待签列表中，可能已正式提交、被撤回、被其他版本取代或已过期。请在策略页面查看现有草案。
ui_draft_dates = 策略、限额和配额拟于 { $from } 生效；成员及其密钥的变更在正式提交后立即生效。草案于 { $until } 过期。
ui_draft_late = 生效时间已过，采用后将重新计算此后的全部决定。请提议机构重新起草，或在签署和提交时加上 --late。
ui_draft_early_pepper = 留给各机构安装新的联盟密钥（pepper）的时间不足两天。生效后，各机构须获取该密钥、重启节点并重新登记客户，否则调用将被拒绝。请提议机构重新起草，将生效时间定在 14 天后。
ui_draft_supersedes = 本草案将取代生效时间在 { $date } 及之后的所有版本。这些版本中未被本草案改回的内容，将于该时间生效。
ui_draft_follows = 第 { $version } 版仍将于 { $date } 先行生效，其触发的措施此后可能继续维持。如该版本有误，请提议机构改为起草取代它的草案。
ui_draft_resolves = 本草案将废弃相互冲突的章程版本，本页不显示这些版本的变更。请管理员用 interlock charter review 查看。
ui_draft_newer_rules = 正式提交前，所有机构的节点都须支持第 { $rules } 版规则。
ui_draft_signed_rival = 本机构或关联机构已签署另一份同版本草案。若两份都获得足够签署，各机构的章程可能发生冲突。
ui_draft_changes_title = 草案有哪些变化
ui_draft_no_changes = 成员、限额和策略均无变化。
ui_draft_base = 第 { $version } 版
ui_draft_proposed = 草案
ui_draft_needs_role = 查看对本机构客户的影响需要 review 或 govern 角色。
ui_draft_review_failed = 未能试算草案的影响。{ $why }
ui_draft_evaluated = 共评估 { $count } 个客户账户。试算假定此后没有新增或续报的标记，结果不会发送给其他机构。本机构客户的数字已计入本机构放宽和人工调整。
ui_draft_customers_today = 本机构客户：假如新策略今天生效
ui_draft_borrowers_today = 全部借款人：假如新策略今天生效（按标识计）
ui_draft_customers_now = 本机构客户：正式提交后、新策略生效前
ui_draft_customers_then = 本机构客户：{ $time } 全面生效时
ui_draft_borrowers_then = 全部借款人：生效时（按标识计）
ui_draft_no_brake = 本机构未启用批量暂缓，同时受限的客户数量没有上限。
ui_draft_brake_engages = 同时受限的客户过多，将触发本机构的批量暂缓。
ui_draft_brake_engaged_anyway = 无论是否采用本草案，本机构的批量暂缓都将处于触发状态。
ui_draft_brake_stays_off = 不会触发本机构的批量暂缓。
ui_draft_voided = 签名序列 { $feed } 的 { $records } 条记录将作废，{ $flags } 个已还款的标记将重新计分，{ $loans } 笔已结清的贷款将重新计为在贷。
ui_draft_voided_partial = { $text }实际数量可能更多。
ui_draft_signatures_title = 签署情况
ui_draft_quorum =
    { KNOWN($version) ->
        [yes] 第 { $version } 版的成员中，
       *[no] { "" }
    }已有 { $signed } 家签署，共需 { $needed } 家
ui_draft_signed = 已签署
ui_draft_missing = 未签署
ui_draft_nobody = 无
ui_draft_signers_reported = 签名由提议机构收集，以上为其通报的情况。
ui_draft_next_title = 管理员的后续操作
ui_draft_step_save = 如本机构同意，先在节点上保存草案：
ui_draft_step_sign = 在存放治理密钥的离线电脑上签署，并核对显示的哈希值与下方一致：
ui_draft_step_vote = 回到节点发送签名，发送后不可撤回：
ui_draft_step_apply = 正式提交，对所有机构生效：
ui_draft_step_withdraw = 如需撤回本机构的草案：
ui_draft_nothing_to_do = 本机构目前无需操作。
ui_draft_hash = 草案的哈希值：{ $hash }

## Changes other than the policy

ui_charter_name = 联盟名称
ui_charter_quorum = 新版章程所需签署数
ui_charter_pepper = 联盟密钥（pepper）
ui_charter_epoch = 第 { $epoch } 期
ui_charter_member =
    { KNOWN($name) ->
        [yes] { $name }（{ $id }）
       *[no] { $id }
    }
ui_charter_status = 成员资格
ui_charter_active = 正常
ui_charter_suspended = 暂停
ui_charter_removed = 永久移除
ui_charter_member_name = 名称
ui_charter_group = 所属集团
ui_charter_borrower_contact = 面向借款人的联系方式
ui_charter_address = 节点地址
ui_charter_governance_key = 治理密钥
ui_charter_recovery_key = 恢复密钥
ui_charter_feed = 签名序列 { $number }
ui_charter_feed_key = 公钥：{ $key }
ui_charter_feed_ends = 止于第 { $sequence } 条记录，此后的记录作废
ui_charter_trustee = 受托机构：{ $member }
ui_charter_no_quota = 无配额限制
ui_charter_quota = 每 { $period }最多报送 { $flags } 个标记
ui_charter_allowance = { $from } 至 { $until } 可额外报送 { $flags } 个标记
