//! Tests against real servers, and what they share.

mod certificates;
mod connecting;
mod durability;
mod failover;
mod fencing;
mod log;

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::time::{Duration, Instant};

use interlock_cluster::{Database, Error, Keys, Lease, Position, Settings};
use interlock_test_support::postgres::{Postgres, Replication};
use tempfile::TempDir;

type Outcome<T = ()> = Result<T, Box<dyn std::error::Error>>;

const DATABASE: &str = "postgres";

/// A server with a new cluster.
struct Fixture {
    server: Postgres,
    database: Database,
    keys: Keys,
    start: Position,
    directory: TempDir,
}

impl Fixture {
    async fn new() -> Outcome<Self> {
        let directory = tempfile::tempdir()?;
        fs::set_permissions(directory.path(), Permissions::from_mode(0o755))?;
        let server = Postgres::start(&directory.path().join("primary"))?;
        let database = connect(&server.url(DATABASE))?;
        let keys = Keys::generate(&directory.path().join("cluster.keys"))?;
        let start = database.create(&keys, false).await?;
        Ok(Self {
            server,
            database,
            keys,
            start,
            directory,
        })
    }

    /// Starts a standby, and adds it to the URL.
    fn standby(&mut self, mode: Replication) -> Outcome<Postgres> {
        let standby = self
            .server
            .standby(&self.directory.path().join("standby"), mode)?;
        self.database = connect(&Postgres::url_of(
            &[self.server.port(), standby.port()],
            DATABASE,
        ))?;
        Ok(standby)
    }

    /// Takes the lease without waiting for it to run out, which must be safe too.
    async fn lead(&self, node: &str) -> Outcome<Lease> {
        let head = eventually(async || self.database.exists().await)
            .await?
            .ok_or("no tables")?;
        Ok(self
            .database
            .acquire(&head, node, &self.keys)
            .await?
            .ok_or("lost the race")?)
    }

    /// All payloads after a position.
    async fn payloads(&self, mut after: Position) -> Result<Vec<Vec<u8>>, Error> {
        let mut payloads = Vec::new();
        loop {
            let fetched = eventually(async || self.database.fetch(after, &self.keys).await).await?;
            after = fetched.steps.last().map_or(after, |step| step.position);
            payloads.extend(fetched.steps.into_iter().map(|step| step.payload));
            if after == fetched.head.position {
                return Ok(payloads);
            }
        }
    }

    fn sql(&self, sql: &str) -> io::Result<String> {
        self.server.sql(DATABASE, sql)
    }
}

fn connect(url: &str) -> Result<Database, Error> {
    Database::new(&Settings {
        url: url.to_owned(),
        password: None,
        ca_pem: None,
    })
}

/// Repeats a call while the database is unavailable.
async fn eventually<T>(call: impl AsyncFn() -> Result<T, Error>) -> Result<T, Error> {
    let deadline = Instant::now() + Duration::from_secs(60);
    loop {
        match call().await {
            Err(Error::Unavailable(_)) if Instant::now() < deadline => {}
            result => return result,
        }
    }
}

fn is_unavailable<T>(result: &Result<T, Error>) -> bool {
    matches!(result, Err(Error::Unavailable(_)))
}
