## The lender's results

ui_results_lead = 其他机构的预警带来了什么，又影响了谁。
ui_results_window_days = 表现期（天）
ui_results_bad_days = 不良标准（逾期天数）
ui_results_hint = 日期留空则统计全部贷款。本次操作会连同您的姓名和理由记入审计日志。
ui_results_show = 查看成效
ui_results_print = 打印版报告
ui_results_details = 全部数据与假设
ui_results_settings = 统计期间与口径
