### All translated text, in Fluent syntax (https://projectfluent.org). Every language has the same
### entries in the same order: letters to borrowers, shared terms, explanations for staff, reports,
### node diagnostics, doctor, the demo.
###
### To review or change the wording:
### - Edit the text after "=" or after a [VARIANT]. Lines that start with "#" are comments.
### - { $name } is filled in by the program. It can be moved, but not renamed or removed.
### - "->" picks one of the variants below it; "*" marks the one used when no other matches.
### - KNOWN($name) is "yes" if that value exists, for example an end date.

## Letters to borrowers
##
## The text of GetNotice and `interlock explain --borrower`, in order. A letter never shows risk
## points. $lender is the member that sends it. Dates are YYYY-MM-DD in the node's time zone.

# $measure is notice_measure.
notice_applies =
    { KNOWN($since) ->
        [yes] 您在{ $lender }的借款服务状态：自 { $since } 起，{ $measure }。
       *[no] 您在{ $lender }的借款服务状态：{ $measure }。
    }
# Replaces notice_applies if the lender has reported a more severe measure of its own. One of the next two entries follows.
notice_own_measure = 您在{ $lender }的借款服务状态：{ $measure }。这是本机构自行作出的决定，报送于 { $date }。如需复核，请与我们联系。
notice_also_applies =
    { KNOWN($since) ->
        [yes] 此外另有一项较轻的措施：自 { $since } 起，{ $measure }。下文说明的是该项措施。
       *[no] 此外另有一项较轻的措施：{ $measure }。下文说明的是该项措施。
    }
# Replaces notice_measure for OBSERVE in notice_also_applies, where the lender's own measure does restrict.
notice_monitored = 我们会持续关注您的账户情况
notice_nothing_else =
    { $because ->
        [OVERRIDDEN] 经人工复核，本机构不因各机构共享的记录对您采取其他措施。
        [EXEMPTED] 经人工复核，本机构不因各机构共享的记录对您采取其他措施。
        [REFUSED] 经人工复核，本机构不因各机构共享的记录对您采取其他措施。
        [WAITS] 各机构共享的记录目前未使本机构对您采取其他措施；是否采取措施，尚待人工审核。
       *[DECIDED] 各机构共享的记录未使本机构对您采取其他措施。
    }
notice_measure =
    { $measure ->
        [OBSERVE] 我们会持续关注您的账户情况，借款服务不受影响
        [REVIEW] 您申请借款时需要补充证明材料
        [REDUCE_LIMIT] 您的借款额度有所下调
        [ZERO_LIMIT] 您暂无可用的借款额度
        [FREEZE] 您的额度暂时无法提款
        [LOCK] 暂时无法为您提供借款服务
        [CLOSE] 您的账户已关闭
       *[NONE] 可正常使用，没有限制
    }
# Replaces notice_measure if the measure rests on a victim marker alone.
notice_identity_check = 为保护您的权益，我们会在放款前核实是否为您本人
# Only if an earlier measure has ended. $cause is notice_end_cause.
notice_ended = 此前的措施已于 { $date } 结束：{ $cause }。
notice_end_cause =
    { $cause ->
        [RAN_OUT] 相关记录的影响已随时间降低
        [REPLACED] 相关记录已更新
        [CURED] 相关信息已核实
        [REPAID] 放款机构已报送一笔还款
        [DISPUTED] 您的异议已受理
        [UNANSWERED] 报送机构未在期限内答复异议
        [RECALLED] 所依据的信息有误
        [MISTAKE] 所依据的信息有误
        [UPHELD] 异议成立
       *[WITHDRAWN] 报送机构已撤回相关记录
    }
# Replaces notice_ended if a victim marker ended.
notice_protection_ended = 您的身份冒用保护已于 { $date } 结束。
notice_reasons = 主要原因（按影响大小排列）及报送机构：
# Replaces notice_reasons if the reports did not decide the measure.
notice_reports = 现有记录及报送机构：
# One of up to four items. $reason is notice_reason; $reporters is a list of notice_contact.
# $earlier dates late payments that the same lenders have reported only as history.
notice_reason_item =
    { KNOWN($earlier) ->
        [yes] { "  " }{ $number }. { $reason }（本次首次记录日 { $since }，往期记录最早为 { $earlier }，最近报送日 { $last }），报送机构：{ $reporters }
       *[no] { "  " }{ $number }. { $reason }（首次记录日 { $since }，最近报送日 { $last }），报送机构：{ $reporters }
    }
notice_arrears = 您名下被报送的逾期记录：
# One line per loan. Members share only a range of days. $repayment is one of the next three entries.
notice_arrears_item =
    { KNOWN($to) ->
        [yes] { "  " }- 截至 { $date }，{ $lender }的借款已逾期 { $from } 至 { $to } 天。{ $repayment }
       *[no] { "  " }- 截至 { $date }，{ $lender }的借款已逾期 { $from } 天及以上，或已核销。{ $repayment }
    }
notice_arrears_repaid = 该机构于 { $date } 报送，逾期款项已归还。
notice_arrears_unpaid = 该机构尚未报送还清记录。
notice_arrears_past = 此为往期记录，未载明此后是否还清。
# Replaces notice_arrears_item for a loan of our own, whose exact days are known.
notice_arrears_exact = { "  " }- 截至 { $date }，{ $lender }的借款已逾期 { $days }。{ $repayment }
# If an earlier report of the loan was more severe. $item is notice_arrears_item.
notice_arrears_peak =
    { KNOWN($exact) ->
        [yes] { $item }此前曾逾期 { $exact } 天（截至 { $date }）。
       *[no] { $item }此前曾按逾期 { $from } 天及以上报送（截至 { $date }）。
    }
# Follows an item with a report that is not on an identity document. $identifier is notice_identifier.
notice_shared_identifier = { "     " }其中有记录针对的是与您关联的{ $identifier }，可能由该{ $identifier }的其他使用人引起。
notice_identifier =
    { $id_type ->
        [PHONE] 手机号
        [BANK_CARD] 银行卡
       *[DEVICE] 设备
    }
# FRAUD_SUSPECTED must not accuse the reader, who may be a victim of identity theft.
notice_reason =
    { $reason ->
        [OVERDUE] 还款逾期
        [MULTI_PLATFORM_BORROWING] 短时间内在多个平台借款
        [ABNORMAL_OPERATION] 账户操作异常
        [FRAUD_SUSPECTED] 可疑申请，需核实
        [IDENTITY_STALE] 身份证明文件已过期
        [INCOME_INSUFFICIENT] 收入不足以支持现有额度
        [POLICY_CHANGE] 平台调整了自身规则
        [SYSTEM_FAULT] 平台自身系统故障
        [IDENTITY_THEFT_VICTIM] 身份冒用保护
       *[OTHER] 其他原因
    }
# Counted applications and loans. $lenders says how many lenders, never which; see the shared terms.
notice_applications =
    { KNOWN($until) ->
        [yes] { $period }内，有 { $lenders }收到以您的名义提交的借款申请。该记录的影响将持续至 { $until }。
       *[no] { $period }内，有 { $lenders }收到以您的名义提交的借款申请。
    }
notice_loans =
    { KNOWN($until) ->
        [yes] { $period }内，您名下在 { $lenders }新增的借款尚未结清。该记录的影响将持续至 { $until }。
       *[no] { $period }内，您名下在 { $lenders }新增的借款尚未结清。
    }
# What scorecard attributes show. $reporters is a list of notice_contact.
notice_scored_arrears = 您的历史记录中有逾期信息，最近一次为 { $date }。该记录在还款后仍会保留，放款机构审批时可能参考。如有错误，请联系报送机构更正：{ $reporters }。
notice_scored_activity = 放款机构可以看到您近期申请借款或获得借款的机构数量，审批时可能参考。
# For a victim of identity theft. $reporters is a list of notice_contact.
notice_protection = 已根据您的申请开通身份冒用保护，有效期至 { $until }。在此期间，如有人以您的名义申请借款，放款机构会收到核实身份的提示。该保护不属于不良记录。如需续期或取消，请联系：{ $reporters }。
# Replaces notice_protection if no marker is on an identity document. $identifier is notice_identifier.
notice_shared_protection = 与您关联的{ $identifier }已应其使用人的申请开通身份冒用保护，有效期至 { $until }。在此期间，如有人使用该{ $identifier }申请借款，放款机构会收到核实身份的提示。该保护不属于不良记录。如有疑问，请联系：{ $reporters }。
# A future measure, where its wording differs from $current, which is its notice_measure.
notice_next_measure =
    { $measure ->
        [OBSERVE] 持续关注账户，借款服务不受影响
        [REVIEW] 申请借款时补充证明材料
        [REDUCE_LIMIT] 下调借款额度
        [ZERO_LIMIT] 暂不提供借款额度
        [FREEZE] 暂停提款
        [LOCK] 暂停借款服务
        [CLOSE] 关闭账户
       *[other] { $current }
    }
