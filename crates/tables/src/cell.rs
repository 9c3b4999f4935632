//! What is in a cell, without what spreadsheets and keyboards add to it.

use std::borrow::Cow;

use interlock_record::characters::{ascii_form, is_invisible};
use interlock_record::{IdType, find_identifier};
use unicode_normalization::UnicodeNormalization as _;

use crate::digits::{is_digits, is_digits_or};
use crate::{Cause, cause};

/// Stands for a formula without a value. It is text so that a copy of the row is refused too.
pub(crate) const NOT_CALCULATED: &str = "#NOT_CALCULATED!";

/// What people, databases and programs write in place of a value, in lower case.
const PLACEHOLDERS: [&str; 24] = [
    "\\n",
    "null",
    "(null)",
    "<null>",
    "[null]",
    "nil",
    "none",
    "nan",
    "nat",
    "n/a",
    "na",
    "<na>",
    "undefined",
    "unknown",
    "(blank)",
    "无",
    "暂无",
    "没有",
    "空",
    "(空白)",
    "未知",
    "不详",
    "未填写",
    "未提供",
];
/// What may enclose a value.
const QUOTES: [(&str, &str); 6] = [
    ("=\"", "\""),
    ("\"", "\""),
    ("'", "'"),
    ("`", "`"),
    ("“", "”"),
    ("‘", "’"),
];

/// A cell's text: no white space or invisible characters around it, full-width letters, digits and
/// punctuation as ASCII, no quotation marks around it, and none of the apostrophe, backtick and
/// `="..."` that keep a spreadsheet from rounding a number.
pub fn clean(text: &str) -> Cow<'_, str> {
    let text = trim(text);
    if text.is_ascii() {
        return Cow::Borrowed(unwrap(text));
    }
    let narrow: String = text
        .chars()
        .filter(|letter| !is_invisible(*letter))
        .map(ascii_form)
        .collect();
    Cow::Owned(unwrap(trim(&narrow)).to_owned())
}

/// A text whose accents are joined to their letters. Some programs save them apart.
pub fn composed(text: &str) -> Cow<'_, str> {
    let has_accent = text.contains(|it| matches!(it, '\u{300}'..='\u{36f}'));
    if has_accent {
        text.nfc().collect()
    } else {
        text.into()
    }
}

fn trim(text: &str) -> &str {
    text.trim_matches(|letter: char| letter.is_whitespace() || is_invisible(letter))
}

fn unwrap(mut text: &str) -> &str {
    loop {
        if !text.starts_with(['=', '"', '\'', '`', '“', '‘']) {
            return text;
        }
        let enclosed = QUOTES
            .iter()
            .find_map(|(open, close)| text.strip_prefix(open)?.strip_suffix(close));
        match enclosed.or_else(|| text.strip_prefix(['\'', '`', '‘'])) {
            Some(inner) => text = trim(inner),
            None => return text,
        }
    }
}

/// Whether a spreadsheet would take a cell for a formula. East Asian versions of Excel also accept
/// the full-width signs.
pub fn starts_formula(text: &str) -> bool {
    text.starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠'])
}

/// Whether a raw cell shows nothing.
pub(crate) fn is_blank(text: &str) -> bool {
    !text.starts_with(char::is_alphanumeric) && clean(text).is_empty()
}

/// Whether a cleaned cell is empty, or only says that there is no value.
pub fn is_placeholder(text: &str) -> bool {
    text.bytes().all(|byte| b"-/\\?._".contains(&byte))
        || PLACEHOLDERS
            .iter()
            .any(|placeholder| text.eq_ignore_ascii_case(placeholder))
}

/// The type of identifier that a whole cleaned cell is, if it is unlikely to be one by accident.
pub(crate) fn identifier_type(text: &str) -> Option<IdType> {
    const LENGTHS: std::ops::RangeInclusive<usize> = 11..=24;
    if !LENGTHS.contains(&text.len()) || !is_digits_or(text, "xX+ -.") {
        return None;
    }
    if text.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
        return find_identifier(text);
    }
    find_identifier(&plain_number(text.replace([' ', '-'], "")))
}

/// A column's letters in a spreadsheet, from its position from 0.
pub(crate) fn column_letters(place: usize) -> String {
    let letter = ('A'..='Z').nth(place % 26).unwrap_or_default();
    let before = (place / 26).checked_sub(1).map_or_default(column_letters);
    format!("{before}{letter}")
}

