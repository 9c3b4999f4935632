//! What `interlock key rotate` reports.

use std::fmt;
use std::path::{Path, PathBuf};

use serde::Serialize;

use crate::charter::file_steps;
use crate::clock::now;
use crate::times::LocalTime;
use crate::wording::{printable, quoted};

/// How far a rotation has come. It prints as instructions for the operator.
#[derive(Debug, Serialize)]
pub struct Progress {
    pub(super) old_feed: String,
    pub(super) new_feed: String,
    #[serde(flatten)]
    pub(super) step: Step,
    /// Set while the nodes of a cluster have to switch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) cluster: Option<ClusterSwitch>,
    /// The configuration's path, quoted for a shell.
    #[serde(skip)]
    pub(super) config: String,
}

/// What the operator has to do next.
#[derive(Debug, Serialize)]
#[serde(tag = "step", rename_all = "SCREAMING_SNAKE_CASE")]
pub(super) enum Step {
    AddFeed(Draft),
    Wait { reason: String },
    Configure { feed: u32 },
    Restart,
    RetireFeed(Draft),
    Done,
}

/// What the nodes of a cluster need for the new feed.
#[derive(Debug, Serialize)]
pub(super) struct ClusterSwitch {
    /// The nodes that do not use it yet.
    pub nodes: Vec<String>,
    pub feed: u32,
    /// `None` if the key is held elsewhere.
    pub key_file: Option<String>,
    pub charter_file: String,
}

/// A charter version to sign and apply.
#[derive(Debug, Serialize)]
pub(super) struct Draft {
    pub file: PathBuf,
    pub version: u32,
    pub hash: String,
    pub effective_from: Option<LocalTime>,
    #[serde(skip)]
    pub signers: String,
    #[serde(skip)]
    pub node: String,
}

impl fmt::Display for Progress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            old_feed: old,
            new_feed: new,
            step,
            cluster,
            config,
        } = self;

        match step {
            _ if let Some(cluster) = cluster => writeln!(
                f,
                "step 2 of 3: switch every node of the cluster to {new}.\n{cluster}"
            ),

            Step::AddFeed(draft) => {
                writeln!(
                    f,
                    "step 1 of 3: add feed {new}. The node keeps writing to {old}.\n{draft}"
                )
            }
            Step::Wait { reason } => writeln!(
                f,
                "step 2 of 3: switch to {new}. Waiting for the other members:\n{}\n\nnext:\n  if this lasts, run: interlock node doctor --config {config}",
                printable(reason)
            ),
            Step::Configure { feed } => writeln!(
                f,
                "step 2 of 3: switch to {new}.\n\nnext:\n  in {config}, set `feed = {feed}` and point `feed_key` or [signer] at the new key\n  (`interlock key signer` needs --feed {new} and a --state file of its own)\n  restart the node"
            ),
            Step::Restart => writeln!(
                f,
                "step 2 of 3: switch to {new}. {config} now names it.\n\nnext:\n  back up the new key, and restart the node"
            ),
            Step::RetireFeed(draft) => {
                writeln!(
                    f,
                    "step 3 of 3: retire feed {old}. The node now writes to {new}.\n{draft}"
                )
            }
            Step::Done => {
                return write!(
                    f,
                    "rotation complete: the node writes to {new}, and {old} is retired. Its flags still count.\nYou can destroy the old key. Keep the last-signed files."
                );
            }
        }?;

        write!(
            f,
            "  then continue:\n    interlock key rotate --config {config}"
        )
    }
}

impl fmt::Display for ClusterSwitch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            nodes,
            feed,
            key_file,
            charter_file,
        } = self;
        let key = key_file.as_deref().unwrap_or("the new key");
        writeln!(
            f,
            "not switched yet: {}\n\nnext:",
            printable(&nodes.join(", "))
        )?;
        writeln!(
            f,
            "  back up {key}, and copy it and {charter_file} to the other nodes"
        )?;
        writeln!(
            f,
            "  in each node's configuration, set `feed = {feed}`, and point `feed_key` and `charter` at those files"
        )?;
        writeln!(
            f,
            "  where `last_signed` is not set, set it to the file that the node uses now"
        )?;
        writeln!(f, "  restart the nodes one at a time, the leader last")?;
        write!(
            f,
            "  if a node is permanently lost: interlock cluster remove NAME"
        )
    }
}

impl fmt::Display for Draft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            version,
            hash,
            signers,
            ..
        } = self;
        let file = quoted(&self.file);
        let node = quoted(Path::new(&self.node));
        writeln!(f, "version {version} is in {file}, hash {hash}")?;
        if let Some(from) = &self.effective_from {
            writeln!(
                f,
                "after {from}, sign and apply it with --late; it changes no past decision"
            )?;
        }
        let late = if self.effective_from.is_some_and(|from| from.0 < now()) {
            " --late"
        } else {
            ""
        };
        file_steps(
            f,
            &file,
            *version,
            signers,
            late,
            &format!(" --node {node}"),
        )
    }
}
