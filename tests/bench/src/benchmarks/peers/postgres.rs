//! A blacklist in PostgreSQL: one table with a primary key, prepared statements, synchronous commit.

use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context as _, ensure};
use interlock_test_support::postgres::Postgres;
use tokio::net::TcpStream;
use tokio_postgres::{Client, Config, NoTls, Statement};

use super::{Connection, Server, bits};
use crate::harness::borrowers::Borrower;
use crate::harness::cpu::Processes;

const DATABASE: &str = "postgres";
const SETTINGS: [(&str, &str); 5] = [
    ("fsync", "on"),
    ("synchronous_commit", "on"),
    // As much as a node's block cache.
    ("shared_buffers", "256MB"),
    ("max_connections", "400"),
    // Otherwise it may plan a statement with an array anew for each call.
    ("plan_cache_mode", "force_generic_plan"),
];
pub(super) const TABLE: &str = "CREATE TABLE blacklist (
    id_number text PRIMARY KEY,
    measure text NOT NULL DEFAULT 'REVIEW',
    case_ref text NOT NULL,
    listed_at timestamptz NOT NULL DEFAULT now())";

pub(crate) struct PostgreSql {
    server: Postgres,
    pub processes: Processes,
}

impl PostgreSql {
    /// Starts a server that commits durably, and runs the statement that creates its table.
    pub(crate) fn start(directory: &Path, table: &str) -> anyhow::Result<Self> {
        let (server, processes) = start_with(directory, &SETTINGS)?;
        server.sql(DATABASE, table)?;
        Ok(Self { server, processes })
    }

    pub(crate) async fn client(&self) -> anyhow::Result<Client> {
        connect(&self.server, DATABASE).await
    }

    /// Does now what autovacuum would do during a measurement.
    pub(super) fn analyze(&self) -> anyhow::Result<()> {
        self.server.sql(DATABASE, "VACUUM ANALYZE blacklist")?;
        Ok(())
    }
}

/// Starts a server, and checks that it has these settings.
pub(crate) fn start_with(
    directory: &Path,
    settings: &[(&str, &str)],
) -> anyhow::Result<(Postgres, Processes)> {
    let mut server = Postgres::start(directory)?;
    for &(name, value) in settings {
        server.set(name, value)?;
    }
    server.restart()?;
    for &(name, value) in settings {
        ensure!(
            server.sql(DATABASE, &format!("SHOW {name}"))? == value,
            "{name} is not set"
        );
    }
    let status = std::fs::read_to_string(directory.join("data/postmaster.pid"))?;
    let postmaster = status
        .lines()
        .next()
        .context("postmaster.pid is empty")?
        .parse()?;
    Ok((server, Processes::Family(postmaster)))
}

/// Opens a connection to one of the server's databases.
pub(crate) async fn connect(server: &Postgres, database: &str) -> anyhow::Result<Client> {
    let stream = TcpStream::connect(("127.0.0.1", server.port())).await?;
    stream.set_nodelay(true)?;
    let config: Config = server.url(database).parse()?;
    let (client, connection) = config.connect_raw(stream, NoTls).await?;
    tokio::spawn(connection);
    Ok(client)
}

impl Server for PostgreSql {
    type Connection = Arc<Session>;

    async fn connect(&self) -> anyhow::Result<Arc<Session>> {
        let client = self.client().await?;
        let select = "SELECT id_number, measure FROM blacklist WHERE id_number";
        let insert = "INSERT INTO blacklist (id_number, case_ref)";
        let unnest = "SELECT * FROM unnest($1::text[], $2::text[])";
        Ok(Arc::new(Session {
            select_one: client.prepare(&format!("{select} = $1")).await?,
            select_many: client.prepare(&format!("{select} = ANY($1)")).await?,
            insert_one: client.prepare(&format!("{insert} VALUES ($1, $2)")).await?,
            insert_many: client.prepare(&format!("{insert} {unnest}")).await?,
            client,
        }))
    }

    fn processes(&self) -> Processes {
        self.processes.clone()
    }
}

pub(super) struct Session {
    client: Client,
    select_one: Statement,
    select_many: Statement,
    insert_one: Statement,
    insert_many: Statement,
}

impl Connection for Arc<Session> {
    async fn look_up(&mut self, borrowers: &[Borrower]) -> anyhow::Result<u64> {
        let numbers: Vec<String> = borrowers.iter().map(|it| it.id_number()).collect();
        let rows = match &numbers[..] {
            [number] => self.client.query(&self.select_one, &[number]).await?,
            _ => self.client.query(&self.select_many, &[&numbers]).await?,
        };
        let is_listed = |number: &String| rows.iter().any(|row| row.get::<_, &str>(0) == number);
        Ok(bits(numbers.iter().map(is_listed)))
    }

    async fn add(&mut self, borrowers: Range<u64>) -> anyhow::Result<()> {
        let (numbers, cases): (Vec<_>, Vec<_>) = borrowers
            .map(Borrower)
            .map(|it| (it.id_number(), it.case_ref()))
            .unzip();
        let added = match (&numbers[..], &cases[..]) {
            ([number], [case]) => {
                self.client
                    .execute(&self.insert_one, &[number, case])
                    .await?
            }
            _ => {
                self.client
                    .execute(&self.insert_many, &[&numbers, &cases])
                    .await?
            }
        };
        ensure!(
            added == numbers.len() as u64,
            "expected {} rows, got {added}",
            numbers.len()
        );
        Ok(())
    }
}
