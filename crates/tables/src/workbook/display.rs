//! The text of a workbook's cell.

use calamine::Data;

use crate::cell::damage;

/// The largest whole numbers that a spreadsheet knows exactly have 15 digits.
const FIRST_ROUNDED: f64 = 1e15;

/// A cell as text from which a clean table could have been typed; `format` is its number format.
pub(super) fn text(value: Data, format: Option<&str>) -> String {
    let padded = |digits: String| {
        format
            .and_then(|it| with_format(&digits, it))
            .unwrap_or(digits)
    };
    match value {
        Data::Empty => String::new(),
        Data::Int(number) => padded(number.to_string()),
        // As a narrow cell would show it: the rest of the number is lost.
        Data::Float(number) if number.abs() >= FIRST_ROUNDED => {
            format!("{number:e}").replace('e', "E+")
        }
        Data::Float(number) => padded(number.to_string()),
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

/// A whole number under a format that makes a code of it, such as `00000000` or `"JJ"000-000`. Formats
/// of amounts only decorate a value, and give nothing.
fn with_format(digits: &str, format: &str) -> Option<String> {
    if !format.contains("00") || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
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
            ';' => break,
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
        ] {
            assert_eq!(
                text(Data::Float(number), Some(format)),
                expected,
                "{format}"
            );
        }
    }
}
