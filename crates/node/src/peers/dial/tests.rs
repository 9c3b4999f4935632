//! A peer that accepts a connection and then sends nothing.

use hyper_util::rt::TokioIo;
use interlock_wire::peer::gossip_server::{Gossip, GossipServer};
use tokio::io::DuplexStream;
use tokio_stream::Pending;
use tonic::transport::{Endpoint, Server};
use tonic::{Request, Response};

use super::*;

/// What the peer leaves undone.
#[derive(Clone, Copy, PartialEq)]
enum SilentPeer {
    /// It does not open it.
    NoStream,
    /// It opens it, and sends nothing.
    NoHello,
}

#[tonic::async_trait]
impl Gossip for SilentPeer {
    type ExchangeStream = Pending<Result<peer::ReplyFrame, Status>>;
    type PullStream = Pending<Result<peer::PullResponse, Status>>;
    type FetchChartersStream = Pending<Result<peer::FetchChartersResponse, Status>>;

    async fn exchange(
        &self,
        _: Request<Streaming<peer::PushFrame>>,
    ) -> Result<Response<Self::ExchangeStream>, Status> {
        if *self == Self::NoStream {
            std::future::pending::<()>().await;
        }
        Ok(Response::new(tokio_stream::pending()))
    }

    async fn pull(
        &self,
        _: Request<peer::PullRequest>,
    ) -> Result<Response<Self::PullStream>, Status> {
        Err(Status::unimplemented("nobody asks"))
    }

    async fn fetch_charters(
        &self,
        _: Request<peer::FetchChartersRequest>,
    ) -> Result<Response<Self::FetchChartersStream>, Status> {
        Err(Status::unimplemented("nobody asks"))
    }
}

/// A connection to such a peer.
async fn connected(peer: SilentPeer) -> Channel {
    let (ours, theirs) = tokio::io::duplex(64 * 1_024);
    let incoming = tokio_stream::once(Ok::<DuplexStream, std::io::Error>(theirs));
    let incoming = tokio_stream::StreamExt::chain(incoming, tokio_stream::pending());
    tokio::spawn(
        Server::builder()
            .add_service(GossipServer::new(peer))
            .serve_with_incoming(incoming),
    );
    let mut ours = Some(TokioIo::new(ours));
    let connector = tower::service_fn(move |_| {
        let gone = || std::io::Error::from(std::io::ErrorKind::NotConnected);
        std::future::ready(ours.take().ok_or_else(gone))
    });
    let endpoint = Endpoint::from_static("http://member.invalid:1");
    endpoint
        .connect_with_connector(connector)
        .await
        .expect("it lets us in")
}

#[tokio::test(start_paused = true)]
async fn a_peer_that_does_not_answer_the_hello_is_given_up() {
    for peer in [SilentPeer::NoStream, SilentPeer::NoHello] {
        let channel = connected(peer).await;
        let begun = Instant::now();
        let opened = open_stream(channel, peer::Hello::default(), 8, |frame| frame).await;
        let why = sentence(&opened.expect_err("it sends no hello").diagnostic());
        assert!(why.contains("did not answer"), "{why}");
        assert_eq!(begun.elapsed().as_secs(), HELLO_TIMEOUT.as_secs());
    }
}

#[test]
fn an_error_without_a_reason_begins_with_its_code() {
    assert_eq!(
        sentence(&describe(&Status::unavailable("starting")).diagnostic()),
        "Unavailable: starting"
    );
    assert_eq!(
        sentence(&describe(&Status::deadline_exceeded("slow")).diagnostic()),
        "DeadlineExceeded: slow"
    );
}
