//! Lists the entries of a draft, and decides which of them are open.

use interlock_i18n::{Message, msg};
use interlock_tables::{OpenObstacle, Remedy};
use itertools::Itertools as _;

use super::entry::{Choice, Control, Entry, EntryId, Round, Section};
use super::form::{Form, FormField};
use super::wording::{self, field_label, samples, shown};
use super::{ColumnDoubt, Draft, DraftColumn, DraftSetting, DraftTerm};
use crate::map::{Field, IGNORE};
use crate::{Kind, Setting, Status};

/// The choice for a column without a unit of its own.
pub(super) const COMMON_UNIT: &str = "common";
/// The choices for hidden rows: off and on.
pub(super) const HIDDEN_ROWS: [&str; 2] = ["skip", "read"];

impl Draft {
    /// What a person can decide now: the form of a loan list while it is open, and then the whole map.
    /// Columns come first, so that their numbers in the list never change.
    pub fn entries(&self) -> Vec<Entry> {
        let Some(form) = &self.form else {
            return self.map_entries();
        };
        let unread = form.unread_columns().into_iter().map(|position| Entry {
            section: Section::Unread,
            ..self.about_column(position)
        });
        let mut entries = self.field_entries();
        entries.extend(unread);
        entries.extend(self.file_entries());
        entries
    }

    /// The open entries, in the order in which to ask them.
    pub fn questions(&self) -> Vec<Entry> {
        let mut entries = self.entries();
        entries.retain(|it| it.is_open);
        entries.sort_by_key(|it| it.round);
        entries
    }

    pub(super) fn field_entries(&self) -> Vec<Entry> {
        let fields = self.form.iter().flat_map(Form::fields);
        fields.map(|it| self.field_entry(&it)).collect()
    }

    pub(super) fn map_entries(&self) -> Vec<Entry> {
        let columns = self.columns.iter().enumerate();
        let mut entries: Vec<_> = (0..self.columns.len())
            .map(|it| self.column_entry(it))
            .collect();
        // The values of a column in doubt may be names or notes instead of codes.
        for (position, column) in columns.filter(|it| it.1.doubt.is_none()) {
            entries.extend((0..column.codes.len()).map(|it| code_entry(column, position, it)));
        }

        entries.extend(self.settings.iter().map(setting_entry));
        let units = self.unit_columns().into_iter();
        entries.extend(units.map(|it| unit_entry(&self.columns[it], it)));
        entries.extend(self.file_entries());
        let terms = self.terms.iter().enumerate();
        entries.extend(terms.map(|(position, term)| term_entry(term, position)));

        entries.extend(self.rivals_entry());
        for names in &self.missing {
            let others = names[1..].iter().map(|it| field_label(it));
            let others = Message::list(others, msg!(ui_import_or));
            entries.push(self.missing_entry(names[0], msg!(ui_import_missing_hint, others)));
        }
        entries
    }

    /// The columns whose titles all stand for this field, if that keeps the table from opening.
    pub(super) fn rivals(&self, name: &'static str) -> Vec<usize> {
        if self.obstacle() != Some(&OpenObstacle::RivalTitles(name)) {
            return Vec::new();
        }
        self.positions(|it| it.read_as == Some(name))
    }

    fn obstacle(&self) -> Option<&OpenObstacle> {
        self.problem.as_ref()?.obstacle.as_ref()
    }

    fn field_entry(&self, field: &FormField) -> Entry {
        let (label, hint) = wording::form_field(field.name, self.node.country);
        let question = msg!(ui_import_ask_field, field = label);
        Entry {
            hint: Some(hint),
            control: if field.takes_several {
                Control::Several
            } else {
                Control::Optional
            },
            choices: self.column_choices(0..self.columns.len()),
            chosen: field.columns.iter().map(usize::to_string).collect(),
            round: Round::Fields,
            is_open: field.is_open,
            ..Entry::new(EntryId::Field(field.name), Section::Fields, label, question)
        }
    }

    /// Every column is offered, so that each has its usual number.
    fn missing_entry(&self, name: &'static str, hint: Message) -> Entry {
        let label = field_label(name);
        let question = msg!(ui_import_ask_field, field = label);
        Entry {
            hint: Some(hint),
            choices: self.column_choices(0..self.columns.len()),
            round: Round::Fields,
            is_open: true,
            ..Entry::new(EntryId::Missing(name), Section::Missing, label, question)
        }
    }

    fn rivals_entry(&self) -> Option<Entry> {
        let &OpenObstacle::RivalTitles(name) = self.obstacle()? else {
            return None;
        };
        let rivals = self.rivals(name);
        (rivals.len() > 1).then(|| Entry {
            choices: self.column_choices(rivals),
            round: Round::Table,
            ..self.missing_entry(name, msg!(ui_import_rivals_hint))
        })
    }

