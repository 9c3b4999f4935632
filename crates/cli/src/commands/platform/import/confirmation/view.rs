//! The draft of a map as one screen of numbered entries.

use std::fmt;

use interlock_i18n::{Language, msg};
use interlock_import::{Draft, DraftSetting, Example, Kind, Setting, Status, TermKind};
use interlock_tables::mask_identifiers;

use crate::output::{counted, printable};
use crate::table::Table;
use crate::times::localised;

/// The most characters of a sample value that are shown.
const MAX_SAMPLE_CHARS: usize = 24;
/// Stands for the value of an entry that the person has to give.
pub(super) const OPEN: &str = "?";
pub(super) const SAMPLES: &str = "FIRST VALUES";

/// Something that a person can change, by its position in the draft.
#[derive(Clone, Copy)]
pub(super) enum Entry {
    Column(usize),
    Code { column: usize, code: usize },
    Setting(usize),
    Unit { column: usize },
    TimeZone,
    Sheets,
    HiddenRows,
    Term(usize),
}

/// Which entries are shown. Their numbers are the same either way.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    All,
    /// Those that the confirmed map lacks.
    Changes,
}

pub(super) struct Screen<'a> {
    pub name: &'a str,
    pub kind: Kind,
    pub as_of: Option<&'a str>,
    pub draft: &'a Draft,
    pub scope: Scope,
    pub examples: &'a anyhow::Result<Vec<Example>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Section {
    Columns,
    Unread,
    Codes,
    Formats,
    Terms,
}

