//! A Bloom filter of the tags that have a row in `decisions` or `local`, and of the counter's entries
//! that were ever disputed or deleted. It exists only in memory.
//!
//! It must never miss a stored tag. So a commit adds its tags before its rows become visible, no tag is
//! ever removed, and a filter answers only once a scan has added the tags that were stored before it.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};

use fastbloom::AtomicBloomFilter;
use interlock_engine::ledger::rows::CopyKey;
use interlock_engine::ledger::{Column, LedgerError};
use interlock_record::SubjectTag;
use rocksdb::ReadOptions;

use crate::{Store, fault};

const COLUMNS: [Column; 2] = [Column::Decisions, Column::Local];
/// Rows in `retention` that every loan report looks for, and that few loans have. Each key ends in an entry's id.
const RARE_ROWS: [CopyKey; 3] = [CopyKey::Disputed, CopyKey::Erasure, CopyKey::Tombstone];
/// The size of a new filter. It is replaced when the tags have doubled, at about 3% false positives.
const BITS_PER_TAG: usize = 15;
const HASHES: u32 = 4;
/// The smallest filter is sized for this many tags.
const MIN_TAGS: usize = if cfg!(test) { 16 } else { 65_536 };
/// How many rows one step of a scan reads. An open iterator would delay purges.
const ROWS_PER_STEP: usize = if cfg!(test) { 8 } else { 8_192 };

/// A store's current filter, if it has one.
#[derive(Default)]
pub(crate) struct TagFilter {
    current: RwLock<Option<Arc<Generation>>>,
    /// Shared by commits, so that none adds its tags to one generation and is missed by the next one's scan.
    commits: RwLock<()>,
}

struct Generation {
    bloom: AtomicBloomFilter,
    /// About how many different tags were added.
    tags: AtomicUsize,
    is_complete: AtomicBool,
}

/// Adds the keys of one commit. It must live until the rows are written.
pub(crate) struct FilterUpdate<'a> {
    generation: Option<Arc<Generation>>,
    _commit: RwLockReadGuard<'a, ()>,
}

/// Builds a store's filter in small steps, and replaces it as the store grows.
pub struct TagFilterBuilder {
    store: Store,
    generation: Option<Arc<Generation>>,
    /// The columns and key prefixes that are left to scan, each with its next key.
    unscanned: Vec<(Column, &'static [u8], Vec<u8>)>,
    /// How many tags the last scan found.
    scanned_tags: usize,
}

impl TagFilter {
    pub(crate) fn begin_commit(&self) -> FilterUpdate<'_> {
        let commit = self.commits.read().unwrap_or_else(PoisonError::into_inner);
        FilterUpdate {
            generation: self.current().clone(),
            _commit: commit,
        }
    }

    /// Whether the row is certainly absent.
    pub(crate) fn excludes(&self, column: Column, key: &[u8]) -> bool {
        let Some(hash) = hash(column, key) else {
            return false;
        };
        self.current().as_ref().is_some_and(|it| {
            it.is_complete.load(Ordering::Acquire) && !it.bloom.contains_hash(hash)
        })
    }

    fn current(&self) -> RwLockReadGuard<'_, Option<Arc<Generation>>> {
        self.current.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn replace(&self, generation: Option<Arc<Generation>>) {
        let _no_commit = self.commits.write().unwrap_or_else(PoisonError::into_inner);
        *self.current.write().unwrap_or_else(PoisonError::into_inner) = generation;
    }
}

impl FilterUpdate<'_> {
    pub(crate) fn add(&self, column: Column, key: &[u8]) {
        if let Some(generation) = &self.generation {
            generation.add(column, key);
        }
    }
}

impl Generation {
    fn add(&self, column: Column, key: &[u8]) {
        if let Some(hash) = hash(column, key).filter(|it| !self.bloom.contains_hash(*it)) {
            self.bloom.insert_hash(hash);
            self.tags.fetch_add(1, Ordering::Relaxed);
        }
    }

    fn is_full(&self) -> bool {
        self.tags.load(Ordering::Relaxed) > 2 * self.bloom.num_bits() / BITS_PER_TAG
    }
}

impl TagFilterBuilder {
    /// A builder that has not begun. Until it has finished, the store reads every row from RocksDB.
    pub const fn new(store: Store) -> Self {
        Self {
            store,
            generation: None,
            unscanned: Vec::new(),
            scanned_tags: 0,
        }
    }

