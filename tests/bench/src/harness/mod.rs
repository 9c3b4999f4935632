//! What the benchmarks share: nodes, generated load, measurement and output.

pub(crate) mod api;
pub(crate) mod borrowers;
pub(crate) mod callers;
pub(crate) mod cpu;
pub(crate) mod fill;
pub(crate) mod floor;
pub(crate) mod http;
pub(crate) mod load;
pub(crate) mod measurement;
pub(crate) mod own_node;
pub(crate) mod population;
pub(crate) mod samples;
