//! `interlock key fetch-counter-key`, and the same step of `interlock join`.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::exit::{Exit, Failure};
use crate::secret::Secret;
use clap::Args;
use interlock_files::directory_of;
use interlock_node::peers::joining::JoinResponse;
use interlock_node::{Config, CounterKey};
use interlock_node_transport::config::secret;
use interlock_record::{Digest, Signer};
use interlock_rules::charter::Charters;
use serde::Serialize;
use zeroize::Zeroizing;

use super::config_args::ConfigArgs;
use super::node::bad_input;
use super::{ask_for, save, signer};
use crate::cli::block_on;
use crate::output::Output;

/// Fetch the counter key that the charter names from the other members.
///
/// Run it on the node's machine. It authenticates with the feed key, checks the counter key against
/// the charter, and saves it where the setting `counter.key` says, or else as counter.key beside the
/// configuration. It never overwrites a file. Exits with code 1 if no member provides the key.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock key fetch-counter-key --config /etc/interlock/node.toml")]
pub(crate) struct FetchCounterKey {
    #[command(flatten)]
    config: ConfigArgs,
    /// Save the key in this file instead. Use it if the node's secrets are read-only.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

#[derive(Debug, Serialize)]
struct FetchedCounterKey {
    /// None if no member provided the key.
    key_file: Option<PathBuf>,
    key_check: Digest,
    /// Whether the configuration has `[counter]`.
    configured: bool,
}

impl FetchCounterKey {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let path = self.config.path();
        let config = Config::load(path).map_err(|error| bad_input(&error))?;
        let charters = config.known_charters().map_err(|error| bad_input(&error))?;
        let key_check = charters.counter().map(|it| it.key_check).ok_or_else(|| {
            Failure::bad_input(format!(
                "charter version {} names no counter, and members send only a key that the charter names",
                charters.newest().version
            ))
        })?;

        let file = self.out.clone().unwrap_or_else(|| key_file(&config, path));
        let signer = if file.exists() {
            let held = secret(&file, config.secret_access()).map_err(|error| bad_input(&error))?;
            if CounterKey::new(&held).check() != key_check {
                let name = file.display();
                let why = format!("{name} is not the key that the charter names: move it away");
                return Err(Failure::bad_input(why).into());
            }
            None
        } else {
            Some(signer(&config).map_err(|error| bad_input(&error))?)
        };
        let peppers = config.pepper_files(charters.chain()[0].pepper_epoch)?;

        block_on(async {
            if let Some(signer) = signer
                && let Some(key) = fetch_counter_key(&config, &charters, signer).await?
            {
                let like = peppers
                    .values()
                    .find(|it| self.out.is_none() && it.exists());
                save(&file, &key, like)?;
            }

            let is_saved = file.exists();
            let configured = config.counter.is_some();
            output.result(&FetchedCounterKey {
                key_file: is_saved.then_some(file),
                key_check,
                configured,
            })?;
            Ok(if is_saved { Exit::Done } else { Exit::No })
        })
    }
}

/// Where the counter key belongs, given the configuration and its path.
pub(super) fn key_file(config: &Config, path: &Path) -> PathBuf {
    let configured = config.counter.as_ref();
    configured.map_or_else(
        || directory_of(path).join("counter.key"),
        |it| it.key.clone(),
    )
}

/// Asks members until one sends the key that the charter names. If none does, it prints what each said.
pub(super) async fn fetch_counter_key(
    config: &Config,
    charters: &Charters,
    signer: Arc<dyn Signer>,
) -> anyhow::Result<Option<Secret>> {
    let Some(terms) = charters.counter() else {
        return Ok(None);
    };
    let mut key = None;
    let collect = |response: &JoinResponse| {
        key = key_in(response, terms.key_check);
        key.is_some()
    };
    ask_for("the counter key", config, charters, signer, collect).await?;
    Ok(key)
}

fn key_in(response: &JoinResponse, check: Digest) -> Option<Secret> {
    let key = response
        .counter_key
        .as_ref()
        .filter(|it| it.check() == check)?;
    Some(Zeroizing::new(*key.reveal()))
}

impl fmt::Display for FetchedCounterKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(file) = &self.key_file else {
            return f.write_str(
                "no member provided the counter key. A member that has it must first add [counter] to its configuration, and restart its node",
            );
        };
        let add = if self.configured {
            ""
        } else {
            "add the operator's [counter] table, and "
        };
        write!(
            f,
            "the counter key is in {}\nnext: {add}restart the node",
            file.display()
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_counter_key_that_the_charter_does_not_name_is_ignored() {
        let found = [1, 9].map(|byte| {
            let response = JoinResponse {
                from: "acme".parse().expect("a member id"),
                charters: Vec::new(),
                peppers: Vec::new(),
                counter_key: Some(CounterKey::new(&[byte; 32])),
            };
            key_in(&response, CounterKey::new(&[1; 32]).check()).is_some()
        });
        assert_eq!(found, [true, false]);
    }
}
