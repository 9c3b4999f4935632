//! Tells data from the titles, totals and notes around it.
//!
//! A row is skipped only if it says that it is not data and holds nothing that data would. When in
//! doubt it is data, which the caller then applies or refuses.

use std::fmt;

use interlock_record::Country;

use crate::cell::{clean, is_blank, is_placeholder};
use crate::country::resembles;
use crate::digits::{is_digits_or, leading_digits};
use crate::header::{Column, Header};
use crate::matcher::{Matcher, is_titles};
use crate::source::Record;
use crate::title::{Title, folded};
use crate::{Cause, cause};

/// Labels of totals, in lower case without spaces.
const TOTALS: [&str; 12] = [
    "合计",
    "总计",
    "小计",
    "共计",
    "总数",
    "汇总",
    "累计",
    "totals",
    "total",
    "grandtotal",
    "subtotal",
    "sum",
];
/// Words in the label of a note such as "制表人: ...".
const NOTES: [&str; 16] = [
    "注",
    "说明",
    "制表",
    "填表",
    "填报",
    "审核",
    "复核",
    "导出",
    "打印",
    "来源",
    "note",
    "remark",
    "source",
    "prepared",
    "export",
    "generated",
];

/// What a row is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// A row of the table.
    Data,
    /// It is not meant as data.
    Skipped(Skip),
    /// It may be data, but cannot be read. This is the cause.
    Refused(Cause),
}

/// Why a row is not data.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Skip {
    /// A title or date above the header.
    AboveHeader,
    /// The header, or a repetition of it.
    Header,
    /// A total or subtotal.
    Total,
    /// A note, a signature or a ruled line.
    Note,
    /// The heading of a section.
    Heading,
    /// A hidden or filtered row.
    Hidden,
    /// A row on a sheet that is not read.
    OtherSheet,
}

impl From<Skip> for Cause {
    fn from(skip: Skip) -> Self {
        match skip {
            Skip::AboveHeader => cause!(SkippedAboveHeader),
            Skip::Header => cause!(SkippedHeader),
            Skip::Total => cause!(SkippedTotal),
            Skip::Note => cause!(SkippedNote),
            Skip::Heading => cause!(SkippedHeading),
            Skip::Hidden => cause!(SkippedHidden),
            Skip::OtherSheet => cause!(SkippedSheet),
        }
    }
}

impl fmt::Display for Skip {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Cause::from(*self).fmt(f)
    }
}

/// What a row of a sheet that is read is, by its place and content.
pub(crate) fn classify(record: &Record, header: &Header, matcher: &Matcher<'_>) -> Outcome {
    let (first, last) = header.lines;
    let names_borrower = || {
        let mut cells = header
            .identifiers
            .iter()
            .filter_map(|(_, place)| record.cells.get(*place));
        cells.any(|cell| resembles(&clean(cell), matcher.options.country).is_some())
    };

    if record.line < first {
        return if names_borrower() {
            Outcome::Refused(cause!(AboveHeader, line = last))
        } else {
            Outcome::Skipped(Skip::AboveHeader)
        };
    }
    if record.line <= last {
        return Outcome::Skipped(Skip::Header);
    }
    if let Some(fault) = &record.fault {
        return Outcome::Refused(fault.clone());
    }

    // Elsewhere, what looks like a Chinese mobile number may be a total in rupiah.
    let has_identifier = if matcher.options.country == Country::CHINA {
        record.has_identifier()
    } else {
        names_borrower()
    };
    if has_identifier {
        return Outcome::Data;
    }

    let skip = if is_header(record, header, matcher) {
        Some(Skip::Header)
    } else {
        total_or_note(record, header, matcher)
            .or_else(|| is_heading(record, header, matcher.columns).then_some(Skip::Heading))
    };
    let names_pages = || {
        record
            .cells
            .iter()
            .any(|cell| names_several_pages(&clean(cell)))
    };
    if skip.is_some() && names_pages() {
        return Outcome::Refused(cause!(OnePage));
    }
    skip.map_or(Outcome::Data, Outcome::Skipped)
}

/// Whether a footer says something like "page 1 of 3".
fn names_several_pages(cell: &str) -> bool {
    let text = cell.to_lowercase().replace(' ', "");
    let is_several = |digits: &str| digits.parse::<u32>().is_ok_and(|pages| pages > 1);
    let is_other = |letter: char| !letter.is_ascii_digit();
    let chinese = text
        .rsplit_once('页')
        .and_then(|(before, _)| before.rsplit(is_other).next());
    let english = text
        .split_once("page")
        .and_then(|(_, after)| after.split_once("of"));
    chinese
        .or(english.and_then(|(_, pages)| pages.split(is_other).next()))
        .is_some_and(is_several)
}

/// Whether a row repeats the header, in either language, or only adds subtitles to unread columns.
fn is_header(record: &Record, header: &Header, matcher: &Matcher<'_>) -> bool {
    if !is_titles(record) {
        return false;
    }
    if header
        .read_places()
        .all(|place| is_blank(record.cell(place)))
    {
        let spans = |place| {
            header.titles.get(place).is_some_and(String::is_empty) && !is_blank(record.cell(place))
        };
        return header.lines.1 > 0
            && record.line == header.lines.1 + 1
            && record.width() > 1
            && (0..record.cells.len()).any(spans);
    }
    header.places.iter().enumerate().all(|(column, places)| {
        places.iter().all(|place| {
            let title = Title::new(record.cell(*place));
            title.text == header.titles[*place]
                || matcher.columns_named(&title).any(|it| it == column)
        })
    })
}

