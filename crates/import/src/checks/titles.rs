//! Recognises the columns that a row is checked against.
//!
//! A column that can change what is reported needs a title that consists of known words only. One
//! that can merely refuse a row is recognised by a word anywhere in its title.

use interlock_tables::{consists_of, folded, has_word};

use super::role::is_relationship;
use crate::status::STATUS_COLUMN;

/// Days overdue of the principal or the interest. The largest count is reported.
pub(crate) const OTHER_DAYS: &str = "other_days_overdue";
/// The whole amount in arrears.
pub(crate) const OVERDUE_AMOUNT: &str = "overdue_amount";
pub(crate) const BALANCE: &str = "balance";
/// Any other amount, count or mark that is zero or empty unless the loan is in arrears.
pub(crate) const ARREARS: &str = "arrears";
/// A risk grade, or a second status.
pub(crate) const CLASSIFICATION: &str = "classification";
pub(crate) const SETTLED: &str = "settled";
pub(crate) const SOLD: &str = "sold";
pub(crate) const WRITTEN_OFF: &str = "written_off";
pub(crate) const BUYER: &str = "buyer";
pub(crate) const OVERDUE_SINCE: &str = "overdue_since";
pub(crate) const MATURES_AT: &str = "matures_at";
/// Whether the row is about the borrower or, for example, a guarantor.
pub(crate) const ROLE: &str = "role";
pub(crate) const REMARK: &str = "remark";
/// A sum that is in arrears at some lenders, and not at others. No map assigns it.
pub(crate) const OWED: &str = "owed";
/// Interest that has not been paid, and may not be due yet. No map assigns it.
pub(crate) const INTEREST: &str = "interest";
/// A sign that the loan was never paid out. No map assigns it.
pub(crate) const NOT_GRANTED: &str = "not_granted";
/// A sign that somebody other than the borrower has paid. No map assigns it.
pub(crate) const DISPOSED: &str = "disposed";
/// A mark or date of an extension. No map assigns it.
pub(crate) const EXTENDED: &str = "extended";

pub(crate) const OF_LOANS: &[&str] = &[
    OTHER_DAYS,
    OVERDUE_AMOUNT,
    BALANCE,
    ARREARS,
    CLASSIFICATION,
    SETTLED,
    SOLD,
    WRITTEN_OFF,
    BUYER,
    OVERDUE_SINCE,
    MATURES_AT,
    ROLE,
    REMARK,
];
pub(crate) const OF_ACTIVITY: &[&str] = &[CLASSIFICATION, SETTLED, SOLD, WRITTEN_OFF, ROLE];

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
const COMPOSED: &[(&str, &[&str], &[&str])] = &[
    (OTHER_DAYS, &[LATE, DAYS, "本金 利息 本息 欠息 欠本 principal interest"], &["连续 天 in of"]),
    (OTHER_DAYS, &["unpaid", DAYS, "principal interest"], &[]),
    (
        OVERDUE_AMOUNT,
        &["逾期 拖欠 overdue pastdue arrears", "金额 总额 合计 本息 amount amt total"],
        &["总 in"],
    ),
    (
        BALANCE,
        &[
            "余额 剩余本金 未还本金 待还本金 结欠本金 尚欠本金 balance outstanding remainingprincipal amountowed upb",
        ],
        &["本金 未还 在贷 principal amount unpaid remaining total"],
    ),
    (SETTLED, &["结清 还清 settled repaid paidoff"], &[MARKS]),
    (
        WRITTEN_OFF,
        &["核销 writtenoff writeoff chargedoff chargeoff"],
        &[MARKS, DATES_AND_SUMS, "呆账"],
    ),
    (
        SOLD,
        &["转让 出售 转出 债转 卖断 sold"],
        &[MARKS, DATES_AND_SUMS, "债权 资产 不良 对外 批量 打包"],
    ),
    (ARREARS, &["代偿 理赔 抵债 不良 呆账 呆滞 坏账 compensated npl"], &[MARKS, DATES_AND_SUMS]),
    // Abbreviations of "charge-off" and "write-off".
    (ARREARS, &["co wo chgoff", "flag ind date amt amount"], &[]),
    (BUYER, &["受让 转让对象 assignee soldto debtbuyer"], &["债权 方 人 机构 单位 名称 name"]),
    (OVERDUE_SINCE, &["逾期 overdue pastdue", "起始 开始 起算 since"], &["日期 日 时间 date"]),
    (MATURES_AT, &["到期 maturity"], &["日期 日 时间 合同 date"]),
    (ROLE, &["是否 is", "保证人 担保人 主借款人 主借人 主贷人 guarantor primaryborrower"], &["为"]),
    (ROLE, &["角色 role"], &["客户 人员 人 参与 关系 当事 类型 customer party borrower"]),
    (
        ROLE,
        &["客户 人员 关系人 当事人 责任 主体 借款人 party", "类型 类别 身份 type"],
        &["还款 人"],
    ),
];
const CLASSIFICATIONS: &str = "级分类 风险分类 资产分类 贷款分类 分类结果 形态 资产质量 classification riskclass \
    riskcategory";
