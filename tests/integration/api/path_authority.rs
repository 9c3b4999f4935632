//! gRPC clients that send the socket's path as `:authority`, in the bytes of grpcio and of grpcurl.

use std::io::{Read as _, Write as _};
use std::os::unix::net::UnixStream;

use crate::DEADLINE;
use crate::support::consortium::Consortium;

const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
const END_STREAM: u8 = 1;
const END_HEADERS: u8 = 4;
/// Field 1 is 1: `SERVING`, behind gRPC's own five bytes.
const SERVING: &[u8] = &[0, 0, 0, 0, 2, 8, 1];

fn frame(kind: u8, flags: u8, stream: u8, payload: &[u8]) -> Vec<u8> {
    let length = u8::try_from(payload.len()).expect("it is short");
    [&[0, 0, length, kind, flags, 0, 0, 0, stream], payload].concat()
}

/// A literal without Huffman's code.
fn text(value: &[u8]) -> Vec<u8> {
    [&[u8::try_from(value.len()).expect("it is short")], value].concat()
}

/// Asks whether the node works.
fn health_check(stream: u8, authority: &[u8]) -> Vec<u8> {
    let fields = [
        // POST, and http.
        vec![0x83, 0x86],
        [&[0x04], &text(b"/grpc.health.v1.Health/Check")[..]].concat(),
        authority.to_vec(),
        [&[0x0f, 0x10], &text(b"application/grpc")[..]].concat(),
        [&[0x00], &text(b"te")[..], &text(b"trailers")].concat(),
    ];
    let headers = frame(1, END_HEADERS, stream, &fields.concat());
    [headers, frame(0, END_STREAM, stream, &[0; 5])].concat()
}

#[tokio::test]
async fn a_client_may_name_the_sockets_path_as_authority() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let mut client =
        UnixStream::connect(consortium.nodes[0].path("interlock.sock")).expect("it listens");
    client.set_read_timeout(Some(DEADLINE)).expect("a time");
    let new = [
        &[0x40],
        &text(b":authority")[..],
        &text(b"tmp%2Facme%2Fnode.sock"),
    ]
    .concat();
    // The client's table has it now.
    let known = [0xbe];
    // `/tmp/node.sock` in Huffman's code, as clients in Go send it.
    let huffman = b"\x41\x8a\x61\x34\xd6\xc5\x47\x90\xab\xa0\xe4\xeb";
    let asked = [
        PREFACE.to_vec(),
        frame(4, 0, 0, &[]),
        health_check(1, &new),
        health_check(3, &known),
        health_check(5, huffman),
    ];
    client.write_all(&asked.concat()).expect("it is open");
    let mut served = Vec::new();
    while served.len() < 3 {
        let mut head = [0; 9];
        client.read_exact(&mut head).expect("a frame");
        let mut payload = vec![0; usize::from(head[1]) << 8 | usize::from(head[2])];
        client.read_exact(&mut payload).expect("a whole frame");
        assert!(
            ![3, 7].contains(&head[3]),
            "stream {} was refused: {payload:?}",
            head[8]
        );
        if head[3] == 0 {
            assert_eq!(payload, SERVING);
            served.push(head[8]);
        }
    }
    served.sort_unstable();
    assert_eq!(served, [1, 3, 5]);
}
