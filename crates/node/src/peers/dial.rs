//! Dialing the other members: a task for each keeps a stream to it, and pushes the frames that are
//! queued for it ([`super::push`]). A node that cannot be dialled gets its stream over a callback.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use interlock_engine::replica::Input;
use interlock_node_transport::connection::Dialled;
use interlock_record::{FeedId, MemberId};
use interlock_wire::Diagnose as _;
use interlock_wire::peer::gossip_client::GossipClient;
use interlock_wire::peer::{self, push_frame, reply_frame};
use prost::Message as _;
use sha2::{Digest as _, Sha256};
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout};
use tokio_stream::StreamExt as _;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::sync::CancellationToken;
use tonic::transport::Channel;
use tonic::{Status, Streaming};

use super::link_error::LinkError;
use super::offer_drafts::keep_offering;
use super::push::LinkKind;
use super::retired::confirm_retirement;
use super::timeouts::HELLO_TIMEOUT;
use super::{MAX_MESSAGE_BYTES, PeerContext};
use crate::sentences::sentence;

/// The first back-off before a peer is dialled again; it doubles with each failure.
const BACK_OFF: Duration = Duration::from_millis(250);
/// The longest back-off.
const MAX_BACK_OFF: Duration = Duration::from_secs(30);
/// How long dialling may take before a node is asked to call back.
const CALLBACK_AFTER: Duration = Duration::from_secs(1);
/// How often a peer that is reached at an earlier address is looked for at its newest one.
const TRY_NEW_ADDRESS_EVERY: Duration = Duration::from_secs(5);

/// How often a peer's refusals are logged at most.
const REFUSAL_LOG_INTERVAL: Duration = Duration::from_secs(1);

/// Keeps a stream to each other member that has an active feed, until the node shuts down. A member
/// that is removed may have a trustee, whose node still needs what others publish.
pub async fn dial_members(context: PeerContext) {
    let mut charters = context.charters.clone();
    let mut tasks: BTreeMap<MemberId, AbortOnDrop> = BTreeMap::new();
    loop {
        let newest = charters.now().newest().clone();
        let wanted: BTreeSet<MemberId> = newest
            .members
            .keys()
            .filter(|member| **member != context.me && newest.has_active_feed(**member))
            .copied()
            .collect();
        while let Some(&member) = tasks.keys().find(|member| !wanted.contains(member)) {
            tasks.remove(&member);
            close_stream(&context, member, LinkKind::Direct).await;
            context.links.set_error(member, LinkError::Left);
        }
        for member in wanted {
            tasks.entry(member).or_insert_with(|| {
                AbortOnDrop(tokio::spawn(keep_dialing(context.clone(), member)))
            });
        }

        tokio::select! {
            () = charters.changed() => {}
            () = context.shutdown.cancelled() => break,
        }
    }

    for (_, mut task) in tasks {
        let _ = (&mut task.0).await;
    }
}

/// A task that ends when this is dropped.
struct AbortOnDrop(tokio::task::JoinHandle<()>);

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Opens a stream to `member` whenever there is none, until the node shuts down.
async fn keep_dialing(context: PeerContext, member: MemberId) {
    let mut back_off = BACK_OFF;
    let mut tries = 0u32;
    loop {
        let mut charters = context.charters.clone();
        let tried = charters.address_of(member);
        let StreamEnd { was_open, why } = tokio::select! {
            end = dial_and_push(&context, member) => end,
            () = context.shutdown.cancelled() => return,
        };
        if was_open {
            back_off = BACK_OFF;
        }

        close_stream(&context, member, LinkKind::Direct).await;
        tracing::debug!(peer = %member, why = sentence(&why.diagnostic()), "no stream to a peer");
        context.links.set_error(member, why.clone());
        tokio::select! {
            biased;
            () = confirm_retirement(&context, member, &why) => {}
            () = context.shutdown.cancelled() => return,
        }

        tries = tries.wrapping_add(1);
        tokio::select! {
            () = tokio::time::sleep(with_jitter(back_off, context.me, member, tries)) => {}
            // A node that was down dials the others when it is back: this one can then dial it too.
            () = context.links.next_accepted(), if back_off > BACK_OFF => {}
            () = charters.moved(member, &tried) => {
                back_off = BACK_OFF;
                continue;
            }
            () = context.shutdown.cancelled() => return,
        }
        back_off = (back_off * 2).min(MAX_BACK_OFF);
    }
}

