//! `interlock activity switch`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::{NodeArgs, ReasonArgs};
use crate::exit::say;
use crate::output::Output;

/// Send your applications and loans from the feeds to the counter.
///
/// Run this once your node has started to use the counter. Dates, journeys and open disputes are
/// kept. It is safe to run it again, for example after an interruption.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock activity switch")]
pub(crate) struct Switch {
    #[command(flatten)]
    audit: ReasonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Default, Serialize)]
struct MovedActivity {
    applications: u64,
    loans: u64,
    disputes: u64,
    skipped: u64,
}

impl Switch {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.audit.attach(&self.node.connect().await?);
        let status = node.call(&v1::GetStatusRequest {}).await?;
        let mut may_be_repeat = status.counter.is_some() && !status.awaits_activity_move;
        let mut request = v1::MoveActivityRequest::default();
        let mut moved = MovedActivity::default();
        let mut lost = 0;
        loop {
            let page = node.call(&request).await?;

            // A member that has always used the counter has nothing in the feeds, and never switched.
            let counts = [page.applications, page.loans, page.disputes, page.skipped];
            if may_be_repeat && counts != [0; 4] {
                may_be_repeat = false;
                say(
                    "warning: this member has already switched; entries that it erased before the counter kept history may return",
                );
            }

            moved.applications += u64::from(page.applications);
            moved.loans += u64::from(page.loans);
            moved.disputes += u64::from(page.disputes);
            moved.skipped += u64::from(page.skipped);
            lost += u64::from(page.lost);
            if page.next_page_token.is_empty() {
                break;
            }
            request.page_token = page.next_page_token;
        }

        let MovedActivity {
            applications,
            loans,
            disputes,
            skipped,
        } = moved;
        let text = format!(
            "applications sent  {applications}\n\
             loans sent         {loans}\n\
             disputes sent      {disputes}\n\
             skipped            {skipped}"
        );
        output.result_as(&moved, text)?;
        if lost > 0 {
            say(&format!(
                "warning: a restore has lost the case number or content of {lost} of your applications and loans, so they were not sent: report your running loans again, and then repeat this command"
            ));
        }
        Ok(Exit::Done)
    }
}
