//! Takes the items of any kind of import to the node, and sums up their effect.

pub(crate) mod measures;
pub(crate) mod pipeline;
pub(crate) mod session;
