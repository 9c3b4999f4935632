//! The token and the certificates that the environment has for a connection to a node.

use std::env;
use std::path::PathBuf;
use std::time::Duration;

use interlock_client::{Client, Error, NodeAddress, Options};
use interlock_node::Config;

use crate::exit::Failure;

/// Holds the token: other users of this machine could read an argument.
pub(crate) const TOKEN_VARIABLE: &str = "INTERLOCK_TOKEN";
/// Names a PEM file of trusted certificates.
pub(crate) const CA_VARIABLE: &str = "INTERLOCK_CA";

/// Whether the environment has a token.
pub fn has_token() -> bool {
    env::var_os(TOKEN_VARIABLE).is_some_and(|token| !token.is_empty())
}

/// The certificates that the environment trusts for this address.
///
/// # Errors
/// When their file cannot be read.
pub fn ca_pem(address: &NodeAddress) -> Result<Option<Vec<u8>>, Failure> {
    if !address.is_tls() {
        return Ok(None);
    }

    let read = |file: PathBuf| {
        interlock_files::read(&file).map_err(|error| {
            Failure::usage(format!(
                "{CA_VARIABLE}: cannot read {}: {error}",
                file.display()
            ))
        })
    };
    ca_file().map(read).transpose()
}

/// The options for a connection to `address`, without a handler for warnings.
///
/// # Errors
/// When the token or the file of certificates is unusable.
pub fn options(address: &NodeAddress, timeout: Duration) -> Result<Options, Failure> {
    let ca_pem = ca_pem(address)?;
    let token = env::var_os(TOKEN_VARIABLE).filter(|token| !token.is_empty());
    let token = token.map(|token| token.into_string().map_err(|_| Error::InvalidToken));
    Ok(Options {
        token: token.transpose()?,
        ca_pem,
        timeout,
        on_warning: None,
    })
}

/// Connects to the node of this configuration; `None` if it does not run.
///
/// # Errors
/// When the path of its socket is no address.
pub async fn node_of(config: &Config) -> anyhow::Result<Option<Client>> {
    const TIMEOUT: Duration = Duration::from_secs(10);
    let address: NodeAddress = format!("unix:{}", config.api.socket.display()).parse()?;
    let Ok(options) = options(&address, TIMEOUT) else {
        return Ok(None);
    };
    Ok(Client::connect(&address, options).await.ok())
}

pub(crate) fn ca_file() -> Option<PathBuf> {
    env::var_os(CA_VARIABLE)
        .filter(|file| !file.is_empty())
        .map(PathBuf::from)
}
