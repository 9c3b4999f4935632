//! Tables of text with aligned columns, which fit the terminal.

use std::fmt;
use std::ops::Range;

use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use crate::output::{listed, printable};
use crate::screen;

/// What is between two columns.
const GAP: &str = "  ";
/// How far the second line of a row is set in.
const FOLD_INDENT: usize = 4;
/// How short a text may get.
const MIN_TEXT: usize = 16;

/// On which side a column is aligned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Align {
    /// Text.
    Left,
    /// Numbers.
    Right,
}

#[derive(Debug, Clone)]
struct Column {
    title: String,
    align: Align,
    /// Whether its cells may be shortened: nobody copies them.
    is_prose: bool,
}

/// A table that knows its columns' widths.
#[derive(Debug)]
pub(crate) struct Table {
    indent: usize,
    columns: Vec<Column>,
    rows: Vec<Vec<String>>,
    /// The titles of columns that a narrow terminal does without, the first one first.
    spare: Vec<&'static str>,
}

/// Which columns are beside each other, and how wide each is.
#[derive(Debug)]
struct Layout {
    widths: Vec<usize>,
    /// The columns of each line of a row. One that is too wide for the terminal has a line of its own.
    lines: Vec<Range<usize>>,
    /// How much fits on a line.
    room: usize,
}

impl Table {
    /// A table with these column titles, each column aligned left.
    pub(crate) fn new(titles: &[&str]) -> Self {
        let column = |title: &&str| Column {
            title: (*title).to_owned(),
            align: Align::Left,
            is_prose: false,
        };
        let columns = titles.iter().map(column).collect();
        Self {
            indent: 0,
            columns,
            rows: Vec::new(),
            spare: Vec::new(),
        }
    }

    /// The same table with these columns aligned right.
    pub(crate) fn right(mut self, titles: &[&str]) -> Self {
        for column in self
            .columns
            .iter_mut()
            .filter(|column| titles.contains(&column.title.as_str()))
        {
            column.align = Align::Right;
        }
        self
    }

    /// The same table, where these columns are shortened if the terminal is too narrow.
    pub(crate) fn prose(mut self, titles: &[&str]) -> Self {
        for column in self
            .columns
            .iter_mut()
            .filter(|column| titles.contains(&column.title.as_str()))
        {
            column.is_prose = true;
        }
        self
    }

