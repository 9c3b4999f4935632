//! Checks the API's certificate with the verifier that the CLI and the Rust client use.

use std::net::IpAddr;
use std::path::Path;

use anyhow::{Context as _, ensure};
use interlock_outbound::tls::Verifier;
use rustls::client::verify_server_name;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, Error};
use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::FromDer as _;

/// The hosts for which a client accepts the first certificate in `file`, if it trusts the issuer.
///
/// # Errors
/// When the file cannot be read, or the client refuses the certificate whomever it trusts.
pub fn certificate_hosts(file: &Path) -> anyhow::Result<Vec<String>> {
    let pem = interlock_files::read(file)?;
    let chain = CertificateDer::pem_slice_iter(&pem).collect::<Result<Vec<_>, _>>()?;
    let leaf = chain.first().context("expected a certificate, got none")?;
    let parsed = ParsedCertificate::try_from(leaf)?;
    match Verifier::new(Some(pem.as_slice()))?.verify_chain(leaf, &[], UnixTime::now()) {
        // The issuer is looked up last, and only the clients may have its certificate.
        Ok(()) | Err(Error::InvalidCertificate(CertificateError::UnknownIssuer)) => {}
        Err(error) => return Err(error.into()),
    }
    let (_, certificate) = X509Certificate::from_der(leaf)?;
    let extension = certificate.subject_alternative_name()?;
    let names = extension.iter().flat_map(|it| &it.value.general_names);
    let mut hosts: Vec<String> = names.filter_map(host_of).collect();
    hosts.retain(|host| {
        ServerName::try_from(host.replace('*', "any"))
            .is_ok_and(|name| verify_server_name(&parsed, &name).is_ok())
    });
    ensure!(
        !hosts.is_empty(),
        "it has no subjectAltName with a valid host name or IP address"
    );
    Ok(hosts)
}

fn host_of(name: &GeneralName<'_>) -> Option<String> {
    match *name {
        GeneralName::DNSName(host) => Some(host.to_owned()),
        GeneralName::IPAddress(bytes) => {
            let v4 = <[u8; 4]>::try_from(bytes).map(IpAddr::from);
            let address = v4
                .or_else(|_| <[u8; 16]>::try_from(bytes).map(IpAddr::from))
                .ok()?;
            Some(address.to_string())
        }
        _ => None,
    }
}
