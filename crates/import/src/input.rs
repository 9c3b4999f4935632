//! Reads a file once, and accounts for its rows and columns. What a row means is up to the caller.

use std::collections::{BTreeMap, HashSet};

use interlock_i18n::{Message, msg};
use interlock_tables::{
    Cause, Entry, Layout, Mistakes, Outcome, Row, Skip, Summary, Table, Zone, cause, undated,
};
use interlock_wire::v1::EffectWarning;

use crate::map::Field;
use crate::node::MAX_BATCH;
use crate::read::prose::list_date::check_sheets;
use crate::read::{
    Column, Identifier, ImportDate, Items, Mapping, Reader, RowId, Text, UnreadLoans, Unusable,
    hash,
};
use crate::send::session::Session;
use crate::{Error, Map, OnProgress, Progress, RowOutcome, Rows, Setting, Source, Stage, guess};

/// How many cells of unread rows are remembered. Beyond that, any key may be among them.
const MAX_MENTIONS: usize = 1_000_000;
/// A printed list may repeat its caption on every page.
const MAX_CAPTION_WARNINGS: usize = 5;
const ROWS_PER_PROGRESS: u32 = 1_024;

/// A file that has been read.
#[derive(Debug)]
pub struct Input {
    /// The fate of every row. Planning and applying update it.
    pub rows: Rows,
    /// The format, the sheets and the columns.
    pub layout: Layout,
    /// Why the file was not read completely; empty if it was.
    pub gaps: Vec<Cause>,
    /// Warnings about the import as a whole.
    pub warnings: Vec<Cause>,
    /// The import at the node, once applying has begun.
    pub(crate) session: Option<Session>,
    /// The warnings in the previews' effects, for the approver.
    pub(crate) effect_warnings: Vec<EffectWarning>,
    pub(crate) repeats_others: bool,
    pub(crate) source: Source,
    pub(crate) mapping: Mapping,
    /// The different headers of the sheets that were read.
    pub(crate) headers: Vec<Vec<String>>,
    /// The group heading of each title that has one.
    pub(crate) groups: BTreeMap<String, String>,
    /// The keys of refused and hidden rows, or their identifiers if they have no key.
    unread_keys: HashSet<u64>,
    /// The first keys of rows that were refused while the file was read.
    pub(crate) refused_keys: Vec<String>,
    /// All cells of rows whose key is uncertain.
    mentions: HashSet<u64>,
    /// Set if it is a complete list of loans.
    pub(crate) unread_loans: Option<UnreadLoans>,
}

impl Input {
    pub(crate) fn read<R: Reader>(
        source: Source,
        map: &Map,
        reader: &mut R,
        progress: OnProgress<'_>,
    ) -> Result<(Self, Items<R::Data>), Error> {
        let map = &source.localised(map);
        let columns = R::KIND.columns();
        let open = || {
            let table = source.open(&columns, R::KIND.checks(), map)?;
            let sheets = guess::complete(map, &table, &BTreeMap::new());
            Ok::<_, Error>((table, Mapping::new(R::KIND, map, sheets)))
        };

        let (table, mapping) = open()?;
        let read = Self::read_table(source.clone(), table, mapping, reader, progress)?;
        // This changes how earlier rows are read.
        if !read.0.mapping.has_rounded_ids {
            return Ok(read);
        }
        drop(read);
        reader.reset();
        let (table, mut mapping) = open()?;
        mapping.has_rounded_ids = true;
        Self::read_table(source, table, mapping, reader, progress)
    }

    fn read_table<R: Reader>(
        source: Source,
        mut table: Table<'_>,
        mapping: Mapping,
        reader: &mut R,
        progress: OnProgress<'_>,
    ) -> Result<(Self, Items<R::Data>), Error> {
        let mut input = Self {
            rows: Rows::default(),
            layout: table.layout().clone(),
            gaps: Vec::new(),
            warnings: Vec::new(),
            session: None,
            effect_warnings: Vec::new(),
            repeats_others: false,
            source,
            mapping,
            headers: Vec::new(),
            groups: BTreeMap::new(),
            unread_keys: HashSet::new(),
            refused_keys: Vec::new(),
            mentions: HashSet::new(),
            unread_loans: reader.is_complete_list().then(UnreadLoans::default),
        };

        let mut items = Items::new();
        let mut count = 0;
        while let Some(entry) = table.next_entry()? {
            // A missing or outdated map may be why a row stops the import.
            input
                .add(entry, reader, &mut items)
                .or_else(|error| input.check_map().and(Err(error)))?;
            count += 1;
            if count % ROWS_PER_PROGRESS == 0 {
                let (done, total) = table.progress();
                progress(Progress {
                    stage: Stage::Reading,
                    done,
                    total,
                });
            }
        }

        input.mapping.is_read = true;
        input.check_map()?;
        input.check_columns()?;
        input.warnings.extend(input.mapping.warnings());
        input.finish(table.summary())?;
        if let Some(date) = reader.date() {
            input.warn_of_dates(date);
        }
        items.index();
        Ok((input, items))
    }

