//! Shows the open entries of a draft as comments in its map, each with the line that answers it.

use std::fmt::Write as _;

use interlock_i18n::Language;
use interlock_tables::{digit_count, is_placeholder, mask_identifiers};

use super::form::{AMOUNT, DAYS, LIST_DAY, OVERDUE_SINCE};
use super::profile::ValueType;
use super::{Draft, DraftColumn, Entry, EntryId, Round};
use crate::map::{Field, ToDo};
use crate::{Error, Setting, Source, TermKind};

/// How often a file is inspected, each time with provisional answers to the questions so far.
const MAX_ROUNDS: usize = 8;
const COLUMNS: &[&str] = &["columns"];

impl Draft {
    /// The comments for a confirmed map: what is open, and the columns that the file lacks. On a screen,
    /// confirming the draft removes those.
    pub(super) fn to_dos_of_confirmed_map(&self) -> Vec<ToDo> {
        let mut list = self.to_dos(Round::Values);
        for sentence in self.lost_columns() {
            let text = sentence.text(Language::English);
            list.push(to_do(&text, COLUMNS, "", "remove or rename its entries"));
        }
        list
    }

    /// The comments for a draft. If the table does not open, they include the questions about its
    /// columns that follow once it does, for which the file is read again.
    pub(super) fn to_dos_of_draft(&self, source: &Source) -> Result<Vec<ToDo>, Error> {
        let mut list = self.to_dos(Round::Values);
        let mut draft = self.clone();
        for _ in 0..MAX_ROUNDS {
            if !draft.assume_likely_answer() {
                break;
            }
            draft = Self::survey(source, self.kind, &draft.map, &[].into())?;
            for next in draft.to_dos(Round::Fields) {
                if list.iter().all(|it| it.line != next.line) {
                    list.push(next);
                }
            }
        }

        for suggestion in self
            .field_entries()
            .iter()
            .filter_map(|it| self.comment(it))
        {
            list.retain(|it| it.line != suggestion.line);
            list.push(suggestion);
        }
        list.extend(self.about_unchecked_columns());
        Ok(list)
    }

    /// Answers a question that keeps the table from opening, if there is one.
    fn assume_likely_answer(&mut self) -> bool {
        let entries = self.map_entries();
        let obstacles = entries
            .iter()
            .filter(|it| it.is_open && it.round == Round::Table);
        let mut answers = obstacles.filter_map(|entry| {
            let likely = entry.choices.iter().find(|it| it.is_likely)?;
            Some((entry.id, likely.value.as_str()))
        });
        answers.any(|(id, value)| self.choose(id, &[value]).is_ok())
    }

    fn to_dos(&self, last: Round) -> Vec<ToDo> {
        let mut entries = self.map_entries();
        entries.retain(|it| it.round <= last);
        entries.sort_by_key(|it| it.round);
        entries.iter().filter_map(|it| self.comment(it)).collect()
    }

    /// Where and how a map answers an entry, if that is open. A map cannot say that no column has a
    /// field, so a field of the form gets a comment only if some column could have it.
    fn comment(&self, entry: &Entry) -> Option<ToDo> {
        if !entry.is_open {
            return None;
        }
        let text = entry.text().text(Language::English);
        let values = || entry.choices.iter().map(|it| it.value.as_str());
        let fill_in = format!("fill in {}", any_of(values()));

        Some(match entry.id {
            EntryId::Field(name) => {
                let (field, columns) = self.candidates(name);
                if columns.is_empty() {
                    return None;
                }
                let hint = format!(
                    "replace TITLE with {}; if no column has it, assign each of these or \"ignore\" it",
                    any_title(columns)
                );
                to_do(&text, COLUMNS, &title_line(field), &hint)
            }
            EntryId::Missing(name) => {
                let mut columns: Vec<_> = self
                    .rivals(name)
                    .iter()
                    .map(|it| &self.columns[*it])
                    .collect();
                // No column is drafted until the table opens.
                if columns.is_empty() && self.problem.is_some() {
                    columns.extend(self.columns.iter().filter(|it| is_free(it)));
                }
                let title = if columns.is_empty() {
                    "the column's title".to_owned()
                } else {
                    any_title(columns)
                };
                let hint = format!("replace TITLE with {title}");
                to_do(&text, COLUMNS, &title_line(name), &hint)
            }
            EntryId::Column(position) => {
                let column = &self.columns[position];
                let likely = column.likely.iter().map(|it| column.entry_for(it));
                let hint = format!("fill in {}", any_of(likely));
                to_do(&text, COLUMNS, &gap_line(column.name()), &hint)
            }
            EntryId::Code(position, place) => {
                let column = &self.columns[position];
                let code = &column.codes[place];
                let mut hint = fill_in;
                if code.takes_days {
                    hint += "; no column is read as days_overdue, so give OVERDUE its days, as in { status = \"OVERDUE\", days = 61 }";
                }
                let path = self.table_of_code(column, &code.value);
                to_do(&text, &path, &gap_line(&code.value), &hint)
            }
            EntryId::Setting(setting) => {
                let name = setting.name();
                if self.map.setting(setting).is_none() {
                    return Some(to_do(&text, &[], &format!("{name} = \"\""), &fill_in));
                }
                let hint = if setting == Setting::AmountUnit {
                    format!("check {name}, and remove the captions that the file no longer has")
                } else {
                    format!("change {name} to {}", any_of(values()))
                };
                to_do(&text, &[], "", &hint)
            }
            EntryId::Term(position) => {
                let term = &self.terms[position];
                let mut hint = fill_in;
                if term.kind == TermKind::Caption {
                    hint += "; remove any caption that it replaces, and check amount_unit and caption_date";
                }
                to_do(&text, &[term.kind.name()], &gap_line(&term.text), &hint)
            }
            EntryId::Sheets => {
                let names = any_of(self.sheets.iter().map(|it| &it.0));
                let hint = format!("replace NAME with {names}, or list several");
                to_do(&text, &[], "sheets = [\"NAME\"]", &hint)
            }
            // These always have an answer.
            EntryId::Qualifiers(_) | EntryId::Unit(_) | EntryId::TimeZone | EntryId::HiddenRows => {
                return None;
            }
        })
    }