/// Pushes to `node` over a callback whenever there is no better stream to it, until the inbound
/// stream with this number is closed.
pub(super) async fn keep_callback(
    context: PeerContext,
    node: FeedId,
    inbound: u64,
    closed: CancellationToken,
) {
    let context = &context;
    let links = &context.links;
    let kind = LinkKind::Callback(inbound);
    let push = |wait| async move {
        tokio::time::sleep(wait).await;
        match links.request_callback(node).await {
            Ok(dialled) => push_until_closed(context, dialled, kind, None).await,
            Err(error) => StreamEnd::not_opened(error),
        }
    };

    let mut wait = CALLBACK_AFTER;
    loop {
        tokio::select! {
            biased;
            () = closed.cancelled() => return,
            () = links.wait_until(|| !links.has_better(node, kind)) => {}
        }
        wait = tokio::select! {
            biased;
            () = closed.cancelled() => wait,
            () = links.wait_until(|| links.has_better(node, kind)) => CALLBACK_AFTER,
            StreamEnd { was_open, why } = Box::pin(push(wait)) => {
                tracing::debug!(peer = %node, why = sentence(&why.diagnostic()), "no callback from a peer");
                if was_open { CALLBACK_AFTER } else { (wait * 2).min(MAX_BACK_OFF) }
            }
        };
        close_stream(context, node.member, kind).await;
    }
}

/// Unregisters a stream, and tells the replica if no other leads to that member.
async fn close_stream(context: &PeerContext, member: MemberId, kind: LinkKind) {
    let _changing = context.links.changing.lock().await;
    if context.links.closed(member, kind) {
        let _ = context.writer.submit(Input::DialLost(member)).await;
    }
}

/// Between half of `wait` and all of it, so that nodes that failed together do not dial all at
/// once. It depends on who dials whom and how often, not on randomness, so that simulations can be
/// repeated.
fn with_jitter(wait: Duration, me: MemberId, peer: MemberId, tries: u32) -> Duration {
    let byte = Sha256::digest(format!("{me} {peer} {tries}"))[0];
    wait / 2 + wait / 2 * u32::from(byte) / 255
}

/// Why there is no stream any more, or why none could be opened.
struct StreamEnd {
    was_open: bool,
    why: LinkError,
}

impl StreamEnd {
    fn not_opened(why: impl Into<LinkError>) -> Self {
        Self {
            was_open: false,
            why: why.into(),
        }
    }

    const fn closed(why: LinkError) -> Self {
        Self {
            was_open: true,
            why,
        }
    }
}

/// Dials a peer and lets the replica push to it, until the stream ends.
async fn dial_and_push(context: &PeerContext, member: MemberId) -> StreamEnd {
    let (dialled, address) = match context.dial(member).await {
        Ok(dialled) => dialled,
        Err(error) => return StreamEnd::not_opened(error),
    };
    tokio::select! {
        end = push_until_closed(context, dialled, LinkKind::Direct, Some(&address)) => end,
        () = answers_elsewhere(context, member, &address) => StreamEnd::closed(LinkError::Moved),
    }
}

