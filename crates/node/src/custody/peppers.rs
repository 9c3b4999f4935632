//! The consortium's peppers, one for each epoch. A person has a different tag in each epoch, so
//! look-ups use the tags of all epochs.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::ensure;
use interlock_engine::charter::Charters;
use interlock_record::{Pepper, Time};

use crate::system::shutdown::Shutdown;
use crate::writer::charter_watch::CharterWatch;

/// The peppers that this node holds, by epoch.
#[derive(Debug)]
pub struct Peppers(BTreeMap<u32, Pepper>);

/// The pepper that the newest known charter version names is not configured.
#[derive(Debug, thiserror::Error)]
#[error("expected the pepper of epoch {epoch}, which charter version {version} names")]
pub struct MissingPepper {
    /// The pepper's epoch.
    pub epoch: u32,
    version: u32,
}

impl Peppers {
    /// Peppers by epoch.
    pub const fn new(peppers: BTreeMap<u32, Pepper>) -> Self {
        Self(peppers)
    }

    /// Checks the peppers against every charter version that names their epoch.
    ///
    /// # Errors
    /// When one is not the charter's, or the newest version's is missing.
    pub fn check(&self, charters: &Charters) -> anyhow::Result<()> {
        for charter in charters.chain() {
            let Some(pepper) = self.0.get(&charter.pepper_epoch) else { continue };
            ensure!(
                pepper.check() == charter.pepper_check,
                "the pepper of epoch {} is not the one that charter version {} names",
                charter.pepper_epoch,
                charter.version
            );
        }
        let version = charters.newest().version;
        self.missing(charters).map_or(Ok(()), |epoch| Err(MissingPepper { epoch, version }.into()))
    }

    /// The epoch of the newest version's pepper, if the node does not have it.
    pub fn missing(&self, charters: &Charters) -> Option<u32> {
        let epoch = charters.newest().pepper_epoch;
        (!self.0.contains_key(&epoch)).then_some(epoch)
    }

    /// Logs an error whenever a charter version arrives whose pepper is missing, until the node
    /// shuts down.
    pub(crate) async fn warn_of_missing(
        self: Arc<Self>,
        mut charters: CharterWatch,
        shutdown: Shutdown,
    ) {
        let mut logged = None;
        loop {
            tokio::select! {
                () = charters.changed() => {}
                () = shutdown.begun() => return,
            }
            let known = charters.now();
            let missing = self.missing(&known);
            if let Some(epoch) = missing.filter(|epoch| logged != Some(*epoch)) {
                tracing::error!(
                    epoch,
                    effective_from = %known.newest().effective_from.unwrap_or(Time::MIN),
                    "a charter version names a pepper that is not on this node: add it to the configuration and restart the node (in a cluster, every node), or identifiers get no tag here once that version is in force"
                );
            }
            logged = missing;
        }
    }

    /// The pepper of an epoch, if the node has it.
    pub fn of(&self, epoch: u32) -> Option<&Pepper> {
        self.0.get(&epoch)
    }

    /// All of them, by epoch.
    pub fn all(&self) -> impl Iterator<Item = (u32, &Pepper)> {
        self.0.iter().map(|(epoch, pepper)| (*epoch, pepper))
    }

    /// The newest epoch of which the node has the pepper; 0: it has none.
    pub fn newest_epoch(&self) -> u32 {
        self.0.last_key_value().map_or(0, |(epoch, _)| *epoch)
    }

    /// The epochs before `current` that the charter has used and whose peppers the node lacks.
    pub fn missing_before(&self, current: u32, charters: &Charters) -> Vec<u32> {
        let used = charters.scheduled().iter().map(|charter| charter.pepper_epoch);
        let mut missing: Vec<u32> =
            used.filter(|epoch| *epoch < current && !self.0.contains_key(epoch)).collect();
        missing.dedup();
        missing
    }
}
