//! Opens a node's store and content keys at its start, and finds out whether the store has lost commits.

use anyhow::{anyhow, ensure};
use interlock_engine::ledger::MetaKey;
use interlock_node::config::NeedsOperator;
use interlock_node::custody::last_commit::LastCommitFile;
use interlock_node::custody::salts::Salts;
use interlock_node_transport::system::clock::random;
use interlock_store::{ContentKeys, Store};

use super::startup::Node;

impl Node {
    /// Opens the store and the content keys, two databases, at the same time. New content keys are made
    /// only after the store has been opened and checked.
    pub(crate) fn open_stores(&self) -> anyhow::Result<(Store, LastCommitFile, ContentKeys)> {
        let config = &self.config;
        let path = config.content_keys();
        let open = || ContentKeys::open_with(&path, config.secret_access());
        std::thread::scope(|scope| {
            let content_keys = path.exists().then(|| scope.spawn(open));
            let store = open_store(self);
            let content_keys = content_keys.map(std::thread::ScopedJoinHandle::join);
            let (store, last_commit) = store?;
            let content_keys = match content_keys {
                Some(opened) => opened.map_err(|_| anyhow!("a thread panicked"))?,
                None => open(),
            };
            Ok((store, last_commit, content_keys?))
        })
    }
}

/// Opens the consortium's store, or creates one. Finds out whether it has lost commits.
fn open_store(node: &Node) -> anyhow::Result<(Store, LastCommitFile)> {
    let Node { config, clock, .. } = node;
    let mut store = config.open_store()?;
    config.keep_counter(&store)?;
    config.keep_country(&store, clock.now())?;

    let mut last_commit = LastCommitFile::open(&config.last_commit(), clock.clone())?;
    if store.is_replicated()? {
        ensure!(
            config.cluster.is_some(),
            NeedsOperator(format!(
                "the store at {} belongs to a cluster: restore [cluster] in the configuration, and run `interlock cluster detach` if this node is to run alone",
                config.data.display()
            ))
        );
        // What it has lost comes back from the log.
        let secret = store
            .meta(MetaKey::SaltSecret)?
            .and_then(|row| row.try_into().ok());
        last_commit.set_salts(secret.map_or_else(|| last_commit.salts(), Salts::new));
    } else if let Some(last) = last_commit.last() {
        store.compare(&last, random()?, clock.now())?;
    }

    store.bind(node.consortium())?;
    store.note_restore(last_commit.last().as_ref(), clock.now())?;
    last_commit.follow(&store)?;

    if let Some(loss) = store.loss()? {
        tracing::error!(
            entries = loss.entries,
            records = loss.records,
            "the store has lost commits: `interlock node status` names the period and the data"
        );
    }
    if let Err(error) = interlock_store::protect(&config.data) {
        tracing::warn!(%error, "other system users can read the store");
    }
    Ok((store, last_commit))
}
