//! The options that `activity check` and `loan check` share. Help lists a command's own options between these groups.

use clap::Args;
use interlock_record::{IdType, Measure};

use crate::client::{BorrowerArgs, NodeArgs, PurposeArgs, ReadinessArgs};
use crate::term::term;

/// The person to check.
#[derive(Debug, Args)]
pub(super) struct ApplicantArgs {
    #[command(flatten)]
    pub borrower: BorrowerArgs,
    /// The type of identifier behind the tag; only with --tag.
    #[arg(long, value_name = "TYPE", ignore_case = true, value_parser = term::<IdType>())]
    pub id_type: Option<IdType>,
}

/// The measure that decides the exit code.
#[derive(Debug, Args)]
pub(super) struct ThresholdArgs {
    /// Exit with code 1 if the measure to apply is at least this severe.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    pub at_least: Option<Measure>,
}

/// Which node to ask, and for what.
#[derive(Debug, Args)]
pub(super) struct CheckArgs {
    /// Answer from flags alone if the counter cannot be used. In JSON, "seen" is then null.
    #[arg(long)]
    pub allow_unknown_counts: bool,
    /// Also return scorecard attributes, which need an identity document.
    #[arg(long)]
    pub attributes: bool,
    #[command(flatten)]
    pub why: PurposeArgs,
    #[command(flatten)]
    pub readiness: ReadinessArgs,
    #[command(flatten)]
    pub node: NodeArgs,
}
