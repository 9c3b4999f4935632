//! An import's plan and result, as text and as JSON.

use std::fmt;

use interlock_admin::times::reader_zone;
use interlock_admin::wording::{counted, printable};
use interlock_import::{Counts, Input, Measures, Remark, RowOutcome};
use interlock_tables::{Cause, CauseKind};
use itertools::Itertools as _;
use serde::Serialize;

use super::Summary;
use crate::language;

/// How many refused rows, and how many other causes, are named in text. JSON has all.
const MAX_NAMED: usize = 20;
/// How many further lines are listed after a cause.
const MAX_LINES: usize = 8;

/// The JSON of every import.
#[derive(Serialize)]
pub(super) struct Outcome<'a, C> {
    #[serde(flatten)]
    changes: &'a C,
    refused: u64,
    dry_run: bool,
    import: Option<u64>,
    rows: Counts,
    remarks: Vec<Remark<'a>>,
    measures: Option<&'a Measures>,
    warnings: Vec<String>,
    file: FileView<'a>,
}

#[derive(Serialize)]
struct FileView<'a> {
    format: String,
    encoding: Option<&'a str>,
    separator: Option<char>,
    time_zone: String,
    sheets: Vec<SheetView<'a>>,
    gaps: Vec<String>,
}

#[derive(Serialize)]
struct SheetView<'a> {
    name: Option<&'a str>,
    read: bool,
    header_line: Option<u64>,
    columns: Vec<ColumnView<'a>>,
}

#[derive(Serialize)]
struct ColumnView<'a> {
    title: &'a str,
    read_as: Option<&'a str>,
}

/// What would change, and then how the file was read.
pub(super) struct PlanView<'a, C>(pub &'a Summary<'a, C>);

impl<'a, C> Outcome<'a, C> {
    pub(super) fn of(summary: &'a Summary<'a, C>, dry_run: bool) -> Self {
        let input = summary.input;
        let rows = input.rows.counts();
        Self {
            changes: &summary.changes,
            refused: rows.refused,
            dry_run,
            import: input.import_id(),
            rows,
            remarks: input.rows.remarks(),
            measures: summary.measures,
            warnings: input.warnings.iter().map(Cause::to_string).collect(),
            file: FileView::of(input),
        }
    }
}

impl<'a> FileView<'a> {
    fn of(input: &'a Input) -> Self {
        let sheets = input.layout.sheets.iter().map(|sheet| {
            let read = sheet.columns.iter().map(|(title, name)| ColumnView {
                title,
                read_as: Some(name),
            });
            let unread = sheet.unread.iter().map(|title| ColumnView {
                title,
                read_as: None,
            });
            SheetView {
                name: sheet.name.as_deref(),
                read: sheet.is_read,
                header_line: sheet.header_line,
                columns: read.chain(unread).collect(),
            }
        });
        Self {
            format: input.layout.format.to_string(),
            encoding: input.layout.encoding,
            separator: input.layout.separator,
            time_zone: input.zone().to_string(),
            sheets: sheets.collect(),
            gaps: input.gaps.iter().map(Cause::to_string).collect(),
        }
    }
}

