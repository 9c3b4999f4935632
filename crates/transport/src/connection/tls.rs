//! TLS between nodes: the settings of both ends, the verifiers that call [`verify_certificate()`]
//! in a handshake, and the errors of a handshake.

use std::sync::Arc;
use std::{fmt, io};

use interlock_outbound::tls::crypto_provider;
use interlock_record::MemberId;
use rustls::client::Resumption;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls13_signature_with_raw_key};
use rustls::pki_types::{CertificateDer, ServerName, SubjectPublicKeyInfoDer, UnixTime};
use rustls::server::NoServerSessionStorage;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{
    AlertDescription, CertificateError, ClientConfig, DigitallySignedStruct, DistinguishedName,
    Error, OtherError, PeerMisbehaved, ServerConfig, SignatureScheme,
};

use crate::system::clock::Clock;

use super::Roster;
use super::identity::Credentials;
use super::verify_certificate::{PeerIdentity, PeerRefused, public_key_of, verify_certificate};

/// HTTP/2, the only protocol spoken.
pub const ALPN: &[u8] = b"h2";
/// HTTP/2 with reversed roles: the node that dials is the server.
pub(super) const CALLBACK_ALPN: &[u8] = b"interlock-callback/1";

/// Verifies the certificates of peers against the roster, at the current time.
#[derive(Clone)]
pub(super) struct PeerVerifier {
    roster: Arc<dyn Roster>,
    clock: Clock,
    algorithms: WebPkiSupportedAlgorithms,
}

impl PeerVerifier {
    pub(super) fn new(roster: Arc<dyn Roster>, clock: Clock) -> Self {
        let algorithms = crypto_provider().signature_verification_algorithms;
        Self {
            roster,
            clock,
            algorithms,
        }
    }

    fn verify(&self, certificate: &CertificateDer<'_>) -> Result<PeerIdentity, PeerRefused> {
        verify_certificate(certificate, self.roster.as_ref(), self.clock.now())
    }

    /// Who the peer of a finished handshake is; also checks that it speaks HTTP/2.
    pub(super) fn peer_of(
        &self,
        connection: &rustls::CommonState,
    ) -> Result<PeerIdentity, HandshakeError> {
        if !matches!(connection.alpn_protocol(), Some(ALPN | CALLBACK_ALPN)) {
            return Err(HandshakeError::Tls(Error::NoApplicationProtocol));
        }
        let certificate = connection
            .peer_certificates()
            .and_then(<[_]>::first)
            .ok_or(PeerRefused::NoCertificate)?;
        Ok(self.verify(certificate)?)
    }

    /// Verifies that the peer holds the key of its certificate, which is the key that its binding
    /// names.
    fn verify_handshake_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key =
            SubjectPublicKeyInfoDer::from(public_key_of(certificate).map_err(into_tls_error)?);
        verify_tls13_signature_with_raw_key(message, &key, signature, &self.algorithms).map_err(
            |err| match err {
                Error::InvalidCertificate(CertificateError::BadSignature) => {
                    into_tls_error(PeerRefused::KeyNotHeld)
                }
                err => err,
            },
        )
    }
}

impl fmt::Debug for PeerVerifier {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PeerVerifier").finish_non_exhaustive()
    }
}

/// TLS 1.2 is not offered, so nobody can have signed with it.
fn no_tls12() -> Result<HandshakeSignatureValid, Error> {
    Err(PeerMisbehaved::SignedHandshakeWithUnadvertisedSigScheme.into())
}

/// A server accepts any member of the roster.
impl ClientCertVerifier for PeerVerifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        certificate: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        self.verify(certificate).map_err(into_tls_error)?;
        Ok(ClientCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        no_tls12()
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.verify_handshake_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

/// What a client accepts: the member that it dialled, with any of its feeds.
#[derive(Debug)]
struct OneMember {
    verifier: PeerVerifier,
    member: MemberId,
}

impl ServerCertVerifier for OneMember {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let peer = self.verifier.verify(certificate).map_err(into_tls_error)?;
        if peer.member() != self.member {
            return Err(into_tls_error(PeerRefused::WrongMember {
                dialled: self.member,
                answered: peer.feed(),
            }));
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        no_tls12()
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.verifier
            .verify_handshake_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.verifier.algorithms.supported_schemes()
    }
}

/// A server that asks every client for a certificate, without resumption.
pub(super) fn server_config(credentials: Arc<Credentials>, verifier: PeerVerifier) -> ServerConfig {
    let mut config = ServerConfig::builder_with_provider(crypto_provider())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .expect("ring has cipher suites for TLS 1.3")
        .with_client_cert_verifier(Arc::new(verifier))
        .with_cert_resolver(credentials);
    config.alpn_protocols = vec![ALPN.to_vec(), CALLBACK_ALPN.to_vec()];
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    config
}

/// A client that shows its certificate and accepts only `member`.
pub(super) fn client_config(
    credentials: Arc<Credentials>,
    verifier: PeerVerifier,
    member: MemberId,
) -> ClientConfig {
    let mut config = ClientConfig::builder_with_provider(crypto_provider())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .expect("ring has cipher suites for TLS 1.3")
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(OneMember { verifier, member }))
        .with_client_cert_resolver(credentials);
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.resumption = Resumption::disabled();
    config.enable_sni = false;
    config
}

/// Why the handshake failed on a TCP connection.
#[derive(Debug, thiserror::Error)]
pub enum HandshakeError {
    /// This node refused the peer.
    #[error("refused: {0}")]
    Refused(#[from] PeerRefused),
    /// The peer refused this node, or gave up. TLS carries no more than this alert; the peer's log
    /// has the reason.
    #[error("the peer ended the handshake with the alert {0:?}")]
    Alert(AlertDescription),
    /// The peer does not speak TLS 1.3 with HTTP/2.
    #[error("no TLS 1.3 handshake: {0}")]
    Tls(#[source] Error),
    /// The connection broke.
    #[error("the connection broke during the handshake: {0}")]
    Broken(#[source] io::Error),
    /// The peer took too long.
    #[error("the handshake took too long")]
    TimedOut,
}

impl HandshakeError {
    /// The error's stable name for programs; for a refused peer, the refusal's.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Refused(refused) => refused.code(),
            Self::Alert(_) => "REFUSED_BY_PEER",
            Self::Tls(_) => "BAD_HANDSHAKE",
            Self::Broken(_) => "BROKEN_HANDSHAKE",
            Self::TimedOut => "HANDSHAKE_TIMED_OUT",
        }
    }
}

impl From<Error> for HandshakeError {
    fn from(err: Error) -> Self {
        match err {
            Error::NoCertificatesPresented => PeerRefused::NoCertificate.into(),
            Error::AlertReceived(alert) => Self::Alert(alert),
            Error::InvalidCertificate(CertificateError::Other(OtherError(ref reason))) => {
                match reason.downcast_ref::<PeerRefused>() {
                    Some(refused) => refused.clone().into(),
                    None => Self::Tls(err),
                }
            }
            err => Self::Tls(err),
        }
    }
}

impl From<io::Error> for HandshakeError {
    fn from(err: io::Error) -> Self {
        match err
            .get_ref()
            .and_then(|inner| inner.downcast_ref::<Error>())
        {
            Some(tls) => tls.clone().into(),
            None => Self::Broken(err),
        }
    }
}

/// Wraps a refusal so that it gets through rustls, from the verifier to the result of the
/// handshake.
fn into_tls_error(refused: PeerRefused) -> Error {
    Error::InvalidCertificate(CertificateError::Other(OtherError(Arc::new(refused))))
}
