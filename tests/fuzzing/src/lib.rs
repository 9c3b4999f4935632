//! What must hold of any bytes that come from outside: one function for each decoder, which panics
//! where it does not hold. `tests/fuzz/` feeds them what a fuzzer finds, this crate's tests the corpus in
//! `corpus/`, whose seeds are made in [`seeds`]. See `CONTRIBUTING.md`.
//!
//! Not covered this way:
//! - a peer's certificate: rustls and x509-parser read it, and of ours only the binding in it, 149
//!   bytes, whose test changes every one of them;
//! - the count of a gRPC request's list entries, whose test tries every value of every byte;
//! - the files of a node's own operator: the configuration, which serde's reader of TOML reads; key
//!   files and backups, each with a test that changes every byte;
//! - what stands below: HTTP/2, gRPC and gzip (h2, tonic, flate2).
#![allow(
    clippy::missing_panics_doc,
    reason = "panicking is how a target says that it failed"
)]

mod bundles;
mod frames;
mod gateway;
mod maps;
mod records;
mod texts;
mod tokens;
mod world;

pub mod seeds;

pub use bundles::{bundle, signed_again};
pub use frames::{
    fetched_charter, pull_request, pull_response, push_frame, reply_frame, timestamp,
};
pub use gateway::{http2_headers, json_request};
pub use maps::import_map;
pub use records::{feed_head, fork, header, record, statement};
pub use texts::{
    charter, charter_file, evidence, identifier, instant, played_events, policy, signer_lines,
};
pub use tokens::id_token;

/// A target: takes any bytes.
pub type Target = fn(&[u8]);

/// All targets by name.
pub const TARGETS: [(&str, Target); 24] = [
    ("bundle", bundle),
    ("charter", charter),
    ("charter_file", charter_file),
    ("evidence", evidence),
    ("feed_head", feed_head),
    ("fetched_charter", fetched_charter),
    ("fork", fork),
    ("header", header),
    ("http2_headers", http2_headers),
    ("id_token", id_token),
    ("identifier", identifier),
    ("import_map", import_map),
    ("instant", instant),
    ("json_request", json_request),
    ("played_events", played_events),
    ("policy", policy),
    ("pull_request", pull_request),
    ("pull_response", pull_response),
    ("push_frame", push_frame),
    ("record", record),
    ("reply_frame", reply_frame),
    ("signer_lines", signer_lines),
    ("statement", statement),
    ("timestamp", timestamp),
];

/// Splits an input of two parts at its first line feed.
fn first_line(bytes: &[u8]) -> (&[u8], &[u8]) {
    let mut parts = bytes.splitn(2, |byte| *byte == b'\n');
    (
        parts.next().unwrap_or_default(),
        parts.next().unwrap_or_default(),
    )
}
