//! What people do about single borrowers, and how decisions are explained and proven.

mod audit;
mod console;
mod decision;
mod exempt;
mod explain;
mod export;
mod lift;
mod lookup_log;
mod r#override;
mod queue;
mod report;

use clap::Subcommand;

use crate::cli::block_on;
use crate::exit::Exit;
use crate::output::Output;

/// Commands of reviewers, in the order of `interlock --help`.
#[derive(Debug, Subcommand)]
pub(crate) enum ReviewerCommand {
    Console(console::Console),
    Explain(explain::Explain),
    /// List, confirm or refuse measures that are awaiting approval.
    #[command(subcommand)]
    Review(queue::ReviewCommand),
    Exempt(exempt::Exempt),
    Override(r#override::Override),
    Lift(lift::Lift),
    Audit(audit::Audit),
    LookupLog(lookup_log::LookupLog),
    /// Export or verify the proof of a decision.
    #[command(subcommand)]
    Decision(decision::DecisionCommand),
    /// Export decisions, flags or the audit log as CSV or JSON Lines.
    #[command(subcommand)]
    Export(export::ExportCommand),
    /// Write a printable report on a borrower or a month.
    #[command(subcommand)]
    Report(report::ReportCommand),
}

impl ReviewerCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Console(command) => command.run(output),
            Self::Explain(command) => block_on(command.run(output)),
            Self::Review(command) => block_on(command.run(output)),
            Self::Exempt(command) => block_on(command.run(output)),
            Self::Override(command) => block_on(command.run(output)),
            Self::Lift(command) => block_on(command.run(output)),
            Self::Audit(command) => block_on(command.run(output)),
            Self::LookupLog(command) => block_on(command.run(output)),
            Self::Decision(command) => block_on(command.run(output)),
            Self::Export(command) => block_on(command.run(output)),
            Self::Report(command) => block_on(command.run(output)),
        }
    }
}
