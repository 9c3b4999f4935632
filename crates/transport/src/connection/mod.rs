//! Connections between nodes: mutual TLS in which a certificate is bound to a member's feed key.
//!
//! There is no certificate authority. A node makes a transport key and a self-signed certificate
//! with a [`Binding`]: the feed's signature over which transport key may speak for it, and from
//! when until when. Both ends check the other's certificate with [`verify_certificate()`] against
//! the [`Roster`], which comes from the charter. So a transport key is renewed by signing a new
//! binding. Everything else in a certificate (names, dates, its self-signature) is ignored.
//!
//! TLS is 1.3 only and speaks HTTP/2. There is no resumption, because a resumed session would skip
//! the check. This module decides who a peer is; the node decides what it may send.

mod accept_failures;
mod binding;
mod certificate;
mod closing;
mod delegate;
mod dial;
mod http2;
mod identity;
mod keys;
mod listen;
mod network;
mod tcp;
mod tls;
mod verify_certificate;

use std::sync::Arc;

use interlock_record::{ConsortiumId, FeedId, PublicKey};

use crate::system::clock::Clock;

pub use accept_failures::{ACCEPT_PAUSE, AcceptFailures};
pub use binding::{BINDING_OID, Binding};
pub use closing::OpenConnection;
pub use dial::{CONNECT_TIMEOUT, Dial, DialError, Dialled};
pub use http2::{
    API_CONNECTION_WINDOW, API_MAX_STREAMS, API_STREAM_WINDOW, CONNECTION_WINDOW,
    KEEP_ALIVE_INTERVAL, KEEP_ALIVE_TIMEOUT, MAX_HEADER_LIST, MAX_STREAMS, STREAM_WINDOW,
    with_limits,
};
pub use identity::{Credentials, IdentityError, TransportIdentity};
pub use keys::TransportKeys;
pub use listen::{
    HANDSHAKE_TIMEOUT, Incoming, MAX_HANDSHAKES, PeerConnection, Refusals, RefusedConnection,
};
pub use network::{Connections, Listener, Network};
pub use tcp::{NEXT_ADDRESS_AFTER, Tcp, TcpListeners};
pub use tls::ALPN;
pub use tls::HandshakeError;
pub use verify_certificate::{PeerIdentity, PeerRefused, verify_certificate};

/// The feeds whose nodes may connect at this moment.
pub trait Roster: Send + Sync {
    /// The consortium that this node belongs to.
    fn consortium(&self) -> ConsortiumId;

    /// The key of a feed whose node may connect; `None` if there is no such feed, or no longer.
    fn key(&self, feed: FeedId) -> Option<PublicKey>;
}

/// A roster of one feed, whatever the charter says.
pub struct SingleKey {
    /// The consortium that this node belongs to.
    pub consortium: ConsortiumId,
    /// The only feed whose node may connect.
    pub feed: FeedId,
    /// That feed's key.
    pub key: PublicKey,
}

impl Roster for SingleKey {
    fn consortium(&self) -> ConsortiumId {
        self.consortium
    }

    fn key(&self, feed: FeedId) -> Option<PublicKey> {
        (feed == self.feed).then_some(self.key)
    }
}

/// Connects a node with others: it [listens](Self::listen) and [dials](Dial::dial).
#[derive(Clone)]
pub struct Transport<N> {
    /// The network.
    pub network: N,
    /// The certificate that it shows in a handshake.
    pub credentials: Arc<Credentials>,
    /// The feeds whose nodes may connect.
    pub roster: Arc<dyn Roster>,
    /// The clock for the validity of certificates.
    pub clock: Clock,
}

#[cfg(test)]
mod tests;
