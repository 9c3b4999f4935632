//! Pushing to peers: runs the replica's effects by putting frames into a bounded queue for each
//! peer, from which the peer's stream takes them ([`super::dial`]).

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, MutexGuard};

use interlock_engine::mailbox::Mailbox;
use interlock_engine::replica::{ContentAnswer, Effect, Input, PullEnd};
use interlock_node_transport::system::Mutex;
use interlock_record::{FeedId, MemberId};
use interlock_rules::charter::Charters;
use interlock_types::claims::FrontierCompleteness;
use interlock_wire::peer::{self, push_frame, reply_frame};
use tokio::sync::{Notify, mpsc, watch};

use super::PeerCapabilities;
use super::admission::Admission;
use super::budget::{Cost, refusal_cost};
use super::callback::Callbacks;
use super::inbound::InboundStreams;
use super::link_error::{LinkError, NotListening};
use super::pull::PullTask;
use crate::writer::WriterHandle;

/// How many proofs of equivocation fit into a frame, each with two headers of at most 512 bytes.
const MAX_PROOFS_A_FRAME: usize = 128;

/// The streams to and from peers, and what was refused on them.
#[derive(Debug, Default)]
pub struct Links {
    state: Mutex<LinkState>,
    accepted: Notify,
    /// Notified when a push queue is added or removed.
    changed: Notify,
    /// Held from such a change until the writer is told, so that it sees changes in order.
    pub(super) changing: tokio::sync::Mutex<()>,
    pub(super) inbound: InboundStreams,
    /// The peers' requests to be called back, and the connections that this node awaits.
    pub callbacks: Callbacks,
    /// The replica's mailbox, as of its last committed step.
    pub mailbox: watch::Sender<Arc<Mailbox>>,
    /// This member's capabilities. Peers get a new hello when they change.
    pub(super) announced: watch::Sender<PeerCapabilities>,
    /// Notified when a peer's capabilities change.
    pub(crate) greeting: Notify,
    /// Admits peers, and charges them for what they send.
    pub admission: Arc<Admission>,
}

#[derive(Debug, Default)]
struct LinkState {
    /// The streams that this node opened: at most one to the node of each feed.
    push: BTreeMap<FeedId, PushQueue>,
    /// Why a peer is not connected.
    errors: BTreeMap<MemberId, LinkError>,
    /// Each peer's capabilities, from its last hello.
    capabilities: BTreeMap<MemberId, PeerCapabilities>,
    refusals: BTreeMap<&'static str, u64>,
    /// Why this node does not listen where the charter says it is.
    not_listening: Option<NotListening>,
}

impl LinkState {
    fn queues(&self, member: MemberId) -> impl Iterator<Item = (&FeedId, &PushQueue)> {
        let [first, last] = [0, u32::MAX].map(|it| FeedId::new(member, it));
        self.push.range(first..=last)
    }

    fn node(&self, member: MemberId, kind: LinkKind) -> Option<FeedId> {
        self.queues(member)
            .find(|(_, queue)| queue.kind == kind)
            .map(|(node, _)| *node)
    }

    fn has_better(&self, node: FeedId, than: LinkKind) -> bool {
        self.push.get(&node).is_some_and(|queue| queue.kind > than)
    }
}

/// The connection under a push stream. A greater one replaces a lesser one to the same node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum LinkKind {
    /// A callback that lasts as long as the inbound stream with this number.
    Callback(u64),
    /// This node dialled.
    Direct,
}

#[derive(Debug)]
struct PushQueue {
    frames: mpsc::Sender<peer::PushFrame>,
    kind: LinkKind,
    /// Where the peer was dialled; `None` for a callback.
    address: Option<String>,
    /// Whether a frame was dropped, so that the peer must get the whole frontier again.
    has_dropped: AtomicBool,
    /// Whether the last offer of charter drafts on this connection failed.
    has_failed_offer: bool,
}

