//! Fetches the counter key that the charter names.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use interlock_files::directory_of;
use interlock_node::peers::joining::JoinResponse;
use interlock_node::{Config, CounterKey};
use interlock_node_transport::config::secret;
use interlock_record::{Digest, Signer};
use interlock_rules::charter::Charters;
use serde::Serialize;
use zeroize::Zeroizing;

use super::{ask_for, save, signer};
use crate::exit::{Failure, bad_input};
use crate::secret::Secret;
use crate::wording::Say;

/// Where a node's counter key belongs, and what it takes to ask for it.
pub struct CounterKeyFetch {
    config: Config,
    charters: Charters,
    key_check: Digest,
    file: PathBuf,
    /// The file whose owner and mode the key gets.
    like: Option<PathBuf>,
    /// `None` if the key is there already.
    signer: Option<Arc<dyn Signer>>,
}

/// What a [`CounterKeyFetch`] has achieved.
#[derive(Debug, Serialize)]
pub struct FetchedCounterKey {
    /// None if no member provided the key.
    key_file: Option<PathBuf>,
    key_check: Digest,
    /// Whether the configuration has `[counter]`.
    configured: bool,
}

impl CounterKeyFetch {
    /// Finds out whether the node of the configuration at `path` has the key. `out` is another file for it.
    ///
    /// # Errors
    /// When the charter names no counter, another key is in its place, or a file cannot be used.
    pub fn prepare(path: &Path, out: Option<&Path>) -> anyhow::Result<Self> {
        let config = Config::load(path).map_err(bad_input)?;
        let charters = config.known_charters().map_err(bad_input)?;
        let key_check = charters.counter().map(|it| it.key_check).ok_or_else(|| {
            Failure::bad_input(format!(
                "charter version {} names no counter, and members send only a key that the charter names",
                charters.newest().version
            ))
        })?;

        let file = out.map_or_else(|| key_file(&config, path), Path::to_owned);
        let signer = if file.exists() {
            let held = secret(&file, config.secret_access()).map_err(bad_input)?;
            if CounterKey::new(&held).check() != key_check {
                let name = file.display();
                let why = format!("{name} is not the key that the charter names: move it away");
                return Err(Failure::bad_input(why).into());
            }
            None
        } else {
            Some(signer(&config).map_err(bad_input)?)
        };
        let peppers = config.pepper_files(charters.chain()[0].pepper_epoch)?;
        let like = peppers
            .into_values()
            .find(|it| out.is_none() && it.exists());
        Ok(Self {
            config,
            charters,
            key_check,
            file,
            like,
            signer,
        })
    }

    /// Asks the other members, and saves the key if one sends it.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub async fn run(self, say: Say) -> anyhow::Result<FetchedCounterKey> {
        if let Some(signer) = self.signer
            && let Some(key) = fetch_counter_key(&self.config, &self.charters, signer, say).await?
        {
            save(&self.file, &key, self.like.as_ref())?;
        }
        Ok(FetchedCounterKey {
            key_file: self.file.exists().then_some(self.file),
            key_check: self.key_check,
            configured: self.config.counter.is_some(),
        })
    }
}

impl FetchedCounterKey {
    /// Whether the key is there now.
    pub const fn is_complete(&self) -> bool {
        self.key_file.is_some()
    }
}

/// Where the counter key belongs, given the configuration and its path.
pub(crate) fn key_file(config: &Config, path: &Path) -> PathBuf {
    let configured = config.counter.as_ref();
    configured.map_or_else(
        || directory_of(path).join("counter.key"),
        |it| it.key.clone(),
    )
}

/// Asks members until one sends the key that the charter names. If none does, it says what each said.
pub(crate) async fn fetch_counter_key(
    config: &Config,
    charters: &Charters,
    signer: Arc<dyn Signer>,
    say: Say,
) -> anyhow::Result<Option<Secret>> {
    let Some(terms) = charters.counter() else {
        return Ok(None);
    };
    let mut key = None;
    let collect = |response: &JoinResponse| {
        key = key_in(response, terms.key_check);
        key.is_some()
    };
    ask_for("the counter key", config, charters, signer, say, collect).await?;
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
