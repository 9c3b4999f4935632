//! Recognises the columns that a row is checked against.
//!
//! A column that can change what is reported needs a title that consists of known words only. One
//! that can merely refuse a row is recognised by a word anywhere in its title.

use interlock_tables::{consists_of, folded, has_word};

use super::columns::STATUS_COLUMN;
use super::role::is_relationship;
use crate::map::{Field, band_start, bucket};

/// The checks whose names are titles too.
const SELF_NAMED: &[Field] = &[
    Field::OtherDays,
    Field::OverdueAmount,
    Field::Balance,
    Field::Arrears,
    Field::Classification,
    Field::Settled,
    Field::Sold,
    Field::WrittenOff,
    Field::Buyer,
    Field::OverdueSince,
    Field::MaturesAt,
    Field::Role,
    Field::Remark,
    Field::NotGranted,
    Field::PaidByOther,
    Field::Impersonated,
    Field::LoanApplication,
];

/// Words that change the meaning of no title.
const FILLERS: &str =
    "当前 目前 本期 期末 月末 贷款 借款 借据 情况 信息 万 千元 元 人民币 current loan cny rmb yuan";
const MARKS: &str = "是否 已 已经 被 标志 标识 标记 is has flag";
const DATES_AND_SUMS: &str = "状态 日期 日 时间 金额 本金 status date at on amount amt";
const LATE: &str = "逾期 欠息 欠本 拖欠 欠供 overdue pastdue arrears dpd delinquen";
const DAYS: &str = "天数 日数 days dpd";
/// Rarer words for arrears.
const UNPAID: &str = "应还未还 应收未收 到期未还 违约天数 违约期数 违约金额 是否违约 违约标志 欠款天数 欠款期数 欠缴 \
    断供 滞纳天数 超期天数 延滞 迟缴 dayslate missedpayment missedinstal indefault defaultflag \
    ovdamt ovdprin ovdint ovdbal ovdday unpaidinterest interestunpaid nonaccrual 非应计 \
    表外利息 催收利息 挂账利息";
/// Ways in which a loan leaves the books, or is given up, without the borrower having repaid it.
const DISPOSALS: &str = "出表 转表外 回购 垫付 核销 转让 债转 卖断 代偿 理赔 抵债 呆账 呆滞 坏账 不良 offbalance derecogni";
/// Words for a disposal that has not happened, or is not this loan's.
const NOT_DISPOSED: &str = "券 积分 可 能 支持 限 禁 需 符合 授权 约定 条款 拟 待 未 非 允许 同意 计划 条件 准备 记录 信用 受让 购入 应";
/// Titles of a band of days overdue, such as M2.
const BUCKETS: &str = "账龄 帐龄 阶段 等级 级别 档 队列 m值 aging ageing bucket stage";
/// Other things that have levels such as M2.
const NOT_BUCKETS: &str =
    "会员 客户等级 客户级别 产品 职 岗 渠道 商户 额度 定价 member product job price";
/// Words for the past, for other people's debts, and for terms of the contract.
const NOT_ARREARS: &str = "历史 最高 最大 最长 累计 曾 过 近 上月 上期 上季 上年 初 首 次数 已还 实还 已收 实收 收回 \
    委案 入催 分案 移交 回收 减免 率 比 宽限 容 他行 征信 原因 预计 担保人 保证人 配偶 max worst ever hist last prev prior first \
    cumul times count paid waive rate grace reason bureau guarant";

