//! Records that are void because a charter version retires their feed at an earlier record.

use std::collections::BTreeMap;

use interlock_record::{FeedId, MemberId, NEWEST_RULES, Statement, Time};
use interlock_rules::charter::Charter;
use interlock_types::loss::MAX_VOIDED_RECORDS;

use crate::ledger::rows::RequestRow;
use crate::ledger::{Ledger, Result};
use crate::replica::step::heads::verified_at;

/// A record after the end of its feed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VoidedRecord {
    /// Its sequence number.
    pub sequence: u64,
    /// When it was signed.
    pub time: Time,
    /// The number of statements of each kind.
    pub statements: BTreeMap<&'static str, u32>,
}

/// The first records that are void if `feed` ends at `last`. Records with only `Seen` statements are
/// skipped: an idle node writes them too, and no caller relies on them.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn voided_records(ledger: &dyn Ledger, feed: FeedId, last: u64) -> Result<Vec<VoidedRecord>> {
    let mut records = Vec::new();
    let mut sequence = last.saturating_add(1);
    while records.len() < MAX_VOIDED_RECORDS
        && let Some(record) = verified_at(ledger, feed, sequence)?
    {
        let mut statements = BTreeMap::new();
        for statement in record
            .statements(NEWEST_RULES)
            .filter_map(|(.., it)| it.ok())
        {
            if !matches!(statement, Statement::Seen(_)) {
                *statements.entry(statement.kind()).or_default() += 1;
            }
        }

        if !statements.is_empty() {
            records.push(VoidedRecord {
                sequence,
                time: record.header().time,
                statements,
            });
        }
        sequence += 1;
    }
    Ok(records)
}

/// Whether the record that answered one of `member`'s requests is void.
pub(crate) fn is_request_voided(
    request: &RequestRow,
    member: MemberId,
    charter: &Charter,
    ledger: &dyn Ledger,
) -> Result<bool> {
    // The row does not name the feed; the record's time identifies it.
    for (feed, last) in charter.retired_feeds() {
        if feed.member == member
            && request.sequence > last
            && let Some(record) = verified_at(ledger, feed, request.sequence)?
            && record.header().time.micros() == request.time
        {
            return Ok(true);
        }
    }
    Ok(false)
}
