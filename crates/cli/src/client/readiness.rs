//! What commands do about an answer from a degraded node.

use clap::Args;
use interlock_client::view::FreshnessView;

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
        match (&freshness.readiness, self.require_ready) {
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
