//! Connections between the nodes of a cluster. Both ends prove that they hold the same feed key.

use std::collections::HashMap;
use std::sync::Arc;

use interlock_node_transport::connection::{Credentials, Network, SingleKey, Tcp, Transport};
use interlock_node_transport::system::Mutex;
use interlock_record::FeedId;
use tonic::transport::Channel;

use crate::runtime::startup::Node;

/// The transport to and from the other nodes. It admits this node's own key and no other. The charter has no
/// say: other members can add a feed to it, and must not gain access to this member's customers that way.
pub(super) fn transport<N>(node: &Node, network: N, credentials: Arc<Credentials>) -> Transport<N> {
    let own = SingleKey {
        consortium: node.consortium(),
        feed: node.feed,
        key: node.signer.public(),
    };
    Transport {
        network,
        credentials,
        roster: Arc::new(own),
        clock: node.clock.clone(),
    }
}

/// One channel for each address.
pub(super) struct Siblings {
    open: Box<dyn Fn(&str) -> Channel + Send + Sync>,
    channels: Mutex<HashMap<String, Channel>>,
}

impl Siblings {
    pub(super) fn new<N: Network>(transport: Transport<N>, feed: FeedId) -> Self {
        let open = move |address: &str| transport.channel(address, feed.member);
        Self {
            open: Box::new(open),
            channels: Mutex::default(),
        }
    }

    /// For a node that is not running.
    pub(super) fn over_tcp(node: &Node) -> anyhow::Result<Self> {
        let credentials = Arc::new(Credentials::new(node.transport_keys().fresh()?));
        Ok(Self::new(transport(node, Tcp, credentials), node.feed))
    }

    pub(super) fn channel(&self, address: &str) -> Channel {
        let mut channels = self.channels.lock();
        channels
            .entry(address.to_owned())
            .or_insert_with(|| (self.open)(address))
            .clone()
    }
}

#[cfg(test)]
mod tests {
    use interlock_node_transport::connection::TransportKeys;
    use interlock_node_transport::connection::verify_certificate;
    use interlock_node_transport::system::clock::Clock;
    use interlock_record::{ConsortiumId, Signer, SigningKey};
    use interlock_trials::consortium::feed;

    use super::*;

    #[test]
    fn only_a_holder_of_the_same_feed_key_is_a_sibling() {
        let (consortium, clock) = (ConsortiumId([1; 32]), Clock::system());
        let key = |seed| Arc::new(SigningKey::from_seed([seed; 32]));
        let own = SingleKey {
            consortium,
            feed: feed(0, 1),
            key: Signer::public(&*key(1)),
        };
        let is_admitted = |feed, seed| {
            let keys = TransportKeys {
                consortium,
                feed,
                signer: key(seed),
                clock: clock.clone(),
            };
            let identity = keys.fresh().expect("it signs");
            verify_certificate(identity.certificate_der(), &own, clock.now()).is_ok()
        };
        assert!(is_admitted(feed(0, 1), 1));
        assert!(!is_admitted(feed(0, 1), 2), "another key");
        assert!(!is_admitted(feed(0, 2), 2), "another feed of the member");
        assert!(!is_admitted(feed(1, 1), 3), "another member");
    }
}
