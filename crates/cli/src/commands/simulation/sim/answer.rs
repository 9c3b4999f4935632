//! The answer of `sim run`, laid out for a terminal.

use std::fmt::Write as _;

use interlock_i18n::{Language, Message};
use interlock_sim_report::Answer;
use unicode_width::UnicodeWidthStr as _;

use crate::output::printable;
use crate::screen;
use crate::table::{padded, wrapped};

/// Longer lines of prose are hard to read.
const MAX_PROSE_WIDTH: usize = 100;
const INDENT: &str = "  ";
const GAP: usize = 3;

/// The sentences, the table and the notes.
pub(super) fn laid_out(answer: &Answer, language: Language) -> String {
    let text = |message: &Message| printable(&message.text(language));
    let room = screen::columns().unwrap_or(usize::MAX);
    let prose = |message: &Message| paragraph(&text(message));
    let mut rows = vec![(String::new(), answer.titles.iter().map(text).collect::<Vec<_>>())];
    let mut indent = "";
    for (label, cells) in &answer.rows {
        let label = if cells.is_empty() { text(label) } else { format!("{indent}{}", text(label)) };
        indent = if cells.is_empty() { INDENT } else { indent };
        rows.push((label, cells.iter().map(text).collect()));
    }
    let paragraphs = answer.paragraphs.iter().map(prose);
    let notes: Vec<_> = answer.notes.iter().map(prose).collect();
    paragraphs.chain(tables(&rows, room)).chain([notes.join("\n")]).collect::<Vec<_>>().join("\n\n")
}

/// The text on lines that fit the terminal.
pub(super) fn paragraph(text: &str) -> String {
    wrapped(text, screen::columns().map_or(MAX_PROSE_WIDTH, |it| it.min(MAX_PROSE_WIDTH)))
        .join("\n")
}

/// One table, or several if the policies do not fit side by side. A row without cells is a heading.
fn tables(rows: &[(String, Vec<String>)], room: usize) -> Vec<String> {
    let with_cells = || rows.iter().filter(|(_, cells)| !cells.is_empty());
    let labels = with_cells().map(|(label, _)| label.width()).max().unwrap_or(0);
    let width =
        |column: usize| GAP + with_cells().map(|(_, it)| it[column].width()).max().unwrap_or(0);
    let mut groups: Vec<Vec<usize>> = Vec::new();
    for column in 0..rows[0].1.len() {
        match groups.last_mut() {
            Some(group)
                if labels + group.iter().chain([&column]).map(|it| width(*it)).sum::<usize>()
                    <= room =>
            {
                group.push(column);
            }
            _ => groups.push(vec![column]),
        }
    }
    let line = |group: &[usize], (label, cells): &(String, Vec<String>)| {
        let mut line = padded(label, if cells.is_empty() { 0 } else { labels });
        for (column, cell) in group.iter().filter_map(|it| Some((*it, cells.get(*it)?))) {
            let _ = write!(line, "{}{cell}", " ".repeat(width(column) - cell.width()));
        }
        line
    };
    let table =
        |group: &Vec<usize>| rows.iter().map(|row| line(group, row)).collect::<Vec<_>>().join("\n");
    groups.iter().map(table).collect()
}
