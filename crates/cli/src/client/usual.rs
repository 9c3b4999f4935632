//! Which node is asked: the one that is named, else the one of this machine.

use std::env;
use std::sync::OnceLock;
use std::time::Duration;

use interlock_admin::connection::ca_pem;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::service;
use interlock_client::{Client, Error, NodeAddress, Options};

use super::connect::options;

/// The variable that names a node.
const VARIABLE: &str = "INTERLOCK_NODE";
/// Where a node of this machine listens that does not run as the service.
const LOOPBACK: &str = "http://127.0.0.1:7200";

/// The node that stands before the command: `interlock --node ADDR node status`.
static BEFORE_COMMAND: OnceLock<NodeAddress> = OnceLock::new();

/// From now on commands ask this node, unless they name another themselves.
pub(crate) fn ask_by_default(address: NodeAddress) {
    let _ = BEFORE_COMMAND.set(address);
}

/// The node that the command names, or else the one that is named outside it.
pub(super) fn named(in_command: Option<NodeAddress>) -> Result<Option<NodeAddress>, Failure> {
    if let Some(address) = in_command.or_else(|| BEFORE_COMMAND.get().cloned()) {
        return Ok(Some(address));
    }
    let Some(text) = env::var_os(VARIABLE).filter(|text| !text.is_empty()) else {
        return Ok(None);
    };
    let address = text.to_string_lossy().parse();
    address
        .map(Some)
        .map_err(|error| Failure::usage(format!("{VARIABLE}: {error}")))
}

/// Reaches the node of this machine.
///
/// # Errors
/// [`Failure`] when none answers.
pub(super) async fn connect(timeout: Duration) -> Result<Client, Failure> {
    first_of([&format!("unix:{}", service::SOCKET), LOOPBACK], timeout).await
}

/// A client without a token that connects on first use. It never defaults to the service's socket,
/// where a caller needs no token.
///
/// # Errors
/// [`Failure`] when the environment is invalid.
pub(crate) fn connect_anonymously(address: Option<NodeAddress>) -> Result<Client, Failure> {
    let address = named(address)?.map_or_else(|| LOOPBACK.parse(), Ok)?;
    let options = Options {
        ca_pem: ca_pem(&address)?,
        ..Options::default()
    };
    Ok(Client::connect_lazy(&address, options)?)
}

/// Reaches the first that answers: the service's socket may be there for others only.
async fn first_of(addresses: [&str; 2], timeout: Duration) -> Result<Client, Failure> {
    let mut causes = Vec::new();
    for address in addresses {
        let address: NodeAddress = address.parse()?;
        match Client::connect(&address, options(&address, timeout)?).await {
            Ok(node) => return Ok(node),
            Err(Error::Connect { cause, .. }) => causes.push(format!("{address} ({cause})")),
            Err(error) => return Err(error.into()),
        }
    }
    let tried = causes.join(" or ");
    let advice = if tried.contains("Permission denied") {
        "run this as the user of the service, or name another node with --node"
    } else {
        "start it, or name another with --node"
    };
    let message = format!("no node at {tried}: {advice}");
    Err(Failure::new(Exit::Unreachable, message))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_node_that_nobody_names_is_looked_for_in_both_places() {
        let limit = Duration::from_secs(10);
        let dir = tempfile::tempdir().expect("a directory of our own");
        let socket = format!("unix:{}", dir.path().join("a.sock").display());
        let nowhere = "http://127.0.0.1:1";
        let error = first_of([&socket, nowhere], limit)
            .await
            .expect_err("nobody is there");
        let error = error.to_string();
        assert!(
            error.contains(&socket) && error.contains(nowhere),
            "{error}"
        );
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0")
            .await
            .expect("a port");
        let there = format!("http://{}", listener.local_addr().expect("bound"));
        let found = first_of([&socket, &there], limit)
            .await
            .expect("it listens");
        assert_eq!(found.address().to_string(), there);
    }
}