# $measure is notice_next_measure.
notice_next_change = 如无新的报送记录，该措施将于 { $date } 改为{ $measure }。
# Replaces notice_next_change if the next measure is less severe.
notice_next_milder = 如无新的报送记录，该措施将于 { $date } 改为较轻的措施：{ $measure }。
notice_next_lifted = 如无新的报送记录，该措施将于 { $date } 解除。
notice_own_stays = 但本机构自行作出的决定在变更前仍然有效：{ $measure }。如需复核，请与我们联系。
notice_no_change = 该措施暂无自动调整的日期。
# While a dispute is open, the next change assumes that it lapses.
notice_depends_on_dispute = 上述措施和日期可能随异议处理结果变化。
# Only if repayment would lower the measure under the policy.
notice_repayment_helps = 还款有助于恢复：您还清相关欠款并经放款机构报送后，该措施将自动减轻或解除。
# Discloses whether the decision was automated.
notice_decided_by =
    { $because ->
        [CONFIRMED] 该决定由系统自动作出，并经人工确认。
        [OVERRIDDEN] 该决定经人工审核作出。
        [EXEMPTED] 经人工复核，已为您放宽相关措施。
        [REFUSED] 经人工复核，已为您放宽相关措施。
        [GROUP] 该决定由系统自动作出，并已按您的客户类别放宽。
        [WAITS] 该决定由系统自动作出；是否采取进一步措施，尚待人工审核。
        [SIMULATED] 系统正在试运行，不会对您采取任何措施。
       *[DECIDED] 该决定由系统自动作出，您可以申请人工复核。
    }
# For a restriction other than DECIDED, whose text already offers a review.
notice_ask_review = 如您不认可该决定，可以向我们申请复核。
# A dispute that waits for a second person. On a phone, card or device, it may be from another user.
notice_dispute_pending = 我们已收到异议（{ $since } 提出，涉及{ $about }），正在复核，尚未生效。除复核不通过外，最迟于 { $deadline } 正式受理，并由报送机构答复。
# One line per dispute. $about is one of the next three entries.
notice_dispute_open = 您的异议已受理（{ $since } 提出，涉及{ $about }）。报送机构应于 { $deadline } 前答复；到期未答复的，相关记录自动失效，但报送机构再次报送的除外。
notice_disputed_report = { $lender }报送的“{ $reason }”记录，业务编号 { $case }
# If the case number is unknown, as at another lender. $reference is the start of the flag's id.
notice_disputed_unnumbered = { $lender }于 { $date } 报送的“{ $reason }”记录，记录编号 { $reference }
notice_disputed_activities = 申请或借款记录 { $count } 条
# $result is notice_dispute_result. $again is known while a new dispute would be refused.
notice_dispute_closed =
    { KNOWN($again) ->
        [yes] 异议处理结果（{ $since } 提出，涉及{ $about }）：{ $result }。{ $again } 前不能就此再次提出异议。
       *[no] 异议处理结果（{ $since } 提出，涉及{ $about }）：{ $result }。
    }
# Nothing that the dispute covers counts. $identifier is known for a report that is not on an identity document.
notice_dispute_moot =
    { KNOWN($identifier) ->
        [yes] 您或该{ $identifier }的其他使用人提出的异议已受理（{ $since } 提出，涉及{ $about }）。相关记录已撤回或过期，不再计入。
       *[no] 您的异议已受理（{ $since } 提出，涉及{ $about }）。相关记录已撤回或过期，不再计入。
    }
# These two replace the others for a report that is not on an identity document. $identifier is notice_identifier.
notice_shared_dispute_open = 您或该{ $identifier }的其他使用人提出的异议已受理（{ $since } 提出，涉及{ $about }）。报送机构应于 { $deadline } 前答复；到期未答复的，相关记录自动失效，但报送机构再次报送的除外。
notice_shared_dispute_closed =
    { KNOWN($again) ->
        [yes] 异议处理结果（由您或该{ $identifier }的其他使用人于 { $since } 提出，涉及{ $about }）：{ $result }。{ $again } 前不能就此再次提出异议。
       *[no] 异议处理结果（由您或该{ $identifier }的其他使用人于 { $since } 提出，涉及{ $about }）：{ $result }。
    }
notice_dispute_result =
    { $outcome ->
        [UPHELD] 异议成立，相关记录已于 { $date } 撤销，不再计入，但报送机构再次报送的除外
        [REJECTED] 报送机构于 { $date } 答复，经核查记录无误
        [RETRACTED] 报送机构于 { $date } 答复异议不成立，但该记录已撤回，不再计入
        [CORRECTED] 报送机构于 { $date } 答复，已更正相关记录
       *[LAPSED] 报送机构未在 { $date } 前答复，相关记录已失效，但报送机构再次报送的除外
    }
# Replaces notice_dispute_result if the lender has reported the same case again. notice_reported_again follows.
notice_dispute_past_result =
    { $outcome ->
        [UPHELD] 异议成立，原记录已于 { $date } 撤销
       *[LAPSED] 报送机构未在 { $date } 前答复，原记录于当日失效
    }
# Must hold for new arrears too. $about is what was disputed: a flag of arrears, another flag, or one or more activities.
notice_reported_again =
    { $about ->
        [ARREARS] 但报送机构已于 { $date } 再次报送该笔借款逾期。上述异议处理结果不适用于这条新记录。
        [ACTIVITY] 但报送机构已于 { $date } 再次报送该记录。上述异议处理结果不适用于这条新记录。
        [ACTIVITIES] 但其中至少一条已于 { $date } 被再次报送。上述异议处理结果不适用于新记录。
       *[FLAG] 但报送机构已于 { $date } 就同一业务再次报送。上述异议处理结果不适用于这条新记录。
    }
# Replaces notice_reported_again if only the lender that made the report can tell whether it is the same case.
notice_similar_report =
    { $about ->
        [ACTIVITY] 该机构于 { $date } 又报送了一条发生日期相同的申请或借款记录。我们无法判断是否为同一笔业务。
        [ACTIVITIES] 其中一家机构于 { $date } 又报送了一条申请或借款记录，发生日期与异议涉及的记录相同。我们无法判断是否为同一笔业务。
       *[FLAG] 该机构于 { $date } 又报送了一条同类记录。我们无法判断是否为同一笔业务，请向该机构核实。
    }
# Only if a dispute would open. $which and $within are the next two entries.
notice_how_to_dispute = 如何提出异议{ $which }：如您认为记录有误，请向{ $lender }说明情况，我们会将异议转交报送机构核查。证明材料不随异议转交，请另行提供给报送机构。核查期间，该记录的影响可能降低；报送机构{ $within }未答复的，该记录自动失效，但报送机构再次报送的除外。您也可以直接联系报送机构更正。
# $items numbers the reasons with a report that can be disputed. It is known if others may not be.
notice_dispute_which =
    { KNOWN($items) ->
        [yes] （适用于第 { $items } 项中尚未提出异议的记录）
       *[no] { "" }
    }
notice_dispute_within =
    { KNOWN($days) ->
        [yes] 在 { $days }内
       *[no] 到期
    }
# While the member's daily limit of disputes is used up.
notice_disputes_resume = 我们今日可转交的异议数量已达上限。如需提出新的异议，请于 { $time } 后联系我们。
# Replaces notice_how_to_dispute if no listed report can be disputed now.
notice_ask_reporter = 如有新的证明材料，请直接提供给报送机构。
notice_applies_to_account = 您在{ $lender }的账户未受限制。每笔借款申请另行核查。
notice_applies_to_drawdowns = 您在{ $lender }的账户未受限制，但每次提款都会单独核查。
notice_check = 我们于 { $date } 核查您的借款申请时，系统发现以下情况，可能导致申请转入人工审核或额度降低。
notice_drawdown_check = 我们于 { $date } 核查您的提款时，系统发现以下情况，我们可能因此请您补充证明材料，或减少放款金额。
notice_check_degraded =
    { $kind ->
        [DRAWDOWN] 我们于 { $date } 核查您的提款时，本机构系统无法确认记录是否为最新，因此转入人工审核。这与您本人的情况无关。您可以要求我们重新核查。
       *[APPLICATION] 我们于 { $date } 核查您的借款申请时，本机构系统无法确认记录是否为最新，因此转入人工审核。这与您本人的情况无关。您可以要求我们重新核查。
    }
# Only if the check would have been milder without the running loans.
notice_check_repayment_helps = 还款有助于通过核查：上述任一笔借款结清并经放款机构报送后，此后的核查不再将其计入未结清借款。
# Replaces the end date in notice_applications and notice_loans once it has passed.
notice_check_ended = { $finding }该记录的影响已于 { $date } 结束。
notice_check_ask_review = 如您不认可本次核查结果，可以向我们申请复核。
# $identifier is notice_identifier.
notice_check_shared = 您申请时使用的{ $identifier }也曾被他人用于申请借款。如该{ $identifier }并非您本人所有，或他人无权使用，请告诉我们，我们会代您向相关机构提出异议。
notice_check_unknown = 借款申请的核查结果暂时无法查询，本告知书不含该部分内容，请稍后再向我们查询。
notice_disputes_unknown = 借款申请和借款记录的异议情况暂时无法查询，本告知书不含该部分内容，请稍后再向我们查询。
notice_identifier_disputed = 您已于 { $since } 对{ $identifier }的使用记录提出异议。{ $deadline } 之后，仅经相关机构确认的记录继续有效。
notice_how_to_dispute_activity = 如有申请或借款并非您本人办理，请告诉我们，我们会代您向相关机构提出异议。
# $contact is notice_contact.
notice_questions = 如有疑问，请联系：{ $contact }
# A member's name and its borrower_contact.
notice_contact =
    { KNOWN($contact) ->
        [yes] { $name }，{ $contact }
       *[no] { $name }
    }

## Shared terms: measures, reasons and severities
##
## The names that staff see. English keeps the API names, which commands take as arguments. A value
## that only a newer node knows is shown as it is.

# REVIEW is not 审核, which suggests the approval queue. FREEZE is not 冻结, which is a court order.
measure =
    { $measure ->
        [NONE] 无
        [OBSERVE] 观察
        [REVIEW] 补充证明
        [REDUCE_LIMIT] 降额
        [ZERO_LIMIT] 额度清零
        [FREEZE] 暂停提款
        [LOCK] 锁定
        [CLOSE] 关闭
       *[other] { $measure }
    }
