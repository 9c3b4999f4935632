//! Who runs the doctor, and as whom the node runs.

use std::fs::Metadata;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use interlock_node::Config;
use interlock_node::config::{FileUse, find_program};
use nix::unistd::{Gid, Uid, User};
use rustix::process::{getegid, getgroups};

pub(super) const ROOT: u32 = 0;

/// A user of this system.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Account {
    pub uid: u32,
    /// Its name, or the number where there is none.
    pub name: String,
    groups: Vec<u32>,
}

/// Both of them.
#[derive(Debug, Clone)]
pub(super) struct Users {
    /// Who runs the doctor.
    pub own: u32,
    /// As whom the node runs, as far as its files tell.
    pub node: Account,
}

impl Account {
    /// Asks the system, which may know users from elsewhere than `/etc/passwd`.
    pub(super) fn of(uid: u32) -> Self {
        let Ok(Some(user)) = User::from_uid(Uid::from_raw(uid)) else {
            return Self {
                uid,
                name: uid.to_string(),
                groups: Vec::new(),
            };
        };
        let groups = groups_of(&user);
        Self {
            uid,
            name: user.name,
            groups: groups.into_iter().map(Gid::as_raw).collect(),
        }
    }

    /// As `chown` takes it, with the user's group.
    pub(super) fn as_owner(&self) -> String {
        // There is no group for a number without a name.
        if self.name == self.uid.to_string() {
            self.name.clone()
        } else {
            format!("{}:", self.name)
        }
    }

    /// Whether the mode of a file gives the user all of these rights: 4 to read, 2 to write, 1 to enter.
    pub(super) fn may(&self, rights: u32, found: &Metadata) -> bool {
        self.may_by(rights, (found.mode(), found.uid(), found.gid()))
    }

    fn may_by(&self, rights: u32, (mode, owner, group): (u32, u32, u32)) -> bool {
        let shift = match () {
            () if self.uid == ROOT => return true,
            () if owner == self.uid => 6,
            () if self.groups.contains(&group) => 3,
            () => 0,
        };
        (mode >> shift) & rights == rights
    }
}

impl Users {
    /// A node that runs has made its socket. Else its keys tell, which only their owner may read, and then the
    /// directories of its state: a process of another user can only have made files in them.
    pub(super) fn of(config: &Config, is_running: bool) -> Self {
        let own = rustix::process::geteuid().as_raw();
        let owner = |path: &Path| {
            let path = if path.as_os_str().is_empty() {
                Path::new(".")
            } else {
                path
            };
            std::fs::metadata(path).ok().map(|found| found.uid())
        };

        let socket = is_running.then_some(config.api.socket.as_path());
        let files = config.files();
        let secrets = files.iter().filter(|file| file.usage == FileUse::Secret);
        let secrets = secrets.map(|file| file.path.as_path());
        let state = [config.data.as_path(), config.last_signed.as_path()];
        let state = state
            .into_iter()
            .flat_map(|path| path.parent().into_iter().chain([path]));
        // Root owns directories in which nodes of other users keep their state.
        let mut owners = secrets
            .chain(state)
            .filter_map(owner)
            .filter(|uid| *uid != ROOT);
        let uid = socket.and_then(owner).or_else(|| owners.next());

        let mut node = Account::of(uid.unwrap_or(own));
        if node.uid == own {
            // A container's groups are not in the user database.
            let groups = getgroups().into_iter().flatten().chain([getegid()]);
            node.groups.extend(groups.map(rustix::process::Gid::as_raw));
        }
        Self { own, node }
    }

    /// The owner of a file that this user cannot reach, or else of the directory above it.
    pub(super) fn owner_of(path: &Path) -> Option<Account> {
        let path = std::path::absolute(path).ok()?;
        let found = path
            .ancestors()
            .find_map(|path| std::fs::metadata(path).ok())?;
        Some(Account::of(found.uid()))
    }

    /// Whether this user sees all that the node uses.
    pub(super) const fn see_all(&self) -> bool {
        self.own == ROOT || self.own == self.node.uid
    }

    /// A command that has to run as the node's user.
    pub(super) fn as_node(&self, command: &str) -> String {
        if self.own == self.node.uid {
            return command.to_owned();
        }
        as_user(&self.node, self.own, command)
    }

    /// A command that has to run as root.
    pub(super) fn as_root(&self, command: &str) -> String {
        if self.own == ROOT {
            command.to_owned()
        } else {
            format!("sudo {command}")
        }
    }
}

/// The command, run as another user.
pub(super) fn as_user(user: &Account, own: u32, command: &str) -> String {
    let name = &user.name;
    match user.uid {
        ROOT => format!("sudo {command}"),
        _ if own == ROOT && find_program("sudo").is_err() => {
            format!("runuser -u {name} -- {command}")
        }
        _ => format!("sudo -u {name} {command}"),
    }
}

#[cfg(not(target_os = "macos"))]
fn groups_of(user: &User) -> Vec<Gid> {
    let name = std::ffi::CString::new(user.name.as_str()).unwrap_or_default();
    nix::unistd::getgrouplist(&name, user.gid).unwrap_or_else(|_| vec![user.gid])
}

/// Only the primary group, because `nix` cannot list the others on macOS.
#[cfg(target_os = "macos")]
fn groups_of(user: &User) -> Vec<Gid> {
    vec![user.gid]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_owner_then_the_group_then_others_count() {
        let user = Account {
            uid: 7,
            name: "interlock".to_owned(),
            groups: vec![8, 9],
        };
        assert!(user.may_by(6, (0o600, 7, 1)));
        assert!(
            !user.may_by(6, (0o066, 7, 8)),
            "an owner has no right of the group"
        );
        assert!(user.may_by(4, (0o640, 0, 9)));
        assert!(!user.may_by(6, (0o640, 0, 9)));
        assert!(!user.may_by(4, (0o600, 0, 0)));
        assert!(user.may_by(5, (0o705, 0, 0)));
        let root = Account {
            uid: ROOT,
            name: "root".to_owned(),
            groups: Vec::new(),
        };
        assert!(root.may_by(7, (0, 7, 7)));
    }
}
