//! Restores a node's data directory from a backup, while no node uses it.

use std::fs::File;
use std::io::BufReader;
use std::path::PathBuf;

use anyhow::Context as _;
use interlock_node_transport::system::clock::random;
use interlock_store::{ContentKeys, Restored};

/// What to restore, and where.
#[derive(Debug, Clone)]
pub struct RestoreOptions {
    /// The backup's file.
    pub from: PathBuf,
    /// The data directory to create; it must not exist, or be empty.
    pub data: PathBuf,
    /// The content keys; without them every statement comes back erased.
    pub content_keys: Option<PathBuf>,
}

/// Creates a data directory from a backup, completely or not at all.
///
/// # Errors
/// When a file cannot be read or is not what it should be, or the place is taken; says which.
pub fn restore(options: &RestoreOptions) -> anyhow::Result<Restored> {
    let name = options.from.display();
    let file = File::open(&options.from).with_context(|| format!("cannot read {name}"))?;
    let keys = options
        .content_keys
        .as_deref()
        .map(ContentKeys::open_read_only)
        .transpose()?;
    let mut file = BufReader::with_capacity(1 << 20, file);
    let restored = interlock_store::restore(&mut file, &options.data, keys.as_ref(), random()?);
    restored.with_context(|| format!("cannot restore {name}"))
}
