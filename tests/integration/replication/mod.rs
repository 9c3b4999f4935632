//! Records between nodes, including those of faulty and hostile members.

mod flooding;
mod fork_recovery;
mod forks;
mod lateness;
mod own_head;
pub(crate) mod reinstallation;
mod rejected_peers;
pub(crate) mod undialable;
mod unsupported_peers;
mod withholding;
