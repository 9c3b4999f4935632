//! Asks for the value of one entry of a draft. An empty answer leaves the entry as it is.

use std::fmt::Write as _;
use std::num::NonZeroU16;

use interlock_i18n::{Language, msg};
use interlock_import::{
    Answer, CodeMeaning, Draft, DraftColumn, DraftTerm, Kind, Question, Setting, Source,
    describe_field,
};
use interlock_tables::mask_identifiers;

use super::super::failure;
use super::view::{Entry, explanation, setting_name, setting_value};
use super::{numbered, read_line};
use crate::exit::Failure;
use crate::output::printable;

/// `None` if the person gave no answer.
type Reply<T> = Result<Option<T>, Failure>;

/// Asks each open question once, including those that an answer raises.
pub(super) async fn answer_questions(
    draft: &mut Draft,
    kind: Kind,
    source: &Source,
) -> anyhow::Result<()> {
    let mut asked = Vec::new();
    while draft.form.is_none() {
        let mut questions = draft.questions();
        questions.retain(|it| !it.choices.is_empty() && !asked.contains(&it.text));
        let changes_others =
            |it: &Question| matches!(it.choices[0].1, Answer::Columns(_) | Answer::Term { .. });
        // Answers about columns and captions change the other questions. So they come first,
        // and the file is read once for each group.
        if questions.iter().any(|it| column_of(it, draft).is_some()) {
            questions.retain(|it| column_of(it, draft).is_some());
        } else if questions.iter().any(changes_others) {
            questions.retain(changes_others);
        }
        if questions.is_empty() {
            break;
        }
        for question in questions {
            if let Some(answer) = ask_question(&question, draft, kind).await? {
                draft.answer(&answer);
            }
            asked.push(question.text);
        }
        draft.refresh(source).map_err(failure)?;
    }
    Ok(())
}

/// Changes one entry. The draft has to be refreshed afterwards.
pub(super) async fn change(draft: &mut Draft, kind: Kind, entry: Entry) -> Result<(), Failure> {
    let answer = match entry {
        Entry::Column(column) => field(draft, column, kind).await?,
        Entry::Code { column, code } => meaning(&draft.columns[column], code).await?,
        Entry::Setting(index) if draft.settings[index].setting == Setting::AmountUnit => unit()
            .await?
            .map(|unit| Answer::Setting(Setting::AmountUnit, unit)),
        Entry::Setting(index) => {
            let detected = &draft.settings[index];
            let choices: Vec<_> = detected
                .choices
                .iter()
                .map(|value| (setting_value(detected, value), value.clone()))
                .collect();
            let question = format!("Format: {}", setting_name(detected.setting));
            let value = choose(&question, &choices).await?;
            value.map(|value| Answer::Setting(detected.setting, value))
        }
        Entry::Unit { column } => {
            let title = draft.columns[column].title.clone();
            unit().await?.map(|unit| Answer::Unit { title, unit })
        }
        Entry::Term(index) => term(&draft.terms[index]).await?,
        Entry::Sheets => sheets(draft).await?,
        Entry::TimeZone => {
            let request = "Type the dates' time zone, such as Asia/Jakarta or +07:00: ";
            let zone = ask("", request, |text| text.parse().ok()).await?;
            draft.map.time_zone = zone.or(draft.map.time_zone.take());
            None
        }
        Entry::HiddenRows => {
            draft.map.read_hidden_rows = !draft.map.read_hidden_rows;
            None
        }
    };

    if let Some(answer) = answer {
        draft.answer(&answer);
    }
    Ok(())
}

/// A question about one column lists only its likely fields, so a last choice leads to all others.
async fn ask_question(question: &Question, draft: &mut Draft, kind: Kind) -> Reply<Answer> {
    let column = column_of(question, draft);
    let choice = |(label, answer): &(String, Answer)| match answer {
        Answer::Code { meaning, .. } => (explained(meaning.code), Some(answer.clone())),
        _ => (label.clone(), Some(answer.clone())),
    };
    let mut choices: Vec<_> = question.choices.iter().map(choice).collect();
    choices.extend(column.map(|_| ("another field: show all".to_owned(), None)));
    match (choose(&question.text, &choices).await?, column) {
        (Some(None), Some(column)) => field(draft, column, kind).await,
        (answer, _) if question.takes_days => with_days(answer.flatten()).await,
        (answer, _) => Ok(answer.flatten()),
    }
}

/// The position of the one column that a question is about.
fn column_of(question: &Question, draft: &Draft) -> Option<usize> {
    match question.choices.first() {
        Some((_, Answer::Columns(entries))) if entries.len() == 1 && entries[0].1 == "ignore" => {
            draft.columns.iter().position(|it| it.title == entries[0].0)
        }
        _ => None,
    }
}

fn explained(code: &str) -> String {
    format!("{code:17}  {}", explanation(code))
}

/// Asks for a column's field. A last choice keeps that, and changes the qualifiers in the draft.
async fn field(draft: &mut Draft, position: usize, kind: Kind) -> Reply<Answer> {
    let column = &draft.columns[position];
    let label = |name: &str, description: &str| format!("{name:18}  {description}");
    let choice = |name: &'static str| {
        let description = Some(describe_field(name))
            .filter(|it| *it != name)
            .unwrap_or_default();
        (
            label(name, description),
            Some(Answer::Columns(vec![(column.title.clone(), name)])),
        )
    };
    let mut choices: Vec<_> = ["ignore"]
        .into_iter()
        .chain(kind.column_names())
        .map(choice)
        .collect();
    if !column.qualifier_choices().is_empty() {
        choices.push((
            label(
                "qualifiers",
                "keep the field, and say what exactly it holds",
            ),
            None,
        ));
    }

    let question = format!("What is column \"{}\"?", mask_identifiers(&column.title));
    let Some(answer) = choose(&question, &choices).await? else {
        return Ok(None);
    };
    if answer.is_none()
        && let Some(names) = qualifiers(column).await?
    {
        draft.qualify(position, &names);
    }
    Ok(answer)
}

