//! The listener for the other nodes of this node's cluster.

use std::convert::Infallible;
use std::sync::Arc;

use anyhow::Context as _;
use hyper::{Request, Response};
use interlock_node::access::{Caller, SystemUser};
use interlock_node_api::warning;
use interlock_node_transport::connection::{Network, Refusals, Transport};
use interlock_wire::sibling::sibling_server::SiblingServer;
use interlock_wire::v1::cluster_server::ClusterServer;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_stream::StreamExt as _;
use tonic::Status;
use tonic::body::Body;
use tonic::service::Routes;
use tower::ServiceExt as _;

use super::server::{builder, serve_one};
use crate::cluster::router::run_forwarded;
use crate::cluster::{Cluster, ClusterService, SiblingService};
use crate::runtime::handles::NodeHandles;

/// How many refused connections wait to be logged.
const MAX_WAITING_REFUSALS: usize = 16;

/// Serves the other nodes at `address` until the node shuts down.
///
/// # Errors
/// When the address cannot be listened at.
pub(crate) async fn open<N: Network>(
    address: &str,
    transport: &Transport<N>,
    (handles, cluster): (&NodeHandles, &Arc<Cluster>),
    listeners: &mut JoinSet<()>,
) -> anyhow::Result<()> {
    let (refused, mut refusals) = mpsc::channel(MAX_WAITING_REFUSALS);
    let listening = transport.listen(
        address,
        Refusals::new(refused),
        handles.read.shutdown.clone().cancelled_owned(),
    );
    let (_, mut incoming) = listening
        .await
        .with_context(|| format!("cannot listen at {address} for the cluster"))?;

    let sibling = SiblingService {
        cluster: cluster.clone(),
        read: handles.read.clone(),
        protection: handles.protection.clone(),
    };
    let own = Routes::new(SiblingServer::new(sibling));
    let own = own
        .add_service(ClusterServer::new(ClusterService(Some(cluster.clone()))))
        .prepare();
    let shutdown = handles.read.shutdown.clone();
    let handles = Arc::new(handles.clone());
    let calls = tower::service_fn(move |request| {
        let handles = handles.clone();
        let own = own.clone();
        async move {
            let response = answer(&handles, own, request).await;
            Ok::<_, Infallible>(response.unwrap_or_else(Status::into_http))
        }
    });

    listeners.spawn(async move {
        let mut connections = JoinSet::new();
        loop {
            tokio::select! {
                accepted = incoming.next() => match accepted {
                    Some(Ok(stream)) => {
                        // The other node waits for this one's first bytes, so none can be sniffed.
                        let server = builder().http2_only();
                        let closing = shutdown.clone().cancelled_owned();
                        connections.spawn(serve_one(server, stream, calls.clone(), closing));
                    }
                    // The listener pauses by itself.
                    Some(Err(_)) => {}
                    None => break,
                },
                Some(refused) = refusals.recv() => {
                    let remote = refused.remote;
                    let why = refused.why;
                    tracing::warn!(%remote, %why, "refused a connection at the cluster's address");
                }
                Some(_) = connections.join_next() => {}
            }
        }
        while connections.join_next().await.is_some() {}
    });
    Ok(())
}

async fn answer(
    handles: &NodeHandles,
    own: Routes,
    mut request: Request<Body>,
) -> Result<Response<Body>, Status> {
    let is_own = ["/interlock.cluster.v1.Sibling/", "/interlock.v1.Cluster/"];
    let is_own = is_own
        .iter()
        .any(|service| request.uri().path().starts_with(service));
    let cluster = match &handles.cluster {
        Some(cluster) if !is_own => cluster,
        _ => {
            let Ok(response) = Caller::Owner.scope(own.oneshot(request)).await;
            return Ok(response);
        }
    };

    let caller = handles.access.forwarded_caller(request.headers())?;
    if let Some(user) = SystemUser::forwarded(request.headers()) {
        request.extensions_mut().insert(user);
    }
    let (mut response, warnings) =
        warning::collect(caller.scope(run_forwarded(cluster, request))).await;
    response.headers_mut().extend(warnings);
    Ok(response)
}
