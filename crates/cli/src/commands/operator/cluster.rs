//! `interlock cluster`.

use std::fmt;
use std::path::PathBuf;

use anyhow::Result;
use clap::{Args, Subcommand};
use interlock_admin::exit::{Exit, Failure, bad_input};
use interlock_admin::manual;
use interlock_admin::times::LocalTime;
use interlock_admin::wording::{counted, printable, quoted};
use interlock_client::view::AuditView;
use interlock_node::{Config, LoadedConfig};
use interlock_node_server::{StartFailureKind, cluster};
use interlock_node_transport::config::ConfigFile;
use interlock_record::Time;
use itertools::Itertools as _;
use serde::Serialize;
use serde_json::json;

use super::config_args::ConfigArgs;
use super::node::{self, materials, serve, warn_of_misspelled_variables};
use crate::cli::block_on;
use crate::client::NodeArgs;
use crate::consent::Consent;
use crate::exit::say;
use crate::logging::{LogArgs, log_to_stderr};
use crate::output::Output;
use crate::view::{Render, time_or_dash};

#[derive(Debug, Subcommand)]
pub(crate) enum ClusterCommand {
    Init(Init),
    Join(Join),
    Start(Start),
    Status(Status),
    StepDown(StepDown),
    Remove(Remove),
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
    /// first, and run this on the one whose data you want to keep: `cluster status` says what each holds.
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
    /// Replace this node's existing store. Unless the cluster has all of it, it is kept as a backup,
    /// and the command lists the audit entries that the cluster lacks.
    #[arg(long)]
    replace: bool,
    /// Do not back up the replaced store, for example because the disk is full. What the cluster
    /// lacks is still listed, and still raises the loss alarm.
    #[arg(long, requires = "replace")]
    no_backup: bool,
    #[command(flatten)]
    consent: Consent,
}

/// Run a node, after creating or joining its cluster if necessary.
///
/// For containers and orchestrators, which start every node with the same command. If the database
/// has no cluster, the node creates one from its store, unless it has lost its store. If the node has
/// no store, it waits for a running node and copies that one's. Otherwise this is `interlock node run`.
/// Several nodes may start at once. It never replaces a cluster, or a store from outside the cluster:
/// it exits with code 3.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock cluster start --config /etc/interlock/node.toml")]
pub(crate) struct Start {
    #[command(flatten)]
    config: ConfigArgs,
    #[command(flatten)]
    log: LogArgs,
}

