//! Connections to the database: opening them, replacing them, and timing statements out.
//!
//! A statement that times out is never cancelled, because cancelling a commit that waits for a
//! synchronous standby makes it visible without being replicated. Its connection is closed instead.

use std::collections::BTreeMap;
use std::future::poll_fn;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, UnixStream, lookup_host};
use tokio::runtime::Handle;
use tokio::sync::{Mutex, OnceCell};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::timeout;
use tokio_postgres::error::SqlState;
use tokio_postgres::tls::{MakeTlsConnect, TlsConnect};
use tokio_postgres::types::ToSql;
use tokio_postgres::{AsyncMessage, Client, NoTls, Row, SimpleQueryMessage, Statement};

use crate::Error;
use crate::error::describe;
use crate::servers::Servers;
use crate::settings::{Address, Server};
use crate::socket::Socket;

/// Bounds connecting to one server, including TLS and authentication. Also bounds a statement,
/// unless its answer is still arriving.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(2);
/// An answer counts as still arriving if this much of it came within [`TIMEOUT`].
const MIN_PROGRESS_BYTES: usize = 64 << 10;
/// How long a server or an address is tried alone before the next one is tried as well.
const HEAD_START: Duration = Duration::from_millis(200);

/// `lock_timeout` keeps sessions from piling up behind a commit that waits for a standby. The TCP
/// settings end the sessions of unreachable nodes. The planner's settings keep a plan that was made
/// for an empty log from scanning a long one.
const SESSION: &str = "
    SET default_transaction_isolation = 'read committed';
    SET statement_timeout = 0;
    SET lock_timeout = '1500ms';
    SET client_min_messages = warning;
    SET tcp_user_timeout = '10s';
    SET tcp_keepalives_idle = 10;
    SET tcp_keepalives_interval = 2;
    SET plan_cache_mode = force_generic_plan;
    SET enable_seqscan = off;
    SET enable_bitmapscan = off;
    SET jit = off;
    SELECT pg_is_in_recovery() OR current_setting('transaction_read_only')::bool,
        CASE WHEN current_setting('synchronous_commit') <> 'remote_apply'
            THEN set_config('synchronous_commit', 'on', false) END,
        extract(epoch FROM pg_postmaster_start_time())";

