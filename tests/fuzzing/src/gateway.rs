//! What API clients send: requests in JSON, and HTTP/2 frames at the Unix socket.

use std::sync::LazyLock;

use interlock_gateway::{AuthorityRewriter, json_to_grpc};
use interlock_wire::{DESCRIPTORS, ErrorReason, MAX_STATUS_BYTES};
use prost_reflect::{DescriptorPool, DynamicMessage};

use crate::first_line;

/// The borrower's identifier in the seeds.
const PHONE: &str = "13800138001";
const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
const HEADERS: u8 = 1;
const CONTINUATION: u8 = 9;

static POOL: LazyLock<DescriptorPool> =
    LazyLock::new(|| DescriptorPool::decode(DESCRIPTORS).expect("the build has checked them"));

/// The name of an RPC on one line, and then its request in JSON.
///
/// - A refusal is an invalid argument, fits into trailers, and does not repeat an identifier.
/// - Anything else is one whole gRPC message, which is the same after another trip through JSON.
pub fn json_request(bytes: &[u8]) {
    let (method, text) = first_line(bytes);
    let Some(request) = convert(method, text) else {
        return;
    };
    let written = serde_json::to_vec(&request).expect("what was read can be written");
    let again = convert(method, &written).expect("what was written can be read");
    assert_eq!(
        serde_json::to_value(again).ok(),
        serde_json::to_value(request).ok()
    );
}

fn convert(method: &[u8], text: &[u8]) -> Option<DynamicMessage> {
    let name = format!("interlock.v1.{}Request", String::from_utf8_lossy(method));
    let descriptor = POOL.get_message_by_name(&name)?;
    match json_to_grpc(descriptor.clone(), text) {
        Ok(frame) => {
            let (head, message) = frame.split_at(5);
            assert_eq!(head, &(message.len() as u64).to_be_bytes()[3..]);
            Some(DynamicMessage::decode(descriptor, message).expect("valid protobuf"))
        }
        Err(status) => {
            assert_eq!(status.code(), ErrorReason::BadRequest.code());
            assert!(status.message().len() + status.details().len() <= MAX_STATUS_BYTES);
            assert!(!status.message().contains(PHONE), "{status}");
            None
        }
    }
}

/// What an HTTP/2 client sends after its preface.
///
/// - The result does not depend on how the bytes are split into reads.
/// - Only the payloads of header frames change, and a second pass changes nothing.
/// - Without the preface, nothing changes.
pub fn http2_headers(bytes: &[u8]) {
    let sent = [PREFACE, bytes].concat();
    let result = rewrite(&sent, usize::MAX);
    for read_size in [1, 7] {
        assert_eq!(rewrite(&sent, read_size), result);
    }
    assert_eq!(rewrite(&result, usize::MAX), result);
    let mut expected = sent.clone();
    let mut at = PREFACE.len();
    while let Some(&[high, middle, low, kind, ..]) = sent.get(at..at + 9) {
        let start = at + 9;
        at = sent
            .len()
            .min(start + u32::from_be_bytes([0, high, middle, low]) as usize);
        if matches!(kind, HEADERS | CONTINUATION) {
            expected[start..at].copy_from_slice(&result[start..at]);
        }
    }
    assert_eq!(result, expected);
    assert!(bytes.starts_with(PREFACE) || rewrite(bytes, usize::MAX) == bytes);
}

fn rewrite(sent: &[u8], read_size: usize) -> Vec<u8> {
    let mut rewriter = AuthorityRewriter::default();
    let mut bytes = sent.to_vec();
    for chunk in bytes.chunks_mut(read_size) {
        rewriter.change(chunk);
    }
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_seeds_get_past_the_first_checks() {
        let (method, text) = first_line(include_bytes!("../corpus/json_request/loans"));
        assert!(convert(method, text).is_some());
        let frames: &[u8] = include_bytes!("../corpus/http2_headers/huffman");
        let sent = [PREFACE, frames].concat();
        assert_ne!(rewrite(&sent, 1), sent);
    }
}
