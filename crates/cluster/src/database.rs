//! The handle to the database, and the life cycle of its tables.

use std::fmt::{self, Write as _};
use std::sync::Arc;

use tokio::runtime::Handle;
use tokio_postgres::Row;
use tokio_postgres::types::FromSql;

use crate::connection::{Servers, Session};
use crate::{Error, Head, Keys, Position, Settings};

pub(crate) const SCHEMA_VERSION: i32 = 1;

const DROP: &str =
    "DROP TABLE IF EXISTS interlock_head, interlock_steps, interlock_epochs, interlock_nodes;";

const HEAD: &str = "
    SELECT schema_version, cluster, step, hash, term, version, leader, successor, oldest_epoch
    FROM interlock_head WHERE id = 1";

const HALT: &str = "
    UPDATE interlock_head
    SET halted = coalesce(halted, $2), leader = NULL, token = NULL, successor = NULL,
        version = version + 1
    WHERE id = 1 AND cluster = $1 RETURNING id";

/// A cluster's database. It connects lazily and reconnects, and every call has a time-out.
///
/// Any runtime with timers may poll its futures. Clones share three connections, so that reads,
/// the lease and housekeeping never wait for each other.
#[derive(Clone)]
pub struct Database {
    pub(crate) reads: Arc<Session>,
    pub(crate) lease: Arc<Session>,
    pub(crate) housekeeping: Arc<Session>,
}

impl Database {
    /// Validates the settings. The current Tokio runtime will perform all I/O.
    ///
    /// # Errors
    /// [`Error::Settings`], also outside a runtime.
    pub fn new(settings: &Settings) -> Result<Self, Error> {
        let list = settings.servers()?;
        let runtime = Handle::try_current().map_err(|error| Error::Settings(error.to_string()))?;
        let servers = Servers::new(list, runtime);
        let session = || Arc::new(Session::new(&servers));
        Ok(Self { reads: session(), lease: session(), housekeeping: session() })
    }

    /// The head of the log, even if it is halted, or `None` if the tables do not exist.
    ///
    /// # Errors
    /// [`Error::Unavailable`] or [`Error::NewerSchema`].
    pub async fn exists(&self) -> Result<Option<Head>, Error> {
        match self.housekeeping.query(HEAD, &[]).await {
            Ok(rows) => rows.first().map(Head::from_row).transpose(),
            Err(Error::NotInitialised) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Creates the tables with an empty log and a released lease. With `replace`, existing tables
    /// are dropped in the same transaction.
    ///
    /// # Errors
    /// [`Error::AlreadyInitialised`], or those of [`Self::exists`].
    pub async fn create(&self, keys: &Keys, replace: bool) -> Result<Position, Error> {
        let start = Position::start(keys.cluster());
        let epoch = keys.oldest_epoch();
        let script = format!(
            "{drop}{schema}
            INSERT INTO interlock_head
                (id, schema_version, cluster, hash, epoch, oldest_epoch, state_epoch)
            VALUES (1, {SCHEMA_VERSION}, decode('{cluster}', 'hex'), decode('{hash}', 'hex'),
                {epoch}, {epoch}, {epoch});
            INSERT INTO interlock_epochs (epoch) VALUES ({epoch})",
            drop = if replace { DROP } else { "" },
            schema = include_str!("schema.sql"),
            cluster = hex(&start.cluster),
            hash = hex(&start.hash),
        );
        let Err(error) = self.housekeeping.script(&script).await else { return Ok(start) };
        if !replace && let Some(head) = self.exists().await? {
            return Err(Error::AlreadyInitialised { cluster: head.position.cluster });
        }
        Err(error)
    }

    /// Closes the log permanently: no node can append, renew, acquire or fetch afterwards. The
    /// first reason is kept.
    ///
    /// # Errors
    /// [`Error::OtherCluster`], [`Error::NotInitialised`] or [`Error::Unavailable`].
    pub async fn halt(&self, cluster: [u8; 16], reason: &str) -> Result<(), Error> {
        let rows = self.housekeeping.query(HALT, &[&&cluster[..], &reason]).await?;
        if rows.is_empty() { Err(Error::OtherCluster) } else { Ok(()) }
    }
}

impl fmt::Debug for Database {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Database").finish_non_exhaustive()
    }
}

pub(crate) fn column<'a, T: FromSql<'a>>(row: &'a Row, name: &str) -> Result<T, Error> {
    row.try_get(name).map_err(|_| invalid_column(name))
}

pub(crate) fn unsigned(row: &Row, name: &str) -> Result<u64, Error> {
    column::<i64>(row, name)?.try_into().map_err(|_| invalid_column(name))
}

pub(crate) fn array<const N: usize>(row: &Row, name: &str) -> Result<[u8; N], Error> {
    column::<&[u8]>(row, name)?.try_into().map_err(|_| invalid_column(name))
}

/// A counter as a parameter. No counter reaches the limit.
pub(crate) fn bigint(value: u64) -> i64 {
    value.try_into().unwrap_or(i64::MAX)
}

fn invalid_column(name: &str) -> Error {
    Error::Unreadable(format!("column {name} has an invalid value"))
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().fold(String::new(), |mut text, byte| {
        let _ = write!(text, "{byte:02x}");
        text
    })
}
