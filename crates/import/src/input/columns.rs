//! Whether a file lacks a column, or has an unread one that could change what its rows mean.

use interlock_tables::{Concern, Mistakes, Unread, cause};

use crate::field::Field;
use crate::mapping::Column;
use crate::{Error, Input};

impl Input {
    /// The titles of the columns that were neither read nor ignored.
    pub fn unread_columns(&self) -> impl Iterator<Item = &str> {
        self.summary
            .unread
            .iter()
            .map(|column| column.title.as_str())
    }

    /// Whether a person should be asked about the file; see [`Questions`](crate::Questions).
    pub fn has_questions(&self) -> bool {
        self.check_columns().is_err()
            || self.summary.unread.iter().any(|it| self.is_dispensable(it))
            || self.mapping.has_unknown_codes()
            || self.mapping.new_captions().next().is_some()
            || self.mapping.lacks_days()
    }

    /// Checks that no needed column is missing, and that no unread one could change the meaning of
    /// the rows. Planning does this too.
    ///
    /// # Errors
    /// [`Error::File`], with one message per column.
    pub fn check_columns(&self) -> Result<(), Error> {
        let mut mistakes = Mistakes::new(self.name());
        let line = self.header_line();
        for names in self.kind.missing(|name| self.reads(name)) {
            let names = names.join(" or ");
            mistakes.push(
                line,
                cause!(
                    MissingColumn,
                    "expected a column for {names}: assign it under [columns] in a map file"
                ),
            );
        }
        for (column, concern) in self.undecided() {
            let title = &column.title;
            mistakes.push(
                line,
                cause!(UndecidedColumn, "column {title:?} is not read, but looks like {concern}: assign it under [columns] in a map file, or add ignore = [{title:?}]").quoting(title.as_str()),
            );
        }
        Ok(mistakes.or(())?)
    }

    /// Whether the import stops only because it lacks a column that every row needs.
    pub fn only_lacks_columns(&self) -> bool {
        self.check_columns().is_err() && self.undecided().next().is_none()
    }

    /// The unread columns that stop the import.
    fn undecided(&self) -> impl Iterator<Item = (&Unread, Concern)> {
        self.summary
            .concerns()
            .filter(|(it, _)| !it.is_routine && !self.is_dispensable(it))
    }

    pub(super) fn is_dispensable(&self, column: &Unread) -> bool {
        let is_doubted = column.doubted_by.is_some() && !column.is_routine;
        is_doubted && self.kind.can_omit(column.concern, |name| self.reads(name))
    }

    pub(super) fn reads(&self, name: &str) -> bool {
        if name == Field::OverdueSince.name() {
            return self.mapping.columns().any(Column::dates_arrears);
        }
        self.layout
            .sheets
            .iter()
            .flat_map(|sheet| &sheet.columns)
            .any(|(_, it)| *it == name)
    }
}
