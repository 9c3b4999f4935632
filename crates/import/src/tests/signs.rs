//! A draft proposes checks for columns and remarks that are not reported, and those count against a row.

use super::agreement::outcome;
use super::drafts::accepted;
use super::{ID, book, loan_list, loans, options, refused_lines, source, workbook_source};
use crate::loans::{LoanList, Options};
use crate::{Kind, Map};

#[test]
fn signs_of_default_refuse_a_repayment() {
    for (titles, cells) in [
        ("逾期天数,最早未还日期", "0,2026-03-01"),
        ("逾期天数,欠息起始日", "0,20260301"),
        ("dpd,Oldest Unpaid Due Date", "0,2026-03-01"),
        ("dpd,Account Arrears", "0,800"),
        ("dpd,CO_FLAG", "0,Y"),
        ("状态,备注", "结清,尚有5000元未还"),
        ("状态,备注", "结清,客户无力还款仍欠5000元"),
        ("状态,备注", "结清,本金已还清仍欠利息"),
        ("逾期天数,实际还款人", "0,担保人"),
        ("逾期天数,应计非应计标志", "0,非应计"),
        (
            "dpd,到期日,余额,展期到期日,是否展期",
            "0,2024-01-01,900,2025-01-01,是",
        ),
        ("dpd,到期日,余额,是否允许展期", "0,2024-01-01,900,是"),
        ("状态,回购金额", "结清,8200"),
        ("状态,结清类型", "结清,逾期回购"),
        ("状态,还款方式", "结清,担保代偿"),
        ("状态,还款来源", "结清,担保公司"),
        ("状态,备注", "结清,担保人代还"),
        ("状态,备注", "结清,利息挂账"),
        ("逾期天数,表外利息", "0,8200"),
        ("逾期天数,备注", "0,仍欠息3个月"),
        ("逾期天数,会计科目", "0,逾期贷款"),
        ("逾期天数,已核销金额,未核销金额", "0,500,8000"),
        ("dpd,Non-accrual", "0,1"),
        ("dpd,Unpaid Interest", "0,412.33"),
        ("逾期天数,诉讼状态", "0,执行中"),
        ("逾期天数,催收情况", "0,已申请强制执行"),
        ("dpd,Queue", "0,In litigation"),
        ("状态,利息余额", "结清,412.33"),
        ("status,Outstanding Fees", "settled,80"),
        ("状态,备注", "结清,本金已还，仍欠利息"),
        ("逾期天数,备注", "0,客户无力偿还，担保公司已代偿"),
    ] {
        let got = outcome(titles, cells);
        let title = titles.split(',').nth(1).expect("two titles");
        assert!(
            got.contains(&format!("contradicts {title} ")),
            "{titles}: {got}"
        );
    }
}

#[test]
fn signs_that_the_person_owes_nothing_refuse_a_flag() {
    for (title, cell) in [
        ("备注", "身份被冒用"),
        ("备注", "经核实非本人申请，已报案"),
        ("逾期原因", "冒名贷款"),
        ("风险标签", "伪冒"),
        ("备注", "客户反映身份被非法冒用"),
        ("备注", "冒名贷款已报风险部"),
        ("备注", "本金已结清，利息已结清"),
        ("放款结果", "放款失败"),
        ("冲正标志", "是"),
        ("是否冒名贷款", "是"),
        ("Notes", "Victim of identity theft"),
        ("备注", "已于5月20日全部结清，无欠款"),
        ("催收记录", "\"5/3 无人接听\n5/20 已结清\""),
    ] {
        let got = outcome(&format!("逾期天数,{title}"), &format!("95,{cell}"));
        assert!(
            got.contains(&format!("contradicts {title} ")),
            "{cell}: {got}"
        );
    }
}

#[test]
fn a_remark_that_a_wrong_guess_of_the_encoding_has_garbled_refuses_its_row() {
    let text = format!(
        "loan,id_number,days_overdue,remark\nA,{ID},95,身份被冒用\nB,{ID},95,\nC,{ID},95,电话无人接听"
    );
    // The last character is cut, which rules out UTF-8.
    let bytes = [&text.as_bytes()[..text.len() - 1], b"\n"].concat();
    let list = loan_list(workbook_source(bytes), &Map::default()).expect("a table");
    assert_eq!(refused_lines(&list.input), [2, 4]);
    let cause = list.input.rows.cause(0).expect("a cause").to_string();
    assert!(cause.contains("save it again as UTF-8"), "{cause}");
}

