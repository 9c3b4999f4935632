//! A row is checked against the rest of itself, and a list against its own date.

use interlock_record::ActivityKind;

use super::{book, loan_list, loans, refused_lines, source};
use crate::loans::Amounts;
use crate::{Map, RowOutcome};

/// What one loan with these further columns is reported as, or why it is not.
pub(super) fn outcome(titles: &str, cells: &str) -> String {
    let text = format!("借据号,身份证号,{titles}\nL-1,ID,{cells}\n");
    let list = match loan_list(source(&text), &Map::default()) {
        Ok(list) => list,
        Err(error) => return error.to_string(),
    };
    match list.states().next() {
        Some(loan) => format!("{:?} {}", loan.status, loan.days_overdue),
        None => list.input.rows.cause(0).expect("a cause").to_string(),
    }
}

#[test]
fn cells_that_agree_give_the_state() {
    for (titles, cells, expected) in [
        ("逾期天数,欠息天数", "0,120", "Overdue 120"),
        ("本金逾期天数,利息逾期天数", "0,62", "Overdue 62"),
        (
            "本金逾期天数（天）,利息逾期天数（天）",
            "95,5",
            "Overdue 95",
        ),
        ("dpd,interest days overdue", "3,33", "Overdue 33"),
        ("本金逾期天数,利息逾期天数", "0,0", "Current 0"),
        (
            "逾期天数,历史最大逾期天数,上月逾期金额,逾期次数,逾期利率",
            "0,95,800,3,18",
            "Current 0",
        ),
        ("当前逾期天数,逾期天数", "0,30", "Current 0"),
        (
            "逾期天数,逾期金额,贷款余额,五级分类,逾期阶段",
            "0,0.00,5000,关注,M0",
            "Current 0",
        ),
        ("逾期天数,逾期本金,表内欠息", "62,0,412.33", "Overdue 62"),
        ("逾期天数,五级分类", "5,正常", "Overdue 5"),
        ("逾期天数,是否转让", "0,是", "Sold 0"),
        ("逾期天数,债权转让日期", "0,2026-05-20", "Sold 0"),
        (
            "逾期天数,转让日期,是否可转让",
            "40,2026-07-01,是",
            "Overdue 40",
        ),
        ("逾期天数,是否核销,是否转让", "400,是,否", "WrittenOff 400"),
        ("逾期天数,是否核销,是否转让", "400,Y,Y", "Sold 400"),
        (
            "逾期天数,是否核销,放款日期",
            "400,是,2025-05-01",
            "WrittenOff 400",
        ),
        ("逾期天数,上月分类,联系人关系", "0,次级,担保人", "Current 0"),
        ("逾期天数,核销金额", "40,0", "Overdue 40"),
        ("逾期天数,是否结清,五级分类", "0,是,次级", "Settled 0"),
        ("逾期天数,放款日期", "31,2026-05-01", "Overdue 31"),
        ("逾期天数,催收备注", "40,已还清第3期", "Overdue 40"),
        ("逾期天数,备注", "40,承诺下周还清", "Overdue 40"),
        ("逾期天数,是否出表,账龄", "0,否,M0", "Current 0"),
        (
            "逾期天数,账龄,产品,是否可出表,是否有不良记录",
            "0,14,M3,是,是",
            "Current 0",
        ),
        (
            "逾期天数,出表状态,出表日期,不良贷款余额",
            "0,表内,,0.00",
            "Current 0",
        ),
        ("逾期天数,逾期金额,贷款余额", "5,-500,-5000.00", "Overdue 5"),
        ("逾期天数,逾期金额(万元)", "5,0.00", "Overdue 5"),
        ("逾期天数,欠息天数,转让状态", "5,未欠息,自持", "Overdue 5"),
        ("状态,逾期金额,逾期罚息", "结清,0,35.2", "Settled 0"),
        ("逾期天数,贷款余额", "0,1.2E+07", "Current 0"),
        ("逾期天数,账龄", "62,M2", "Overdue 62"),
        ("逾期天数,账龄", "900,M7", "Overdue 900"),
        ("逾期天数,账龄", "400,M2+", "Overdue 400"),
        ("逾期天数,是否出表", "400,是", "Overdue 400"),
        ("当前逾期天数,逾期天数", "5,120", "Overdue 5"),
        ("逾期天数,是否债转", "0,是", "Sold 0"),
        ("逾期天数,是否批量转让", "0,Y", "Sold 0"),
        (
            "逾期天数,转让日期,受让方",
            "95,2026-07-01,bolt",
            "Overdue 95",
        ),
        ("逾期天数,核销状态", "95,申请中", "Overdue 95"),
        ("dpd,Buyer", "95,John Smith", "Overdue 95"),
        ("dpd,buyer", "95,bolt", "Sold 95"),
        ("dpd,ChargeOffAmt", "0,900", "WrittenOff 0"),
        ("dpd,Notes", "95,has not paid in full", "Overdue 95"),
        ("dpd,Notes", "95,hasn't paid in full", "Overdue 95"),
        ("dpd,Notes", "0,late fee written off", "Current 0"),
        (
            "dpd,Bucket,Score Bucket,账龄",
            "0,0-30,31-60,7-12",
            "Current 0",
        ),
        ("status,Balance", "paid off,$0.00", "Settled 0"),
        ("逾期天数,处置进展", "0,已还清欠款", "Current 0"),
        ("逾期天数,联系人,与借款人关系", "95,乙,配偶", "Overdue 95"),
        ("逾期天数,与借款人关系", "95,本人", "Overdue 95"),
    ] {
        assert_eq!(outcome(titles, cells), expected, "{titles}: {cells}");
    }
}

