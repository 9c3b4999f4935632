//! Decides how a file is read: its separator, its sheets and their headers.

use interlock_record::Country;

use crate::cell::{clean, is_blank, is_placeholder, whole_number};
use crate::country::resembles;
use crate::digits::has_digit;
use crate::header::{Found, Header, NoHeader};
use crate::identifiers::identifier_columns;
use crate::layout::{OpenError, OpenObstacle, Options, Remedy, encoding_note};
use crate::limits::MAX_COLUMNS;
use crate::matcher::{Matcher, score};
use crate::moment::is_moment;
use crate::names::sheet_named;
use crate::source::Record;
use crate::text::{Dialect, Lines};
use crate::workbook::Sheet;
use crate::{Detail, cause};

/// What may be between the cells of a text file, the usual first. Hive writes U+0001.
pub(crate) const SEPARATORS: [char; 5] = [',', ';', '\t', '|', '\u{1}'];

/// What a file is expected to be.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Shape {
    Table,
    /// A table, or the values of its first column without a header.
    TableOrList,
}

/// A sheet, or a text file, and what happens to its rows.
pub(crate) struct Part {
    pub name: Option<String>,
    pub role: Role,
    /// Empty unless the part is read.
    pub header: Header,
    pub rows: Rows,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Read,
    /// It has nothing to do with the table.
    Skipped,
    /// It has a header of the table, but the user chose another.
    PassedOver,
    /// It may hold rows of the table, but is hidden or was not chosen.
    Missed,
    /// It is visible and may hold rows of the table, but has no header.
    Refused,
}

pub(crate) enum Rows {
    Text(Box<Lines>, Dialect),
    Sheet(std::vec::IntoIter<Record>),
}

pub(crate) struct Opener<'a, 'f> {
    pub file: &'f str,
    pub matcher: Matcher<'a>,
    pub shape: Shape,
}

impl Opener<'_, '_> {
    /// The cells are separated by whatever gives the best header.
    pub(crate) fn text(&self, mut lines: Box<Lines>) -> Result<Part, OpenError> {
        let mut head = |separator| {
            lines
                .head(separator)
                .map_err(|error| OpenError::new(self.file, 1, error.into()))
        };

        let mut best = self.matcher.find(&[]);
        let mut separator = SEPARATORS.first().copied();
        // A list has a separator only if nothing follows it, as in a copied SQL list.
        let mut terminator = None;
        for candidate in SEPARATORS.map(Some) {
            let rows = head(candidate)?;
            if let Some(row) = rows.first().filter(|row| row.cells.len() > MAX_COLUMNS) {
                return Err(OpenError::new(
                    self.file,
                    row.line,
                    cause!(TooManyColumns, count = MAX_COLUMNS),
                ));
            }

            let found = self.matcher.find(&rows);
            // Punctuation is not part of a title, so "id|no" could also be read as one.
            let is_split = |header: &Header| header.titles.len() > 1;
            let splits_better = score(&found) == score(&best)
                && found.as_ref().is_ok_and(is_split)
                && !best.as_ref().is_ok_and(is_split);
            if score(&found) > score(&best) || splits_better {
                best = found;
                separator = candidate;
            }

            if rows.iter().any(|row| row.cells.len() > 1) && rows.iter().all(has_one_value) {
                terminator = terminator.or(candidate);
            }
        }

        let header = match best {
            Ok(header) => header,
            Err(no_header) if self.is_list(&no_header, &head(terminator)?) => {
                separator = terminator;
                Header::of_list(self.matcher.columns)
            }
            Err(no_header) => {
                let mut refusal = self.no_header(None, no_header);
                if let Some(note) = encoding_note(lines.guess.encoding.name()) {
                    refusal.error.cause = refusal.error.cause.and(&note);
                }
                return Err(refusal);
            }
        };
        let dialect = Dialect {
            separator,
            header: Some((header.lines.1, header.titles.len())),
        };
        Ok(Part {
            name: None,
            role: Role::Read,
            header,
            rows: Rows::Text(lines, dialect),
        })
    }

