//! `interlock proof`: proof of a decision, for somebody who has no node.

mod export;
mod verdict;
mod verify;

use clap::Subcommand;
use interlock_admin::exit::Exit;

use crate::output::Output;

/// What can be done with the proof of a decision.
#[derive(Debug, Subcommand)]
pub(crate) enum ProofCommand {
    Export(Box<export::Export>),
    Verify(verify::Verify),
}

impl ProofCommand {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::Export(export) => export.run(output).await,
            Self::Verify(verify) => verify.run(output),
        }
    }
}
