//! Clients in memory and in virtual time: who is served, who is asked to leave, and who is refused.

use std::sync::atomic::AtomicU32;

use hyper_util::rt::TokioIo;
use interlock_node::access::Access;
use interlock_node::custody::SecretAccess;
use interlock_node_transport::system::clock::Clock;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, DuplexStream, duplex};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::sync::DropGuard;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Streaming};
use tonic_health::pb::health_client::HealthClient;
use tonic_health::pb::{HealthCheckRequest, HealthCheckResponse};
use tonic_types::StatusExt as _;

use super::*;
use crate::listeners::silent_stream::{PREFACE_TIMEOUT, RefusesSilence, WRITE_TIMEOUT};

/// A listener to which tests connect through memory.
struct TestListener {
    access: Access,
    connect: mpsc::Sender<io::Result<DuplexStream>>,
    _running: DropGuard,
}

/// The gate of a node without tokens. At the socket, a health check is the owner's and not a guest's.
fn gate(at_socket: bool) -> Gate {
    let directory = tempfile::tempdir().expect("a directory");
    let tokens = directory.path().join("tokens.toml");
    Gate {
        access: Access::open(&tokens, SecretAccess::Owner).expect("no tokens yet"),
        clock: Clock::system(),
        cluster: None,
        at_socket,
    }
}

fn listener(
    gate: Gate,
    most: usize,
    incoming: impl Stream<Item = io::Result<DuplexStream>> + Send + 'static,
) -> DropGuard {
    let shutdown = CancellationToken::new();
    let running = shutdown.clone().drop_guard();
    let (_, health) = tonic_health::server::health_reporter();
    let routes = Routes::new(health);
    let verdict = Arc::new(interlock_node::readiness::Verdict::default);
    let listener = ApiListener {
        name: "test",
        gate,
        routes,
        verdict,
        most,
        links: Arc::default(),
        shutdown,
    };
    tokio::spawn(listener.serve(incoming));
    running
}

impl TestListener {
    fn with_room_for(most: usize) -> Self {
        Self::behind(gate(true), most)
    }

    fn behind(gate: Gate, most: usize) -> Self {
        let (connect, incoming) = mpsc::channel(16);
        let access = gate.access.clone();
        let running = listener(gate, most, ReceiverStream::new(incoming));
        Self {
            access,
            connect,
            _running: running,
        }
    }

    async fn open(&self) -> DuplexStream {
        let (ours, theirs) = duplex(64 * 1_024);
        self.connect.send(Ok(theirs)).await.expect("it listens");
        ours
    }

    async fn client(&self) -> HealthClient<Channel> {
        let mut ours = Some(TokioIo::new(self.open().await));
        let connector = tower::service_fn(move |_| {
            let gone = || io::Error::from(io::ErrorKind::NotConnected);
            std::future::ready(ours.take().ok_or_else(gone))
        });
        let endpoint = Endpoint::from_static("http://node.invalid:1");
        HealthClient::new(
            endpoint
                .connect_with_connector(connector)
                .await
                .expect("it is let in"),
        )
    }
}

async fn call(client: &mut HealthClient<Channel>) -> Result<(), Status> {
    client.check(HealthCheckRequest::default()).await.map(drop)
}

/// A call that runs until it is dropped.
async fn watch(client: &mut HealthClient<Channel>) -> Streaming<HealthCheckResponse> {
    let watched = client
        .watch(HealthCheckRequest::default())
        .await
        .expect("it is served");
    let mut watched = watched.into_inner();
    watched
        .message()
        .await
        .expect("the stream goes on")
        .expect("how it is at first");
    watched
}

#[tokio::test(start_paused = true)]
async fn an_idle_connection_makes_room_and_one_in_use_does_not() {
    let listener = TestListener::with_room_for(2);
    let (mut watching, mut idle) = (listener.client().await, listener.client().await);
    let mut watched = watch(&mut watching).await;
    call(&mut idle).await.expect("there is room");
    // Long after every keep-alive: a quiet client that answers pings is not cut off.
    sleep(100 * IDLE_AFTER).await;
    call(&mut idle).await.expect("it was only quiet");
    sleep(IDLE_AFTER).await;
    let mut new = listener.client().await;
    call(&mut new).await.expect("the idle one has made room");
    call(&mut idle).await.expect_err("it was closed");
    call(&mut watching).await.expect("it is in use");
    assert!(
        tokio::time::timeout(IDLE_AFTER, watched.message())
            .await
            .is_err(),
        "the watch goes on"
    );
}

