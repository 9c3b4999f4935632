//! What an operator does to a cluster, following the manual, while callers write.

use std::path::Path;

use anyhow::{Context as _, ensure};
use interlock_test_support::process::run;
use interlock_test_support::program::command;
use interlock_wire::v1;
use interlock_wire::v1::review_client::ReviewClient;
use serde_json::Value;

use super::deployment::{Deployment, NODES};
use super::facts::Fact;
use super::requests::Fresh;
use crate::consortium::settled;
use crate::figures::Figure;
use crate::history::History;
use crate::node::Node;

/// A procedure. Each can be done once to a cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Procedure {
    /// Every node gets a second pepper, and its epoch begins.
    RotatePepper,
    /// Charter versions are applied at each node.
    ChangeCharter,
    /// The feed key is replaced, one node at a time.
    RotateKey,
    /// The failed primary returns as writable, and every node and the new primary restart.
    ReturnPrimary,
    /// An old dump is restored, a node that is older still starts first, and the cluster is recovered.
    RestoreDatabase,
}

impl Procedure {
    /// All of them. The pepper comes first, because its version must take effect during the run.
    pub const ALL: [Self; 5] = [
        Self::RotatePepper,
        Self::ChangeCharter,
        Self::RotateKey,
        Self::ReturnPrimary,
        Self::RestoreDatabase,
    ];
}

/// Performs procedures with the program's own commands.
pub struct Operator<'a> {
    /// The cluster.
    pub deployment: &'a Deployment,
    /// Where it counts.
    pub history: &'a History,
    /// The `interlock` program.
    pub program: &'a Path,
    /// Where the consortium was founded.
    pub dir: &'a Path,
}

