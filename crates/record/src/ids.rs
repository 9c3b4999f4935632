//! Ids of members, feeds, records, statements and subjects, each with a type of its own.

use std::cmp::Ordering;
use std::fmt;
use std::str::FromStr;

use sha2::{Digest as _, Sha256};

use crate::time::serde_as_text;

/// A text that is not a valid id.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected {expected}, got {got:?}")]
pub struct BadId {
    /// What would have been right.
    pub expected: &'static str,
    /// What was found.
    pub got: String,
}

/// Declares a fixed number of bytes, 32 by default, that are written in hexadecimal.
macro_rules! hex_bytes {
    ($(#[$doc:meta])* $name:ident) => {
        hex_bytes! { $(#[$doc])* $name, 32, "64 hexadecimal digits" }
    };
    ($(#[$doc:meta])* $name:ident, $bytes:literal, $expected:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub [u8; $bytes]);

        impl $name {
            /// The value in a slice of exactly its length.
            pub fn from_slice(bytes: &[u8]) -> Option<Self> {
                bytes.try_into().ok().map(Self)
            }

            /// Its bytes.
            pub const fn as_bytes(&self) -> &[u8; $bytes] {
                &self.0
            }

            /// Its bytes, as messages and rows hold them.
            pub fn to_vec(self) -> Vec<u8> {
                self.0.to_vec()
            }
        }

        impl fmt::Display for $name {
            /// Small hexadecimal digits; a precision (`{:.12}`) cuts them.
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.pad(&hex(&self.0))
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!(stringify!($name), "({})"), hex(&self.0))
            }
        }

        impl FromStr for $name {
            type Err = BadId;

            fn from_str(text: &str) -> Result<Self, BadId> {
                unhex(text).and_then(|bytes| Self::from_slice(&bytes)).ok_or_else(|| BadId {
                    expected: $expected,
                    got: text.to_owned(),
                })
            }
        }

        serde_as_text!($name);
    };
}

hex_bytes! {
    /// The consortium: the hash of its first charter.
    ConsortiumId
}
hex_bytes! {
    /// A record: hash of its header (the signature is no part of it).
    RecordId
}
hex_bytes! {
    /// A statement: hash of its record's id and its index.
    StatementId
}

impl StatementId {
    /// The end of the ids of entries at a counter. No hash of a statement ends like this by chance.
    const COUNTER_MARK: [u8; 12] = [0xcc; 12];

    /// The id of an entry at a counter, which the API accepts wherever it accepts an activity's.
    pub fn of_counter(mut hash: [u8; 32]) -> Self {
        hash[20..].copy_from_slice(&Self::COUNTER_MARK);
        Self(hash)
    }

    /// Whether it names an entry at a counter.
    pub fn is_of_counter(self) -> bool {
        self.0.ends_with(&Self::COUNTER_MARK)
    }
}

hex_bytes! {
    /// A borrower, always as a tag (see [`crate::subject`]).
    SubjectTag
}
hex_bytes! {
    /// A Merkle tree hash or another SHA-256 digest.
    Digest
}
hex_bytes! {
    /// A signature, not yet looked at: 64 bytes.
    Signature, 64, "128 hexadecimal digits"
}

impl Digest {
    /// The SHA-256 of the parts, concatenated.
    pub fn of(parts: &[&[u8]]) -> Self {
        let hash = parts.iter().fold(Sha256::new(), Sha256::chain_update);
        Self(hash.finalize().into())
    }
}

/// Small hexadecimal digits of `bytes`.
pub fn hex(bytes: &[u8]) -> String {
    const DIGITS: &[u8; 16] = b"0123456789abcdef";
    let digits = |byte: &u8| [byte >> 4, byte & 0xf].map(|half| DIGITS[usize::from(half)]);
    let pairs: Vec<[u8; 2]> = bytes.iter().map(digits).collect();
    String::from_utf8(pairs.into_flattened()).unwrap_or_default()
}

/// The bytes of hexadecimal digits in either case, or nothing if `text` is something else.
pub fn unhex(text: &str) -> Option<Vec<u8>> {
    let (pairs, []) = text.as_bytes().as_chunks::<2>() else {
        return None;
    };
    pairs
        .iter()
        .map(|pair| {
            let high = char::from(pair[0]).to_digit(16)?;
            let low = char::from(pair[1]).to_digit(16)?;
            u8::try_from(high * 16 + low).ok()
        })
        .collect()
}

/// A member of the consortium: 1 to 32 of `A-Z a-z 0-9 . _ -`, never used again for another.
///
/// Kept inline and padded with zeros, so that it is `Copy` and orders as its text does.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct MemberId([u8; MemberId::MAX_LEN]);

impl Ord for MemberId {
    /// The order of the bytes, compared word by word, because maps of members and feeds are
    /// searched for every message.
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        let words = |id: &Self| {
            let (words, _) = id.0.as_chunks();
            // Not `map`, which the development build does not inline.
            [
                u64::from_be_bytes(words[0]),
                u64::from_be_bytes(words[1]),
                u64::from_be_bytes(words[2]),
                u64::from_be_bytes(words[3]),
            ]
        };
        words(self).cmp(&words(other))
    }
}

impl PartialOrd for MemberId {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl MemberId {
    /// The longest member id, in bytes.
    pub const MAX_LEN: usize = 32;

    /// The id as text, padded with zeros: such bytes order as ids do.
    pub const fn padded(&self) -> &[u8; Self::MAX_LEN] {
        &self.0
    }

    /// The id as text.
    ///
    /// # Panics
    /// Never: only ASCII gets into a member id.
    pub fn as_str(&self) -> &str {
        let len = self
            .0
            .iter()
            .position(|byte| *byte == 0)
            .unwrap_or(Self::MAX_LEN);
        std::str::from_utf8(&self.0[..len]).expect("only ASCII letters, digits and . _ - get in")
    }
}

impl fmt::Display for MemberId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl fmt::Debug for MemberId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "MemberId({})", self.as_str())
    }
}

