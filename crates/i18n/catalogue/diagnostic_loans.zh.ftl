# 关于借款的诊断信息。各参数的说明见 diagnostic.proto。

diagnostic_loan_conflict =
    { KNOWN($conflict) ->
        [yes] { $conflict ->
           *[SAME_TIME] 同一数据日期已有不同的报送
            [CORRECTED_SINCE] 该更正此前已保存，之后又被更正
        }
       *[no] 本次报送与同一数据日期的已有报送冲突
    }
    .advice =
        { $conflict ->
           *[SAME_TIME] 请使用更晚的 as_of，或将本次报送标为更正
            [CORRECTED_SINCE] 请使用更晚的 as_of
        }
    .staff =
        { $conflict ->
           *[SAME_TIME] 如两者均属实，请使用更晚的日期或时间；如原报送有误，请将本次报送标为更正
            [CORRECTED_SINCE] 请使用更晚的数据日期
        }
diagnostic_loan_superseded = 已有日期更晚的报送，数据日期为 { TIME($at) }
    .staff = 如本次报送是较新的状态，请使用更晚的日期
diagnostic_loan_borrower_unverifiable = 缺少身份标识或第 { $epoch } 期密钥（pepper），无法判断是否为这笔借款的借款人，请先补齐；如标为更正，将视为另一位借款人
diagnostic_loan_dispute_upheld =
    未标记：这笔借款的异议已于 { TIME($at) } 成立{ KNOWN($blocks) ->
        [yes] ；{ $blocks ->
            [ALL] 恢复之前，这笔借款的逾期均不计入
           *[PRESENT] 恢复之前，只有在报送为正常之后新发生的逾期才计入
        }
       *[no] { "" }
    }
    .advice = 如报送属实，请由工作人员恢复这笔借款（interlock loan reinstate）
    .staff = 如逾期属实，请在待办事项或借款人页面恢复这笔借款
diagnostic_loan_dispute_lapsed =
    未标记：这笔借款的异议已于 { TIME($at) } 因未按期答复而结束{ KNOWN($blocks) ->
        [yes] ；{ $blocks ->
            [ALL] 恢复之前，这笔借款的逾期均不计入
           *[PRESENT] 恢复之前，只有在报送为正常之后新发生的逾期才计入
        }
       *[no] { "" }
    }
    .advice = 如报送属实，请由工作人员恢复这笔借款（interlock loan reinstate）
    .staff = 如逾期属实，请在待办事项或借款人页面恢复这笔借款
diagnostic_loan_flagged_after_dispute = 这笔借款的异议已于 { TIME($at) } 成立或未按期答复，此后未经人工恢复即被再次标记：请核实逾期情况，并告知借款人
diagnostic_loan_not_counted =
    { KNOWN($at) ->
        [yes] 这笔借款因异议自 { TIME($at) } 起不再计为在贷
       *[no] 不计为在贷：放款时间过早，或已因异议、关闭而结束
    }
    .advice =
        { KNOWN($cause) ->
            [yes] { $cause ->
               *[ENDED] { "" }
                [DISPUTE] 如借款属实，须由工作人员恢复（interlock loan reinstate）
                [FINAL_DISPUTE] 该结果不可恢复；如借款并非本人所借，请报送为 REPORTED_IN_ERROR
            }
           *[no] { "" }
        }
    .staff =
        { $cause ->
           *[ENDED] { "" }
            [DISPUTE] 如借款属实，请在待办事项或借款人页面恢复这笔借款
            [FINAL_DISPUTE] 该结果不可恢复；如借款并非本人所借，请报送为误报
        }
diagnostic_loan_not_reinstated =
    { $needs ->
        [PERSON] 借款未恢复：须使用实名的个人账号操作
        [NOTICE] 借款未恢复：须提供异议结束前未曾用于这笔借款的告知编号
        [LATER_DATE] { KNOWN($at) ->
            [yes] 借款未恢复：报送的日期早于异议结束的时间 { TIME($at) }
           *[no] 借款未恢复：报送的日期早于异议结束的时间
        }
       *[DISPUTE] 这笔借款未受异议影响，无需恢复
    }
    .advice =
        { $needs ->
            [PERSON] 请使用个人令牌，后台系统、导入和节点套接字均无法恢复
            [NOTICE] 请重新告知借款人（--notice-ref）
            [LATER_DATE] 请使用更晚的 as_of
           *[DISPUTE] { "" }
        }
    .staff =
        { $needs ->
            [NOTICE] 请重新告知借款人，并填写新的告知编号
           *[other] { "" }
        }
