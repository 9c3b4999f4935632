//! Shows how a file would be read, so that a person can correct the map before anything is planned.

use std::collections::BTreeMap;

use interlock_record::IdType;
use interlock_tables::{
    Checks, Column, ColumnOutline, Concern, Layout, OpenError, Outcome, Skip, Table,
    identifier_column, mask, mask_identifiers,
};

use crate::checks::titles::{self, OTHER_DAYS, SETTLED};
use crate::refused::ADDED_TITLES;
use crate::status::{STATUS_COLUMN, Statuses};
use crate::{Error, Map, Source, Status, activity, customers, loans};

/// What a file lists.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// See [`loans`].
    Loans,
    /// See [`customers`].
    Customers,
    /// See [`activity`].
    Activity,
}

/// How a file is read with a map.
#[derive(Debug, Clone, Default)]
pub struct Inspection {
    /// The names of a workbook's non-empty sheets, and whether each is read.
    pub sheets: Vec<(String, bool)>,
    /// The columns of the sheets that are read.
    pub columns: Vec<InspectedColumn>,
    /// The values of the status column, with their meaning if it is known.
    pub statuses: BTreeMap<String, Option<Status>>,
    /// The format, if the table could be opened.
    pub layout: Option<Layout>,
    /// Why it could not: the map has to be corrected.
    pub problem: Option<OpenError>,
    /// Columns without which no row is usable. Each entry lists alternatives.
    pub missing: Vec<&'static [&'static str]>,
    /// The number of data rows.
    pub data_rows: u64,
    /// The number of hidden rows that are skipped.
    pub hidden_rows: u64,
    /// A generous estimate of the memory that a plan needs, in bytes.
    pub plan_bytes: u64,
}

/// One column of a file.
#[derive(Debug, Clone)]
pub struct InspectedColumn {
    /// Its name in a [`Map`].
    pub title: String,
    /// The column that it is read as.
    pub read_as: Option<&'static str>,
    /// Its first values, with identifiers masked.
    pub samples: Vec<String>,
    /// Whether planning stops until the map assigns or ignores it.
    pub is_undecided: bool,
    /// What it seems to hold, if it is undecided.
    pub concern: Option<Concern>,
    /// The heading or neighbour that suggests that its identifiers are somebody else's.
    pub doubted_by: Option<String>,
}

impl Kind {
    /// The columns that this import reads.
    pub fn columns(self) -> Vec<Column> {
        let own: &[Column] = match self {
            Self::Loans => &loans::COLUMNS,
            Self::Customers => &customers::COLUMNS,
            Self::Activity => &activity::COLUMNS,
        };
        own.iter().copied().chain(interlock_tables::identifier_columns()).collect()
    }

    /// The names that a map can assign: those of [`Self::columns`], then those that rows are checked against.
    pub fn column_names(self) -> Vec<&'static str> {
        let checks = self.checks().map(|it| it.names).unwrap_or_default();
        self.columns().iter().map(|it| it.name).chain(checks.iter().copied()).collect()
    }

    pub(crate) fn checks(self) -> Option<Checks> {
        let names = match self {
            Self::Loans => titles::OF_LOANS,
            Self::Customers => return None,
            Self::Activity => titles::OF_ACTIVITY,
        };
        Some(Checks { names, recognise: titles::recognise })
    }

    /// The columns without which no row is usable, each with its alternatives.
    pub(crate) fn missing(self, reads: impl Fn(&str) -> bool) -> Vec<&'static [&'static str]> {
        // These give a state too, but are not what people look for.
        let has_state = reads(OTHER_DAYS) || reads(SETTLED);
        let is_there = |name: &&str| reads(name) || (*name == "days_overdue" && has_state);
        let essential = self.essential().iter().copied();
        let mut missing: Vec<_> = essential.filter(|names| !names.iter().any(is_there)).collect();
        if !IdType::ALL.iter().any(|id_type| reads(identifier_column(*id_type).name)) {
            missing.push(&["id_number", "phone"]);
        }
        missing
    }

    /// Whether an identifier can be left out without a question. Loans are recorded under the
    /// identity number, whereas a customer is restricted through every identifier.
    pub(crate) fn can_omit(self, concern: Option<Concern>, reads: impl Fn(&str) -> bool) -> bool {
        self != Self::Customers
            && matches!(concern, Some(Concern::Identifier(id_type)) if !id_type.is_document())
            && reads(identifier_column(IdType::IdNumber).name)
    }

    /// Whether some rows need days overdue, and no column has them.
    pub(crate) fn lacks_days(
        self,
        reads: impl Fn(&str) -> bool,
        statuses: &BTreeMap<String, Option<Status>>,
    ) -> bool {
        let needs_days =
            |it: &Option<Status>| matches!(it, Some(Status::Running | Status::Overdue));
        self == Self::Loans
            && !(reads("days_overdue") || reads(OTHER_DAYS))
            && statuses.values().any(needs_days)
    }

    /// Besides an identifier, the columns that every row needs, each with its alternatives.
    const fn essential(self) -> &'static [&'static [&'static str]] {
        match self {
            Self::Loans => &[&["loan", "contract_no"], &["days_overdue", "status", "closed_at"]],
            Self::Customers => &[&["reference"]],
            Self::Activity => &[&["case_ref", "contract_no", "application_no"]],
        }
    }
}

