//! Whether a row is about the borrower, or about a guarantor, a relative or a company.

use interlock_tables::{Row, consists_of, folded, has_word, names_party, names_staff};

use super::{Cell, caption};
use crate::input::Unusable;

const OTHER_ROLES: &str = "保证 担保 抵押 质押 出质 共同 共借 共有 配偶 联系人 附属卡 guarant surety coborrower cosigner \
    joint mortgagor pledgor spouse contact authorizeduser authoriseduser";
const COMPANIES: &str = "企业 对公 公司 法人 机构 客户 company corporate";
const BORROWER_ROLES: &str =
    "借款 主借 主贷 贷款人 债务人 申请人 本人 客户 borrower primary main debtor applicant";
const KIN: &str = "配偶 夫 妻 父 母 子 女 兄 弟 姐 妹 亲属 亲戚 亲友 朋友 同事 spouse wife husband parent father mother friend";
const RELATION: &str = "关系 relation Relation RELATION";

/// Skips or refuses a row that is not the borrower's. `roles` are the cells of its role columns.
pub(super) fn check<'a>(
    row: &Row<'_>,
    roles: impl Iterator<Item = &'a Cell<'a>>,
) -> Result<(), Unusable> {
    let mut is_borrower = false;
    for cell in roles {
        check_role(cell)?;
        // 个人客户 is a type of customer, and may describe a guarantor too.
        is_borrower |= has_word(&folded(&cell.text).replace("客户", ""), BORROWER_ROLES)
            || cell.yes_or_no().is_some();
    }
    if !is_borrower && let Some(cell) = relationship(row) {
        check_relationship(row, &cell)?;
        is_borrower = has_word(&folded(&cell.text), BORROWER_ROLES);
    }
    caption::about_others(row).filter(|_| !is_borrower).map_or(Ok(()), |cell| Err(skipped(&cell)))
}

/// Whether a title is that of somebody's relationship to the borrower or to the loan.
pub(super) fn is_relationship(title: &str) -> bool {
    const WORDS: &str = "关系 与 的 主 借款人 借人 贷人 申请人 客户 贷款 借款 类型 relationship relation to with \
        borrower customer loan type";
    has_word(title, RELATION) && consists_of(&folded(title), WORDS)
}

/// The cell that relates the row's own person to the borrower. In a table that has columns for a
/// second person, such a cell describes that person instead.
fn relationship<'a>(row: &Row<'a>) -> Option<Cell<'a>> {
    let (title, text) = row.other_cells().find(|it| !it.1.is_empty() && is_relationship(it.0))?;
    let place = row.titles().iter().position(|it| it == title)?;
    let is_plain = |it: &&String| *it != title && !names_staff(it) && !has_word(it, "数 是否");
    let others: Vec<_> = row.titles().iter().filter(is_plain).map(|it| folded(it)).collect();
    let is_repeated = |words| others.iter().filter(|it| has_word(it, words)).count() > 1;
    let is_second = |it: &String| {
        names_party(it)
            || it == "contact"
            || has_word(it, "紧急 联络 第三 备用 接听 借款人身份 借款人证件")
    };
    let follows_person = row.titles()[..place]
        .last()
        .filter(is_plain)
        .is_some_and(|it| it.ends_with('人') && has_word(it, "推荐 证明 收款 代偿 代还 还款"));
    let has_two_people = follows_person
        || others.iter().any(is_second)
        || ["姓名 客户名称", "身份证 证件号"].into_iter().any(is_repeated);
    (!has_two_people).then(|| Cell { title, text: text.to_owned() })
}

fn check_relationship(row: &Row<'_>, cell: &Cell<'_>) -> Result<(), Unusable> {
    let text = folded(&cell.text);
    let is_kin = has_word(&text, KIN);
    let place = row.titles().iter().position(|it| it == cell.title).unwrap_or_default();
    let mut beside = row.titles().iter().skip(place.saturating_sub(1)).take(3);
    let phone = beside.find(|it| has_word(&folded(it), "电话 手机 联系方式 phone mobile"));
    match phone {
        Some(phone) if is_kin => Err(format!(
            "{cell} may describe the whole row, or only {phone}: in a map, assign it to role, or ignore both columns"
        )
        .into()),
        _ if is_kin || has_word(&text, OTHER_ROLES) => Err(skipped(cell)),
        _ => Ok(()),
    }
}

fn check_role(cell: &Cell<'_>) -> Result<(), Unusable> {
    let role = folded(&cell.text);
    // A column such as 客户类型 may just as well tell farmers from traders, or secured loans from others.
    let is_of_roles = has_word(&folded(cell.title), "角色 role");
    let is_person = role.is_ascii()
        || cell.title.contains("责任")
        || role.ends_with(['人', '方', '偶', '卡'])
        || (cell.title.contains('人') && consists_of(&role, OTHER_ROLES));
    let title = folded(cell.title);
    let is_marked = cell.yes_or_no().is_some_and(|is_yes| {
        has_word(&title, if is_yes { OTHER_ROLES } else { "主借 主贷 primary" })
    });
    let is_relative =
        is_relationship(cell.title) && (has_word(&role, KIN) || has_word(&role, OTHER_ROLES));
    if is_marked || is_relative || (has_word(&role, OTHER_ROLES) && (is_of_roles || is_person)) {
        return Err(skipped(cell));
    }
    if !role.is_empty() && consists_of(&role, COMPANIES) && role != "客户" {
        return Err(format!("{cell}: the borrower is not a person").into());
    }
    if is_of_roles && !has_word(&role, BORROWER_ROLES) {
        return Err(format!(
            "{cell}: expected a role such as 借款人 (borrower) or 保证人 (guarantor)"
        )
        .into());
    }
    Ok(())
}

fn skipped(cell: &Cell<'_>) -> Unusable {
    Unusable::Skipped(format!("{cell}: the row is not about the borrower"))
}
