//! The consortium's peppers, one for each epoch. A person has a different tag in each epoch, so
//! look-ups use the tags of all epochs.

mod required;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::num::ParseIntError;
use std::str::FromStr;
use std::sync::Arc;

use anyhow::ensure;
use interlock_engine::ledger::rows::PepperId;
use interlock_record::{Digest, Pepper, Placeholders, SubjectTag, Time, tag};
use interlock_rules::charter::{Charter, Charters};

pub use self::required::RequiredPeppers;
use crate::charter_watch::CharterWatch;

/// What an operator does about a missing or wrong pepper.
pub const FETCH_ADVICE: &str = "run `interlock key fetch-pepper`, and restart the node";

/// The peppers that this node holds.
#[derive(Debug)]
pub struct Peppers {
    /// Each pepper with its check value.
    held: BTreeMap<PepperKey, (Pepper, Digest)>,
    /// The setting `unused_pepper_epochs`.
    unused_epochs: Vec<u32>,
}

/// A key of the setting `pepper`: an epoch such as `2`, or `2-5f0c9a1e` for the pepper of a
/// [discarded](Charters::discarded) version, which may share its epoch with another pepper.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct PepperKey {
    /// The pepper's epoch.
    pub epoch: u32,
    kind: Kind,
}

/// `Scheduled` sorts last, because an epoch's last tag is its current one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    /// With the first four bytes of the check value.
    Discarded(u32),
    Scheduled,
}

impl PepperKey {
    /// The key of the pepper that makes an epoch's new tags.
    pub const fn scheduled(epoch: u32) -> Self {
        Self {
            epoch,
            kind: Kind::Scheduled,
        }
    }

    /// The key of a discarded version's pepper.
    pub fn discarded(charter: &Charter) -> Self {
        Self {
            epoch: charter.pepper_epoch,
            kind: Kind::Discarded(id_of(charter).check),
        }
    }

    /// The keys and check values of the peppers that may be used at some time.
    pub fn needed(charters: &Charters, unused_epochs: &[u32]) -> BTreeMap<Self, Digest> {
        let scheduled = charters.scheduled().iter();
        let mut needed: BTreeMap<Self, Digest> = scheduled
            .map(|it| (Self::scheduled(it.pepper_epoch), it.pepper_check))
            .collect();
        for charter in charters.discarded() {
            if !unused_epochs.contains(&charter.pepper_epoch)
                && needed.values().all(|it| *it != charter.pepper_check)
            {
                needed.insert(Self::discarded(charter), charter.pepper_check);
            }
        }
        needed
    }
}

impl FromStr for PepperKey {
    type Err = ParseIntError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let Some((epoch, prefix)) = text.split_once('-') else {
            return text.parse().map(Self::scheduled);
        };
        Ok(Self {
            epoch: epoch.parse()?,
            kind: Kind::Discarded(u32::from_str_radix(prefix, 16)?),
        })
    }
}

impl fmt::Display for PepperKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kind {
            Kind::Discarded(prefix) => write!(f, "{}-{prefix:08x}", self.epoch),
            Kind::Scheduled => write!(f, "{}", self.epoch),
        }
    }
}

/// The pepper that the newest known charter version names is not configured.
#[derive(Debug, thiserror::Error)]
#[error(
    "expected the pepper of epoch {epoch}, which charter version {version} names: {}",
    FETCH_ADVICE
)]
pub struct MissingPepper {
    /// The pepper's epoch.
    pub epoch: u32,
    version: u32,
}

impl Peppers {
    /// Peppers by epoch.
    pub fn new(peppers: BTreeMap<u32, Pepper>) -> Self {
        let keyed = peppers
            .into_iter()
            .map(|(epoch, it)| (PepperKey::scheduled(epoch), it));
        Self::configured(keyed.collect(), Vec::new())
    }

    /// Peppers as the settings `pepper` and `unused_pepper_epochs` give them.
    pub(crate) fn configured(
        peppers: BTreeMap<PepperKey, Pepper>,
        unused_epochs: Vec<u32>,
    ) -> Self {
        let checked = peppers.into_iter().map(|(key, pepper)| {
            let check = pepper.check();
            (key, (pepper, check))
        });
        Self {
            held: checked.collect(),
            unused_epochs,
        }
    }

    /// The tags of the listed placeholders under every pepper.
    pub fn tags_of(&self, placeholders: &Placeholders) -> BTreeSet<SubjectTag> {
        let peppers = self.all().map(|(_, pepper)| pepper);
        peppers
            .flat_map(|it| placeholders.listed().iter().map(move |id| tag(it, id)))
            .collect()
    }

