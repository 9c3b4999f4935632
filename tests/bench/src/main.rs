//! What `scripts/bench` runs: each bench prints what it measured beside the floor that it stands on,
//! measured in the same run.

// Rates and ratios are for people to read.
#![allow(clippy::cast_precision_loss)]

mod benchmarks;
mod harness;
mod plots;

use clap::{CommandFactory as _, FromArgMatches as _, Parser, Subcommand, ValueEnum};

use crate::benchmarks::{
    book, cluster, console, counter, disk, exposure, follow, growth, heal, ingest, loans, lookup,
    members, peers, proof, propagation, raise, release, results, sim, size, start, years,
};
use crate::harness::measurement::Schedule;
use crate::harness::{fill, samples};

/// As in the program.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Benches, most of them against running nodes.
#[derive(Debug, Parser)]
struct Cli {
    /// How results are written.
    #[arg(
        short = 'o',
        long = "output",
        global = true,
        value_enum,
        default_value = "human"
    )]
    format: Format,
    #[command(flatten)]
    schedule: Schedule,
    #[command(subcommand)]
    bench: Bench,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    Human,
    Json,
}

#[derive(Debug, Subcommand)]
enum Bench {
    /// From a flag's acknowledgement at one node to its decision in every node's journal, and how
    /// far apart the nodes put it in force.
    Propagation(propagation::Propagation),
    /// One publication at a time on the disk, without and with `last-signed`; without any node.
    Disk(disk::Disk),
    /// Making and checking a bundle that proves a decision on ten flags; without any node.
    Proof(proof::Proof),
    /// Statements that come from other members, a second; without any node.
    Ingest(ingest::Ingest),
    /// How the cost of a flag grows; without any node.
    Growth(growth::Growth),
    /// Five years of steady load in accelerated time; without any node.
    Years(years::Years),
    /// What statements take on disk.
    Size(size::Size),
    /// A node that has nothing catches up with another.
    Heal(heal::Heal),
    /// A large consortium: absent members, cost per node, acknowledgements and charter versions.
    Members(members::Members),
    /// From starting a node until it answers.
    Start(start::Start),
    /// Flags raised by callers at the same time.
    Raise(raise::Raise),
    /// Applications checked at a counter, beside plain PostgreSQL.
    Counter(counter::Counter),
    /// Overdue loans reported singly and in batches.
    Loans(loans::Loans),
    /// A whole loan book reported every night, in accelerated time.
    Book(book::Book),
    /// The report on a lender's results, over a large loan book.
    Results(results::Results),
    /// The loans at risk in such a book.
    Exposure(exposure::Exposure),
    /// Borrowers looked up by identifier.
    Lookup(lookup::Lookup),
    /// Look-ups and writes beside PostgreSQL, Redis and CrowdSec.
    Peers(peers::Peers),
    /// Look-ups, writes, ingest and an import beside the last release.
    Release(release::ReleaseComparison),
    /// The web console's pages, on a node with many borrowers and a long queue.
    Console(console::Console),
    /// Three nodes on PostgreSQL: takeover times, and throughput beside an embedded node.
    Cluster(cluster::Cluster),
    /// Events to those who follow.
    Follow(follow::Follow),
    /// Puts subjects into the store of a node that does not run: no bench by itself.
    Fill(fill::Fill),
    /// A cascade over ten thousand members by the engine's own rule; without any node.
    Sim(sim::Sim),
}

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let matches = Cli::command().get_matches();
    let Cli {
        format,
        schedule,
        bench,
    } = Cli::from_arg_matches(&matches)?;
    let rows = match bench {
        Bench::Propagation(bench) => bench.run(schedule).await?,
        Bench::Disk(bench) => bench.run(schedule).await?,
        Bench::Proof(bench) => bench.run(schedule).await?,
        Bench::Ingest(bench) => bench.run(schedule).await?,
        Bench::Growth(bench) => bench.run(schedule).await?,
        Bench::Years(bench) => bench.run()?,
        Bench::Size(bench) => bench.run().await?,
        Bench::Heal(bench) => bench.run(schedule).await?,
        Bench::Members(bench) => Box::pin(bench.run()).await?,
        Bench::Start(bench) => bench.run(schedule).await?,
        Bench::Raise(bench) => bench.run(schedule).await?,
        Bench::Loans(bench) => bench.run(schedule).await?,
        Bench::Book(bench) => Box::pin(bench.run(schedule)).await?,
        Bench::Exposure(bench) => Box::pin(bench.run(schedule)).await?,
        Bench::Results(bench) => Box::pin(bench.run(schedule)).await?,
        Bench::Counter(bench) => Box::pin(bench.run(schedule)).await?,
        Bench::Lookup(bench) => bench.run(schedule).await?,
        Bench::Peers(bench) => bench.run(schedule).await?,
        Bench::Release(bench) => Box::pin(bench.run(schedule)).await?,
        Bench::Console(bench) => bench.run(schedule).await?,
        Bench::Cluster(bench) => bench.run(schedule).await?,
        Bench::Follow(bench) => bench.run(schedule).await?,
        Bench::Fill(fill) => return fill.run(),
        Bench::Sim(bench) => bench.run()?,
    };
    match format {
        Format::Human => samples::print_table(&rows),
        Format::Json => samples::print_json(matches.subcommand_name().unwrap_or_default(), &rows),
    }
    Ok(())
}
