//! The command: so many faults of each kind, in one consortium after the other, and a summary.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context as _, ensure};
use clap::Parser;

use crate::clock::ClockLibrary;
use crate::cluster::deployment::Reads;
use crate::cluster::procedures::Procedure;
use crate::cluster::{self, exceeded_limits};
use crate::consortium::own_directory;
use crate::disk::mount::Mount;
use crate::faults::{Fault, shuffled};
use crate::figures::{Figure, Figures};
use crate::round::{self, Round};

/// The options that do not apply to a cluster.
const SINGLE_NODE: [&str; 6] = [
    "kills",
    "power_cuts",
    "wrong_clocks",
    "full_disks",
    "changed_bytes",
    "callers",
];

/// Five nodes under load, with faults at random moments. What callers saw is held against what every
/// node knows in the end: docs/limits.md#guarantees.
///
/// Prints a table of what was counted. A run that finds something wrong stops there, keeps the nodes'
/// data and logs and the history of all calls, and says how to run it again.
#[derive(Debug, Parser)]
#[command(name = "scripts/torture")]
pub struct Options {
    /// How many processes are killed.
    #[arg(long, value_name = "N", default_value_t = 0)]
    kills: u64,
    /// How many machines lose their power, and with it what was not synced. Needs FUSE: /dev/fuse, and
    /// root or fusermount3.
    #[arg(long, value_name = "N", default_value_t = 0)]
    power_cuts: u64,
    /// How often a clock jumps, or goes at half speed for a while. Needs a C compiler.
    #[arg(long, value_name = "N", default_value_t = 0)]
    wrong_clocks: u64,
    /// How often a disk is full for a second. Needs FUSE.
    #[arg(long, value_name = "N", default_value_t = 0)]
    full_disks: u64,
    /// How often one byte of a file changes while its node is down. The kinds of files take turns.
    #[arg(long, value_name = "N", default_value_t = 0)]
    changed_bytes: u64,
    /// How many faults one consortium sees, before it is checked and the next one is founded.
    #[arg(long, value_name = "N", default_value_t = 50, value_parser = clap::value_parser!(u64).range(1..))]
    round: u64,
    /// How many callers each node has.
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u64).range(1..=64))]
    callers: u64,
    /// Decides what fails when, and what callers write. The same seed gives the same faults in the same
    /// order, but not to the microsecond.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// The last release's program: it founds each consortium, and the members upgrade from it one by one. The
    /// faults happen meanwhile. With --cluster, the cluster's nodes upgrade from it.
    #[arg(long, value_name = "PROGRAM")]
    upgrade_from: Option<PathBuf>,
    /// Runs one member as three nodes on PostgreSQL and behind HAProxy, through so many faults of the nodes, their
    /// links and the database, and then through rotations and a restore. Needs the packages postgresql and haproxy.
    #[arg(long, value_name = "N", num_args = 0..=1, default_missing_value = "200", conflicts_with_all = SINGLE_NODE)]
    cluster: Option<u64>,
    /// With --cluster: the program that the other members run. Default: that of --upgrade-from, else
    /// interlock-bec0c64f in the directory `INTERLOCK_RELEASED` if that is set, else the program under test.
    #[arg(long, value_name = "PROGRAM", requires = "cluster")]
    peers: Option<PathBuf>,
    /// With --cluster: the nodes' setting `reads`. With `local` the run must fail, which tests the checks.
    #[arg(long, value_enum, default_value = "linearizable", requires = "cluster")]
    reads: Reads,
    /// Where the nodes live. Default: a new temporary directory. What went well is removed.
    #[arg(long)]
    dir: Option<PathBuf>,
    /// The program under test.
    #[arg(long, hide = true)]
    program: PathBuf,
}

/// Runs the command.
///
/// # Errors
/// When the options make no sense, or a consortium cannot be founded.
pub async fn run(options: &Options) -> anyhow::Result<ExitCode> {
    let program = options
        .program
        .canonicalize()
        .context("the program is not there")?;
    let upgrade_from = options
        .upgrade_from
        .as_ref()
        .map(|program| program.canonicalize());
    let upgrade_from = upgrade_from
        .transpose()
        .context("the released program is not there")?;
    let dir = match &options.dir {
        Some(dir) => own_directory(dir)?,
        None => tempfile::Builder::new()
            .prefix("torture-")
            .tempdir()?
            .keep(),
    };
    if let Some(faults) = options.cluster {
        return run_cluster(options, faults, &program, upgrade_from.as_deref(), &dir).await;
    }

    let mut counts = [
        (Fault::Kill, options.kills),
        (Fault::PowerCut, options.power_cuts),
        (Fault::WrongClock, options.wrong_clocks),
        (Fault::FullDisk, options.full_disks),
        (Fault::ChangedByte, options.changed_bytes),
    ];
    let left_out = leave_out_what_cannot_be(&mut counts, &dir);
    let rounds = counts
        .iter()
        .map(|(_, count)| count)
        .sum::<u64>()
        .div_ceil(options.round);
    let rounds = rounds.max(u64::from(upgrade_from.is_some()));
    ensure!(
        rounds > 0,
        "no faults to inject: see scripts/torture --help"
    );

    let mut total = Figures::default();
    for number in 0..rounds {
        // Its part of each count.
        let part = |count: u64| count * (number + 1) / rounds - count * number / rounds;
        let counts = counts.map(|(fault, count)| (fault, part(count)));
        let seed = options.seed + number;
        let dir = own_directory(&dir.join(format!("seed-{seed}")))?;
        let faults = shuffled(seed, &counts);
        let program = program.clone();
        let upgrade_from = upgrade_from.clone();
        let round = Round {
            seed,
            callers: options.callers,
            faults,
            program,
            upgrade_from,
            dir,
        };

        let (figures, wrong) = round::run(&round).await?;
        total.add_all(&figures);
        total.add(Figure::Wrong, wrong.len() as u64);
        if !wrong.is_empty() {
            eprintln!("{}", round.report(&wrong));
            println!("{}", total.table());
            return Ok(ExitCode::FAILURE);
        }

        let faults = round.faults.len();
        let seconds = figures.of(Figure::Seconds);
        eprintln!(
            "{}/{rounds}: seed {seed}, {faults} faults, {seconds} s, nothing wrong",
            number + 1
        );
        std::fs::remove_dir_all(&round.dir)?;
    }

    println!("{}", total.table());
    for what in left_out {
        println!("SKIPPED: {what}");
    }
    // It stays where it has something in it that is not ours.
    let _ = std::fs::remove_dir(&dir);
    Ok(ExitCode::SUCCESS)
}

