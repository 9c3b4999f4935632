//! Child processes and their logs.

use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};

use rustix::process::{Pid, Signal, kill_process};

use crate::wait::eventually;

/// What a node logs once all its listeners are open.
const NODE_READY: &str = ": ready member=";

/// A child process whose stderr goes to a file. It is killed when this is dropped.
#[derive(Debug)]
pub struct Process {
    child: Mutex<Child>,
    log: PathBuf,
    /// How many bytes earlier processes wrote to the same log.
    log_start: usize,
}

impl Process {
    /// Starts the command, appending its stderr to `log`.
    ///
    /// # Errors
    /// When the log cannot be written, or the program cannot be started.
    pub fn start(command: &mut Command, log: PathBuf) -> io::Result<Self> {
        let file = open_log(&log)?;
        let log_start = usize::try_from(file.metadata()?.len()).map_err(io::Error::other)?;
        let child = command
            .stderr(file)
            .spawn()
            .map_err(|error| not_started(command, &error))?;
        Ok(Self {
            child: Mutex::new(child),
            log,
            log_start,
        })
    }

    /// As [`Self::start`], for tests.
    ///
    /// # Panics
    /// When that fails.
    pub fn spawn(command: &mut Command, log: PathBuf) -> Self {
        Self::start(command, log).expect("the program starts")
    }

    /// Its process id.
    pub fn id(&self) -> u32 {
        self.child().id()
    }

    /// Its process id, for system calls.
    pub fn pid(&self) -> Pid {
        Pid::from_child(&self.child())
    }

    /// Takes its stdout, if that is piped.
    pub fn stdout(&self) -> Option<ChildStdout> {
        self.child().stdout.take()
    }

    /// What this process has logged.
    pub fn log(&self) -> String {
        let bytes = std::fs::read(&self.log).unwrap_or_default();
        String::from_utf8_lossy(bytes.get(self.log_start..).unwrap_or_default()).into_owned()
    }

    /// Waits until `check` returns a value.
    ///
    /// # Panics
    /// With the log, as soon as the process exits.
    pub async fn wait_for<T>(&self, what: &str, check: impl Fn() -> Option<T>) -> T {
        eventually(what, async || {
            if let Some(status) = self.status() {
                panic!(
                    "{what}: the process ended with {status}; its log:\n{}",
                    self.log()
                );
            }
            check().ok_or_else(|| self.log())
        })
        .await
    }

    /// Waits for a node's readiness message.
    pub async fn node_ready(&self) {
        self.wait_for("the node is ready", || {
            self.log().contains(NODE_READY).then_some(())
        })
        .await;
    }

    /// Sends it a signal.
    ///
    /// # Panics
    /// When it no longer exists.
    pub fn signal(&self, signal: Signal) {
        kill_process(self.pid(), signal).expect("the process is running");
    }

    /// Waits until the process exits.
    pub async fn exited(&self) -> ExitStatus {
        eventually("the process exits", async || {
            self.status().ok_or_else(|| self.log())
        })
        .await
    }

    /// How it exited, if it has.
    ///
    /// # Panics
    /// When other code has already waited for it.
    pub fn status(&self) -> Option<ExitStatus> {
        self.child().try_wait().expect("the process is our child")
    }

    fn child(&self) -> MutexGuard<'_, Child> {
        self.child.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // It may have exited by itself.
        let mut child = self.child();
        let _ = child.kill();
        let _ = child.wait();
    }
}

/// Runs a command to its end, and returns its stdout.
///
/// # Errors
/// With its stderr, when it fails.
pub fn run(command: &mut Command) -> io::Result<String> {
    let output = command
        .stdin(Stdio::null())
        .output()
        .map_err(|error| not_started(command, &error))?;
    if !output.status.success() {
        let stderr = String::from_utf8_lossy(&output.stderr);
        let message = format!(
            "{command:?} ended with {}: {}",
            output.status,
            stderr.trim_end()
        );
        return Err(io::Error::other(message));
    }
    String::from_utf8(output.stdout).map_err(io::Error::other)
}

/// Opens a log for appending.
///
/// # Errors
/// When it cannot be written.
pub fn open_log(log: &Path) -> io::Result<File> {
    File::options().create(true).append(true).open(log)
}

/// The last lines of a log, or nothing if it does not exist.
pub fn log_tail(log: &Path, count: usize) -> String {
    let bytes = std::fs::read(log).unwrap_or_default();
    let text = String::from_utf8_lossy(&bytes);
    let lines: Vec<&str> = text.lines().collect();
    lines[lines.len().saturating_sub(count)..].join("\n")
}

fn not_started(command: &Command, error: &io::Error) -> io::Error {
    io::Error::new(
        error.kind(),
        format!("cannot start {}: {error}", command.get_program().display()),
    )
}
