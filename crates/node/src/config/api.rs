//! The part of the configuration that is about the platform's API.

use std::net::SocketAddr;
use std::path::PathBuf;

use anyhow::{Context as _, Result, bail, ensure};
use interlock_node_transport::config::ip_and_port;
use interlock_node_transport::system::private_socket;
use interlock_record::Span;
use serde::Deserialize;

use crate::access::certificate::ApiTlsFiles;

/// Where the platform's backend reaches the node.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ApiConfig {
    /// A loopback address, or any address if connections are encrypted. Callers need a token.
    #[serde(default, deserialize_with = "ip_and_port")]
    pub listen: Option<SocketAddr>,
    /// A Unix socket, which its owner only may use. Default: `interlock.sock` beside `last_signed`.
    #[serde(default)]
    pub socket: PathBuf,
    /// How many connections each of the two has open at most. Default: 2048, or fewer where the
    /// system allows few open files.
    pub max_connections: Option<usize>,
    /// How long the node keeps answering after SIGTERM while `/readyz` fails. Default: 0s.
    pub drain: Option<Span>,
    /// The file of the tokens with which others than the node's own system user may call it. Default:
    /// `tokens.toml` beside `last_signed`.
    #[serde(default)]
    pub tokens: PathBuf,
    /// The chain of certificates with which `listen` speaks TLS, in PEM.
    pub certificate: Option<PathBuf>,
    /// The key of the first of them, in PEM.
    pub key: Option<PathBuf>,
    /// Certificates, in PEM, that must have signed those of clients. Default: clients need none.
    pub client_certificates: Option<PathBuf>,
}

impl ApiConfig {
    /// The files for TLS; none: connections are not encrypted.
    ///
    /// # Errors
    /// When one of them is missing.
    pub fn tls(&self) -> Result<Option<ApiTlsFiles>> {
        let clients = self.client_certificates.clone();
        match (self.certificate.clone(), self.key.clone()) {
            (Some(certificate), Some(key)) => {
                ensure!(
                    self.listen.is_some(),
                    "api.certificate: expected api.listen as well"
                );
                Ok(Some(ApiTlsFiles {
                    certificate,
                    key,
                    clients,
                }))
            }
            (None, None) if clients.is_none() => Ok(None),
            _ => bail!(
                "api: expected both certificate and key, got one, or client_certificates alone"
            ),
        }
    }

    /// Whether the socket's path is short enough to listen at.
    pub(super) fn check_socket_path(&self) -> Result<()> {
        std::os::unix::net::SocketAddr::from_pathname(&self.socket)
            .map(drop)
            .with_context(|| {
                format!(
                    "api.socket: expected a shorter path than {}",
                    self.socket.display()
                )
            })
    }

    /// Whether its settings fit together.
    ///
    /// # Errors
    /// With the setting that does not.
    pub(super) fn check(&self) -> Result<()> {
        let is_encrypted = self.tls()?.is_some();
        if let Some(listen) = self.listen
            && !listen.ip().is_loopback()
            && !is_encrypted
        {
            bail!(
                "api.listen: expected a loopback address such as 127.0.0.1:7100, got {listen}: others need api.certificate and api.key"
            );
        }
        ensure!(
            self.max_connections != Some(0),
            "api.max_connections: expected at least 1, got 0"
        );
        private_socket::is_socket(&self.socket).context("api.socket")?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use crate::config::Config;

    #[test]
    fn an_address_for_others_needs_a_certificate() {
        let loaded = |api: &str| {
            Config::with_keys(&format!("[api]\n{api}"))
                .map(drop)
                .map_err(|error| format!("{error:#}"))
        };
        let (any, loopback) = (
            "listen = \"0.0.0.0:7200\"\n",
            "listen = \"127.0.0.1:7200\"\n",
        );
        let tls = "certificate = \"c\"\nkey = \"k\"\n";
        assert_eq!(loaded(&[any, tls].concat()), Ok(()));
        assert_eq!(loaded(&[loopback, tls].concat()), Ok(()));
        for (api, expected) in [
            (any.to_owned(), "api.certificate"),
            (
                [loopback, "key = \"k\"\n"].concat(),
                "expected both certificate and key",
            ),
            (
                [loopback, "client_certificates = \"k\"\n"].concat(),
                "expected both",
            ),
            (
                ["socket = \"s\"\n", tls].concat(),
                "expected api.listen as well",
            ),
        ] {
            let error = loaded(&api).expect_err(&api);
            assert!(error.contains(expected), "{api}: {error}");
        }
    }
}
