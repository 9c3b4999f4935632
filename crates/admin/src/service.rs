//! The service that the packages install: as whom it runs, and where its files are.

/// The user that it runs as.
pub const USER: &str = "interlock";
/// Configuration and keys.
pub const DIRECTORY: &str = "/etc/interlock";
/// The node's configuration.
pub const CONFIG: &str = interlock_node_transport::config::DEFAULT_PATH;
/// What the node writes.
pub const STATE: &str = "/var/lib/interlock";
/// It is there while the service runs.
pub const RUN: &str = "/run/interlock";
/// Where the node's API is, and where commands look for a node that nobody names.
pub const SOCKET: &str = "/run/interlock/interlock.sock";
