//! A cell with its title: what it says, and how a message names it.

use std::fmt;

use interlock_record::Time;
use interlock_tables::{
    Row, UtcOffset, clean, folded, has_word, mask_identifiers, moment, whole_number,
};

/// The most characters of a cell that a message repeats.
const MAX_QUOTED_CHARS: usize = 30;
/// Multiples of the currency. The first match counts.
const UNITS: [(&str, u64); 5] = [
    ("亿", 100_000_000),
    ("百万", 1_000_000),
    ("万", 10_000),
    ("千元", 1_000),
    ("thousand", 1_000),
];

/// A cell that is not empty.
#[derive(Debug, Clone)]
pub(crate) struct Cell<'a> {
    pub title: &'a str,
    pub text: String,
}

/// A value, and the cell that gives it.
pub(crate) type Stated<'a, T> = Option<(T, Cell<'a>)>;

/// The cause for refusing a row whose cells disagree.
pub(crate) fn contradiction(one: &Cell<'_>, other: &Cell<'_>, why: &str) -> String {
    format!("{one} contradicts {other}: {why}")
}

/// A value that was read from a column, with its cell.
pub(crate) fn stated<'a, T>(row: &Row<'a>, column: usize, value: Option<T>) -> Stated<'a, T> {
    Some((value?, Cell { title: row.title(column)?, text: row.text(column).ok()?? }))
}

/// The part of a caption that gives the table's amounts in a multiple of the currency.
pub(crate) fn unit_note(caption: &str) -> Option<String> {
    let text = clean(caption).to_lowercase().replace(' ', "");
    // A figure such as 合计120万元 says nothing about the rows.
    let mut words = text.split(|it: char| !it.is_alphanumeric() && it != '.');
    let unit = words.find_map(|word| {
        // As in 以万元为单位.
        let word = word.trim_end_matches("单位");
        let word = word.split_once('以').filter(|it| it.1.contains('元')).map_or(word, |it| it.1);
        let word = word.rsplit("单位").next()?.rsplit("金额").next()?;
        let word = word.trim_start_matches(['均', '为', '是', '以', '按']);
        let word = word.trim_start_matches("人民币");
        if has_word(word, "以上 以下") {
            return None;
        }
        let mut units = ["万元", "千元", "百万元", "亿元", "美元", "港元", "欧元"].into_iter();
        units
            .find(|it| word.starts_with(it) || word == it.trim_end_matches('元'))
            .or_else(|| ["thousands", "millions"].into_iter().find(|it| word.contains(it)))
    });
    // As in RMB '000 and $000s.
    let is_zeros = |(at, _): (usize, &str)| {
        text[..at].ends_with(['\'', '’', '$', '£', '€', '¥'])
            || (text[at..].starts_with("000s") && !text[..at].ends_with(char::is_numeric))
    };
    let unit = unit.or_else(|| text.match_indices("000").any(is_zeros).then_some("thousands"))?;
    Some(if unit.is_ascii() { format!("unit: {unit}") } else { format!("单位:{unit}") })
}