    /// The same table, where these columns are left out if a row then takes fewer lines, the first one first. Below
    /// the table stands which ones.
    pub(crate) fn spare(mut self, titles: &[&'static str]) -> Self {
        self.spare = titles.to_vec();
        self
    }

    /// The same table, set in by so many spaces.
    pub(crate) fn indented(mut self, indent: usize) -> Self {
        self.indent = indent;
        self
    }

    /// Adds a row; it has as many cells as there are columns.
    pub(crate) fn row(&mut self, cells: impl IntoIterator<Item = String>) {
        let cells: Vec<String> = cells.into_iter().map(|cell| printable(&cell)).collect();
        debug_assert_eq!(cells.len(), self.columns.len(), "a cell for each column");
        self.rows.push(cells);
    }

    /// Whether there is no row.
    pub(crate) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// As wide as the widest cell of each column.
    fn widths(&self) -> Vec<usize> {
        let width_of = |(index, column): (usize, &Column)| {
            let cells = self.rows.iter().filter_map(|row| row.get(index));
            cells
                .map(|cell| cell.width())
                .max()
                .unwrap_or(0)
                .max(column.title.width())
        };
        self.columns.iter().enumerate().map(width_of).collect()
    }

    /// One line a row if that fits, also with shorter texts, the widest shortened first; else as many
    /// lines as it takes.
    fn layout(&self, room: usize) -> Layout {
        let widths = self.widths();
        let all = 0..widths.len();
        let room = room.saturating_sub(self.indent);
        let mut shorter = widths.clone();
        while total(&shorter) > room {
            let prose = all.clone().filter(|index| self.columns[*index].is_prose);
            let widest = prose.max_by_key(|index| shorter[*index]);
            match widest.filter(|index| shorter[*index] > MIN_TEXT) {
                Some(index) => shorter[index] -= 1,
                None => return Self::folded(widths, room),
            }
        }
        Layout {
            widths: shorter,
            lines: vec![all],
            room,
        }
    }

    fn folded(widths: Vec<usize>, room: usize) -> Layout {
        let mut lines: Vec<Range<usize>> = Vec::new();
        for index in 0..widths.len() {
            let indent = if lines.len() > 1 { FOLD_INDENT } else { 0 };
            match lines.last_mut() {
                Some(line) if indent + total(&widths[line.start..=index]) <= room => {
                    line.end = index + 1;
                }
                _ => lines.push(index..index + 1),
            }
        }
        Layout {
            widths,
            lines,
            room,
        }
    }

    /// A row on its lines, without blanks at their ends.
    fn write_row<'a>(
        &self,
        f: &mut fmt::Formatter<'_>,
        layout: &Layout,
        cell: impl Fn(usize) -> &'a str,
    ) -> fmt::Result {
        for (number, line) in layout.lines.iter().enumerate() {
            let padded = line.clone().map(|index| {
                let width = layout.widths[index];
                let text = shortened(cell(index), width);
                let blanks = " ".repeat(width - text.width());
                match self.columns[index].align {
                    Align::Left => text + &blanks,
                    Align::Right => blanks + &text,
                }
            });
            let text = padded.collect::<Vec<_>>().join(GAP);
            let text = text.trim_end();
            let below = " ".repeat(self.indent + FOLD_INDENT);
            if number == 0 {
                write!(f, "{}{text}", " ".repeat(self.indent))?;
            } else if text.width() + FOLD_INDENT > layout.room {
                for part in wrapped(text, layout.room.saturating_sub(FOLD_INDENT)) {
                    write!(f, "\n{below}{part}")?;
                }
            } else if !text.is_empty() {
                write!(f, "\n{below}{text}")?;
            }
        }
        Ok(())
    }

    /// The table without these columns.
    fn without(&self, titles: &[&str]) -> Self {
        let stays = |column: &Column| !titles.contains(&column.title.as_str());
        let row = |row: &Vec<String>| {
            let cells = row
                .iter()
                .zip(&self.columns)
                .filter(|(_, column)| stays(column));
            cells.map(|(cell, _)| cell.clone()).collect()
        };
        Self {
            indent: self.indent,
            columns: self
                .columns
                .iter()
                .filter(|column| stays(column))
                .cloned()
                .collect(),
            rows: self.rows.iter().map(row).collect(),
            spare: Vec::new(),
        }
    }

    fn write(&self, f: &mut fmt::Formatter<'_>, room: usize) -> fmt::Result {
        if self.spare.is_empty() || self.layout(room).lines.len() == 1 {
            return self.write_all(f, room);
        }
        let lines = |left_out: &usize| {
            let table = self.without(&self.spare[..*left_out]);
            table.layout(room).lines.len()
        };
        let left_out = &self.spare[..(0..=self.spare.len()).min_by_key(lines).unwrap_or(0)];
        if left_out.is_empty() {
            return self.write_all(f, room);
        }
        self.without(left_out).write_all(f, room)?;
        let note = format!("(no room for {}: -o json has all)", listed(left_out));
        for line in wrapped(&note, room.saturating_sub(self.indent)) {
            write!(f, "\n{}{line}", " ".repeat(self.indent))?;
        }
        Ok(())
    }

    fn write_all(&self, f: &mut fmt::Formatter<'_>, room: usize) -> fmt::Result {
        let layout = self.layout(room);
        self.write_row(f, &layout, |index| &self.columns[index].title)?;
        for row in &self.rows {
            f.write_str("\n")?;
            self.write_row(f, &layout, |index| {
                row.get(index).map_or("", String::as_str)
            })?;
        }
        Ok(())
    }
}

/// How wide columns are beside each other.
fn total(widths: &[usize]) -> usize {
    widths.iter().sum::<usize>() + GAP.len() * widths.len().saturating_sub(1)
}

