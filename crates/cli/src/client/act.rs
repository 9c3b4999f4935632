//! Acts at the node:  the act done once, and what holds afterwards shown.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_client::view::ActView;
use interlock_client::{Borrower, Client, Error, random_key, v1};

use super::{BorrowerArgs, NodeArgs, PersonArgs, warn_of_gap};
use crate::output::Output;
use crate::view::Render;

/// What every act has.
#[derive(Debug, Clone, Args)]
pub(crate) struct ActArgs {
    #[command(flatten)]
    subject: BorrowerArgs,
    #[command(flatten)]
    person: PersonArgs,
    #[command(flatten)]
    pub(crate) node: NodeArgs,
}

/// What every request of an act has.
#[derive(Debug, Clone)]
pub(crate) struct ActFields {
    /// The subject's tag, unless `borrower` is set.
    pub subject: Vec<u8>,
    /// The person.
    pub borrower: Option<v1::Borrower>,
    /// Who.
    pub by: String,
    /// Why.
    pub why: String,
    /// So that it is done once, however often it is tried.
    pub idempotency_key: String,
}

impl ActArgs {
    /// Does the act and shows what holds afterwards.
    ///
    /// # Errors
    /// [`interlock_admin::exit::Failure`] when the node refuses or cannot be reached.
    pub(crate) async fn act<Q>(
        self,
        output: &mut Output,
        request: impl FnOnce(ActFields) -> Q,
        send: impl AsyncFn(&Client, Q) -> Result<ActView, Error>,
    ) -> anyhow::Result<Exit> {
        let (subject, borrower) = Borrower::from(self.subject.required()?).into_tag_fields();
        let (by, why) = self.person.fields(&self.node).await?;
        let node = self.node.connect().await?;
        let fields = ActFields {
            subject,
            borrower,
            by,
            why,
            idempotency_key: random_key()?,
        };
        let done = Box::pin(send(&node, request(fields))).await?;
        warn_of_gap([&done.decision]);
        output.result(&done.shown())?;
        Ok(Exit::Done)
    }
}
