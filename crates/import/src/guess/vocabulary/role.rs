//! Whether a row is about the borrower, or about a guarantor, a relative or a company.

use interlock_tables::{consists_of, folded, has_word, names_party, names_staff};

use super::values::yes_or_no;
use crate::map::Role;

const OTHER_ROLES: &str = "保证 担保 抵押 质押 出质 共同 共借 共有 配偶 联系人 附属卡 guarant surety coborrower cosigner \
    joint mortgagor pledgor spouse contact authorizeduser authoriseduser";
const COMPANIES: &str = "企业 对公 公司 法人 机构 客户 company corporate";
const BORROWER_ROLES: &str =
    "借款 主借 主贷 贷款人 债务人 申请人 本人 客户 borrower primary main debtor applicant";
const KIN: &str = "配偶 夫 妻 父 母 子 女 兄 弟 姐 妹 亲属 亲戚 亲友 朋友 同事 spouse wife husband parent father mother friend";
const RELATION: &str = "关系 relation Relation RELATION";

/// Whether a title is that of somebody's relationship to the borrower or to the loan.
pub(super) fn is_relationship(title: &str) -> bool {
    const WORDS: &str = "关系 与 的 主 借款人 借人 贷人 申请人 客户 贷款 借款 类型 relationship relation to with \
        borrower customer loan type";
    has_word(title, RELATION) && consists_of(&folded(title), WORDS)
}

/// Whether a column relates the row's own person to the borrower. In a table that has columns for a
/// second person, it describes that person instead.
pub(super) fn is_own_relationship(titles: &[&str], place: usize) -> bool {
    let title = titles[place];
    if !is_relationship(title) {
        return false;
    }
    let is_plain = |it: &&&str| **it != title && !names_staff(it) && !has_word(it, "数 是否");
    let others: Vec<_> = titles
        .iter()
        .filter(is_plain)
        .map(|it| folded(it))
        .collect();
    let is_repeated = |words| others.iter().filter(|it| has_word(it, words)).count() > 1;
    let is_second = |it: &String| {
        names_party(it)
            || it == "contact"
            || has_word(it, "紧急 联络 第三 备用 接听 借款人身份 借款人证件")
    };
    let follows_person = titles[..place]
        .last()
        .filter(is_plain)
        .is_some_and(|it| it.ends_with('人') && has_word(it, "推荐 证明 收款 代偿 代还 还款"));
    let has_two_people = follows_person
        || others.iter().any(is_second)
        || ["姓名 客户名称", "身份证 证件号"]
            .into_iter()
            .any(is_repeated);
    !has_two_people
}

/// Whether a phone is next to a column.
pub(super) fn is_beside_phone(titles: &[&str], place: usize) -> bool {
    let mut beside = titles.iter().skip(place.saturating_sub(1)).take(3);
    beside.any(|it| has_word(&folded(it), "电话 手机 联系方式 phone mobile"))
}

/// The role that a value gives. `unknown` is the result for other words, unless the title says "role".
pub(super) fn of_value(title: &str, text: &str, unknown: Option<Role>) -> Option<Role> {
    const MAIN: &str = "主借 主贷 primary";
    let role = folded(text);
    let name = folded(title);

    // A column such as 客户类型 may just as well tell farmers from traders, or secured loans from others.
    let is_of_roles = has_word(&name, "角色 role");
    let is_person = role.is_ascii()
        || title.contains("责任")
        || role.ends_with(['人', '方', '偶', '卡'])
        || (title.contains('人') && consists_of(&role, OTHER_ROLES));
    let is_marked = |yes, no| {
        yes_or_no(title, text).is_some_and(|it| has_word(&name, if it { yes } else { no }))
    };
    let is_other = has_word(&role, OTHER_ROLES);
    let is_relative = is_relationship(title) && (has_word(&role, KIN) || is_other);

    if is_marked(OTHER_ROLES, MAIN) || is_relative || (is_other && (is_of_roles || is_person)) {
        Some(Role::Other)
    } else if !role.is_empty() && consists_of(&role, COMPANIES) && role != "客户" {
        Some(Role::Company)
    } else if has_word(&role.replace("客户", ""), BORROWER_ROLES)
        || is_marked(MAIN, OTHER_ROLES)
        || (name.contains("是否") && is_marked(BORROWER_ROLES, OTHER_ROLES))
    {
        Some(Role::Borrower)
    } else if has_word(&role, BORROWER_ROLES) {
        // 个人客户 is a type of customer, and may describe a guarantor too.
        Some(Role::Unstated)
    } else if is_of_roles {
        None
    } else {
        unknown
    }
}
