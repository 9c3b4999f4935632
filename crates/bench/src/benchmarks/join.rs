//! A new member joins nine others that have years of history, most of it applications that have aged out.
//! It must fetch every record, and learn from a majority that the content of those applications is gone.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail, ensure};
use clap::Args;
use interlock_engine::ledger::{Column, Draft, Ledger as _, MemoryLedger};
use interlock_engine::replica::{
    Effect, Input, Replica, ReplicaConfig, SaltedDraft, SigningPrecondition, WriteResponse,
};
use interlock_node::config::{Config, LoadedConfig};
use interlock_node::system::clock::{now, random};
use interlock_record::{
    Activity, ActivityKind, IdType, SignedRecord, Span, Statement, SubjectTag, VerifiedRecord,
};
use interlock_test_support::process::Process;
use interlock_trials::backup::erase_activities;
use interlock_trials::random_statements::hard_flag;
use interlock_wire::v1::{self, operator_client::OperatorClient};

use crate::benchmarks::heal::start_node;
use crate::harness::api::connect;
use crate::harness::fill::open;
use crate::harness::measurement::{Case, Schedule, Turn};
use crate::harness::own_node::{Notice, Site, found};
use crate::harness::samples::Row;

const MEMBERS: usize = 10;
/// The history ends this long ago, and lasts this long.
const HISTORY: (Span, Span) = (Span::from_days(100), Span::from_days(3 * 365));
/// A flag follows every so many applications.
const APPLICATIONS_PER_FLAG: u64 = 10;
const RECORDS_PER_STEP: usize = 1_024;
const TIMEOUT: Duration = Duration::from_secs(1_800);
const POLL: Duration = Duration::from_millis(20);

/// The time that a new member needs until nothing is missing.
#[derive(Debug, Args)]
pub(crate) struct Join {
    #[command(flatten)]
    site: Site,
    /// The number of aged applications, each in a record of its own.
    #[arg(long, default_value_t = 20_000)]
    subjects: u64,
    /// Another program to compare with. It runs all ten nodes in its turns.
    #[arg(long, value_name = "FILE")]
    reference: Option<PathBuf>,
}

impl Join {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let Site {
            interlock,
            directory,
        } = &self.site;
        // Both programs read the same configuration, and the last release refuses newer settings.
        let founder = self.reference.as_ref().unwrap_or(interlock);
        let consortium = found(founder, directory, MEMBERS, Notice::Default)?;
        let configs: Vec<_> = consortium
            .nodes
            .iter()
            .map(|it| it.home.join("node.toml"))
            .collect();
        let (new, old) = configs.split_last().context("expected members")?;
        let mut records = Vec::new();
        for config in old {
            records.extend(history(config, self.subjects.div_ceil(old.len() as u64))?);
        }
        old.iter().try_for_each(|config| store(config, &records))?;
        let count = records.len() as u64;
        let programs = std::iter::once(interlock).chain(&self.reference);
        let cases = programs.map(|program| {
            Case::new(async move |_| Ok(Turn::of(1, join(program, (new, old), count).await?)))
        });
        let measured = schedule.compare_all(cases.collect()).await?;
        let own = measured[0].millis(
            format!("joining with {} aged applications", self.subjects),
            "ms",
        );
        let Some(reference) = measured.get(1) else {
            return Ok(vec![own]);
        };
        let reference = reference.millis("  the reference program", "ms");
        Ok(vec![own.beside(&reference), reference])
    }
}

