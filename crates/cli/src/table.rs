//! Tables of text with aligned columns, which fit the terminal.

use std::fmt;
use std::ops::Range;

use comfy_table::{CellAlignment, ColumnConstraint, ContentArrangement, Width, presets};
use interlock_admin::wording::printable;
use itertools::Itertools as _;
use unicode_width::UnicodeWidthStr;

use crate::screen;

/// What is between two columns.
const GAP: &str = "  ";
/// What precedes the further lines of a row that is folded.
const FOLD_INDENT: &str = "    ";
/// A cell up to this wide is not wrapped, and no wrapped column is narrower.
const MIN_TEXT: usize = 20;
/// The widest table whose cells are wrapped. `comfy_table` adds widths in 16 bits.
const MAX_WRAPPED: usize = 60_000;

/// A table that wraps its text on a narrow terminal, but never an id.
#[derive(Debug)]
pub(crate) struct Table {
    indent: usize,
    alignments: Vec<CellAlignment>,
    /// The first row has the titles.
    rows: Vec<Vec<String>>,
}

impl Table {
    /// A table with these column titles, each column aligned left.
    pub(crate) fn new(titles: &[&str]) -> Self {
        Self {
            indent: 0,
            alignments: vec![CellAlignment::Left; titles.len()],
            rows: vec![titles.iter().map(|title| (*title).to_owned()).collect()],
        }
    }

    /// The same table with these columns aligned right.
    pub(crate) fn right(mut self, titles: &[&str]) -> Self {
        for (title, alignment) in self.rows[0].iter().zip(&mut self.alignments) {
            if titles.contains(&title.as_str()) {
                *alignment = CellAlignment::Right;
            }
        }
        self
    }

    /// The same table, set in by so many spaces.
    pub(crate) fn indented(mut self, indent: usize) -> Self {
        self.indent = indent;
        self
    }

    /// Adds a row; it has as many cells as there are columns.
    pub(crate) fn row(&mut self, cells: impl IntoIterator<Item = String>) {
        let mut cells: Vec<String> = cells.into_iter().map(|cell| printable(&cell)).collect();
        debug_assert_eq!(cells.len(), self.alignments.len(), "a cell for each column");
        cells.resize(self.alignments.len(), String::new());
        self.rows.push(cells);
    }

    /// Adds a row of values that have different types.
    pub(crate) fn add(&mut self, cells: &[&dyn fmt::Display]) {
        self.row(cells.iter().map(ToString::to_string));
    }

    /// Whether there is no row below the titles.
    pub(crate) fn is_empty(&self) -> bool {
        self.rows.len() == 1
    }

    /// The lines, without their indent, on a terminal that is `window` columns wide.
    fn lines(&self, window: usize) -> Vec<String> {
        let room = window.saturating_sub(self.indent);
        let widths = self.widths(str::width);
        if room < total(&widths) && total(&widths) <= MAX_WRAPPED {
            let least = self.widths(least_width);
            if total(&least) <= room {
                return self.with_wrapped_cells(&least, room);
            }
        }
        self.with_whole_cells(&widths, room)
    }

    /// All columns beside each other, none of them narrower than its `least` width.
    fn with_wrapped_cells(&self, least: &[usize], room: usize) -> Vec<String> {
        let mut grid = comfy_table::Table::new();
        grid.load_style(presets::NOTHING)
            .set_content_arrangement(ContentArrangement::Dynamic)
            // The gap after the last column is not printed.
            .set_width(saturated(room + GAP.len()))
            .add_rows(&self.rows);
        for (index, column) in grid.column_iter_mut().enumerate() {
            let width = Width::Fixed(saturated(least[index] + GAP.len()));
            column
                .set_padding((0, saturated(GAP.len())))
                .set_constraint(ColumnConstraint::LowerBoundary(width))
                .set_cell_alignment(self.alignments[index]);
        }
        grid.lines().collect()
    }

