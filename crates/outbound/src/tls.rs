//! Verifies a server's certificate by the rules of the web PKI, with one addition: a self-signed
//! certificate that is itself listed as trusted may be marked as an authority, as `openssl req -x509`
//! marks it. Its names, dates and purpose are still checked.

use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{
    CryptoProvider, WebPkiSupportedAlgorithms, ring, verify_tls12_signature, verify_tls13_signature,
};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, RootCertStore, SignatureScheme,
};
use x509_parser::certificate::X509Certificate;

use crate::Error;

/// The certificates that a client trusts.
#[derive(Debug)]
pub struct Verifier {
    roots: RootCertStore,
    listed: Vec<CertificateDer<'static>>,
    algorithms: WebPkiSupportedAlgorithms,
}

impl Verifier {
    /// Trusts only the certificates in `ca_pem`, or else the system's authorities.
    ///
    /// # Errors
    /// When `ca_pem` is malformed, or nothing would be trusted.
    pub fn new(ca_pem: Option<&[u8]>) -> Result<Self, Error> {
        let (verifier, if_empty) = if let Some(pem) = ca_pem {
            let listed = CertificateDer::pem_slice_iter(pem).collect::<Result<Vec<_>, _>>();
            let listed = listed.map_err(|error| Error::InvalidPem(error.to_string()))?;
            (
                Self {
                    listed: listed.clone(),
                    ..Self::with_roots(listed)
                },
                Error::NoCertificates,
            )
        } else {
            (Self::system(), Error::NoSystemCertificates)
        };
        if verifier.roots.is_empty() {
            Err(if_empty)
        } else {
            Ok(verifier)
        }
    }

    /// Trusts the system's authorities. If there are none, it refuses every server.
    pub fn system() -> Self {
        Self::with_roots(rustls_native_certs::load_native_certs().certs)
    }

    /// The certificates of `ca_pem`. Empty if the system's authorities are used.
    pub fn listed(&self) -> &[CertificateDer<'static>] {
        &self.listed
    }

    /// The signature algorithms that it accepts.
    pub const fn algorithms(&self) -> &WebPkiSupportedAlgorithms {
        &self.algorithms
    }

    /// Checks everything about a server's certificate except its names.
    ///
    /// # Errors
    /// When it is not trusted, not valid at `now`, or not for servers.
    pub fn verify_chain(
        &self,
        der: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<(), rustls::Error> {
        let parsed = ParsedCertificate::try_from(der)?;
        if let Some(leaf) = parse(der).ok().filter(|it| it.subject() == it.issuer()) {
            if self.listed.iter().any(|listed| listed == der) {
                if !is_for_servers(&leaf) {
                    return Err(CertificateError::InvalidPurpose.into());
                }
                return check_validity(&leaf, now);
            }
            if leaf.is_ca() {
                // The web PKI's error would blame the mark, although listing it is the remedy.
                return Err(CertificateError::UnknownIssuer.into());
            }
        }
        let roots = &self.roots;
        let algorithms = self.algorithms.all;
        verify_server_cert_signed_by_trust_anchor(&parsed, roots, intermediates, now, algorithms)
    }

    fn with_roots(certificates: Vec<CertificateDer<'static>>) -> Self {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(certificates);
        let algorithms = crypto_provider().signature_verification_algorithms;
        Self {
            roots,
            listed: Vec::new(),
            algorithms,
        }
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        host: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        self.verify_chain(end_entity, intermediates, now)?;
        verify_server_name(&ParsedCertificate::try_from(end_entity)?, host)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        der: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls12_signature(message, der, signed, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        der: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(message, der, signed, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

/// The cryptography of every TLS connection, including those between members.
#[expect(
    deprecated,
    reason = "the alternative, aws-lc, would be a second library beside ring: see the security model"
)]
pub fn crypto_provider() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}

/// TLS 1.2 and 1.3, without a client certificate.
#[allow(
    clippy::missing_panics_doc,
    reason = "the provider and the versions are constants"
)]
pub fn client_config(verifier: Arc<dyn ServerCertVerifier>) -> ClientConfig {
    ClientConfig::builder_with_provider(crypto_provider())
        .with_safe_default_protocol_versions()
        .expect("ring supports the default TLS versions")
        .dangerous()
        .with_custom_certificate_verifier(verifier)
        .with_no_client_auth()
}

/// Parses a certificate of any X.509 version.
///
/// # Errors
/// When it is malformed.
pub fn parse<'a>(der: &'a CertificateDer<'_>) -> Result<X509Certificate<'a>, rustls::Error> {
    let parsed = x509_parser::parse_x509_certificate(der);
    parsed
        .map(|(_, certificate)| certificate)
        .map_err(|_| CertificateError::BadEncoding.into())
}

/// Whether its extended key usage, if it has one, includes servers.
pub fn is_for_servers(certificate: &X509Certificate<'_>) -> bool {
    certificate
        .extended_key_usage()
        .is_ok_and(|it| it.is_none_or(|it| it.value.server_auth))
}