impl<C: fmt::Display> fmt::Display for PlanView<'_, C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Summary {
            input,
            measures,
            changes,
        } = self.0;

        writeln!(f, "Plan: {changes}")?;
        if let Some(measures) = measures {
            let rise = counted(measures.rise(), "borrower");
            writeln!(f, "Measures: rise for {rise}, fall for {}", measures.fall())?;
            measures
                .moves()
                .try_for_each(|(from, to, count)| writeln!(f, "  {from} -> {to}: {count}"))?;
        } else {
            writeln!(
                f,
                "Measures: unknown; the token may not look borrowers up, or a counter holds the activity"
            )?;
        }
        writeln!(f, "{}", rows(input.rows.counts()))?;

        let FileView {
            format,
            encoding,
            separator,
            time_zone,
            sheets,
            ..
        } = FileView::of(input);
        let encoding = encoding.map_or_default(|it| format!(", {it}"));
        let separator = separator.map_or_default(|it| format!(", separated by {it:?}"));
        let name = printable(input.name());
        write!(
            f,
            "File: {name} ({format}{encoding}{separator}), time zone {time_zone}"
        )?;

        for SheetView {
            name,
            read,
            columns,
            ..
        } in sheets
        {
            if let Some(name) = name {
                write!(
                    f,
                    "\n  sheet {name:?}{}",
                    if read { "" } else { ": not read" }
                )?;
            }
            if !read {
                continue;
            }

            let mut unread = Vec::new();
            for ColumnView { title, read_as } in &columns {
                match read_as {
                    Some(name) => write!(f, "\n    {} -> {name}", printable(title))?,
                    None => unread.push(printable(title)),
                }
            }
            if !unread.is_empty() {
                write!(f, "\n    not read: {}", unread.join(", "))?;
            }
        }

        let mut gaps = input.gaps.iter().map(wording());
        gaps.try_for_each(|gap| write!(f, "\n  incomplete: {}", printable(&gap)))
    }
}

pub(super) fn rows(
    Counts {
        total,
        applied,
        unchanged,
        skipped,
        refused,
    }: Counts,
) -> String {
    format!(
        "Rows: {total} = {applied} applied + {unchanged} unchanged + {skipped} skipped + {refused} refused"
    )
}

/// Words causes in the reader's language and time zone.
pub(super) fn wording() -> impl Fn(&Cause) -> String {
    let language = language::of_reader();
    let zone = reader_zone();
    move |cause| cause.text(language, &zone)
}

/// Skipped rows and warnings by cause, then each refused row, then the warnings about the whole import.
pub(crate) fn remarks(input: &Input) -> Vec<String> {
    let word = wording();
    let has_sheets = input.layout.sheets.len() > 1;
    let place = |sheet: Option<&str>, line: u32| match sheet {
        Some(sheet) if has_sheets => format!("{}:{line}: sheet {sheet:?}", input.name()),
        _ => format!("{}:{line}", input.name()),
    };
    let (refused, others): (Vec<_>, Vec<_>) = input
        .rows
        .remarks()
        .into_iter()
        .partition(|it| it.fate == RowOutcome::Refused);

    let mut text = Vec::new();
    for Remark {
        fate,
        cause,
        sheet,
        lines,
    } in others.iter().take(MAX_NAMED)
    {
        let label = if *fate == RowOutcome::Skipped {
            "skipped"
        } else {
            "warning"
        };
        text.push(format!(
            "{}: {label}: {}{}",
            place(*sheet, lines[0]),
            word(cause),
            also(&lines[1..])
        ));
    }
    let mut unnamed: usize = others.iter().skip(MAX_NAMED).map(|it| it.lines.len()).sum();

    let first = refused.iter().flat_map(|remark| {
        remark
            .lines
            .iter()
            .take(MAX_NAMED)
            .map(move |line| (remark.sheet, *line, remark.cause))
    });
    let first = first.sorted_by_key(|(sheet, line, _)| (*sheet, *line));
    for (sheet, line, cause) in first.take(MAX_NAMED) {
        let names_sheet = cause.kind() == CauseKind::OtherSheet;
        let sheet = if names_sheet { None } else { sheet };
        text.push(format!("{}: {}", place(sheet, line), word(cause)));
    }

    unnamed += refused
        .iter()
        .map(|it| it.lines.len())
        .sum::<usize>()
        .saturating_sub(MAX_NAMED);
    if unnamed > 0 {
        text.push(format!("and {unnamed} more; -o json lists every row"));
    }

    text.extend(
        input
            .warnings
            .iter()
            .map(|warning| format!("warning: {}", word(warning))),
    );
    text.iter().map(|line| printable(line)).collect()
}

fn also(lines: &[u32]) -> String {
    let listed = lines.iter().take(MAX_LINES).join(", ");
    match lines.len() {
        0 => String::new(),
        1 => format!(" (also line {listed})"),
        2..=MAX_LINES => format!(" (also lines {listed})"),
        count => format!(" (also lines {listed} and {} more)", count - MAX_LINES),
    }
}
