//! The text of a workbook's cell.

use std::cmp::Ordering;

use calamine::Data;

use crate::cell::damage;
use crate::digits::is_digits;

/// The largest whole numbers that a spreadsheet knows exactly have 15 digits.
const FIRST_ROUNDED: f64 = 1e15;

/// How a number format changes what people see of a number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Formatted {
    /// It makes a code of these digits, such as `JJ000-731`. The cell's text is that code.
    Code(String),
    /// This format shows it in thousands or the like. The cell's text is the whole number.
    Scaled(String),
}

/// A cell as text from which a clean table could have been typed; `format` is its number format.
pub(super) fn text(value: Data, format: Option<&str>) -> (String, Option<Formatted>) {
    let number = match value {
        Data::Int(_) | Data::Float(_) => format,
        _ => None,
    };
    let plain = plain_text(value);
    let Some(format) = number.map(|it| section(&plain, it)) else {
        return (plain, None);
    };

    if is_scaling(format) {
        return (plain, Some(Formatted::Scaled(format.to_owned())));
    }
    match with_format(&plain, format) {
        Some(code) if code != plain => (code, Some(Formatted::Code(plain))),
        _ => (plain, None),
    }
}

fn plain_text(value: Data) -> String {
    match value {
        Data::Empty => String::new(),
        Data::Int(number) => number.to_string(),
        // As a narrow cell would show it: the rest of the number is lost.
        Data::Float(number) if number.abs() >= FIRST_ROUNDED => {
            format!("{number:e}").replace('e', "E+")
        }
        Data::Float(number) => number.to_string(),
        Data::Bool(value) => value.to_string(),
        Data::DateTime(at) if at.is_datetime() && at.as_f64() < 1.0 => "1900-01-00".to_owned(),
        Data::DateTime(at) if at.is_datetime() => {
            let (year, month, day, hour, minute, second, millis) = at.to_ymd_hms_milli();
            format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{millis:03}")
        }
        Data::DateTime(span) => span.as_f64().to_string(),
        Data::String(text) | Data::DateTimeIso(text) | Data::DurationIso(text) => text,
        Data::Error(error) if damage(&error.to_string()).is_some() => error.to_string(),
        // An unknown error must not pass for a value.
        Data::Error(_) => "#VALUE!".to_owned(),
    }
}

/// The first section of a format whose condition, such as `[>99999]`, holds for this number.
fn section<'a>(number: &str, format: &'a str) -> &'a str {
    let applies = |section: &&str| {
        let mut brackets = section.split('[').filter_map(|it| it.split_once(']'));
        let Some((condition, _)) = brackets.find(|it| it.0.starts_with(['<', '>', '='])) else {
            return true;
        };
        let limit = condition.trim_start_matches(['<', '>', '=']);
        let signs = &condition[..condition.len() - limit.len()];
        let numbers = number.parse::<f64>().ok().zip(limit.trim().parse().ok());
        match numbers.and_then(|(number, limit)| number.partial_cmp(&limit)) {
            Some(Ordering::Less) => signs.contains('<'),
            Some(Ordering::Equal) => signs.contains('='),
            Some(Ordering::Greater) => signs.contains('>'),
            None => false,
        }
    };
    format.split(';').find(applies).unwrap_or_default()
}

/// Whether a format divides by a thousand with a final comma, as in `#,##0,`, or shows a point among the
/// digits of a whole number, as in `0\.0000`. A code such as a CPF has several points.
fn is_scaling(format: &str) -> bool {
    const PLACES: [char; 2] = ['0', '#'];
    let Some((_, rest)) = format.split_once(PLACES) else {
        return false;
    };
    let after = rest.rsplit(PLACES).next().unwrap_or_default();
    let between = &rest[..rest.len() - after.len()];

    let points = between.matches("\\.").count() + between.matches("\".\"").count();
    after.starts_with(',') || (points == 1 && !between.contains(['-', '/']))
}

/// A whole number under a format that makes a code of it, such as `00000000` or `"JJ"000-000`. Formats
/// of amounts only decorate a value, and give nothing.
fn with_format(digits: &str, format: &str) -> Option<String> {
    if !format.contains("00") || !is_digits(digits) {
        return None;
    }

    // Each piece is a literal character, or a place for a digit.
    let mut pieces: Vec<Option<char>> = Vec::new();
    let mut letters = format.chars();
    while let Some(letter) = letters.next() {
        match letter {
            '0' => pieces.push(None),
            '"' => pieces.extend(letters.by_ref().take_while(|it| *it != '"').map(Some)),
            '\\' => pieces.push(Some(letters.next()?)),
            '_' | '*' => _ = letters.next(),
            '[' => _ = letters.find(|it| *it == ']'),
            '#' => {}
            '.' | ',' | '%' | '?' | '/' | 'E' | 'e' | '@' => return None,
            literal => pieces.push(Some(literal)),
        }
    }

    let places = pieces.iter().filter(|piece| piece.is_none()).count();
    if places < 2 {
        return None;
    }

    let digits = format!("{digits:0>places$}");
    // The first place takes the digits that have none.
    let mut rest = digits.as_str();
    let mut width = digits.len() - places + 1;
    let mut shown = String::new();
    for piece in pieces {
        if let Some(literal) = piece {
            shown.push(literal);
        } else {
            shown.push_str(&rest[..width]);
            rest = &rest[width..];
            width = 1;
        }
    }
    Some(shown)
}

#[cfg(test)]
mod tests {
    use super::*;

    const CNPJ_OR_CPF: &str = r"[>99999999999]00\.000\.000\/0000\-00;000\.000\.000\-00";

    #[test]
    fn a_format_that_divides_is_told_from_one_that_decorates() {
        for format in [r"0\.0000", r"0\.0,", "#,##0,", "0.0,,\"M\"", r"#\.####"] {
            assert!(is_scaling(format), "{format}");
        }
        for format in [
            "General",
            "#,##0.00",
            "0%",
            r"000\.000\.000\-00",
            "\"No.\"000",
        ] {
            assert!(!is_scaling(format), "{format}");
        }
    }

    #[test]
    fn numbers_are_written_as_the_cell_shows_them() {
        for (number, format, expected) in [
            (13_800_138_001.0, "General", "13800138001"),
            (0.5, "000", "0.5"),
            (999_999_999_999_999.0, "0", "999999999999999"),
            (110_101_197_001_101_000.0, "0", "1.10101197001101E+17"),
            (731.0, "00000000", "00000731"),
            (731.0, "00_ ;[Red]00", "731"),
            (731.0, "\"JJ\"000\\-000", "JJ000-731"),
            (1_731.0, "#,##0.00", "1731"),
            (30.0, "0\"天\"", "30"),
            (350_000.0, r"0\.0000", "350000"),
            (350_000.0, "0\".\"0000\"万元\"", "350000"),
            (1_234_567_890.0, CNPJ_OR_CPF, "012.345.678-90"),
            (11_222_333_000_181.0, CNPJ_OR_CPF, "11.222.333/0001-81"),
        ] {
            assert_eq!(
                text(Data::Float(number), Some(format)).0,
                expected,
                "{format}"
            );
        }
    }
}
