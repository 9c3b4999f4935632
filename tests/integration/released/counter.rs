//! Runs a counter on the database in a release's extended data.

use std::path::{Path, PathBuf};
use std::process::Command;

use interlock_test_support::postgres::Postgres;
use interlock_test_support::process::run;
use serde_json::Value;
use tempfile::TempDir;

use super::fixture::{Released, wrong_clock};
use super::versioned_node::VersionedNode;
use crate::eventually;
use crate::support::node::program_at;
use crate::support::process::Process;

/// The output of `pg_dump`.
pub(super) const DUMP: &str = "counter.sql";
const DATABASE: &str = "postgres";

/// A counter and its database. Both stop when this is dropped.
pub(super) struct Counter {
    process: Option<Process>,
    postgres: Postgres,
    program: PathBuf,
    config: PathBuf,
    address: String,
    dir: TempDir,
}

impl Counter {
    /// Starts a counter whose time stands at `now`. It has the fixture's dump, or else a new database.
    pub(super) async fn start(released: &Released<'_>, program: &Path, now: &str) -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let mut this = Self {
            process: None,
            postgres: Postgres::start(dir.path()).expect("PostgreSQL starts"),
            program: program.to_owned(),
            config: released.path("counter.toml"),
            address: released.counter_address.clone(),
            dir,
        };
        // Entries get their time from the database, where this function hides the built-in one. Commits keep
        // the real clock: it gives rows their versions, and equal versions would hide a concurrent write.
        this.sql(&format!(
            "CREATE FUNCTION public.clock_timestamp() RETURNS timestamptz \
             LANGUAGE sql AS $$SELECT CASE WHEN current_query() LIKE '%counter_commit%' \
             THEN pg_catalog.clock_timestamp() ELSE timestamptz '{now}' END$$; \
             ALTER DATABASE {DATABASE} SET search_path = public, pg_catalog"
        ));
        // Certificates get theirs from the process.
        let clock = wrong_clock(this.dir.path(), now.parse().expect("a time"));

        if let Ok(dump) = std::fs::read_to_string(released.path(DUMP)) {
            this.postgres
                .restore(DATABASE, &dump)
                .expect("the dump is restored");
        } else {
            run(&mut this.command("init")).expect("the tables are created");
        }
        let mut command = this.command("run");
        clock.set_for(&mut command);
        let process = Process::spawn(&mut command, this.dir.path().join("counter.log"));
        process
            .wait_for("the counter is ready", || process.log().find("is ready"))
            .await;
        this.process = Some(process);
        this
    }

    /// Stops the counter, and returns a dump of its database.
    pub(super) fn dump(mut self) -> String {
        drop(self.process.take());
        self.sql("DROP FUNCTION public.clock_timestamp()");
        self.postgres.dump(DATABASE).expect("pg_dump succeeds")
    }

    fn sql(&self, statements: &str) {
        self.postgres
            .sql(DATABASE, statements)
            .expect("the statements are valid");
    }

    fn command(&self, name: &str) -> Command {
        let mut command = program_at(&self.program);
        command
            .args(["-o", "json", "counter", name, "--config"])
            .arg(&self.config);
        command.env("INTERLOCK__DATABASE", self.postgres.url(DATABASE));
        command.env("INTERLOCK__LISTEN", &self.address);
        command
    }

    /// The operator's report on a case's borrower, whose pseudonym it gets from a lender.
    pub(super) fn report(&self, lender: &VersionedNode, case: &str) -> Value {
        let person = lender.run(&["report", "person", "--passport", &format!("USA-{case}1")]);
        let pseudonym = person["identifiers"][0]["pseudonyms"][0]
            .as_str()
            .expect("a pseudonym");
        let report = run(self.command("report").args(["--document", pseudonym]));
        serde_json::from_str(&report.expect("the report succeeds")).expect("JSON")
    }
}

pub(super) async fn has_drained(node: &VersionedNode) {
    node.node.answers().await;
    eventually(
        "the node reaches the counter and has no unsent writes",
        async || {
            let status = &node.run(&["node", "status"])["counter"];
            let is_done = status["problem"].is_null() && status["unsent"] == 0;
            if is_done {
                Ok(())
            } else {
                Err(status.to_string())
            }
        },
    )
    .await;
}
