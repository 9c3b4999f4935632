//! The journal in the ledger. Accepted statements are in the log, so the journal only stores where:
//! one row covers several statements of a record that have the same kind. A row may also be a
//! batch of other entries (`batch`). Its key is the number of the last entry in it.

mod batch;
mod event;
mod floor;
mod local_event;

pub use batch::journal_row;
pub use event::{DecidedMeasure, JournalEntry, JournalEvent};
pub use floor::{JournalFloor, journal_floor};
pub use local_event::{DisputeEnd, LocalEvent};

use std::collections::BTreeMap;

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{
    Entry, NEWEST_RULES, Statement, StatementId, SubjectTag, Time, VerifiedRecord, statement_id,
};

use crate::ledger::rows::{JournalRow, LogRow, StoredRow as _, WrongfulRow};
use crate::ledger::{Column, Draft, Ledger, LedgerError, Result, number_key, number_of_key, row};
use crate::replica::step::journal::batch::MAX_BATCHED_ENTRIES;
use crate::replica::step::journal::event::{BATCH, INERT, STATEMENT, kind_of};

/// Where a statement is in this node's log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LogPlace {
    /// The arrival number of its record.
    pub arrival: u64,
    /// Its index there.
    pub index: u32,
}

/// Which entries to read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EntryFilter {
    /// All of them.
    All,
    /// Only entries other than accepted statements: no record is read for them.
    Changes,
}

/// Entries of the journal, in order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct JournalPage {
    /// The entries.
    pub entries: Vec<JournalEntry>,
    /// The number of the last entry that was read, even if the filter dropped it; 0: there was
    /// none.
    pub through: u64,
}

/// At most `most` entries from number `from` on. Entries that the filter drops count towards `most`.
///
/// # Errors
/// [`LedgerError::JournalTrimmed`] if retention has removed entry `from`, or another fault.
pub fn read_journal(
    ledger: &dyn Ledger,
    from: u64,
    most: usize,
    filter: EntryFilter,
) -> Result<JournalPage> {
    let mut page = JournalPage::default();
    let mut reader = StatementReader { ledger, last: None };
    let from = from + u64::from(mutated(Mutant::CursorOffByOne) && from > 1);

    // Stop at the row that holds the last wanted entry, because a row may be a large batch.
    let last_wanted = number_key(from.max(1).saturating_add(most as u64) - 1);
    let last_row = ledger.range_from(Column::Journal, &last_wanted, 1)?.pop();
    let end = last_row.and_then(|(key, _)| number_of_key(&key)?.checked_add(1));
    let end = number_key(end.unwrap_or(u64::MAX));
    let rows = ledger.range(Column::Journal, &number_key(from), &end, most)?;

    // Check the floor only after reading the rows, since the writer may have trimmed them meanwhile.
    let starts_at_from = rows
        .first()
        .is_some_and(|(key, _)| number_of_key(key) == Some(from));
    if !starts_at_from {
        let first = journal_floor(ledger)?.through + 1;
        if from.max(1) < first {
            return Err(LedgerError::JournalTrimmed { first });
        }
    }

    for (key, value) in rows {
        let last = number_of_key(&key).unwrap_or_default();
        let row = JournalRow::decode(&value)?;
        if row.is_whole() {
            page.entries.push(JournalEntry::from_row(last, &row)?);
        } else if row.kind == BATCH {
            for (number, row) in row.unbatched(last)?.iter().filter(|it| it.0 >= from) {
                if page.entries.len() >= most {
                    return Ok(page);
                }
                page.entries.push(JournalEntry::from_row(*number, row)?);
                page.through = *number;
            }
        } else if filter == EntryFilter::All {
            for number in row.first(last).max(from)..=last {
                if page.entries.len() >= most {
                    return Ok(page);
                }
                page.entries.push(reader.statement(number, last, &row)?);
                page.through = number;
            }
        }
        page.through = last;
        if page.entries.len() >= most {
            break;
        }
    }
    Ok(page)
}

/// As [`read_journal`], but skips entries that retention has removed. For readers that need only
/// recent entries, or that report the [`journal_floor`] with their result.
///
/// # Errors
/// [`LedgerError`].
pub fn read_retained_journal(
    ledger: &dyn Ledger,
    mut from: u64,
    most: usize,
    filter: EntryFilter,
) -> Result<JournalPage> {
    loop {
        match read_journal(ledger, from, most, filter) {
            Err(LedgerError::JournalTrimmed { first }) => from = first,
            page => return page,
        }
    }
}

impl JournalRow {
    /// The number of the first entry in a row with the key `last`.
    pub fn first(&self, last: u64) -> u64 {
        if self.is_whole() {
            last
        } else {
            last + 1 - self.count.clamp(1, last.max(1))
        }
    }

    /// How many entries the row covers.
    pub fn entries(&self) -> u64 {
        if self.is_whole() {
            1
        } else {
            self.count.max(1)
        }
    }

    /// Whether the row is one whole entry. Otherwise it is a batch, or covers statements, which are read from the
    /// log.
    pub fn is_whole(&self) -> bool {
        !matches!(self.kind, STATEMENT | INERT | BATCH)
    }

