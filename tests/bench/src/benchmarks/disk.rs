//! What one publication costs on the disk: its step and commit, without and with the write to
//! `last-signed` that precedes the release of a signature. No node runs.

use std::path::PathBuf;
use std::time::Instant;

use anyhow::Context as _;
use clap::Args;
use interlock_engine::replica::{Input, SaltedDraft};
use interlock_node::custody::last_signed::LastSigned;
use interlock_node_transport::system::clock::{now, random};
use interlock_record::{Statement, SubjectTag};
use interlock_trials::consortium::{Consortium, Shape, feed};

use crate::harness::floor;
use crate::harness::measurement::{Case, Schedule};
use crate::harness::population::{Node, flag};
use crate::harness::samples::Row;

/// One flag at a time, written as a node writes it.
#[derive(Debug, Args)]
pub(crate) struct Disk {
    /// Where to write: not on a tmpfs.
    #[arg(long)]
    directory: PathBuf,
}

impl Disk {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let last_signed = LastSigned::open(&self.directory.join("last-signed"), feed(0, 1))?;
        let cases = [
            self.publishing("with", Some(last_signed))?,
            self.publishing("without", None)?,
            floor::fsyncs(&self.directory)?,
        ];
        let [with, without, fsync] = schedule.compare(cases).await?;
        let fsync = fsync.latency("  floor: fsync");
        let without = without
            .latency("publish without last-signed")
            .beside(&fsync);
        let with = with
            .latency("publish with last-signed, as a node does")
            .beside(&without);
        Ok(vec![with, without, fsync])
    }

    fn publishing(
        &self,
        name: &str,
        mut last_signed: Option<LastSigned>,
    ) -> anyhow::Result<Case<'static>> {
        let consortium = Consortium::new(&Shape::default());
        let Node { store, mut replica } = Node::open(&consortium, &self.directory.join(name))?;
        Ok(Case::repeating(async move || {
            let flag = Statement::Flag(flag(SubjectTag(random()?), now()));
            let statements = vec![SaltedDraft::new(random()?, flag)];
            let publish = Input::publish(1, statements, None);
            let begun = Instant::now();
            let step = replica.step(&store, now(), vec![publish])?;
            store.commit(&step.changes)?;
            let signed = step.signed.context("the flag was not signed")?;
            if let Some(last_signed) = &mut last_signed {
                last_signed.remember(signed)?;
            }
            Ok(begun.elapsed())
        }))
    }
}
