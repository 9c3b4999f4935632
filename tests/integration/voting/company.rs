//! A member's staff. They can name only their own files, so a test shows every file that changes hands.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use interlock_test_support::process::run;
use serde_json::Value;

use crate::eventually;
use crate::support::consortium::Consortium;
use crate::support::governed::{CommandOutput, outcome};
use crate::support::node::{Node, program};

pub(crate) struct Company {
    name: String,
    directory: PathBuf,
}

impl Company {
    /// The first `N` members of a consortium.
    pub(crate) fn all<const N: usize>(consortium: &Consortium) -> [Self; N] {
        std::array::from_fn(|index| {
            let node = &consortium.nodes[index];
            Self::with_key(node, &consortium.signing_key("governance", &node.name))
        })
    }

    /// Works in the node's directory, with a copy of its governance key.
    pub(crate) fn with_key(node: &Node, key: &Path) -> Self {
        fs::copy(key, node.path("governance.key")).expect("the key exists");
        Self::new(&node.name, node.home.clone())
    }

    pub(crate) fn new(name: &str, directory: PathBuf) -> Self {
        fs::create_dir_all(&directory).expect("the directory is writable");
        Self {
            name: name.to_owned(),
            directory,
        }
    }

    fn command(&self, line: &str) -> Command {
        assert!(
            !line.contains("..") && !line.contains(" /"),
            "not its own file: {line}"
        );
        let mut command = program();
        command
            .current_dir(&self.directory)
            .args(line.split_whitespace());
        // Signing must work without a node.
        let socket = if line.starts_with("charter sign") {
            "absent"
        } else {
            "interlock"
        };
        command.env("INTERLOCK_NODE", format!("unix:{socket}.sock"));
        command
    }

    pub(crate) fn attempt(&self, line: &str) -> CommandOutput {
        outcome(&mut self.command(&format!("{line} -o json")))
    }

    #[track_caller]
    pub(crate) fn run(&self, line: &str) -> Value {
        self.attempt(line).success()
    }

    /// Asserts that a command succeeds, and that its text for people includes `expected`.
    #[track_caller]
    pub(crate) fn prints(&self, line: &str, expected: &str) {
        let text = run(&mut self.command(line)).expect("the command succeeds");
        assert!(text.contains(expected), "expected {expected:?} in {text}");
    }

    /// Asserts that a command succeeds with this on standard error.
    #[track_caller]
    pub(crate) fn warns(&self, line: &str, expected: &str) -> Value {
        let output = self.attempt(line);
        assert!(
            output.stderr.contains(expected),
            "expected {expected:?} in {output:?}"
        );
        output.success()
    }

    /// Repeats a command until its JSON meets a condition.
    pub(crate) async fn until(&self, line: &str, is_met: impl Fn(&Value) -> bool) -> Value {
        eventually(&format!("{}: {line}", self.name), async || {
            match self.attempt(line) {
                output if is_met(&output.json) => Ok(output.json),
                output => Err(format!("{output:?}")),
            }
        })
        .await
    }

    pub(crate) fn read(&self, file: &str) -> String {
        fs::read_to_string(self.directory.join(file)).expect("the file exists")
    }

    pub(crate) fn write(&self, file: &str, text: &str) {
        fs::write(self.directory.join(file), text).expect("the directory is writable");
    }

    /// Publishes a draft with these options, and returns its short hash.
    pub(crate) fn propose(&self, options: &str) -> String {
        short_hash(&self.run(&format!("charter propose --publish {options}")))
    }

    /// Waits for a draft, reviews it, and saves it as `HASH.json`.
    pub(crate) async fn review(&self, hash: &str) -> Value {
        self.until(
            &format!("charter review {hash} --out {hash}.json"),
            Value::is_object,
        )
        .await
    }

    /// The command that signs a file into `FILE.sig`.
    pub(crate) fn signing(&self, file: &str) -> String {
        format!(
            "charter sign {file} --member {} --key governance.key --out {file}.sig",
            self.name
        )
    }

    /// Reviews and signs a draft, and returns the command that votes for it.
    pub(crate) async fn prepare_vote(&self, hash: &str) -> String {
        self.review(hash).await;
        self.run(&self.signing(&format!("{hash}.json")));
        format!("charter vote {hash}.json.sig")
    }

    pub(crate) async fn vote(&self, hash: &str) -> Value {
        self.run(&self.prepare_vote(hash).await)
    }

    /// Waits until its node lists this many drafts.
    pub(crate) async fn lists(&self, count: usize) {
        self.until("charter review", |it| {
            it["drafts"].as_array().map(Vec::len) == Some(count)
        })
        .await;
    }

    /// Has these members vote for its draft, and applies it once their votes have arrived.
    pub(crate) async fn adopt(&self, hash: &str, voters: &[&Self]) {
        for voter in voters {
            voter.vote(hash).await;
        }
        self.until(&format!("charter apply {hash}"), |it| it["holds"] == true)
            .await;
    }
}

/// The first digits of the hash in a command's JSON.
pub(crate) fn short_hash(output: &Value) -> String {
    output["hash"].as_str().expect("it names a draft")[..12].to_owned()
}