    /// Whether it covers the statement at this place.
    pub(crate) fn covers(&self, place: LogPlace) -> bool {
        let index = u64::from(place.index);
        let first = u64::from(self.index);
        matches!(self.kind, STATEMENT | INERT)
            && self.arrivals == place.arrival
            && (first..first + self.count).contains(&index)
    }
}

/// Reads entries of statements from the log, each record once.
struct StatementReader<'a> {
    ledger: &'a dyn Ledger,
    last: Option<(u64, VerifiedRecord)>,
}

impl StatementReader<'_> {
    /// Entry `number` of the row with the key `last`.
    fn statement(&mut self, number: u64, last: u64, row: &JournalRow) -> Result<JournalEntry> {
        let corrupt = || LedgerError::corrupt(Column::Journal, format!("entry {number}"));

        let index = u64::from(row.index) + number - row.first(last);
        let index = u32::try_from(index).map_err(|_| corrupt())?;
        let record = self.record(row.arrivals)?.ok_or_else(corrupt)?;
        let id: StatementId = statement_id(&record.id(), index);
        let feed = record.header().feed;
        let sequence = record.header().sequence;
        let place = LogPlace {
            arrival: row.arrivals,
            index,
        };

        let event = if row.kind == INERT {
            JournalEvent::Inert {
                code: row.code.clone(),
                id,
                feed,
                sequence,
                place,
            }
        } else {
            let kind = kind_of(&row.code).ok_or_else(corrupt)?;
            // The row has a subject only for kinds of statement that do not contain theirs.
            let named = SubjectTag::from_slice(&row.subject);
            let subject = named.or_else(|| subject_at(record, index));
            JournalEvent::Statement {
                kind,
                id,
                subject,
                feed,
                sequence,
                place,
            }
        };

        let recorded_at = Time::from_micros(row.recorded_at).ok_or_else(corrupt)?;
        Ok(JournalEntry {
            number,
            recorded_at,
            event,
            simulated: row.simulated,
            ended: None,
            wrongful: Vec::new(),
        })
    }

    fn record(&mut self, arrival: u64) -> Result<Option<&VerifiedRecord>> {
        if self.last.as_ref().is_none_or(|(of, _)| *of != arrival) {
            let log = row::<LogRow>(self.ledger, &number_key(arrival))?;
            let record = log.map(|log| log.verified()).transpose()?;
            self.last = record.map(|record| (arrival, record));
        }
        Ok(self.last.as_ref().map(|(_, record)| record))
    }
}

/// The subject that a statement contains, unless it was erased.
fn subject_at(record: &VerifiedRecord, index: u32) -> Option<SubjectTag> {
    let bytes = record
        .signed()
        .body
        .get(index as usize)
        .and_then(Entry::statement)?;
    Statement::decode(bytes, NEWEST_RULES, record.header().time)
        .ok()?
        .subject()
}

/// Numbers events and writes them, each with the wrongful measures under its number. `last` is the number of the last
/// entry, before and after.
pub(crate) fn append(
    draft: &mut Draft<'_>,
    (events, wrongful): (
        impl Iterator<Item = JournalEvent>,
        &mut BTreeMap<u64, Vec<WrongfulRow>>,
    ),
    last: &mut u64,
    (now, simulated): (Time, bool),
) {
    let mut events = events.peekable();
    let mut next_row = |event: &JournalEvent, last: &mut u64| {
        *last += 1;
        JournalRow {
            simulated,
            wrongful: wrongful.remove(last).unwrap_or_default(),
            ..event.to_row(now)
        }
    };

    while let Some(event) = events.next() {
        let mut row = next_row(&event, last);
        if event.may_be_batched() && events.peek().is_some_and(JournalEvent::may_be_batched) {
            row = row.into_batch();
            while row.count < MAX_BATCHED_ENTRIES
                && let Some(next) = events.next_if(JournalEvent::may_be_batched)
            {
                row.push(&next_row(&next, last));
            }
        }

        let mut before = event;
        while let Some(next) = events.next_if(|next| before.shares_row_with(next)) {
            before = next;
            row.count += 1;
            *last += 1;
        }
        draft.put(number_key(*last), &row);
    }
}

impl JournalEvent {
    /// Whether the next event is of the same kind and about the next statement of the same record,
    /// so that both share a row.
    fn shares_row_with(&self, next: &Self) -> bool {
        let follows = |one: &LogPlace, other: &LogPlace| {
            (one.arrival, one.index + 1) == (other.arrival, other.index)
        };
        match (self, next) {
            (
                Self::Statement { kind, place, .. },
                Self::Statement {
                    kind: next_kind,
                    place: next,
                    ..
                },
            ) => kind == next_kind && contains_subject(kind) && follows(place, next),
            (
                Self::Inert { code, place, .. },
                Self::Inert {
                    code: next_code,
                    place: next,
                    ..
                },
            ) => code == next_code && follows(place, next),
            _ => false,
        }
    }
}

/// Whether statements of this kind contain their subject.
pub(crate) fn contains_subject(kind: &str) -> bool {
    matches!(kind, "flag" | "cure" | "receipt")
}