#[tokio::test(start_paused = true)]
async fn who_needs_no_token_keeps_nobody_out() {
    let listener = TestListener::behind(gate(false), 1);
    let mut guest = listener.client().await;
    let _watched = watch(&mut guest).await;
    sleep(2 * IDLE_AFTER).await;
    call(&mut listener.client().await)
        .await
        .expect("the guest has made room");
}

#[tokio::test(start_paused = true)]
async fn calls_are_counted_by_how_they_end() {
    let listener = TestListener::with_room_for(2);
    let mut client = listener.client().await;
    call(&mut client).await.expect("it is served");
    drop(watch(&mut client).await);
    let unknown = HealthCheckRequest {
        service: "nobody".to_owned(),
    };
    client
        .check(unknown)
        .await
        .expect_err("there is no such service");
    // The stream that the client has left ends a moment later.
    sleep(Duration::from_secs(1)).await;
    let ended = |method, code| ((method, String::new(), code), 1);
    assert_eq!(
        listener.access.counts().all(),
        [
            ended("Check", "NOT_FOUND"),
            ended("Check", "OK"),
            ended("Watch", "CANCELLED")
        ]
    );
}

#[tokio::test(start_paused = true)]
async fn a_connection_without_room_is_told_why() {
    let listener = TestListener::with_room_for(1);
    let mut client = listener.client().await;
    let watched = watch(&mut client).await;
    sleep(2 * IDLE_AFTER).await;
    let refused = call(&mut listener.client().await)
        .await
        .expect_err("there is no room");
    assert_eq!(refused.code(), Code::ResourceExhausted);
    let reason = refused
        .get_error_details()
        .error_info()
        .map(|info| info.reason.clone());
    assert_eq!(reason.as_deref(), Some("TOO_MANY_CONNECTIONS"));
    assert!(
        refused.message().contains("api.max_connections"),
        "{refused:?}"
    );
    call(&mut client)
        .await
        .expect("those that are open are served");

    // Once the call has ended there is room again, after a while.
    drop((watched, client));
    sleep(2 * IDLE_AFTER).await;
    call(&mut listener.client().await)
        .await
        .expect("there is room");
}

#[tokio::test(start_paused = true)]
async fn who_connects_and_says_nothing_is_given_up() {
    let listener = TestListener::with_room_for(8);
    let begun = Instant::now();
    let mut silent = listener.open().await;
    let mut heard = Vec::new();
    silent.read_to_end(&mut heard).await.expect("it is closed");
    assert_eq!(begun.elapsed().as_secs(), PREFACE_TIMEOUT.as_secs());
}

/// What a client of HTTP/1.1 hears that says this and no more, and after how many seconds it is given up.
async fn heard(listener: &TestListener, said: &str) -> (String, u64) {
    let begun = Instant::now();
    let mut client = listener.open().await;
    client.write_all(said.as_bytes()).await.expect("it is open");
    let mut heard = String::new();
    client
        .read_to_string(&mut heard)
        .await
        .expect("it is closed");
    (heard, begun.elapsed().as_secs())
}

#[tokio::test(start_paused = true)]
async fn a_client_of_http_1_has_so_long_for_a_request_and_between_two() {
    let listener = TestListener::with_room_for(1);
    let head = "POST /grpc.health.v1.Health/Check HTTP/1.1\r\nhost: node\r\n";
    let (answer, after) = heard(&listener, head).await;
    assert_eq!((answer.as_str(), after), ("", 30), "half a head");

    let with_body = format!("{head}content-type: application/json\r\ncontent-length: 2\r\n\r\n");
    let (answer, after) = heard(&listener, &with_body).await;
    assert!(
        answer.starts_with("HTTP/1.1 504") && answer.contains("BODY_TOO_SLOW"),
        "{answer}"
    );
    assert_eq!(after, 30, "no body");

    let (answer, after) = heard(&listener, &format!("{with_body}{{}}")).await;
    assert!(
        answer.starts_with("HTTP/1.1 200") && answer.contains("SERVING"),
        "{answer}"
    );
    assert_eq!(after, 620, "no second request");
    // None of them is in the way any more.
    call(&mut listener.client().await)
        .await
        .expect("there is room");
}

