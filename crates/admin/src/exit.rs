//! The outcome of an operation as an exit code, and the error that has one.

use std::fmt::Display;
use std::process::ExitCode;

/// What the exit code tells a script.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum Exit {
    /// What was asked for is done; where a question was asked, the answer is not "no".
    Done = 0,
    /// The program worked, and the answer is "no".
    No = 1,
    /// The command line is not understood. Nothing was done.
    Usage = 2,
    /// A file that was given, or a value in it, is not what it should be. Nothing was sent.
    BadInput = 3,
    /// The node is not there, or did not answer in time.
    Unreachable = 4,
    /// The node refused. Nothing changed there.
    Refused = 5,
    /// Ctrl-C or SIGTERM, or somebody did not let it go on.
    Interrupted = 6,
    /// What was waited for did not happen within the limit.
    TimedOut = 7,
    /// Anything else.
    Failed = 8,
    /// The action is not in force: it waits for a second person.
    Pending = 9,
}

impl Exit {
    /// [`Self::Done`] if a check has passed, otherwise [`Self::No`].
    pub const fn done_if(has_passed: bool) -> Self {
        if has_passed { Self::Done } else { Self::No }
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        Self::from(exit as u8)
    }
}

/// An error that knows how the program ends.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub struct Failure {
    exit: Exit,
    message: String,
}

impl Failure {
    /// An error of this kind, that says what to do.
    pub fn new(exit: Exit, message: impl Into<String>) -> Self {
        Self {
            exit,
            message: message.into(),
        }
    }

    /// How the program would end.
    pub const fn exit(&self) -> Exit {
        self.exit
    }

    /// The command line is not understood.
    pub fn usage(message: impl Into<String>) -> Self {
        Self::new(Exit::Usage, message)
    }

    /// A file, or a value in it, is not what it should be.
    pub fn bad_input(message: impl Into<String>) -> Self {
        Self::new(Exit::BadInput, message)
    }
}

/// Marks an error that lasts until somebody corrects a file, its owner or its mode.
pub fn bad_input(error: impl Display) -> anyhow::Error {
    Failure::bad_input(format!("{error:#}")).into()
}