    fn column_choices(&self, positions: impl IntoIterator<Item = usize>) -> Vec<Choice> {
        let choice = |position: usize| {
            let column = &self.columns[position];
            let title = Message::verbatim(shown(&column.title));
            Choice {
                samples: samples(&column.samples),
                ..Choice::new(&position.to_string(), title)
            }
        };
        positions.into_iter().map(choice).collect()
    }

    /// A column's title and samples, without choices.
    fn about_column(&self, position: usize) -> Entry {
        let column = &self.columns[position];
        let title = shown(&column.title);
        let question = msg!(ui_import_ask_column, title);
        let label = Message::verbatim(title);
        Entry {
            samples: samples(&column.samples),
            ..Entry::new(EntryId::Column(position), Section::Columns, label, question)
        }
    }

    fn column_entry(&self, position: usize) -> Entry {
        let column = &self.columns[position];
        let others = [IGNORE].into_iter().chain(self.kind.column_names());
        let names = column.likely.iter().copied().chain(others).unique();
        let choice = |name: &str| Choice {
            is_likely: column.likely.contains(&name),
            ..Choice::new(name, field_label(name))
        };
        let mut entry = Entry {
            choices: names.map(choice).collect(),
            round: Round::Columns,
            is_new: column.is_new,
            ..self.about_column(position)
        };

        if let Some(doubt) = &column.doubt {
            entry.hint = Some(wording::doubt(doubt));
            entry.is_open = true;
            if *doubt == ColumnDoubt::Misspelt {
                entry.round = Round::Table;
            }
            return entry;
        }

        let name = column.read_as.unwrap_or(IGNORE);
        if name == IGNORE {
            entry.section = Section::Unread;
        }
        entry.in_map = column.entry();
        entry.qualifiers = qualifiers_entry(column, position).map(Box::new);
        entry.is_on_form = self.has_fields() && Form::shows(name);
        answered(entry, Some(name), field_label)
    }

    /// The entries that decide which rows there are, and what their times mean.
    fn file_entries(&self) -> Vec<Entry> {
        let mut entries = Vec::new();
        if self.kind != Kind::Customers {
            let label = msg!(ui_import_zone);
            let question = msg!(ui_import_ask_zone);
            entries.push(Entry {
                hint: Some(msg!(ui_import_zone_hint)),
                control: Control::Text,
                chosen: vec![self.zone().to_string()],
                ..Entry::new(EntryId::TimeZone, Section::Options, label, question)
            });
        }

        entries.extend(self.sheets_entry());

        let is_read = self.map.read_hidden_rows;
        if self.hidden_rows > 0 || is_read {
            let label = msg!(ui_import_hidden);
            let question = msg!(ui_import_ask_hidden_rows);
            entries.push(Entry {
                samples: Vec::from_iter((!is_read).then(|| self.hidden_rows.to_string())),
                control: Control::Toggle,
                choices: vec![
                    Choice::new(HIDDEN_ROWS[0], msg!(ui_import_hidden_skipped)),
                    Choice::new(HIDDEN_ROWS[1], msg!(ui_import_hidden_rows)),
                ],
                chosen: vec![HIDDEN_ROWS[usize::from(is_read)].to_owned()],
                ..Entry::new(EntryId::HiddenRows, Section::Options, label, question)
            });
        }
        entries
    }

    fn sheets_entry(&self) -> Option<Entry> {
        let lacks_table = self.problem.as_ref().is_some_and(|problem| {
            problem.remedy == Some(Remedy::ChooseSheet) || self.columns.is_empty()
        });
        let is_open = lacks_table && !self.sheets.is_empty();
        if !is_open && self.sheets.len() < 2 {
            return None;
        }

        let label = msg!(ui_import_sheets);
        let question = msg!(ui_import_ask_sheets);
        let mut entry = Entry {
            control: Control::Several,
            round: Round::Table,
            is_open,
            ..Entry::new(EntryId::Sheets, Section::Sheets, label, question)
        };
        for (position, (name, is_read)) in self.sheets.iter().enumerate() {
            let mut choice = Choice::new(&position.to_string(), Message::verbatim(shown(name)));
            if let Some(OpenObstacle::RivalSheets(names)) = self.obstacle() {
                choice.is_likely = names.contains(name);
            }
            if *is_read {
                entry.chosen.push(choice.value.clone());
            }
            entry.samples.push(shown(name));
            entry.choices.push(choice);
        }
        Some(entry)
    }
}

