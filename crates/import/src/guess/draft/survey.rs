//! Reads a file for a draft, through the same mapping as an import.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::Country;
use interlock_tables::{
    Concern, Entry, OpenObstacle, Outcome, Outline, Skip, Summary, Table, column_id_type,
    digit_count, mask, match_titles,
};

use super::profile::{MAX_MARK_CHARS, Profile, Profiles, ValueType};
use super::{ColumnDoubt, Draft, DraftCode, DraftColumn, DraftTerm, settings};
use crate::guess::vocabulary::values;
use crate::map::{Field, IGNORE, Qualifier, field_of};
use crate::read::{ADDED_TITLES, Column, FileCode, Mapping, mask_caption};
use crate::{Error, Kind, Map, Source, TermKind, guess};

const MIN_PHONE_DIGITS: usize = 9;
const MAX_AMOUNT_DIGITS: usize = 14;

impl Draft {
    /// Reads the file once. `proposed` gives fields to columns that would not be read.
    pub(super) fn survey(
        source: &Source,
        kind: Kind,
        map: &Map,
        proposed: &BTreeMap<String, Field>,
    ) -> Result<Self, Error> {
        // A missing column is listed with the others, and does not hide what else the file needs.
        let mut known = kind.columns();
        for column in &mut known {
            column.is_required = false;
        }
        let outline = source.outline(&known, kind.checks(), map)?;

        let mut draft = Self {
            map: map.clone(),
            sheets: Vec::new(),
            captions: Vec::new(),
            columns: Vec::new(),
            settings: Vec::new(),
            gone: Vec::new(),
            needs_no_map: false,
            layout: outline.table.as_ref().ok().map(|it| it.layout().clone()),
            encoding: outline.encoding,
            problem: None,
            missing: Vec::new(),
            data_rows: 0,
            hidden_rows: 0,
            plan_bytes: 0,
            kind,
            node: source.node.clone(),
            form: None,
            // The rows of a table that does not open are not read, so they may be of any kind.
            may_end_flags: true,
            has_repaid_arrears: false,
            required: BTreeSet::new(),
            asked: BTreeSet::new(),
            given: map.clone(),
            terms: Vec::new(),
            lost_captions: Vec::new(),
            amount_digits: None,
        };

        draft.add_outline(&outline);
        match outline.table {
            Ok(table) => {
                let sheets = guess::complete(map, &table, proposed);
                draft.add_rows(&source.name, table, Mapping::new(kind, map, sheets))?;
            }
            Err(problem) if problem.remedy.is_none() => return Err(problem.error.into()),
            Err(problem) => {
                draft.add_problem(problem.obstacle.as_ref());
                draft.problem = Some(problem);
            }
        }
        draft.finish();
        Ok(draft)
    }

    fn add_outline(&mut self, outline: &Outline<'_>) {
        for sheet in &outline.sheets {
            let is_read = match &self.layout {
                Some(layout) => layout
                    .sheets
                    .iter()
                    .any(|it| it.is_read && it.name == sheet.name),
                None => {
                    outline.sheets.len() == 1
                        || sheet
                            .name
                            .as_ref()
                            .is_some_and(|it| self.map.sheets.contains(it))
                }
            };
            self.sheets
                .extend(sheet.name.clone().map(|name| (name, is_read)));

            // The rows of an open table give its columns.
            if is_read && self.layout.is_none() {
                for it in sheet
                    .columns
                    .iter()
                    .filter(|it| !ADDED_TITLES.contains(&&*it.title))
                {
                    let column = self.column(&it.title);
                    column.read_as = it.read_as;
                    column.samples.clone_from(&it.samples);
                    column.anchored.clone_from(&it.anchored);
                }
            }
        }
    }

    fn add_problem(&mut self, obstacle: Option<&OpenObstacle>) {
        let map = self.map.clone();
        let titles = self.titles();
        let keys: Vec<_> = map.entries().map(|it| it.0).collect();
        let found = match_titles(&titles, &keys);
        for (column, key) in self.columns.iter_mut().zip(&found) {
            column.key = key.map(|it| keys[it].to_owned());
            column.doubt =
                matches!(obstacle, Some(OpenObstacle::MisspeltTitle(it)) if *it == column.title)
                    .then_some(ColumnDoubt::Misspelt);
        }
        let is_other_header =
            !found.is_empty() && !matches!(obstacle, Some(OpenObstacle::RivalTitles(_)));
        let absent = map.entries().enumerate().filter(|(index, (_, entry))| {
            let is_needed = map.is_confirmed()
                || (*entry != IGNORE && obstacle == Some(&OpenObstacle::AbsentTitle));
            is_other_header && is_needed && !found.contains(&Some(*index))
        });
        self.set_gone(absent.map(|it| it.1));
    }