diagnostic_loan_flagged_at_next_report = 借款已恢复，但最近一次报送早于异议结束之时，因此要到下次报送逾期时才会重新标记
diagnostic_loan_reopened = 这笔借款已报送为截至 { TIME($at) } 结清，现又报送为未结清
    .advice = 如本次报送来自过时的名单，请更正为 SETTLED
    .staff = 如本次报送的数据已过时，请更正，或撤销相应的导入
diagnostic_loan_changed_since = 这笔借款的标记或在贷记录在本次报送之后已有变化
    .advice = 请使用更晚的 as_of 报送
    .staff = 请使用更晚的数据日期
diagnostic_loan_not_shared = 本次报送既未将这笔新借款计入多头借贷统计，也未将其标为不共享
    .advice = 如需其他机构计入，请发送 record_activity（--record-activity）和放款日期，否则请发送 keep_private（--keep-private）；已保存的报送须使用更晚的 as_of
    .staff = 如借款人已授权，请选择“共享”，否则选择“不共享”
diagnostic_loan_stays_shared = 这笔借款已经共享，标为不共享不会撤销共享
    .advice = 如借款人已撤回同意，请删除其记录（interlock flag erase ID --ground CONSENT_WITHDRAWN）
    .staff = 如需从计数服务中移除，请将其删除
diagnostic_loan_erased = 不再共享：该借款已因撤回同意或其他理由从计数服务中删除
    .advice = 如可以再次共享，请带 record_activity 和当前的 as_of 报送更正
diagnostic_loan_disowned = 这笔借款并非本人所借，其标记和逾期历史一并撤回
diagnostic_loan_flags_stay = 这笔借款不再计为在贷，且在发生新的逾期或人工恢复之前不再标记；已有的标记和逾期历史仍然保留：如有错误，请报送还款或更正这笔借款
diagnostic_loan_flag_ended = 原标记已撤回、召回或失效，不再重复标记
    .advice = 如逾期属实，请使用更晚的 as_of 报送
    .staff = 如仍逾期，请使用更晚的数据日期
diagnostic_loan_repaid_later = 这笔借款已于 { TIME($at) } 报送已还款，不再标记
    .advice = 如再次逾期，请使用更晚的 as_of 报送
    .staff = 如再次逾期，请使用更晚的数据日期
diagnostic_loan_flagged_later = 这笔借款保留一条观察时间更晚（{ TIME($at) }）的标记
    .advice = 请使用更晚的 as_of 报送
    .staff = 请使用更晚的数据日期
diagnostic_fraud_flags_kept = 这笔借款在手机号、银行卡或设备上的欺诈标记仍然有效；如同样有误，请自行撤回
diagnostic_loan_simulated = 该标记处于试运行，不会签名或报送
diagnostic_loan_below_minimum = 未标记：逾期金额低于本节点设定的最低金额
    .advice = 参见 min_overdue_amount
    .staff = 原有标记解除
diagnostic_loan_sold_to_member = 受让方是成员机构，这笔借款的逾期标记仅保留为历史记录；在受让方报送之前，这笔债务没有标记
diagnostic_loan_sold_after_dispute = 这笔借款的异议已成立或已逾期未答复：在本机构改用新编号后仍不会被标记；如转让给其他机构，请告知受让方
diagnostic_loan_flag_continues =
    { KNOWN($buyer) ->
        [yes] { $buyer ->
            [UNNAMED] 标记继续有效；如受让方是成员机构，请在更正中填写其编号，否则债务会被重复计算
           *[NOT_A_MEMBER] 受让方未填写为有效成员机构的编号，标记继续有效
        }
       *[no] 报送中没有属于有效成员机构的受让方，标记继续有效
    }
diagnostic_loan_history_waits =
    { $limit ->
       *[QUOTA] 历史逾期最多使用一半配额，因此需要等待；有配额后节点会自动发出
        [DAILY] 历史逾期需等待每日限额，节点将于明天（UTC）自动发出
    }
