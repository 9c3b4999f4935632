//! The directory in which the operators of a consortium run both versions of the program.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

use interlock_test_support::ports::reserve;
use interlock_test_support::process::run;
use interlock_torture::node::Node;
use tempfile::TempDir;
use toml_edit::DocumentMut;

use crate::support::governed::{CommandOutput, outcome};
use crate::support::node::{PROGRAM, program_at};

/// After a panic, its files and logs are kept. The words of a command are separated by spaces.
pub(super) struct Directory {
    pub(super) released: PathBuf,
    dir: TempDir,
}

impl Directory {
    pub(super) fn new(released: &Path) -> Self {
        Self {
            released: released.to_owned(),
            dir: tempfile::tempdir().expect("a temporary directory"),
        }
    }

    /// Creates a member's node with the released `init` and these options.
    pub(super) fn init(&self, member: &str, options: &str) -> Node {
        let address = free_address();
        self.run_released(&format!(
            "init --member {member} --address {address} {options}"
        ));
        Node::new(member, address, self.path(member), self.released.clone())
    }

    #[track_caller]
    pub(super) fn run_released(&self, line: &str) -> String {
        run(&mut self.command(&self.released, line)).expect("the command succeeds")
    }

    /// Runs a command of the released program against a node.
    pub(super) fn ask_released(&self, node: &Node, line: &str) -> CommandOutput {
        self.ask(&self.released, node, line)
    }

    /// Runs a command of this program against a node.
    pub(super) fn ask(&self, program: &Path, node: &Node, line: &str) -> CommandOutput {
        let mut command = self.command(program, line);
        command.env("INTERLOCK_NODE", node.url());
        outcome(command.args(["-o", "json"]))
    }

    /// Has today's program check the configuration of a `node` or a `counter`. An error has all its output.
    pub(super) fn check(&self, kind: &str, config: &Path) -> std::io::Result<String> {
        let line = format!("{kind} run --check --config");
        run(self.command(Path::new(PROGRAM), &line).arg(config))
    }

    pub(super) fn command(&self, program: &Path, line: &str) -> Command {
        let mut command = program_at(program);
        command
            .current_dir(self.dir.path())
            .args(line.split_whitespace());
        command
    }

    pub(super) fn write(&self, name: &str, text: &str) {
        fs::write(self.path(name), text).expect("the directory is writable");
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }
}

impl Drop for Directory {
    fn drop(&mut self) {
        if std::thread::panicking() {
            self.dir.disable_cleanup(true);
            eprintln!("the files and logs are in {}", self.dir.path().display());
        }
    }
}

pub(super) fn free_address() -> SocketAddr {
    reserve().expect("a port is available")
}

pub(super) fn reconfigure(node: &Node, change: impl FnOnce(&mut DocumentMut)) {
    let path = node.home.join("node.toml");
    let text = fs::read_to_string(&path).expect("the file exists");
    let mut config = text.parse().expect("valid TOML");
    change(&mut config);
    fs::write(path, config.to_string()).expect("the file is writable");
}
