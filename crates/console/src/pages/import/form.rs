//! The form of a loan list: which column has each field. Columns are named by position.

use askama::Template;
use interlock_i18n::msg;
use interlock_import::{Draft, DraftColumn, Form, FormField};

use super::answers::Fields;
use super::check::{shortened, shown};
use crate::filters;

const NONE: &str = "none";

#[derive(Template)]
#[template(path = "import/form.html")]
pub(super) struct FieldsForm {
    rows: Vec<FieldRow>,
    /// Each column's title and first values.
    columns: Vec<String>,
    unread: Vec<String>,
}

struct FieldRow {
    field: FormField,
    /// The first column's position; empty if there is none, or the person has to choose.
    first: String,
    others: Vec<String>,
}

impl FieldsForm {
    pub(super) fn new(draft: &Draft, form: &Form) -> Self {
        let row = |field: FormField| {
            let chosen: &[usize] = if field.is_open { &[] } else { &field.columns };
            let first = chosen.first().map(usize::to_string).unwrap_or_default();
            let others = chosen.iter().skip(1).map(usize::to_string).collect();
            FieldRow {
                field,
                first,
                others,
            }
        };
        let columns: Vec<_> = draft.columns.iter().map(described).collect();
        Self {
            rows: form.fields().into_iter().map(row).collect(),
            unread: form
                .unread_columns()
                .into_iter()
                .map(|it| columns[it].clone())
                .collect(),
            columns,
        }
    }
}

/// Takes the person's choices, and accepts the form unless a field is still open.
pub(super) fn submit(draft: &mut Draft, fields: &Fields) {
    let Some(form) = &mut draft.form else { return };
    let mut taken = Vec::new();
    for field in form.fields() {
        let name = format!("field-{}", field.name);
        let is_chosen = |column: &usize| {
            fields.get(&name) == column.to_string()
                || (field.takes_several && fields.has(&format!("{name}-{column}")))
        };
        let mut chosen: Vec<_> = (0..draft.columns.len()).filter(is_chosen).collect();
        let is_answered = !chosen.is_empty() || fields.get(&name) == NONE;
        // A column that is chosen for both numbers must not pass for NINs.
        let is_bvn = field.name == "id_number"
            && field.is_open
            && !chosen.is_empty()
            && fields.get("field-bvn") == fields.get(&name);
        if is_answered && !is_bvn && (field.is_open || chosen != field.columns) {
            // A column that has moved to an earlier field may still be ticked here.
            chosen.retain(|it| !(taken.contains(it) && field.columns.contains(it)));
            form.choose(field.name, &chosen);
            taken.extend(chosen);
        }
    }
    draft.accept_form();
}

fn described(column: &DraftColumn) -> String {
    let samples: Vec<_> = column.samples.iter().map(|it| shortened(it)).collect();
    let title = shown(&column.title);
    if samples.is_empty() {
        title
    } else {
        format!("{title} ({})", samples.join(" | "))
    }
}
