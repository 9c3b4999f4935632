//! Replaces a running node's feed key. Each step follows from the charter, the node and its configuration.

mod files;
mod step;

use anyhow::{Context as _, Result};
use interlock_client::{Client, Remarks};
use interlock_record::{FeedId, PublicKey};
use interlock_rules::charter::{Charter, Feed};
use interlock_wire::v1;

pub use self::files::Files;
use self::files::Plan;
pub use self::step::Progress;
use self::step::{ClusterSwitch, Draft, Step};
use crate::chain::{Chain, CharterFile};
use crate::charter::{last_head, needed, with_feed};
use crate::exit::{Exit, Failure};
use crate::public_key;
use crate::times::{LocalTime, Moment};
use crate::wording::{Say, Word, quoted};

/// A node and its files, as they are now.
pub struct Rotation {
    files: Files,
    node: Client,
    status: v1::GetStatusResponse,
    chain: Chain,
    effective_from: Moment,
}

impl Rotation {
    /// Reads the node's state. `effective_from` is that of a new draft.
    ///
    /// # Errors
    /// When the node does not answer, or is not that of the files.
    pub async fn open(files: Files, node: Client, effective_from: Moment) -> Result<Self> {
        let chain = Chain::fetch(&node).await?;
        let status = node.call(&v1::GetStatusRequest {}).await?;

        let consortium = CharterFile::read(&files.config.charter)?.consortium();
        let is_configured_node = status.member == files.config.member.as_str()
            && consortium == Some(chain.charters.consortium());
        if !is_configured_node {
            let address = node.address();
            let path = files.path.display();
            return Err(Failure::bad_input(format!("{address} is not the node of {path}")).into());
        }
        if status
            .cluster
            .as_ref()
            .is_some_and(|cluster| cluster.nodes.is_empty())
        {
            let message =
                "the node has not read its cluster's list of nodes: see `interlock cluster status`";
            return Err(Failure::new(Exit::Unreachable, message).into());
        }

        Ok(Self {
            files,
            node,
            status,
            chain,
            effective_from,
        })
    }

    fn charter(&self) -> &Charter {
        self.chain.charters.newest()
    }

    const fn id(&self, number: u32) -> FeedId {
        FeedId::new(self.files.config.member, number)
    }

    fn feeds(&self) -> impl Iterator<Item = (u32, &Feed)> {
        let member = self.charter().members.get(&self.files.config.member);
        member
            .into_iter()
            .flat_map(|it| &it.feeds)
            .map(|(number, feed)| (number.0, feed))
    }

    fn unused_number(&self) -> u32 {
        self.feeds()
            .map(|(number, _)| number.saturating_add(1))
            .max()
            .unwrap_or(1)
    }

    /// Resumes the rotation in progress, or begins one.
    fn plan(&self, public_key: Option<PublicKey>) -> Result<Plan> {
        if let Some(plan) = self.files.read_plan()? {
            if public_key.is_some_and(|key| key != plan.public_key) {
                return Err(self
                    .files
                    .conflict("a rotation to another key is in progress"));
            }
            return Ok(plan);
        }
        let old_feed = self.status.feed;
        self.require_active(self.id(old_feed))?;
        let refuse = |message: &str| Err(Failure::bad_input(message).into());
        if old_feed != self.files.config.feed {
            return refuse("the node is not using the feed in its configuration: restart it first");
        }
        let (public_key, key_file) = match public_key {
            Some(key)
                if self
                    .feeds()
                    .any(|(number, it)| it.key == key && number <= old_feed) =>
            {
                return refuse("--public-key: expected a new key, got one that has been used");
            }
            Some(key) => {
                public_key::check_key(key, self.charter())
                    .map_err(|why| Failure::bad_input(format!("--public-key: {why}")))?;
                (key, None)
            }
            None => self.files.generate_key(self.unused_number())?,
        };
        let plan = Plan {
            old_feed,
            public_key,
            key_file,
        };
        self.files.write_plan(&plan)?;
        Ok(plan)
    }

    /// A retired node receives no further charter versions, so it cannot follow a rotation.
    fn require_active(&self, feed: FeedId) -> Result<(), Failure> {
        let Some(charter) = self.chain.charters.retired_by(feed) else {
            return Ok(());
        };
        Err(Failure::bad_input(format!(
            "charter version {} has retired feed {feed}. Add a feed at another member's node (charter propose --add-feed), then set `feed`, `feed_key` and `charter` (from charter export) in {}",
            charter.version,
            self.files.path.display()
        )))
    }

