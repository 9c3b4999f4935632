//! The form of a loan list at a terminal: which column has each field.

use interlock_admin::exit::Failure;
use interlock_admin::wording::printable;
use interlock_i18n::Language::English;
use interlock_import::{Draft, Entry, Section};

use super::edit::{Menu, answer};
use super::view::{OPEN, SAMPLES, description, samples};
use super::{numbered, read_line, stopped};
use crate::table::Table;

/// Shows the form until the person accepts it or chooses other sheets. The draft has to be refreshed afterwards.
pub(super) async fn fill(name: &str, draft: &mut Draft) -> Result<(), Failure> {
    while draft.has_form() {
        let fields = entries(draft, &Section::Fields);
        let sheets = entries(draft, &Section::Sheets).pop();
        let open = if fields.iter().any(|it| it.is_open) {
            " and asks about each ?"
        } else {
            ""
        };
        let sheets_key = sheets.as_ref().map_or("", |_| "s chooses sheets, ");
        let screen = format!(
            "\nWhich column of {} has each field? Nothing has been imported yet.\n{}\n\n{}\n\n\
             Enter accepts the fields{open}, a number changes that field, {sheets_key}n stops: ",
            printable(name),
            description(draft),
            tables(&fields, &entries(draft, &Section::Unread))
        );

        let line = read_line(&screen).await?.to_ascii_lowercase();
        match (line.as_str(), sheets) {
            ("" | "y" | "yes", _) => {
                // An answer can settle or reopen a later field.
                for index in 0..fields.len() {
                    let field = entries(draft, &Section::Fields).swap_remove(index);
                    if field.is_open {
                        answer(draft, &field, Menu::All).await?;
                    }
                }
                draft.accept_form();
            }
            ("n" | "no" | "q", _) => return Err(stopped()),
            ("s", Some(sheets)) => return answer(draft, &sheets, Menu::All).await,
            (number, _) => {
                if let Some(field) = numbered(&fields, number) {
                    answer(draft, field, Menu::All).await?;
                }
            }
        }
    }
    Ok(())
}

fn entries(draft: &Draft, section: &Section) -> Vec<Entry> {
    let mut entries = draft.entries();
    entries.retain(|it| it.section == *section);
    entries
}

fn tables(fields: &[Entry], unread_columns: &[Entry]) -> String {
    let mut table = Table::new(&["NO.", "FIELD", "COLUMN", SAMPLES]).right(&["NO."]);
    for (number, field) in (1_usize..).zip(fields) {
        let mut columns = Vec::new();
        if field.is_open || field.chosen.is_empty() {
            let column = if field.is_open { OPEN } else { "none" };
            columns.push([column.to_owned(), String::new()]);
        }
        for choice in field.chosen_choices() {
            columns.push([choice.label.text(English), samples(&choice.samples)]);
        }

        let mut start = [number.to_string(), field.label.text(English)];
        for cells in columns {
            table.row(std::mem::take(&mut start).into_iter().chain(cells));
        }
    }

    let mut unread = Table::new(&["NOT READ", SAMPLES]);
    for column in unread_columns {
        unread.row([column.label.text(English), samples(&column.samples)]);
    }
    // The fields stay next to the prompt, however many columns there are.
    if unread.is_empty() {
        table.to_string()
    } else {
        format!("{unread}\n\n{table}")
    }
}
