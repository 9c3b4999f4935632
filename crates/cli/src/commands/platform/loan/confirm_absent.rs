//! `interlock loan confirm-absent`.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::wording::{counted, printable};
use interlock_client::PreviewLoans;
use interlock_client::view::ListView;
use interlock_wire::{timestamp, v1};
use serde::Serialize;

use crate::client::NodeArgs;
use crate::consent::{Consent, confirm};
use crate::output::Output;
use crate::view::time_or_dash;

/// Confirm that the loans which have left a complete list at once are no longer outstanding.
///
/// If more than a fifth of a list's loans, or of its overdue ones, vanish at once, none of them ends until a
/// person confirms it. First check that the list was the whole book: `interlock export stale-loans` names the
/// overdue ones. They then end like other absent loans, with a list that still lacks them after seven days.
///
/// Use your own token: only a person can confirm a list. Under four eyes, a second person then runs
/// `interlock review approve`.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock loan confirm-absent consumer-loans --why \"we have sold the card portfolio\"")]
pub(crate) struct ConfirmAbsent {
    /// The list's name.
    list: String,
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
struct Confirmed {
    /// How many absent loans no longer wait for a confirmation.
    confirmed: u64,
    list: ListView,
}

impl ConfirmAbsent {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?.with_reason(&self.why);
        let request = |as_of| v1::ReportLoansRequest {
            list: Some(v1::CompleteList {
                name: self.list.clone(),
                as_of,
                confirm: true,
                ..Default::default()
            }),
            ..Default::default()
        };

        let before = ListView::of(node.call(&PreviewLoans(request(None))).await?)?;
        if before.unconfirmed > 0 && self.consent.is_asked() {
            confirm(&format!(
                "The list {} as of {} has {} and lacks {}, of which {} overdue.\n\
                 Confirm that they are no longer outstanding?",
                printable(&before.name),
                time_or_dash(before.as_of),
                counted(before.received, "loan"),
                before.absent,
                before.overdue,
            ))
            .await?;
        }

        // The date keeps this from confirming a list that has arrived meanwhile.
        let list = ListView::of(node.call(&request(before.as_of.map(timestamp))).await?)?;
        let confirmed = before.unconfirmed.saturating_sub(list.unconfirmed);
        let text = match (&list.why, confirmed) {
            (Some(why), _) => format!("a later list has arrived: {why}"),
            (None, 0) => "no absent loan waits for a confirmation".to_owned(),
            (None, count) => format!(
                "confirmed the absence of {}; each ends with a list that still lacks it after seven days",
                counted(count, "loan")
            ),
        };
        let exit = Exit::done_if(!list.needs_attention());
        output.result_as(&Confirmed { confirmed, list }, text)?;
        Ok(exit)
    }
}