    fn table_of_code<'a>(&self, column: &'a DraftColumn, value: &str) -> Vec<&'a str> {
        if column.read_as == Some(Field::Status.name()) && !self.map.status.contains_key(value) {
            return vec!["status"];
        }
        match &column.key {
            Some(key) if self.map.is_confirmed() => vec!["codes", key],
            _ => vec!["codes", column.name()],
        }
    }

    /// The columns without an answer that could have the days overdue, the day of the list or a
    /// required field, and their field in a map.
    fn candidates(&self, name: &'static str) -> (&'static str, Vec<&DraftColumn>) {
        let matching = |fits: fn(&DraftColumn) -> bool| -> Vec<_> {
            let unanswered = self.columns.iter().filter(|it| it.key.is_none());
            unanswered.filter(|it| fits(it)).collect()
        };

        let columns = match name {
            DAYS if self.reads(OVERDUE_SINCE) => Vec::new(),
            DAYS if matching(has_counts).is_empty() => {
                let has_due_dates = |it: &DraftColumn| {
                    has_free_dates(it) || it.read_as == Some(Field::UnpaidSince.name())
                };
                return (OVERDUE_SINCE, matching(has_due_dates));
            }
            DAYS => matching(has_counts),
            LIST_DAY => matching(DraftColumn::may_date_list),
            _ if !self.required.contains(name) => Vec::new(),
            "granted_at" => matching(has_free_dates),
            _ => matching(|it| is_free(it) && !has_free_dates(it)),
        };
        (name, columns)
    }

    /// The columns that may have any other field of the form, which a map asks about together.
    pub(super) fn unchecked_columns(&self) -> Vec<&DraftColumn> {
        // The header of a table that does not open may be data.
        let is_unknown =
            |it: &DraftColumn| it.read_as.is_none() && mask_identifiers(&it.title) == it.title;
        let has_no_known_title = self.problem.is_some() && self.columns.iter().all(is_unknown);
        let lacks_amount = self.has_fields() && !self.reads(AMOUNT);
        let is_unchecked = |it: &&DraftColumn| match it.read_as {
            _ if it.key.is_some() || it.doubt.is_some() => false,
            None => {
                has_no_known_title
                    || (self.has_fields() && it.is_telling)
                    || (lacks_amount && it.has_sums)
            }
            Some(name) => name == Field::Arrears.name() && lacks_amount && it.has_sums,
        };
        self.columns.iter().filter(is_unchecked).collect()
    }

    fn about_unchecked_columns(&self) -> Option<ToDo> {
        let columns = self.unchecked_columns();
        let lines: Vec<_> = columns.iter().map(|it| gap_line(it.name())).collect();
        let text = "Does any of these columns have a field that was not found?";
        let hint = "fill in \"ignore\", or a field such as \"status\", \"days_overdue\", \"balance\", \"written_off\" or \"overdue_amount\" (\"overdue_amount, part\" for columns that add up to it)";
        (!lines.is_empty()).then(|| to_do(text, COLUMNS, &lines.join("\n# "), hint))
    }
}

fn to_do(text: &str, path: &[&str], line: &str, hint: &str) -> ToDo {
    ToDo {
        // A TOML comment cannot have control characters.
        text: text.replace(char::is_control, " "),
        path: path.iter().map(ToString::to_string).collect(),
        line: line.to_owned(),
        hint: hint.to_owned(),
    }
}

fn gap_line(key: &str) -> String {
    format!("{} = \"\"", quoted(key))
}

fn title_line(name: &str) -> String {
    format!("\"TITLE\" = {}", quoted(name))
}

fn any_title(columns: Vec<&DraftColumn>) -> String {
    any_of(columns.into_iter().map(|it| mask_identifiers(it.name())))
}

fn any_of(values: impl Iterator<Item = impl AsRef<str>>) -> String {
    let values: Vec<_> = values.map(|it| quoted(it.as_ref())).collect();
    values.join(" or ")
}

/// A TOML string on one line.
fn quoted(text: &str) -> String {
    let mut quoted = String::from('"');
    for letter in text.chars() {
        let _ = match letter {
            '"' | '\\' => write!(quoted, "\\{letter}"),
            _ if letter.is_control() => write!(quoted, "\\u{:04x}", u32::from(letter)),
            _ => write!(quoted, "{letter}"),
        };
    }
    quoted + "\""
}

/// Whether a column could still be one that is missing.
fn is_free(column: &DraftColumn) -> bool {
    !column.samples.is_empty()
        && (column.doubt.is_some()
            || column
                .read_as
                .is_none_or(|name| name == Field::Arrears.name()))
}

/// Whether a free column has only short numbers, as days are.
fn has_counts(column: &DraftColumn) -> bool {
    const MAX_DIGITS: usize = 4;
    let is_count = |text: &String| {
        text.trim_start_matches('-').starts_with(char::is_numeric)
            && digit_count(text) <= MAX_DIGITS
    };
    let is_fitting = |text: &String| is_placeholder(text) || is_count(text);
    is_free(column) && column.samples.iter().all(is_fitting)
}

fn has_free_dates(column: &DraftColumn) -> bool {
    is_free(column) && matches!(column.value_type, ValueType::Dates)
}
