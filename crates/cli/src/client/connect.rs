//! Connects with the token and certificates from the environment, and prints warnings.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use interlock_admin::connection;
use interlock_admin::exit::Failure;
use interlock_client::{Client, NodeAddress, Options};

use crate::exit::say;

/// Connects to the node at `address`; calls may take `timeout`.
///
/// # Errors
/// [`Failure`] when the environment is invalid or no node answers.
pub(crate) async fn connect(address: &NodeAddress, timeout: Duration) -> Result<Client, Failure> {
    Ok(Client::connect(address, options(address, timeout)?).await?)
}

pub(super) fn options(address: &NodeAddress, timeout: Duration) -> Result<Options, Failure> {
    Ok(Options {
        on_warning: Some(warn_once),
        ..connection::options(address, timeout)?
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
