//! Real nodes with a counter. Each test of the suite runs on both stores.

mod charters;
mod checks;
mod complaints;
mod doctor;
mod documents;
mod drawdowns;
mod erasures;
mod faults;
pub(crate) mod fixture;
mod flags_only;
mod from_feeds;
mod gaps;
mod histories;
mod json_codes;
mod loan_checks;
mod loan_reports;
pub(crate) mod losses;
mod members;
mod migration;
mod naming;
mod past_checks;
mod protocol;
mod redress;
mod reinstating;
mod renewals;
mod replays;
mod resent_imports;
mod ring_evidence;
mod rings;
mod stalled_outbox;
mod torture;
mod unreadable;

use std::path::{Path, PathBuf};

use interlock_cluster::{Database, Settings};
use interlock_counter::{Counter, Memory, Options, Store};
use interlock_node_transport::system::clock::{Clock, now};
use interlock_record::{Span, hex};
use interlock_test_support::postgres::Postgres;
use interlock_test_support::process::{Process, run};
use interlock_wire::v1::{self, IdType};
use serde_json::Value;
use tempfile::TempDir;
use tonic::Status;
use tonic_types::StatusExt as _;

use crate::eventually;
use crate::importing::person;
use crate::released::releases::NEWEST_RELEASE;
use crate::support::calls::check_request;
use crate::support::commands::CONSENT;
use crate::support::consortium::Consortium;
use crate::support::node::{Node, program_at};
use crate::support::process::reserve_address;

const KEY: [u8; 32] = [0x5a; 32];
const SIGNING_KEY: [u8; 32] = [0x17; 32];
const DATABASE: &str = "counter";
const LENDERS: [&str; 4] = ["acme", "bolt", "cato", "dune"];

const POLICY: &str = r#"version = 3
notice_delay = "1050ms"
[reason.OVERDUE]
points = { LOW = 1, MEDIUM = 2, HIGH = 3, CRITICAL = 4 }
max_life = "180d"
ceiling = "LOCK"
[[measure.LOCK.rule]]
points = 100
[cure.REPAID]
reasons = ["OVERDUE"]
scope = "own"
percent = 0
[[activity]]
kind = "APPLIED"
within = "7d"
lenders = 2
measure = "REVIEW"
[[activity]]
kind = "GRANTED"
within = "30d"
lenders = 2
measure = "REDUCE_LIMIT"
"#;

/// Runs each of these functions in memory, and again on PostgreSQL in the tier that it is listed under.
macro_rules! on_both_stores {
    ($($tier:ident: $($test:ident),+;)+) => {
        mod in_memory {$($(
            #[tokio::test(flavor = "multi_thread")]
            async fn $test() {
                Box::pin(super::$test(crate::counter::Backing::Memory)).await;
            }
        )+)+}
        $(mod $tier {$(
            #[tokio::test(flavor = "multi_thread")]
            #[ignore = "needs PostgreSQL"]
            async fn $test() {
                Box::pin(super::$test(crate::counter::Backing::Postgres)).await;
            }
        )+})+
    };
}
use on_both_stores;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Backing {
    Memory,
    Postgres,
}

/// A consortium, and a counter with two instances in this process.
struct Rig {
    consortium: Consortium,
    options: Options,
    addresses: [String; 2],
    instances: Vec<Counter>,
    /// The released program, while the instances are its processes.
    released: Option<PathBuf>,
    processes: Vec<Process>,
    postgres: Option<(Postgres, TempDir)>,
}

/// The last two of four members are one group.
fn found(members: usize) -> Consortium {
    let group = |name: &str| {
        if LENDERS[2..].contains(&name) {
            ",group=cato"
        } else {
            ""
        }
        .to_owned()
    };
    let consortium = Consortium::found_governed_with(&LENDERS[..members], POLICY, group);
    for node in &consortium.nodes {
        node.edit("node.toml", crate::support::governed::SEEN_SOON, "");
    }
    consortium
}

fn write_secret(path: &Path, secret: &[u8]) {
    interlock_test_support::program::write_secret(path, &hex(secret));
}

impl Rig {
    /// The first charter gets the counter. Nothing runs yet, apart from the database.
    fn new(consortium: Consortium, backing: Backing) -> Self {
        Self::with_own_charter(consortium.naming_counter(), backing)
    }