/// Remove a node that will not return from the cluster's list.
///
/// The cluster then no longer waits for it after a restore of the database, or in a key rotation. Run
/// this with the configuration of any other node, running or not. A removed node that starts again
/// is listed again. If the node may have had writes that a restored database lacks, use
/// `cluster init --replace` instead, which raises the loss alarm.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  sudo -u interlock interlock cluster remove c --config /etc/interlock/node.toml")]
pub(crate) struct Remove {
    /// The node's name.
    name: String,
    #[command(flatten)]
    config: ConfigArgs,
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
const REPLACE_STORE: &str = "This replaces the node's store with a copy of another node's.";
const REMOVE: &str =
    "If the database has lost commits that only this node has, nothing will report that.";
const DETACH: &str = "This closes the cluster's log. No other node of the cluster can lead again.";
const FORCE_DETACH: &str = "\
Writes that this node has not applied are lost, and cursors become invalid. If another node of the
cluster ever runs again, the member's feed forks permanently.";

#[derive(Debug, Serialize)]
struct Joined {
    from: String,
    step: u64,
    rows: u64,
    /// The backup of the replaced store.
    kept: Option<PathBuf>,
    discarded: Option<Discarded>,
}

/// What the replaced store had and the cluster lacks.
#[derive(Debug, Serialize)]
struct Discarded {
    since: Option<Time>,
    journal_entries: u64,
    loans: u64,
    customers: bool,
    audit: Vec<AuditView>,
}

impl ClusterCommand {
    pub(crate) fn run(self, output: &mut Output) -> Result<Exit> {
        match self {
            Self::Init(command) => block_on(command.run(load(&command.config)?, output)),
            Self::Join(command) => block_on(command.run(load(&command.config)?, output)),
            Self::Start(command) => {
                command.log.select_format()?;
                warn_of_misspelled_variables::<Config>(ConfigFile::Node);
                serve(configuration(&command.config)?, node::Start::EnterCluster)
            }
            Self::Remove(command) => block_on(command.run(output)),
            Self::Status(command) => block_on(command.run(output)),
            Self::StepDown(command) => block_on(command.run(output)),
            Self::Detach(command) => block_on(command.run(load(&command.config)?, output)),
        }
    }
}

fn configuration(args: &ConfigArgs) -> Result<Config> {
    let config = args.load()?;
    if config.cluster.is_none() {
        let path = quoted(args.path());
        let section = manual::CLUSTER_SETUP;
        return Err(Failure::bad_input(format!("{path} has no [cluster]: see {section}")).into());
    }
    Ok(config)
}

/// Reads the configuration and the keys, as a start of the node does.
fn load(args: &ConfigArgs) -> Result<LoadedConfig> {
    let config = configuration(args)?;
    log_to_stderr("warn");
    materials(config)
}

/// Gives an error that retrying cannot fix the exit code that `node run` has for it.
fn classified(error: anyhow::Error) -> anyhow::Error {
    match StartFailureKind::of(&error) {
        Some(StartFailureKind::Lasting) => bad_input(error),
        Some(StartFailureKind::Passing) | None => error,
    }
}

impl Init {
    async fn run(&self, materials: LoadedConfig, output: &mut Output) -> Result<Exit> {
        if self.replace {
            self.consent.ask(REPLACE_CLUSTER).await?;
        }
        let initialised = Box::pin(cluster::init(materials, self.replace))
            .await
            .map_err(classified)?;
        let next = if initialised.replaced {
            "start this node, then run `interlock cluster join --replace` on the others\n\
             LOST     writes that this node had not applied (interlock store acknowledge)"
        } else {
            "start this node, then run `interlock cluster join` on the others"
        };
        let text = format!("cluster  {}\nnext     {next}", initialised.cluster);
        output.result_as(&initialised, text)?;
        output.flush()?;
        if !initialised.synchronous_replication {
            say(
                "warning: PostgreSQL has no synchronous standby, so its failover can lose acknowledged writes",
            );
        }
        Ok(Exit::Done)
    }
}

impl Join {
    async fn run(&self, materials: LoadedConfig, output: &mut Output) -> Result<Exit> {
        if self.replace {
            self.consent.ask(REPLACE_STORE).await?;
        }
        let backup = if self.no_backup {
            cluster::Backup::Skipped
        } else {
            cluster::Backup::Required
        };
        let cluster::Joined {
            from,
            step,
            rows,
            kept,
            discarded,
        } = Box::pin(cluster::join(materials, self.replace, backup))
            .await
            .map_err(classified)?;
        let discarded = discarded.map(|it| Discarded {
            since: it.since,
            journal_entries: it.journal_entries,
            loans: it.loans,
            customers: it.customers,
            audit: it.audit.into_iter().map(AuditView::from).collect(),
        });
        output.finish(&Joined {
            from,
            step,
            rows,
            kept,
            discarded,
        })
    }
}

impl Remove {
    async fn run(self, output: &mut Output) -> Result<Exit> {
        let config = configuration(&self.config)?;
        self.consent.ask(REMOVE).await?;
        cluster::remove(&config, &self.name)
            .await
            .map_err(classified)?;
        let name = self.name;
        output.finish_as(&json!({ "removed": name }), format!("removed  node {name}"))
    }
}

impl Status {
    async fn run(self, output: &mut Output) -> Result<Exit> {
        let node = self.node.connect().await?;
        output.finish(&node.cluster_status().await?.shown())
    }
}

impl StepDown {
    async fn run(self, output: &mut Output) -> Result<Exit> {
        let node = self.node.connect().await?;
        output.finish(&node.step_down(self.to.as_deref()).await?.shown())
    }
}

impl Detach {
    async fn run(&self, materials: LoadedConfig, output: &mut Output) -> Result<Exit> {
        self.consent
            .ask(if self.force { FORCE_DETACH } else { DETACH })
            .await?;
        let detached = Box::pin(cluster::detach(materials, self.force))
            .await
            .map_err(classified)?;
        let lost = if detached.forced {
            "LOST     any later writes (interlock store acknowledge)\n"
        } else {
            ""
        };
        let next = "next     remove [cluster] from the configuration, and start this node only";
        output.finish_as(
            &detached,
            format!("detached at step {}\n{lost}{next}", detached.step),
        )
    }
}

impl fmt::Display for Joined {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            from,
            step,
            rows,
            kept,
            discarded,
        } = self;

        writeln!(
            f,
            "copied   {rows} rows from node {from}, up to step {step}"
        )?;
        if let Some(backup) = kept {
            writeln!(
                f,
                "kept     the old store, as the backup {}",
                quoted(backup)
            )?;
            if discarded.as_ref().is_some_and(|it| it.loans > 0) {
                writeln!(f, "         without the loans that the cluster lacks")?;
            }
        }

        let Some(Discarded {
            since,
            journal_entries,
            loans,
            customers,
            audit,
        }) = discarded
        else {
            return write!(f, "next     start this node");
        };

        let since = since.map_or_default(|at| format!(" since {}", LocalTime(at)));
        let journal = counted(*journal_entries, "journal entry");
        let audited = counted(audit.len(), "audit entry");
        writeln!(
            f,
            "LOST     {journal} and {audited} that only this node had{since}"
        )?;
        for entry in audit {
            let about = entry.subject.iter().chain([&entry.detail]).join(" ");
            let line = format!(
                "{} {} by {}: {about}",
                time_or_dash(entry.at),
                entry.act,
                entry.by,
            );
            writeln!(f, "           {}", printable(&line))?;
        }

        if *loans > 0 {
            let loans = counted(*loans, "loan");
            writeln!(
                f,
                "LOST     reports on {loans}: send all reports{since} again"
            )?;
        }
        if *customers {
            writeln!(f, "LOST     changes of customers: repeat all{since}")?;
        }

        write!(
            f,
            "next     start this node, repeat what is lost, then run `interlock store acknowledge`"
        )
    }
}
