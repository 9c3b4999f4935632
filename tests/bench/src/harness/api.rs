//! Connections to a node.

use tonic::transport::{Channel, Endpoint};

/// How many callers share a connection.
const CALLERS_PER_CONNECTION: usize = 64;

/// A connection to a node.
pub(crate) async fn connect(address: &str) -> anyhow::Result<Channel> {
    Ok(Endpoint::from_shared(address.to_owned())?.connect().await?)
}

/// A channel for each caller.
pub(crate) async fn channels(node: &Endpoint, callers: usize) -> anyhow::Result<Vec<Channel>> {
    let mut channels: Vec<Channel> = Vec::with_capacity(callers);
    for caller in 0..callers {
        channels.push(match channels.last() {
            Some(last) if caller % CALLERS_PER_CONNECTION > 0 => last.clone(),
            _ => node.connect().await?,
        });
    }
    Ok(channels)
}
