//! The handle to the database, and the life cycle of its tables.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use interlock_record::hex;
use tokio_postgres::Row;
use tokio_postgres::types::FromSql;

use crate::connection::{Parameters, Session};
use crate::keys::random;
use crate::servers::Servers;
use crate::{Error, Head, Keys, Position, Settings, durable};

pub(crate) const SCHEMA_VERSION: i32 = 1;

const DROP: &str =
    "DROP TABLE IF EXISTS interlock_head, interlock_steps, interlock_epochs, interlock_nodes;";

const HEAD: &str = "
    SELECT schema_version, cluster, step, hash, term, version, leader, successor, oldest_epoch,
        halted
    FROM interlock_head WHERE id = 1";

const HALT: &str = concat!(
    "UPDATE interlock_head
    SET halted = coalesce(halted, $2), leader = NULL, token = NULL, successor = NULL,
        version = version + 1
    WHERE id = 1 AND cluster = $1 AND ",
    durable!(),
    " RETURNING id"
);

/// Halts a log that certainly lacks the position `$3`, `$4`. The test is a part of the statement, which
/// may reach another server than the one that was found to lack it.
pub(crate) const HALT_IF_LACKING: &str = concat!(
    "UPDATE interlock_head
    SET halted = coalesce(halted, $2), leader = NULL, token = NULL, successor = NULL,
        version = version + 1
    WHERE id = 1 AND cluster = $1 AND (
        step < $3 OR (step = $3 AND hash <> $4)
        OR EXISTS (SELECT FROM interlock_steps WHERE step = $3 + 1 AND previous_hash <> $4)) AND ",
    durable!(),
    " RETURNING id"
);

/// Has a row if the log certainly lacks the position `$2`, `$3`.
pub(crate) const LACKS: &str = "
    SELECT id FROM interlock_head
    WHERE id = 1 AND cluster = $1 AND (
        step < $2 OR (step = $2 AND hash <> $3)
        OR EXISTS (SELECT FROM interlock_steps WHERE step = $2 + 1 AND previous_hash <> $3))";

const AMEND_HALT: &str = concat!(
    "UPDATE interlock_head SET halted = $3 WHERE id = 1 AND cluster = $1 AND halted = $2 AND ",
    durable!()
);

/// The size of a trial step. It needs new pages, so that it fails on a full disk.
const TRIAL_BYTES: usize = 32 << 10;

/// A cluster's database. It connects lazily and reconnects, and every call has a time-out.
///
/// Any runtime with timers may poll its futures. Clones share three connections, so that reads,
/// the lease and housekeeping never wait for each other.
#[derive(Clone)]
pub struct Database {
    servers: Arc<Servers>,
    pub(crate) reads: Arc<Session>,
    pub(crate) lease: Arc<Session>,
    pub(crate) housekeeping: Arc<Session>,
}

impl Database {
    /// A connection to the primary for other tables than a cluster's, such as a counter's.
    pub fn session(&self) -> Session {
        Session::new(&self.servers)
    }

    /// Validates the settings. The current Tokio runtime will perform all I/O.
    ///
    /// # Errors
    /// [`Error::Settings`], also outside a runtime.
    pub fn new(settings: &Settings) -> Result<Self, Error> {
        let fixed = settings.clone();
        Self::with_reload(settings, move || Ok(fixed.clone()))
    }

    /// As [`Self::new`], but each new connection takes its password and certificates from `reload`.
    ///
    /// # Errors
    /// As [`Self::new`].
    pub fn with_reload(
        settings: &Settings,
        reload: impl Fn() -> Result<Settings, String> + Send + Sync + 'static,
    ) -> Result<Self, Error> {
        let servers = Servers::new(settings, Box::new(reload))?;
        let [reads, lease, housekeeping] = [(); 3].map(|()| Arc::new(Session::new(&servers)));
        Ok(Self {
            servers,
            reads,
            lease,
            housekeeping,
        })
    }

    /// Notes what this node has applied. Of several writable servers, one that has it is preferred, and
    /// one that has gone on without it is halted.
    pub fn note_position(&self, position: Position) {
        self.servers.note_position(position);
    }

