//! CSV that Excel opens unchanged. Quotes do not keep Excel from interpreting a cell, so text that
//! it would evaluate gets a leading apostrophe, and text that it would convert gets a trailing tab.

use std::borrow::Cow;
use std::io::{self, Write};

use csv::{QuoteStyle, Terminator, Writer, WriterBuilder};
use interlock_i18n::{Language, msg};
use interlock_tables::{MONTH_NAMES, starts_formula};

use super::columns::{FIRST_AFTER_TIME_ZONE, Named, Value};
use crate::Source;

/// Without it, Excel reads the system's code page, which is GBK in China.
const BYTE_ORDER_MARK: &str = "\u{feff}";
/// Letters that can follow a digit in a number or a time.
const NUMBER_SUFFIXES: [&str; 6] = ["e", "t", "a", "p", "am", "pm"];

/// A CSV file with a column that names the time zone of its times.
pub(super) struct Spreadsheet<'a, W: Write> {
    writer: Writer<W>,
    source: &'a Source,
    translation: Option<Language>,
    zone_column: usize,
}

impl<'a, W: Write> Spreadsheet<'a, W> {
    pub(super) fn new(
        mut out: W,
        titles: impl Iterator<Item = &'static str>,
        source: &'a Source,
        translation: Option<Language>,
    ) -> io::Result<Self> {
        out.write_all(BYTE_ORDER_MARK.as_bytes())?;
        // Some spreadsheets also split unquoted text at tabs and semicolons.
        let mut writer = WriterBuilder::new()
            .quote_style(QuoteStyle::Always)
            .terminator(Terminator::CRLF)
            .from_writer(out);
        let mut titles: Vec<_> = titles.collect();
        let zone_column = titles
            .iter()
            .take_while(|it| !FIRST_AFTER_TIME_ZONE.contains(it))
            .count();
        titles.insert(zone_column, "time_zone");
        let titles = titles.into_iter().map(|name| match translation {
            Some(language) => msg!(export_column, column = name.to_uppercase()).text(language),
            None => name.to_owned(),
        });
        writer.write_record(titles).map_err(io_error)?;
        Ok(Self {
            writer,
            source,
            translation,
            zone_column,
        })
    }

    pub(super) fn write(&mut self, values: impl Iterator<Item = Value>) -> io::Result<()> {
        let word = |term: Named| {
            self.translation
                .map_or(term.name, |it| term.wording.text(it))
        };
        let cells = values.map(|value| match value {
            Value::Absent => String::new(),
            Value::Text(text) => as_text(&text).into_owned(),
            Value::List(items) => as_text(&items.join(" | ")).into_owned(),
            Value::Number(number) => number.to_string(),
            Value::Amount(amount) => amount.to_string(),
            Value::Term(term) => as_text(&word(term)).into_owned(),
            Value::Terms(terms) => {
                let words: Vec<_> = terms.into_iter().map(word).collect();
                as_text(&words.join(" | ")).into_owned()
            }
            Value::Bool(value) => match self.translation {
                Some(language) if value => msg!(export_yes).text(language),
                Some(language) => msg!(export_no).text(language),
                None => value.to_string(),
            },
            Value::Time(at) => self.source.local(at, "%Y-%m-%d %H:%M:%S"),
        });
        let mut cells: Vec<_> = cells.collect();
        cells.insert(self.zone_column, self.source.time_zone.clone());
        self.writer.write_record(cells).map_err(io_error)
    }

    pub(super) fn flush(&mut self) -> io::Result<()> {
        self.writer.flush()
    }
}

/// Keeps the kind of an I/O error, so that callers can recognise a closed pipe.
fn io_error(error: csv::Error) -> io::Error {
    match error.kind() {
        csv::ErrorKind::Io(cause) => io::Error::new(cause.kind(), error),
        _ => io::Error::other(error),
    }
}

/// A cell that a spreadsheet shows as this text, instead of evaluating or converting it.
pub fn as_text(text: &str) -> Cow<'_, str> {
    let visible = text.trim_start_matches(|c: char| {
        c.is_whitespace() || c.is_control() || matches!(c, '\u{200b}'..='\u{200f}' | '\u{feff}')
    });
    if starts_formula(visible) || text.starts_with(char::is_control) {
        format!("'{text}").into()
    } else if may_be_converted(visible.trim_end()) {
        format!("{text}\t").into()
    } else {
        text.into()
    }
}

/// Whether a spreadsheet might read a text as a number, date, time, Boolean or error. Most references
/// have a letter that rules this out, and stay exact for `VLOOKUP`.
fn may_be_converted(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    if text == "true" || text == "false" || text.starts_with('#') {
        return true;
    }
    let starts_with_letter = text.starts_with(|c: char| c.is_ascii_alphabetic());
    let mut words = text
        .split(|c: char| !c.is_ascii_alphabetic())
        .filter(|word| !word.is_empty());
    let is_month =
        |word: &str| word.len() >= 3 && MONTH_NAMES.iter().any(|month| month.starts_with(word));
    let starts_like_a_value = !starts_with_letter || words.next().is_some_and(is_month);
    text.contains(char::is_numeric)
        && starts_like_a_value
        && words.all(|word| is_month(word) || NUMBER_SUFFIXES.contains(&word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_text_becomes_a_formula() {
        for text in [
            "=1+1",
            "+86",
            "-2+3",
            "@SUM(A1)",
            "＝1+1",
            "－1",
            " =1",
            "\u{3000}=1",
            "\t=1",
            "\r=1",
            "\n@x",
            "\u{feff}=1",
            "\u{200b}+1",
            "\tx",
        ] {
            assert_eq!(as_text(text), format!("'{text}"));
        }
    }

    #[test]
    fn what_looks_like_a_value_stays_text() {
        let digits = "1".repeat(64);
        for text in [
            "202603010000123456",
            "007",
            "12e345",
            &digits,
            "1-2",
            "2026/3/1",
            "3月1日",
            "１２３",
            "MAR-26",
            "Sept1",
            "1 pm",
            "Mar 1 9:00 AM",
            "50%",
            "(100)",
            "¥100",
            "TRUE",
            "#N/A",
            " 1 ",
        ] {
            assert_eq!(as_text(text), format!("{text}\t"));
        }
    }

    #[test]
    fn other_text_is_unchanged() {
        for text in [
            "",
            "L-1001",
            "A1",
            "E5",
            "9f2c01",
            "LOCK",
            "May",
            "张三",
            "a=b",
            "O'Neil, \"x\"",
        ] {
            assert_eq!(as_text(text), text);
        }
    }
}