impl Screen<'_> {
    /// All entries, in the order of their numbers. Columns come first, so that theirs never change.
    pub(super) fn entries(&self) -> Vec<Entry> {
        let Draft {
            columns,
            settings,
            sheets,
            hidden_rows,
            map,
            ..
        } = self.draft;
        let mut entries: Vec<_> = (0..columns.len()).map(Entry::Column).collect();
        for (column, it) in columns.iter().enumerate() {
            entries.extend((0..it.codes.len()).map(|code| Entry::Code { column, code }));
        }
        entries.extend((0..settings.len()).map(Entry::Setting));
        entries.extend(
            self.draft
                .unit_columns()
                .into_iter()
                .map(|column| Entry::Unit { column }),
        );
        entries.extend((self.kind != Kind::Customers).then_some(Entry::TimeZone));
        entries.extend((sheets.len() > 1).then_some(Entry::Sheets));
        entries.extend((*hidden_rows > 0 || map.read_hidden_rows).then_some(Entry::HiddenRows));
        entries.extend((0..self.draft.terms.len()).map(Entry::Term));
        entries
    }

    fn is_shown(&self, entry: Entry) -> bool {
        let Draft {
            columns,
            settings,
            terms,
            problem,
            ..
        } = self.draft;
        let is_new = match entry {
            Entry::Column(column) | Entry::Unit { column } => {
                columns[column].is_new || columns[column].doubt.is_some()
            }
            Entry::Code { column, code } => {
                let code = &columns[column].codes[code];
                // A renamed column inherits codes, which may now mean something else.
                code.is_new || code.is_open || columns[column].is_new
            }
            Entry::Setting(index) => settings[index].is_new || settings[index].value.is_none(),
            Entry::Term(index) => terms[index].is_new || terms[index].meaning.is_none(),
            Entry::TimeZone | Entry::Sheets | Entry::HiddenRows => false,
        };
        is_new || self.scope == Scope::All || problem.is_some()
    }

    /// An entry's section, and its cells after the number.
    fn row(&self, entry: Entry) -> (Section, Vec<String>) {
        let Draft {
            columns,
            settings,
            sheets,
            hidden_rows,
            map,
            ..
        } = self.draft;
        let title = |column: usize| mask_identifiers(&columns[column].title);
        let format =
            |name: &str, found, value| (Section::Formats, vec![name.to_owned(), found, value]);

        match entry {
            Entry::Column(index) => {
                let column = &columns[index];
                let field = if column.doubt.is_some() {
                    Some(OPEN.to_owned())
                } else {
                    column.read_as.map(|_| column.entry())
                };
                let section = if field.is_some() {
                    Section::Columns
                } else {
                    Section::Unread
                };
                let mut cells = vec![title(index), samples(&column.samples)];
                cells.extend(field);
                (section, cells)
            }
            Entry::Code { column, code } => {
                let code = &columns[column].codes[code];
                let meaning = if code.is_open { None } else { code.meaning };
                let explanation = meaning.map(|it| explanation(it.code)).unwrap_or_default();
                let meaning = meaning.map_or_else(|| OPEN.to_owned(), |it| it.to_string());
                let value = mask_identifiers(&code.value);
                (
                    Section::Codes,
                    vec![
                        title(column),
                        value,
                        code.rows.to_string(),
                        meaning,
                        explanation,
                    ],
                )
            }
            Entry::Setting(index) => {
                let detected = &settings[index];
                let value = setting_value(detected, detected.value.as_deref().unwrap_or(OPEN));
                format(
                    setting_name(detected.setting),
                    samples(&detected.samples),
                    value,
                )
            }
            Entry::Unit { column } => {
                let amounts = &columns[column];
                let name = format!("unit of {}", title(column));
                let value = amounts
                    .unit
                    .as_deref()
                    .map_or_else(|| "like the other amounts".to_owned(), unit);
                format(&name, samples(&amounts.samples), value)
            }
            Entry::Term(index) => {
                let term = &self.draft.terms[index];
                let meaning = term
                    .meaning
                    .map_or(OPEN, |meaning| term.kind.describe(meaning));
                let text = if term.kind == TermKind::Symbol {
                    &term.text
                } else {
                    &term.sample
                };
                let text = samples(std::slice::from_ref(text));
                (Section::Terms, vec![text, meaning.to_owned()])
            }
            Entry::TimeZone => format("time zone", String::new(), self.draft.zone().to_string()),
            Entry::Sheets => {
                let names = |it: &(String, bool)| mask_identifiers(&it.0);
                let all: Vec<_> = sheets.iter().map(names).collect();
                let read: Vec<_> = sheets.iter().filter(|it| it.1).map(names).collect();
                let read = if read.is_empty() {
                    OPEN.to_owned()
                } else {
                    read.join(", ")
                };
                format("sheets", samples(&all), read)
            }
            Entry::HiddenRows if map.read_hidden_rows => {
                format("hidden rows", String::new(), "read".to_owned())
            }
            Entry::HiddenRows => format(
                "hidden rows",
                counted(*hidden_rows, "row"),
                "skipped".to_owned(),
            ),
        }
    }

    fn write_entries(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shown = (1_usize..)
            .zip(self.entries())
            .filter(|(_, entry)| self.is_shown(*entry));
        let rows: Vec<_> = shown
            .map(|(number, entry)| (number, self.row(entry)))
            .collect();
        let sections: [(_, &[&str]); 5] = [
            (Section::Columns, &["NO.", "COLUMN", SAMPLES, "READ AS"]),
            (Section::Unread, &["NO.", "NOT READ", SAMPLES]),
            (
                Section::Codes,
                &["NO.", "COLUMN", "CODE", "ROWS", "READ AS", "MEANS"],
            ),
            (Section::Formats, &["NO.", "FORMAT", SAMPLES, "READ AS"]),
            (Section::Terms, &["NO.", "TEXT", "MEANS"]),
        ];
        for (section, titles) in sections {
            let mut table = Table::new(titles).right(&["NO.", "ROWS"]).prose(&[SAMPLES]);
            for (number, (_, cells)) in rows.iter().filter(|(_, row)| row.0 == section) {
                table.row(
                    [number.to_string()]
                        .into_iter()
                        .chain(cells.iter().cloned()),
                );
            }
            if !table.is_empty() {
                writeln!(f, "\n{table}")?;
            }
        }
        Ok(())
    }
}

