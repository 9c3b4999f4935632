//! Finds a table's header, and which column is which.

use std::collections::BTreeMap;

use interlock_record::IdType;

use crate::cell::{clean, column_letters, identifier_type, is_blank};
use crate::identifiers::{bare_title, is_vague};
use crate::layout::Options;
use crate::source::Record;
use crate::title::{Title, folded};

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

/// Where each known column is. A place is a position in the row, from 0.
#[derive(Debug, Clone, Default)]
pub(crate) struct Header {
    /// Its first and last line; 0 if the sheet has no header of its own.
    pub lines: (u64, u64),
    pub titles: Vec<String>,
    /// The places of each known column, the best first.
    pub places: Vec<Vec<usize>>,
    /// The places of identifiers, in the order of their types.
    pub identifiers: Vec<(IdType, usize)>,
    /// For a place with a known title that is not read, the place that is read instead.
    pub outranked: BTreeMap<usize, usize>,
}

/// Why a row is no header.
#[derive(Debug, Clone)]
pub(crate) struct NoHeader {
    pub line: u64,
    /// How many columns its cells name all the same.
    pub known: usize,
    pub message: String,
}

pub(crate) type Found = Result<Header, NoHeader>;

impl Header {
    /// The header of a list that has only values, one per line.
    pub(crate) fn of_list(columns: &[Column]) -> Self {
        let titles = columns.iter().take(1).map(|column| column.name.to_owned()).collect();
        Self::new((0, 0), titles, vec![vec![0]], columns)
    }

    fn new(
        lines: (u64, u64),
        titles: Vec<String>,
        places: Vec<Vec<usize>>,
        columns: &[Column],
    ) -> Self {
        let typed =
            columns.iter().zip(&places).filter_map(|(it, places)| Some((it.id_type()?, places)));
        let mut identifiers: Vec<_> = typed
            .flat_map(|(id_type, places)| places.iter().map(move |it| (id_type, *it)))
            .collect();
        identifiers.sort_by_key(|(id_type, _)| IdType::ALL.iter().position(|it| it == id_type));
        Self { lines, titles, places, identifiers, outranked: BTreeMap::new() }
    }

    /// How many columns are known.
    pub(crate) fn known(&self) -> usize {
        self.places.iter().filter(|places| !places.is_empty()).count()
    }

    /// The best place of a column.
    pub(crate) fn place(&self, column: usize) -> Option<usize> {
        self.places.get(column)?.first().copied()
    }

    /// The places that are read.
    pub(crate) fn read_places(&self) -> impl Iterator<Item = usize> {
        self.places.iter().flatten().copied()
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

/// The same for a folded title and a folded name.
fn is_named(place: usize, title: &str, name: &str) -> bool {
    let by_letters = format!("column{}", column_letters(place).to_lowercase());
    (name == title && !name.is_empty())
        || name.strip_suffix(&by_letters).is_some_and(|rest| rest.is_empty() || rest == title)
}

/// How well a title names a column; less is better. The user's choice has 0, and its own name 1.
type Rank = (usize, Closeness);
/// Which of a title's readings matched; the whole title is 0.
type Closeness = usize;

/// Matches rows against the known columns.
pub(crate) struct Matcher<'a> {
    pub columns: &'a [Column],
    pub options: Options,
    /// The columns that a folded title names, and its rank among their titles.
    known: BTreeMap<String, Vec<(usize, usize)>>,
}

impl<'a> Matcher<'a> {
    pub(crate) fn new(columns: &'a [Column], options: &Options) -> Self {
        let mut known = BTreeMap::<_, Vec<_>>::new();
        for (index, column) in columns.iter().enumerate() {
            for (rank, title) in (1..).zip([&column.name].into_iter().chain(column.titles)) {
                let named = known.entry(folded(title)).or_default();
                if named.iter().all(|(other, _)| *other != index) {
                    named.push((index, rank));
                }
            }
        }
        Self { columns, options: options.clone(), known }
    }