fn qualifiers_entry(column: &DraftColumn, position: usize) -> Option<Entry> {
    let id = EntryId::Qualifiers(position);
    let label = msg!(ui_import_qualifiers);
    let question = msg!(ui_import_ask_qualifiers, title = shown(&column.title));
    let mut entry = Entry::new(id, Section::Columns, label, question);
    entry.control = Control::Several;
    for (name, is_set) in column.qualifier_choices() {
        let label = msg!(ui_import_qualifier, qualifier = name.to_ascii_uppercase());
        entry.choices.push(Choice::new(name, label));
        if is_set {
            entry.chosen.push(name.to_owned());
        }
    }
    (!entry.choices.is_empty()).then_some(entry)
}

fn code_entry(column: &DraftColumn, position: usize, place: usize) -> Entry {
    let code = &column.codes[place];
    let title = shown(&column.title);
    let value = wording::code(&code.value);
    let question = if column.read_as == Some(Field::Status.name()) {
        msg!(ui_import_ask_status, value)
    } else {
        msg!(ui_import_ask_code, value, title)
    };

    let overdue = Status::Overdue.name();
    let has_days = code.takes_days || code.meaning.is_some_and(|it| it.days.is_some());
    let choice = |name: &&str| Choice {
        takes_days: has_days && *name == overdue,
        ..Choice::new(name, wording::code_meaning(name))
    };
    let id = EntryId::Code(position, place);
    let mut entry = Entry {
        samples: vec![code.rows.to_string()],
        choices: column.code_choices.iter().map(choice).collect(),
        is_open: code.is_open,
        // A renamed column inherits codes, which may now mean something else.
        is_new: code.is_new || column.is_new,
        ..Entry::new(id, Section::Codes(position, title), value, question)
    };
    if has_days {
        entry.control = Control::OneWithDays;
    }

    match code.meaning {
        Some(meaning) if !code.is_open => {
            entry = answered(entry, Some(meaning.code), wording::code_meaning);
            entry.chosen.extend(meaning.days.map(|it| it.to_string()));
            entry.in_map = meaning.to_string();
        }
        Some(meaning) if code.takes_days && meaning.code == overdue => {
            entry.chosen.push(overdue.to_owned());
            entry.hint = Some(msg!(ui_import_code_needs_days));
        }
        _ => {}
    }
    entry
}

fn setting_entry(found: &DraftSetting) -> Entry {
    let setting = found.setting.name().to_ascii_uppercase();
    let label = msg!(ui_import_setting, setting);
    let question = msg!(ui_import_ask_setting, setting);
    let describe = |value: &str| wording::setting_value(found, value);
    let choices = found.choices.iter();
    let id = EntryId::Setting(found.setting);
    let mut entry = Entry {
        samples: samples(&found.samples),
        choices: choices.map(|it| Choice::new(it, describe(it))).collect(),
        is_new: found.is_new,
        ..Entry::new(id, Section::Formats, label, question)
    };
    if found.setting == Setting::AmountUnit {
        entry.control = Control::OneOrFactor;
    }
    answered(entry, found.value.as_deref(), describe)
}

fn unit_entry(column: &DraftColumn, position: usize) -> Entry {
    let title = shown(&column.title);
    let label = msg!(ui_import_unit_of, title);
    let question = msg!(ui_import_ask_unit, title);
    let units = Setting::AmountUnit.choices().iter();
    let entry = Entry {
        samples: samples(&column.samples),
        control: Control::OneOrFactor,
        choices: units.map(|it| Choice::new(it, wording::unit(it))).collect(),
        is_new: column.is_new,
        ..Entry::new(EntryId::Unit(position), Section::Formats, label, question)
    };
    let unit = column.unit.as_deref().unwrap_or(COMMON_UNIT);
    answered(entry, Some(unit), wording::unit)
}

fn term_entry(term: &DraftTerm, position: usize) -> Entry {
    let text = shown(&term.text);
    let kind = term.kind.name().to_ascii_uppercase();
    let question = msg!(ui_import_ask_term, kind, text);
    let label = Message::verbatim(text);
    let choice = |it: &&str| Choice::new(it, wording::term_meaning(it));
    let entry = Entry {
        samples: samples(std::slice::from_ref(&term.sample)),
        choices: term.kind.choices().iter().map(choice).collect(),
        round: Round::Terms,
        is_new: term.is_new,
        ..Entry::new(EntryId::Term(position), Section::Terms, label, question)
    };
    answered(entry, term.meaning, wording::term_meaning)
}

/// Gives an entry its current answer, or else opens it. A map that was edited by hand may have an
/// unusual value, which becomes a choice too.
fn answered(mut entry: Entry, value: Option<&str>, describe: impl Fn(&str) -> Message) -> Entry {
    let Some(value) = value else {
        entry.is_open = true;
        return entry;
    };
    if entry.choices.iter().all(|it| it.value != value) {
        entry.choices.push(Choice::new(value, describe(value)));
    }
    entry.chosen = vec![value.to_owned()];
    entry
}
