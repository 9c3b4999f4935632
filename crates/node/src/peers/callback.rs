//! Callbacks: connections to a node that cannot be dialled.
//!
//! The request travels on the stream that such a node has opened. It then opens another connection
//! and acts as the server on it, so pushes, pulls and admission work as on any other.

use std::pin::Pin;
use std::sync::MutexGuard;

use interlock_node_transport::connection::{
    CONNECT_TIMEOUT, DialError, Dialled, HANDSHAKE_TIMEOUT, HandshakeError, PeerConnection,
};
use interlock_node_transport::system::Mutex;
use interlock_record::{FeedId, MemberId};
use interlock_wire::peer::{Callback, CallbackRequest, reply_frame};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use super::Links;

/// How many requests from peers are queued at most.
const MAX_WAITING_REQUESTS: usize = 1_024;

type Connecting = Pin<Box<dyn Future<Output = Result<Dialled, DialError>> + Send>>;

/// Pending callbacks, in both directions.
pub struct Callbacks {
    /// The callbacks that this node has requested, oldest first.
    expected: Mutex<Vec<(FeedId, oneshot::Sender<Connecting>)>>,
    /// The members that have requested one, and their addresses.
    requests: mpsc::Sender<(MemberId, String)>,
    queued: tokio::sync::Mutex<mpsc::Receiver<(MemberId, String)>>,
}

impl Default for Callbacks {
    fn default() -> Self {
        let (requests, queued) = mpsc::channel(MAX_WAITING_REQUESTS);
        Self {
            expected: Mutex::default(),
            requests,
            queued: queued.into(),
        }
    }
}

impl std::fmt::Debug for Callbacks {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Callbacks").finish_non_exhaustive()
    }
}

impl Callbacks {
    fn expected(&self) -> MutexGuard<'_, Vec<(FeedId, oneshot::Sender<Connecting>)>> {
        let mut expected = self.expected.lock();
        expected.retain(|(_, caller)| !caller.is_closed());
        expected
    }

    /// Passes a callback to the task that requested it. Closes it if there is none.
    pub fn accept<S>(&self, connection: PeerConnection<S>)
    where
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let peer = *connection.peer();
        let mut expected = self.expected();
        if let Some(index) = expected.iter().position(|(node, _)| *node == peer.feed()) {
            let (_, caller) = expected.remove(index);
            let _ = caller.send(Box::pin(Dialled::over(connection, peer)));
        }
    }

    /// Queues a peer's request. If the queue is full, the peer times out and retries.
    pub(super) fn enqueue(&self, member: MemberId, address: &str) {
        let _ = self.requests.try_send((member, address.to_owned()));
    }

    /// Waits for the next member to call back, and returns it with its address.
    ///
    /// # Panics
    /// Never: `self` holds the sender.
    pub async fn next_request(&self) -> (MemberId, String) {
        self.queued
            .lock()
            .await
            .recv()
            .await
            .expect("the sender lives as long as the receiver")
    }
}

impl Links {
    /// Asks a node to call back, and waits for the connection.
    pub(super) async fn request_callback(&self, node: FeedId) -> Result<Dialled, DialError> {
        let (caller, called) = oneshot::channel();
        self.callbacks.expected().push((node, caller));
        self.inbound
            .of(node.member)
            .get(&node)
            .filter(|stream| stream.callback == Callback::Offered)
            .ok_or(DialError::Over)?
            .reply(reply_frame::Kind::Callback(CallbackRequest {}));
        match timeout(CONNECT_TIMEOUT + HANDSHAKE_TIMEOUT, called).await {
            Ok(Ok(connecting)) => connecting.await,
            _ => Err(HandshakeError::TimedOut.into()),
        }
    }

    /// Whether any node of a member reaches this node by callback.
    pub fn is_heard_by_callback(&self, member: MemberId) -> bool {
        self.inbound
            .of(member)
            .values()
            .any(|stream| stream.callback == Callback::InUse)
    }
}
