//! `interlock breaker`: flags that the circuit breaker holds back.

mod accept;
mod list;

use clap::Subcommand;

pub(super) use accept::Accept;
pub(super) use list::List;

use interlock_admin::exit::Exit;

use crate::output::Output;

/// What can be done about records that the breaker holds.
#[derive(Debug, Subcommand)]
pub(crate) enum BreakerCommand {
    List(List),
    Accept(Accept),
}

impl BreakerCommand {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        match self {
            Self::List(list) => list.run(output).await,
            Self::Accept(accept) => accept.run(output).await,
        }
    }
}
