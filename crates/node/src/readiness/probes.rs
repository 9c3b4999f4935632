//! Probes for load balancers and orchestrators: `/healthz`, `/readyz`, `/leader` and gRPC health.

use std::sync::Arc;

use interlock_node_transport::metrics::Probe;
use serde_json::json;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tonic_health::ServingStatus;
use tonic_health::server::HealthReporter;

use super::Verdict;

/// The services that answer about borrowers. Their health follows `/readyz`.
pub const BORROWER_SERVICES: [&str; 10] = [
    "interlock.v1.Platform",
    "interlock.v1.Customers",
    "interlock.v1.Activities",
    "interlock.v1.Imports",
    "interlock.v1.Loans",
    "interlock.v1.Review",
    "interlock.v1.Approvals",
    "interlock.v1.Casework",
    "interlock.v1.Proof",
    "interlock.v1.Reports",
];
/// The services that operators need to repair a node. They are healthy while it runs.
pub const OPERATOR_SERVICES: [&str; 5] = [
    "interlock.v1.Operator",
    "interlock.v1.Governance",
    "interlock.v1.Backup",
    "interlock.v1.Access",
    "interlock.v1.Cluster",
];

/// Returns the current verdict.
pub type VerdictSource = Arc<dyn Fn() -> Verdict + Send + Sync>;

/// The probes that depend on a node's verdict. They need no token.
pub fn of_node(path: &str, verdict: impl Fn() -> Verdict) -> Option<Probe> {
    match path {
        "/readyz" => {
            let verdict = verdict();
            let reasons = verdict.names();
            let draining = verdict.is_draining;
            let body =
                json!({ "ready": reasons.is_empty(), "reasons": reasons, "draining": draining });
            Some((verdict.accepts_traffic(), body))
        }
        "/leader" => {
            let is_leader = verdict().is_leader();
            Some((is_leader, json!({ "leader": is_leader })))
        }
        _ => None,
    }
}

/// Sets the gRPC health of every service, and of the whole node, whose name is empty.
pub async fn set_health(health: &HealthReporter, verdict: &Verdict) {
    let status = if verdict.accepts_traffic() {
        ServingStatus::Serving
    } else {
        ServingStatus::NotServing
    };
    for service in BORROWER_SERVICES.into_iter().chain([""]) {
        health.set_service_status(service, status).await;
    }
    for service in OPERATOR_SERVICES {
        health
            .set_service_status(service, ServingStatus::Serving)
            .await;
    }
}

/// Keeps gRPC health in step with the verdict until the node shuts down.
pub async fn update_health(
    health: HealthReporter,
    mut verdicts: watch::Receiver<Verdict>,
    shutdown: CancellationToken,
) {
    loop {
        tokio::select! {
            biased;
            Ok(()) = verdicts.changed() => {}
            () = shutdown.cancelled() => return,
        }
        let verdict = verdicts.borrow_and_update().clone();
        set_health(&health, &verdict).await;
    }
}