/// The text, followed by spaces up to `width` terminal columns.
pub(crate) fn padded(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(text.width())))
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

/// The text, or as much of its beginning as fits with an ellipsis.
fn shortened(text: &str, width: usize) -> String {
    if text.width() <= width {
        return text.to_owned();
    }
    let mut used = 1;
    let fits = |c: &char| {
        used += c.width().unwrap_or(0);
        used <= width
    };
    let mut short: String = text.chars().take_while(fits).collect();
    short.push('…');
    short
}

impl fmt::Display for Table {
    /// The titles and the rows, no line break at the end and no blanks at the end of a line.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write(f, screen::columns().unwrap_or(usize::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The table on a terminal with so many columns.
    fn on(table: &Table, room: usize) -> Vec<String> {
        struct Narrow<'a>(&'a Table, usize);
        impl fmt::Display for Narrow<'_> {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.write(f, self.1)
            }
        }
        Narrow(table, room)
            .to_string()
            .lines()
            .map(str::to_owned)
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
            on(&table, usize::MAX),
            [
                "NAME          FLAGS",
                "蚂蚁消费金融      3",
                "acme             12"
            ]
        );
    }

    #[test]
    fn only_prose_is_shortened() {
        let mut table = Table::new(&["ID", "WHY", "BY"]).prose(&["WHY"]);
        table.row(cells([
            "0123456789",
            "the borrower has repaid all of it",
            "li.na",
        ]));
        table.row(cells(["abc", "身份证被盗用，已向公安机关报案", "li.na"]));
        assert_eq!(
            on(&table, 40),
            [
                "ID          WHY                    BY",
                "0123456789  the borrower has rep…  li.na",
                "abc         身份证被盗用，已向公…  li.na",
            ]
        );
        assert_eq!(on(&table, 52), on(&table, usize::MAX));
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
    fn a_narrow_terminal_does_without_what_matters_least_and_says_so() {
        let mut table =
            Table::new(&["NAME", "LAG", "SEEN AT", "RULES"]).spare(&["RULES", "LAG", "SEEN AT"]);
        table.row(cells(["acme", "0", "10:30", "2"]));
        assert_eq!(
            on(&table, 25),
            ["NAME  LAG  SEEN AT  RULES", "acme  0    10:30    2"]
        );
        let narrow = [
            "NAME  SEEN AT",
            "acme  10:30",
            "(no room for",
            "RULES and LAG: -o",
            "json has all)",
        ];
        assert_eq!(on(&table, 17), narrow);
        // Where another line is needed all the same, nothing is left out in vain.
        let mut table = Table::new(&["FLAG", "LAG"]).spare(&["LAG"]);
        table.row(cells(["0123456789abcdef", "0"]));
        assert_eq!(
            on(&table, 30),
            ["FLAG              LAG", "0123456789abcdef  0"]
        );
    }

    #[test]
    fn an_id_in_a_text_is_whole_where_a_row_takes_several_lines() {
        let mut table = Table::new(&["AT", "WHAT"]).prose(&["WHAT"]);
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
            on(&table, 30),
            [
                "NAME",
                "    WHAT IT MODELS",
                "industry",
                "    a thousand platforms and a",
                "    million borrowers",
            ]
        );
    }

    proptest::proptest! {
        #[test]
        fn every_line_fits_unless_one_cell_does_not(
            rows in proptest::collection::vec(proptest::array::uniform4("[a-z张 ]{0,30}"), 0..5),
            room in 40_usize..200,
        ) {
            let mut table = Table::new(&["ONE", "TWO", "THREE", "FOUR"]).prose(&["TWO", "FOUR"]);
            for row in rows {
                table.row(row);
            }
            for line in on(&table, room) {
                // A name of thirty Chinese characters that may not be shortened is wider than a narrow terminal.
                proptest::prop_assert!(line.width() <= room.max(60 + FOLD_INDENT), "{line:?} in {room}");
            }
        }
    }
}
