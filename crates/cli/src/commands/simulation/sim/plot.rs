//! `interlock sim plot`: plots of results. A build without the feature `plots` knows the command and says
//! what it lacks.

#[cfg(feature = "plots")]
mod draw;

use std::path::PathBuf;

use clap::Args;
#[cfg(not(feature = "plots"))]
use interlock_admin::exit::{Exit, Failure};

use super::columns::column_name;
#[cfg(not(feature = "plots"))]
use crate::output::Output;

/// Plot results as SVG files in their directory. For a run: locks over time and lags, or the amount
/// lent in scenarios with loan applications. For a sweep: the phase diagram and frontier.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock sim run herding --reps 20 --out herding && interlock sim plot herding
  interlock sim plot sweep --column persons_locked_elsewhere")]
pub(crate) struct Plot {
    /// A directory written by `sim run --out` or `sim sweep --out`.
    #[arg(value_name = "DIR")]
    directory: PathBuf,
    /// The column to show in the phase diagram. Its default is in docs/reference/scenarios.md#what-a-sweep-weighs.
    #[arg(long, value_name = "COLUMN", value_parser = column_name)]
    column: Option<String>,
    /// The frontier's benefit column. Its default is in docs/reference/scenarios.md#what-a-sweep-weighs.
    #[arg(long, value_name = "COLUMN", value_parser = column_name)]
    contained: Option<String>,
    /// The frontier's cost column. Its default is in docs/reference/scenarios.md#what-a-sweep-weighs.
    #[arg(long, value_name = "COLUMN", value_parser = column_name)]
    wrongful: Option<String>,
}

#[cfg(not(feature = "plots"))]
impl Plot {
    #[expect(
        clippy::unused_self,
        reason = "the signature is that of a build with plots"
    )]
    pub(super) fn run(self, _: &mut Output) -> anyhow::Result<Exit> {
        let missing = "this build cannot draw plots; to have them, build with \
                       `cargo build --release -p interlock-cli --features plots`";
        Err(Failure::new(Exit::Failed, missing).into())
    }
}
