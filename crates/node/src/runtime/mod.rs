//! Starting and stopping a node.

pub(crate) mod handles;
pub(crate) mod run;
pub mod service_manager;
pub(crate) mod start_fault;
pub(crate) mod startup;
