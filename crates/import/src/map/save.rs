//! Writes a map as text, on top of whatever the file already says.

use toml_edit::{Array, DocumentMut, Item, Table, Value, value};

use super::{GuessedEntries, IGNORE, Map, Setting, TermKind, VERSION, fingerprint};
use crate::map::field::field_of;
use crate::{CodeMeaning, Error};

/// Begins the comments that are written anew each time.
const TO_DO: &str = "# To do: ";
const ANSWER: &str = "# Answer: ";

/// The text of a map file.
#[derive(Debug)]
pub struct SavedMap {
    /// The TOML document.
    pub text: String,
    /// The keys on which the file disagrees with the map. The file's entries are kept.
    pub conflicts: Vec<String>,
}

/// An open question, which a map file has as a comment.
pub(crate) struct ToDo {
    /// The question on one line, without sample values.
    pub text: String,
    /// The keys of the table that takes the answer; none for the top level.
    pub path: Vec<String>,
    /// The entry that answers it, with a gap or a placeholder; empty if an existing one has to change.
    pub line: String,
    /// How to complete or change that entry.
    pub hint: String,
}

impl Map {
    /// Writes this map into the text of a map file, which may be empty; `file` is its name, for
    /// messages. A confirmed map replaces the file's entries, and any other only adds to them. A
    /// person's comments stay.
    ///
    /// # Errors
    /// [`Error::File`] if the text is not a map.
    pub fn save(&self, file: &str, text: &str) -> Result<SavedMap, Error> {
        if !self.is_confirmed {
            return self.add_to(file, text, &[]);
        }
        let old = Self::parse(file, text)?;
        let mut document = document(file, text)?;
        self.remove_other_entries(&old, &mut document);
        set(document.as_item_mut(), "version", VERSION.into());
        set(document.as_item_mut(), "confirmed", true.into());
        let mut saved = self.add_to(file, &document.to_string(), &[])?;
        // The comments above entries that were removed.
        let lost =
            own_lines(text).filter(|line| line.starts_with('#') && !saved.text.contains(line));
        saved.text = lost.flat_map(|line| [line, "\n"]).collect::<String>() + &saved.text;
        Ok(saved)
    }

    /// Adds the entries that a map file lacks, and changes none.
    pub(crate) fn add_to(
        &self,
        file: &str,
        text: &str,
        questions: &[ToDo],
    ) -> Result<SavedMap, Error> {
        let old = Self::parse(file, text)?;
        let mut document = document(file, text)?;
        if old.is_confirmed && !self.is_confirmed {
            // Nobody has confirmed these entries.
            let differing = self
                .entries()
                .filter(|(title, it)| old.entry(title).map(field_of) != Some(field_of(it)));
            return Ok(SavedMap {
                text: text.to_owned(),
                conflicts: differing.map(|it| it.0.to_owned()).collect(),
            });
        }

        if self.is_confirmed || self.guessed != GuessedEntries::default() {
            // Adding to a file's unconfirmed entries must not confirm them.
            let is_confirmed = old.is_confirmed || (self.is_confirmed && old == Self::default());
            set(document.as_item_mut(), "version", VERSION.into());
            set(document.as_item_mut(), "confirmed", is_confirmed.into());
        }

        let mut conflicts = self.add_settings(&old, &mut document);
        for (title, entry) in self.entries() {
            if let Some(before) = old.entry(title) {
                conflicts.extend((before != entry).then(|| title.to_owned()));
            } else if entry != IGNORE || self.is_confirmed {
                table(&mut document, &["columns"])[title] = value(entry);
            } else {
                let mut titles = match document.get("ignore") {
                    Some(item) => item
                        .as_array()
                        .cloned()
                        .unwrap_or_else(|| item.as_str().into_iter().collect()),
                    None => Array::new(),
                };
                titles.push(title);
                document["ignore"] = value(titles);
            }
        }

        self.add_guesses(&old, &mut document);
        for (title, unit) in self.units.iter().filter(|it| !old.units.contains_key(it.0)) {
            set(
                table(&mut document, &["units"]),
                title,
                number_or_text(&unit.to_string()),
            );
        }
        for ((kind, key), meaning) in self.terms.iter().filter(|it| !old.terms.contains_key(it.0)) {
            set(
                table(&mut document, &[kind.name()]),
                key,
                number_or_text(meaning),
            );
        }

        let coded = self
            .codes
            .iter()
            .map(|(title, it)| (vec!["codes", title], it, old.codes.get(title)));
        for (path, codes, before) in
            coded.chain([(vec!["status"], &self.status, Some(&old.status))])
        {
            for (text, meaning) in codes {
                match before.and_then(|it| it.get(text)) {
                    Some(before) => conflicts.extend((before != meaning).then(|| text.clone())),
                    None => set(table(&mut document, &path), text, written(*meaning)),
                }
            }
        }

        Ok(SavedMap {
            text: with_questions(document, questions),
            conflicts,
        })
    }