/// The next answer on a connection of HTTP/1.1.
async fn answer(client: &mut DuplexStream) -> String {
    let mut heard = Vec::new();
    while !heard.ends_with(b"}") {
        assert!(
            client.read_buf(&mut heard).await.expect("it is open") > 0,
            "{heard:?}"
        );
    }
    String::from_utf8(heard).expect("text")
}

#[tokio::test(start_paused = true)]
async fn who_is_refused_before_the_body_has_come_hears_why() {
    let listener = TestListener::with_room_for(1);
    let mut client = listener.open().await;
    let request = |content_type| {
        format!(
            "POST /grpc.health.v1.Health/Check HTTP/1.1\r\nhost: node\r\ncontent-type: {content_type}\r\ncontent-length: 2\r\n\r\n"
        )
    };
    client
        .write_all(request("text/plain").as_bytes())
        .await
        .expect("it is open");
    let refused = answer(&mut client).await;
    assert!(refused.starts_with("HTTP/1.1 415"), "{refused}");
    let rest = format!("{{}}{}{{}}", request("application/json"));
    client.write_all(rest.as_bytes()).await.expect("it is open");
    let served = answer(&mut client).await;
    assert!(served.starts_with("HTTP/1.1 200"), "{served}");
}

#[tokio::test(start_paused = true)]
async fn who_reads_nothing_is_given_up() {
    let (_client, ours) = duplex(16);
    let mut stream = RefusesSilence::new(ours);
    let begun = Instant::now();
    let error = stream.write_all(&[0; 64]).await.expect_err("nobody reads");
    assert_eq!(error.kind(), io::ErrorKind::TimedOut);
    assert_eq!(begun.elapsed().as_secs(), WRITE_TIMEOUT.as_secs());
}

#[tokio::test(start_paused = true)]
async fn a_listener_without_open_files_pauses() {
    let asked = Arc::new(AtomicU32::new(0));
    let count = asked.clone();
    // What the system says as long as all are in use.
    let incoming = tokio_stream::iter(std::iter::from_fn(move || {
        count.fetch_add(1, Ordering::Relaxed);
        Some(Err(io::Error::from_raw_os_error(24)))
    }));
    let _running = listener(gate(false), 8, incoming);
    sleep(Duration::from_secs(10)).await;
    let asked = asked.load(Ordering::Relaxed);
    assert!((90..=101).contains(&asked), "{asked} times in ten seconds");
}

/// The response to a health check in JSON with one more header, whose body is `length` bytes long.
async fn post(header: &str, length: usize, body: &[u8]) -> String {
    let listener = TestListener::with_room_for(1);
    let mut client = listener.open().await;
    let head = format!(
        "POST /grpc.health.v1.Health/Check HTTP/1.1\r\nhost: node\r\ncontent-type: application/json\r\n{header}\r\ncontent-length: {length}\r\n\r\n"
    );
    client
        .write_all(&[head.as_bytes(), body].concat())
        .await
        .expect("connection is open");
    answer(&mut client).await
}

#[tokio::test(start_paused = true)]
async fn an_expired_grpc_timeout_is_an_error_in_json() {
    let start = Instant::now();
    let answer = post("grpc-timeout: 2000m", 2, b"").await;
    assert!(
        answer.starts_with("HTTP/1.1 504") && answer.contains("deadline_exceeded"),
        "{answer}"
    );
    assert_eq!(start.elapsed().as_secs(), 2);
}

#[tokio::test(start_paused = true)]
async fn gzip_bodies_are_accepted_up_to_the_size_limit() {
    let gzip = |length: usize| {
        let json = " ".repeat(length - 2) + "{}";
        let mut encoder =
            flate2::read::GzEncoder::new(json.as_bytes(), flate2::Compression::fast());
        let mut packed = Vec::new();
        io::copy(&mut encoder, &mut packed).expect("memory is writable");
        packed
    };
    for (encoding, body, expected) in [
        ("gzip", gzip(4 << 20), "SERVING"),
        ("GZIP", gzip(2), "SERVING"),
        ("gzip", gzip((4 << 20) + 1), "BODY_TOO_LARGE"),
        ("gzip", gzip(2)[..14].to_vec(), "BAD_REQUEST"),
        ("gzip", b"{}".to_vec(), "BAD_REQUEST"),
        ("br", b"{}".to_vec(), "identity or gzip"),
    ] {
        let answer = post(&format!("content-encoding: {encoding}"), body.len(), &body).await;
        assert!(answer.contains(expected), "{expected}: {answer}");
    }
}
