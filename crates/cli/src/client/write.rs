//! Writes: every one has a name of its own, so that trying again cannot write twice.

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::refusal::write_failure;
use interlock_client::view::{PublishView, StatementEffect};
use interlock_client::{Client, Error, random_key};
use interlock_wire::v1;

use super::{NodeArgs, ReasonArgs};
use crate::exit::say;
use crate::output::Output;
use crate::view::{Render, warnings};

/// The longest key, in bytes.
const MAX_KEY_BYTES: usize = 128;

/// What every write has.
#[derive(Debug, Clone, Args)]
pub(crate) struct WriteArgs<R: Args + AttachReason = NoReason> {
    #[command(flatten)]
    pub(crate) node: NodeArgs,
    /// A unique key for this write: retries with the same key write only once. Default: a random
    /// key.
    #[arg(long, value_name = "KEY", value_parser = key)]
    idempotency_key: Option<String>,
    #[command(flatten)]
    reason: R,
}

/// The same with `--why`, for a command whose request has no field for it.
pub(crate) type ReasonedWriteArgs = WriteArgs<ReasonArgs>;

/// For a command that sends its reason in the request.
#[derive(Debug, Clone, Args)]
pub(crate) struct NoReason;

/// Options that may add a reason to each call.
pub(crate) trait AttachReason {
    fn attach_to(&self, node: Client) -> Client {
        node
    }
}

impl AttachReason for NoReason {}

impl AttachReason for ReasonArgs {
    fn attach_to(&self, node: Client) -> Client {
        self.attach(&node)
    }
}

/// What becomes of flags for which the quota has no room. The numbers are those on the wire.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum OverQuota {
    Hold = v1::OverQuota::Hold as isize,
    Refuse = v1::OverQuota::Refuse as isize,
}

fn key(text: &str) -> Result<String, String> {
    if text.is_empty() || text.len() > MAX_KEY_BYTES {
        return Err(format!("expected 1 to {MAX_KEY_BYTES} bytes"));
    }
    Ok(text.to_owned())
}

impl<R: Args + AttachReason> WriteArgs<R> {
    /// Reaches the node, to ask it something before the write.
    ///
    /// # Errors
    /// [`Failure`] when nobody answers there.
    pub(crate) async fn connect(&self) -> Result<Client, Failure> {
        Ok(self.reason.attach_to(self.node.connect().await?))
    }

    /// Writes and shows what was written. `request` is given the key.
    ///
    /// # Errors
    /// [`Failure`] when the node refuses or cannot be reached; where it is not known whether it was
    /// written, the error says with which key to try again.
    pub(crate) async fn publish<Q>(
        &self,
        output: &mut Output,
        request: impl FnOnce(String) -> Q,
        send: impl AsyncFnOnce(&Client, Q) -> Result<PublishView, Error>,
    ) -> anyhow::Result<Exit> {
        self.publish_as(output, request(self.key()?), send).await
    }

    /// The name of the write.
    ///
    /// # Errors
    /// [`Failure`] when there is none and the system has no randomness.
    pub(crate) fn key(&self) -> Result<String, Failure> {
        Ok(self.idempotency_key.clone().map_or_else(random_key, Ok)?)
    }

    /// As [`Self::publish`], for a request that has its key.
    ///
    /// # Errors
    /// As there.
    pub(crate) async fn publish_as<Q>(
        &self,
        output: &mut Output,
        request: Q,

        send: impl AsyncFnOnce(&Client, Q) -> Result<PublishView, Error>,
    ) -> anyhow::Result<Exit> {
        let view = send(&self.connect().await?, request)
            .await
            .map_err(write_failure)?;
        show_written(output, &view)?;
        Ok(if view.count(StatementEffect::Refused) > 0 {
            Exit::Refused
        } else {
            Exit::Done
        })
    }
}

/// Prints the result of a write, with its warnings on stderr.
///
/// # Errors
/// When stdout cannot be written.
pub(crate) fn show_written(output: &mut Output, view: &PublishView) -> anyhow::Result<()> {
    output.result(&view.shown())?;
    for warning in warnings(view) {
        say(&warning);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn random_keys_differ_and_keys_have_a_length() {
        let (one, two) = (
            random_key().expect("randomness"),
            random_key().expect("randomness"),
        );
        assert_ne!(one, two);
        assert!(key(&one).is_ok());
        assert!(key("").is_err());
        assert!(key(&"k".repeat(129)).is_err());
    }
}
