//! The operating system as a node or a counter uses it: the clock, threads, sockets and limits.

pub mod clock;
pub mod hardening;
mod mutex;
pub mod open_files;
pub mod private_socket;
pub mod service_manager;
pub mod shared;
pub mod threads;

pub use mutex::Mutex;
