//! Writes: every one has a name of its own, so that trying again cannot write twice.

use std::future::Future;

use clap::Args;
use interlock_client::view::{PublishView, StatementEffect};
use interlock_record::{StatementId, hex};
use interlock_wire::v1;
use tonic::{Code, Request, Response, Status};

use super::{Channel, Node, NodeArgs, is_transient, refusal};
use crate::exit::{Exit, Failure, say};
use crate::output::Output;
use crate::view::{Render, warnings};

/// The longest key, in bytes.
const MAX_KEY_BYTES: usize = 128;

/// What every write has.
#[derive(Debug, Clone, Args)]
pub(crate) struct WriteArgs {
    #[command(flatten)]
    node: NodeArgs,
    /// A unique key for this write: retries with the same key write only once. Default: a random
    /// key.
    #[arg(long, value_name = "KEY", value_parser = key)]
    idempotency_key: Option<String>,
}

fn key(text: &str) -> Result<String, String> {
    if text.is_empty() || text.len() > MAX_KEY_BYTES {
        return Err(format!("expected 1 to {MAX_KEY_BYTES} bytes"));
    }
    Ok(text.to_owned())
}

/// A key that nobody else has.
///
/// # Errors
/// [`Failure`] when the system has no randomness.
pub(crate) fn random_key() -> Result<String, Failure> {
    let mut bytes = [0; 16];
    fill_random(&mut bytes)?;
    Ok(hex(&bytes))
}

/// Fills `bytes` from the system's randomness.
///
/// # Errors
/// [`Failure`] when the system has none.
pub(crate) fn fill_random(bytes: &mut [u8]) -> Result<(), Failure> {
    getrandom::fill(bytes).map_err(|error| {
        Failure::new(Exit::Failed, format!("the system gives no randomness: {error}"))
    })
}

impl WriteArgs {
    /// Reaches the node, to ask it something before the write.
    ///
    /// # Errors
    /// [`Failure`] when nobody answers there.
    pub(crate) async fn connect(&self) -> Result<Node, Failure> {
        self.node.connect().await
    }

    /// Writes and shows what was written. `request` is given the key.
    ///
    /// # Errors
    /// [`Failure`] when the node refuses or cannot be reached; where it is not known whether it was
    /// written, the error says with which key to try again.
    pub(crate) async fn publish<Q, F>(
        &self,
        output: &mut Output,
        request: impl FnOnce(String) -> Q,
        rpc: impl Fn(Channel, Request<Q>) -> F,
    ) -> anyhow::Result<Exit>
    where
        Q: Clone,
        F: Future<Output = Result<Response<v1::PublishResponse>, Status>>,
    {
        let key = self.key()?;
        self.publish_as(output, request(key.clone()), &key, rpc).await
    }

    /// The name of the write.
    ///
    /// # Errors
    /// [`Failure`] when there is none and the system has no randomness.
    pub(crate) fn key(&self) -> Result<String, Failure> {
        self.idempotency_key.clone().map_or_else(random_key, Ok)
    }

    /// As [`Self::publish`], for a request that has its key.
    ///
    /// # Errors
    /// As there.
    pub(crate) async fn publish_as<Q, F>(
        &self,
        output: &mut Output,
        request: Q,
        key: &str,
        rpc: impl Fn(Channel, Request<Q>) -> F,
    ) -> anyhow::Result<Exit>
    where
        Q: Clone,
        F: Future<Output = Result<Response<v1::PublishResponse>, Status>>,
    {
        let view = self.written(output, request, key, rpc).await?;
        Ok(if view.count(StatementEffect::Refused) > 0 { Exit::Refused } else { Exit::Done })
    }

    /// As [`Self::publish_as`], and gives what was written.
    ///
    /// # Errors
    /// As there.
    pub(crate) async fn written<Q, F>(
        &self,
        output: &mut Output,
        request: Q,
        key: &str,
        rpc: impl Fn(Channel, Request<Q>) -> F,
    ) -> anyhow::Result<PublishView>
    where
        Q: Clone,
        F: Future<Output = Result<Response<v1::PublishResponse>, Status>>,
    {
        let node = self.node.connect().await?;
        let response = node.try_call(&request, rpc).await.map_err(|status| {
            let failure = refusal(&node.address, &status);
            let unknown = is_transient(&status) || status.code() == Code::DeadlineExceeded;
            if unknown {
                let again =
                    format!("{failure}; it may be written: try again with --idempotency-key {key}");
                Failure::new(Exit::Unreachable, again)
            } else {
                failure
            }
        })?;
        let view = PublishView::from(response);
        output.result(&view.shown())?;
        for warning in warnings(&view) {
            say(&warning);
        }
        Ok(view)
    }
}

/// The bytes of each id.
pub(crate) fn id_bytes(ids: &[StatementId]) -> Vec<Vec<u8>> {
    ids.iter().map(|id| id.as_bytes().to_vec()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn random_keys_differ_and_keys_have_a_length() {
        let (one, two) = (random_key().expect("randomness"), random_key().expect("randomness"));
        assert_ne!(one, two);
        assert!(key(&one).is_ok());
        assert!(key("").is_err());
        assert!(key(&"k".repeat(129)).is_err());
    }
}
