//! A table's header: where each known column is.

use std::collections::BTreeMap;
use std::fmt::Debug;

use interlock_i18n::Message;
use interlock_record::IdType;

use crate::cell::column_letters;
use crate::layout::OpenObstacle;
use crate::names::is_named;
use crate::owner::Owner;
use crate::title::{Title, folded};
use crate::{Cause, cause};

/// A column that a reader knows.
#[derive(Debug, Clone, Copy)]
pub struct Column {
    /// Its name in clean files, and in messages.
    pub name: &'static str,
    /// Its other titles, in English and Chinese. If a table has several, the earliest here is read.
    pub titles: &'static [&'static str],
    /// Whether there is no table without it.
    pub is_required: bool,
}

/// One column of a file.
#[derive(Debug, Clone)]
pub struct FileColumn {
    /// Its title, which may be empty.
    pub title: String,
    /// A name that no other column of the sheet has: its title, or else its letters.
    pub name: String,
    /// For a repeated title, a name that moves with its neighbour, such as `Phone (after Spouse)`.
    pub anchored: Option<String>,
    /// The title by which the [`Options`](crate::Options) assign or ignore it.
    pub named_by: Option<String>,
    /// What happens to its cells.
    pub usage: ColumnUsage,
}

/// What happens to the cells of a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ColumnUsage {
    /// They are read as the column or check with this name.
    Read(&'static str),
    /// The user has ignored them.
    Ignored,
    /// Their title is not recognised.
    Unread,
    /// They are beside the table, or missing from a complete list of titles.
    Unlisted,
}

/// Where each known column is. A place is a position in the row, from 0.
#[derive(Debug, Clone, Default)]
pub(crate) struct Header {
    /// Its first and last line; 0 if the sheet has no header of its own.
    pub lines: (u64, u64),
    pub titles: Vec<String>,
    /// In a header of two rows, the heading that each title begins with; it may be empty.
    pub groups: Vec<String>,
    /// The places of each known column, the best first.
    pub places: Vec<Vec<usize>>,
    /// The places of identifiers, in the order of their types.
    pub identifiers: Vec<(IdType, usize)>,
    /// For a place with a known title that is not read, the place that is read instead.
    pub outranked: BTreeMap<usize, usize>,
    /// The places of [`Options::checks`], with their names.
    pub checks: Vec<(usize, &'static str)>,
    /// The places that the user has ignored.
    pub ignored: Vec<usize>,
    /// The places that are neither read, checked nor ignored.
    pub others: Vec<usize>,
    /// The user's title for each place that is assigned or ignored.
    pub named_by: BTreeMap<usize, String>,
    /// Whose each place is.
    pub owners: Vec<Owner>,
}

/// Why a row is no header.
#[derive(Debug, Clone)]
pub(crate) struct NoHeader {
    pub line: u64,
    /// How many columns its cells name all the same.
    pub known: usize,
    pub cause: Box<Cause>,
    pub obstacle: Option<OpenObstacle>,
}

pub(crate) type Found = Result<Header, NoHeader>;

impl Column {
    /// The refusal of a header in which all of these titles stand for it. `letters` are their places.
    pub(crate) fn duplicated(&self, titles: &[impl Debug], letters: Option<&Message>) -> Cause {
        let name = format!("{:?}", self.name);
        cause!(
            DuplicateColumn,
            name,
            titles = format!("{titles:?}"),
            letters = letters.cloned()
        )
    }
}

/// The index of the column with this name.
pub(crate) fn column_named(columns: &[Column], name: &str) -> Option<usize> {
    columns.iter().position(|it| it.name == name)
}

impl Header {
    /// The header of a list that has only values of the first column, one per line.
    pub(crate) fn of_list(columns: &[Column]) -> Self {
        let titles = columns
            .iter()
            .take(1)
            .map(|column| column.name.to_owned())
            .collect();
        Self {
            titles,
            ..Self::default()
        }
        .with_places(vec![vec![0]], columns)
    }

