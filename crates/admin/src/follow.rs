//! Reads a followed stream, and reports its outages.

use interlock_client::{Followed, Follower, Watch};

use crate::exit::Failure;
use crate::wording::Say;

/// The next message of a followed stream. `say` is told about outages.
///
/// # Errors
/// [`Failure`] when the node refuses to continue.
pub async fn next_message<W: Watch>(
    follower: &mut Follower<W>,
    say: Say,
) -> Result<W::Message, Failure> {
    loop {
        if let Some(message) = next_or_outage(follower, say).await? {
            return Ok(message);
        }
    }
}

/// Like [`next_message`], but returns `None` when an outage begins or ends.
///
/// # Errors
/// [`Failure`] when the node refuses to continue.
pub async fn next_or_outage<W: Watch>(
    follower: &mut Follower<W>,
    say: Say,
) -> Result<Option<W::Message>, Failure> {
    let before = follower.address().clone();
    let next = follower.next().await?;
    let address = follower.address();
    say(&match next {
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