impl fmt::Display for Screen<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = printable(self.name);
        let draft = self.draft;
        match self.scope {
            Scope::All => {
                writeln!(
                    f,
                    "\nCheck how {name} is read. Nothing has been imported yet."
                )?;
            }
            Scope::Changes => {
                writeln!(
                    f,
                    "\n{name} differs from its map. Nothing has been imported yet."
                )?;
            }
        }
        if let Some(date) = self.as_of {
            writeln!(f, "The list is read as of {}.", printable(date))?;
        }

        let gone = draft.gone.iter().map(|(title, field)| match *field {
            "ignore" => format!("{title}, which was not read"),
            field => format!("{title}, which was read as {field}"),
        });
        write_list(f, "Captions and notes", &draft.captions)?;
        write_list(f, "No longer in the file", gone)?;
        self.write_entries(f)?;

        let questions = draft.questions();
        let problem = if questions.is_empty() {
            draft.problem.as_ref()
        } else {
            None
        };
        write_list(
            f,
            "The file cannot be read in this way",
            problem.map(|it| &it.error.cause),
        )?;
        write_list(f, "Questions", questions.iter().map(|it| &it.text))?;

        match self.examples {
            Ok(examples) => write_list(f, "With this map", examples),
            Err(error) => write_list(f, "No rows can be shown", format!("{error:#}").lines()),
        }?;
        let cautions = draft.cautions(mask_identifiers);
        write_list(
            f,
            "Warnings",
            cautions.iter().map(|it| it.text(Language::English)),
        )
    }
}

/// What a code such as `RUNNING` means, in a few words; empty if its name says it all.
pub(super) fn explanation(code: &str) -> String {
    let is_status = Status::ALL.iter().any(|(_, name)| *name == code);
    let message = if is_status {
        msg!(ui_import_status, status = code)
    } else {
        msg!(ui_import_code, code)
    };
    let text = message.text(Language::English);
    if text.eq_ignore_ascii_case(code) {
        String::new()
    } else {
        text
    }
}

pub(super) const fn setting_name(setting: Setting) -> &'static str {
    match setting {
        Setting::DateFormat => "dates",
        Setting::DecimalMark => "decimal mark",
        Setting::AmountUnit => "unit of amounts",
        Setting::DaysApplyTo => "days overdue",
        Setting::CaptionDate => "date of the list",
        Setting::DaysSince => "days count from",
        Setting::RunningLoans => "running loans",
    }
}

/// One of a setting's values in words.
pub(super) fn setting_value(setting: &DraftSetting, value: &str) -> String {
    let words = match (setting.setting, value) {
        (Setting::AmountUnit, _) => return unit(value),
        (Setting::DateFormat, "YMD") => "year, month, day",
        (Setting::DateFormat, "DMY") => "day, month, year",
        (Setting::DateFormat, "MDY") => "month, day, year",
        (Setting::DecimalMark, ".") => "a point, as in 1,234.50",
        (Setting::DecimalMark, ",") => "a comma, as in 1.234,50",
        (Setting::DaysApplyTo, "all") => "apply to all loans",
        (Setting::DaysApplyTo, "running") => "apply to running loans only",
        (Setting::DaysSince, "due_date") => "the oldest unpaid due date",
        (Setting::DaysSince, "first_day") => "the first day of the arrears",
        (Setting::RunningLoans, "per_import") => "as each import says",
        (Setting::CaptionDate, "none") => "not in the caption",
        (Setting::CaptionDate, _) => {
            super::numbered(&setting.samples, value).map_or(value, String::as_str)
        }
        _ => value,
    };
    words.to_owned()
}

fn unit(value: &str) -> String {
    match value {
        OPEN => OPEN.to_owned(),
        "1" => "as written".to_owned(),
        "0.01" => "in cents".to_owned(),
        "unknown" => "unknown, so not sent".to_owned(),
        factor => format!("multiplied by {factor}"),
    }
}

pub(super) fn samples(values: &[String]) -> String {
    let short = |value: &String| match value.char_indices().nth(MAX_SAMPLE_CHARS) {
        Some((end, _)) => format!("{}…", &value[..end]),
        None => value.clone(),
    };
    // A comma may be part of a value.
    values.iter().map(short).collect::<Vec<_>>().join(" | ")
}

/// Writes lines below a heading, or nothing if there are none.
fn write_list(
    f: &mut fmt::Formatter<'_>,
    heading: &str,
    lines: impl IntoIterator<Item = impl fmt::Display>,
) -> fmt::Result {
    for (index, line) in lines.into_iter().enumerate() {
        if index == 0 {
            writeln!(f, "\n{heading}:")?;
        }
        writeln!(f, "  {}", printable(&localised(&line.to_string())))?;
    }
    Ok(())
}
