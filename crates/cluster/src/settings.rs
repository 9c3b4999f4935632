//! Where the database is and how to authenticate it, validated once.

use std::fmt;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;

use interlock_outbound::tls::client_config;
use rustls::pki_types::ServerName;
use tokio_postgres::Config;
use tokio_postgres::config::{Host, LoadBalanceHosts, SslMode, TargetSessionAttrs};
use tokio_postgres_rustls::MakeRustlsConnect;
use zeroize::Zeroizing;

use crate::Error;
use crate::certificate::{NameCheck, Verifier};
use crate::error::describe;

const DEFAULT_PORT: u16 = 5432;

/// How to reach the database.
#[derive(Clone, PartialEq, Eq)]
pub struct Settings {
    /// `postgresql://USER@HOST:PORT,HOST:PORT/DATABASE`.
    pub url: String,
    /// The password, unless the URL contains it.
    pub password: Option<Zeroizing<String>>,
    /// The certificates to trust: authorities, or the server's own. Turns TLS on. Without them,
    /// `sslmode=require` or `verify-full` uses the system's. The server's certificate is always
    /// verified, and so is its name, except with `sslmode=verify-ca`.
    pub ca_pem: Option<Vec<u8>>,
}

/// One of the URL's servers.
pub(crate) struct Server {
    pub(crate) address: Address,
    pub(crate) config: Config,
    /// `None` for a connection without TLS.
    pub(crate) tls: Option<MakeRustlsConnect>,
}

pub(crate) enum Address {
    Tcp(String, u16),
    Unix(PathBuf),
}

impl Settings {
    /// Validates the settings without connecting.
    ///
    /// # Errors
    /// [`Error::Settings`].
    pub fn check(&self) -> Result<(), Error> {
        self.servers().map(drop)
    }

    pub(crate) fn servers(&self) -> Result<Vec<Server>, Error> {
        let (mut config, names) = parse(&self.url)?;
        if let Some(password) = &self.password {
            if config.get_password().is_some() {
                return Err(invalid(
                    "there is both a password in the URL and a password file",
                ));
            }
            config.password(password.as_bytes());
        }
        if config.get_application_name().is_none() {
            config.application_name("interlock");
        }

        let tls = match (config.get_ssl_mode(), &self.ca_pem) {
            (SslMode::Disable, Some(_)) => {
                return Err(invalid("sslmode=disable contradicts ca_file"));
            }
            // Anybody can get a certificate for some name from a public authority.
            (_, None) if names == NameCheck::Skip => {
                return Err(invalid("sslmode=verify-ca needs ca_file"));
            }
            (SslMode::Require, _) | (_, Some(_)) => {
                Some(tls_config(Verifier::new(self.ca_pem.as_deref(), names)?))
            }
            _ => None,
        };

        let ports = config.get_ports();
        if ports.len() > 1 && ports.len() != config.get_hosts().len() {
            return Err(invalid("the URL has different numbers of hosts and ports"));
        }
        let hosts = config.get_hosts().iter().enumerate();
        hosts
            .map(|(index, host)| {
                let port = ports
                    .get(index)
                    .or(ports.first())
                    .copied()
                    .unwrap_or(DEFAULT_PORT);
                Server::new(host, port, config.clone(), tls.as_ref())
            })
            .collect()
    }
}

impl fmt::Debug for Settings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The URL may contain the password.
        f.debug_struct("Settings").finish_non_exhaustive()
    }
}