/// For each column, in order: groups of words of which its title needs one each, and the other
/// words that it may have.
const COMPOSED: &[(Field, &[&str], &[&str])] = &[
    (
        Field::OtherDays,
        &[LATE, DAYS, "本金 利息 本息 欠息 欠本 principal interest"],
        &["连续 天 in of"],
    ),
    (
        Field::OtherDays,
        &["unpaid", DAYS, "principal interest"],
        &[],
    ),
    (
        Field::OverdueAmount,
        &[
            "逾期 拖欠 overdue pastdue arrears",
            "金额 总额 合计 本息 amount amt total",
        ],
        &["总 in"],
    ),
    (
        Field::Balance,
        &[
            "余额 剩余本金 未还本金 待还本金 结欠本金 尚欠本金 balance outstanding remainingprincipal amountowed upb",
        ],
        &["本金 未还 在贷 principal amount unpaid remaining total"],
    ),
    (
        Field::Settled,
        &["结清 还清 settled repaid paidoff"],
        &[MARKS],
    ),
    (
        Field::WrittenOff,
        &["核销 writtenoff writeoff chargedoff chargeoff"],
        &[MARKS, DATES_AND_SUMS, "呆账"],
    ),
    (
        Field::Sold,
        &["转让 出售 转出 债转 卖断 sold"],
        &[MARKS, DATES_AND_SUMS, "债权 资产 不良 对外 批量 打包"],
    ),
    (
        Field::Arrears,
        &["代偿 理赔 抵债 不良 呆账 呆滞 坏账 compensated npl"],
        &[MARKS, DATES_AND_SUMS],
    ),
    // Abbreviations of "charge-off" and "write-off".
    (
        Field::Arrears,
        &["co wo chgoff", "flag ind date amt amount"],
        &[],
    ),
    (
        Field::Buyer,
        &["受让 转让对象 assignee soldto debtbuyer"],
        &["债权 方 人 机构 单位 名称 name"],
    ),
    (
        Field::OverdueSince,
        &["逾期 overdue pastdue", "起始 开始 起算 since"],
        &["日期 日 时间 date"],
    ),
    (
        Field::MaturesAt,
        &["到期 maturity"],
        &["日期 日 时间 合同 date"],
    ),
    (
        Field::Role,
        &[
            "是否 is",
            "保证人 担保人 主借款人 主借人 主贷人 guarantor primaryborrower",
        ],
        &["为"],
    ),
    (
        Field::Role,
        &["角色 role"],
        &["客户 人员 人 参与 关系 当事 类型 customer party borrower"],
    ),
    (
        Field::Role,
        &[
            "客户 人员 关系人 当事人 责任 主体 借款人 party",
            "类型 类别 身份 type",
        ],
        &["还款 人"],
    ),
];
const CLASSIFICATIONS: &str = "级分类 风险分类 资产分类 贷款分类 分类结果 形态 资产质量 classification riskclass \
    riskcategory";
const REMARKS: &str = "备注 说明 催收状态 催收情况 催收记录 催收结果 处置方式 处置情况 结清方式 结清类型 结清原因 \
    关闭原因 终止原因 处置进展 催收进展 清收进展 remark comment collectionstatus closurereason closereason \
    closingreason closuretype";

/// The column that a folded title stands for.
pub(crate) fn recognise(title: &str) -> Option<Field> {
    if let Some(field) = SELF_NAMED
        .iter()
        .find(|it| it.name().replace('_', "") == title)
    {
        return Some(*field);
    }

    let composed = COMPOSED.iter().find(|(_, needed, allowed)| {
        needed.iter().all(|words| has_word(title, words))
            && consists_of(title, &[needed, allowed, &[FILLERS][..]].concat().join(" "))
    });
    if let Some((field, ..)) = composed {
        return Some(*field);
    }
    if has_word(title, REMARKS) || ["note", "notes"].contains(&title) {
        return Some(Field::Remark);
    }

    // A penalty may have been charged and paid.
    let is_penalty = has_word(title, "罚息 违约金 滞纳金") && !has_word(title, "欠 未 金额 余额");
    if is_penalty || title.contains("accruedunpaid") || is_unrelated(title) {
        return None;
    }
    if has_word(title, DISPOSALS)
        && has_word(
            title,
            "是否 标志 标识 标记 状态 日期 金额 余额 价 flag date amount sheet",
        )
        && !has_word(title, NOT_DISPOSED)
    {
        return Some(Field::Arrears);
    }

    let is_date = has_word(title, "日 时间 date") && !has_word(title, DAYS);
    if is_date {
        None
    } else if has_word(title, CLASSIFICATIONS)
        || STATUS_COLUMN.titles.iter().any(|it| folded(it) == title)
    {
        Some(Field::Classification)
    } else {
        (has_word(title, LATE) || has_word(title, UNPAID)).then_some(Field::Arrears)
    }
}

