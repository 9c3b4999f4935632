//! The entries of a map's draft as form fields: in tables, or as the form of a loan list.

use askama::Template;
use interlock_i18n::{Message, msg};
use interlock_import::{Choice, Control, Entry, Section};

use super::answers::NONE;
use crate::filters;

/// A table of entries.
#[derive(Template)]
#[template(path = "import/entries.html")]
pub(super) struct MapSection {
    title: Message,
    hint: Option<Message>,
    headings: [Message; 3],
    entries: Vec<Entry>,
}

/// One table for each section that the page shows as a table.
pub(super) fn tables(mut entries: Vec<Entry>) -> Vec<MapSection> {
    entries.sort_by(|one, other| one.section.cmp(&other.section));
    entries
        .chunk_by(|one, other| one.section == other.section)
        .filter_map(table)
        .collect()
}

fn table(entries: &[Entry]) -> Option<MapSection> {
    let samples = msg!(ui_import_column_samples);
    let read_as = msg!(ui_import_column_read_as);
    let means = msg!(ui_import_code_meaning);
    let column = msg!(ui_import_column_title);
    let (title, hint, headings) = match &entries[0].section {
        Section::Sheets | Section::Fields | Section::Options => return None,
        Section::Columns => (
            msg!(ui_import_columns),
            Some(msg!(ui_import_columns_hint)),
            [column, samples, read_as],
        ),
        Section::Unread => (
            msg!(ui_import_unread),
            Some(msg!(ui_import_unread_hint)),
            [column, samples, read_as],
        ),
        Section::Missing => (
            msg!(ui_import_missing_fields),
            None,
            [msg!(ui_import_missing_field), samples, column],
        ),
        Section::Codes(_, title) => (
            msg!(ui_import_codes, title),
            None,
            [
                msg!(ui_import_code_value),
                msg!(ui_import_remark_count),
                means,
            ],
        ),
        Section::Formats => (
            msg!(ui_import_formats),
            None,
            [msg!(ui_import_format), samples, read_as],
        ),
        Section::Terms => (
            msg!(ui_import_terms),
            None,
            [msg!(ui_import_term_words), msg!(ui_import_term_text), means],
        ),
    };
    Some(MapSection {
        title,
        hint,
        headings,
        entries: entries.to_vec(),
    })
}

/// The form of a loan list: which column has each field.
#[derive(Template)]
#[template(path = "import/form.html")]
pub(super) struct FieldsForm {
    fields: Vec<Entry>,
    unread: Vec<Entry>,
}

impl FieldsForm {
    pub(super) fn new(entries: Vec<Entry>) -> Self {
        let (mut fields, unread): (Vec<_>, Vec<_>) = entries
            .into_iter()
            .partition(|it| it.section == Section::Fields);
        // Pressing the button must not accept a guess that is not safe.
        for field in fields.iter_mut().filter(|it| it.is_open) {
            field.chosen.clear();
        }
        Self { fields, unread }
    }
}

/// Whether a column is the one in a field's drop-down list. Any others are ticked below it.
fn is_first(field: &Entry, column: &Choice) -> bool {
    field.chosen.first() == Some(&column.value)
}