impl Server {
    fn new(
        host: &Host,
        port: u16,
        mut config: Config,
        tls: Option<&MakeRustlsConnect>,
    ) -> Result<Self, Error> {
        let (address, tls) = match (host, tls) {
            (Host::Unix(directory), _) => (
                Address::Unix(directory.join(format!(".s.PGSQL.{port}"))),
                None,
            ),
            (Host::Tcp(name), Some(tls)) => {
                ServerName::try_from(name.as_str())
                    .map_err(|_| invalid(format!("{name:?} is not a valid host name")))?;
                (Address::Tcp(name.clone(), port), Some(tls.clone()))
            }
            (Host::Tcp(name), None) => {
                let is_local =
                    name == "localhost" || name.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
                if !is_local && config.get_ssl_mode() != SslMode::Disable {
                    return Err(invalid(format!(
                        "the connection to {name:?} would not be encrypted: set ca_file, or add \
                         sslmode=verify-full (the system's authorities) or sslmode=disable to \
                         the URL"
                    )));
                }
                (Address::Tcp(name.clone(), port), None)
            }
        };

        config.ssl_mode(if tls.is_some() {
            SslMode::Require
        } else {
            SslMode::Disable
        });
        Ok(Self {
            address,
            config,
            tls,
        })
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Tcp(host, port) if host.contains(':') => write!(f, "[{host}]:{port}"),
            Self::Tcp(host, port) => write!(f, "{host}:{port}"),
            Self::Unix(path) => write!(f, "{}", path.display()),
        }
    }
}

fn parse(url: &str) -> Result<(Config, NameCheck), Error> {
    if !url.starts_with("postgresql://") && !url.starts_with("postgres://") {
        return Err(invalid("the URL must begin with postgresql://"));
    }
    // The driver would take the rest of such a password for a host name, which errors quote.
    let (credentials, rest) = url.split_at(url.find('@').map_or(0, |at| at + 1));
    if rest.contains('@') || credentials.contains("password=") {
        return Err(invalid(
            "write an @ in the URL's user name or password as %40",
        ));
    }

    let has = |parameter: &str| {
        rest.split(['?', '&'])
            .skip(1)
            .any(|it| it.starts_with(parameter))
    };
    if has("sslrootcert=") {
        return Err(invalid(
            "sslrootcert is not supported: name that file in ca_file",
        ));
    }
    if has("sslcert=") || has("sslkey=") {
        return Err(invalid(
            "client certificates are not supported: use password_file",
        ));
    }

    let skips_names = has("sslmode=verify-ca") && !has("sslmode=verify-full");
    // The driver knows neither mode, but its `require` verifies as our TLS settings say.
    let required = rest
        .replace("sslmode=verify-full", "sslmode=require")
        .replace("sslmode=verify-ca", "sslmode=require");
    let url = credentials.to_owned() + &required;
    let config: Config = url.parse().map_err(|error| {
        // The cause may quote a parameter, which could be a part of the password.
        invalid(if rest.contains("password") {
            "invalid URL".into()
        } else {
            describe(&error)
        })
    })?;
    if config.get_hosts().is_empty() {
        return Err(invalid("the URL names no host"));
    }

    let attributes = config.get_target_session_attrs();
    let unsupported = [
        ("hostaddr", !config.get_hostaddrs().is_empty()),
        ("connect_timeout", config.get_connect_timeout().is_some()),
        ("tcp_user_timeout", config.get_tcp_user_timeout().is_some()),
        (
            "load_balance_hosts",
            config.get_load_balance_hosts() != LoadBalanceHosts::Disable,
        ),
        (
            "target_session_attrs=read-only",
            attributes == TargetSessionAttrs::ReadOnly,
        ),
    ];
    match unsupported.iter().find(|(_, is_set)| *is_set) {
        Some((name, _)) => Err(invalid(format!(
            "{name} is not supported: remove it from the URL"
        ))),
        None => Ok((
            config,
            if skips_names {
                NameCheck::Skip
            } else {
                NameCheck::Verify
            },
        )),
    }
}

fn tls_config(verifier: Verifier) -> MakeRustlsConnect {
    let mut config = client_config(Arc::new(verifier));
    config.alpn_protocols = vec![b"postgresql".to_vec()];
    MakeRustlsConnect::new(config)
}

pub(crate) fn invalid(reason: impl Into<String>) -> Error {
    Error::Settings(reason.into())
}
