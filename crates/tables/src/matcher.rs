//! Finds a table's header, and which column is which.

use std::collections::BTreeMap;

use interlock_record::IdType;

use interlock_i18n::{Message, msg};
use itertools::Itertools as _;

use crate::cell::{clean, column_letters};
use crate::digits::digit_count;
use crate::header::{Column, Found, Header, NoHeader, column_named};
use crate::identifiers::{DOCUMENT_TYPE_COLUMN, bare_title, is_vague};
use crate::layout::{Checks, OpenObstacle, Options};
use crate::names::{Purpose, places_named};
use crate::owner::{Owner, is_group_heading, owner};
use crate::source::Record;
use crate::title::{Title, folded, stacked};
use crate::{Cause, cause, listed};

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

        // A header further down is recognised by the listed titles too.
        if options.lists_all_titles {
            for (title, name) in &options.titles {
                let column = column_named(columns, name);
                let key = Some(folded(title)).filter(|it| !it.is_empty());
                known.extend(key.map(|key| (key, column.map(|it| (it, 0)).into_iter().collect())));
            }
        }

        Self {
            columns,
            options: options.clone(),
            known,
        }
    }

    /// The header among the first rows: the row, or pair of rows, that names the most columns.
    pub(crate) fn find(&self, head: &[Record]) -> Found {
        if self.options.lists_all_titles {
            return listed::find(head, self.columns, &self.options);
        }

        let mut best = self.header((1, 1), &[]);
        let mut best_width = 0;
        let mut above: Option<(u64, Vec<Title>)> = None;
        for record in head {
            let holds_data = record.has_identifier();
            if holds_data && best.is_ok() {
                break;
            }

            let titles: Vec<Title> = record.cells.iter().map(Title::new).collect();
            let mut found = self.header((record.line, record.line), &titles);
            let mut replaces_above = false;
            // A title may have a year in it.
            let is_titles = is_titles(record) || (!holds_data && score(&found).0 > 1);
            if is_titles
                && let Some((line, upper)) = above.take()
                && let Some(pair) = self.pair((line, record.line), &upper, &titles, &found)
            {
                replaces_above = best.as_ref().is_ok_and(|best| best.lines.1 == line);
                found = pair;
            }

            let width = record.width();
            let is_as_good = score(&found) == score(&best) && score(&best).0 > 0;
            let wins_tie = replaces_above || (best_width == 1 && width > 1 && is_titles);
            if score(&found) > score(&best) || (is_as_good && wins_tie) {
                best = found;
                best_width = width;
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
        let titles = stacked(upper, lower);
        let adds_column = lower
            .iter()
            .zip(&titles)
            .enumerate()
            .any(|(place, (below, title))| {
                !below.text.is_empty()
                    && upper
                        .get(place)
                        .is_none_or(|above| above.text != below.text)
                    && !(self.named(title).is_empty() && self.named(below).is_empty())
            });
        let pair = self.header(lines, &titles);
        let spans_both =
            |(above, below): (&Title, &Title)| !above.text.is_empty() && above.text == below.text;
        let matters = score(&pair) > score(alone)
            || upper.iter().zip(lower).any(spans_both)
            || upper.iter().skip(1).any(is_group_heading);
        (adds_column && matters).then_some(pair)
    }

    /// The columns that a title names.
    pub(crate) fn columns_named(&self, title: &Title) -> impl Iterator<Item = usize> {
        self.named(title).into_iter().map(|(column, _)| column)
    }

    /// The same with their ranks, by the title's closest reading that names any.
    fn named(&self, title: &Title) -> Vec<(usize, Rank)> {
        let plain = title
            .readings
            .iter()
            .map(|reading| (reading.as_str(), false));
        let bare = title
            .readings
            .iter()
            .filter_map(|reading| Some((bare_title(reading)?, true)));
        let mut found = plain
            .chain(bare)
            .enumerate()
            .map(|(closeness, (reading, is_bare))| {
                let named = self.known.get(reading).into_iter().flatten();
                let named =
                    named.filter(|(column, _)| !is_bare || self.columns[*column].is_personal());
                named
                    .map(|(column, rank)| (*column, (*rank, closeness)))
                    .collect::<Vec<_>>()
            });
        found.find(|named| !named.is_empty()).unwrap_or_default()
    }

    /// For each column, the places that could be it, the best first.
    pub(crate) fn candidates(&self, titles: &[Title]) -> Vec<Vec<(Rank, usize)>> {
        let mut candidates = vec![Vec::new(); self.columns.len()];
        let assigned = self.assigned(titles);
        let ignored = self.ignored(titles);
        for (place, title) in titles.iter().enumerate() {
            let names = || assigned.iter().filter(|it| it.0 == place).map(|it| it.1);
            let chosen = names().filter_map(|name| column_named(self.columns, name));
            let mut named: Vec<_> = chosen.map(|column| (column, (0, 0))).collect();
            if names().next().is_none() && !ignored.contains(&place) {
                named = self.named(title);
                // Where any number can be an identity number, "id" may just as well count the rows.
                let may_count =
                    title.own == "id" && !self.options.country.has_distinctive_numbers();
                named.retain(|(column, _)| {
                    self.columns[*column].id_type().is_none()
                        || (owner(titles, place) == Owner::Borrower && !may_count)
                });
            }
            for (column, rank) in named {
                candidates[column].push((rank, place));
            }
        }

        for places in &mut candidates {
            places.sort_unstable();
            places.dedup();
        }
        if let Some(column) = column_named(self.columns, DOCUMENT_TYPE_COLUMN.name) {
            let best = self.document_type(titles, &candidates);
            candidates[column].retain(|(_, place)| Some(*place) == best);
        }
        candidates
    }

    /// The places that the user has assigned, with the names of their columns.
    fn assigned(&self, titles: &[Title]) -> Vec<(usize, &str)> {
        let places = self.options.titles.iter().flat_map(|(title, name)| {
            self.places(titles, title, Purpose::Read)
                .into_iter()
                .map(|it| (it, name.as_str()))
        });
        places.collect()
    }

    /// The places that one of the user's titles names. "Rate" does not name a "Rate %" that has its own entry.
    fn places(&self, titles: &[Title], name: &str, purpose: Purpose) -> Vec<usize> {
        let mut places = places_named(titles, name, purpose);
        if places.len() > 1 {
            let is_other = |text: &str| text != name && self.entries().any(|it| it.0 == text);
            places.retain(|place| !is_other(&titles[*place].text));
        }
        places
    }

    /// The user's titles, the ignored ones first.
    fn entries(&self) -> impl Iterator<Item = (&String, Purpose)> {
        let ignored = self.options.ignored.iter().map(|it| (it, Purpose::Ignore));
        ignored.chain(self.options.titles.iter().map(|it| (&it.0, Purpose::Read)))
    }

    fn named_by(&self, titles: &[Title]) -> BTreeMap<usize, String> {
        let named = self.entries().flat_map(|(name, purpose)| {
            self.places(titles, name, purpose)
                .into_iter()
                .map(|place| (place, name.clone()))
        });
        named.collect()
    }

    fn ignored(&self, titles: &[Title]) -> Vec<usize> {
        let names = self.options.ignored.iter();
        names
            .flat_map(|name| places_named(titles, name, Purpose::Ignore))
            .collect()
    }

    /// The unread places that are [`Options::checks`].
    fn checks(&self, titles: &[Title], header: &Header) -> Vec<(usize, &'static str)> {
        let Some(checks) = self.options.checks else {
            return Vec::new();
        };
        let assigned = self.assigned(titles);
        let chosen = |place: usize| assigned.iter().find(|it| it.0 == place).map(|it| it.1);
        let check = |place: usize| {
            let is_overruled = header
                .outranked
                .get(&place)
                .is_some_and(|it| chosen(*it).is_some());
            let name = match chosen(place) {
                Some(name) => name,
                None if is_overruled || header.ignored.contains(&place) => return None,
                None => usual_check(&titles[place], checks)?,
            };
            Some((place, *checks.names.iter().find(|it| **it == name)?))
        };
        header.unread_places().filter_map(check).collect()
    }

    /// Of the columns of document types, the one that describes the identity number that is read.
    fn document_type(&self, titles: &[Title], candidates: &[Vec<(Rank, usize)>]) -> Option<usize> {
        let of = |is: fn(&Column) -> bool| Some(&candidates[self.columns.iter().position(is)?]);
        let numbers = of(|it| it.id_type() == Some(IdType::IdNumber))?;
        let types = of(|it| it.name == DOCUMENT_TYPE_COLUMN.name)?;
        let (_, number) = *numbers.first()?;
        let is_any_document = |place: usize| titles[place].own.contains("证件号");
        // Beside 身份证号, a column 证件号码 is the one that the type describes.
        let has_own_column = !is_any_document(number)
            && (0..titles.len()).any(|it| is_any_document(it) && owner(titles, it) != Owner::Other);
        let fitting = types.iter().filter(|((rank, _), place)| {
            let is_near = *place + 1 == number || owner(titles, *place) == Owner::Borrower;
            *rank == 0 || (is_near && !has_own_column)
        });
        fitting
            .min_by_key(|((rank, _), place)| (*rank > 0, place.abs_diff(number)))
            .map(|it| it.1)
    }

    /// The header that these titles are.
    fn header(&self, lines: (u64, u64), titles: &[Title]) -> Found {
        let candidates = self.candidates(titles);
        let known = candidates
            .iter()
            .filter(|places| !places.is_empty())
            .count();
        let no = |cause, obstacle| NoHeader {
            line: lines.1,
            known,
            cause: Box::new(cause),
            obstacle,
        };

        let mut places = Vec::new();
        let mut outranked = BTreeMap::new();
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
            let read: Vec<usize> = candidates
                .iter()
                .filter(is_read)
                .map(|(_, place)| *place)
                .collect();
            // A map may name the columns of an old and a renewed passport.
            let is_renewal = best.0 == 0 && column.id_type() == Some(IdType::Passport);
            if read.len() > 1 && !column.is_repeatable() && !is_renewal {
                let texts: Vec<&str> = read
                    .iter()
                    .map(|place| titles[*place].text.as_str())
                    .collect();
                let letters = read
                    .iter()
                    .map(|place| Message::verbatim(column_letters(*place)));
                let letters = Message::list(letters, msg!(separator_and));
                let message = column.duplicated(&texts, letters.as_ref());
                return Err(no(message, Some(OpenObstacle::RivalTitles(column.name))));
            }

            let others = candidates.iter().filter(|(_, place)| !read.contains(place));
            outranked.extend(others.map(|(_, place)| (*place, first)));
            places.push(read);
        }

        let is_there = |name: &str| !places_named(titles, name, Purpose::Read).is_empty();
        if let Some((title, name)) = self.options.titles.iter().find(|it| !is_there(&it.0)) {
            let message = cause!(AbsentTitle, title = format!("{title:?}"), name);
            return Err(no(message, Some(OpenObstacle::AbsentTitle)));
        }
        if let Some(message) = self.missing(&places) {
            return Err(no(message, None));
        }
        if let Some((title, name)) = self.misspelt(titles, &places) {
            let message = cause!(
                Misspelt,
                title = format!("{title:?}"),
                name = format!("{name:?}")
            );
            return Err(no(message, Some(OpenObstacle::MisspeltTitle(title))));
        }

        outranked.retain(|place, _| !places.iter().flatten().contains(place));
        let mut header = Header {
            outranked,
            ignored: self.ignored(titles),
            named_by: self.named_by(titles),
            owners: (0..titles.len())
                .map(|place| owner(titles, place))
                .collect(),
            ..Header::new(lines, titles).with_places(places, self.columns)
        };
        header.checks = self.checks(titles, &header);
        header.others = header
            .unread_places()
            .filter(|it| !header.ignored.contains(it))
            .collect();
        Ok(header)
    }

    /// What a header lacks.
    fn missing(&self, places: &[Vec<usize>]) -> Option<Cause> {
        let required = || {
            self.columns
                .iter()
                .zip(places)
                .filter(|(column, _)| column.is_required)
        };
        if let Some((column, _)) = required().find(|(_, places)| places.is_empty()) {
            return Some(cause!(
                MissingTitle,
                names = required().map(|(column, _)| column.name).join(", "),
                name = format!("{:?}", column.name),
                synonym = chinese_title(column)
            ));
        }

        // Where no column is required, any row would do.
        places.iter().all(Vec::is_empty).then(|| {
            let mut examples =
                self.columns
                    .iter()
                    .take(4)
                    .map(|column| match chinese_title(column) {
                        Some(title) => format!("{} ({title})", column.name),
                        None => column.name.to_owned(),
                    });
            cause!(NoHeader, examples = examples.join(", "))
        })
    }

    /// A title that is almost the name of an optional column, whose values would otherwise be left out.
    fn misspelt(&self, titles: &[Title], places: &[Vec<usize>]) -> Option<(String, &'static str)> {
        let absent = self
            .columns
            .iter()
            .zip(places)
            .filter(|(_, places)| places.is_empty());
        absent.map(|(column, _)| column).find_map(|column| {
            let own = folded(column.name);
            let most_typos = match own.len() {
                0..5 => return None,
                5..8 => 1,
                _ => 2,
            };
            let (_, title) = titles.iter().enumerate().find(|(place, title)| {
                strsim::damerau_levenshtein(title.whole(), &own) <= most_typos
                    && !places.iter().flatten().contains(place)
                    && self.named(title).is_empty()
                    && !self.ignored(titles).contains(place)
                    && self.assigned(titles).iter().all(|it| it.0 != *place)
            })?;
            Some((title.text.clone(), column.name))
        })
    }
}

/// The name of the column or check that a title usually stands for.
pub fn usual_name(title: &str, columns: &[Column], checks: Option<Checks>) -> Option<&'static str> {
    let title = Title::new(title);
    let column = Matcher::new(columns, &Options::default())
        .columns_named(&title)
        .next();
    column
        .map(|it| columns[it].name)
        .or_else(|| usual_check(&title, checks?))
}

fn usual_check(title: &Title, checks: Checks) -> Option<&'static str> {
    title
        .readings
        .iter()
        .rev()
        .find_map(|it| (checks.recognise)(it))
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
        let digits = digit_count(&cell);
        !cell.trim_end_matches(':').contains(':')
            && digits < 4
            && (digits == 0 || digits < cell.len())
    })
}

fn chinese_title(column: &Column) -> Option<&'static str> {
    column
        .titles
        .iter()
        .find(|title| !title.is_ascii())
        .copied()
}
