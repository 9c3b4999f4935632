//! Exchanges charter drafts and votes with peers.
//!
//! Offers use the connection of the push stream. They therefore reach nodes that cannot be dialled, and
//! are sent again when a peer has restarted and forgotten them.

use std::time::Duration;

use interlock_engine::mailbox::Mailbox;
use interlock_engine::replica::Input;
use interlock_node_transport::system::threads::run_blocking;
use interlock_record::FeedId;
use interlock_rules::charter::MAX_CHARTER_BYTES;
use interlock_types::drafts::{DraftOffer, MAX_DRAFTS_PER_NODE};
use interlock_wire::peer::draft_offers_client::DraftOffersClient;
use interlock_wire::peer::draft_offers_server::DraftOffers;
use interlock_wire::peer::{OfferDraftsRequest, OfferDraftsResponse};
use prost::Message as _;
use tokio::time::{sleep, timeout};
use tonic::transport::Channel;
use tonic::{Request, Response, Status, Streaming};

use super::service::PeerService;
use super::timeouts::OFFER_TIMEOUT;
use super::{Links, MAX_MESSAGE_BYTES, PeerContext};

/// The largest offer: its documents, and room for signers and votes.
pub(super) const MAX_OFFER_BYTES: usize =
    MAX_DRAFTS_PER_NODE * MAX_CHARTER_BYTES + MAX_MESSAGE_BYTES;
/// The pause after an offer, because offers share the peer's budget with pulls.
const OFFER_INTERVAL: Duration = Duration::from_millis(300);
/// The pause after a failed offer.
const RETRY_AFTER: Duration = Duration::from_secs(5);

/// Sends `node` this node's offer, and again whenever it changes, until this future is dropped.
pub(super) async fn keep_offering(context: PeerContext, channel: Channel, node: FeedId) {
    let offer_of = |mailbox: &Mailbox| mailbox.offer_for(node, &context.charters.now());
    deliver_changes(&context.links, node, offer_of, |offer| {
        send(channel.clone(), offer)
    })
    .await;
}

async fn deliver_changes<F: Future<Output = anyhow::Result<()>>>(
    links: &Links,
    node: FeedId,
    offer_of: impl Fn(&Mailbox) -> DraftOffer,
    mut send: impl FnMut(OfferDraftsRequest) -> F,
) {
    let mut mailbox = links.mailbox.subscribe();
    let mut delivered = None;
    loop {
        let offer = offer_of(&mailbox.borrow_and_update());
        if delivered.as_ref() != Some(&offer) {
            let result = send(OfferDraftsRequest::from(&offer)).await;
            links.note_offer(node, &result);
            // After a failure, the peer may have either this offer or the previous one.
            delivered = result.is_ok().then_some(offer);
            sleep(if result.is_ok() {
                OFFER_INTERVAL
            } else {
                RETRY_AFTER
            })
            .await;
        } else if mailbox.changed().await.is_err() {
            return;
        }
    }
}

async fn send(channel: Channel, offer: OfferDraftsRequest) -> anyhow::Result<()> {
    let request = tokio_stream::once(offer);
    let mut client = DraftOffersClient::new(channel);
    timeout(OFFER_TIMEOUT, client.offer_drafts(request)).await??;
    Ok(())
}

#[tonic::async_trait]
impl DraftOffers for PeerService {
    async fn offer_drafts(
        &self,
        request: Request<Streaming<OfferDraftsRequest>>,
    ) -> Result<Response<OfferDraftsResponse>, Status> {
        let (from, _permit) = self.admit_pull(&request)?;
        let member = from.member;
        let admission = &self.context.links.admission;

        let mut messages = request.into_inner();
        let read =
            async { Ok::<_, Status>((messages.message().await?, messages.message().await?)) };
        let slow = |_| Status::deadline_exceeded("the offer is too slow");
        let offer = match timeout(OFFER_TIMEOUT, read).await.map_err(slow)?? {
            (Some(offer), None) => offer,
            (Some(_), Some(_)) => {
                return Err(self.refuse(member, "BAD_FRAME", "expected one offer"));
            }
            (None, _) => return Err(Status::cancelled("the call ended without an offer")),
        };
        admission.charge_frame(member, offer.encoded_len(), 1 + offer.votes.len());
        admission.wait_for_turn(member).await?;

        let shutting_down = || Status::unavailable("the node is shutting down");
        let offer = run_blocking(move || DraftOffer::try_from(offer))
            .await
            .map_err(|_| shutting_down())?;
        let offer = offer.map_err(|error| self.refuse(member, "BAD_FRAME", error))?;
        self.context
            .writer
            .commit(Input::Drafts { from, offer })
            .await
            .map_err(|_| shutting_down())?;
        Ok(Response::new(OfferDraftsResponse {}))
    }
}

#[cfg(test)]
mod tests {
    use interlock_trials::consortium::feed;
    use interlock_wire::peer::Callback;
    use tokio::sync::mpsc;

    use super::*;
    use crate::peers::push::LinkKind;

    #[tokio::test(start_paused = true)]
    async fn a_failed_offer_is_reported_and_repeated_until_it_arrives() {
        let (links, node) = (Links::default(), feed(1, 1));
        let _stream = links
            .inbound
            .register(node, Callback::Offered, mpsc::channel(1).0);
        assert!(links.opened(node, LinkKind::Direct, None, mpsc::channel(1).0));
        let mut was_reachable = Vec::new();
        let fail_twice = |_| {
            was_reachable.push(links.exchanges_drafts(node));
            std::future::ready(if was_reachable.len() < 3 {
                Err(anyhow::anyhow!("refused"))
            } else {
                Ok(())
            })
        };
        let delivery = deliver_changes(&links, node, |_| DraftOffer::default(), fail_twice);
        timeout(10 * RETRY_AFTER, delivery)
            .await
            .expect_err("it waits for the next change");
        assert_eq!(was_reachable, [true, false, false]);
        assert!(links.exchanges_drafts(node));
    }
}
