//! `interlock loan reinstate`.

use std::fmt;
use std::time::Duration;

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::printable;
use interlock_client::view::{EffectView, LoanStandingView, LoanView};
use interlock_client::{Client, PreviewLoans};
use interlock_wire::v1;
use serde::Serialize;
use tokio::time::{Instant, sleep};

use super::report::Reported;
use super::standing::state_lines;
use crate::client::NodeArgs;
use crate::consent::{Consent, confirm};
use crate::exit::say;
use crate::output::Output;
use crate::view::{Render as _, time_or_dash};

/// How long the counter has to confirm that the loan counts again.
const COUNTER_WAIT: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Let a loan that has lost a dispute be flagged and counted again.
///
/// First check that the loan's latest report is true, and send the borrower a new notice. The node
/// repeats that report, and the borrower can dispute it again. `interlock export stale-loans` lists
/// the loans that may need this.
///
/// Use your own token: only a person can reinstate a loan. After an upheld `NOT_MINE` the loan is
/// flagged again, but never counted.
///
/// Exits with code 1 if the loan is reinstated but its flag or count has not returned yet, and with
/// code 5 if it was not reinstated.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock loan reinstate L-2041 --notice-ref N-5120 --why \"the payment bounced\"")]
pub(crate) struct Reinstate {
    /// This platform's loan number.
    loan: String,
    /// This platform's reference for the new notice to the borrower. The node requires it, and it
    /// never leaves this node.
    #[arg(long, value_name = "TEXT")]
    notice_ref: Option<String>,
    /// Show the outcome without writing anything.
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    consent: Consent,
    /// The reason, for the node's audit log. Never include a borrower's identifier: the text is
    /// stored permanently.
    #[arg(long, value_name = "TEXT", help_heading = "Audit")]
    why: String,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Reinstated {
    #[serde(flatten)]
    reported: Reported,
    /// What disputes still do to the loan.
    standing: Option<LoanStandingView>,
}

impl Reinstate {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?.with_reason(&self.why);
        let request = v1::ReportLoansRequest {
            reinstate: Some(v1::LoanReinstatement {
                loan: self.loan.clone(),
                notice_ref: self.notice_ref.clone().unwrap_or_default(),
            }),
            ..Default::default()
        };

        let mut preview = node.call(&PreviewLoans(request.clone())).await?;
        let effect = EffectView::from(preview.effect.take().unwrap_or_default());
        let preview = Reported::new(self.loan.clone(), self.dry_run, preview)?;
        if self.dry_run || preview.exit() == Exit::Refused {
            return preview.show(output);
        }
        if self.consent.is_asked()
            && let Some(loan) = self.stored(&node).await?
        {
            confirm(&question(&loan, &effect)).await?;
        }

        let response = node.call(&request).await?;
        let reported = Reported::new(self.loan.clone(), false, response)?;
        if reported.exit() == Exit::Refused {
            return reported.show(output);
        }

        let standing = self.final_standing(&node).await?;
        let done = Reinstated { reported, standing };
        output.result(&done)?;
        output.flush()?;
        done.reported.say_why();

        if standing.is_some_and(|it| it.can_reinstate()) {
            say(
                "the loan does not count as running yet: the counter is unavailable; check again with `interlock loan show`",
            );
            return Ok(Exit::No);
        }
        Ok(done.reported.exit())
    }

    async fn stored(&self, node: &Client) -> Result<Option<LoanView>, Failure> {
        Ok(node.loans(vec![self.loan.clone()]).await?.pop())
    }

    /// The loan's standing once the counter has answered, or has had time to.
    async fn final_standing(&self, node: &Client) -> Result<Option<LoanStandingView>, Failure> {
        let deadline = Instant::now() + COUNTER_WAIT;
        loop {
            let standing = self.stored(node).await?.and_then(|it| it.standing);
            if !standing.is_some_and(|it| it.can_reinstate()) || Instant::now() >= deadline {
                return Ok(standing);
            }
            sleep(POLL_INTERVAL).await;
        }
    }
}

/// What the person is asked to confirm.
fn question(loan: &LoanView, effect: &EffectView) -> String {
    let days = match loan.days_overdue {
        0 => String::new(),
        days => format!(", days overdue {days}"),
    };
    let standing = loan.standing.as_ref().map_or_default(state_lines);
    format!(
        "You confirm that this report is true, and that the borrower has been notified.\n\
         loan          {}\n\
         status        {} as of {}{days}{standing}\n\
         effect        {}\n\
         Reinstate it?",
        printable(&loan.loan),
        loan.status,
        time_or_dash(loan.as_of),
        effect.shown(),
    )
}

impl fmt::Display for Reinstated {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.reported)?;
        match self.standing {
            Some(standing) => f.write_str(&state_lines(&standing)),
            None => write!(f, "\nstanding      normal: no dispute affects the loan"),
        }
    }
}
