//! Signers: a feed's key in memory, or a program or device outside the process that holds the key.
//! The I/O for the latter is in the node.

use std::fmt;

use crate::{Domain, PublicKey, Signature, SigningKey};

/// Holds a key and signs with it.
pub trait Signer: fmt::Debug + Send + Sync {
    /// The public half of its key; always the same.
    fn public(&self) -> PublicKey;

    /// Signs `payload` for one purpose. Callers use [`sign_checked`], which verifies the signature.
    ///
    /// # Errors
    /// [`SigningFailed`]; where that is [`SigningFailed::Unanswered`], it may have signed all the
    /// same.
    fn sign(&self, domain: Domain, payload: &[u8]) -> Result<Signature, SigningFailed>;

    /// Where to save each request, for a signer that remembers what it signed. If a signature gets
    /// lost, such a signer refuses every other record with that number, so the same request must be
    /// sent again, after a crash too.
    fn pending_request(&self) -> Option<&dyn PendingRequest> {
        None
    }
}

/// The request that a signer has not answered yet, saved so that it survives a crash.
pub trait PendingRequest: fmt::Debug + Send + Sync {
    /// Replaces the saved request; an empty one clears it. It is on disk when this returns.
    ///
    /// # Errors
    /// When it cannot be written. The request must not be sent then.
    fn save(&self, request: &[u8]) -> Result<(), SigningFailed>;

    /// The saved request; empty if there is none.
    fn load(&self) -> Vec<u8>;

    /// Clears the saved request once its record is on disk.
    fn clear(&self) {}
}

/// Why there is no signature.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SigningFailed {
    /// The request was not sent. Trying again later may help.
    #[error("the signer cannot be reached: {0}")]
    Unavailable(String),
    /// The request was sent, and no usable signature came back. The signer may have signed, and
    /// remember it.
    #[error("the signer was asked and did not answer, though it may have signed: {0}")]
    Unanswered(String),
    /// The signer refuses to sign this.
    #[error("the signer refused: {0}")]
    Refused(String),
    /// The response is no signature of the expected key.
    #[error("the signer returned a signature that does not verify with key {expected}")]
    WrongSignature {
        /// The expected key.
        expected: Box<PublicKey>,
    },
}

impl SigningFailed {
    /// Whether the signer may have signed, and would refuse another record with the same number.
    pub const fn may_have_signed(&self) -> bool {
        matches!(self, Self::Unanswered(_) | Self::WrongSignature { .. })
    }
}

impl Signer for SigningKey {
    fn public(&self) -> PublicKey {
        Self::public(self)
    }

    fn sign(&self, domain: Domain, payload: &[u8]) -> Result<Signature, SigningFailed> {
        Ok(Self::sign(self, domain, payload))
    }
}

/// Signs `payload`, and verifies the signature strictly before it is used. That costs little
/// compared with the fsync that follows. It detects a signer with another key, and a hardware fault
/// during signing, whose result could reveal the key.
///
/// # Errors
/// [`SigningFailed`].
pub fn sign_checked(
    signer: &dyn Signer,
    domain: Domain,
    payload: &[u8],
) -> Result<Signature, SigningFailed> {
    let signature = signer.sign(domain, payload)?;
    let expected = signer.public();
    match expected.verify(domain, payload, &signature) {
        Ok(()) => Ok(signature),
        Err(_) => Err(SigningFailed::WrongSignature {
            expected: Box::new(expected),
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Claims to have one key, and signs with another.
    #[derive(Debug)]
    struct Mistaken(SigningKey, SigningKey);

    impl Signer for Mistaken {
        fn public(&self) -> PublicKey {
            self.0.public()
        }

        fn sign(&self, domain: Domain, payload: &[u8]) -> Result<Signature, SigningFailed> {
            Ok(self.1.sign(domain, payload))
        }
    }

    #[test]
    fn only_a_signature_of_the_right_key_is_believed() {
        let (right, wrong) = (
            SigningKey::from_seed([1; 32]),
            SigningKey::from_seed([2; 32]),
        );
        let signed = sign_checked(&right, Domain::Record, b"message").expect("it signs");
        assert_eq!(
            right.public().verify(Domain::Record, b"message", &signed),
            Ok(())
        );
        let expected = right.public();
        assert_eq!(
            sign_checked(&Mistaken(right, wrong), Domain::Record, b"message"),
            Err(SigningFailed::WrongSignature {
                expected: Box::new(expected)
            })
        );
    }

    #[test]
    fn a_domain_has_one_text() {
        for domain in Domain::ALL {
            assert_eq!(Domain::parse(domain.text()), Some(domain));
            assert_eq!(domain.text().as_bytes(), domain.bytes());
        }
        assert_eq!(Domain::parse("interlock/record/v2"), None);
        assert_eq!(Domain::parse(""), None);
    }
}