# FRAUD_SUSPECTED accuses nobody: the person may be a victim of identity theft.
reason =
    { $reason ->
        [OVERDUE] 还款逾期
        [MULTI_PLATFORM_BORROWING] 多头借贷
        [ABNORMAL_OPERATION] 账户操作异常
        [FRAUD_SUSPECTED] 可疑申请，需核实
        [IDENTITY_STALE] 身份信息过期
        [INCOME_INSUFFICIENT] 收入不足
        [POLICY_CHANGE] 规则调整
        [SYSTEM_FAULT] 系统故障
        [IDENTITY_THEFT_VICTIM] 身份被冒用，已申请保护
        [OTHER] 其他原因
       *[other] { $reason }
    }
severity =
    { $severity ->
        [LOW] 低
        [MEDIUM] 中
        [HIGH] 高
        [CRITICAL] 极高
       *[other] { $severity }
    }

## Shared terms: quantities and lists

lenders = { $count } 家机构
days = { $count } 天
hours = { $count } 小时
minutes = { $count } 分钟
seconds = { $count } 秒
separator_comma = ，
separator_items = 、
separator_remarks = ；另外，
separator_reasons = ；
separator_semicolon = ；

## Explanations for staff: summary
##
## The text of `interlock explain` on a terminal, in order. "Here" means this member, as opposed to
## the consortium. Times are in the reader's time zone.

# $time is known if the reader asked about another time. $meaning and $how are the next entries.
explain_headline =
    { KNOWN($time) ->
        [yes]
            { KNOWN($how) ->
                [yes] { $time } 时，本机构执行：{ $measure }{ $meaning }（{ $how }）
               *[no] { $time } 时，本机构执行：{ $measure }{ $meaning }
            }
       *[no]
            { KNOWN($how) ->
                [yes] 本机构执行：{ $measure }{ $meaning }（{ $how }）
               *[no] 本机构执行：{ $measure }{ $meaning }
            }
    }
# Empty in a language whose names for the measures explain themselves.
explain_meaning =
    { $measure ->
       *[other] { "" }
    }
explain_how_own = 本机构信贷系统自行作出的决定；若无此项：{ $measure }
explain_how =
    { $because ->
        [CONFIRMED] 已人工确认
        [WAITS] { $decided }待人工确认
        [REFUSED] { $decided }未获人工确认
        [EXEMPTED] 本机构放宽，不影响其他机构
        [OVERRIDDEN] 人工调整，不影响其他机构
        [SIMULATED] 试运行，不执行任何措施
        [GROUP] 客户分组的上限
       *[other] { $because }
    }
explain_period_open =
    { KNOWN($since) ->
        [yes] 时间：自 { $since } 起；暂无自动调整的日期
       *[no] 时间：暂无自动调整的日期
    }
explain_period_lifted =
    { KNOWN($since) ->
        [yes] 时间：自 { $since } 起；如无新情况，{ $until } 解除
       *[no] 时间：如无新情况，{ $until } 解除
    }
explain_period_followed =
    { KNOWN($since) ->
        [yes] 时间：自 { $since } 起；如无新情况，{ $until } 转为{ $next }
       *[no] 时间：如无新情况，{ $until } 转为{ $next }
    }
# A manual action expires.
explain_period_expires =
    { KNOWN($since) ->
        [yes] 时间：自 { $since } 起；如无新情况，{ $until } 到期
       *[no] 时间：如无新情况，{ $until } 到期
    }
# The next measure is not known.
explain_period_changes =
    { KNOWN($since) ->
        [yes] 时间：自 { $since } 起；如无新情况，{ $until } 将有变化
       *[no] 时间：如无新情况，{ $until } 将有变化
    }
# Each reason is one of the next three entries.
explain_reasons =
    { KNOWN($others) ->
        [yes] 原因：{ $others }；{ $last }
       *[no] 原因：{ $last }
    }
explain_reason_reported =
    { KNOWN($lenders) ->
        [yes] { $reason }（{ $lenders }）
       *[no] { $reason }
    }
explain_reason_applications = { $period }内向 { $lenders }申请贷款
explain_reason_loans = { $period }内 { $lenders }的贷款尚未结清
# $identifier is notice_identifier.
explain_reason_shared = { $identifier }曾被其他申请人使用
# $reasons is explain_reasons.
explain_check_summary = { $time } 的申请核查结果：{ $measure }，{ $reasons }
explain_drawdown_summary = { $time } 的提款核查结果：{ $measure }，{ $reasons }
explain_check_ended = { $summary }；该结果已于 { $time } 失效
explain_consortium =
    { KNOWN($since) ->
        [yes] 联盟决定：{ $measure }，自 { $since } 起
       *[no] 联盟决定：{ $measure }
    }
explain_consortium_pending =
    { KNOWN($until) ->
        [yes] 联盟决定：{ $measure }，尚未生效；目前生效：{ $effective }，{ $until } 变化
       *[no] 联盟决定：{ $measure }，尚未生效；目前生效：{ $effective }
    }
explain_earlier =
    { KNOWN($since) ->
        [yes] 此前：{ $measure }，{ $since } 至 { $until }；结束原因：{ $cause }
       *[no] 此前：{ $measure }，至 { $until }；结束原因：{ $cause }
    }
explain_end_cause =
    { $cause ->
        [RAN_OUT] 标记已过期或衰减
        [REPLACED] 标记已更新
        [CURED] 信息已核实
        [REPAID] 放款机构已报送一笔还款
        [DISPUTED] 异议处理中
        [UNANSWERED] 异议逾期未答复
        [RECALLED] 标记已批量撤回
        [MISTAKE] 标记有误，已撤回
        [UPHELD] 异议成立
       *[WITHDRAWN] 标记已撤回
    }

## Explanations for staff: notes

explain_note = 注意：{ $note }
explain_note_counts_partial = 新的申请和借款不再直接在机构间共享，计数可能偏低
explain_note_check_partial = 最近一次核查时，部分申请和借款未能计入，计数可能偏低
explain_note_check_raised = 最近一次核查结果从严，与借款人无关，仅因当时节点处于降级状态：{ $reasons }
explain_note_check_degraded = 最近一次核查的结果可能有误，因为当时节点处于降级状态：{ $reasons }
# $problem is in English.
explain_note_counter = 计数服务不可用，申请和借款情况未知，最近一次核查可能缺失（{ $problem }）
# Empty, and then not shown, in a language whose name for the reason already says this.
explain_note_suspicion = { "" }
# $effective is known if it differs from $measure.
explain_note_own_decision =
    { KNOWN($effective) ->
        [yes] 本机构自己得出的决定是{ $measure }（目前生效：{ $effective }）：本机构不对外共享的标记也计入，占位值不计入，同业中不含本机构
       *[no] 本机构自己得出的决定是{ $measure }（目前生效：{ $measure }）：本机构不对外共享的标记也计入，占位值不计入，同业中不含本机构
    }
explain_note_own_measure = 据本机构 { $time } 的报送，本机构自行执行{ $measure }：在报送变更前仍然有效
explain_note_verify_identity = 此人反映身份被冒用，放款前请核实是否为本人；保护标记不是不良记录
explain_note_simulated = 本节点处于试运行，不执行任何措施
explain_note_would_apply = 如果不是试运行，将执行{ $measure }
explain_note_disputed = 标记 { $flag } 有异议：{ $issuer } 须在 { $deadline } 前答复，否则该标记失效
explain_note_count_once = { $issuer } 有 { $count } 个“{ $reason }”标记：只计风险分最高的一个
explain_note_split_evidence = 记录分散在该借款人的多个标识下（不同的证件、号码，或密钥轮换前后）。各标识分别计算，不相加；以下规则按最严重的一个列出。
explain_note_held = { $count } 个标记超出配额，被暂扣；足够多的机构接受后才计分
explain_note_stale = 本节点的数据可能不是最新：近期没有收到 { $members } 的消息
explain_note_upgrade = 本节点的程序无法读取章程第 { $version } 版，升级之前收不到新记录
explain_note_catching_up = 本节点仍在获取 { $count } 条内容，统计到的机构数可能偏低

## Explanations for staff: flags and their points
##
## Keep column titles and cells short: each table must fit 80 columns.

explain_flags = 关于此人的标记
explain_no_flags = 没有关于此人的标记
column_flag = 标记
column_lender = 机构
column_reason = 原因
column_severity = 程度
column_observed = 发生日期
column_flag_count = 条数
explain_dates = { $from } 至 { $to }
explain_note_periods = 已结束的重复标记按期间合并显示，编号取其中最后一条；加 --all-flags 可逐条列出
column_identifier = 标识
column_case = 业务编号
explain_points = 各项标记的风险分（越高风险越大）
column_up_to = 措施上限
column_points = 风险分
column_calculation = 计算
explain_calculation =
    { KNOWN($factors) ->
        [yes] 基础分 { $base } × { $factors }
       *[no] 基础分 { $base }
    }
# The reporter's certainty. "Confidence" would be misread as trust in the borrower.
explain_factor_confidence = 机构确信度 { $percent }%
explain_factor_trust = 机构权重 { $percent }%
explain_factor_decay = 衰减后 { $percent }%
explain_factor_cured = 好转后 { $percent }%
explain_history = 历史逾期：不计分，仅计入跨机构概况
explain_not_counted =
    { $standing ->
        [NOT_YET] 不计分：尚未到时间
        [EXPIRED] 不计分：已过期
        [TAKEN_BACK] 不计分：已撤回
        [REPLACED] 不计分：已被新标记取代
        [SETTLED] 不计分：异议已有结论
        [ECHO] 不计分：转引其他标记
        [HELD] 不计分：超出配额，暂扣
        [REASON_UNNAMED] 不计分：策略中没有此原因
        [NOT_PROPAGATED] 不计分：此原因不对外共享
       *[other] 不计分：{ $standing }
    }

