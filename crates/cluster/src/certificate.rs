//! Verifies the database server's certificate.
//!
//! The shared verifier applies, with three additions that libpq also accepts and that PostgreSQL's
//! manual relies on. They hold only for certificates in `ca_file`, never for the system's authorities:
//!
//! - The server's own certificate may be in the file, whoever issued it and for whatever purpose.
//! - A version 1 certificate, which has no extensions, may be issued by an authority in the file,
//!   directly or through one intermediate.
//! - A certificate without a `subjectAltName` is valid for its common name.

use interlock_outbound::tls::{self, check_validity, is_for_servers, parse};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::verify_server_name;
use rustls::crypto::verify_tls13_signature_with_raw_key;
use rustls::pki_types::{CertificateDer, ServerName, SignatureVerificationAlgorithm, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, DigitallySignedStruct, Error, SignatureScheme};
use x509_parser::certificate::X509Certificate;
use x509_parser::oid_registry::{OID_X509_EXT_BASIC_CONSTRAINTS, OID_X509_EXT_KEY_USAGE};
use x509_parser::x509::X509Version;

use crate::settings::invalid;

/// Whether the certificate must name the host.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NameCheck {
    Verify,
    /// `sslmode=verify-ca`.
    Skip,
}

#[derive(Debug)]
pub(crate) struct Verifier {
    shared: tls::Verifier,
    names: NameCheck,
}

impl Verifier {
    pub(crate) fn new(ca_pem: Option<&[u8]>, names: NameCheck) -> Result<Self, crate::Error> {
        let shared =
            tls::Verifier::new(ca_pem).map_err(|error| invalid(format!("ca_file: {error}")))?;
        Ok(Self { shared, names })
    }

    fn verify_issuer(
        &self,
        der: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<(), Error> {
        let leaf = parse(der)?;
        if self.shared.listed().iter().any(|listed| listed == der) {
            return check_validity(&leaf, now);
        }
        if leaf.version() != X509Version::V1 {
            if leaf.is_ca() && leaf.subject() == leaf.issuer() {
                return Err(explained("is self-signed: add it to ca_file"));
            }
            return self.shared.verify_chain(der, intermediates, now);
        }
        check_validity(&leaf, now)?;
        let has_listed_issuer = |certificate: &X509Certificate<'_>, depth| {
            parse_all(self.shared.listed())
                .any(|issuer| self.has_issued(&issuer, certificate, depth, now))
        };
        let is_link = |it: X509Certificate<'_>| {
            self.has_issued(&it, &leaf, 0, now) && has_listed_issuer(&it, 1)
        };
        if has_listed_issuer(&leaf, 0) || parse_all(intermediates).any(is_link) {
            return Ok(());
        }
        Err(explained(
            "has X.509 version 1, and no valid, unconstrained authority in ca_file has issued it",
        ))
    }

    /// `depth` is the number of intermediates below `issuer`.
    fn has_issued(
        &self,
        issuer: &X509Certificate<'_>,
        certificate: &X509Certificate<'_>,
        depth: u32,
        now: UnixTime,
    ) -> bool {
        let is_authority = matches!(issuer.basic_constraints(), Ok(Some(it))
            if it.value.ca && it.value.path_len_constraint.is_none_or(|most| most >= depth));
        let may_sign = issuer
            .key_usage()
            .is_ok_and(|it| it.is_none_or(|it| it.value.key_cert_sign()));
        let understood = [OID_X509_EXT_BASIC_CONSTRAINTS, OID_X509_EXT_KEY_USAGE];
        let message = certificate.tbs_certificate.as_ref();
        let signature = &certificate.signature_value.data;
        is_authority
            && may_sign
            && is_for_servers(issuer)
            && is_unconstrained(issuer)
            && issuer
                .extensions()
                .iter()
                .all(|it| !it.critical || understood.contains(&it.oid))
            && issuer.subject().as_raw() == certificate.issuer().as_raw()
            && check_validity(issuer, now).is_ok()
            && has_signed(issuer, self.shared.algorithms().all, message, signature)
    }

    fn verify_name(
        &self,
        der: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        host: &ServerName<'_>,
    ) -> Result<(), Error> {
        let leaf = parse(der)?;
        // Name constraints are checked against `subjectAltName` only, so a common name could evade them.
        let uses_common_name = !self.shared.listed().is_empty()
            && matches!(leaf.subject_alternative_name(), Ok(None))
            && self.shared.listed().iter().all(has_no_constraints)
            && intermediates.iter().all(has_no_constraints);
        if !uses_common_name {
            return verify_server_name(&ParsedCertificate::try_from(der)?, host);
        }
        let name = leaf
            .subject()
            .iter_common_name()
            .next()
            .and_then(|it| it.as_str().ok());
        let name = name.unwrap_or_default();
        let host = host.to_str();
        if name.eq_ignore_ascii_case(&host) {
            return Ok(());
        }
        Err(explained(&format!(
            "is for {name:?}, not for {host:?}: connect by that name, or use sslmode=verify-ca"
        )))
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
    ) -> Result<ServerCertVerified, Error> {
        self.verify_issuer(end_entity, intermediates, now)?;
        if self.names == NameCheck::Verify {
            self.verify_name(end_entity, intermediates, host)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        der: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let certificate = parse(der)?;
        if certificate.version() != X509Version::V1 {
            return self.shared.verify_tls12_signature(message, der, signed);
        }
        let mut schemes = self
            .shared
            .algorithms()
            .mapping
            .iter()
            .filter(|(it, _)| *it == signed.scheme);
        if schemes.any(|(_, it)| has_signed(&certificate, it, message, signed.signature())) {
            return Ok(HandshakeSignatureValid::assertion());
        }
        Err(CertificateError::BadSignature.into())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        der: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = parse(der)?.tbs_certificate.subject_pki.raw;
        verify_tls13_signature_with_raw_key(message, &key.into(), signed, self.shared.algorithms())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.shared.supported_verify_schemes()
    }
}

