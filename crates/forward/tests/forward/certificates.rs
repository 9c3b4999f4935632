//! A private certificate authority, and self-signed certificates.

use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};

pub(crate) struct Authority {
    pub pem: String,
    issuer: Issuer<'static, KeyPair>,
}

impl Authority {
    pub(crate) fn new() -> Self {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let key = KeyPair::generate().expect("a key");
        let pem = params.self_signed(&key).expect("a certificate").pem();
        Self {
            pem,
            issuer: Issuer::new(params, key),
        }
    }

    /// A certificate for the test servers' address and its key, in PEM.
    pub(crate) fn certify(&self) -> (String, String) {
        let host = interlock_test_support::ports::HOST.to_string();
        let mut params = CertificateParams::new([host.clone()]).expect("an address");
        params.distinguished_name.push(DnType::CommonName, host);
        let key = KeyPair::generate().expect("a key");
        (
            params
                .signed_by(&key, &self.issuer)
                .expect("a certificate")
                .pem(),
            key.serialize_pem(),
        )
    }
}

/// A certificate as `openssl req -x509` makes it and its key, in PEM.
pub(crate) fn self_signed() -> (String, String) {
    let host = interlock_test_support::ports::HOST.to_string();
    let mut params = CertificateParams::new([host]).expect("an address");
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let key = KeyPair::generate().expect("a key");
    (
        params.self_signed(&key).expect("a certificate").pem(),
        key.serialize_pem(),
    )
}
