//! Statements from other members: verified, chained, decided, and committed with one fsync per batch.
//! Their notice timers fire within the turn. The floor verifies the same records and appends each as one row.
//!
//! What a socket costs is not in it: frames are decoded from bytes in memory. As in the node, one
//! thread verifies, one decides, and one writes: the last two are the node's own code.

use std::cell::Cell;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use clap::Args;
use interlock_engine::ledger::Column;
use interlock_engine::replica::Input;
use interlock_node::custody::last_commit::LastCommitFile;
use interlock_node::custody::last_signed::LastSigned;
use interlock_node::writer::Progress;
use interlock_node::writer::commit::{self, StoreDisk};
use interlock_node::writer::meters::WriterMeters;
use interlock_node_transport::system::clock::Clock;
use interlock_record::{
    ConsortiumId, FeedId, SignedRecord, Time, VerifiedRecord, peek_header, verify,
};
use interlock_rules::charter::Charter;
use interlock_store::Store;
use interlock_trials::consortium::{Consortium, Shape, feed};
use tokio_util::sync::CancellationToken;

use crate::harness::cpu::Processes;
use crate::harness::measurement::{Budget, Case, Schedule, Turn};
use crate::harness::population::{NOTICE_DELAY, Node, POLICY, SENDERS, Senders, came, time_of};
use crate::harness::samples::Row;

/// How many batches wait between the thread that verifies and the one that writes.
const UNDER_WAY: usize = 4;
/// Records are signed before a turn, as many as the last turn's rate suggests. These limit the
/// guess for the first turn.
const FIRST_RATE: u64 = 50_000;
const FIRST_BATCHES_PER_SECOND: u64 = 3_000;

/// Statements that come from other members, a second.
#[derive(Debug, Args)]
pub(crate) struct Ingest {
    /// How many subjects the store has beforehand.
    #[arg(long, default_value_t = 1_000_000)]
    subjects: u64,
    /// How many statements a batch has; may be repeated.
    #[arg(long = "batch", default_values_t = [1, 16, 256], value_parser = clap::value_parser!(u64).range(1..=256))]
    batches: Vec<u64>,
    /// A directory for the stores: on a disk, not in memory.
    #[arg(long, value_name = "DIR")]
    directory: PathBuf,
}

impl Ingest {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let consortium = Consortium::new(&Shape {
            members: SENDERS + 1,
            policy: POLICY,
            ..Shape::default()
        });
        let mut senders = Senders::new(&consortium);
        let mut node = Node::open(&consortium, &self.directory.join("store"))?;

        let begun = Instant::now();
        node.fill(&mut senders, self.subjects)?;
        let disk = node.disk(&self.directory.join("last-signed"), feed(0, 1))?;
        let last = vec![vec![senders.any(1, 0)?.signed().encode()]];
        node.ingest(
            &consortium.charter,
            disk,
            last,
            Some(senders.wait(NOTICE_DELAY)?),
        )
        .await?;
        eprintln!(
            "{} subjects in {:.1} s",
            self.subjects,
            begun.elapsed().as_secs_f64()
        );

        let mut rows = Vec::new();
        for &size in &self.batches {
            let floor_store = Store::open(&self.directory.join(format!("floor-{size}")), [2; 8])?;
            // What a turn of ingest leaves for the floor's next turn.
            let same = Cell::new(Vec::new());
            let mut rate = (FIRST_BATCHES_PER_SECOND * size).min(FIRST_RATE) as f64;
            let ingest = Case::new(async |budget: Budget| {
                let count = budget.operations_at(rate).div_ceil(size);
                let steps: Vec<Frames> = (0..count)
                    .map(|_| Ok(vec![senders.any(size, self.subjects)?.signed().encode()]))
                    .collect::<anyhow::Result<_>>()?;
                let disk = node.disk(&self.directory.join("last-signed"), feed(0, 1))?;
                let copy = steps.clone();
                let before = Processes::own().cpu_time()?;
                let until = Some(senders.wait(NOTICE_DELAY)?);
                let took = node.ingest(&consortium.charter, disk, steps, until).await?;
                same.set(copy);
                let turn = with_cpu_since(before, Turn::of(count * size, took)).await?;
                rate = turn.rate();
                Ok(turn)
            });
            let floor = Case::new(async |_| {
                let steps = same.take();
                let before = Processes::own().cpu_time()?;
                let took = floor(&consortium.charter, &floor_store, &steps)?;
                with_cpu_since(before, Turn::of(steps.len() as u64 * size, took)).await
            });

            let [ingest, floor] = schedule.compare([ingest, floor]).await?;
            let floor = floor.rate("  floor: verifying and appending the records", "flags/s");
            let row = ingest
                .rate(format!("ingest, batches of {size}"), "flags/s")
                .beside(&floor);
            rows.extend([row, floor]);
        }
        Ok(rows)
    }
}

