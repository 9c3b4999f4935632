//! The streams on which peers push to this node, and the heads announced on each.
//!
//! The replica tracks one peer per member, but a member may run one node per feed. This module
//! tells those nodes apart.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};

use interlock_node_transport::system::Mutex;
use interlock_record::{FeedId, MemberId, RecordId};
use interlock_types::claims::HeadClaim;
use interlock_wire::peer::{Callback, ReplyFrame, reply_frame};
use tokio::sync::mpsc;

/// An open stream. Dropping it unregisters it.
#[derive(Debug)]
pub(super) struct InboundStream {
    /// Later streams have higher numbers.
    pub number: u64,
    /// The feed of the node at the other end.
    pub node: FeedId,
    pub callback: Callback,
    replies: mpsc::Sender<ReplyFrame>,
    heads: Mutex<BTreeMap<FeedId, (u64, RecordId)>>,
}

impl InboundStream {
    /// Queues a reply. A peer that reads its replies too slowly misses some.
    pub(super) fn reply(&self, kind: reply_frame::Kind) {
        let _ = self.replies.try_send(ReplyFrame { kind: Some(kind) });
    }

    /// The head of `feed` that was last announced on this stream.
    pub(super) fn head(&self, feed: FeedId) -> Option<(u64, RecordId)> {
        self.heads.lock().get(&feed).copied()
    }
}

/// All open streams. Admission limits their number.
#[derive(Debug, Default)]
pub(super) struct InboundStreams {
    streams: Mutex<BTreeMap<MemberId, Vec<Weak<InboundStream>>>>,
    count: AtomicU64,
}

impl InboundStreams {
    pub(super) fn register(
        &self,
        node: FeedId,
        callback: Callback,
        replies: mpsc::Sender<ReplyFrame>,
    ) -> Arc<InboundStream> {
        let mut streams = self.streams.lock();
        let number = self.count.fetch_add(1, Ordering::Relaxed);
        let stream = Arc::new(InboundStream {
            number,
            node,
            callback,
            replies,
            heads: Mutex::default(),
        });
        let streams = streams.entry(node.member).or_default();
        streams.retain(|stream| stream.strong_count() > 0);
        streams.push(Arc::downgrade(&stream));
        stream
    }

    /// The latest stream of each of a member's nodes. Earlier ones are probably broken.
    pub(super) fn of(&self, member: MemberId) -> BTreeMap<FeedId, Arc<InboundStream>> {
        let streams = self.streams.lock();
        let open = streams
            .get(&member)
            .into_iter()
            .flatten()
            .filter_map(Weak::upgrade);
        open.map(|stream| (stream.node, stream)).collect()
    }

    /// Records the heads announced on `stream`, and raises each to the highest that a node of the
    /// same member has announced. Otherwise a lagging node would cancel the claims of the others.
    pub(super) fn merge_heads<'a>(
        &self,
        stream: &InboundStream,
        claims: impl IntoIterator<Item = &'a mut HeadClaim>,
    ) {
        let mut others = self.of(stream.node.member);
        others.remove(&stream.node);
        for claim in claims {
            stream
                .heads
                .lock()
                .insert(claim.feed, (claim.sequence, claim.id));
            let heads = others.values().filter_map(|other| other.head(claim.feed));
            if let Some(highest) = heads
                .max()
                .filter(|(sequence, _)| *sequence > claim.sequence)
            {
                (claim.sequence, claim.id) = highest;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use interlock_trials::consortium::feed;

    use super::*;

    #[test]
    fn a_node_can_lower_only_its_own_claim() {
        let streams = InboundStreams::default();
        let [first, second] = [1, 2]
            .map(|number| streams.register(feed(1, number), Callback::Offered, mpsc::channel(1).0));
        let announce = |stream: &InboundStream, sequence| {
            let mut claim = HeadClaim {
                feed: feed(2, 1),
                sequence,
                id: RecordId([7; 32]),
            };
            streams.merge_heads(stream, [&mut claim]);
            claim.sequence
        };
        assert_eq!(announce(&second, 9), 9);
        assert_eq!(announce(&first, 4), 9);
        assert_eq!(announce(&second, 6), 6);
        drop(second);
        assert_eq!(announce(&first, 5), 5);
    }
}
