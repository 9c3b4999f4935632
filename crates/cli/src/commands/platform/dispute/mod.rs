//! `interlock dispute`: a borrower's objection to a flag, and the answer to it.

mod complaints;
mod list;
mod open;
mod resolve;
mod selection;

use clap::Subcommand;
use interlock_admin::exit::Exit;
use interlock_client::view::DisputeView;
use itertools::Itertools as _;

use crate::output::Output;

/// What can be done about a disputed flag.
#[derive(Debug, Subcommand)]
pub(crate) enum DisputeCommand {
    List(list::List),
    Complaints(complaints::Complaints),
    Open(Box<open::Open>),
    Resolve(resolve::Resolve),
}

impl DisputeCommand {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::List(list) => list.run(output).await,
            Self::Complaints(list) => list.run(output).await,
            Self::Open(open) => open.run(output).await,
            Self::Resolve(resolve) => resolve.run(output).await,
        }
    }
}

/// A warning about the other cases that a dispute covers, if there are any.
fn other_cases_warning(dispute: &DisputeView) -> Option<String> {
    let others = &dispute.other_cases;
    let disputed = if dispute.case_ref.is_empty() {
        &dispute.flag
    } else {
        &dispute.case_ref
    };
    (!others.is_empty()).then(|| {
        format!(
            "The dispute of {disputed:?} covers all cases: UPHELD or no answer also ends {}. \
         To keep those, withdraw the wrong flag and answer CORRECTED.",
            others.iter().join(", ")
        )
    })
}