#[test]
fn a_contradiction_refuses_the_row_and_names_both_cells() {
    for (titles, cells) in [
        ("逾期天数,逾期金额", "0,8200.00"),
        ("逾期天数,拖欠本金(万元)", "0,0.5"),
        ("逾期天数,表外欠息", "0,¥12"),
        ("逾期天数,拖欠天数", "0,45"),
        ("逾期天数,逾期期数", "0,2"),
        ("逾期天数,逾期阶段", "0,M3"),
        ("逾期天数,是否逾期", "0,是"),
        ("逾期天数,是否代偿", "0,是"),
        ("dpd,past due amount", "0,17"),
        ("逾期天数,贷款形态", "0,呆账"),
        ("逾期天数,处置结果", "0,已转让"),
        ("逾期天数,风险等级", "0,损失"),
        ("逾期天数,是否呆账", "0,是"),
        ("逾期天数,逾期起始日", "0,2026-03-01"),
        ("逾期天数,风险分类", "0,可疑类"),
        ("逾期天数,备注", "0,担保公司已代偿"),
        ("逾期天数,是否出表", "0,是"),
        ("逾期天数,出表日期", "0,2026-03-01"),
        ("逾期天数,出表状态", "0,已出表"),
        ("逾期天数,资产情况", "0,已出表"),
        ("逾期天数,是否担保代偿", "0,是"),
        ("逾期天数,保险理赔金额", "0,8000"),
        ("逾期天数,转让价格", "0,800"),
        ("逾期天数,呆滞贷款余额", "0,8000"),
        ("逾期天数,欠供期数", "0,3"),
        ("逾期天数,连续违约期数", "0,3"),
        ("逾期天数,是否违约", "0,是"),
        ("逾期天数,欠款天数", "0,45"),
        ("dpd,missed payments", "0,2"),
        ("逾期天数,风险等级", "0,可疑类"),
        ("dpd,grade", "0,Doubtful"),
        ("逾期天数,履约情况", "0,逾期"),
        ("逾期天数,账龄", "0,M1"),
        ("dpd,Aging Bucket", "0,M6+"),
        ("逾期天数,账龄", "95,M0"),
        ("逾期天数,账龄", "400,M1"),
        ("逾期天数,逾期阶段", "5,M7"),
        ("逾期天数,拖欠天数", "5,120"),
        ("状态,账龄", "结清,M4"),
        ("状态,欠息天数", "正常,120"),
        ("状态,贷款余额", "结清,300"),
        ("状态,是否转让", "结清,是"),
        ("状态,结清方式", "结清,核销"),
        ("状态,是否结清", "结清,否"),
        ("状态,是否核销", "核销,否"),
        ("借据状态,还款状态", "结清,逾期"),
        ("逾期天数,逾期金额", "95,0"),
        ("逾期天数,贷款余额", "95,0.00"),
        ("逾期天数,是否逾期", "95,否"),
        ("逾期天数,五级分类", "95,正常"),
        ("逾期天数,贷款形态", "95,结清"),
        ("逾期天数,备注", "95,已于5月20日还清"),
        ("逾期天数,放款日期", "900,2026-03-01"),
        ("逾期天数,逾期起始日", "95,2026-05-20"),
        ("逾期天数,账龄", "0,91-120天"),
        ("逾期天数,账龄", "5,91-120天"),
        ("dpd,Bucket", "0,90+ DPD"),
        ("dpd,ovd_amt", "0,800"),
        ("dpd,Closure Reason", "0,Charged off"),
        ("dpd,Close Reason", "0,Sold"),
        ("dpd,Notes", "0,Debt sold to an agency"),
        ("dpd,Notes", "95,Paid in full on 20 May"),
        ("逾期天数,还款来源", "0,保险理赔"),
        ("逾期天数,核销状态", "0,待核销"),
        ("status,Current Balance", "paid off,$5000.00"),
        ("status,Remaining Principal", "paid off,5000"),
    ] {
        let named = titles
            .split(',')
            .zip(cells.split(','))
            .map(|(title, it)| format!("{title} {it:?}"));
        let expected = named.collect::<Vec<_>>().join(" contradicts ");
        let got = outcome(titles, cells);
        assert!(got.starts_with(&expected), "{titles}: {got}");
    }
    assert!(outcome("逾期天数,到期日,余额", "0,2025-12-31,900").contains("has matured"));
    assert!(
        outcome("逾期天数,到期日,余额,是否展期", "0,2025-12-31,900,否").contains("has matured")
    );
    assert!(outcome("dpd,余额,逾期金额,应还利息", "95,0,0,300").contains("nothing is owed"));
    assert!(outcome("逾期天数,逾期金额", "0,#N/A").contains("shows an error"));
    assert!(outcome("dpd,是否转让,buyer", "95,否,bolt").contains("\"否\" contradicts buyer"));
    assert!(outcome("欠息天数", "0").contains("expected the days overdue"));
}