    /// Gives each non-empty sheet its role.
    pub(crate) fn workbook(&self, mut sheets: Vec<Sheet>) -> Result<Vec<Part>, OpenError> {
        let names: Vec<&str> = sheets.iter().map(|sheet| sheet.name.as_str()).collect();
        let wanted = self.matcher.options.sheets.iter().map(|name| {
            sheet_named(&names, name).map(str::to_owned).ok_or_else(|| {
                let message = cause!(
                    NoSuchSheet,
                    name = format!("{name:?}"),
                    names = format!("{names:?}")
                );
                OpenError::new(self.file, 1, message).with(Remedy::ChooseSheet)
            })
        });
        let mut wanted = wanted.collect::<Result<Vec<String>, _>>()?;
        wanted.dedup();

        sheets.retain(|sheet| !sheet.rows.is_empty());
        if self.matcher.options.has_decimal_comma {
            sheets.iter_mut().for_each(Sheet::use_decimal_commas);
        }
        let found: Vec<_> = sheets
            .iter()
            .map(|sheet| self.matcher.find(sheet.head()))
            .collect();
        let chosen: Vec<usize> = if wanted.is_empty() {
            vec![self.choose(&sheets, &found)?]
        } else {
            wanted
                .iter()
                .filter_map(|name| sheets.iter().position(|it| it.name == *name))
                .collect()
        };

        let mut headers: Vec<Option<Header>> = vec![None; sheets.len()];
        let mut last: Option<Header> = None;
        for index in chosen {
            let sheet = &sheets[index];
            if let Some((line, cell)) = &sheet.stray {
                let message = cause!(
                    StrayCell,
                    sheet = format!("{:?}", sheet.name),
                    cell,
                    count = MAX_COLUMNS
                );
                return Err(OpenError::new(self.file, *line, message));
            }

            let mut header = match (found[index].clone(), last.take()) {
                (Ok(header), _) => header,
                (Err(NoHeader { known: 0, .. }), Some(last)) => Header {
                    lines: (0, 0),
                    ..last
                },
                (Err(no_header), None) if self.is_list(&no_header, &sheet.rows) => {
                    Header::of_list(self.matcher.columns)
                }
                (Err(no_header), _) => return Err(self.no_header(Some(&sheet.name), no_header)),
            };

            // What is written beside the table is a column without a title.
            let width = sheet
                .rows
                .iter()
                .map(|row| row.cells.len())
                .max()
                .unwrap_or_default();
            header
                .titles
                .resize(width.max(header.titles.len()), String::new());
            headers[index] = Some(header.clone());
            last = Some(header);
        }

        let table = last.ok_or_else(|| self.nothing())?;
        let parts = sheets
            .into_iter()
            .zip(headers)
            .zip(found)
            .map(|((sheet, header), found)| {
                let role = match (&header, found) {
                    (Some(_), _) => Role::Read,
                    (None, Ok(it))
                        if !wanted.is_empty()
                            && !sheet.is_hidden
                            && it.known() == table.known() =>
                    {
                        Role::PassedOver
                    }
                    (None, Ok(_)) if !wanted.is_empty() => Role::Skipped,
                    (None, _) if !may_hold_rows(&sheet, &table, self.matcher.options.country) => {
                        Role::Skipped
                    }
                    (None, _) if sheet.is_hidden || !wanted.is_empty() => Role::Missed,
                    (None, _) => Role::Refused,
                };
                let rows = Rows::Sheet(sheet.rows.into_iter());
                Part {
                    name: Some(sheet.name),
                    role,
                    header: header.unwrap_or_default(),
                    rows,
                }
            });
        Ok(parts.collect())
    }

    /// The one visible sheet that has the table.
    fn choose(&self, sheets: &[Sheet], found: &[Found]) -> Result<usize, OpenError> {
        let has_rows = |index: usize| {
            let last = sheets[index].rows.last().map(|row| row.line);
            found[index]
                .as_ref()
                .map_or(true, |header| last > Some(header.lines.1))
        };
        let visible = || (0..sheets.len()).filter(|index| !sheets[*index].is_hidden);

        // Of equal ones, the first.
        let best = visible().rev().max_by_key(|index| {
            let (known, is_header) = score(&found[*index]);
            (known > 0 && has_rows(*index), known, is_header)
        });
        let best = best.ok_or_else(|| self.nothing())?;
        let Ok(table) = &found[best] else {
            return Ok(best);
        };

        let rivals = visible().filter(|index| has_rows(*index)).filter(|index| {
            found[*index]
                .as_ref()
                .is_ok_and(|it| it.known() == table.known() || !it.identifiers.is_empty())
        });
        let names: Vec<String> = rivals.map(|index| sheets[index].name.clone()).collect();
        if names.len() > 1 {
            let quoted: Vec<_> = names.iter().map(|it| format!("{it:?}")).collect();
            let message = cause!(WhichSheet, names = quoted.join(", "));
            let error = OpenError::new(self.file, 1, message).with(Remedy::ChooseSheet);
            return Err(OpenError {
                obstacle: Some(OpenObstacle::RivalSheets(names)),
                ..error
            });
        }
        Ok(best)
    }

