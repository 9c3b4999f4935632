//! `interlock events`: event files, and what is done with them.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use interlock_admin::exit::Exit;
use interlock_admin::file::read_bytes;
use interlock_record::MemberId;
use interlock_sim::delinquency;
use interlock_sim::events::to_csv;
use interlock_sim::population::{self, Population};

use super::{evaluate, replay};
use crate::cli::block_on;
use crate::output::Output;
use crate::times::{self, TypedTime};

/// What can be done with event files.
#[derive(Debug, Subcommand)]
pub(crate) enum EventsCommand {
    Generate(Generate),
    Delinquency(Delinquency),
    Evaluate(evaluate::Evaluate),
    Replay(replay::Replay),
}

/// Generate synthetic borrowers and the events that lenders report about them.
///
/// Out of 1,000 borrowers, about 800 are reliable (one in ten of them misses an instalment), 120
/// are in financial difficulty (overdue at one lender after another), 50 stack loans within days,
/// 20 commit fraud that two to four lenders detect, and 10 are flagged in error by one lender,
/// which withdraws the flag days later.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock events generate --borrowers 2000 --lender lender-1 --lender lender-2 >events.csv")]
pub(crate) struct Generate {
    /// Random seed; the same seed gives the same events.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Number of borrowers.
    #[arg(long, default_value_t = 1_000)]
    borrowers: u32,
    /// A lender; may be repeated.
    #[arg(long = "lender", value_name = "ID", required = true)]
    lenders: Vec<MemberId>,
    /// Start time, such as 180d (ago) or 2026-01-01; the events span about six months.
    #[arg(long = "since", value_name = "TIME", default_value = "2026-01-01T00:00:00Z", value_parser = times::since)]
    start: TypedTime,
}

/// Generate flags and cures from a table of card accounts with monthly payment status.
///
/// The table is CSV (optionally gzipped) or XLSX. Its columns are borrower, limit, one per month
/// (-2 unused, -1 paid in full, 0 revolving, 1 to 8 months overdue), and whether the account later
/// defaulted. Overdue months become flags and payments become cures. The seed determines which
/// lenders each borrower has.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock events delinquency accounts.csv.gz --lender lender-1 --lender lender-2 >events.csv")]
pub(crate) struct Delinquency {
    /// The table; - reads stdin.
    #[arg(value_name = "FILE")]
    table: PathBuf,
    /// Random seed; the same seed assigns the same lenders.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// A lender; may be repeated.
    #[arg(long = "lender", value_name = "ID", required = true)]
    lenders: Vec<MemberId>,
}

impl EventsCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let events = match self {
            Self::Evaluate(command) => return command.run(output),
            Self::Replay(command) => return block_on(command.run(output)),
            Self::Generate(command) => population::events(&Population {
                seed: command.seed,
                borrowers: command.borrowers,
                lenders: command.lenders.iter().map(ToString::to_string).collect(),
                start: command.start.without_node()?.time(),
            }),
            Self::Delinquency(command) => {
                let lenders: Vec<String> =
                    command.lenders.iter().map(ToString::to_string).collect();
                let file = command.table.display().to_string();
                delinquency::events(&file, read_bytes(&command.table)?, &lenders, command.seed)?
            }
        };
        let text = to_csv(events);
        let mut lines = text.lines();
        let header: Vec<&str> = lines.next().unwrap_or_default().split(',').collect();
        if !output.is_json() {
            output.line(text.trim_end())?;
            return Ok(Exit::Done);
        }
        for line in lines {
            let fields = header.iter().copied().zip(line.split(','));
            let object: serde_json::Map<String, serde_json::Value> = fields
                .filter(|(_, value)| !value.is_empty())
                .map(|(name, value)| (name.to_owned(), value.into()))
                .collect();
            output.json(&object)?;
        }
        Ok(Exit::Done)
    }
}
