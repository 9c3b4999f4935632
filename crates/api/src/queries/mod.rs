//! The reads that several services share. A query of only one service is in that service's folder.

pub(crate) mod absent;
pub(crate) mod arrears;
pub(crate) mod disputable;
pub(crate) mod disputes;
pub(crate) mod exposure;
pub(crate) mod journal_stream;
pub(crate) mod logged_lookups;
mod merged_lookups;
pub(crate) mod records;
