//! Fetches the peppers that the charter names and a node lacks.

use std::collections::BTreeMap;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Result;
use interlock_files::directory_of;
use interlock_node::Config;
use interlock_node::custody::peppers::PepperKey;
use interlock_node::peers::joining::JoinResponse;
use interlock_node_transport::config::secret;
use interlock_record::{Digest, Pepper, Signer, hex};
use interlock_rules::charter::Charters;
use serde::Serialize;
use zeroize::Zeroizing;

use super::{ask_for, save, signer};
use crate::config_edit::set_peppers;
use crate::exit::{Failure, bad_input};
use crate::secret::Secret;
use crate::wording::Say;

/// The peppers that a node lacks, and what it takes to ask for them.
pub struct PepperFetch<'a> {
    /// The configuration's path.
    path: &'a Path,
    out: Option<&'a Path>,
    config: Config,
    charters: Charters,
    /// The peppers that the configuration names.
    files: BTreeMap<PepperKey, PathBuf>,
    wanted: Vec<MissingPepper>,
    /// `None` if no member has to be asked.
    signer: Option<Arc<dyn Signer>>,
}

/// What a [`PepperFetch`] has achieved.
#[derive(Debug, Serialize)]
pub struct FetchedPeppers {
    /// The newest version that the node knows.
    charter_version: u32,
    /// The files of the peppers that the node lacked, by their key in the setting `pepper`.
    added: BTreeMap<String, PathBuf>,
    /// The epochs whose peppers no member provided.
    missing: Vec<u32>,
    /// Whether the configuration file was changed.
    configured: bool,
}

/// A pepper that the configuration lacks.
struct MissingPepper {
    key: PepperKey,
    check: Digest,
    /// Where to save it. If the file exists, it has this pepper.
    file: PathBuf,
}

impl<'a> PepperFetch<'a> {
    /// Finds what the node of the configuration at `path` lacks. With `out`, the peppers will be
    /// saved in that directory, and the configuration stays as it is.
    ///
    /// # Errors
    /// When the configuration, the charter, a pepper or the feed key cannot be used.
    pub fn prepare(path: &'a Path, out: Option<&'a Path>) -> Result<Self> {
        let config = Config::load(path).map_err(bad_input)?;
        let is_overridden = config
            .variables
            .iter()
            .any(|it| it.starts_with("INTERLOCK__PEPPER"));
        if is_overridden && out.is_none() {
            return Err(Failure::usage("the environment sets `pepper`: use --out").into());
        }

        let charters = config.known_charters().map_err(bad_input)?;
        let files = config
            .pepper_files(charters.chain()[0].pepper_epoch)
            .map_err(bad_input)?;
        let directory = out.unwrap_or_else(|| directory_of(path));
        let wanted = wanted(&config, &charters, &files, directory).map_err(bad_input)?;
        let must_ask = wanted.iter().any(|it| !it.file.exists());
        let signer = must_ask
            .then(|| signer(&config))
            .transpose()
            .map_err(bad_input)?;
        Ok(Self {
            path,
            out,
            config,
            charters,
            files,
            wanted,
            signer,
        })
    }

    /// Asks the other members, saves what they send, and adds it to the configuration.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub async fn run(self, say: Say) -> Result<FetchedPeppers> {
        let mut files = self.files;
        if let Some(signer) = self.signer {
            let absent: Vec<_> = self.wanted.iter().filter(|it| !it.file.exists()).collect();
            let like = files.values().find(|it| self.out.is_none() && it.exists());
            for (file, pepper) in fetch(&self.config, &self.charters, signer, &absent, say).await? {
                save(&file, &pepper, like)?;
            }
        }

        let (added, missing): (Vec<_>, Vec<_>) =
            self.wanted.iter().partition(|it| it.file.exists());
        let fetched = FetchedPeppers {
            charter_version: self.charters.newest().version,
            added: added
                .iter()
                .map(|it| (it.key.to_string(), it.file.clone()))
                .collect(),
            missing: missing.iter().map(|it| it.key.epoch).collect(),
            configured: self.out.is_none() && !added.is_empty(),
        };

        for MissingPepper { key, file, .. } in &added {
            if files
                .get(key)
                .is_some_and(|old| old.exists() && old != file)
            {
                say(&format!(
                    "warning: the node had a wrong pepper for epoch {key}. Customers miss their flags until you import them again"
                ));
            }
        }

        if fetched.configured {
            files.retain(|_, file| added.iter().all(|it| it.file != *file));
            files.extend(added.iter().map(|it| (it.key, it.file.clone())));
            set_peppers(self.path, &files)?;
        }
        Ok(fetched)
    }
}

