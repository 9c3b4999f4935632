//! The charters that hold, for everything outside the writer.

use std::sync::Arc;

use interlock_node_transport::connection::Roster;
use interlock_record::{ConsortiumId, FeedId, MemberId, PublicKey};
use interlock_rules::charter::Charters;
use tokio::sync::watch;

/// The current charters, and a signal when they change. Cheap to clone.
#[derive(Debug, Clone)]
pub struct CharterWatch(watch::Receiver<Arc<Charters>>);

impl CharterWatch {
    /// Follows the sender of `charters`.
    pub const fn new(charters: watch::Receiver<Arc<Charters>>) -> Self {
        Self(charters)
    }

    /// The current charters.
    pub fn now(&self) -> Arc<Charters> {
        self.0.borrow().clone()
    }

    /// A member's address in the newest version; empty if that does not name the member.
    pub fn address_of(&self, member: MemberId) -> String {
        let charters = self.0.borrow();
        let member = charters.newest().members.get(&member);
        member.map_or_default(|member| member.address.clone())
    }

    /// Waits until a member's address is not `from`.
    pub async fn moved(&mut self, member: MemberId, from: &str) {
        while self.address_of(member) == from {
            self.changed().await;
        }
    }

    /// Waits until the charters change.
    pub async fn changed(&mut self) {
        if self.0.changed().await.is_err() {
            // The writer has ended: nothing changes any more.
            std::future::pending::<()>().await;
        }
    }
}

impl Roster for CharterWatch {
    fn consortium(&self) -> ConsortiumId {
        self.0.borrow().consortium()
    }

    /// None for a feed that has ended: its node may no longer connect.
    fn key(&self, feed: FeedId) -> Option<PublicKey> {
        let charters = self.0.borrow();
        charters
            .feed(feed)
            .filter(|feed| feed.last.is_none())
            .map(|feed| feed.key)
    }
}