    /// Removes what a file says differently from this map.
    fn remove_other_entries(&self, old: &Self, document: &mut DocumentMut) {
        document.retain(|key, _| match key {
            "guessed" | "ignore" => false,
            "sheet" | "sheets" => old.sheets == self.sheets,
            "time_zone" => old.time_zone == self.time_zone,
            "read_hidden_rows" => old.read_hidden_rows == self.read_hidden_rows,
            _ => Setting::named(key).is_none_or(|it| old.setting(it) == self.setting(it)),
        });

        let root = document.as_item_mut();
        retain(root, "columns", |title| {
            old.entry(title) == self.entry(title)
        });
        retain(root, "units", |title| {
            old.units.get(title) == self.units.get(title)
        });
        retain(root, "status", |text| {
            old.status.get(text) == self.status.get(text)
        });

        for kind in TermKind::ALL {
            retain(root, kind.name(), |it| {
                old.term(kind, &kind.key(it)) == self.term(kind, &kind.key(it))
            });
        }

        retain(root, "codes", |title| self.codes.contains_key(title));
        for (title, codes) in &self.codes {
            if let Some(before) = old.codes.get(title) {
                retain(&mut root["codes"], title, |text| {
                    before.get(text) == codes.get(text)
                });
            }
        }
    }

    fn add_guesses(&self, old: &Self, document: &mut DocumentMut) {
        let GuessedEntries {
            mut columns,
            mut settings,
            ..
        } = self.guessed.clone();
        columns.retain(|title, _| old.entry(title).is_none());
        settings.retain(|setting, _| old.setting(*setting).is_none());

        for title in old.guessed.columns.keys() {
            if !columns.contains_key(title) {
                retain(&mut document["guessed"], "columns", |key| key != title);
            }
        }

        for setting in old
            .guessed
            .settings
            .keys()
            .filter(|it| !settings.contains_key(it))
        {
            retain(&mut document["guessed"], "settings", |key| {
                key != setting.name()
            });
        }

        let settings = settings
            .iter()
            .map(|(it, value)| ("settings", it.name(), value));
        // A fingerprint later shows whether somebody has edited the guess, which makes it an answer.
        let mut fingerprints = Vec::new();
        for (name, key, text) in settings.chain(
            columns
                .iter()
                .map(|(it, entry)| ("columns", it.as_str(), entry)),
        ) {
            set(
                table(document, &["guessed", name]),
                key,
                number_or_text(text),
            );
            fingerprints.push(fingerprint(key, text));
        }
        if !fingerprints.is_empty() {
            set(
                table(document, &["guessed"]),
                "fingerprints",
                fingerprints.join(" ").into(),
            );
        }
    }

    /// Adds the top-level settings, and returns those that differ.
    fn add_settings(&self, old: &Self, document: &mut DocumentMut) -> Vec<String> {
        let mut conflicts = Vec::new();
        if old.sheets.is_empty() && !self.sheets.is_empty() {
            document.remove("sheet");
            document["sheets"] = value(self.sheets.iter().collect::<Array>());
        } else if !self.sheets.is_empty() && old.sheets != self.sheets {
            conflicts.push("sheets".to_owned());
        }

        match (&old.time_zone, &self.time_zone) {
            (None, Some(zone)) => document["time_zone"] = value(zone.to_string()),
            (Some(before), Some(zone)) if before != zone => conflicts.push("time_zone".to_owned()),
            _ => {}
        }

        if self.read_hidden_rows && !document.contains_key("read_hidden_rows") {
            document["read_hidden_rows"] = value(true);
        } else if self.read_hidden_rows && !old.read_hidden_rows {
            conflicts.push("read_hidden_rows".to_owned());
        }

        for (setting, text) in &self.settings {
            match old.setting(*setting) {
                Some(before) => {
                    conflicts.extend((before != text).then(|| setting.name().to_owned()));
                }
                None => set(document.as_item_mut(), setting.name(), number_or_text(text)),
            }
        }
        if let Some(digits) = self.amount_digits {
            set(
                document.as_item_mut(),
                "amount_digits",
                i64::from(digits).into(),
            );
        }
        conflicts
    }
}

