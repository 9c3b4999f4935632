//! A report on acting alone and sharing, laid out for a terminal.

use std::fmt::Write as _;

use interlock_admin::wording::printable;
use interlock_i18n::{Language, Message, msg};
use interlock_report::gain::{Report, Table};
use itertools::Itertools as _;
use unicode_width::UnicodeWidthStr as _;

use crate::screen;
use crate::table::{padded, wrapped};

/// Longer lines of prose are hard to read.
const MAX_PROSE_WIDTH: usize = 100;
const INDENT: &str = "  ";
const GAP: usize = 2;

/// The whole report, in the order of its HTML version.
pub(crate) fn laid_out(report: &Report, language: Language) -> String {
    let text = |message: &Message| printable(&message.text(language));
    let prose = |message: &Message| paragraph(&text(message));
    let fact = |(label, value): &(Message, Message)| {
        prose(&msg!(gain_labelled, label = *label, value = *value))
    };
    let mut blocks = vec![lines(report.facts.iter().map(fact))];
    blocks.extend(report.warnings.iter().chain(&report.answer).map(prose));
    for table in report.tables() {
        let parts = tables(
            &indented_rows(table, text),
            screen::columns().unwrap_or(usize::MAX),
        );
        blocks.push(lines([prose(&table.heading), parts.join("\n\n")]));
        blocks.push(lines(table.notes.iter().map(prose)));
    }
    if !report.assumptions.is_empty() {
        let room = prose_width().saturating_sub(INDENT.len());
        let item = |it: &Message| format!("- {}", wrapped(&text(it), room).join("\n  "));
        let items = lines(report.assumptions.iter().map(item));
        blocks.push(lines([text(&msg!(gain_assumptions)), items]));
    }
    blocks.retain(|block| !block.is_empty());
    blocks.join("\n\n")
}

/// The text on lines that fit the terminal.
pub(crate) fn paragraph(text: &str) -> String {
    lines(wrapped(text, prose_width()))
}

fn prose_width() -> usize {
    screen::columns().map_or(MAX_PROSE_WIDTH, |it| it.min(MAX_PROSE_WIDTH))
}

fn lines(texts: impl IntoIterator<Item = String>) -> String {
    texts.into_iter().join("\n")
}

/// The titles and the rows. Labels below a heading are indented.
fn indented_rows(table: &Table, text: impl Fn(&Message) -> String) -> Vec<(String, Vec<String>)> {
    let mut rows = vec![(
        String::new(),
        table.titles.iter().map(&text).collect::<Vec<_>>(),
    )];
    let mut indent = "";
    for (label, cells) in &table.rows {
        if cells.is_empty() {
            rows.push((text(label), Vec::new()));
            indent = INDENT;
        } else {
            let label = format!("{indent}{}", text(label));
            rows.push((label, cells.iter().map(&text).collect()));
        }
    }
    rows
}

/// One table, or several if the columns do not fit side by side. A row without cells is a heading.
fn tables(rows: &[(String, Vec<String>)], room: usize) -> Vec<String> {
    let with_cells = || rows.iter().filter(|(_, cells)| !cells.is_empty());
    let labels = with_cells()
        .map(|(label, _)| label.width())
        .max()
        .unwrap_or(0);
    let width = |column: usize| {
        GAP + with_cells()
            .filter_map(|(_, it)| Some(it.get(column)?.width()))
            .max()
            .unwrap_or(0)
    };

    let fits = |group: &[usize], column: usize| {
        let columns: usize = group.iter().chain([&column]).map(|it| width(*it)).sum();
        labels + columns <= room
    };
    let mut groups: Vec<Vec<usize>> = Vec::new();
    for column in 0..rows[0].1.len() {
        match groups.last_mut() {
            Some(group) if fits(group, column) => group.push(column),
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
    let table = |group: &Vec<usize>| lines(rows.iter().map(|row| line(group, row)));
    groups.iter().map(table).collect()
}
