//! The one rule for the modes of secret files and directories.

use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

/// Who may use a secret file or directory. Other users never may.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SecretAccess {
    /// Only its owner.
    Owner,
    /// Its group too. This includes writing, because Kubernetes makes a volume's files writable for
    /// the pod's `fsGroup` whenever it mounts it.
    Group,
}

impl SecretAccess {
    /// Whether `mode` gives nobody else any right.
    pub const fn allows(self, mode: u32) -> bool {
        let forbidden = match self {
            Self::Owner => 0o077,
            Self::Group => 0o007,
        };
        mode & forbidden == 0
    }

    /// Refuses a file whose mode allows more. It follows symbolic links.
    ///
    /// # Errors
    /// When it does, or the file is missing.
    pub fn check(self, path: &Path) -> anyhow::Result<()> {
        let mode = path.metadata()?.permissions().mode() & 0o777;
        let (users, fix) = match self {
            Self::Owner if Self::Group.allows(mode) => (
                "its owner",
                "600, or trust its group with INTERLOCK__ALLOW_GROUP_SECRETS=true \
                 (or allow_group_secrets, if the command reads a configuration file)",
            ),
            Self::Owner => ("its owner", "600"),
            Self::Group => ("its owner and its group", "o="),
        };
        anyhow::ensure!(
            self.allows(mode),
            "expected a file that only {users} may use, its mode is {mode:03o}: run chmod {fix}"
        );
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_setting_is_advised_only_where_it_helps() -> std::io::Result<()> {
        let file = tempfile::NamedTempFile::new()?;
        // For `Owner` and `Group`: `None` if accepted, or whether the refusal advises the setting.
        for (modes, expected) in [
            ([0o400, 0o600, 0o700], [None, None]),
            ([0o440, 0o660, 0o610], [Some(true), None]),
            ([0o644, 0o602, 0o661], [Some(false), Some(false)]),
        ] {
            for mode in modes {
                file.as_file()
                    .set_permissions(std::fs::Permissions::from_mode(mode))?;
                let got = [SecretAccess::Owner, SecretAccess::Group].map(|access| {
                    let refusal = access.check(file.path()).err();
                    refusal.map(|it| it.to_string().contains("allow_group_secrets"))
                });
                assert_eq!(got, expected, "{mode:o}");
            }
        }
        Ok(())
    }
}