/// One member's records, as they are once their applications have aged out.
fn history(config: &Path, applications: u64) -> anyhow::Result<Vec<VerifiedRecord>> {
    let LoadedConfig {
        first,
        later,
        feed,
        signer,
        ..
    } = Config::load_file(config)?.materials()?;
    let start = SigningPrecondition::Forced {
        reason: "history".to_owned(),
        last_signed: None,
    };
    let mut ledger = MemoryLedger::default();
    let opening = ReplicaConfig {
        first,
        later,
        feed,
        signer,
        start,
    };
    let mut replica = Replica::open(&ledger, opening)?.without_clock_check();

    let statements = applications + applications / APPLICATIONS_PER_FLAG;
    let gap = Span::from_micros(HISTORY.1.micros() / i64::try_from(statements)?);
    let gap = gap.context("too many")?;
    let mut at = now().minus(HISTORY.0).minus(HISTORY.1);
    let mut records = Vec::new();
    for number in 1..=statements {
        let subject = SubjectTag(random()?);
        let statement = if number % (APPLICATIONS_PER_FLAG + 1) == 0 {
            Statement::Flag(hard_flag(subject, at))
        } else {
            Statement::Activity(Activity {
                subject,
                id_type: IdType::IdNumber,
                kind: ActivityKind::Applied,
                observed_at: at,
                case_ref: None,
                journey: None,
            })
        };

        let statements = vec![SaltedDraft::new(random()?, statement)];
        let step = replica.step(&ledger, at, vec![Input::publish(1, statements, None)])?;
        ledger.take(step.changes);
        for effect in step.effects {
            match effect {
                Effect::Written {
                    response:
                        WriteResponse {
                            result: Err(error), ..
                        },
                    ..
                } => {
                    bail!("statement {number}: {error}")
                }
                Effect::Push(bytes) => {
                    let mut record =
                        VerifiedRecord::from_trusted_store(SignedRecord::decode(&bytes)?)?;
                    erase_activities(&mut record);
                    records.push(record);
                }
                _ => {}
            }
        }
        at = at.plus(gap);
    }
    Ok(records)
}

/// Puts the records into the store of a member that saw their applications age out, and so misses none.
fn store(config: &Path, records: &[VerifiedRecord]) -> anyhow::Result<()> {
    let materials = Config::load_file(config)?.materials()?;
    let from = materials.feed.member;
    let mut node = open(materials)?;
    for records in records.chunks(RECORDS_PER_STEP) {
        let input = Input::Records {
            from,
            records: records.to_vec(),
        };
        node.store
            .commit(&node.replica.step(&node.store, now(), vec![input])?.changes)?;
    }
    ensure!(
        node.replica.counters().arrivals == records.len() as u64,
        "records were refused"
    );
    let mut draft = Draft::new(&node.store);
    for (key, _) in node.store.all(Column::Holes)? {
        draft.remove(Column::Holes, key);
    }
    Ok(node.store.commit(&draft.into_changes())?)
}

/// Starts the old members, and then times the new one from its start with an empty store.
async fn join(
    program: &Path,
    (new, old): (&PathBuf, &[PathBuf]),
    records: u64,
) -> anyhow::Result<Duration> {
    let started = old.iter().map(|config| start_node(program, config));
    let running: Vec<Process> = started.collect::<Result<_, _>>()?;
    for (node, config) in running.iter().zip(old) {
        wait_for(node, config, |status| status.records >= records).await?;
    }
    let data = Config::load_file(new)?.data;
    if data.exists() {
        std::fs::remove_dir_all(data)?;
    }
    let begun = Instant::now();
    let node = start_node(program, new)?;
    wait_for(&node, new, |status| {
        status.records >= records && status.missing_statements == 0
    })
    .await?;
    Ok(begun.elapsed())
}

async fn wait_for(
    node: &Process,
    config: &Path,
    is_done: impl Fn(&v1::GetStatusResponse) -> bool,
) -> anyhow::Result<()> {
    let socket = Config::load_file(config)?
        .api
        .socket
        .context("expected a node with a socket")?;
    let address = format!("unix:{}", socket.display());
    let deadline = Instant::now() + TIMEOUT;
    let mut client = None;
    while Instant::now() < deadline {
        ensure!(
            node.status().is_none(),
            "the node has exited:\n{}",
            node.log()
        );
        if client.is_none() {
            client = connect(&address).await.ok().map(OperatorClient::new);
        }
        if let Some(client) = &mut client
            && is_done(client.get_status(v1::GetStatusRequest {}).await?.get_ref())
        {
            return Ok(());
        }
        tokio::time::sleep(POLL).await;
    }
    bail!(
        "{} is not complete after {} s",
        config.display(),
        TIMEOUT.as_secs()
    )
}
