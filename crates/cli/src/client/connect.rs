//! Connects with the token and certificates from the environment, and reports reconnections.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use interlock_admin::connection;
use interlock_admin::exit::Failure;
use interlock_client::{Client, Followed, Follower, NodeAddress, Options, Watch};

use crate::exit::{say, say_as_program};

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
