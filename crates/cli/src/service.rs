//! The service that the packages install: as whom it runs, and where its files are.

pub(crate) const USER: &str = "interlock";
/// Configuration and keys.
pub(crate) const DIRECTORY: &str = "/etc/interlock";
pub(crate) const CONFIG: &str = interlock_node::config::DEFAULT_PATH;
/// What the node writes.
pub(crate) const STATE: &str = "/var/lib/interlock";
/// It is there while the service runs.
pub(crate) const RUN: &str = "/run/interlock";
/// Where the node's API is, and where commands look for a node that nobody names.
pub(crate) const SOCKET: &str = "/run/interlock/interlock.sock";
