//! Reads and checks what the configuration names.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use anyhow::{Context as _, Result, ensure};
use interlock_engine::local::LocalSettings;
use interlock_node_transport::config::secret;
use interlock_node_transport::system::clock::Clock;
use interlock_record::{FeedId, Pepper, Placeholders, PublicKey, Signer, Time};
use interlock_rules::charter::{Charter, Charters, SignedCharter};

use super::{Config, PepperFiles};
use crate::config::sandbox::Sandbox;
use crate::counter::keys::CounterKey;
use crate::custody::external::ExternalSigner;
use crate::custody::peppers::{MissingPepper, PepperKey, Peppers};

/// Everything that the configuration names, read and checked.
#[derive(Debug)]
pub struct LoadedConfig {
    /// The configuration, its paths made whole.
    pub config: Config,
    /// The consortium's first charter.
    pub first: Charter,
    /// Later versions that came with it.
    pub later: Vec<SignedCharter>,
    /// The feed that the node signs in.
    pub feed: FeedId,
    /// What signs with the feed's key.
    pub signer: Arc<dyn Signer>,
    /// The same signer, if it is outside the node and must be monitored.
    pub external_signer: Option<Arc<ExternalSigner>>,
    /// The consortium's peppers.
    pub peppers: Peppers,
    /// The lenders' counter key, if there is a `[counter]`.
    pub counter_key: Option<CounterKey>,
    /// Identifiers that are nobody's.
    pub placeholders: Placeholders,
    /// The member's own settings.
    pub settings: LocalSettings,
    /// The node's clock.
    pub clock: Clock,
    /// What is different in a sandbox.
    pub sandbox: Sandbox,
}

impl Config {
    /// Reads what the configuration names.
    ///
    /// # Errors
    /// When a file cannot be read or is wrong, or when they do not fit together.
    pub fn materials(self) -> Result<LoadedConfig> {
        let (first, later, charters) = self.charters()?;
        let (feed, key) = self.named_in(&charters)?;
        let (signer, external_signer) = self.signer_of(feed, key)?;
        let peppers = self.read_peppers(Some(&charters))?;
        let placeholders = self.placeholders()?;

        let brake = self.brake.settings()?;
        let retention = self.retention.settings();
        let counter_key = self.counter_key()?;
        let settings = LocalSettings {
            brake,
            retention,
            counter_use: self.counter_use(&charters),
            loans: self.loans.settings(self.time_zone.clone(), &peppers),
            placeholders: Arc::new(peppers.tags_of(&placeholders)),
            ..self.local.settings()?
        };

        let clock = self.clock_for(&charters)?;
        Ok(LoadedConfig {
            config: self,
            first,
            later,
            feed,
            signer,
            external_signer,
            peppers,
            counter_key,
            placeholders,
            settings,
            clock,
            sandbox: Sandbox::default(),
        })
    }

    const fn feed_id(&self) -> FeedId {
        FeedId::new(self.member, self.feed)
    }

    fn clock_for(&self, charters: &Charters) -> Result<Clock> {
        self.clock
            .as_ref()
            .map_or_else(|| Ok(Clock::system()), |own| own.clock(charters.newest()))
    }

    pub(super) fn counter_key(&self) -> Result<Option<CounterKey>> {
        self.counter
            .as_ref()
            .map(|it| Ok(CounterKey::new(&*secret(&it.key, self.secret_access())?)))
            .transpose()
    }

    /// The first charter, later versions that came with it, and what holds.
    pub(super) fn charters(&self) -> Result<(Charter, Vec<SignedCharter>, Charters)> {
        let name = self.charter.display().to_string();
        let text = interlock_files::read_to_string(&self.charter)
            .with_context(|| format!("cannot read the charter {name}"))?;
        let (first, later) = interlock_rules::charter::file::read(&name, &text)?;
        let (stored, new) = later.split_at(self.count_stored(&later));
        let mut charters = Charters::first(first.clone())
            .with_stored(&name, stored)?
            .with_all(&name, new)?;
        // After a key rotation, only the store may have the version that adds the feed.
        let feed = self.feed_id();
        if charters.feed(feed).is_none() && charters.member_ids().contains(&self.member) {
            let data = self.data.display().to_string();
            for signed in interlock_store::stored_charters(&self.data)? {
                charters = charters.with_stored(&data, &[signed])?;
                if charters.feed(feed).is_some() {
                    break;
                }
            }
        }
        Ok((first, later, charters))
    }

