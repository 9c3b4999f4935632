//! Where a node's files are, and the commands that are about this node.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use super::owner::Owner;
use crate::exit::{Exit, Failure};
use crate::service;
use crate::wording::quoted;

/// Where a node's files are.
#[derive(Debug, Clone)]
pub struct NodeFiles {
    /// Configuration and keys.
    pub directory: PathBuf,
    /// What the node writes.
    pub state: PathBuf,
    /// The socket of its API.
    pub socket: PathBuf,
    /// Whether they are those of the packaged service.
    pub is_service: bool,
}

impl NodeFiles {
    /// A node in a directory of its own, or the service in its directories.
    pub fn of(directory: PathBuf) -> Self {
        if directory == Path::new(service::DIRECTORY) {
            return Self::service();
        }
        let state = directory.join("state");
        let socket = directory.join("interlock.sock");
        Self {
            directory,
            state,
            socket,
            is_service: false,
        }
    }

    /// Those of the packaged service.
    pub fn service() -> Self {
        let [directory, state, socket] =
            [service::DIRECTORY, service::STATE, service::SOCKET].map(PathBuf::from);
        Self {
            directory,
            state,
            socket,
            is_service: true,
        }
    }

    /// The node's configuration.
    pub fn config(&self) -> PathBuf {
        self.directory.join("node.toml")
    }

    /// Every version, as `interlock charter export` writes them.
    pub fn charters(&self) -> PathBuf {
        self.directory.join("charter.json")
    }

    /// The first pepper.
    pub fn pepper(&self) -> PathBuf {
        self.directory.join("pepper.key")
    }

    /// The counter key.
    pub fn counter_key(&self) -> PathBuf {
        self.directory.join("counter.key")
    }

    /// Where `init` and `join` make the governance key.
    pub(super) fn governance(&self) -> PathBuf {
        self.directory.join("governance")
    }

    /// What a member that joins gives to the others.
    pub(super) fn request(&self, member: &str) -> PathBuf {
        self.directory.join(format!("{member}.join"))
    }

    /// What a founding member gives to the one that writes the first charter.
    pub fn member_file(&self, member: &str) -> PathBuf {
        self.directory.join(format!("{member}.member"))
    }

    /// This program, run as the user who owns the node's files.
    pub const fn program(&self) -> &'static str {
        if self.is_service {
            "sudo -u interlock interlock"
        } else {
            "interlock"
        }
    }

    /// The command that creates a backend's token.
    pub(super) fn token_command(&self) -> String {
        format!(
            "{} token create --name loans --backend --role lookup,apply,flag,watch --node unix:{}",
            self.program(),
            quoted(&self.socket)
        )
    }

    /// As the configuration writes a path: relative to the directory where it is in there.
    pub(super) fn relative(&self, path: &Path) -> PathBuf {
        path.strip_prefix(&self.directory)
            .unwrap_or(path)
            .to_owned()
    }

    /// Whether there is a node already.
    ///
    /// # Errors
    /// When this user cannot see it.
    pub fn exist(&self) -> Result<bool, Failure> {
        let config = self.config();
        config.try_exists().map_err(|error| {
            self.explain(
                error.kind(),
                &format!("cannot look for {}: {error}", config.display()),
            )
        })
    }

    /// Checks that a new node can be created here.
    ///
    /// # Errors
    /// When there is one already, or the user who has to own its files does not exist.
    pub fn check_free(&self) -> anyhow::Result<()> {
        self.owner()?;
        if !self.exist()? {
            return Ok(());
        }
        Err(Failure::bad_input(format!(
            "{} is there already: a node has one directory, and nothing is overwritten",
            self.config().display()
        ))
        .into())
    }

    /// Who gets new files; `None` for whoever runs this program.
    pub(super) fn owner(&self) -> anyhow::Result<Option<Owner>> {
        if self.is_service {
            Owner::of_service()
        } else {
            Ok(None)
        }
    }

    /// An error with these files: another user may be able to do it.
    pub(super) fn explain(&self, kind: ErrorKind, error: &str) -> Failure {
        let advice = match (kind, self.is_service) {
            (ErrorKind::PermissionDenied, true) => ": run this with sudo",
            (ErrorKind::PermissionDenied, false) => ": run this as the user whose directory it is",
            _ => "",
        };
        Failure::new(Exit::Failed, format!("{error}{advice}"))
    }

    /// The command that starts the node. Root must not run it by hand: its files would then be root's.
    pub fn start_command(&self) -> String {
        if self.is_service {
            return "sudo systemctl enable --now interlock".to_owned();
        }
        format!("interlock node run --config {}", quoted(&self.config()))
    }

    /// A file that is to be given to others. Not everybody can read those of the service.
    pub fn to_give(&self, file: &Path) -> String {
        if self.is_service {
            return format!("{0} (sudo cp {0} .)", quoted(file));
        }
        file.display().to_string()
    }

    /// The command that shows how the node does.
    pub fn status_command(&self) -> String {
        if self.is_service {
            return "sudo -u interlock interlock node status".to_owned();
        }
        format!("interlock node status --node unix:{}", quoted(&self.socket))
    }

    /// The command that takes the next step of joining.
    pub fn join_command(&self) -> String {
        if self.is_service {
            return "sudo -u interlock interlock join --service".to_owned();
        }
        format!("interlock join --dir {}", quoted(&self.directory))
    }

    /// The command that looks for what is wrong.
    pub(super) fn doctor_command(&self) -> String {
        format!(
            "{} node doctor --config {}",
            self.program(),
            quoted(&self.config())
        )
    }

    /// How a member signs a charter version with the governance key that was made here.
    pub(super) fn sign_command(&self, member: &str) -> String {
        let sudo = if self.is_service { "sudo " } else { "" };
        let key = self.governance().join("governance.key");
        let key = if key.exists() {
            quoted(&key)
        } else {
            "GOVERNANCE.KEY".to_owned()
        };
        format!(
            "{sudo}interlock charter sign VERSION.toml --member {member} --key {key} --out {member}.sig"
        )
    }
}
