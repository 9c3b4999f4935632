//! `interlock key fetch-pepper`.

use std::collections::BTreeMap;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use interlock_engine::charter::Charters;
use interlock_node::Config;
use interlock_node::config::secret;
use interlock_node::peers::joining::{JoinResponse, ask_members};
use interlock_node::transport::Tcp;
use interlock_record::{Digest, FeedId, FeedNumber, Pepper, Signer, hex};
use serde::Serialize;
use zeroize::Zeroizing;

use super::config_args::ConfigArgs;
use super::config_edit::{replace, set_peppers};
use crate::cli::block_on;
use crate::exit::{Exit, Failure, say};
use crate::file::directory_of;
use crate::output::{Output, printable};
use crate::secret::{Secret, write_secret};

/// Fetch the peppers that the charter names and a node lacks from the other members.
///
/// Run it on the node's machine, and then restart the node. It authenticates with the feed key,
/// checks each pepper against the charter, saves it as pepper.EPOCH beside the configuration, and
/// adds it to the setting `pepper`. If that file is there already, no member is asked. Exits with
/// code 1 if a pepper is still missing.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock key fetch-pepper --config /etc/interlock/node.toml")]
pub(crate) struct FetchPepper {
    #[command(flatten)]
    config: ConfigArgs,
    /// Save the peppers in this existing directory, and leave the configuration unchanged. Use it
    /// if the node's secrets are read-only, or its settings are in the environment.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
}

#[derive(Debug, Serialize)]
struct Fetched {
    /// The newest version that the node knows.
    charter_version: u32,
    /// The files of the peppers that the node lacked, by epoch.
    added: BTreeMap<u32, PathBuf>,
    /// The epochs whose peppers no member provided.
    missing: Vec<u32>,
    /// Whether the configuration file was changed.
    configured: bool,
}

/// A pepper that the configuration lacks.
struct Wanted {
    epoch: u32,
    check: Digest,
    /// Where to save it. If the file exists, it has this pepper.
    file: PathBuf,
}

impl FetchPepper {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let bad_input = |error: anyhow::Error| Failure::bad_input(format!("{error:#}"));
        let path = self.config.path();
        let config = Config::load(path).map_err(bad_input)?;
        let is_overridden = config.variables.iter().any(|it| it.starts_with("INTERLOCK__PEPPER"));
        if is_overridden && self.out.is_none() {
            return Err(Failure::usage("the environment sets `pepper`: use --out").into());
        }
        let charters = config.known_charters().map_err(bad_input)?;
        let mut files = config.pepper_files(charters.chain()[0].pepper_epoch).map_err(bad_input)?;
        let directory = self.out.as_deref().unwrap_or_else(|| directory_of(path));
        let wanted = wanted(&config, &charters, &files, directory).map_err(bad_input)?;
        let absent: Vec<&Wanted> = wanted.iter().filter(|it| !it.file.exists()).collect();
        // Ctrl-C works at a passphrase prompt only outside the runtime.
        let signer =
            (!absent.is_empty()).then(|| signer(&config)).transpose().map_err(bad_input)?;
        block_on(async {
            if let Some(signer) = signer {
                let feed = FeedId { member: config.member, number: FeedNumber(config.feed) };
                let like = files.values().find(|it| self.out.is_none() && it.exists());
                for (file, pepper) in fetch(&charters, feed, signer, &absent).await? {
                    match like {
                        Some(like) => replace(&file, like, |new| write_secret(new, &pepper))?,
                        None => write_secret(&file, &pepper)?,
                    }
                }
            }
            let (added, missing): (Vec<&Wanted>, Vec<&Wanted>) =
                wanted.iter().partition(|it| it.file.exists());
            let fetched = Fetched {
                charter_version: charters.newest().version,
                added: added.iter().map(|it| (it.epoch, it.file.clone())).collect(),
                missing: missing.iter().map(|it| it.epoch).collect(),
                configured: self.out.is_none() && !added.is_empty(),
            };
            for (epoch, new) in &fetched.added {
                if files.get(epoch).is_some_and(|old| old.exists() && old != new) {
                    say(&format!(
                        "warning: the node had a wrong pepper for epoch {epoch}. Customers miss their flags until you import them again, and doctor cannot detect that"
                    ));
                }
            }
            if fetched.configured {
                files.extend(fetched.added.clone());
                set_peppers(path, &files)?;
            }
            output.result(&fetched)?;
            Ok(if missing.is_empty() { Exit::Done } else { Exit::No })
        })
    }
}