    /// How many of these versions, from the first on, are in the store and need no verification.
    fn count_stored(&self, later: &[SignedCharter]) -> usize {
        if later.is_empty() {
            return 0;
        }
        // A store that cannot be read is reported when the node opens it.
        let stored = interlock_store::stored_charters(&self.data).unwrap_or_default();
        later
            .iter()
            .take_while(|it| stored.iter().any(|row| row.document == it.document))
            .count()
    }

    /// The versions in the charter file and in the store. The node may be running.
    ///
    /// # Errors
    /// When either cannot be read, or a version does not verify.
    pub fn known_charters(&self) -> Result<Charters> {
        let (.., charters) = self.charters()?;
        let stored = interlock_store::stored_charters(&self.data)?;
        Ok(charters.with_all(&self.data.display().to_string(), &stored)?)
    }

    /// The node's feed, with the key that the charter names for it.
    pub(super) fn named_in(&self, charters: &Charters) -> Result<(FeedId, PublicKey)> {
        let feed = self.feed_id();
        let named = charters.feed(feed).with_context(|| {
            format!("the charter {} does not name feed {feed}: if a later version does, get it with `interlock charter export` at another node", self.charter.display())
        })?;
        Ok((feed, named.key))
    }

    /// The program's own placeholders, and the member's.
    pub(super) fn placeholders(&self) -> Result<Placeholders> {
        let mut placeholders = Placeholders::default();
        if let Some(path) = &self.placeholders {
            let name = path.display();
            let list = interlock_files::read_to_string(path)
                .with_context(|| format!("cannot read the placeholders {name}"))?;
            placeholders
                .add(&list, self.country)
                .map_err(|(line, error)| anyhow::anyhow!("{name}:{line}: {error}"))?;
        }
        Ok(placeholders)
    }

    /// Whether the peppers can be read, and are the charter's, where that is known.
    pub(super) fn check_peppers(&self, charters: Option<&Charters>) -> Result<()> {
        let peppers = self.read_peppers(charters)?;
        // An invalid clock is reported with the settings.
        let known = charters.and_then(|it| Some((it, self.clock_for(it).ok()?.now())));
        known.map_or(Ok(()), |(charters, now)| peppers.check(charters, now))
    }

    /// Checks the peppers against the stored charters. The version that retires a node may name a
    /// pepper that is withheld from it, so a retired node needs only that of its charter file.
    ///
    /// # Errors
    /// If the peppers do not fit the charters.
    pub fn check_peppers_at_start(
        &self,
        peppers: &Peppers,
        stored: &Charters,
        now: Time,
    ) -> Result<()> {
        let (feed, _) = self.named_in(stored)?;
        match peppers.check(stored, now) {
            Err(error) if error.is::<MissingPepper>() && stored.retired_by(feed).is_some() => {
                peppers.check(&self.charters()?.2, now)
            }
            checked => checked,
        }
    }

    /// Reads the peppers, and checks each against the known versions that name its epoch.
    fn read_peppers(&self, charters: Option<&Charters>) -> Result<Peppers> {
        let first_epoch = charters.map_or(1, |charters| charters.chain()[0].pepper_epoch);
        let mut peppers = BTreeMap::new();
        for (key, path) in self.pepper_files(first_epoch)? {
            let pepper = Pepper::from_bytes(*secret(&path, self.secret_access())?);
            let mut chain = charters.into_iter().flat_map(Charters::scheduled);
            let named = chain.find(|charter| PepperKey::scheduled(charter.pepper_epoch) == key);
            ensure!(
                named.is_none_or(|charter| charter.pepper_check == pepper.check()),
                "the pepper in {} is not the consortium's of epoch {key}",
                path.display()
            );
            peppers.insert(key, pepper);
        }
        Ok(Peppers::configured(
            peppers,
            self.unused_pepper_epochs.clone(),
        ))
    }

    /// The configured pepper files by epoch, given the epoch of the first charter.
    ///
    /// # Errors
    /// When an epoch is not a number.
    pub fn pepper_files(&self, first_epoch: u32) -> Result<BTreeMap<PepperKey, PathBuf>> {
        match &self.pepper {
            PepperFiles::One(file) => Ok(BTreeMap::from([(
                PepperKey::scheduled(first_epoch),
                file.clone(),
            )])),
            PepperFiles::Epochs(files) => files
                .iter()
                .map(|(epoch, file)| {
                    let epoch = epoch.parse().with_context(|| {
                        format!("pepper: expected the number of an epoch, got {epoch:?}")
                    })?;
                    Ok((epoch, file.clone()))
                })
                .collect(),
        }
    }
}
