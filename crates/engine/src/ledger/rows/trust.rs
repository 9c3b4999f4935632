//! Rows about charters, what members have seen, and content that is missing.

use interlock_record::{FeedId, MemberId};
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

/// This node's charter drafts and votes.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct MailboxRow {
    /// The drafts that were published here, with the signatures collected so far.
    #[prost(message, repeated, tag = "1")]
    pub drafts: Vec<CharterRow>,
    /// The votes that were submitted here, oldest first.
    #[prost(message, repeated, tag = "2")]
    pub votes: Vec<VoteRow>,
}

/// A signature for a draft's proposer.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct VoteRow {
    /// The draft's hash, 32 bytes.
    #[prost(bytes = "vec", tag = "1")]
    pub draft: Vec<u8>,
    /// The hash of the version that the draft follows, 32 bytes.
    #[prost(bytes = "vec", tag = "2")]
    pub previous: Vec<u8>,
    /// The member that receives the signature.
    #[prost(string, tag = "3")]
    pub proposer: String,
    /// The signature.
    #[prost(message, optional, tag = "4")]
    pub signature: Option<CharterSignatureRow>,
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

impl SeenMark {
    /// The feed in which `member` named this head.
    pub(crate) const fn source_feed(&self, member: MemberId) -> FeedId {
        FeedId::new(member, self.source)
    }
}

/// A statement whose content is missing.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct MissingContentRow {
    /// The groups whose copies lack it too. A stored row may also have tag 1, which is ignored.
    #[prost(string, repeated, tag = "3")]
    pub missed_by: Vec<String>,
}