/// Lets the replica push over a connection until the stream ends. A callback has no `address`.
async fn push_until_closed(
    context: &PeerContext,
    dialled: Dialled,
    kind: LinkKind,
    address: Option<&str>,
) -> StreamEnd {
    let Dialled {
        channel,
        peer,
        connection: _open,
    } = dialled;
    let member = peer.member();
    let node = peer.feed();

    let mut hello = context.hello();
    hello.set_callback(match address {
        Some(_) => peer::Callback::Offered,
        None => peer::Callback::InUse,
    });
    let clock = context.clock.clone();
    let stamp = move |frame| clock.stamp(node, frame);
    let (frames, mut replies, hello) =
        match open_stream(channel.clone(), hello, context.limits.queued_frames, stamp).await {
            Ok(opened) => opened,
            Err(why) => return StreamEnd::not_opened(why),
        };

    let named = match charter_named(context, member, &hello) {
        Ok(named) => named,
        Err(why) => return StreamEnd::not_opened(why),
    };
    if let Some(compared) = context.clock.compare(node, hello.times.as_ref()) {
        let _ = context.writer.submit(compared).await;
    }

    // Held until the writer has been told, so that it sees streams open and close in the right order.
    let changing = context.links.changing.lock().await;
    if !context
        .links
        .opened(node, kind, address.map(str::to_owned), frames)
    {
        return StreamEnd::not_opened(LinkError::Closed);
    }
    for input in [Input::Dialled(member), named] {
        if context.writer.submit(input).await.is_err() {
            return StreamEnd::not_opened(LinkError::ShuttingDown);
        }
    }
    drop(changing);

    let _offering = AbortOnDrop(tokio::spawn(keep_offering(context.clone(), channel, node)));
    tracing::info!(peer = %member, address = address.unwrap_or("callback"), "reached a peer");

    let mut next_log = Instant::now();
    let mut charters = context.charters.clone();
    loop {
        let reply = tokio::select! {
            reply = replies.message() => reply,
            () = charters.changed() => {
                if context.roster.key(peer.feed()).is_some() {
                    continue;
                }
                return StreamEnd::closed(LinkError::FeedRetired);
            }
        };
        match reply {
            Ok(Some(frame)) => {
                // A peer that sends without end is read slowly, and logged once in a while.
                context
                    .links
                    .admission
                    .charge_frame(member, frame.encoded_len(), 1);
                context.links.admission.pace(member).await;

                match frame.kind {
                    Some(reply_frame::Kind::Hello(hello)) => {
                        match charter_named(context, member, &hello) {
                            Ok(named) => _ = context.writer.submit(named).await,
                            Err(why) => return StreamEnd::closed(why),
                        }
                    }
                    Some(reply_frame::Kind::Refused(peer::Refused { reason, detail }))
                        if Instant::now() >= next_log =>
                    {
                        next_log = Instant::now() + REFUSAL_LOG_INTERVAL;
                        tracing::warn!(peer = %member, reason, detail, "a peer refused what was sent");
                    }
                    Some(reply_frame::Kind::Callback(_)) => {
                        if let Some(address) = address {
                            context.links.callbacks.enqueue(member, address);
                        }
                    }
                    Some(reply_frame::Kind::Refused(_)) | None => {}
                }
            }
            Ok(None) => return StreamEnd::closed(LinkError::Closed),
            Err(status) => return StreamEnd::closed(describe(&status)),
        }
    }
}

/// Done once a peer that is reached at `address` answers at another one that the newest charter
/// gives it.
async fn answers_elsewhere(context: &PeerContext, member: MemberId, address: &str) {
    loop {
        tokio::time::sleep(TRY_NEW_ADDRESS_EVERY).await;
        let named = context.charters.address_of(member);
        if named != address && context.dialler.dial(&named, member).await.is_ok() {
            return;
        }
    }
}

/// Checks a peer's hello, and returns the input that says which charter versions it names.
fn charter_named(
    context: &PeerContext,
    from: MemberId,
    hello: &peer::Hello,
) -> Result<Input, LinkError> {
    let claim = context.links.greeted(from, hello)?;
    Ok(Input::CharterNamed {
        from,
        version: claim.version,
        known: claim.known,
    })
}

/// Opens a stream over a connection and exchanges hellos; returns the peer's. Frames that are sent
/// to the returned queue go through `stamp` to the peer.
async fn open_stream(
    channel: Channel,
    hello: peer::Hello,
    queued_frames: usize,
    stamp: impl Fn(peer::PushFrame) -> peer::PushFrame + Send + 'static,
) -> Result<
    (
        mpsc::Sender<peer::PushFrame>,
        Streaming<peer::ReplyFrame>,
        peer::Hello,
    ),
    LinkError,
> {
    let (frames, outgoing) = mpsc::channel(queued_frames);
    let _ = frames.try_send(peer::PushFrame {
        kind: Some(push_frame::Kind::Hello(hello)),
    });

    let mut client = GossipClient::new(channel).max_decoding_message_size(MAX_MESSAGE_BYTES);
    let exchange = async {
        let outgoing = ReceiverStream::new(outgoing).map(stamp);
        let mut replies = client.exchange(outgoing).await?.into_inner();
        let hello = replies.message().await?;
        Ok::<_, Status>((replies, hello))
    };

    match timeout(HELLO_TIMEOUT, exchange).await {
        Ok(Ok((
            replies,
            Some(peer::ReplyFrame {
                kind: Some(reply_frame::Kind::Hello(hello)),
            }),
        ))) => Ok((frames, replies, hello)),
        Ok(Ok(_)) => Err(LinkError::NoHello),
        Ok(Err(status)) => Err(describe(&status)),
        Err(_) => Err(LinkError::Timeout),
    }
}

/// An error of gRPC with its stable reason, if it has one.
fn describe(status: &Status) -> LinkError {
    use tonic_types::StatusExt as _;
    let reason = status
        .get_details_error_info()
        .map_or_else(|| format!("{:?}", status.code()), |info| info.reason);
    LinkError::Failed {
        reason,
        error: status.message().to_owned(),
    }
}

#[cfg(test)]
mod tests;