diagnostic_loan_later_flag_stands = 截至该日期的报送已撤回，但数据日期为 { TIME($at) } 的报送仍标记该借款人
    .advice = 如需撤回整笔借款，请使用更晚的 as_of 报送误报
    .staff = 如需撤回整笔借款，请使用更晚的数据日期报送误报
diagnostic_loan_later_reports_voided = 截至 { TIME($at) } 的报送记在原借款人名下，已一并撤回；请按正确的借款人重新报送
diagnostic_loan_past_mismatch =
    { KNOWN($mismatch) ->
        [yes] { $mismatch ->
           *[BORROWER] 不计入历史记录：这笔借款的其他报送中是另一位借款人；请补充那些报送中的证件，或更正最近一次报送
            [VOIDED] { KNOWN($at) ->
                [yes] 不计入历史记录：这笔借款截至 { TIME($at) } 已报送为误报或属于另一借款人
               *[no] 不计入历史记录：这笔借款此后被报送为误报或属于另一借款人
            }；如内容属实，请先报送借款的当前状态，再将本次报送标为更正
        }
       *[no] 不计入历史记录：其中是另一位借款人，或早于误报、更换借款人的报送
    }
diagnostic_loan_not_past = 往期名单不改变借款的当前状态（数据日期为 { TIME($at) }）
    .advice = 请作为普通报送发送
    .staff = 请照常导入最新名单
diagnostic_loan_document_kept = 本次更正未列出的某个证件出现在数据日期为 { TIME($at) } 的报送中，其标记继续有效；如该证件有误，请更正那次报送
diagnostic_loan_document_removed = 本次更正未列出某个证件，该证件上这笔借款的标记将作为误报撤回
diagnostic_loan_document_waits = 这笔借款处于异议期间或异议刚被驳回，新增证件暂不标记
diagnostic_loan_later_flag_ended = 数据日期为 { TIME($at) } 的较晚报送的标记已撤回、召回或失效，不再重复标记
    .advice = 请更正那次报送，或使用更晚的 as_of 报送逾期
    .staff = 请更正那次报送；如仍逾期，也可使用更晚的数据日期
diagnostic_loan_flagged_after_sale = 这笔借款截至 { TIME($at) } 已转让给成员机构，债务可能被重复计算
    .advice = 如未回购，请将此后的报送更正为 SOLD，并填写该受让方
    .staff = 如未回购，请将此后的报送更正为已转让，并填写受让方
diagnostic_loan_history_incomplete = 这笔借款截至 { TIME($at) } 的逾期未计入该借款人的全部证件
    .advice = 如确属该借款人，请补报那些报送
    .staff = 如确属该借款人，请导入往期名单补齐
diagnostic_loan_several_id_numbers = 多个身份证号被视为同一人；共同借款人请分别报送，并使用各自的借据号
diagnostic_loan_flag_waits = 续报或减轻后的标记正在等待配额，有配额后节点会自动发出
diagnostic_loan_borrower_changed = 这笔借款此前报送在另一借款人名下，原报送将作为误报撤回
    .advice = 如有误的是本次报送，请更正，并将原报送作为更正补报
    .staff = 如为同一人换发了证件，请改为将新旧证件一并报送
diagnostic_loan_borrower_assumed = 本次报送没有借款人已知的任何号码，这笔借款仍记在原借款人名下；如需更换借款人，请填写证件号码
diagnostic_loan_needs_confirmation =
    { $change ->
       *[BORROWER] 这笔借款此前报送的是另一位借款人
        [BUY_BACK] { KNOWN($at) ->
            [yes] 这笔借款截至 { TIME($at) } 已转让给成员机构
           *[no] 这笔借款已转让给成员机构
        }
    }
    .advice =
        { $change ->
           *[BORROWER] 如为同一人换发了证件，请将新旧证件一并报送一次。仅当此前报送有误时，才将本次报送标为更正，此前的报送将被撤回
            [BUY_BACK] 如已回购，请将本次报送标为新情况或更正
        }
    .staff =
        { $change ->
           *[BORROWER] 如为同一人换发了证件，请将新旧证件各占一列，一并报送一次。仅当此前报送有误时，才将本次报送标为更正，此前的报送将被撤回
            [BUY_BACK] 如已回购，请将本次报送标为更正
        }
