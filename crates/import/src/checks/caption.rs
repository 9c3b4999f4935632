//! What the name of a list, of its sheet or of a section says about all of its rows.
//!
//! A name counts only if it has one subject: 逾期及核销贷款清单 says nothing about a particular row.

use interlock_tables::{Row, consists_of, folded, has_word};

use super::Cell;

/// Lists of loans that left the books without the borrower having repaid them.
pub(crate) const DISPOSED: &str =
    "核销 转让 债转 代偿 理赔 出表 呆账 坏账 chargedoff chargeoff writtenoff writeoff sold";
pub(crate) const REPAID: &str = "结清 还清 paidoff settled repaid";
const OTHER_PEOPLE: &str = "担保人 保证人 抵押人 出质人 联系人 guarantor cosigner mortgagor";
const NEUTRAL: &str = "已 贷款 借款 借据 债权 资产 个人 不良 客户 账户 信息 名单 清单 明细 台账 列表 报表 表 年 月 日 份 \
    〇 一 二 三 四 五 六 七 八 九 十 loan account debt list report of s";
/// The last word of a lender's name, which may precede the subject.
const LENDERS: [&str; 5] = ["银行", "支行", "分行", "公司", "信用社"];

/// The caption or the sheet's name, if it says that all loans are of this kind.
pub(crate) fn about_loans(row: &Row<'_>, subject: &str) -> Option<Cell<'static>> {
    let (title, text) = names(row).find(|(_, text)| is_only_about(text, subject, ""))?;
    Some(Cell { title, text: text.to_owned() })
}

/// The heading, caption or sheet's name that says that the row is about a guarantor or the like.
pub(super) fn about_others(row: &Row<'_>) -> Option<Cell<'static>> {
    let heading = row.heading.map(|text| ("the heading", text));
    let mut names = heading.into_iter().chain(names(row));
    let (title, text) =
        names.find(|(_, text)| is_only_about(text, OTHER_PEOPLE, "逾期 overdue"))?;
    // Such a list may still identify the borrower.
    let is_borrowers = |it: &String| has_word(&folded(it), "借款人 borrower");
    (!row.titles().iter().any(is_borrowers)).then(|| Cell { title, text: text.to_owned() })
}

fn names<'a>(row: &Row<'a>) -> impl Iterator<Item = (&'static str, &'a str)> + use<'a> {
    let captions = row.captions.iter().map(|text| ("the caption", text.as_str()));
    captions.chain(row.sheet.map(|name| ("the sheet", name)))
}

fn is_only_about(name: &str, subject: &str, also: &str) -> bool {
    let name = folded(name).replace(|it: char| it.is_ascii_digit(), "");
    let rest = LENDERS.iter().fold(&*name, |rest, it| rest.rsplit(it).next().unwrap_or(rest));
    has_word(rest, subject) && consists_of(rest, &format!("{subject} {NEUTRAL} {also}"))
}