impl Links {
    fn state(&self) -> MutexGuard<'_, LinkState> {
        self.state.lock()
    }

    /// A stream to a node is open: it takes its frames from the receiver of `frames`. Returns
    /// whether it is used, which it is unless there is a better one.
    pub(super) fn opened(
        &self,
        node: FeedId,
        kind: LinkKind,
        address: Option<String>,
        frames: mpsc::Sender<peer::PushFrame>,
    ) -> bool {
        let mut state = self.state();
        if state.has_better(node, kind) {
            return false;
        }
        let queue = PushQueue {
            frames,
            kind,
            address,
            has_dropped: AtomicBool::new(false),
            has_failed_offer: false,
        };
        state.push.insert(node, queue);
        if kind == LinkKind::Direct {
            state.errors.remove(&node.member);
        }
        self.changed.notify_waiters();
        true
    }

    /// Removes a stream, if it is in use. Returns whether it was the last one to that member.
    pub(super) fn closed(&self, peer: MemberId, kind: LinkKind) -> bool {
        let mut state = self.state();
        let Some(node) = state.node(peer, kind) else {
            return false;
        };
        state.push.remove(&node);
        self.changed.notify_waiters();
        state.queues(peer).next().is_none()
    }

    /// Sets [`Self::error`].
    pub(super) fn set_error(&self, peer: MemberId, error: LinkError) {
        self.state().errors.insert(peer, error);
    }

    /// Whether a better stream to a node is open.
    pub(super) fn has_better(&self, node: FeedId, than: LinkKind) -> bool {
        self.state().has_better(node, than)
    }

    /// Waits until a condition on the push streams holds.
    pub(super) async fn wait_until(&self, condition: impl Fn() -> bool) {
        loop {
            let changed = self.changed.notified();
            if condition() {
                return;
            }
            changed.await;
        }
    }

    /// Whether streams to and from a node are open, and the last offer of drafts to it did not fail.
    pub fn exchanges_drafts(&self, node: FeedId) -> bool {
        self.inbound.of(node.member).contains_key(&node)
            && self
                .state()
                .push
                .get(&node)
                .is_some_and(|it| !it.has_failed_offer)
    }

    /// Records the result of an offer of drafts, and logs the first of a series of failures.
    pub(super) fn note_offer(&self, node: FeedId, result: &anyhow::Result<()>) {
        let had_failed = self
            .state()
            .push
            .get_mut(&node)
            .map(|it| std::mem::replace(&mut it.has_failed_offer, result.is_err()));
        if let (Some(false), Err(error)) = (had_failed, result) {
            tracing::warn!(peer = %node, %error, "cannot offer charter drafts");
        }
    }

    /// The current charter drafts and votes.
    pub fn mailbox(&self) -> Arc<Mailbox> {
        self.mailbox.borrow().clone()
    }

    /// The node that answered at a member's address, while the stream to it is open.
    pub(super) fn dialled_node(&self, peer: MemberId) -> Option<FeedId> {
        self.state().node(peer, LinkKind::Direct)
    }

    /// The numbers of a member's feeds whose nodes are reached by callback.
    pub fn callback_feeds(&self, peer: MemberId) -> Vec<u32> {
        let state = self.state();
        let callbacks = state
            .queues(peer)
            .filter(|(_, queue)| queue.kind != LinkKind::Direct);
        callbacks.map(|(node, _)| node.number.0).collect()
    }

    /// A peer has opened a stream to this node.
    pub(super) fn accepted(&self) {
        self.accepted.notify_waiters();
    }

    /// Waits until any peer opens a stream to this node. The network works again then, so a task
    /// that backs off before it dials can stop waiting.
    pub(super) async fn next_accepted(&self) {
        self.accepted.notified().await;
    }

    /// Counts a refusal.
    pub fn count_refusal(&self, reason: &'static str) {
        *self.state().refusals.entry(reason).or_default() += 1;
    }

    /// Counts a refusal, and charges the peer what it costs.
    pub(super) fn charge_refusal(&self, peer: MemberId, reason: &'static str) {
        self.count_refusal(reason);
        self.admission
            .charge_refusal(peer, reason, refusal_cost(reason));
    }

    /// Why there is no direct stream to a peer.
    pub fn error(&self, peer: MemberId) -> Option<LinkError> {
        self.state().errors.get(&peer).cloned()
    }

    /// Where this node reaches a peer, if there is a stream to it.
    pub fn address(&self, peer: MemberId) -> Option<String> {
        self.state()
            .queues(peer)
            .find_map(|(_, queue)| queue.address.clone())
    }

    /// Sets [`Self::capabilities`]. Returns whether they have changed.
    pub(super) fn set_capabilities(&self, peer: MemberId, theirs: PeerCapabilities) -> bool {
        let has_changed = self.state().capabilities.insert(peer, theirs) != Some(theirs);
        if has_changed {
            self.greeting.notify_one();
        }
        has_changed
    }

    /// Sets what this member's hellos say.
    pub fn announce(&self, own: PeerCapabilities) {
        self.announced
            .send_if_modified(|it| std::mem::replace(it, own) != own);
    }

    /// A peer's capabilities, if it has said hello since this node's start.
    pub fn capabilities(&self, peer: MemberId) -> Option<PeerCapabilities> {
        self.state().capabilities.get(&peer).copied()
    }

    /// The newest version of the charter's rules that a peer's program knows, as it last said; none: it
    /// has said nothing since this node's start.
    pub fn newest_rules(&self, peer: MemberId) -> Option<u32> {
        Some(self.capabilities(peer)?.newest_rules)
    }

    /// Why this node does not listen where the charter says it is; none: it does.
    pub fn not_listening(&self) -> Option<NotListening> {
        self.state().not_listening.clone()
    }

    /// Sets [`Self::not_listening`].
    pub fn set_not_listening(&self, why: Option<NotListening>) {
        self.state().not_listening = why;
    }

    /// How many frames are queued for each peer to which there is a stream.
    pub fn waiting(&self) -> Vec<(MemberId, usize)> {
        let mut waiting: BTreeMap<MemberId, usize> = BTreeMap::new();
        for (node, PushQueue { frames, .. }) in &self.state().push {
            *waiting.entry(node.member).or_default() += frames.max_capacity() - frames.capacity();
        }
        waiting.into_iter().collect()
    }

    /// How often something was refused, by reason.
    pub fn refusals(&self) -> Vec<(&'static str, u64)> {
        self.state().refusals.clone().into_iter().collect()
    }

    /// Charges a peer for something that is refused, and sends it the reason if it has a stream
    /// open.
    pub(super) fn refuse(&self, peer: MemberId, code: &'static str, detail: String, cost: Cost) {
        self.admission.charge_refusal(peer, code, cost);
        self.count_refusal(code);
        let refused = peer::Refused {
            reason: code.to_owned(),
            detail,
        };
        for stream in self.inbound.of(peer).values() {
            stream.reply(reply_frame::Kind::Refused(refused.clone()));
        }
    }
}