    /// The header among the first rows: the row, or pair of rows, that names the most columns.
    pub(crate) fn find(&self, head: &[Record]) -> Found {
        let mut best = self.header((1, 1), &[]);
        let mut best_width = 0;
        let mut above: Option<(u64, Vec<Title>)> = None;
        for record in head {
            let holds_data =
                record.cells.iter().any(|cell| identifier_type(&clean(cell)).is_some());
            if holds_data && best.is_ok() {
                break;
            }
            let titles: Vec<Title> = record.cells.iter().map(Title::new).collect();
            let mut found = self.header((record.line, record.line), &titles);
            let mut replaces_above = false;
            let is_titles = is_titles(record);
            if let Some((line, upper)) = above.take().filter(|_| is_titles)
                && let Some(pair) = self.pair((line, record.line), &upper, &titles, &found)
            {
                replaces_above = best.as_ref().is_ok_and(|best| best.lines.1 == line);
                found = pair;
            }
            let width = record.cells.iter().filter(|cell| !is_blank(cell)).count();
            let is_as_good = score(&found) == score(&best) && score(&best).0 > 0;
            if score(&found) > score(&best)
                || (is_as_good && (replaces_above || (best_width == 1 && width > 1 && is_titles)))
            {
                (best, best_width) = (found, width);
            }
            above = (is_titles && width > 1).then_some((record.line, titles));
        }
        best
    }

    /// The header of two rows, if they are one: the upper one has titles of groups, or titles that
    /// span both rows. `alone` is what the lower row gives by itself.
    fn pair(
        &self,
        lines: (u64, u64),
        upper: &[Title],
        lower: &[Title],
        alone: &Found,
    ) -> Option<Found> {
        let (blank, mut group) = (Title::default(), None);
        let (mut titles, mut adds_column) = (Vec::new(), false);
        for place in 0..upper.len().max(lower.len()) {
            let [above, below] = [upper, lower].map(|row| row.get(place).unwrap_or(&blank));
            if below.text.is_empty() || below.text == above.text {
                group = None;
                titles.push(above.clone());
                continue;
            }
            group = Some(above).filter(|above| !above.text.is_empty()).or(group);
            let title = group.map_or_else(|| below.clone(), |group| below.below(group));
            adds_column |= !self.named(&title).is_empty();
            titles.push(title);
        }
        let pair = self.header(lines, &titles);
        let matters =
            score(&pair) > score(alone) || upper.iter().skip(1).any(Title::is_about_others);
        (adds_column && matters).then_some(pair)
    }

    /// The columns that a title names.
    pub(crate) fn columns_named(&self, title: &Title) -> impl Iterator<Item = usize> {
        self.named(title).into_iter().map(|(column, _)| column)
    }

    /// The same with their ranks, by the title's closest reading that names any.
    fn named(&self, title: &Title) -> Vec<(usize, Rank)> {
        let plain = title.readings.iter().map(|reading| (reading.as_str(), false));
        let bare = title.readings.iter().filter_map(|reading| Some((bare_title(reading)?, true)));
        let mut found = plain.chain(bare).enumerate().map(|(closeness, (reading, is_bare))| {
            let named = self.known.get(reading).into_iter().flatten();
            let named =
                named.filter(|(column, _)| !is_bare || self.columns[*column].id_type().is_some());
            named.map(|(column, rank)| (*column, (*rank, closeness))).collect::<Vec<_>>()
        });
        found.find(|named| !named.is_empty()).unwrap_or_default()
    }

    /// For each column, the places that could be it, the best first.
    pub(crate) fn candidates(&self, titles: &[Title]) -> Vec<Vec<(Rank, usize)>> {
        let mut candidates = vec![Vec::new(); self.columns.len()];
        for (place, title) in titles.iter().enumerate() {
            let is_it = |name: &str| is_named(place, title.whole(), &folded(name));
            let chosen = self.options.titles.iter().filter(|(name, _)| is_it(name));
            let chosen =
                chosen.filter_map(|(_, name)| self.columns.iter().position(|it| it.name == name));
            let mut named: Vec<_> = chosen.map(|column| (column, (0, 0))).collect();
            if named.is_empty() && !self.is_ignored(place, title) {
                named = self.named(title);
            }
            for (column, rank) in named {
                candidates[column].push((rank, place));
            }
        }
        for places in &mut candidates {
            places.sort_unstable();
            places.dedup();
        }
        candidates
    }

    fn is_ignored(&self, place: usize, title: &Title) -> bool {
        self.options.ignored.iter().any(|name| is_named(place, title.whole(), &folded(name)))
    }

