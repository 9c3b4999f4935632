//! How well a map fits a file: what has changed since it was confirmed, or what had to be guessed.

use std::fmt;

use interlock_tables::{Mistakes, Usage, folded, is_placeholder, mask_identifiers};

use super::{Column, Mapping};
use crate::field::{Field, field_of};
use crate::map::{IGNORE, Setting};
use crate::notation::{DateOrder, Unit};
use crate::{Error, Kind};

/// What was taken for granted in reading a file without a confirmed map.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Guesses {
    /// The titles that the map does not assign, each with the field that it was taken for.
    pub columns: Vec<(String, &'static str)>,
    /// The same for codes.
    pub codes: Vec<(String, &'static str)>,
    /// The titles that are neither read nor ignored.
    pub unread: Vec<String>,
}

impl Mapping {
    /// What was guessed; nothing if the map is confirmed, or the file has only our titles and codes.
    pub(crate) fn guesses(&self) -> Option<Guesses> {
        fn add<T: PartialEq>(list: &mut Vec<T>, item: T) {
            if !list.contains(&item) {
                list.push(item);
            }
        }
        let (mut guesses, mut is_own) = (Guesses::default(), self.dates.samples().is_empty());
        for column in self.columns() {
            let title = mask_identifiers(&column.place.name);
            match column.read_as() {
                Some(name) if folded(name) == folded(&title) => {}
                Some(name) if column.place.named_by.is_none() => {
                    add(&mut guesses.columns, (title, name));
                }
                None if column.is_unread() => add(&mut guesses.unread, title),
                _ => is_own &= matches!(column.place.usage, Usage::Unread | Usage::Unlisted),
            }
            for code in column.used_codes().filter(|it| it.is_in_map || !is_placeholder(&it.text)) {
                match column.field().and_then(|it| code.reading.in_map(it)) {
                    Some(it) if it.days.is_none() && folded(it.code) == folded(&code.text) => {}
                    Some(it) if code.reading.meaning.is_none() => {
                        add(&mut guesses.codes, (code.text.clone(), it.code));
                    }
                    _ => is_own = false,
                }
            }
        }
        is_own &= !self.map.has_days_of_running_loans()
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
                && self.columns().all(|it| it.place.named_by.as_deref() != Some(title))
        };
        self.map.entries().filter(is_gone).map(|(title, entry)| (title, field_of(entry))).collect()
    }

    /// Whether statuses have to give the days overdue, because no column does.
    pub(crate) fn takes_days(&self, column: &Column) -> bool {
        (self.kind, column.field()) == (Kind::Loans, Some(Field::Status))
            && !(self.has(Field::Days) || self.has(Field::OtherDays))
    }

    /// Whether some rows need days overdue, and nothing gives them.
    pub(crate) fn lacks_days(&self) -> bool {
        let statuses = self.columns().filter(|it| self.takes_days(it));
        statuses.flat_map(Column::used_codes).any(|it| it.reading.lacks_days())
    }

    pub(crate) fn has_unknown_codes(&self) -> bool {
        self.columns().any(|column| column.used_codes().any(|it| column.is_unknown(it)))
    }

    /// Whether the file needs a setting that the map lacks, or contradicts the map's.
    pub(crate) fn needs(&self, setting: Setting) -> bool {
        let notation = self.map.notation();
        match setting {
            Setting::DateFormat => match notation.order {
                Some(order) => self.dates.proven().is_some_and(|it| DateOrder::ALL[it] != order),
                None => !self.dates.samples().is_empty(),
            },
            Setting::DecimalMark => match (notation.decimal_mark, self.numbers.proven()) {
                (Some(mark), proven) => {
                    self.numbers.either.is_some() && proven.is_some_and(|it| ['.', ','][it] != mark)
                }
                (None, proven) => proven != Some(0) && !self.numbers.samples().is_empty(),
            },
            _ if self.map.setting(setting).is_some() => false,
            Setting::AmountUnit => self.has_sums_without_unit(),
            Setting::DaysApplyTo => self.days_after_repayment.is_some(),
            Setting::CaptionDate => {
                self.kind == Kind::Loans && self.captions.dates.iter().any(|it| it.is_unexplained)
            }
        }
    }

    /// Whether amounts are sent, and some columns have no unit of their own.
    pub(crate) fn has_sums_without_unit(&self) -> bool {
        (self.has(Field::OverdueAmount) || self.has(Field::Balance))
            && self.columns().any(|it| it.is_sum() && it.unit.is_none())
    }

    /// Checks that the file is of the kind that the map was made for. `line` is that of its header.
    pub(crate) fn check(&self, file: &str, line: u64) -> Result<(), Error> {
        let (is_confirmed, mut changes) = (self.map.is_confirmed(), Mistakes::new(file));
        let new: Vec<_> = self
            .columns()
            .filter(|it| it.is_unread() && !self.map.guessed.columns.contains_key(&it.place.name))
            .map(|it| &it.place.name)
            .collect();
        let gone = if is_confirmed { self.gone() } else { self.lost_key().into_iter().collect() };
        if !is_confirmed && (gone.is_empty() || new.is_empty()) {
            return Ok(());
        }
        for (title, name) in gone {
            changes.add(
                line,
                format!("the header has changed: the map's column {title:?} ({name}) is missing"),
            );
        }
        for title in new.into_iter().map(|it| mask_identifiers(it)) {
            changes.add(line, format!("column {title:?} is not in the map"));
        }
        for column in self.columns().filter(|_| is_confirmed) {
            for code in column.used_codes() {
                let (title, text) = (&column.place.name, &code.text);
                if !code.is_in_map {
                    changes.add(
                        line,
                        format!("the value {text:?} of column {title:?} is not in the map"),
                    );
                } else if code.reading.lacks_days() && self.takes_days(column) {
                    changes.add(line, format!("neither the map nor a column gives days overdue for the status {text:?}"));
                }
            }
        }
        for setting in Setting::ALL.into_iter().filter(|it| is_confirmed && self.needs(*it)) {
            let message = match (setting.name(), self.map.setting(setting)) {
                (name, Some(value)) => {
                    format!("the file does not fit the map's {name} = {value:?}")
                }
                (name, None) => format!("the file needs {name}, which is not in the map"),
            };
            changes.add(line, message);
        }
        changes.or(()).map_err(Error::MapOutdated)
    }

    /// A draft's column of loan numbers, if other numbers would silently take its place.
    fn lost_key(&self) -> Option<(&str, &str)> {
        let mut drafted =
            self.map.guessed.columns.iter().map(|(title, it)| (title.as_str(), field_of(it)));
        let key = drafted.find(|it| Field::named(it.1).is_some_and(Field::is_loan_number))?;
        let is_there =
            |it: &Column| it.place.name == key.0 || it.field().is_some_and(Field::is_loan_number);
        (self.has(Field::Contract) && !self.columns().any(is_there)).then_some(key)
    }

    /// Whether a list may move this loan to another person without being a correction.
    pub(crate) fn may_move(&self, loan: &str) -> bool {
        // Such a number may count a customer's loans, while an unread column has the real one.
        let is_guessed = |it: &Column| {
            it.field() == Some(Field::Loan)
                && it.place.named_by.is_none()
                && folded(&it.place.title) != Field::Loan.name()
        };
        let is_doubtful = loan.parse().is_ok_and(|it: u8| it < 100)
            && self.columns().any(is_guessed)
            && self.columns().any(Column::is_unread);
        !self.map.is_confirmed() && !is_doubtful
    }
}

impl fmt::Display for Guesses {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let guessed =
            self.columns.iter().chain(&self.codes).map(|(it, name)| format!("{it:?} as {name}"));
        let unread = self.unread.iter().map(|it| format!("{it:?}"));
        f.write_str("no map is confirmed")?;
        for (label, list) in [
            ("guessed", guessed.collect::<Vec<_>>()),
            ("columns that are not read", unread.collect()),
        ] {
            if !list.is_empty() {
                write!(f, "; {label}: {}", list.join(", "))?;
            }
        }
        Ok(())
    }
}
