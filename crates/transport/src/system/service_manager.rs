//! The environment variables of `sd_notify(3)`. The server sends the notifications.

/// The address of the service manager.
pub const SOCKET: &str = "NOTIFY_SOCKET";
/// What the service manager says in the environment to this process, and to none that it starts.
pub const VARIABLES: [&str; 3] = [SOCKET, "WATCHDOG_USEC", "WATCHDOG_PID"];