#[test]
fn similar_wording_refuses_nothing() {
    for (titles, cells, expected) in [
        ("逾期天数,本金余额,未还利息", "95,0,3000", "Overdue 95"),
        (
            "dpd,Principal Balance,Interest Due",
            "95,0,3000",
            "Overdue 95",
        ),
        (
            "逾期天数,到期日,展期到期日,贷款余额",
            "0,2026-01-01,2027-01-01,5000",
            "Current 0",
        ),
        (
            "逾期天数,到期日,备注,贷款余额",
            "0,2026-01-01,已展期,5000",
            "Current 0",
        ),
        (
            "逾期天数,尚欠本金,优惠券核销金额,逾期金额",
            "0,8200,20,0E-02",
            "Current 0",
        ),
        ("逾期天数,委案逾期天数,入催账龄", "0,95,M4", "Current 0"),
        ("逾期天数,增信措施,接听人", "95,保证人,担保人", "Overdue 95"),
        (
            "逾期天数,下一还款日,额度状态",
            "0,2026-06-20,正常",
            "Current 0",
        ),
        ("逾期天数,备注", "95,他行贷款已结清", "Overdue 95"),
        ("逾期天数,备注", "95,本金已还清，欠息", "Overdue 95"),
        ("状态,备注", "结清,欠息已还清", "Settled 0"),
        ("状态,备注", "结清,父亲代还，无欠息", "Settled 0"),
        (
            "逾期天数,反欺诈,备注",
            "95,未命中伪冒规则,伪冒风险低",
            "Overdue 95",
        ),
        (
            "dpd,Notes",
            "95,No evidence of identity theft",
            "Overdue 95",
        ),
        (
            "状态,备注,还款前剩余本金",
            "结清,本金及欠息全部收回,5000",
            "Settled 0",
        ),
        (
            "dpd,应计非应计标志,Accrued Unpaid Interest",
            "0,应计,41.2",
            "Current 0",
        ),
        (
            "dpd,公证类型,未还本金起息日",
            "0,强制执行,2026-04-20",
            "Current 0",
        ),
        (
            "逾期天数,备注",
            "95,客户称已还清，经核实未到账",
            "Overdue 95",
        ),
        (
            "状态,第二还款来源,备注",
            "结清,抵押担保,未还金额0",
            "Settled 0",
        ),
        ("逾期天数,会员等级", "0,M2", "Current 0"),
        ("逾期天数,是否支持转让", "0,是", "Current 0"),
        ("逾期天数,账龄", "0,M12", "Current 0"),
        ("逾期天数,账龄", "5,M12", "Overdue 5"),
        ("逾期天数,账龄,放款日期", "0,M4,2026-01-20", "Current 0"),
        (
            "逾期天数,最早未还日期,首次逾期日期",
            "0,2026-06-01,2025-03-01",
            "Current 0",
        ),
        ("逾期天数,利息余额,剩余利息", "0,412.33,900", "Current 0"),
        (
            "状态,诉讼状态,剩余额度,剩余期数,存款余额",
            "结清,执行中,900,3,20",
            "Settled 0",
        ),
        ("逾期天数,备注", "0,尚欠本金5000元，正常还款", "Current 0"),
        ("逾期天数,备注", "95,非本人接听", "Overdue 95"),
        ("逾期天数,备注,是否冒名", "95,已排除冒名,否", "Overdue 95"),
        ("逾期天数,备注", "95,本金已结清，利息未还", "Overdue 95"),
        ("逾期天数,备注", "95,客户承诺，下周一次性结清", "Overdue 95"),
    ] {
        assert_eq!(outcome(titles, cells), expected, "{titles}: {cells}");
    }
}

