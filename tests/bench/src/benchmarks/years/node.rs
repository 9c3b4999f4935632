//! The node under test: one replica that runs for all the years, its store, and what is measured on them.

use std::collections::BTreeMap;
use std::hint::black_box;
use std::path::{Path, PathBuf};

use anyhow::ensure;
use interlock_engine::ledger::{Column, Ledger as _, PENDING_ERASURES, decision_of};
use interlock_engine::local::{LocalSettings, RetentionSettings};
use interlock_engine::replica::{Effect, Input, Replica, Seed, SigningPrecondition};
use interlock_node::storage::destroyer::{Scope, destroy};
use interlock_record::{SubjectTag, Time};
use interlock_store::{ContentKeys, DEFAULT_CACHE_BYTES, Store};
use interlock_trials::consortium::{Consortium, feed};
use rustix::time::{ClockId, clock_gettime};

use super::load::RETENTION;
use super::median;
use crate::harness::cpu::{proc_value, resident_bytes};

/// Table files and the block cache are this many times smaller than a node's, so that a store of a
/// hundred megabytes has the files and levels of one with several gigabytes.
const SCALE: usize = 64;
/// RocksDB's size of a table file.
const TABLE_BYTES: usize = 64 * 1_024 * 1_024;
/// How often a start, and a pass of look-ups, is measured for one sample.
const REPETITIONS: usize = 5;

/// The state of the node at the end of a day. Times are CPU seconds.
pub(super) struct Sample {
    /// The bytes of each column's table files, in the order of [`Column::ALL`].
    pub columns: Vec<u64>,
    pub content_keys: u64,
    /// The resident bytes of the process.
    pub memory: u64,
    /// Opening the store, the content keys and a replica.
    pub start: f64,
    /// Reading one borrower's decision.
    pub lookup: f64,
    /// A day's steps and commits.
    pub writer: f64,
    /// The bytes that a day's purge writes in the store, without the content keys.
    pub rewritten: f64,
    pub statements: u64,
    pub records: u64,
}

impl Sample {
    pub(super) fn disk(&self) -> u64 {
        self.columns.iter().sum::<u64>() + self.content_keys
    }
}

pub(super) struct Node<'a> {
    consortium: &'a Consortium,
    directory: PathBuf,
    pub store: Store,
    keys: ContentKeys,
    pub replica: Replica,
    now: Time,
    /// The CPU seconds of all steps since the last sample.
    writer: f64,
    /// The bytes that each of the latest purges has written.
    purges: Vec<f64>,
}

impl<'a> Node<'a> {
    pub(super) fn open(consortium: &'a Consortium, directory: &Path) -> anyhow::Result<Self> {
        let (store, keys, replica) = start(consortium, directory)?;
        store.set_table_size((TABLE_BYTES / SCALE) as u64)?;
        let directory = directory.to_owned();
        let purges = Vec::new();
        Ok(Self {
            consortium,
            directory,
            store,
            keys,
            replica,
            now: Time::MIN,
            writer: 0.0,
            purges,
        })
    }

    /// Takes a step and commits it.
    pub(super) fn step(&mut self, now: Time, inputs: Vec<Input>) -> anyhow::Result<Vec<Effect>> {
        let begun = cpu(ClockId::ThreadCPUTime);
        self.now = now;
        let step = self.replica.step(&self.store, now, inputs)?;
        self.store.commit(&step.changes)?;
        self.writer += cpu(ClockId::ThreadCPUTime) - begun;
        Ok(step.effects)
    }

    /// Ticks until nothing is due.
    pub(super) fn settle(&mut self, now: Time) -> anyhow::Result<()> {
        loop {
            self.step(now, vec![Input::Tick])?;
            let replica = &self.replica;
            let is_busy = replica.is_erasing() || replica.is_trimming() || replica.is_revisiting();
            if !is_busy && replica.next_due(&self.store)?.is_none_or(|due| due > now) {
                return Ok(());
            }
        }
    }

    pub(super) fn purge(&mut self) -> anyhow::Result<()> {
        let written = || proc_value("/proc/self/io", "wchar:");
        let keys = || tables(&self.directory.join("content-keys"));
        let before = written()?;
        let old_keys = keys()?;
        let report = destroy(&self.store, &self.keys, Scope::Queued)?;
        let new_keys = keys()?
            .into_iter()
            .filter(|(path, _)| !old_keys.contains_key(path));
        let new_keys: u64 = new_keys.map(|(_, bytes)| bytes).sum();
        self.purges
            .push((written()? - before).saturating_sub(new_keys) as f64);
        self.step(self.now, report.into_iter().collect()).map(drop)
    }

