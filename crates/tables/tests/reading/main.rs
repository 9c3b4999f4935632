//! Files as people save them, and how each row and column is accounted for.

mod columns;
mod encodings;
mod lists;
mod outline;
mod strict;
mod text;
mod workbooks;
mod xls;

use std::io::Cursor;

use interlock_tables::{
    Column, Entry, Layout, OpenError, Options, Outcome, Row, Skip, Summary, Table, Zone,
    identifier_columns,
};

/// Valid identity numbers from a region that does not exist.
const A: &str = "999999199001010016";
const B: &str = "999999199001010024";

const LOAN: usize = 0;
const GRANTED: usize = 1;
const REPAID: usize = 2;
const COLUMNS: [Column; 3] = [
    Column {
        name: "loan",
        titles: &["借据号"],
        is_required: true,
    },
    Column {
        name: "granted",
        titles: &["放款日期", "申请日期", "日期"],
        is_required: false,
    },
    Column {
        name: "repaid",
        titles: &["结清日期"],
        is_required: false,
    },
];

/// What a file gave.
#[derive(Debug)]
struct Read {
    /// `line: values`, `line: (why it was skipped)` or `line! why it was refused`.
    rows: Vec<String>,
    layout: Layout,
    summary: Summary,
}

impl Read {
    /// Asserts how each row begins.
    #[track_caller]
    fn has_rows(&self, expected: &[&str]) -> &Self {
        let matches = self
            .rows
            .iter()
            .zip(expected)
            .all(|(row, start)| row.starts_with(start));
        assert!(
            matches && self.rows.len() == expected.len(),
            "{:#?}",
            self.rows
        );
        self
    }

    /// The values of the data rows.
    fn data(&self) -> Vec<&str> {
        let values = self.rows.iter().filter_map(|row| row.split_once(": "));
        let data = values.filter(|(line, text)| !line.contains('!') && !text.starts_with('('));
        data.map(|(_, values)| values).collect()
    }
}

const fn skip_name(skip: Skip) -> &'static str {
    match skip {
        Skip::AboveHeader => "above_header",
        Skip::Header => "header",
        Skip::Total => "total",
        Skip::Note => "note",
        Skip::Heading => "heading",
        Skip::Hidden => "hidden",
        Skip::OtherSheet => "other_sheet",
    }
}

fn try_read(bytes: impl Into<Vec<u8>>, options: &Options) -> Result<Read, OpenError> {
    let columns: Vec<Column> = COLUMNS.into_iter().chain(identifier_columns()).collect();
    let mut table = Table::open("t", Cursor::new(bytes.into()), &columns, options)?;
    let mut rows = Vec::new();
    while let Some(Entry { row, outcome }) = table.next_entry().expect("the file can be read") {
        let shown = match outcome {
            Outcome::Data => values(&row),
            Outcome::Skipped(skip) => Ok(format!("({})", skip_name(skip))),
            Outcome::Refused(cause) => Err(cause.into()),
        };
        let line = row.line;
        rows.push(shown.map_or_else(
            |cause| format!("{line}! {cause}"),
            |it| format!("{line}: {it}"),
        ));
    }
    let (summary, (done, total)) = (table.summary(), table.progress());
    assert_eq!(
        (summary.data + summary.skipped + summary.refused, done),
        (rows.len() as u64, total)
    );
    Ok(Read {
        rows,
        layout: table.layout().clone(),
        summary,
    })
}

#[track_caller]
fn read(bytes: impl Into<Vec<u8>>) -> Read {
    try_read(bytes, &Options::default()).expect("the file is a table")
}

#[track_caller]
fn refusal(bytes: impl Into<Vec<u8>>) -> String {
    try_read(bytes, &Options::default())
        .expect_err("the file is refused")
        .to_string()
}

/// The loan, its identifiers (A and B by name) and its days.
fn values(row: &Row<'_>) -> Result<String, String> {
    row.key(LOAN)?;
    let mut values = vec![row.required(LOAN)?];
    values.extend(
        row.identifiers()?
            .into_iter()
            .map(|(_, it)| it.replace(A, "A").replace(B, "B")),
    );
    for (column, word) in [(GRANTED, "from"), (REPAID, "to")] {
        let day = row.moment(column, &Zone::UTC)?;
        values.extend(day.map(|day| format!("{word} {}", &day.at.to_string()[..10])));
    }
    Ok(values.join(" "))
}
