//! The other members' nodes: pushing records to them, receiving theirs, and pulling what is
//! missing.
//!
//! A node pushes on the streams that it opened (`dial.rs`, `push.rs`) and receives on the streams
//! that others opened (`service.rs`). Each pull has a connection of its own (`pull.rs`).
//! A node that cannot be dialled opens those connections on request (`callback.rs`).

pub mod admission;
pub mod budget;
mod callback;
mod clocks;
mod dial;
mod hello;
mod inbound;
pub mod joining;
pub mod link_error;
mod offer_charters;
mod offer_drafts;
mod pull;
mod push;
pub mod retired;
mod route;
mod serve_peppers;
mod serve_pull;
mod service;
mod timeouts;
mod verify_frames;
pub mod withholding;

use std::sync::Arc;

use interlock_engine::replica::BatchLimits;
use interlock_node_transport::connection::{Dial, DialError, Dialled, Roster};
use interlock_record::{ConsortiumId, FeedId, MemberId};
use interlock_store::Store;
use interlock_wire::peer::Hello;
use tokio_util::sync::CancellationToken;

pub use clocks::FrameClock;
pub use dial::dial_members;
pub use pull::{PullTask, run_pulls};
pub use push::{Links, PeerEffects};
pub use service::PeerService;

use crate::charter_watch::CharterWatch;
use crate::counter::keys::CounterKey;
use crate::custody::peppers::Peppers;
use crate::readiness::disk_space::DiskWatch;
use crate::writer::WriterHandle;

/// The largest frame between nodes, in bytes.
pub const MAX_FRAME_BYTES: usize = BatchLimits::DEFAULT.frame_bytes;
/// gRPC refuses larger messages before they are decoded.
pub const MAX_MESSAGE_BYTES: usize = 2 * MAX_FRAME_BYTES;
/// The largest charter version with its signatures, in bytes.
pub const MAX_CHARTER_MESSAGE_BYTES: usize = 2 * 1_024 * 1_024;
/// The version of the protocol.
pub const PROTOCOL: u32 = 1;

/// What a member says about itself in its hello.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct PeerCapabilities {
    /// The newest charter rules that all its nodes can read.
    pub newest_rules: u32,
    /// Whether it shares activity through a counter; `None` in simulated mode.
    pub uses_counter: Option<bool>,
    /// Whether it has left the feeds, but the counter does not have all its activity yet.
    pub has_uncounted_activity: bool,
}

/// What the tasks that talk to peers share. Cheap to clone.
#[derive(Clone)]
pub struct PeerContext {
    /// This node's member.
    pub me: MemberId,
    /// This node's feed.
    pub feed: FeedId,
    /// The accounts of retired keys. They are separate so that a stolen key cannot spend its member's.
    pub retired_admission: Arc<admission::Admission>,
    /// The node's peppers, for members that lack them.
    pub peppers: Arc<Peppers>,
    /// The lenders' counter key, for members that lack it.
    pub counter_key: Option<Arc<CounterKey>>,
    /// The current charters.
    pub charters: CharterWatch,
    /// The consortium.
    pub consortium: ConsortiumId,
    /// Connects to members.
    pub dialler: Arc<dyn Dial>,
    /// The feeds whose nodes may connect.
    pub roster: Arc<dyn Roster>,
    /// The writer.
    pub writer: WriterHandle,
    /// The store, for what peers pull.
    pub store: Store,
    /// The room on the disk that holds the store.
    pub disk: DiskWatch,
    /// The streams to and from peers.
    pub links: Arc<Links>,
    /// The times in frames.
    pub clock: Arc<FrameClock>,
    /// The sizes of pulls and queues.
    pub limits: BatchLimits,
    /// Tells when the node shuts down.
    pub shutdown: CancellationToken,
}

impl PeerContext {
    /// The first frame on a stream, in both directions.
    fn hello(&self) -> Hello {
        let charters = self.charters.now();
        let PeerCapabilities {
            newest_rules,
            uses_counter,
            has_uncounted_activity,
        } = *self.links.announced.borrow();
        Hello {
            protocol: PROTOCOL,
            consortium: self.consortium.to_vec(),
            member: self.me.to_string(),
            charter_version: charters.newest().version,
            charters: charters.known_digest().to_vec(),
            newest_rules,
            uses_counter,
            has_uncounted_activity,
            takes_drafts: true,
            ..Hello::default()
        }
    }

    /// Connects to a member where it is reached already, or else where the charter says it is, and
    /// then at its earlier address: a member that has moved listens there until it knows the
    /// version that says so. Returns the address too.
    ///
    /// # Errors
    /// What happened at the first of these addresses.
    async fn dial(&self, member: MemberId) -> Result<(Dialled, String), DialError> {
        let charters = self.charters.now();
        let mut addresses: Vec<String> = self.links.address(member).into_iter().collect();
        for address in charters.addresses(member) {
            if !addresses.iter().any(|known| known == address) {
                addresses.push(address.to_owned());
            }
        }
        let mut failed = None;
        for address in addresses {
            match self.dialler.dial(&address, member).await {
                Ok(dialled) => return Ok((dialled, address)),
                Err(error) => _ = failed.get_or_insert(error),
            }
        }
        Err(failed.unwrap_or_else(|| DialError::BadAddress(String::new())))
    }
}
