## Reports

ui_reports_title = 报告
ui_reports_tabs = 报告与日志
ui_reports_lead = 每次生成报告或导出数据，都会连同您的姓名和理由记入审计日志。
ui_reports_why = 理由
ui_reports_month_title = 月度报告
ui_reports_month_hint = 一个月内的标记、措施、纠错和异议情况，可直接打印。
ui_reports_format_month = %Y年%-m月
ui_reports_month = 月份
ui_reports_month_running = { $month }（截至目前）
ui_reports_open = 打开报告
ui_reports_export_title = 导出数据
ui_reports_export =
    { $what ->
        [CUSTOMERS] 客户的现行措施
        [DECISIONS] 全部现行措施
        [FLAGS] 本机构报送的标记
        [AUDIT] 审计日志
       *[other] { $what }
    }
ui_reports_export_hint =
    { $what ->
        [CUSTOMERS] 每位已登记客户一行，反映当前状态。
        [DECISIONS] 每个有措施的身份标识一行，反映当前状态。
        [FLAGS] 所选期间内的每条标记及其后续状态。
        [AUDIT] 所选期间内谁做了什么，以及理由。
       *[other] { $what }
    }
ui_reports_from = 开始日期
ui_reports_to = 结束日期
ui_reports_period_hint = 留空则导出全部。
ui_reports_format = 格式
ui_reports_format_csv = CSV（用表格软件打开）
ui_reports_format_json = JSON Lines（供程序读取）
ui_reports_download = 下载
ui_reports_problem =
    { $problem ->
        [WHY] 请填写简短的理由，不要包含证件号、手机号或卡号。
        [PERIOD] 请检查日期，结束日期不能早于开始日期。
        [TOO_LARGE] 数据量超过控制台的上限，未生成文件。请缩短期间，或请管理员导出。
        [TOO_MANY_ROWS] 行数超过表格软件的上限。请缩短期间，或改用 JSON Lines 格式。
        [BUSY] 其他导出正在进行，请稍后再试。
       *[other] { $problem }
    }

## Audit log and look-up log

ui_audit_title = 审计日志
ui_audit_lead = 人工操作、报告和导出的记录，最新的在前。
ui_audit_empty = 暂无记录。
ui_audit_number = 第 { $number } 条
ui_audit_tag = 标识码
ui_audit_who = 操作人
ui_audit_what = 操作
ui_audit_details = 详情
ui_audit_newer = 较新
ui_audit_older = 较早
ui_audit_pages = 翻页
ui_audit_range = 第 { $first } 至 { $last } 条，共 { $total } 条
ui_audit_verify = 校验是否被篡改
ui_audit_intact = 日志完整：全部 { $count } 条记录均未被修改或删除。
ui_audit_fingerprint = 请另行保存下面的校验值，日后可据此发现日志被整体重写：
ui_audit_broken = 日志已被改动或损坏，只有前 { $count } 条通过校验。请立即通知管理员。
ui_audit_act =
    { $act ->
        [TOKEN_CREATED] 创建令牌
        [TOKEN_MARKED] 登记令牌持有者
        [TOKEN_REVOKED] 吊销令牌
        [BACKUP] 下载备份
        [CLOCK_CONFIRMED] 确认节点时钟
        [RECALL] 批量召回标记
        [RELEASE] 接受暂扣标记
        [CURE] 报送还款或补救
        [EXPORT_DATA] 导出数据
        [REPORT_MONTH] 生成月度报告
       *[other] { $other }
    }
ui_lookups_title = 查询日志
ui_lookups_lead = 谁在何时、出于什么目的查询了借款人。
ui_lookups_day = 日期
ui_lookups_from = 起始时间
ui_lookups_show = 查看
ui_lookups_empty = 这段时间内没有查询记录。
ui_lookups_off = 本节点未开启查询日志，可请管理员开启。
ui_lookups_damaged = 部分日志已损坏，以下记录可能不全。
ui_lookups_missing = 节点 { $node } 未响应，以下记录不含该节点的查询。
ui_lookups_cut = 还有更多记录，请选择更晚的起始时间查看。
ui_lookups_invalid = 请填写有效的日期和时间。
ui_lookups_no_token = 未使用令牌
ui_lookups_earlier = 上一页
ui_lookups_later = 下一页