impl Cell<'_> {
    /// A sum in hundredths of the currency, such as `¥8,200.00` or `3.5万`. A credit counts as zero.
    pub(crate) fn amount(&self) -> Option<u64> {
        const MICROS_PER_HUNDREDTH: u64 = 10_000;
        let text = self.text.replace([' ', '¥', '￥', '元'], "");
        let text = text.trim_start_matches("CNY").trim_start_matches("RMB");
        // Databases write a decimal zero as 0E-8.
        let text = if text.starts_with("0E") { "0" } else { text };
        let in_title = UNITS.iter().find(|(word, _)| self.title.contains(word));
        let unit = if text.ends_with('万') { 10_000 } else { in_title.map_or(1, |it| it.1) };
        let number = text.trim_end_matches('万');
        let digits = number.trim_start_matches(['-', '(']).trim_end_matches(')');
        let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
        if !fraction.bytes().all(|it| it.is_ascii_digit()) {
            return None;
        }
        let whole = if whole.is_empty() && !fraction.is_empty() { 0 } else { whole_number(whole)? };
        let fraction: u64 = format!("{fraction:0<6.6}").parse().ok()?;
        let micros = whole.checked_mul(1_000_000)?.checked_add(fraction)?.checked_mul(unit)?;
        let rounded = micros.checked_add(MICROS_PER_HUNDREDTH / 2)? / MICROS_PER_HUNDREDTH;
        Some(if digits.len() < number.len() { 0 } else { rounded })
    }

    /// Whether it is a sum above zero, even in a notation that [`Self::amount`] does not read.
    pub(crate) fn is_positive(&self) -> bool {
        self.amount()
            .map_or_else(|| self.has_figure() && !self.text.contains(['-', '(']), |sum| sum > 0)
    }

    /// Whether it is a sum below zero.
    pub(crate) fn is_negative(&self) -> bool {
        self.text.starts_with(['-', '(']) && self.amount() == Some(0) && self.has_figure()
    }

    /// Whether it has a digit other than 0.
    pub(crate) fn has_figure(&self) -> bool {
        self.text.contains(|it| ('1'..='9').contains(&it))
    }

    /// Whether its title or its text gives a multiple of the currency.
    pub(crate) fn has_unit(&self) -> bool {
        self.text.contains('万') || UNITS.iter().any(|it| self.title.contains(it.0))
    }

    /// Whether its point may separate thousands, as in `1.200`.
    pub(crate) fn is_ambiguous(&self) -> bool {
        let is_grouped = |(whole, rest): (&str, &str)| {
            whole.len() <= 3 && !whole.starts_with('0') && rest.len() == 3
        };
        !self.has_unit() && self.text.split_once('.').is_some_and(is_grouped)
    }

    /// Whether it says that the event of its title is still to come, as 待转让 and 审批中 do.
    pub(crate) fn is_pending(&self) -> bool {
        self.text.starts_with(['待', '拟'])
            || self.text.ends_with('中')
            || self.text.eq_ignore_ascii_case("pending")
    }

    /// Whether it says that nothing is owed. Some ledgers show debts as negative, and small ones
    /// round to 0.00万.
    pub(crate) fn is_zero(&self) -> bool {
        let is_rounded =
            self.text.contains('.') && UNITS.iter().any(|it| self.title.contains(it.0));
        self.amount() == Some(0) && !is_rounded && !self.has_figure()
    }

    pub(crate) fn days(&self) -> Option<u16> {
        if ["未逾期", "未欠息", "无欠息"].contains(&self.text.as_str()) {
            return Some(0);
        }
        let number = ["天", "days", "day"].iter().find_map(|unit| self.text.strip_suffix(unit));
        u16::try_from(whole_number(number.unwrap_or(&self.text).trim_end())?).ok()
    }

    /// A date, unless it is one that stands for "no date".
    pub(crate) fn date(&self, offset: UtcOffset) -> Option<Time> {
        let is_real = !interlock_tables::is_no_date(&self.text);
        moment(&self.text, offset).ok().filter(|_| is_real).map(|it| it.at)
    }

    pub(crate) fn yes_or_no(&self) -> Option<bool> {
        let text = self.text.to_lowercase();
        let is = |words: &str| words.split(' ').any(|word| word == text);
        if is("是 有 y yes t true 1 √ ✓") {
            Some(true)
        } else if is("否 n no f false 0 × 自持 表内 应计") || text.starts_with(['未', '不'])
        {
            Some(false)
        } else {
            let is_title = |word: &str| !word.is_empty() && folded(self.title).contains(word);
            is_title(text.trim_start_matches('已')).then_some(true)
        }
    }

    /// Whether the event of its title had happened by `until`, given as a mark, a sum or a date.
    pub(crate) fn has_happened(&self, offset: UtcOffset, until: Time) -> Option<bool> {
        if has_word(&folded(self.title), "金额 本金 amount amt") {
            return self.amount().map(|it| it > 0);
        }
        self.yes_or_no()
            .or_else(|| interlock_tables::is_no_date(&self.text).then_some(false))
            .or_else(|| self.date(offset).map(|at| at <= until))
            .or_else(|| self.text.starts_with("正常").then_some(false))
    }
}

impl fmt::Display for Cell<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // This is how a workbook gives a date.
        let text = mask_identifiers(self.text.trim_end_matches("T00:00:00.000"));
        let text: String = text.chars().take(MAX_QUOTED_CHARS).collect();
        write!(f, "{} {text:?}", self.title)
    }
}
