//! The draft of a map as one screen of numbered entries.

use std::fmt;

use interlock_admin::times::reader_zone;
use interlock_admin::wording::printable;
use interlock_i18n::Language::English;
use interlock_i18n::Message;
use interlock_import::{Draft, Entry, Example, Section};

use super::edit::question;
use crate::table::Table;

/// Stands for the value of an entry that the person has to give.
pub(super) const OPEN: &str = "?";
pub(super) const SAMPLES: &str = "FIRST VALUES";

/// The titles of each table, in the order of the screen.
const TABLES: [&[&str]; 5] = [COLUMNS, UNREAD, CODES, FORMATS, TERMS];
const COLUMNS: &[&str] = &["NO.", "COLUMN", SAMPLES, "READ AS"];
const UNREAD: &[&str] = &["NO.", "NOT READ", SAMPLES];
const CODES: &[&str] = &["NO.", "COLUMN", "CODE", "ROWS", "READ AS", "MEANS"];
const FORMATS: &[&str] = &["NO.", "FORMAT", SAMPLES, "READ AS"];
const TERMS: &[&str] = &["NO.", "WORDS", "IN THE FILE", "MEANS"];

/// Which entries are shown. Their numbers are the same either way.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    All,
    /// Those that the confirmed map lacks.
    Changes,
}

pub(super) struct Screen<'a> {
    pub name: &'a str,
    pub as_of: Option<&'a str>,
    pub draft: &'a Draft,
    pub scope: Scope,
    pub examples: &'a anyhow::Result<Vec<Example>>,
}

impl Screen<'_> {
    fn write_entries(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shows_all = self.scope == Scope::All || self.draft.problem.is_some();
        let rows: Vec<_> = (1_usize..)
            .zip(self.draft.entries())
            .filter(|(_, entry)| shows_all || entry.is_new || entry.is_open)
            .filter_map(|(number, entry)| Some((number, row(&entry)?)))
            .collect();
        for titles in TABLES {
            let mut table = Table::new(titles).right(&["NO.", "ROWS"]);
            for (number, (_, cells)) in rows.iter().filter(|(_, row)| row.0 == titles) {
                table.row([number.to_string()].iter().chain(cells).cloned());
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
        let zone = reader_zone();
        let heading = match self.scope {
            Scope::All => format!("Check how {name} is read"),
            Scope::Changes => format!("{name} differs from its map"),
        };
        writeln!(f, "\n{heading}. Nothing has been imported yet.")?;
        writeln!(f, "{}", description(draft))?;
        if let Some(date) = self.as_of {
            writeln!(f, "The list is read as of {}.", printable(date))?;
        }

        let english = |it: Message| it.text(English);
        write_list(f, "Captions and notes", &draft.captions)?;
        write_list(f, "Changes", draft.lost_columns().into_iter().map(english))?;
        self.write_entries(f)?;

        let questions = draft.questions();
        if questions.is_empty() {
            let cause = draft
                .problem
                .as_ref()
                .map(|it| it.error.cause.text(English, &zone));
            write_list(f, "The file cannot be read in this way", cause)?;
        }
        write_list(f, "Questions", questions.iter().map(question))?;

        match self.examples {
            Ok(examples) => {
                write_list(f, "With this map", examples.iter().map(|it| it.text(&zone)))
            }
            Err(error) => write_list(f, "No rows can be shown", format!("{error:#}").lines()),
        }?;
        write_list(f, "Warnings", draft.cautions().into_iter().map(english))
    }
}

/// The titles of an entry's table, and its cells after the number. A field is only asked about.
fn row(entry: &Entry) -> Option<(&'static [&'static str], Vec<String>)> {
    let label = entry.label.text(English);
    let samples = samples(&entry.samples);
    let labels: Vec<_> = entry
        .chosen_choices()
        .map(|it| it.label.text(English))
        .collect();
    let (in_map, meaning) = if entry.is_open {
        (OPEN.to_owned(), OPEN.to_owned())
    } else if entry.choices.is_empty() {
        (String::new(), entry.chosen.concat())
    } else {
        (entry.in_map.clone(), labels.join(", "))
    };

    Some(match &entry.section {
        Section::Fields | Section::Missing => return None,
        Section::Columns => (COLUMNS, vec![label, samples, in_map]),
        Section::Unread => (UNREAD, vec![label, samples]),
        Section::Codes(_, title) => (CODES, vec![title.clone(), label, samples, in_map, meaning]),
        Section::Formats | Section::Options | Section::Sheets => {
            (FORMATS, vec![label, samples, meaning])
        }
        Section::Terms => (TERMS, vec![label, samples, meaning]),
    })
}

/// The line that names the file's format and encoding.
pub(super) fn description(draft: &Draft) -> String {
    let description = draft.description();
    description.map_or_default(|it| format!("File: {}", it.text(English)))
}

pub(super) fn samples(values: &[String]) -> String {
    // A comma may be part of a value.
    values.join(" | ")
}

/// Writes lines below a heading, or nothing if there are none.
fn write_list(
    f: &mut fmt::Formatter<'_>,
    heading: &str,
    lines: impl IntoIterator<Item = impl AsRef<str>>,
) -> fmt::Result {
    for (index, line) in lines.into_iter().enumerate() {
        if index == 0 {
            writeln!(f, "\n{heading}:")?;
        }
        writeln!(f, "  {}", printable(line.as_ref()))?;
    }
    Ok(())
}
