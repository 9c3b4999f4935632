//! What flags take on disk, at the member that issues them and at one that receives them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use clap::Args;
use interlock_store::{ColumnSizes, measure_columns};
use interlock_torture::node::Node;

use crate::harness::api::Backend;
use crate::harness::borrowers::Borrower;
use crate::harness::cpu::Processes;
use crate::harness::load::{BATCH, Flags, in_force};
use crate::harness::own_node::{Notice, Site, found, process_id};
use crate::harness::samples::Row;

/// There are this many times fewer flags where each has a call of its own.
const LONE_DIVISOR: u64 = 20;
/// Columns with fewer bytes per flag are not listed.
const MIN_LISTED_BYTES: f64 = 0.5;

/// Bytes per flag, by column.
#[derive(Debug, Args)]
pub(crate) struct Size {
    #[command(flatten)]
    site: Site,
    /// Another program to give the same input, as the floor.
    #[arg(long, value_name = "FILE")]
    reference: Option<PathBuf>,
    /// The number of flags in batches, each on a borrower of its own.
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u64).range(1..))]
    subjects: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Input {
    BatchedFlags,
    LoneFlags,
}

impl Size {
    pub(crate) async fn run(self) -> anyhow::Result<Vec<Row>> {
        let mut rows = Vec::new();
        let lone = self.subjects.div_ceil(LONE_DIVISOR);
        for (name, input, count) in [
            ("flag in a batch", Input::BatchedFlags, self.subjects),
            ("lone flag", Input::LoneFlags, lone),
        ] {
            let measured = self.measure(&self.site.interlock, input, count).await?;
            let reference = match &self.reference {
                Some(program) => Some(self.measure(program, input, count).await?),
                None => None,
            };
            for (index, member) in ["issuer", "receiver"].into_iter().enumerate() {
                let sizes = (&measured[index], reference.as_ref().map(|it| &it[index]));
                let is_main = input == Input::BatchedFlags && index == 0;
                let flushed = (&sizes.0.flushed, sizes.1.map(|it| &it.flushed));
                let compacted = (&sizes.0.compacted, sizes.1.map(|it| &it.compacted));
                for (state, columns) in [("flushed", flushed), ("compacted", compacted)] {
                    let name = format!("{name}, {member}, {state}");
                    rows.push(total(name, columns, count));
                    if is_main || (index == 0 && state == "compacted") {
                        rows.extend(by_column(columns, count));
                    }
                }
            }
        }
        Ok(rows)
    }

    /// Sends flags to the first of two members, and returns the sizes of both stores.
    async fn measure(
        &self,
        program: &Path,
        input: Input,
        count: u64,
    ) -> anyhow::Result<Vec<ColumnSizes>> {
        let directory = self.site.directory.join("consortium");
        let consortium = found(program, &directory, 2, Notice::Default)?;
        consortium.nodes.iter().try_for_each(Node::start)?;
        consortium.connected().await?;
        input.send(&consortium.nodes[0], count).await?;
        consortium.agreed().await?;
        for node in &consortium.nodes {
            in_force(node.connect().await?, Borrower(count - 1)).await?;
            Processes::one(process_id(node)?).idle().await?;
        }
        let mut sizes = Vec::new();
        for node in &consortium.nodes {
            node.stop().await?;
            sizes.push(measure_columns(&node.home.join("state/data"))?);
        }
        std::fs::remove_dir_all(directory)?;
        Ok(sizes)
    }
}

impl Input {
    /// One call after the other. Flags have an idempotency key, as those of the client libraries do.
    async fn send(self, node: &Node, count: u64) -> anyhow::Result<()> {
        let link = Backend::register(&node.url()).await?.link().await?;
        let per_call = if self == Self::BatchedFlags { BATCH } else { 1 };
        let mut flags = Flags::new(link, per_call);
        for first in (0..count).step_by(usize::try_from(per_call)?) {
            let key = format!("overdue-{}", Borrower(first).case_ref());
            flags
                .raise(first..count.min(first + per_call), &key)
                .await?;
        }
        Ok(())
    }
}

/// Bytes by column, of the measured program and of the reference.
type Columns<'a> = (&'a BTreeMap<String, u64>, Option<&'a BTreeMap<String, u64>>);

fn total(name: String, (measured, reference): Columns<'_>, count: u64) -> Row {
    let each = |bytes: &BTreeMap<String, u64>| bytes.values().sum::<u64>() as f64 / count as f64;
    row(name, each(measured), reference.map(each)).sampled(count)
}

/// The largest column first.
fn by_column((measured, reference): Columns<'_>, count: u64) -> Vec<Row> {
    let names: BTreeSet<_> = [Some(measured), reference]
        .into_iter()
        .flatten()
        .flat_map(BTreeMap::keys)
        .collect();
    let rows = names.into_iter().filter_map(|name| {
        let each = |it: &BTreeMap<String, u64>| *it.get(name).unwrap_or(&0) as f64 / count as f64;
        let bytes = each(measured);
        let reference = reference.map(each);
        let is_listed = bytes.max(reference.unwrap_or(0.0)) >= MIN_LISTED_BYTES;
        is_listed.then(|| row(format!("  {name}"), bytes, reference))
    });
    let mut rows: Vec<Row> = rows.collect();
    rows.sort_by(|a, b| b.value().total_cmp(&a.value()));
    rows
}

fn row(name: String, bytes: f64, reference: Option<f64>) -> Row {
    let row = Row::of(name, bytes, "bytes");
    match reference {
        Some(reference) => row.over(reference),
        None => row,
    }
}
