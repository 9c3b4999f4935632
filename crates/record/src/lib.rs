//! Statements, records and feeds: their formats, how they are signed, and how they are verified.
//! Every other crate builds on this one.
//!
//! A *statement* is one flag, withdrawal, dispute and so on of a member. Statements are published
//! in *records*, each signed and chained in a *feed*, which is a hash chain under one key.
//! Borrowers appear only as *tags*. Everything here is a pure function of its arguments: no clock,
//! I/O, randomness, floating point or hash maps, so that every node gets the same result from the
//! same bytes.
#![deny(
    clippy::float_arithmetic,
    clippy::disallowed_methods,
    clippy::disallowed_types
)]

pub mod characters;
pub mod limits;
mod saturating;
pub mod time;

pub mod ids;
pub mod terms;

pub mod identifier;
pub mod subject;

pub mod merkle;
pub mod mutants;
pub mod sign;
pub mod signer;

mod proto;
pub mod statement;

pub mod header;
pub mod record;
pub mod seal;
pub mod verified;

pub mod feed;
pub mod fork;
pub mod signed_header;

pub use feed::{ChainError, FeedHead};
pub use fork::{BadFork, ForkProof, VerifiedFork};
pub use header::Header;
pub use identifier::{
    BadPlaceholder, Country, IdentifierError, Normalised, NumberFault, Placeholders,
    UnknownCountry, find_identifier, find_identifier_in, has_card_check_digit, has_id_number,
    has_misread_label, is_masked_pan, marked_as_bvn, may_be_foreign_mobile, normalise,
    normalise_in,
};
pub use ids::{
    BadId, ConsortiumId, Digest, FeedId, FeedNumber, MemberId, Position, RecordId, Signature,
    StatementId, SubjectTag, hex, unhex,
};
pub use limits::*;
pub use merkle::{
    CompactTree, inclusion_proof, inclusion_proofs, leaf_hash, root_of_leaves, verify_inclusion,
};
pub use record::{Entry, RecordError, SignedRecord, peek_header, record_id, statement_id};
pub use saturating::{saturating_i64, saturating_u32, saturating_u64, saturating_usize};
pub use seal::{NotSigned, SealContext, SealError, UnsignedRecord, seal};
pub use sign::{BadKey, BadSignature, Domain, PublicKey, SigningKey};
pub use signed_header::{SignedHeader, VerifiedHeader};
pub use signer::{PendingRequest, Signer, SigningFailed, sign_checked};
pub use statement::{
    Activity, Cure, Dispute, Erase, Flag, Inert, Recall, Receipt, Release, Resolve, Seen, SeenHead,
    Statement, StatementError, Withdraw,
};
pub use subject::{Pepper, tag};
pub use terms::{
    ActivityKind, CureKind, DisputeGround, EraseGround, IdType, Measure, Outcome, Reason, Severity,
    UnknownTerm, WithdrawCause,
};
pub use time::{BadSpan, BadTime, Span, Time};
pub use verified::{StoredEntry, VerifiedRecord, verify, verify_header};
