//! Whose identifiers a row has, and which of them are used.

use interlock_record::Country;

use super::{ID, customers, loan_list, refused_lines, source, source_in};
use crate::guess::draft::{ColumnDoubt, DraftColumn};
use crate::{Draft, Kind, Map, RowOutcome};

const OTHER: &str = "932682198501010017";
const PHONE: &str = "13912345678";

/// The identifiers of the first loan, `?` if the draft asks whose one is, and its remarks.
fn read(header: &str, row: &str) -> String {
    let row = row.replace("OTHER", OTHER).replace("PHONE", PHONE);
    let file = source(&format!("{header}\n{row}\n"));
    let draft = Draft::read(&file, Kind::Loans, &Map::default()).expect(header);
    let is_doubted = |it: &DraftColumn| matches!(it.doubt, Some(ColumnDoubt::Owner(_)));
    let list = match loan_list(file, &Map::default()) {
        Ok(list) => list,
        Err(error) => return error.to_string(),
    };
    let borrower = list.states().next().map_or_default(|it| it.borrower);
    let mut parts: Vec<_> = borrower
        .iter()
        .map(|(id_type, value)| format!("{id_type}={value}"))
        .collect();
    parts.extend(draft.columns.iter().any(is_doubted).then(|| "?".to_owned()));
    parts.extend(
        list.input
            .rows
            .remarks()
            .iter()
            .map(|it| it.cause.to_string()),
    );
    parts
        .join(" ")
        .replace(ID, "ID")
        .replace(OTHER, "OTHER")
        .replace(PHONE, "PHONE")
}

#[test]
fn group_headings_and_neighbours_say_whose_an_identifier_is() {
    for (header, row, expected) in [
        (
            "借据号,dpd,借款人,,抵押人,\n借据号,dpd,姓名,手机号,姓名,身份证号",
            "甲,PHONE,乙,OTHER",
            "PHONE=PHONE",
        ),
        (
            "借据号,dpd,借款人,,产权人,\n借据号,dpd,姓名,手机号,姓名,身份证号",
            "甲,PHONE,乙,OTHER",
            "PHONE=PHONE ?",
        ),
        (
            "借据号,dpd,借款人,抵押人,2026年评级\n借据号,dpd,手机号,身份证号,2026年评级",
            "PHONE,OTHER,A",
            "PHONE=PHONE",
        ),
        (
            "借据号,dpd,基本信息,\n借据号,dpd,姓名,身份证号",
            "甲,ID",
            "ID_NUMBER=ID",
        ),
        (
            "借据号,dpd,身份证号,客户经理,联系电话",
            "ID,丙,PHONE",
            "ID_NUMBER=ID ?",
        ),
        (
            "借据号,dpd,身份证号,工作单位,电话",
            "ID,某厂,PHONE",
            "ID_NUMBER=ID ?",
        ),
        (
            "借据号,dpd,身份证号,联系人,关系,手机号",
            "ID,丙,母亲,PHONE",
            "ID_NUMBER=ID ?",
        ),
        (
            "借据号,dpd,手机号,保证人,性别,身份证号",
            "PHONE,乙,男,OTHER",
            "PHONE=PHONE ?",
        ),
        (
            "借据号,dpd,客户姓名,手机号,姓名,身份证号",
            "甲,PHONE,乙,OTHER",
            "PHONE=PHONE ?",
        ),
        (
            "借据号,dpd,客户经理,身份证号,手机号",
            "丙,ID,PHONE",
            "ID_NUMBER=ID PHONE=PHONE",
        ),
        (
            "借据号,dpd,手机号,第二借款人,身份证号",
            "PHONE,乙,OTHER",
            "PHONE=PHONE ?",
        ),
        (
            "借据号,dpd,Phone,Co-applicant,Id Number",
            "PHONE,Y,OTHER",
            "PHONE=PHONE ?",
        ),
        (
            "借据号,dpd,Id Number,Next of Kin,Mobile",
            "ID,Y,PHONE",
            "ID_NUMBER=ID ?",
        ),
        (
            "借据号,dpd,手机号,配偶姓名,国籍,身份证号",
            "PHONE,乙,中国,OTHER",
            "PHONE=PHONE ?",
        ),
        (
            "借据号,dpd,手机号,保证人,担保方式,身份证号",
            "PHONE,乙,连带,OTHER",
            "PHONE=PHONE ?",
        ),
        (
            "借据号,dpd,手机号,配偶,工作单位,学历,证件号",
            "PHONE,乙,某厂,本科,OTHER",
            "PHONE=PHONE ?",
        ),
        (
            "借据号,dpd,Phone,Guarantor 1,Income,Id No",
            "PHONE,Y,9,OTHER",
            "PHONE=PHONE ?",
        ),
        (
            "借据号,dpd,保证人,客户名称,国籍,身份证号",
            "乙,甲,中国,ID",
            "ID_NUMBER=ID",
        ),
        (
            "借据号,dpd,保证人,产品,身份证号,客户名称",
            "乙,A,ID,甲",
            "ID_NUMBER=ID",
        ),
        (
            "借据号,dpd,保证人,保证人身份证号,产品,身份证号",
            "乙,OTHER,A,ID",
            "ID_NUMBER=ID",
        ),
        (
            "借据号,dpd,担保公司,产品,身份证号",
            "某公司,A,ID",
            "ID_NUMBER=ID",
        ),
        (
            "借据号,dpd,客户经理,姓名,手机号",
            "丙,甲,PHONE",
            "PHONE=PHONE",
        ),
        (
            "借据号,dpd,客户姓名,手机号,户主姓名,身份证号",
            "甲,PHONE,乙,OTHER",
            "PHONE=PHONE ?",
        ),
        ("借据号,dpd,户主姓名,身份证号", "甲,ID", "ID_NUMBER=ID"),
        (
            "借据号,dpd,身份证号,销售顾问,联系电话",
            "ID,丙,PHONE",
            "ID_NUMBER=ID ?",
        ),
        ("借据号,dpd,姓名,子女数,手机号", "甲,2,PHONE", "PHONE=PHONE"),
        (
            "借据号,dpd,姓名,是否本行员工,手机号",
            "甲,否,PHONE",
            "PHONE=PHONE",
        ),
        (
            "借据号,dpd,手机号,法定代表人,是否本地,身份证号",
            "PHONE,乙,是,OTHER",
            "PHONE=PHONE ?",
        ),
        ("借据号,dpd,录入人,身份证号", "丙,ID", "ID_NUMBER=ID"),
        ("借据号,dpd,被执行人,身份证号", "甲,ID", "ID_NUMBER=ID"),
        ("借据号,dpd,担保方式,身份证号", "信用,ID", "ID_NUMBER=ID"),
        ("借据号,dpd,机构名称,手机号", "某支行,PHONE", "PHONE=PHONE"),
        ("借据号,dpd,保证人,借款人身份证号", "乙,ID", "ID_NUMBER=ID"),
        (
            "借据号,dpd,身份证号,紧急联系人电话,保证人证件号码",
            "ID,PHONE,OTHER",
            "ID_NUMBER=ID",
        ),
        (
            "借据号,dpd,身份证号,还款账号",
            "ID,6299991234567890122",
            "ID_NUMBER=ID",
        ),
    ] {
        assert_eq!(read(header, &format!("L,40,{row}")), expected, "{header}");
    }
}

