//! The part of a map that applies to each column of a file.

use std::collections::BTreeMap;

use interlock_tables::{ColumnUsage, FileColumn, Table, match_titles};

use super::Map;
use crate::map::code::{CellReading, Codes};
use crate::map::field::{Field, Qualifiers};
use crate::map::notation::Unit;

/// Guesses what a value means in a column that is read as a field.
pub(crate) type ValueGuess = fn(&FileColumn, Field, &str) -> CellReading;

/// How one sheet is read.
pub(crate) struct SheetMap {
    pub name: Option<String>,
    pub columns: Vec<ColumnMap>,
}

/// How one column is read.
pub(crate) struct ColumnMap {
    pub place: FileColumn,
    /// `None` if the map leaves them to be guessed.
    pub qualifiers: Option<Qualifiers>,
    /// Its own unit, as opposed to that of the whole file.
    pub unit: Option<Unit>,
    pub codes: Codes,
    /// Completes the codes of an unconfirmed map. A value may first appear in the last row, so a
    /// complete table of them would take a pass of its own.
    pub guess: Option<ValueGuess>,
}

impl ColumnMap {
    pub(crate) fn field(&self) -> Option<Field> {
        match self.place.usage {
            ColumnUsage::Read(name) => Field::named(name),
            _ => None,
        }
    }
}

impl Map {
    /// What it says about each sheet that is read.
    pub(crate) fn for_table(&self, table: &Table<'_>) -> Vec<SheetMap> {
        let sheet = |(name, places): (Option<&str>, _)| SheetMap {
            name: name.map(str::to_owned),
            columns: self.for_columns(places),
        };
        table.places().map(sheet).collect()
    }

    fn for_columns(&self, places: Vec<FileColumn>) -> Vec<ColumnMap> {
        let codes = entries(&places, &self.codes);
        let units = entries(&places, &self.units);
        let column = |(index, place): (usize, FileColumn)| {
            let entry = place.named_by.as_ref().and_then(|it| self.columns.get(it));
            ColumnMap {
                qualifiers: entry
                    .filter(|it| self.is_confirmed || it.contains(','))
                    .and_then(|it| it.parse().ok()),
                unit: units[index].copied(),
                codes: codes[index].cloned().unwrap_or_default(),
                guess: None,
                place,
            }
        };
        places.into_iter().enumerate().map(column).collect()
    }
}

/// Each column's entry in a table of the map.
fn entries<'a, T>(places: &[FileColumn], table: &'a BTreeMap<String, T>) -> Vec<Option<&'a T>> {
    let names: Vec<_> = places.iter().map(|it| it.name.as_str()).collect();
    let keys: Vec<_> = table.keys().map(String::as_str).collect();
    let found = places
        .iter()
        .zip(match_titles(&names, &keys))
        .map(|(place, key)| {
            key.map(|it| &table[keys[it]]).or_else(|| {
                place
                    .named_by
                    .iter()
                    .chain(&place.anchored)
                    .find_map(|it| table.get(it))
            })
        });
    found.collect()
}
