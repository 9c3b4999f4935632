//! A node's identity in handshakes: a transport key and its certificate, renewed while the node
//! runs.

use std::fmt;
use std::sync::Arc;

use interlock_record::{Signer, SigningFailed};
use rcgen::{KeyPair, PKCS_ED25519, PublicKeyData as _};
use rustls::client::ResolvesClientCert;
use rustls::crypto::ring::sign::any_eddsa_type;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use tokio::sync::watch;

use super::binding::{Binding, SignedBinding, transport_key_digest};
use super::certificate;

/// No transport identity could be made.
#[derive(Debug, thiserror::Error)]
pub enum IdentityError {
    /// The binding ends before it begins.
    #[error("the binding's validity period, from {} until {}, is empty", .0.not_before, .0.not_after)]
    NeverValid(Binding),
    /// The feed's key did not sign it.
    #[error("the transport key could not be signed: {0}")]
    Signer(#[from] SigningFailed),
    /// The machine gave no randomness, or its key was not usable.
    #[error("no transport key could be made: {0}")]
    Key(String),
}

/// A transport key and the certificate that binds it to a feed. Only lives in memory: a node makes
/// one when it starts and another before the binding ends.
#[derive(Clone)]
pub struct TransportIdentity {
    binding: Binding,
    certified: Arc<CertifiedKey>,
}

impl TransportIdentity {
    /// Makes a new transport key and binds it to `binding.feed`, whose key `signer` has.
    ///
    /// # Errors
    /// When the binding never holds, no key can be made, or the signer fails.
    pub fn generate(binding: Binding, signer: &dyn Signer) -> Result<Self, IdentityError> {
        if binding.not_after <= binding.not_before {
            return Err(IdentityError::NeverValid(binding));
        }
        let failed = |err: rcgen::Error| IdentityError::Key(err.to_string());
        let key = KeyPair::generate_for(&PKCS_ED25519).map_err(failed)?;
        let transport_key = transport_key_digest(&key.subject_public_key_info());
        let signed = SignedBinding::sign(binding, transport_key, signer)?;

        let certificate = certificate::write(&key, &binding, &signed.encode()).map_err(failed)?;
        Self::assemble(binding, &key, certificate)
    }

    pub(super) fn assemble(
        binding: Binding,
        key: &KeyPair,
        certificate: Vec<u8>,
    ) -> Result<Self, IdentityError> {
        let signer = any_eddsa_type(&PrivatePkcs8KeyDer::from(key.serialized_der()))
            .map_err(|err| IdentityError::Key(err.to_string()))?;
        let certified = CertifiedKey::new(vec![CertificateDer::from(certificate)], signer);
        Ok(Self {
            binding,
            certified: Arc::new(certified),
        })
    }

    /// The binding in the certificate.
    pub const fn binding(&self) -> Binding {
        self.binding
    }

    /// The certificate, in DER.
    pub fn certificate_der(&self) -> &[u8] {
        self.certified
            .cert
            .first()
            .map_or(&[], |certificate| certificate)
    }
}

impl fmt::Debug for TransportIdentity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TransportIdentity")
            .field("binding", &self.binding)
            .finish_non_exhaustive()
    }
}

/// The identity that a node shows in its next handshake, as server or as client. The default has
/// none yet, and fails every handshake.
#[derive(Debug, Default)]
pub struct Credentials {
    current: watch::Sender<Option<TransportIdentity>>,
}

impl Credentials {
    /// Shows `identity` from the start.
    pub fn new(identity: TransportIdentity) -> Self {
        Self {
            current: watch::Sender::new(Some(identity)),
        }
    }

    /// Shows `identity` from the next handshake on; connections that stand are left alone.
    pub fn renew(&self, identity: TransportIdentity) {
        self.current.send_replace(Some(identity));
    }

    /// The identity that is shown now.
    pub fn current(&self) -> Option<TransportIdentity> {
        self.current.borrow().clone()
    }

    /// Waits until there is an identity.
    pub(super) async fn available(&self) {
        let mut current = self.current.subscribe();
        let _ = current.wait_for(Option::is_some).await;
    }
}

impl ResolvesServerCert for Credentials {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        self.current().map(|identity| identity.certified)
    }
}

impl ResolvesClientCert for Credentials {
    fn resolve(&self, _: &[&[u8]], _: &[rustls::SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.current().map(|identity| identity.certified)
    }

    fn has_certs(&self) -> bool {
        true
    }
}
