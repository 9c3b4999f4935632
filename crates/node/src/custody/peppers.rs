//! The consortium's peppers, one for each epoch. A person has a different tag in each epoch, so
//! look-ups use the tags of all epochs.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::ensure;
use interlock_engine::charter::{Charter, Charters};
use interlock_record::{Digest, Pepper, Time};

use crate::system::shutdown::Shutdown;
use crate::writer::charter_watch::CharterWatch;

/// What an operator does about a missing or wrong pepper.
pub const FETCH_ADVICE: &str = "run `interlock key fetch-pepper`, and restart the node";

/// The peppers that this node holds, by epoch, each with its check value.
#[derive(Debug)]
pub struct Peppers(BTreeMap<u32, (Pepper, Digest)>);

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
        let checked = peppers.into_iter().map(|(epoch, pepper)| {
            let check = pepper.check();
            (epoch, (pepper, check))
        });
        Self(checked.collect())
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
        let version = charters.newest().version;
        let missing = self.missing(charters).filter(|_| !self.has(charters.at(now)));
        missing.map_or(Ok(()), |epoch| Err(MissingPepper { epoch, version }.into()))
    }

    /// Whether the node has a version's pepper. The epoch alone does not tell, because the version
    /// may name a different pepper from the one that was installed for it.
    pub fn has(&self, charter: &Charter) -> bool {
        self.0.get(&charter.pepper_epoch).is_some_and(|(_, check)| *check == charter.pepper_check)
    }

    /// The epoch of the newest version's pepper, if the node does not have it.
    pub fn missing(&self, charters: &Charters) -> Option<u32> {
        let newest = charters.newest();
        (!self.has(newest)).then_some(newest.pepper_epoch)
    }

    /// Logs an error at the start and whenever a charter version arrives, if its pepper is missing.
    pub(crate) async fn warn_of_missing(
        self: Arc<Self>,
        mut charters: CharterWatch,
        shutdown: Shutdown,
    ) {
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
            tokio::select! {
                () = charters.changed() => {}
                () = shutdown.begun() => return,
            }
        }
    }

    /// The pepper of an epoch, if the node has it.
    pub fn of(&self, epoch: u32) -> Option<&Pepper> {
        self.0.get(&epoch).map(|(pepper, _)| pepper)
    }

    /// All of them, by epoch.
    pub fn all(&self) -> impl Iterator<Item = (u32, &Pepper)> {
        self.0.iter().map(|(epoch, (pepper, _))| (*epoch, pepper))
    }

    /// The newest epoch of which the node has the pepper; 0: it has none.
    pub fn newest_epoch(&self) -> u32 {
        self.0.last_key_value().map_or(0, |(epoch, _)| *epoch)
    }

    /// The epochs before `current` that the charter has used and whose peppers the node lacks.
    pub fn missing_before(&self, current: u32, charters: &Charters) -> Vec<u32> {
        let used = charters.scheduled().iter().filter(|it| it.pepper_epoch < current);
        let mut missing: Vec<u32> =
            used.filter(|it| !self.has(it)).map(|it| it.pepper_epoch).collect();
        missing.dedup();
        missing
    }
}
