//! How well a map fits a file: what has changed since it was confirmed, or what would have to be guessed.

use std::fmt;

use interlock_tables::{
    Cause, ColumnUsage, Detail, Mistakes, cause, folded, is_placeholder, mask_identifiers,
};

use super::captions::{CaptionPosition, MAX_CAPTIONS};
use super::{Column, Mapping, mask_caption};
use crate::map::{DateOrder, Field, IGNORE, Sample, Setting, Unit, field_of, look_up};
use crate::read::status::in_quotes;
use crate::{Error, Kind, TermKind};

/// What a file without a confirmed map leaves to be guessed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Guesses {
    /// The titles that the map does not assign, each with the field that it seems to have.
    pub columns: Vec<(String, &'static str)>,
    /// The same for codes.
    pub codes: Vec<(String, &'static str)>,
    /// The titles that are neither read nor ignored.
    pub unread: Vec<String>,
}

impl Mapping {
    /// What would be guessed; nothing if the map is confirmed, or the file has only our titles and codes.
    pub(crate) fn guesses(&self) -> Option<Guesses> {
        fn add<T: PartialEq>(list: &mut Vec<T>, item: T) {
            if !list.contains(&item) {
                list.push(item);
            }
        }

        let mut guesses = Guesses::default();
        let mut is_own = self.dates.all().next().is_none();
        is_own &= self
            .terms()
            .iter()
            .all(|it| it.kind == TermKind::Caption && !it.is_needed);
        for column in self.columns() {
            let title = mask_identifiers(&column.place.name);
            match column.read_as() {
                Some(_) if column.has_own_title() => {}
                Some(name) if column.place.named_by.is_none() => {
                    add(&mut guesses.columns, (title, name));
                }
                None if column.is_unread() => add(&mut guesses.unread, title),
                _ => {
                    is_own &= matches!(
                        column.place.usage,
                        ColumnUsage::Unread | ColumnUsage::Unlisted
                    );
                }
            }

            for code in column
                .used_codes()
                .filter(|it| it.is_in_map || !is_placeholder(&it.text))
            {
                match column.field().and_then(|it| code.reading.in_map(it)) {
                    meaning
                        if column
                            .default_meaning(&code.text)
                            .is_some_and(|it| meaning.unwrap_or(it) == it) => {}
                    Some(it) if it.days.is_none() && folded(it.code) == folded(&code.text) => {}
                    Some(it) if code.reading.meaning.is_none() => {
                        add(&mut guesses.codes, (code.text.clone(), it.code));
                    }
                    _ => is_own = false,
                }
            }
        }

        is_own &= !self.map.has_days_of_running_loans()
            && !self.map.has_due_dates()
            && !self.map.has_due_instalments()
            && self.map.notation().decimal_mark != Some(',')
            && self
                .map
                .units
                .values()
                .copied()
                .chain(self.map.amount_unit())
                .all(|it| it == Unit::Times(1));
        let is_needless = is_own && guesses == Guesses::default();
        (!is_needless && !self.map.is_confirmed()).then_some(guesses)
    }

    /// The map's titles that the file lacks, with their fields.
    pub(crate) fn gone(&self) -> Vec<(&str, &str)> {
        let is_gone = |(title, entry): &(&str, &str)| {
            // A column without a title comes and goes with its cells.
            !(*entry == IGNORE && title.starts_with("column "))
                && self
                    .columns()
                    .all(|it| it.place.named_by.as_deref() != Some(title))
        };
        self.map
            .entries()
            .filter(is_gone)
            .map(|(title, entry)| (title, field_of(entry)))
            .collect()
    }

    /// Whether statuses have to give the days overdue, because no column does.
    pub(crate) fn takes_days(&self, column: &Column) -> bool {
        (self.kind, column.field()) == (Kind::Loans, Some(Field::Status))
            && !(self.has(Field::Days)
                || self.has(Field::OtherDays)
                || self.has(Field::OverdueSince))
    }

    /// Whether some rows need days overdue, and nothing gives them.
    pub(crate) fn lacks_days(&self) -> bool {
        let statuses = self.columns().filter(|it| self.takes_days(it));
        statuses
            .flat_map(Column::used_codes)
            .any(|it| it.reading.lacks_days())
    }

    /// Whether the file needs a setting that the map lacks, or contradicts the map's.
    pub(crate) fn needs(&self, setting: Setting) -> bool {
        match setting {
            Setting::DateFormat | Setting::DecimalMark => self.misfit(setting).is_some(),
            Setting::AmountUnit if self.lost_unit().is_some() => true,
            _ if self.map.setting(setting).is_some() => false,
            Setting::AmountUnit => self.has_sums_without_unit(),
            Setting::DaysApplyTo => self.days_after_repayment.is_some(),
            Setting::DaysSince
            | Setting::ZeroDays
            | Setting::RunningLoans
            | Setting::CompleteList
            | Setting::AppliedMeasure => false,
            Setting::CaptionDate => {
                self.kind == Kind::Loans
                    && self
                        .captions
                        .dates
                        .iter()
                        .any(|it| it.is_unexplained || it.is_in_map)
            }
        }
    }

    /// A cell that needs another notation than the map's.
    fn misfit(&self, setting: Setting) -> Option<&Sample> {
        let notation = self.map.notation();
        let Self { dates, numbers, .. } = self;
        match (setting, notation.order, notation.decimal_mark) {
            (Setting::DateFormat, Some(order), _) => {
                dates.misfit(usize::from(order == DateOrder::MonthFirst))
            }
            (Setting::DateFormat, None, _) if notation.has_year_first => dates.separated().next(),
            (Setting::DateFormat, None, _) => dates.all().next(),
            (Setting::DecimalMark, _, Some(mark)) => numbers
                .either
                .as_ref()
                .and(numbers.misfit(usize::from(mark == ','))),
            (Setting::DecimalMark, _, None) if numbers.proven() != Some(0) => numbers.all().last(),
            _ => None,
        }
    }

    /// A missing caption that may have been the reason for the map's unit.
    fn lost_unit(&self) -> Option<&String> {
        let matters = self.map.is_confirmed()
            && !self.map.has_plain_amounts()
            && self.has_sums_without_unit();
        let has_same_unit = self.map.amount_digits.is_some()
            && !self.has_other_magnitude(CaptionPosition::Note)
            && self.lost_captions().count() < self.map.expected_captions().count();
        if !matters || has_same_unit {
            return None;
        }
        self.lost_captions().next()
    }

    /// Whether amounts are sent, and some columns have no unit of their own.
    pub(crate) fn has_sums_without_unit(&self) -> bool {
        // A stored map may lack a unit if its only sums are written off. It stays valid, and does not send them.
        let may_have_unit = !self.map.is_confirmed() || self.map.amount_unit().is_some();
        let sends_write_offs = may_have_unit
            && self
                .columns()
                .any(|it| it.field() == Some(Field::WrittenOff) && it.is_sum());

        (self.has(Field::OverdueAmount) || self.has(Field::Balance) || sends_write_offs)
            && self.columns().any(|it| it.is_sum() && it.unit.is_none())
    }

    /// Checks that the file is of the kind that the map was made for. `line` is that of its header.
    pub(crate) fn check(
        &self,
        file: &str,
        line: u64,
        encoding_note: Option<Cause>,
    ) -> Result<(), Error> {
        if let Some(guesses) = self.guesses() {
            let file = file.to_owned();
            return Err(Error::MapRequired { file, guesses });
        }

        if self.kind != Kind::Customers
            && let Some(line) = self.captions.overflow
        {
            let cause = cause!(TooManyHeadings, count = MAX_CAPTIONS);
            return Err(Error::at(file, line, cause));
        }

        if let Some((line, cause)) = &self.scaled_twice {
            return Err(Error::at(file, *line, cause.clone()));
        }

        let mut changes = Mistakes::new(file);
        self.check_header(&mut changes, line, encoding_note);
        self.check_codes(&mut changes);
        if self.map.is_confirmed() {
            self.check_terms_and_settings(&mut changes, line);
        }
        changes.or(()).map_err(Error::MapOutdated)
    }

    fn check_header(&self, changes: &mut Mistakes, line: u64, encoding_note: Option<Cause>) {
        if !self.map.is_confirmed() {
            return;
        }
        for (title, name) in self.gone() {
            let title = in_quotes(title);
            changes.add(
                line,
                format!("the header has changed: the map's column {title} ({name}) is missing"),
            );
        }
        if let Some(note) = encoding_note
            && self.gone().into_iter().any(|(title, _)| !title.is_ascii())
        {
            changes.push(line, note);
        }
        for column in self.columns().filter(|it| it.is_unread()) {
            let title = in_quotes(&mask_identifiers(&column.place.name));
            changes.add(line, format!("column {title} is not in the map"));
        }
    }

    fn check_codes(&self, changes: &mut Mistakes) {
        for column in self
            .columns()
            .filter(|it| it.place.named_by.is_some() || it.has_own_title())
        {
            for code in column.used_codes() {
                let title = in_quotes(&column.place.name);
                let text = in_quotes(&code.text);
                let misfit = if code.is_in_map {
                    None
                } else {
                    look_up(&column.misfits, &code.text)
                };
                let message = match misfit {
                    Some(meaning) => format!(
                        "the value {text} of column {title} cannot mean {meaning}, as the map says"
                    ),
                    None if !self.map.is_confirmed() => continue,
                    None if !code.is_in_map => {
                        format!("the value {text} of column {title} is not in the map")
                    }
                    None if code.reading.lacks_days() && self.takes_days(column) => format!(
                        "neither the map nor a column gives days overdue for the status {text}"
                    ),
                    None => continue,
                };
                changes.add(code.line, message);
            }
        }
    }

    fn check_terms_and_settings(&self, changes: &mut Mistakes, line: u64) {
        for term in self
            .terms()
            .iter()
            .filter(|it| it.is_needed && self.map.term(it.kind, &it.key).is_none())
        {
            let key = in_quotes(&term.key);
            let sample = in_quotes(&term.sample);
            let table = term.kind.name();
            changes.add(
                term.line,
                format!("{sample} is not in the map: [{table}] lacks {key}"),
            );
        }

        for setting in Setting::ALL.into_iter().filter(|it| self.needs(*it)) {
            let (line, cause) = match (self.misfit(setting), self.lost_unit()) {
                (Some(Sample { text, title, line }), _) => (
                    *line,
                    format!(
                        "{} in column {}",
                        in_quotes(&mask_caption(text)),
                        in_quotes(title)
                    ),
                ),
                (None, Some(caption)) if setting == Setting::AmountUnit => (
                    line,
                    format!("a file without the caption {}", in_quotes(caption)),
                ),
                (None, _) => (line, "the file".to_owned()),
            };
            let message = match (setting.name(), self.map.setting(setting)) {
                (name, Some(value)) => format!("{cause} does not fit the map's {name} = {value:?}"),
                (name, None) => format!("{cause} needs {name}, which is not in the map"),
            };
            changes.add(line, message);
        }
    }

    /// Checks that a list may end or ease flags. A reworded caption may say that its loans are written off.
    pub(crate) fn check_easing(&self, file: &str) -> Result<(), Error> {
        let mut changes = Mistakes::new(file);
        for term in self.reworded_captions() {
            let sample = in_quotes(&term.sample);
            let key = in_quotes(&term.key);
            changes.add(term.line, format!("{sample} is not in the map, and this list would end or ease flags: confirm it at a terminal, or add {key} = \"NEUTRAL\" under [captions] if it says nothing about the rows"));
        }
        changes.or(()).map_err(Error::MapOutdated)
    }

    /// What a confirmed map leaves in doubt without stopping the import.
    pub(crate) fn warnings(&self) -> Vec<Cause> {
        if !self.map.is_confirmed() {
            return Vec::new();
        }

        let notes = self.captions.all.iter().filter(|caption| {
            (self.kind, caption.position) == (Kind::Loans, CaptionPosition::Note)
                && !caption.wording.is_empty()
                && self.map.term(TermKind::Caption, &caption.wording).is_none()
        });
        let notes = notes.map(|it| (mask_caption(&it.text), it.wording.clone()));
        let added = self
            .new_captions()
            .map(|it| (it.sample, it.key))
            .chain(notes);
        let added = added.map(|(sample, key)| {
            cause!(NewCaption, key = in_quotes(&key)).with(Detail::Cell(in_quotes(&sample).into()))
        });

        let repeated = self
            .columns()
            .filter(|it| it.read_as().is_some())
            .filter(|it| it.place.named_by.as_ref() == Some(&it.place.name))
            .filter_map(|column| {
                let anchored = column.place.anchored.as_ref()?;
                let cause = cause!(ByPosition, name = in_quotes(anchored));
                Some(cause.under(column.place.name.as_str()))
            });

        let reversed = (self.cell_terms.day_signs == [false, true]).then(|| cause!(NegativeDays));
        added.chain(repeated).chain(reversed).collect()
    }
}

impl fmt::Display for Guesses {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let guessed = self
            .columns
            .iter()
            .chain(&self.codes)
            .map(|(it, name)| format!("{} as {name}", in_quotes(it)));
        let unread = self.unread.iter().map(|it| in_quotes(it));
        f.write_str("it has other titles, codes, formats or captions than Interlock's own")?;
        for (label, list) in [
            ("a draft would read", guessed.collect::<Vec<_>>()),
            ("unknown columns", unread.collect()),
        ] {
            if !list.is_empty() {
                write!(f, "; {label}: {}", list.join(", "))?;
            }
        }
        Ok(())
    }
}
