## What is at risk under each condition of `GetProtection`. `doctor` and the console show these.

unprotected =
    { $code ->
        [COUNTER] 计数服务不可用，申请核查会失败，或查不到借款人在其他机构的贷款。
        [FAILING_CALLS] 有 { $count } 个程序最近的调用大多失败，本机构的系统可能未经核查就放款，或没有上报。
        [NO_CUSTOMERS] 尚未登记任何客户，在贷借款人被采取措施时，本机构的系统不会收到通知。
        [BRAKE] { $count } 项措施被批量暂缓，人工审核之前不会执行。
        [MISSING_REPORTS] { $count } 笔未结清贷款近期没有上报，其他机构无法得知新的逾期和还款。
        [REFUSED_REPORTS] 至少 { $count } 笔贷款的上报被拒绝，其他机构无法得知其逾期和还款。
        [UNFINISHED_IMPORT] { $count } 次导入尚未完成，部分行未生效。
        [UNCONFIRMED_LIST] 全量清单中一次消失的贷款过多。其中 { $count } 笔在重新出现或经人工确认之前继续计入。
        [ABSENT_LOANS] { $count } 笔逾期贷款已不在全量清单中，但没有上报最终状态。{ KNOWN($deadline) ->
            [yes] 如不上报真实状态，其标记将自 { $deadline } 起终止。
           *[no] { "" }
        }
        [UNREPORTED_ARREARS] { $count } 笔已标记的贷款不再上报，其借款人即使已还款也仍受限制。
        [COUNTER_BUDGET] 今日的计数服务额度已用 { $count }%；达到 80% 时提款核查停止，达到 100% 时申请核查停止。
        [STALE_LOANS] { $count } 笔未还清的贷款需要重新上报，否则其借款人会被误认为已还清。
        [UNSHARED_LOANS] { $count } 笔未结清贷款未共享给计数服务，申请核查不会计入这些贷款。
        [HELD_RECORDS] { $count } 条标记超出了上报机构的配额，在其他机构接受之前不起作用。
        [COUNTER_GAPS] 计数服务丢失了部分条目，核查统计到的申请和贷款可能偏少。
        [MEMBER_SILENT] { $count } 家机构不再上报逾期，其违约借款人会被误认为已还清。
        [NO_TRUSTEE] 已退出机构的 { $count } 条标记没有受托机构，借款人还款后可能仍受限制。
        [STACKING] 本联盟没有能达到 REVIEW 的多头借贷规则，借款人可以向每家机构借款而不被要求补充证明。
        [TOKEN] { $count } 个令牌已失效或即将失效，失效后，使用这些令牌的调用方会被拒绝。
        [API_CERTIFICATE] API 证书已过期或将在 30 天内过期，过期后，本机构的系统将无法连接。
        [BACKUP] 最近两天没有备份，一旦磁盘故障，贷款上报、客户和人工操作都可能丢失。
       *[OTHER] 节点报告了 { $code }（数量：{ $count }），需要更新版本的程序才能说明。
    }
