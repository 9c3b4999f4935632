//! A client that follows a node's journal from the first entry on.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::{WatchJournalRequest, WatchJournalResponse};
use tonic::{Status, Streaming};

use super::{Followed, JournalEnd};
use crate::node::Node;

/// An entry of a journal, as a client sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// What happened.
    pub kind: String,
    /// More about it, as JSON.
    pub detail: String,
    /// A hash of all that it says.
    pub hash: u64,
}

impl From<&WatchJournalResponse> for Entry {
    fn from(entry: &WatchJournalResponse) -> Self {
        let mut hash = DefaultHasher::new();
        let at = entry.recorded_at.map(|at| (at.seconds, at.nanos));
        (at, &entry.kind, &entry.detail, &entry.cursor).hash(&mut hash);
        Self {
            kind: entry.kind.clone(),
            detail: entry.detail.clone(),
            hash: hash.finish(),
        }
    }
}

impl Entry {
    /// Whether it is about a decision.
    pub fn is_decision(&self) -> bool {
        self.kind.starts_with("DECISION_")
    }
}

/// A journal that a client follows, and that others can look at meanwhile.
#[derive(Debug, Clone, Default)]
pub struct FollowedJournal {
    hashes: Arc<Mutex<Vec<u64>>>,
    cursor: String,
}

impl FollowedJournal {
    /// The hashes of the entries that have come so far, from the first on.
    pub fn hashes(&self) -> MutexGuard<'_, Vec<u64>> {
        self.hashes.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Followed for FollowedJournal {
    type Message = WatchJournalResponse;

    async fn open(&self, node: &Node) -> Result<Streaming<WatchJournalResponse>, Status> {
        let mut operator = OperatorClient::new(node.connect_to_follow().await?);
        let request = WatchJournalRequest {
            cursor: self.cursor.clone(),
            ..Default::default()
        };
        Ok(operator.watch_journal(request).await?.into_inner())
    }

    fn keep(&mut self, entry: WatchJournalResponse) -> Result<(), String> {
        let mut hashes = self.hashes();
        let expected = hashes.len() as u64 + 1;
        if entry.number != expected {
            return Err(format!(
                "the journal goes on with {}, expected {expected}",
                entry.number
            ));
        }
        hashes.push(Entry::from(&entry).hash);
        drop(hashes);
        self.cursor = entry.cursor;
        Ok(())
    }

    fn has_reached(&self, end: JournalEnd) -> bool {
        self.hashes().len() as u64 >= end.entries
    }
}