    /// Whether [`Self::step`] has anything to do.
    pub fn has_work(&self) -> bool {
        !self.unscanned.is_empty() || self.generation.as_ref().is_none_or(|it| it.is_full())
    }

    /// Starts a new filter, or scans some rows for it. Blocks.
    ///
    /// # Errors
    /// [`LedgerError::Storage`]; the step can be repeated.
    pub fn step(&mut self) -> Result<(), LedgerError> {
        let (Some(generation), Some((column, prefix, from))) =
            (&self.generation, self.unscanned.last_mut())
        else {
            return self.start();
        };
        let mut rows = 0..ROWS_PER_STEP;
        let next = self.store.scan_keys(*column, from, |key| {
            generation.add(*column, key);
            key.starts_with(prefix) && rows.next().is_some()
        })?;
        match next.filter(|key| key.starts_with(prefix)) {
            Some(next) => *from = next,
            None => _ = self.unscanned.pop(),
        }
        if self.unscanned.is_empty() {
            self.scanned_tags = generation.tags.load(Ordering::Relaxed);
            generation.is_complete.store(true, Ordering::Release);
        }
        Ok(())
    }

    fn start(&mut self) -> Result<(), LedgerError> {
        let tags = self.estimate_tags()?.max(self.scanned_tags).max(MIN_TAGS);
        // The old filter is freed first.
        self.generation = None;
        self.store.filter.replace(None);
        let bloom = AtomicBloomFilter::with_num_bits(tags * BITS_PER_TAG).hashes(HASHES);
        self.generation = Some(Arc::new(Generation {
            bloom,
            tags: 0.into(),
            is_complete: false.into(),
        }));
        self.store.filter.replace(self.generation.clone());
        let whole = COLUMNS.map(|column| (column, &[][..]));
        let rare = RARE_ROWS.map(|kind| (Column::Retention, kind.prefix()));
        let ranges = whole.into_iter().chain(rare);
        self.unscanned = ranges
            .map(|(column, prefix)| (column, prefix, prefix.to_vec()))
            .collect();
        Ok(())
    }

    /// Tags are uniformly random, so those with one first byte are a 256th of all.
    fn estimate_tags(&self) -> Result<usize, LedgerError> {
        const FIRST: &[u8] = &[0xa7];
        let mut sample = BTreeSet::new();
        for column in COLUMNS {
            self.store.scan_keys(column, FIRST, |key| {
                let is_sampled = key.starts_with(FIRST);
                if is_sampled {
                    sample.extend(hash(column, key));
                }
                is_sampled
            })?;
        }
        Ok(sample.len() * 256)
    }
}

impl Store {
    /// Whether a tag certainly has no row in `decisions` or `local`. It may still have evidence.
    pub fn lacks_tag(&self, tag: SubjectTag) -> bool {
        self.preview.is_none() && self.filter.excludes(Column::Decisions, &tag.0)
    }

    /// Visits keys from `from` on, and returns the one for which `visit` returns `false`.
    fn scan_keys(
        &self,
        column: Column,
        from: &[u8],
        mut visit: impl FnMut(&[u8]) -> bool,
    ) -> Result<Option<Vec<u8>>, LedgerError> {
        let mut options = ReadOptions::default();
        options.fill_cache(false);
        let mut rows = self.db.raw_iterator_cf_opt(self.handle(column), options);
        rows.seek(from);
        while rows.key().is_some_and(&mut visit) {
            rows.next();
        }
        rows.status().map_err(fault)?;
        Ok(rows.key().map(<[u8]>::to_vec))
    }
}

/// `None` for rows that the filter does not cover. Tags are hashes already, so little mixing is needed.
fn hash(column: Column, key: &[u8]) -> Option<u64> {
    let name = match column {
        Column::Retention => RARE_ROWS
            .iter()
            .find_map(|it| key.strip_prefix(it.prefix()))?,
        _ if COLUMNS.contains(&column) => key,
        _ => return None,
    };

    let tag = SubjectTag::from_slice(name)?;
    let words = tag
        .0
        .as_chunks()
        .0
        .iter()
        .map(|word| u64::from_le_bytes(*word));
    Some(words.fold(0, |hash: u64, word| {
        (hash.rotate_left(29) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15)
    }))
}

#[cfg(test)]
mod tests;
