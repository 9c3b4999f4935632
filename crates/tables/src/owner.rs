//! Whose identifier a column holds, judged by its title, its group heading and its neighbours.

use interlock_record::IdType;

use crate::title::{self, Title, consists_of, folded, has, has_word};

/// Words for somebody other than the borrower.
pub(crate) const OTHER_PEOPLE: &[&str] = &[
    "担保",
    "保证",
    "联系人",
    "紧急",
    "配偶",
    "共同",
    "共借",
    "经办",
    "经理",
    "推荐",
    "亲属",
    "家属",
    "单位",
    "公司",
    "抵押人",
    "质押人",
    "出质",
    "共有人",
    "关联",
    "guarant",
    "contact",
    "emergency",
    "spouse",
    "coborrower",
    "cosigner",
    "agent",
    "employer",
    "referr",
    "mortgagor",
    "pledgor",
];
const RELATIVES: &str = "父亲 母亲 父母 子女 家人 亲友 朋友 同事 介绍人 第二借款人 第二申请人 relative friend \
    nextofkin referee referencename coapplicant jointapplicant secondborrower";
/// People whom a list describes in several columns, as it does the borrower.
const PARTIES: &str = "担保人 保证人 抵押人 质押人 出质人 共有人 产权人 关联人 关系人 联系人 联络人 配偶 亲属 家属 \
    共同借款人 共同还款人 共借人 guarantor surety spouse coborrower cosigner mortgagor pledgor \
    emergencycontact contactperson contactname";
const STAFF: &str = "经理 经办 催收员 催收人 业务员 信贷员 专员 员工 管户 责任人 调查人 审批人 \
    审核人 复核人 录入人 登记人 操作员 柜员 顾问 客服 坐席 rmname agent manager \
    officer collector";
const ORGANISATIONS: &str = "单位 公司 机构 门店 网点 支行 分行 商户 employer branch merchant";
const BORROWERS: &str = "借款人 主借人 主借款人 主贷人 贷款人 申请人 持卡人 债务人 欠款人 承租人 \
    逾期人 受信人 被执行人 当事人 客户 用户 \
    会员 本人 borrowers borrower applicant customer client debtor user";
/// Words of a group heading that names nobody.
const NEUTRAL: &str = "基本 基础 信息 资料 情况 明细 个人 身份 身份证 证件 联系 方式 手机 电话 银行卡 设备 护照 \
    贷款 借款 借据 合同 账户 逾期 及 与 basic info information details data personal identity id loan \
    account phone s";
/// What else a table says about a person, between their name and their identifiers.
const ATTRIBUTES: &str = "性别 年龄 证件 地址 住址 工号 职业 联系方式 gender address";

/// Whose a column is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Owner {
    /// Nothing suggests anybody else.
    Borrower,
    /// Its title or its group names somebody else.
    Other,
    /// This heading or neighbour suggests somebody else.
    Doubtful(String),
}

pub(crate) fn owner(titles: &[Title], place: usize) -> Owner {
    let title = &titles[place];
    let group = folded(&title.group);
    if names_other(title.whole()) {
        Owner::Other
    } else if has_word(&title.own, BORROWERS) || is_borrowers_group(&group) {
        Owner::Borrower
    } else if !consists_of(&group, NEUTRAL) {
        Owner::Doubtful(title.group.clone())
    } else {
        let other = neighbour(titles, place).or_else(|| last_named_person(titles, place));
        other.map_or(Owner::Borrower, |it| Owner::Doubtful(it.text.clone()))
    }
}

/// Whether a cell above the titles is the heading of a group of columns, not a part of a caption.
pub(crate) fn is_group_heading(title: &Title) -> bool {
    const MAX_HEADING_CHARS: usize = 6;
    title.is_about_others()
        || is_borrowers_group(title.whole())
        || (title.whole().chars().count() <= MAX_HEADING_CHARS
            && has_word(title.whole(), "信息 资料"))
}

fn is_borrowers_group(group: &str) -> bool {
    has_word(group, BORROWERS) && consists_of(group, &format!("{BORROWERS} {NEUTRAL}"))
}

fn names_other(title: &str) -> bool {
    has(title, OTHER_PEOPLE)
        || [RELATIVES, STAFF, ORGANISATIONS]
            .iter()
            .any(|it| has_word(title, it))
}

