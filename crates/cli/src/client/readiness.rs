//! What commands do about an answer from a degraded node.

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_client::view::{FreshnessView, ReadinessView};
use interlock_report::Source;

use crate::exit::say;

#[derive(Debug, Args)]
pub(crate) struct ReadinessArgs {
    /// Exit with code 4 instead of answering with a warning if the node is degraded.
    #[arg(long)]
    require_ready: bool,
}

impl ReadinessArgs {
    /// Warns or fails unless the node was ready.
    pub(crate) fn check(&self, freshness: &FreshnessView) -> Result<(), Failure> {
        let verdict = freshness.readiness.as_ref();
        self.check_verdict(
            verdict.ok_or_else(|| {
                Failure::new(Exit::Failed, "the node did not report its readiness")
            })?,
        )
    }

    /// The same for an export or a report, which also suffers if the node has lost data.
    pub(crate) fn check_source(&self, source: &Source) -> Result<(), Failure> {
        if source.data_lost {
            say(
                "warning: the node has lost data, so rows may be missing: see `interlock node status`, or LOSS_ACKNOWLEDGED in `interlock audit`",
            );
        }
        self.check_verdict(&source.readiness)
    }

    /// The same for a verdict.
    pub(crate) fn check_verdict(&self, verdict: &ReadinessView) -> Result<(), Failure> {
        if verdict.ready {
            return Ok(());
        }
        if self.require_ready {
            return Err(Failure::new(Exit::Unreachable, verdict.to_string()));
        }
        say(&format!("warning: {verdict}"));
        Ok(())
    }
}
