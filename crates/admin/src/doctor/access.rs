//! Files that the node's user cannot use, for example because somebody has once run the node as root.

use std::collections::BTreeSet;
use std::fs::Metadata;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use interlock_files::directory_of;
use interlock_i18n::{Message, msg};
use interlock_node::config::FileUse;

use super::finding::Finding;
use super::site::{Site, paths};
use super::users::{Account, ROOT};
use crate::service;
use crate::wording::quoted;

const ENTER: u32 = 1;
const READ: u32 = 4;
const READ_AND_WRITE: u32 = 6;
const ALL: u32 = 7;

/// What the node's user cannot use, and what helps.
#[derive(Debug, Default)]
struct Denied {
    /// They belong to another user.
    others: BTreeSet<PathBuf>,
    /// Who that is.
    owners: BTreeSet<u32>,
    /// They are the user's own, and their mode is wrong.
    own: BTreeSet<PathBuf>,
    /// Directories that the user cannot make.
    missing: BTreeSet<PathBuf>,
}

/// Looks at all files that the node uses.
pub(super) fn check(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let user = &site.users.node;
    if user.uid == ROOT {
        return;
    }
    let mut denied = Denied::default();
    denied.look(user, directory_of(site.path), ENTER);
    denied.look(user, site.path, READ);
    for file in site.config.files() {
        let path = file.path.as_path();
        match file.usage {
            FileUse::Secret | FileUse::Read => denied.look(user, path, READ),
            FileUse::Directory => denied.look_into(user, path),
            // The node makes a new socket at each start.
            FileUse::Write if site.config.api.socket == path => {
                denied.look_above(user, path);
            }
            FileUse::Write if path.exists() => denied.look(user, path, READ_AND_WRITE),
            FileUse::Write => denied.look_above(user, path),
        }
    }
    denied.report(site, findings);
}

impl Denied {
    fn look(&mut self, user: &Account, path: &Path, rights: u32) {
        if let Ok(found) = std::fs::metadata(path) {
            self.note(user, path, &found, rights);
        }
    }

    /// Notes a path if the user lacks one of the rights to what was found there, or below it.
    fn note(&mut self, user: &Account, path: &Path, found: &Metadata, rights: u32) -> bool {
        if user.may(rights, found) {
            return false;
        }
        if found.uid() == user.uid {
            self.own.insert(path.to_owned());
        } else {
            self.owners.insert(found.uid());
            self.others.insert(path.to_owned());
        }
        true
    }

    /// A directory of the node's own, with the files in it.
    fn look_into(&mut self, user: &Account, directory: &Path) {
        let Ok(found) = std::fs::metadata(directory) else {
            self.look_above(user, directory);
            return;
        };
        if self.note(user, directory, &found, ALL) {
            return;
        }
        for entry in std::fs::read_dir(directory).into_iter().flatten().flatten() {
            let Ok(found) = entry.metadata() else {
                continue;
            };
            let rights = if found.is_dir() { ALL } else { READ_AND_WRITE };
            // The command is for the directory: it may have thousands of files.
            if self.note(user, directory, &found, rights) {
                return;
            }
        }
    }

    /// The directory in which the node makes a file, or that it has to make first.
    fn look_above(&mut self, user: &Account, path: &Path) {
        let directory = directory_of(path);
        let found = directory
            .ancestors()
            .find_map(|above| std::fs::metadata(above).ok());
        if found.is_some_and(|found| !user.may(ALL, &found)) {
            self.missing.insert(directory.to_owned());
        }
    }

    fn report(mut self, site: &Site<'_>, findings: &mut Vec<Finding>) {
        let Site { users, .. } = site;
        let user = &users.node;
        let name = &user.name;
        let mut report = |what: Message, fix: Message| {
            findings.push(Finding::wrong(
                "FILE_OWNER",
                what,
                msg!(doctor_file_access_why),
                fix,
            ));
        };

        if !self.others.is_empty() {
            let list = paths(&without_inner(self.others));
            let owners = self.owners.into_iter().map(|owner| Account::of(owner).name);
            let owners = owners.collect::<Vec<_>>().join(", ");
            let what = msg!(doctor_file_owner, user = name, owners, files = list);
            let chown = users.as_root(&format!("chown -R {} {list}", user.as_owner()));
            report(what, Message::verbatim(chown));
        }

        if !self.own.is_empty() {
            let list = paths(&without_inner(self.own));
            let what = msg!(doctor_file_mode, user = name, files = list);
            report(
                what,
                Message::verbatim(users.as_node(&format!("chmod -R u+rwX {list}"))),
            );
        }

        if site.is_service() {
            // systemd makes them at each start.
            let made = [service::RUN, service::STATE];
            self.missing
                .retain(|path| !made.iter().any(|made| path.starts_with(made)));
        }
        let (own, shared): (Vec<_>, Vec<_>) = self
            .missing
            .into_iter()
            .partition(|directory| is_for_node_only(site, directory));

        if !own.is_empty() {
            let list = paths(&own);
            let what = msg!(doctor_directory_denied, user = name, directories = list);
            let install = format!("install -d -m 700 -o {name} {list}");
            report(what, Message::verbatim(users.as_root(&install)));
        }
        if !shared.is_empty() {
            let list = paths(&shared);
            let what = msg!(doctor_shared_directory, user = name, directories = list);
            let config = quoted(site.path);
            let fix = msg!(doctor_shared_directory_fix, config);
            report(what, fix);
        }
    }
}

/// Without the paths that are in another one.
fn without_inner(paths: BTreeSet<PathBuf>) -> Vec<PathBuf> {
    let mut outer: Vec<PathBuf> = Vec::new();
    for path in paths {
        // A directory comes before what is in it.
        if !outer.iter().any(|outer| path.starts_with(outer)) {
            outer.push(path);
        }
    }
    outer
}

/// Whether a directory is not there yet, or has nothing but this node's files: then it may change its owner.
fn is_for_node_only(site: &Site<'_>, directory: &Path) -> bool {
    if !directory.exists() {
        return true;
    }
    let files = site.config.files();
    let is_ours = |path: PathBuf| path == site.path || files.iter().any(|file| file.path == path);
    std::fs::read_dir(directory).is_ok_and(|mut entries| {
        entries.all(|entry| entry.is_ok_and(|entry| is_ours(entry.path())))
    })
}
