//! One node: its home directory, its process, and the clients of its API.

use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};

use interlock_test_support::program::node_config;
use interlock_wire::v1;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::governance_client::GovernanceClient;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::review_client::ReviewClient;
use rustix::process::Signal;
use tonic::transport::{Channel, Endpoint};

use crate::eventually;
use crate::support::process::Process;

/// The path of the program under test.
pub(crate) const PROGRAM: &str = env!("CARGO_BIN_EXE_interlock");

/// The program under test.
pub(crate) fn program() -> Command {
    program_at(Path::new(PROGRAM))
}

/// The program under test, without the capabilities with which root overrides owners and modes.
pub(crate) fn unprivileged_program() -> Command {
    if !rustix::process::geteuid().is_root() {
        return program();
    }
    let mut command = program_at(Path::new("setpriv"));
    command.args(["--inh-caps=-all", "--bounding-set=-all", PROGRAM]);
    command
}

/// Any version of the program.
pub(crate) fn program_at(path: &Path) -> Command {
    let mut command = interlock_test_support::program::command(path);
    command.env_remove("RUST_LOG");
    command
}

/// Why a node is forced to sign in tests.
pub(crate) const FORCED: &str = "the others are not there";

/// A member's node. Its process is killed when this is dropped.
pub(crate) struct Node {
    pub(crate) name: String,
    pub(crate) home: PathBuf,
    /// Where other members reach it.
    pub(crate) address: String,
    process: Option<Process>,
    /// Whether it signs without asking others first: where those do not run, and the point of the
    /// test is something else.
    pub(crate) forced: bool,
}

/// How a program that would not run ended.
#[derive(Debug)]
pub(crate) struct ProgramExit {
    pub(crate) code: Option<i32>,
    pub(crate) stderr: String,
}

/// What a refused request must leave as it is.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct State {
    records: u64,
    journal: u64,
    equivocations: u64,
    frontier: Vec<u8>,
}

impl Node {
    pub(crate) fn new(name: &str, home: PathBuf, address: String) -> Self {
        Self {
            name: name.to_owned(),
            home,
            address,
            process: None,
            forced: false,
        }
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.home.join(name)
    }

    /// Writes its configuration, with these lines beside the usual ones.
    pub(crate) fn configure(&self, member: &str, more: &str) {
        std::fs::write(self.path("node.toml"), node_config(member, "data", more))
            .expect("it is ours");
    }

    /// Replaces a part of one of its files.
    pub(crate) fn edit(&self, file: &str, from: &str, to: &str) {
        let path = self.path(file);
        let text = std::fs::read_to_string(&path).expect("it is there");
        assert!(text.contains(from), "{file} has no {from:?}:\n{text}");
        std::fs::write(&path, text.replacen(from, to, 1)).expect("it is ours");
    }

    /// Sets a key of its configuration, such as `country` or `brake.customers`.
    pub(crate) fn set(&self, key: &str, value: impl Into<toml_edit::Value>) {
        let path = self.path("node.toml");
        let text = std::fs::read_to_string(&path).expect("it is there");
        let mut config: toml_edit::DocumentMut = text.parse().expect("valid TOML");
        match key.split_once('.') {
            Some((table, key)) => {
                config.entry(table).or_insert_with(toml_edit::table)[key] = toml_edit::value(value);
            }
            None => config[key] = toml_edit::value(value),
        }
        std::fs::write(&path, config.to_string()).expect("it is ours");
    }

    pub(crate) fn set_mode(&self, file: &str, mode: u32) {
        let mode = std::fs::Permissions::from_mode(mode);
        std::fs::set_permissions(self.path(file), mode).expect("it is ours");
    }

    fn command(&self) -> Command {
        self.command_of(program())
    }

    fn command_of(&self, mut command: Command) -> Command {
        command
            .args(["node", "run", "--config"])
            .arg(self.path("node.toml"));
        if self.forced {
            command.args(["--force-sign", FORCED]);
        }
        command
    }

    /// Starts its process; its log goes to `node.log`.
    pub(crate) fn start(&mut self) {
        self.start_as(self.command());
    }

