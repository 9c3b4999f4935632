//! The operating system as the node uses it: the clock, threads, sockets, limits and shutdown.

pub mod clock;
pub mod hardening;
pub mod open_files;
pub(crate) mod private_socket;
pub(crate) mod service_manager;
pub(crate) mod shared;
pub mod shutdown;
pub(crate) mod threads;