#[test]
fn a_doubtful_cell_is_named_in_a_warning() {
    for (titles, cells) in [
        ("期次,还款状态", "3,已结清"),
        ("应收利息,状态", "3000,结清"),
        ("催收状态,逾期天数", "委外催收中,0"),
    ] {
        let text = format!("借据号,身份证号,{titles}\nA,ID,{cells}\n");
        let rows = loans(&text, &Map::default()).expect(titles).rows;
        let remarks = rows.remarks();
        let cause = remarks.first().map(|it| it.cause.to_string());
        let named = cause.as_ref().and_then(|it| it.split(':').next());
        assert_eq!(
            (rows.counts().applied, named),
            (1, titles.split(',').next())
        );
    }
}

#[test]
fn an_amount_or_loan_date_that_is_left_out_gets_a_warning_and_refuses_nothing() {
    for (titles, cells, expected) in [
        ("balance", "0;1500.50", ""),
        ("balance", "0;n/a", ""),
        ("balance", "0;$ -", ""),
        ("balance", "0;1500,50", "decimal_mark"),
        ("balance", "9;1.500,50", "decimal_mark"),
        ("balance", "9;1\u{a0}500,50", "decimal_mark"),
        ("balance", "9;0,00", "decimal_mark"),
        ("balance", "0;1.500", "decimal_mark"),
        ("balance", "0;about 1500", "like 1234.50"),
        ("balance", "0;-1500", "negative"),
        ("balance", "0;#DIV/0!", "damaged"),
        ("balance;CCY", "0;1500;USD", "another currency"),
        ("贷款余额;本金余额", "0;1500;1400", "several columns"),
        ("balance", "0;1500\nA;ID;0;1400", "several rows"),
        ("overdue_amount", "9;inf", "like 1234.50"),
        ("overdue_amount;欠息", "9;500;#N/A", "damaged"),
        ("granted_at", "0;2026-07-01", "after the date"),
        (
            "granted_at",
            "0;2026-01-01\nA;ID;0;2026-02-01",
            "rows differ",
        ),
    ] {
        let text = format!("loan;id_number;days_overdue;{titles}\nA;ID;{cells}\n");
        let rows = loans(&text, &Map::default()).expect(titles).rows;
        let got = rows
            .remarks()
            .first()
            .map_or_default(|it| it.cause.to_string());
        assert!(
            got.contains(expected) && got.is_empty() == expected.is_empty(),
            "{text}{got}"
        );
        assert_eq!(rows.counts().applied, 1, "{text}");
    }
}

#[test]
fn trusting_the_given_date_turns_a_date_column_into_a_warning() {
    let list = source("借据号,身份证号,dpd,数据月份\nA,ID,0,202602\n");
    let options = Options {
        trust_as_of: true,
        ..options()
    };
    let map = accepted(&list, Kind::Loans, &Map::default());
    let rows = LoanList::read(list, &map, options, &|_| ())
        .expect("a table")
        .input
        .rows;
    assert_eq!((rows.counts().applied, rows.remarks().len()), (1, 1));
}

#[test]
fn a_failed_payout_is_not_recorded() {
    let text = "借据号,身份证号,放款日期,放款结果\nA,ID,2026-05-01,失败\n";
    let book = book(text, None).expect("a table");
    let cause = book.input.rows.cause(0).expect("it is refused").to_string();
    assert!(cause.ends_with("the loan was not paid out"), "{cause}");
}

#[test]
fn a_sheets_name_can_give_a_date() -> Result<(), rust_xlsxwriter::XlsxError> {
    for (name, warnings) in [("5月明细", 0), ("2026年2月", 1)] {
        let mut workbook = rust_xlsxwriter::Workbook::new();
        let rows = [
            ["借据号", "身份证号", "逾期天数", "逾期金额"],
            ["A", ID, "95", "8"],
        ];
        workbook
            .add_worksheet()
            .set_name(name)?
            .write_row_matrix(0, 0, rows)?;
        let file = workbook_source(workbook.save_to_buffer()?);
        let list = loan_list(file, &Map::default()).expect("a table");
        assert_eq!(list.input.warnings.len(), warnings, "{name}");
    }
    Ok(())
}