/// Runs the replica's effects on peers.
pub struct PeerEffects {
    /// The streams to peers.
    pub links: Arc<Links>,
    /// Learns of what could not be queued.
    pub writer: WriterHandle,
    /// Starts pulls.
    pub pulls: mpsc::Sender<PullTask>,
    /// Publishes changed charters.
    pub charters: watch::Sender<Arc<Charters>>,
}

impl PeerEffects {
    /// Runs an effect, without waiting for anybody.
    pub fn run(&mut self, effect: Effect) {
        match effect {
            Effect::Push(record) => {
                let records = peer::Records {
                    records: vec![record.to_vec()],
                };
                self.push(None, &push_frame::Kind::Records(records));
            }
            Effect::Announce {
                to,
                heads,
                extent,
                signed,
                charters,
            } => {
                let frontier = peer::Frontier {
                    heads: interlock_wire::frontier_heads(&heads, &signed),
                    complete: extent == FrontierCompleteness::Complete,
                    charter_version: charters.version,
                    charters: charters.known.0.to_vec(),
                    // Set when it leaves the queue.
                    times: None,
                };
                self.push(to, &push_frame::Kind::Frontier(frontier));
            }

            Effect::SpreadForks { to, proofs } => {
                for some in proofs.chunks(MAX_PROOFS_A_FRAME) {
                    let proofs = some.iter().map(|proof| proof.to_vec()).collect();
                    self.push(to, &push_frame::Kind::Forks(peer::Forks { proofs }));
                }
            }

            Effect::Pull { from, ranges } => {
                if self
                    .pulls
                    .try_send(PullTask::Records(from, ranges))
                    .is_err()
                {
                    // The replica runs one pull per peer at a time, so it must learn that this one never started.
                    self.writer.try_submit(Input::PullEnded {
                        from,
                        ended: PullEnd::Failed,
                    });
                }
            }
            Effect::PullContent {
                from,
                ticket,
                ranges,
            } => {
                if self
                    .pulls
                    .try_send(PullTask::Content(from, ticket, ranges))
                    .is_err()
                {
                    let answer = ContentAnswer {
                        ticket,
                        ended: PullEnd::Failed,
                        confirmed: Vec::new(),
                    };
                    self.writer
                        .try_submit(Input::ContentPulled { from, answer });
                }
            }

            Effect::FetchCharters { from, version } => {
                // If the queue is full, the peer's next frontier causes another try.
                let _ = self.pulls.try_send(PullTask::Charters(from, version));
            }
            Effect::OfferCharters { to, version } => {
                // If the queue is full, the replica offers them again.
                let _ = self.pulls.try_send(PullTask::OfferCharters(to, version));
            }

            Effect::Refuse {
                peer,
                feed,
                code,
                detail,
            } => {
                tracing::debug!(%peer, code, detail, "refused what a peer sent");
                // A peer that relays another member's record did not forge it.
                let is_own = feed.member == peer;
                let cost = if is_own {
                    refusal_cost(code)
                } else {
                    Cost::Nothing
                };
                self.links.refuse(peer, code, detail, cost);
            }

            Effect::MailboxChanged(mailbox) => drop(self.links.mailbox.send_replace(mailbox)),
            Effect::RatePeer { peer, new, stale } => {
                self.links.admission.charge_records(peer, new, stale);
            }

            Effect::CharterChanged(charters) => {
                log_charter_change(&charters);
                self.charters.send_replace(charters);
            }
            Effect::CharterUnreadable(charter) => tracing::error!(
                version = charter.version,
                rules = charter.rules,
                "{charter}; look-ups continue with the records that this node has"
            ),

            // The writer replies to callers, and the destroyer destroys.
            Effect::Written { .. }
            | Effect::CharterApplied { .. }
            | Effect::DraftsChanged { .. }
            | Effect::Destroy(_) => {}
        }
    }