impl FetchedPeppers {
    /// Whether no pepper is missing any more.
    pub const fn is_complete(&self) -> bool {
        self.missing.is_empty()
    }
}

/// The peppers that may be used at some time, and that `files` lacks or has under a wrong key.
fn wanted(
    config: &Config,
    charters: &Charters,
    files: &BTreeMap<PepperKey, PathBuf>,
    directory: &Path,
) -> Result<Vec<MissingPepper>> {
    let check_of = |file: &Path| -> Result<Option<Digest>> {
        let bytes = file
            .try_exists()?
            .then(|| secret(file, config.secret_access()))
            .transpose()?;
        Ok(bytes.map(|it| Pepper::from_bytes(*it).check()))
    };

    let mut held: BTreeMap<PepperKey, Digest> = BTreeMap::new();
    for (key, file) in files {
        held.extend(check_of(file)?.map(|check| (*key, check)));
    }

    let needed = PepperKey::needed(charters, &config.unused_pepper_epochs);
    let mut wanted = Vec::new();
    for (&key, &check) in needed
        .iter()
        .filter(|&(key, check)| held.get(key) != Some(check))
    {
        let misplaced = held
            .iter()
            .find(|&(key, it)| *it == check && needed.get(key) != Some(it));
        let mut file = match misplaced {
            Some((old, _)) => files[old].clone(),
            None => directory.join(format!("pepper.{}", key.epoch)),
        };
        if check_of(&file)? != Some(check) {
            let mut name = format!("pepper.{key}");
            // Another pepper is never overwritten, because a conflicting version may name it.
            while check_of(&directory.join(&name))?.is_some_and(|it| it != check) {
                name = format!("{name}.{}", hex(&check.0[..4]));
            }
            file = directory.join(name);
        }
        wanted.push(MissingPepper { key, check, file });
    }
    Ok(wanted)
}

/// Asks members until all peppers have arrived, and returns those that have, by file. If some
/// have not, it says what each member said.
async fn fetch(
    config: &Config,
    charters: &Charters,
    signer: Arc<dyn Signer>,
    wanted: &[&MissingPepper],
    say: Say,
) -> Result<BTreeMap<PathBuf, Secret>> {
    let mut found: BTreeMap<PathBuf, Secret> = BTreeMap::new();
    let collect = |response: &JoinResponse| {
        found.extend(
            wanted
                .iter()
                .filter_map(|it| Some((it.file.clone(), it.find_in(response)?))),
        );
        found.len() == wanted.len()
    };
    ask_for("the pepper", config, charters, signer, say, collect).await?;
    Ok(found)
}

impl MissingPepper {
    fn find_in(&self, response: &JoinResponse) -> Option<Secret> {
        let (_, pepper) = response
            .peppers
            .iter()
            .find(|(_, it)| it.check() == self.check)?;
        Some(Zeroizing::new(*pepper.reveal()))
    }
}

impl fmt::Display for FetchedPeppers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut lines = Vec::new();
        for (epoch, file) in &self.added {
            lines.push(format!(
                "the pepper of epoch {epoch} is in {}",
                file.display()
            ));
        }
        for epoch in &self.missing {
            lines.push(format!(
                "no member provided the pepper of epoch {epoch}. Its proposer must first save it as pepper.{epoch} beside its configuration, run this command, and restart its node. If the pepper was superseded or displaced, and no member ever installed it, set unused_pepper_epochs = [{epoch}]"
            ));
        }
        if lines.is_empty() {
            let version = self.charter_version;
            return write!(
                f,
                "the configuration has every pepper up to charter version {version}"
            );
        }
        if !self.added.is_empty() {
            let configure = if self.configured {
                ""
            } else {
                "add it to the setting `pepper`, "
            };
            lines.push(format!(
                "next: {configure}restart the node, and import your customers again"
            ));
        }
        f.write_str(&lines.join("\n"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pepper_that_the_charter_does_not_name_is_ignored() {
        let check = Pepper::from_bytes([1; 32]).check();
        let wanted = MissingPepper {
            key: PepperKey::scheduled(2),
            check,
            file: PathBuf::new(),
        };
        let found = [1, 9].map(|byte| {
            let peppers = vec![(2, Pepper::from_bytes([byte; 32]))];
            let from = "acme".parse().expect("a member id");
            wanted
                .find_in(&JoinResponse {
                    from,
                    charters: Vec::new(),
                    peppers,
                    counter_key: None,
                })
                .is_some()
        });
        assert_eq!(found, [true, false]);
    }
}