/// Waits for the store's compactions, which belong to this turn, and adds the CPU time.
async fn with_cpu_since(before: Duration, turn: Turn) -> anyhow::Result<Turn> {
    Processes::own().idle().await?;
    Ok(Turn {
        cpu: Some(Processes::own().cpu_time()?.saturating_sub(before)),
        ..turn
    })
}

/// Records as they are sent, those that are taken in one step.
pub(crate) type Frames = Vec<Vec<u8>>;

impl Node {
    /// Where it commits, as a running node does, with the file `last-signed` at this path.
    pub(crate) fn disk(&self, last_signed: &Path, feed: FeedId) -> anyhow::Result<StoreDisk> {
        let path = last_signed.with_extension("commit");
        let mut last_commit = LastCommitFile::open(&path, Clock::system())?;
        last_commit.follow(&self.store)?;
        // A full disk fails the commit, instead of making it wait.
        let shutdown = CancellationToken::new();
        shutdown.cancel();
        Ok(StoreDisk {
            store: self.store.clone(),
            last_signed: LastSigned::open(last_signed, feed)?,
            last_commit,
            meters: WriterMeters::default(),
            progress: Progress::default(),
            shutdown,
        })
    }

    /// Accepts the records, and fires the timers up to `until`. Returns the time until all is on disk.
    pub(crate) async fn ingest(
        &mut self,
        charter: &Arc<Charter>,
        disk: StoreDisk,
        steps: Vec<Frames>,
        until: Option<Time>,
    ) -> anyhow::Result<Duration> {
        let before = self.replica.counters().statements;
        let begun = Instant::now();
        let verified = verifying(charter, steps);
        let (mut pipeline, disk) = commit::spawn(self.store.clone(), disk, |()| {})?;

        for records in verified {
            let records = records?;
            pipeline.ready().await?;
            let now = time_of(&records)?;
            let step = self
                .replica
                .step(pipeline.ledger(), now, vec![came(records)])?;
            pipeline.commit(Arc::new(step.changes), None, ()).await?;
        }

        while let Some(now) = until
            && self
                .replica
                .next_due(pipeline.ledger())?
                .is_some_and(|due| due <= now)
        {
            pipeline.ready().await?;
            let step = self
                .replica
                .step(pipeline.ledger(), now, vec![Input::Tick])?;
            pipeline.commit(Arc::new(step.changes), None, ()).await?;
        }

        drop(pipeline);
        disk.await.context("the disk's thread panicked")??;
        let took = begun.elapsed();
        ensure!(
            self.replica.counters().statements > before,
            "expected statements to be taken"
        );
        Ok(took)
    }
}

/// Verifies on a thread of its own.
fn verifying(
    charter: &Arc<Charter>,
    steps: Vec<Frames>,
) -> Receiver<anyhow::Result<Vec<VerifiedRecord>>> {
    let (sender, verified) = sync_channel(UNDER_WAY);
    let charter = charter.clone();
    let id = ConsortiumId(charter.id().0);
    std::thread::spawn(move || {
        for frames in steps {
            let verify_one = |frame: &Vec<u8>| {
                let record = SignedRecord::decode(frame)?;
                let feed = peek_header(&record)?.feed;
                let member = &charter.members[&feed.member];
                let key = member
                    .feeds
                    .get(&feed.number)
                    .context("a feed of the charter")?
                    .key;
                Ok(verify(record, &id, &key)?)
            };
            if sender
                .send(frames.iter().map(verify_one).collect())
                .is_err()
            {
                return;
            }
        }
    });
    verified
}

/// Verifies the records and appends them to a log, in the same batches.
fn floor(charter: &Arc<Charter>, store: &Store, steps: &[Frames]) -> anyhow::Result<Duration> {
    let copy = steps.to_vec();
    let begun = Instant::now();
    for (records, frames) in verifying(charter, copy).into_iter().zip(steps) {
        let key = time_of(&records?)?.micros().to_be_bytes();
        store.apply([(Column::Log, &key[..], Some(&frames.concat()[..]))].into_iter())?;
    }
    Ok(begun.elapsed())
}
