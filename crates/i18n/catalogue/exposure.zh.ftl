## Loans at risk

exposure_title = 风险贷款
exposure_sentence =
    本机构 { $running }中有 { $count ->
       *[other] { $number }
    } 笔存在风险{ KNOWN($filters) ->
        [yes] （{ $filters }）
       *[no] { "" }
    }，涉及 { $borrowers }，{ $balance }，其中 { $on_time }在本机构仍正常还款。
exposure_none =
    本机构 { $running }中未发现风险贷款{ KNOWN($filters) ->
        [yes] （筛选条件：{ $filters }）。
       *[no] 。借款人被其他机构标记并产生措施后，其贷款会列在这里，请持续报送贷款。
    }
exposure_no_loans = 尚未报送在贷贷款。导入带有证件号和余额的贷款台账后，即可看到哪些借款人在其他机构出现了风险。
exposure_running =
    { $count ->
       *[other] { $number } 笔在贷贷款
    }
exposure_borrowers =
    { $count ->
       *[other] { $number } 位借款人
    }
exposure_paying =
    { $count ->
       *[other] { $number } 笔
    }
exposure_balance = 余额 { $part }（在贷总余额 { $whole }）
exposure_no_balance = 均未报送余额
exposure_at_least = “{ $measure }”及以上
exposure_news = { $time } 以来的新情况
exposure_unmonitored =
    有 { $count ->
       *[other] { $number }
    } 笔在贷贷款报送时没有身份证件，无法监测。
exposure_outdated_note =
    名单可能不完整：有 { $count ->
       *[other] { $number }
    } 笔在贷贷款在联盟更换密钥后尚未重新报送，看不到新的标记。
exposure_written_off_note =
    名单中另有 { $count ->
       *[other] { $number }
    } 笔已核销贷款。
exposure_mild_note =
    另有 { $count ->
       *[other] { $number }
    } 笔在贷贷款单独列出：借款人在其他机构轻微逾期，尚不足以触发措施。
exposure_to_list = 跳到贷款名单

exposure_chart = 各项措施涉及的余额
exposure_chart_loans = 各项措施涉及的贷款笔数。这些贷款均未报送余额。
exposure_bar =
    { $count ->
       *[other] { $number } 笔
    }{ KNOWN($unknown) ->
        [yes] ，其中 { $unknown } 笔未报余额
       *[no] { "" }
    }

exposure_totals = 汇总
exposure_which = 类别
exposure_loans_title = 笔数
exposure_borrowers_title = 人数
exposure_without_balance = 未报送余额
exposure_all = 合计
exposure_book = 在贷贷款
exposure_without_document = 无身份证件，无法监测
exposure_outdated = 需重新报送，否则看不到新的标记
exposure_written_off_listed = 在其他机构有风险

exposure_about = 名单说明
exposure_note_meaning = 借款人有措施，且其身份证件被其他机构标记的，其贷款列为风险贷款。在本机构正常还款的排在最前，因为这些风险只有通过共享才能发现。
exposure_note_measure = 图表、汇总和筛选均按本机构执行、策略决定和已预告的措施中最重的一项计算。余额以本机构最近一次报送为准。
exposure_note_unseen = 本名单看不到多头借贷（只在申请核查或提款核查时显示）。因“非本人”异议而停止标记的贷款，以及借款人已撤回授权的贷款，不列入名单。
exposure_note_logged = 列出的每位借款人都算作一次查询；节点开启查询日志的，会记入日志。

exposure_cut =
    共 { $all } 笔，这里只列出前 { $shown } 笔。汇总和导出的文件包含全部贷款。{ KNOWN($unknown) ->
        [yes] 未列出的贷款中有 { $unknown } 笔余额不详，金额可能较大。
       *[no] { "" }
    }
exposure_on_time = 在本机构正常还款
exposure_overdue = 在本机构也已逾期
exposure_written_off = 已核销
exposure_mild = 在其他机构轻微逾期，尚无措施
exposure_loan = 借据
exposure_apply = 本机构执行
exposure_elsewhere = 其他机构的标记
exposure_balance_unknown = 余额不详
exposure_state =
    { KNOWN($amount) ->
        [yes] 截至 { $date } { $state }，逾期金额 { $amount }
       *[no] 截至 { $date } { $state }
    }
exposure_period =
    { KNOWN($until) ->
        [yes] { $since } 起，预计至 { $until }
       *[no] { $since } 起
    }
exposure_own = 本机构信贷系统自行作出的决定。若无此项：{ $measure }
exposure_decided = 策略决定：{ $measure }（{ $because }）
exposure_announced = 已预告，尚未生效：{ $measure }
exposure_lenders =
    其他 { $count } 家机构{ KNOWN($reasons) ->
        [yes] ：{ $reasons }
       *[no] { "" }
    }
exposure_arrears = { $date } 逾期至少 { $days }
exposure_arrears_repaid = { $date } 逾期至少 { $days }，现已还清
exposure_disputed = 借款人对本机构或其他机构的标记有异议，尚未答复

## In the console

ui_purpose_exposure = 查看风险贷款名单
ui_exposure_lead = 哪些借款人在其他机构出现了风险，他们还欠本机构多少。
ui_exposure_min_measure = 最轻措施
ui_exposure_since = 只看此日以来的新情况
ui_exposure_hint = 新情况指措施加重、新出现轻微逾期，或贷款首次报送。本次操作会记入审计日志，列出的每位借款人都算作一次查询。
ui_exposure_show = 查看风险贷款
ui_exposure_settings = 筛选条件
ui_exposure_download = 下载完整名单
ui_exposure_include_mild = 包含在其他机构轻微逾期的贷款
ui_exposure_download_hint = 文件按相同的筛选条件取最新数据，借据号不脱敏。下载同样会记入日志。
ui_exposure_upload = 导入贷款台账
ui_exposure_counted =
    { KNOWN($time) ->
        [yes] 统计于 { $time }
       *[no] 尚未统计
    }
