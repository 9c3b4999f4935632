//! The shared parts of a running node.

use std::ops::Deref;
use std::sync::Arc;

use interlock_node::writer::WriterSide;
use interlock_node_api::ServiceHandles;
use tokio_util::sync::CancellationToken;

use crate::cluster::Cluster;

/// Handles on a running node, for the code that starts its listeners and tasks.
#[derive(Clone)]
pub struct NodeHandles {
    pub(crate) services: ServiceHandles,
    pub(crate) cluster: Option<Arc<Cluster>>,
}

impl NodeHandles {
    /// The handles for one term as the leader of a cluster, which has a writer of its own.
    pub(crate) fn for_term(&self, side: WriterSide, shutdown: CancellationToken) -> Self {
        Self {
            services: self.services.for_term(side, shutdown),
            cluster: self.cluster.clone(),
        }
    }
}

impl Deref for NodeHandles {
    type Target = ServiceHandles;

    fn deref(&self) -> &ServiceHandles {
        &self.services
    }
}