#[test]
fn a_map_can_ignore_a_column_or_assign_several_counts_of_days() {
    let text = "借据号,身份证号,甲,乙,逾期天数,五级分类\nA,ID,0,0,7,损失\nB,ID,3,40,7,损失\n";
    let map = "ignore = ['五级分类']\n[columns]\n'甲' = 'days_overdue'\n'乙' = 'days_overdue'";
    let list = loan_list(source(text), &Map::parse("map", map).expect("a map")).expect("a table");
    assert_eq!(
        list.states().map(|it| it.days_overdue).collect::<Vec<_>>(),
        [0, 40]
    );
}

#[test]
fn amounts_and_the_buyer_are_kept() {
    let text = "借据号,身份证号,逾期天数,贷款余额(万元),逾期总额,buyer\n\
        A,ID,40,3.25,\"1,200.505\",\nB,ID,0,,,bolt\nC,ID,9,1,5,\nC,ID,9,1,6,\n";
    let list = loan_list(source(text), &Map::default()).expect("a table");
    let states: Vec<_> = list.states().map(|it| (it.amounts, it.buyer)).collect();
    let first = Amounts {
        balance: Some(3_250_000),
        overdue: Some(120_051),
    };
    let none = Amounts::default();
    assert_eq!(
        states,
        [(first, None), (none, Some("bolt".to_owned())), (none, None)]
    );
}

