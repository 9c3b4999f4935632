//! Puts subjects into the store of a node that does not run, through the node's own engine and
//! store, so that a bench finds a store as large as it wants.

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use clap::Args;
use interlock_engine::replica::{
    Effect, Input, Replica, ReplicaConfig, SaltedDraft, SigningPrecondition, WriteResponse,
};
use interlock_node::config::{Config, LoadedConfig};
use interlock_record::{ConsortiumId, Flag, IdType, Measure, Severity, Statement, normalise, tag};
use interlock_store::Store;
use interlock_trials::random_statements::hard_flag;
use interlock_wire::v1;

use crate::harness::population::Node;

/// Longer than what is announced waits before it is in force, in the charters of benches.
const NOTICE: Duration = Duration::from_secs(3);
/// How many flags a step publishes: one record's worth.
const FLAGS_A_STEP: u64 = 256;

/// Puts subjects into a store.
#[derive(Debug, Args)]
pub(crate) struct Fill {
    /// The node's configuration.
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// How many subjects, each with one flag.
    #[arg(long)]
    subjects: u64,
    /// How many of them, the first ones, get a CRITICAL flag instead of a HIGH one.
    #[arg(long, default_value_t = 0)]
    critical: u64,
}

/// A subject that `fill` makes up, as the API takes it.
pub(crate) fn subject(number: u64) -> v1::Subject {
    let id_type = v1::IdType::Device.into();
    let identifier = v1::RawIdentifier {
        id_type,
        value: identifier(number),
    };
    v1::Subject {
        by: Some(v1::subject::By::Identifier(identifier)),
    }
}

fn identifier(number: u64) -> String {
    format!("bench-device-{number}")
}

impl Fill {
    pub(crate) fn run(self) -> anyhow::Result<()> {
        fill(&self.config, 0..self.subjects, self.critical)?;
        Ok(())
    }
}

/// Has the node of a configuration flag subjects, each once; gives the records that came of it, as they
/// are sent. Subjects with a number below `critical` get a CRITICAL flag.
pub(crate) fn fill(
    config: &Path,
    subjects: Range<u64>,
    critical: u64,
) -> anyhow::Result<Vec<Vec<u8>>> {
    let materials = Config::load_file(config)?.materials()?;
    let pepper = materials.peppers.of(materials.first.pepper_epoch).cloned();
    let pepper = pepper.context("expected the charter's pepper")?;
    let Node { store, mut replica } = open(materials)?;

    let begun = Instant::now();
    let mut done = subjects.start;
    let mut records = Vec::new();
    while done < subjects.end {
        let now = interlock_node_transport::system::clock::now();
        let some = FLAGS_A_STEP.min(subjects.end - done);
        let statements = (done..done + some).map(|number| {
            let id = normalise(IdType::Device, &identifier(number), 1)?;
            let flag = Flag {
                id_type: IdType::Device,
                severity: if number < critical {
                    Severity::Critical
                } else {
                    Severity::High
                },
                confidence: 90,
                applied_measure: Measure::Freeze,
                ..hard_flag(tag(&pepper, &id), now)
            };
            let salt = interlock_node_transport::system::clock::random()?;
            Ok(SaltedDraft::new(salt, Statement::Flag(flag)))
        });
        let statements = statements.collect::<anyhow::Result<_>>()?;

        let input = Input::publish(1, statements, None);
        let step = replica.step(&store, now, vec![input])?;
        store.commit(&step.changes)?;
        for effect in step.effects {
            match effect {
                Effect::Written {
                    response:
                        WriteResponse {
                            result: Err(error), ..
                        },
                    ..
                } => {
                    bail!("subject {done}: {error}")
                }
                Effect::Push(record) => records.push(record.to_vec()),
                _ => {}
            }
        }
        done += some;
    }

    // What was announced comes into force: else the node is busy with that while it is measured.
    std::thread::sleep(NOTICE);
    loop {
        let now = interlock_node_transport::system::clock::now();
        let step = replica.step(&store, now, vec![Input::Tick])?;
        store.commit(&step.changes)?;
        if replica.next_due(&store)?.is_none_or(|due| due > now) {
            break;
        }
    }

    let many = subjects.end - subjects.start;
    eprintln!("{many} subjects in {:.1} s", begun.elapsed().as_secs_f64());
    Ok(records)
}

/// The store of a node that does not run, and a replica on it.
pub(crate) fn open(materials: LoadedConfig) -> anyhow::Result<Node> {
    let LoadedConfig {
        config,
        first,
        later,
        feed,
        signer,
        settings,
        ..
    } = materials;
    std::fs::create_dir_all(&config.data)?;
    let store = Store::open(&config.data, [3; 8])?;
    store.bind(ConsortiumId(first.id().0))?;
    let start = SigningPrecondition::Forced {
        reason: "filled for a bench".to_owned(),
        last_signed: None,
    };
    let opening = ReplicaConfig {
        first,
        later,
        feed,
        signer,
        start,
    };
    // Else the node would decide everybody anew at its start.
    let replica = Replica::open(&store, opening)?.with_settings(&store, settings)?;
    Ok(Node { store, replica })
}
