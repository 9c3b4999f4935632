//! The frontier: the head of every feed, and reading records by their place in a feed.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use interlock_record::{Digest, FeedHead, FeedId, RecordId, Time, VerifiedRecord};
use interlock_types::claims::{HeadClaim, SignedHead};
use sha2::{Digest as _, Sha256};

use crate::ledger::rows::{HeadRow, IndexRow, LogRow, StoredRow as _};
use crate::ledger::{
    Column, Ledger, LedgerError, Result, feed_key, feed_of_key, index_key, number_key, row,
};

/// For each void feed, the first void sequence number.
type Voids = BTreeMap<FeedId, u64>;

/// The head of every feed that has a record.
#[derive(Debug, Clone, Default)]
pub(crate) struct Heads {
    feeds: BTreeMap<FeedId, FeedHead>,
    /// The digest of the heads, computed on first use.
    digest: OnceLock<Digest>,
}

impl Heads {
    /// Reads every head from a ledger, and from where on feeds are void.
    pub(crate) fn read(ledger: &dyn Ledger) -> Result<(Self, Voids)> {
        let corrupt = |what: String| LedgerError::corrupt(Column::Heads, what);
        let mut feeds = BTreeMap::new();
        let mut voids = Voids::new();
        for (key, value) in ledger.all(Column::Heads)? {
            let feed =
                feed_of_key(&key).ok_or_else(|| corrupt("a key is not a valid feed id".into()))?;
            let row = HeadRow::decode(&value)?;
            let head =
                FeedHead::from_bytes(&row.head).map_err(|error| corrupt(error.to_string()))?;
            feeds.insert(feed, head);
            if let Some(from) = row.void_from {
                voids.insert(feed, from);
            }
        }
        Ok((
            Self {
                feeds,
                digest: OnceLock::new(),
            },
            voids,
        ))
    }

    pub(crate) const fn all(&self) -> &BTreeMap<FeedId, FeedHead> {
        &self.feeds
    }

    pub(crate) fn get(&self, feed: FeedId) -> Option<&FeedHead> {
        self.feeds.get(&feed)
    }

    /// The head of a feed; the empty head where it has no record.
    pub(crate) fn state(&self, feed: FeedId) -> FeedHead {
        self.feeds.get(&feed).cloned().unwrap_or_default()
    }

    /// The sequence number of a feed's last record; 0: it has none.
    pub(crate) fn sequence(&self, feed: FeedId) -> u64 {
        self.feeds.get(&feed).map_or(0, |head| head.sequence)
    }

    /// When a feed's last record was signed, if it has one.
    pub(crate) fn time(&self, feed: FeedId) -> Option<Time> {
        self.feeds.get(&feed)?.time
    }

    pub(crate) fn set(&mut self, feed: FeedId, head: FeedHead) {
        self.feeds.insert(feed, head);
        self.digest = OnceLock::new();
    }

    /// The heads of these feeds, in the form in which peers exchange them.
    pub(crate) fn claims(&self, feeds: impl Iterator<Item = FeedId>) -> Vec<HeadClaim> {
        feeds
            .filter_map(|feed| {
                let head = self.get(feed)?;
                Some(HeadClaim {
                    feed,
                    sequence: head.sequence,
                    id: head.id?,
                })
            })
            .collect()
    }

    pub(crate) fn digest(&self) -> Digest {
        let heads = self
            .feeds
            .iter()
            .map(|(feed, head)| (*feed, head.sequence, head.id));
        *self.digest.get_or_init(|| frontier_digest(heads))
    }
}

/// The digest of heads, given in the order of their feeds.
pub fn frontier_digest(heads: impl Iterator<Item = (FeedId, u64, Option<RecordId>)>) -> Digest {
    let mut hash = Sha256::new();
    hash.update(b"interlock/frontier/v1\0");
    for (feed, sequence, id) in heads {
        hash.update(feed_key(feed));
        hash.update(sequence.to_be_bytes());
        hash.update(id.map_or([0; 32], |id| id.0));
    }
    Digest(hash.finalize().into())
}

/// The log row of a record, by feed and sequence.
///
/// # Errors
/// [`LedgerError`].
pub fn record_at(ledger: &dyn Ledger, feed: FeedId, sequence: u64) -> Result<Option<LogRow>> {
    let Some(index) = row::<IndexRow>(ledger, &index_key(feed, sequence))? else {
        return Ok(None);
    };
    row(ledger, &number_key(index.arrival))
}

/// The record of [`record_at`], decoded.
pub(crate) fn verified_at(
    ledger: &dyn Ledger,
    feed: FeedId,
    sequence: u64,
) -> Result<Option<VerifiedRecord>> {
    record_at(ledger, feed, sequence)?
        .map(|row| row.verified())
        .transpose()
}

/// Whether a record is on this node's branch of its feed (see [`forks`](crate::replica::replication::forks)).
pub(crate) fn on_line(
    ledger: &dyn Ledger,
    feed: FeedId,
    sequence: u64,
    id: RecordId,
) -> Result<bool> {
    let known: Option<IndexRow> = row(ledger, &index_key(feed, sequence))?;
    Ok(known.is_some_and(|known| known.id == id.0))
}

/// The head of a feed in a ledger, if the feed has a record.
///
/// # Errors
/// [`LedgerError`].
pub fn head_of(ledger: &dyn Ledger, feed: FeedId) -> Result<Option<SignedHead>> {
    let (heads, _) = Heads::read(ledger)?;
    let head = heads.get(feed);
    Ok(head.and_then(|head| {
        Some(SignedHead {
            sequence: head.sequence,
            id: head.id?,
        })
    }))
}
