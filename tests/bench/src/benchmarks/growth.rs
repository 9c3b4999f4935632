//! How the cost of taking in a flag grows: with the members of the consortium, with the flags that its
//! subject has already, and with the subjects in the store.

use std::path::PathBuf;
use std::time::Instant;

use clap::Args;
use interlock_trials::consortium::{Consortium, Shape, feed};

use crate::benchmarks::ingest::Frames;
use crate::harness::measurement::{Case, Schedule, Turn};
use crate::harness::population::{Node, POLICY, SENDERS, Senders};
use crate::harness::samples::Row;
use crate::plots::growth::{Growing, growth};

/// Subjects in the store where it is not their number that grows.
const SUBJECTS: u64 = 20_000;
/// Flags of a record, and of a step.
const BATCH: u64 = 64;
/// How many steps a turn has.
const STEPS: u64 = 100;
/// On so many subjects flags pile up.
const PILES: u64 = 16;

/// How the cost of a flag grows with members, with flags a subject, and with subjects.
#[derive(Debug, Args)]
pub(crate) struct Growth {
    /// How many members; may be repeated.
    #[arg(long = "members", default_values_t = [3, 32, 128, 500])]
    members: Vec<u32>,
    /// How many flags a subject has; may be repeated.
    #[arg(long = "flags", default_values_t = [1, 10, 100, 1_000])]
    flags: Vec<u64>,
    /// How many subjects the store has; may be repeated.
    #[arg(long = "subjects", default_values_t = [100_000, 1_000_000])]
    subjects: Vec<u64>,
    /// Draw it into this file, as SVG.
    #[arg(long, value_name = "FILE")]
    plot: Option<PathBuf>,
    /// A directory for the stores: on a disk, not in memory.
    #[arg(long, value_name = "DIR")]
    directory: PathBuf,
}

impl Growth {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let mut rows = Vec::new();
        let by_members = self.by_members(schedule, &mut rows).await?;
        let by_flags = self.by_flags(schedule, &mut rows).await?;
        let by_subjects = self.by_subjects(schedule, &mut rows).await?;
        if let Some(file) = &self.plot {
            let curves = [
                Growing {
                    what: "members of the consortium",
                    costs: by_members,
                },
                Growing {
                    what: "flags on the subject",
                    costs: by_flags,
                },
                Growing {
                    what: "subjects in the store",
                    costs: by_subjects,
                },
            ];
            std::fs::write(file, growth(&curves)?)?;
        }
        Ok(rows)
    }

    async fn by_members(&self, schedule: Schedule, rows: &mut Vec<Row>) -> anyhow::Result<Curve> {
        let consortia: Vec<_> = self
            .members
            .iter()
            .map(|members| consortium(*members))
            .collect();
        let mut loads = Vec::new();
        for (members, consortium) in self.members.iter().zip(&consortia) {
            let mut load = Load::open(
                consortium,
                self.directory.join(format!("members-{members}")),
            )?;
            load.node.fill(&mut load.senders, SUBJECTS)?;
            loads.push(load);
        }
        let flags = loads.iter_mut().map(|load| load.flags(SUBJECTS)).collect();
        let flags = schedule.compare_all(flags).await?;
        let seen = schedule
            .compare_all(loads.iter_mut().map(Load::seen).collect())
            .await?;
        let mut curve = Vec::new();
        for ((members, flags), seen) in self.members.iter().zip(flags).zip(seen) {
            let cost = flags.micros(format!("{members} members"), "us/flag");
            curve.push((f64::from(*members), cost.value()));
            rows.extend([cost, seen.millis("  what all have seen", "ms/min")]);
        }
        Ok(curve)
    }

    async fn by_flags(&self, schedule: Schedule, rows: &mut Vec<Row>) -> anyhow::Result<Curve> {
        let consortium = consortium(SENDERS + 1);
        let mut cases = Vec::new();
        for &flags in &self.flags {
            let load = Load::open(&consortium, self.directory.join(format!("flags-{flags}")))?;
            cases.push(load.piles(flags));
        }
        let mut curve = Vec::new();
        for (flags, measured) in self.flags.iter().zip(schedule.compare_all(cases).await?) {
            let cost = measured.micros(format!("{flags} flags on the subject"), "us/flag");
            curve.push((*flags as f64, cost.value()));
            rows.push(cost);
        }
        Ok(curve)
    }

    /// One store grows, so its sizes cannot take turns.
    async fn by_subjects(&self, schedule: Schedule, rows: &mut Vec<Row>) -> anyhow::Result<Curve> {
        let consortium = consortium(SENDERS + 1);
        let mut load = Load::open(&consortium, self.directory.join("subjects"))?;
        let mut curve = Vec::new();
        let mut known = 0;
        for &subjects in &self.subjects {
            load.node.fill_up(&mut load.senders, known, subjects)?;
            known = subjects;
            let [measured] = schedule.compare([load.flags(subjects)]).await?;
            let cost = measured.micros(format!("{subjects} subjects"), "us/flag");
            curve.push((subjects as f64, cost.value()));
            rows.push(cost);
        }
        Ok(curve)
    }
}

/// Microseconds per flag, by the size of what grows.
type Curve = Vec<(f64, f64)>;

fn consortium(members: u32) -> Consortium {
    Consortium::new(&Shape {
        members,
        policy: POLICY,
        ..Shape::default()
    })
}

/// A replica and the members that send to it. Turns have a fixed size, because a longer one would
/// change what is measured.
struct Load<'a> {
    consortium: &'a Consortium,
    senders: Senders<'a>,
    node: Node,
    path: PathBuf,
}

impl<'a> Load<'a> {
    fn open(consortium: &'a Consortium, path: PathBuf) -> anyhow::Result<Self> {
        let node = Node::open(consortium, &path)?;
        Ok(Self {
            consortium,
            senders: Senders::new(consortium),
            node,
            path,
        })
    }

    /// Flags through the node's own pipeline, half of them on the `known` subjects.
    fn flags(&mut self, known: u64) -> Case<'_> {
        Case::new(async move |_| {
            let steps: Vec<Frames> = (0..STEPS)
                .map(|_| Ok(vec![self.senders.any(BATCH, known)?.signed().encode()]))
                .collect::<anyhow::Result<_>>()?;
            let disk = self
                .node
                .disk(&self.path.with_extension("last-signed"), feed(0, 1))?;
            let took = self
                .node
                .ingest(&self.consortium.charter, disk, steps, None)
                .await?;
            Ok(Turn::of(STEPS * BATCH, took))
        })
    }

    /// One minute's acknowledgements from all members.
    fn seen(&mut self) -> Case<'_> {
        Case::new(async move |_| {
            let others = 1..self.consortium.charter.members.len();
            let minute: Vec<_> = others
                .map(|_| self.senders.seen())
                .collect::<anyhow::Result<_>>()?;
            let begun = Instant::now();
            minute
                .into_iter()
                .try_for_each(|seen| self.node.take(vec![seen]))?;
            Ok(Turn::of(1, begun.elapsed()))
        })
    }

    /// Flags on subjects that have about `flags` each, other subjects in each turn.
    fn piles(mut self, flags: u64) -> Case<'a> {
        let mut first = 0;
        Case::new(async move |_| {
            first += PILES;
            let mut add = |_| self.node.take(vec![self.senders.record(PILES, first)?]);
            (1..flags).try_for_each(&mut add)?;
            let records = (flags / 10).clamp(1, 20);
            let begun = Instant::now();
            (0..records).try_for_each(&mut add)?;
            Ok(Turn::of(records * PILES, begun.elapsed()))
        })
    }
}