/// The parameters of a statement.
pub type Parameters<'a> = &'a [&'a (dyn ToSql + Sync)];

/// One connection, opened when it is first needed and again after a failure.
pub struct Session {
    servers: Arc<Servers>,
    current: Mutex<Option<(usize, Arc<Connection>)>>,
    pub(crate) is_pooled: OnceCell<bool>,
    statement_timeout: Duration,
}

pub(crate) struct Connection {
    /// When the server's process started.
    pub(crate) started_at: String,
    client: Client,
    task: AbortHandle,
    received_bytes: Arc<AtomicUsize>,
    statements: std::sync::Mutex<BTreeMap<&'static str, Statement>>,
}

/// Why no connection was made.
pub(crate) struct Failure {
    pub(crate) why: String,
    pub(crate) is_wrong_password: bool,
}

impl From<String> for Failure {
    fn from(why: String) -> Self {
        Self {
            why,
            is_wrong_password: false,
        }
    }
}

impl From<tokio_postgres::Error> for Failure {
    fn from(error: tokio_postgres::Error) -> Self {
        let is_wrong_password = error.code() == Some(&SqlState::INVALID_PASSWORD);
        Self {
            why: describe(&error),
            is_wrong_password,
        }
    }
}

impl From<Failure> for Error {
    fn from(
        Failure {
            why,
            is_wrong_password,
        }: Failure,
    ) -> Self {
        if is_wrong_password {
            Self::WrongPassword(why)
        } else {
            Self::Unavailable(why)
        }
    }
}

impl Session {
    pub(crate) fn new(servers: &Arc<Servers>) -> Self {
        Self {
            servers: Arc::clone(servers),
            current: Mutex::new(None),
            is_pooled: OnceCell::new(),
            statement_timeout: TIMEOUT,
        }
    }

    /// Another connection to the same servers.
    #[must_use]
    pub fn another(&self) -> Self {
        Self::new(&self.servers)
    }

    /// Another connection, on which a statement may take this much longer.
    #[must_use]
    pub fn with_extra_time(&self, extra: Duration) -> Self {
        Self {
            statement_timeout: TIMEOUT + extra,
            ..self.another()
        }
    }

    /// Runs one statement in a transaction of its own, and returns once that has been committed.
    /// After the first use on a connection, this takes one round trip. A write that must last needs [`crate::durable!`].
    ///
    /// # Errors
    /// When the statement fails or times out.
    pub async fn query(
        &self,
        sql: &'static str,
        parameters: Parameters<'_>,
    ) -> Result<Vec<Row>, Error> {
        let connection = self.connection().await?;
        self.supervise(&connection, connection.query(sql, parameters))
            .await
    }

    /// Runs several statements as one transaction, which is sent in one message.
    ///
    /// # Errors
    /// As [`Self::query`].
    pub async fn script(&self, sql: &str) -> Result<(), Error> {
        let connection = self.connection().await?;
        self.supervise(&connection, connection.client.batch_execute(sql))
            .await
    }

    /// Closes the connection, after the caller has given up on a statement.
    pub(crate) fn disconnect(&self) {
        if let Some((_, connection)) = self.current.try_lock().ok().and_then(|mut it| it.take()) {
            connection.task.abort();
        }
    }

    async fn connection(&self) -> Result<Arc<Connection>, Error> {
        let waited = timeout(TIMEOUT, self.current.lock()).await;
        let mut current = waited.map_err(|_| Error::Unavailable(no_answer()))?;
        if let Some((generation, connection)) = &*current
            && *generation == self.servers.generation()
            && !connection.client.is_closed()
        {
            return Ok(Arc::clone(connection));
        }
        *current = None;
        let (generation, connection) = self.servers.connect().await?;
        let connection = Arc::new(connection);
        *current = Some((generation, Arc::clone(&connection)));
        Ok(connection)
    }

    async fn supervise<T>(
        &self,
        connection: &Arc<Connection>,
        call: impl Future<Output = Result<T, tokio_postgres::Error>>,
    ) -> Result<T, Error> {
        let mut call = std::pin::pin!(call);
        let error = loop {
            let before = connection.received_bytes.load(Relaxed);
            match timeout(self.statement_timeout, &mut call).await {
                Ok(Ok(answer)) => return Ok(answer),
                Ok(Err(cause)) => break Error::from_driver(&cause),
                Err(_) => {}
            }
            if connection.received_bytes.load(Relaxed).wrapping_sub(before) < MIN_PROGRESS_BYTES {
                self.servers.abandon_connections();
                connection.task.abort();
                break Error::Unavailable(no_answer());
            }
        };
        // The server may have become read-only, so the next call looks for the primary again.
        if error != Error::NotInitialised
            && let Ok(mut current) = self.current.try_lock()
        {
            current.take_if(|(_, it)| Arc::ptr_eq(it, connection));
        }
        Err(error)
    }
}

impl Connection {
    /// Connects to a server, which must accept writes.
    pub(crate) async fn open(server: &Server) -> Result<Self, Failure> {
        let socket = dial(&server.address).await?;
        match (server.tls.clone(), &server.address) {
            (Some(mut tls), Address::Tcp(host, _)) => {
                let Ok(tls) = MakeTlsConnect::<Socket>::make_tls_connect(&mut tls, host);
                Self::start(server, socket, tls).await
            }
            _ => Self::start(server, socket, NoTls).await,
        }
    }

    async fn start<T>(server: &Server, socket: Socket, tls: T) -> Result<Self, Failure>
    where
        T: TlsConnect<Socket, Stream: AsyncRead + AsyncWrite + Send + 'static>,
    {
        let received_bytes = Arc::clone(&socket.received_bytes);
        let (client, mut driver) = server.config.connect_raw(socket, tls).await?;
        let task = tokio::spawn(async move {
            while let Some(Ok(message)) = poll_fn(|cx| driver.poll_message(cx)).await {
                // If an administrator cancels a commit's wait for the standby, the server warns
                // and then reports success. Closing the connection fails the statement instead.
                if matches!(&message, AsyncMessage::Notice(notice)
                    if notice.routine() == Some("SyncRepWaitForLSN"))
                {
                    break;
                }
            }
        });

        let task = task.abort_handle();
        let statements = std::sync::Mutex::default();
        let mut this = Self {
            started_at: String::new(),
            client,
            task,
            received_bytes,
            statements,
        };

        for message in this.client.simple_query(SESSION).await? {
            if let SimpleQueryMessage::Row(row) = message
                && row.get(0) == Some("f")
            {
                row.get(2)
                    .unwrap_or_default()
                    .clone_into(&mut this.started_at);
                return Ok(this);
            }
        }
        Err("the server is read-only".to_owned().into())
    }

    pub(crate) async fn query(
        &self,
        sql: &'static str,
        parameters: Parameters<'_>,
    ) -> Result<Vec<Row>, tokio_postgres::Error> {
        let statements = || {
            self.statements
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
        };
        let prepared = statements().get(sql).cloned();
        let statement = if let Some(statement) = prepared {
            statement
        } else {
            let statement = self.client.prepare(sql).await?;
            statements().insert(sql, statement.clone());
            statement
        };
        self.client.query(&statement, parameters).await
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        // The task would otherwise wait indefinitely for the answers of a frozen server.
        self.task.abort();
    }
}

async fn dial(address: &Address) -> Result<Socket, Failure> {
    let text = |error: std::io::Error| Failure::from(error.to_string());
    match address {
        Address::Unix(path) => UnixStream::connect(path)
            .await
            .map(Socket::new)
            .map_err(text),
        Address::Tcp(host, port) => {
            let addresses = lookup_host((host.as_str(), *port)).await.map_err(text)?;
            let attempts = addresses.map(|address| async move {
                let stream = TcpStream::connect(address).await.map_err(text)?;
                stream.set_nodelay(true).map_err(text)?;
                Ok(Socket::new(stream))
            });
            let attempts = attempts.collect();
            race(&Handle::current(), attempts).await
        }
    }
}

/// Returns the first success, or all errors. Each attempt starts when an earlier one fails, or
/// [`HEAD_START`] after its predecessor.
pub(crate) async fn race<T: Send + 'static>(
    runtime: &Handle,
    attempts: Vec<impl Future<Output = Result<T, Failure>> + Send + 'static>,
) -> Result<T, Failure> {
    let mut waiting = attempts.into_iter();
    let mut running = JoinSet::new();
    let mut errors = Vec::new();
    let mut is_wrong_password = false;
    loop {
        if let Some(attempt) = waiting.next() {
            running.spawn_on(attempt, runtime);
        }
        match timeout(HEAD_START, running.join_next()).await {
            Ok(Some(Ok(Ok(winner)))) => return Ok(winner),
            Ok(Some(Ok(Err(failure)))) => {
                is_wrong_password |= failure.is_wrong_password;
                errors.push(failure.why);
            }
            Ok(Some(Err(error))) => errors.push(error.to_string()),
            Ok(None) => break,
            Err(_) => {}
        }
    }
    // A stable message, so that callers can log it only when it changes.
    errors.sort();
    errors.dedup();
    Err(Failure {
        why: errors.join("; "),
        is_wrong_password,
    })
}

pub(crate) fn no_answer() -> String {
    format!("no answer within {} s", TIMEOUT.as_secs())
}
