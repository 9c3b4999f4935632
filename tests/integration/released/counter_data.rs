//! The database of a counter that 0ac3781c ran, and the outbox that coil filled while that counter was unavailable.

use std::path::{Path, PathBuf};
use std::process::Command;

use interlock_record::Time;
use interlock_test_support::postgres::Postgres;
use interlock_test_support::process::run;
use interlock_torture::clock::{ClockError, ClockLibrary, WrongClock};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::continuing::answer;
use super::data::{ask, compare_or_record};
use super::fixture::Released;
use super::pending_changes::{approve, wait_for_undo};
use super::releases::EXTENDED_0AC3781C;
use super::versioned_node::VersionedNode;
use crate::eventually;
use crate::node::program_at;
use crate::process::Process;

/// The output of `pg_dump`.
pub(super) const DUMP: &str = "counter.sql";
const DATABASE: &str = "postgres";

/// Each case's running loans at the counter, before and after coil sends its outbox.
const LOANS: [(&str, [u32; 2]); 9] = [
    ("booked", [1, 1]),
    ("unbooked", [1, 0]),
    ("unsent", [0, 1]),
    ("repaid", [1, 0]),
    ("moved", [1, 0]),
    ("owner", [0, 1]),
    ("disowned", [1, 0]),
    ("closed", [1, 0]),
    ("uphold", [1, 0]),
];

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
        // Entries get their time from the database, where this function hides the built-in one.
        this.sql(&format!(
            "CREATE FUNCTION public.clock_timestamp() RETURNS timestamptz \
             LANGUAGE sql AS $$SELECT timestamptz '{now}'$$; \
             ALTER DATABASE {DATABASE} SET search_path = public, pg_catalog"
        ));
        // Certificates get theirs from the process.
        let library = ClockLibrary::compile(this.dir.path()).expect("there is a C compiler");
        let clock =
            WrongClock::new(library, this.dir.path().join("clock")).expect("it is writable");
        let now: Time = now.parse().expect("a time");
        let ahead_micros = now.micros() - interlock_node::system::clock::now().micros();
        clock.set(ClockError::Ahead(ahead_micros / 1_000)).expect("it is writable");

        if let Ok(dump) = std::fs::read_to_string(released.path(DUMP)) {
            this.postgres.restore(DATABASE, &dump).expect("the dump is restored");
        } else {
            run(&mut this.command("init")).expect("the tables are created");
        }
        let mut command = this.command("run");
        clock.set_for(&mut command);
        let process = Process::spawn(&mut command, this.dir.path().join("counter.log"));
        process.wait_for("the counter is ready", || process.log().find("is ready")).await;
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
        self.postgres.sql(DATABASE, statements).expect("the statements are valid");
    }

    fn command(&self, name: &str) -> Command {
        let mut command = program_at(&self.program);
        command.args(["-o", "json", "counter", name, "--config"]).arg(&self.config);
        command.env("INTERLOCK__DATABASE", self.postgres.url(DATABASE));
        command.env("INTERLOCK__LISTEN", &self.address);
        command
    }

    /// The operator's report on a case's borrower, whose pseudonym it gets from a lender.
    fn report(&self, lender: &VersionedNode, case: &str) -> Value {
        let person = lender.run(&["report", "person", "--passport", &format!("USA-{case}1")]);
        let pseudonym = person["identifiers"][0]["pseudonyms"][0].as_str().expect("a pseudonym");
        let report = run(self.command("report").args(["--document", pseudonym]));
        serde_json::from_str(&report.expect("the report succeeds")).expect("JSON")
    }
}

mod ci {
    use crate::released::fixture::{Released, program_under_test};
    use crate::released::releases::EXTENDED_0AC3781C;

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn a_released_outbox_drains_to_the_restored_counter() {
        let release = &EXTENDED_0AC3781C;
        super::drain(&Released::unpack(release), &program_under_test(release)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "a repeated variant: runs in `scripts/test full`"]
async fn a_released_outbox_drains_to_a_counter_that_is_not_upgraded() {
    let Some(program) = EXTENDED_0AC3781C.program() else { return };
    drain(&Released::unpack(&EXTENDED_0AC3781C), &program).await;
}

async fn drain(released: &Released<'_>, counter_program: &Path) {
    let release = &EXTENDED_0AC3781C;
    let [acme, bolt, coil] = &mut released.start().await;
    approve(released, &coil.node, &["uphold"]);
    // Until coil is back, the database stays as the released program left it.
    coil.node.terminate().await;
    let counter = Counter::start(released, counter_program, release.now).await;
    if let Some(program) = release.program() {
        bolt.upgrade(&program).await;
    }
    has_drained(acme).await;
    has_drained(bolt).await;

    let check = "activity check --passport USA-ringD1 --device ring --case-ref ringD";
    let mut answers =
        ask(acme, ["explain --passport USA-applied1", check].map(str::to_owned)).await;
    let shared = &answers[check]["shared_identifiers"][0]["windows"][0]["counts"];
    assert_eq!(json!([shared["people"], shared["defaulted"]]), json!([4, 1]), "{shared}");
    // Freshness depends on which peers are connected.
    for answer in answers.values_mut() {
        answer["freshness"].take();
    }
    for case in ["applied", "ringA", "uphold"] {
        answers.insert(format!("counter report {case}"), counter.report(acme, case));
    }
    compare_or_record(release, "counter", &answers);

    let assert_loans = |stage: usize| {
        for (case, loans) in LOANS {
            let check = format!("activity check --passport USA-{case}1 --case-ref A-{stage}");
            let found = bolt.run(&check.split(' ').collect::<Vec<_>>());
            assert_eq!(found["seen"]["loans"], loans[stage], "{check}: {found}");
        }
    };
    assert_loans(0);
    coil.start();
    has_drained(coil).await;
    assert_loans(1);
    wait_for_undo(&coil.node, "unbooked").await;
    if counter_program == Path::new(crate::node::PROGRAM) {
        eventually("coil corrects the date of its default", async || {
            let at = counter.report(acme, "ringA")["defaults"][0]["at"].take();
            if at == "2089-12-15T00:00:00Z" { Ok(()) } else { Err(at.to_string()) }
        })
        .await;
    }

    let plan =
        answer(&coil.node, "", "activity import ../booked.csv --map ../activity.map --dry-run");
    assert_eq!(plan["rows"]["unchanged"], 1, "{plan}");
}

async fn has_drained(node: &VersionedNode) {
    node.node.answers().await;
    eventually("the node reaches the counter and has no unsent writes", async || {
        let status = &node.run(&["status"])["counter"];
        let is_done = status["problem"].is_null() && status["unsent"] == 0;
        if is_done { Ok(()) } else { Err(status.to_string()) }
    })
    .await;
}
