//! The fate of every row of a file, with its line and cause.

use std::collections::{BTreeMap, HashMap};

use interlock_tables::{Cause, CauseClass, CauseKind};
use serde::Serialize;

/// How many different causes are looked up before they are stored, so that rows can share them.
const MAX_SHARED_CAUSES: usize = 10_000;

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
    /// Why.
    pub cause: &'a str,
    /// The type of the cause.
    #[serde(skip)]
    pub class: &'a CauseClass,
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
    /// The sentences of all causes, one after the other.
    sentences: String,
    /// For each cause, the end of its sentence and its position in `classes`.
    causes: Vec<(usize, usize)>,
    /// Each row may have a sentence of its own, but there are few classes.
    classes: Vec<CauseClass>,
    shared: HashMap<Box<str>, u32>,
}

/// The position of a row among all rows.
pub(crate) type RowId = u32;

#[derive(Debug, Clone, Copy)]
struct Entry {
    line: u32,
    /// A position in `causes`, from 1; 0 if there is none.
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
        let mut warnings: Vec<_> = self.warnings.iter().collect();
        warnings.sort_by_key(|it| it.0);
        let mut warnings = warnings.into_iter().peekable();
        for (row, Entry { line, cause, fate }) in (0..).zip(self.entries.iter().copied()) {
            let is_used = matches!(fate, RowOutcome::Applied | RowOutcome::Unchanged);
            let mut own = std::iter::from_fn(|| warnings.next_if(|it| it.0 == row));
            if !is_used {
                // Skip this row's warnings, so that those of later rows are reached.
                own.by_ref().for_each(drop);
            }

            for number in own.map(|it| it.1).chain([cause]) {
                let Some((cause, class)) = self.stored(number) else {
                    continue;
                };
                let sheet = self.sheet(row);
                let place = *places.entry((number, fate, sheet)).or_insert_with(|| {
                    remarks.push(Remark {
                        fate,
                        cause,
                        class,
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
        let line = u32::try_from(line).unwrap_or(u32::MAX);
        self.entries.push(Entry {
            line,
            cause: 0,
            fate: RowOutcome::Applied,
        });
        row
    }

    /// Sets a row's fate. An empty cause is none.
    pub(crate) fn set(&mut self, row: RowId, fate: RowOutcome, cause: &Cause) {
        let cause = self.number(cause);
        let entry = &mut self.entries[row as usize];
        entry.fate = fate;
        entry.cause = cause;
    }

    /// Adds a warning about a row.
    pub(crate) fn warn(&mut self, row: RowId, warning: &Cause) {
        let number = self.number(warning);
        self.warnings.push((row, number));
    }

    /// Stores a cause, and returns its number.
    fn number(&mut self, cause: &Cause) -> u32 {
        match self.shared.get(&**cause) {
            _ if cause.is_empty() => 0,
            Some(known) => *known,
            None => {
                let class = self.classes.iter().position(|it| *it == cause.class);
                let class = class.unwrap_or_else(|| {
                    self.classes.push(cause.class.clone());
                    self.classes.len() - 1
                });
                self.sentences.push_str(cause);
                self.causes.push((self.sentences.len(), class));
                let number = u32::try_from(self.causes.len()).expect("a few causes per row");
                if self.shared.len() < MAX_SHARED_CAUSES {
                    self.shared.insert(Box::from(&**cause), number);
                }
                number
            }
        }
    }

    fn stored(&self, number: u32) -> Option<(&str, &CauseClass)> {
        let (&(end, class), earlier) = self.causes[..number as usize].split_last()?;
        let start = earlier.last().map_or(0, |it| it.0);
        Some((&self.sentences[start..end], &self.classes[class]))
    }

    /// Changes a row's fate, unless it has that fate already: then its cause stays.
    pub(crate) fn confirm(&mut self, row: RowId, fate: RowOutcome, cause: &Cause) {
        if self.fate(row) != fate {
            self.set(row, fate, cause);
        }
    }

    pub(crate) fn fate(&self, row: RowId) -> RowOutcome {
        self.entries[row as usize].fate
    }

    pub(crate) fn cause(&self, row: RowId) -> Option<&str> {
        Some(self.stored(self.entries[row as usize].cause)?.0)
    }

    pub(crate) fn class(&self, row: RowId) -> Option<&CauseClass> {
        Some(self.stored(self.entries[row as usize].cause)?.1)
    }

    pub(crate) fn is(&self, row: RowId, kind: CauseKind) -> bool {
        self.class(row).is_some_and(|it| it.kind == kind)
    }

    pub(crate) fn typed_cause(&self, row: RowId) -> Option<Cause> {
        let (sentence, class) = self.stored(self.entries[row as usize].cause)?;
        Some(Cause {
            sentence: sentence.to_owned().into(),
            class: class.clone(),
        })
    }

    pub(crate) fn line(&self, row: RowId) -> Option<u64> {
        self.entries
            .get(row as usize)
            .map(|entry| entry.line.into())
    }

    /// Names rows for a message, such as `lines 2, 3`.
    pub(crate) fn name(&self, rows: impl ExactSizeIterator<Item = RowId>) -> String {
        const MAX_NAMED: usize = 5;
        let count = rows.len();
        let lines = rows.take(MAX_NAMED).map(|row| {
            let line = self.entries[row as usize].line;
            match self.sheet(row) {
                Some(sheet) if self.sheets.len() > 1 => format!("{sheet}!{line}"),
                _ => line.to_string(),
            }
        });
        let lines = lines.collect::<Vec<_>>().join(", ");
        match count {
            1 => format!("line {lines}"),
            2..=MAX_NAMED => format!("lines {lines}"),
            _ => format!("lines {lines} and {} more", count - MAX_NAMED),
        }
    }

    fn sheet(&self, row: RowId) -> Option<&str> {
        let following = self.sheets.partition_point(|(first, _)| *first <= row);
        self.sheets[following - 1].1.as_deref()
    }
}
