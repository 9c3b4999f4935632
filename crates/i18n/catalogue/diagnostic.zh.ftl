## One entry for each code of diagnostic.proto. See diagnostic.en.ftl.

with_remedy = { $text }：{ $remedy }
full_stop = 。
clock_ahead = 快 { $seconds } 秒
clock_behind = 慢 { $seconds } 秒
case_without_number = 一条没有业务编号的标记
manual_action_kind =
    { $kind ->
        [EXEMPTION] 本机构放宽
       *[OVERRIDE] 人工调整
    }

## Statements

diagnostic_over_quota_held =
    { KNOWN($sequence) ->
        [yes] 超出配额：该标记已被暂扣，须另有 { $groups } 家独立机构接受第 { $sequence } 条记录后方可生效
       *[no] 超出配额：该标记将被暂扣
    }
    .advice =
        { KNOWN($sequence) ->
            [yes] 请对方运行 `interlock breaker accept`
           *[no] { "" }
        }
    .staff =
        { KNOWN($sequence) ->
            [yes] { "" }
           *[no] 须经其他机构接受后才生效
        }
diagnostic_over_quota_refused = 配额已用完
diagnostic_over_daily_limit =
    { KNOWN($of) ->
        [yes] 将超出每日声明数量上限，请明天（UTC）再报送
       *[no] 本节点今天（UTC）的声明数量已超出章程规定的上限
    }
diagnostic_duplicate_in_request = 同一请求中靠后的一条与此条重复
diagnostic_would_end_live_flag = 该标记已过期，且会使现行标记失效
diagnostic_case_repaid = 该业务在标记的发现时间之后已还款；如确为新情况，请注明
diagnostic_dispute_upheld =
    { KNOWN($at) ->
        [yes] 未标记：涉及这笔借款的异议已于 { TIME($at) } 成立
       *[no] 在标记的发现时间之后，已有异议成立
    }
    .advice =
        { KNOWN($at) ->
            [yes] 请使用更晚的 as_of 报送
           *[no] { "" }
        }
    .staff =
        { KNOWN($at) ->
            [yes] 如逾期属实，请使用更晚的数据日期报送
           *[no] { "" }
        }
diagnostic_already_recorded = 此前已有记录：业务编号相同，或没有编号但日期相同
diagnostic_flag_replaced = 该标记已被更新的标记取代，请撤回更新的那条
diagnostic_already_withdrawn = 此前已撤回
diagnostic_newer_flag_exists = 现行标记的发现时间更晚；如确为新情况，请注明
diagnostic_flag_expired =
    { KNOWN($of) ->
        [yes] 未标记：数据日期过早，不再计入
       *[no] 该标记已过期，或发现时间过早，不再计入
    }
diagnostic_no_applied_measure = 本机构未采取措施，因此该标记不会触发措施
    .advice = applied_measure 为 NONE，而标记所能触发的措施不会重于报送机构自己采取的措施
diagnostic_no_weight =
    { KNOWN($of) ->
        [yes] 按现行策略，该逾期不计分
       *[no] 按现行策略，此类标记不计分，因此不会触发措施
    }
diagnostic_case_blocked = 未标记：这笔业务的异议已成立或已逾期未答复，只有工作人员凭新的告知才能再次标记该借款人
    .advice = 请从定时任务中移除这笔业务；如有新的事实，请先告知借款人，再用个人令牌和该告知编号（--notice-ref）提交标记
    .staff = 如有新的事实，请重新告知借款人，并填写新的告知编号
diagnostic_no_flag_to_cure = 没有匹配的标记：本机构对该借款人没有按现行策略适用此类修复的未了结业务
diagnostic_no_matching_case = 该业务编号没有匹配的标记，未解除任何措施；尚未了结的有：{ CASES($cases) }
diagnostic_no_cure_rule = 未解除任何措施：按现行策略，此类修复不起作用
diagnostic_still_flagged = 已撤回，但该标记此前已被更新的标记取代
diagnostic_applied_measure_missing = 未填写本机构已采取的措施，该标记不会起任何作用
    .advice = 请填写 applied_measure（或明确填写 NONE），并使用新的幂等键
diagnostic_would_lower_flag = 没有业务编号时，它会取代一条更严重的标记
    .advice = 请填写 case_ref，或先撤回该标记
    .staff = 请填写业务编号，或先撤回该标记
diagnostic_case_required = 有多笔业务尚未了结
    .advice = 请指定其中一笔，或设置 all_cases{ KNOWN($unnumbered) ->
            [yes] （如只需结束没有编号的标记，请将其撤回）
           *[no] { "" }
        }{ KNOWN($cases) ->
            [yes] ：{ CASES($cases) }
           *[no] { "" }
        }
    .staff = 请指定其中一笔