    fn set_gone<'a>(&mut self, entries: impl IntoIterator<Item = (&'a str, &'a str)>) {
        let names = self.kind.column_names();
        let name = |entry| {
            names
                .iter()
                .copied()
                .find(|it| *it == field_of(entry))
                .unwrap_or(IGNORE)
        };
        self.gone = entries
            .into_iter()
            .map(|(title, entry)| (title.to_owned(), name(entry)))
            .collect();
    }

    fn add_rows(
        &mut self,
        file: &str,
        mut table: Table<'_>,
        mut mapping: Mapping,
    ) -> Result<(), Error> {
        /// An item, its place in the indexes, and a cause of its own.
        const BYTES_PER_ROW: u64 = 320;

        let mut profiles = Profiles::new(&mapping);
        while let Some(Entry { row, outcome }) = table.next_entry()? {
            self.plan_bytes += BYTES_PER_ROW + row.cells().map(str::len).sum::<usize>() as u64;
            self.hidden_rows += u64::from(outcome == Outcome::Skipped(Skip::Hidden));
            let outcome = mapping.classify(&row, outcome);
            mapping.captions.add(&row, &outcome, &self.map);
            if outcome == Outcome::Data {
                mapping.add(&row);
                profiles.add(&row, &mapping);
            }
        }
        mapping.is_read = true;

        self.add_terms(&mapping);
        for column in mapping
            .columns()
            .filter(|it| it.is_filled || !it.place.title.is_empty() || it.read_as().is_some())
        {
            self.column(&column.place.name)
                .add(column, profiles.of(column), &mapping);
        }

        let summary = table.summary();
        self.add_concerns(&summary);
        if self.map.is_confirmed() {
            self.set_gone(mapping.gone());
        } else {
            self.needs_no_map = mapping.guesses().is_none();
            self.add_doubts(&mapping, &profiles);
        }

        let new_list = settings::list_name(file, summary.data);
        self.settings = settings::find(&mapping, &profiles, &self.node, &new_list);
        self.data_rows = summary.data;
        self.captions = mapping.captions.samples;
        Ok(())
    }

    fn add_terms(&mut self, mapping: &Mapping) {
        for term in mapping.terms() {
            let stated = self.map.term(term.kind, &term.key);
            let is_new = self.map.is_confirmed()
                && stated.is_none()
                && (term.is_needed || term.kind != TermKind::Symbol);
            let meaning = if is_new { None } else { stated.or(term.guess) };
            self.terms.push(DraftTerm {
                kind: term.kind,
                text: term.key,
                sample: term.sample,
                meaning,
                is_new,
            });
        }
        self.lost_captions = mapping.lost_captions().cloned().collect();
        self.amount_digits = mapping.cell_terms.amount_digits;
    }

    fn add_concerns(&mut self, summary: &Summary) {
        for (unread, concern) in summary.concerns() {
            let Some(column) = self.columns.iter_mut().find(|it| it.title == unread.title) else {
                continue;
            };
            if !unread.is_routine {
                column.concern = Some(concern);
                column.is_telling = !matches!(concern, Concern::Identifier(_));
                column.doubt = Some(
                    unread
                        .doubted_by
                        .clone()
                        .map_or(ColumnDoubt::LooksLike(concern), ColumnDoubt::Owner),
                );
            } else if matches!(concern, Concern::Identifier(_)) {
                column.samples = column.samples.iter().map(|it| mask(it)).collect();
            }
        }
    }

    fn finish(&mut self) {
        for index in 0..self.columns.len() {
            let likely = self.likely(&self.columns[index]);
            let column = &mut self.columns[index];
            column.likely = likely;
            if self.map.is_confirmed() && column.key.is_none() {
                column.is_new = true;
                column.doubt = Some(ColumnDoubt::New);
            }
            column.value_type = ValueType::of(&column.samples);
            // A table that does not open has only its samples to go by.
            column.has_sums |= self.problem.is_some()
                && matches!(column.value_type, ValueType::Numbers)
                && column.samples.iter().any(|it| it.len() > MAX_MARK_CHARS);
            column.samples = column
                .samples
                .iter()
                .map(|it| column.masked(it, self.node.country))
                .collect();
        }
        if !self.columns.is_empty() {
            self.missing = self.kind.missing(|name| self.reads(name));
        }
    }

    pub(super) fn titles(&self) -> Vec<&str> {
        self.columns.iter().map(|it| it.title.as_str()).collect()
    }

    /// The column with this title, which is added if it is new.
    fn column(&mut self, title: &str) -> &mut DraftColumn {
        let index = self
            .columns
            .iter()
            .position(|it| it.title == title)
            .unwrap_or_else(|| {
                self.columns.push(DraftColumn {
                    title: title.to_owned(),
                    ..DraftColumn::default()
                });
                self.columns.len() - 1
            });
        &mut self.columns[index]
    }
}

