//! What is printed once the sandbox is ready.

use serde::Serialize;

use super::home::{Home, OWN_MEMBER};
use super::identifiers::Identifiers;
use super::lenders::Lenders;
use super::tokens::Tokens;

/// All that a backend needs to know.
#[derive(Debug, Serialize)]
pub struct Report {
    /// The URL of the API.
    pub address: String,
    /// The backend's token.
    pub token: String,
    /// As `--node` takes it.
    pub socket: String,
    /// A sign-in link, valid until the sandbox stops.
    pub console: String,
    /// The staff.
    pub people: Vec<Person>,
    /// The test identifiers.
    pub identifiers: Vec<Identifiers>,
    /// The name of the nodes' time zone.
    #[serde(skip)]
    pub time_zone: String,
    /// Whether its data is there again at the next start.
    #[serde(skip)]
    pub is_kept: bool,
    /// Without a counter, the simulated lenders are idle and checks fail.
    #[serde(skip)]
    pub has_counter: bool,
}

/// A member of staff at the developer's node.
#[derive(Debug, Serialize)]
pub struct Person {
    /// The name in the audit log.
    pub name: &'static str,
    /// A token with all roles.
    pub token: String,
    /// A link that signs this person in.
    pub console: String,
}

impl Report {
    pub(super) fn new(home: &Home, lenders: &Lenders, tokens: Tokens) -> Self {
        Self {
            address: home.url(),
            console: tokens.people[0].console.clone(),
            token: tokens.backend,
            people: tokens.people,
            socket: home.address(OWN_MEMBER),
            identifiers: lenders.identifiers.clone(),
            time_zone: home.time_zone.clone(),
            is_kept: home.is_kept(),
            has_counter: home.has_counter,
        }
    }
}
