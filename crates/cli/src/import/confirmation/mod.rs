//! The screen on which a person corrects and confirms the draft of a map.
//!
//! A loan list starts with its `form`. Then `view` lays the draft out as numbered entries, and `edit` asks for their new values.

mod edit;
mod form;
mod view;

use std::env;

use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::quoted;
use interlock_import::{Draft, Entry, Error, Example, Input, Map, Source};
use itertools::Itertools as _;

use self::edit::Menu;
use self::view::{Scope, Screen};
use super::failure;
use crate::consent::{is_interactive, prompt};

/// The table whose map is confirmed.
pub(crate) struct List<'a> {
    pub name: &'a str,
    pub source: &'a Source,
    /// The date that the command line gives a list of loans.
    pub as_of: Option<&'a str>,
}

/// What a person types below the screen.
enum Command {
    Confirm(Box<Map>),
    AnswerQuestions,
    Change(Box<Entry>),
    ShowForm,
    ShowAll,
}

/// Checks that `--confirm-map` has somebody to ask.
pub(crate) fn require_terminal() -> Result<(), Failure> {
    if is_interactive() {
        return Ok(());
    }
    Err(Failure::usage(
        "--confirm-map needs a terminal: without one, edit the draft from --write-map",
    ))
}

/// How to confirm a map: by this very command line with further options, or by editing a draft.
pub(crate) fn advice(options: &[&str], draft_option: &str) -> String {
    let added = [options, &["--confirm-map"]].concat();
    let given = env::args_os().skip(1).map(|it| quoted(it.as_ref()));
    let mut kept = given.filter(|it| it != "--yes" && !added.contains(&it.as_str()));
    format!(
        "to confirm the map, edit the draft from {draft_option}, or run this in a terminal: interlock {} {}",
        kept.join(" "),
        added.join(" ")
    )
}

/// Whether a table fits a confirmed map. Any other needs a draft, because even below our own titles,
/// a caption or a notation can raise a question.
pub(crate) fn is_certain(read: Result<&Input, &Error>) -> bool {
    read.is_ok_and(|input| input.map().is_confirmed() && !input.has_questions())
}

/// Shows the draft until the person confirms it or stops. `preview` gives some rows as a map would
/// read them.
pub(crate) async fn confirm(
    List {
        name,
        source,
        as_of,
    }: List<'_>,
    mut draft: Draft,
    preview: impl AsyncFn(&Map) -> anyhow::Result<Vec<Example>>,
) -> anyhow::Result<Map> {
    let mut scope = if draft.has_changes() {
        Scope::Changes
    } else {
        Scope::All
    };
    let mut previewed = None;
    let mut examples = Ok(Vec::new());

    loop {
        while draft.has_form() {
            let before = draft.map.clone();
            form::fill(name, &mut draft).await?;
            if draft.map != before {
                draft.refresh(source).map_err(failure)?;
            }
            edit::answer_questions(&mut draft, source).await?;
        }

        let map = draft.confirm();
        if map != previewed {
            examples = match &map {
                Some(map) => preview(map).await,
                None => Ok(Vec::new()),
            };
            previewed = map;
        }

        let screen = Screen {
            name,
            as_of,
            draft: &draft,
            scope,
            examples: &examples,
        };
        match read_command(&screen).await? {
            Command::Confirm(map) => return Ok(*map),
            Command::ShowAll => scope = Scope::All,
            Command::AnswerQuestions => edit::answer_questions(&mut draft, source).await?,
            Command::ShowForm => draft.open_form(),
            Command::Change(entry) => {
                edit::answer(&mut draft, &entry, Menu::All).await?;
                draft.refresh(source).map_err(failure)?;
            }
        }
    }
}

async fn read_command(screen: &Screen<'_>) -> Result<Command, Failure> {
    let entries = screen.draft.entries();
    let mut map = screen.draft.confirm();
    let has_questions = !screen.draft.questions().is_empty();
    let has_form = screen.draft.has_fields() && screen.scope == Scope::All;
    let keys = [
        (map.is_some(), "y confirms the map"),
        (has_questions, "Enter answers the questions"),
        (true, "a number changes that entry"),
        (has_form, "f shows the fields"),
        (screen.scope == Scope::Changes, "a shows all"),
        (true, "n stops"),
    ];
    let mut keys = keys
        .iter()
        .filter_map(|(applies, key)| applies.then_some(key));
    let request = format!("{}: ", keys.join(", "));
    let mut text = format!("{screen}\n{request}");
    loop {
        let command = match read_line(&text).await?.to_ascii_lowercase().as_str() {
            "y" | "yes" => map.take().map(Box::new).map(Command::Confirm),
            "n" | "no" | "q" => return Err(stopped()),
            "f" => has_form.then_some(Command::ShowForm),
            "a" => Some(Command::ShowAll),
            "" => has_questions.then_some(Command::AnswerQuestions),
            number => numbered(&entries, number).map(|it| Command::Change(it.clone().into())),
        };
        match command {
            Some(command) => return Ok(command),
            None => text.clone_from(&request),
        }
    }
}

/// The item with a typed number, counted from 1.
fn numbered<'a, T>(items: &'a [T], number: &str) -> Option<&'a T> {
    items.get(number.parse::<usize>().ok()?.checked_sub(1)?)
}

/// Prompts for a line, and fails at the end of stdin.
async fn read_line(text: &str) -> Result<String, Failure> {
    prompt(text).await.ok_or_else(stopped)
}

fn stopped() -> Failure {
    Failure::new(
        Exit::Interrupted,
        "the map was not confirmed, and nothing was done",
    )
}