diagnostic_write_refused = 节点将拒绝此操作（{ $error }）

## Invalid input

diagnostic_invalid_field = 内容无效（{ $description }）
diagnostic_contains_identifier =
    { KNOWN($accepted) ->
        [yes] 编号或幂等键中含有借款人的身份标识（{ $id_type }），可能以明文保存；请改用不含个人信息的编号
       *[no] 此处不能含有借款人的身份标识
    }
    .advice =
        { KNOWN($accepted) ->
            [yes] { "" }
           *[no] 其中一部分是有效的 { $id_type }
        }
    .staff =
        { KNOWN($accepted) ->
            [yes] { "" }
           *[no] 请去掉证件号、手机号或卡号
        }
diagnostic_identifier_length =
    { KNOWN($country) ->
        [yes] 号码位数不对
       *[no] { $id_type ->
            [ID_NUMBER] 号码位数不对，应为中国居民身份证号。其他国家的号码请在前面加上国家代码，或请管理员设置节点所在国家
           *[other] 号码位数不对
        }
    }
diagnostic_identifier_character = 号码中含有无效字符
diagnostic_identifier_check_digit = 校验位不符，号码中至少有一位有误
diagnostic_identifier_date = 号码中的出生日期无效
diagnostic_identifier_impossible =
    { KNOWN($fault) ->
        [yes] 请按“+、国际区号、现行号码”的格式填写，不要带 0 等拨号前缀
       *[no] 不存在这样的号码
    }
diagnostic_identifier_country =
    { KNOWN($fault) ->
        [yes] { $fault ->
            [LABEL] 以 PAN 或 BVN 开头的证件号会被当作其他国家的号码（PAN 是巴拿马）；印度的 PAN 请在前面加 IND，BVN 请在前面加 NGA BVN
           *[AMBIGUOUS] 请按“+、国际区号、现行号码”的格式填写，不要带 0 等拨号前缀
        }
       *[no] 缺少签发国。请写在号码前，例如 USA 123456789
    }
diagnostic_identifier_rules = 此类身份标识需要第 { $required } 版规则，而联盟章程采用第 { $rules } 版
diagnostic_identifier_placeholder = 这是占位号码，并非真实号码，请留空
diagnostic_device_not_counted = 设备号是默认值或其哈希值，因此不统计该设备的其他使用者；设备号未知时请留空
diagnostic_subject_missing = 缺少身份标识或标识码
diagnostic_id_type_missing = 缺少身份标识的类型
diagnostic_tag_length = 标识码应为 32 字节，实为 { $length } 字节
    .advice =
        { KNOWN($encoding) ->
            [yes] JSON 中的字节串使用 base64，而非十六进制
           *[no] { "" }
        }
diagnostic_pepper_missing = 本节点缺少密钥（pepper），无法生成标识码

## The clock

diagnostic_clock_uncertain = 本节点时钟比已连接的机构{ OFFSET($ahead_micros) }，但可比对的机构太少，无法判断哪一方有误
diagnostic_clock_skewed = 本节点时钟比过半数的其他独立机构{ OFFSET($ahead_micros) }，请校准
diagnostic_clock_behind_records = 本节点时钟比过半数其他独立机构的记录时间至少{ OFFSET($ahead_micros) }，请校准
diagnostic_clock_unconfirmed = 本节点时钟发生跳变，比此前{ OFFSET($ahead_micros) }，尚未得到其他机构的确认
diagnostic_clock_jumped = 本节点时钟比最后可信的时间{ OFFSET($ahead_micros) }，尚未得到其他独立机构的确认
    .advice = 请校准，或运行 `interlock node clock confirm`

## Why a node does not sign

diagnostic_feed_retired = 章程第 { $charter_version } 版已停用签名序列 { $feed }，需要启用新的签名序列
diagnostic_feed_forked = 签名序列 { $feed } 在第 { $sequence } 条记录处分叉，两个分支均未最终确认，需要启用新的签名序列
diagnostic_key_in_use = 另一个进程用本节点的密钥签署了第 { $sequence } 条记录（{ ID($record) }）：请停止其中一个，再重启另一个
diagnostic_own_record_replaced = 存储中的第 { $sequence } 条记录与本节点签署的（{ ID($record) }）不同：密钥正在别处使用，或存储属于其他节点
diagnostic_own_records_missing = 本节点签署过第 { $sequence } 条记录（{ ID($record) }），但存储只到第 { $stored } 条：从其他机构取回缺少的记录后恢复签署。{ KNOWN($peer) ->
        [yes] { $peer } 已出示带有本节点签名的该记录
       *[no] 如果其他机构均已连接且都没有这些记录，则记录已丢失
    }
    .advice =
        { KNOWN($peer) ->
            [yes] { "" }
           *[no] 请使用 --force-sign 启动一次
        }
