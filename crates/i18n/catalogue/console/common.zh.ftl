## The frame of every page

ui_language_tag = zh-CN
ui_language_name = 中文
# These two are strftime formats.
ui_format_date = %Y年%-m月%-d日
ui_format_time = %Y年%-m月%-d日 %H:%M
ui_skip = 跳到正文
ui_nav = 主导航
ui_nav_today = 今日
ui_nav_borrower = 借款人
ui_nav_work = 待办
ui_nav_import = 导入
ui_nav_consortium = 联盟
ui_nav_policy = 策略
ui_nav_reports = 报告
ui_sign_out = 退出
ui_footer = Interlock · 时区：{ $zone }
ui_offline = 连接已中断，本页内容可能已过时。正在重试…
ui_degraded = 节点状态异常，查询结果可能有误。
ui_degraded_reason =
    { $reason ->
        [BEHIND] 尚未与其他成员同步完毕。
        [ISOLATED] 无法连接任何其他成员。
        [CLOCK] 时钟有误或尚未确认。
        [DISK] 磁盘已满。
        [MISSING_PEPPER] 缺少识别借款人所需的密钥。
        [MISSING_CONTENT] 仍在补取记录。
        [UNREADABLE_CHARTER] 需要升级。
        [REMOVED] 其他成员已不再向其同步。
        [NO_DATABASE] 无法连接数据库。
        [REPLICATION_LAG] 可能缺少最新的变更。
        [NO_LEADER] 所在集群没有主节点。
        [DIVERGED] 无法跟随集群日志。
        [CONFIGURATION] 配置与集群主节点不一致。
        [DATA_LOSS] 数据已丢失，可能缺少客户和人工操作。
       *[other] 原因：{ $reason }。
    }
ui_degraded_advice = 请暂勿发出告知函，并通知管理员。

## Shared terms

# A measure as an upper limit. $name is its ui_measure.
ui_ceiling =
    { $measure ->
        [NONE] 不触发措施
       *[other] { $name }
    }
ui_measure =
    { $measure ->
        [NONE] 无限制
        [OBSERVE] 观察
        [REVIEW] 补充证明
        [REDUCE_LIMIT] 降额
        [ZERO_LIMIT] 额度清零
        [FREEZE] 暂停提款
        [LOCK] 锁定
        [CLOSE] 关闭
       *[other] { $measure }
    }

## Signing in

ui_sign_in = 登录
ui_sign_in_title = 登录 Interlock
ui_sign_in_token = 访问令牌
ui_sign_in_hint = 请使用管理员发给您的个人令牌。您的查询和操作会以该令牌的名义记录。
ui_sign_in_ended = 会话已结束，请重新登录。
ui_sign_in_refused = 令牌无效：可能输入有误、已过期或已被吊销。
ui_sign_in_backend = 此令牌属于后台系统。请使用您本人的账号或令牌登录。
ui_sign_in_too_many = 失败次数过多，请 { $minutes } 分钟后再试。
ui_sso_sign_in = 使用公司账号登录
ui_sso_use_token = 改用访问令牌登录
ui_sso_signing_in = 正在登录…
ui_sso_continue = 继续
ui_sso_not_completed = 登录已取消、被拒绝或已超时，请重试。
ui_sso_unavailable = 公司登录服务暂时不可用。请稍后重试，或联系管理员。
ui_sso_no_role = 您的账号没有 Interlock 的使用权限。如工作需要，请联系管理员。
ui_sso_too_many_groups = 您的账号所属的用户组过多，公司登录服务未提供用户组信息。请联系管理员限定发送给 Interlock 的用户组。
ui_sso_not_accepted = 无法验证您的登录信息。请联系管理员查看控制台日志。
ui_sso_unconfirmed = 公司登录服务暂时无法确认您的账号，未执行任何操作。请稍后刷新本页。
ui_error_sign_in_expired = 操作完成前登录已失效。请重试；如反复出现，请联系管理员。
ui_session_idle = 您长时间未操作，即将自动退出登录。
ui_session_stay = 保持登录
ui_session_age = 本次会话将在两分钟内到期。请立即提交当前内容，然后重新登录。

## Errors

ui_wrong_host = 控制台不接受此访问地址，请使用其公开网址。
ui_wrong_origin = 此请求并非来自控制台，未执行任何操作。
ui_problem = 操作未完成
ui_problem_forbidden = 您的角色无权进行此操作
ui_problem_forbidden_advice = 未作任何更改。如工作需要，请联系管理员。
ui_problem_not_found = 页面不存在或已失效
ui_problem_not_found_advice = 借款人页面的链接仅在打开它的会话中有效。请重新查询，或返回首页。
ui_problem_too_large = 提交的内容过大，未作任何更改。
ui_problem_bad_request = 表单不完整，未作任何更改。请返回后重试。
ui_node_unreachable = 节点无响应
ui_retry = 重试
ui_home = 返回首页
ui_error_unavailable = 节点暂时不可用。请稍后重试；如持续出现，请通知管理员。
ui_error_not_sent = 节点暂时不可用，未执行任何操作。请稍后刷新本页以重新提交。
ui_error_unconfirmed = 节点未确认此操作，可能已执行，也可能未执行。请再次提交，不会重复执行。
ui_error_old_node = 节点版本过旧，无法使用控制台。请联系管理员升级。
# $reason is an API error reason, and $detail the node's message in English.
ui_error_refused =
    { $reason ->
        [MISSING_ROLE] 您的角色无权进行此操作。
        [ACTION_CONFLICT] 在此期间已有其他人处理了该借款人。本次未作任何更改，请先查看当前情况再作决定。
        [OWN_REQUEST] 您的申请须由另一人批准。
        [NOT_A_PERSON] 只有个人账号才能批准申请。
        [ITEMS_REFUSED] 此项变更的部分内容已无法执行，因此未作任何更改。请不予批准，并重新申请。
        [IMPORT_REFUSED] 此次导入已结束或已撤销，请查看导入历史。
        [APPROVAL_EXPIRED] 该申请已过期，未作任何更改。
        [APPROVAL_REJECTED] 该申请未获批准，未作任何更改。
        [TOO_MANY_APPROVALS] 待第二人批准的申请过多，请先处理一部分。
        [IDEMPOTENCY_KEY_REUSED] 此表单已提交过。如需再次操作，请重新打开。
        [NOT_PROPOSED] 该措施已不再等待确认，未作任何更改。
        [ANOTHER_PROPOSAL] 您打开页面后，拟采取的措施已变化。未作任何更改。
        [NO_SUCH_DISPUTE] 该异议已结束，或暂不能再次提出异议。未作任何更改。
        [NOTHING_TO_LIFT] 已没有可取消的内容。
        [NOT_BRAKED] 已没有被批量暂缓的措施。
        [UNTIL_PAST] 截止日期已过。
        [NEEDS_RULES] 联盟章程尚不支持此操作。
        [NOT_ENTITLED] 本机构无权对该记录进行此操作。
        [TOO_MANY_CALLS] 操作过于频繁，请稍后重试。
        [OVERLOADED] 节点繁忙，未作任何更改。请稍后重试。
        [DISK_FULL] 节点磁盘已满，未作任何更改。请通知管理员。
        [LOOKUP_LOG_FULL] 查询无法留痕，因此未予答复。请通知管理员。
       *[other] 节点拒绝了请求：{ $detail }
    }