async fn qualifiers(column: &DraftColumn) -> Reply<Vec<&'static str>> {
    let choice = |(name, _): (&'static str, bool)| {
        let description = msg!(ui_import_qualifier, qualifier = name.to_ascii_uppercase());
        (
            format!("{name:11}  {}", description.text(Language::English)),
            Some(name),
        )
    };
    let mut choices = vec![("none of these".to_owned(), None)];
    choices.extend(column.qualifier_choices().into_iter().map(choice));
    let chosen = choose_several("What exactly does the column hold?", &choices).await?;
    Ok(chosen.map(|names| names.into_iter().flatten().collect()))
}

async fn unit() -> Reply<String> {
    let request =
        "Type how much of your currency an amount of 1 is, such as 1000 or 0.01, or unknown: ";
    ask("", request, |text| {
        Setting::AmountUnit
            .check(text)
            .is_ok()
            .then(|| text.to_owned())
    })
    .await
}

async fn meaning(column: &DraftColumn, index: usize) -> Reply<Answer> {
    let entry = &column.codes[index];
    let choice = |&code: &&'static str| {
        let title = column.title.clone();
        let value = entry.value.clone();
        (
            explained(code),
            Answer::Code {
                title,
                value,
                meaning: CodeMeaning { code, days: None },
            },
        )
    };
    let choices: Vec<_> = column.code_choices.iter().map(choice).collect();
    let question = format!("What does \"{}\" mean?", mask_identifiers(&entry.value));
    let answer = choose(&question, &choices).await?;
    let has_days = entry.meaning.is_some_and(|it| it.days.is_some());
    if entry.takes_days || has_days {
        with_days(answer).await
    } else {
        Ok(answer)
    }
}

async fn term(
    DraftTerm {
        kind, text, sample, ..
    }: &DraftTerm,
) -> Reply<Answer> {
    let choice = |&meaning: &&'static str| {
        (
            kind.describe(meaning).to_owned(),
            Answer::Term {
                kind: *kind,
                text: text.clone(),
                meaning,
            },
        )
    };
    let choices: Vec<_> = kind.choices().iter().map(choice).collect();
    choose(&format!("What does \"{sample}\" mean?"), &choices).await
}

/// Adds the number of days to an answer that says that a status means OVERDUE.
async fn with_days(mut answer: Option<Answer>) -> Reply<Answer> {
    if let Some(Answer::Code {
        meaning: CodeMeaning {
            code: "OVERDUE",
            days,
        },
        ..
    }) = &mut answer
    {
        let request = "At least how many days overdue is such a loan? ";
        *days = ask("", request, |text| text.parse().ok().map(NonZeroU16::get)).await?;
    }
    Ok(answer)
}

async fn sheets(draft: &Draft) -> Reply<Answer> {
    let choices: Vec<_> = draft
        .sheets
        .iter()
        .map(|(name, _)| (mask_identifiers(name), name.clone()))
        .collect();
    Ok(choose_several("Which sheets have the list?", &choices)
        .await?
        .map(Answer::Sheets))
}

/// The choices with the typed numbers, each once and in the order of the menu.
async fn choose_several<T: Clone + PartialEq>(
    question: &str,
    choices: &[(String, T)],
) -> Reply<Vec<T>> {
    let parse = |text: &str| {
        let numbers = text.split([' ', ',']).filter(|it| !it.is_empty());
        let typed: Vec<_> = numbers
            .map(|it| numbered(choices, it))
            .collect::<Option<_>>()?;
        let chosen = choices
            .iter()
            .filter(|it| typed.contains(it))
            .map(|it| it.1.clone());
        (!typed.is_empty()).then(|| chosen.collect())
    };
    let labels = choices.iter().map(|it| it.0.clone());
    ask(&menu(question, labels), "Type one or more numbers: ", parse).await
}

/// A choice is made by its number, or by the first word of its label if no other begins with that.
async fn choose<T: Clone>(question: &str, choices: &[(String, T)]) -> Reply<T> {
    if choices.is_empty() {
        return Ok(None);
    }
    let named = |text: &str| {
        let mut matches = choices.iter().filter(|(label, _)| {
            label
                .split([' ', ','])
                .next()
                .is_some_and(|word| word.eq_ignore_ascii_case(text))
        });
        let first = matches.next()?;
        matches.next().is_none().then_some(first)
    };
    let parse = |text: &str| {
        numbered(choices, text)
            .or_else(|| named(text))
            .map(|it| it.1.clone())
    };
    let request = format!("Type 1 to {}, or Enter to skip: ", choices.len());
    ask(
        &menu(question, choices.iter().map(|it| it.0.clone())),
        &request,
        parse,
    )
    .await
}

pub(super) fn menu(question: &str, labels: impl Iterator<Item = String>) -> String {
    let mut text = format!("\n{}\n", printable(question));
    for (number, label) in (1..).zip(labels) {
        let _ = writeln!(text, "{number:>3}  {}", printable(label.trim_end()));
    }
    text
}

/// Repeats the request until the answer is empty or valid.
pub(super) async fn ask<T>(
    introduction: &str,
    request: &str,
    parse: impl Fn(&str) -> Option<T>,
) -> Reply<T> {
    let mut line = read_line(&format!("{introduction}{request}")).await?;
    while !line.is_empty() {
        if let Some(value) = parse(&line) {
            return Ok(Some(value));
        }
        line = read_line(request).await?;
    }
    Ok(None)
}
