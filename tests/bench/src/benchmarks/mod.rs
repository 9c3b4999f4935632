//! One module for each benchmark.

pub(crate) mod book;
pub(crate) mod cluster;
pub(crate) mod console;
pub(crate) mod counter;
pub(crate) mod disk;
pub(crate) mod exposure;
pub(crate) mod follow;
pub(crate) mod growth;
pub(crate) mod heal;
pub(crate) mod ingest;
pub(crate) mod loans;
pub(crate) mod lookup;
pub(crate) mod members;
pub(crate) mod peers;
pub(crate) mod proof;
pub(crate) mod propagation;
pub(crate) mod raise;
pub(crate) mod release;
pub(crate) mod results;
pub(crate) mod sim;
pub(crate) mod size;
pub(crate) mod start;
pub(crate) mod years;
