//! A consortium on this machine, made with the program itself as its members would.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use interlock_test_support::ports;
use interlock_test_support::program::{distribute, found, node_config, without_activity_rules};
use interlock_test_support::wait::retry;

use crate::clock::{ClockLibrary, WrongClock};
use crate::counter;
use crate::disk::mount::Mount;
use crate::faults::Fault;
use crate::node::Node;

/// The policy that a consortium begins with.
const POLICY: &str = include_str!("../../../node-config/policy.toml");
/// How long nodes may take to reach each other and to know the same.
pub const SETTLING: Duration = Duration::from_secs(120);
/// How often they are looked at.
const POLL: Duration = Duration::from_millis(20);

/// The program under test, and where a consortium's files are.
#[derive(Debug, Clone)]
pub struct Workspace {
    /// The `interlock` program.
    pub program: PathBuf,
    /// A directory of the consortium's own.
    pub dir: PathBuf,
}

/// Nodes of one consortium.
#[derive(Debug)]
pub struct Consortium {
    /// In the order of their names.
    pub nodes: Vec<Node>,
}

impl Consortium {
    /// Keys, pepper, charter and configurations, and the disks and clocks that the faults need; no node
    /// runs yet. There is no counter, so the policy has no activity rules.
    ///
    /// # Errors
    /// When the program refuses, or this system forbids the disks or clocks.
    pub fn found(workspace: &Workspace, members: usize, faults: &[Fault]) -> anyhow::Result<Self> {
        Self::found_under(
            &without_activity_rules(POLICY),
            &[],
            workspace,
            members,
            faults,
        )
    }

    /// The same with a charter that names a counter, which [`counter::set_up`] then configures.
    pub(crate) fn found_with_counter(
        workspace: &Workspace,
        members: usize,
    ) -> anyhow::Result<Self> {
        let key = counter::create_key(&workspace.program, &workspace.dir)?;
        Self::found_under(POLICY, &["--counter-key", &key], workspace, members, &[])
    }

    /// `options` are those of `charter init`.
    fn found_under(
        policy: &str,
        options: &[&str],
        workspace: &Workspace,
        members: usize,
        faults: &[Fault],
    ) -> anyhow::Result<Self> {
        let entry = |number| Ok((format!("lender-{number}"), ports::reserve()?));
        let members = (1..=members)
            .map(entry)
            .collect::<std::io::Result<Vec<_>>>()?;
        let lines = members
            .iter()
            .map(|(name, address)| format!("{name}={address},governance,quota=none"));
        found(
            &workspace.program,
            &workspace.dir,
            policy,
            &[&["--name", "torture"], options].concat(),
            lines,
        )?;
        let wrong_clocks = faults.iter().any(|fault| fault.needs_own_clock());
        let clocks = wrong_clocks
            .then(|| ClockLibrary::compile(&workspace.dir))
            .transpose()?;
        let mut nodes = Vec::new();
        for (name, address) in &members {
            let home = workspace.dir.join(name);
            let disk = home.join("disk");
            std::fs::create_dir(&disk)
                .with_context(|| format!("cannot make {}", disk.display()))?;
            distribute(&workspace.dir, name)?;
            std::fs::write(home.join("node.toml"), configuration(name))?;
            let mut node = Node::new(name, *address, home, workspace.program.clone());
            if faults.iter().any(|fault| fault.needs_own_disk()) {
                node.disk = Some(Mount::new(&disk).context("cannot mount by FUSE")?);
            }
            if let Some(library) = &clocks {
                let clock = WrongClock::new(library.clone(), node.home.join("clock"))?;
                node.clock = Some(clock);
            }
            nodes.push(node);
        }
        Ok(Self { nodes })
    }

    /// The nodes that serve the same member as this one: itself, or all of its cluster.
    pub fn serving_with(&self, node: usize) -> Vec<&Node> {
        self.nodes
            .iter()
            .filter(|other| other.member == self.nodes[node].member)
            .collect()
    }

    /// Stops all nodes, and leaves their data as plain files where they were mounted.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub fn keep_files(&self) -> anyhow::Result<()> {
        for node in &self.nodes {
            node.kill();
        }
        for disk in self.nodes.iter().filter_map(|node| node.disk.as_ref()) {
            disk.keep_files()?;
        }
        Ok(())
    }

    /// Waits until every node reaches every other, and signs.
    ///
    /// # Errors
    /// When that takes too long.
    pub async fn connected(&self) -> anyhow::Result<()> {
        self.until_settled("every node reaches every other, and signs", async || {
            for node in &self.nodes {
                let status = node.status().await?;
                let peers = node.peers().await?;
                ensure!(
                    status.not_signing.is_empty(),
                    "{}: {}",
                    node.name,
                    status.not_signing
                );
                if let Some(peer) = peers.iter().find(|peer| !(peer.dialled && peer.heard)) {
                    anyhow::bail!("{} and {}: {:?}", node.name, peer.member, peer.last_error);
                }
            }
            Ok(())
        })
        .await
    }

    /// Waits until all nodes know the same records; the digest of what they know.
    ///
    /// # Errors
    /// When that takes too long.
    pub async fn agreed(&self) -> anyhow::Result<Vec<u8>> {
        self.until_settled("all nodes know the same records", async || {
            let mut known = Vec::new();
            for node in &self.nodes {
                let status = node.status().await?;
                known.push((status.frontier_digest, status.records));
            }
            let records: Vec<u64> = known.iter().map(|(_, records)| *records).collect();
            ensure!(
                known.iter().all(|each| *each == known[0]),
                "records: {records:?}"
            );
            Ok(known.swap_remove(0).0)
        })
        .await
    }

    /// As [`settled`], but fails with a node's log as soon as that node has exited.
    pub(crate) async fn until_settled<T>(
        &self,
        what: &str,
        mut check: impl AsyncFnMut() -> anyhow::Result<T>,
    ) -> anyhow::Result<T> {
        settled(what, async || {
            for node in &self.nodes {
                if node.has_ended()? {
                    return Ok(Err(anyhow::anyhow!(
                        "{} exited:\n{}",
                        node.name,
                        node.log_end()
                    )));
                }
            }
            check().await.map(Ok)
        })
        .await?
    }
}

/// Tries until `check` is well.
///
/// # Errors
/// What it said last, when it never is.
pub async fn settled<T>(
    what: &str,
    check: impl AsyncFnMut() -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    retry(SETTLING, POLL, check)
        .await
        .with_context(|| format!("{what}: not within {SETTLING:?}"))
}

/// A node's configuration. It ends within the table `[api]`.
pub(crate) fn configuration(member: &str) -> String {
    let files = "last_signed = \"disk/last-signed\"\ncontent_keys = \"disk/content-keys\"\n";
    node_config(member, "disk/data", files)
}

/// A directory as a path that stays right wherever a process stands.
///
/// # Errors
/// When it cannot be made.
pub fn own_directory(dir: &Path) -> anyhow::Result<PathBuf> {
    std::fs::create_dir_all(dir).with_context(|| format!("cannot make {}", dir.display()))?;
    Ok(dir.canonicalize()?)
}
