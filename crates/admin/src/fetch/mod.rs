//! Fetching a pepper or the counter key from the other members, and saving it.
//!
//! Each fetch is prepared outside the runtime, because Ctrl-C would not work at a passphrase prompt inside it.

pub(crate) mod counter_key;
mod pepper;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use interlock_node::Config;
use interlock_node::peers::joining::{JoinResponse, ask_members};
use interlock_node_transport::connection::Tcp;
use interlock_record::{FeedId, Signer};
use interlock_rules::charter::Charters;

pub use self::counter_key::{CounterKeyFetch, FetchedCounterKey};
pub use self::pepper::{FetchedPeppers, PepperFetch};
use crate::config_edit::replace;
use crate::secret::{Secret, write_secret};
use crate::wording::{Say, printable};

/// Opens the feed key.
fn signer(config: &Config) -> anyhow::Result<Arc<dyn Signer>> {
    let is_subprocess = config
        .signer
        .as_ref()
        .is_some_and(|it| it.command.is_some());
    config.joining_signer().map_err(|error| {
        if is_subprocess {
            error.context(
                "cannot start the signer (a running node locks its key: stop the node first)",
            )
        } else {
            error
        }
    })
}

/// Asks members until `collect` has all that it needs. If it never does, says what each member said.
async fn ask_for(
    what: &str,
    config: &Config,
    charters: &Charters,
    signer: Arc<dyn Signer>,
    say: Say,
    mut collect: impl FnMut(&JoinResponse) -> bool,
) -> anyhow::Result<()> {
    let feed = FeedId::new(config.member, config.feed);
    let mut has_all = false;
    let is_enough = |response: &JoinResponse| {
        has_all = collect(response);
        has_all
    };
    let (responses, failed) = ask_members(charters.clone(), feed, signer, Tcp, is_enough).await?;
    if has_all {
        return Ok(());
    }

    for response in responses {
        say(&format!(
            "{}: its node did not provide {what}",
            response.from
        ));
        let merged = charters
            .clone()
            .with_all(response.from.as_str(), &response.charters);
        if merged.is_ok_and(|it| it.newest().id() != charters.newest().id()) {
            say(&format!(
                "{0} has a newer charter version. If your node cannot start, replace its charter file with the output of `interlock charter export` at {0}, and run this again",
                response.from
            ));
        }
    }
    for failure in failed {
        say(&format!("{}: {}", failure.member, printable(&failure.why)));
    }
    Ok(())
}

/// Saves a secret, with the owner and mode of the file `like` if there is one.
fn save(file: &Path, secret: &Secret, like: Option<&PathBuf>) -> anyhow::Result<()> {
    match like {
        Some(like) => replace(file, like, |new| write_secret(new, secret)),
        None => write_secret(file, secret),
    }
}
