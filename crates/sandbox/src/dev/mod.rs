//! A consortium in one process, for those who build a platform's backend.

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
use interlock_record::Country;

use self::home::Home;
pub use self::identifiers::Identifiers;
use self::lenders::Lenders;
pub use self::report::{Person, Report};
use self::tokens::Tokens;
use crate::console;
use crate::runtime::{block_on, stop_signal};

/// Shows the report of a sandbox that is ready.
pub type Announce<'a> = dyn FnMut(&Report) -> anyhow::Result<()> + 'a;

/// Runs a sandbox until the process is asked to stop. Without a directory, it uses a temporary one.
/// The API's address and the country default to those last used with the directory.
///
/// # Errors
/// When the directory or the address cannot be used, or a node or `announce` fails.
pub fn run(
    directory: Option<PathBuf>,
    listen: Option<SocketAddr>,
    country: Option<Country>,
    announce: &mut Announce<'_>,
) -> anyhow::Result<()> {
    block_on(async {
        let mut stop = pin!(stop_signal()?);
        let home = Home::open(directory, listen, country)?;
        let counter = if home.has_counter {
            Some(home.start_counter().await?)
        } else {
            None
        };

        let mut nodes = nodes::start(&home)?;
        let ended = tokio::select! {
            biased;
            () = &mut stop => Ok(()),
            error = nodes.failed() => Err(error),
            error = simulate(&home, announce) => Err(error),
        };

        // The directory goes after the nodes.
        nodes.stop().await;
        drop(counter);
        drop(home);
        ended
    })
}

/// Brings the outcomes about, says what there is, and keeps the lenders going. Returns only what went wrong.
async fn simulate(home: &Home, announce: &mut Announce<'_>) -> anyhow::Error {
    let begin = async {
        let lenders = Lenders::connect(home).await?;
        let alternating = if home.has_counter {
            Some(lenders.begin(home.is_new).await?)
        } else {
            None
        };
        let console = console::bind(&home.url(), None).await?;
        let tokens = Tokens::of(home, &console).await?;
        // Later the developer may have changed them.
        if home.is_new {
            lenders.wait_for_measures(home).await?;
            book::report(home, &tokens.backend).await?;
        }
        lenders::wait_until_ready(home).await?;
        announce(&Report::new(home, &lenders, tokens))?;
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
