//! `interlock policy`: a policy tried without a network.

mod backtest;
mod check;
mod eval;
mod preview;
pub(in crate::commands) mod show;
mod test;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::output::Output;
pub(crate) use eval::schedule;

/// What can be tried.
#[derive(Debug, Subcommand)]
pub(crate) enum PolicyCommand {
    Check(check::Check),
    Eval(eval::Eval),
    Test(test::Test),
    Backtest(backtest::BacktestCommand),
    Preview(preview::Preview),
    Show(show::Show),
}

impl PolicyCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Check(check) => check.run(output),
            Self::Eval(eval) => eval.run(output),
            Self::Test(test) => test.run(output),
            Self::Backtest(backtest) => backtest.run(output),
            Self::Preview(preview) => crate::cli::block_on(preview.run(output)),
            Self::Show(show) => show.run(output),
        }
    }
}