/// Whether a row of data is in fact the header of another table, whose columns are in other places.
pub(crate) fn is_other_header(record: &Record, matcher: &Matcher<'_>) -> bool {
    let is_title = |cell: &&str| matcher.columns_named(&Title::new(cell)).next().is_some();
    record.cells.len() > 1 && is_titles(record) && record.cells.iter().filter(is_title).count() > 1
}

/// A total or note has its label no later than the first value that is read.
fn total_or_note(record: &Record, header: &Header, matcher: &Matcher<'_>) -> Option<Skip> {
    let columns = matcher.columns;
    let country = matcher.options.country;
    let cell = |place: usize| clean(record.cell(place));
    let values = || {
        header
            .read_places()
            .filter(|place| !is_placeholder(&cell(*place)))
    };
    let is_rule = |cell: &str| cell.bytes().all(|byte| b"-+=| ".contains(&byte));
    if record.cells.iter().all(is_rule) && record.cells.iter().any(|cell| cell.len() > 3) {
        return Some(Skip::Note);
    }
    let end = values().min().map_or(record.cells.len(), |first| first + 1);
    (0..end).find_map(|place| {
        let label = cell(place).to_lowercase();
        let mut others = values().filter(|other| *other != place);
        if is_note(&label) {
            return others
                .all(|other| is_note(&cell(other).to_lowercase()))
                .then_some(Skip::Note);
        }
        // A remark may begin like a total. Then the row has what every row needs.
        let is_remark = !total_label(&label)?.is_empty()
            && columns.iter().zip(&header.places).any(|(column, places)| {
                column.is_required
                    && column.id_type().is_none()
                    && places
                        .iter()
                        .any(|it| *it != place && !is_placeholder(&cell(*it)))
            });
        (!is_remark && others.all(|other| is_amount(&cell(other), country))).then_some(Skip::Total)
    })
}

/// Whether a row is a label such as "一、信用贷款" or "以下空白", with nothing else that is read.
fn is_heading(record: &Record, header: &Header, columns: &[Column]) -> bool {
    const ENDS: [&str; 5] = ["以下空白", "以下无", "以下为空", "endofreport", "endoflist"];
    let mut filled = record
        .cells
        .iter()
        .enumerate()
        .filter(|(_, cell)| !is_blank(cell));
    let Some((_, label)) = filled.next() else {
        return false;
    };
    let others: Vec<usize> = filled.map(|(place, _)| place).collect();
    if header.known() < 2 || header.read_places().any(|place| others.contains(&place)) {
        return false;
    }
    let label = clean(label);
    let is_numeral = |it: char| it.is_ascii_digit() || "一二三四五六七八九十".contains(it);
    let number = label.trim_start_matches(['(', '第']);
    let rest = number.trim_start_matches(is_numeral);
    let is_numbered = rest.len() < number.len()
        && ["、", ")", ".", "部分", "类"]
            .iter()
            .filter_map(|it| rest.strip_prefix(it))
            .any(|text| text.starts_with(|it: char| it == ' ' || it == ':' || !it.is_ascii()));
    // Where every row needs a key, a lone word may be one, such as a customer's name.
    let is_word = others.is_empty()
        && !label.is_ascii()
        && !label.contains(|it: char| it.is_ascii_alphanumeric())
        && !columns.iter().any(|column| column.is_required);
    is_numbered || is_word || ENDS.iter().any(|end| folded(&label).starts_with(end))
}

/// If a cell labels a total, what follows the label: "合计", "Total: 2", "一月小计", "共 3 条".
fn total_label(cell: &str) -> Option<String> {
    let text: String = cell
        .chars()
        .filter(|letter| !letter.is_whitespace())
        .collect();
    let text = text.trim_end_matches(':');
    if TOTALS
        .iter()
        .any(|total| text == *total || (!total.is_ascii() && text.ends_with(total)))
        || cell.ends_with(" total")
    {
        return Some(String::new());
    }
    let is_count = |rest: &&str| leading_digits(rest) > 0;
    let after_total = TOTALS.iter().find_map(|total| {
        let rest = text.strip_prefix(total)?;
        // "total-1" and "sum2" may be identifiers.
        let is_apart = !total.is_ascii() || cell.contains([' ', ':', '(']);
        (is_apart && !rest.starts_with(|letter: char| letter.is_ascii_alphabetic())).then_some(rest)
    });
    after_total
        .or_else(|| text.strip_prefix('共').filter(is_count))
        .map(str::to_owned)
}

/// Whether a cell is a labelled note, a comment, or a database's count of rows.
fn is_note(cell: &str) -> bool {
    let is_label = |(label, _): (&str, &str)| {
        label.chars().count() <= 16 && NOTES.iter().any(|word| label.contains(word))
    };
    let is_count = cell.starts_with(|letter: char| letter == '(' || letter.is_ascii_digit())
        && [" row)", " rows)", " rows affected)", " rows selected."]
            .iter()
            .any(|end| cell.ends_with(end));
    is_count || cell.starts_with("# ") || cell.split_once(':').is_some_and(is_label)
}

/// Whether a cell is a sum or a count, with any unit.
fn is_amount(cell: &str, country: Country) -> bool {
    let max_digits = if country == Country::CHINA { 10 } else { 15 };
    let number = cell.trim_matches(|letter: char| !letter.is_ascii() || " $%".contains(letter));
    let number = number.strip_prefix('-').unwrap_or(number);
    !number.is_empty()
        && is_digits_or(number, ",.")
        && (number.len() <= max_digits || number.contains([',', '.']))
}