    /// Whether rows without a header are a list of values, and not a table with unknown titles.
    fn is_list(&self, no_header: &NoHeader, head: &[Record]) -> bool {
        let may_be_list =
            self.shape == Shape::TableOrList && self.matcher.options.titles.is_empty();
        if !may_be_list || no_header.known > 0 || !head.iter().all(has_one_value) {
            return false;
        }

        let lines: Vec<_> = head.iter().map(|row| clean(row.cell(0))).collect();
        let Some((first, rest)) = lines.split_first() else {
            return true;
        };

        // A model such as "iPhone12,1" and a number such as 13,912,345,678 are one value.
        let has_cells = |line: &str| {
            let is_model = line.split_once(',').is_some_and(|(name, number)| {
                name.ends_with(|it: char| it.is_ascii_digit())
                    && number.len() == 1
                    && name.starts_with("iP")
            });
            line.contains([',', ';', '\t']) && !is_model && whole_number(line).is_none()
        };
        // Titles have no digits. Identifiers do, unless all of a list are names.
        let is_word = first
            .bytes()
            .all(|byte| byte.is_ascii_alphabetic() || b"_ ".contains(&byte))
            && !first.bytes().all(|byte| byte.is_ascii_hexdigit())
            && rest.iter().all(|line| has_digit(line));
        let is_title = !rest.is_empty()
            && !has_digit(first)
            && !is_placeholder(first)
            && (has_cells(first) || !first.is_ascii() || is_word);

        let is_other_title = Matcher::new(&identifier_columns(), &Options::default())
            .find(&head[..1])
            .is_ok();
        let has_name = lines.iter().any(|line| has_cells(line) && !line.is_ascii());
        let has_columns = !rest.is_empty() && lines.iter().all(|line| has_cells(line));
        !(is_title || is_other_title || has_name || has_columns)
    }

    fn no_header(
        &self,
        sheet: Option<&str>,
        NoHeader {
            line,
            cause,
            obstacle,
            ..
        }: NoHeader,
    ) -> OpenError {
        let cause = match sheet {
            Some(name) => cause.with(Detail::Sheet(format!("{name:?}").into())),
            None => *cause,
        };
        OpenError {
            obstacle,
            ..OpenError::new(self.file, line, cause).with(Remedy::MapColumn)
        }
    }

    fn nothing(&self) -> OpenError {
        OpenError::new(self.file, 1, cause!(NoTable))
    }
}

fn has_one_value(row: &Record) -> bool {
    row.cells.iter().skip(1).all(is_blank)
}

/// Whether a sheet has identifiers, or has codes where the table has its identifiers.
fn may_hold_rows(sheet: &Sheet, table: &Header, country: Country) -> bool {
    let is_code = |cell: &str| {
        let cell = clean(cell);
        let is_number = cell.parse::<f64>().is_ok_and(|number| number.abs() < 1e9);
        let is_date = is_moment(&cell);
        cell.is_ascii()
            && cell.len() >= 3
            && cell.contains(|it: char| it.is_ascii_digit() || it == '-')
            && cell.matches(' ').count() < 2
            && !is_number
            && !is_date
    };
    let places: Vec<usize> = match &table.identifiers[..] {
        [] => table.read_places().collect(),
        identifiers => identifiers.iter().map(|(_, place)| *place).collect(),
    };
    sheet.rows.iter().any(|row| {
        row.has_identifier()
            || places.iter().any(|place| {
                row.cells
                    .get(*place)
                    .is_some_and(|it| is_code(it) || resembles(&clean(it), country).is_some())
            })
    })
}