    /// Begins or continues the rotation, and returns what the operator has to do next. `public_key`
    /// is the new key if it is held elsewhere.
    ///
    /// # Errors
    /// When the rotation cannot continue, the node does not answer, or a file cannot be used.
    pub async fn advance(
        &self,
        public_key: Option<PublicKey>,
        say: Say,
        word: Word,
    ) -> Result<Progress> {
        let plan = self.plan(public_key)?;
        let old = self.id(plan.old_feed);
        let old_feed = self.charter().feed(old);
        let old_feed = old_feed.with_context(|| format!("the charter does not name feed {old}"))?;
        let added = self.feeds().find(|(_, feed)| feed.key == plan.public_key);
        let new = self.id(added.map_or_else(|| self.unused_number(), |(number, _)| number));
        let running = self.id(self.status.feed);
        let is_new_retired = added.is_some_and(|(_, feed)| feed.last.is_some());
        if ![old, new].contains(&running) || is_new_retired {
            return Err(self
                .files
                .conflict("the feeds have changed since this rotation began"));
        }

        let step = if added.is_none() {
            self.require_active(old)?;
            let feed = Feed {
                key: plan.public_key,
                allowance: None,
                ..old_feed.clone()
            };
            Step::AddFeed(self.draft(new, &feed)?)
        } else if running == old {
            self.switch(&plan, new, say).await?
        } else if !self.nodes_without(new).is_empty() {
            Step::Restart
        } else if old_feed.last.is_some() {
            self.files.finish(&self.chain)?;
            Step::Done
        } else if self.status.not_signing.is_empty() {
            let feed = Feed {
                last: Some(last_head(&self.status.frontier, old)),
                ..old_feed.clone()
            };
            Step::RetireFeed(self.draft(old, &feed)?)
        } else {
            let diagnostic = self.status.not_signing_diagnostic.as_ref();
            Step::Wait {
                reason: word(&Remarks::single(&self.status.not_signing, diagnostic)),
            }
        };

        let config = quoted(&self.files.path);
        let is_switching = matches!(step, Step::Restart | Step::Configure { .. });
        let cluster = match &self.status.cluster {
            Some(_) if is_switching => Some(ClusterSwitch {
                nodes: self.nodes_without(new),
                feed: new.number.0,
                key_file: plan.key_file.clone(),
                // The switch may just have rewritten the configuration.
                charter_file: Files::load(self.files.path.clone())?.charter_file(),
            }),
            _ => None,
        };

        Ok(Progress {
            old_feed: old.to_string(),
            new_feed: new.to_string(),
            step,
            cluster,
            config,
        })
    }

    /// The nodes of the cluster, running or not, that are not known to use a feed.
    fn nodes_without(&self, feed: FeedId) -> Vec<String> {
        let Some(cluster) = &self.status.cluster else {
            return Vec::new();
        };
        let is_running = self.status.feed == feed.number.0;
        let is_switched = |node: &v1::ClusterNode| {
            node.feed == Some(feed.number.0) || (is_running && node.name == cluster.node)
        };
        cluster
            .nodes
            .iter()
            .filter(|node| !is_switched(node))
            .map(|node| node.name.clone())
            .collect()
    }

    async fn switch(&self, plan: &Plan, new: FeedId, say: Say) -> Result<Step> {
        if self.files.config.feed == new.number.0 {
            return Ok(Step::Restart);
        }
        let is_retired = self
            .chain
            .charters
            .retired_by(self.id(plan.old_feed))
            .is_some();
        if !is_retired && let Some(reason) = self.awaited_peers(say).await? {
            return Ok(Step::Wait { reason });
        }
        self.files
            .switch(&self.chain, new, plan.key_file.as_deref())?;
        Ok(if plan.key_file.is_some() {
            Step::Restart
        } else {
            Step::Configure { feed: new.number.0 }
        })
    }

    /// Peers reject the new key until they have its version, so one must have it to pass it on.
    async fn awaited_peers(&self, say: Say) -> Result<Option<String>> {
        let version = self.charter().version;
        let peers = self.node.call(&v1::ListPeersRequest {}).await?.peers;
        let (informed, awaited): (Vec<_>, Vec<_>) = peers
            .iter()
            .filter(|peer| !peer.has_left)
            .partition(|peer| peer.dialled && !peer.other_charters);
        if awaited.is_empty() {
            return Ok(None);
        }
        let names: Vec<&str> = awaited.iter().map(|peer| peer.member.as_str()).collect();
        let reason = format!(
            "unavailable or without charter version {version}: {}",
            names.join(", ")
        );
        if informed.is_empty() {
            return Ok(Some(reason));
        }
        say(&format!(
            "warning: after a restart, writes need a quorum of groups; {reason}"
        ));
        Ok(None)
    }

    /// Writes the next version. A draft that is still right is kept: it may have been signed.
    fn draft(&self, id: FeedId, feed: &Feed) -> Result<Draft> {
        let previous = self.charter();
        let file = self.files.draft(previous.version + 1);
        let existing = file
            .try_exists()?
            .then(|| CharterFile::read(&file))
            .transpose()?;
        let existing = existing.map(|it| it.newest().clone()).filter(|draft| {
            draft.may_follow(previous).is_ok()
                && draft
                    .feed(id)
                    .is_some_and(|it| (it.key, it.last) == (feed.key, feed.last))
        });
        let next = if let Some(draft) = existing {
            draft
        } else {
            let draft = with_feed(previous, id, feed, self.effective_from)?;
            self.files.write_text(&file, &draft.text)?;
            draft
        };
        Ok(Draft {
            file,
            version: next.version,
            hash: next.id().to_string(),
            effective_from: next.effective_from.map(LocalTime),
            signers: needed(previous, &next),
            node: self.node.address().to_string(),
        })
    }
}