## Explanations for staff: rules, applications and loans

explain_rules = 各级措施的条件（现有/需要）
column_measure = 措施
column_witnesses = 独立机构
column_peers = 同业已执行
column_exit_points = 保持分
column_missing = 结果
# The cells under column_missing.
explain_rule_met = 已达到
explain_rule_unmet = 还差 { $missing }
# Not enough to trigger the measure, but enough to keep it.
explain_rule_kept = 还差 { $missing }（如已采取，则保持）
explain_missing_points = { $count } 分
explain_missing_witnesses = { $count } 家独立机构
explain_missing_peers = { $share } 的同业
explain_activities = 近期申请：{ $period }内向 { $lenders }申请，在贷 { $loans } 笔
explain_activities_before_counter = 启用计数服务前共享的申请和借款
explain_no_check = 近期申请：未知，本机构没有申请核查记录
explain_check = 最近一次核查（{ $time }）：{ $period }内向 { $lenders }申请，在贷 { $loans } 笔
explain_shared = 该次申请所用手机号、银行卡和设备的其他使用人
column_other_people = 其他人数
column_defaulted = 违约人数
explain_fewer_than_three = 少于 3
explain_at_least = 至少 { $count }
column_activity = 统计
column_within = 期间
column_lenders = 机构数
column_needed = 触发数
column_until = 有效至
explain_activity_kind =
    { $kind ->
        [APPLIED] 申请
        [GRANTED] 放款
       *[other] { $kind }
    }

## Explanations for staff: history, ids and footer

explain_changes = 联盟决定的变化
explain_no_changes = 联盟从未对此人作出决定
column_time = 时间
column_from = 原措施
column_to = 新措施
column_evidence = 依据
explain_planned = 预计
explain_flag = 标记 { $number }
explain_activity_count = { $count } 次申请或放款
explain_actions = 本机构的人工处理
# $action is the next entry; $by is who acted, and $why the reason they gave.
explain_action =
    { KNOWN($until) ->
        [yes] { $action }，至 { $until } 止；{ $by }：{ $why }（审计日志第 { $entry } 条）
       *[no] { $action }；{ $by }：{ $why }（审计日志第 { $entry } 条）
    }
explain_action_kind =
    { $kind ->
        [EXEMPTION] 本机构放宽：最高{ $measure }
        [OVERRIDE] 人工调整：{ $measure }
        [CONFIRMATION] 确认{ $measure }
        [REFUSAL] 不同意{ $measure }
       *[other] { $kind }：{ $measure }
    }
explain_ids = 编号（供其他命令使用，例如 interlock dispute open）
explain_borrower = 借款人
explain_as_of =
    { KNOWN($zone) ->
        [yes] 数据截至 { $time }（{ $zone } 时间）
       *[no] 数据截至 { $time }
    }
degraded = 节点处于降级状态，结果可能有误：{ $reasons }
degraded_reason =
    { $reason ->
        [BEHIND] 尚未同步完毕
        [ISOLATED] 与所有其他机构失去联系
        [CLOCK] 时钟有误或尚未确认
        [DISK] 磁盘已满
        [MISSING_PEPPER] 缺少密钥
        [MISSING_CONTENT] 仍在获取记录内容
        [UNREADABLE_CHARTER] 须升级后才能读取章程
        [REMOVED] 签名密钥已停用或本机构已退出联盟
        [NO_DATABASE] 无法连接集群数据库
        [REPLICATION_LAG] 可能缺少集群的最新写入
        [NO_LEADER] 所在集群没有主节点
        [DIVERGED] 无法跟随集群日志
        [CONFIGURATION] 配置与主节点不一致
        [DATA_LOSS] 存储丢失了已提交的数据，可能缺少客户和人工操作
       *[other] 未知原因
    }（{ $reason }）
explain_clock_warning = 本节点时钟有误（{ $state }: { $problem }）：可能缺少某项措施，或某项措施已经结束
explain_note_incomplete = 结果可能不完整：{ $problem }。

## Reports: shared terms
##
## The pages of `interlock report`. Borrowers and auditors read them, so English uses plain words
## instead of API names. Times are in the node's time zone.

report_reason =
    { $reason ->
        [OVERDUE] 还款逾期
        [MULTI_PLATFORM_BORROWING] 多头借贷
        [ABNORMAL_OPERATION] 账户操作异常
        [FRAUD_SUSPECTED] 可疑申请，需核实
        [IDENTITY_STALE] 身份信息过期
        [INCOME_INSUFFICIENT] 收入不足
        [POLICY_CHANGE] 规则调整
        [SYSTEM_FAULT] 系统故障
        [IDENTITY_THEFT_VICTIM] 身份冒用保护
        [OTHER] 其他原因
       *[other] { $reason }
    }
report_severity =
    { $severity ->
        [LOW] 低
        [MEDIUM] 中
        [HIGH] 高
        [CRITICAL] 极高
       *[other] { $severity }
    }
report_taken_back =
    { $because ->
        [MISTAKE] 标记有误，已撤回
        [UPHELD] 异议成立，已撤销
        [UNANSWERED] 异议超期未答复，已失效
        [REPAID] 已还清，已撤回
        [WITHDRAWN] 已撤回
       *[other] { $because }
    }
report_dispute_result =
    { $result ->
        [OPEN] 待答复
        [UPHELD] 异议成立
        [CORRECTED] 已更正
        [REJECTED] 异议不成立
        [LAPSED] 超期未答复
        [MOOT] 记录已不再计入
       *[other] { $result }
    }
report_ground =
    { $ground ->
        [NOT_MINE] 理由：非本人办理
        [REPAID] 理由：已还清
        [WRONG_DETAILS] 理由：信息有误
       *[OTHER] 理由：其他
    }
# The kind of an audit entry.
report_act =
    { $act ->
        [CONFIRMED] 确认措施
        [REFUSED] 不予确认
        [EXEMPTED] 本机构放宽
        [OVERRIDDEN] 人工调整
        [LIFTED] 撤销人工处理
        [ACTION_MOVED] 人工处理沿用至新的身份标识
        [ACTION_LEFT] 人工处理留在原身份标识上
        [ACTION_RELEASED] 已解除错误身份标识上的人工处理
        [APPROVAL_REQUESTED] 申请第二人批准
        [APPROVAL_GRANTED] 第二人已批准
        [APPROVAL_REJECTED] 第二人未批准
        [APPROVAL_EXPIRED] 待批准的申请已过期
        [APPROVAL_DROPPED] 情况有变，待批准的申请已作废
        [APPROVAL_TIMED_OUT] 无人处理，异议自动生效
        [FLAG_RAISED] 报送标记
        [CURE] 报送还款或核实结果
        [RECEIPT] 报送已执行的措施
        [ACTIVITY] 登记申请或借款
        [LOAN_REPORTED] 报送借款
        [LOAN_CORRECTED] 更正借款报送
        [LOAN_REINSTATED] 恢复借款
        [ABSENT_LOAN_ENDED] 借款因不在清单中而终止
        [LOAN_REPORTED_IN_ERROR] 声明借款误报
        [CUSTOMER_REGISTERED] 登记或变更客户
        [CUSTOMER_CORRECTED] 更正客户身份标识
        [CUSTOMER_GROUP_CHANGED] 变更客户分组
        [CUSTOMER_REMOVED] 移除客户
        [APPROVAL_BYPASSED] 紧急操作，未经第二人批准
        [BRAKE_LET_THROUGH] 批量确认措施
        [BRAKE_KEPT_BACK] 批量不予确认
        [DISPUTE] 提出异议
        [RESOLVE] 答复异议
        [WITHDRAW] 撤回记录
        [ERASE] 删除记录
        [FLAG] 申请身份保护
        [EXPORT] 导出决定凭证
        [REPORT] 生成个人信息报告
        [REMEDIED] 误处置已补救
        [BORROWER_TOLD] 已告知借款人
        [ITEM_TAKEN] 认领事项
        [ITEM_HANDED_OVER] 转交事项
        [ITEM_RELEASED] 取消事项分配
       *[other] { $act }
    }
report_disputed_activities = 申请或借款记录 { $count } 条
report_case_note = 业务编号 { $case }
report_unnamed_lender = 其他机构
report_none = 无记录。
report_made_at = { $time }（本报告时区：{ $zone }）
# $warning is the entry `degraded`.
report_warning = 注意：{ $warning }。
report_data_lost = 本节点丢失过数据（例如曾从备份恢复），客户、借款、人工处理、审计记录、查询记录和其他历史记录可能不全。
report_lost_period = 记录可能缺失的时段
report_lost_between = { $since } 至 { $until }
report_lost_until = { $until } 及之前
report_simulated = 本节点处于试运行，不执行任何措施。

## Reports: labels and column titles

report_lender = 机构
report_made = 生成时间
report_made_by = 操作账号
report_period = 统计期间
report_contact = 联系方式
report_customer = 客户编号
report_identifiers = 查询的标识
report_identifier = 标识
report_enforced = 本机构执行
report_would_enforce = 试运行，未执行
report_consortium = 联盟决定
report_since = 起始时间
report_own_measure = 本机构自行决定的措施（解除前有效）
report_next_change = 预计变化
report_reasons = 主要原因
report_protection = 身份冒用保护
report_time = 时间
report_reported = 报送时间
report_reason_title = 原因
report_measure_title = 措施
report_lender_measure = 该机构的措施
report_state = 状态
report_points = 风险分
report_content = 内容
report_case = 业务编号
report_as_of = 数据截至
report_kept_until = 保存至
report_closed = 结束时间
report_opened = 提出时间
report_respondent = 答复机构
report_about = 涉及记录
report_deadline = 答复期限
report_result = 处理结果
report_change_scope = 类别
report_from = 原措施
report_to = 新措施
report_action = 操作
report_by = 操作人
report_why = 理由
report_audit_number = 审计序号
report_caller = 查询账号
report_purpose = 查询用途
report_consent = 授权编号
report_answer = 查询结果
report_total = 合计
report_imposed = 采取
report_eased = 减轻
report_lifted = 解除
report_corrected = 纠正时间
report_time_to_lift = 纠正用时
report_worst_measure = 期间最重措施
report_disputes = 异议
report_scope = 本报告不包含的内容

