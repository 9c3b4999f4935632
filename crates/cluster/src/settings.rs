//! Where the database is and how to authenticate it, validated once.

use std::fmt;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;

use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio_postgres::Config;
use tokio_postgres::config::{ChannelBinding, Host, LoadBalanceHosts, SslMode, TargetSessionAttrs};
use zeroize::Zeroizing;

use crate::Error;
use crate::error::describe;
use crate::socket::Tls;

const DEFAULT_PORT: u16 = 5432;

/// How to reach the database.
#[derive(Clone)]
pub struct Settings {
    /// `postgresql://USER@HOST:PORT,HOST:PORT/DATABASE`.
    pub url: String,
    /// The password, unless the URL contains it.
    pub password: Option<Zeroizing<String>>,
    /// The certificate authorities to trust. Turns TLS on. Without them, `sslmode=require` or
    /// `verify-full` uses the system's. The server's certificate and name are always verified.
    pub ca_pem: Option<Vec<u8>>,
}

/// One of the URL's servers.
pub(crate) struct Server {
    pub(crate) address: Address,
    pub(crate) config: Config,
    pub(crate) tls: Tls,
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
        let mut config = parse(&self.url)?;
        if let Some(password) = &self.password {
            if config.get_password().is_some() {
                return Err(invalid("there is both a password in the URL and a password file"));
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
            (SslMode::Require, _) | (_, Some(_)) => Some(tls_config(self.ca_pem.as_deref())?),
            _ => None,
        };
        let ports = config.get_ports();
        if ports.len() > 1 && ports.len() != config.get_hosts().len() {
            return Err(invalid("the URL has different numbers of hosts and ports"));
        }
        let hosts = config.get_hosts().iter().enumerate();
        hosts
            .map(|(index, host)| {
                let port = ports.get(index).or(ports.first()).copied().unwrap_or(DEFAULT_PORT);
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
        tls: Option<&Arc<ClientConfig>>,
    ) -> Result<Self, Error> {
        let (address, tls) = match (host, tls) {
            (Host::Unix(directory), _) => {
                (Address::Unix(directory.join(format!(".s.PGSQL.{port}"))), None)
            }
            (Host::Tcp(name), Some(tls)) => {
                let verified = ServerName::try_from(name.clone())
                    .map_err(|_| invalid(format!("{name:?} is not a valid host name")))?;
                (Address::Tcp(name.clone(), port), Some((Arc::clone(tls), verified)))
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
        config.ssl_mode(if tls.is_some() { SslMode::Require } else { SslMode::Disable });
        Ok(Self { address, config, tls: Tls(tls) })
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

fn parse(url: &str) -> Result<Config, Error> {
    if !url.starts_with("postgresql://") && !url.starts_with("postgres://") {
        return Err(invalid("the URL must begin with postgresql://"));
    }
    // The driver would take the rest of such a password for a host name, which errors quote.
    let (credentials, rest) = url.split_at(url.find('@').map_or(0, |at| at + 1));
    if rest.contains('@') || credentials.contains("password=") {
        return Err(invalid("write an @ in the URL's user name or password as %40"));
    }
    // The driver does not know verify-full, but its `require` verifies as our TLS settings say.
    let url = credentials.to_owned() + &rest.replace("sslmode=verify-full", "sslmode=require");
    let config: Config = url.parse().map_err(|error| {
        // The cause may quote a parameter, which could be a part of the password.
        invalid(if rest.contains("password") { "invalid URL".into() } else { describe(&error) })
    })?;
    if config.get_hosts().is_empty() {
        return Err(invalid("the URL names no host"));
    }
    let attributes = config.get_target_session_attrs();
    let unsupported = [
        ("hostaddr", !config.get_hostaddrs().is_empty()),
        ("connect_timeout", config.get_connect_timeout().is_some()),
        ("tcp_user_timeout", config.get_tcp_user_timeout().is_some()),
        ("channel_binding=require", config.get_channel_binding() == ChannelBinding::Require),
        ("load_balance_hosts", config.get_load_balance_hosts() != LoadBalanceHosts::Disable),
        ("target_session_attrs=read-only", attributes == TargetSessionAttrs::ReadOnly),
    ];
    match unsupported.iter().find(|(_, is_set)| *is_set) {
        Some((name, _)) => Err(invalid(format!("{name} is not supported: remove it from the URL"))),
        None => Ok(config),
    }
}

fn tls_config(ca_pem: Option<&[u8]>) -> Result<Arc<ClientConfig>, Error> {
    let mut roots = RootCertStore::empty();
    if let Some(pem) = ca_pem {
        for certificate in CertificateDer::pem_slice_iter(pem) {
            let certificate = certificate.map_err(|_| invalid("ca_file is not valid PEM"))?;
            roots.add(certificate).map_err(|error| invalid(format!("ca_file: {error}")))?;
        }
    } else {
        roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    }
    if roots.is_empty() {
        return Err(invalid(match ca_pem {
            Some(_) => "ca_file contains no certificate",
            None => "the system has no certificate authorities: set ca_file",
        }));
    }
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let mut config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .expect("ring supports the default TLS versions")
        .with_root_certificates(roots)
        .with_no_client_auth();
    config.alpn_protocols = vec![b"postgresql".to_vec()];
    Ok(Arc::new(config))
}

fn invalid(reason: impl Into<String>) -> Error {
    Error::Settings(reason.into())
}
