//! What is printed once the sandbox is ready.

use std::fmt;

use interlock_console::Console;
use serde::Serialize;

use super::home::{Home, OWN_MEMBER};
use super::identifiers::Identifiers;
use super::lenders::Lenders;
use super::tokens::Tokens;
use crate::table::Table;

/// What a node requires of look-ups and checks.
const CONSENT: &str = "--purpose 'loan application' --consent K-1";

/// All that a backend needs to know.
#[derive(Debug, Serialize)]
pub(super) struct Report {
    address: String,
    token: String,
    /// As `--node` takes it.
    socket: String,
    /// A sign-in link, valid until the sandbox stops.
    console: String,
    people: Vec<Person>,
    identifiers: Vec<Identifiers>,
    #[serde(skip)]
    time_zone: String,
    #[serde(skip)]
    is_kept: bool,
}

#[derive(Debug, Serialize)]
struct Person {
    name: &'static str,
    token: String,
    /// A link that signs this person in.
    console: String,
}

impl Report {
    pub(super) fn new(home: &Home, lenders: &Lenders, tokens: Tokens, console: &Console) -> Self {
        let people: Vec<_> = tokens
            .people
            .into_iter()
            .map(|(name, token)| Person {
                name,
                console: console.sign_in_link(&token),
                token,
            })
            .collect();
        Self {
            address: home.url(),
            console: people[0].console.clone(),
            token: tokens.backend,
            people,
            socket: home.address(OWN_MEMBER),
            identifiers: lenders.identifiers.clone(),
            time_zone: home.time_zone.clone(),
            is_kept: home.is_kept(),
        }
    }

    fn row(&self, device: &str) -> Option<&Identifiers> {
        self.identifiers.iter().find(|row| row.device == device)
    }

    fn table(&self) -> String {
        let mut table =
            Table::new(&["DEVICE", "IDENTITY NUMBER", "PHONE", "WHAT HAPPENS"]).indented(2);
        for Identifiers {
            device,
            id_number,
            phone,
            outcome,
            ..
        } in &self.identifiers
        {
            table.row([device, id_number, phone, outcome].map(|cell| (*cell).to_owned()));
        }
        table.row(["any other", "", "", "NONE, until you flag it"].map(ToOwned::to_owned));
        table.to_string()
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            address,
            token,
            socket,
            ..
        } = self;

        writeln!(
            f,
            "The sandbox is ready: your own node and simulated lenders."
        )?;
        writeln!(f, "  address    {address}")?;
        writeln!(f, "  backend    {token}")?;
        for Person {
            name,
            token,
            console,
        } in &self.people
        {
            writeln!(f, "  {name:<9}  {token}  {console}")?;
        }
        writeln!(f, "  socket     {socket}  (needs no token)")?;
        writeln!(f, "  time zone  {}\n", self.time_zone)?;

        writeln!(f, "{}", self.table())?;
        writeln!(
            f,
            "Each row is one person. A device or phone alone gets at most REVIEW."
        )?;
        writeln!(
            f,
            "A default is a loan that is 90 days overdue, with the applied measure LOCK.\n"
        )?;

        writeln!(
            f,
            "Open a person's link for the console, or try this in another terminal:"
        )?;
        writeln!(f, "export INTERLOCK_NODE={address} INTERLOCK_TOKEN={token}")?;
        for (device, command) in [
            ("dev-owes", "activity check --case-ref A-1"),
            ("dev-locked", "lookup"),
        ] {
            if let Some(row) = self.row(device) {
                writeln!(
                    f,
                    "interlock {command} --id-number {} {CONSENT}",
                    row.id_number
                )?;
            }
        }

        let end = if self.is_kept {
            "keeps everything"
        } else {
            "removes everything"
        };
        write!(f, "Ctrl-C ends it and {end}.")
    }
}
