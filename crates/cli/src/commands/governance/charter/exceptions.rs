//! The options that accept a version which would otherwise be refused.

use clap::Args;
use interlock_admin::charter::NewerRules;
use interlock_admin::exit::Failure;

/// Whether a version may be signed or applied although its time has come.
#[derive(Debug, Clone, Copy, Args)]
pub(super) struct LateArgs {
    /// Proceed even though `effective_from` has passed: nodes then recompute all decisions made
    /// since. Not needed for an admission that changes no past decision.
    #[arg(long)]
    pub late: bool,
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

impl OutdatedArgs {
    pub(super) fn check(self, newer_rules: Option<&NewerRules>) -> Result<(), Failure> {
        match newer_rules {
            Some(newer) if !self.allow_outdated => newer.check(),
            _ => Ok(()),
        }
    }
}
