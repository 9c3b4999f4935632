//! Recent volumes of each feed: the breaker counts flags in a window, and the charter limits
//! statements per day.

use std::collections::BTreeMap;

use interlock_record::{FeedId, Time, VerifiedRecord};
use interlock_rules::breaker::Window;
use interlock_rules::charter::{Charters, day_of};

use crate::ledger::rows::{IndexRow, LogRow, StoredRow as _};
use crate::ledger::{Column, Ledger, Result, index_key, number_key, row};
use crate::replica::step::heads::{Heads, record_at};
use crate::replica::step::interface::{QuotaUse, WriteMode};

/// How many rows of the index are read at once.
const INDEX_PAGE_ROWS: u64 = 256;

/// Recent volumes of each feed.
#[derive(Debug, Default)]
pub(super) struct Volumes {
    /// Time and number of flags of each record in the feed's window.
    windows: BTreeMap<FeedId, Window>,
    /// The day of each feed's last record, and the feed's number of statements on that day.
    days: BTreeMap<FeedId, (i64, u64)>,
    /// Set only in a preview that assumes room for every flag.
    ignores_quota: bool,
}

impl Volumes {
    pub(super) fn read(ledger: &dyn Ledger, charters: &Charters, heads: &Heads) -> Result<Self> {
        let mut volumes = Self::default();
        for (feed, head) in heads.all() {
            volumes.fill(ledger, charters, *feed, head.sequence)?;
        }
        Ok(volumes)
    }

    /// A copy of one feed's volumes.
    pub(super) fn of_feed(&self, feed: FeedId, mode: WriteMode) -> Self {
        Self {
            ignores_quota: mode == WriteMode::PreviewWithoutQuota,
            windows: self
                .windows
                .get(&feed)
                .map(|it| (feed, it.clone()))
                .into_iter()
                .collect(),
            days: self
                .days
                .get(&feed)
                .map(|it| (feed, *it))
                .into_iter()
                .collect(),
        }
    }

    /// Restores a feed's window and day as of its record `sequence`.
    pub(super) fn fill(
        &mut self,
        ledger: &dyn Ledger,
        charters: &Charters,
        feed: FeedId,
        sequence: u64,
    ) -> Result<()> {
        self.windows.remove(&feed);
        self.days.remove(&feed);
        let Some(last) = record_at(ledger, feed, sequence)? else {
            return Ok(());
        };
        let header = last.verified()?.header().clone();
        let count = last.day_before + u64::from(header.statements);
        self.days.insert(feed, (day_of(header.time), count));
        let Some(keep) = charters.longest_reach(feed) else {
            return Ok(());
        };
        self.windows.insert(
            feed,
            read_window(ledger, feed, sequence, header.time.minus(keep))?,
        );
        Ok(())
    }

    /// Counts a record's statements towards its day (UTC, record time); returns how many the feed
    /// had made earlier that day.
    pub(super) fn count_day(&mut self, record: &VerifiedRecord) -> u64 {
        let header = record.header();
        let day = day_of(header.time);
        let state = self.days.entry(header.feed).or_insert((day, 0));
        if state.0 != day {
            *state = (day, 0);
        }
        let before = state.1;
        state.1 += u64::from(header.statements);
        before
    }

    /// How many statements a feed has made on the day of `now`.
    pub(super) fn of_day(&self, feed: FeedId, now: Time) -> u64 {
        self.days
            .get(&feed)
            .filter(|(day, _)| *day == day_of(now))
            .map_or(0, |(_, count)| *count)
    }

    /// How much of a feed's quota is used at `now`; none: it has no quota.
    pub(super) fn quota_use(
        &self,
        charters: &Charters,
        feed: FeedId,
        now: Time,
    ) -> Option<QuotaUse> {
        if self.ignores_quota {
            return None;
        }
        let (quota, allowance) = charters.quota_at(feed, now)?;
        let nothing = Window::new();
        let window = self.windows.get(&feed).unwrap_or(&nothing);
        let used = interlock_rules::breaker::used((quota, allowance), window, now);
        Some(QuotaUse {
            flags: quota.flags,
            window: quota.window,
            used,
        })
    }

    /// When a feed has room for so many more flags, beside those that are pending; none: never.
    pub(super) fn room_at(
        &self,
        charters: &Charters,
        feed: FeedId,
        now: Time,
        flags: (u64, u64),
    ) -> Option<Time> {
        let Some(quota) = charters.quota_at(feed, now) else {
            return Some(now);
        };
        let nothing = Window::new();
        let window = self.windows.get(&feed).unwrap_or(&nothing);
        interlock_rules::breaker::room_at(quota, window, now, flags)
    }

    /// Whether the breaker holds the record; counts its flags either way.
    pub(super) fn hold(&mut self, charters: &Charters, record: &VerifiedRecord) -> bool {
        let header = record.header();
        let feed = header.feed;
        let Some(keep) = charters.longest_reach(feed) else {
            return false;
        };
        let quota = if self.ignores_quota {
            None
        } else {
            charters.quota_at(feed, header.time)
        };
        let window = self.windows.entry(feed).or_default();
        let flags = u64::from(header.flags);
        let Some(quota) = quota else {
            // A later charter version may set a quota whose window includes this record.
            window.push_back((header.time, flags));
            return false;
        };
        interlock_rules::breaker::holds(quota, keep, window, header.time, flags)
    }
}

/// The records of a feed that are later than `start`, up to the record `last`.
fn read_window(ledger: &dyn Ledger, feed: FeedId, mut last: u64, start: Time) -> Result<Window> {
    let mut window = Window::new();
    while last > 0 {
        let before = last.saturating_sub(INDEX_PAGE_ROWS);
        let from = index_key(feed, before + 1);
        let to = index_key(feed, last + 1);
        for (_, value) in ledger
            .range(Column::Index, &from, &to, usize::MAX)?
            .iter()
            .rev()
        {
            match time_and_flags(ledger, &IndexRow::decode(value)?)? {
                Some((time, flags)) if time > start => window.push_front((time, flags.into())),
                _ => return Ok(window),
            }
        }
        last = before;
    }
    Ok(window)
}

fn time_and_flags(ledger: &dyn Ledger, index: &IndexRow) -> Result<Option<(Time, u32)>> {
    if let Some(time) = index.time.and_then(Time::from_micros) {
        return Ok(Some((time, index.flags)));
    }
    let Some(log) = row::<LogRow>(ledger, &number_key(index.arrival))? else {
        return Ok(None);
    };
    let record = log.verified()?;
    Ok(Some((record.header().time, record.header().flags)))
}