#[test]
fn an_overdue_amount_is_kept_only_if_it_is_all_that_is_due() {
    for (caption, titles, cells, expected) in [
        ("", "逾期天数,逾期金额,欠息", "40,15,15", Some(1_500)),
        ("合计120万元", "逾期天数,逾期金额", "40,15", Some(1_500)),
        ("单位：万达支行", "逾期天数,逾期金额", "40,15", Some(1_500)),
        ("", "逾期天数,逾期金额,欠息", "40,0,400", None),
        ("", "逾期天数,逾期金额", "40,-500", None),
        ("", "逾期天数,逾期金额,欠息", "40,15,#N/A", None),
        ("", "逾期天数,逾期金额\n,,5,万元", "40,0.82", None),
        ("", "逾期天数,逾期金额,罚息", "40,15,400", None),
        ("", "状态,逾期金额,核销金额", "核销,15,9000", Some(900_000)),
        ("", "逾期天数,逾期金额", "40,80\nL-1,ID,40,80", None),
        ("Loans above $1000", "dpd,overdue amount", "40,8", Some(800)),
        ("", "逾期天数,逾期金额,金额单位", "40,8,万元", None),
        ("", "逾期天数,逾期金额,币种", "40,80,USD", None),
        (
            "",
            "逾期天数,逾期金额,币种,工作单位",
            "40,8,人民币,万达",
            Some(800),
        ),
        (
            "",
            "逾期天数,贷款余额(万元),逾期金额(元)",
            "40,20,8",
            Some(800),
        ),
        ("", "dpd,overdue amount", "40,1.200", None),
        ("十万元以下贷款", "逾期天数,逾期金额", "40,8", Some(800)),
        ("", "逾期天数,贷款金额,逾期金额", "40,20000,8", Some(800)),
        ("", "逾期天数,逾期金额,应收利息", "40,50,3000", None),
        ("", "逾期天数,逾期金额,剩余利息", "40,50,3000", Some(5_000)),
        ("", "dpd,Overdue Amount,CCY", "40,90,USD", None),
        ("", "逾期天数,本期逾期金额,累计逾期金额", "40,80,320", None),
        ("", "逾期天数,逾期金额（万）", "40,0.5", Some(500_000)),
        (
            "",
            "dpd,逾期金额,逾期本金,欠息,表内欠息,表外欠息",
            "40,80,50,30,20,10",
            Some(8_000),
        ),
        ("", "逾期天数,逾期金额/千", "40,8", None),
        (
            "贷款金额万元以上清单",
            "dpd,逾期金额,年收入(万元),应还利息",
            "40,5,20,300",
            Some(500),
        ),
        ("", "逾期天数,逾期金额(W)", "40,8", None),
        ("", "逾期天数,逾期金额(USD)", "40,80", None),
        (
            "",
            "逾期天数,逾期金额,欠息,罚息",
            "40,80,60,30",
            Some(17_000),
        ),
        (
            "",
            "逾期天数,逾期金额,逾期本金,欠息",
            "40,80,50,30",
            Some(8_000),
        ),
        (
            "",
            "逾期天数,逾期金额,逾期本金,欠息",
            "40,80,80,30",
            Some(11_000),
        ),
        ("", "逾期天数,逾期总额,欠息", "40,80,60", Some(8_000)),
    ] {
        let text = format!("{caption}\n借据号,身份证号,{titles}\nL-1,ID,{cells}\n");
        let list = loan_list(source(&text), &Map::default()).expect(titles);
        let amounts: Vec<_> = list.states().map(|it| it.amounts.overdue).collect();
        assert_eq!(amounts, [expected], "{text}");
    }
}