## Reports: one person
##
## In the order of the page. The warnings come first, and only if they apply.

report_person_title = 个人信息报告
report_customer_group =
    { KNOWN($group) ->
        [yes] { $customer }（分组：{ $group }）
       *[no] { $customer }
    }
report_id_type =
    { $id_type ->
        [ID_NUMBER] 身份证号
        [PHONE] 手机号
        [BANK_CARD] 银行卡
        [DEVICE] 设备
        [PASSPORT] 护照
        [TRAVEL_PERMIT] 通行证
        [RESIDENCE_PERMIT] 永久居留证
        [TAG] 类型未知
       *[other] { $id_type }
    }
# For a person with several identifiers of one type.
report_numbered = { $name } { $number }
report_identifier_tag = { $identifier }（标识码 { $tag }）
report_no_lookup_log = 本节点未开启查询日志，无法列出此人被查询的记录。
report_lookup_log_incomplete = 查询日志有部分损坏、无法读取或未能写入，查询记录可能不全。
report_tags_missing = 记录可能不全：本节点缺少生成标识码所需的某个密钥，或密钥轮换后尚未重新导入该客户。
report_given_by_tag = 本次按标识码查询，密钥轮换前后的记录可能不全；请改用证件号码查询。
report_no_document = 本次查询未提供身份证件，登记在证件名下的借款、客户信息和其他记录可能未列入。
report_journal_trimmed = 较早的措施变更记录已超过保存期限并被删除，未列入本报告。
report_changes_after = { $date } 及之前的变更记录可能已被删除。
report_shared_identifier = 部分记录并非登记在身份证件名下。手机号、银行卡和设备可能多人共用，这些记录可能涉及他人。
report_status = 当前状态
report_because =
    { $because ->
        [DECIDED] 系统自动决定
        [CONFIRMED] 系统自动决定，已人工确认
        [WAITS] 更重的措施待人工确认
        [REFUSED] 更重的措施未获人工确认
        [EXEMPTED] 本机构放宽
        [OVERRIDDEN] 人工调整
        [SIMULATED] 试运行
        [GROUP] 已按客户分组放宽
       *[other] { $because }
    }
report_next_measure = 如无新的报送记录，{ $date } 起调整为“{ $measure }”
report_until = 有效期至 { $date }
report_flags = 各机构报送的标记
report_flags_note = 风险分是各项标记目前的权重，越高表示风险越大，并非信用评分。
report_observed = 发生于 { $date }
report_flag_weight = 程度：{ $severity }；机构确信度 { $percent }%
report_standing =
    { $standing ->
        [COUNTS] 有效
        [DISPUTED] 异议处理中
        [CURED] 已还清或已核实
        [NOT_YET] 尚未生效
        [EXPIRED] 已过期
        [HISTORY] 历史逾期：仅作历史记录
        [TAKEN_BACK] 已撤回
        [REPLACED] 已被新标记取代
        [SETTLED] 不计分：异议已有结论
        [ECHO] 不计分：转引其他标记
        [HELD] 不计分：超出配额，暂扣
        [REASON_UNNAMED] 按策略不计分
        [NOT_PROPAGATED] 仅在该机构计分
        [SIMULATED] 试运行，未对外共享
       *[other] { $standing }
    }
report_follow_ups = 各机构报送的还款、核实及执行情况
report_cure =
    { $kind ->
        [REPAID] 已还清
        [IDENTITY_VERIFIED] 身份已核实
        [INCOME_VERIFIED] 收入已核实
        [OTHER] 其他好转情况
       *[other] { $kind }
    }
report_receipt = 已执行措施：{ $measure }
report_withdrawn = 已于 { $date } 撤回
report_loans = 在本机构的借款
report_loan_states = 上述借款的历次报送状态
report_loan_index = 序号
report_balance = 余额
report_overdue_amount = 逾期金额
report_buyer = 受让方
report_loan_unnumbered = 未保存编号
report_granted = 放款日 { $date }
report_loan_status =
    { $status ->
        [CURRENT] 正常
        [OVERDUE] 逾期
        [SETTLED] 已结清
        [WRITTEN_OFF] 已核销
        [SOLD] 已转让
        [REPORTED_IN_ERROR] 误报
       *[other] { $status }
    }
report_overdue = 逾期 { $days }
report_activities = 本机构共享的申请和放款记录
report_checks = 本机构的申请核查记录
report_check_drawdown = 提款核查，不计为借款申请
report_check_own = 仅按本机构记录
report_check_rebuilt = 未知（根据计数服务重建）
report_check_incomplete = 核查结果不完整。
report_check_degraded = 本机构系统当时无法确认记录是否为最新，与本人情况无关。
report_check_counts = 申请机构 { $lenders } 家，在贷 { $loans } 笔
report_other_activities = 其他机构的记录只列数量（含已结束的）：申请 { $applications } 次，放款 { $loans } 笔。
report_activity =
    { $kind ->
        [APPLIED] 申请
        [GRANTED] 放款
       *[other] { $kind }
    }
report_changes = 措施变化记录
report_actions = 人工处理及其他操作记录
report_lookups = 本机构的查询记录
report_lookups_since = 查询日志始于 { $date }。生成本报告也计为一次查询。
report_scope_identifiers = 姓名和证件号码（本节点从不保存），以及上述标识以外的其他标识下的记录。
report_scope_other_lenders = 此人在其他哪些机构申请或借款，以及其他机构的查询和人工处理记录。此类信息请向相应机构查询。
report_scope_erased = 已删除或已过保存期限的记录。
report_scope_loans = 合同等仅保存在本机构业务系统中的信息。
report_scope_void = 已作废、不影响任何决定的记录 { $count } 条。

## Reports: one month
##
## In the order of the page.

report_month_title = 月度报告（{ $month }）
report_days = { $from } 至 { $to }
report_month_running = 本月尚未结束，数据截至生成时间。
report_flags_raised = 报送的标记
report_measures_imposed = 采取的措施
report_mistakes = 纠正的误报
report_median_to_lift = 纠正用时中位数
report_disputes_received = 收到的异议
report_deadlines_missed = 超期未答复
report_flags_raised_note = 本机构报送的标记，按程度分列，含续报和此后撤回的标记。一笔借款在每个身份证件下各有一个标记。本月另报送还款 { $repayments } 笔。
report_measures = 本机构执行的措施
report_measures_note = 按标识统计变化次数，包括由其他机构的记录引起的变化。“减轻”指转为较轻的措施；“客户”指目前已登记的本机构客户。
report_of_customers = 其中客户：{ $title }
report_manual_actions = 人工处理
report_mistakes_note = 因报送有误而撤回，或因异议成立而撤销的标记，按业务计数。用时自其中最早的标记报送时起算。
report_mistakes_cut = 共 { $total } 笔，仅列出用时最长的 { $listed } 笔。
report_tag = 标识码 { $tag }
report_dispute_counts = 应由本机构答复的异议：本月收到 { $received } 件；成立 { $upheld } 件，更正 { $corrected } 件，不成立 { $rejected } 件，超期未答复 { $lapsed } 件；未答复但记录已不再计入 { $moot } 件；期末待答复 { $open } 件。
report_disputes_note = 转交其他机构 { $forwarded } 件。下表含往月结转的异议，处理结果截至生成时间。
report_month_scope_erased = 记录已删除的标记、误报和异议。如需删除误报，请先生成报告。
report_month_scope_own = 其他机构的标记和误报，以及试运行的标记。

## Doctor: report layout
##
## The output of `interlock node doctor`. A finding says what was found; its _why entry gives the impact
## and its _fix entry the remedy. Keep commands on their own lines, so that they can be pasted.

# Scripts may match the states, labels and summaries.
doctor_state_good = 正常
doctor_state_note = 提示
doctor_state_skipped = 未检
doctor_state_warning = 留意
doctor_state_wrong = 错误
doctor_label_detail = 原文：
doctor_label_translation = 说明：
doctor_label_why = 影响：
doctor_label_fix = 处理：
doctor_summary_healthy = 一切正常
doctor_summary_skipped = { $skipped } 项未检查
doctor_summary_except = { $skipped } 项未检查；已检查的项目
doctor_summary = { $wrong } 项错误，{ $warnings } 项需要留意
# A reference to the manual: $see in the entries below.
doctor_see = 参见 { $file } 的“{ $heading }”一节

## Doctor: configuration and keys

doctor_config_invalid = 配置文件 { $config } 有误
doctor_config_invalid_why = 节点无法以此配置启动
doctor_config_invalid_fix = 请更正。各项配置{ $see }
doctor_other_user = 当前用户无权查看节点的文件
doctor_other_user_why = 因此无法检查节点
doctor_config_missing = 没有配置文件 { $config }
doctor_config_missing_why = 因此没有可检查的节点
doctor_config_missing_fix = 用 --config 指定节点的 node.toml，或新建节点：interlock init
doctor_secret_mode = 其他用户可以读取 { $files }
doctor_secret_mode_why = 节点不会启动；读过密钥的人都可以使用它
doctor_secret_group_why = 节点不会启动；如果文件所属的组可信（例如在容器中），可以设置 allow_group_secrets = true，不必修改权限
doctor_config_valid = { $config }：配置、章程和密钥相符
doctor_charter_missing = 缺少章程文件
doctor_charter_missing_fix =
    任何机构都可以用自己的节点导出，然后放到 { $file }：
    interlock charter export --out charter.json
