//! Rows about charters, what members have seen, and content that is missing.

use prost::Message;

/// A charter version and who signed it.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct CharterRow {
    /// The document, exactly as it was signed.
    #[prost(string, tag = "1")]
    pub document: String,
    /// The signatures.
    #[prost(message, repeated, tag = "2")]
    pub signatures: Vec<CharterSignatureRow>,
}

/// A signature of a charter version.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct CharterSignatureRow {
    /// Who signed.
    #[prost(string, tag = "1")]
    pub member: String,
    /// `governance` or `recovery`.
    #[prost(string, tag = "2")]
    pub role: String,
    /// The public half of the key, 32 bytes.
    #[prost(bytes = "vec", tag = "3")]
    pub key: Vec<u8>,
    /// The signature, 64 bytes.
    #[prost(bytes = "vec", tag = "4")]
    pub signature: Vec<u8>,
}

/// Which heads of a feed a member has named.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SeenRow {
    /// The heads, without those that a later one on this node's line includes.
    #[prost(message, repeated, tag = "1")]
    pub heads: Vec<SeenMark>,
}

/// A head that a member has named.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SeenMark {
    /// The head's sequence number.
    #[prost(uint64, tag = "1")]
    pub sequence: u64,
    /// The head's record, 32 bytes.
    #[prost(bytes = "vec", tag = "2")]
    pub id: Vec<u8>,
    /// The feed in which it was named.
    #[prost(uint32, tag = "3")]
    pub source: u32,
    /// The record in which it was named.
    #[prost(uint64, tag = "4")]
    pub source_sequence: u64,
    /// The running number of the heads that `source` has named of this feed, from 1.
    #[prost(uint64, tag = "5")]
    pub number: u64,
}

/// A statement whose content is missing.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct MissingContentRow {
    /// The groups whose copies lack it too. Releases up to 0.2.0 also store tag 1, which is ignored.
    #[prost(string, repeated, tag = "3")]
    pub missed_by: Vec<String>,
}