    /// One line for each row, and further lines below it for the columns that do not fit.
    fn with_whole_cells(&self, widths: &[usize], room: usize) -> Vec<String> {
        let room_below = room.saturating_sub(FOLD_INDENT.len());
        let mut groups: Vec<Range<usize>> = Vec::new();
        for index in 0..widths.len() {
            let room = if groups.len() > 1 { room_below } else { room };
            match groups.last_mut() {
                Some(group) if total(&widths[group.start..=index]) <= room => group.end += 1,
                _ => groups.push(index..index + 1),
            }
        }

        let mut lines = Vec::new();
        for row in &self.rows {
            for group in &groups {
                let text = group
                    .clone()
                    .map(|index| aligned(&row[index], widths[index], self.alignments[index]))
                    .join(GAP);
                let text = text.trim_end();
                if group.start == 0 {
                    lines.push(text.to_owned());
                } else if text.width() > room_below {
                    let parts = wrapped(text, room_below);
                    lines.extend(parts.iter().map(|part| format!("{FOLD_INDENT}{part}")));
                } else if !text.is_empty() {
                    lines.push(format!("{FOLD_INDENT}{text}"));
                }
            }
        }
        lines
    }

    /// The greatest `width` among the cells of each column.
    fn widths(&self, width: fn(&str) -> usize) -> Vec<usize> {
        let widest = |index: usize| {
            self.rows
                .iter()
                .map(|row| width(&row[index]))
                .fold(0, usize::max)
        };
        (0..self.alignments.len()).map(widest).collect()
    }
}

impl fmt::Display for Table {
    /// The titles and the rows, no line break at the end and no blanks at the end of a line.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let indent = " ".repeat(self.indent);
        let mut separator = "";
        for line in self.lines(screen::columns().unwrap_or(usize::MAX)) {
            write!(f, "{separator}{indent}{}", line.trim_end())?;
            separator = "\n";
        }
        Ok(())
    }
}

/// The narrowest column in which a cell is readable, and each word that may be an id is whole.
/// Only a word without ASCII letters and digits, such as a Chinese sentence, is ever split.
fn least_width(cell: &str) -> usize {
    cell.split(' ')
        .filter(|word| word.bytes().any(|byte| byte.is_ascii_alphanumeric()))
        .map(str::width)
        .fold(cell.width().clamp(1, MIN_TEXT), usize::max)
}

fn saturated(width: usize) -> u16 {
    u16::try_from(width).unwrap_or(u16::MAX)
}

/// How wide columns are beside each other.
fn total(widths: &[usize]) -> usize {
    widths.iter().sum::<usize>() + GAP.len() * widths.len().saturating_sub(1)
}

/// The text, followed by spaces up to `width` terminal columns.
pub(crate) fn padded(text: &str, width: usize) -> String {
    aligned(text, width, CellAlignment::Left)
}

fn aligned(text: &str, width: usize, alignment: CellAlignment) -> String {
    let blanks = " ".repeat(width.saturating_sub(text.width()));
    if alignment == CellAlignment::Right {
        blanks + text
    } else {
        text.to_owned() + &blanks
    }
}

