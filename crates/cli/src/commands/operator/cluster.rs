//! `interlock cluster`.

use std::fmt;

use clap::{Args, Subcommand};
use interlock_node::{Config, LoadedConfig, StartFailureKind, cluster};
use serde::Serialize;

use super::config_args::ConfigArgs;
use super::node::{bad_input, log_to_stderr, materials};
use crate::cli::block_on;
use crate::client::NodeArgs;
use crate::consent::Consent;
use crate::exit::{Exit, Failure, say};
use crate::manual;
use crate::output::{Output, quoted};
use crate::view::Render;

#[derive(Debug, Subcommand)]
pub(crate) enum ClusterCommand {
    Init(Init),
    Join(Join),
    Status(Status),
    StepDown(StepDown),
    Detach(Detach),
}

/// Create a cluster from a stopped node and its data.
///
/// Creates the tables in the database that `[cluster]` names. The node keeps its data, tokens and
/// cursors. Start it afterwards, then add nodes with `interlock cluster join`. Run this command as
/// the node's user. See docs/guides/cluster.md.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  sudo -u interlock interlock cluster init --config /etc/interlock/node.toml")]
pub(crate) struct Init {
    #[command(flatten)]
    config: ConfigArgs,
    /// Replace the cluster in the database, after the database has lost commits. Stop all nodes
    /// first, and run this on the one that has applied the highest step.
    #[arg(long)]
    replace: bool,
    #[command(flatten)]
    consent: Consent,
}

/// Add a stopped node to a cluster.
///
/// Copies the store and the cluster's keys from a running node. This node needs the same charter,
/// feed key, peppers and settings as that one, and its own `[cluster]` name and address. Run this
/// command as the node's user.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  sudo -u interlock interlock cluster join --config /etc/interlock/node.toml")]
pub(crate) struct Join {
    #[command(flatten)]
    config: ConfigArgs,
    /// Discard this node's existing store.
    #[arg(long)]
    replace: bool,
    #[command(flatten)]
    consent: Consent,
}

/// Show a cluster's leader, nodes and database, as one node sees them.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock cluster status -o json | jq -r .leader")]
pub(crate) struct Status {
    #[command(flatten)]
    node: NodeArgs,
}

/// Make the leader hand over to a standby.
///
/// Any node takes this command. It returns once the new leader has taken over. A leader that gets
/// SIGTERM hands over by itself.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock cluster step-down --to b")]
pub(crate) struct StepDown {
    /// The node that should lead. Default: any eligible standby.
    #[arg(long, value_name = "NAME", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    to: Option<String>,
    #[command(flatten)]
    node: NodeArgs,
}

/// End a cluster, and make a stopped node a single node again.
///
/// Stop all nodes first. This one applies the rest of the log, then closes it permanently.
/// Afterwards, remove `[cluster]` from its configuration. Run this command as the node's user.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  sudo -u interlock interlock cluster detach --config /etc/interlock/node.toml")]
pub(crate) struct Detach {
    #[command(flatten)]
    config: ConfigArgs,
    /// Detach without the database. Writes that this node has not applied are lost, and the feed
    /// forks if another node of the cluster ever runs again.
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    consent: Consent,
}

const REPLACE_CLUSTER: &str = "\
This deletes the cluster's log from the database. Writes that this node has not applied are lost,
cursors become invalid, and every other node must join again.";
const REPLACE_STORE: &str = "This deletes the node's store, and copies that of another node.";
const DETACH: &str = "This closes the cluster's log. No other node of the cluster can lead again.";
const FORCE_DETACH: &str = "\
Writes that this node has not applied are lost, and cursors become invalid. If another node of the
cluster ever runs again, the member's feed forks permanently.";

#[derive(Debug, Serialize)]
struct Initialised {
    cluster: String,
    step: u64,
    replaced: bool,
    synchronous_replication: bool,
}

#[derive(Debug, Serialize)]
struct Joined {
    from: String,
    step: u64,
    rows: u64,
}

