//! Where a node is: an address as people write it.

use std::fmt;
use std::net::IpAddr;
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use interlock_outbound::tls::Verifier;
use tonic::transport::{ClientTlsConfig, Endpoint};

use crate::{Error, Options};

/// How long connecting may take.
const CONNECT_LIMIT: Duration = Duration::from_secs(3);
/// With several nodes, how long a connection with open calls may be silent before it is pinged.
const PING_AFTER: Duration = Duration::from_secs(1);
/// How long a node may take to answer that ping.
const PING_LIMIT: Duration = Duration::from_secs(2);

/// `http://HOST:PORT`, `https://HOST:PORT` or `unix:PATH`; or several, separated by commas, for the
/// nodes of one cluster. A comma in a socket's path is part of the path unless a scheme follows it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct NodeAddress(String);

impl NodeAddress {
    /// Whether the connection to any of the nodes uses TLS.
    pub fn is_tls(&self) -> bool {
        split(&self.0).any(|node| node.starts_with("https://"))
    }

    /// The address of each node.
    pub fn nodes(&self) -> impl Iterator<Item = Self> {
        split(&self.0).map(|node| Self(node.to_owned()))
    }

    /// Each node's endpoint. Only a client that can turn to another node looks for frozen ones.
    pub(crate) fn endpoints(&self, options: &Options) -> Result<Vec<(Self, Endpoint)>, Error> {
        let has_several = self.nodes().count() > 1;
        // A frozen node's kernel accepts the connection, but nothing answers the TLS handshake.
        let handshake = if has_several {
            CONNECT_LIMIT
        } else {
            options.timeout
        };
        let with_endpoint = |node: Self| {
            let mut endpoint = node
                .endpoint(options.ca_pem.as_deref(), handshake)?
                .connect_timeout(CONNECT_LIMIT);
            if has_several {
                endpoint = endpoint
                    .http2_keep_alive_interval(PING_AFTER)
                    .keep_alive_timeout(PING_LIMIT);
            }
            Ok((node, endpoint))
        };
        self.nodes().map(with_endpoint).collect()
    }

    /// One node's endpoint, trusting `ca_pem` or else the system's certificate authorities.
    fn endpoint(&self, ca_pem: Option<&[u8]>, handshake: Duration) -> Result<Endpoint, Error> {
        let invalid = |_| Error::InvalidAddress(self.0.clone());
        let endpoint = Endpoint::from_shared(self.0.clone()).map_err(invalid)?;
        if !self.is_tls() {
            return Ok(endpoint);
        }
        let verifier = Verifier::new(ca_pem).map_err(|error| match error {
            interlock_outbound::Error::NoCertificates => Error::NoCertificates,
            other => Error::Tls(other.to_string()),
        })?;
        let tls = ClientTlsConfig::new().timeout(handshake);
        endpoint
            .tls_config_with_verifier(tls, Arc::new(verifier))
            .map_err(|error| Error::Tls(error.to_string()))
    }

    /// Whether others could read along on the way to this one node.
    pub(crate) fn is_exposed(&self) -> bool {
        let Some(authority) = self.0.strip_prefix("http://") else {
            return false;
        };
        let host = authority
            .rsplit_once(':')
            .map_or(authority, |(host, _)| host);
        let host = host.trim_start_matches('[').trim_end_matches(']');
        host != "localhost"
            && !host
                .parse::<IpAddr>()
                .is_ok_and(|address| address.is_loopback())
    }
}

impl FromStr for NodeAddress {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        match split(text).find(|node| !is_valid(node)) {
            Some(node) => Err(Error::InvalidAddress(node.to_owned())),
            None => Ok(Self(text.to_owned())),
        }
    }
}

/// Splits at each comma that a scheme follows, with or without spaces between them.
fn split(text: &str) -> impl Iterator<Item = &str> {
    let mut rest = Some(text);
    std::iter::from_fn(move || {
        let text = rest?;
        let next = text.match_indices(',').find_map(|(comma, _)| {
            let after = text[comma + 1..].trim_start();
            let is_next = ["http://", "https://", "unix:"]
                .iter()
                .any(|it| after.starts_with(it));
            is_next.then_some((&text[..comma], after))
        });
        rest = next.map(|(_, after)| after);
        Some(next.map_or(text, |(node, _)| node))
    })
}

fn is_valid(node: &str) -> bool {
    let right = if let Some(path) = node.strip_prefix("unix:") {
        !path.trim_start_matches('/').is_empty()
    } else if let Some(authority) = node
        .strip_prefix("http://")
        .or_else(|| node.strip_prefix("https://"))
    {
        let authority = authority.strip_suffix('/').unwrap_or(authority);
        let port = authority
            .rsplit_once(':')
            .map(|(host, port)| (host, port.parse::<u16>()));
        matches!(port, Some((host, Ok(_))) if !host.is_empty() && !host.contains(['/', ',']))
    } else {
        false
    };
    right && Endpoint::from_shared(node.to_owned()).is_ok()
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
    fn a_list_is_split_only_before_a_scheme() {
        let list: NodeAddress = "unix:/a,b.sock,http://[::1]:1, https://h:2"
            .parse()
            .expect("a list");
        let nodes: Vec<String> = list.nodes().map(|node| node.to_string()).collect();
        assert_eq!(nodes, ["unix:/a,b.sock", "http://[::1]:1", "https://h:2"]);
        assert!(list.is_tls());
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
            assert!(address.endpoints(&Options::default()).is_ok(), "{text}");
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
            "http://h:1,",
            ",http://h:1",
            "http://h:1,i:2",
            "http://h,i:2",
            "http://h:1,http://i",
        ] {
            assert!(
                text.parse::<NodeAddress>().is_err(),
                "{text:?} must be refused"
            );
        }
    }
}
