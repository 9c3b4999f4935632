//! Hashes under the lenders' counter key. The counter never has that key: it only makes sure that its own is another.

use hmac::{Hmac, KeyInit as _, Mac as _};
use interlock_record::Digest;
use sha2::Sha256;

/// HMAC-SHA-256 under one key, with a domain for each use.
#[derive(Clone)]
pub struct KeyHash(Hmac<Sha256>);

impl KeyHash {
    /// Hashes under these 32 random bytes.
    #[expect(clippy::missing_panics_doc, reason = "HMAC takes keys of any length")]
    pub fn new(secret: &[u8; 32]) -> Self {
        Self(Hmac::new_from_slice(secret).expect("HMAC takes keys of any length"))
    }

    /// The public value by which the counter knows that all members have the same key.
    pub fn check(&self) -> Digest {
        Digest(self.hash("check", &[]))
    }

    /// The hash of the concatenated parts.
    pub fn hash(&self, domain: &str, parts: &[&[u8]]) -> [u8; 32] {
        let mac = self
            .0
            .clone()
            .chain_update("interlock/counter-")
            .chain_update(domain)
            .chain_update("/v1\0");
        parts
            .iter()
            .fold(mac, Hmac::chain_update)
            .finalize()
            .into_bytes()
            .into()
    }
}