doctor_charter_mismatch = 章程与本节点不符
doctor_charter_mismatch_fix = 更正 { $config } 中的 member 或 feed，或将联盟的章程文件放到 { $charter }
doctor_feed_key_missing = 缺少签名密钥
doctor_feed_key_missing_fix =
    请恢复备份。没有备份时，请生成新密钥，并由节点正常运行的机构提议启用新的签名序列：
    { $keygen }
    { $propose }
    { $see }
doctor_feed_key_unusable = 签名密钥无法使用
doctor_feed_key_unusable_fix = 换回正确的密钥，或更正 { $config } 中的 feed_key、feed 或 [passphrase]
doctor_signer_unusable = 签名程序无法使用
doctor_signer_unusable_fix = 启动签名程序，或更正 { $config } 中的 [signer]：{ $see }
doctor_signer_answers = 签名程序有响应，其公钥与章程一致
doctor_signer_not_started = 未检查签名程序：其命令仅由节点启动
doctor_passphrase_skipped = 未解密签名密钥：本命令无法获取其口令
doctor_pepper_missing = 缺少联盟密钥（pepper）
doctor_pepper_unusable = 联盟密钥（pepper）无法使用
doctor_certificate_unusable = API 证书无法使用
doctor_tokens_unreadable = 无法读取 API 令牌文件
doctor_tokens_unreadable_fix = 恢复 { $config } 中 api.tokens 所指文件的备份，或将其移走并重新创建令牌
doctor_setting_invalid = 有一项配置不正确
doctor_setting_invalid_fix = 更正 { $config } 或上述文件
doctor_cannot_start_why = 节点无法这样启动
doctor_join_unfinished_fix =
    { $command }
    可继续加入联盟，并会提示下一步
doctor_charter_members_fix = { $fix }。章程中的机构：{ $members }
doctor_pepper_fix = 请恢复备份，或运行 interlock key fetch-pepper
doctor_key_exposed_why = 读过密钥的人都可以使用它
doctor_governance_key = 治理密钥在本机上：{ $files }
doctor_governance_key_why = 攻入节点的人可以用它代表本机构签署章程
doctor_governance_key_fix =
    复制到不运行节点的机器上，然后在本机删除：
    scp -p { $files } 其他机器:
    shred -u { $files }

## Doctor: file ownership

doctor_file_access_why = 节点启动后会立即退出，或无法继续运行；可能有人曾以其他用户身份运行节点
doctor_file_owner = 节点以用户 { $user } 运行，无法使用属于 { $owners } 的文件：{ $files }
doctor_file_mode = 节点的用户 { $user } 对自己的文件没有读写权限：{ $files }
doctor_directory_denied = 节点的用户 { $user } 无法在以下目录中创建文件：{ $directories }
doctor_shared_directory = 节点的用户 { $user } 无法在以下公用目录中创建文件：{ $directories }
doctor_shared_directory_fix = 在 { $config } 中改用节点专用的目录

## Doctor: certificate and token expiry

doctor_certificate_fix =
    openssl x509 -in { $file } -noout -issuer
    可查看签发机构，请重新签发；节点会自动读取新文件。自建的签发机构请{ $see }
doctor_certificate_expired = 证书 { $file } 已于 { $time } 失效
doctor_certificate_expired_why = 其他机器上的后端无法连接
doctor_certificate_expiring = 证书 { $file } 将于 { $time } 失效
doctor_certificate_expiring_why = 届时其他机器上的后端将无法连接
doctor_certificate_valid = { $file } 是适用于 { $hosts } 的有效服务器证书
doctor_certificate_trust = 未检查后端是否信任该证书的签发机构，以及是否使用证书中的名称连接
doctor_certificate_refused = Interlock 客户端拒绝证书 { $file }
doctor_certificate_refused_why = 命令行、控制台和转发程序无法通过 TLS 连接
doctor_certificate_refused_fix = 请签发带有 subjectAltName 和 CA:FALSE 的服务器证书：{ $see }
doctor_sso_up = 已获取身份提供方 { $issuer } 的公钥
doctor_sso_sign_in = 未检查登录：请在控制台中尝试
doctor_sso_keys_file = 未检查身份提供方 { $issuer }：节点从 sso.keys_file 读取其公钥
doctor_sso_down = 无法获取身份提供方 { $issuer } 的公钥
doctor_sso_down_why = 除非节点已持有当前公钥，否则员工无法登录
doctor_sso_down_fix = 请检查身份提供方、网络和 [sso]：{ $see }
doctor_tokens_skipped = 未检查令牌：节点未向当前用户列出令牌
doctor_token_expired = 令牌 { $name } 已于 { $time } 失效
doctor_token_expired_why = 仍在使用它的调用方会被拒绝；如已无人使用，只需执行第一条命令
doctor_token_person = 已启用单点登录，但员工仍持有令牌：{ $tokens }
doctor_token_person_why = 令牌持有人与公司账号的名称不一致时，会被视为两个人，同一人便可批准自己的申请。请吊销这些令牌，或确认每个令牌都标注了持有人的账号名
doctor_token_expiring = 令牌 { $name } 将于 { $time } 失效
doctor_token_expiring_why = 届时使用它的调用方会被拒绝：请换发新令牌，然后吊销此令牌

## Doctor: disk and limits

doctor_disk_space = { $directory } 所在磁盘剩余 { $free }，共 { $total }
doctor_disk_space_why = 磁盘写满后，节点不再接受新的标记和其他机构的记录
doctor_disk_space_fix =
    { $command } | sort -h | tail
    可查看占用空间最多的目录：请删除或移走
doctor_disk_space_skipped = 无法读取 { $directory } 的可用空间
doctor_disk_speed = 在 { $directory } 中写入落盘需要 { $ms } 毫秒
doctor_disk_speed_why = 每个标记都要等待落盘
doctor_disk_speed_fix = 使用本地固态硬盘，不要用网络磁盘
doctor_disk_write = 无法写入 { $directory }
doctor_disk_write_why = 节点在此保存状态
doctor_open_files = 在此启动的节点最多可打开 { $limit } 个文件
doctor_open_files_why = 连接和数据库共用这些文件

## Doctor: the clock

doctor_clock_why = 时钟有误的节点不签署记录，并按其他机构的时间作出决定
doctor_clock_fix =
    chronyc tracking
    可查看时钟同步状态。{ $step } 可立即校准；没有 chrony 时：{ $start }
doctor_clock_behind = 本机时钟比其他机构慢 { $seconds } 秒
doctor_clock_ahead = 本机时钟比其他机构快 { $seconds } 秒
doctor_clock_not_compared = 尚无其他机构连接，无法比对时钟
doctor_clock_unconfirmed = 因时钟跳变或停机，{ $since } 之后的时间尚未得到确认
doctor_clock_unconfirmed_why = 过期数据暂不销毁；如有其他独立机构，签署也将暂停
doctor_clock_unconfirmed_fix = 请校准时钟。如时钟无误，可等待其他独立机构确认（仅有一家机构时等待一天），或执行：{ $command }
doctor_clock_skipped = 未检查时钟同步：timedatectl 没有返回结果
doctor_clock_standby = 未与其他机构比对本机时钟：仅比对主节点的时钟
doctor_clock_leader = 主节点的时钟可能不准
doctor_clock_leader_fix = 请在主节点所在的机器上运行本命令
doctor_clock_suspect = 本机时钟可能有误
doctor_clock_drift_why = 如果偏差继续增大，节点将停止签署记录
doctor_clock_synchronised = 时钟已同步
doctor_clock_not_synchronised = 时钟未同步

## Doctor: listen addresses

doctor_peer_address_why = 节点无法启动：其他机构通过该地址连接本节点
doctor_api_address_why = 节点无法启动：平台通过该地址调用本节点
doctor_metrics_address_why = 节点无法启动：Prometheus 通过该地址读取指标
doctor_address_not_local = { $address } 不是本机的地址
doctor_address_not_local_fix =
    如果该地址会转发到本机，请在 { $config } 的 [api] 之前加入：
    listen = "0.0.0.0:{ $port }"
doctor_port_privileged = 只有 root 可以监听端口 { $port }
doctor_port_privileged_fix = 在 { $config } 中为 { $setting } 选用 1023 以上的端口
doctor_listen_failed = 节点无法监听 { $address }
doctor_listen_failed_fix = 更正 { $config } 中的 { $setting }
doctor_address_in_use = { $address } 已被其他程序占用
doctor_address_in_use_fix =
    { $command }
    可查看是哪个程序：请结束它，或修改 { $config } 中的 { $setting }
doctor_address_in_use_by = { $address } 已被进程 { $process }（{ $name }）占用
doctor_address_in_use_by_fix = 结束该进程（kill { $process }），或修改 { $config } 中的 { $setting }

## Doctor: the node's status

doctor_not_running = 节点没有运行
doctor_not_running_why = 无法查询借款人，也收不到标记
doctor_not_running_fix =
    先处理以上错误，然后执行：
    { $command }
doctor_service_log_fix =
    { $fix }
    日志中有退出原因：{ $command }
