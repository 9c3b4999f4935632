//! A server that can be killed and started again.

use std::path::PathBuf;
use std::process::Command;

use interlock_test_support::process::{self, log_tail, open_log};
use rustix::process::Signal;

use crate::eventually;

/// It is killed when dropped, and shows its log if the test failed.
pub(crate) struct Process {
    command: Command,
    /// The current run, or the last one if it exited by itself.
    run: Option<process::Process>,
    log: PathBuf,
}

impl Process {
    pub(crate) fn new(mut command: Command, log: PathBuf) -> Self {
        command.stdout(open_log(&log).expect("the log is writable"));
        Self {
            command,
            run: None,
            log,
        }
    }

    pub(crate) fn start(&mut self) {
        assert!(
            self.run.as_ref().is_none_or(|run| run.status().is_some()),
            "it is running"
        );
        self.run = Some(process::Process::spawn(&mut self.command, self.log.clone()));
    }

    pub(crate) fn kill(&mut self) {
        self.run = None;
    }

    pub(crate) fn signal(&self, signal: Signal) {
        self.run().signal(signal);
    }

    pub(crate) async fn exit_code(&self) -> Option<i32> {
        eventually("it exits", async || {
            self.run().status().ok_or("it is running")
        })
        .await
        .code()
    }

    /// Waits until the current run has logged this text.
    pub(crate) async fn logs(&self, text: &str) {
        let has_logged = async || self.run().log().contains(text).then_some(()).ok_or(());
        eventually(&format!("it logs {text:?}"), has_logged).await;
    }

    pub(crate) fn whole_log(&self) -> String {
        log_tail(&self.log, usize::MAX)
    }

    fn run(&self) -> &process::Process {
        self.run.as_ref().expect("it was started")
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("==== {}\n{}", self.log.display(), log_tail(&self.log, 40));
        }
    }
}