#[test]
fn the_document_type_says_what_a_number_is() {
    for (cells, expected) in [
        ("居民身份证,ID", "ID_NUMBER=ID"),
        (",ID", "ID_NUMBER=ID"),
        (
            "港澳居民来往内地通行证,H09990001",
            "TRAVEL_PERMIT=H09990001",
        ),
        ("台胞证,09990001", "TRAVEL_PERMIT=09990001"),
        ("护照,USA 123456789", "PASSPORT=USA 123456789"),
        ("身份证,11010519491231002Ⅹ", "ID_NUMBER=ID"),
        ("身份证,11010519491231002×", "ID_NUMBER=ID"),
        (
            "身份证,11010519491231002*",
            "证件号码: this value is masked",
        ),
    ] {
        let got = read("借据号,dpd,证件类型,证件号码", &format!("L,40,{cells}"));
        assert!(got.starts_with(expected), "{cells}: {got}");
    }
    let header = "借据号,dpd,证件号码,保证人,证件类型,保证人证件号码";
    assert_eq!(read(header, "L,40,ID,某公司,营业执照,1"), "ID_NUMBER=ID");
}

#[test]
fn a_bad_optional_cell_costs_no_row_with_a_valid_document() {
    let header = "借据号,dpd,身份证号,手机号";
    for phone in [
        "空号",
        "PHONE/PHONE",
        "PHONE（本人）",
        "8765432",
        "11111111111",
        "139****5678",
        "1.39E+10",
    ] {
        let got = read(header, &format!("L,40,ID,{phone}"));
        assert!(
            got.starts_with("ID_NUMBER=ID 手机号: this cell is left out"),
            "{phone}: {got}"
        );
        let input = customers(&format!("客户号,身份证号,手机号\nC,ID,{phone}\n"));
        assert_eq!(input.rows.remarks()[0].fate, RowOutcome::Applied, "{phone}");
    }
    assert!(
        read(header, "L,40,1101**********002X,PHONE").starts_with("身份证号: this value is masked")
    );
    // The node refuses this one.
    assert_eq!(read(header, "L,40,123,PHONE"), "ID_NUMBER=123 PHONE=PHONE");
}

#[test]
fn a_guarantors_row_is_skipped_and_leaves_the_borrowers_alone() {
    let text = format!(
        "合同编号,客户角色,身份证号,逾期天数\nA,保证人,{OTHER},95\nA,主借款人,ID,95\nB,3,ID,95\n"
    );
    let list = loan_list(source(&text), &Map::default()).expect("a table");
    let lines: Vec<_> = list.states().map(|it| it.line).collect();
    assert_eq!((lines, refused_lines(&list.input)), (vec![3], vec![4]));
}

