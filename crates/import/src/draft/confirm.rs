//! Takes a person's answers, and turns a draft into a map.

use super::questions::about_gone;
use super::{Answer, Draft, DraftColumn, Questions};
use crate::code::look_up;
use crate::field::{Field, field_of};
use crate::map::{Guessed, IGNORE};
use crate::notation::Unit;
use crate::vocabulary::hints;
use crate::{Error, Map, SavedMap, Source};

impl Draft {
    /// Adds an answer to [`Self::map`]. The rest of the draft stays as it is until [`Self::refresh`].
    pub fn answer(&mut self, answer: &Answer) {
        let mut answer = answer.clone();
        if let Answer::Code { title, value, .. } = &answer
            && self
                .columns
                .iter()
                .any(|it| it.read_as == Some(Field::Status.name()) && it.title == *title)
        {
            self.map
                .status
                .retain(|text, it| look_up(&[(text.clone(), *it)].into(), value).is_none());
        }
        match &mut answer {
            Answer::Columns(columns) => {
                for (title, name) in columns {
                    self.assign(title, name);
                }
                return;
            }
            // The map may have the title with last month's date.
            Answer::Code { title, .. } if !self.map.codes.contains_key(title) => {
                *title = self.key(title);
            }
            Answer::Unit { title, .. } if !self.map.units.contains_key(title) => {
                *title = self.key(title);
            }
            _ => {}
        }
        self.map.answer(&answer);
    }

    /// The title under which the map has a column's entries.
    pub(super) fn key(&self, title: &str) -> String {
        let key = self.columns.iter().find(|it| it.title == title).and_then(|it| it.key.as_ref());
        let is_own = |key: &&String| {
            self.columns.iter().filter(|it| it.key.as_ref() == Some(key)).count() == 1
        };
        key.filter(is_own).map_or(title, String::as_str).to_owned()
    }

    fn assign(&mut self, title: &str, name: &str) {
        let key = self.key(title);
        if self.map.columns.get(&key).is_some_and(|it| field_of(it) == name) {
            return;
        }
        self.map.assign(&key, name);
        // Without a confirmed map, the title gives the qualifiers and the unit each time.
        let Some(field) = Field::named(name).filter(|_| self.map.is_confirmed()) else { return };
        let mut entry = format!("{name}{}", hints::qualifiers(field, title, &self.titles()));
        let unit = hints::unit(title);
        if unit.is_none() && matches!(field, Field::OverdueAmount | Field::Balance) {
            self.reopen_unit();
        }
        // A column that was only renamed keeps its qualifiers and codes.
        let mut former = self.gone.iter().filter(|it| it.1 == name);
        if let (Some((old, _)), None) = (former.next(), former.next()) {
            entry = self.given.columns.get(old).cloned().unwrap_or(entry);
            self.map.codes.extend(self.given.codes.get(old).map(|it| (key.clone(), it.clone())));
        }
        self.map.units.extend(unit.map(|it| (key.clone(), it)));
        self.map.columns.insert(key, entry);
    }

    /// A new title may give another unit, so that is asked again. The other columns keep theirs.
    fn reopen_unit(&mut self) {
        let Some(unit) = self.map.take_amount_unit() else { return };
        let is_sum = |it: &&DraftColumn| {
            it.read_as.and_then(Field::named).is_some_and(|field| field.is_sum(it.qualifiers))
        };
        for key in self.columns.iter().filter(is_sum).filter_map(|it| it.key.clone()) {
            self.map.units.entry(key).or_insert(unit);
        }
    }

    /// The map that says all that this draft shows; `None` while anything is open.
    pub fn confirm(&self) -> Option<Map> {
        let mut map = self.is_complete().then(|| self.with_guesses())?;
        map.columns.clear();
        map.ignore.clear();
        map.status.clear();
        map.codes.clear();
        map.units.clear();
        map.guessed.columns.clear();
        for mut column in self.columns.iter().cloned() {
            column.title = column.anchored.take().unwrap_or(column.title);
            map.assign(&column.title, &column.entry());
            if !column.stated.is_empty() {
                map.codes.insert(column.title.clone(), column.stated.clone());
            }
            column.add_details(&mut map);
        }
        map.time_zone = Some(map.offset());
        map.confirm();
        Some(map)
    }

    /// Adds the draft to the text of a map file, which may be empty, without confirming it. Its open
    /// questions become comments. `file` is the map's name, for messages.
    ///
    /// # Errors
    /// [`Error::File`] if the text is not a map.
    pub fn save(&self, source: &Source, file: &str, text: &str) -> Result<SavedMap, Error> {
        let mut questions = self.questions();
        if self.map.is_confirmed() {
            questions.extend(self.gone.iter().map(|(title, _)| about_gone(title)));
            return self.given.add_to(file, text, &questions);
        }
        // These include the questions that follow once the table opens.
        if self.problem.is_some() {
            for question in Questions::find(source, self.kind, &self.map)?.list {
                // A column that is only assumed to be coded may hold personal data.
                let quotes_cell =
                    matches!(question.choices.first(), Some((_, Answer::Code { .. })));
                if !quotes_cell && questions.iter().all(|it| it.entry.line != question.entry.line) {
                    questions.push(question);
                }
            }
        }
        let mut map = self.with_guesses();
        for (title, _) in &self.gone {
            map.columns.extend(self.given.columns.get(title).map(|it| (title.clone(), it.clone())));
        }
        map.add_to(file, text, &questions)
    }

    fn with_guesses(&self) -> Map {
        let mut map = self.map.clone();
        map.guessed = Guessed { is_draft: true, ..Guessed::default() };
        for it in self.settings.iter().filter(|it| self.map.setting(it.setting).is_none()) {
            map.guessed.settings.extend(it.value.clone().map(|value| (it.setting, value)));
        }
        // Until the table opens, the titles are not certain to be titles.
        for column in self.columns.iter().filter(|it| it.doubt.is_none() && self.problem.is_none())
        {
            if column.key.is_none() {
                map.guessed.columns.insert(column.title.clone(), column.entry());
            }
            column.add_details(&mut map);
        }
        map
    }
}

impl DraftColumn {
    /// Its field and qualifiers as a map writes them, or `ignore`.
    pub fn entry(&self) -> String {
        self.read_as.map_or(IGNORE.to_owned(), |name| format!("{name}{}", self.qualifiers))
    }

    /// Adds its unit, and the codes that only the vocabulary has explained.
    fn add_details(&self, map: &mut Map) {
        map.units
            .extend(self.unit.as_deref().and_then(Unit::parse).map(|it| (self.title.clone(), it)));
        for code in
            self.codes.iter().filter(|it| !it.is_open && look_up(&self.stated, &it.value).is_none())
        {
            let codes = map.codes.entry(self.title.clone()).or_default();
            codes.extend(code.meaning.map(|it| (code.value.clone(), it)));
        }
    }
}