    pub(super) fn forget_purges(&mut self) {
        self.purges.clear();
    }

    /// Makes a backup, so that there are content keys to destroy.
    pub(super) fn back_up(&self) -> anyhow::Result<()> {
        self.store
            .back_up(&self.keys, self.now, &mut std::io::sink())?;
        Ok(())
    }

    /// Measures the node, `days` after the last sample. The store is reopened, but the replica runs on, so
    /// that whatever it accumulates shows.
    pub(super) fn sample(
        self,
        days: u16,
        borrowers: &[SubjectTag],
    ) -> anyhow::Result<(Self, Sample)> {
        let Self {
            consortium,
            directory,
            store,
            keys,
            replica,
            now,
            writer,
            purges,
        } = self;
        let pending = store.prefix(Column::Meta, PENDING_ERASURES)?.len();
        ensure!(
            pending == 0,
            "{pending} erasures are not carried out at the end of the day"
        );

        let memory = resident_bytes(std::process::id())?;
        let lookup = repeat(|| {
            borrowers
                .iter()
                .try_for_each(|tag| decision_of(&store, *tag).map(|it| drop(black_box(it))))?;
            Ok(())
        })?;
        let columns = Column::ALL
            .iter()
            .map(|column| Ok(store.table_sizes(*column)?.0));
        let columns = columns.collect::<anyhow::Result<_>>()?;
        drop((store, keys));

        let counters = replica.counters();
        let sample = Sample {
            columns,
            content_keys: tables(&directory.join("content-keys"))?.values().sum(),
            memory,
            start: repeat(|| start(consortium, &directory))?,
            lookup: lookup / borrowers.len() as f64,
            writer: writer / f64::from(days),
            rewritten: median(purges),
            statements: counters.statements,
            records: counters.arrivals,
        };
        Ok((
            Self {
                replica,
                now,
                ..Self::open(consortium, &directory)?
            },
            sample,
        ))
    }
}

/// Opens what a node opens when it starts.
fn start(
    consortium: &Consortium,
    directory: &Path,
) -> anyhow::Result<(Store, ContentKeys, Replica)> {
    let store =
        Store::open_with_cache(&directory.join("data"), [1; 8], DEFAULT_CACHE_BYTES / SCALE)?;
    let keys = ContentKeys::open(&directory.join("content-keys"))?;
    let start = SigningPrecondition::Forced {
        reason: "a benchmark".to_owned(),
        last_signed: None,
    };
    let retention = RetentionSettings {
        journal: Some(RETENTION),
        idempotency_keys: Some(RETENTION),
    };
    let mut replica = Replica::open(&store, consortium.opening(feed(0, 1), start))?
        .with_settings(
            &store,
            LocalSettings {
                retention,
                ..LocalSettings::default()
            },
        )?
        .without_clock_check();
    replica.set_seed(Seed::new([1; 32]));
    Ok((store, keys, replica))
}

/// The median CPU seconds of `run`, on all threads.
fn repeat<T>(mut run: impl FnMut() -> anyhow::Result<T>) -> anyhow::Result<f64> {
    let mut times = Vec::new();
    for _ in 0..REPETITIONS {
        let begun = cpu(ClockId::ProcessCPUTime);
        let _kept = run()?;
        times.push(cpu(ClockId::ProcessCPUTime) - begun);
    }
    Ok(median(times))
}

fn cpu(clock: ClockId) -> f64 {
    let time = clock_gettime(clock);
    time.tv_sec as f64 + time.tv_nsec as f64 / 1e9
}

/// The sizes of the table files in a directory.
fn tables(directory: &Path) -> anyhow::Result<BTreeMap<PathBuf, u64>> {
    let mut tables = BTreeMap::new();
    for entry in std::fs::read_dir(directory)? {
        let path = entry?.path();
        // A compaction may delete one meanwhile.
        if let Ok(metadata) = path.metadata()
            && path.extension().is_some_and(|it| it == "sst")
        {
            tables.insert(path, metadata.len());
        }
    }
    Ok(tables)
}
