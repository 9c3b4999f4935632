//! Looking a statement up by its id. The ledger stores only where the statement is; its content is
//! read from its record, so that erasing it there is enough.

use interlock_record::{
    Entry, FeedId, NEWEST_RULES, Position, SALT_BYTES, Statement, StatementId, StoredEntry,
    SubjectTag,
};

use crate::ledger::rows::{EncodedLogRow, MissingContentRow};
use crate::ledger::{
    Column, Ledger, Result, hole_key, number_key, place_of_target, row, target_key, target_prefix,
};
use crate::replica::step::work::Work;

/// What kind of statement an id refers to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TargetKind {
    Flag,
    Cure,
    Activity,
    /// Another kind: only an `Erase` may refer to it.
    Other,
    /// Its content has not arrived.
    Missing,
    /// Its content is destroyed.
    Destroyed,
}

/// The statement that an id refers to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Target {
    /// The key of its row.
    pub key: Vec<u8>,
    pub position: Position,
    pub kind: TargetKind,
    /// The subject that it concerns, where that is known.
    pub subject: Option<SubjectTag>,
}

impl Target {
    pub(crate) const fn feed(&self) -> FeedId {
        self.position.feed_id()
    }
}

/// Finds a statement by its id, if its record has arrived.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub(crate) fn target(ledger: &dyn Ledger, id: StatementId) -> Result<Option<Target>> {
    let Some(KnownStatement {
        key,
        value,
        position,
        entry,
        ..
    }) = known_statement(ledger, id)?
    else {
        return Ok(None);
    };

    let (kind, subject) = if let Some(statement) = entry.statement() {
        of_content(statement, position, &value)
    } else {
        let feed = position.feed_id();
        let hole = hole_key(feed, position.sequence, position.index);
        let is_missing = row::<MissingContentRow>(ledger, &hole)?.is_some();
        let kind = if is_missing {
            TargetKind::Missing
        } else {
            TargetKind::Destroyed
        };
        (kind, None)
    };

    Ok(Some(Target {
        key,
        position,
        kind,
        subject,
    }))
}

/// A statement's row, and its record.
pub(crate) struct KnownStatement {
    pub key: Vec<u8>,
    pub value: Vec<u8>,
    pub position: Position,
    entry: Entry,
    /// Its sealed case number; empty if its record has none.
    pub sealed_case: Vec<u8>,
    pub log: EncodedLogRow,
}

impl KnownStatement {
    /// The salt and the bytes, unless they are missing or destroyed.
    pub(crate) fn kept(&self) -> Option<([u8; SALT_BYTES], &[u8])> {
        match &self.entry {
            Entry::Kept { salt, statement } => Some((*salt, statement)),
            Entry::Erased { .. } => None,
        }
    }
}

/// Finds a statement by its id, if its record has arrived.
pub(crate) fn known_statement(
    ledger: &dyn Ledger,
    id: StatementId,
) -> Result<Option<KnownStatement>> {
    for (key, value) in ledger.prefix(Column::Targets, target_prefix(&id))? {
        let Some((arrival, index)) = place_of_target(&key) else {
            continue;
        };
        let Some(stored) = ledger.get(Column::Log, &number_key(arrival))? else {
            continue;
        };
        let log = EncodedLogRow::new(stored)?;
        let Some((
            StoredEntry {
                id: found,
                position,
                entry,
            },
            sealed_case,
        )) = log.entry(index)?
        else {
            continue;
        };

        // Another statement may have an id with the same prefix.
        if found == id {
            return Ok(Some(KnownStatement {
                key,
                value,
                position,
                entry,
                sealed_case,
                log,
            }));
        }
    }
    Ok(None)
}

/// The subject that a statement concerns, if that is known.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn subject_of(ledger: &dyn Ledger, id: StatementId) -> Result<Option<SubjectTag>> {
    Ok(target(ledger, id)?.and_then(|target| target.subject))
}

/// The kind of a statement and its subject. For a dispute, which has no subject of its own, the
/// subject is the row's `value`.
fn of_content(
    statement: &[u8],
    position: Position,
    value: &[u8],
) -> (TargetKind, Option<SubjectTag>) {
    // It was decoded under the charter's rules when it was accepted; here any version of the rules
    // gives the same result.
    match Statement::decode(statement, NEWEST_RULES, position.time) {
        Ok(Statement::Flag(flag)) => (TargetKind::Flag, Some(flag.subject)),
        Ok(Statement::Cure(cure)) => (TargetKind::Cure, Some(cure.subject)),
        Ok(Statement::Activity(activity)) => (TargetKind::Activity, Some(activity.subject)),
        Ok(Statement::Receipt(receipt)) => (TargetKind::Other, Some(receipt.subject)),
        _ => (TargetKind::Other, SubjectTag::from_slice(value)),
    }
}

/// Stores where a statement is. `subject`: whom it concerns, for statements that do not contain it.
pub(crate) fn put_target(
    id: StatementId,
    (arrival, index): (u64, u32),
    subject: Option<SubjectTag>,
    work: &mut Work<'_>,
) {
    let key = target_key(id, arrival, index);
    match subject {
        Some(subject) => work.draft.put_subject(Column::Targets, key, subject),
        None => work.draft.put_key(Column::Targets, key),
    }
}
