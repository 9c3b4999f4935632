//! What the verdict and the services need from a node's cluster. The `cluster` module implements it,
//! so that they need not import that module, which starts them.

use std::sync::atomic::{AtomicU64, Ordering};

use interlock_wire::{ErrorReason, refusal, v1};
use tonic::Status;
use tonic::transport::Channel;

/// The result of comparing how the members share their activity. The default stands for none yet.
#[derive(Debug, Clone, Copy, Default)]
pub struct MemberComparison {
    /// Whether a counter had only some members' activity.
    pub is_partial: bool,
    /// Whether this member already used the counter.
    pub is_after_switch: bool,
}

/// This node as a part of its cluster.
#[tonic::async_trait]
pub trait ClusterNode: std::fmt::Debug + Send + Sync {
    /// Waits, for a limited time, until a look-up would see every acknowledged write.
    async fn before_read(&self) -> Overdue<'_>;

    /// The leader's answer to `GetStatus`; `None` if it cannot be reached.
    async fn leader_status(&self) -> Option<v1::GetStatusResponse>;

    /// Corrects a read's refusal, which cannot be marked as degraded: a node that is behind cannot tell
    /// that a customer is unknown.
    fn correct_refusal(&self, status: &Status) -> Option<Status>;

    /// Whether the cluster has a leader.
    fn has_leader(&self) -> bool;

    /// The newest charter rules that all registered nodes can read.
    fn lowest_rules(&self) -> u32;

    /// What the leader has last found.
    fn member_comparison(&self) -> MemberComparison;

    /// A channel to every other registered node, by name. It connects with its first call.
    fn siblings(&self) -> Vec<(String, Channel)>;

    /// This node's place in the cluster. Adds why it is degraded to `reasons`.
    fn health(&self, reasons: &mut Vec<v1::DegradedReason>) -> Health;

    /// The cluster as this node sees it.
    fn status(&self) -> v1::ClusterStatus;
}

/// A node's place in its cluster.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Health {
    /// Whether this node leads.
    pub is_leader: bool,
    /// Whether the node has not been current for so long that its watches must end.
    pub is_cut_off: bool,
    /// Whether another node would give better answers.
    pub is_outpaced: bool,
}

/// Keeps the node's answers degraded during a read that may lack acknowledged writes.
#[must_use = "it must be held until the read has its answer"]
pub struct Overdue<'a>(pub Option<&'a AtomicU64>);

impl Drop for Overdue<'_> {
    fn drop(&mut self) {
        if let Some(count) = self.0 {
            count.fetch_sub(1, Ordering::SeqCst);
        }
    }
}

/// The status for a watch on a node that may lack entries of the journal.
pub fn not_current() -> Status {
    let why =
        "this node cannot confirm that it has the latest writes: use another node, or try again";
    refusal(ErrorReason::NotCurrent, why)
}