impl Operator<'_> {
    /// Does the other members' part, for which callers would have to retry there.
    ///
    /// # Errors
    /// When a command fails, or a node does not restart.
    pub async fn prepare(&self, procedure: Procedure) -> anyhow::Result<()> {
        if procedure == Procedure::RotatePepper {
            self.interlock("key generate --pepper pepper-2.key")?;
            for node in &self.deployment.consortium.nodes[NODES..] {
                self.add_pepper(node)?;
                node.stop().await?;
                node.start()?;
            }
            self.deployment.consortium.connected().await?;
        }
        self.deployment.recovered().await.map(drop)
    }

    /// Performs a procedure, and waits until the cluster has recovered.
    ///
    /// # Errors
    /// When a command fails, or the cluster does not behave as the manual says.
    pub async fn perform(&self, procedure: Procedure) -> anyhow::Result<()> {
        let figure = match procedure {
            Procedure::RotatePepper => self.rotate_pepper().await.map(|()| Figure::PepperRotations),
            Procedure::ChangeCharter => self.change_charter().map(|()| Figure::CharterChanges),
            Procedure::RotateKey => self.rotate_key().await.map(|()| Figure::KeyRotations),
            Procedure::ReturnPrimary => self
                .return_primary()
                .await
                .map(|()| Figure::ReturnedPrimaries),
            Procedure::RestoreDatabase => self.restore().await.map(|()| Figure::DatabaseRestores),
        };
        self.history.add(figure?, 1);
        self.deployment.recovered().await.map(drop)
    }

    async fn rotate_pepper(&self) -> anyhow::Result<()> {
        for (index, node) in self.deployment.nodes().iter().enumerate() {
            self.add_pepper(node)?;
            self.restart(index).await?;
        }
        let standby = (self.deployment.recovered().await? + 1) % NODES;
        self.amend(
            standby,
            "pepper",
            "--pepper pepper-2.key --effective-from +1s",
        )
    }

    fn add_pepper(&self, node: &Node) -> anyhow::Result<()> {
        std::fs::copy(
            self.dir.join("pepper-2.key"),
            node.home.join("pepper-2.key"),
        )?;
        edit(
            node,
            "pepper = \"pepper.key\"",
            "pepper = { 1 = 'pepper.key', 2 = 'pepper-2.key' }",
        )
    }

    fn change_charter(&self) -> anyhow::Result<()> {
        (0..NODES).try_for_each(|node| {
            let change = format!("--limit disputes_a_day={}", 1_000 + node);
            self.amend(node, &format!("limit-{node}"), &change)
        })
    }

    async fn rotate_key(&self) -> anyhow::Result<()> {
        let leader = self.deployment.recovered().await?;
        let order = [(leader + 1) % NODES, (leader + 2) % NODES, leader];
        let first = &self.deployment.nodes()[order[0]];
        let reach = async |step: &str| {
            settled(step, async || {
                let progress = self.offline(first, "key rotate")?;
                ensure!(progress["step"] == step, "{progress}");
                Ok(progress)
            })
            .await
        };
        let text = |value: &Value| value.as_str().map(str::to_owned).context("expected a path");

        self.apply(first, &text(&reach("ADD_FEED").await?["file"])?)?;
        let switch = &reach("RESTART").await?["cluster"];
        let key = text(&switch["key_file"])?;
        let charter = text(&switch["charter_file"])?;

        for index in order {
            let node = &self.deployment.nodes()[index];
            if index != order[0] {
                let step = &self.offline(first, "key rotate")?["step"];
                ensure!(
                    step == "RESTART",
                    "{step}, although {} has the old key",
                    node.name
                );
                for file in [&key, &charter] {
                    std::fs::copy(first.home.join(file), node.home.join(file))?;
                }
                edit(
                    node,
                    "feed_key = \"feed.key\"",
                    &format!("feed = 2\nfeed_key = '{key}'"),
                )?;
                edit(node, "charter.toml", &charter)?;
            }
            self.restart(index).await?;
        }

        self.apply(first, &text(&reach("RETIRE_FEED").await?["file"])?)?;
        reach("DONE").await.map(drop)
    }

    async fn return_primary(&self) -> anyhow::Result<()> {
        if self.deployment.database().failed_primary().is_none() {
            self.deployment.database().fail_over()?;
        }
        self.write_override().await?;
        {
            let mut database = self.deployment.database();
            let failed = database
                .failed_primary()
                .context("there has been no failover")?;
            failed.restart()?;
            failed.set("synchronous_standby_names", "")?;
        }
        for index in 0..NODES {
            self.restart(index).await?;
        }
        // Meanwhile the old primary is the only server that accepts writes.
        self.deployment.database().primary().stop();
        self.all_report("the old primary's log is halted", |it| {
            !it.diverged.is_empty()
        })
        .await?;
        self.deployment.database().primary().restart()?;
        self.deployment.recovered().await?;
        self.deployment
            .database()
            .failed_primary()
            .context("it has returned")?
            .kill();
        Ok(())
    }

    async fn restore(&self) -> anyhow::Result<()> {
        let deployment = self.deployment;
        let nodes = self.deployment.nodes();
        let stale = (deployment.recovered().await? + 1) % NODES;
        let others = || (0..NODES).filter(|index| *index != stale);
        deployment.stop(stale).await?;
        let dump = deployment.database().primary().dump("postgres")?;
        let fact = self.write_override().await?;
        others().for_each(|index| deployment.kill(index));
        deployment.database().primary().restore("postgres", &dump)?;

        deployment.start_node(stale)?;
        settled("the stale node waits for the others", async || {
            let cluster = nodes[stale].status().await?.cluster.unwrap_or_default();
            ensure!(cluster.awaited_nodes.len() == NODES - 1, "{cluster:?}");
            Ok(())
        })
        .await?;
        let answer = fact.ask(deployment, stale).await?;
        ensure!(
            answer.is_degraded && !answer.agrees,
            "the stale node answers {answer:?}"
        );
        others().try_for_each(|index| deployment.start_node(index))?;
        let statuses = self
            .all_report("the lost commits", |it| !it.diverged.is_empty())
            .await?;

        // Nothing was written since the restore, so all nodes are on one history.
        let kept = (0..NODES)
            .max_by_key(|index| statuses[*index].applied_step)
            .unwrap_or(0);
        for index in 0..NODES {
            deployment.stop(index).await?;
        }
        self.offline(&nodes[kept], "cluster init --replace")?;
        deployment.start_node(kept)?;
        for index in (0..NODES).filter(|index| *index != kept) {
            let join = async || self.offline(&nodes[index], "cluster join --replace");
            let joined = settled("the node joins", join).await?;
            ensure!(joined["discarded"].is_null(), "{joined}");
            deployment.start_node(index)?;
        }
        let acknowledge = format!(
            "store acknowledge --why torture --node {}",
            nodes[kept].url()
        );
        settled("the loss is acknowledged", async || {
            self.interlock(&acknowledge)
        })
        .await
        .map(drop)
    }

    /// Waits until every node's status fulfils a condition, and returns them.
    async fn all_report(
        &self,
        what: &str,
        holds: impl Fn(&v1::ClusterStatus) -> bool,
    ) -> anyhow::Result<Vec<v1::ClusterStatus>> {
        settled(&format!("all nodes report {what}"), async || {
            let mut statuses = Vec::new();
            for node in self.deployment.nodes() {
                let status = node.status().await?.cluster.unwrap_or_default();
                ensure!(holds(&status), "{status:?}");
                statuses.push(status);
            }
            Ok(statuses)
        })
        .await
    }

    /// Writes at any node that runs.
    async fn write_override(&self) -> anyhow::Result<Fact> {
        let subject = Fresh::next();
        let mut nodes = self.deployment.nodes().iter().cycle();
        let request = subject.overriding();
        settled("an override is written", async || {
            let channel = nodes.next().context("there are nodes")?.connect().await?;
            ReviewClient::new(channel)
                .r#override(request.clone())
                .await?;
            Ok(Fact::Override(subject))
        })
        .await
    }

    /// Restarts a node, and waits until it answers. It may be degraded until the others have restarted.
    async fn restart(&self, index: usize) -> anyhow::Result<()> {
        self.deployment.stop(index).await?;
        self.deployment.start_node(index)?;
        let node = &self.deployment.nodes()[index];
        settled("the node answers", async || Ok(node.status().await?))
            .await
            .map(drop)
    }

    fn amend(&self, node: usize, name: &str, change: &str) -> anyhow::Result<()> {
        let node = &self.deployment.nodes()[node];
        let file = format!("{name}.toml");
        self.interlock(&format!(
            "charter propose {change} --out {file} --node {}",
            node.url()
        ))?;
        self.apply(node, &file)
    }

    /// Has every member sign a version, and applies it at a node.
    fn apply(&self, node: &Node, file: &str) -> anyhow::Result<()> {
        let mut apply = format!("charter apply {file} --late --node {}", node.url());
        for Node { member, .. } in &self.deployment.consortium.nodes[NODES - 1..] {
            let key = format!("governance/{member}/governance.key");
            let out = format!("{file}.{member}");
            self.interlock(&format!(
                "charter sign {file} --late --member {member} --key {key} --out {out}"
            ))?;
            apply = format!("{apply} --signature {out}");
        }
        self.interlock(&apply).map(drop)
    }

    fn offline(&self, node: &Node, words: &str) -> anyhow::Result<Value> {
        self.interlock(&format!(
            "{words} --config {}",
            node.home.join("node.toml").display()
        ))
    }

    /// Runs a command in the consortium's directory. Its words are separated by spaces.
    fn interlock(&self, words: &str) -> anyhow::Result<Value> {
        let mut command = command(self.program);
        command
            .current_dir(self.dir)
            .args(["-o", "json"])
            .args(words.split(' '));
        Ok(serde_json::from_str(&run(&mut command)?)?)
    }
}

/// Replaces a part of a node's configuration.
fn edit(node: &Node, from: &str, to: &str) -> anyhow::Result<()> {
    let path = node.home.join("node.toml");
    let text = std::fs::read_to_string(&path)?;
    ensure!(text.contains(from), "{} has no {from}", path.display());
    Ok(std::fs::write(&path, text.replacen(from, to, 1))?)
}
