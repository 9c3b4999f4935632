//! `interlock key signer`: holds a feed's key outside the node, and signs little with it.

use std::io;
use std::path::PathBuf;
use std::sync::Mutex;

use anyhow::Context as _;
use clap::{ArgGroup, Args};
use interlock_admin::exit::{Exit, Failure};
use interlock_node::custody::file_lock::KeyLock;
use interlock_node::custody::guard::Guard;
use interlock_node::custody::last_signed::{LastSigned, LastSignedError};
use interlock_node::custody::serve;
use interlock_node_transport::system::private_socket;
use interlock_record::{ConsortiumId, FeedId, SigningKey};

use crate::logging::{LogArgs, log_to_stderr};
use crate::output::Output;
use crate::passphrase::{PassphraseArgs, read_seed};
use crate::process::ignore_hangups;
use crate::term;

/// Run a separate process that holds a node's key and signs for it.
///
/// Signs only record headers and transport keys for its feed, and never two different records with
/// the same sequence number: it saves each to --state before returning the signature. It locks
/// --key and --state, so a second signer, or a node with the same key file, cannot start. The node
/// connects over a socket or runs it as a subprocess: see `signer` in the node's configuration.
#[derive(Debug, Args)]
#[command(
    group(ArgGroup::new("way").args(["socket", "stdio"]).required(true)),
    after_help = "\
Example:
  interlock key signer --key feed.key --feed acme/1 --consortium 5f2e... --socket /run/interlock/signer.sock
  interlock key signer --key feed.key --feed acme/1 --consortium 5f2e... --stdio"
)]
pub(crate) struct Signer {
    /// The feed's key file.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    #[command(flatten)]
    passphrase: PassphraseArgs,
    /// The feed: member and number.
    #[arg(long, value_name = "MEMBER/NUMBER", value_parser = feed)]
    feed: FeedId,
    /// The consortium's id: the hash of its first charter.
    #[arg(long, value_name = "HASH")]
    consortium: ConsortiumId,
    /// Listen on this Unix socket, accessible only to its owner.
    #[arg(long, value_name = "PATH")]
    socket: Option<PathBuf>,
    /// Read requests from stdin and write responses to stdout.
    #[arg(long)]
    stdio: bool,
    /// The state file that tracks the last signed record. Default: the key's file name plus
    /// .signed.
    #[arg(long, value_name = "FILE")]
    state: Option<PathBuf>,
    /// Allow the last signed record, with this sequence number, to be replaced once. Use only if
    /// you are certain that no member has it.
    #[arg(long, value_name = "NUMBER")]
    sign_again: Option<u64>,
    #[command(flatten)]
    log: LogArgs,
}

fn feed(text: &str) -> Result<FeedId, String> {
    term::feed(text).map_err(|_| "expected a feed such as acme/1".to_owned())
}

impl Signer {
    pub(crate) fn run(self, _: &mut Output) -> anyhow::Result<Exit> {
        self.log.select_format()?;
        log_to_stderr("info");
        // A node goes on after SIGHUP, and it needs its signer then.
        ignore_hangups().context("cannot wait for signals")?;
        let key = SigningKey::from_seed(*read_seed(&self.key, &self.passphrase)?);
        let state = self.state.unwrap_or_else(|| {
            let mut name = self.key.clone().into_os_string();
            name.push(".signed");
            name.into()
        });
        let _key_lock = KeyLock::acquire(&self.key)?;
        let last = LastSigned::open(&state, self.feed).map_err(|error| match error {
            LastSignedError::Lock(error) => anyhow::Error::from(error),
            error => Failure::bad_input(error.to_string()).into(),
        })?;
        if let Some(number) = self.sign_again {
            tracing::warn!(
                number,
                "lets this record be replaced, once: its operator says so"
            );
        }
        let public_key = key.public();
        let guard =
            Guard::new(key, self.consortium, self.feed, last).signing_again(self.sign_again);
        if let Some(path) = self.socket {
            let listener = private_socket::bind(&path)?;
            tracing::info!(feed = %self.feed, %public_key, socket = %path.display(), "signs");
            serve::serve(guard, &listener).context("the socket failed")?;
        } else {
            let guard = Mutex::new(guard);
            serve::answer_all(&guard, &mut io::stdin().lock(), &mut io::stdout().lock())?;
        }
        Ok(Exit::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_feed_is_a_member_and_a_number() {
        assert_eq!(
            feed("acme/2").map(|feed| feed.to_string()),
            Ok("acme/2".to_owned())
        );
        for wrong in ["acme", "acme/", "acme/0", "acme/x", "/1", "acme/1/1"] {
            assert!(feed(wrong).is_err(), "{wrong}");
        }
    }
}
