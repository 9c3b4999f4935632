//! The parts of the node that the counter's calls and tasks may use.

use std::sync::Arc;

use interlock_engine::local::LocalSettings;
use interlock_node_transport::system::clock::Clock;
use interlock_node_transport::system::shared::Shared;
use interlock_record::{MemberId, Time};
use interlock_store::Store;
use tokio_util::sync::CancellationToken;

use super::Counter;
use super::monitor::CounterMonitor;
use crate::charter_watch::CharterWatch;
use crate::checks::CheckLog;
use crate::readiness::cluster::ClusterNode;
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
    pub me: MemberId,
    pub charters: CharterWatch,
    pub store: Store,
    pub cluster: Option<Arc<dyn ClusterNode>>,
    pub checks: Arc<CheckLog>,
    pub writer: WriterView,
    pub settings: Arc<LocalSettings>,
    pub clock: Clock,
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
    /// The time of the node's clock, unless that is known to be wrong.
    pub(super) fn now(&self) -> Time {
        self.writer.time(self.clock.now())
    }
}
