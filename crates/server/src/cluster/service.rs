//! The services of a cluster: for operators, and for its other nodes.

use std::sync::Arc;

use interlock_node::access::Caller;
use interlock_node::readiness::cluster::ClusterNode as _;
use interlock_node_api::{ProtectionMonitor, ReadContext, Reply};
use interlock_wire::sibling::sibling_server::Sibling;
use interlock_wire::v1::cluster_client::ClusterClient;
use interlock_wire::v1::cluster_server::Cluster as ClusterApi;
use interlock_wire::{ErrorReason, refusal, sibling, v1};
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Result, Status};

use super::delegate::submitted_input;
use super::router::own_request;
use super::{Cluster, no_leader, snapshot};

/// The `Cluster` service. A node without a cluster refuses its calls.
pub(crate) struct ClusterService(pub Option<Arc<Cluster>>);

/// The `Sibling` service.
pub(crate) struct SiblingService {
    pub cluster: Arc<Cluster>,
    pub read: ReadContext,
    pub protection: Arc<ProtectionMonitor>,
}

impl ClusterService {
    fn cluster(&self) -> Result<&Arc<Cluster>> {
        Caller::require()?;
        self.0.as_ref().ok_or_else(|| {
            let why = "this node is in no cluster: its configuration has no [cluster]";
            refusal(ErrorReason::NotInCluster, why)
        })
    }
}

#[tonic::async_trait]
impl ClusterApi for ClusterService {
    async fn get_cluster_status(
        &self,
        _: Request<v1::GetClusterStatusRequest>,
    ) -> Reply<v1::ClusterStatus> {
        let cluster = self.cluster()?;
        drop(cluster.before_read().await);
        Ok(Response::new(cluster.status()))
    }

    async fn step_down(&self, call: Request<v1::StepDownRequest>) -> Reply<v1::ClusterStatus> {
        let cluster = self.cluster()?;
        let request = call.into_inner();
        drop(cluster.catch_up().await);
        Caller::check_revoked()?;
        let leader = cluster.status().leader;
        if !leader.is_empty() && request.to == leader {
            return Ok(Response::new(cluster.status()));
        }

        if cluster.leading().is_some() {
            cluster.step_down(&request.to).await?;
        } else {
            let channel = match cluster.leader_channel() {
                Some(channel) if !leader.is_empty() => channel,
                _ => return Err(no_leader("there is no leader to step down")),
            };
            ClusterClient::new(channel)
                .step_down(own_request(request))
                .await?;
        }
        cluster.await_leader_other_than(&leader).await?;
        Ok(Response::new(cluster.status()))
    }
}

#[tonic::async_trait]
impl Sibling for SiblingService {
    async fn get_status(
        &self,
        _: Request<v1::GetClusterStatusRequest>,
    ) -> Reply<v1::ClusterStatus> {
        Ok(Response::new(self.cluster.status()))
    }

    type CopyStoreStream = ReceiverStream<Result<sibling::CopyStoreResponse>>;

    async fn copy_store(
        &self,
        _: Request<sibling::CopyStoreRequest>,
    ) -> Reply<Self::CopyStoreStream> {
        tracing::info!("another node copies the store");
        Ok(Response::new(snapshot::send(
            self.read.store.clone(),
            &self.cluster.keys,
        )))
    }

    async fn submit(
        &self,
        call: Request<sibling::SubmitRequest>,
    ) -> Reply<sibling::SubmitResponse> {
        let term = self
            .cluster
            .leading()
            .ok_or_else(|| no_leader("the node no longer leads"))?;
        if let Some(sibling::submit_request::Input::CounterCopies(batch)) = &call.get_ref().input
            && let Some(counter) = &self.read.counter_context.configured
        {
            counter.buffer.push_forwarded(batch)?;
            return Ok(Response::new(sibling::SubmitResponse {}));
        }
        let input = submitted_input(call.into_inner());
        let input = input.ok_or_else(|| Status::invalid_argument("an unknown input"))?;
        term.writer.commit(input).await?;
        Ok(Response::new(sibling::SubmitResponse {}))
    }

    async fn get_node_facts(
        &self,
        _: Request<sibling::GetNodeFactsRequest>,
    ) -> Reply<sibling::NodeFacts> {
        let facts = self.protection.node_facts(&self.read).await?;
        Ok(Response::new(facts))
    }

    type ReadLookupsStream = ReceiverStream<Result<sibling::ReadLookupsResponse>>;

    async fn read_lookups(
        &self,
        call: Request<sibling::ReadLookupsRequest>,
    ) -> Reply<Self::ReadLookupsStream> {
        self.read
            .read_own_lookups(call.into_inner())
            .map(Response::new)
    }
}
