//! The same loads on this program and on the last release, in turns. Each load gets new nodes.

use std::fmt::Write as _;
use std::ops::Range;
use std::path::PathBuf;
use std::time::Instant;

use anyhow::ensure;
use clap::{Args, ValueEnum};
use interlock_test_support::{process, program};

use crate::benchmarks::loans::LoanReports;
use crate::benchmarks::peers::WRITERS;
use crate::harness::api::connect;
use crate::harness::borrowers::{Applicants, Borrower};
use crate::harness::cpu::Processes;
use crate::harness::load::{
    BATCH, BATCH_CALLERS, Flags, IN_FLIGHT, Questions, StreamedLookups, in_force,
};
use crate::harness::measurement::{Case, Measured, Schedule, Turn};
use crate::harness::own_node::{NOTICE_DELAY, Notice, OwnNode, Site, Tcp, found, process_id, set};
use crate::harness::samples::Row;

/// How many flags a borrower with history gets, each for another loan.
const LOANS_PER_BORROWER: u64 = 6;

/// This program beside another.
#[derive(Debug, Args)]
pub(crate) struct ReleaseComparison {
    #[command(flatten)]
    site: Site,
    /// The other program.
    #[arg(long, value_name = "FILE")]
    reference: PathBuf,
    /// The number of flagged borrowers for look-ups and starts, and of rows in each imported file.
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u64).range(1..))]
    subjects: u64,
    /// Measure only this load; may be repeated.
    #[arg(long = "only", value_enum)]
    loads: Vec<Load>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Load {
    Lookups,
    Peppers,
    Customers,
    Flags,
    Batches,
    History,
    Loans,
    Ingest,
    Import,
    Start,
}

impl ReleaseComparison {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let mut rows = Vec::new();
        for &load in if self.loads.is_empty() {
            Load::value_variants()
        } else {
            &self.loads
        } {
            let site = |program: &PathBuf, name| Site {
                interlock: program.clone(),
                directory: self.site.directory.join(name),
            };
            let sites = [
                site(&self.site.interlock, "this"),
                site(&self.reference, "other"),
            ];
            let nodes = [load.start(&sites[0]).await?, load.start(&sites[1]).await?];
            let cases = [
                load.case(&sites[0], &nodes[0], self.subjects).await?,
                load.case(&sites[1], &nodes[1], self.subjects).await?,
            ];
            let [this, other] = schedule.compare(cases).await?;
            let floor = load.row(&other, "  floor: the other program");
            let row = load.row(&this, load.name()).beside(&floor);
            if load == Load::Start {
                rows.extend([row.aim("<= 1"), floor]);
            } else {
                let [cpu, other_cpu] = [this, other].map(|measured| measured.cpu("  CPU time"));
                rows.extend([row, floor, cpu.beside(&other_cpu).aim("<= 1.1")]);
            }
            for (node, site) in nodes.into_iter().zip(sites) {
                check_delivery(&node).await?;
                drop(node);
                std::fs::remove_dir_all(site.directory)?;
            }
        }
        Ok(rows)
    }
}

