//! What commands do about an answer from a degraded node.

use clap::Args;
use interlock_client::view::{FreshnessView, ReadinessView};
use interlock_report::Source;

use crate::exit::{Exit, Failure, say};

#[derive(Debug, Args)]
pub(crate) struct ReadinessArgs {
    /// Exit with code 4 instead of answering with a warning if the node is degraded.
    #[arg(long)]
    require_ready: bool,
}

impl ReadinessArgs {
    /// Warns or fails unless the node was ready.
    pub(crate) fn check(&self, freshness: &FreshnessView) -> Result<(), Failure> {
        self.check_verdict(freshness.readiness.as_ref())
    }

    /// The same for an export or a report, which also suffers if the node has lost data.
    pub(crate) fn check_source(&self, source: &Source) -> Result<(), Failure> {
        if source.data_lost {
            say(
                "warning: the node has lost data, so rows may be missing: see `interlock node status`, or LOSS_ACKNOWLEDGED in `interlock audit`",
            );
        }
        self.check_verdict(Some(&source.readiness))
    }

    /// The same for a verdict, which an older node does not give.
    pub(crate) fn check_verdict(&self, verdict: Option<&ReadinessView>) -> Result<(), Failure> {
        match (verdict, self.require_ready) {
            (Some(verdict), _) if verdict.ready => {}
            (Some(verdict), false) => say(&format!("warning: {verdict}")),
            (Some(verdict), true) => {
                return Err(Failure::new(Exit::Unreachable, verdict.to_string()));
            }
            (None, false) => {}
            (None, true) => {
                let message =
                    "--require-ready needs a newer node: this one does not report its readiness";
                return Err(Failure::new(Exit::Refused, message));
            }
        }
        Ok(())
    }
}