#[test]
fn headings_are_skipped_and_count_for_their_rows() {
    let text = "借据号,身份证号,逾期天数\n一、信用贷款,,\nA,ID,0\n（二）已转让贷款,,\nB,ID,0\n城关支行,,\nC,ID,0\n\
        借字第7号,,\n以下空白,,\n";
    let input = loans(text, &Map::default()).expect("a table");
    assert_eq!(
        (refused_lines(&input), input.rows.counts().skipped),
        (vec![5, 8], 4)
    );
}

#[test]
fn only_a_caption_that_clearly_gives_another_date_stops_the_import() {
    for (caption, expected) in [
        ("数据日期：2026-03-31", "stops"),
        ("数据日期：2026-06-01", "fits"),
        ("填报单位：某支行,,截止日期：2026.4.30", "stops"),
        ("统计日期,2026年4月30日,", "stops"),
        ("逾期清单（截至2026年4月30日）", "stops"),
        ("As of 2026-04-30 23:59", "stops"),
        ("数据日期：20260430", "stops"),
        ("数据日期：2026-06-01 打印日期：2026-06-09", "fits"),
        ("打印日期：2026-06-09 数据日期：2026-06-01", "fits"),
        ("打印日期：2026-04-02,,数据日期：2026-03-31", "warns"),
        ("统计日期：2026-05-01至2026-06-01", "fits"),
        ("2026年2月逾期贷款台账", "stops"),
        ("2026年5月逾期贷款台账", "fits"),
        ("2月份贷款清单", "warns"),
        ("5月份贷款清单", "fits"),
        ("逾期3月以上贷款清单", "fits"),
        ("2026年一季度末贷款清单", "stops"),
        ("2026年第二季度贷款清单", "fits"),
        ("统计期间：2026-03-01至2026-03-31", "warns"),
        ("放款起始日期：2025-01-01 截止日期：2025-06-30", "fits"),
        ("日期：2026-03-31", "warns"),
        ("制表日期：2026-03-31", "warns"),
        ("报表日期：2026-09-30", "warns"),
        ("逾期清单20260930", "warns"),
        ("统计时间：2026-06-05 09:00", "stops"),
        ("统计时间：2026-04-30", "stops"),
        ("逾期清单（2021年3月版）", "fits"),
        ("注：利率截至2026年3月1日", "fits"),
        ("报送截止日期：2026-06-15", "fits"),
        ("2026年逾期贷款台账", "fits"),
        ("2024年1月以来发放贷款清单", "fits"),
        ("放款日期：2025-01-01至2025-12-31", "fits"),
        ("打印日期：2026-08-09", "fits"),
        ("As of 31 March 2026", "stops"),
        ("\"As at: Mar 31, 2026\"", "stops"),
        ("As of 31-Mar-26", "stops"),
        ("As of 03/31/2026", "stops"),
        ("Past due as of,31st March 2026", "stops"),
        ("Period ending 2026-03-31", "stops"),
        ("Overdue report - February 2026", "stops"),
        ("Report date: 03/31/2026", "warns"),
        ("会计日期：2026.03.31", "warns"),
        ("As of 1 June 2026", "fits"),
        ("As of 31 May 2026", "warns"),
        ("As of 01/06/2026", "fits"),
        ("Delinquency report - May 2026", "fits"),
        ("List of loans granted since March 2024", "fits"),
    ] {
        let text = format!("{caption}\n借据号,身份证号,逾期天数\nA,ID,40\n");
        let got = match loans(&text, &Map::default()) {
            Ok(input) if input.warnings.is_empty() => "fits",
            Ok(_) => "warns",
            Err(error) => {
                assert!(
                    error.to_string().starts_with("f.csv:1: \""),
                    "{caption}: {error}"
                );
                "stops"
            }
        };
        assert_eq!(got, expected, "{caption}");
    }
}

