//! To whom a node's files belong. What root makes for a node is for the user as whom the node runs.

use std::os::unix::fs::lchown;
use std::path::Path;

use anyhow::Context as _;
use nix::unistd::{User, geteuid};

use crate::exit::Failure;
use crate::{manual, service};

/// A user to whom root gives files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Owner {
    user: u32,
    group: u32,
}

impl Owner {
    /// The service's user; none: this program does not run as root, and keeps what it makes.
    ///
    /// # Errors
    /// When there is no such user.
    pub(super) fn of_service() -> anyhow::Result<Option<Self>> {
        if !geteuid().is_root() {
            return Ok(None);
        }
        let user = User::from_name(service::USER).context("cannot look for the service's user")?;
        let user = user.ok_or_else(|| {
            let name = service::USER;
            let home = service::STATE;
            Failure::bad_input(format!(
                "the service runs as the user {name}, which is not there: install the package, or make the user with: useradd --system --home-dir {home} --shell /usr/sbin/nologin {name}. See {}",
                manual::INSTALL
            ))
        })?;
        Ok(Some(Self {
            user: user.uid.as_raw(),
            group: user.gid.as_raw(),
        }))
    }

    /// Gives a file or a directory to this user.
    ///
    /// # Errors
    /// When the system does not let it.
    pub(super) fn take(self, path: &Path) -> anyhow::Result<()> {
        lchown(path, Some(self.user), Some(self.group))
            .with_context(|| format!("cannot give {} to the node's user", path.display()))
    }
}
