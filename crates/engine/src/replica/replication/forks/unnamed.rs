//! After a start, finds the feeds whose heads this node has yet to name in a `Seen` statement.
//! Otherwise the last records of a quiet feed might never become final.

use interlock_record::{FeedId, MemberId, Statement, Time};
use interlock_rules::charter::Charters;

use crate::ledger::rows::SeenRow;
use crate::ledger::{Ledger, Result, row, seen_key};
use crate::replica::step::heads::{Heads, verified_at};

/// A feed with more unnamed records is named without reading them, which is harmless.
const MAX_RECORDS_READ: u64 = 8;

/// The feeds of other members with records that `member` should name and has not, each with the
/// time of the first such record.
pub(crate) fn unnamed_feeds(
    ledger: &dyn Ledger,
    charters: &Charters,
    heads: &Heads,
    member: MemberId,
) -> Result<Vec<(FeedId, Time)>> {
    let mut unnamed = Vec::new();
    for (feed, head) in heads.all().iter().filter(|(feed, _)| feed.member != member) {
        let seen = row::<SeenRow>(ledger, &seen_key(*feed, member))?.unwrap_or_default();
        let named = seen
            .heads
            .iter()
            .map(|mark| mark.sequence)
            .max()
            .unwrap_or(0);

        for sequence in named.saturating_add(1)..=head.sequence {
            let Some(record) = verified_at(ledger, *feed, sequence)? else {
                break;
            };
            let time = record.header().time;

            // Records with nothing but `Seen` statements are not named, or naming would never end.
            let needs_naming = |statement| matches!(statement, Ok(statement) if !matches!(statement, Statement::Seen(_)));
            if head.sequence - named > MAX_RECORDS_READ
                || record
                    .statements(charters.rules_at(time))
                    .any(|(.., it)| needs_naming(it))
            {
                unnamed.push((*feed, time));
                break;
            }
        }
    }
    Ok(unnamed)
}