#[test]
fn a_column_that_dates_the_rows_is_compared_with_the_import() {
    assert!(outcome("dpd,Snapshot Date", "0,03/31/2026").contains("more than a day away"));
    assert_eq!(outcome("dpd,Snapshot Date", "0,05/31/2026"), "Current 0");
    assert!(outcome("dpd,数据月份", "0,202602").contains("more than a month away"));
    assert_eq!(
        outcome("dpd,数据月份,统计年月", "0,2026年5月,2026-05-01"),
        "Current 0"
    );
}

#[test]
fn a_doubtful_repayment_gets_a_warning() {
    for (title, cell) in [
        ("业务日期", "20260331"),
        ("截止日期", "2026-03-31"),
        ("账龄", "M12"),
        ("未还利息", "400"),
        ("报告日期", "2026-03-31"),
        ("逾期金额", "(8200.00)"),
        ("Buyer", "Acme Recoveries"),
    ] {
        let text = format!("借据号,身份证号,逾期天数,{title}\nA,ID,0,{cell}\n");
        let rows = loans(&text, &Map::default()).expect(title).rows;
        let remarks = rows.remarks();
        assert_eq!(rows.fate(0), RowOutcome::Applied, "{title}");
        assert!(
            remarks
                .iter()
                .any(|it| it.cause.to_string().starts_with(title)),
            "{title}"
        );
    }
}

#[test]
fn the_name_of_a_list_counts_for_rows_without_a_status() {
    for (caption, cells, expected) in [
        (
            "某村镇银行2026年5月已核销贷款清单",
            ",0",
            RowOutcome::Refused,
        ),
        ("债权转让明细", ",0", RowOutcome::Refused),
        ("Charged-off accounts", ",0", RowOutcome::Refused),
        ("已结清贷款清单", ",95", RowOutcome::Refused),
        ("担保人逾期清单", ",95", RowOutcome::Skipped),
        ("已核销贷款清单", "结清,0", RowOutcome::Applied),
        ("已核销贷款清单", ",400", RowOutcome::Applied),
        ("逾期及核销贷款清单", ",0", RowOutcome::Applied),
        ("贷款清单（不含核销）", ",0", RowOutcome::Applied),
        ("未结清贷款清单", ",95", RowOutcome::Applied),
        ("Unsettled loans", ",95", RowOutcome::Applied),
        ("联系人：王", ",95", RowOutcome::Applied),
    ] {
        let text = format!("{caption}\n借据号,身份证号,状态,逾期天数\nA,ID,{cells}\n");
        assert_eq!(
            loans(&text, &Map::default()).expect(caption).rows.fate(1),
            expected,
            "{caption}"
        );
    }
}

#[test]
fn days_below_a_group_heading_are_known() {
    let text = "借据号,身份证号,逾期情况,逾期情况\n借据号,身份证号,天数,本金\nA,ID,95,800\n";
    let list = loan_list(source(text), &Map::default()).expect("a table");
    assert_eq!(
        list.states().map(|it| it.days_overdue).collect::<Vec<_>>(),
        [95]
    );
}

#[test]
fn a_date_below_the_table_counts_too() {
    let text = "借据号,身份证号,逾期天数\nA,ID,40\n数据截至2026年3月31日,,\n";
    let error = loans(text, &Map::default())
        .expect_err("another date")
        .to_string();
    assert!(error.starts_with("f.csv:3: \"数据截至"), "{error}");
}

#[test]
fn a_loan_book_is_checked_too() {
    let text = "借据号,身份证号,放款日期,结清日期,贷款形态,角色\n\
        A,ID,2026-01-05,,正常,借款人\nB,ID,2026-01-05,2026-03-01,核销,借款人\nC,ID,2026-01-05,,正常,保证人\n";
    let book = book(text, Some(ActivityKind::Granted));
    let rows = book.expect("a table").input.rows;
    let fates = [0, 1, 2].map(|row| rows.fate(row));
    assert_eq!(
        fates,
        [
            RowOutcome::Applied,
            RowOutcome::Refused,
            RowOutcome::Skipped
        ]
    );
}
