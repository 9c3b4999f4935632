//! Keeps a session's cascade up to date, with a bounded amount of the journal per update.

use interlock_client::view::JournalEntryView;
use interlock_client::{Client, Error, v1};
use interlock_record::{Span, Time};
use tonic::Code;

use super::cascade::Cascade;

/// The most entries that an update reads. If more have arrived, it skips the older ones.
pub(super) const MAX_ENTRIES: u32 = 2_000;
/// How far back it looks, once, if those entries concern no borrower.
const LOOK_BACK_ENTRIES: u32 = 20_000;
/// How long the page says that entries were skipped.
const BURST_SHOWN_FOR: Span = Span::from_secs(300);

#[derive(Debug, Default)]
pub(super) struct Reader {
    pub cascade: Cascade,
    /// The cursor and number of the last entry that was read.
    last: Option<(String, u64)>,
    /// How many entries were skipped recently, and when that last happened.
    burst: Option<(u64, Time)>,
}

impl Reader {
    /// Reads the entries that are new.
    pub(super) async fn update(&mut self, client: &Client, now: Time) -> Result<(), Error> {
        self.burst = self
            .burst
            .filter(|(_, at)| now.since(*at) < BURST_SHOWN_FOR);
        let has_gap = match self.read(client, MAX_ENTRIES, now).await {
            // The node was restored, so its journal is another one.
            Err(error)
                if matches!(
                    error.code(),
                    Some(Code::FailedPrecondition | Code::OutOfRange)
                ) =>
            {
                self.last = None;
                self.read(client, MAX_ENTRIES, now).await?
            }
            result => result?,
        };
        if has_gap && self.cascade.len() == 0 {
            self.last = None;
            self.read(client, LOOK_BACK_ENTRIES, now).await?;
        }
        Ok(())
    }

    /// The entries that were skipped recently.
    pub(super) fn skipped(&self) -> Option<u64> {
        self.burst.map(|(count, _)| count)
    }

    /// Returns whether there are unread entries before those that it read.
    async fn read(&mut self, client: &Client, latest: u32, now: Time) -> Result<bool, Error> {
        if self.last.is_none() {
            self.cascade.clear();
        }
        let cursor = self
            .last
            .as_ref()
            .map_or_default(|(cursor, _)| cursor.clone());
        let request = v1::WatchJournalRequest {
            cursor,
            latest,
            until_now: true,
            ..Default::default()
        };
        let mut entries = client.stream(&request).await?;

        let mut has_gap = false;
        // The node may send more if its journal grows meanwhile.
        for _ in 0..latest {
            let Some(entry) = entries.next().await? else {
                break;
            };
            let entry = JournalEntryView::try_from(entry)?;
            let previous = self.last.replace((entry.cursor.clone(), entry.number));
            let skipped = entry
                .number
                .saturating_sub(previous.as_ref().map_or(0, |it| it.1) + 1);
            has_gap |= skipped > 0;
            if skipped > 0 && previous.is_some() {
                self.cascade.clear();
                self.burst = Some((self.skipped().unwrap_or(0) + skipped, now));
            }
            self.cascade.add(entry);
        }

        self.cascade.settle();
        Ok(has_gap)
    }
}
