//! `interlock store acknowledge`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::view::LossView;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::NodeArgs;
use crate::consent::Consent;
use crate::output::Output;
use crate::view::{Render, lost_data};

/// Clear the alarm on a running node whose store has lost commits.
///
/// The node recovers its own records from other members before it signs again. Data held only by
/// this node is lost permanently: the customer list, manual actions and their audit entries, the
/// case numbers and notices of this member's flags, simulated flags, and journal entries. Import
/// the customers again (`interlock customers import`), and repeat manual actions and loan reports.
/// Requests for approval, their answers, the history of imports and the look-up log may be lost too.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock store acknowledge --why \"disk replaced, exemptions of today entered again\"")]
pub(crate) struct Acknowledge {
    /// Why it is safe to continue. Recorded in the journal.
    #[arg(long = "why", value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    node: NodeArgs,
}

/// What no other member sends back.
const ONLY_HERE: &str = "  the list of customers: `interlock customers import` brings it back
  exemptions, overrides and answers of people, with their audit entries: do them again
  flags and other statements that no peer had received: send them again
  loan states: send the loan reports again
  case numbers and notices of this member's flags
  simulated flags, and journal entries
  requests for approval, and their answers: check `interlock review approvals`
  the history of imports, and idempotency keys
  charter drafts and votes: check `interlock charter review`
  audit entries, whose numbers are used again: keep your exported copies
  stored checks, all of them after a restore: backups omit them
  the look-up log, all of it if its directory was lost: backups omit it";

#[derive(Debug, Serialize)]
struct Acknowledged {
    loss: Option<LossView>,
}

impl Acknowledge {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        if self.consent.is_asked() {
            // Where nothing is lost, the node says so.
            if let Some(loss) = node.status().await?.loss {
                self.consent.ask(preview(&loss)).await?;
            }
        }
        let request = v1::AcknowledgeLossRequest {
            reason: self.reason,
        };
        let response = node.call(&request).await?;
        output.finish(&Acknowledged {
            loss: response.loss.map(LossView::from),
        })
    }
}

fn preview(loss: &LossView) -> String {
    if loss.is_store_intact() {
        return format!("This clears the alarm for {}.", loss.shown());
    }
    format!(
        "The store has lost {}.\nOnly this node had, of that time:\n{ONLY_HERE}{}\nThe alarm will be cleared.",
        loss.shown(),
        tokens(loss)
    )
}

/// A further line for a cluster, which keeps its tokens in the store.
fn tokens(loss: &LossView) -> &'static str {
    if loss.kinds.iter().any(|kind| kind == "TOKENS") {
        "\n  changes of tokens: check `interlock token list`, since a revoked token may be valid again"
    } else {
        ""
    }
}

impl fmt::Display for Acknowledged {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(loss) = &self.loss {
            writeln!(f, "lost    {}", loss.shown())?;
            if loss.is_store_intact()
                && let Some(advice) = lost_data(loss)
            {
                return write!(f, "check   {advice}");
            }
        }
        write!(
            f,
            "safe    the other members send back the records that they received, and this node signs nothing before\n\
             check   only this node had, of that time:\n{ONLY_HERE}{}",
            self.loss.as_ref().map_or("", tokens)
        )
    }
}
