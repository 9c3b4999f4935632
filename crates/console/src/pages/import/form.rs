//! The form of a loan list: which column has each field.

use askama::Template;
use interlock_i18n::msg;
use interlock_import::{Choice, Control, Entry, Section};

use super::answers::NONE;
use crate::filters;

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
