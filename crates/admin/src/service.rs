//! The service that the packages install: as whom it runs, and where its files are.

use crate::exit::Failure;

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

/// Refuses production on macOS, where the store is built without `F_FULLFSYNC`.
///
/// # Errors
/// When `os` is that system.
pub fn check_system(os: &str) -> Result<(), Failure> {
    if os == "macos" {
        return Err(Failure::usage(
            "--production needs Linux: on macOS, a power cut can lose acknowledged writes. To evaluate Interlock, run: interlock dev",
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn macos_is_for_evaluation_only() {
        assert!(check_system("linux").is_ok());
        assert!(check_system("macos").is_err());
    }
}