    /// Checks the peppers against every scheduled charter version that names their epoch.
    ///
    /// # Errors
    /// When one is not the charter's, or the node has neither the current nor the newest one.
    pub fn check(&self, charters: &Charters, now: Time) -> anyhow::Result<()> {
        for charter in charters.scheduled() {
            ensure!(
                self.has(charter) || self.of(charter.pepper_epoch).is_none(),
                "the pepper of epoch {} is not the one that charter version {} names: {FETCH_ADVICE}",
                charter.pepper_epoch,
                charter.version
            );
        }

        if let Some(epoch) = self.missing(charters)
            && !self.has(charters.at(now))
        {
            let version = charters.newest().version;
            return Err(MissingPepper { epoch, version }.into());
        }
        Ok(())
    }

    /// Whether the node has a version's pepper. The epoch alone does not tell, because the version
    /// may name a different pepper from the one that was installed for it.
    pub fn has(&self, charter: &Charter) -> bool {
        self.held
            .get(&PepperKey::scheduled(charter.pepper_epoch))
            .is_some_and(|(_, check)| *check == charter.pepper_check)
    }

    /// The ids to store with a customer who is registered under this version. Without its pepper, a
    /// node accepts only tags, which are taken to be current.
    pub fn ids(&self, in_force: &Charter) -> Vec<PepperId> {
        let held = self
            .held
            .iter()
            .map(|(key, (_, check))| PepperId::new(key.epoch, *check));
        held.chain((!self.has(in_force)).then(|| id_of(in_force)))
            .collect()
    }

    /// Whether the node has a version's pepper under any key.
    fn holds(&self, charter: &Charter) -> bool {
        self.held
            .values()
            .any(|(_, check)| *check == charter.pepper_check)
    }

    /// The epoch of the newest version's pepper, if the node does not have it.
    pub fn missing(&self, charters: &Charters) -> Option<u32> {
        let newest = charters.newest();
        (!self.has(newest)).then_some(newest.pepper_epoch)
    }

    /// Logs an error at the start and whenever a charter version arrives, if its pepper is missing.
    pub async fn warn_of_missing(self: Arc<Self>, mut charters: CharterWatch) {
        let mut logged = None;
        loop {
            let known = charters.now();
            let missing = self.missing(&known);
            if let Some(epoch) = missing.filter(|epoch| logged != Some(*epoch)) {
                let first = known.scheduled().iter().find(|it| it.pepper_epoch == epoch);
                tracing::error!(
                    epoch,
                    effective_from = %first.and_then(|it| it.effective_from).unwrap_or(Time::MIN),
                    "a charter version names a pepper that is not on this node: {FETCH_ADVICE} (in a cluster, every node), or identifiers get no tag here once that version is in force"
                );
            }
            logged = missing;
            charters.changed().await;
        }
    }

    /// The pepper of an epoch, if the node has it.
    pub fn of(&self, epoch: u32) -> Option<&Pepper> {
        self.held
            .get(&PepperKey::scheduled(epoch))
            .map(|(pepper, _)| pepper)
    }

    /// All of them, by epoch.
    pub fn all(&self) -> impl Iterator<Item = (u32, &Pepper)> {
        self.held
            .iter()
            .map(|(key, (pepper, _))| (key.epoch, pepper))
    }

    /// The newest epoch of which the node has the pepper; 0: it has none.
    pub fn newest_epoch(&self) -> u32 {
        self.held.last_key_value().map_or(0, |(key, _)| key.epoch)
    }

    /// The epochs of the earlier and discarded peppers that may have been used by `now`, and that the
    /// node lacks.
    pub fn missing_old(&self, charters: &Charters, now: Time) -> Vec<u32> {
        let current = charters.at(now);
        let earlier = charters.scheduled().iter();
        let earlier = earlier.filter(|it| it.pepper_epoch < current.pepper_epoch && !self.has(it));
        let discarded = charters.discarded().iter().filter(|it| {
            it.effective_from <= Some(now)
                && it.pepper_check != current.pepper_check
                && !self.unused_epochs.contains(&it.pepper_epoch)
                && !self.holds(it)
        });
        let mut missing: Vec<u32> = earlier.chain(discarded).map(|it| it.pepper_epoch).collect();
        missing.sort_unstable();
        missing.dedup();
        missing
    }
}

fn id_of(charter: &Charter) -> PepperId {
    PepperId::new(charter.pepper_epoch, charter.pepper_check)
}