    fn add<R: Reader>(
        &mut self,
        Entry { row, outcome }: Entry<'_>,
        reader: &mut R,
        items: &mut Items<R::Data>,
    ) -> Result<(), Error> {
        if outcome == Outcome::Skipped(Skip::Header) {
            return Ok(());
        }

        let outcome = self.mapping.classify(&row, outcome);
        let id = self.rows.push(row.sheet, row.line);

        if !matches!(outcome, Outcome::Skipped(_))
            && !self.headers.iter().any(|it| it == row.titles())
        {
            self.headers.push(row.titles().to_vec());
            self.groups.extend(
                row.groups()
                    .map(|(title, group)| (title.clone(), group.clone())),
            );
        }

        let Mapping { captions, map, .. } = &mut self.mapping;
        if captions.add(&row, &outcome, map)
            && let Some(date) = reader.date()
        {
            let warning = captions.check(&row, map, date);
            let warning = warning.map_err(|cause| Error::at(self.name(), row.line, cause))?;
            let is_new = |it: &Cause| {
                self.warnings.len() < MAX_CAPTION_WARNINGS && !self.warnings.contains(it)
            };
            let warning = warning.filter(is_new);
            self.warnings.extend(warning);
        }

        let read = match outcome {
            Outcome::Data => self.add_data(id, &row, reader, items),
            Outcome::Refused(cause) => {
                self.note_mentions(&row);
                Err(cause.into())
            }
            Outcome::Skipped(skip) => {
                match skip {
                    Skip::Hidden => {
                        // A hidden row may contradict a visible one with the same key.
                        let key = self.key(reader, &row);
                        self.note_unread(key, &row);
                    }
                    Skip::OtherSheet if self.map().sheets.is_empty() => self.note_mentions(&row),
                    _ => {}
                }
                self.rows.set(id, RowOutcome::Skipped, &skip.into());
                Ok(())
            }
        };

        match read {
            Ok(()) => {}
            Err(Unusable::Skipped(cause)) => {
                if self.unread_loans.is_some()
                    && let Some(key) = self.key(reader, &row)
                    && let Some(unread) = &mut self.unread_loans
                {
                    unread.add_number(&key);
                }
                self.rows.set(id, RowOutcome::Skipped, &cause);
            }
            Err(Unusable::Refused(cause)) => {
                let key = self.key(reader, &row);
                // A row of units below the header passes for data.
                if key.is_none() {
                    self.mapping.captions.add_unit(row.cells());
                }
                if self.refused_keys.len() < MAX_BATCH {
                    self.refused_keys.extend(key.clone());
                }
                self.note_unread(key, &row);
                self.rows.set(id, RowOutcome::Refused, &cause);
            }
            Err(Unusable::Stop(error)) => return Err(error),
        }
        Ok(())
    }

    fn add_data<R: Reader>(
        &mut self,
        id: RowId,
        row: &Row<'_>,
        reader: &mut R,
        items: &mut Items<R::Data>,
    ) -> Result<(), Unusable> {
        let has_new_code = self.mapping.add(row);
        self.rows.with_new_code.extend(has_new_code.then_some(id));
        let mut fields = self.mapping.fields(row);
        // A guarantor's row is skipped, whatever its other codes are.
        match fields.check_role() {
            Err(skipped @ Unusable::Skipped(_)) => return Err(skipped),
            role => fields.check_codes().map_err(Unusable::from).and(role)?,
        }

        let usable = reader.read(id, &mut fields)?;
        for warning in &usable.warnings {
            self.rows.warn(id, warning);
        }
        Ok(items.push(id, &usable.text, usable.data)?)
    }

    fn key(&mut self, reader: &impl Reader, row: &Row<'_>) -> Option<String> {
        self.mapping.load(row);
        reader.key(&self.mapping.fields(row))
    }

    fn header_line(&self) -> u64 {
        self.layout
            .sheets
            .iter()
            .find_map(|it| it.header_line)
            .unwrap_or(1)
    }

    fn check_map(&self) -> Result<(), Error> {
        self.mapping
            .check(self.name(), self.header_line(), self.layout.encoding_note())
    }

    /// Checks that no needed column is missing.
    fn check_columns(&self) -> Result<(), Error> {
        let mut mistakes = Mistakes::new(self.name());
        for names in self.mapping.kind.missing(|name| self.reads(name)) {
            let names = names.iter().copied().map(Message::verbatim);
            let Some(names) = Message::list(names, msg!(separator_or)) else {
                continue;
            };
            let cause = cause!(MissingColumn, names);
            let note = self.layout.encoding_note().unwrap_or(Cause::NONE);
            mistakes.push(self.header_line(), cause.and(&note));
        }
        Ok(mistakes.or(())?)
    }

