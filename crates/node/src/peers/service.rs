//! The gRPC service that other members' nodes call: they push frames on a stream, and pull records
//! and charters.

use std::pin::Pin;

use interlock_engine::replica::{CharterReader, Input, PullReader};
use interlock_node_transport::connection::PeerIdentity;
use interlock_record::{FeedId, MemberId};
use interlock_types::claims::RequestedRange;
use interlock_wire::peer::charter_offers_server::CharterOffersServer;
use interlock_wire::peer::draft_offers_server::DraftOffersServer;
use interlock_wire::peer::gossip_server::{Gossip, GossipServer};
use interlock_wire::peer::peppers_server::PeppersServer;
use interlock_wire::peer::{self, push_frame, reply_frame};
use interlock_wire::peer_refusal;
use prost::Message as _;
use tokio::sync::{mpsc, watch};
use tokio_stream::wrappers::ReceiverStream;
use tokio_stream::{Stream, StreamExt as _};
use tokio_util::sync::CancellationToken;
use tonic::service::Routes;
use tonic::{Code, Request, Response, Result, Status, Streaming};

use super::admission::{Permit, Rejected};
use super::budget::refusal_cost;
use super::dial::keep_callback;
use super::inbound::InboundStream;
use super::offer_drafts::MAX_OFFER_BYTES;
use super::serve_pull::{record_chunks, stream_chunks};
use super::timeouts::HELLO_TIMEOUT;
use super::verify_frames::{FrameRefused, frame_weight, verify_frame};
use super::{
    MAX_CHARTER_MESSAGE_BYTES, MAX_FRAME_BYTES, MAX_MESSAGE_BYTES, PROTOCOL, PeerCapabilities,
    PeerContext,
};

/// How many replies are queued for a peer.
const MAX_WAITING_REPLIES: usize = 64;

/// The services that other members' nodes call.
pub struct PeerService {
    pub(super) context: PeerContext,
}

impl PeerService {
    /// All of them, each with its limit on the size of a message.
    pub fn routes(context: &PeerContext) -> Routes {
        let service = || Self {
            context: context.clone(),
        };
        let gossip = GossipServer::new(service()).max_decoding_message_size(MAX_MESSAGE_BYTES);
        let charters = CharterOffersServer::new(service())
            .max_decoding_message_size(MAX_CHARTER_MESSAGE_BYTES);
        let drafts = DraftOffersServer::new(service()).max_decoding_message_size(MAX_OFFER_BYTES);
        Routes::new(gossip)
            .add_service(charters)
            .add_service(drafts)
            .add_service(PeppersServer::new(service()))
    }
}

type ReplyStream<T> = Pin<Box<dyn Stream<Item = Result<T>> + Send>>;

#[tonic::async_trait]
impl Gossip for PeerService {
    type ExchangeStream = ReplyStream<peer::ReplyFrame>;

    async fn exchange(
        &self,
        request: Request<Streaming<peer::PushFrame>>,
    ) -> Result<Response<Self::ExchangeStream>> {
        let identity = self.authorize(&request)?;
        let member = identity.member();
        let admission = &self.context.links.admission;
        let permit = admission
            .admit_stream(member)
            .map_err(|error| self.rejected(error))?;

        let mut frames = request.into_inner();
        let hello = match tokio::time::timeout(HELLO_TIMEOUT, frames.next()).await {
            Ok(Some(Ok(peer::PushFrame {
                kind: Some(push_frame::Kind::Hello(hello)),
            }))) => hello,
            Ok(Some(Err(status))) => return Err(stream_error(&self.context, member, status)),
            _ => return Err(self.refuse(member, "NO_HELLO", "expected a hello first")),
        };
        self.check_hello(member, &hello)?;
        self.context
            .links
            .greeted(member, &hello)
            .map_err(|FrameRefused { code, detail }| self.refuse(member, code, detail))?;

        let (replies, outgoing) = mpsc::channel(MAX_WAITING_REPLIES);
        if let Some(compared) = self
            .context
            .clock
            .compare(identity.feed(), hello.times.as_ref())
        {
            self.context.writer.try_submit(compared);
        }

        let times = Some(self.context.clock.times(identity.feed()));
        let callback = hello.callback();
        let announced = self.context.links.announced.subscribe();
        let hello = reply_frame::Kind::Hello(peer::Hello {
            times,
            ..self.context.hello()
        });
        let _ = replies.try_send(peer::ReplyFrame { kind: Some(hello) });

        let stream = self
            .context
            .links
            .inbound
            .register(identity.feed(), callback, replies);
        self.context.links.accepted();
        let closed = CancellationToken::new();
        let open = closed.clone().drop_guard();
        if callback == peer::Callback::Offered {
            tokio::spawn(keep_callback(
                self.context.clone(),
                stream.node,
                stream.number,
                closed,
            ));
        }

        let context = self.context.clone();
        let (ended, end) = mpsc::channel(1);
        tokio::spawn(async move {
            let status = receive_frames(&context, identity, &stream, frames, announced).await;
            drop((stream, permit, open));
            let _ = ended.send(status).await;
        });

        let end = ReceiverStream::new(end).filter_map(|status| status.map(Err));
        let outgoing = ReceiverStream::new(outgoing).map(Ok).merge(end);
        Ok(Response::new(Box::pin(outgoing)))
    }

