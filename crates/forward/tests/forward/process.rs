//! A server that can be killed and started again.

use std::fs::File;
use std::path::PathBuf;
use std::process::{Child, Command};

use rustix::process::{Pid, Signal, kill_process};

use crate::eventually;

/// It is killed when dropped, and shows its log if the test failed.
pub(crate) struct Process {
    command: Command,
    child: Option<Child>,
    log: PathBuf,
    /// How many bytes earlier runs logged.
    log_start: usize,
}

impl Process {
    pub(crate) fn new(command: Command, log: PathBuf) -> Self {
        Self { command, child: None, log, log_start: 0 }
    }

    pub(crate) fn start(&mut self) {
        assert!(self.child.is_none(), "it is running");
        let log = File::options().create(true).append(true).open(&self.log).expect("a log");
        self.log_start = self.whole_log().len();
        self.command.stdout(log.try_clone().expect("a descriptor")).stderr(log);
        self.child = Some(self.command.spawn().expect("the program starts"));
    }

    pub(crate) fn kill(&mut self) {
        if let Some(mut child) = self.child.take() {
            child.kill().and_then(|()| child.wait()).expect("it is our child");
        }
    }

    pub(crate) fn signal(&self, signal: Signal) {
        let child = self.child.as_ref().expect("it was started");
        kill_process(Pid::from_child(child), signal).expect("it is running");
    }

    pub(crate) async fn exit_code(&mut self) -> Option<i32> {
        let status = eventually("it exits", async || {
            let child = self.child.as_mut().expect("it was started");
            child.try_wait().expect("it is our child").ok_or("it is running")
        });
        let code = status.await.code();
        self.child = None;
        code
    }

    /// Waits until the current run has logged this text.
    pub(crate) async fn logs(&self, text: &str) {
        let has_logged =
            async || self.whole_log()[self.log_start..].contains(text).then_some(()).ok_or(());
        eventually(&format!("it logs {text:?}"), has_logged).await;
    }

    pub(crate) fn whole_log(&self) -> String {
        String::from_utf8_lossy(&std::fs::read(&self.log).unwrap_or_default()).into_owned()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
        if std::thread::panicking() {
            let log = self.whole_log();
            let lines: Vec<&str> = log.lines().collect();
            let tail = lines[lines.len().saturating_sub(40)..].join("\n");
            eprintln!("==== {}\n{tail}", self.log.display());
        }
    }
}