/// Checks a certificate's dates.
///
/// # Errors
/// When `now` is outside them.
pub fn check_validity(
    certificate: &X509Certificate<'_>,
    now: UnixTime,
) -> Result<(), rustls::Error> {
    let validity = certificate.validity();
    let now = now.as_secs().try_into().unwrap_or(i64::MAX);
    if now < validity.not_before.timestamp() {
        Err(CertificateError::NotValidYet.into())
    } else if now > validity.not_after.timestamp() {
        Err(CertificateError::Expired.into())
    } else {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use rcgen::{
        BasicConstraints, Certificate, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa,
        KeyPair, date_time_ymd,
    };
    use rustls::pki_types::PrivateKeyDer;
    use rustls::sign::{CertifiedKey, SingleCertAndKey};
    use rustls::{ClientConnection, Connection, ServerConfig, ServerConnection};

    use super::*;

    /// Marked as an authority, with `localhost` as its common and its alternative name.
    fn self_signed(change: fn(&mut CertificateParams)) -> (Certificate, KeyPair) {
        let mut parameters = CertificateParams::new(vec!["localhost".to_owned()]).expect("a name");
        parameters
            .distinguished_name
            .push(DnType::CommonName, "localhost");
        parameters.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        change(&mut parameters);
        let key = KeyPair::generate().expect("a key");
        (parameters.self_signed(&key).expect("a certificate"), key)
    }

    /// Shakes hands in memory with each TLS version. An empty `error` expects success.
    fn check(trusted: &Certificate, shown: &Certificate, key: &KeyPair, error: &str) {
        for &version in rustls::ALL_VERSIONS {
            let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());
            let key = ring::sign::any_supported_type(&key).expect("a supported key");
            let identity =
                SingleCertAndKey::from(CertifiedKey::new(vec![shown.der().clone()], key));
            let server = ServerConfig::builder_with_provider(crypto_provider())
                .with_protocol_versions(&[version])
                .expect("ring has this version")
                .with_no_client_auth()
                .with_cert_resolver(Arc::new(identity));
            let verifier = Verifier::new(Some(trusted.pem().as_bytes())).expect("valid PEM");
            let host = ServerName::try_from("localhost").expect("a host name");
            let client = ClientConnection::new(Arc::new(client_config(Arc::new(verifier))), host);
            let server = ServerConnection::new(Arc::new(server));
            let mut client = Connection::Client(client.expect("a client"));
            let mut server = Connection::Server(server.expect("a server"));
            deliver(&mut client, &mut server).expect("a valid hello");
            let got = deliver(&mut server, &mut client).err();
            let got = got.map_or_default(|it| format!("{it:?}"));
            assert!(
                got.contains(error) && got.is_empty() == error.is_empty(),
                "{error}: {got}"
            );
        }
    }

    fn deliver(from: &mut Connection, to: &mut Connection) -> Result<(), rustls::Error> {
        let mut bytes = Vec::<u8>::new();
        from.write_tls(&mut bytes).expect("writing to memory");
        to.read_tls(&mut bytes.as_slice())
            .expect("reading from memory");
        to.process_new_packets().map(drop)
    }

    #[test]
    fn a_pinned_certificate_needs_its_alternative_name_dates_and_purpose() {
        let for_clients = self_signed(|it| {
            it.extended_key_usages
                .push(ExtendedKeyUsagePurpose::ClientAuth);
        });
        for ((certificate, key), error) in [
            (self_signed(|_| ()), ""),
            (self_signed(|it| it.is_ca = IsCa::ExplicitNoCa), ""),
            (
                self_signed(|it| it.subject_alt_names.clear()),
                "NotValidForName",
            ),
            (
                self_signed(|it| it.not_after = date_time_ymd(2001, 1, 1)),
                "Expired",
            ),
            (
                self_signed(|it| it.not_before = date_time_ymd(2201, 1, 1)),
                "NotValidYet",
            ),
            (for_clients, "InvalidPurpose"),
        ] {
            check(&certificate, &certificate, &key, error);
        }
    }

    #[test]
    fn the_server_needs_the_pinned_certificate_and_its_key() {
        let ((pinned, _), (other, other_key)) = (self_signed(|_| ()), self_signed(|_| ()));
        check(&pinned, &other, &other_key, "UnknownIssuer");
        check(&pinned, &pinned, &other_key, "BadSignature");
    }

    #[test]
    fn an_unusable_file_does_not_fall_back_to_the_system() {
        let read = |text: &str| Verifier::new(Some(text.as_bytes()));
        assert!(matches!(read("text"), Err(Error::NoCertificates)));
        assert!(matches!(
            read("-----BEGIN CERTIFICATE-----\n"),
            Err(Error::InvalidPem(_))
        ));
    }
}