/// The text's words on as many lines as it takes; a longer word has a line of its own.
pub(crate) fn wrapped(text: &str, room: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.width() + 1 + word.width() <= room => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The table on a terminal with so many columns.
    fn on(table: &Table, room: usize) -> Vec<String> {
        let lines = table.lines(room);
        lines
            .iter()
            .map(|line| line.trim_end().to_owned())
            .collect()
    }

    fn cells<const N: usize>(cells: [&str; N]) -> [String; N] {
        cells.map(str::to_owned)
    }

    #[test]
    fn columns_are_as_wide_as_their_widest_cell() {
        let mut table = Table::new(&["who", "points"])
            .right(&["points"])
            .indented(2);
        table.row(cells(["acme", "7"]));
        table.row(cells(["b", "1200"]));
        let lines = ["  who   points", "  acme       7", "  b       1200"];
        assert_eq!(table.to_string(), lines.join("\n"));
    }

    #[test]
    fn chinese_characters_take_two_columns() {
        let mut table = Table::new(&["NAME", "FLAGS"]).right(&["FLAGS"]);
        table.row(cells(["蚂蚁消费金融", "3"]));
        table.row(cells(["acme", "12"]));
        assert_eq!(
            on(&table, 80),
            [
                "NAME          FLAGS",
                "蚂蚁消费金融      3",
                "acme             12"
            ]
        );
    }

    #[test]
    fn an_empty_column_takes_only_its_gap() {
        let mut table = Table::new(&["", "CASE", "", "RESULT"]);
        table.row(cells(["", "a", "", "ok"]));
        assert_eq!(table.to_string(), "  CASE    RESULT\n  a       ok");
    }

    #[test]
    fn a_huge_cell_is_whole_in_a_pipe_and_fits_a_terminal() {
        let long = "flag, ".repeat(20_000);
        let mut table = Table::new(&["BECAUSE OF", "BY"]);
        table.row(cells([&long, "b"]));
        assert!(table.to_string().ends_with(&format!("BY\n{long}  b")));

        let mut table = Table::new(&["BY", "BECAUSE OF"]);
        table.row(cells(["b", &long]));
        assert!(on(&table, 80).iter().all(|line| line.len() <= 80));
    }

    #[test]
    fn control_characters_are_written_out() {
        let mut table = Table::new(&["WHY", "BY"]);
        table.row(cells(["a\n\u{1b}[2J", "b"]));
        assert_eq!(table.to_string(), "WHY           BY\na\\n\\u{1b}[2J  b");
    }

    #[test]
    fn a_narrow_terminal_wraps_text_and_loses_nothing() {
        let mut table = Table::new(&["ID", "WHY", "BY"]);
        table.row(cells([
            "0123456789",
            "the borrower has repaid all of it",
            "li.na",
        ]));
        table.row(cells([
            "abc",
            "身份证被盗用，已向公安机关报案并取得回执",
            "li.na",
        ]));
        assert_eq!(
            on(&table, 39),
            [
                "ID          WHY                   BY",
                "0123456789  the borrower has      li.na",
                "            repaid all of it",
                "abc         身份证被盗用，已向公  li.na",
                "            安机关报案并取得回执",
            ]
        );
        assert_eq!(on(&table, 59).join("\n"), table.to_string());
    }

    #[test]
    fn what_does_not_fit_goes_on_below() {
        let mut table = Table::new(&["FLAG", "REASON", "POINTS", "CASE"]).right(&["POINTS"]);
        table.row(cells(["0123456789abcdef", "OVERDUE", "80", "C-1"]));
        table.row(cells(["0123456789abcdef", "FRAUD", "5", ""]));
        assert_eq!(
            on(&table, 26),
            [
                "FLAG              REASON",
                "    POINTS  CASE",
                "0123456789abcdef  OVERDUE",
                "        80  C-1",
                "0123456789abcdef  FRAUD",
                "         5",
            ]
        );
    }

    #[test]
    fn an_id_in_a_text_is_whole_where_a_row_takes_several_lines() {
        let mut table = Table::new(&["AT", "WHAT"]);
        let id = "5d41".repeat(16);
        table.row(["2026-12-24".to_owned(), format!("LOCK, statement {id}")]);
        table.row(["x".repeat(51), String::new()]);
        assert!(
            on(&table, 68).contains(&format!("    {id}")),
            "{:?}",
            on(&table, 68)
        );
    }

    #[test]
    fn a_long_text_goes_on_at_a_word() {
        let mut table = Table::new(&["NAME", "WHAT IT MODELS"]);
        table.row(cells([
            "industry",
            "a thousand platforms and a million borrowers",
        ]));
        assert_eq!(
            on(&table, 28),
            [
                "NAME",
                "    WHAT IT MODELS",
                "industry",
                "    a thousand platforms and",
                "    a million borrowers",
            ]
        );
    }

    proptest::proptest! {
        #[test]
        fn every_line_fits_and_every_id_is_whole(
            rows in proptest::collection::vec(proptest::array::uniform4("([a-z张]{1,8} ){0,8}"), 1..5),
            id in "[0-9a-f]{12,64}|借字2026第[0-9]{4,12}号|已结清的借据[0-9]{12}请核对后再处理",
            column in 1_usize..4,
            room in 68_usize..200,
        ) {
            let mut table = Table::new(&["NO.", "TWO", "THREE", "FOUR"]);
            for (number, mut row) in rows.iter().cloned().enumerate() {
                row[0] = number.to_string();
                row[column].push_str(&id);
                table.row(row);
            }
            let lines = on(&table, room);
            proptest::prop_assert_eq!(lines.join("\n").matches(&id).count(), rows.len());
            for line in lines {
                proptest::prop_assert!(line.width() <= room, "{line:?} in {room}");
            }
        }
    }
}
