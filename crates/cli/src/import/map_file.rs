//! Reads and writes map files: drafts for a person to edit, and maps that were confirmed at a terminal.

use std::path::{Path, PathBuf};

use anyhow::Result;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::file::read_toml_text;
use interlock_admin::wording::{printable, quoted};
use interlock_import::{Draft, Kind, Map, SavedMap, Source};

use super::{failure, is_same, replace};
use crate::consent::{confirm, prompt};
use crate::exit::say;
use crate::private_file::PrivateFile;

/// Where a confirmed map is saved.
pub(crate) struct Destination<'a> {
    /// The file to write without asking.
    pub chosen: Option<&'a Path>,
    /// The file that the map was read from. Any other is replaced only after a question.
    pub origin: Option<&'a Path>,
    /// The name to suggest if there is neither.
    pub suggested: &'a str,
    /// What precedes the file's name in the value of `--map`.
    pub prefix: &'a str,
}

pub(crate) fn read(path: &Path) -> Result<Map> {
    Map::parse(&path.display().to_string(), &read_toml_text(path)?).map_err(failure)
}

/// Checks that a map can be written to a file, and returns the map that it has already, if any.
pub(crate) fn check_target(path: &Path) -> Result<Option<String>> {
    PrivateFile::replacing(path)?;
    if !path.exists() {
        return Ok(None);
    }
    let name = path.display().to_string();
    let text = read_toml_text(path)
        .ok()
        .filter(|text| Map::parse(&name, text).is_ok());
    let refusal = || {
        Failure::usage(format!(
            "{name} exists and is not a valid map, so it is not overwritten"
        ))
    };
    Ok(Some(text.ok_or_else(refusal)?))
}

/// Writes the draft of a table's map, with its open questions. An existing file keeps its entries
/// and comments. `prefix` is as in [`Destination`], and `required` as in [`Draft::require`].
pub(crate) fn write_draft(
    path: &Path,
    prefix: &str,
    source: &Source,
    kind: Kind,
    map: &Map,
    required: &[&'static str],
) -> Result<()> {
    let name = path.display().to_string();
    let before = check_target(path)?;
    let old = before.as_deref().unwrap_or_default();
    let saved = Draft::read(source, kind, map).and_then(|mut draft| {
        draft.require(required);
        draft.save(source, &name, old)
    });
    let SavedMap { text, conflicts } = saved.map_err(failure)?;
    if before.as_ref() != Some(&text) {
        write(path, &text)?;
    }

    say(&match before {
        None => format!(
            "saved the map in {name}; use it with --map {prefix}{}",
            quoted(path)
        ),
        Some(before) if before == text => format!("{name} exists, and is left as it is"),
        Some(_) => format!("added to the map in {name}, and kept its entries"),
    });
    if !conflicts.is_empty() {
        let entries = conflicts.join(", ");
        say(&format!(
            "warning: {name} keeps its own, different entries for {entries}"
        ));
    }

    if !Map::parse(&name, &text).map_err(failure)?.is_confirmed() {
        say(&format!(
            "{name} is a draft: to confirm it, check its entries, answer each \"To do\", and set confirmed = true"
        ));
    }
    Ok(())
}

impl Destination<'_> {
    /// Saves a confirmed map. If that fails, it asks for another file, so that no answer is lost.
    pub(crate) async fn save(mut self, map: &Map) -> Result<(), Failure> {
        loop {
            let path = match self.chosen.take() {
                Some(path) => path.to_owned(),
                None => self.ask().await?,
            };
            match self.save_as(&path, map).await {
                Ok(()) => {
                    let name = quoted(&path);
                    let prefix = self.prefix;
                    say(&format!(
                        "Saved the confirmed map. Next time, add --map {prefix}{name}"
                    ));
                    return Ok(());
                }
                Err(error) => say(&format!("{error:#}")),
            }
        }
    }

    async fn ask(&self) -> Result<PathBuf, Failure> {
        let default = self.origin.unwrap_or_else(|| Path::new(self.suggested));
        let line = prompt(&printable(&format!(
            "Save the map as [{}]: ",
            default.display()
        )))
        .await;
        match line.as_deref() {
            None => Err(Failure::new(Exit::Interrupted, "nothing was done")),
            Some("" | "y" | "Y" | "yes") => Ok(default.to_owned()),
            Some(name) => Ok(name.into()),
        }
    }

    async fn save_as(&self, path: &Path, map: &Map) -> Result<()> {
        let name = path.display().to_string();
        let before = check_target(path)?;
        if before.is_some() && !self.origin.is_some_and(|origin| is_same(origin, path)) {
            confirm(&printable(&format!(
                "{name} already has a map. Replace it?"
            )))
            .await?;
        }
        let saved = map
            .save(&name, before.as_deref().unwrap_or_default())
            .map_err(failure)?;
        write(path, &saved.text)
    }
}

fn write(path: &Path, text: &str) -> Result<()> {
    replace(path, |out| Ok(out.write_all(text.as_bytes())?))
}
