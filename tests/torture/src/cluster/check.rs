//! The final checks that only a cluster needs.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use interlock_cluster::Keys;
use interlock_wire::v1;
use interlock_wire::v1::access_client::AccessClient;
use interlock_wire::v1::customers_client::CustomersClient;
use interlock_wire::v1::review_client::ReviewClient;

use super::deployment::{Deployment, LOG_RETENTION, NODES};
use super::facts::Fact;
use crate::check::replay;
use crate::consortium::settled;
use crate::figures::Figure;
use crate::follow::Entry;
use crate::history::History;
use crate::node::Node;

/// Every node must reflect every fact.
///
/// # Errors
/// When a node does not answer.
pub async fn facts_hold(
    deployment: &Deployment,
    history: &History,
    facts: &[Fact],
) -> anyhow::Result<()> {
    for fact in facts {
        for (index, node) in deployment.nodes().iter().enumerate() {
            let ask = async || Ok(fact.ask(deployment, index).await?);
            if !settled("a node answers", ask).await?.agrees {
                history.wrong(format!("{} has lost or doubled {fact:?}", node.name));
            }
        }
    }
    history.add(Figure::FactsCompared, facts.len() as u64);
    Ok(())
}

/// The nodes' journals must be the same, cursors included. One that was read later may be longer.
pub fn journals_are_equal(deployment: &Deployment, history: &History, journals: &[Vec<Entry>]) {
    for (node, journal) in deployment.nodes().iter().zip(journals) {
        if let Some(index) = journal.iter().zip(&journals[0]).position(|(a, b)| a != b) {
            history.wrong(format!(
                "{}'s journal differs at entry {}",
                node.name,
                index + 1
            ));
        }
    }
}

/// Makes each node the leader in turn, since only the leader reads most of its store.
///
/// # Errors
/// When a node does not answer or does not take over.
pub async fn stores_are_equal(deployment: &Deployment, history: &History) -> anyhow::Result<()> {
    let mut first = None;
    for (index, node) in deployment.nodes().iter().enumerate() {
        let name = &node.name;
        while deployment.recovered().await? != index {
            deployment.step_down((index + 1) % NODES, name).await?;
        }
        let status = node.status().await?;
        if let Some(loss) = status.loss {
            history.wrong(format!("{name} reports lost commits: {loss:?}"));
        }
        if let Some(difference) = replay(node).await? {
            history.wrong(format!(
                "{name} decides differently from its log: {difference}"
            ));
        }
        let local = LocalData::read(node).await?;
        let mut subjects = BTreeSet::new();
        for entry in local
            .audit
            .iter()
            .filter(|entry| entry.act.contains("OVERRID"))
        {
            if !subjects.insert(&entry.subject) {
                history.wrong(format!("{name} has the override {} twice", entry.why));
            }
        }
        ensure!(
            !subjects.is_empty(),
            "{name} has no override in its audit log"
        );
        if *first.get_or_insert_with(|| local.clone()) != local {
            history.wrong(format!(
                "{name} has other customers, tokens or audit entries"
            ));
        }
    }
    Ok(())
}

/// What a member keeps to itself.
#[derive(Clone, PartialEq)]
struct LocalData {
    audit: Vec<v1::AuditEntry>,
    customers: Vec<v1::KnownCustomer>,
    tokens: Vec<v1::Token>,
}

impl LocalData {
    async fn read(node: &Node) -> anyhow::Result<Self> {
        let channel = node.connect().await?;
        let mut audit = Vec::new();
        loop {
            let request = v1::ListAuditRequest {
                from: audit.len() as u64 + 1,
                limit: 1_000,
            };
            let page = ReviewClient::new(channel.clone())
                .list_audit(request)
                .await?
                .into_inner();
            if page.entries.is_empty() {
                break;
            }
            audit.extend(page.entries);
        }
        let request = v1::ListCustomersRequest {
            page_size: 10_000,
            ..Default::default()
        };
        let customers = CustomersClient::new(channel.clone())
            .list_customers(request)
            .await?;
        let tokens = AccessClient::new(channel)
            .list_tokens(v1::ListTokensRequest {})
            .await?;
        let customers = customers.into_inner().customers;
        let tokens = tokens.into_inner().tokens;
        Ok(Self {
            audit,
            customers,
            tokens,
        })
    }
}

/// The epoch of the oldest key for the database's log that any node still has.
///
/// # Errors
/// When a key file cannot be read.
pub fn oldest_key(deployment: &Deployment) -> anyhow::Result<u64> {
    let mut oldest = u64::MAX;
    for node in deployment.nodes() {
        let keys = Keys::load(&node.home.join("disk/cluster.keys"))?.context("no key file")?;
        oldest = oldest.min(keys.oldest_epoch());
    }
    Ok(oldest)
}

/// No node may know of two records with the same number.
///
/// # Errors
/// When a node does not answer.
pub async fn no_feed_has_forked(deployment: &Deployment, history: &History) -> anyhow::Result<()> {
    for node in &deployment.consortium.nodes {
        if node.status().await?.equivocations > 0 {
            history.wrong(format!("{} knows of a forked feed", node.name));
        }
    }
    Ok(())
}

/// Once the stated time has passed, no node may have the key that the run began with.
///
/// # Errors
/// When a file cannot be read.
pub fn keys_are_forgotten(
    deployment: &Deployment,
    history: &History,
    first_key: u64,
    elapsed: Duration,
) -> anyhow::Result<()> {
    if elapsed > LOG_RETENTION * 25 / 24 + Duration::from_secs(60) {
        history.add(Figure::KeysForgotten, 1);
        if oldest_key(deployment)? <= first_key {
            history.wrong(format!(
                "a node still has the log's first key after {elapsed:?}"
            ));
        }
    }
    Ok(())
}

/// No file of the database may have content in clear text.
///
/// # Errors
/// When a file cannot be read.
pub fn database_is_unreadable(deployment: &Deployment, history: &History) -> anyhow::Result<()> {
    let mut database = deployment.database();
    database.primary().stop();
    search(database.directory(), history)
}

fn search(path: &Path, history: &History) -> anyhow::Result<()> {
    if path.is_dir() {
        for entry in std::fs::read_dir(path)? {
            search(&entry?.path(), history)?;
        }
    } else if path.is_file() {
        // Case numbers and customer references begin so.
        let text = String::from_utf8_lossy(&std::fs::read(path)?).into_owned();
        if text.contains("fresh-") {
            history.wrong(format!("{} has content in clear text", path.display()));
        }
    }
    Ok(())
}
