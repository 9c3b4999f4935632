//! Work on the node's own files outside the commit path: reading, restoring and replaying the store,
//! retention, purging, and the look-up log.

pub mod audit;
pub(crate) mod backup;
pub mod destroyer;
pub mod lookup_log;
pub mod reads;
pub mod retention;
pub mod tag_filter;
