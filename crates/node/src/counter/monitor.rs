//! Watches who is ready for the counter: each of its instances, and the other members.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use interlock_engine::ledger::{Ledger, Result};
use interlock_engine::local::Mode;
use interlock_engine::replica::{head_of, record_at};
use interlock_node_transport::system::threads::until_shutdown;
use interlock_record::{FeedId, Span, Statement, Time};
use interlock_rules::charter::NEWEST_CHARTER_RULES;
use interlock_wire::counter::List;
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::list::Of;
use interlock_wire::v1;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tonic::Status;

use super::{Counter, CounterContext, SLOW_TIMEOUT, describe};
use crate::config::create_counter_marker;
use crate::peers::{Links, PeerCapabilities};
use crate::readiness::cluster::MemberComparison;

const CHECK_EVERY: Duration = Duration::from_secs(1);
/// How often an instance that answers is asked again.
const PROBE_EVERY: Duration = Duration::from_secs(10);
/// A member that does not report its mode counts as using the feeds for this long after an activity.
const RECENT_ACTIVITY: Span = Span::from_days(7);
/// How many of a feed's latest statements are searched for an activity.
const MAX_SEARCHED_STATEMENTS: usize = 10_000;

/// What the tasks of this module have found.
#[derive(Debug, Default)]
pub struct CounterMonitor {
    /// By index in `counter.addresses`.
    instances: watch::Sender<Vec<v1::CounterInstance>>,
    /// The last result of [`compare_members`].
    pub comparison: watch::Sender<MemberComparison>,
    /// Since when the counter has failed every poll.
    pub lost_at: watch::Sender<Option<Time>>,
}

impl CounterContext {
    /// Whether a counter has only some members' activity.
    pub fn counts_are_partial(&self) -> bool {
        let comparison = match &self.cluster {
            Some(cluster) if self.writer.is_mirror() => cluster.member_comparison(),
            _ => *self.monitor.comparison.borrow(),
        };
        // The node has just started or switched.
        let is_unknown =
            !comparison.is_after_switch && self.configured.is_some() && self.uses_counter();
        comparison.is_partial
            || (is_unknown && (self.awaits_counter_start() || self.feeds_have_activity()))
    }

    /// The key check and the instances of the configured counter, if there is one.
    pub fn configured_counter_status(&self) -> Option<v1::ConfiguredCounter> {
        self.configured
            .as_ref()
            .map(|counter| v1::ConfiguredCounter {
                key_check: counter.key.check().to_vec(),
                instances: self.monitor.instances.borrow().clone(),
            })
    }

    /// What this member tells its peers about itself.
    pub fn capabilities(&self) -> PeerCapabilities {
        let is_real = self.settings.mode != Mode::Simulated;
        PeerCapabilities {
            newest_rules: self
                .cluster
                .as_ref()
                .map_or(NEWEST_CHARTER_RULES, |it| it.lowest_rules()),
            uses_counter: is_real.then(|| self.uses_counter()),
            has_uncounted_activity: is_real && self.has_uncounted_activity(),
        }
    }
}

/// Starts the tasks of every node with a `[counter]`. `marker` is created when the member switches.
pub fn watch_counter(node: &CounterContext, marker: PathBuf, tasks: &mut JoinSet<()>) {
    let Some(counter) = &node.configured else {
        return;
    };

    let unheard = counter
        .config
        .addresses
        .iter()
        .map(|address| v1::CounterInstance {
            address: address.clone(),
            newest_rules: 0,
            problem: "it has not answered yet".to_owned(),
        });
    node.monitor.instances.send_replace(unheard.collect());

    for index in 0..counter.config.addresses.len() {
        tasks.spawn(until_shutdown(
            node.shutdown.clone(),
            probe(node.clone(), counter.clone(), index),
        ));
    }
    tasks.spawn(until_shutdown(
        node.shutdown.clone(),
        mark_switch(node.clone(), counter.clone(), marker),
    ));
}

async fn mark_switch(node: CounterContext, counter: Arc<Counter>, marker: PathBuf) {
    while !(node.uses_counter() && counter.is_active()) {
        sleep(CHECK_EVERY).await;
    }
    if !marker.exists()
        && let Err(error) = create_counter_marker(&marker)
    {
        tracing::warn!("only the store remembers the switch to the counter: {error:#}");
    }
}

async fn probe(node: CounterContext, counter: Arc<Counter>, index: usize) {
    loop {
        let answer = Box::pin(counter.rules_of_instance(&node, index)).await;
        let pause = if answer.is_ok() {
            PROBE_EVERY
        } else {
            CHECK_EVERY
        };
        node.monitor.instances.send_modify(|instances| {
            let instance = &mut instances[index];
            match answer {
                Ok(rules) => {
                    instance.newest_rules = rules;
                    instance.problem = String::new();
                }
                Err(problem) => instance.problem = problem,
            }
        });
        sleep(pause).await;
    }
}

