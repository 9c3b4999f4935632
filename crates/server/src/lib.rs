//! The server around a node: it starts and stops the node's parts, listens for the API and for peers, exports
//! metrics, and coordinates the nodes of a member's cluster.
//!
//! [`run`](run()) starts a single node, and [`cluster::start`] a node of a cluster.

pub mod cluster;
mod listeners;
pub mod metrics;
pub mod runtime;

pub use listeners::certificate_hosts;
pub use runtime::handles::NodeHandles;
pub use runtime::run::{FirstSignature, run};
pub use runtime::start_fault::StartFailureKind;
pub use runtime::store_files::{check_store, repair_store};
