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
        [DAYS] 表现期须为 1 至 { $max_days } 天；逾期天数至少为 1，且不能超过表现期。
        [TOO_LARGE] 数据量超过控制台的上限，未生成文件。请缩短期间，或请管理员导出。
        [TOO_MANY_ROWS] 行数超过表格软件的上限。请缩短期间，或改用 JSON Lines 格式。
        [BUSY] 其他导出正在进行，请稍后再试。
       *[other] { $problem }
    }

## Audit log and look-up log

ui_audit_title = 审计日志
ui_audit_lead = 人工操作、报告和导出的记录，最新的在前。
ui_audit_empty = 没有符合条件的记录。
ui_audit_number = 第 { $number } 条
ui_audit_request =
    { KNOWN($approver) ->
        [yes] 申请 #{ $id }，批准人：{ $approver }
       *[no] 申请 #{ $id }
    }
ui_audit_tag = 标识码
ui_audit_who = 操作人
ui_audit_what = 操作
ui_audit_details = 详情
ui_audit_newer = 最新
ui_audit_older = 较早
ui_audit_pages = 翻页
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
        [LOSS_ACKNOWLEDGED] 确认数据丢失
        [IMPORT] 发起导入
        [IMPORT_UNDONE] 撤销导入
        [ABSENT_LOANS_ENDED] 终止缺失的借款
        [ABSENCES_CONFIRMED] 确认缺失的借款
        [CHARTER_SUBMITTED] 提交章程版本
        [DRAFT_PUBLISHED] 发布章程草案
        [DRAFT_VOTED] 提交章程草案签名
        [DRAFT_WITHDRAWN] 撤回章程草案
        [EXPORT_DATA] 导出数据
        [REPORT_MONTH] 生成月度报告
        [REPORT_RESULTS] 生成共享成效报告
       *[other] { $other }
    }
ui_lookups_title = 查询日志
ui_lookups_lead = 谁在何时、出于什么目的查询了借款人。
ui_lookups_from = 起始时间
ui_lookups_empty = 没有符合条件的查询记录。
ui_lookups_damaged = 部分日志已损坏，以下记录可能不全。
ui_lookups_missing = 节点 { $node } 未响应，以下记录不含该节点的查询。
ui_lookups_cut = 还有更多记录，请选择更晚的起始时间查看。
ui_lookups_no_token = 未使用令牌
ui_lookups_earlier = 上一页
ui_lookups_later = 下一页
ui_audit_none_yet = 这一段日志中没有符合条件的记录，请继续查看较早的记录。
ui_log_of_borrower = 此人的相关日志
ui_log_only_borrower = 只看此人
ui_log_borrower_placeholder = 客户编号或身份证号
ui_log_unknown_borrower = 无法据此确定唯一的借款人。请核对，或先在“借款人”页查到此人，再从该页打开日志。
ui_log_misplaced_identifier = 身份证号、手机号和银行卡号只能填在“借款人”一栏。
ui_log_export = 导出全部符合条件的记录
# An action in a filter or an export, where one name covers entries with and without a borrower.
ui_log_act =
    { $act ->
        [EXPORT] 导出数据或凭证
        [REPORT] 生成报告
       *[other] { $other }
    }

## Translated CSV exports. English ones keep the names that scripts read.

export_column =
    { $column ->
        [SUBJECT] 标识码
        [CUSTOMERS] 客户编号
        [CUSTOMER] 客户编号
        [GROUP] 客户分组
        [APPLY] 本机构执行
        [BECAUSE] 决定方式
        [APPLY_UNTIL] 预计变化时间
        [WOULD_APPLY] 正式运行时的措施
        [VERIFY_IDENTITY] 需核实身份
        [ANNOUNCED] 联盟预告的措施
        [EFFECTIVE] 联盟生效的措施
        [SINCE] 起始时间
        [OUTDATED] 需重新导入
        [TIME] 报送时间
        [CASE_REF] 业务编号
        [REASON] 原因
        [SEVERITY] 严重程度
        [CONFIDENCE] 机构确信度
        [APPLIED_MEASURE] 本机构已采取的措施
        [OBSERVED_AT] 发生时间
        [EXPIRES_AT] 到期时间
        [STANDING] 状态
        [POINTS] 风险分
        [FULLY_CURED] 已还清或已核实
        [DISPUTED_SINCE] 异议提出时间
        [DISPUTE_DEADLINE] 答复期限
        [TAKEN_BACK_AT] 撤回时间
        [TAKEN_BACK_BECAUSE] 撤回原因
        [NOTICE_REF] 告知编号
        [ISSUER] 报送机构
        [ID_TYPE] 标识类型
        [STATEMENT] 完整记录编号
        [NUMBER] 审计序号
        [AT] 时间
        [BY] 操作人
        [UID] 系统用户号
        [ACT] 操作
        [DETAIL] 详情
        [WHY] 理由
        [HASH] 校验值
        [PERSON] 员工
        [REQUEST] 申请编号
        [APPROVED_BY] 批准人
        [IMPORT] 导入编号
        [CALLER] 查询账号
        [PURPOSE] 查询用途
        [CONSENT] 授权编号
        [LOAN] 借据号
        [STATUS] 贷款状态
        [ON_TIME] 在本机构正常还款
        [DAYS_OVERDUE] 逾期天数
        [OVERDUE_AMOUNT] 逾期金额
        [BALANCE] 余额
        [AS_OF] 数据截至
        [WORST_MEASURE] 最重的措施
        [APPLY_SINCE] 措施起始时间
        [DECIDED] 策略决定的措施
        [REASONS] 原因
        [OTHER_LENDERS] 其他机构数
        [ARREARS_SEVERITY] 其他机构逾期的严重程度
        [ARREARS_MIN_DAYS] 其他机构逾期天数下限
        [ARREARS_OBSERVED_AT] 其他机构逾期的发生时间
        [ARREARS_REPAID] 其他机构逾期已还清
        [DISPUTED] 有异议尚未答复
        [MILD] 仅在其他机构轻微逾期
        [TIME_ZONE] 时区
       *[other] { $column }
    }
export_yes = 是
export_no = 否