doctor_running = { $member } 的节点正在运行，程序版本 { $version }
doctor_not_listening = 节点没有监听章程所列的地址
doctor_not_listening_why = 其他机构无法连接本节点
doctor_charter_fork = 章程有两个相互冲突的新版本
doctor_charter_fork_why = 已获足够签名的变更未生效，已移除的机构可能重新获得成员资格
doctor_charter_fork_fix =
    { $command }
    { $see }
doctor_ready = 节点已就绪
doctor_degraded_why = 查询可能漏掉某项措施，或给出已经结束的措施
doctor_signing = 可以签署记录
doctor_not_signing = 节点目前不能签署记录
doctor_not_signing_why = 本机构无法添加或撤回标记
doctor_not_signing_fix =
    { $command }
    可查看正在等待哪些机构。各种原因的含义{ $see }
doctor_voided_records = 某个章程版本作废了本成员已确认写入的记录
doctor_voided_records_why = 这些记录的内容在所有节点上均不再生效
doctor_voided_records_fix =
    列出这些记录：
    { $list }
    用有效的密钥重新发送其中真实的记录，然后执行：
    { $command }
doctor_lost_commits = 存储丢失了已落盘的数据
doctor_lost_commits_between = 存储丢失了 { $since } 至 { $until } 期间已落盘的数据
doctor_lost_commits_why = 客户名单、人工操作、审批、导入记录和贷款状态可能缺失，措施可能因此有误。审计日志、查询日志和节点日志也可能不全；从备份恢复还会丢失已保存的申请核查记录
doctor_restored_fix =
    本节点从备份恢复。请重新导入客户，重做该期间的人工操作并重新上报贷款，然后执行：
    { $command }
    { $see }
doctor_lost_commits_fix =
    如果有磁盘未挂载，请停止节点并挂载；否则请重新录入人工操作，然后执行：
    { $command }
    { $see }
doctor_charter_unreadable = 程序无法读取章程第 { $version } 版
doctor_charter_unreadable_why = 节点收不到新记录
doctor_next_pepper_missing = 缺少第 { $epoch } 期密钥（pepper）
doctor_next_pepper_missing_why = 新密钥生效后，将无法查询证件号码
doctor_fetch_pepper_fix =
    { $command }
    然后重启节点；{ $see }
doctor_old_pepper_missing = 缺少此前第 { $epoch } 期的密钥（pepper）
doctor_old_pepper_missing_why = 查询和还款报送将遗漏该期的全部标记
doctor_customers_outdated = 有 { $count } 位客户登记时缺少所需的密钥（pepper）
doctor_customers_outdated_why = 客户订阅将遗漏这些客户在该密钥下的标记
doctor_catching_up = 节点仍在获取 { $count } 条内容
doctor_catching_up_why = 在此之前，统计到的放款机构数偏低
doctor_catching_up_fix = 请等待，节点会自动完成
doctor_content_unavailable = 有 { $count } 条内容在所有可连接的成员处均不存在
doctor_content_unavailable_why = 统计到的放款机构数可能偏低，也可能缺少标记
doctor_content_unavailable_fix = 请恢复与未连接成员的连接，节点会继续请求
doctor_lookups_brief = 查询日志仅保留 { $keep }
doctor_lookups_brief_why = 在中国，日志须留存至少六个月，对外提供个人信息的记录须留存至少三年
doctor_lookups_brief_fix = 在 { $config } 的 [lookups] 下设置 keep = "1100d"，然后重启节点
doctor_no_counter = 策略含有多头借贷规则，而本节点没有计数服务
doctor_no_counter_why = 所有申请核查和提款核查都会失败，贷款也不会共享
doctor_stored_charter = 无法从存储中读取章程
doctor_counter_unread = 配置中已有 [counter]，但运行中的节点没有计数服务
doctor_counter_unread_why = 节点无法共享或统计申请和贷款
doctor_counter_restart_fix = 请重启节点
doctor_counter_unnamed = 章程未指定计数服务
doctor_counter_unnamed_why = 尚未使用计数服务的机构（如新加入的机构）无法开始使用
doctor_counter_waits = 节点已配置 [counter]，正在等待章程指定计数服务
doctor_counter_starts = 节点将于 { $from } 改用计数服务
doctor_counter_unprepared = 计数服务将于 { $from } 启用，但运行中的节点缺少 [counter] 或章程指定的计数密钥
doctor_counter_unprepared_why = 届时节点将拒绝申请核查
doctor_counts_partial = 部分机构使用计数服务，其余机构的申请和贷款尚未全部进入计数服务
doctor_counts_partial_why = 在所有机构改用计数服务并完成迁移之前，计数偏低
doctor_activity_unmoved = 本机构此前的申请和贷款尚未迁移到计数服务
doctor_counter_cannot_recover = 计数服务未保留变更历史
doctor_counter_cannot_recover_why = 如其数据库从备份恢复，本节点无法察觉，也无法重新发送条目
doctor_counter_cannot_recover_fix = 请其运营方升级所有实例
doctor_counter_instance_up = 计数服务实例 { $address } 响应正常
doctor_counter_instance_down = 节点无法使用计数服务实例 { $address }
doctor_counter_private = 使用计数服务后，查询、解释和订阅不再反映当前的申请和贷款
doctor_counter_private_why = 只有申请核查会向计数服务询问其他机构的情况
doctor_counter_private_fix = 请对每笔申请调用 CheckApplication
doctor_counter_missing = 配置中缺少 [counter]
doctor_counter_key = 无法读取计数密钥
doctor_counter_key_fix = 如章程已指定计数服务，请运行 interlock key fetch-counter-key；否则请通过安全渠道向其他机构索取该文件，不要重新生成密钥
doctor_counter_single = [counter] 只有一个地址
doctor_counter_single_why = 该实例重启期间，申请核查会失败
doctor_counter_single_fix = 除非该地址是负载均衡器，否则请在 counter.addresses 中列出所有实例
doctor_counter_simulated = 模拟模式下的节点不会调用计数服务
doctor_counter_simulated_fix = 试运行结束后，请删除 local.simulated
doctor_counter_up = 计数服务可用
doctor_counter_down = 节点无法使用计数服务（待发送的写入：{ $unsent }）
doctor_counter_down_why = 申请核查会失败，或不含计数
doctor_counter_policy = 计数服务需要 rules = 3 和第 3 版策略
doctor_counter_policy_fix = 请通过满足这两项要求的章程版本：{ $see }
doctor_counter_groups = 最近 30 天使用计数服务的集团数：{ $groups }
doctor_counter_groups_why = 少于五个集团时，从计数可能推断出借款人在哪家机构申请过
doctor_counter_groups_fix = 请确认所有机构都已改用计数服务，并接受这一风险
doctor_copies_resent = 计数服务丢失了数据，各机构正在重新发送条目
doctor_copies_resent_why = 完成之前，计数可能有误，核查结果会注明这一点
doctor_copies_resent_fix = 保持节点运行即可，恢复无需人工操作
doctor_counter_budget = { $member } 的每日额度为 { $budget } 个标识，已用 { $used } 个
doctor_counter_budget_why = 用到 80% 时计数服务将拒绝该机构的提款核查，用完后拒绝其全部核查和异议，直到 UTC 零点
doctor_instance_why = 本实例无法响应申请核查
doctor_instance_database = 计数服务无法使用 PostgreSQL
doctor_instance_running = { $address } 可以连接
doctor_instance_stopped = 没有进程监听 { $address }
doctor_instance_asynchronous_why = 数据库切换时可能丢失已提交的数据，节点无法全部恢复
doctor_instance_no_history = 数据库未保留提交历史
doctor_instance_no_history_why = 数据库回档或丢失数据时节点无法察觉。实例下次启动时将迁移数据库，请先备份
doctor_instance_awaited = 数据库丢失了已提交的数据，以下机构尚未重新发送其记录：{ $members }
doctor_instance_awaited_fix = 如果持续如此，请这些机构启动其节点
doctor_instance_gaps = 数据库丢失了已提交的数据，以下机构缺少副本或已退出：{ $members }
doctor_entries_missing = 计数服务丢失了数据，仍有机构未恢复其条目
doctor_unreadable_writes = 最近 30 天内无法读取的计数服务写入：{ $count }
doctor_unreadable_writes_why = 这些写入已被搁置，因此某笔贷款可能未被计数，或在结束后仍被计数
doctor_unreadable_writes_fix = 请检查磁盘，然后重新发送当时仍在排队的请求；贷款报告请以新日期作为更正发送
doctor_own_entries_missing = 计数服务可能丢失了本节点没有副本的申请和贷款
doctor_entries_missing_why = 计数可能有误，核查结果会注明这一点
doctor_instance_stranger = [budgets] 中的 { $member } 不在章程中
doctor_instance_stranger_why = 如果名称拼写有误，该机构将使用默认额度
doctor_no_borrower_contact = 未设置面向借款人的联系方式
doctor_no_borrower_contact_why = 借款人收到告知书后，不知道如何联系本机构
doctor_no_borrower_contact_fix =
    { KNOWN($propose) ->
        [yes]
            在 { $config } 中设置 borrower_contact 并重启节点（集群中的每个节点都需如此）；或写入章程，供各机构的告知书使用：
            { $propose }
       *[no] 在 { $config } 中设置 borrower_contact 并重启节点（集群中的每个节点都需如此）
    }
doctor_last_backup = 上次备份时间：{ $time }
doctor_no_backup = 最近两天没有备份
doctor_no_backup_why = 日志、审计记录和人工决定只保存在这块磁盘上

## Doctor: the cluster

