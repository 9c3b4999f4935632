//! Subject tags, which stand for borrowers in every statement (tag scheme 1).
//!
//! The pepper protects tags against outsiders, not against members: with it, all identity numbers
//! can be tried in a few core-hours. That is why a header names the scheme and the pepper's epoch,
//! and peppers can be replaced.

use std::fmt;

use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::Sha256;
use zeroize::ZeroizeOnDrop;

use crate::{Digest, Normalised, SubjectTag};

/// What every tag's message begins with.
const PREFIX: &[u8] = b"interlock/subject/v1";

/// The consortium's secret of one epoch; wiped from memory when dropped, never shown.
#[derive(Clone, ZeroizeOnDrop)]
pub struct Pepper {
    secret: [u8; 32],
    /// Keying takes half of a tag's hashing, so it is done once. SHA-256 wipes its own state on drop.
    #[zeroize(skip)]
    keyed: Box<Hmac<Sha256>>,
}

impl Pepper {
    /// The pepper of 32 random bytes.
    #[expect(clippy::missing_panics_doc, reason = "HMAC takes keys of any length")]
    pub fn from_bytes(secret: [u8; 32]) -> Self {
        Self {
            secret,
            keyed: Box::new(Hmac::new_from_slice(&secret).expect("any length will do")),
        }
    }

    /// The secret itself, for a member that the charter names.
    pub const fn reveal(&self) -> &[u8; 32] {
        &self.secret
    }

    /// The form in which a node stores an idempotency key: HMAC-SHA-256 under the pepper of
    /// "interlock/idempotency-key/v1" || 0x00 || key. It protects an identifier in the key as a tag would.
    pub fn key_digest(&self, key: &str) -> Digest {
        let mac = self
            .mac()
            .chain_update(b"interlock/idempotency-key/v1\0")
            .chain_update(key);
        Digest(mac.finalize().into_bytes().into())
    }

    fn mac(&self) -> Hmac<Sha256> {
        Hmac::clone(&self.keyed)
    }

    /// A public value by which nodes check that they have the same pepper: SHA-256 of
    /// "interlock/pepper-check/v1" || 0x00 || pepper. It does not reveal the pepper, which is 32
    /// random bytes.
    pub fn check(&self) -> Digest {
        Digest::of(&[b"interlock/pepper-check/v1\0", &self.secret])
    }
}

impl fmt::Debug for Pepper {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Pepper(redacted)")
    }
}

/// The tag of a subject: HMAC-SHA-256 under the pepper of "interlock/subject/v1" || 0x00 || name of
/// the identifier's type || 0x00 || normalised identifier.
pub fn tag(pepper: &Pepper, id: &Normalised) -> SubjectTag {
    let mut mac = pepper.mac();
    mac.update(PREFIX);
    mac.update(&[0x00]);
    mac.update(id.id_type().name().as_bytes());
    mac.update(&[0x00]);
    mac.update(id.reveal().as_bytes());
    SubjectTag(mac.finalize().into_bytes().into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{IdType, normalise};

    #[test]
    fn a_tag_depends_on_the_pepper_the_type_and_the_identifier() {
        let device = |raw| normalise(IdType::Device, raw, 1).expect("valid");
        let (one, two) = (Pepper::from_bytes([1; 32]), Pepper::from_bytes([2; 32]));
        let tagged = tag(&one, &device("13800138000"));
        assert_eq!(tagged, tag(&one, &device(" 13800138000 ")));
        assert_ne!(tagged, tag(&two, &device("13800138000")));
        assert_ne!(tagged, tag(&one, &device("13800138001")));
        let phone = normalise(IdType::Phone, "13800138000", 1).expect("valid");
        assert_ne!(tag(&one, &device("+8613800138000")), tag(&one, &phone));
    }

    #[test]
    fn a_pepper_is_never_shown() {
        assert_eq!(
            format!("{:?}", Pepper::from_bytes([7; 32])),
            "Pepper(redacted)"
        );
    }
}
