//! Writes a map as text, on top of whatever the file already says.

use toml_edit::{Array, DocumentMut, Item, Table, value};

use super::Map;
use crate::{Error, Question, Status};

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

impl Map {
    /// Adds this map's entries to the text of a map file, which may be empty, and the open questions
    /// as comments. No entry or comment of a person's is changed; `file` is its name, for messages.
    ///
    /// Columns that are recognised by their titles get no entry, so next month's file may lack them.
    ///
    /// # Errors
    /// [`Error::File`] if the text is not a map.
    pub fn save(&self, file: &str, text: &str, questions: &[Question]) -> Result<SavedMap, Error> {
        let old = Self::parse(file, text)?;
        let kept =
            text.lines().filter(|line| !line.starts_with(TO_DO) && !line.starts_with(ANSWER));
        let kept: String = kept.flat_map(|line| [line, "\n"]).collect();
        let mut document: DocumentMut = kept
            .parse()
            .map_err(|error: toml_edit::TomlError| Error::at(file, 1, error.message()))?;
        let mut conflicts = self.add_settings(&old, &mut document);
        let ignored = self.ignore.iter().map(|title| (title, None));
        for (title, name) in self.columns.iter().map(|(it, name)| (it, Some(name))).chain(ignored) {
            let before = old.columns.get(title);
            if before.is_some() || old.ignore.contains(title) {
                conflicts.extend((before != name).then(|| title.clone()));
            } else if let Some(name) = name {
                table(&mut document, "columns")[title] = value(name);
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
        for (word, status) in &self.status {
            if let Some(before) = old.status.get(word) {
                conflicts.extend((before != status).then(|| word.clone()));
            } else if let Some((_, name)) = Status::ALL.iter().find(|it| it.0 == *status) {
                table(&mut document, "status")[word] = value(*name);
            }
        }
        Ok(SavedMap { text: with_questions(document, questions), conflicts })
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
        if *old == Self::default() || (old.time_zone.is_none() && self.offset() != old.offset()) {
            document["time_zone"] = value(self.offset().to_string());
        } else if self.time_zone.is_some() && self.offset() != old.offset() {
            conflicts.push("time_zone".to_owned());
        }
        if self.read_hidden_rows && !document.contains_key("read_hidden_rows") {
            document["read_hidden_rows"] = value(true);
        } else if self.read_hidden_rows && !old.read_hidden_rows {
            conflicts.push("read_hidden_rows".to_owned());
        }
        conflicts
    }
}

/// A table of the document with a header of its own, below which comments can follow.
fn table<'a>(document: &'a mut DocumentMut, name: &str) -> &'a mut Item {
    if document.get(name).and_then(Item::as_table).is_none_or(Table::is_dotted) {
        let mut table =
            document.remove(name).and_then(|it| it.into_table().ok()).unwrap_or_default();
        table.set_dotted(false);
        table.set_implicit(false);
        document.insert(name, Item::Table(table));
    }
    &mut document[name]
}

fn with_questions(mut document: DocumentMut, questions: &[Question]) -> String {
    for name in questions.iter().map(|it| it.entry.table).filter(|it| !it.is_empty()) {
        table(&mut document, name);
    }
    let comments = |table: &str| -> String {
        let own = questions.iter().filter(|it| it.entry.table == table);
        own.flat_map(|Question { text, without_samples, entry, .. }| {
            [
                TO_DO,
                without_samples.as_ref().unwrap_or(text),
                "\n",
                ANSWER,
                "remove the # below, and ",
                &entry.hint,
                ".\n",
                "# ",
                &entry.line,
                "\n",
            ]
        })
        .collect()
    };
    let is_template = |line: &str| {
        line.strip_prefix("# ").is_some_and(|entry| {
            entry.ends_with("\" = \"\"")
                || entry.starts_with("\"TITLE\" = ")
                || entry == "sheets = [\"NAME\"]"
        })
    };
    let mut text = comments("");
    for line in document.to_string().lines().filter(|line| !is_template(line)) {
        text.extend([line, "\n"]);
        let header = line.trim().strip_prefix('[').and_then(|it| it.split_once(']'));
        if let Some((name, _)) = header.filter(|(name, _)| !name.is_empty()) {
            text += &comments(name.trim());
        }
    }
    text
}