#[derive(Debug, Serialize)]
struct Detached {
    step: u64,
    forced: bool,
}

impl ClusterCommand {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Init(command) => block_on(command.run(load(&command.config)?, output)),
            Self::Join(command) => block_on(command.run(load(&command.config)?, output)),
            Self::Status(command) => block_on(command.run(output)),
            Self::StepDown(command) => block_on(command.run(output)),
            Self::Detach(command) => block_on(command.run(load(&command.config)?, output)),
        }
    }
}

/// Reads the configuration and the keys, as a start of the node does.
fn load(args: &ConfigArgs) -> anyhow::Result<LoadedConfig> {
    let config = Config::load(args.path()).map_err(|error| bad_input(&error))?;
    if config.cluster.is_none() {
        let (path, section) = (quoted(args.path()), manual::CLUSTER_SETUP);
        return Err(Failure::bad_input(format!("{path} has no [cluster]: see {section}")).into());
    }
    log_to_stderr("warn");
    materials(config)
}

/// Gives an error that retrying cannot fix the exit code that `node run` has for it.
fn classified(error: anyhow::Error) -> anyhow::Error {
    match StartFailureKind::of(&error) {
        Some(StartFailureKind::Lasting) => bad_input(&error),
        Some(StartFailureKind::Passing) | None => error,
    }
}

impl Init {
    async fn run(&self, materials: LoadedConfig, output: &mut Output) -> anyhow::Result<Exit> {
        if self.replace {
            self.consent.ask(REPLACE_CLUSTER).await?;
        }
        let cluster::Initialised { cluster, step, replaced, synchronous_replication } =
            Box::pin(cluster::init(materials, self.replace)).await.map_err(classified)?;
        output.result(&Initialised { cluster, step, replaced, synchronous_replication })?;
        output.flush()?;
        if !synchronous_replication {
            say(
                "warning: PostgreSQL has no synchronous standby, so its failover can lose acknowledged writes",
            );
        }
        Ok(Exit::Done)
    }
}

impl Join {
    async fn run(&self, materials: LoadedConfig, output: &mut Output) -> anyhow::Result<Exit> {
        if self.replace {
            self.consent.ask(REPLACE_STORE).await?;
        }
        let cluster::Joined { from, step, rows } =
            Box::pin(cluster::join(materials, self.replace)).await.map_err(classified)?;
        output.result(&Joined { from, step, rows })?;
        Ok(Exit::Done)
    }
}

impl Status {
    async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        output.result(&node.cluster_status().await?.shown())?;
        Ok(Exit::Done)
    }
}

impl StepDown {
    async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        output.result(&node.step_down(self.to.as_deref()).await?.shown())?;
        Ok(Exit::Done)
    }
}

impl Detach {
    async fn run(&self, materials: LoadedConfig, output: &mut Output) -> anyhow::Result<Exit> {
        self.consent.ask(if self.force { FORCE_DETACH } else { DETACH }).await?;
        let cluster::Detached { step, forced } =
            Box::pin(cluster::detach(materials, self.force)).await.map_err(classified)?;
        output.result(&Detached { step, forced })?;
        Ok(Exit::Done)
    }
}

impl fmt::Display for Initialised {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "cluster  {}", self.cluster)?;
        if !self.replaced {
            return write!(
                f,
                "next     start this node, then run `interlock cluster join` on the others"
            );
        }
        writeln!(
            f,
            "next     start this node, then run `interlock cluster join --replace` on the others"
        )?;
        write!(f, "LOST     writes that this node had not applied (interlock store acknowledge)")
    }
}

impl fmt::Display for Joined {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { from, step, rows } = self;
        writeln!(f, "copied   {rows} rows from node {from}, up to step {step}")?;
        write!(f, "next     start this node")
    }
}

impl fmt::Display for Detached {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "detached at step {}", self.step)?;
        if self.forced {
            writeln!(f, "LOST     any later writes (interlock store acknowledge)")?;
        }
        write!(f, "next     remove [cluster] from the configuration, and start this node only")
    }
}