doctor_database_up = PostgreSQL 可用
doctor_database_down = 节点无法使用 PostgreSQL
doctor_database_down_why = 本节点的查询会降级，写入会失败
doctor_database_down_fix = 请检查数据库服务器和 { $config } 中的 [cluster]。运行中的节点会自动重连
doctor_synchronous = PostgreSQL 已配置同步备库
doctor_not_synchronous = PostgreSQL 没有同步备库
doctor_not_synchronous_why = 数据库切换时可能丢失已提交的数据，集群将停止写入，直到人工恢复
doctor_no_cluster = 数据库中还没有集群
doctor_not_joined = 本节点尚未加入集群
doctor_other_cluster = 本节点与数据库不属于同一个集群
doctor_other_cluster_why = 节点无法跟随该集群的日志。该集群可能是空的：确认其中有您的数据后，才可替换本节点的存储
doctor_discarded = 被替换的存储仍留有备份
doctor_discarded_why = 删除操作无法触及仅存在于该存储中的内容
doctor_discarded_fix = 补做丢失的操作后，请删除 { $files }
doctor_outside_cluster_why = 节点无法跟随集群的日志
doctor_cluster_files = [cluster] 所用的文件无法使用
doctor_diverged = 节点无法跟随集群的日志
doctor_diverged_why = 本节点的写入会失败，查询会降级
doctor_leader = 本节点是集群中的 { $node }，主节点是 { $leader }
doctor_no_leader = 集群没有主节点
doctor_no_leader_why = 写入会失败，也收不到其他机构的标记
doctor_cluster_status_fix =
    { $command }
    可查看哪些节点离线或不能接管；{ $see }
doctor_lagging = 本节点落后集群 { $seconds } 秒
doctor_lagging_why = 本节点的查询会降级，也无法迅速接管
doctor_lagging_fix = 如持续出现，请检查磁盘、负载和数据库连接
doctor_standbys = 可以接管的节点：{ $nodes }
doctor_no_standby = 没有节点可以接替主节点
doctor_no_standby_why = 主节点一旦故障，写入就会中断
doctor_settings_differ = 本节点的配置与主节点不一致
doctor_settings_differ_why = 查询结果可能与主节点不同，因此会标为降级
doctor_node_unfit = 本节点缺少其他节点具备的能力
doctor_node_unfit_why = 它不会接任主节点；在调用会失败期间，它会退出负载均衡
doctor_awaited_nodes = 以下节点启动之前不会选出主节点：{ $nodes }
doctor_awaited_nodes_why = 数据库已恢复或重启，可能缺少这些节点已有的提交
doctor_old_snapshot = PostgreSQL 中有一个快照已持续 { $transactions } 个事务
doctor_old_snapshot_why = 旧数据行因此无法清理，每次写入和查询都会变慢
doctor_no_fsync = PostgreSQL 的设置为 fsync = off
doctor_no_fsync_why = 断电可能导致已确认的写入丢失，并损坏数据库
doctor_pooler = PostgreSQL 前面有事务级连接池
doctor_pooler_why = 连接池会丢弃会话设置，语句可能变慢或失败
doctor_database_skipped = 本命令无法读取集群的日志，因此未检查 PostgreSQL 的设置
doctor_country_changed = 存储中已有数据，而 country 已从 { $stored } 改为 { $country }
doctor_country_changed_why = 未注明国家的证件号和电话号码将查不到此前的标记、借款和客户
doctor_country_changed_fix = 改回原设置，或执行以下命令确认更改：{ $command }
doctor_zones_differ = 各节点的时区不一致
doctor_zones_differ_why = 主节点切换后，更正所对应的借款报送以及告知书中的日期可能改变
doctor_zones_differ_fix = 为所有节点设置相同的 time_zone，然后逐个重启
doctor_versions_differ = 各节点的程序版本不一致
doctor_versions_differ_why = 主节点切换后，可用的功能可能改变

## Doctor: peers

doctor_no_peers = 联盟中尚无其他机构
doctor_peers_connected = 与其他 { $count } 家机构双向连接正常
doctor_peers_newer = 其他机构的程序版本较新
doctor_peers_newer_why = 章程启用新规则后，本节点将收不到新记录
doctor_outbound_only = { $members } 无法主动连接本节点，记录通过本节点的出站连接收发
doctor_outbound_only_why = 同样不接受入站连接的机构无法直接向本节点发送记录
doctor_peer_calls_back = 无法主动连接 { $feed }，记录通过对方发起的连接收发
doctor_peer_not_heard = 本节点能连接 { $member }，但收不到对方的消息
doctor_peer_not_heard_why = 该机构的记录只能经其他机构转发
doctor_unreachable = 没有任何机构能连接到本节点
doctor_unreachable_why = 本节点收不到任何记录
doctor_unreachable_fix =
    在防火墙中开放 TCP 端口 { $port }，并检查章程中的地址是否正确：
    interlock charter show
doctor_peer_unreachable = 无法连接 { $member }（{ $address }）
doctor_peer_unreachable_why = 其记录会延迟到达，或经由其他机构转来
doctor_peer_unreachable_fix =
    { $command }
    可检查网络是否连通；如不通，请询问 { $member } 的节点是否在运行

## Demo
##
## The output of `interlock demo`, in order. After a change, run `scripts/demo --pictures`.

demo_introduction = 五家放款机构，各有自己的节点。同一个人向它们都申请了贷款。
# One row of the story. $event and $measure are padded to form columns.
demo_step = { $seconds } 秒 { $event }{ $measure }五家一致，{ $timing }
demo_suspicion = lender-1 报告可疑申请，需核实
demo_suspicion_timing = { $ms } 毫秒内作出决定
demo_overdue = lender-2 报告一笔贷款逾期 180 天
demo_overdue_timing = 生效时间相差不超过 { $ms } 毫秒
demo_points = 原因：可疑申请 { $fraud } 风险分，逾期贷款 { $overdue } 分；两家机构合计 { $sum } 分，即锁定
demo_withdrawal = lender-2 发现报错了，撤回报告
demo_withdrawal_timing = { $ms } 毫秒后解除锁定
demo_stacking =
    另一位客户在 lender-1 已按时还款 200 天。每次提款前，各机构都向计数服务核查，
    只得知她有几笔借款，不知道借自哪家。
demo_stacking_before = 她只在 lender-1 有借款
demo_stacking_before_scope = lender-1 照常放款
demo_stacking_borrows = 她在一个月内又向另外三家借款
demo_stacking_borrows_scope = 四家一致，包括 lender-1
demo_stacking_repays = 她还清了 lender-4 的借款
demo_stacking_repays_scope = 其余三家在下次核查时即解除限制
demo_replay = 接下来回放 { $borrowers } 名虚构借款人半年的情况。
demo_replay_pace =
    这不是性能测试：各机构每次只发送几条报告，等写入磁盘后再继续；
    五个节点共用这一台机器，各自验证并保存每条报告。
demo_replay_agreed = { $seconds } 秒内处理 { $reports }；共{ $locks }；五家机构每次的决定都一致
demo_replay_disagreed = 处理 { $reports }，但各机构的决定不一致
demo_reports = { $count } 条报告
demo_locks = 锁定 { $count } 次

## The output and the invented data of `interlock demo --console`.

demo_console_preparing = 正在五家机构的节点上回放虚构借款人四个月的情况……
demo_console_links = 打开链接即可登录。如需同时以两人身份登录，请使用无痕窗口。
demo_console_examples = 可以查询这些借款人：
demo_console_warning = “今日”页面会提示有标记被暂扣，这是演示情节的一部分：某家机构一次报送了过多标记。
demo_console_end = “联盟”页面每 20 秒出现一次新的锁定。按 Ctrl-C 结束演示并删除数据。
demo_lender_1 = 云杉信贷
demo_lender_2 = 青禾消费金融
demo_lender_3 = 汀澜小贷
demo_lender_4 = 远岫金融
demo_lender_5 = 白鹭分期
demo_staff = { $lender }，{ $role }
demo_staff_reviewer = 审核员
demo_staff_colleague = 另一位审核员
demo_staff_clerk = 客服，仅可查询
demo_staff_outsider = 其他机构的审核员
demo_example_locked = 在多家机构逾期数月，已锁定
demo_example_wrongful = 曾被误锁
demo_example_queued = 待人工确认
demo_example_disputed = 对其他机构的标记提出了异议
demo_example_victim = 身份被冒用
demo_why_dispute = 客户来电，并提交了证明材料
demo_why_resolve = 已核对合同和还款流水
demo_why_confirm = 三次致电未接通，近期无收入
demo_why_exempt = 客户住院，已约定还款计划
demo_why_approve = 已复核相关材料
demo_why_override = 两笔贷款均已提供结清凭证，对方机构尚未更新
demo_why_protect = 客户身份证被盗，已提供报案回执

## The back-test report

backtest_title = 规则回溯测试
backtest_policy = 当前规则
backtest_compared = 对比规则
backtest_ever_flagged = 黑名单：曾被报送
backtest_uncured_flag = 黑名单：还清即移除
backtest_listed = 在名单内
backtest_measure = 措施
backtest_loans = 贷款笔数
backtest_bad = 不良笔数
backtest_with_evidence = 有报送记录的笔数
backtest_bad_rate = 不良率
backtest_lift = 提升度
backtest_bad_caught = 命中不良贷款
backtest_good_hit = 误伤正常贷款
backtest_bad_amount = 不良贷款金额
backtest_good_amount = 正常贷款金额
backtest_moves = 两套规则结论不同的贷款
backtest_bars = 按申请时的措施统计的不良率
backtest_curves = 每个点代表一个拒绝阈值。曲线越靠近左上角，区分风险的能力越强。
backtest_note_columns = 命中和误伤的笔数及金额为该措施及更严格措施的累计值。金额为放款金额，并非损失金额。
backtest_note_bias = 每笔贷款只依据申请时已报送的记录判断。被拒绝的申请没有表现结果，因此结论仅适用于已放款的贷款。
