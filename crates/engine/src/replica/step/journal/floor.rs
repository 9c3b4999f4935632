//! The start of a trimmed journal, and the state that a reader cannot replay from entry 1 any more.

use interlock_record::{FeedId, Time};

use super::{JournalEntry, JournalEvent};
use crate::ledger::rows::{FeedPlaceRow, JournalFloorRow, JournalRow, JournaledStateRow};
use crate::ledger::{Ledger, MetaKey, Result, feed_key, feed_of_key, row};

/// What retention has removed from the start of the journal.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct JournalFloor {
    /// The number of the last entry that was removed; 0: the journal is whole.
    pub through: u64,
    /// The journal has every entry that was written after this time; none: it is whole.
    pub complete_after: Option<Time>,
}

/// Where the journal begins. It may have moved on by the time the caller reads entries.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn journal_floor(ledger: &dyn Ledger) -> Result<JournalFloor> {
    let floor = row::<JournalFloorRow>(ledger, MetaKey::JournalFloor.bytes())?;
    Ok(floor.map_or_default(|floor| JournalFloor {
        through: floor.through,
        complete_after: Time::from_micros(floor.recorded_at),
    }))
}

impl JournaledStateRow {
    /// Advances the state over a row of the journal.
    pub(crate) fn apply(&mut self, number: u64, row: &JournalRow) {
        // Accepted statements and unknown kinds of entries change nothing here.
        let entry = row
            .is_whole()
            .then(|| JournalEntry::from_row(number, row).ok())
            .flatten();
        match entry.map(|entry| entry.event) {
            Some(JournalEvent::CharterChanged { version, .. }) => self.charter = Some(version),
            Some(JournalEvent::Equivocation { feed, sequence })
                if !self.has_fork(feed, sequence) =>
            {
                self.forks.push(place(feed, sequence));
            }
            Some(JournalEvent::Void { feed, from }) => {
                self.voids.retain(|void| void.feed != feed_key(feed));
                self.voids.extend((from > 0).then(|| place(feed, from)));
            }
            _ => {}
        }
    }

    pub(crate) fn has_fork(&self, feed: FeedId, sequence: u64) -> bool {
        self.forks.contains(&place(feed, sequence))
    }

    /// Each void feed with its first void record.
    pub(crate) fn void_feeds(&self) -> impl Iterator<Item = (FeedId, u64)> {
        self.voids
            .iter()
            .filter_map(|void| Some((feed_of_key(&void.feed)?, void.sequence)))
    }
}

fn place(feed: FeedId, sequence: u64) -> FeedPlaceRow {
    FeedPlaceRow {
        feed: feed_key(feed),
        sequence,
    }
}
