//! Guesses what an unconfirmed map leaves open. Only this step knows the vocabulary.

pub(crate) mod draft;
mod vocabulary;

use std::collections::BTreeMap;

use interlock_tables::{Checks, Column, ColumnUsage, Table};

use self::vocabulary::{columns, hints, titles, values};
use crate::map::{ColumnMap, Field, SheetMap};
use crate::{Kind, Map};

/// How each sheet of a table is read: as the map says and, unless that is confirmed, as the titles
/// suggest. `proposed` gives fields to columns that would otherwise not be read, by their names.
pub(crate) fn complete(
    map: &Map,
    table: &Table<'_>,
    proposed: &BTreeMap<String, Field>,
) -> Vec<SheetMap> {
    let mut sheets = map.for_table(table);
    if !map.is_confirmed() {
        for sheet in &mut sheets {
            complete_columns(&mut sheet.columns, proposed);
        }
    }
    sheets
}

fn complete_columns(columns: &mut [ColumnMap], proposed: &BTreeMap<String, Field>) {
    let titles: Vec<_> = columns.iter().map(|it| it.place.title.clone()).collect();
    let titles: Vec<_> = titles.iter().map(String::as_str).collect();

    for (column, title) in columns.iter_mut().zip(&titles) {
        let field = match column.place.usage {
            ColumnUsage::Unread => proposed.get(&column.place.name).copied(),
            _ => column.field(),
        };
        let Some(field) = field.map(|it| hints::in_context(it, title, &titles)) else {
            continue;
        };

        column.place.usage = ColumnUsage::Read(field.name());
        column
            .qualifiers
            .get_or_insert_with(|| hints::qualifiers(field, title, &titles));
        column.unit = column.unit.or_else(|| hints::unit(title));
        column.guess = Some(values::guess);
    }
}

impl Kind {
    /// The columns that this import reads, with their usual titles.
    pub fn columns(self) -> Vec<Column> {
        let own: &[Column] = match self {
            Self::Loans => &columns::OF_LOANS,
            Self::Customers => &columns::OF_CUSTOMERS,
            Self::Activity => &columns::OF_ACTIVITY,
        };
        own.iter()
            .copied()
            .chain(interlock_tables::identifier_columns())
            .collect()
    }

    /// The names that a map can assign: those of [`Self::columns`], then those that rows are checked against.
    pub fn column_names(self) -> Vec<&'static str> {
        self.columns()
            .iter()
            .map(|it| it.name)
            .chain(self.check_names().iter().copied())
            .collect()
    }

    /// Its checks, and how their titles are recognised.
    pub(crate) fn checks(self) -> Option<Checks> {
        let checks = Checks {
            names: self.check_names(),
            recognise: |title| titles::recognise(title).map(Field::name),
        };
        (!checks.names.is_empty()).then_some(checks)
    }
}
