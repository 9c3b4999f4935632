//! Servers that tests start: their addresses, their logs, and waiting until they are ready.

use std::fs::File;
use std::path::PathBuf;
use std::process::{Child, Command, ExitStatus};
use std::sync::{Mutex, MutexGuard};

use rustix::process::{Pid, Signal, kill_process};

use crate::eventually;

/// What a node of any release logs once all its listeners are open.
const NODE_READY: &str = ": ready member=";

/// A loopback address that is reserved for the caller.
pub(crate) fn reserve_address() -> String {
    interlock_test_support::ports::reserve().expect("a port is available").to_string()
}

/// A child process whose stderr goes to a file. It is killed when this is dropped.
pub(crate) struct Process {
    child: Mutex<Child>,
    log: PathBuf,
    /// How many bytes earlier processes wrote to the same log.
    log_start: usize,
}

impl Process {
    /// Starts the command, appending its stderr to `log`.
    pub(crate) fn spawn(command: &mut Command, log: PathBuf) -> Self {
        let file = File::options().create(true).append(true).open(&log).expect("log is writable");
        let length = file.metadata().expect("log exists").len();
        let log_start = usize::try_from(length).expect("log fits in memory");
        let child = Mutex::new(command.stderr(file).spawn().expect("the program starts"));
        Self { child, log, log_start }
    }

    pub(crate) fn id(&self) -> u32 {
        self.child().id()
    }

    /// What this process has logged.
    pub(crate) fn log(&self) -> String {
        let bytes = std::fs::read(&self.log).expect("log is readable");
        String::from_utf8_lossy(&bytes[self.log_start..]).into_owned()
    }

    /// Waits until `check` returns a value. Panics with the log as soon as the process exits.
    pub(crate) async fn wait_for<T>(&self, what: &str, check: impl Fn() -> Option<T>) -> T {
        eventually(what, async || {
            if let Some(status) = self.status() {
                panic!("{what}: the process ended with {status}; its log:\n{}", self.log());
            }
            check().ok_or_else(|| self.log())
        })
        .await
    }

    /// Waits for a node's readiness message.
    pub(crate) async fn node_ready(&self) {
        self.wait_for("the node is ready", || self.log().contains(NODE_READY).then_some(())).await;
    }

    pub(crate) fn signal(&self, signal: Signal) {
        kill_process(Pid::from_child(&self.child()), signal).expect("the process is running");
    }

    /// Waits until the process exits.
    pub(crate) async fn exited(&self) -> ExitStatus {
        eventually("the process exits", async || self.status().ok_or_else(|| self.log())).await
    }

    fn status(&self) -> Option<ExitStatus> {
        self.child().try_wait().expect("the process is our child")
    }

    fn child(&self) -> MutexGuard<'_, Child> {
        self.child.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let mut child = self.child();
        let _ = child.kill();
        let _ = child.wait();
    }
}

#[tokio::test]
#[should_panic(expected = "exit status: 3; its log:\ninterlock: ")]
async fn a_node_that_fails_to_restart_fails_the_wait_with_its_log() {
    let mut consortium = crate::consortium::Consortium::start(&["acme"], 1).await;
    let node = &mut consortium.nodes[0];
    node.kill();
    std::fs::remove_file(node.path("feed.key")).expect("the key exists");
    node.start();
    node.answers().await;
}
