//! `interlock issuers`: who the members are, and whether they are independent.

mod independence;
mod list;
mod seen;
mod witnesses;

use std::path::PathBuf;

use clap::Args;
use independence::IndependenceView;
use interlock_admin::exit::Exit;
use list::ListView;
use seen::Seen;

use crate::client::NodeArgs;
use crate::output::Output;
use crate::progress;

/// List members, or find members that copy each other's flags.
///
/// For every ordered pair of members, --independence compares how often one flagged a subject
/// within 30 days before the other with how often that would happen by chance. The result is
/// advisory and changes nothing. If a quorum agrees that two members are not independent, it puts
/// them in the same `group` in the next charter version, and they then count as one witness. See
/// docs/guides/policy.md#detect-members-that-copy-flags for interpretation, error rates and limitations.
///
/// With --events it reads a CSV file, optionally gzipped, instead of querying a node. The header
/// names the columns: time, issuer, op (add, del or repay), subject and, optionally, batch (how
/// many entries the issuer changed at once).
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock issuers --node unix:/run/interlock.sock
  interlock issuers --independence
  interlock issuers --independence --events events.csv.gz --witnesses 2,3 --group acme,bolt")]
pub(crate) struct Issuers {
    /// Find members whose flags follow another member's too closely to be independent.
    #[arg(long)]
    independence: bool,
    /// Show every pair, including those with no finding.
    #[arg(long, requires = "independence")]
    all: bool,
    /// Analyse this event file instead of querying a node; - reads stdin.
    #[arg(long, value_name = "FILE.csv[.gz]", requires = "independence")]
    events: Option<PathBuf>,
    /// Count the subjects in the file that are locked if a lock requires this many witnesses, with
    /// and without treating dependent members as one.
    #[arg(long, value_name = "N,N,...", value_delimiter = ',', requires = "events", value_parser = clap::value_parser!(u64).range(1..=100))]
    witnesses: Vec<u64>,
    /// Members to treat as one for --witnesses; may be repeated. Default: those found to be
    /// dependent.
    #[arg(long = "group", value_name = "ID,ID,...", requires = "witnesses")]
    groups: Vec<String>,
    #[command(flatten)]
    node: NodeArgs,
}

impl Issuers {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        if let Some(path) = &self.events {
            let events = seen::read(path)?;
            let mut view = IndependenceView::of(&Seen::of_events(&events), self.all);
            if !self.witnesses.is_empty() {
                let groups = witnesses::groups(&self.groups, &view.groups)?;
                view.locks = Some(witnesses::count(&events, &self.witnesses, &groups)?);
            }
            return output.finish(&view);
        }
        let node = self.node.connect().await?;
        let (seen, issuers) = progress::during("reading flags", Seen::of_node(&node)).await?;
        if self.independence {
            output.result(&IndependenceView::of(&seen, self.all))?;
        } else {
            output.result(&ListView::of(&seen, issuers))?;
        }
        Ok(Exit::Done)
    }
}