const REMARKS: &str = "备注 说明 催收状态 催收情况 催收记录 催收结果 处置方式 处置情况 结清方式 结清类型 结清原因 \
    关闭原因 终止原因 处置进展 催收进展 清收进展 remark comment collectionstatus closurereason closereason \
    closingreason closuretype";

/// The column that a folded title stands for.
pub(crate) fn recognise(title: &str) -> Option<&'static str> {
    if let Some(name) = OF_LOANS.iter().find(|name| name.replace('_', "") == title) {
        return Some(name);
    }
    let composed = COMPOSED.iter().find(|(_, needed, allowed)| {
        needed.iter().all(|words| has_word(title, words))
            && consists_of(title, &[needed, allowed, &[FILLERS][..]].concat().join(" "))
    });
    if let Some((name, ..)) = composed {
        return Some(name);
    }
    if has_word(title, REMARKS) || ["note", "notes"].contains(&title) {
        return Some(REMARK);
    }
    // A penalty may have been charged and paid.
    let is_penalty = has_word(title, "罚息 违约金 滞纳金") && !has_word(title, "欠 未 金额 余额");
    if is_penalty || title.contains("accruedunpaid") || is_unrelated(title) {
        return None;
    }
    if has_word(title, DISPOSALS)
        && has_word(title, "是否 标志 标识 标记 状态 日期 金额 余额 价 flag date amount sheet")
        && !has_word(title, NOT_DISPOSED)
    {
        return Some(ARREARS);
    }
    let is_date = has_word(title, "日 时间 date") && !has_word(title, DAYS);
    if is_date {
        None
    } else if has_word(title, CLASSIFICATIONS)
        || STATUS_COLUMN.titles.iter().any(|it| folded(it) == title)
    {
        Some(CLASSIFICATION)
    } else {
        (has_word(title, LATE) || has_word(title, UNPAID)).then_some(ARREARS)
    }
}

