//! The protocols between processes: the generated gRPC types with their conversion to and from the
//! types of the engine, and the protocol of external signers.
//!
//! # What is sent only because 0.6.0 checks it
//!
//! Nothing in this release depends on these. The first release that does not support 0.6.0 can stop sending them.
//!
//! | What | Who checks it, and what happens without it |
//! | --- | --- |
//! | `filtered_by_borrower` (three responses) | The clients refuse the response. |
//! | `knows_filters` (two responses) | The Rust client refuses the response. |
//! | `audited`, in an exported proof | The Rust client refuses the response. |
//! | `ground`, in the responses to disputes | The clients report that the ground was ignored. |
//! | `reads_details` | `loan report` fails, and imports warn that amounts are ignored. |
//! | `require_map` | A dry run of an import goes on with a guessed map. |
//! | `lookups_logged`, `strict_four_eyes` | The console hides the look-up log, and does not say that a write will wait. |
//! | `polls_signer` | `doctor` skips its check of the signer. |
//! | [`OPTIONAL_STREAM_HEADER`], in the response | The Rust client does not use the stream. |
//! | `Hello.takes_drafts` | A peer offers no drafts. |
//! | `CallRequest.keeps_copies` | The counter returns no copies, so its database cannot be recovered. |
//!
//! One more is still read, because it can be false. `Usage.keeps_history` is false at a counter of 0.6.0 with schema 1,
//! and the node's branches on it go with the support for that release.

mod attributes;
mod codec;
mod diagnostic;
mod drafts;
mod effect;
mod error_reason;
mod generated;
mod list_limit;
mod peer_frames;
mod refusal;
mod scores;
mod terms;
mod time;

pub mod counter;
pub mod imports;
pub mod methods;
pub mod signer;

pub use diagnostic::{Diagnose, WARNING_CODE_HEADER, WARNING_CODES_HEADER, WARNING_HEADER};
pub use error_reason::ErrorReason;
pub use generated::cluster::v1 as sibling;
pub use generated::{BATCH_FIELDS, DESCRIPTORS, peer, v1};
pub use list_limit::{MAX_BATCH_ENTRIES, too_many_entries};
pub use peer_frames::{
    BadFrame, charter_claim, charter_signature, frame_times, frontier_heads, signed_header,
};
pub use refusal::{
    CODE_KEY, DOMAIN, ERROR_REASON_TRAILER, MAX_STATUS_BYTES, Violations, approval_id,
    are_groups_withheld, first_violation, peer_refusal, refusal, refusal_for_approval,
    refusal_for_now, refusal_for_withheld_groups, retry_delay, with_reason_trailer,
};
pub use terms::{Unspecified, Vocabulary};
pub use time::{BadTimestamp, time, timestamp};

/// The request header with a reason for the audit log, in UTF-8, for calls that have no field `why`.
pub const REASON_HEADER: &str = "interlock-reason-bin";

/// The request header of a `StreamLookup` that the client can do without. A token with limited streams opens none
/// of these, so that they never displace a follower. The response has the header too.
pub const OPTIONAL_STREAM_HEADER: &str = "interlock-optional-stream";