/// The peppers that take effect at some time, and that the configured `files` lack.
fn wanted(
    config: &Config,
    charters: &Charters,
    files: &BTreeMap<u32, PathBuf>,
    directory: &Path,
) -> anyhow::Result<Vec<Wanted>> {
    let named: BTreeMap<u32, Digest> =
        charters.scheduled().iter().map(|it| (it.pepper_epoch, it.pepper_check)).collect();
    let mut wanted = Vec::new();
    for (epoch, check) in named {
        let is_right = |file: &Path| {
            anyhow::Ok(Pepper::from_bytes(*secret(file, config.secret_access())?).check() == check)
        };
        if let Some(file) = files.get(&epoch)
            && file.try_exists()?
            && is_right(file)?
        {
            continue;
        }
        let mut name = format!("pepper.{epoch}");
        // Another pepper is never overwritten, because a conflicting version may name it.
        while directory.join(&name).try_exists()? && !is_right(&directory.join(&name))? {
            name = format!("{name}.{}", hex(&check.0[..4]));
        }
        wanted.push(Wanted { epoch, check, file: directory.join(name) });
    }
    Ok(wanted)
}

fn signer(config: &Config) -> anyhow::Result<Arc<dyn Signer>> {
    let is_subprocess = config.signer.as_ref().is_some_and(|it| it.command.is_some());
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

/// Asks members until all peppers have arrived, and returns those that have, by file. If some
/// have not, it prints what each member said.
async fn fetch(
    charters: &Charters,
    feed: FeedId,
    signer: Arc<dyn Signer>,
    wanted: &[&Wanted],
) -> anyhow::Result<BTreeMap<PathBuf, Secret>> {
    let mut found: BTreeMap<PathBuf, Secret> = BTreeMap::new();
    let collect = |response: &JoinResponse| {
        found.extend(wanted.iter().filter_map(|it| Some((it.file.clone(), it.find_in(response)?))));
        found.len() == wanted.len()
    };
    let (responses, failed) = ask_members(charters.clone(), feed, signer, Tcp, collect).await?;
    if found.len() < wanted.len() {
        for response in responses {
            say(&format!("{}: its node did not provide the pepper", response.from));
        }
        for failure in failed {
            say(&format!("{}: {}", failure.member, printable(&failure.why)));
        }
    }
    Ok(found)
}

impl Wanted {
    fn find_in(&self, response: &JoinResponse) -> Option<Secret> {
        let pepper = response.peppers.as_ref()?.get(&self.epoch)?;
        (pepper.check() == self.check).then(|| Zeroizing::new(*pepper.reveal()))
    }
}

impl fmt::Display for Fetched {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut lines = Vec::new();
        for (epoch, file) in &self.added {
            lines.push(format!("the pepper of epoch {epoch} is in {}", file.display()));
        }
        for epoch in &self.missing {
            lines.push(format!(
                "no member provided the pepper of epoch {epoch}. Its proposer must first save it as pepper.{epoch} beside its configuration, run this command, and restart its node"
            ));
        }
        if lines.is_empty() {
            let version = self.charter_version;
            return write!(f, "the configuration has every pepper up to charter version {version}");
        }
        if !self.added.is_empty() {
            let configure = if self.configured { "" } else { "add it to the setting `pepper`, " };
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
        let wanted = Wanted { epoch: 2, check, file: PathBuf::new() };
        let found = [1, 9].map(|byte| {
            let peppers = Some(BTreeMap::from([(2, Pepper::from_bytes([byte; 32]))]));
            let from = "acme".parse().expect("a member id");
            wanted.find_in(&JoinResponse { from, charters: Vec::new(), peppers }).is_some()
        });
        assert_eq!(found, [true, false]);
    }
}
