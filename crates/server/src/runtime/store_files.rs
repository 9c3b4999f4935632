//! Checks and repairs the files of a node's store, while no node uses it.

use anyhow::Context as _;
use interlock_node::config::Config;
use interlock_node::custody::last_commit::LastCommitFile;
use interlock_node_transport::system::clock::{Clock, random};
use interlock_store::{Checked, Repaired, StoreError};

/// Reads the whole store, and changes nothing.
///
/// # Errors
/// [`StoreError`]; it names the damaged file.
pub fn check_store(config: &Config) -> Result<Checked, StoreError> {
    interlock_store::check(&config.data)
}

/// Repairs the store's damaged files, if there are any.
///
/// # Errors
/// When that is not possible; the files are as they were before then.
pub fn repair_store(config: &Config) -> anyhow::Result<Option<Repaired>> {
    let path = config.last_commit();
    let last = LastCommitFile::look(&path);
    let last = last.with_context(|| format!("cannot read {}", path.display()))?;
    let now = Clock::system().now();
    Ok(interlock_store::repair(
        &config.data,
        last.as_ref(),
        random()?,
        now,
    )?)
}
