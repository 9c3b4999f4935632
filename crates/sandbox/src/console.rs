//! The web console of a node in this process.

use std::future::pending;
use std::net::Ipv4Addr;

use anyhow::{Context as _, anyhow};
use interlock_client::{Client, Options};
use interlock_console::{Config, Console};
use interlock_i18n::Language;

/// Binds a console for the node at `address`. It takes any free port, so that it is never in the
/// way of another sandbox.
pub(crate) async fn bind(address: &str, language: Option<Language>) -> anyhow::Result<Console> {
    let node = Client::connect_lazy(&address.parse()?, Options::default())?;
    let config = Config {
        language,
        ..Config::new((Ipv4Addr::LOCALHOST, 0).into())
    };
    Console::bind(node, config)
        .await
        .context("cannot start the console")
}

/// Serves until it is dropped. Returns only on failure.
pub(crate) async fn serve(console: Console) -> anyhow::Error {
    match console.serve(pending()).await {
        Ok(()) => anyhow!("the console has stopped"),
        Err(error) => anyhow::Error::from(error).context("the console has failed"),
    }
}
