//! The options that accept a version which would otherwise be refused.

use clap::Args;
use interlock_admin::charter::{Late, Outdated};

/// Whether a version may be signed or applied although its time has come.
#[derive(Debug, Clone, Copy, Args)]
pub(super) struct LateArgs {
    /// Proceed even though `effective_from` has passed: nodes then recompute all decisions made
    /// since. Not needed for an admission that changes no past decision.
    #[arg(long)]
    late: bool,
}

impl From<LateArgs> for Late {
    fn from(args: LateArgs) -> Self {
        if args.late {
            Self::Accepted
        } else {
            Self::Refused
        }
    }
}

/// Whether members may be left behind.
#[derive(Debug, Clone, Copy, Args)]
pub(super) struct OutdatedArgs {
    /// Raise the rules version even if some members do not support it, or their support is unknown.
    /// Until they upgrade, they reject all records created under this version.
    /// Also skips the check of the counter.
    #[arg(long)]
    allow_outdated: bool,
}

impl From<OutdatedArgs> for Outdated {
    fn from(args: OutdatedArgs) -> Self {
        if args.allow_outdated {
            Self::Accepted
        } else {
            Self::Refused
        }
    }
}
