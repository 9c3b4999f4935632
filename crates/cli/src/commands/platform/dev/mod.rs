//! `interlock dev`: a consortium in one process, for those who build a platform's backend.

mod activities;
mod book;
mod defaulter;
mod flags;
mod home;
mod identifiers;
mod lenders;
mod nodes;
mod report;
mod shared;
mod tokens;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::pin::pin;

use anyhow::anyhow;
use clap::Args;
use interlock_record::Country;

use super::local_runtime::{self, stop_signal};
use crate::exit::Exit;
use crate::founding::console;
use crate::output::Output;
use home::{Home, Mode};
use lenders::Lenders;
use report::Report;
use tokens::Tokens;

/// Start a sandbox: your own node, simulated lenders, identifiers with fixed outcomes.
///
/// Prints the API address, a token, a sign-in link for the web console, the test identifiers and
/// commands to try. All data is synthetic; the simulated lenders are real nodes in this process.
/// Stop it with Ctrl-C.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock dev --production                    # the recommended set-up
  interlock dev --counter                       # with a counter, a fraud ring and a family
  interlock dev --dir sandbox                   # keeps its data and token across restarts
  interlock dev --listen 127.0.0.1:0 -o json    # for tests: any free port, with JSON output

JSON: {\"address\",\"token\",\"socket\",\"console\",
  \"identifiers\":[{\"device\",\"id_number\",\"phone\",\"passport\",\"outcome\"}]}
  With --production, also \"people\":[{\"name\",\"token\",\"console\"}]")]
pub(crate) struct Dev {
    /// Use the recommended set-up: production settings, the policy `fast` and a counter. Prints tokens
    /// for a backend and two people. A sandbox in --dir keeps this choice.
    #[arg(long)]
    production: bool,
    /// Loopback address for the API; port 0 picks a free port. Default: the address last used with
    /// --dir, otherwise 127.0.0.1:7200, where commands look for a node.
    #[arg(long, value_name = "ADDR")]
    listen: Option<SocketAddr>,
    /// Keep the sandbox's data in this directory. Default: a temporary directory, removed on exit.
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
    /// Count applications and loans at a counter, which runs in memory. Checks then also count the
    /// users of phones, cards and devices, and look-ups show no activity.
    #[arg(long, conflicts_with = "dir")]
    counter: bool,
    /// The nodes' country, such as ID or KE. The test identity numbers then have its format. Default:
    /// the country last used with --dir, otherwise CN.
    #[arg(long, value_name = "CODE")]
    country: Option<Country>,
}

impl Dev {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        local_runtime::block_on(self.serve(output))
    }

    async fn serve(self, output: &mut Output) -> anyhow::Result<Exit> {
        let mut stop = pin!(stop_signal()?);
        let mode = if self.production {
            Mode::Production
        } else {
            Mode::Lenient
        };
        let mut home = tokio::select! {
            biased;
            () = &mut stop => return Ok(Exit::Done),
            home = Home::open(self.dir, self.listen, self.country, mode) => home?,
        };
        if self.counter || home.mode == Mode::Production {
            home.start_counter().await?;
        }
        let mut nodes = nodes::start(&home)?;
        let ended = tokio::select! {
            biased;
            () = &mut stop => Ok(()),
            error = nodes.failed() => Err(error),
            error = simulate(&home, output) => Err(error),
        };
        // The directory goes after the nodes.
        nodes.stop().await;
        drop(home);
        ended.map(|()| Exit::Done)
    }
}

/// Brings the outcomes about, says what there is, and keeps the lenders going. Returns only what went wrong.
async fn simulate(home: &Home, output: &mut Output) -> anyhow::Error {
    let begin = async {
        let lenders = Lenders::connect(home).await?;
        lenders.record_activities().await?;
        if home.is_new {
            lenders.share_identifiers().await?;
        }
        lenders.lend_to_defaulter().await?;
        let alternating = lenders.raise_flags().await?;
        let console = console::bind(&home.url(), None).await?;
        let tokens = Tokens::of(home).await?;
        // Later the developer may have changed them.
        if home.is_new {
            lenders.wait_for_measures(home).await?;
        }
        if home.is_new && home.mode == Mode::Production {
            book::report(home, &tokens.backend).await?;
        }
        output.result(&Report::new(home, &lenders, tokens, &console))?;
        output.flush()?;
        anyhow::Ok((lenders, alternating, console))
    };
    match begin.await {
        Ok((lenders, alternating, console)) => tokio::select! {
            () = lenders.go_on(alternating) => anyhow!("the simulated lenders have ended"),
            error = console::serve(console) => error,
        },
        Err(error) => error,
    }
}
