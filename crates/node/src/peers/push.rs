//! Pushing to peers: runs the replica's effects by putting frames into a bounded queue for each
//! peer, from which the peer's stream takes them ([`super::dial`]).

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use interlock_engine::charter::Charters;
use interlock_engine::replica::{Effect, Extent, Input, PullEnd};
use interlock_record::MemberId;
use interlock_wire::peer::{self, push_frame, reply_frame};
use tokio::sync::{Notify, mpsc, watch};

use super::admission::Admission;
use super::budget::{Cost, refusal_cost};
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
    /// Admits peers, and charges them for what they send.
    pub admission: Arc<Admission>,
}

#[derive(Debug, Default)]
struct LinkState {
    /// The streams that this node opened.
    push: BTreeMap<MemberId, PushQueue>,
    /// The replies on streams that peers opened.
    replies: BTreeMap<MemberId, mpsc::Sender<peer::ReplyFrame>>,
    /// Why a peer is not connected.
    errors: BTreeMap<MemberId, LinkError>,
    /// The newest version of the charter's rules that each peer's program knew when it last said hello.
    newest_rules: BTreeMap<MemberId, u32>,
    refusals: BTreeMap<&'static str, u64>,
    /// Why this node does not listen where the charter says it is.
    not_listening: Option<NotListening>,
}

#[derive(Debug)]
struct PushQueue {
    frames: mpsc::Sender<peer::PushFrame>,
    /// Where the peer was reached.
    address: String,
    /// Whether a frame was dropped, so that the peer must get the whole frontier again.
    has_dropped: AtomicBool,
}

impl Links {
    fn state(&self) -> MutexGuard<'_, LinkState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A stream to a peer is open: it takes its frames from the receiver of `frames`.
    pub(super) fn opened(
        &self,
        peer: MemberId,
        address: String,
        frames: mpsc::Sender<peer::PushFrame>,
    ) {
        let mut state = self.state();
        let queue = PushQueue { frames, address, has_dropped: AtomicBool::new(false) };
        state.push.insert(peer, queue);
        state.errors.remove(&peer);
    }

    /// The stream to a peer has ended, or could not be opened.
    pub(super) fn closed(&self, peer: MemberId, error: LinkError) {
        let mut state = self.state();
        state.push.remove(&peer);
        state.errors.insert(peer, error);
    }

