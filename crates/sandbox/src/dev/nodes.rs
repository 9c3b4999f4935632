//! The sandbox's nodes, and the ways to them.

use std::collections::BTreeSet;
use std::time::Duration;

use interlock_admin::exit::Failure;
use interlock_admin::secret::read_secret;
use interlock_client::{Client, Options};
use interlock_node::{Config, LoadedConfig, Sandbox};
use interlock_record::{Country, Pepper, SubjectTag, normalise_in, tag};

use super::home::{Home, OWN_MEMBER};
use super::identifiers::{Cause, Identifiers};
use crate::nodes::Nodes;

/// How long a call may take while all nodes start at once.
const CALL_LIMIT: Duration = Duration::from_secs(60);

/// Starts a node for each member of the sandbox.
///
/// # Errors
/// When what they need is not there, or not whole.
pub(super) fn start(home: &Home) -> anyhow::Result<Nodes> {
    let pepper = Pepper::from_bytes(*read_secret(&home.path("pepper.key"))?);
    let mut members = Vec::new();
    for member in [OWN_MEMBER].into_iter().chain(home.lenders()) {
        let mut materials =
            materials(home, member).map_err(|error| Failure::bad_input(format!("{error:#}")))?;
        if member == OWN_MEMBER {
            materials.config.api.listen = Some(home.listen);
            materials.sandbox = faults(&pepper, home.country);
        } else {
            materials.sandbox.unlimited_flags = true;
        }
        members.push((member, materials));
    }
    Ok(Nodes::start(members))
}

fn materials(home: &Home, member: &str) -> anyhow::Result<LoadedConfig> {
    Config::load_file(&home.config(member))?.materials()
}

/// What goes wrong with look-ups at the developer's own node.
fn faults(pepper: &Pepper, country: Country) -> Sandbox {
    let rows = Identifiers::all(country);
    let subjects = |cause: Cause| -> BTreeSet<SubjectTag> {
        let caused = rows.iter().filter(|row| row.cause == cause);
        let ids = caused.flat_map(Identifiers::each);
        ids.filter_map(|(id_type, text)| {
            normalise_in(country, id_type, text, id_type.since_rules()).ok()
        })
        .map(|id| tag(pepper, &id))
        .collect()
    };
    Sandbox {
        unavailable: subjects(Cause::Unavailable),
        slow: subjects(Cause::Slow),
        uncounted: subjects(Cause::Uncounted),
        ..Sandbox::default()
    }
}

/// The way to a member's node, at its socket. A token of this process's environment is for others.
pub(super) async fn connect(home: &Home, member: &str) -> anyhow::Result<Client> {
    let options = Options {
        timeout: CALL_LIMIT,
        ..Options::default()
    };
    Ok(Client::connect(&home.address(member).parse()?, options).await?)
}
