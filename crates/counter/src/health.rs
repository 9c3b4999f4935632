//! Whether the database accepts commits, and how the members use it: for probes, metrics and `doctor`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use interlock_cluster::DatabaseChecks;
use interlock_counter_core::store::{Commit, Query};
use interlock_counter_core::transaction::{Consortium, Transaction};
use interlock_record::{MemberId, Time};
use interlock_wire::counter::time;
use tokio::sync::watch;

use crate::options::Options;
use crate::server::InstanceState;
use crate::store::{Store, StoreError};

const CHECK_EVERY: Duration = Duration::from_secs(1);

/// The state of a database that accepts commits.
#[derive(Debug, Clone)]
pub struct Health {
    /// How PostgreSQL is set up; `None` for a store in memory.
    pub database: Option<DatabaseChecks>,
    /// Whether the policy in force is one that a counter can apply.
    pub has_supported_policy: bool,
    /// How many groups of members have asked a question in the last 30 days.
    pub groups: u32,
    /// How much of its budget each member of the charter has used today.
    pub used: BTreeMap<MemberId, u64>,
    /// The database's schema: 2, or 1 until an instance starts and migrates it.
    pub schema: u8,
    /// When answers stop being incomplete at the latest, if they are.
    pub recovering_until: Option<Time>,
    /// The members that have not confirmed their entries since a loss.
    pub awaited: Vec<String>,
    /// The members that cannot send everything again, because they lacked copies or have left.
    pub gaps: Vec<String>,
}

impl Options {
    /// Examines the database, and changes no row.
    ///
    /// # Errors
    /// When it is not this counter's, or fails a read or a commit.
    pub async fn health(&self) -> Result<Health, StoreError> {
        examine(&self.store, Arc::new(self.stored().await?)).await
    }
}

async fn examine(store: &Store, consortium: Arc<Consortium>) -> Result<Health, StoreError> {
    let revision = consortium.revision;
    let mut rows = Transaction::new(consortium);
    let query = Query {
        revision,
        ..Query::default()
    };
    let snapshot = store.read(&query).await?;
    rows.load(query, snapshot)?;

    // A primary that has lost its synchronous standby still answers reads.
    store
        .commit(Commit {
            revision,
            ..Commit::default()
        })
        .await?;

    let members = rows.consortium.charters.member_ids().iter();
    Ok(Health {
        database: store.checks().await?,
        has_supported_policy: rows.policy().has_case_disputes(),
        groups: rows.reporting_groups(),
        used: members
            .map(|it| (*it, rows.used(it.as_str()).unsigned_abs()))
            .collect(),
        schema: rows.consortium.schema,
        recovering_until: rows.recovering_until().map(time),
        awaited: rows.recovery.awaited.clone(),
        gaps: rows.recovery.gaps.clone(),
    })
}

/// The latest health of a running instance, so that probes never wait for the database.
#[derive(Clone)]
pub struct Monitor {
    pub(crate) shared: Arc<InstanceState>,
    latest: watch::Sender<Result<Health, StoreError>>,
}

impl Monitor {
    pub(crate) async fn new(shared: Arc<InstanceState>) -> Self {
        Self {
            latest: watch::Sender::new(shared.options.health().await),
            shared,
        }
    }

    /// The result of the latest examination.
    ///
    /// # Errors
    /// Why the instance cannot answer checks.
    pub fn health(&self) -> Result<Health, String> {
        let health = self
            .latest
            .borrow()
            .clone()
            .map_err(|error| error.to_string())?;
        self.shared.problem.borrow().clone().map_or(Ok(health), Err)
    }

    pub(crate) async fn examine_forever(self) {
        loop {
            tokio::time::sleep(CHECK_EVERY).await;
            let consortium = self.shared.consortium.borrow().clone();
            let health = examine(&self.shared.options.store, consortium).await;
            self.shared.commits_fail.store(health.is_err(), Relaxed);
            match (self.latest.send_replace(health.clone()), health) {
                (Ok(_), Err(error)) => tracing::warn!(%error, "the counter is not ready"),
                (Err(_), Ok(_)) => tracing::info!("the counter is ready again"),
                _ => {}
            }
        }
    }
}
