//! Whether another process signs with this node's key, for example because a copy of the node's
//! directory was started elsewhere. Sooner or later the two would give one number to two records.
//!
//! The proof needs no clock: a record of this node's feed follows one that this process signed, and
//! this process did not sign it.

use interlock_types::claims::SignedHead;

use crate::ledger::{Ledger, Result};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::heads::on_line;

/// What this process has signed since its start, and what another one has signed after that.
#[derive(Debug, Default)]
pub(crate) struct KeyUse {
    /// The last record that this process signed.
    own: Option<SignedHead>,
    /// A later record that it did not sign.
    other: Option<SignedHead>,
}

impl KeyUse {
    /// This process has signed a record.
    pub(crate) const fn signed(&mut self, head: SignedHead) {
        self.own = Some(head);
    }

    /// Looks at the feed's head before anything is signed on top of it.
    pub(crate) fn check(&mut self, feeds: &Feeds, ledger: &dyn Ledger) -> Result<()> {
        let Some(own) = self.own else { return Ok(()) };
        let head = feeds
            .heads
            .get(feeds.own)
            .filter(|head| head.sequence > own.sequence);
        if let Some(head) = head
            && self.other.is_none()
            // Otherwise the feed has forked, and the rules for forks decide.
            && on_line(ledger, feeds.own, own.sequence, own.id)?
        {
            self.other = head.id.map(|id| SignedHead {
                sequence: head.sequence,
                id,
            });
        }
        Ok(())
    }

    /// A record that another process has signed with this node's key since this one started.
    pub(crate) const fn other(&self) -> Option<SignedHead> {
        self.other
    }
}
