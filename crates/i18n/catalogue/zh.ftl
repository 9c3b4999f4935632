### All translated text, in Fluent syntax (https://projectfluent.org). Every language has the same
### entries in the same order: letters to borrowers, shared terms, explanations for staff, node
### diagnostics, the demo.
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
        [yes] { $lender }对您适用的措施：自 { $since } 起，{ $measure }。
       *[no] { $lender }对您适用的措施：{ $measure }。
    }
notice_measure =
    { $measure ->
        [OBSERVE] 您的账户受到更多关注，没有限制
        [REVIEW] 您需要补充证明，我们据此作出信贷决定
        [REDUCE_LIMIT] 您的额度被降低
        [ZERO_LIMIT] 您的额度被清零
        [FREEZE] 您的额度暂停提款，不能提取新的款项
        [LOCK] 我们不向您提供任何信贷
        [CLOSE] 您的账户被关闭
       *[NONE] 没有限制
    }
# Only if an earlier measure has ended. $cause is notice_end_cause.
notice_ended = 此前适用的措施已于 { $date } 结束：{ $cause }。
notice_end_cause =
    { $cause ->
        [RAN_OUT] 所依据的信息已经过期
        [REPLACED] 所报告的情况已经改变
        [CURED] 缺少的信息已经核实
        [REPAID] 欠款已还清
        [DISPUTED] 已有人提出异议，正在处理
        [UNANSWERED] 异议没有在期限内得到答复
        [RECALLED] 所依据的信息有误
        [MISTAKE] 所依据的信息有误
        [UPHELD] 异议成立
       *[WITHDRAWN] 该信息已被撤回
    }
notice_reasons = 主要原因（按影响大小排列）及信息提供机构：
# One of up to four numbered items. $reason is notice_reason; $reporters is a list of notice_contact.
notice_reason_item =
    { KNOWN($since) ->
        [yes]
            { KNOWN($reporters) ->
                [yes] { $reason }（{ $since } 起），信息由以下机构提供：{ $reporters }
               *[no] { $reason }（{ $since } 起）
            }
       *[no]
            { KNOWN($reporters) ->
                [yes] { $reason }，信息由以下机构提供：{ $reporters }
               *[no] { $reason }
            }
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
       *[OTHER] 其他原因
    }
# Counted applications and loans. $lenders says how many lenders, never which; see the shared terms.
notice_applications =
    { KNOWN($until) ->
        [yes] { $period }内，您曾在 { $lenders }申请贷款。该记录的影响至 { $until } 为止。如并非您本人申请，请告诉我们，我们会同时向所有相关机构提出异议。
       *[no] { $period }内，您曾在 { $lenders }申请贷款。如并非您本人申请，请告诉我们，我们会同时向所有相关机构提出异议。
    }
notice_loans =
    { KNOWN($until) ->
        [yes] { $period }内，您在 { $lenders }取得的贷款尚未结清。该记录的影响至 { $until } 为止。如有并非您本人的贷款，请告诉我们，我们会同时向所有相关机构提出异议。
       *[no] { $period }内，您在 { $lenders }取得的贷款尚未结清。如有并非您本人的贷款，请告诉我们，我们会同时向所有相关机构提出异议。
    }
notice_next_change =
    { KNOWN($date) ->
        [yes] 如无新的情况，将于 { $date } 发生变化。
       *[no] 目前没有自动变化的日期。
    }
# Discloses whether the decision was automated.
notice_decided_by =
    { $because ->
        [CONFIRMED] 该决定由程序作出，并经人工确认。
        [OVERRIDDEN] 该决定由人工作出。
        [EXEMPTED] 已经人工复核，并限制了所适用的措施。
        [REFUSED] 已经人工复核，并限制了所适用的措施。
        [GROUP] 该决定由程序作出，并限制了对您适用的措施。
        [WAITS] 该决定由程序作出；更严厉的措施正在等待人工确认。
        [SIMULATED] 系统处于试运行，不适用任何措施。
       *[DECIDED] 该决定由程序自动作出，您可以要求人工复核。
    }
# $contact is notice_contact.
notice_questions = 咨询：{ $contact }
# A member's name and contact details, from the charter.
notice_contact =
    { KNOWN($contact) ->
        [yes] { $name }，{ $contact }
       *[no] { $name }
    }
# $days is the policy's deadline for answering a dispute.
notice_how_to_dispute = 如何提出异议：请向{ $lender }说明哪里有误，并提供相关证明。您的异议会转达给提供该信息的机构，并同时告知所有成员；异议处理期间该信息的影响可能降低；如 { $days } 天内没有答复，该信息将失效。您也可以直接要求提供该信息的机构更正。

## Shared terms: quantities and lists

lenders = { $count } 家机构
days = { $count } 天
hours = { $count } 小时
separator_semicolon = ；
