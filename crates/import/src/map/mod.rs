//! The map file: how one lender's export is read.

mod code;
mod column;
mod field;
mod kind;
mod named;
mod notation;
mod parse;
mod save;
mod setting;
mod terms;

use std::collections::BTreeMap;

use interlock_tables::{HiddenRows, Options, Zone};
use sha2::{Digest as _, Sha256};

pub use self::code::{BLANK, CodeMeaning, Status};
pub(crate) use self::code::{
    CellReading, Codes, Fact, Grade, REFUSE, Role, look_up, look_up_phrases,
};
pub(crate) use self::column::{ColumnMap, SheetMap, ValueGuess};
pub(crate) use self::field::{Field, Qualifier, Qualifiers, field_of};
pub use self::kind::Kind;
pub(crate) use self::kind::LOAN_CHECKS;
pub(crate) use self::notation::{
    DateOrder, Notation, NotationSamples, Sample, Symbol, Unit, band_start, bucket,
    has_foreign_month, is_figure, is_foreign_date, is_grouped_number,
};
pub use self::save::SavedMap;
pub(crate) use self::save::ToDo;
pub(crate) use self::setting::NOT_COMPLETE;
pub use self::setting::{Setting, Sharing};
pub use self::terms::TermKind;
pub(crate) use self::terms::{NEUTRAL, SAME_UNIT, SHEET};

/// The newest version of the format. A map without a number has version 1.
const VERSION: i64 = 2;
/// In place of a column's name, says that a title is deliberately not read.
pub(crate) const IGNORE: &str = "ignore";

/// How a file is read. The default serves only files with our own titles and codes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Map {
    /// The sheets to read, in order.
    pub sheets: Vec<String>,
    /// The zone of times without an offset. Default: the node's.
    pub time_zone: Option<Zone>,
    /// Whether hidden rows are read instead of skipped.
    pub read_hidden_rows: bool,
    /// The titles of columns that are deliberately not read.
    pub ignore: Vec<String>,
    /// The field that each title stands for, followed by any qualifiers.
    pub columns: BTreeMap<String, String>,
    /// The meanings of the status column's values, whatever its title.
    pub(crate) status: Codes,
    /// The meanings of the values under each title.
    pub(crate) codes: BTreeMap<String, Codes>,
    /// The titles whose amounts have a unit of their own.
    pub(crate) units: BTreeMap<String, Unit>,
    /// The meanings of months, captions and symbols. They count only once the map is confirmed.
    pub(crate) terms: BTreeMap<(TermKind, String), &'static str>,
    /// How many digits the largest overdue amount had when the map was made.
    pub(crate) amount_digits: Option<u8>,
    pub(crate) guessed: GuessedEntries,
    settings: BTreeMap<Setting, String>,
    is_confirmed: bool,
}

/// The entries that a draft proposes. Until they are confirmed, each file is guessed anew.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct GuessedEntries {
    pub columns: BTreeMap<String, String>,
    pub settings: BTreeMap<Setting, String>,
    /// Whether the map is being saved as a draft, even if that has nothing to guess.
    pub is_draft: bool,
}

impl Map {
    /// Whether a person has confirmed it. It is then the only source of meaning for titles and codes.
    pub const fn is_confirmed(&self) -> bool {
        self.is_confirmed
    }

    /// The zone of a map that [`Source::localised`](crate::Source::localised) has completed.
    pub(crate) fn zone(&self) -> &Zone {
        static UTC: Zone = Zone::UTC;
        self.time_zone.as_ref().unwrap_or(&UTC)
    }

    /// Each title with its field and qualifiers, or with `ignore`.
    pub(crate) fn entries(&self) -> impl Iterator<Item = (&str, &str)> {
        let read = self
            .columns
            .iter()
            .map(|(title, entry)| (title.as_str(), entry.as_str()));
        read.chain(self.ignore.iter().map(|title| (title.as_str(), IGNORE)))
    }

    fn entry(&self, title: &str) -> Option<&str> {
        self.entries().find(|it| it.0 == title).map(|it| it.1)
    }

    pub(crate) fn assign(&mut self, title: &str, entry: &str) {
        self.columns.remove(title);
        self.ignore.retain(|it| it != title);
        if entry == IGNORE {
            self.ignore.push(title.to_owned());
        } else {
            self.columns.insert(title.to_owned(), entry.to_owned());
        }
    }

    pub(crate) fn remove(&mut self, title: &str) {
        self.columns.remove(title);
        self.ignore.retain(|it| it != title);
        self.codes.remove(title);
        self.units.remove(title);
    }

    /// Accepts the guesses that no answer replaces.
    pub(crate) fn confirm(&mut self) {
        let GuessedEntries {
            columns, settings, ..
        } = std::mem::take(&mut self.guessed);
        for (title, entry) in columns {
            if self.entry(&title).is_none() {
                self.assign(&title, &entry);
            }
        }
        for (setting, value) in settings {
            self.settings.entry(setting).or_insert(value);
        }
        self.ignore.sort_unstable();
        self.ignore.dedup();
        self.is_confirmed = true;
    }

    /// A column's own codes, together with those under `[status]` if they apply to its field.
    pub(crate) fn codes_of(&self, field: Option<Field>, mut codes: Codes) -> Codes {
        if field == Some(Field::Status) {
            codes.retain(|text, own| {
                look_up(&self.status, text).is_none_or(|it| it == CodeMeaning::of(own.code))
            });
        }
        for (text, meaning) in &self.status {
            let meaning = match (field, meaning.code) {
                (Some(Field::Status), _) => *meaning,
                // A word that says that the loan runs may stand in place of a repayment date.
                (Some(Field::ClosedAt), "RUNNING" | "CURRENT") => CodeMeaning::of("RUNNING"),
                _ => continue,
            };
            codes.entry(text.clone()).or_insert(meaning);
        }
        codes
    }

    pub(crate) fn options(&self) -> Options {
        let mut titles: Vec<_> = self
            .columns
            .iter()
            .map(|(title, it)| (title.clone(), field_of(it).to_owned()))
            .collect();
        // Of several counts of days overdue, the largest is reported.
        for (_, name) in titles
            .iter_mut()
            .filter(|(_, name)| name == "days_overdue")
            .skip(1)
        {
            Field::OtherDays.name().clone_into(name);
        }
        Options {
            sheets: self.sheets.clone(),
            titles,
            ignored: self.ignore.clone(),
            lists_all_titles: self.is_confirmed,
            has_decimal_comma: self.notation().decimal_mark == Some(','),
            hidden_rows: if self.read_hidden_rows {
                HiddenRows::Read
            } else {
                HiddenRows::Skip
            },
            ..Options::default()
        }
    }
}

/// Identifies a guess as it was drafted, so that an edit can be told from it.
pub(crate) fn fingerprint(key: &str, value: &str) -> String {
    interlock_record::hex(&Sha256::digest(format!("{key}\n{value}"))[..3])
}
