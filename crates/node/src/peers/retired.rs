//! How a node learns that its feed was retired. Peers refuse its calls with `FEED_ENDED`, except
//! that they serve the charter chain up to the version that retired it. The node believes only that
//! chain, never the refusal. A feed whose version a charter fork has displaced learns of the fork the same way.

use std::sync::Arc;

use interlock_engine::replica::CharterReader;
use interlock_node_transport::connection::{PeerIdentity, Roster};
use interlock_record::{ConsortiumId, FeedId, MemberId, PublicKey};
use interlock_wire::peer::{FetchChartersRequest, FetchChartersResponse};
use interlock_wire::peer_refusal;
use tonic::{Code, Request, Status};

use super::PeerContext;
use super::admission::Admission;
use super::link_error::LinkError;
use super::pull::fetch_charters;
use super::route::Route;
use super::serve_pull::{ChunkStream, stream_chunks};
use super::service::PeerService;
use crate::charter_watch::CharterWatch;

/// The connections that a member's retired keys may have open together.
const MAX_RETIRED_CONNECTIONS: usize = 4;
const FEED_ENDED: &str = "FEED_ENDED";

/// The listener's roster: every feed in the charter. Each call is authorized separately.
pub struct IncludingRetired(pub CharterWatch);

impl Roster for IncludingRetired {
    fn consortium(&self) -> ConsortiumId {
        self.0.consortium()
    }

    fn key(&self, feed: FeedId) -> Option<PublicKey> {
        let charters = self.0.now();
        charters
            .feed(feed)
            .or_else(|| charters.displaced(feed)?.feed(feed))
            .map(|feed| feed.key)
    }
}

impl PeerContext {
    /// The accounts that a feed's connections count against, and their limit.
    pub fn admission_of(&self, feed: FeedId, limit: usize) -> (&Arc<Admission>, usize) {
        match self.roster.key(feed) {
            Some(_) => (&self.links.admission, limit),
            None => (&self.retired_admission, limit.min(MAX_RETIRED_CONNECTIONS)),
        }
    }

    /// This node's address in the last version before its retirement; `None` while it is active.
    /// Later addresses belong to its successor or trustee.
    pub fn retired_address(&self) -> Option<String> {
        let charters = self.charters.now();
        let previous = charters.retired_by(self.feed)?.previous?;
        let previous = charters
            .chain()
            .iter()
            .find(|charter| charter.id() == previous)?;
        Some(previous.members.get(&self.me)?.address.clone())
    }
}

/// Fetches the charter chain if a peer has refused this node as retired.
pub(super) async fn confirm_retirement(context: &PeerContext, peer: MemberId, error: &LinkError) {
    let is_refused = matches!(error, LinkError::Failed { reason, .. } if reason == FEED_ENDED);
    if !is_refused || context.roster.key(context.feed).is_none() {
        return;
    }
    // From the start, because this node may be on the losing branch of a charter fork.
    if let Err(error) = fetch_charters(context, Route::Direct(peer), 2).await {
        tracing::warn!(%peer, %error, "cannot verify a peer's claim that this feed is retired");
    }
    if let Some(charter) = context.charters.now().retired_by(context.feed) {
        let feed = context.feed;
        let version = charter.version;
        tracing::error!(%feed, version, "the charter has retired this feed: writes are refused");
    }
}

impl PeerService {
    /// Refuses a retired key without charging its member, from whom it may have been stolen.
    pub(super) fn refuse_retired(&self) -> Status {
        self.context.links.count_refusal(FEED_ENDED);
        peer_refusal(
            Code::FailedPrecondition,
            FEED_ENDED,
            "the charter has ended this feed",
        )
    }

    /// Answers a fetch if the caller's feed is retired.
    pub(super) fn charters_for_retired(
        &self,
        request: &Request<FetchChartersRequest>,
    ) -> Result<Option<ChunkStream<FetchChartersResponse>>, Status> {
        let Some(caller) = request.extensions().get::<PeerIdentity>() else {
            return Ok(None);
        };
        let charters = self.context.charters.now();
        let displaced = charters.displaced(caller.feed());
        let Some(last) = charters.last_version_for(caller.feed()) else {
            return Ok(None);
        };
        let permit = self.context.retired_admission.admit_pull(caller.member());
        let permit = permit.map_err(|error| self.rejected(error))?;
        let mut reader = CharterReader::new(request.get_ref().from_version);
        let served: Vec<_> = match displaced {
            Some(_) => charters.known().cloned().collect(),
            None => charters.chain().to_vec(),
        };
        let store = self.context.store.clone();
        let chain = move || {
            while let Some(signed) = reader.next(&store)? {
                if let Some(charter) = served.iter().find(|it| it.text == signed.document) {
                    return Ok((charter.version <= last).then(|| (&signed).into()));
                }
            }
            Ok(None)
        };
        Ok(Some(stream_chunks(chain, permit)))
    }
}