impl Counter {
    /// The newest charter rules that one instance reads, or why it does not say.
    async fn rules_of_instance(&self, node: &CounterContext, index: usize) -> Result<u32, String> {
        if node.settings.mode == Mode::Simulated {
            return Err("it is not called in simulated mode".to_owned());
        }

        let channel = &self
            .channels
            .get()
            .expect("the node connects before it serves")[index];
        let empty_page = Operation::List(List {
            of: Some(Of::Disputed(true)),
            from: vec![u8::MAX],
        });
        let response = timeout(SLOW_TIMEOUT, self.call_at(channel, node, &empty_page))
            .await
            .map_err(|_| "no answer in time".to_owned())?
            .map_err(|error| describe(&error))?;

        Ok(response.usage.unwrap_or_default().newest_rules)
    }
}

/// Runs beside the writer: keeps the peers informed of this member's mode, and compares theirs with it.
pub async fn compare_members(node: CounterContext, links: Arc<Links>) {
    let compare = async {
        let mut searched = BTreeMap::new();
        loop {
            let is_after_switch = node.uses_counter();
            links.announce(node.capabilities());
            // A store that cannot be read is reported by the writer.
            if let Ok(is_partial) = is_activity_split(&node, &links, &mut searched).await {
                node.monitor.comparison.send_replace(MemberComparison {
                    is_partial,
                    is_after_switch,
                });
            }
            let _ = timeout(CHECK_EVERY, links.greeting.notified()).await;
        }
    };
    until_shutdown(node.shutdown.clone(), compare).await;
}

/// Whether an active member shares its activity in another way than this one, or is still switching.
async fn is_activity_split(
    node: &CounterContext,
    links: &Links,
    searched: &mut BTreeMap<FeedId, SearchedFeed>,
) -> Result<bool, Status> {
    if node.has_uncounted_activity() {
        return Ok(true);
    }

    let uses_counter = node.uses_counter();
    let mut unreported = Vec::new();
    let charters = node.charters.now();
    for (member, named) in charters.newest().active().filter(|(id, _)| *id != node.me) {
        let theirs = links.capabilities(member).unwrap_or_default();
        match theirs.uses_counter {
            Some(mode) if mode != uses_counter || theirs.has_uncounted_activity => return Ok(true),
            None if uses_counter => {
                unreported.extend(named.feeds.keys().map(|&number| FeedId { member, number }));
            }
            _ => {}
        }
    }

    // Every member then tells the counter, which stands in for the hello of one that is out of reach.
    if let Some(counter) = node.started_counter().and(node.configured.as_ref()) {
        let moved = counter.moved_members.borrow().clone();
        unreported.retain(|feed| moved.iter().all(|it| it != feed.member.as_str()));
        let is_empty = |feed: FeedId| {
            head_of(&node.store, feed).is_ok_and(|head| head.is_none_or(|it| it.sequence == 0))
        };
        return Ok(node.feeds_have_activity() && !unreported.into_iter().all(is_empty));
    }

    let since = node.now().minus(RECENT_ACTIVITY);
    for feed in unreported {
        let before = searched.get(&feed).copied().unwrap_or_default();
        let after = node
            .read(move |store| before.continued(store, feed))
            .await?;
        searched.insert(feed, after);
        if after.last_activity >= Some(since) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The result of searching a feed for its latest activity.
#[derive(Clone, Copy, Default)]
struct SearchedFeed {
    /// The sequence number of the feed's head at that time.
    head: u64,
    last_activity: Option<Time>,
}

impl SearchedFeed {
    /// Searches the records that have arrived since, newest first. Blocks.
    fn continued(self, store: &dyn Ledger, feed: FeedId) -> Result<Self> {
        let head = head_of(store, feed)?.map_or(0, |it| it.sequence);
        let mut read = 0;
        for sequence in (self.head + 1..=head).rev() {
            let Some(row) = record_at(store, feed, sequence)? else {
                break;
            };

            let record = row.verified()?;
            let body = &record.signed().body;
            let mut statements = body
                .iter()
                .filter_map(|it| Statement::reread(it.statement()?));
            if statements.any(|it| matches!(it, Statement::Activity(_))) {
                return Ok(Self {
                    head,
                    last_activity: Some(record.header().time),
                });
            }

            read += body.len().max(1);
            if read >= MAX_SEARCHED_STATEMENTS {
                break;
            }
        }
        Ok(Self { head, ..self })
    }
}
