//! Hides identifiers in text from a file, whatever column they are in and whether they are valid.

use std::ops::Range;

use interlock_record::characters::{ascii_form, is_invisible};
use interlock_record::{Country, IdType, normalise, normalise_in};

use crate::digits::{digit_count, has_digit};
use crate::moment::is_moment;

/// The fewest digits of a number that may be an identifier.
const MIN_DIGITS: usize = 7;
/// The fewest characters of a code that may be a device, however few digits it has.
const MIN_CODE_CHARS: usize = 12;
/// The most characters that stay visible at each end.
const MAX_VISIBLE: usize = 3;

/// A value that is known to be an identifier, with only its ends visible.
pub fn mask(value: &str) -> String {
    let letters: Vec<char> = value.chars().collect();
    let visible = (letters.len() / 5).min(MAX_VISIBLE);
    let start = &letters[..visible];
    let end = &letters[letters.len() - visible..];
    start.iter().chain(&['*'; 4]).chain(end).collect()
}

/// A text with everything masked that could be an identifier. Dates and amounts stay.
pub fn mask_identifiers(text: &str) -> String {
    let letters: Vec<char> = text.chars().filter(|it| !is_invisible(*it)).collect();
    // One byte per letter, so that positions agree.
    let narrow = letters
        .iter()
        .map(|it| Some(ascii_form(*it)).filter(char::is_ascii));
    let narrow: String = narrow.map(|it| it.unwrap_or('?')).collect();
    let mut masked = String::new();
    let mut done = 0;
    let is_hidden =
        |code: &Range<usize>| may_identify(&narrow[code.clone()]) || follows_country(&narrow, code);
    for code in codes(&narrow).into_iter().filter(is_hidden) {
        masked.extend(&letters[done..code.start]);
        done = code.end;
        masked += &mask(&narrow[code]);
    }
    masked.extend(&letters[done..]);
    masked
}

/// Runs of words that have a digit or are hexadecimal, such as `138 1234 5678` or a UUID.
fn codes(text: &str) -> Vec<Range<usize>> {
    let mut codes = Vec::<Range<usize>>::new();
    let mut start = 0;
    for word in text.split(|it: char| !it.is_ascii_alphanumeric()) {
        let end = start + word.len();
        let is_hex = word.len() > 1 && word.bytes().all(|it| it.is_ascii_hexdigit());
        if is_hex || has_digit(word) {
            let is_joint = |gap: &str| {
                matches!(gap, "," | ":" | "." | "_" | "/")
                    || gap.trim_matches([' ', '-']).is_empty()
            };
            match codes.last_mut() {
                Some(last) if is_joint(&text[last.end..start]) => last.end = end,
                _ => codes.push(start..end),
            }
        }
        start = end + 1;
    }
    codes
}

/// Whether a code and the capitals before it are an identity number, which may be short or look like a date.
fn follows_country(text: &str, code: &Range<usize>) -> bool {
    let before = text[..code.start].trim_end_matches([' ', ':']);
    let start = before
        .trim_end_matches(|it: char| it.is_ascii_uppercase())
        .len();
    // "MAR 2026" is a month.
    code.len() > 4 && normalise(IdType::IdNumber, &text[start..code.end], 1).is_ok()
}

fn may_identify(code: &str) -> bool {
    let digits = digit_count(code);
    let length = code.bytes().filter(u8::is_ascii_alphanumeric).count();
    let is_passport = length == code.len() && length >= MIN_DIGITS && digits >= 5;
    let is_date = (code.starts_with("20") || code.contains(['-', '/'])) && is_moment(code);
    let is_amount = code.rsplit_once('.').is_some_and(|(whole, cents)| {
        cents.len() == 2 && digits == length && digit_count(whole) <= MIN_DIGITS
    });
    let is_pan = |word| normalise_in(Country::INDIA, IdType::IdNumber, word, 1).is_ok();
    let has_pan = code
        .split(|it: char| !it.is_ascii_alphanumeric())
        .any(|it| it.len() == 10 && is_pan(it));
    (digits >= MIN_DIGITS || length >= MIN_CODE_CHARS || is_passport || has_pan)
        && !is_date
        && !is_amount
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn identifiers_are_masked_however_they_are_written() {
        for (text, expected) in [
            ("999999199001010016", "999****016"),
            (
                "备注：电话138 1234 5678，已联系",
                "备注：电话13****78，已联系",
            ),
            ("１３８１２３４５６７８", "13****78"),
            ("1381234\u{200b}5678", "13****78"),
            ("got \"13,812,345,678\"", "got \"13****78\""),
            ("13812345678.00", "13****00"),
            ("NIK 99.0101.550390.0001", "NIK 99.****001"),
            ("2341 2341 2346", "23****46"),
            ("see zzzpz0001z/1", "see zz****/1"),
            ("BVN 99000000901", "BVN 99****01"),
            ("KEN 9900002", "KEN 9****2"),
            ("KEN 20261130, due 20261130", "KEN 2****0, due 20261130"),
            ("BOXW310820HNERXN09", "BOX****N09"),
            ("390.533.447-05", "39****05"),
            ("USA AB123456", "USA A****6"),
            ("aa:bb:cc:dd:ee:0f", "aa:****:0f"),
            ("list-13812345678.csv", "list-13****78.csv"),
        ] {
            assert_eq!(mask_identifiers(text), expected);
        }
        assert_eq!(mask("pad"), "****");
    }

    #[test]
    fn other_values_stay() {
        for text in [
            "",
            "逾期",
            "45",
            "L-1001",
            "2026-11-30 09:00:00",
            "20261130",
            "120,000.00",
            "a-2026-11.csv",
        ] {
            assert_eq!(mask_identifiers(text), text);
        }
    }
}
