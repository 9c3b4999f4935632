//! What the name of a list, of its sheet or of a section says about all of its rows.
//!
//! A name counts only if it has one subject: 逾期及核销贷款清单 says nothing about a particular row.

use interlock_tables::{clean, consists_of, folded, has_word};

use crate::map::Field;

/// Lists of loans that left the books without the borrower having repaid them.
const DISPOSED: &str =
    "核销 转让 债转 代偿 理赔 出表 呆账 坏账 chargedoff chargeoff writtenoff writeoff sold";
const REPAID: &str = "结清 还清 paidoff settled repaid";
const OTHER_PEOPLE: &str = "担保人 保证人 抵押人 出质人 联系人 guarantor cosigner mortgagor";
const NEUTRAL: &str = "已 贷款 借款 借据 债权 资产 个人 不良 客户 账户 信息 名单 清单 明细 台账 列表 报表 表 年 月 日 份 \
    〇 一 二 三 四 五 六 七 八 九 十 loan account debt list report of s";
/// The last word of a lender's name, which may precede the subject.
const LENDERS: [&str; 5] = ["银行", "支行", "分行", "公司", "信用社"];
/// Multiples of the currency. The first match counts.
const UNITS: [(&str, u64); 5] = [
    ("亿", 100_000_000),
    ("百万", 1_000_000),
    ("万", 10_000),
    ("千元", 1_000),
    ("thousand", 1_000),
];

/// What a caption or a sheet's name says that all of its rows are.
pub(crate) fn subject(name: &str) -> Option<Field> {
    let subjects = [
        (Field::DisposedList, DISPOSED, ""),
        (Field::RepaidList, REPAID, ""),
        (Field::OthersList, OTHER_PEOPLE, "逾期 overdue"),
    ];
    subjects
        .into_iter()
        .find(|(_, words, also)| is_only_about(name, words, also))
        .map(|it| it.0)
}

/// Whether a title shows that a list of guarantors still identifies the borrower.
pub(crate) fn is_borrowers(title: &str) -> bool {
    has_word(&folded(title), "借款人 borrower")
}

fn is_only_about(name: &str, subject: &str, also: &str) -> bool {
    let name = folded(name).replace(|it: char| it.is_ascii_digit(), "");
    let rest = LENDERS
        .iter()
        .fold(&*name, |rest, it| rest.rsplit(it).next().unwrap_or(rest));
    has_word(rest, subject) && consists_of(rest, &format!("{subject} {NEUTRAL} {also}"))
}

/// The part of a caption that gives the table's amounts in a multiple of the currency.
pub(crate) fn unit_note(caption: &str) -> Option<String> {
    let text = clean(caption).to_lowercase().replace(' ', "");

    // A figure such as 合计120万元 says nothing about the rows.
    let mut words = text.split(|it: char| !it.is_alphanumeric() && it != '.');
    let unit = words.find_map(|word| {
        // As in 以万元为单位.
        let word = word.trim_end_matches("单位");
        let word = word
            .split_once('以')
            .filter(|it| it.1.contains('元'))
            .map_or(word, |it| it.1);
        let word = word.rsplit("单位").next()?.rsplit("金额").next()?;
        let word = word.trim_start_matches(['均', '为', '是', '以', '按']);
        let word = word.trim_start_matches("人民币");
        if has_word(word, "以上 以下") {
            return None;
        }

        let mut units = ["万元", "千元", "百万元", "亿元", "美元", "港元", "欧元"].into_iter();
        units
            .find(|it| word.starts_with(it) || word == it.trim_end_matches('元'))
            .or_else(|| {
                ["thousands", "millions"]
                    .into_iter()
                    .find(|it| word.contains(it))
            })
    });

    // As in RMB '000 and $000s.
    let is_zeros = |(at, _): (usize, &str)| {
        text[..at].ends_with(['\'', '’', '$', '£', '€', '¥'])
            || (text[at..].starts_with("000s") && !text[..at].ends_with(char::is_numeric))
    };
    let unit = unit.or_else(|| {
        text.match_indices("000")
            .any(is_zeros)
            .then_some("thousands")
    })?;

    Some(if unit.is_ascii() {
        format!("unit: {unit}")
    } else {
        format!("单位:{unit}")
    })
}

/// The multiple of the currency that a text names.
pub(crate) fn multiple(text: &str) -> Option<u64> {
    UNITS
        .iter()
        .find(|(word, _)| text.contains(word))
        .map(|it| it.1)
}
