//! Connections between members: both ends know the other, keys are renewed, listeners close.

use std::error::Error as _;
use std::future::pending;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_stream::StreamExt as _;

use super::*;

#[tokio::test]
async fn two_members_learn_who_the_other_is() {
    let acme = credentials("acme");
    let bolt = credentials("bolt");
    let mut server = TestServer::of(acme.clone()).await;

    let dialled = server
        .dial("acme", bolt.clone())
        .await
        .expect("bolt gets in");
    check(&dialled.channel).await.expect("bolt is served");
    let caller = soon(server.callers.recv()).await.expect("the server runs");

    let expected = |credentials: &Credentials| {
        let identity = credentials.current().expect("it has a key");
        verify_certificate(identity.certificate_der(), server.roster.as_ref(), noon())
    };
    assert_eq!(Ok(dialled.peer), expected(&acme));
    assert_eq!(Ok(caller), expected(&bolt));
    assert_eq!(
        (dialled.peer.member(), caller.feed()),
        (member("acme"), feed("bolt", 1))
    );
}

#[tokio::test]
async fn a_renewed_key_shows_in_the_next_handshake() {
    let acme = credentials("acme");
    let server = TestServer::of(acme.clone()).await;
    let bolt = credentials("bolt");

    let before = server
        .dial("acme", bolt.clone())
        .await
        .expect("bolt gets in")
        .peer;
    acme.renew(identity(binding("acme"), &key("acme")));
    let after = server
        .dial("acme", bolt)
        .await
        .expect("bolt gets in again")
        .peer;

    assert_eq!(before.binding, after.binding);
    assert_ne!(before.transport_key, after.transport_key);
}

#[tokio::test]
async fn who_leaves_the_roster_does_not_come_in_again() {
    let mut server = TestServer::open().await;
    let coin = credentials("coin");
    let dialled = server
        .dial("acme", coin.clone())
        .await
        .expect("coin gets in");
    check(&dialled.channel).await.expect("coin is served");
    assert!(soon(server.callers.recv()).await.is_some());

    server.roster.remove("coin");
    let refused = server.dial("acme", coin).await.expect_err("coin left");
    assert_eq!(refused.code(), "REFUSED_BY_PEER");
    assert_eq!(server.next_refusal().await, "STRANGER");
    server.serves_bolt().await;
}

#[tokio::test]
async fn a_closed_door_ends_the_stream_and_frees_the_port() {
    let server = TestServer::open().await;
    server.shutdown.send(()).expect("the server runs");
    soon(server.served)
        .await
        .expect("no panic")
        .expect("no error");

    let roster = Members::of(&["acme", "bolt"]);
    let address = server.address.to_string();
    let gone = soon(transport(credentials("bolt"), &roster).dial(&address, member("acme"))).await;
    assert_eq!(gone.expect_err("nobody is there").code(), "UNREACHABLE");
}

/// Each pull has a connection of its own, and a member has few at each of the others.
#[tokio::test]
async fn a_connection_that_nobody_needs_closes_at_once() {
    let (mut connection, dialled) = dialled_by_bolt().await;
    drop(dialled);
    let mut rest = Vec::new();
    let closed = connection.read_to_end(&mut rest);
    // An HTTP/2 client that is not told notices it when it pings.
    tokio::time::timeout(KEEP_ALIVE_INTERVAL / 2, closed)
        .await
        .expect("long before")
        .expect("cleanly");
}

/// The first frame of an HTTP/2 server.
const EMPTY_SETTINGS: [u8; 9] = [0, 0, 0, 4, 0, 0, 0, 0, 0];

/// A connection from `bolt` to `acme`: what `acme` accepted, and what `bolt` has.
async fn dialled_by_bolt() -> (PeerConnection<tokio::net::TcpStream>, Dialled) {
    let roster = Members::of(&["acme", "bolt"]);
    let (refused, _keep) = mpsc::channel(1);
    let (address, mut incoming) = transport(credentials("acme"), &roster)
        .listen("127.0.0.1:0", Refusals::new(refused), pending())
        .await
        .expect("a free port");
    let address = address[0].to_string();
    let accepting = async {
        let mut connection = incoming.next().await.expect("it listens").expect("bolt");
        connection
            .write_all(&EMPTY_SETTINGS)
            .await
            .expect("bolt listens");
        connection.flush().await.expect("bolt listens");
        connection
    };
    let bolt = transport(credentials("bolt"), &roster);
    let dialling = bolt.dial(&address, member("acme"));
    let (connection, dialled) = soon(async { tokio::join!(accepting, dialling) }).await;
    (connection, dialled.expect("bolt gets in"))
}

#[tokio::test]
async fn a_channel_is_one_connection() {
    let (connection, dialled) = dialled_by_bolt().await;
    let Dialled {
        channel,
        connection: _open,
        ..
    } = dialled;
    drop(connection);

    for _ in 0..10 {
        let status = check(&channel).await.expect_err("the connection has ended");
        assert_eq!(status.code(), tonic::Code::Unavailable, "{status:?}");
        let causes = std::iter::successors(status.source(), |&cause| cause.source());
        if causes
            .filter_map(|cause| cause.downcast_ref())
            .any(|it| matches!(it, DialError::Over))
        {
            return;
        }
    }
    panic!("the channel does not say that its connection has ended");
}

#[tokio::test]
async fn silent_connections_do_not_stand_in_the_way() {
    let mut server = TestServer::open().await;
    let mut silent = Vec::new();
    for _ in 0..MAX_HANDSHAKES - 1 {
        silent.push(TcpStream::connect(server.address).await.expect("accepted"));
    }
    server.serves_bolt().await;

    silent.clear();
    for _ in 0..MAX_HANDSHAKES - 1 {
        assert_eq!(server.next_refusal().await, "BROKEN_HANDSHAKE");
    }
    server.serves_bolt().await;
}

#[tokio::test(start_paused = true)]
async fn a_handshake_has_a_deadline() {
    let mut server = TestServer::open().await;
    let silent = TcpStream::connect(server.address).await.expect("accepted");
    assert_eq!(server.next_refusal().await, "HANDSHAKE_TIMED_OUT");
    drop(silent);
}

#[tokio::test]
async fn what_is_no_address_is_not_dialled() {
    for address in [
        "",
        "acme",
        "acme:",
        "acme:70000",
        "acme:1/x",
        "acme :1",
        "http://acme:1",
    ] {
        let roster = Members::of(&["acme", "bolt"]);
        let err = transport(credentials("bolt"), &roster)
            .dial(address, member("acme"))
            .await;
        assert_eq!(err.expect_err(address).code(), "BAD_ADDRESS", "{address:?}");
    }
}

/// The names of alerts are those of rustls.
#[test]
fn an_alert_keeps_its_name() {
    let error = HandshakeError::Alert(rustls::AlertDescription::AccessDenied);
    assert_eq!(
        error.to_string(),
        "the peer ended the handshake with the alert AccessDenied"
    );
}
