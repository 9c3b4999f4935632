//! Charter versions for a peer that does not reach this node and so cannot fetch them: after a move,
//! the version that names a member's new address may be known to that member alone.

use interlock_engine::replica::{CharterReader, Input};
use interlock_node_transport::system::threads::run_blocking;
use interlock_record::{FeedId, MemberId};
use interlock_rules::charter::{BadCharter, SignedCharter};
use interlock_store::Store;
use interlock_wire::peer::charter_offers_client::CharterOffersClient;
use interlock_wire::peer::charter_offers_server::CharterOffers;
use interlock_wire::peer::{OfferChartersRequest, OfferChartersResponse};
use prost::Message as _;
use tokio::time::timeout;
use tonic::{Request, Response, Result, Status, Streaming};

use super::PeerContext;
use super::budget::Cost;
use super::service::PeerService;
use super::timeouts::{OFFER_TIMEOUT, TransferTimeout};

/// How many versions are offered at once. The peer then names what it has, and is offered the rest.
const MAX_OFFERED: usize = 16;
/// What a version that is known already costs the member that offers it, as so many stale records.
const KNOWN_COST: u64 = 10;

/// Offers a peer the charter versions from `version` on.
pub(super) async fn offer_charters(
    context: &PeerContext,
    to: MemberId,
    version: u32,
) -> anyhow::Result<()> {
    let store = context.store.clone();
    let offers = run_blocking(move || versions_from(&store, version)).await??;
    let (dialled, _) = context.dial(to).await?;
    let mut client = CharterOffersClient::new(dialled.channel);
    timeout(
        OFFER_TIMEOUT,
        client.offer_charters(tokio_stream::iter(offers)),
    )
    .await??;
    Ok(())
}

fn versions_from(store: &Store, version: u32) -> anyhow::Result<Vec<OfferChartersRequest>> {
    let mut reader = CharterReader::new(version);
    let mut offers = Vec::new();
    while offers.len() < MAX_OFFERED
        && let Some(charter) = reader.next(store)?
    {
        offers.push(OfferChartersRequest {
            charter: Some((&charter).into()),
        });
    }
    Ok(offers)
}

#[tonic::async_trait]
impl CharterOffers for PeerService {
    async fn offer_charters(
        &self,
        request: Request<Streaming<OfferChartersRequest>>,
    ) -> Result<Response<OfferChartersResponse>> {
        let (FeedId { member, .. }, _permit) = self.admit_pull(&request)?;
        let admission = &self.context.links.admission;
        let mut offers = request.into_inner();
        let mut transfer = TransferTimeout::default();
        let slow = |_| Status::deadline_exceeded("the offer is too slow");
        while let Some(offer) = transfer.wait(offers.message()).await.map_err(slow)?? {
            let bytes = offer.encoded_len();
            transfer.transferred(bytes);
            admission.charge_frame(member, bytes, 1);
            admission.wait_for_turn(member).await?;
            self.take_offer(member, offer).await?;
        }
        Ok(Response::new(OfferChartersResponse {}))
    }
}

impl PeerService {
    /// Checks a version before the writer gets it, which has other things to do.
    async fn take_offer(&self, from: MemberId, offer: OfferChartersRequest) -> Result<()> {
        let charter = offer.charter.unwrap_or_default();
        let charter = SignedCharter::try_from(charter)
            .map_err(|error| self.refuse(from, "BAD_FRAME", error))?;

        let charters = self.context.charters.now();
        let check = move || {
            let is_new = charters
                .with("charter", &charter)
                .map(|more| more.is_some());
            (is_new, charter)
        };
        let checked = run_blocking(check).await;
        let (is_new, charter) =
            checked.map_err(|_| Status::internal("the check was interrupted"))?;

        let commit = async |charter| {
            let charters = vec![charter];
            let committed = self
                .context
                .writer
                .commit(Input::Charters { from, charters });
            committed
                .await
                .map_err(|_| Status::unavailable("the node is shutting down"))
        };
        match is_new {
            Ok(true) => commit(charter).await,
            Ok(false) => {
                self.context
                    .links
                    .admission
                    .charge(from, Cost::Stale(KNOWN_COST));
                Ok(())
            }
            Err(error) => {
                if matches!(error, BadCharter::Unreadable(_)) {
                    // The writer has to know of it.
                    commit(charter).await?;
                }
                Err(self.refuse(from, error.code(), error))
            }
        }
    }
}
