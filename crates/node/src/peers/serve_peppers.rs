//! The peppers and the counter key, for a member that lacks them. Whoever can ask is a member: the connection proves it,
//! and encrypts the answer for the holder of that member's key.

use std::sync::Arc;

use interlock_wire::peer::peppers_server::{Peppers as PeppersService, PeppersServer};
use interlock_wire::peer::{EpochPepper, FetchPeppersRequest, FetchPeppersResponse};
use tonic::{Request, Response, Status};

use super::PeerContext;
use super::service::PeerService;
use crate::custody::peppers::Peppers;

/// Gives the node's peppers to other members.
pub struct PepperService {
    peers: PeerService,
    peppers: Arc<Peppers>,
}

impl PepperService {
    /// The service, for a tonic server.
    pub fn server(context: PeerContext, peppers: Arc<Peppers>) -> PeppersServer<Self> {
        PeppersServer::new(Self {
            peers: PeerService { context },
            peppers,
        })
    }
}

#[tonic::async_trait]
impl PeppersService for PepperService {
    async fn fetch_peppers(
        &self,
        request: Request<FetchPeppersRequest>,
    ) -> Result<Response<FetchPeppersResponse>, Status> {
        let feed = self.peers.authorize(&request)?.feed();
        let member = feed.member;
        let admission = &self.peers.context.links.admission;
        let _permit = admission
            .admit_pull(member)
            .map_err(|error| self.peers.rejected(error))?;
        self.peers
            .check_consortium(member, &request.into_inner().consortium)?;
        tracing::info!(peer = %member, "gives the consortium's peppers to a member");

        // A pepper is distributed before the version that names it, which may remove the caller.
        let charters = self.peers.context.charters.now();
        // A displaced version's secrets are withheld from the feeds that it would have ended.
        let versions: Vec<_> = charters
            .known()
            .filter(|it| it.feed(feed).is_none_or(|named| named.last.is_none()))
            .collect();

        let counter_key = self.peers.context.counter_key.as_ref().filter(|key| {
            versions
                .iter()
                .filter_map(|version| version.counter)
                .any(|counter| counter.key_check == key.check())
        });
        let counter_key = counter_key.map_or_default(|it| it.reveal().to_vec());

        let peppers = self.peppers.all().filter(|(epoch, pepper)| {
            versions.iter().any(|version| {
                version.pepper_epoch == *epoch && version.pepper_check == pepper.check()
            })
        });
        let peppers = peppers.map(|(epoch, pepper)| EpochPepper {
            epoch,
            pepper: pepper.reveal().to_vec(),
        });
        Ok(Response::new(FetchPeppersResponse {
            peppers: peppers.collect(),
            counter_key,
        }))
    }
}
