//! A large consortium of real nodes on loopback.

mod absent;
mod acknowledgements;
mod cost;
mod history;
mod mesh;

use clap::builder::RangedU64ValueParser;
use clap::{Args, ValueEnum};

use self::cost::Cost;
use crate::harness::own_node::{Notice, Site, found};
use crate::harness::samples::Row;

/// The size of the consortium that costs are compared with.
const FEW_MEMBERS: usize = 10;

/// What many members cost, and what happens while some are absent.
#[derive(Debug, Args)]
pub(crate) struct Members {
    #[command(flatten)]
    site: Site,
    /// The number of members.
    #[arg(long, default_value_t = 100, value_parser = RangedU64ValueParser::<usize>::new().range(4..))]
    nodes: usize,
    /// Run only this part; may be repeated.
    #[arg(long, value_enum)]
    only: Vec<Part>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Part {
    Cost,
    Absent,
    Acknowledgements,
    Start,
}

impl Members {
    pub(crate) async fn run(self) -> anyhow::Result<Vec<Row>> {
        let mut rows = Vec::new();
        if let Err(error) = self.run_parts(&mut rows).await {
            // The finished parts took minutes.
            for row in &rows {
                eprintln!("{}", row.to_json());
            }
            return Err(error);
        }
        Ok(rows)
    }

    async fn run_parts(&self, rows: &mut Vec<Row>) -> anyhow::Result<()> {
        if self.runs(Part::Cost) || self.runs(Part::Absent) {
            rows.extend(Box::pin(self.in_real_time()).await?);
        }
        if self.runs(Part::Acknowledgements) {
            rows.extend(Box::pin(acknowledgements::run(&self.site, self.nodes)).await?);
        }
        if self.runs(Part::Start) {
            rows.extend(Box::pin(history::run(&self.site, self.nodes)).await?);
        }
        Ok(())
    }

    fn runs(&self, part: Part) -> bool {
        self.only.is_empty() || self.only.contains(&part)
    }

    /// The two parts that share a consortium.
    async fn in_real_time(&self) -> anyhow::Result<Vec<Row>> {
        let Site {
            interlock,
            directory,
        } = &self.site;
        let mut floor = None;
        if self.runs(Part::Cost) {
            let few = found(
                interlock,
                &directory.join("few"),
                FEW_MEMBERS,
                Notice::Default,
            )?
            .nodes;
            mesh::start(&few).await?;
            floor = Some(Cost::measure(&few).await?);
        }
        let nodes = found(
            interlock,
            &directory.join("many"),
            self.nodes,
            Notice::Default,
        )?
        .nodes;
        mesh::start(&nodes).await?;
        let mut rows = Vec::new();
        if let Some(floor) = floor {
            rows.extend(Cost::measure(&nodes).await?.rows(&floor)?);
        }
        if self.runs(Part::Absent) {
            rows.extend(Box::pin(absent::run(&nodes)).await?);
        }
        Ok(rows)
    }
}