async fn run_cluster(
    options: &Options,
    faults: u64,
    program: &Path,
    upgrade_from: Option<&Path>,
    dir: &Path,
) -> anyhow::Result<ExitCode> {
    let rounds = faults
        .div_ceil(options.round)
        .max(u64::from(upgrade_from.is_some()));
    ensure!(
        rounds > 0,
        "no faults to inject: see scripts/torture --help"
    );

    let released = std::env::var_os("INTERLOCK_RELEASED").filter(|it| !it.is_empty());
    let released = released.map(|it| Path::new(&it).join("interlock-bec0c64f"));
    let peers = options
        .peers
        .as_deref()
        .or(upgrade_from)
        .or(released.as_deref());
    let peers = peers.map(Path::canonicalize).transpose();
    let peers = peers.context("the released program is not there")?;
    eprintln!(
        "the other members run {}",
        peers.as_deref().unwrap_or(program).display()
    );

    let mut total = Figures::default();
    for number in 0..rounds {
        let seed = options.seed + number;
        let round = cluster::Round {
            seed,
            faults: usize::try_from(faults * (number + 1) / rounds - faults * number / rounds)?,
            procedures: &Procedure::ALL,
            reads: options.reads,
            program: program.to_owned(),
            peers: peers.clone(),
            upgrade_from: upgrade_from.map(Path::to_owned),
            dir: own_directory(&dir.join(format!("seed-{seed}")))?,
        };

        let (figures, mut wrong) = round.run().await?;
        wrong.extend(exceeded_limits(&figures));
        total.add_all(&figures);
        total.add(Figure::Wrong, wrong.len() as u64);
        if !wrong.is_empty() {
            eprintln!("{}", round.report(&wrong));
            println!("{}", total.table());
            return Ok(ExitCode::FAILURE);
        }

        let faults = round.faults;
        let seconds = figures.of(Figure::Seconds);
        eprintln!(
            "{}/{rounds}: seed {seed}, {faults} faults, {seconds} s, nothing wrong",
            number + 1
        );
        std::fs::remove_dir_all(&round.dir)?;
    }

    println!("{}", total.table());
    // It stays where it has something in it that is not ours.
    let _ = std::fs::remove_dir(dir);
    Ok(ExitCode::SUCCESS)
}

/// Leaves out faults for which this system lacks the means; says which, and why.
fn leave_out_what_cannot_be(counts: &mut [(Fault, u64)], dir: &Path) -> Vec<String> {
    let mut left_out = Vec::new();
    let mut disks = None;
    let mut clocks = None;
    for (fault, count) in counts.iter_mut().filter(|(_, count)| *count > 0) {
        let means = if fault.needs_own_disk() {
            disks.get_or_insert_with(|| can_mount(dir).context("FUSE cannot mount anything"))
        } else if fault.needs_own_clock() {
            clocks.get_or_insert_with(|| can_compile(dir).context("there is no C compiler"))
        } else {
            continue;
        };
        if let Err(error) = means {
            left_out.push(format!("{} {count}: {error:#}", fault.option()));
            *count = 0;
        }
    }
    for what in &left_out {
        interlock_test_support::skip(what);
    }
    left_out
}

fn can_mount(dir: &Path) -> anyhow::Result<()> {
    let at = own_directory(&dir.join("fuse"))?;
    let mount = Mount::new(&at)?;
    std::fs::write(at.join("file"), "text")?;
    ensure!(
        std::fs::read(at.join("file"))? == b"text",
        "what is written is not there"
    );
    drop(mount);
    Ok(std::fs::remove_dir(at)?)
}

fn can_compile(dir: &Path) -> anyhow::Result<()> {
    let dir = own_directory(&dir.join("clock"))?;
    ClockLibrary::compile(&dir)?;
    Ok(std::fs::remove_dir_all(dir)?)
}
