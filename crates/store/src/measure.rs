//! The size of each column of a closed store, and counts of reads, for benchmarks and tests.

use std::collections::BTreeMap;
use std::path::Path;

use rocksdb::perf::{PerfContext, PerfMetric, PerfStatsLevel, set_perf_stats};
use rocksdb::{BottommostLevelCompaction, Cache, CompactOptions, DB, Env, Options};

use crate::StoreError;

/// Enough for the indexes that a compaction reads.
const CACHE_BYTES: usize = 8 << 20;

/// Bytes of table files, by column name.
#[derive(Debug)]
pub struct ColumnSizes {
    /// With the write-ahead log flushed.
    pub flushed: BTreeMap<String, u64>,
    /// After a full compaction.
    pub compacted: BTreeMap<String, u64>,
}

/// Flushes and compacts a closed store. It uses the options that the store was last opened with,
/// so that the store of another release is measured as that release would write it.
///
/// # Errors
/// [`StoreError::Open`].
pub fn measure_columns(path: &Path) -> Result<ColumnSizes, StoreError> {
    let measure = || {
        let cache = Cache::new_lru_cache(CACHE_BYTES);
        let (options, columns) = Options::load_latest(path, Env::new()?, false, cache)?;
        // Opening flushes the write-ahead log.
        let db = DB::open_cf_descriptors(&options, path, columns)?;
        let flushed = table_bytes(&db)?;
        let mut fully = CompactOptions::default();
        fully.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
        for column in flushed.keys().filter_map(|name| db.cf_handle(name)) {
            db.compact_range_cf_opt(column, None::<&[u8]>, None::<&[u8]>, &fully);
        }
        Ok(ColumnSizes {
            flushed,
            compacted: table_bytes(&db)?,
        })
    };
    measure().map_err(StoreError::opening(path))
}

fn table_bytes(db: &DB) -> Result<BTreeMap<String, u64>, rocksdb::Error> {
    let mut bytes = BTreeMap::new();
    for file in db.live_files()? {
        *bytes.entry(file.column_family_name).or_default() += file.size as u64;
    }
    Ok(bytes)
}

/// How many reads by key `work` makes on this thread. A batch counts once. A column
/// without unflushed rows is not counted.
pub fn count_reads(work: impl FnOnce()) -> u64 {
    set_perf_stats(PerfStatsLevel::EnableCount);
    let mut counts = PerfContext::default();
    counts.reset();
    work();
    counts.metric(PerfMetric::GetFromMemtableCount)
}
