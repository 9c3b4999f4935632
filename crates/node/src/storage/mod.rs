//! Work on the node's own files outside the commit path: restoring, checking and replaying the store,
//! retention, purging, and the look-up log.

pub mod audit;
pub(crate) mod backup;
pub mod destroyer;
pub(crate) mod lookup_log;
pub mod retention;
pub(crate) mod store_files;
pub(crate) mod tag_filter;