    /// A header in which no column is known yet.
    pub(crate) fn new(lines: (u64, u64), titles: &[Title]) -> Self {
        let (titles, groups) = titles
            .iter()
            .map(|it| (it.text.clone(), it.group.clone()))
            .unzip();
        Self {
            lines,
            titles,
            groups,
            ..Self::default()
        }
    }

    /// Sets the places of each known column.
    pub(crate) fn with_places(mut self, places: Vec<Vec<usize>>, columns: &[Column]) -> Self {
        for (column, places) in columns.iter().zip(&places) {
            if let Some(id_type) = column.id_type() {
                self.identifiers
                    .extend(places.iter().map(|it| (id_type, *it)));
            }
        }
        self.identifiers
            .sort_by_key(|(id_type, _)| IdType::ALL.iter().position(|it| it == id_type));
        Self { places, ..self }
    }

    /// How many columns are known.
    pub(crate) fn known(&self) -> usize {
        self.places
            .iter()
            .filter(|places| !places.is_empty())
            .count()
    }

    /// The best place of a column.
    pub(crate) fn place(&self, column: usize) -> Option<usize> {
        self.places.get(column)?.first().copied()
    }

    /// The places that are read.
    pub(crate) fn read_places(&self) -> impl Iterator<Item = usize> {
        self.places.iter().flatten().copied()
    }

    /// The places that are neither read nor checked.
    pub(crate) fn unread_places(&self) -> impl Iterator<Item = usize> {
        (0..self.titles.len()).filter(|place| {
            self.read_places()
                .chain(self.checks.iter().map(|it| it.0))
                .all(|it| it != *place)
        })
    }

    /// Each place that is read or checked, with the name of its column.
    pub(crate) fn read_as(&self, columns: &[Column]) -> Vec<(usize, &'static str)> {
        let named = columns.iter().zip(&self.places);
        let read = named.flat_map(|(column, places)| places.iter().map(|it| (*it, column.name)));
        let mut read: Vec<_> = read.chain(self.checks.iter().copied()).collect();
        read.sort_unstable();
        read
    }

    pub(crate) fn describe(&self, columns: &[Column], ignored: &[String]) -> Vec<FileColumn> {
        let read = self.read_as(columns);
        let places = self.titles.iter().enumerate().map(|(place, title)| {
            let name = self.name(place);
            // What is beside the table was not known when the header was matched.
            let exact = ignored.iter().find(|it| **it == name && title.is_empty());
            let usage = match read.iter().find(|it| it.0 == place) {
                Some((_, name)) => ColumnUsage::Read(name),
                None if self.ignored.contains(&place) || exact.is_some() => ColumnUsage::Ignored,
                None if self.others.contains(&place) => ColumnUsage::Unread,
                None => ColumnUsage::Unlisted,
            };
            let named_by = self.named_by.get(&place).or(exact).cloned();
            FileColumn {
                title: title.clone(),
                name,
                anchored: anchored(&self.titles, place),
                named_by,
                usage,
            }
        });
        places.collect()
    }

    /// A name for a place that no other has: its title, or else its letters.
    pub(crate) fn name(&self, place: usize) -> String {
        let letters = column_letters(place);
        match self.titles.get(place).filter(|title| !title.is_empty()) {
            None => format!("column {letters}"),
            Some(title) if self.titles.iter().filter(|it| *it == title).count() == 1 => {
                title.clone()
            }
            Some(title) => format!("{title} (column {letters})"),
        }
    }

    /// Whether a user's name for a column means this place.
    pub(crate) fn is_named(&self, place: usize, name: &str) -> bool {
        let title = self.titles.get(place).map_or("", String::as_str);
        is_named(place, &folded(title), &folded(name))
    }
}

/// See [`FileColumn::anchored`].
pub(crate) fn anchored(titles: &[String], place: usize) -> Option<String> {
    let count = |title: &String| titles.iter().filter(|it| *it == title).take(2).count();
    let title = Some(&titles[place]).filter(|it| !it.is_empty() && count(it) > 1)?;
    let mut before = titles[..place].iter().rev().take_while(|it| *it != title);
    before
        .find(|it| !it.is_empty() && count(it) == 1)
        .map(|it| format!("{title} (after {it})"))
}
