//! What the other members have sent to a new one, on its way into the files of its node.

use std::collections::BTreeMap;
use std::path::Path;

use interlock_node::custody::peppers::PepperKey;
use interlock_node::peers::joining::JoinResponse;
use zeroize::Zeroizing;

use super::files::NodeFiles;
use crate::chain::Chain;
use crate::config_edit::{replace_owned_like, set_peppers};
use crate::exit::{Exit, Failure};
use crate::secret::{Secret, write_secret};

/// The peppers that a member has sent, each checked against the charter; none: the newest is not among them.
pub(super) fn secrets(
    welcome: &JoinResponse,
    chain: &Chain,
) -> anyhow::Result<Option<Vec<(PepperKey, Secret)>>> {
    let charters = &chain.charters;
    let needed = PepperKey::needed(charters, &[]);
    let mut secrets: BTreeMap<PepperKey, Secret> = BTreeMap::new();
    for (epoch, pepper) in &welcome.peppers {
        let check = pepper.check();
        let secret = Zeroizing::new(*pepper.reveal());
        if charters.known().any(|it| it.pepper_check == check) {
            // The sender may still have a displaced pepper in the place of its epoch's own.
            let keys = needed.iter().filter(|(_, it)| **it == check);
            secrets.extend(keys.map(|(key, _)| (*key, secret.clone())));
        } else if needed.contains_key(&PepperKey::scheduled(*epoch)) {
            let why = format!(
                "{} has sent a pepper that is not the consortium's",
                welcome.from
            );
            return Err(Failure::new(Exit::Refused, why).into());
        }
    }
    let has_newest = secrets.contains_key(&PepperKey::scheduled(charters.newest().pepper_epoch));
    Ok(has_newest.then(|| secrets.into_iter().collect()))
}

/// Writes one pepper where the configuration has it. Of several, each gets a file, and the configuration their names.
pub(super) fn keep_peppers(
    files: &NodeFiles,
    one: &Path,
    peppers: &[(PepperKey, Secret)],
) -> anyhow::Result<()> {
    let config = files.config();
    if let [(key, pepper)] = peppers
        && key.epoch == 1
    {
        return replace_owned_like(one, &config, |path| write_secret(path, pepper));
    }
    let mut paths = BTreeMap::new();
    for (key, pepper) in peppers {
        let path = files.directory.join(format!("pepper.{key}"));
        if !path.exists() {
            replace_owned_like(&path, &config, |path| write_secret(path, pepper))?;
        }
        paths.insert(*key, path);
    }
    set_peppers(&config, &paths)
}

#[cfg(test)]
mod tests {
    use crate::secret::write_public;
    use interlock_node::Config;
    use interlock_node::config::PepperFiles;
    use interlock_record::Country;

    use super::super::configuration::new_configuration;
    use super::*;

    #[test]
    fn of_several_peppers_each_gets_a_file_that_the_configuration_names() {
        let directory = tempfile::tempdir().expect("a directory of our own");
        let files = NodeFiles::of(directory.path().to_owned());
        let member = "acme".parse().expect("a member id");
        let config = new_configuration(&files, member, Country::CHINA, "UTC").expect("it is TOML");
        write_public(&files.config(), &config.to_string()).expect("a new file");
        let peppers = [1, 2].map(|epoch: u8| {
            (
                PepperKey::scheduled(epoch.into()),
                Zeroizing::new([epoch; 32]),
            )
        });
        keep_peppers(&files, &files.pepper(), &peppers).expect("it can be written");
        let config = Config::load(&files.config()).expect("it is a configuration");
        let PepperFiles::Epochs(named) = config.pepper else {
            panic!("{:?}", config.pepper)
        };
        for (epoch, secret) in peppers {
            let read = crate::secret::read_secret(&named[&epoch.to_string()]).expect("a secret");
            assert_eq!(read, secret);
        }
    }
}