diagnostic_own_records_claimed = { $peer } 声称本节点的签名序列已到第 { $sequence } 条（未提供证明），但存储只到第 { $stored } 条；如无新记录到达，等待至 { TIME($until) } 为止
diagnostic_awaiting_peers = 节点启动后正在核对自己的最新记录：需要 { $needed } 家独立机构答复，已有 { $answered } 家；尚未答复：{ NAMES($groups) }{ KNOWN($wait_seconds) ->
        [yes] { KNOWN($more_groups) ->
           *[yes] { $more_groups ->
                [0] ；如仍无答复，将在 { $wait_seconds } 秒后恢复签署
               *[other] ；只要再有 { $more_groups } 家独立机构（含其全部关联机构）答复，即可在 { $wait_seconds } 秒后恢复签署
            }
        }
       *[no] { "" }
    }
diagnostic_awaiting_all_members = last-signed 文件曾丢失，而本节点此前签署过记录，正在向所有正常参与的机构核对最新记录；尚未答复：{ NAMES($members) }{ KNOWN($wait_seconds) ->
        [yes] { KNOWN($more_groups) ->
           *[yes] { $more_groups ->
                [0] ；如仍无答复，将在 { $wait_seconds } 秒后恢复签署
               *[other] ；只要再有 { $more_groups } 家独立机构（含其全部关联机构）答复，即可在 { $wait_seconds } 秒后恢复签署
            }
        }
       *[no] { "" }
    }
diagnostic_last_record_in_future = 当前时间为 { TIME($now) }，但本节点最后一条记录的时间为 { TIME($until) }，届时恢复签署
diagnostic_signer_failed = 无法使用外部签名程序：{ $error }
diagnostic_charter_file_outdated = 存储为空，且有未知机构正在连接，章程文件可能已过时
    .advice = 请安装其他机构用 `interlock charter export` 导出的章程并重启；如联盟刚刚成立，请使用 --force-sign
diagnostic_no_leader = 本节点无法连接到集群的主节点
    .advice = 请查看 `interlock cluster status`

## Connections

diagnostic_cannot_listen = 节点无法监听章程所列的地址 { $address }（{ $error }）
    .advice = 如果该地址会转发到本机，请配置 listen 并重启节点
diagnostic_peer_unreachable = 对方地址无效或无法连通（{ $reason }）：{ $error }
diagnostic_peer_error = 握手或数据传输失败（{ $reason }）：{ $error }
diagnostic_peer_left = 章程已停用对方的全部签名序列
diagnostic_peer_feed_retired = 章程已停用对方所用的签名序列
diagnostic_peer_moved = 对方已迁至新地址
diagnostic_peer_closed = 对方关闭了连接
diagnostic_peer_no_hello = 对方的应答中没有握手消息
diagnostic_peer_timeout = 握手超时
diagnostic_shutting_down = 节点正在关闭

## Replaying the log

diagnostic_record_invalid = 到达序号为 { $arrival } 的记录无效：{ $error }
diagnostic_head_differs = 签名序列 { $feed }：存储的最新记录为第 { $stored } 条，按日志应为第 { $recomputed } 条
diagnostic_evidence_differs = 标识码 { $subject }：存储的声明与日志不符
diagnostic_decision_differs = 标识码 { $subject }：存储的决定为 { $stored }，按日志应为 { $recomputed }

## Borrowers and customers

diagnostic_customer_unknown = 该客户编号未登记
diagnostic_customer_outdated = 该客户登记时缺少某个在用的密钥（pepper），请带上其全部证件重新登记，或以更正方式登记
diagnostic_customer_untyped = 该客户的标识类型未知，请使用原始号码重新登记
diagnostic_old_pepper_missing = 本节点缺少第 { $epoch } 期密钥（pepper），无法匹配该期的标记
diagnostic_borrower_mismatch = 该标记对应的身份标识与此借款人不符，请核对标记编号和借款人
diagnostic_shared_identifier = 与他人共用的身份标识上的标记未被修复，请指定业务编号，或单独指定该标识
diagnostic_cured_on_shared_identifier = 因未指定业务编号，本次修复也减轻了手机号、银行卡或设备上可能属于他人的标记{ KNOWN($cases) ->
        [yes] （{ CASES($cases) }）
       *[no] { "" }
    }；如确属他人，请撤回该修复并指定业务编号