/// The column of another person that an identifier follows, as in "保证人, 性别, 身份证号".
fn neighbour(titles: &[Title], place: usize) -> Option<&Title> {
    let own = &titles[place];
    let id_type = identifier(&own.own);
    let is_phone = id_type == Some(IdType::Phone);
    if id_type == Some(IdType::Device) {
        return None;
    }

    let mut has_document = false;
    for (left, title) in titles[..place].iter().enumerate().rev() {
        let text = title.own.as_str();
        if title.group != own.group {
            return None;
        }
        // A mark or a count names nobody.
        if has_word(text, "是否 有无 人数 子女数") {
            continue;
        }

        let column_type = title::identifier(text);
        let is_theirs = if has_word(text, "关系 relation") {
            true
        } else if has_word(text, STAFF) {
            // Lists name the phones of staff, but not their documents.
            is_phone && !has_document && column_type.is_none()
        } else if has_word(text, ORGANISATIONS) {
            let may_be_landline = is_phone && !has_word(&own.own, "手机 mobile");
            may_be_landline && !has_document && column_type.is_none()
        } else if names_other(text) {
            // Somebody whose phone has its own title does not have a second one without.
            !has_word(text, "方式 类型 金 额 物 合同 type amount")
                && column_type.is_none_or(|it| Some(it) != id_type)
        } else if has_word(text, BORROWERS) {
            false
        } else if is_second_name(titles, left) {
            true
        } else if column_type.is_some() || has_word(text, ATTRIBUTES) {
            has_document |= column_type.is_some_and(IdType::is_document);
            continue;
        } else {
            text.trim_end_matches("姓名")
                .trim_end_matches("名称")
                .ends_with(['人', '员'])
        };
        return is_theirs.then_some(title);
    }
    None
}

/// The other person who was named last before an identifier, however many columns lie between,
/// unless the borrower has been named since.
fn last_named_person(titles: &[Title], place: usize) -> Option<&Title> {
    let own = &titles[place];
    let id_type = identifier(&own.own).filter(|it| *it != IdType::Device)?;
    let first_name = titles
        .iter()
        .position(|it| is_name(&it.own) || is_borrowers_name(&it.own));
    let is_borrowers = |at: usize| {
        let text = &titles[at].own;
        Some(at) == first_name
            || is_borrowers_name(text)
            || (has_word(text, BORROWERS) && identifier(text).is_some() && !names_other(text))
    };
    let mut before = (0..place)
        .rev()
        .take_while(|at| titles[*at].group == own.group && !is_borrowers(*at));
    let person = before.find(|at| is_party(&titles[*at].own) || is_second_name(titles, *at))?;
    let has_own_column = titles[person..place]
        .iter()
        .any(|it| names_party(&it.own) && identifier(&it.own) == Some(id_type));
    (!has_own_column && first_name != Some(place + 1)).then(|| &titles[person])
}

/// Whether a folded title mentions a guarantor, a relative or a contact person.
pub fn names_party(title: &str) -> bool {
    has_word(title, PARTIES) || has_word(title, RELATIVES)
}

/// Whether a folded title mentions the borrower, or is that of a plain name.
pub fn names_borrower(title: &str) -> bool {
    is_name(title) || is_borrowers_group(title) || is_borrowers_name(title)
}

/// Whether a folded title mentions one of the lender's staff.
pub fn names_staff(title: &str) -> bool {
    has_word(title, STAFF)
}

/// Whether a column holds the name of a guarantor, a relative or a contact person.
fn is_party(title: &str) -> bool {
    const QUALIFIERS: &str = "姓名 名称 名字 紧急 连带 责任 主 的 第 一 二 三 1 2 3 full name s";
    names_party(title)
        && consists_of(
            title,
            &[PARTIES, RELATIVES, BORROWERS, QUALIFIERS].join(" "),
        )
}

fn identifier(title: &str) -> Option<IdType> {
    title::identifier(title)
        .or_else(|| has_word(title, "联系方式 tel cell").then_some(IdType::Phone))
        .or_else(|| {
            (title == "id" || has_word(title, "idno identity residentid citizenid"))
                .then_some(IdType::IdNumber)
        })
}

/// Whether a column holds the name of a private person, and comes after the borrower's name.
fn is_second_name(titles: &[Title], place: usize) -> bool {
    let text = &titles[place].own;
    let is_other = text.ends_with("姓名")
        && ![
            BORROWERS,
            STAFF,
            "英文 中文 拼音 曾用 真实 证件 身份证 账户 开户",
        ]
        .iter()
        .any(|it| has_word(text, it));
    (is_name(text) || is_other)
        && titles[..place]
            .iter()
            .any(|it| is_name(&it.own) || is_borrowers_name(&it.own))
}

fn is_name(title: &str) -> bool {
    ["姓名", "名字", "name", "fullname"].contains(&title)
}

fn is_borrowers_name(title: &str) -> bool {
    has_word(title, "姓名 名称 name 借款人")
        && consists_of(title, &format!("{BORROWERS} 姓名 名称 name"))
}
