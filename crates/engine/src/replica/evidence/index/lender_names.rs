//! Recognises statements whose author is a lender where someone applied or borrowed. Only an
//! activity's issuer can resolve or withdraw it, so those statements reveal as much as the activity.

use interlock_record::{Entry, NEWEST_RULES, Statement};

use crate::ledger::rows::LogRow;
use crate::ledger::{Ledger, Result, number_key, row};
use crate::replica::evidence::index::targets::{TargetKind, target};
use crate::replica::step::journal::JournalEvent;

/// Whether a statement is an activity, or refers to something that may be one.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn statement_names_lender(ledger: &dyn Ledger, statement: &Statement) -> Result<bool> {
    let Some(id) = statement.target() else {
        return Ok(matches!(statement, Statement::Activity(_)));
    };
    // An activity is unknown both before it arrives and after it has expired.
    Ok(target(ledger, id)?
        .is_none_or(|it| matches!(it.kind, TargetKind::Activity | TargetKind::Missing)))
}

/// Whether the feed in a journal event may be that of a lender where someone applied or borrowed.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn event_names_lender(ledger: &dyn Ledger, event: &JournalEvent) -> Result<bool> {
    // With a subject, these are about a flag or a cure.
    let JournalEvent::Statement {
        kind: "withdraw" | "dispute" | "resolve",
        subject: None,
        place,
        ..
    } = event
    else {
        return Ok(false);
    };
    let Some(log) = row::<LogRow>(ledger, &number_key(place.arrival))? else {
        return Ok(true);
    };
    let record = log.verified()?;
    let bytes = record
        .signed()
        .body
        .get(place.index as usize)
        .and_then(Entry::statement);
    let statement =
        bytes.and_then(|bytes| Statement::decode(bytes, NEWEST_RULES, record.header().time).ok());
    statement.map_or(Ok(true), |it| statement_names_lender(ledger, &it))
}
