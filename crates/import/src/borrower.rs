//! The identifiers of a row's borrower.

use std::sync::LazyLock;

use interlock_record::{IdType, NEWEST_RULES, Placeholders, normalise};
use interlock_tables::{IdentifierCell, Row};

use crate::items::{Identifier, preference};

static PLACEHOLDERS: LazyLock<Placeholders> = LazyLock::new(Placeholders::default);

/// A row's identifiers in the order of their columns' types, and a warning for each cell that is left out.
///
/// If the preferred identifier is a valid document, the others are optional. Otherwise nothing is
/// left out, so that a mistyped document does not move the report to a phone.
///
/// # Errors
/// When a cell that is not optional is masked or damaged.
pub(crate) fn identifiers(row: &Row<'_>) -> Result<(Vec<Identifier>, Vec<String>), String> {
    let cells: Vec<IdentifierCell> = row.identifier_cells().collect();
    let is_valid = |cell: &IdentifierCell| {
        cell.value.as_ref().is_ok_and(|value| is_valid(cell.id_type, value))
    };
    let preferred = cells.iter().min_by_key(|cell| preference(cell.id_type));
    let has_document =
        cells.len() > 1 && preferred.is_some_and(|it| it.id_type.is_document() && is_valid(it));
    let (mut identifiers, mut warnings) = (Vec::new(), Vec::new());
    for cell in cells {
        if has_document && !is_valid(&cell) {
            let title = &row.titles()[cell.place];
            warnings.push(format!(
                "{title}: this cell is left out, because it is not one valid identifier"
            ));
            continue;
        }
        let identifier = (cell.id_type, cell.value?);
        if !identifiers.contains(&identifier) {
            identifiers.push(identifier);
        }
    }
    Ok((identifiers, warnings))
}

fn is_valid(id_type: IdType, value: &str) -> bool {
    normalise(id_type, value, NEWEST_RULES).is_ok_and(|it| !PLACEHOLDERS.contains(&it))
}
