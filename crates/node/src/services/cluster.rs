//! The services of a cluster: for operators, and for its other nodes.

use std::sync::Arc;
use std::time::Duration;

use interlock_wire::sibling::sibling_server::Sibling;
use interlock_wire::v1::cluster_client::ClusterClient;
use interlock_wire::v1::cluster_server::Cluster as ClusterApi;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::operator_server::Operator;
use interlock_wire::{ErrorReason, refusal, sibling, v1};
use tokio::time::timeout;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status};

use super::{Reply, Services, shutting_down};
use crate::access::Caller;
use crate::cluster::router::own_request;
use crate::cluster::{Cluster, no_leader, snapshot, submitted_input};

/// How long the leader has to report its status. It may itself wait a second for its writer.
const STATUS_TIMEOUT: Duration = Duration::from_millis(1_500);

impl Services {
    fn cluster(&self) -> Result<&Arc<Cluster>, Status> {
        Caller::require()?;
        self.cluster.as_ref().ok_or_else(|| {
            let why = "this node is in no cluster: its configuration has no [cluster]";
            refusal(ErrorReason::NotInCluster, why)
        })
    }

    /// Completes a node's own status with what only the leader of its cluster knows.
    pub(super) async fn with_leaders_status(
        &self,
        own: v1::GetStatusResponse,
    ) -> v1::GetStatusResponse {
        let Some(cluster) = self.cluster.as_ref().filter(|_| self.writer.is_mirror()) else {
            return own;
        };
        let request = own_request(v1::GetStatusRequest {});
        let ask = async {
            match cluster.leading() {
                Some(term) => Operator::get_status(&term, request).await.ok(),
                None => {
                    OperatorClient::new(cluster.leader_channel()?).get_status(request).await.ok()
                }
            }
        };
        let leaders = timeout(STATUS_TIMEOUT, ask).await.ok().flatten();
        let cluster = Some(cluster.status());
        let Some(leaders) = leaders.map(Response::into_inner) else {
            let not_signing = "this node reaches no leader: see `interlock cluster status`".into();
            return v1::GetStatusResponse { not_signing, brake: None, cluster, ..own };
        };
        v1::GetStatusResponse {
            version: own.version,
            started_at: own.started_at,
            readiness: own.readiness,
            disk: own.disk,
            missing_pepper: own.missing_pepper,
            missing_old_peppers: own.missing_old_peppers,
            api_is_open: own.api_is_open,
            newest_rules: own.newest_rules,
            cluster,
            ..leaders
        }
    }
}

#[tonic::async_trait]
impl ClusterApi for Services {
    async fn get_cluster_status(
        &self,
        _: Request<v1::GetClusterStatusRequest>,
    ) -> Reply<v1::ClusterStatus> {
        let cluster = self.cluster()?;
        drop(cluster.before_read().await);
        Ok(Response::new(cluster.status()))
    }

    async fn step_down(&self, call: Request<v1::StepDownRequest>) -> Reply<v1::ClusterStatus> {
        let (cluster, request) = (self.cluster()?, call.into_inner());
        drop(cluster.catch_up().await);
        Caller::check_revoked()?;
        let leader = cluster.status().leader;
        if !leader.is_empty() && request.to == leader {
            return Ok(Response::new(cluster.status()));
        }
        if cluster.leading().is_some() {
            cluster.step_down(&request.to).await?;
        } else {
            let channel = cluster.leader_channel().filter(|_| !leader.is_empty());
            let channel = channel.ok_or_else(|| no_leader("there is no leader to step down"))?;
            ClusterClient::new(channel).step_down(own_request(request)).await?;
        }
        cluster.await_leader_other_than(&leader).await?;
        Ok(Response::new(cluster.status()))
    }
}

#[tonic::async_trait]
impl Sibling for Services {
    async fn get_status(
        &self,
        _: Request<v1::GetClusterStatusRequest>,
    ) -> Reply<v1::ClusterStatus> {
        Ok(Response::new(self.cluster()?.status()))
    }

    type CopyStoreStream = ReceiverStream<Result<sibling::CopyStoreResponse, Status>>;

    async fn copy_store(
        &self,
        _: Request<sibling::CopyStoreRequest>,
    ) -> Reply<Self::CopyStoreStream> {
        tracing::info!("another node copies the store");
        Ok(Response::new(snapshot::send(self.store.clone(), self.cluster()?.keys())))
    }

    async fn submit(
        &self,
        call: Request<sibling::SubmitRequest>,
    ) -> Reply<sibling::SubmitResponse> {
        let term =
            self.cluster()?.leading().ok_or_else(|| no_leader("the node no longer leads"))?;
        let input = submitted_input(call.into_inner());
        let input = input.ok_or_else(|| Status::invalid_argument("an unknown input"))?;
        term.writer.commit(input).await.map_err(|_| shutting_down())?;
        Ok(Response::new(sibling::SubmitResponse {}))
    }

    type ReadLookupsStream = ReceiverStream<Result<sibling::ReadLookupsResponse, Status>>;

    async fn read_lookups(
        &self,
        call: Request<sibling::ReadLookupsRequest>,
    ) -> Reply<Self::ReadLookupsStream> {
        self.read_own_lookups(call.into_inner()).map(Response::new)
    }
}