    /// A peer has opened a stream to this node.
    pub(super) fn accepted(&self, peer: MemberId, replies: mpsc::Sender<peer::ReplyFrame>) {
        self.state().replies.insert(peer, replies);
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

    /// Why there is no stream to a peer.
    pub(crate) fn error(&self, peer: MemberId) -> Option<LinkError> {
        self.state().errors.get(&peer).cloned()
    }

    /// Where this node reaches a peer, if there is a stream to it.
    pub fn address(&self, peer: MemberId) -> Option<String> {
        self.state().push.get(&peer).map(|queue| queue.address.clone())
    }

    /// A peer has said hello, on a stream in either direction.
    pub(super) fn greeted(&self, peer: MemberId, hello: &peer::Hello) {
        // An older program does not say it, and knows the first rules only.
        self.state().newest_rules.insert(peer, hello.newest_rules.max(1));
    }

    /// The newest version of the charter's rules that a peer's program knows, as it last said; none: it
    /// has said nothing since this node's start.
    pub fn newest_rules(&self, peer: MemberId) -> Option<u32> {
        self.state().newest_rules.get(&peer).copied()
    }

    /// Says hello again to a peer that has a stream open to this node: the charter has changed, and
    /// the peer may not be reachable in any other way.
    pub(super) fn repeat_hello(&self, peer: MemberId, hello: peer::Hello) {
        let frame = peer::ReplyFrame { kind: Some(reply_frame::Kind::Hello(hello)) };
        if let Some(replies) = self.state().replies.get(&peer) {
            // A peer that reads its replies too slowly asks for charters by itself.
            let _ = replies.try_send(frame);
        }
    }

    /// Why this node does not listen where the charter says it is; none: it does.
    pub(crate) fn not_listening(&self) -> Option<NotListening> {
        self.state().not_listening.clone()
    }

    /// Sets [`Self::not_listening`].
    pub(crate) fn set_not_listening(&self, why: Option<NotListening>) {
        self.state().not_listening = why;
    }

    /// How many frames are queued for each peer to which there is a stream.
    pub fn waiting(&self) -> Vec<(MemberId, usize)> {
        let state = self.state();
        let waiting = |queue: &PushQueue| queue.frames.max_capacity() - queue.frames.capacity();
        state.push.iter().map(|(peer, queue)| (*peer, waiting(queue))).collect()
    }

    /// How often something was refused, by reason.
    pub fn refusals(&self) -> Vec<(&'static str, u64)> {
        self.state().refusals.iter().map(|(reason, count)| (*reason, *count)).collect()
    }

    /// Charges a peer for something that is refused, and sends it the reason if it has a stream
    /// open.
    pub(super) fn refuse(&self, peer: MemberId, code: &'static str, detail: String, cost: Cost) {
        self.admission.charge_refusal(peer, code, cost);
        let mut state = self.state();
        *state.refusals.entry(code).or_default() += 1;
        let refused = peer::Refused { reason: code.to_owned(), detail };
        let frame = peer::ReplyFrame { kind: Some(reply_frame::Kind::Refused(refused)) };
        if let Some(replies) = state.replies.get(&peer) {
            // A peer that reads its replies too slowly misses some.
            let _ = replies.try_send(frame);
        }
    }
}

/// Runs the replica's effects on peers.
pub struct PeerEffects {
    links: Arc<Links>,
    writer: WriterHandle,
    pulls: mpsc::Sender<PullTask>,
    charters: watch::Sender<Arc<Charters>>,
}

impl PeerEffects {
    /// Starts pulls through `pulls`, and publishes changed charters through `charters`.
    pub fn new(
        links: Arc<Links>,
        writer: WriterHandle,
        pulls: mpsc::Sender<PullTask>,
        charters: watch::Sender<Arc<Charters>>,
    ) -> Self {
        Self { links, writer, pulls, charters }
    }

    /// Runs an effect, without waiting for anybody.
    pub(crate) fn run(&mut self, effect: Effect) {
        match effect {
            Effect::Push(record) => {
                let records = peer::Records { records: vec![record.to_vec()] };
                self.push(None, &push_frame::Kind::Records(records));
            }
            Effect::Announce { to, heads, extent, signed, charters } => {
                let frontier = peer::Frontier {
                    heads: interlock_wire::frontier_heads(&heads, &signed),
                    complete: extent == Extent::Complete,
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
                if self.pulls.try_send(PullTask::Records(from, ranges)).is_err() {
                    self.writer.try_submit(Input::PullEnded { from, ended: PullEnd::Failed });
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
            Effect::Refuse { peer, feed, code, detail } => {
                tracing::debug!(%peer, code, detail, "refused what a peer sent");
                // A peer that relays another member's record did not forge it.
                let is_own = feed.member == peer;
                let cost = if is_own { refusal_cost(code) } else { Cost::Nothing };
                self.links.refuse(peer, code, detail, cost);
            }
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
                "{charter}; look-ups go on with what this node has"
            ),
            // The writer replies to callers, and the destroyer destroys.
            Effect::Published { .. }
            | Effect::CharterApplied { .. }
            | Effect::LocalDone { .. }
            | Effect::BrakeAnswered { .. }
            | Effect::LoansReported { .. }
            | Effect::CustomersChanged { .. }
            | Effect::Destroy(_) => {}
        }
    }

    /// Queues a frame for one peer, or for all.
    fn push(&self, to: Option<MemberId>, kind: &push_frame::Kind) {
        let state = self.links.state();
        for (peer, queue) in &state.push {
            if to.is_none_or(|to| to == *peer) {
                let frame = peer::PushFrame { kind: Some(kind.clone()) };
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
            "the charter forked: two versions have a quorum, none holds until one that names both is signed"
        );
    }
}
