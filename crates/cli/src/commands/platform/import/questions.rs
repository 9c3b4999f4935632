//! Asks what a file leaves open, or lists it for a script, and saves the map.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use interlock_import::{Answer, Error, Kind, Map, Question, Questions, SavedMap, Source};

use super::{failure, replace};
use crate::consent::prompt;
use crate::exit::{Failure, say};
use crate::file::read_text;
use crate::output::printable;

/// Asks the questions one by one, until all are answered or a required one is left open.
pub(super) async fn ask(
    source: &Source,
    kind: Kind,
    map: &mut Map,
    mut questions: Vec<Question>,
) -> Result<(), Error> {
    let mut asked = Vec::new();
    while let Some(question) = questions.iter().find(|it| !asked.contains(&it.text)) {
        asked.push(question.text.clone());
        match choose(question).await {
            Some(answer @ Answer::Status(..)) => map.answer(answer),
            Some(answer) => {
                map.answer(answer);
                questions = Questions::find(source, kind, map)?.list;
            }
            None if question.is_required => break,
            None => {}
        }
    }
    Ok(())
}

async fn choose(question: &Question) -> Option<&Answer> {
    let count = Some(question.choices.len()).filter(|count| *count > 0)?;
    let mut text = printable(&question.text) + "\n";
    for (number, (label, _)) in (1..).zip(&question.choices) {
        let _ = writeln!(text, "{number:>3}  {}", printable(label));
    }
    let without = match question.choices[0].1 {
        _ if question.is_required => "stop",
        Answer::Columns(_) => "go on without it",
        _ => "refuse these rows",
    };
    let request = format!("Type 1 to {count}, or Enter to {without}: ");
    text += &request;
    loop {
        let line = prompt(&text).await.filter(|line| !line.trim().is_empty())?;
        let index = line.trim().parse::<usize>().ok().and_then(|number| number.checked_sub(1));
        if let Some((_, answer)) = index.and_then(|index| question.choices.get(index)) {
            return Some(answer);
        }
        text.clone_from(&request);
    }
}

/// Asks where to save the answers, until that is a new file or a map; `None` if stdin has ended.
pub(super) async fn ask_for_path(kind: Kind) -> Option<PathBuf> {
    let usual = match kind {
        Kind::Loans => "loans-map.toml",
        Kind::Customers => "customers-map.toml",
        Kind::Activity => "activity-map.toml",
    };
    loop {
        let line = prompt(&format!("Save the answers as [{usual}]: ")).await?;
        let path = PathBuf::from(Some(line.trim()).filter(|it| !it.is_empty()).unwrap_or(usual));
        match check_target(&path) {
            Ok(_) => return Some(path),
            Err(error) => say(&format!("{error:#}")),
        }
    }
}

/// Checks that a map can be written to a file, and returns the map that it has already, if any.
pub(super) fn check_target(path: &Path) -> anyhow::Result<Option<String>> {
    crate::private_file::PrivateFile::replacing(path)?;
    if !path.exists() {
        return Ok(None);
    }
    let name = path.display().to_string();
    let text = read_text(path).ok().filter(|text| Map::parse(&name, text).is_ok());
    let refusal = || {
        Failure::usage(format!("{name} exists and is not a valid map, so it is not overwritten"))
    };
    Ok(Some(text.ok_or_else(refusal)?))
}

/// Writes a map. An existing file keeps its entries and comments.
pub(super) fn save(path: &Path, map: &Map, questions: &[Question]) -> anyhow::Result<()> {
    let (name, before) = (path.display().to_string(), check_target(path)?);
    let SavedMap { text, conflicts } =
        map.save(&name, before.as_deref().unwrap_or_default(), questions).map_err(failure)?;
    if before.as_ref() != Some(&text) {
        replace(path, |out| Ok(out.write_all(text.as_bytes())?))?;
    }
    say(&match before {
        None => format!("saved the map in {name}; use it with --map {name}"),
        Some(before) if before == text => format!("{name} exists, and is left as it is"),
        Some(_) => format!("added to the map in {name}, and kept its entries"),
    });
    if !conflicts.is_empty() {
        say(&format!(
            "warning: {name} keeps its own, different entries for {}",
            conflicts.join(", ")
        ));
    }
    Ok(())
}

/// One line for a question that nobody is there to answer.
pub(super) fn listed(Question { text, entry, .. }: &Question) -> String {
    let table =
        if entry.table.is_empty() { String::new() } else { format!(" under [{}]", entry.table) };
    format!("{text} In a map, write {}{table}, and {}.", entry.line, entry.hint)
}
