//! Keeps the keys of deleted rows out of RocksDB's `MANIFEST`.
//!
//! That file logs every table file that was ever added, with its first and last key, and many keys
//! are tags. By default it is only rewritten at a start, or once it has reached a gigabyte.

use interlock_engine::ledger::Column;
use rocksdb::{BottommostLevelCompaction, CompactOptions, Options};

use crate::files::{is_manifest, names};
use crate::purge::wait_until_gone;
use crate::{Store, StoreError};

/// Has every flush and compaction write a new `MANIFEST`: the live table files, then its own change.
/// That costs about 150 bytes per table file. The Rust API cannot change these options while the
/// database is open, and has no setter for the second.
pub(crate) fn always_rewritten(mut options: Options) -> Options {
    options.set_max_manifest_file_size(1);
    options.set_manifest_preallocation_size(0);
    options
        .get_options_from_string("max_manifest_space_amp_pct=0")
        .expect("RocksDB knows this option")
}

impl Store {
    /// Replaces the `MANIFEST` with one that names no file that was deleted before this call, by
    /// compacting `meta`. That column is small, has no tags in its keys, and a purge has just flushed it.
    pub(crate) fn rewrite_manifest(&self) -> Result<(), StoreError> {
        let path = self.db.path();
        let listed = names(path).map_err(StoreError::listing(path))?;
        let old = listed.into_iter().filter(|name| is_manifest(name));
        let mut options = CompactOptions::default();
        options.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
        let meta = self.handle(Column::Meta);
        let all = None::<&[u8]>;
        self.db.compact_range_cf_opt(meta, all, all, &options);
        wait_until_gone(
            &self.db,
            old.map(|name| path.join(name)).collect(),
            &self.cancellation,
        )
    }
}