fn parse_all<'a>(list: &'a [CertificateDer<'_>]) -> impl Iterator<Item = X509Certificate<'a>> {
    list.iter().filter_map(|der| parse(der).ok())
}

/// False if the certificate cannot be parsed, since it may have some.
fn has_no_constraints(der: &CertificateDer<'_>) -> bool {
    parse(der).is_ok_and(|it| is_unconstrained(&it))
}

fn is_unconstrained(certificate: &X509Certificate<'_>) -> bool {
    matches!(certificate.name_constraints(), Ok(None))
}

/// Whether the key of `signer` has signed `message`, with one of the algorithms for its kind of key.
fn has_signed(
    signer: &X509Certificate<'_>,
    algorithms: &[&dyn SignatureVerificationAlgorithm],
    message: &[u8],
    signature: &[u8],
) -> bool {
    let info = signer.public_key();
    let key = &info.subject_public_key.data;
    let header = &info.raw[..info.raw.len() - key.len()];
    algorithms.iter().any(|algorithm| {
        let kind = algorithm.public_key_alg_id();
        header.windows(kind.len()).any(|it| it == &*kind)
            && algorithm.verify_signature(key, message, signature).is_ok()
    })
}

fn explained(problem: &str) -> Error {
    Error::General(format!("the server's certificate {problem}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_common_name_does_not_count_beside_an_unparsable_certificate() {
        let mut parameters = rcgen::CertificateParams::default();
        parameters
            .distinguished_name
            .push(rcgen::DnType::CommonName, "localhost");
        let key = rcgen::KeyPair::generate().expect("a key");
        let leaf = parameters.self_signed(&key).expect("a certificate");
        let verifier = Verifier::new(Some(leaf.pem().as_bytes()), NameCheck::Verify).expect("PEM");
        let host = ServerName::try_from("localhost").expect("a host name");
        assert!(verifier.verify_name(leaf.der(), &[], &host).is_ok());
        assert!(
            verifier
                .verify_name(leaf.der(), &[vec![0x30, 0].into()], &host)
                .is_err()
        );
    }
}
