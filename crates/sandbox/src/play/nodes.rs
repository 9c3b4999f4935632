//! The processes of a play, and the way to each.

use std::fs::File;
use std::process::Stdio;
use std::time::Duration;

use anyhow::Context as _;
use futures_util::future::try_join_all;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::Say;
use interlock_client::{Client, Error, NodeAddress, Options};
use tokio::process::Child;
use tokio::time::Instant;

use super::founding::Member;
use super::journal::{Journal, begin, read};
use crate::founding::program;

/// How long nodes may take until all reach each other and sign.
const START_LIMIT: Duration = Duration::from_secs(60);
/// How often a condition is looked at.
const POLL: Duration = Duration::from_millis(20);
/// How long one call may take. A machine with few cores has many nodes to run.
const CALL_LIMIT: Duration = Duration::from_secs(60);

/// Running nodes, in the order of their members. They are killed when this is dropped.
#[derive(Debug)]
pub(super) struct Nodes(Vec<Running>);

#[derive(Debug)]
struct Running {
    member: Member,
    process: Child,
    node: Client,
    /// Where its journal stood before the play.
    cursor: String,
}

impl Nodes {
    /// Starts a node for each member; returns when all reach each other and sign.
    ///
    /// # Errors
    /// When a node ends, with the end of its log, or takes too long.
    pub(super) async fn start(members: Vec<Member>, say: Say) -> anyhow::Result<Self> {
        let mut started = Vec::new();
        for member in members {
            let log = File::create(member.home.join("node.log"))?;
            let config = member.home.join("node.toml");
            let mut command = program()?;
            command.args(["node", "run", "--config"]).arg(config);
            let process = command.stdout(Stdio::null()).stderr(log).spawn();
            started.push((member, process.context("cannot start a node")?));
        }
        let others = started.len() - 1;
        let give_up = Instant::now() + START_LIMIT;
        let mut running = Vec::new();
        for (member, mut process) in started {
            let node = loop {
                match ready(&member, others).await {
                    Ok(node) => break node,
                    Err(why) => still(&member, &mut process, give_up, &why)?,
                }
                tokio::time::sleep(POLL).await;
            };
            let cursor = begin(&node, say).await?;
            running.push(Running {
                member,
                process,
                node,
                cursor,
            });
        }
        Ok(Self(running))
    }

    /// The way to the node of a platform.
    pub(super) fn of(&self, platform: u32) -> &Client {
        &self.0[platform as usize].node
    }

    /// The ways to all nodes.
    pub(super) fn all(&self) -> impl Iterator<Item = &Client> {
        self.0.iter().map(|running| &running.node)
    }

    /// That a node has ended, where one has: nothing else that went wrong matters then.
    pub(super) fn ended(&mut self) -> Option<Failure> {
        self.0
            .iter_mut()
            .find_map(|running| ended(&running.member, &mut running.process))
    }

    /// What each node has written down since it was started.
    ///
    /// # Errors
    /// [`Failure`] when a node is gone.
    pub(super) async fn journals(&self, say: Say) -> Result<Vec<Journal>, Failure> {
        try_join_all(
            self.0
                .iter()
                .map(|it| read(&it.node, it.cursor.clone(), say)),
        )
        .await
    }
}

/// Reaches a node that reaches all others and signs; else says what it waits for.
async fn ready(member: &Member, others: usize) -> Result<Client, String> {
    let socket = member.home.join("interlock.sock");
    let text = |error: Error| error.to_string();
    let address: NodeAddress = format!("unix:{}", socket.display()).parse().map_err(text)?;
    let options = Options {
        timeout: CALL_LIMIT,
        ..Options::default()
    };
    let node = Client::connect(&address, options).await.map_err(text)?;
    if let Some(why) = node.status().await.map_err(text)?.not_signing {
        return Err(why);
    }
    let peers = node.peers().await.map_err(text)?.peers;
    let reached = peers
        .iter()
        .filter(|peer| peer.dialled && peer.heard)
        .count();
    if reached < others {
        return Err(format!("it reaches {reached} of {others} others"));
    }
    Ok(node)
}

/// Whether there is still something to wait for.
fn still(member: &Member, process: &mut Child, give_up: Instant, why: &str) -> Result<(), Failure> {
    if let Some(ended) = ended(member, process) {
        return Err(ended);
    }
    if Instant::now() > give_up {
        let name = &member.name;
        let message = format!("the node of {name} was not ready within {START_LIMIT:?}: {why}");
        return Err(Failure::new(Exit::TimedOut, message));
    }
    Ok(())
}

/// That a node has ended, with the last line of its log.
fn ended(member: &Member, process: &mut Child) -> Option<Failure> {
    let status = process.try_wait().ok()??;
    let log = std::fs::read_to_string(member.home.join("node.log")).unwrap_or_default();
    let last = log.trim_end().lines().next_back().unwrap_or_default();
    let message = format!("the node of {} ended ({status}): {last}", member.name);
    Some(Failure::new(Exit::Failed, message))
}
