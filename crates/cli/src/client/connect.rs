//! Connects with the token and certificates from the environment, and reports reconnections.

use std::collections::BTreeSet;
use std::env;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use interlock_client::{Client, Error, Followed, Follower, NodeAddress, Options, Watch};

use crate::exit::{Failure, say, say_as_program};

/// Holds the token: other users of this machine could read an argument.
pub(super) const TOKEN_VARIABLE: &str = "INTERLOCK_TOKEN";
/// Names a PEM file of trusted certificates.
pub(super) const CA_VARIABLE: &str = "INTERLOCK_CA";

/// Connects to the node at `address`; calls may take `timeout`.
///
/// # Errors
/// [`Failure`] when the environment is invalid or no node answers.
pub(crate) async fn connect(address: &NodeAddress, timeout: Duration) -> Result<Client, Failure> {
    Ok(Client::connect(address, options(address, timeout)?).await?)
}

/// The next message of a followed stream. Outages are reported on stderr.
///
/// # Errors
/// [`Failure`] when the node refuses to continue.
pub(crate) async fn next_message<W: Watch>(
    follower: &mut Follower<W>,
) -> Result<W::Message, Failure> {
    loop {
        if let Some(message) = next_or_outage(follower).await? {
            return Ok(message);
        }
    }
}

/// Like [`next_message`], but returns `None` when an outage begins or ends.
///
/// # Errors
/// [`Failure`] when the node refuses to continue.
pub(crate) async fn next_or_outage<W: Watch>(
    follower: &mut Follower<W>,
) -> Result<Option<W::Message>, Failure> {
    let before = follower.address().clone();
    let next = follower.next().await?;
    let address = follower.address();
    say_as_program(&match next {
        Followed::Message(message) => return Ok(Some(message)),
        Followed::Disconnected => {
            // The runtime's shutdown also closes the connection. A cancelled task ends here.
            tokio::task::yield_now().await;
            format!("lost the node at {address}, trying until it is back")
        }
        Followed::Reconnected if *address != before => {
            format!("continuing with the node at {address}")
        }
        Followed::Reconnected => format!("the node at {address} is back"),
    });
    Ok(None)
}

/// Whether the environment has a token.
pub(super) fn has_token() -> bool {
    env::var_os(TOKEN_VARIABLE).is_some_and(|token| !token.is_empty())
}

/// The certificates that the environment trusts for this address.
pub(super) fn ca_pem(address: &NodeAddress) -> Result<Option<Vec<u8>>, Failure> {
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

pub(super) fn options(address: &NodeAddress, timeout: Duration) -> Result<Options, Failure> {
    let ca_pem = ca_pem(address)?;
    let token = env::var_os(TOKEN_VARIABLE).filter(|token| !token.is_empty());
    let token = token.map(|token| token.into_string().map_err(|_| Error::InvalidToken));
    Ok(Options {
        token: token.transpose()?,
        ca_pem,
        timeout,
        on_warning: Some(warn_once),
    })
}

/// Prints a node's warning on stderr, unless an earlier call had the same one.
pub(super) fn warn_once(warning: &str) {
    static PRINTED: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
    if PRINTED
        .lock()
        .unwrap_or_else(PoisonError::into_inner)
        .insert(warning.to_owned())
    {
        say(&format!("warning: {warning}"));
    }
}

pub(super) fn ca_file() -> Option<PathBuf> {
    env::var_os(CA_VARIABLE)
        .filter(|file| !file.is_empty())
        .map(PathBuf::from)
}