    /// The same with the charter as it is. Unless that names the counter, no node uses it.
    fn with_own_charter(consortium: Consortium, backing: Backing) -> Self {
        let postgres = (backing == Backing::Postgres).then(|| {
            let directory = tempfile::tempdir().expect("a temporary directory");
            let postgres = Postgres::start(directory.path()).expect("PostgreSQL starts");
            postgres
                .create_database(DATABASE)
                .expect("the database is created");
            (postgres, directory)
        });
        let store = postgres.as_ref().map_or_else(
            || Store::Memory(Memory::default()),
            |(postgres, _)| {
                let settings = Settings {
                    url: postgres.url(DATABASE),
                    password: None,
                    ca_pem: None,
                };
                Store::Postgres(
                    Database::new(&settings)
                        .expect("a valid URL")
                        .session()
                        .into(),
                )
            },
        );
        let options = fixture::options(&consortium, store);
        write_secret(&consortium.path("counter.key"), &KEY);
        let rig = Self {
            consortium,
            options,
            addresses: [reserve_address(), reserve_address()],
            instances: Vec::new(),
            released: None,
            processes: Vec::new(),
            postgres,
        };
        for (index, node) in rig.consortium.nodes.iter().enumerate() {
            rig.connect(node, index);
        }
        rig
    }

    /// With a counter of 0.6.0 without `history`, whose database has schema 1. No charter can name that.
    fn with_schema_1(consortium: Consortium) -> Option<Self> {
        let released = Some(NEWEST_RELEASE.program()?);
        consortium.nodes.iter().for_each(mark_switched);
        Some(Self {
            released,
            ..Self::with_own_charter(consortium, Backing::Postgres)
        })
    }

    /// Adds `[counter]` to a node's configuration. Even and odd nodes prefer different instances.
    fn connect(&self, node: &Node, index: usize) {
        let addresses = [index, index + 1].map(|it| self.addresses[it % 2].as_str());
        self.consortium
            .add_counter_table(node, &addresses, &*self.options.signer);
    }

    /// Gives the counter a clock that only [`Self::wait_days`] moves.
    fn stepped(mut self) -> Self {
        self.options.clock = Clock::standing_at(now());
        self
    }

    fn wait_days(&self, days: u16) {
        let clock = self.options.clock.stepped().expect("the clock is stepped");
        clock.move_to(clock.now().plus(Span::from_days(days)));
    }

    async fn run(mut self) -> Self {
        self.start_counter().await;
        let count = self.consortium.nodes.len();
        self.consortium = self.consortium.run(count).await;
        self
    }

    async fn start_counter(&mut self) {
        if let Some(released) = &self.released {
            for index in 0..self.addresses.len() {
                let process = self.start_process(released, index, "").await;
                self.processes.push(process);
            }
            return;
        }

        self.options
            .initialise()
            .await
            .expect("the store is set up");
        for address in &self.addresses {
            interlock_test_support::ports::closed(address).await;
            self.instances.push(
                Counter::start(self.options.clone(), address)
                    .await
                    .expect("it starts"),
            );
        }
    }

    /// Runs `counter init`, and starts an instance of `program` with these further `settings`.
    async fn start_process(&self, program: &Path, index: usize, settings: &str) -> Process {
        let (postgres, _) = self.postgres.as_ref().expect("a database");
        let config = self.consortium.path(&format!("counter-{index}.toml"));
        let text = format!(
            "charter = 'charter.toml'\nsigning_key = 'signing.key'\nkey_check = '{}'\n\
             listen = '{}'\ndatabase = '{}'\n{settings}\n",
            self.options.key_check,
            self.addresses[index],
            postgres.url(DATABASE)
        );
        std::fs::write(&config, text).expect("the directory is writable");
        write_secret(&self.consortium.path("signing.key"), &SIGNING_KEY);

        let command = |name| {
            let mut command = program_at(program);
            command.args(["counter", name, "--config"]).arg(&config);
            command
        };
        run(&mut command("init")).expect("the database is set up");
        interlock_test_support::ports::closed(&self.addresses[index]).await;
        let process = Process::spawn(&mut command("run"), config.with_extension("log"));
        let is_ready = || process.log().contains("the counter is ready").then_some(());
        process.wait_for("the counter is ready", is_ready).await;
        process
    }

    /// Replaces the released instances with those of this program.
    async fn upgrade_counter(&mut self) {
        self.stop_counter().await;
        self.released = None;
        self.start_counter().await;
    }

    /// Deletes the counter's tables, while no instance runs.
    fn lose_database(&mut self) {
        if let Some((postgres, _)) = &self.postgres {
            postgres
                .sql(DATABASE, "DROP SCHEMA public CASCADE; CREATE SCHEMA public")
                .expect("the tables are dropped");
        } else {
            self.options.store = Store::Memory(Memory::default());
        }
    }

    async fn stop_counter(&mut self) {
        self.processes.clear();
        for instance in self.instances.drain(..) {
            instance.run_until(async {}).await.expect("it stops");
        }
    }

    fn node(&self, index: usize) -> &Node {
        &self.consortium.nodes[index]
    }
}

/// Leaves the marker of a node that a `[counter]` has switched under 0.6.0. It takes effect at the next start.
fn mark_switched(node: &Node) {
    let config = interlock_node::Config::load_file(&node.path("node.toml"));
    let marker = config.expect("it is valid").counter_marker();
    std::fs::write(marker, "").expect("the directory is writable");
}

