//! Searching the log by issuer and content.

use std::collections::BTreeSet;

use interlock_record::{FeedId, Position, Recall, Release, Statement, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::recalls;

use crate::ledger::rows::{IndexRow, LogRow, StoredRow};
use crate::ledger::{
    Column, Ledger, LedgerError, Result, end_of_prefix, feed_key, index_key, number_key, row,
};
use crate::replica::step::heads::{record_at, verified_at};

/// How many rows of the index are read at once.
const ROWS_AT_ONCE: usize = 64;

/// What a search may still read and find. It ends after the record that reaches a limit.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SearchLimits {
    pub statements: u64,
    pub subjects: usize,
}

impl SearchLimits {
    pub(crate) const NONE: Self = Self {
        statements: u64::MAX,
        subjects: usize::MAX,
    };

    pub(crate) const fn are_reached(&self) -> bool {
        self.statements == 0 || self.subjects == 0
    }
}

/// What a search for the flags that a recall names has found.
#[derive(Debug, Default)]
pub(crate) struct RecalledSubjects {
    pub subjects: BTreeSet<SubjectTag>,
    /// The key in the index from which it goes on; none: it is complete.
    pub next: Option<Vec<u8>>,
}

/// Searches the records of the member that made a recall for flags that the recall names, from the key
/// `from` of the index on. `at` is the recall's position.
pub(crate) fn recalled_subjects(
    (recall, at): (&Recall, Position),
    from: &[u8],
    limits: &mut SearchLimits,
    charters: &Charters,
    ledger: &dyn Ledger,
) -> Result<RecalledSubjects> {
    // The index is sorted by member, feed and sequence.
    let mut next = at.member.padded().as_slice().max(from).to_vec();
    let end = end_of_prefix(at.member.padded());
    let mut found = RecalledSubjects::default();
    'rows: loop {
        let rows = ledger.range(Column::Index, &next, &end, ROWS_AT_ONCE)?;
        if rows.is_empty() {
            return Ok(found);
        }
        for (key, value) in rows {
            if limits.are_reached() {
                found.next = Some(key);
                return Ok(found);
            }

            let record = record_of_index(ledger, &value)?.verified()?;
            let header = record.header();
            let feed = header.feed;
            let time = header.time;
            // Times rise along a feed, so none of its later records can match either.
            if record.position(0) > at || recall.to.is_some_and(|to| to <= time) {
                next = end_of_prefix(&feed_key(feed));
                continue 'rows;
            }
            if let Some(from) = recall.from.filter(|from| time < *from) {
                next = index_key(feed, first_since(from, feed, header.sequence, ledger)?);
                continue 'rows;
            }

            let before = found.subjects.len();
            for (index, _, decoded) in record.statements(charters.rules_at(time)) {
                if let Ok(Statement::Flag(flag)) = decoded
                    && record.position(index) < at
                    && recalls(recall, time, flag.reason, flag.rule_version.as_deref())
                {
                    found.subjects.insert(flag.subject);
                }
            }

            let new = found.subjects.len() - before;
            limits.subjects = limits.subjects.saturating_sub(new);
            limits.statements = limits.statements.saturating_sub(header.statements.into());
            next = key;
            next.push(0);
        }
    }
}

/// The sequence number of a feed's first record that is not earlier than `time`; one more than the last
/// record's if there is none. The record `earlier` is earlier.
fn first_since(time: Time, feed: FeedId, mut earlier: u64, ledger: &dyn Ledger) -> Result<u64> {
    let is_earlier = |sequence: u64| -> Result<bool> {
        Ok(verified_at(ledger, feed, sequence)?.is_some_and(|it| it.header().time < time))
    };

    let mut step = 1;
    while is_earlier(earlier + step)? {
        earlier += step;
        step *= 2;
    }
    let mut first = earlier + step;
    while first - earlier > 1 {
        let middle = earlier + (first - earlier) / 2;
        if is_earlier(middle)? {
            earlier = middle;
        } else {
            first = middle;
        }
    }
    Ok(first)
}

fn record_of_index(ledger: &dyn Ledger, value: &[u8]) -> Result<LogRow> {
    let arrival = IndexRow::decode(value)?.arrival;
    row::<LogRow>(ledger, &number_key(arrival))?.ok_or_else(|| {
        LedgerError::corrupt(
            Column::Index,
            format!("no record with arrival number {arrival}"),
        )
    })
}

/// The subjects flagged in the record that a release names, if the breaker holds that record.
pub(crate) fn subjects_flagged_in(
    release: &Release,
    charters: &Charters,
    ledger: &dyn Ledger,
) -> Result<Vec<SubjectTag>> {
    let row = record_at(ledger, release.feed, release.sequence)?;
    let Some(row) = row.filter(|row| row.held) else {
        return Ok(Vec::new());
    };
    let record = row.verified()?;
    let decoded = record.statements(charters.rules_at(record.header().time));
    let flagged = decoded.filter_map(|(_, _, decoded)| match decoded {
        Ok(Statement::Flag(flag)) => Some(flag.subject),
        _ => None,
    });
    Ok(flagged.collect())
}