    type PullStream = ReplyStream<peer::PullResponse>;

    async fn pull(
        &self,
        request: Request<peer::PullRequest>,
    ) -> Result<Response<Self::PullStream>> {
        let (FeedId { member, .. }, permit) = self.admit_pull(&request)?;
        let request = request.into_inner();
        self.check_consortium(member, &request.consortium)?;
        let ranges = request
            .ranges
            .iter()
            .map(RequestedRange::try_from)
            .collect::<Result<Vec<_>, _>>()
            .map_err(|error| self.refuse(member, "BAD_FRAME", error))?;
        let limits = &self.context.limits;
        let reader = PullReader::new(ranges, limits)
            .map_err(|error| self.refuse(member, "TOO_MANY_RANGES", error))?;
        let records = record_chunks(self.context.store.clone(), reader, limits.frame_bytes);
        Ok(Response::new(Box::pin(stream_chunks(records, permit))))
    }

    type FetchChartersStream = ReplyStream<peer::FetchChartersResponse>;

    async fn fetch_charters(
        &self,
        request: Request<peer::FetchChartersRequest>,
    ) -> Result<Response<Self::FetchChartersStream>> {
        if let Some(charters) = self.charters_for_retired(&request)? {
            return Ok(Response::new(Box::pin(charters)));
        }
        let (FeedId { member, .. }, permit) = self.admit_pull(&request)?;
        let request = request.into_inner();
        self.check_consortium(member, &request.consortium)?;
        let store = self.context.store.clone();
        let mut reader = CharterReader::new(request.from_version);
        let charters = move || Ok(reader.next(&store)?.as_ref().map(Into::into));
        Ok(Response::new(Box::pin(stream_chunks(charters, permit))))
    }
}

impl PeerService {
    /// The caller, unless its feed is retired. The handshake does not check that.
    fn authorize<T>(&self, request: &Request<T>) -> Result<PeerIdentity> {
        let identity = *request.extensions().get::<PeerIdentity>().ok_or_else(|| {
            peer_refusal(
                Code::Unauthenticated,
                "NO_CERTIFICATE",
                "expected a certificate",
            )
        })?;
        if self.context.roster.key(identity.feed()).is_some() {
            return Ok(identity);
        }
        Err(self.refuse_retired())
    }

    /// The caller's feed, and its permit for any call other than a stream.
    pub(super) fn admit_pull<T>(&self, request: &Request<T>) -> Result<(FeedId, Permit)> {
        let feed = self.authorize(request)?.feed();
        let permit = self.context.links.admission.admit_pull(feed.member);
        Ok((feed, permit.map_err(|error| self.rejected(error))?))
    }

    pub(super) fn check_consortium(&self, member: MemberId, named: &[u8]) -> Result<()> {
        let expected = self.context.consortium;
        if named != expected.0 {
            let detail = format!("expected consortium {expected}");
            return Err(self.refuse(member, "WRONG_CONSORTIUM", detail));
        }
        Ok(())
    }

    fn check_hello(&self, member: MemberId, hello: &peer::Hello) -> Result<()> {
        self.check_consortium(member, &hello.consortium)?;
        if hello.protocol != PROTOCOL {
            let detail = format!("expected protocol {PROTOCOL}");
            return Err(self.refuse(member, "WRONG_PROTOCOL", detail));
        }
        if hello.member != member.as_str() {
            let detail = format!(
                "the certificate is {member}'s, the hello {:?}'s",
                hello.member
            );
            return Err(self.refuse(member, "WRONG_MEMBER", detail));
        }
        Ok(())
    }

