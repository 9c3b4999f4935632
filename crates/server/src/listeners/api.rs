//! The API for the platform's backend, at an address and at a Unix socket.

use std::sync::Arc;

use anyhow::Context as _;
use interlock_node::access::certificate::acceptor;
use interlock_node::config::ApiConfig;
use interlock_node::readiness::clock_watch::watch_clock;
use interlock_node::readiness::probes;
use interlock_node_transport::connection::{Connections, Network};
use interlock_node_transport::system::open_files::OpenFiles;
use interlock_node_transport::system::private_socket::{self, SocketFile};
use interlock_node_transport::system::threads::until_shutdown;
use interlock_wire::v1::cluster_server::ClusterServer;
use tokio::net::UnixListener;
use tokio::task::JoinSet;
use tokio_stream::StreamExt as _;
use tokio_stream::wrappers::UnixListenerStream;
use tonic::service::Routes;

use super::connections::ApiListener;
use super::counted_calls::Gate;
use super::encrypted::TlsIncoming;
use super::path_authority::PathAuthority;
use super::reflection;
use crate::cluster::ClusterService;
use crate::runtime::handles::NodeHandles;

/// Serves the platform's API at its Unix socket, and at an address if one is configured.
///
/// # Errors
/// When an address or a socket cannot be listened at.
pub(super) async fn serve(
    config: &ApiConfig,
    network: &impl Network,
    handles: &NodeHandles,
    listeners: &mut JoinSet<()>,
) -> anyhow::Result<()> {
    let routes = routes(handles, listeners).await.prepare();
    let count = 1 + usize::from(config.listen.is_some());
    let most = OpenFiles::of_this_process().api_connections(config.max_connections, count);
    let readiness = handles.read.readiness.clone();
    let verdict: probes::VerdictSource = Arc::new(move || readiness.verdict());
    let api = |name, at_socket| ApiListener {
        name,
        gate: Gate {
            access: handles.access.clone(),
            clock: handles.read.clock.clone(),
            cluster: handles.cluster.clone(),
            at_socket,
        },
        routes: routes.clone(),
        verdict: verdict.clone(),
        most,
        links: handles.links.clone(),
        shutdown: handles.read.shutdown.clone(),
    };

    if let Some(listen) = config.listen {
        let listener = network
            .listen(&listen.to_string())
            .await
            .with_context(|| format!("cannot listen at {listen} for the API"))?;
        let connections = Connections(listener);
        let api = api("API's address", false);
        match config.tls()? {
            None => listeners.spawn(api.serve(connections)),
            Some(files) => {
                let (acceptor, shown) = acceptor(&files)?;
                handles.protection.certificate.get_or_init(|| shown);
                listeners.spawn(api.serve(TlsIncoming::new(connections, acceptor)))
            }
        };
    }

    let listener = private_socket::bind(&config.socket)?;
    let file = SocketFile::new(&config.socket);
    listener.set_nonblocking(true)?;
    let listener = UnixListener::from_std(listener)?;
    let incoming = UnixListenerStream::new(listener).map(|it| it.map(PathAuthority::new));
    let served = api("API's socket", true).serve(incoming);
    listeners.spawn(async move {
        let _file = file;
        served.await;
    });
    Ok(())
}

async fn routes(handles: &NodeHandles, listeners: &mut JoinSet<()>) -> Routes {
    let (health, health_service) = tonic_health::server::health_reporter();
    let readiness = handles.read.readiness.clone();
    let shutdown = handles.read.shutdown.clone();
    let verdict = readiness.verdict();
    probes::set_health(&health, &verdict).await;
    readiness.published.send_replace(verdict);
    listeners.spawn(probes::update_health(
        health,
        readiness.published.subscribe(),
        shutdown.clone(),
    ));
    listeners.spawn(until_shutdown(shutdown.clone(), readiness.publish()));
    listeners.spawn(until_shutdown(
        shutdown,
        watch_clock(handles.writer.clone()),
    ));
    let mut routes = handles.member_routes();
    routes
        .add_service(ClusterServer::new(ClusterService(handles.cluster.clone())))
        .add_service(health_service);
    reflection::add_services(&mut routes);
    routes.routes()
}