    /// Queues a frame for one peer, or for all.
    fn push(&self, to: Option<MemberId>, kind: &push_frame::Kind) {
        let state = self.links.state();
        for (FeedId { member: peer, .. }, queue) in &state.push {
            if to.is_none_or(|to| to == *peer) {
                let frame = peer::PushFrame {
                    kind: Some(kind.clone()),
                };
                if queue.frames.try_send(frame).is_err() {
                    queue.has_dropped.store(true, Ordering::Relaxed);
                } else if queue.has_dropped.swap(false, Ordering::Relaxed) {
                    // There is room again: the replica announces its whole frontier to the peer.
                    self.writer.try_submit(Input::Dialled(*peer));
                }
            }
        }
    }
}

fn log_charter_change(charters: &Charters) {
    let version = charters.newest().version;
    tracing::info!(version, "another charter version is known");
    if let Some(rivals) = charters.rivals() {
        tracing::error!(
            version = rivals.of + 1,
            "the charter forked: two versions have a quorum, and neither applies until a version that names both is signed"
        );
    } else if !charters.unresolved().is_empty() {
        tracing::error!(
            version,
            "a conflicting charter version has displaced a signed one"
        );
    }
}

#[cfg(test)]
mod tests {
    use interlock_trials::consortium::{feed, member};

    use super::*;

    #[test]
    fn each_node_has_one_stream_and_a_direct_one_is_preferred() {
        let links = Links::default();
        let open = |number, kind| links.opened(feed(1, number), kind, None, mpsc::channel(1).0);
        assert!(open(1, LinkKind::Callback(0)) && open(2, LinkKind::Callback(1)));
        assert!(open(1, LinkKind::Direct) && !open(1, LinkKind::Callback(2)));
        assert_eq!(links.callback_feeds(member(1)), [2]);
        let kinds = [
            LinkKind::Callback(0),
            LinkKind::Callback(1),
            LinkKind::Direct,
        ];
        assert_eq!(
            kinds.map(|kind| links.closed(member(1), kind)),
            [false, false, true]
        );
    }
}
