//! What people do about single borrowers, and how decisions are explained and proven.

mod audit;
mod console;
mod explain;
mod export;
mod proof;
mod queue;
mod report;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::cli::block_on;
use crate::output::Output;

/// Commands of reviewers, in the order of `interlock --help`.
#[derive(Debug, Subcommand)]
pub(crate) enum ReviewerCommand {
    Console(console::Console),
    Explain(explain::Explain),
    /// Confirm or refuse waiting measures, exempt a borrower, or override a measure.
    #[command(subcommand)]
    Review(queue::ReviewCommand),
    Audit(audit::Audit),
    /// Export or verify the proof of a decision.
    #[command(subcommand)]
    Proof(proof::ProofCommand),
    /// Export decisions, flags, stale loans, checks or the audit log.
    #[command(subcommand)]
    Export(export::ExportCommand),
    /// Write a printable report on a borrower, a month or your results.
    #[command(subcommand)]
    Report(report::ReportCommand),
}

impl ReviewerCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Console(command) => command.run(output),
            Self::Explain(command) => block_on(command.run(output)),
            Self::Review(command) => block_on(command.run(output)),
            Self::Audit(command) => block_on(command.run(output)),
            Self::Proof(command) => block_on(command.run(output)),
            Self::Export(command) => block_on(command.run(output)),
            Self::Report(command) => block_on(command.run(output)),
        }
    }
}
