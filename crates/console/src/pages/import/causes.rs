//! Words for staff why a file or a row is not accepted, and groups the rows with similar causes.

use std::collections::{HashMap, HashSet};

use interlock_i18n::{Language, Message, msg};
use interlock_import::{Error, Kind, RowOutcome, Rows, field_label, shown};
use interlock_tables::{Cause, CauseKind, Place};
use jiff::tz::TimeZone;

use crate::words;

/// The notes on a file that say no more than the counts of rows do.
const COUNTED: [CauseKind; 4] = [
    CauseKind::HiddenRows,
    CauseKind::NobodyRemoved,
    CauseKind::RefusedRows,
    CauseKind::SkippedLoansCount,
];

/// How the rows of a group are labelled, in the order in which they are listed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Fate {
    Refused,
    Warning,
    Waiting,
    Skipped,
}

/// The rows of a sheet that share a fate and a class of cause.
pub(super) struct Group<'a> {
    pub fate: Fate,
    pub sheet: Option<&'a str>,
    /// The cause of the first row.
    pub cause: &'a Cause,
    /// In order.
    pub lines: Vec<u32>,
    /// The different causes, without their details.
    causes: HashSet<Cause>,
}

impl Fate {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Refused => "REFUSED",
            Self::Warning => "WARNING",
            Self::Waiting => "WAITING",
            Self::Skipped => "SKIPPED",
        }
    }
}

impl Group<'_> {
    /// Whether the first row's text is true of all. It may name lines or a time of its own.
    pub(super) fn is_uniform(&self) -> bool {
        let text = |cause| message(cause).text(Language::English);
        let first = text(self.cause);
        self.causes.iter().all(|it| text(it) == first)
    }
}

/// Refused rows first, then the most frequent causes.
pub(super) fn groups(rows: &Rows) -> Vec<Group<'_>> {
    let mut groups = Vec::new();
    let mut places = HashMap::new();
    for remark in rows.remarks() {
        let fate = match remark.fate {
            RowOutcome::Refused => Fate::Refused,
            RowOutcome::Applied | RowOutcome::Unchanged => Fate::Warning,
            RowOutcome::Skipped if remark.cause.is(CauseKind::Waiting) => Fate::Waiting,
            RowOutcome::Skipped => Fate::Skipped,
        };
        let key = (fate, remark.sheet, remark.cause.class());
        let place = *places.entry(key).or_insert_with(|| {
            groups.push(Group {
                fate,
                sheet: remark.sheet,
                cause: remark.cause,
                lines: Vec::new(),
                causes: HashSet::new(),
            });
            groups.len() - 1
        });
        groups[place].lines.extend(remark.lines);
        groups[place].causes.insert(remark.cause.general());
    }

    for group in &mut groups {
        group.lines.sort_unstable();
    }
    groups.sort_by_key(|it| (it.fate, std::cmp::Reverse(it.lines.len())));
    groups
}

/// Why a whole file is not accepted.
pub(super) fn of_file(error: &Error) -> Vec<Message> {
    let Error::File(errors) = error else {
        return vec![msg!(ui_import_problem, problem = "FAILED")];
    };
    errors.listed.iter().map(|it| message(&it.cause)).collect()
}

/// For a cause that names no time, such as that of a whole file.
pub(super) fn message(cause: &Cause) -> Message {
    in_zone(cause, &TimeZone::UTC)
}

/// A sentence for each of a cause's statements.
pub(super) fn in_zone(cause: &Cause, zone: &TimeZone) -> Message {
    let statements = cause.statements(zone).into_iter();
    words::sentences(statements.map(|(place, statement)| placed(place, statement.into_sentence())))
        .unwrap_or_else(|| Message::verbatim(""))
}

/// A note on the whole file, unless the counts of rows say the same.
pub(super) fn note(cause: &Cause, zone: &TimeZone) -> Option<Message> {
    (!COUNTED.contains(&cause.kind())).then(|| in_zone(cause, zone))
}

fn placed(place: &Place, value: Message) -> Message {
    let title = |title: &str| Message::verbatim(shown(title));
    let name = match place {
        Place::Whole => return value,
        Place::Pair(one, other) => {
            let first = msg!(
                ui_import_contradiction,
                one = title(one),
                other = title(other)
            );
            return msg!(ui_sentences, first, next = value);
        }
        Place::Column(name) | Place::Identifier(name) | Place::Cell(name) => {
            known_field(name).unwrap_or_else(|| title(name))
        }
        Place::Lines(lines) => Message::clone(lines),
    };
    msg!(ui_import_pair, name, value)
}

fn known_field(name: &str) -> Option<Message> {
    let mut columns = [Kind::Loans, Kind::Customers, Kind::Activity]
        .into_iter()
        .flat_map(Kind::columns);
    columns
        .find(|it| it.name.eq_ignore_ascii_case(name))
        .map(|it| field_label(it.name))
}

#[cfg(test)]
mod tests;
