//! Starting and stopping a node, and checking the store of a stopped one.

pub(crate) mod handles;
pub(crate) mod run;
pub mod service_manager;
pub(crate) mod start_fault;
pub(crate) mod startup;
pub(crate) mod store_files;
mod stores;
