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
use home::Home;
use interlock_admin::exit::Exit;
use interlock_record::Country;
use lenders::Lenders;
use report::Report;
use tokens::Tokens;

use super::local_runtime::{self, stop_signal};
use crate::exit::say;
use crate::founding::console;
use crate::output::Output;

const NO_COUNTER: &str = "warning: an earlier release created this sandbox without a counter. Its data is here, but the simulated lenders are idle, and checks fail with COUNTER_UNAVAILABLE. For a full sandbox, name a new directory";

/// Start a sandbox: your own node, simulated lenders, identifiers with fixed outcomes.
///
/// Prints the API address, tokens for a backend and two people, sign-in links for the web console,
/// the test identifiers and a check to try. It has a counter, the policy `fast` and this machine's
/// time zone. All data is synthetic; the simulated lenders are real nodes in this process. Stop it
/// with Ctrl-C.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock dev
  interlock dev --dir sandbox                   # keeps its data and tokens across restarts
  interlock dev --listen 127.0.0.1:0 -o json    # for tests: any free port, with JSON output

JSON: {\"address\",\"token\",\"socket\",\"console\",
  \"people\":[{\"name\",\"token\",\"console\"}],
  \"identifiers\":[{\"device\",\"id_number\",\"phone\",\"passport\",\"outcome\"}]}")]
pub(crate) struct Dev {
    /// Has no effect: every sandbox has the recommended set-up.
    #[arg(long = "production", hide = true)]
    _production: bool,
    /// Loopback address for the API; port 0 picks a free port. Default: the address last used with
    /// --dir, otherwise 127.0.0.1:7200, where commands look for a node.
    #[arg(long, value_name = "ADDR")]
    listen: Option<SocketAddr>,
    /// Keep the sandbox's data in this directory. Default: a temporary directory, removed on exit.
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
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
        let home = Home::open(self.dir, self.listen, self.country)?;
        let counter = if home.has_counter {
            Some(home.start_counter().await?)
        } else {
            say(NO_COUNTER);
            None
        };
        let mut nodes = nodes::start(&home)?;
        let ended = tokio::select! {
            biased;
            () = &mut stop => Ok(()),
            error = nodes.failed() => Err(error),
            error = simulate(&home, output) => Err(error),
        };
        // The directory goes after the nodes.
        nodes.stop().await;
        drop(counter);
        drop(home);
        ended.map(|()| Exit::Done)
    }
}

/// Brings the outcomes about, says what there is, and keeps the lenders going. Returns only what went wrong.
async fn simulate(home: &Home, output: &mut Output) -> anyhow::Error {
    let begin = async {
        let lenders = Lenders::connect(home).await?;
        let alternating = if home.has_counter {
            Some(lenders.begin(home.is_new).await?)
        } else {
            None
        };
        let console = console::bind(&home.url(), None).await?;
        let tokens = Tokens::of(home).await?;
        // Later the developer may have changed them.
        if home.is_new {
            lenders.wait_for_measures(home).await?;
            book::report(home, &tokens.backend).await?;
        }
        lenders::wait_until_ready(home).await?;
        output.result(&Report::new(home, &lenders, tokens, &console))?;
        output.flush()?;
        anyhow::Ok((lenders, alternating, console))
    };
    match begin.await {
        Ok((_, None, console)) => console::serve(console).await,
        Ok((lenders, Some(alternating), console)) => tokio::select! {
            () = lenders.go_on(alternating) => anyhow!("the simulated lenders have ended"),
            error = console::serve(console) => error,
        },
        Err(error) => error,
    }
}
