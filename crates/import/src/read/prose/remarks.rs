//! What a free-text remark states as a fact about a loan.

use interlock_tables::{has_word, says_ended, states};

use crate::map::{CellReading, Fact};

/// Texts that mean a write-off at every lender, in their [`compact`] form.
pub(crate) const WRITTEN_OFF: &str =
    "writtenoff writeoff chargedoff chargeoff 核销 已核销 呆账 坏账";
/// The same for a sale.
pub(crate) const SOLD: &str = "sold 转让 已转让 债权转让 已出售 转出";
/// Ways in which a loan leaves the books without the borrower having repaid it.
const NOT_REPAID: &[&str] = &[
    "出表",
    "债转",
    "卖断",
    "核销",
    "转让",
    "代偿",
    "理赔",
    "抵债",
    "回购",
    "担保人代还",
    "保证人代还",
    "担保公司代还",
    "公司垫付",
    "呆账",
    "坏账",
    "charged off",
    "charge off",
    "chargeoff",
    "written off",
    "write off",
    "writeoff",
    "debt sold",
    "loan sold",
    "account sold",
    "debt sale",
    "sold to",
    "paid by guarantor",
];
/// English remarks that say that the borrower has repaid the whole loan.
const REPAID: &[&str] = &[
    "paid in full",
    "repaid in full",
    "settled in full",
    "paid off",
];
/// Phrases for a debt that remains, in whole or in part.
const STILL_OWED: &str = "仍欠,尚欠,未还,未清,未结,欠息,挂账,still owes,still owed,still unpaid";
/// Phrases for arrears that remain.
const STILL_OVERDUE: &str = "仍欠息,尚欠息,仍逾期,仍拖欠,still overdue,still in arrears";
/// Phrases for a loan that somebody took out in another person's name.
const IMPERSONATION: &str = "冒名,冒用,盗用,伪冒,冒贷,非本人申请,非本人办理,非本人借,非本人贷,非本人签,identity theft,\
    id theft,stolen identity,impersonat,third party fraud";
/// Phrases for legal proceedings that are under way.
const ENFORCEMENT: &str = "强制执行,诉讼中,仲裁中,终本,in litigation,in foreclosure";

/// What a remark or a heading says.
pub(crate) fn reading(text: &str) -> CellReading {
    CellReading::default().with([
        (Fact::Repaid, says_repaid(text)),
        (Fact::Disposed, says_disposed(text)),
        (Fact::StillOwed, says_still_owed(text)),
        (Fact::StillOverdue, says_still_overdue(text)),
        (Fact::Impersonated, says_impersonated(text)),
        (Fact::InCollection, has_word(text, "催收中 委外中 电催中")),
        (Fact::Extended, states(text, &["展期", "延期", "extended"])),
    ])
}

/// Whether the borrower is said to have repaid the whole loan.
pub(crate) fn says_repaid(text: &str) -> bool {
    statements(text).any(|it| says_ended(it) || states(it, REPAID))
        && !has_word(text, "未到账 不属实 另一 他行 其他 其它 上一笔 上笔 原贷款")
        && !says_still_owed(text)
        && !says_disposed(text)
        && !is_one_of(text, WRITTEN_OFF)
}

/// Whether the loan is said to be sold, written off or paid by somebody else.
pub(crate) fn says_disposed(text: &str) -> bool {
    statements(text).any(|it| states(it, NOT_REPAID)) || is_one_of(text, SOLD)
}

fn says_still_owed(text: &str) -> bool {
    latest(text).any(|it| mentions(it, STILL_OWED) || mentions(it, STILL_OVERDUE))
}

fn says_still_overdue(text: &str) -> bool {
    latest(text).any(|it| mentions(it, STILL_OVERDUE) || says_enforced(it))
}

pub(crate) fn says_impersonated(text: &str) -> bool {
    mentions(text, IMPERSONATION)
}

pub(crate) fn says_enforced(text: &str) -> bool {
    mentions(text, ENFORCEMENT) && !has_word(text, "完毕 结案 撤 公证 效力")
}

/// A text in lower case, without spaces, underscores and hyphens.
pub(crate) fn compact(text: &str) -> String {
    text.to_lowercase()
        .replace(|it: char| it.is_whitespace() || matches!(it, '_' | '-'), "")
}

fn is_one_of(text: &str, words: &str) -> bool {
    let text = compact(text);
    words.split(' ').any(|it| it == text)
}

/// The whole remark, and each of its clauses that reports a completed action.
fn statements(text: &str) -> impl Iterator<Item = &str> {
    std::iter::once(text)
        .chain(clauses(text).filter(|it| it.contains('已') && !has_word(it, "称 告知 提醒 通知")))
}

/// The clauses after the last payment that a remark mentions. In a log of calls, earlier ones are past.
fn latest(text: &str) -> impl Iterator<Item = &str> {
    let is_payment = |it: &str| {
        (says_ended(it)
            || has_word(
                it,
                "归还欠 偿还欠 已还 已结 已付 已补 已归还 已收 收回 减免 完毕",
            ))
            && !it.contains("本金已")
    };
    clauses(text).rev().take_while(move |it| !is_payment(it))
}

fn clauses(text: &str) -> impl DoubleEndedIterator<Item = &str> {
    text.split([',', '，', ';', '；', '。', '\n'])
        .map(str::trim)
}

/// Whether a text has one of the phrases, which commas separate, in a clause that does not deny it.
fn mentions(text: &str, phrases: &str) -> bool {
    let text = text.to_ascii_lowercase().replace(['_', '-'], " ");
    let mut around = phrases
        .split(',')
        .filter(|it| text.contains(it))
        .filter_map(|it| text.rsplit_once(it));
    around.any(|(before, after)| {
        let before = clauses(before).next_back().unwrap_or_default();
        let after = clauses(after).next().unwrap_or_default();
        !has_word(before, "排除 不存在 不是 未命中 未发现 拟 将")
            && !"无 未 非 防 反 曾 没有 未被 无身份 无逾期"
                .split(' ')
                .any(|it| before.ends_with(it))
            && !["风险", "规则"].iter().any(|it| after.starts_with(it))
            && !["0", "0元", "0.00"].contains(&after.trim_start_matches(['金', '额', '为', ':']))
            && !before.split(' ').any(|it| it == "no" || it == "not")
            && !has_word(after, "排除 不成立 不属实 ruled protection risk")
    })
}