#[test]
fn a_section_of_guarantors_is_skipped() {
    let text = format!(
        "借据号,身份证号,逾期天数\n一、保证贷款,,\nA,ID,95\n二、担保人名单,,\nB,{OTHER},95\n"
    );
    let list = loan_list(source(&text), &Map::default()).expect("a table");
    assert_eq!(list.states().map(|it| it.line).collect::<Vec<_>>(), [3]);
}

#[test]
fn refused_rows_keep_their_group_headings() {
    let text =
        format!("借据号,dpd,借款人信息,抵押人\n借据号,dpd,身份证号,身份证号\nA,soon,ID,{OTHER}\n");
    let mut refused = Vec::new();
    let first = loan_list(source(&text), &Map::default()).expect("a table");
    first
        .input
        .write_refused(&mut refused, ToString::to_string)
        .expect("memory is writable");
    let corrected = String::from_utf8(refused)
        .expect("UTF-8")
        .replacen("soon", "40", 1);
    let second = loan_list(source(&corrected), &Map::default()).expect("a table");
    assert_eq!(
        second.input.layout.sheets[0].columns,
        first.input.layout.sheets[0].columns
    );
    assert_eq!(
        (second.states().count(), second.input.has_questions()),
        (1, false)
    );
}

#[test]
fn other_wordings_of_a_role_are_understood() {
    for (title, cell, cause) in [
        ("身份", "担保人", "not about the borrower"),
        ("身份", "共同借款人", "not about the borrower"),
        ("capacity", "Guarantor", "not about the borrower"),
        ("责任类型", "连带保证", "not about the borrower"),
        ("是否担保人", "是", "not about the borrower"),
        ("Relationship", "Authorized User", "not about the borrower"),
        ("Capacity", "Surety", "not about the borrower"),
        ("与借款人关系", "配偶", "not about the borrower"),
        ("借款人类型", "共借", "not about the borrower"),
        ("是否主借款人", "否", "not about the borrower"),
        ("主附卡标志", "附属卡", "not about the borrower"),
        ("关系", "担保", "not about the borrower"),
        ("与客户关系", "母亲", "not about the borrower"),
        ("客户类型", "企业", "not a person"),
    ] {
        let got = read(
            &format!("借据号,dpd,身份证号,{title}"),
            &format!("L,40,ID,{cell}"),
        );
        assert!(got.starts_with(title) && got.ends_with(cause), "{got}");
    }
}

#[test]
fn a_contacts_relationship_does_not_skip_the_borrowers_row() {
    for (titles, cells, expected) in [
        ("联系人,与借款人关系", "乙,担保人", "ID_NUMBER=ID"),
        ("第三方,与借款人关系", "乙,配偶", "ID_NUMBER=ID"),
        ("Contact,Relationship", "Y,Guarantor", "ID_NUMBER=ID"),
        ("推荐人,关系", "乙,朋友", "ID_NUMBER=ID"),
        (
            "客户姓名,客户经理姓名,担保人数,关系",
            "甲,乙,1,保证人",
            "not about the borrower",
        ),
        ("还款身份", "保证人", "not about the borrower"),
        (
            "被执行人,与借款人关系",
            "乙,保证人",
            "not about the borrower",
        ),
        (
            "经办人,与借款人关系",
            "丙,配偶",
            "the row is not about the borrower",
        ),
    ] {
        let got = read(
            &format!("借据号,dpd,身份证号,{titles}"),
            &format!("L,40,ID,{cells}"),
        );
        assert!(got.ends_with(expected), "{titles}: {got}");
    }
}

#[test]
fn a_chinese_landline_is_refused_only_beside_an_unread_foreign_number() {
    for (cells, expected) in [
        ("9901011203250001,", "read as a landline in China"),
        ("L-1,2026011203250001", "read as a landline in China"),
        ("L-1,9901011203250001", "seems to be from IDN"),
        ("L-1,6299991203250011", "read as a landline in China"),
        ("L-1,6299991203250010", "seems to be from IDN"),
    ] {
        let found = read(
            "loan,other,phone,days_overdue",
            &format!("{cells},0851-99000001,95"),
        );
        assert!(found.contains(expected), "{cells}: {found}");
    }
}

#[test]
fn doubtful_kenyan_numbers_are_not_silently_taken() {
    for (cells, expected) in [
        ("99000002,Kenyan", None),
        ("99000002.0,KE", None),
        ("UGA 99000002,Uganda", None),
        ("99000002,Uganda", Some("which country")),
        ("\"1,500,000\",", Some("an amount")),
        ("1500000.00,", Some("an amount")),
        ("125000,", Some("an amount")),
        ("700000002,", Some("a mobile number")),
    ] {
        let text = format!("loan,id_number,passport_country,days_overdue\nL-1,{cells},95\n");
        let list = loan_list(source_in(Country::KENYA, &text), &Map::default()).expect(cells);
        let causes: String = list
            .input
            .rows
            .remarks()
            .iter()
            .map(|it| it.cause.to_string())
            .collect();
        assert!(
            expected.map_or(causes.is_empty(), |it| causes.contains(it)),
            "{cells}: {causes}"
        );
    }
}