/// Why a cell cannot be an identifier or a name, if a spreadsheet has damaged it.
pub(crate) fn damage(text: &str) -> Option<Cause> {
    const ERRORS: [&str; 10] = [
        "#N/A", "#REF!", "#VALUE!", "#NAME?", "#NULL!", "#NUM!", "#DIV/0!", "#DATA!", "#SPILL!",
        "#CALC!",
    ];
    if text == NOT_CALCULATED {
        return Some(cause!(NotCalculated));
    }
    if text.contains(char::REPLACEMENT_CHARACTER) {
        return Some(cause!(BrokenText));
    }
    if ERRORS.contains(&text) || (text.len() > 2 && text.bytes().all(|byte| byte == b'#')) {
        return Some(cause!(Formula));
    }
    is_exponential(text).then(|| cause!(Rounded))
}

/// Like 1.10101E+17.
fn is_exponential(text: &str) -> bool {
    let Some((number, exponent)) = text.split_once(['E', 'e']) else {
        return false;
    };
    let exponent = exponent.strip_prefix('+').unwrap_or(exponent);
    let digits = |text: &str| !text.is_empty() && is_digits(text);
    let whole = number
        .split_once(['.', ','])
        .is_none_or(|(one, rest)| one.len() == 1 && digits(rest));
    let number = number.replace(['.', ','], "");
    whole && digits(&number) && digits(exponent) && exponent.len() <= 3 && text.contains('+')
}

/// A whole number as people and spreadsheets write it: 1000, 1,000 or 1000.0.
pub fn whole_number(text: &str) -> Option<u64> {
    let text = text.split_once('.').map_or(text, |(whole, rest)| {
        if !rest.is_empty() && rest.bytes().all(|byte| byte == b'0') {
            whole
        } else {
            text
        }
    });
    let mut groups = text.split(',');
    let first = groups.next()?;
    let grouped = groups.clone().next().is_some();
    if (grouped && !(1..=3).contains(&first.len())) || groups.any(|group| group.len() != 3) {
        return None;
    }
    let digits = text.replace(',', "");
    is_digits(&digits).then(|| digits.parse().ok())?
}

/// A phone or card number as it is dialled or printed, where a program has saved it as an amount: in groups (13,912,345,678),
/// or with a decimal point (13912345678.0). Anything else stays as it is.
pub fn plain_number(text: String) -> String {
    if !text.bytes().any(|byte| matches!(byte, b'.' | b',')) || whole_number(&text).is_none() {
        return text;
    }
    let whole = text
        .split_once('.')
        .map_or(text.as_str(), |(whole, _)| whole);
    whole.replace(',', "")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_people_and_spreadsheets_add_is_dropped() {
        for (text, cleaned) in [
            ("  a b ", "a b"),
            ("'110101197001101006", "110101197001101006"),
            ("=\"0012\"", "0012"),
            ("\u{feff}13800138001\u{200b}", "13800138001"),
            ("１３８００１３８００１", "13800138001"),
            ("张\u{3000}三\u{a0}", "张 三"),
            ("`dev-1", "dev-1"),
            ("'dev-1'", "dev-1"),
            ("“dev-1”", "dev-1"),
            ("O'Neill", "O'Neill"),
            ("", ""),
        ] {
            assert_eq!(clean(text), cleaned, "{text:?}");
        }
    }

    #[test]
    fn damaged_cells_are_known() {
        for text in [
            "1.10101E+17",
            "1.1e+17",
            "1,1E+17",
            "1E+17",
            "#N/A",
            "########",
        ] {
            assert!(damage(text).is_some(), "{text}");
        }
        for text in [
            "",
            "12E45",
            "e+1",
            "1.10101E",
            "#",
            "#1",
            "A1.5E+3",
            "110101197001101006",
        ] {
            assert!(damage(text).is_none(), "{text}");
        }
    }

    #[test]
    fn whole_numbers_are_read_as_people_write_them() {
        for (text, number) in [
            ("0", 0),
            ("1000", 1_000),
            ("1,000", 1_000),
            ("12,345,678", 12_345_678),
            ("90.0", 90),
        ] {
            assert_eq!(whole_number(text), Some(number), "{text}");
        }
        for text in [
            "",
            "-1",
            "1,00",
            "1.5",
            "1.",
            ",100",
            "1000,000",
            "1e3",
            "99999999999999999999",
        ] {
            assert_eq!(whole_number(text), None, "{text}");
        }
    }

    #[test]
    fn a_phone_number_saved_as_an_amount_is_that_number() {
        for text in [
            "13912345678",
            "13,912,345,678",
            "13912345678.0",
            "13912345678.00",
        ] {
            assert_eq!(plain_number(text.to_owned()), "13912345678", "{text}");
        }
        for text in [
            "01012345678",
            "+8613912345678",
            "139 1234 5678",
            "13912345678.5",
            "",
        ] {
            assert_eq!(plain_number(text.to_owned()), text);
        }
    }
}
