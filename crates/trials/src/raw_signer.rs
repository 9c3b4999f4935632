//! Signs a feed without a node, as another machine of the member would, or a hostile one.

use ed25519_dalek::hazmat::{ExpandedSecretKey, raw_sign};
use interlock_record::{
    ConsortiumId, Domain, FeedHead, FeedId, SealContext, Signature, SignedRecord, SigningKey,
    Statement, TAG_SCHEME, Time, VerifiedRecord, seal,
};
use sha2::{Digest as _, Sha512};

use crate::consortium::Consortium;

/// Signs a feed without a node.
#[derive(Debug, Clone)]
pub struct RawSigner {
    consortium: ConsortiumId,
    feed: FeedId,
    key: SigningKey,
    salt: u8,
    /// What it has signed so far.
    pub head: FeedHead,
    /// The charter version that its records name.
    pub charter_version: u32,
}

impl RawSigner {
    /// A signer at the beginning of a feed.
    ///
    /// # Panics
    /// When the consortium has no such member.
    pub fn new(consortium: &Consortium, feed: FeedId) -> Self {
        Self {
            consortium: consortium.id(),
            feed,
            key: consortium.key(feed),
            salt: 0,
            head: FeedHead::empty(),
            charter_version: 1,
        }
    }

    /// Signs the next record.
    ///
    /// # Panics
    /// When a statement is out of range, or the time is not after the last record's.
    pub fn sign(&mut self, time: Time, statements: &[Statement]) -> VerifiedRecord {
        self.salt = self.salt.wrapping_add(1);
        let context = SealContext {
            consortium: self.consortium,
            feed: self.feed,
            time,
            charter_version: self.charter_version,
            tag_scheme: TAG_SCHEME,
            pepper_epoch: 1,
        };
        let body = statements
            .iter()
            .map(|s| ([self.salt; 16], s.encode().expect("in range")));
        let record = seal(&self.key, &self.head, context, body.collect()).expect("a good record");
        self.head = self.head.next(&record).expect("it follows");
        record
    }

    /// The same record with another signature that is as good: whoever holds a key can make any number.
    ///
    /// # Panics
    /// Never: a signature has 64 bytes.
    pub fn sign_otherwise(&self, record: &VerifiedRecord) -> SignedRecord {
        let seed = self.key.seed();
        let mut secret = ExpandedSecretKey::from_bytes(&Sha512::digest(*seed).into());
        secret.hash_prefix[0] ^= 1;
        let genuine = record.signed();
        let message = [Domain::Record.bytes(), &[0], &genuine.header].concat();
        let public = ed25519_dalek::SigningKey::from_bytes(&seed).verifying_key();
        let other = raw_sign::<Sha512>(&secret, &message, &public);
        SignedRecord {
            signature: Signature(other.to_bytes()),
            ..genuine.clone()
        }
    }

    /// From now on its records claim to be of another feed, though the key stays its own.
    pub const fn write_as(&mut self, feed: FeedId) {
        self.feed = feed;
    }

    /// The earliest time from `now` on that the next record may have.
    pub fn earliest(&self, now: Time) -> Time {
        let after = self
            .head
            .time
            .and_then(|last| Time::from_micros(last.micros() + 1));
        after.map_or(now, |after| now.max(after))
    }
}
