//! A rolling restart, during which no call through the Rust client may fail.

use std::time::Duration;

use interlock_client::{Client, Options};
use interlock_wire::v1;
use interlock_wire::v1::access_client::AccessClient;
use tokio::sync::watch;
use tokio::time::sleep;

use super::deployment::{Deployment, NODES};
use super::requests::Fresh;
use super::timestamped;
use crate::figures::Figure;
use crate::history::History;

/// The pause between two calls of a client.
const PAUSE: Duration = Duration::from_millis(20);

/// Restarts each node while it leads, which is the worst order. One client has all nodes' addresses, and
/// another has HAProxy's.
///
/// # Errors
/// When a node does not stop or start.
pub async fn rolling_restart(deployment: &Deployment, history: &History) -> anyhow::Result<()> {
    without_failed_calls(deployment, history, Box::pin(restart_each(deployment))).await
}

/// Runs `restart` while both clients call, and notes each failed call as a violation.
pub(super) async fn without_failed_calls(
    deployment: &Deployment,
    history: &History,
    restart: impl Future<Output = anyhow::Result<()>>,
) -> anyhow::Result<()> {
    let roles = [
        v1::Role::Lookup,
        v1::Role::Flag,
        v1::Role::Apply,
        v1::Role::Review,
    ];
    let request = v1::CreateTokenRequest {
        name: Fresh::next().name(),
        roles: roles.map(Into::into).into(),
        backend: true,
        ..Default::default()
    };
    let mut access = AccessClient::new(deployment.nodes()[0].connect().await?);
    let token = access.create_token(request).await?.into_inner().text;
    let connect = |addresses: String| {
        let options = Options {
            token: Some(token.clone()),
            ..Options::default()
        };
        Client::connect_lazy(&addresses.parse()?, options)
    };
    let all: Vec<_> = deployment
        .sites
        .iter()
        .map(|site| format!("http://{}", site.api))
        .collect();
    let direct = connect(all.join(","))?;
    let proxied = connect(format!("http://{}", deployment.api))?;

    let (stop, stopped) = watch::channel(false);
    let restart = async {
        let result = restart.await;
        stop.send_replace(true);
        result
    };
    tokio::join!(
        restart,
        call(&direct, history, &stopped),
        call(&proxied, history, &stopped)
    )
    .0
}

async fn restart_each(deployment: &Deployment) -> anyhow::Result<()> {
    let mut left: Vec<usize> = (0..NODES).collect();
    let mut leader = deployment.recovered().await?;
    while !left.is_empty() {
        let node = left.remove(left.iter().position(|node| *node == leader).unwrap_or(0));
        deployment.stop(node).await?;
        deployment.start_node(node)?;
        leader = deployment.recovered().await?;
    }
    Ok(())
}

async fn call(client: &Client, history: &History, stopped: &watch::Receiver<bool>) {
    for kind in (0..4).cycle() {
        if *stopped.borrow() {
            break;
        }

        let subject = Fresh::next();
        let result = match kind {
            0 => client.call(&subject.lookup()).await.map(drop),
            1 => client.call(&subject.flag()).await.map(drop),
            2 => client.call(&subject.application()).await.map(drop),
            _ => client.call(&subject.overriding()).await.map(drop),
        };
        history.add(Figure::RollingCalls, 1);
        if let Err(error) = result {
            history.wrong(timestamped(format!(
                "a rolling restart fails a call: {error}"
            )));
        }
        sleep(PAUSE).await;
    }
}
