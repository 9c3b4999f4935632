//! A member's node that one of several versions of the program runs.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::support::node::{Node, program_at};

/// A node, and the program that runs it and asks it.
pub(crate) struct VersionedNode {
    pub(crate) node: Node,
    pub(crate) program: PathBuf,
}

/// Runs a version of the program to its good end; the JSON that it printed, of several lines an array.
pub(crate) fn run(program: &Path, words: &[impl AsRef<OsStr>]) -> Value {
    let ended = program_at(program)
        .args(["-o", "json"])
        .args(words)
        .output();
    let ended = ended.expect("the program starts");
    let words: Vec<&OsStr> = words.iter().map(AsRef::as_ref).collect();
    assert!(
        ended.status.success(),
        "{} {words:?}: {ended:?}",
        program.display()
    );
    let stdout = String::from_utf8(ended.stdout).expect("text");
    let parse = |line| serde_json::from_str(line).unwrap_or_else(|error| panic!("{error}: {line}"));
    let mut documents: Vec<Value> = stdout.lines().map(parse).collect();
    if documents.len() == 1 {
        documents.remove(0)
    } else {
        Value::Array(documents)
    }
}

impl VersionedNode {
    pub(crate) fn new(node: Node, program: &Path) -> Self {
        Self {
            node,
            program: program.to_owned(),
        }
    }

    pub(crate) fn start(&mut self) {
        self.node.start_program(&self.program);
    }

    /// Stops it as an operator does, and starts another version on its directory.
    pub(crate) async fn upgrade(&mut self, program: &Path) {
        let status = self.node.terminate().await;
        assert!(status.success(), "{status}: {}", self.node.log());
        program.clone_into(&mut self.program);
        self.start();
    }

    /// Runs a command of its own version against it.
    pub(crate) fn run(&self, words: &[impl AsRef<OsStr>]) -> Value {
        self.run_with(&self.program, words)
    }

    /// Runs a command of any version against it.
    pub(crate) fn run_with(&self, program: &Path, words: &[impl AsRef<OsStr>]) -> Value {
        let api = self.node.api();
        let mut words: Vec<&OsStr> = words.iter().map(AsRef::as_ref).collect();
        words.extend(["--node", &api].map(OsStr::new));
        run(program, &words)
    }

    /// Waits until it reaches all others, they reach it, and it signs.
    pub(crate) async fn connected(&self) {
        self.node.answers().await;
        self.node.connected_to(|_| true).await;
    }
}
