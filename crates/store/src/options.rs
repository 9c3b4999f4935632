//! How RocksDB is tuned. No option here changes which programs can read the files.

use interlock_engine::ledger::Column;
use rocksdb::{BlockBasedOptions, Cache, ColumnFamilyDescriptor, DBCompressionType, Options};

use crate::open_files;

/// The default size of the block cache, which all columns but `retention` share. It also holds indexes and filters.
pub const DEFAULT_CACHE_BYTES: usize = 256 * 1024 * 1024;
/// A column's newest rows are kept in memory up to this many bytes before they are flushed.
const MEMTABLE_BYTES: usize = 32 * 1024 * 1024;
/// How much of it a filter of the keys in it may take.
const MEMTABLE_BLOOM: f64 = 0.02;
/// Bits of bloom filter for each key: about one in a hundred look-ups of what is not there reads.
const BLOOM_BITS: f64 = 10.0;
/// The block size of columns that are read in order. Neighbouring rows there share much of their content.
const SEQUENTIAL_BLOCK_BYTES: usize = 32 * 1024;
/// The block size of `retention`, where each read of a loan decompresses a block.
const LOAN_BLOCK_BYTES: usize = 1024;
/// How many index entries of `retention` share a restart point. Its small blocks make a large index, and
/// a compact one misses the CPU's cache less often.
const LOAN_INDEX_INTERVAL: i32 = 16;
/// How many flushes of `retention` are compacted together. Each compaction rewrites much of the loan book.
const LOAN_FLUSHES: i32 = 8;
/// Table files reach the disk in pieces of this size, so that a commit's fsync never waits for a whole one.
const SYNC_BYTES: u64 = 1024 * 1024;
/// Compresses a block if that saves 2%. Rows are mostly hashes, and many blocks miss the default of 12.5%.
/// The Rust API has no setter for this.
const COMPRESSION_THRESHOLD: &str = "compression_opts={max_compressed_bytes_per_kb=1000}";

/// RocksDB's size of a table file.
const TABLE_BYTES: u64 = 64 * 1024 * 1024;

/// The size limit of one compaction, in table files. A flush of `log` or `journal` has a few old rows and
/// the newest ones. Under this limit RocksDB moves such a file down whole, and then rewrites all that is
/// between them; over it, the file is split first.
pub(crate) const fn compaction_files(column: Column) -> u64 {
    match column {
        Column::Log | Column::Journal => 3,
        // The default.
        _ => 25,
    }
}

pub(crate) fn database_options() -> Options {
    let mut options = Options::default();
    options.create_if_missing(true);
    options.set_atomic_flush(true);
    // Only the writer's thread writes, so inserts need no synchronisation.
    options.set_allow_concurrent_memtable_write(false);
    options.set_bytes_per_sync(SYNC_BYTES);
    options.set_keep_log_file_num(4);
    // At its default level, RocksDB's own log contains the keys of compacted ranges.
    options.set_log_level(rocksdb::LogLevel::Warn);
    // Write-ahead logs are deleted as soon as they are not needed, and their files are not reused.
    options.set_wal_ttl_seconds(0);
    options.set_wal_size_limit_mb(0);
    options.set_recycle_log_file_num(0);
    options.set_max_open_files(open_files::max_open_files());
    options
}

/// Every column of the ledger, with one block cache of this size.
pub(crate) fn columns(cache_bytes: usize) -> impl Iterator<Item = ColumnFamilyDescriptor> {
    // Unlike the LRU cache, this one takes no lock on a hit. 0: it adapts to the size of the blocks.
    let cache = Cache::new_hyper_clock_cache(cache_bytes, 0);
    Column::ALL.iter().map(move |column| {
        ColumnFamilyDescriptor::new(column.name(), column_options(*column, &cache))
    })
}

fn column_options(column: Column, cache: &Cache) -> Options {
    let options = Options::default().get_options_from_string(COMPRESSION_THRESHOLD);
    let mut options = options.expect("RocksDB knows this option");
    options.set_compression_type(DBCompressionType::Lz4);
    options.set_write_buffer_size(MEMTABLE_BYTES);
    options.set_max_compaction_bytes(compaction_files(column) * TABLE_BYTES);

    let mut blocks = BlockBasedOptions::default();
    if column == Column::Retention {
        // A nightly job reads each loan once, and would evict the blocks that look-ups need.
        blocks.disable_cache();
        blocks.set_block_size(LOAN_BLOCK_BYTES);
        blocks.set_index_block_restart_interval(LOAN_INDEX_INTERVAL);
        options.set_level_zero_file_num_compaction_trigger(LOAN_FLUSHES);
    } else {
        blocks.set_block_cache(cache);
        // Indexes and filters are not partitioned: that makes reads of absent keys 50% slower.
        blocks.set_cache_index_and_filter_blocks(true);
        blocks.set_pin_l0_filter_and_index_blocks_in_cache(true);
    }

    match column {
        // Filters only help reads of absent keys, and these columns have hardly any.
        Column::Log | Column::Journal | Column::Timers => {
            blocks.set_block_size(SEQUENTIAL_BLOCK_BYTES);
        }
        // Searched by prefix, which a filter of whole keys cannot answer.
        Column::Targets => {}
        _ => {
            blocks.set_bloom_filter(BLOOM_BITS, false);
            // Most rows that a step reads are not in the memtable, which the filter shows cheaply.
            options.set_memtable_whole_key_filtering(true);
            options.set_memtable_prefix_bloom_ratio(MEMTABLE_BLOOM);
        }
    }

    options.set_block_based_table_factory(&blocks);
    options
}
