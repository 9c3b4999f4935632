//! What the member's own retention has removed, and how far its sweeps have got.

use prost::Message;

/// Where the journal begins, and what the entries before that had established.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct JournalFloorRow {
    /// The number of the last entry that was removed.
    #[prost(uint64, tag = "1")]
    pub through: u64,
    /// Every removed entry was written at this time or earlier, µs.
    #[prost(sint64, tag = "2")]
    pub recorded_at: i64,
    /// The last removed entry whose purge from the disk has been queued.
    #[prost(uint64, tag = "3")]
    pub purged: u64,
    /// The state after the last removed entry.
    #[prost(message, required, tag = "4")]
    pub state: JournaledStateRow,
}

/// The charter version, forks and void feeds as of a journal entry.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct JournaledStateRow {
    /// The newest charter version; none: the first.
    #[prost(uint32, optional, tag = "1")]
    pub charter: Option<u32>,
    /// The known forks.
    #[prost(message, repeated, tag = "2")]
    pub forks: Vec<FeedPlaceRow>,
    /// The first void record of each void feed.
    #[prost(message, repeated, tag = "3")]
    pub voids: Vec<FeedPlaceRow>,
}

/// A sequence number in a feed.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct FeedPlaceRow {
    /// The feed's key.
    #[prost(bytes = "vec", tag = "1")]
    pub feed: Vec<u8>,
    /// The sequence number.
    #[prost(uint64, tag = "2")]
    pub sequence: u64,
}

/// The progress of a periodic scan for expired rows.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SweepRow {
    /// When the last sweep started, µs.
    #[prost(sint64, tag = "1")]
    pub started_at: i64,
    /// The name of the column that is being scanned; empty: the sweep is finished.
    #[prost(string, tag = "2")]
    pub column: String,
    /// The key from which the scan continues.
    #[prost(bytes = "vec", tag = "3")]
    pub next: Vec<u8>,
    /// No stored exemption or override has a lower audit number, as the last complete sweep found.
    #[prost(uint64, tag = "4")]
    pub oldest_action: u64,
    /// The same for the rows that the running sweep has read.
    #[prost(uint64, tag = "5")]
    pub oldest_action_so_far: u64,
}
