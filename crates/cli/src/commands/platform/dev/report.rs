//! What is printed once the sandbox is ready.

use std::fmt;

use interlock_console::Console;
use serde::Serialize;

use super::home::{Home, OWN_MEMBER};
use super::identifiers::{COUNTER_IDENTIFIERS, Identifiers};
use super::lenders::Lenders;
use crate::client::is_found_unnamed;
use crate::table::Table;

/// What the API wants to know of a caller over HTTP, where the shell has the token.
const HEADERS: &str =
    r#"-H "authorization: Bearer $INTERLOCK_TOKEN" -H 'content-type: application/json'"#;
/// Who is to be looked up.
const QUESTION: &str =
    r#"{"subjects":[{"identifier":{"idType":"ID_TYPE_DEVICE","value":"dev-locked"}}]}"#;

/// All that a backend needs to know.
#[derive(Debug, Serialize)]
pub(super) struct Report {
    address: String,
    token: String,
    /// As `--node` takes it.
    socket: String,
    /// A sign-in link, valid until the sandbox stops.
    console: String,
    identifiers: Vec<Identifiers>,
    #[serde(skip)]
    is_kept: bool,
    #[serde(skip)]
    has_counter: bool,
}

impl Report {
    pub(super) fn new(home: &Home, lenders: &Lenders, token: String, console: &Console) -> Self {
        Self {
            address: home.url(),
            console: console.sign_in_link(&token),
            token,
            socket: home.address(OWN_MEMBER),
            identifiers: lenders.identifiers.clone(),
            is_kept: home.is_kept(),
            has_counter: home.has_counter(),
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { address, token, socket, console, identifiers, is_kept, has_counter } = self;
        writeln!(f, "The sandbox is ready: your own node and simulated lenders.")?;
        writeln!(f, "  address  {address}")?;
        writeln!(f, "  token    {token}")?;
        writeln!(f, "  socket   {socket}  (needs no token)")?;
        writeln!(f, "  console  {console}\n")?;
        let mut table =
            Table::new(&["DEVICE", "IDENTITY NUMBER", "PHONE", "WHAT HAPPENS"]).indented(2);
        for Identifiers { device, id_number, phone, outcome, .. } in identifiers {
            table.row([device, id_number, phone, outcome].map(|cell| (*cell).to_owned()));
        }
        table.row(["any other", "", "", "NONE, until you flag it"].map(ToOwned::to_owned));
        writeln!(f, "{table}\n")?;
        writeln!(f, "Try it in another terminal, with the command line or over HTTP:")?;
        let is_found = is_found_unnamed(address);
        let node = if is_found { String::new() } else { format!(" --node {address}") };
        writeln!(f, "export INTERLOCK_TOKEN={token}")?;
        writeln!(f, "interlock lookup --device dev-locked{node}")?;
        let ring = identifiers.iter().find(|row| row.device == COUNTER_IDENTIFIERS[0].device);
        if let Some(Identifiers { id_number, device, .. }) = ring {
            writeln!(
                f,
                "interlock activity check --id-number {id_number} --device {device} --case-ref A-1{node}"
            )?;
        }
        writeln!(
            f,
            "curl {address}/interlock.v1.Platform/Lookup {HEADERS} \\\n    -d '{QUESTION}'"
        )?;
        let end = if *is_kept { "keeps everything" } else { "removes everything" };
        let hint = if *has_counter { "" } else { " To see a fraud ring, use --counter." };
        write!(f, "Ctrl-C ends it and {end}.{hint}")
    }
}
