//! The cluster that a node belongs to.

use interlock_wire::v1;

use crate::view::ClusterView;
use crate::{Client, Error};

impl Client {
    /// The cluster as the node sees it.
    ///
    /// # Errors
    /// When the node is in no cluster, refuses or is unavailable.
    pub async fn cluster_status(&self) -> Result<ClusterView, Error> {
        self.call(&v1::GetClusterStatusRequest {})
            .await
            .map(Into::into)
    }

    /// Makes the leader hand over to the named node, or else to any standby, and waits until that
    /// node leads.
    ///
    /// # Errors
    /// When no such node can take over, or the node refuses or is unavailable.
    pub async fn step_down(&self, to: Option<&str>) -> Result<ClusterView, Error> {
        let request = v1::StepDownRequest {
            to: to.unwrap_or_default().to_owned(),
        };
        self.call(&request).await.map(Into::into)
    }
}
