//! gRPC reflection, through which tools such as `grpcurl` discover the API.

use std::sync::{Arc, LazyLock};
use std::task::{Context, Poll};

use interlock_node::readiness::probes;
use tonic::server::NamedService;
use tonic::service::RoutesBuilder;
use tonic_reflection::server::Builder;
use tower::Service;

/// Adds both versions of the service, because many tools know only the older one.
pub(super) fn add_services(routes: &mut RoutesBuilder) {
    const VALID: &str = "the build has checked the descriptors";
    routes.add_service(LazyService::new(|| builder().build_v1().expect(VALID)));
    routes.add_service(LazyService::new(|| builder().build_v1alpha().expect(VALID)));
}

fn builder() -> Builder<'static> {
    let builder = Builder::configure()
        .register_encoded_file_descriptor_set(interlock_wire::DESCRIPTORS)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET);
    // The descriptors also have the protocol between nodes, which is not served here.
    let served = probes::BORROWER_SERVICES
        .into_iter()
        .chain(probes::OPERATOR_SERVICES);
    served
        .chain(["grpc.health.v1.Health"])
        .fold(builder, Builder::with_service_name)
}

/// Builds a service at its first call, so that a node starts without decoding the descriptors.
#[derive(Clone)]
struct LazyService<S>(Arc<LazyLock<S>>);

impl<S> LazyService<S> {
    fn new(build: fn() -> S) -> Self {
        Self(Arc::new(LazyLock::new(build)))
    }
}

impl<S: NamedService> NamedService for LazyService<S> {
    const NAME: &'static str = S::NAME;
}

impl<S: Service<R> + Clone, R> Service<R> for LazyService<S> {
    type Response = S::Response;
    type Error = S::Error;
    type Future = S::Future;

    // Tonic's generated servers are always ready.
    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), S::Error>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: R) -> S::Future {
        S::clone(&self.0).call(request)
    }
}
