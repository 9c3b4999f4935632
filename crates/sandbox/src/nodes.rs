//! The nodes of a whole consortium in this process, and the clocks of nodes that are stepped.

use anyhow::{Context as _, anyhow};
use futures_util::future::try_join_all;
use interlock_client::{Client, Error, timestamp};
use interlock_node::LoadedConfig;
use interlock_node_server::FirstSignature;
use interlock_node_transport::connection::Tcp;
use interlock_record::Time;
use interlock_wire::v1::{KnownRecord, StepRequest};
use tokio::sync::watch;
use tokio::task::JoinSet;

/// Running nodes.
#[derive(Debug)]
pub(crate) struct Nodes {
    running: JoinSet<anyhow::Result<()>>,
    stop: watch::Sender<bool>,
}

impl Nodes {
    /// Starts a node for each member.
    pub(crate) fn start(members: Vec<(&'static str, LoadedConfig)>) -> Self {
        let (stop, stopped) = watch::channel(false);
        let mut running = JoinSet::new();
        for (member, materials) in members {
            let mut stopped = stopped.clone();
            let stop = async move {
                // An error says that nobody is left who could stop it.
                let _ = stopped.wait_for(|is_stopped| *is_stopped).await;
            };
            let node =
                interlock_node_server::run(materials, FirstSignature::Careful, Tcp, stop, |_| {});
            running.spawn(async move {
                Box::pin(node)
                    .await
                    .with_context(|| format!("the node of {member}"))
            });
        }
        Self { running, stop }
    }

    /// Why a node has ended by itself; waits until one does.
    pub(crate) async fn failed(&mut self) -> anyhow::Error {
        match self.running.join_next().await {
            Some(Ok(Err(error))) => error,
            Some(Err(panicked)) => panicked.into(),
            Some(Ok(Ok(()))) | None => anyhow!("a node has ended"),
        }
    }

    /// Ends them, and waits until they have.
    pub(crate) async fn stop(mut self) {
        self.stop.send_replace(true);
        while let Some(ended) = self.running.join_next().await {
            if let Ok(Err(error)) = ended {
                tracing::warn!(error = format!("{error:#}"), "a node did not end well");
            }
        }
    }
}

/// Moves the clocks of these nodes to `to`, once each has the record that was written `last`.
pub(crate) async fn step(
    nodes: impl IntoIterator<Item = &Client>,
    to: Time,
    last: Option<KnownRecord>,
) -> Result<(), Error> {
    let request = StepRequest {
        to: Some(timestamp(to)),
        after: last.into_iter().collect(),
    };
    try_join_all(nodes.into_iter().map(|node| node.call(&request))).await?;
    Ok(())
}
