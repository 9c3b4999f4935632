//! `interlock node clock`.

use anyhow::Context as _;
use clap::{Args, Subcommand};
use interlock_admin::exit::Exit;
use interlock_admin::times::{LocalTime, time};
use interlock_client::Client;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::NodeArgs;
use crate::consent::Consent;
use crate::output::Output;

#[derive(Debug, Subcommand)]
pub(crate) enum ClockCommand {
    Confirm(Confirm),
}

/// Confirm that a running node's clock is right after a jump or downtime.
///
/// The node then signs with that time, and permanently destroys whatever has expired by it. Check
/// the clock against a time server first. This is needed only if no other group can confirm the
/// clock, and fails if most other groups contradict it.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock node clock confirm")]
pub(crate) struct Confirm {
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Confirmed {
    time: LocalTime,
    was_unconfirmed: bool,
}

impl Confirm {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        let mut result = call(&node, v1::ConfirmClockRequest { preview: true }).await?;
        if result.was_unconfirmed {
            let preview = format!(
                "The node's clock shows {}. Whatever has expired by then will be destroyed.",
                result.time
            );
            self.consent.ask(preview).await?;
            result = call(&node, v1::ConfirmClockRequest { preview: false }).await?;
        }
        let outcome = if result.was_unconfirmed {
            "confirmed"
        } else {
            "nothing to confirm"
        };
        output.finish_as(
            &result,
            format!("{outcome}: the node's clock shows {}", result.time),
        )
    }
}

async fn call(node: &Client, request: v1::ConfirmClockRequest) -> anyhow::Result<Confirmed> {
    let response = node.call(&request).await?;
    let time = time(response.time).context("the node's response has no time")?;
    Ok(Confirmed {
        time,
        was_unconfirmed: response.was_unconfirmed,
    })
}
