//! Asks for the answer to one entry of a draft. An empty line leaves the entry as it is.

use std::fmt::Write as _;

use interlock_admin::exit::Failure;
use interlock_admin::wording::printable;
use interlock_i18n::Language::English;
use interlock_i18n::msg;
use interlock_import::{Choice, Control, Draft, Entry, Section, Source};
use itertools::Itertools as _;

use super::super::failure;
use super::{numbered, read_line};
use crate::exit::say;

/// What a person types for the last line of a menu, which leads to another menu.
const ALL: &str = "all";
const QUALIFIERS: &str = "qualifiers";

/// Which choices a menu has.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Menu {
    Likely,
    All,
}

/// Asks each open question once, including those that an answer raises. The file is read again
/// after each round.
pub(super) async fn answer_questions(draft: &mut Draft, source: &Source) -> anyhow::Result<()> {
    let mut asked = Vec::new();
    while !draft.has_form() {
        let mut questions = draft.questions();
        questions.retain(|it| !asked.contains(&it.question));
        let Some(round) = questions.first().map(|it| it.round) else {
            break;
        };
        for entry in questions.into_iter().filter(|it| it.round == round) {
            answer(draft, &entry, Menu::Likely).await?;
            asked.push(entry.question);
        }
        draft.refresh(source).map_err(failure)?;
    }
    Ok(())
}

/// Asks about one entry, and gives the answer to the draft.
pub(super) async fn answer(draft: &mut Draft, entry: &Entry, menu: Menu) -> Result<(), Failure> {
    match entry.control {
        Control::One | Control::OneWithDays | Control::OneOrFactor => {
            choose_one(draft, entry, menu).await
        }
        Control::Optional | Control::Several => choose_several(draft, entry).await,
        Control::Toggle => {
            let other = &entry.choices[usize::from(entry.has_chosen(&entry.choices[0]))];
            accept(draft, entry, &other.value);
            Ok(())
        }
        Control::Text => {
            let request = format!("{}: ", entry.label.text(English));
            let parse = |text: &str| draft.choose(entry.id, &[text]).ok();
            ask(&introduction(entry, &[]), &request, parse).await?;
            Ok(())
        }
    }
}

/// An entry's question, with its hint and samples.
pub(super) fn question(entry: &Entry) -> String {
    let text = entry.text().text(English);
    if entry.samples.is_empty() || matches!(entry.section, Section::Codes(..)) {
        return text;
    }
    format!("{text} The file has: {}", entry.samples.join("; "))
}

/// A choice is made by its number or by its value.
async fn choose_one(draft: &mut Draft, entry: &Entry, menu: Menu) -> Result<(), Failure> {
    let mut lines: Vec<_> = entry
        .choices
        .iter()
        .filter(|it| menu == Menu::All || it.is_likely)
        .map(line)
        .collect();
    let next = if lines.len() < entry.choices.len() {
        lines.push((ALL, "Another field: show all".to_owned()));
        entry
    } else if let Some(qualifiers) = &entry.qualifiers {
        lines.push((QUALIFIERS, qualifiers.label.text(English)));
        qualifiers.as_ref()
    } else {
        entry
    };

    let takes_factor = entry.control == Control::OneOrFactor && menu == Menu::All;
    let factor = if takes_factor {
        " or a larger factor"
    } else {
        ""
    };
    let request = format!("Type 1 to {}{factor}, or Enter to skip: ", lines.len());
    let parse = |text: &str| {
        let line = if text.parse::<u64>().is_ok() {
            numbered(&lines, text)
        } else {
            lines.iter().find(|it| it.0.eq_ignore_ascii_case(text))
        };
        match line {
            Some((value, _)) => Some((*value).to_owned()),
            None if takes_factor && draft.choose(entry.id, &[text]).is_ok() => {
                Some(text.to_owned())
            }
            None => None,
        }
    };
    let Some(value) = ask(&introduction(entry, &lines), &request, parse).await? else {
        return Ok(());
    };

    let choice = entry.choices.iter().find(|it| it.value == value);
    match choice {
        Some(choice) => accept(draft, entry, &choice.value),
        None if takes_factor => {}
        None => Box::pin(answer(draft, next, Menu::All)).await?,
    }
    if choice.is_some_and(|it| it.takes_days) {
        let request = format!("{}: ", msg!(ui_import_code_days).text(English));
        let parse = |days: &str| draft.choose(entry.id, &[&value, days]).ok();
        ask("", &request, parse).await?;
    }
    Ok(())
}

/// The choices are made by their numbers, and 0 chooses none.
async fn choose_several(draft: &mut Draft, entry: &Entry) -> Result<(), Failure> {
    let lines: Vec<_> = entry.choices.iter().map(line).collect();
    let mut menu = introduction(entry, &lines) + "  0  none\n";
    let chosen = entry.choices.iter().positions(|it| entry.has_chosen(it));
    let current = chosen.map(|index| index + 1).join(", ");
    if !current.is_empty() {
        let _ = writeln!(menu, "Your answer replaces: {current}");
    }

    let (most, expected) = match entry.control {
        Control::Several => (usize::MAX, "one or more numbers"),
        _ => (1, "a number"),
    };
    let request = format!("{}, type {expected}: ", entry.label.text(English));
    let parse = |text: &str| {
        if text == "0" || text.eq_ignore_ascii_case("none") {
            return draft.choose(entry.id, &[]).ok();
        }
        let typed: Vec<_> = text
            .split([' ', ',', '+'])
            .filter(|it| !it.is_empty())
            .map(|it| numbered(&lines, it).map(|it| it.0))
            .collect::<Option<_>>()?;
        let values = lines.iter().map(|it| it.0);
        let chosen: Vec<_> = values.filter(|it| typed.contains(it)).collect();
        if !(1..=most).contains(&chosen.len()) {
            return None;
        }
        draft.choose(entry.id, &chosen).ok()
    };
    ask(&menu, &request, parse).await?;
    Ok(())
}

fn accept(draft: &mut Draft, entry: &Entry, value: &str) {
    if let Err(problem) = draft.choose(entry.id, &[value]) {
        say(&problem.text(English));
    }
}

/// A line of a menu: a value, and what it means.
fn line(choice: &Choice) -> (&str, String) {
    (&choice.value, choice.text().text(English))
}

/// The question and its menu. Fields and codes are also shown by their names in a map.
fn introduction(entry: &Entry, lines: &[(&str, String)]) -> String {
    let has_names = matches!(
        entry.section,
        Section::Columns | Section::Unread | Section::Codes(..)
    );
    let width = lines.iter().map(|it| it.0.len()).max().unwrap_or_default();
    let mut text = format!("\n{}\n", printable(&question(entry)));
    for (number, (value, meaning)) in (1..).zip(lines) {
        let _ = if has_names {
            writeln!(text, "{number:>3}  {value:width$}  {}", printable(meaning))
        } else {
            writeln!(text, "{number:>3}  {}", printable(meaning))
        };
    }
    text
}

/// Repeats the request until the answer is empty or valid.
async fn ask<T>(
    introduction: &str,
    request: &str,
    mut parse: impl FnMut(&str) -> Option<T>,
) -> Result<Option<T>, Failure> {
    let mut line = read_line(&format!("{introduction}{request}")).await?;
    while !line.is_empty() {
        if let Some(value) = parse(&line) {
            return Ok(Some(value));
        }
        line = read_line(request).await?;
    }
    Ok(None)
}
