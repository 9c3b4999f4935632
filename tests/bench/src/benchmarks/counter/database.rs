//! The PostgreSQL server that the counters and their floor share.

use std::path::Path;

use anyhow::ensure;
use interlock_test_support::postgres::Postgres;
use tokio_postgres::{Client, Statement};

use crate::benchmarks::peers::postgres::{connect, start_with};
use crate::harness::borrowers::Borrower;
use crate::harness::callers::{Caller, calling};
use crate::harness::cpu::Processes;
use crate::harness::measurement::Case;

/// The floor's database.
const PLAIN: &str = "postgres";
const SETTINGS: [(&str, &str); 7] = [
    ("fsync", "on"),
    ("synchronous_commit", "on"),
    ("shared_buffers", "2GB"),
    ("max_wal_size", "8GB"),
    // The rest only shortens the bulk load.
    ("maintenance_work_mem", "1GB"),
    ("wal_level", "minimal"),
    ("max_wal_senders", "0"),
];
const INSERT: &str = "INSERT INTO applications (id_number, case_ref) VALUES ($1, $2)";
const COUNT: &str = "SELECT count(*) FROM applications WHERE id_number = $1";

pub(crate) struct Database {
    server: Postgres,
    processes: Processes,
}

impl Database {
    /// Starts the server, with this many applications in the floor's table.
    pub(crate) fn start(directory: &Path, applications: u64) -> anyhow::Result<Self> {
        let (server, processes) = start_with(directory, &SETTINGS)?;
        let table = format!(
            "CREATE TABLE applications (
                 id_number text NOT NULL, case_ref text NOT NULL, applied_at timestamptz NOT NULL DEFAULT now());
             CREATE INDEX ON applications (id_number);
             INSERT INTO applications
             SELECT (3.1e16 + random() * 1e15)::bigint || '-', n FROM generate_series(1, {applications}) n"
        );
        server.sql(PLAIN, &table)?;
        let this = Self { server, processes };
        this.vacuum(PLAIN)?;
        Ok(this)
    }

    pub(super) fn processes(&self) -> Processes {
        self.processes.clone()
    }

    /// Creates an empty database, and returns its URL.
    pub(crate) fn create(&self, name: &str) -> anyhow::Result<String> {
        self.server.create_database(name)?;
        Ok(self.server.url(name))
    }

    /// Does now what autovacuum and the checkpointer would do during a measurement.
    pub(super) fn vacuum(&self, name: &str) -> anyhow::Result<()> {
        self.server.sql(name, "VACUUM ANALYZE")?;
        self.server.sql(name, "CHECKPOINT")?;
        Ok(())
    }

    /// Makes a checkpoint, and returns the bytes of write-ahead log so far.
    pub(crate) fn checkpoint(&self) -> anyhow::Result<f64> {
        self.server.sql(PLAIN, "CHECKPOINT")?;
        Ok(self
            .server
            .sql(PLAIN, "SELECT pg_current_wal_lsn() - '0/0'")?
            .trim()
            .parse()?)
    }

    /// Copies a counter's rows under other keys, which are spread like real ones. No check reads a copy.
    pub(super) async fn multiply(&self, name: &str, factor: u64) -> anyhow::Result<()> {
        let copy = async |table: &str, columns: &str, condition: &str| {
            let script = include_str!("multiply.sql")
                .replace(":table", table)
                .replace(":columns", columns)
                .replace(":condition", condition)
                .replace(":factor", &factor.to_string());
            anyhow::Ok(
                connect(&self.server, name)
                    .await?
                    .batch_execute(&script)
                    .await?,
            )
        };
        tokio::try_join!(
            copy(
                "counter_subjects",
                "sha256(subject || int4send(n)), version, due_at + n, value",
                "true"
            ),
            copy(
                "counter_index",
                "overlay(key PLACING sha256(key || int4send(n)) FROM length(key) - 31), value",
                // Shorter keys are the counter's own bookkeeping, and end in no id.
                "length(key) > 32"
            ),
            copy(
                "counter_log",
                "at - n * 3600000000, member, call, sha256(subject || int4send(n))",
                "true"
            ),
        )?;
        self.vacuum(name)
    }

    /// The floor, with a connection for each caller.
    pub(super) async fn plain_case(&self, count: usize) -> anyhow::Result<Case<'static>> {
        let mut callers = Vec::new();
        for _ in 0..count {
            let client = connect(&self.server, PLAIN).await?;
            callers.push(PlainChecks {
                insert: client.prepare(INSERT).await?,
                count: client.prepare(COUNT).await?,
                client,
            });
        }
        Ok(calling(callers).served_by(self.processes()))
    }
}

/// Commits an application and then counts, so that simultaneous ones see each other. It takes one round trip.
struct PlainChecks {
    client: Client,
    insert: Statement,
    count: Statement,
}

impl Caller for PlainChecks {
    async fn call(&mut self) -> anyhow::Result<u64> {
        let borrower = Borrower::next();
        let number = borrower.id_number();
        let case = borrower.case_ref();
        let (_, row) = tokio::try_join!(
            biased;
            async { self.client.execute(&self.insert, &[&number, &case]).await },
            async { self.client.query_one(&self.count, &[&number]).await },
        )?;
        ensure!(row.get::<_, i64>(0) == 1, "expected one application");
        Ok(1)
    }
}
