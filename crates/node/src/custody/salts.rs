//! The salts of statements: random bytes that keep an erased statement from being guessed.
//!
//! The last few bytes of a salt follow from the request's idempotency key, if it has one. So the
//! node recognises its own statements when it has lost its store, gets them back from other members,
//! and a request is retried. The rest is random, and the secret never leaves the node.

use interlock_engine::replica::{IdempotencyKey, REQUEST_MARK_BYTES, Seed};
use interlock_record::SALT_BYTES;
use sha2::{Digest as _, Sha256};
use zeroize::Zeroizing;

const DOMAIN: &[u8] = b"interlock/request-mark/v1\0";

/// Makes salts. Cheap to clone.
#[derive(Clone)]
pub struct Salts(Zeroizing<[u8; 32]>);

impl Salts {
    /// Makes salts with a secret of this node, which must outlast the store.
    pub fn new(secret: [u8; 32]) -> Self {
        Self(Zeroizing::new(secret))
    }

    /// The secret from which the salts are derived.
    pub fn secret(&self) -> &[u8; 32] {
        &self.0
    }

    /// The salt for a request's statement with this index.
    pub fn salt(
        &self,
        request: Option<&IdempotencyKey>,
        index: u32,
        seed: &mut Seed,
    ) -> [u8; SALT_BYTES] {
        let mut salt: [u8; SALT_BYTES] = seed.bytes();
        if let Some(request) = request {
            let mut hash = Sha256::new();
            hash.update(DOMAIN);
            hash.update(*self.0);
            hash.update(index.to_be_bytes());
            hash.update(&request.key);
            let mark = &hash.finalize()[..REQUEST_MARK_BYTES];
            salt[SALT_BYTES - REQUEST_MARK_BYTES..].copy_from_slice(mark);
        }
        salt
    }
}

impl std::fmt::Debug for Salts {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Salts")
    }
}

#[cfg(test)]
mod tests {
    use interlock_record::Digest;

    use super::*;

    #[test]
    fn only_the_mark_of_a_retried_request_is_the_same() {
        let request = |key: &str| IdempotencyKey::new(key.to_owned(), Digest([1; 32]));
        let salts = Salts::new([7; 32]);
        let mut seed = Seed::new([1; 32]);
        let mut salt = |key: &str, index| salts.salt(Some(&request(key)), index, &mut seed);
        let split = |salt: [u8; SALT_BYTES]| {
            let (random, mark) = salt.split_at(SALT_BYTES - REQUEST_MARK_BYTES);
            (random.to_vec(), mark.to_vec())
        };
        let (first, again) = (split(salt("a", 0)), split(salt("a", 0)));
        assert_eq!(first.1, again.1);
        assert_ne!(first.0, again.0);
        let others = [salt("b", 0), salt("a", 1)];
        assert!(others.into_iter().all(|other| split(other).1 != first.1));
        let elsewhere = Salts::new([8; 32]).salt(Some(&request("a")), 0, &mut seed);
        assert_ne!(split(elsewhere).1, first.1, "nobody else can tell the key");
    }
}