    fn reads(&self, name: &str) -> bool {
        if name == Field::OverdueSince.name() {
            return self.mapping.columns().any(Column::dates_arrears);
        }
        let mut columns = self.layout.sheets.iter().flat_map(|sheet| &sheet.columns);
        columns.any(|(_, it)| *it == name)
    }

    fn warn_of_dates(&mut self, date: ImportDate) {
        self.warnings
            .extend(check_sheets(&self.layout, date.as_of, self.zone()));
        let expected = self
            .map()
            .setting(Setting::CaptionDate)
            .and_then(|it| it.parse().ok());
        if expected > Some(self.mapping.captions.dates.len()) && !self.mapping.is_refused_rows() {
            self.warnings.push(cause!(NoCaptionDate));
        }
    }

    /// A row without a key may be about any loan of its borrower.
    fn note_unread(&mut self, key: Option<String>, row: &Row<'_>) {
        if let Some(key) = key {
            self.unread_keys.insert(hash(key.as_str()));
            if let Some(unread) = &mut self.unread_loans {
                unread.add_number(&key);
            }
            return;
        }

        let row = self.mapping.with_bvn_mark(*row);
        for identifier in row.identifiers().iter().flatten() {
            self.unread_keys.insert(identifier_hash(identifier));
            if let Some(unread) = &mut self.unread_loans {
                unread.add_identifier(identifier);
            }
        }
    }

    fn note_mentions(&mut self, row: &Row<'_>) {
        // An unclosed quotation mark leaves whole lines in one cell.
        let parts = row
            .cells()
            .flat_map(|cell| cell.split([',', ';', '\t', '|', '\n', '"']));
        for part in parts.map(str::trim) {
            if self.mentions.len() < MAX_MENTIONS {
                self.mentions.insert(hash(part));
            }
            if let Some(unread) = &mut self.unread_loans {
                unread.add_number(part);
            }
        }
    }

    fn finish(&mut self, summary: Summary) -> Result<(), Error> {
        let mut mistakes = Mistakes::new(self.name());
        for error in summary.rounded {
            mistakes.push(error.line.into(), error.cause);
        }
        self.gaps = summary.gaps;
        if summary.data + summary.refused == 0 {
            mistakes.push(1, self.gaps.iter().fold(cause!(NoRows), Cause::and));
        }

        // A map that names last month's sheet would otherwise read it unnoticed.
        let names = |is_read| {
            let sheets = self
                .layout
                .sheets
                .iter()
                .filter(move |it| it.is_read == is_read);
            sheets.filter_map(|it| it.name.as_deref())
        };
        if let Some(other) =
            names(false).find(|other| names(true).any(|it| undated(it) == undated(other)))
        {
            self.warnings
                .push(cause!(SimilarSheet, name = format!("{other:?}")));
        }

        let passed = self.layout.sheets.iter().filter(|it| it.is_passed_over);
        self.warnings.extend(
            passed
                .filter_map(|it| it.name.as_ref())
                .map(|name| cause!(UnmappedSheet, name = format!("{name:?}"))),
        );

        if self.mapping.is_refused_rows() {
            self.gaps.push(cause!(OnlyRefused));
        }

        Ok(mistakes.or(())?)
    }

    /// The file's name.
    pub fn name(&self) -> &str {
        &self.source.name
    }

    /// The map with which it was read.
    pub const fn map(&self) -> &Map {
        &self.mapping.map
    }

    /// The zone of its times without an offset.
    pub fn zone(&self) -> &Zone {
        self.map().zone()
    }

    /// Whether a person should be asked about the file, although it can be imported.
    pub fn has_questions(&self) -> bool {
        self.mapping.new_captions().next().is_some() || self.mapping.lacks_days()
    }

    /// Whether a refused or hidden row has this key.
    pub(crate) fn has_unread_row(&self, key: &str) -> bool {
        !self.unread_keys.is_empty() && self.unread_keys.contains(&hash(key))
    }

    /// Whether a part of the file that was not read may contradict a row that ends a loan.
    pub(crate) fn may_contradict(&self, text: &Text) -> bool {
        self.is_in_doubt(&text.key)
            || text
                .identifiers
                .iter()
                .any(|it| self.unread_keys.contains(&identifier_hash(it)))
    }

    /// Whether any part of the file that was not read may be about this key.
    pub(crate) fn is_in_doubt(&self, key: &str) -> bool {
        self.has_unread_row(key)
            || self.mentions.len() >= MAX_MENTIONS
            || (!self.mentions.is_empty() && self.mentions.contains(&hash(key)))
    }
}

fn identifier_hash((id_type, value): &Identifier) -> u64 {
    hash(&(id_type.number(), value.to_ascii_uppercase()))
}