    /// As [`Node::start`], with another version of the program.
    pub(crate) fn start_program(&mut self, path: &Path) {
        self.start_as(self.command_of(program_at(path)));
    }

    /// As [`Node::start`], with a new disk of so many bytes at `directory`, which only its own
    /// process sees.
    pub(crate) fn start_on_disk(&mut self, directory: &str, bytes: usize) {
        let mut command = Command::new("unshare");
        command.args(["--user", "--map-root-user", "--mount", "sh", "-c"]);
        command.arg(format!(
            "mount -t tmpfs -o size={bytes},mode=700 tmpfs \"$1\" && exec \"$2\" node run --config \"$3\""
        ));
        command
            .arg("sh")
            .arg(self.path(directory))
            .arg(program().get_program());
        command.arg(self.path("node.toml")).env_remove("RUST_LOG");
        self.start_as(command);
    }

    /// As [`Node::start`], with `cluster start`.
    pub(crate) fn start_in_cluster(&mut self) {
        let mut command = program();
        command
            .args(["cluster", "start", "--config"])
            .arg(self.path("node.toml"));
        self.start_as(command);
    }

    /// As [`Node::start`], with everything logged that can be.
    pub(crate) fn start_talkative(&mut self) {
        let mut command = self.command();
        command.env("RUST_LOG", "trace");
        self.start_as(command);
    }

    /// As [`Node::start`], with these variables in its environment.
    pub(crate) fn start_told(&mut self, variables: &[(&str, &str)]) {
        let mut command = self.command();
        command.envs(variables.iter().copied());
        self.start_as(command);
    }

    /// As [`Node::start`], with a system clock that the test can set.
    pub(crate) fn start_with_clock(&mut self, clock: &interlock_torture::clock::WrongClock) {
        let mut command = self.command();
        clock.set_for(&mut command);
        self.start_as(command);
    }

    /// As [`Node::start`], with at most so many open files.
    pub(crate) fn start_with_open_files(&mut self, most: u32) {
        let node = self.command();
        let mut command = Command::new("sh");
        command.args(["-c", &format!("ulimit -n {most} && exec \"$0\" \"$@\"")]);
        command
            .arg(node.get_program())
            .args(node.get_args())
            .stdin(Stdio::null());
        command.env_remove("INTERLOCK_NODE").env_remove("RUST_LOG");
        self.start_as(command);
    }

    /// As [`Node::start`], with this command.
    pub(crate) fn start_as(&mut self, mut command: Command) {
        assert!(self.process.is_none(), "{} runs already", self.name);
        self.process = Some(Process::spawn(
            command.stdout(Stdio::null()),
            self.path("node.log"),
        ));
    }

    fn process(&self) -> &Process {
        self.process.as_ref().expect("the node was started")
    }

    /// Its process's number.
    pub(crate) fn process_id(&self) -> u32 {
        self.process().id()
    }

    /// Sends its process a signal, such as `HUP`.
    pub(crate) fn signal(&self, signal: Signal) {
        self.process().signal(signal);
    }

    /// Its API's address, as the program takes it.
    pub(crate) fn api(&self) -> String {
        format!("unix:{}", self.path("interlock.sock").display())
    }

    /// Runs it when it ought to refuse: how it ended.
    pub(crate) async fn refused(&self) -> ProgramExit {
        let process = Process::spawn(
            self.command().stdout(Stdio::null()),
            self.path("refused.log"),
        );
        ProgramExit {
            code: process.exited().await.code(),
            stderr: process.log(),
        }
    }

    /// Ends it as a power cut would.
    pub(crate) fn kill(&mut self) {
        drop(self.process.take().expect("it runs"));
    }

    /// Asks it to end, and waits until it has.
    pub(crate) async fn terminate(&mut self) -> ExitStatus {
        let process = self.process.take().expect("it runs");
        process.signal(Signal::TERM);
        process.exited().await
    }

    /// Stops it cleanly, starts it again, and waits until it signs.
    pub(crate) async fn restart(&mut self) {
        self.terminate().await;
        self.start();
        self.answers().await;
        self.signs().await;
    }

    pub(crate) async fn channel(&self) -> Result<Channel, tonic::transport::Error> {
        Endpoint::from_shared(self.api())?.connect().await
    }

