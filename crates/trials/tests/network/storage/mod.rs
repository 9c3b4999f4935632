//! The ledger: its rows and indexes, their cost, and opening or rebuilding it.

mod batched_rows;
pub(super) mod cost;
mod indexes;
mod rebuilds;
pub(super) mod restarts;
