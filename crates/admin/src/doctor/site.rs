//! The node that is looked at, and how commands name it.

use std::path::{Path, PathBuf};

use interlock_files::directory_of;
use interlock_node::Config;
use itertools::Itertools as _;

use super::users::Users;
use crate::service;
use crate::wording::quoted;

/// It is there where systemd runs.
const SYSTEMD: &str = "/run/systemd/system";

/// A node's configuration, and who uses it.
#[derive(Debug)]
pub(super) struct Site<'a> {
    pub path: &'a Path,
    pub config: &'a Config,
    pub users: Users,
}

impl<'a> Site<'a> {
    pub(super) fn new(path: &'a Path, config: &'a Config, is_running: bool) -> Self {
        Self {
            path,
            config,
            users: Users::of(config, is_running),
        }
    }

    /// Whether systemd runs this node.
    pub(super) fn is_service(&self) -> bool {
        self.path == Path::new(service::CONFIG) && Path::new(SYSTEMD).exists()
    }

    /// A command of this program that writes files for the node.
    pub(super) fn interlock(&self, words: &str) -> String {
        self.users.as_node(&format!("interlock {words}"))
    }

    /// A command that asks this node. Root may do so too, and the node's other users have been sent away.
    pub(super) fn ask(&self, words: &str) -> String {
        let socket = &self.config.api.socket;
        if socket == Path::new(service::SOCKET) {
            return format!("interlock {words}");
        }
        let node = word(&format!("unix:{}", socket.display()));
        format!("interlock {words} --node {node}")
    }

    /// How the node is started.
    pub(super) fn start(&self) -> String {
        if self.is_service() {
            return self.users.as_root("systemctl restart interlock");
        }
        self.interlock(&format!("node run --config {}", quoted(self.path)))
    }

    /// How `interlock join` goes on with this node's directory; none: another command made it.
    pub(super) fn join(&self) -> Option<String> {
        if self.path.file_name()? != "node.toml" {
            return None;
        }
        if self.path == Path::new(service::CONFIG) {
            return Some(self.interlock("join --service"));
        }
        Some(self.interlock(&format!("join --dir {}", quoted(directory_of(self.path)))))
    }
}

/// Several paths as a shell takes them.
pub(super) fn paths(paths: &[PathBuf]) -> String {
    paths.iter().map(|path| quoted(path)).join(" ")
}

/// A word as a shell takes it.
pub(super) fn word(text: &str) -> String {
    quoted(Path::new(text))
}

/// Runs a test on a minimal configuration that has these further top-level keys.
#[cfg(test)]
pub(super) fn with_site(keys: &str, test: impl FnOnce(&Site<'_>)) {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let path = directory.path().join("node.toml");
    let text = format!(
        "charter = 'c'\nmember = 'acme'\npepper = 'p'\ndata = 'd'\ncountry = 'CN'\ntime_zone = 'UTC'\napi.socket = 's'\n{keys}"
    );
    std::fs::write(&path, text).expect("a writable directory");
    let config = Config::load(&path).expect("a valid configuration");
    test(&Site::new(&path, &config, false));
}
