//! A decision explained for staff, in one language and time zone: first what applies and why, then
//! the calculation, then the ids. The wording comes from the catalogue; layout is up to the caller.

mod activity;
mod sections;
mod summary;

use interlock_i18n::{Language, Message, msg};
use interlock_record::{Measure, Span, Time};
use jiff::Timestamp;
pub use jiff::tz::TimeZone;

pub use self::activity::{check_notes, shared_counts};
pub use self::sections::percent;
pub use self::summary::activity_reason;
use crate::view::{ExplanationView, FlagView, Term, group_periods};

/// An [`ExplanationView`] as sentences and tables.
///
/// All strings are plain text and may contain user input: escape them for a terminal or for HTML.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explanation {
    /// The measure that this member enforces.
    pub headline: String,
    /// Its period and reasons, the consortium's decision, and the previous measure.
    pub summary: Vec<String>,
    /// Caveats, such as an open dispute or stale data.
    pub notes: Vec<String>,
    /// The details, in reading order.
    pub sections: Vec<Section>,
    /// When the node answered, and the time zone of all times.
    pub as_of: String,
    /// Set if the node reports a problem with its clock.
    pub clock_warning: Option<String>,
}

/// A titled part of an explanation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Section {
    /// What it is about, independent of the language.
    pub topic: Topic,
    /// Its heading.
    pub title: String,
    /// Its content.
    pub body: Body,
}

/// What a section is about. Each topic occurs at most once.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Topic {
    /// The flags on the borrower.
    Flags,
    /// How each flag's points are calculated.
    Points,
    /// The thresholds of each measure.
    Rules,
    /// Counted applications and loans.
    Activities,
    /// The counts and met rules of this member's latest check.
    LastCheck,
    /// The other users of that application's phones, cards and devices.
    SharedIdentifiers,
    /// Past and planned changes of the consortium's decision.
    Changes,
    /// Manual actions at this member.
    Actions,
    /// The ids of the borrower and the flags.
    Ids,
}

/// The content of a section.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Body {
    /// The title says everything.
    Empty,
    /// A table with at least one row.
    Table {
        /// The columns, from left to right.
        columns: Vec<Column>,
        /// The rows, each with one cell per column.
        rows: Vec<Vec<String>>,
    },
    /// Pairs of a time and what happened then.
    Events(Vec<(String, String)>),
    /// Pairs of a label and an id. People copy the ids, so do not wrap or truncate them.
    Ids(Vec<(String, String)>),
}

/// A table column.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Column {
    /// Its heading, which may be empty.
    pub title: String,
    /// What its cells hold.
    pub kind: ColumnKind,
}

/// What the cells of a column hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ColumnKind {
    /// Text to show in full.
    Text,
    /// Numbers, best aligned right.
    Number,
    /// Text that may be truncated to fit.
    Prose,
}

impl Explanation {
    /// Explains `account` in `language`, with all times in `zone`.
    pub fn new(account: &ExplanationView, language: Language, zone: &TimeZone) -> Self {
        let rows = account.flags.iter().map(|flag| vec![flag]).collect();
        Self::write(&Writer {
            account,
            rows,
            lists: Lists::Full,
            language,
            zone,
        })
    }

    /// As [`Self::new`], but each [period](group_periods) has one row, with the id of its last flag.
    /// A long list of absent members is shortened.
    pub fn with_periods(account: &ExplanationView, language: Language, zone: &TimeZone) -> Self {
        let rows = group_periods(&account.flags, |flag| flag);
        Self::write(&Writer {
            account,
            rows,
            lists: Lists::Shortened,
            language,
            zone,
        })
    }

    fn write(writer: &Writer<'_>) -> Self {
        let render = |message: Message| message.text(writer.language);
        Self {
            headline: render(writer.headline()),
            summary: writer.summary().into_iter().map(render).collect(),
            notes: writer
                .notes()
                .into_iter()
                .chain(writer.missing_tags())
                .map(render)
                .collect(),
            sections: writer.sections(),
            as_of: render(writer.as_of()),
            clock_warning: writer.clock_warning().map(render),
        }
    }
}

/// Shown in place of a missing value.
const ABSENT: &str = "-";

/// How long lists of members are written.
#[derive(PartialEq, Eq)]
enum Lists {
    Full,
    Shortened,
}

struct Writer<'a> {
    account: &'a ExplanationView,
    /// The flags of each numbered row. No row is empty.
    rows: Vec<Vec<&'a FlagView>>,
    lists: Lists,
    language: Language,
    zone: &'a TimeZone,
}

impl Writer<'_> {
    /// The number and the last flag of each row.
    fn numbered(&self) -> impl Iterator<Item = (u32, &FlagView)> {
        (1..).zip(self.rows.iter().filter_map(|row| row.last().copied()))
    }

    /// The number of the first row with such a flag.
    fn number_of(&self, is_wanted: impl Fn(&FlagView) -> bool) -> Option<u32> {
        let mut rows = (1..).zip(&self.rows);
        rows.find(|(_, row)| row.iter().copied().any(&is_wanted))
            .map(|(number, _)| number)
    }

    fn minute(&self, at: Time) -> String {
        local_time(at, self.zone, "%Y-%m-%d %H:%M")
    }

    fn minute_or_dash(&self, at: Option<Time>) -> String {
        at.map_or_else(|| ABSENT.to_owned(), |at| self.minute(at))
    }
}

fn name(measure: Term<Measure>) -> Message {
    msg!(measure, measure)
}

/// Formats with `strftime`. The last day of the year 9999 is beyond the range of time zones, and stays in UTC.
pub fn local_time(at: Time, zone: &TimeZone, format: &str) -> String {
    match Timestamp::from_microsecond(at.micros()) {
        Ok(at) => at
            .to_zoned_datetime(zone.clone())
            .strftime(format)
            .to_string(),
        Err(_) => at.to_string(),
    }
}

/// A duration in the largest unit that divides it.
pub fn duration(span: Span) -> Message {
    match (span.micros() / 1_000_000, span.micros() % 1_000_000) {
        (0, 0) => msg!(seconds, count = 0),
        (seconds, 0) if seconds % 86_400 == 0 => msg!(days, count = seconds / 86_400),
        (seconds, 0) if seconds % 3_600 == 0 => msg!(hours, count = seconds / 3_600),
        (seconds, 0) if seconds % 60 == 0 => msg!(minutes, count = seconds / 60),
        (seconds, 0) => msg!(seconds, count = seconds),
        _ => Message::verbatim(span.to_string()),
    }
}

#[cfg(test)]
mod tests;