impl FromStr for MemberId {
    type Err = BadId;

    fn from_str(text: &str) -> Result<Self, BadId> {
        let allowed =
            |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_' | b'-');
        let bytes = text.as_bytes();
        if bytes.is_empty() || bytes.len() > Self::MAX_LEN || !bytes.iter().all(allowed) {
            return Err(BadId {
                expected: "a member id of 1 to 32 letters, digits, dots, underscores or hyphens",
                got: text.to_owned(),
            });
        }
        let mut padded = [0; Self::MAX_LEN];
        padded[..bytes.len()].copy_from_slice(bytes);
        Ok(Self(padded))
    }
}

serde_as_text!(MemberId);

/// The number of a feed within its member, from 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FeedNumber(pub u32);

impl fmt::Display for FeedNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// A feed of the consortium: a chain of records under one key of one member.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FeedId {
    /// The member.
    pub member: MemberId,
    /// Which of the member's feeds.
    pub number: FeedNumber,
}

impl FeedId {
    /// The member's feed with this number.
    pub const fn new(member: MemberId, number: u32) -> Self {
        Self {
            member,
            number: FeedNumber(number),
        }
    }
}

impl fmt::Display for FeedId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.member, self.number)
    }
}

impl serde::Serialize for FeedId {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// Where a statement stands: statements are ordered by time, member, feed, sequence and index, and
/// *later* means that order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Position {
    /// The record's time.
    pub time: crate::Time,
    /// The record's issuer.
    pub member: MemberId,
    /// The issuer's feed.
    pub feed: FeedNumber,
    /// The record's sequence number in the feed, from 1.
    pub sequence: u64,
    /// The statement's index in the record's body, from 0.
    pub index: u32,
}

impl Position {
    /// The feed that has the statement.
    pub const fn feed_id(&self) -> FeedId {
        FeedId::new(self.member, self.feed.0)
    }

    /// The position after all of a member's statements up to `time`.
    pub const fn last(member: MemberId, time: crate::Time) -> Self {
        Self {
            time,
            member,
            feed: FeedNumber(u32::MAX),
            sequence: u64::MAX,
            index: 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn member_ids_have_a_shortest_and_a_longest() {
        assert!("".parse::<MemberId>().is_err());
        assert!("a".parse::<MemberId>().is_ok());
        assert!("a".repeat(32).parse::<MemberId>().is_ok());
        assert!("a".repeat(33).parse::<MemberId>().is_err());
        for text in ["a b", "a/b", "é", "a\0b", "甲"] {
            assert!(
                text.parse::<MemberId>().is_err(),
                "{text:?} must be refused"
            );
        }
    }

    #[test]
    fn member_ids_order_as_their_text() {
        let mut names = ["b", "a", "a-1", "aa", "A", "a.b", "a0"];
        let mut ids: Vec<MemberId> = names
            .iter()
            .map(|name| name.parse().expect("valid"))
            .collect();
        names.sort_unstable();
        ids.sort_unstable();
        assert_eq!(ids.iter().map(MemberId::as_str).collect::<Vec<_>>(), names);
    }

    #[test]
    fn ids_read_what_they_write() {
        let id = RecordId([0xa7; 32]);
        assert_eq!(id.to_string().parse(), Ok(id));
        assert!("a7".parse::<RecordId>().is_err());
        assert!("zz".repeat(32).parse::<RecordId>().is_err());
    }
}