    /// Asks the URL's other servers, and switches to one that is writable and has a better log. Returns
    /// whether it has switched. A server that does not answer within `limit` is ignored.
    pub async fn find_newer_server(&self, limit: Duration) -> bool {
        self.servers.compare(limit).await
    }

    /// Finds out whether the log would take a step, by inserting one and rolling back. Needs no lease.
    /// It also fails while another server has a cluster that has replaced this one.
    ///
    /// # Errors
    /// [`Error::Refused`], [`Error::Unavailable`] or [`Error::NotInitialised`].
    pub async fn check_writable(&self) -> Result<(), Error> {
        self.servers.check_not_replaced()?;
        // A number of its own, so that it waits for no other node's trial.
        let step = -1 - i64::from(u32::from_be_bytes(random()));
        let script = format!(
            "BEGIN;
            INSERT INTO interlock_steps (step, term, epoch, previous_hash, payload)
            VALUES ({step}, 0, 0, '', decode(repeat('00', {TRIAL_BYTES}), 'hex'));
            ROLLBACK"
        );
        // A failure leaves the transaction open.
        self.lease
            .script(&script)
            .await
            .inspect_err(|_| self.lease.disconnect())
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
            "SELECT {durable};{drop}{schema}
            INSERT INTO interlock_head
                (id, schema_version, cluster, hash, epoch, oldest_epoch, state_epoch)
            VALUES (1, {SCHEMA_VERSION}, decode('{cluster}', 'hex'), decode('{hash}', 'hex'),
                {epoch}, {epoch}, {epoch});
            INSERT INTO interlock_epochs (epoch) VALUES ({epoch})",
            durable = durable!(),
            drop = if replace { DROP } else { "" },
            schema = include_str!("schema.sql"),
            cluster = hex(&start.cluster),
            hash = hex(&start.hash),
        );
        let Err(error) = self.housekeeping.script(&script).await else {
            return Ok(start);
        };
        if !replace && let Some(head) = self.exists().await? {
            return Err(Error::AlreadyInitialised {
                cluster: head.position.cluster,
            });
        }
        Err(error)
    }

    /// Closes the log permanently: no node can append, renew, acquire or fetch afterwards. The
    /// first reason is kept.
    ///
    /// # Errors
    /// [`Error::OtherCluster`], [`Error::NotInitialised`] or [`Error::Unavailable`].
    pub async fn halt(&self, cluster: [u8; 16], reason: &str) -> Result<(), Error> {
        let rows = self
            .housekeeping
            .query(HALT, &[&&cluster[..], &reason])
            .await?;
        if rows.is_empty() {
            Err(Error::OtherCluster)
        } else {
            Ok(())
        }
    }

    /// As [`Self::halt`], but only if the log lacks `position`. Returns whether it does.
    ///
    /// # Errors
    /// [`Error::NotInitialised`] or [`Error::Unavailable`].
    pub async fn halt_if_lacking(&self, position: Position, reason: &str) -> Result<bool, Error> {
        let parameters: Parameters<'_> = &[
            &&position.cluster[..],
            &reason,
            &bigint(position.step),
            &&position.hash[..],
        ];
        Ok(!self
            .housekeeping
            .query(HALT_IF_LACKING, parameters)
            .await?
            .is_empty())
    }

    /// Replaces the reason of a halted log, if it is still `old`.
    ///
    /// # Errors
    /// [`Error::NotInitialised`] or [`Error::Unavailable`].
    pub async fn amend_halt(&self, cluster: [u8; 16], old: &str, new: &str) -> Result<(), Error> {
        self.housekeeping
            .query(AMEND_HALT, &[&&cluster[..], &old, &new])
            .await
            .map(drop)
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
    column::<i64>(row, name)?
        .try_into()
        .map_err(|_| invalid_column(name))
}

pub(crate) fn array<const N: usize>(row: &Row, name: &str) -> Result<[u8; N], Error> {
    column::<&[u8]>(row, name)?
        .try_into()
        .map_err(|_| invalid_column(name))
}

/// A counter as a parameter. No counter reaches the limit.
pub(crate) fn bigint(value: u64) -> i64 {
    value.try_into().unwrap_or(i64::MAX)
}

fn invalid_column(name: &str) -> Error {
    Error::Unreadable(format!("column {name} has an invalid value"))
}
