//! The operating system as the node uses it: the clock, threads, sockets and limits.

pub mod clock;
pub mod hardening;
pub mod open_files;
pub(crate) mod private_socket;
pub(crate) mod service_manager;
pub(crate) mod shared;
pub(crate) mod threads;
