//! Lays out an explanation for staff on a terminal.

use std::fmt;

use interlock_admin::wording::printable;
use interlock_client::explanation::{Body, Column, ColumnKind, Explanation, Section};
use unicode_width::UnicodeWidthStr as _;

use crate::screen;
use crate::table::{Table, padded, wrapped};

/// An explanation as terminal text.
#[derive(Debug)]
pub(super) struct ForStaff(pub Explanation);

impl fmt::Display for ForStaff {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Explanation {
            headline,
            summary,
            notes,
            sections,
            as_of,
            clock_warning,
        } = &self.0;
        write_line(f, "", headline)?;
        for line in summary.iter().chain(notes) {
            write_line(f, "  ", line)?;
        }
        for Section { title, body, .. } in sections {
            writeln!(f, "\n{title}")?;
            write_body(f, body)?;
        }
        write!(f, "\n{as_of}")?;
        clock_warning
            .iter()
            .try_for_each(|warning| write!(f, "\n{}", printable(warning)))
    }
}

fn write_body(f: &mut fmt::Formatter<'_>, body: &Body) -> fmt::Result {
    match body {
        Body::Empty => Ok(()),
        Body::Table { columns, rows } => writeln!(f, "{}", table(columns, rows)),
        Body::Events(events) => events
            .iter()
            .try_for_each(|(at, event)| write_line(f, "  ", &format!("{at}  {event}"))),
        Body::Ids(ids) => {
            let width = ids
                .iter()
                .map(|(label, _)| label.width())
                .max()
                .unwrap_or(0);
            ids.iter()
                .try_for_each(|(label, id)| writeln!(f, "  {}  {id}", padded(label, width)))
        }
    }
}

fn table(columns: &[Column], rows: &[Vec<String>]) -> Table {
    let titles: Vec<&str> = columns.iter().map(|column| column.title.as_str()).collect();
    let numbers: Vec<&str> = columns
        .iter()
        .filter(|it| it.kind == ColumnKind::Number)
        .map(|it| it.title.as_str())
        .collect();
    let mut table = Table::new(&titles).right(&numbers).indented(2);
    for row in rows {
        table.row(row.iter().cloned());
    }
    table
}

/// A line of text. What the terminal has no room for goes on below, further in.
fn write_line(f: &mut fmt::Formatter<'_>, indent: &str, text: &str) -> fmt::Result {
    let text = printable(text);
    let room = screen::columns()
        .unwrap_or(usize::MAX)
        .saturating_sub(indent.len());
    if text.width() <= room {
        return writeln!(f, "{indent}{text}");
    }
    let lines = wrapped(&text, room.saturating_sub(2));
    writeln!(f, "{indent}{}", lines.join(&format!("\n{indent}  ")))
}

#[cfg(test)]
mod tests;