/// The titles of a list's number and date, which depend on the command that imports it.
fn titles(command: &str) -> [&'static str; 2] {
    if command.starts_with("activity") {
        ["case_ref", "observed_at"]
    } else {
        ["loan", "granted_at"]
    }
}

/// Writes a list with one person's running loan for this import command.
fn write_book(file: &Path, who: usize, command: &str) {
    let [number, date] = titles(command);
    let row = format!(
        "L-{who},{},{},CURRENT",
        person(who),
        crate::importing::day(5)
    );
    std::fs::write(file, format!("{number},id_number,{date},status\n{row}\n"))
        .expect("it is writable");
}

fn identifier(id_type: IdType, value: &str) -> v1::Subject {
    let raw = v1::RawIdentifier {
        id_type: id_type.into(),
        value: value.to_owned(),
    };
    v1::Subject {
        by: Some(v1::subject::By::Identifier(raw)),
    }
}

fn document(who: usize) -> v1::Subject {
    identifier(IdType::IdNumber, &person(who))
}

fn borrower(who: usize, more: &[(IdType, &str)]) -> v1::Borrower {
    let more = more
        .iter()
        .map(|(id_type, value)| identifier(*id_type, value));
    interlock_client::Borrower::new([document(who)].into_iter().chain(more)).into()
}

/// An application as the clients send it. The document comes last.
fn application(who: usize, case: &str, more: &[(IdType, &str)]) -> v1::CheckApplicationRequest {
    let identifiers = more
        .iter()
        .map(|(id_type, value)| identifier(*id_type, value))
        .chain([document(who)])
        .collect();
    v1::CheckApplicationRequest {
        applicant: Some(v1::Applicant {
            identifiers,
            ..Default::default()
        }),
        case_ref: case.to_owned(),
        attributes: true,
        ..check_request()
    }
}

async fn try_check(
    node: &Node,
    request: v1::CheckApplicationRequest,
) -> Result<v1::CheckApplicationResponse, Status> {
    Ok(node
        .activities()
        .await
        .check_application(request)
        .await?
        .into_inner())
}

async fn check(node: &Node, who: usize, more: &[(IdType, &str)]) -> v1::CheckApplicationResponse {
    try_check(node, application(who, &format!("A-{who}"), more))
        .await
        .expect("it is answered")
}

/// The lenders applied to, and the running loans.
async fn counts(node: &Node, who: usize) -> (u32, u32) {
    check(node, who, &[])
        .await
        .counts
        .map(|it| (it.lenders, it.loans))
        .expect("counts")
}

/// The reason for which a check is refused as unavailable.
async fn refusal(node: &Node) -> String {
    let error = try_check(node, application(1, "A-1", &[]))
        .await
        .expect_err("it is refused");
    assert_eq!(error.code(), tonic::Code::Unavailable, "{error}");
    error.get_details_error_info().expect("a reason").reason
}

/// Runs a command about a person. A check gets their consent.
#[track_caller]
fn about(node: &Node, who: usize, command: &str) -> Value {
    let mut command = format!("{command} --id-number {}", person(who));
    if command.contains(" check ") {
        command = format!("{command} {CONSENT}");
    }
    node.ask(&command).success()
}

/// Reports the person's shared loan as of now.
#[track_caller]
fn report(node: &Node, who: usize, state: &str) -> Value {
    let granted = crate::importing::day(5);
    about(
        node,
        who,
        &format!(
            "loan report L-{who} --as-of {} --record-activity --granted-at {granted} --status {state}",
            now()
        ),
    )
}

async fn open_disputes(node: &Node) -> Vec<v1::OpenDispute> {
    let request = v1::ListDisputesRequest {
        own_only: true,
        limit: 1_000,
        ..Default::default()
    };
    node.review()
        .await
        .list_disputes(request)
        .await
        .expect("it answers")
        .into_inner()
        .disputes
}

async fn resolve(node: &Node, flag: &[u8], outcome: v1::Outcome) -> Result<(), Status> {
    let request = v1::ResolveDisputeRequest {
        flag: flag.to_vec(),
        outcome: outcome.into(),
        ..Default::default()
    };
    node.platform()
        .await
        .resolve_dispute(request)
        .await
        .map(drop)
}

pub(crate) async fn all_sent(node: &Node) {
    eventually("the outbox is empty", async || {
        let status = node.status().await.counter.expect("a counter");
        if status.unsent == 0 {
            Ok(())
        } else {
            Err(format!("{status:?}"))
        }
    })
    .await;
}

/// Whether any of a node's files has these bytes.
fn stores(node: &Node, bytes: &[u8]) -> bool {
    crate::support::needles::files(&node.home)
        .iter()
        .any(|(_, file)| crate::support::needles::contains(file, bytes))
}