impl Inspection {
    /// Reads the whole file. This blocks the thread.
    ///
    /// # Errors
    /// [`Error::File`] if no map can make it readable.
    pub fn read(source: &Source, kind: Kind, map: &Map) -> Result<Self, Error> {
        // A missing column is listed with the others, and does not hide what else the file needs.
        let optional = |column: Column| Column { is_required: false, ..column };
        let known: Vec<Column> = kind.columns().into_iter().map(optional).collect();
        let outline = source.outline(kind, &known, map)?;
        let mut inspection = Self::default();
        let layout = outline.table.as_ref().ok().map(Table::layout);
        let is_only = outline.sheets.len() == 1;
        for sheet in outline.sheets {
            let is_read = match layout {
                Some(layout) => layout.sheets.iter().any(|it| it.is_read && it.name == sheet.name),
                None => is_only || sheet.name.as_ref().is_some_and(|it| map.sheets.contains(it)),
            };
            inspection.sheets.extend(sheet.name.map(|name| (name, is_read)));
            let is_shown = |it: &ColumnOutline| is_read && !ADDED_TITLES.contains(&&*it.title);
            for column in sheet.columns.into_iter().filter(is_shown) {
                inspection.column(column);
            }
        }
        match outline.table {
            Ok(table) => inspection.survey(table, &known, map)?,
            Err(problem) if problem.remedy.is_none() => return Err(problem.error.into()),
            Err(problem) => {
                // A misspelt title is the one problem that names an unread column.
                for column in &mut inspection.columns {
                    let named = format!("column {:?}: ", column.title);
                    column.is_undecided = problem.error.message.contains(&named);
                }
                inspection.problem = Some(problem);
            }
        }
        if !inspection.columns.is_empty() {
            inspection.missing = kind.missing(|name| inspection.reads(name));
        }
        Ok(inspection)
    }

    /// Whether any column is read as the one with this name.
    pub fn reads(&self, name: &str) -> bool {
        self.columns.iter().any(|column| column.read_as == Some(name))
    }

    /// Whether some rows need days overdue, and no column has them.
    pub fn lacks_days(&self, kind: Kind) -> bool {
        kind.lacks_days(|name| self.reads(name), &self.statuses)
    }

    /// Whether a person has to correct the map before the file can be planned.
    pub fn needs_decisions(&self) -> bool {
        self.problem.is_some()
            || !self.missing.is_empty()
            || self.columns.iter().any(|column| column.is_undecided)
    }

    /// The column with this title, which is added if it is new.
    fn column(&mut self, outline: ColumnOutline) -> &mut InspectedColumn {
        let ColumnOutline { title, read_as, samples } = outline;
        let index = self.columns.iter().position(|it| it.title == title).unwrap_or_else(|| {
            let hide = if is_identifier(read_as) { mask } else { mask_identifiers };
            // The suffix is how a workbook gives a date.
            let samples =
                samples.iter().map(|it| hide(it.trim_end_matches("T00:00:00.000"))).collect();
            let column = InspectedColumn {
                title,
                read_as,
                samples,
                is_undecided: false,
                concern: None,
                doubted_by: None,
            };
            self.columns.push(column);
            self.columns.len() - 1
        });
        &mut self.columns[index]
    }

    fn survey(&mut self, mut table: Table<'_>, known: &[Column], map: &Map) -> Result<(), Error> {
        /// An item, its place in the indexes, and a cause of its own.
        const BYTES_PER_ROW: u64 = 320;
        let status = known.iter().position(|column| column.name == STATUS_COLUMN.name);
        let mut statuses = Statuses::new(map);
        while let Some(entry) = table.next_entry()? {
            let text: usize = entry.row.cells().map(str::len).sum();
            self.plan_bytes += BYTES_PER_ROW + text as u64;
            match (entry.outcome, status) {
                // Only the values matter here: reading the file refuses the row.
                (Outcome::Data, Some(column)) => drop(statuses.read(&entry.row, column)),
                (Outcome::Skipped(Skip::Hidden), _) => self.hidden_rows += 1,
                _ => {}
            }
        }
        let summary = table.summary();
        for (unread, concern) in summary.concerns().filter(|(it, _)| !it.is_routine) {
            let title = unread.title.clone();
            let column = self.column(ColumnOutline { title, read_as: None, samples: Vec::new() });
            (column.is_undecided, column.concern) = (true, Some(concern));
            column.doubted_by.clone_from(&unread.doubted_by);
        }
        (self.statuses, self.data_rows) = (statuses.seen, summary.data);
        self.layout = Some(table.layout().clone());
        Ok(())
    }
}

fn is_identifier(name: Option<&str>) -> bool {
    IdType::ALL.iter().any(|id_type| Some(identifier_column(*id_type).name) == name)
}
