//! One node: its home directory, its process and its API.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use interlock_test_support::process::{Process, log_tail};
use interlock_test_support::program;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{self, GetStatusRequest, ListPeersRequest};
use rustix::process::{Pid, Signal, kill_process};
use tokio::sync::Notify;
use tonic::Status;
use tonic::transport::{Channel, Endpoint};

use crate::clock::WrongClock;
use crate::disk::mount::Mount;

/// How long any call may take.
const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a node may take to end when it is asked to.
const STOPPING: Duration = Duration::from_secs(30);
/// How often a process is looked at that is to end.
const POLL: Duration = Duration::from_millis(1);

/// A member's node. Its process is killed when this is dropped.
#[derive(Debug)]
pub struct Node {
    /// The member's id or, in a cluster, the node's own name.
    pub name: String,
    /// The member's id.
    pub member: String,
    /// The member's address in the charter.
    pub address: SocketAddr,
    /// Where its files are.
    pub home: PathBuf,
    program: Mutex<PathBuf>,
    process: Mutex<Option<Process>>,
    /// Its disk, where that can lose things. Below the process: that ends first.
    pub disk: Option<Mount>,
    /// Its clock, where that can be wrong.
    pub clock: Option<WrongClock>,
    /// Told whenever somebody sends it a write.
    pub written_to: Notify,
}

impl Node {
    /// A node that does not run yet, with the system's disk and clock.
    pub fn new(name: &str, address: SocketAddr, home: PathBuf, program: PathBuf) -> Self {
        Self {
            name: name.to_owned(),
            member: name.to_owned(),
            address,
            home,
            program: Mutex::new(program),
            process: Mutex::default(),
            disk: None,
            clock: None,
            written_to: Notify::new(),
        }
    }

    /// Another node of the same member, with copies of its charter and keys.
    ///
    /// # Errors
    /// When they cannot be copied.
    pub fn sibling(&self, name: &str, program: PathBuf) -> anyhow::Result<Self> {
        let mut sibling = Self::new(name, self.address, self.home.join(name), program);
        sibling.member.clone_from(&self.member);
        std::fs::create_dir_all(sibling.home.join("disk"))?;
        for file in ["charter.toml", "feed.key", "pepper.key"] {
            std::fs::copy(self.home.join(file), sibling.home.join(file))?;
        }
        Ok(sibling)
    }

    /// Starts its process; its log goes to `node.log`.
    ///
    /// # Errors
    /// When that cannot be started.
    pub fn start(&self) -> anyhow::Result<()> {
        let mut command = program::node(&self.program(), &self.home.join("node.toml"));
        if let Some(clock) = &self.clock {
            clock.set_for(&mut command);
        }
        *self.process() = Some(Process::start(&mut command, self.home.join("node.log"))?);
        Ok(())
    }

    fn program(&self) -> MutexGuard<'_, PathBuf> {
        self.program.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Which program runs it from its next start on.
    pub fn install(&self, program: &Path) {
        program.clone_into(&mut self.program());
    }

    /// Asks its process to end, as a service manager does, and waits until it has.
    ///
    /// # Errors
    /// When it does not, or ends with an error.
    pub async fn stop(&self) -> anyhow::Result<()> {
        let process = self
            .process_id()
            .with_context(|| format!("{} does not run", self.name))?;
        kill_process(process, Signal::TERM)?;
        ensure!(
            self.ends_within(STOPPING).await?,
            "{} does not stop",
            self.name
        );
        let status = self.process().take().and_then(|process| process.status());
        ensure!(
            status.is_some_and(|it| it.success()),
            "{}: {status:?}\n{}",
            self.name,
            self.log_end()
        );
        Ok(())
    }

    fn process(&self) -> MutexGuard<'_, Option<Process>> {
        self.process.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Its process, if it was started and nobody has waited for its end.
    pub fn process_id(&self) -> Option<Pid> {
        self.process().as_ref().map(Process::pid)
    }

    /// Whether its process has ended.
    ///
    /// # Errors
    /// When it has none.
    pub fn has_ended(&self) -> anyhow::Result<bool> {
        let status = self.process().as_ref().map(Process::status);
        Ok(status
            .with_context(|| format!("{} was not started", self.name))?
            .is_some())
    }

    /// Waits so long for its process to end; whether it did.
    ///
    /// # Errors
    /// When it has none.
    pub async fn ends_within(&self, most: Duration) -> anyhow::Result<bool> {
        let begun = tokio::time::Instant::now();
        loop {
            let has_ended = self.has_ended()?;
            if has_ended || begun.elapsed() > most {
                return Ok(has_ended);
            }
            tokio::time::sleep(POLL).await;
        }
    }

    /// Ends its process at once.
    pub fn kill(&self) {
        *self.process() = None;
    }

    /// The last lines of its log.
    pub fn log_end(&self) -> String {
        log_tail(&self.home.join("node.log"), 3)
    }

    /// A connection to its API.
    ///
    /// # Errors
    /// When it does not answer.
    pub async fn connect(&self) -> Result<Channel, Status> {
        connect(self.url()).await
    }

    /// A connection for answers that have no end.
    ///
    /// # Errors
    /// When it does not answer.
    pub async fn connect_to_follow(&self) -> Result<Channel, Status> {
        open(endpoint(self.url())?).await
    }

    /// Its API's Unix socket, as clients name it.
    pub fn url(&self) -> String {
        format!("unix:{}", self.home.join("interlock.sock").display())
    }

    /// The platform's API.
    ///
    /// # Errors
    /// When it does not answer.
    pub async fn platform(&self) -> Result<PlatformClient<Channel>, Status> {
        Ok(PlatformClient::new(self.connect().await?))
    }

    /// How it is.
    ///
    /// # Errors
    /// When it does not answer.
    pub async fn status(&self) -> Result<v1::GetStatusResponse, Status> {
        let mut operator = OperatorClient::new(self.connect().await?);
        Ok(operator.get_status(GetStatusRequest {}).await?.into_inner())
    }

    /// Whom it hears.
    ///
    /// # Errors
    /// When it does not answer.
    pub async fn peers(&self) -> Result<Vec<v1::Peer>, Status> {
        let mut operator = OperatorClient::new(self.connect().await?);
        Ok(operator
            .list_peers(ListPeersRequest {})
            .await?
            .into_inner()
            .peers)
    }
}

/// A connection whose calls time out.
pub(crate) async fn connect(url: String) -> Result<Channel, Status> {
    open(endpoint(url)?.timeout(CALL_TIMEOUT)).await
}

fn endpoint(url: String) -> Result<Endpoint, Status> {
    Endpoint::from_shared(url).map_err(|error| Status::internal(error.to_string()))
}

async fn open(endpoint: Endpoint) -> Result<Channel, Status> {
    endpoint
        .connect()
        .await
        .map_err(|error| Status::unavailable(error.to_string()))
}
