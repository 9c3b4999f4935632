//! The fate of every row of a file, with its line and cause.

use std::collections::BTreeMap;

use interlock_i18n::{Message, msg};
use interlock_record::saturating_u32;
use interlock_tables::{Cause, CauseKind, Causes};
use itertools::Itertools as _;
use serde::{Serialize, Serializer};

/// What happens to a row. In a plan, this is what would happen.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RowOutcome {
    /// It changes the node's state.
    Applied,
    /// The node already has what it says.
    Unchanged,
    /// It is left out, and needs no correction.
    Skipped,
    /// It is left out until it is corrected.
    Refused,
}

/// The number of rows with each fate. Headers and empty rows are not counted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[expect(missing_docs, reason = "named after the variants of RowOutcome")]
pub struct Counts {
    pub total: u64,
    pub applied: u64,
    pub unchanged: u64,
    pub skipped: u64,
    pub refused: u64,
}

/// The rows of one sheet that share a fate and a cause. For applied and unchanged rows, the cause is a warning.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Remark<'a> {
    /// What happens to them.
    pub fate: RowOutcome,
    /// Why. JSON has it in English and UTC.
    #[serde(serialize_with = "as_text")]
    pub cause: &'a Cause,
    /// The sheet; `None` in a text file.
    pub sheet: Option<&'a str>,
    /// Their lines, in order.
    pub lines: Vec<u32>,
}

/// Every row of a file. Each has exactly one fate, so the counts add up.
#[derive(Debug, Default)]
pub struct Rows {
    entries: Vec<Entry>,
    /// The first row with each code.
    pub(crate) with_new_code: Vec<RowId>,
    /// The first row of each sheet, and its name.
    sheets: Vec<(RowId, Option<String>)>,
    /// What has been noted about rows. It is shown unless they are left out.
    warnings: Vec<(RowId, u32)>,
    causes: Causes,
}

/// The position of a row among all rows.
pub(crate) type RowId = u32;

#[derive(Debug, Clone, Copy)]
struct Entry {
    line: u32,
    /// Its number in `causes`.
    cause: u32,
    fate: RowOutcome,
}

impl Rows {
    /// The number of rows with each fate.
    pub fn counts(&self) -> Counts {
        let mut counts = Counts {
            total: self.entries.len() as u64,
            ..Counts::default()
        };
        for entry in &self.entries {
            *match entry.fate {
                RowOutcome::Applied => &mut counts.applied,
                RowOutcome::Unchanged => &mut counts.unchanged,
                RowOutcome::Skipped => &mut counts.skipped,
                RowOutcome::Refused => &mut counts.refused,
            } += 1;
        }
        counts
    }

    /// Every skipped or refused row and every warning, grouped by cause, in file order.
    pub fn remarks(&self) -> Vec<Remark<'_>> {
        let mut remarks = Vec::new();
        let mut places = BTreeMap::new();
        let mut warnings = self.warnings.iter().sorted_by_key(|it| it.0).peekable();
        for (row, Entry { line, cause, fate }) in (0..).zip(self.entries.iter().copied()) {
            let is_used = matches!(fate, RowOutcome::Applied | RowOutcome::Unchanged);
            let mut own = warnings.peeking_take_while(|it| it.0 == row);
            if !is_used {
                // Skip this row's warnings, so that those of later rows are reached.
                own.by_ref().for_each(drop);
            }

            for number in own.map(|it| it.1).chain([cause]) {
                let Some(cause) = self.causes.get(number) else {
                    continue;
                };
                let sheet = self.sheet(row);
                let place = *places.entry((number, fate, sheet)).or_insert_with(|| {
                    remarks.push(Remark {
                        fate,
                        cause,
                        sheet,
                        lines: Vec::new(),
                    });
                    remarks.len() - 1
                });
                remarks[place].lines.push(line);
            }
        }
        remarks
    }

    /// Adds a row as applied.
    pub(crate) fn push(&mut self, sheet: Option<&str>, line: u64) -> RowId {
        let row = RowId::try_from(self.entries.len()).expect("a table has fewer rows");
        if self
            .sheets
            .last()
            .is_none_or(|(_, name)| name.as_deref() != sheet)
        {
            self.sheets.push((row, sheet.map(str::to_owned)));
        }
        let line = saturating_u32(line);
        self.entries.push(Entry {
            line,
            cause: 0,
            fate: RowOutcome::Applied,
        });
        row
    }

    /// Sets a row's fate. The cause may be [`Cause::NONE`].
    pub(crate) fn set(&mut self, row: RowId, fate: RowOutcome, cause: &Cause) {
        let cause = self.causes.add(cause);
        let entry = &mut self.entries[row as usize];
        entry.fate = fate;
        entry.cause = cause;
    }

    /// Adds a warning about a row.
    pub(crate) fn warn(&mut self, row: RowId, warning: &Cause) {
        let number = self.causes.add(warning);
        self.warnings.push((row, number));
    }

    /// Marks a row as applied. If it is applied already, its cause stays.
    pub(crate) fn confirm(&mut self, row: RowId) {
        if self.fate(row) != RowOutcome::Applied {
            self.set(row, RowOutcome::Applied, &Cause::NONE);
        }
    }

    pub(crate) fn fate(&self, row: RowId) -> RowOutcome {
        self.entries[row as usize].fate
    }

    pub(crate) fn cause(&self, row: RowId) -> Option<&Cause> {
        self.causes.get(self.entries[row as usize].cause)
    }

    pub(crate) fn is(&self, row: RowId, kind: CauseKind) -> bool {
        self.cause(row).is_some_and(|it| it.is(kind))
    }

    pub(crate) fn line(&self, row: RowId) -> Option<u64> {
        self.entries
            .get(row as usize)
            .map(|entry| entry.line.into())
    }

    /// Names rows for a message, such as `lines 2, 3`.
    pub(crate) fn name(&self, rows: impl ExactSizeIterator<Item = RowId>) -> Message {
        const MAX_NAMED: usize = 5;
        let count = rows.len();
        let mut lines = rows.take(MAX_NAMED).map(|row| {
            let line = self.entries[row as usize].line;
            match self.sheet(row) {
                Some(sheet) if self.sheets.len() > 1 => format!("{sheet}!{line}"),
                _ => line.to_string(),
            }
        });
        let lines = lines.join(", ");
        match count {
            1 => msg!(named_line, lines),
            2..=MAX_NAMED => msg!(named_lines, lines),
            _ => msg!(named_lines_and_more, lines, more = count - MAX_NAMED),
        }
    }

    fn sheet(&self, row: RowId) -> Option<&str> {
        let following = self.sheets.partition_point(|(first, _)| *first <= row);
        self.sheets[following - 1].1.as_deref()
    }
}

fn as_text<S: Serializer>(cause: &Cause, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(cause)
}
