//! The environment variables of `sd_notify(3)`. `runtime/service_manager.rs` sends the notifications.

/// The address of the service manager.
pub(crate) const SOCKET: &str = "NOTIFY_SOCKET";
/// What the service manager says in the environment to this process, and to none that it starts.
pub(crate) const VARIABLES: [&str; 3] = [SOCKET, "WATCHDOG_USEC", "WATCHDOG_PID"];
