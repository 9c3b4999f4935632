//! A list of identifiers: one per line, or one column of a table.

use std::io::Cursor;

use interlock_record::{Country, IdType};

use crate::cell::clean;
use crate::classify::{Outcome, Skip};
use crate::header::{Column, Header};
use crate::identifiers::{DOCUMENT_TYPE_COLUMN, PASSPORT_COUNTRY_COLUMN, identifier_column};
use crate::layout::{HiddenRows, OpenError, Options, Remedy};
use crate::open::Shape;
use crate::row::Row;
use crate::survey::Summary;
use crate::table::{Entry, Table};
use crate::{Cause, cause, source};

/// The user's choices for a list that is a table.
#[derive(Debug, Clone, Default)]
pub struct ListOptions {
    /// The title of the column with the identifiers.
    pub column: Option<String>,
    /// Pairs of a title and a value. A row counts if, under each title, it has one of the values.
    pub only: Vec<(String, String)>,
    /// As [`Options::sheets`].
    pub sheets: Vec<String>,
    /// As [`Options::ignored`].
    pub ignored: Vec<String>,
    /// As [`Options::hidden_rows`].
    pub hidden_rows: HiddenRows,
    /// As [`Options::country`].
    pub country: Country,
}

/// Every non-empty row of a list, and what reading it has shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct List {
    /// The rows, without the header.
    pub rows: Vec<ListRow>,
    /// Its unread and rounded columns.
    pub summary: Summary,
}

/// One row of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListRow {
    /// Its sheet, if the workbook has several.
    pub sheet: Option<String>,
    /// Its line, from 1.
    pub line: u64,
    /// What it holds.
    pub value: ListValue,
}

/// What a row of a list holds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ListValue {
    /// An identifier, which has not been validated.
    Identifier(String),
    /// An empty cell or a placeholder.
    Missing,
    /// The row does not match [`ListOptions::only`].
    NotSelected,
    /// The row is not data.
    Skipped(Skip),
    /// The row cannot be read, for this cause.
    Refused(Cause),
}

/// Reads a list of identifiers of one type. `unused` are columns whose values would be lost.
///
/// # Errors
/// As [`Table::open`], and for a table with several columns of that type or with one of `unused`.
pub fn read_list(
    file: &str,
    bytes: Vec<u8>,
    id_type: IdType,
    unused: &[Column],
    options: &ListOptions,
) -> Result<List, OpenError> {
    let wanted = identifier_column(id_type);
    let qualifier = match id_type {
        IdType::Passport => Some(PASSPORT_COUNTRY_COLUMN),
        IdType::IdNumber => Some(DOCUMENT_TYPE_COLUMN),
        _ => None,
    };
    let columns: Vec<Column> = [wanted]
        .into_iter()
        .chain(unused.iter().copied())
        .chain(qualifier)
        .collect();

    let filtered = options.only.iter().map(|(title, _)| title);
    let table_options = Options {
        sheets: options.sheets.clone(),
        titles: options
            .column
            .iter()
            .map(|title| (title.clone(), wanted.name.to_owned()))
            .collect(),
        ignored: options.ignored.iter().chain(filtered).cloned().collect(),
        hidden_rows: options.hidden_rows,
        country: options.country,
        ..Options::default()
    };

    let content = source::open(file, Cursor::new(bytes), &table_options)?;
    let mut table = Table::open_as(file, content, &columns, &table_options, Shape::TableOrList)?;
    for header in table.headers() {
        if let Some(message) = objection(header, unused.len(), options) {
            return Err(
                OpenError::new(file, header.lines.1.max(1), message).with(Remedy::MapColumn)
            );
        }
    }

    let has_sheets = table.layout().sheets.len() > 1;
    let mut rows = Vec::new();
    while let Some(Entry { row, outcome }) = table.next_entry().map_err(|error| OpenError {
        error,
        remedy: None,
        obstacle: None,
    })? {
        let value = match outcome {
            Outcome::Skipped(Skip::Header) => continue,
            Outcome::Skipped(skip) => ListValue::Skipped(skip),
            Outcome::Refused(cause) => ListValue::Refused(cause),
            Outcome::Data => value(&row, id_type, &options.only).unwrap_or_else(ListValue::Refused),
        };
        let sheet = if has_sheets {
            row.sheet.map(str::to_owned)
        } else {
            None
        };
        rows.push(ListRow {
            sheet,
            line: row.line,
            value,
        });
    }

    Ok(List {
        rows,
        summary: table.summary(),
    })
}

/// Why a table cannot be used as a list. The first `unused` columns after its own must be absent.
fn objection(header: &Header, unused: usize, options: &ListOptions) -> Option<Cause> {
    if let [(_, first), (_, second), ..] = header.identifiers[..] {
        let [first, second] = [first, second].map(|place| format!("{:?}", header.name(place)));
        return Some(cause!(SeveralIdentifierColumns, first, second));
    }
    if let Some(place) = (1..=unused).find_map(|column| header.place(column)) {
        return Some(cause!(
            UnusedColumn,
            title = format!("{:?}", header.name(place))
        ));
    }
    let (title, _) = options
        .only
        .iter()
        .find(|(title, _)| place_of(header, title).is_none())?;
    Some(cause!(NoSelectingColumn, title = format!("{title:?}")))
}

fn place_of(header: &Header, title: &str) -> Option<usize> {
    (0..header.titles.len()).find(|place| header.is_named(*place, title))
}

fn value(row: &Row<'_>, wanted: IdType, only: &[(String, String)]) -> Result<ListValue, Cause> {
    for place in only
        .iter()
        .filter_map(|(title, _)| place_of(row.header, title))
    {
        let text = row.text_at(place)?;
        let value = row.value_at(place)?;
        let mut allowed = only
            .iter()
            .filter(|(title, _)| row.header.is_named(place, title));
        let is_selected = allowed.any(|(_, allowed)| match &*clean(allowed) {
            "" => value.is_none(),
            allowed => text
                .as_ref()
                .is_some_and(|text| text.eq_ignore_ascii_case(allowed)),
        });
        if !is_selected {
            return Ok(ListValue::NotSelected);
        }
    }
    match row.identifiers()?.pop() {
        None => Ok(ListValue::Missing),
        Some((id_type, value)) if id_type == wanted => Ok(ListValue::Identifier(value)),
        Some((id_type, _)) => Err(cause!(
            OtherDocumentType,
            expected = wanted,
            found = id_type
        )),
    }
}
