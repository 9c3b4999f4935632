//! The program under test.

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, ensure};
use tempfile::TempDir;

use crate::node::Node;
use crate::process::Process;
use crate::{eventually, reserve_address, write_secret};

const PROGRAM: &str = env!("CARGO_BIN_EXE_interlock-forward");

/// A destination's section of the configuration, and the files that it names.
#[derive(Clone)]
pub(crate) struct Section {
    pub text: String,
    pub files: Vec<(&'static str, String)>,
}

pub(crate) struct Forwarder {
    pub process: Process,
    metrics: SocketAddr,
    directory: TempDir,
}

impl Section {
    pub(crate) fn with_file(mut self, name: &'static str, contents: &str) -> Self {
        self.files.push((name, contents.to_owned()));
        self
    }
}

impl Forwarder {
    pub(crate) fn start(node: &Node, destination: &Section) -> Self {
        Self::start_with(
            node,
            &format!("address = 'http://{}'", node.address),
            destination,
        )
    }

    /// Starts it with these keys under `[node]`.
    pub(crate) fn start_with(node: &Node, keys: &str, destination: &Section) -> Self {
        let mut forwarder = Self::configure(node, keys, destination);
        forwarder.process.start();
        forwarder
    }

    /// The exit code and messages of `interlock-forward check`.
    pub(crate) async fn check(node: &Node, destination: &Section) -> (Option<i32>, String) {
        let keys = format!("address = 'http://{}'", node.address);
        let forwarder = Self::configure(node, &keys, destination);
        let mut command = tokio::process::Command::new(PROGRAM);
        command
            .args(["check", "--config"])
            .arg(forwarder.path("forward.toml"));
        let output = command.output().await.expect("the program starts");
        (
            output.status.code(),
            String::from_utf8_lossy(&output.stderr).into_owned(),
        )
    }

    fn configure(node: &Node, keys: &str, destination: &Section) -> Self {
        let (directory, metrics) = (tempfile::tempdir().expect("a directory"), reserve_address());
        let path = |name| directory.path().join(name);
        let config = format!(
            "source = '/acme'\n[node]\ntoken_file = 'token'\n{keys}\n{}\n[metrics]\nlisten = '{metrics}'",
            destination.text
        );
        write_secret(&path("forward.toml"), &config);
        write_secret(&path("token"), &node.token);
        for (name, contents) in &destination.files {
            write_secret(&path(name), contents);
        }
        let mut command = Command::new(PROGRAM);
        command.args(["run", "--config"]).arg(path("forward.toml"));
        Self {
            process: Process::new(command, path("forward.log")),
            metrics,
            directory,
        }
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    /// Waits until a metric satisfies a condition.
    pub(crate) async fn reports(&self, name: &str, condition: impl Fn(i64) -> bool) {
        eventually(name, async || {
            let mut stream = TcpStream::connect(self.metrics)?;
            stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n")?;
            let mut text = String::new();
            stream.read_to_string(&mut text)?;
            let prefix = format!("interlock_forward_{name} ");
            let value = text.lines().find_map(|line| line.strip_prefix(&prefix));
            let value = value.context("no such metric")?.parse()?;
            ensure!(condition(value), "it is {value}");
            Ok(())
        })
        .await;
    }

    /// Waits until this run has saved a cursor.
    pub(crate) async fn has_saved(&self) {
        self.reports("checkpoint_timestamp_seconds", |at| at > 0)
            .await;
    }
}
