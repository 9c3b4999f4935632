//! Turns a draft into a map: a column's entry, the confirmed map, and the text of a draft.

use itertools::Itertools as _;

use super::{Draft, DraftColumn};
use crate::guess::vocabulary::hints;
use crate::map::{Field, GuessedEntries, IGNORE, Qualifier, Unit, field_of, look_up};
use crate::{Error, Map, SavedMap, Setting, Source};

impl Draft {
    /// The title under which the map has a column's entries.
    pub(super) fn key(&self, position: usize) -> String {
        let DraftColumn { title, key, .. } = &self.columns[position];
        let is_own = |key: &&String| {
            self.columns
                .iter()
                .filter(|it| it.key.as_ref() == Some(key))
                .count()
                == 1
        };
        key.as_ref().filter(is_own).unwrap_or(title).clone()
    }

    /// Reads a column as the field with this name, or ignores it.
    pub(super) fn assign(&mut self, position: usize, name: &str) {
        let key = self.key(position);
        if self
            .map
            .columns
            .get(&key)
            .is_some_and(|it| field_of(it) == name)
        {
            return;
        }

        let column = &self.columns[position];
        let title = &column.title;
        let mut entry = column.entry_for(name);
        self.map.assign(&key, &entry);

        // Without a confirmed map, the title gives the qualifiers and the unit each time.
        if !self.map.is_confirmed() {
            return;
        }
        let Some(field) = Field::named(name) else {
            return;
        };
        if entry == name {
            entry += &hints::qualifiers(field, title, &self.titles()).to_string();
        }

        // A column that was only renamed keeps its qualifiers and codes.
        if let Ok((old, _)) = self.gone.iter().filter(|it| it.1 == name).exactly_one() {
            entry = self.given.columns.get(old).cloned().unwrap_or(entry);
            self.map.codes.extend(
                self.given
                    .codes
                    .get(old)
                    .map(|it| (key.clone(), it.clone())),
            );
        }

        let unit = hints::unit(title);
        if unit.is_none() && entry.parse().is_ok_and(|it| field.is_sum(it)) {
            self.reopen_unit();
        }
        self.map.units.extend(unit.map(|it| (key.clone(), it)));
        self.map.columns.insert(key, entry);
    }

    /// A new title may give another unit, so that is asked again. The other columns keep theirs.
    fn reopen_unit(&mut self) {
        let Some(unit) = self.map.amount_unit() else {
            return;
        };
        self.map.reopen(Setting::AmountUnit);
        let is_sum = |it: &&DraftColumn| {
            it.read_as
                .and_then(Field::named)
                .is_some_and(|field| field.is_sum(it.qualifiers))
        };
        for key in self
            .columns
            .iter()
            .filter(is_sum)
            .filter_map(|it| it.key.clone())
        {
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
        for column in &self.columns {
            map.assign(column.name(), &column.entry());
            if !column.stated.is_empty() {
                map.codes
                    .insert(column.name().to_owned(), column.stated.clone());
            }
            column.add_details(&mut map);
        }
        map.confirm();
        Some(map)
    }

    /// Adds the draft to the text of a map file, which may be empty, without confirming it. Its open
    /// questions become comments. `file` is the map's name, for messages.
    ///
    /// # Errors
    /// [`Error::File`] if the text is not a map.
    pub fn save(&self, source: &Source, file: &str, text: &str) -> Result<SavedMap, Error> {
        if self.map.is_confirmed() {
            return self
                .given
                .add_to(file, text, &self.to_dos_of_confirmed_map());
        }

        let mut map = self.with_guesses();
        // Merely setting `confirmed` must not ignore these columns.
        for column in self.unchecked_columns() {
            if column.read_as.is_none() {
                map.guessed.columns.remove(column.name());
            }
        }

        for (title, _) in &self.gone {
            map.columns.extend(
                self.given
                    .columns
                    .get(title)
                    .map(|it| (title.clone(), it.clone())),
            );
        }
        map.add_to(file, text, &self.to_dos_of_draft(source)?)
    }

    fn with_guesses(&self) -> Map {
        let mut map = self.map.clone();
        map.guessed = GuessedEntries {
            is_draft: true,
            ..GuessedEntries::default()
        };

        for it in self
            .settings
            .iter()
            .filter(|it| self.map.setting(it.setting).is_none())
        {
            map.guessed
                .settings
                .extend(it.value.clone().map(|value| (it.setting, value)));
        }

        if !map.is_confirmed() {
            map.terms
                .retain(|(_, key), _| !self.lost_captions.contains(key));
        }
        map.terms.extend(
            self.terms
                .iter()
                .filter_map(|it| Some(((it.kind, it.text.clone()), it.meaning?))),
        );
        map.amount_digits = self.amount_digits.or(map.amount_digits);

        // Until the table opens, the titles are not certain to be titles.
        for column in self
            .columns
            .iter()
            .filter(|it| it.doubt.is_none() && self.problem.is_none())
        {
            if column.key.is_none() {
                map.guessed
                    .columns
                    .insert(column.name().to_owned(), column.entry());
            }
            column.add_details(&mut map);
        }
        map
    }
}

impl DraftColumn {
    /// Its field and qualifiers as a map writes them, or `ignore`.
    pub(super) fn entry(&self) -> String {
        self.read_as.map_or(IGNORE.to_owned(), |name| {
            format!("{name}{}", self.qualifiers)
        })
    }

    /// The entry that reads it as a field, with the qualifiers that it cannot do without.
    pub(super) fn entry_for(&self, name: &str) -> String {
        let qualifier = match Field::named(name) {
            Some(Field::Remark) => Qualifier::UsualWords,
            Some(field) if field.is_event() && self.has_sums => Qualifier::Amount,
            _ => return name.to_owned(),
        };
        format!("{name}, {}", qualifier.name())
    }

    /// Its name in a map that is saved.
    pub(super) fn name(&self) -> &str {
        self.anchored.as_ref().unwrap_or(&self.title)
    }

    /// Adds its unit, and the codes that only the vocabulary has explained.
    fn add_details(&self, map: &mut Map) {
        map.units.extend(
            self.unit
                .as_deref()
                .and_then(Unit::parse)
                .map(|it| (self.name().to_owned(), it)),
        );
        for code in self
            .codes
            .iter()
            .filter(|it| !it.is_open && look_up(&self.stated, &it.value).is_none())
        {
            let codes = map.codes.entry(self.name().to_owned()).or_default();
            codes.extend(code.meaning.map(|it| (code.value.clone(), it)));
        }
    }
}