impl Load {
    const fn name(self) -> &'static str {
        match self {
            Self::Lookups => "streamed look-ups",
            Self::Peppers => "streamed look-ups, two peppers",
            Self::Customers => "streamed look-ups of flagged customers",
            Self::Flags => "flags, 256 callers",
            Self::Batches => "flags in batches",
            Self::History => "flags in batches, six per borrower",
            Self::Loans => "loan reports in batches",
            Self::Ingest => "ingest with timers",
            Self::Import => "customers import",
            Self::Start => "from start to first answer",
        }
    }

    fn row(self, measured: &Measured, name: &str) -> Row {
        match self {
            // The sender limits the rate, so only the receiver's CPU time tells what ingest costs.
            Self::Ingest => measured.rate_by_cpu(name, "/CPU-s"),
            Self::Start => measured.latency(name),
            _ => measured.rate(name, "/s"),
        }
    }

    async fn start(self, site: &Site) -> anyhow::Result<OwnNode> {
        let members = if self == Self::Ingest { 2 } else { 1 };
        let consortium = found(&site.interlock, &site.directory, members, Notice::Short)?;
        if self == Self::Peppers {
            let home = &consortium.nodes[0].home;
            let mut command = program::command(&site.interlock);
            process::run(
                command
                    .args(["key", "generate", "--pepper"])
                    .arg(home.join("pepper-2.key")),
            )?;
            let config = std::fs::read_to_string(home.join("node.toml"))?;
            let both = r#"{ 1 = "pepper.key", 2 = "pepper-2.key" }"#;
            std::fs::write(home.join("node.toml"), set(&config, "pepper", both)?)?;
        }
        OwnNode::start(consortium, Tcp::Plain).await
    }

    async fn case<'a>(
        self,
        site: &'a Site,
        node: &'a OwnNode,
        subjects: u64,
    ) -> anyhow::Result<Case<'a>> {
        let is_single = self == Self::Flags;
        let links = node
            .socket
            .links(if is_single { WRITERS } else { BATCH_CALLERS })
            .await?;
        let each = links.iter().cloned();
        Ok(match self {
            Self::Lookups | Self::Peppers | Self::Customers => {
                node.fill(subjects).await?;
                let mut applicants = Applicants::mixed(subjects);
                if self == Self::Customers {
                    import(site, node, 0..subjects)?;
                    applicants = Applicants::all_flagged(subjects);
                }
                let questions = Questions::new(applicants);
                node.case([StreamedLookups::open(&links[0], questions, IN_FLIGHT).await?])
            }
            Self::Flags => node.flags(&links, 1),
            Self::Batches => node.flags(&links, BATCH),
            Self::History => {
                let callers = each.map(|it| Flags::new(it, BATCH).per_borrower(LOANS_PER_BORROWER));
                node.case(callers).deferring(NOTICE_DELAY)
            }
            Self::Loans => node
                .case(each.map(|it| LoanReports::new(it, BATCH)))
                .deferring(NOTICE_DELAY),
            Self::Ingest => {
                let receiver = Processes::one(process_id(&node.peers()[0])?);
                node.flags(&links[..1], BATCH).served_by(receiver)
            }
            Self::Import => Case::new(async move |_| import(site, node, Borrower::fresh(subjects)))
                .served_by(node.process()),
            Self::Start => {
                node.fill(subjects).await?;
                Case::repeating(async || node.restart().await)
            }
        })
    }
}

/// A feed arrives in order, so a last flag shows that the peers have received all of it.
async fn check_delivery(node: &OwnNode) -> anyhow::Result<()> {
    for peer in node.peers() {
        Flags::new(node.socket.link().await?, 1)
            .raise(0..1, "")
            .await?;
        in_force(connect(&peer.url()).await?, Borrower(0)).await?;
    }
    Ok(())
}

/// Times `customers import` on a file with an identity number and a phone in each row.
fn import(site: &Site, node: &OwnNode, borrowers: Range<u64>) -> anyhow::Result<Turn> {
    let file = node.home().join("customers.csv");
    let count = borrowers.end - borrowers.start;
    let mut text = "reference,id_number,phone\n".to_owned();
    for number in borrowers {
        let id_number = Borrower(number).id_number();
        let serial = number % 100_000_000;
        writeln!(
            text,
            "C-{serial},{id_number},139{:08}",
            (serial + 1) * 7_919 % 100_000_000
        )?;
    }
    std::fs::write(&file, text)?;
    let mut command = program::command(&site.interlock);
    let begun = Instant::now();
    command
        .args([
            "customers",
            "import",
            "--yes",
            "-o",
            "json",
            "--node",
            &node.url(),
        ])
        .arg(file);
    let printed = process::run(&mut command)?;
    let took = begun.elapsed();
    let result: serde_json::Value = serde_json::from_str(&printed)?;
    ensure!(
        result["added"] == count,
        "expected {count} new customers, got {result}"
    );
    Ok(Turn::of(count, took))
}
