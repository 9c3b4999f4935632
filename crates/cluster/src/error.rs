//! The errors of this crate. No message contains a password.

use std::fmt::Write as _;

use tokio_postgres::error::SqlState;

/// Why a call failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// The settings are invalid. Nothing was sent.
    #[error("invalid database settings: {0}")]
    Settings(String),
    /// No writable primary answered in time. A write may still have been committed.
    #[error("the database is unavailable: {0}")]
    Unavailable(String),
    /// The server refused the statement, for example because its disk is full. Nothing changed.
    #[error("the database refused a statement: {0}")]
    Refused(String),
    /// No writable primary was reached, and a server rejected the password. Nothing changed.
    #[error("the database rejected the password: {0}")]
    WrongPassword(String),
    /// The tables do not exist.
    #[error("the database holds no cluster: run `interlock cluster init` on one node")]
    NotInitialised,
    /// The tables exist already. Nothing changed.
    #[error("the database already holds a cluster")]
    AlreadyInitialised {
        /// The id of that cluster.
        cluster: [u8; 16],
    },
    /// The database's cluster id is not that of the caller's position or keys.
    #[error("the database holds a different cluster than the one this node belongs to")]
    OtherCluster,
    /// The caller has applied a step that the database lacks, or holds with different content.
    #[error(
        "the database has lost commits: it does not have this node's step {node} \
         (its log ends at step {database})"
    )]
    LostCommits {
        /// The caller's last step.
        node: u64,
        /// The database's last step.
        database: u64,
    },
    /// The log was closed permanently, for the given reason.
    #[error("the cluster's log is halted: {0}")]
    Halted(String),
    /// The caller's next step has been deleted, or its key has.
    #[error("this node is further behind than the cluster's log reaches")]
    Pruned,
    /// The lease has been taken over, released or halted. Nothing changed.
    #[error("this node no longer holds the lease")]
    Deposed,
    /// The tables have this schema version, which is newer than this program's.
    #[error("the database has schema version {0}, which needs a newer version of Interlock")]
    NewerSchema(u32),
    /// Stored data is damaged, or was encrypted under other keys.
    #[error("cannot read the cluster's log: {0}")]
    Unreadable(String),
    /// A payload or state of this many bytes exceeds its limit. Nothing was sent.
    #[error("{0} bytes are too many for one step of the cluster's log")]
    TooLarge(usize),
}

impl Error {
    pub(crate) fn from_driver(error: &tokio_postgres::Error) -> Self {
        match error.code() {
            Some(&SqlState::UNDEFINED_TABLE) => Self::NotInitialised,
            Some(code) if !is_outage(code) => Self::Refused(describe(error)),
            _ => Self::Unavailable(describe(error)),
        }
    }
}

/// Whether the code comes with restarts and failovers: a lost connection (class 08), a conflict (40),
/// a shutdown (57), a server that has become read-only, or a wait behind another commit.
fn is_outage(code: &SqlState) -> bool {
    ["08", "40", "57"]
        .iter()
        .any(|class| code.code().starts_with(class))
        || [
            SqlState::READ_ONLY_SQL_TRANSACTION,
            SqlState::LOCK_NOT_AVAILABLE,
        ]
        .contains(code)
}

/// The driver's error with its causes, but without the server's details, which may quote rows.
pub(crate) fn describe(error: &tokio_postgres::Error) -> String {
    if let Some(error) = error.as_db_error() {
        let hint = match *error.code() {
            SqlState::LOCK_NOT_AVAILABLE => " (is a commit waiting for a synchronous standby?)",
            SqlState::INVALID_SQL_STATEMENT_NAME | SqlState::DUPLICATE_PSTATEMENT => {
                " (is the database behind a transaction pooler? Connect directly, or use session pooling)"
            }
            _ => "",
        };
        return format!("{}{hint}", error.message());
    }
    let mut text = error.to_string();
    let mut source = std::error::Error::source(error);
    while let Some(cause) = source {
        let _ = write!(text, ": {cause}");
        source = cause.source();
    }
    text
}
