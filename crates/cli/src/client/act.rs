//! Acts at the node: the subject made a tag, the act done once, and what holds afterwards shown.

use clap::Args;
use interlock_client::view::ActView;
use interlock_client::{Client, Error, random_key};

use super::{NodeArgs, PersonArgs, SubjectArgs};
use crate::exit::Exit;
use crate::output::Output;
use crate::view::Render;

/// What every act has.
#[derive(Debug, Clone, Args)]
pub(crate) struct ActArgs {
    #[command(flatten)]
    subject: SubjectArgs,
    #[command(flatten)]
    person: PersonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

/// What every request of an act has.
#[derive(Debug, Clone)]
pub(crate) struct ActFields {
    /// The subject's tag.
    pub subject: Vec<u8>,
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
    /// [`crate::exit::Failure`] when the node refuses or cannot be reached.
    pub(crate) async fn act<Q>(
        self,
        output: &mut Output,
        request: impl FnOnce(ActFields) -> Q,
        send: impl AsyncFnOnce(&Client, Q) -> Result<ActView, Error>,
    ) -> anyhow::Result<Exit> {
        let named = self.subject.one()?;
        let node = self.node.connect().await?;
        let fields = ActFields {
            subject: node.tag_of(named.subject).await?,
            by: self.person.by,
            why: self.person.why,
            idempotency_key: random_key()?,
        };
        output.result(&send(&node, request(fields)).await?.shown())?;
        Ok(Exit::Done)
    }
}
