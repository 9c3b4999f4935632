//! Takes a person's answer to an entry, and adds it to the draft's map.

use std::collections::BTreeMap;

use interlock_i18n::{Message, msg};

use super::entries::{COMMON_UNIT, HIDDEN_ROWS};
use super::{Draft, EntryId};
use crate::map::{CodeMeaning, Field, IGNORE, Unit, look_up};
use crate::{Setting, Status, TermKind};

impl Draft {
    /// Answers one of its [entries](Self::entries) with the values of choices, in the form that the
    /// entry's [`Control`](super::Control) describes. The form of a loan list shows an answer at once,
    /// and the other entries after [`Self::refresh`].
    ///
    /// # Errors
    /// What to enter instead. The draft is then unchanged.
    ///
    /// # Panics
    /// If the id names a column, a code or a term that this draft lacks.
    pub fn choose(&mut self, id: EntryId, values: &[&str]) -> Result<(), Message> {
        let value = values.first().copied().unwrap_or_default();
        match id {
            EntryId::Field(name) => {
                let columns = positions(values, self.columns.len())?;
                let form = self.form.as_mut().ok_or_else(not_offered)?;
                form.choose(name, &columns);
            }
            EntryId::Missing(name) => {
                let column = position(value, self.columns.len())?;
                for rival in self.rivals(name).into_iter().filter(|it| *it != column) {
                    self.assign(rival, IGNORE);
                }
                self.assign(column, name);
            }
            EntryId::Column(column) => {
                let names = self.kind.column_names().into_iter().chain([IGNORE]);
                self.assign(column, one_of(names, value)?);
            }
            EntryId::Qualifiers(column) => self.qualify(column, values)?,
            EntryId::Code(column, code) => self.explain_code(column, code, value, values.get(1))?,
            EntryId::Setting(setting) => self.set(setting, value)?,
            EntryId::Unit(_) if value == COMMON_UNIT => {}
            EntryId::Unit(column) => {
                Setting::AmountUnit.check(value).or(Err(not_offered()))?;
                let key = self.key_in(&self.map.units, column);
                let unit = Unit::parse(value).ok_or_else(not_offered)?;
                self.map.units.insert(key, unit);
            }
            EntryId::Term(term) => self.explain_term(term, value)?,
            EntryId::Sheets if values.is_empty() => return Err(problem("SHEETS")),
            EntryId::Sheets => {
                let sheets = positions(values, self.sheets.len())?.into_iter();
                self.map.sheets = sheets.map(|it| self.sheets[it].0.clone()).collect();
            }
            EntryId::TimeZone => self.map.time_zone = Some(value.parse().or(Err(problem("ZONE")))?),
            EntryId::HiddenRows => {
                self.map.read_hidden_rows = one_of(HIDDEN_ROWS, value)? == HIDDEN_ROWS[1];
            }
        }
        Ok(())
    }

    fn qualify(&mut self, position: usize, qualifiers: &[&str]) -> Result<(), Message> {
        let column = &self.columns[position];
        let field = column.settled_field().ok_or_else(not_offered)?;
        for name in qualifiers {
            one_of(column.qualifier_choices().iter().map(|it| it.0), name)?;
        }

        // Even without a qualifier, the comma keeps any from being guessed.
        let entry = format!("{}, {}", field.name(), qualifiers.join(", "));
        let key = self.key(position);
        self.map.assign(&key, &entry);
        Ok(())
    }

    fn explain_code(
        &mut self,
        position: usize,
        place: usize,
        value: &str,
        days: Option<&&str>,
    ) -> Result<(), Message> {
        let column = &self.columns[position];
        let code = &column.codes[place];
        let mut meaning = CodeMeaning::of(one_of(column.code_choices.iter().copied(), value)?);
        // A page also sends the days of the former meaning.
        let is_same = code.meaning.is_some_and(|it| it.code == value);
        if let Some(days) = days
            && (is_same || value == Status::Overdue.name())
        {
            meaning.days = Some(days.parse().or(Err(problem("DAYS")))?);
        }
        if !meaning.is_valid() {
            return Err(problem("DAYS"));
        }

        if column.read_as == Some(Field::Status.name()) {
            self.map
                .status
                .retain(|text, it| look_up(&[(text.clone(), *it)].into(), &code.value).is_none());
        }
        let key = self.key_in(&self.map.codes, position);
        let codes = self.map.codes.entry(key).or_default();
        codes.insert(code.value.clone(), meaning);
        Ok(())
    }

    fn explain_term(&mut self, position: usize, value: &str) -> Result<(), Message> {
        let term = &self.terms[position];
        let meaning = one_of(term.kind.choices().iter().copied(), value)?;
        // A new caption may give another unit, or put another date first.
        let is_new = self.map.is_confirmed() && self.map.term(term.kind, &term.text).is_none();
        if is_new && term.kind == TermKind::Caption {
            self.map.reopen(Setting::AmountUnit);
            self.map.reopen(Setting::CaptionDate);
        }
        let key = (term.kind, term.kind.key(&term.text));
        self.map.terms.insert(key, meaning);
        Ok(())
    }

    fn set(&mut self, setting: Setting, value: &str) -> Result<(), Message> {
        setting.check(value).or(Err(not_offered()))?;
        // With another unit, the old captions must stop an import in their turn.
        if setting == Setting::AmountUnit && (value != "1" || !self.given.has_plain_amounts()) {
            self.map
                .terms
                .retain(|(_, key), _| !self.lost_captions.contains(key));
        }
        self.map.set(setting, value);
        Ok(())
    }

    /// A column's key in a table of the map, which may have the title with last month's date.
    fn key_in<T>(&self, table: &BTreeMap<String, T>, position: usize) -> String {
        let title = &self.columns[position].title;
        if table.contains_key(title) {
            return title.clone();
        }
        self.key(position)
    }
}

fn one_of(
    choices: impl IntoIterator<Item = &'static str>,
    value: &str,
) -> Result<&'static str, Message> {
    let found = choices.into_iter().find(|it| *it == value);
    found.ok_or_else(not_offered)
}

fn position(value: &str, count: usize) -> Result<usize, Message> {
    let position = value.parse().ok().filter(|it| *it < count);
    position.ok_or_else(not_offered)
}

fn positions(values: &[&str], count: usize) -> Result<Vec<usize>, Message> {
    values.iter().map(|it| position(it, count)).collect()
}

fn not_offered() -> Message {
    msg!(ui_import_invalid_choice)
}

fn problem(problem: &str) -> Message {
    msg!(ui_import_problem, problem)
}