    pub(crate) async fn platform(&self) -> PlatformClient<Channel> {
        PlatformClient::new(
            self.channel()
                .await
                .unwrap_or_else(|_| panic!("{}", self.log())),
        )
    }

    pub(crate) async fn activities(&self) -> ActivitiesClient<Channel> {
        ActivitiesClient::new(
            self.channel()
                .await
                .unwrap_or_else(|_| panic!("{}", self.log())),
        )
    }

    pub(crate) async fn governance(&self) -> GovernanceClient<Channel> {
        GovernanceClient::new(
            self.channel()
                .await
                .unwrap_or_else(|_| panic!("{}", self.log())),
        )
    }

    pub(crate) async fn operator(&self) -> OperatorClient<Channel> {
        OperatorClient::new(
            self.channel()
                .await
                .unwrap_or_else(|_| panic!("{}", self.log())),
        )
    }

    /// As [`Node::operator`], where the node may refuse the connection.
    pub(crate) async fn try_operator(
        &self,
    ) -> Result<OperatorClient<Channel>, tonic::transport::Error> {
        Ok(OperatorClient::new(self.channel().await?))
    }

    pub(crate) async fn review(&self) -> ReviewClient<Channel> {
        ReviewClient::new(
            self.channel()
                .await
                .unwrap_or_else(|_| panic!("{}", self.log())),
        )
    }

    /// Its log, for panics.
    pub(crate) fn log(&self) -> String {
        let log = std::fs::read_to_string(self.path("node.log")).unwrap_or_default();
        format!("{} does not answer; its log:\n{log}", self.name)
    }

    /// Waits until all its listeners are open.
    pub(crate) async fn answers(&self) {
        self.process().node_ready().await;
    }

    /// Waits until it is connected in both directions to the members that `is_running` selects, and signs.
    pub(crate) async fn connected_to(&self, is_running: impl Fn(&str) -> bool) {
        eventually(
            &format!("{} and the others reach each other", self.name),
            async || {
                let mut peers = self.peers().await.peers;
                peers.retain(|peer| is_running(&peer.member) && !(peer.dialled && peer.heard));
                if peers.is_empty() {
                    Ok(())
                } else {
                    Err(format!("{peers:?}"))
                }
            },
        )
        .await;
        self.signs().await;
    }

    /// Waits until it signs.
    pub(crate) async fn signs(&self) {
        eventually(&format!("{} signs", self.name), async || {
            let why = self.status().await.not_signing;
            if why.is_empty() { Ok(()) } else { Err(why) }
        })
        .await;
    }

    /// Waits until it no longer marks its answers as behind, which can be a tick after it signs.
    pub(crate) async fn caught_up(&self) {
        eventually(&format!("{} has caught up", self.name), async || {
            let verdict = self.status().await.readiness.unwrap_or_default();
            let is_behind = verdict.reasons().any(|it| it == v1::DegradedReason::Behind);
            if is_behind {
                Err(format!("{verdict:?}"))
            } else {
                Ok(())
            }
        })
        .await;
    }

    pub(crate) async fn status(&self) -> v1::GetStatusResponse {
        let asked = self
            .operator()
            .await
            .get_status(v1::GetStatusRequest {})
            .await;
        asked.expect("it answers").into_inner()
    }

    pub(crate) async fn peers(&self) -> v1::ListPeersResponse {
        let asked = self
            .operator()
            .await
            .list_peers(v1::ListPeersRequest {})
            .await;
        asked.expect("it answers").into_inner()
    }

    /// How often it refused something for this reason.
    pub(crate) async fn refusals(&self, reason: &str) -> u64 {
        let refusals = self.peers().await.refusals;
        refusals
            .iter()
            .find(|refusal| refusal.reason == reason)
            .map_or(0, |refusal| refusal.count)
    }

    pub(crate) async fn state(&self) -> State {
        let status = self.status().await;
        State {
            records: status.records,
            journal: status.journal,
            equivocations: status.equivocations,
            frontier: status.frontier_digest,
        }
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.process = None;
        if std::thread::panicking() && Path::new(&self.path("node.log")).exists() {
            eprintln!("--- the log of {}:\n{}", self.name, self.log());
        }
    }
}