    /// Counts a call that admission refused.
    pub(super) fn rejected(&self, error: Rejected) -> Status {
        self.context.links.count_refusal(error.code);
        error.status
    }

    /// Charges the caller for a call that is refused.
    pub(super) fn refuse(
        &self,
        member: MemberId,
        reason: &'static str,
        detail: impl std::fmt::Display,
    ) -> Status {
        self.context.links.charge_refusal(member, reason);
        peer_refusal(Code::FailedPrecondition, reason, detail)
    }
}

/// The error of a peer's stream. gRPC's own for a message that is too large becomes this
/// protocol's.
fn stream_error(context: &PeerContext, member: MemberId, status: Status) -> Status {
    const CODE: &str = "FRAME_TOO_LARGE";
    if status.code() != Code::OutOfRange {
        return status;
    }
    context.links.charge_refusal(member, CODE);
    peer_refusal(
        Code::OutOfRange,
        CODE,
        format!("expected frames of at most {MAX_FRAME_BYTES} bytes"),
    )
}

/// Receives a peer's frames, verifies them and submits them to the writer, until the stream ends.
/// Returns the status to end the replies with.
async fn receive_frames(
    context: &PeerContext,
    identity: PeerIdentity,
    stream: &InboundStream,
    mut frames: Streaming<peer::PushFrame>,
    mut announced: watch::Receiver<PeerCapabilities>,
) -> Option<Status> {
    let shutting_down = || Some(Status::unavailable("the node is shutting down"));
    let member = identity.member();
    let mut charters = context.charters.clone();
    if context.writer.submit(Input::Heard(member)).await.is_err() {
        return shutting_down();
    }

    let admission = &context.links.admission;
    let shut_out = admission.shut_out(member);
    let shutdown = context.shutdown.cancelled();
    tokio::pin!(shut_out, shutdown);
    let status = loop {
        let next = async {
            // Frames that the peer sends while it has to wait stay in its own buffers.
            admission.wait_for_turn(member).await?;
            frames.next().await.transpose()
        };
        let frame = tokio::select! {
            () = charters.changed() => {
                if context.roster.key(identity.feed()).is_some() {
                    // The peer may have no other way to learn of the new charter.
                    stream.reply(reply_frame::Kind::Hello(context.hello()));
                    continue;
                }
                let detail = "the charter has ended this feed";
                break Some(peer_refusal(Code::PermissionDenied, "FEED_ENDED", detail));
            }
            Ok(()) = announced.changed() => {
                stream.reply(reply_frame::Kind::Hello(context.hello()));
                continue;
            }
            frame = next => frame,
            shut_out = &mut shut_out => break Some(shut_out.into()),
            // Otherwise a peer that keeps its stream open would delay the end of the node.
            () = &mut shutdown => break shutting_down(),
        };
        let frame = match frame {
            Ok(Some(frame)) => frame,
            Ok(None) => break None,
            Err(status) => break Some(stream_error(context, member, status)),
        };

        let compared = context.clock.compare_by(stream.node, &frame);
        admission.charge_frame(member, frame.encoded_len(), frame_weight(&frame));
        let current = context.charters.now();
        match verify_frame(&current, context.me, member, frame) {
            // They are pulled once there is room.
            Ok(Input::Records { .. }) if context.disk.is_full() => {}
            Ok(mut input) => {
                if let Input::Frontier { heads, .. } = &mut input {
                    let known = heads
                        .iter_mut()
                        .filter(|head| current.feed(head.feed).is_some());
                    context.links.inbound.merge_heads(stream, known);
                }
                if let Some(compared) = compared {
                    // The next frame brings another.
                    context.writer.try_submit(compared);
                }
                if context.writer.submit(input).await.is_err() {
                    break shutting_down();
                }
            }
            Err(FrameRefused { code, detail }) => {
                tracing::warn!(peer = %member, code, detail, "refused a frame");
                context
                    .links
                    .refuse(member, code, detail, refusal_cost(code));
            }
        }
    };

    let _ = context.writer.submit(Input::Unheard(member)).await;
    status
}
