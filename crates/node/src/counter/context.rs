//! The parts of the node that the counter's calls and tasks may use.

use std::sync::Arc;

use interlock_engine::ledger::Result;
use interlock_engine::local::LocalSettings;
use interlock_node_transport::system::clock::Clock;
use interlock_node_transport::system::shared::Shared;
use interlock_record::{MemberId, Time};
use interlock_store::Store;
use tokio_util::sync::CancellationToken;
use tonic::Status;

use super::Counter;
use super::monitor::CounterMonitor;
use crate::charter_watch::CharterWatch;
use crate::checks::CheckLog;
use crate::readiness::cluster::ClusterNode;
use crate::storage::reads::read_for_stream;
use crate::writer::WriterView;

/// Read access to the node for this module. A node without `[counter]` has one too. Cheap to clone.
#[derive(Clone)]
pub struct CounterContext(Shared<CounterState>);

/// The contents of a [`CounterContext`].
#[derive(Clone)]
pub struct CounterState {
    /// What `[counter]` names. [`CounterContext::counter`] says whether it is used.
    pub configured: Option<Arc<Counter>>,
    /// Which instances and members are ready for the counter.
    pub monitor: Arc<CounterMonitor>,
    /// This member.
    pub me: MemberId,
    /// The known charter versions.
    pub charters: CharterWatch,
    /// The node's store.
    pub store: Store,
    /// The node's cluster, if it has one.
    pub cluster: Option<Arc<dyn ClusterNode>>,
    /// The results of application checks.
    pub checks: Arc<CheckLog>,
    /// The writer's published state.
    pub writer: WriterView,
    /// This member's local settings.
    pub settings: Arc<LocalSettings>,
    /// The node's clock.
    pub clock: Clock,
    /// Cancelled when the node, or its term as a leader, ends.
    pub shutdown: CancellationToken,
}

impl From<CounterState> for CounterContext {
    fn from(state: CounterState) -> Self {
        Self(Shared::new(state))
    }
}

impl std::ops::Deref for CounterContext {
    type Target = CounterState;

    fn deref(&self) -> &CounterState {
        &self.0
    }
}

impl CounterContext {
    /// Reads the store on a thread that may block.
    pub(super) fn read<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Store) -> Result<T> + Send + 'static,
    ) -> impl Future<Output = Result<T, Status>> {
        let store = self.store.clone();
        read_for_stream(move || work(&store))
    }

    /// The time of the node's clock, unless that is known to be wrong.
    pub(super) fn now(&self) -> Time {
        self.writer.time(self.clock.now())
    }
}