/// The check that a cell of an unread column belongs to, because its value has only one meaning.
pub(super) fn recognise_value(title: &str, text: &str) -> Option<Field> {
    const ROLES: &str = "保证人,担保人,抵押人,出质人,连带保证人,连带责任保证人,共同借款人,共借人,附属卡,guarantor,co-borrower,\
        co-signer,cosigner,surety,authorized user,authorised user";
    const PAYERS: &str = "还款来源 还款人 还款方 还款类型";
    const GRADES: &str = "次级,可疑,损失,呆账,呆滞,坏账,核销,已核销,已转让,债权转让,已出售,已代偿,已理赔,已出表,\
        以物抵债,已回购,逾期贷款,呆滞贷款,呆账贷款,substandard,doubtful,written off,charged off";

    if text.is_empty() {
        return None;
    }

    let text = text.trim_end_matches('类');
    let is = |values: &str| {
        values
            .split(',')
            .any(|value| value.eq_ignore_ascii_case(text))
    };
    if is(ROLES) && !has_word(title, PAYERS) {
        let others = "联系 接听 增信 措施 对象 来源 方式 担保 保证 抵押 共同 共借 contact";
        (!has_word(&folded(title), others) && !is_relationship(title)).then_some(Field::Role)
    } else if is(GRADES) || (is("逾期,已逾期,逾期中") && has_word(title, "还款 履约")) {
        (!is_unrelated(&folded(title))).then_some(Field::Classification)
    } else if has_word(title, PAYERS) && has_word(text, "代偿 理赔 回购 担保 保证人 保险公司")
    {
        // 第二还款来源 is the security, not who has paid.
        (!title.contains("第二")).then_some(Field::PaidByOther)
    } else if (is("放款失败,未放款,失败,拒绝,已拒绝,审批拒绝")
        && ["放款结果", "审批结果"].contains(&title))
        || (is("是,y,已冲正") && ["冲正标志", "是否冲正"].contains(&title))
    {
        Some(Field::NotGranted)
    } else if has_word(title, "展期 延期 Exten exten EXTEN")
        && !has_word(title, "允许 可 申请 天数 费")
    {
        Some(Field::Extended)
    } else if band_start(text).is_some() {
        // Scores, ages and sums have bands too.
        consists_of(&folded(title), "账龄 帐龄 区间 分段 aging ageing bucket")
            .then_some(Field::Arrears)
    } else if bucket(text).is_some() {
        let title = folded(title);
        (has_word(&title, BUCKETS) && !has_word(&title, NOT_BUCKETS) && !is_unrelated(&title))
            .then_some(Field::Arrears)
    } else if !text.starts_with(|it: char| it.is_ascii_digit() || it == '¥') {
        None
    } else if has_word(title, "欠款 罚息 违约金 滞纳金") {
        (!is_unrelated(title)).then_some(Field::Owed)
    } else if has_word(title, "利息 nterest NTEREST") {
        let title = folded(title);
        let is_unpaid = has_word(
            &title,
            "未 应收 应还 待还 剩余 余额 欠 due outstanding remaining balance accrued",
        );
        (is_unpaid && !is_unrelated(&title) && !has_word(&title, "日 date"))
            .then_some(Field::Interest)
    } else {
        None
    }
}

/// Whether a folded title says nothing about the loan's present arrears.
pub(super) fn is_unrelated(title: &str) -> bool {
    // These only contain "paid" and "count".
    has_word(
        &title.replace("unpaid", " ").replace("account", " "),
        NOT_ARREARS,
    )
}

/// Whether a title is that of a number of days.
pub(super) fn counts_days(title: &str) -> bool {
    has_word(&folded(title), DAYS)
}

/// Whether a title is about interest, and not about the principal.
pub(super) fn is_of_interest(title: &str) -> bool {
    // 信息 (information) contains 息 (interest), but is unrelated to it.
    let title = folded(title).replace("信息", "");
    has_word(&title, "息 interest") && !title.contains('本')
}
