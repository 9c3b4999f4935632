//! What a lending platform's own systems and staff do every day: report, look up, follow.

mod activity;
mod check_answer;
mod check_args;
mod customers;
mod demo;
mod dev;
mod dispute;
mod flag;
mod loan;
mod lookup;
mod watch;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::cli::block_on;
use crate::import::history::ImportsCommand;
use crate::output::Output;

/// Commands of platforms, in the order of `interlock --help`.
#[derive(Debug, Subcommand)]
pub(crate) enum PlatformCommand {
    Demo(demo::Demo),
    Dev(dev::Dev),
    Lookup(lookup::Lookup),
    /// Check applications against those at other lenders, and record loans.
    #[command(subcommand)]
    Activity(activity::ActivityCommand),
    /// Report the state of loans, show it, or check a drawdown.
    #[command(subcommand)]
    Loan(loan::LoanCommand),
    /// Raise, cure, withdraw, erase or list flags, or protect a victim of identity theft.
    #[command(subcommand)]
    Flag(flag::FlagCommand),
    /// Dispute a flag, answer a dispute, or list open disputes.
    #[command(subcommand)]
    Dispute(dispute::DisputeCommand),
    /// Register this platform's customers, so that decisions include its references.
    #[command(subcommand)]
    Customers(customers::CustomersCommand),
    /// List the imports of files, or undo one.
    #[command(subcommand)]
    Imports(ImportsCommand),
    Watch(watch::Watch),
}

impl PlatformCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Demo(command) => command.run(output),
            Self::Dev(command) => command.run(output),
            Self::Lookup(command) => block_on(command.run(output)),
            Self::Activity(command) => block_on(command.run(output)),
            Self::Loan(command) => block_on(command.run(output)),
            Self::Flag(command) => block_on(command.run(output)),
            Self::Dispute(command) => block_on(command.run(output)),
            Self::Customers(command) => block_on(command.run(output)),
            Self::Imports(command) => block_on(command.run(output)),
            Self::Watch(command) => block_on(command.run(output)),
        }
    }
}