    /// The header that these titles are.
    fn header(&self, lines: (u64, u64), titles: &[Title]) -> Found {
        let candidates = self.candidates(titles);
        let known = candidates.iter().filter(|places| !places.is_empty()).count();
        let no = |message| NoHeader { line: lines.1, known, message };
        let (mut places, mut outranked) = (Vec::new(), BTreeMap::new());
        for (column, candidates) in self.columns.iter().zip(&candidates) {
            let Some(&(best, first)) = candidates.first() else {
                places.push(Vec::new());
                continue;
            };
            let is_read = |(rank, place): &&(Rank, usize)| {
                let is_another =
                    column.is_repeatable() && best.0 > 0 && !is_vague(titles[*place].whole());
                *rank == best || is_another
            };
            let read: Vec<usize> =
                candidates.iter().filter(is_read).map(|(_, place)| *place).collect();
            if read.len() > 1 && !column.is_repeatable() {
                let texts: Vec<&str> =
                    read.iter().map(|place| titles[*place].text.as_str()).collect();
                let letters: Vec<String> =
                    read.iter().map(|place| column_letters(*place)).collect();
                return Err(no(format!(
                    "expected one column {:?}, got {texts:?} (columns {}): keep one of them",
                    column.name,
                    letters.join(" and ")
                )));
            }
            let others = candidates.iter().filter(|(_, place)| !read.contains(place));
            outranked.extend(others.map(|(_, place)| (*place, first)));
            places.push(read);
        }
        if let Some(message) =
            self.missing(titles, &places).or_else(|| self.misspelt(titles, &places))
        {
            return Err(no(message));
        }
        outranked.retain(|place, _| !places.iter().flatten().any(|read| read == place));
        let texts = titles.iter().map(|title| title.text.clone()).collect();
        Ok(Header { outranked, ..Header::new(lines, texts, places, self.columns) })
    }

    /// What a header lacks.
    fn missing(&self, titles: &[Title], places: &[Vec<usize>]) -> Option<String> {
        let is_there = |name: &str| {
            let name = folded(name);
            titles.iter().enumerate().any(|(place, title)| is_named(place, title.whole(), &name))
        };
        if let Some((title, name)) = self.options.titles.iter().find(|(title, _)| !is_there(title))
        {
            return Some(format!(
                "expected a column {title:?} to read as {name}, and there is none"
            ));
        }
        let required = || self.columns.iter().zip(places).filter(|(column, _)| column.is_required);
        if let Some((column, _)) = required().find(|(_, places)| places.is_empty()) {
            let names: Vec<&str> = required().map(|(column, _)| column.name).collect();
            let names = match names.split_last() {
                Some((last, rest)) if !rest.is_empty() => format!("{} and {last}", rest.join(", ")),
                _ => names.concat(),
            };
            let also =
                chinese_title(column).map(|title| format!(" (or {title})")).unwrap_or_default();
            return Some(format!(
                "expected a header with {names}; {:?} is missing{also}",
                column.name
            ));
        }
        // Where no column is required, any row would do.
        places.iter().all(Vec::is_empty).then(|| {
            let examples = self.columns.iter().take(4).map(|column| match chinese_title(column) {
                Some(title) => format!("{} ({title})", column.name),
                None => column.name.to_owned(),
            });
            format!(
                "expected a header with titles such as {}",
                examples.collect::<Vec<_>>().join(", ")
            )
        })
    }

    /// A title that is almost the name of an optional column, whose values would otherwise be left out.
    fn misspelt(&self, titles: &[Title], places: &[Vec<usize>]) -> Option<String> {
        let absent = self.columns.iter().zip(places).filter(|(_, places)| places.is_empty());
        absent.map(|(column, _)| column).find_map(|column| {
            let own = folded(column.name);
            let most_typos = match own.len() {
                0..5 => return None,
                5..8 => 1,
                _ => 2,
            };
            let (_, title) = titles.iter().enumerate().find(|(place, title)| {
                strsim::damerau_levenshtein(title.whole(), &own) <= most_typos
                    && !places.iter().flatten().any(|read| read == place)
                    && self.named(title).is_empty()
                    && !self.is_ignored(*place, title)
            })?;
            Some(format!(
                "column {:?}: did you mean {:?}? Rename it, or remove it",
                title.text, column.name
            ))
        })
    }
}

/// Orders attempts: by the columns that they name, and then by whether they are a header.
pub(crate) fn score(found: &Found) -> (usize, bool) {
    match found {
        Ok(header) => (header.known(), true),
        Err(no_header) => (no_header.known, false),
    }
}

/// Whether a row could consist of titles: it has no numbers, dates or labelled values.
pub(crate) fn is_titles(record: &Record) -> bool {
    record.cells.iter().map(clean).all(|cell| {
        let digits = cell.bytes().filter(u8::is_ascii_digit).count();
        !cell.trim_end_matches(':').contains(':')
            && digits < 4
            && (digits == 0 || digits < cell.len())
    })
}

fn chinese_title(column: &Column) -> Option<&'static str> {
    column.titles.iter().find(|title| !title.is_ascii()).copied()
}