/// The check that a cell of an unread column belongs to, because its value has only one meaning.
pub(crate) fn recognise_value(title: &str, text: &str) -> Option<&'static str> {
    const ROLES: &str = "保证人,担保人,抵押人,出质人,连带保证人,连带责任保证人,共同借款人,共借人,附属卡,guarantor,co-borrower,\
        co-signer,cosigner,surety,authorized user,authorised user";
    const PAYERS: &str = "还款来源 还款人 还款方 还款类型";
    const GRADES: &str = "次级,可疑,损失,呆账,呆滞,坏账,核销,已核销,已转让,债权转让,已出售,已代偿,已理赔,已出表,\
        以物抵债,已回购,逾期贷款,呆滞贷款,呆账贷款,substandard,doubtful,written off,charged off";
    if text.is_empty() {
        return None;
    }
    let text = text.trim_end_matches('类');
    let is = |values: &str| values.split(',').any(|value| value.eq_ignore_ascii_case(text));
    if is(ROLES) && !has_word(title, PAYERS) {
        let others = "联系 接听 增信 措施 对象 来源 方式 担保 保证 抵押 共同 共借 contact";
        (!has_word(&folded(title), others) && !is_relationship(title)).then_some(ROLE)
    } else if is(GRADES) || (is("逾期,已逾期,逾期中") && has_word(title, "还款 履约")) {
        (!is_unrelated(&folded(title))).then_some(CLASSIFICATION)
    } else if has_word(title, PAYERS) && has_word(text, "代偿 理赔 回购 担保 保证人 保险公司")
    {
        // 第二还款来源 is the security, not who has paid.
        (!title.contains("第二")).then_some(DISPOSED)
    } else if (is("放款失败,未放款,失败,拒绝,已拒绝,审批拒绝")
        && ["放款结果", "审批结果"].contains(&title))
        || (is("是,y,已冲正") && ["冲正标志", "是否冲正"].contains(&title))
    {
        Some(NOT_GRANTED)
    } else if has_word(title, "展期 延期 Exten exten EXTEN")
        && !has_word(title, "允许 可 申请 天数 费")
    {
        Some(EXTENDED)
    } else if band_start(text).is_some() {
        // Scores, ages and sums have bands too.
        consists_of(&folded(title), "账龄 帐龄 区间 分段 aging ageing bucket").then_some(ARREARS)
    } else if bucket(text).is_some() {
        let title = folded(title);
        (has_word(&title, BUCKETS) && !has_word(&title, NOT_BUCKETS) && !is_unrelated(&title))
            .then_some(ARREARS)
    } else if !text.starts_with(|it: char| it.is_ascii_digit() || it == '¥') {
        None
    } else if has_word(title, "欠款 罚息 违约金 滞纳金") {
        (!is_unrelated(title)).then_some(OWED)
    } else if has_word(title, "利息 nterest NTEREST") {
        let title = folded(title);
        let is_unpaid = has_word(
            &title,
            "未 应收 应还 待还 剩余 余额 欠 due outstanding remaining balance accrued",
        );
        (is_unpaid && !is_unrelated(&title) && !has_word(&title, "日 date")).then_some(INTEREST)
    } else {
        None
    }
}

/// Whether a folded title says nothing about the loan's present arrears.
pub(crate) fn is_unrelated(title: &str) -> bool {
    // These only contain "paid" and "count".
    has_word(&title.replace("unpaid", " ").replace("account", " "), NOT_ARREARS)
}

/// The months in arrears of a value such as `M2` or `M3+`.
pub(crate) fn bucket(text: &str) -> Option<u16> {
    text.strip_prefix(['M', 'm'])?.trim_end_matches('+').parse::<u8>().ok().map(u16::from)
}

/// The first day of a band of days overdue, such as `31-60天` or `90+`.
pub(crate) fn band_start(text: &str) -> Option<u16> {
    let is_month_end = |days: u16| days >= 29 && (days + 1) % 30 <= 2;
    let band = text.trim_end_matches(|it: char| it.is_ascii_alphabetic() || " 天".contains(it));
    let days = |it: &str| it.trim().parse::<u16>().ok().filter(|it| (1..10_000).contains(it));
    match band.split_once(['-', '~']) {
        Some((first, last)) => days(first).filter(|_| days(last).is_some_and(is_month_end)),
        None => days(band.strip_suffix('+').or_else(|| band.strip_suffix("天以上"))?)
            .filter(|it| is_month_end(*it)),
    }
}

/// Whether a title is that of a number of days.
pub(crate) fn counts_days(title: &str) -> bool {
    has_word(&folded(title), DAYS)
}

/// Whether a title is about interest, and not about the principal.
pub(crate) fn is_of_interest(title: &str) -> bool {
    let title = folded(title).replace("信息", "");
    has_word(&title, "息 interest") && !title.contains('本')
}
