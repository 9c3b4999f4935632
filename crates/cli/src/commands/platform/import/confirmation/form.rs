//! The form of a loan list at a terminal: which column has each field.

use interlock_i18n::Language;
use interlock_import::{Draft, DraftColumn, Form, FormField, Kind};
use interlock_tables::mask_identifiers;

use super::edit::{ask, change, menu};
use super::view::{Entry, OPEN, SAMPLES, samples};
use super::{numbered, read_line, stopped};
use crate::exit::Failure;
use crate::output::printable;
use crate::table::Table;

/// Shows the form until the person accepts it or chooses other sheets. The draft has to be refreshed afterwards.
pub(super) async fn fill(name: &str, draft: &mut Draft) -> Result<(), Failure> {
    while let Some(form) = &mut draft.form {
        let fields = form.fields();
        let open = if fields.iter().any(|it| it.is_open) {
            " and asks about each ?"
        } else {
            ""
        };
        let sheets = if draft.sheets.len() > 1 {
            "s chooses sheets, "
        } else {
            ""
        };
        let screen = format!(
            "\nWhich column of {} has each field? Nothing has been imported yet.\n\n{}\n\n\
             Enter accepts the fields{open}, a number changes that field, {sheets}n stops: ",
            printable(name),
            tables(form, &draft.columns)
        );

        match read_line(&screen).await?.to_ascii_lowercase().as_str() {
            "" | "y" | "yes" => {
                // An answer can settle or reopen a later field.
                for index in 0..fields.len() {
                    let field = form.fields().swap_remove(index);
                    if field.is_open {
                        choose_columns(form, &field, &draft.columns).await?;
                    }
                }
                draft.accept_form();
            }
            "n" | "no" | "q" => return Err(stopped()),
            "s" if !sheets.is_empty() => return change(draft, Kind::Loans, Entry::Sheets).await,
            number => {
                if let Some(field) = numbered(&fields, number) {
                    choose_columns(form, field, &draft.columns).await?;
                }
            }
        }
    }
    Ok(())
}

fn tables(form: &Form, columns: &[DraftColumn]) -> String {
    let cells = |index: usize| {
        [
            mask_identifiers(&columns[index].title),
            samples(&columns[index].samples),
        ]
    };
    let mut table = Table::new(&["NO.", "FIELD", "COLUMN", SAMPLES])
        .right(&["NO."])
        .prose(&[SAMPLES]);
    for (number, field) in (1_usize..).zip(form.fields()) {
        let mut start = [number.to_string(), field.label.text(Language::English)];
        if field.is_open || field.columns.is_empty() {
            let column = if field.is_open { OPEN } else { "none" };
            table.row(
                std::mem::take(&mut start)
                    .into_iter()
                    .chain([column.to_owned(), String::new()]),
            );
        }
        for column in field.columns {
            table.row(std::mem::take(&mut start).into_iter().chain(cells(column)));
        }
    }
    let mut unread = Table::new(&["NOT READ", SAMPLES]).prose(&[SAMPLES]);
    for column in form.unread_columns() {
        unread.row(cells(column));
    }
    // The fields stay next to the prompt, however many columns there are.
    if unread.is_empty() {
        table.to_string()
    } else {
        format!("{unread}\n\n{table}")
    }
}

async fn choose_columns(
    form: &mut Form,
    field: &FormField,
    columns: &[DraftColumn],
) -> Result<(), Failure> {
    let label = field.label.text(Language::English);
    let hint = field.hint.text(Language::English);
    let described = |it: &DraftColumn| match mask_identifiers(&it.title) {
        title if it.samples.is_empty() => title,
        title => format!("{title} ({})", samples(&it.samples)),
    };
    let choices = menu(
        &format!("{label}: which column has it? {hint}"),
        columns.iter().map(described),
    );

    let positions: Vec<_> = (0..columns.len()).collect();
    let parse = |text: &str| {
        if text == "0" || text.eq_ignore_ascii_case("none") {
            return Some(Vec::new());
        }
        let numbers = text.split([' ', ',', '+']).filter(|it| !it.is_empty());
        let chosen: Vec<_> = numbers
            .map(|it| numbered(&positions, it).copied())
            .collect::<Option<_>>()?;
        (chosen.len() == 1 || (chosen.len() > 1 && field.takes_several)).then_some(chosen)
    };

    let numbers: Vec<_> = field
        .columns
        .iter()
        .map(|it| (it + 1).to_string())
        .collect();
    let current = if numbers.is_empty() {
        String::new()
    } else {
        format!("Your answer replaces: {}\n", numbers.join(", "))
    };
    let expected = if field.takes_several {
        "one or more numbers"
    } else {
        "a number"
    };
    let request = format!("{label}, type {expected}: ");
    if let Some(chosen) = ask(&format!("{choices}  0  none\n{current}"), &request, parse).await? {
        form.choose(field.name, &chosen);
    }
    Ok(())
}