diagnostic_loan_correction_matched = 本次更正的是同一日期的唯一一次报送，其数据日期为 { TIME($at) }
diagnostic_loan_nothing_corrected =
    { KNOWN($at) ->
        [yes] 未找到要更正的报送，已按新报送保存；如需更正最接近的一次，请使用数据日期 { TIME($at) }
       *[no] 未找到要更正的报送，已按这笔借款的首次报送保存；请核对借据号
    }
diagnostic_loan_not_repayment = 受托机构只能报送借款已结清或不再逾期
    .advice = 请发送 SETTLED 或 CURRENT；如标记有误，请以原因 ERROR 将其撤回
    .staff = 如标记有误，请将其撤回
diagnostic_loan_repayment_unmatched = 未撤回任何标记：该借款人名下没有这笔借款的标记，请核对编号和借款人
diagnostic_loan_before_restore = 未标记：该报送早于本节点丢失数据的时间，此后可能已被更正或删除
    .advice = 如逾期属实，请作为更正发送，或使用今天的 as_of
    .staff = 如逾期属实，请标为更正，或导入今天的名单
diagnostic_loan_repayment_left = 有一笔借款仍显示为已还款或已转让，该记录发出于 { TIME($at) }，来自另行录入的记录或本节点已丢失的报送
    .advice = 如该记录也有误，请以更晚的 as_of 重新报送逾期
    .staff = 如该记录也有误，请以更晚的日期重新报送逾期
diagnostic_loan_returned_flags_left = 数据丢失后由其他成员返还的、数据日期为 { TIME($at) } 的标记和还款记录可能仍然有效；如该名单未完整重新导入，请重新导入后再撤销该次导入
diagnostic_loan_repeat_left = 恢复备份后由导入 { $import } 新增的借款仍然有效，因为节点无法判断其中哪些曾由本次导入报送；须再撤销导入 { $import } 才会移除
diagnostic_loan_recall_incomplete = 本节点此后丢失过数据，召回可能遗漏曾等待配额、在该时段之后才发出的借款标记
    .advice = 请仅按 rule_version 召回，或将这些借款作为更正重新报送
    .staff = 请仅按规则版本召回，或更正这些借款
diagnostic_loan_flag_left = 有一笔借款仍有数据日期为 { TIME($at) } 的标记，来自另行录入的记录或本节点已丢失的报送
    .advice = 如该标记也有误，请将这笔借款报送为 REPORTED_IN_ERROR
    .staff = 如该标记也有误，请将这笔借款报送为误报
diagnostic_loan_field_ignored = 报送已受理；其中非必需的无效内容已忽略
diagnostic_loan_relief_applied = 其中的撤回和还款立即生效
diagnostic_loan_counts_as_history = 该逾期计入历史记录
diagnostic_list_incomplete = 清单共 { $size } 笔借款，节点只收到 { $received } 笔，因此不据此认定任何借款缺失
    .advice = 请重新发送整份清单，每次调用使用相同的 name 和 as_of，每条报送都须有借据号
diagnostic_list_superseded = 已有截至 { TIME($at) } 的同名清单，因此不据此认定任何借款缺失
diagnostic_list_unconfirmed = 清单中一次消失的借款过多，其中 { $count } 笔须经人工确认后才会终止
    .advice = 如清单不完整，请修复报送任务；否则请运行 `interlock loan confirm-absent { $name } --why REASON`
    .staff = 如清单不完整，请导入全部借款；否则请在待办中确认
diagnostic_list_ends_delayed = { $count } 笔缺失的借款要到以后的清单才会终止，原因是{ $cause ->
        [DEGRADED] 节点处于降级状态
       *[other] 已达到每日声明上限
    }
diagnostic_loan_not_routine = 该报送包含新的情况，而本次调用只接受例行报送
diagnostic_list_abandoned = 清单 { $name } 中的大部分借款已转入其他清单，其余 { $count } 笔是否仍未结清已无清单可查
    .advice = 如这是同一份清单，请恢复原来的名称；否则请再发送一次那份清单
    .staff = 如这是同一份清单，请使用原来的映射导入；否则请再导入一次那份清单
