//! What the database says about a node, for `interlock node doctor`.

use anyhow::Context as _;
use interlock_cluster::{Database, DatabaseChecks, Error, Keys};
use interlock_node::config::Config;

/// How a node relates to the cluster in its database.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MembershipState {
    /// The database cannot be used, for this reason.
    Unavailable(String),
    /// The database holds no cluster.
    NotInitialised,
    /// The node has no cluster keys.
    NotJoined,
    /// The node's keys are those of another cluster.
    OtherCluster,
    /// The log is halted or unreadable, for this reason.
    Diverged(String),
    /// The node belongs to the cluster.
    Member(DatabaseChecks),
}

/// Compares a node's cluster keys with its database. Changes nothing, and does not open the store.
///
/// # Errors
/// When `[cluster]` is missing or invalid, or a file that it names cannot be read.
pub async fn standing(config: &Config) -> anyhow::Result<MembershipState> {
    let cluster = config.cluster.as_ref().context("there is no [cluster]")?;
    let database = cluster.connect(config.secret_access())?;
    let keys = Keys::load(&cluster.keys)
        .with_context(|| format!("cannot read {}", cluster.keys.display()))?;
    Ok(read(&database, keys)
        .await
        .unwrap_or_else(|error| match error {
            Error::Unavailable(cause) | Error::Refused(cause) | Error::WrongPassword(cause) => {
                MembershipState::Unavailable(cause)
            }
            error => MembershipState::Diverged(error.to_string()),
        }))
}

async fn read(database: &Database, keys: Option<Keys>) -> Result<MembershipState, Error> {
    let Some(head) = database.exists().await? else {
        return Ok(MembershipState::NotInitialised);
    };
    let Some(keys) = keys else {
        return Ok(MembershipState::NotJoined);
    };
    if keys.cluster() != head.position.cluster {
        return Ok(MembershipState::OtherCluster);
    }
    // This fails if the log is halted.
    database.fetch(head.position, &keys).await?;
    Ok(MembershipState::Member(database.session().checks().await?))
}