impl DraftColumn {
    fn masked(&self, sample: &str, country: Country) -> String {
        let has_figures = |it: Field| it.is_date() || it.is_event() || it.is_sum(self.qualifiers);
        if self.read_as.and_then(column_id_type).is_some() {
            mask(sample)
        } else if self.read_as.and_then(Field::named).is_some_and(has_figures) {
            mask_figure(sample)
        } else if matches!(self.concern, Some(Concern::Identifier(_))) {
            mask(sample)
        } else if is_plain_amount(sample, country) {
            sample.to_owned()
        } else {
            mask_cell(sample)
        }
    }

    /// Adds what one sheet says about it.
    fn add(&mut self, column: &Column, profile: &Profile, mapping: &Mapping) {
        self.samples.clone_from(&profile.samples);
        self.has_sums = profile.has_sums();
        self.has_gaps = profile.has_gaps;
        self.read_as = self.read_as.or(column.read_as());
        self.anchored.clone_from(&column.place.anchored);
        self.key.clone_from(&column.place.named_by);
        self.is_telling = profile.is_telling() && !profile.hints.counts_other_days();

        let entry = self.key.as_ref().and_then(|it| mapping.map.columns.get(it));
        let Some(label) = &column.label else {
            // An identity number may be marked as a BVN.
            self.qualifiers = entry.and_then(|it| it.parse().ok()).unwrap_or_default();
            return;
        };

        self.qualifiers = label.qualifiers;
        let is_stated = mapping.map.is_confirmed() || entry.is_some_and(|it| it.contains(','));
        if label.field.is_days() && profile.has_both_signs() && !is_stated {
            self.qualifiers = self.qualifiers.with(Qualifier::Signed);
        }
        self.unit = if column.is_sum() {
            column.unit.map(|it| it.to_string())
        } else {
            None
        };
        self.code_choices = label.field.codes();
        self.stated.clone_from(&column.codes);

        let takes_days = mapping.takes_days(column);
        for FileCode {
            text,
            rows,
            reading,
            is_in_map,
            ..
        } in column.used_codes()
        {
            if let Some(same) = self.codes.iter_mut().find(|it| it.value == *text) {
                same.rows += rows;
                continue;
            }

            // A confirmed map reads no code that it lacks, but a person still gets a suggestion.
            let reading = if *is_in_map {
                *reading
            } else {
                values::guess(&column.place, label.field, text)
            };
            let mut meaning = reading.in_map(label.field);
            if column.has_own_title() && !takes_days {
                meaning = meaning.or(column.default_meaning(text));
            }
            let lacks_days = takes_days && reading.lacks_days();
            let is_new = mapping.map.is_confirmed() && (!is_in_map || lacks_days);
            self.codes.push(DraftCode {
                value: text.clone(),
                rows: *rows,
                meaning,
                is_open: is_new || lacks_days || meaning.is_none(),
                is_new,
                takes_days,
            });
        }
    }
}

/// A cell with identifiers masked. A date with its year last is none.
pub(super) fn mask_cell(text: &str) -> String {
    // This is how a workbook gives a date.
    mask_caption(text.trim_end_matches("T00:00:00.000"))
}

/// A cell that is read as an amount or a date. The column may be the wrong one, so long numbers are
/// shown only if they are round or have cents.
pub(super) fn mask_figure(text: &str) -> String {
    let digits = digit_count(text);
    let has_cents = text
        .rsplit_once(['.', ','])
        .is_some_and(|it| it.1.len() == 2);
    let is_round = digits <= MAX_AMOUNT_DIGITS && (has_cents || text.ends_with("00"));
    let is_figure = text.ends_with(|it: char| it.is_ascii_digit())
        && text.matches(char::is_alphabetic).count() <= "KES".len();
    if is_figure && (digits <= MIN_PHONE_DIGITS || is_round) {
        text.to_owned()
    } else {
        mask_cell(text)
    }
}

/// Whether a number is too short or too round to be an identifier in this country.
fn is_plain_amount(text: &str, country: Country) -> bool {
    let whole = text.split_once('.').map_or(text, |it| it.0);
    let is_short = whole.len() < MIN_PHONE_DIGITS && country.has_distinctive_numbers();
    let is_round = whole.len() <= MIN_PHONE_DIGITS && whole.ends_with("000");
    text.parse::<f64>().is_ok() && (is_short || is_round)
}