/// The lines of a file without the comments that this module writes.
fn own_lines(text: &str) -> impl Iterator<Item = &str> {
    let is_template = |entry: &str| {
        entry.ends_with(" = \"\"")
            || entry.starts_with("\"TITLE\" = ")
            || entry == "sheets = [\"NAME\"]"
    };
    text.lines().filter(move |line| {
        !(line.starts_with(TO_DO)
            || line.starts_with(ANSWER)
            || line.strip_prefix("# ").is_some_and(is_template))
    })
}

fn document(file: &str, text: &str) -> Result<DocumentMut, Error> {
    super::parse::check_limits(file, text)?;

    let kept: String = own_lines(text).flat_map(|line| [line, "\n"]).collect();
    kept.parse()
        .map_err(|error: toml_edit::TomlError| Error::in_map(file, 1, error.message()))
}

/// A table of the document with a header of its own, below which comments can follow.
fn table<'a>(document: &'a mut DocumentMut, path: &[&str]) -> &'a mut Item {
    let mut item = document.as_item_mut();
    for (depth, name) in (1..).zip(path) {
        let parent = item.as_table_mut().expect("each step leaves a table");
        if parent
            .get(name)
            .and_then(Item::as_table)
            .is_none_or(Table::is_dotted)
        {
            let mut table = parent
                .remove(name)
                .and_then(|it| it.into_table().ok())
                .unwrap_or_default();
            table.set_dotted(false);
            table.set_implicit(depth < path.len());
            parent.insert(name, Item::Table(table));
        }
        item = &mut parent[name];
    }
    item
}

/// Sets an entry, and keeps a comment behind it.
fn set(table: &mut Item, key: &str, mut new: Value) {
    if let Some(old) = table.get(key).and_then(Item::as_value) {
        new.decor_mut().clone_from(old.decor());
    }
    table[key] = Item::Value(new);
}

/// Removes the other entries of a table, and the table if none is left.
fn retain(parent: &mut Item, name: &str, is_kept: impl Fn(&str) -> bool) {
    let Some(parent) = parent.as_table_like_mut() else {
        return;
    };
    let Some(table) = parent.get_mut(name).and_then(Item::as_table_like_mut) else {
        return;
    };
    let others: Vec<_> = table
        .iter()
        .map(|it| it.0.to_owned())
        .filter(|it| !is_kept(it))
        .collect();
    for key in others {
        table.remove(&key);
    }
    if table.is_empty() {
        parent.remove(name);
    }
}

fn number_or_text(text: &str) -> Value {
    text.parse::<i64>()
        .map_or_else(|_| text.into(), Value::from)
}

fn written(CodeMeaning { code, days }: CodeMeaning) -> Value {
    match days {
        Some(days) => [
            ("status", Value::from(code)),
            ("days", i64::from(days).into()),
        ]
        .into_iter()
        .collect(),
        None => code.into(),
    }
}

fn with_questions(mut document: DocumentMut, questions: &[ToDo]) -> String {
    let mut top = String::new();
    for entry in questions {
        let ToDo {
            text, line, hint, ..
        } = entry;
        let comment = if line.is_empty() {
            format!("{TO_DO}{text}\n{ANSWER}{hint}.")
        } else {
            format!("{TO_DO}{text}\n{ANSWER}remove the # below, and {hint}.\n# {line}")
        };

        let path: Vec<_> = entry.path.iter().map(String::as_str).collect();
        match table(&mut document, &path).as_table_mut() {
            Some(table) if !path.is_empty() => {
                let before = table
                    .decor()
                    .suffix()
                    .and_then(|it| it.as_str())
                    .unwrap_or_default();
                let suffix = format!("{before}\n{comment}");
                table.decor_mut().set_suffix(suffix);
            }
            _ => top.extend([&comment, "\n"]),
        }
    }

    let is_draft = document.get("confirmed").and_then(Item::as_bool) == Some(false);
    let text = top + &document.to_string();
    let advice = format!(
        "\n{TO_DO}answer any questions, check every entry, and then change this to true.\nconfirmed"
    );
    if is_draft {
        text.replacen("\nconfirmed", &advice, 1)
    } else {
        text
    }
}
