//! The program as scripts see it: what it prints, on which stream, and how it ends.

mod backtest;
mod cascades;
mod comparing;
mod fake;
mod formats;
mod founding;
mod issuers;
mod logs;
mod new_policies;
mod offline;
mod online;
mod policy_cases;
mod private_keys;
mod replay;
mod sharing;
mod sim;
pub(crate) mod terminal;
mod toml_limits;

use std::process::{Command, Output, Stdio};

/// How a run of the program ended.
#[derive(Debug)]
pub(crate) struct ProgramExit {
    pub(crate) code: Option<i32>,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

impl From<Output> for ProgramExit {
    fn from(output: Output) -> Self {
        Self {
            code: output.status.code(),
            stdout: String::from_utf8(output.stdout).expect("text"),
            stderr: String::from_utf8(output.stderr).expect("text"),
        }
    }
}

impl ProgramExit {
    /// Asserts that it failed so, with one line on stderr that contains `expected`.
    fn failed(&self, code: i32, expected: &str) {
        assert_eq!(self.code, Some(code), "{self:?}");
        assert_eq!(self.stderr.lines().count(), 1, "{self:?}");
        assert!(self.stderr.contains(expected), "{self:?}");
    }

    /// Asserts that it succeeded with one warning, and returns its stdout.
    fn warned(&self, expected: &str) -> &str {
        self.failed(0, &format!("warning: {expected}"));
        &self.stdout
    }

    /// Asserts that it ended so, without a word on stderr.
    fn ended(&self, code: i32) -> &str {
        assert_eq!(
            (self.code, self.stderr.as_str()),
            (Some(code), ""),
            "{self:?}"
        );
        &self.stdout
    }
}

/// A file of events whose lines all say what their flags say.
fn with_content(events: &str) -> String {
    let (header, lines) = events.split_once('\n').expect("a header");
    let lines = lines.replace('\n', ",FRAUD_SUSPECTED,HIGH,100,LOCK\n");
    format!("{header},reason,severity,confidence,measure\n{lines}")
}

fn command(words: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_interlock"));
    command
        .args(words)
        .env_remove("INTERLOCK_NODE")
        .env_remove("INTERLOCK_REAL_LOG")
        .stdin(Stdio::null());
    command
}

fn run(words: &[&str]) -> ProgramExit {
    command(words).output().expect("the program starts").into()
}
