//! The API for the platform's backend, at an address and at a Unix socket.

use std::sync::Arc;

use anyhow::Context as _;
use interlock_wire::v1::access_server::AccessServer;
use interlock_wire::v1::activities_server::ActivitiesServer;
use interlock_wire::v1::approvals_server::ApprovalsServer;
use interlock_wire::v1::backup_server::BackupServer;
use interlock_wire::v1::casework_server::CaseworkServer;
use interlock_wire::v1::cluster_server::ClusterServer;
use interlock_wire::v1::customers_server::CustomersServer;
use interlock_wire::v1::governance_server::GovernanceServer;
use interlock_wire::v1::loans_server::LoansServer;
use interlock_wire::v1::operator_server::OperatorServer;
use interlock_wire::v1::platform_server::PlatformServer;
use interlock_wire::v1::proof_server::ProofServer;
use interlock_wire::v1::reports_server::ReportsServer;
use interlock_wire::v1::review_server::ReviewServer;
use interlock_wire::v1::stepping_server::SteppingServer;
use tokio::net::UnixListener;
use tokio::task::JoinSet;
use tokio_stream::StreamExt as _;
use tokio_stream::wrappers::UnixListenerStream;
use tonic::service::{Routes, RoutesBuilder};

use super::connections::ApiListener;
use super::counted_calls::Gate;
use super::encrypted::{ApiCertificate, TlsIncoming, acceptor};
use super::path_authority::PathAuthority;
use crate::config::ApiConfig;
use crate::readiness::clock_watch::watch_clock;
use crate::readiness::probes;
use crate::services::{ServiceState, Services, Stepper, Tokens};
use crate::system::open_files::OpenFiles;
use crate::system::private_socket::{self, SocketFile};
use crate::transport::{Connections, Network};

/// Serves the platform's API at an address and at a Unix socket. Returns the address's certificate, if it has one.
///
/// # Errors
/// When an address or a socket cannot be listened at.
pub(super) async fn serve(
    config: &ApiConfig,
    network: &impl Network,
    services: &Services,
    listeners: &mut JoinSet<()>,
) -> anyhow::Result<Option<Arc<ApiCertificate>>> {
    let mut certificate = None;
    let routes = routes(services, listeners).await?.prepare();
    let count = usize::from(config.listen.is_some()) + usize::from(config.socket.is_some());
    let most = OpenFiles::of_this_process().api_connections(config.max_connections, count);
    let readiness = services.readiness.clone();
    let verdict: probes::VerdictSource = Arc::new(move || readiness.verdict());
    let api = |name, at_socket| ApiListener {
        name,
        gate: Gate {
            access: services.access.clone(),
            clock: services.clock.clone(),
            cluster: services.cluster.clone(),
            at_socket,
        },
        routes: routes.clone(),
        verdict: verdict.clone(),
        most,
        links: services.links.clone(),
        shutdown: services.shutdown.clone(),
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
                certificate = Some(shown);
                listeners.spawn(api.serve(TlsIncoming::new(connections, acceptor)))
            }
        };
    }
    if let Some(socket) = &config.socket {
        let listener = private_socket::bind(socket)?;
        let file = SocketFile::new(socket);
        listener.set_nonblocking(true)?;
        let listener = UnixListener::from_std(listener)?;
        let incoming = UnixListenerStream::new(listener).map(|it| it.map(PathAuthority::new));
        let served = api("API's socket", true).serve(incoming);
        listeners.spawn(async move {
            let _file = file;
            served.await;
        });
    }
    Ok(certificate)
}

async fn routes(services: &Services, listeners: &mut JoinSet<()>) -> anyhow::Result<Routes> {
    let (health, health_service) = tonic_health::server::health_reporter();
    let ServiceState { readiness, writer, shutdown, .. } = ServiceState::clone(services);
    let verdict = readiness.verdict();
    probes::set_health(&health, &verdict).await;
    readiness.published.send_replace(verdict);
    listeners.spawn(probes::update_health(
        health,
        readiness.published.subscribe(),
        shutdown.clone(),
    ));
    listeners.spawn(readiness.publish(shutdown.clone()));
    listeners.spawn(watch_clock(writer, shutdown));
    let mut routes = member_routes(services);
    routes
        .add_service(ClusterServer::new(services.clone()))
        .add_service(health_service)
        .add_service(reflection().build_v1()?)
        // Many tools know nothing newer.
        .add_service(reflection().build_v1alpha()?);
    Ok(routes.routes())
}

/// The services that work on the member's data.
pub(crate) fn member_routes(services: &Services) -> RoutesBuilder {
    let mut routes = Routes::builder();
    if let Some(clock) = services.clock.stepped() {
        let stepper =
            Stepper::new(clock.clone(), services.writer.clone(), services.cluster.is_some());
        routes.add_service(SteppingServer::new(stepper));
    }
    routes
        .add_service(PlatformServer::new(services.clone()))
        .add_service(CustomersServer::new(services.clone()))
        .add_service(ActivitiesServer::new(services.clone()))
        .add_service(LoansServer::new(services.clone()))
        .add_service(OperatorServer::new(services.clone()))
        .add_service(GovernanceServer::new(services.clone()))
        .add_service(ReviewServer::new(services.clone()))
        .add_service(ApprovalsServer::new(services.clone()))
        .add_service(ReportsServer::new(services.clone()))
        .add_service(CaseworkServer::new(services.clone()))
        .add_service(BackupServer::new(services.clone()))
        .add_service(ProofServer::new(services.clone()))
        .add_service(AccessServer::new(Tokens::new(
            services.access.clone(),
            services.clock.clone(),
            services.writer.clone(),
        )));
    routes
}

/// What tools can ask about the services.
fn reflection() -> tonic_reflection::server::Builder<'static> {
    let builder = tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(interlock_wire::DESCRIPTORS)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET);
    // The descriptors also have the protocol between nodes, which is not served here.
    let served = probes::BORROWER_SERVICES.into_iter().chain(probes::OPERATOR_SERVICES);
    served
        .chain(["grpc.health.v1.Health"])
        .fold(builder, tonic_reflection::server::Builder::with_service_name)
}
