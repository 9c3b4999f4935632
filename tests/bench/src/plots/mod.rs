//! The benchmarks' charts, in the style of the simulator's.

pub(crate) mod growth;
pub(crate) mod years;