diagnostic_time_unset = 该时间疑似未填写的默认值，已按原样受理
diagnostic_documents_replaced = 该客户原有的证件均未保留，原证件上的标记不再计入该客户，此后按客户号报送借款时还会被撤回。如为换发证件，请同时列出旧证件
diagnostic_wrong_document_flagged = 本机构的标记在本次更正去掉的证件上仍然有效。请更正相关借款，或撤回这些标记
diagnostic_customer_several_id_numbers = 多个身份证号被视为同一人，彼此的措施和人工处理将互相适用。共同借款人请使用各自的编号分别登记
diagnostic_approval_dropped = 该客户的证件已变更，待第二人批准的申请（编号 { $request }）已作废。如仍有需要，请重新提交
diagnostic_action_kept = { ACTION($kind) }（{ MEASURE($measure) }，审计记录 { $audit }）继续适用于该客户及其原证件。如原证件有误，请按更正重新登记
diagnostic_action_left_behind = { ACTION($kind) }（{ MEASURE($measure) }，审计记录 { $audit }）不再适用于该客户。如仍需适用，请重新设置
diagnostic_action_released = { ACTION($kind) }（{ MEASURE($measure) }，审计记录 { $audit }）不再适用于有误的身份标识
diagnostic_action_not_released = { ACTION($kind) }（{ MEASURE($measure) }，审计记录 { $audit }）仍适用于有误的身份标识，因为解除须两人操作，或该标识可能属于其他客户。请在该标识上解除；如其真正的持有人也有人工调整，请为其重新设置
diagnostic_action_eases_document = { ACTION($kind) }（{ MEASURE($measure) }，审计记录 { $audit }）将放宽新增证件上的暂停提款或锁定措施。请核实该证件属于该客户
diagnostic_action_gives_way = 新增证件未经第二人批准，{ ACTION($kind) }（{ MEASURE($measure) }，审计记录 { $audit }）不会放宽其暂停提款或锁定措施。如需适用，请重新设置
diagnostic_notice_incomplete = 告知书中缺少{ $omitted ->
        [DISPUTES] 对申请和借款的异议
       *[CHECK] 最近一次申请核查
    }（{ $error }）

## Disputes

diagnostic_dispute_already_open = 未作变更：已有涉及该记录的异议在处理中，期限至 { TIME($deadline) }
diagnostic_dispute_over_limit = 异议未受理：本机构每日 { $limit } 件的限额已用完，请在 UTC 零点后重新提交
diagnostic_dispute_not_opened = 异议未受理：已有其他异议或答复在先
diagnostic_other_cases_ended = 该异议涉及全部业务，因此本次答复也结束了 { $cases }；其中仍然属实的，请重新标记
diagnostic_borrower_unverified = 被异议的记录不在所提供的任何身份标识上，请核实其确属该借款人
diagnostic_nothing_corrected = 该标记未作任何更正，将按原样恢复计入（已结束的仍计入历史记录）；如其有误，请撤回或重新报送
diagnostic_dispute_moot =
    { KNOWN($deadline) ->
        [yes] 该异议涉及的标记均已不再计入，但在报送机构答复或 { TIME($deadline) } 到期前，异议仍处于待处理状态
       *[no] 该异议涉及的标记均已不再计入，但在报送机构答复前，异议仍处于待处理状态
    }

## Reviews of a draft

diagnostic_review_no_customers = 尚未登记客户，请以全部借款人的数据判断影响
diagnostic_review_unjudged_applicants = 有 { $count } 名申请人无法根据已保存的计数判断是否触发多头规则，仅按其标记计算
diagnostic_review_changed_checks = 若按新的多头规则，本机构近 30 天的申请核查中有 { $stricter } 次结果更严，{ $milder } 次更宽
diagnostic_review_simulated = 本节点处于模拟模式，不执行任何措施，请以全部借款人的数据判断影响
diagnostic_review_new_pepper = 安装新一期密钥（pepper）后须重新导入客户，否则新的标记不会关联到这些客户
diagnostic_review_new_counter = 计数服务启用后，只有申请核查会统计新的申请和贷款，查询及其属性、解释和订阅均不再包含这些信息。届时在模拟模式下或计数服务不可用时，申请核查会失败，且任何机构都无法改回。在所有机构迁移完此前的申请和贷款之前，计数不完整
diagnostic_review_counter = 使用计数服务时，申请和借款仅涵盖本机构的申请人，且以其最近一次核查的计数为准
diagnostic_review_records_missing = 该草案可能使本节点尚未接收的记录生效，以上数据不含这些记录

## Incomplete answers

diagnostic_answer_may_be_stale = 本节点无法确认已收到最新的写入，结果可能已过时
diagnostic_counter_disputes_missing = 计数服务不可用，可能缺少对申请和借款的新异议

## Effects of a write

diagnostic_import_removes_customer = 不在文件中的客户将被移除
diagnostic_import_moves_loan = 贷款此前报送在另一借款人名下，原报送将按错误撤回
diagnostic_measure_interrupted = 措施将先解除再重新发出，预告期重新计算，需人工确认的措施须重新确认
diagnostic_flag_not_restored = 旧标记已失效或已被更新的标记取代，不会重新报送
