//! Raw HTTP/2 frames against a service that neither reads nor answers.

use std::future::pending;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, DuplexStream, duplex};

use super::*;

const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RESET: u8 = 3;
const SETTINGS: u8 = 4;
const PING: u8 = 6;
const GO_AWAY: u8 = 7;
const WINDOW_UPDATE: u8 = 8;
const ACK: u8 = 1;
const END_HEADERS: u8 = 4;
/// `POST /` over `http` with gRPC's content type, in HPACK.
const CALL: &[u8] = b"\x83\x86\x84\x0f\x10\x10application/grpc";

fn frame(kind: u8, flags: u8, stream: u32, payload: &[u8]) -> Vec<u8> {
    let length = u32::try_from(payload.len())
        .expect("payload is short")
        .to_be_bytes();
    [&length[1..], &[kind, flags], &stream.to_be_bytes(), payload].concat()
}

async fn expect_frame(client: &mut DuplexStream, kind: u8) {
    loop {
        let mut head = [0; 9];
        client
            .read_exact(&mut head)
            .await
            .expect("connection is open");
        let mut payload = vec![0; usize::from(u16::from_be_bytes([head[1], head[2]]))];
        client
            .read_exact(&mut payload)
            .await
            .expect("connection is open");
        assert!(
            ![RESET, GO_AWAY].contains(&head[3]),
            "{}",
            payload.escape_ascii()
        );
        if head[3] == kind {
            return;
        }
    }
}

async fn send(frames: &[Vec<u8>]) -> DuplexStream {
    let (mut client, server) = duplex(4 << 20);
    let stalled = tower::service_fn(|request: Request<Body>| async move {
        let _unread = request;
        pending::<Result<Response<Body>, Infallible>>().await
    });
    tokio::spawn(serve_one(builder(), server, stalled, pending()));
    let preface = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".to_vec();
    client
        .write_all(&[preface, frame(SETTINGS, 0, 0, &[])].concat())
        .await
        .expect("connection is open");
    expect_frame(&mut client, WINDOW_UPDATE).await;
    client
        .write_all(&[frame(SETTINGS, ACK, 0, &[]), frames.concat()].concat())
        .await
        .expect("connection is open");
    client
}

#[tokio::test(start_paused = true)]
async fn a_full_window_of_unread_small_messages_keeps_the_connection_open() {
    let empty_message = [0; 5];
    let messages =
        frame(DATA, 0, 1, &empty_message).repeat(API_STREAM_WINDOW as usize / empty_message.len());
    let mut client = send(&[
        frame(HEADERS, END_HEADERS, 1, CALL),
        messages,
        frame(PING, 0, 0, &[0; 8]),
    ])
    .await;
    expect_frame(&mut client, PING).await;
}

#[tokio::test(start_paused = true)]
async fn a_grpc_call_ends_at_its_deadline() {
    let start = tokio::time::Instant::now();
    let headers = [CALL, b"\x00\x0cgrpc-timeout\x022S"].concat();
    let mut client = send(&[frame(HEADERS, END_HEADERS, 1, &headers)]).await;
    expect_frame(&mut client, HEADERS).await;
    assert_eq!(start.elapsed().as_secs(), 2);
}
