//! Where a node is: an address as people write it.

use std::fmt;
use std::net::IpAddr;
use std::str::FromStr;

use tonic::transport::{Certificate, ClientTlsConfig, Endpoint};

use crate::Error;

/// How a certificate in a PEM file begins.
const BEGIN: &[u8] = b"-----BEGIN CERTIFICATE-----";

/// `http://HOST:PORT`, `https://HOST:PORT` or `unix:PATH`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct NodeAddress(String);

impl NodeAddress {
    /// Whether the connection uses TLS.
    pub fn is_tls(&self) -> bool {
        self.0.starts_with("https://")
    }

    /// The endpoint, trusting `ca_pem` or else the system's certificate authorities.
    pub(crate) fn endpoint(&self, ca_pem: Option<&[u8]>) -> Result<Endpoint, Error> {
        let invalid = |_| Error::InvalidAddress(self.0.clone());
        let endpoint = Endpoint::from_shared(self.0.clone()).map_err(invalid)?;
        if !self.is_tls() {
            return Ok(endpoint);
        }
        let tls = match ca_pem {
            None => ClientTlsConfig::new().with_native_roots(),
            Some(pem) if pem.windows(BEGIN.len()).any(|part| part == BEGIN) => {
                ClientTlsConfig::new().ca_certificate(Certificate::from_pem(pem))
            }
            Some(_) => return Err(Error::NoCertificates),
        };
        endpoint.tls_config(tls).map_err(|error| Error::Tls(error.to_string()))
    }

    /// Whether others could read along on the way there.
    pub(crate) fn is_exposed(&self) -> bool {
        let Some(authority) = self.0.strip_prefix("http://") else { return false };
        let host = authority.rsplit_once(':').map_or(authority, |(host, _)| host);
        let host = host.trim_start_matches('[').trim_end_matches(']');
        host != "localhost" && !host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
    }
}

impl FromStr for NodeAddress {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let right = if let Some(path) = text.strip_prefix("unix:") {
            !path.trim_start_matches('/').is_empty()
        } else if let Some(authority) =
            text.strip_prefix("http://").or_else(|| text.strip_prefix("https://"))
        {
            let authority = authority.strip_suffix('/').unwrap_or(authority);
            let port = authority.rsplit_once(':').map(|(host, port)| (host, port.parse::<u16>()));
            matches!(port, Some((host, Ok(_))) if !host.is_empty() && !host.contains('/'))
        } else {
            false
        };
        if right && Endpoint::from_shared(text.to_owned()).is_ok() {
            Ok(Self(text.to_owned()))
        } else {
            Err(Error::InvalidAddress(text.to_owned()))
        }
    }
}

impl fmt::Display for NodeAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_http_to_elsewhere_is_exposed() {
        for (text, expected) in [
            ("http://127.0.0.1:7200", false),
            ("http://[::1]:7200", false),
            ("http://localhost:7200", false),
            ("https://node.example:7200", false),
            ("unix:/run/a.sock", false),
            ("http://10.0.0.1:7200", true),
            ("http://node.example:7200", true),
        ] {
            let address: NodeAddress = text.parse().expect(text);
            assert_eq!(address.is_exposed(), expected, "{text}");
        }
    }

    #[test]
    fn addresses_are_http_or_unix() {
        for text in [
            "http://127.0.0.1:7100",
            "http://[::1]:7100",
            "http://h:1/",
            "https://h:1",
            "unix:a.sock",
            "unix:/run/a.sock",
        ] {
            let address: NodeAddress = text.parse().expect(text);
            assert!(address.endpoint(None).is_ok(), "{text}");
        }
        for text in [
            "",
            "127.0.0.1:7100",
            "https://h",
            "http://h",
            "http://:1",
            "http://h:99999",
            "http://h:1/x",
            "unix:",
        ] {
            assert!(text.parse::<NodeAddress>().is_err(), "{text:?} must be refused");
        }
    }
}
