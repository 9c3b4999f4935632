//! What is printed once the sandbox is ready.

use std::fmt;

use interlock_console::Console;
use serde::Serialize;

use super::home::{Home, Mode, OWN_MEMBER};
use super::identifiers::{COUNTER_IDENTIFIERS, Identifiers};
use super::lenders::Lenders;
use super::tokens::Tokens;
use crate::client::is_found_unnamed;
use crate::table::Table;

/// What the API wants to know of a caller over HTTP, where the shell has the token.
const HEADERS: &str =
    r#"-H "authorization: Bearer $INTERLOCK_TOKEN" -H 'content-type: application/json'"#;
/// Who is to be looked up.
const QUESTION: &str =
    r#"{"subjects":[{"identifier":{"idType":"ID_TYPE_DEVICE","value":"dev-locked"}}]}"#;
/// What a production node requires of look-ups and checks.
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
    #[serde(skip_serializing_if = "Vec::is_empty")]
    people: Vec<Person>,
    identifiers: Vec<Identifiers>,
    #[serde(skip)]
    mode: Mode,
    #[serde(skip)]
    is_kept: bool,
    #[serde(skip)]
    has_counter: bool,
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
            console: match people.first() {
                Some(person) => person.console.clone(),
                None => console.sign_in_link(&tokens.backend),
            },
            token: tokens.backend,
            people,
            socket: home.address(OWN_MEMBER),
            identifiers: lenders.identifiers.clone(),
            mode: home.mode,
            is_kept: home.is_kept(),
            has_counter: home.has_counter(),
        }
    }

    fn write_production(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            address,
            token,
            socket,
            ..
        } = self;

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
        writeln!(f, "  socket     {socket}  (needs no token)\n")?;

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
        Ok(())
    }

    fn write_lenient(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            address,
            token,
            socket,
            console,
            ..
        } = self;

        writeln!(f, "  address  {address}")?;
        writeln!(f, "  token    {token}")?;
        writeln!(f, "  socket   {socket}  (needs no token)")?;
        writeln!(f, "  console  {console}\n")?;
        writeln!(f, "{}\n", self.table())?;

        writeln!(
            f,
            "Try it in another terminal, with the command line or over HTTP:"
        )?;
        let is_found = is_found_unnamed(address);
        let node = if is_found {
            String::new()
        } else {
            format!(" --node {address}")
        };
        writeln!(f, "export INTERLOCK_TOKEN={token}")?;
        if let Some(Identifiers {
            id_number, device, ..
        }) = self.row(COUNTER_IDENTIFIERS[0].device)
        {
            writeln!(
                f,
                "interlock activity check --id-number {id_number} --device {device} --case-ref A-1{node}"
            )?;
        }
        writeln!(f, "interlock lookup --device dev-locked{node}")?;
        writeln!(
            f,
            "curl {address}/interlock.v1.Platform/Lookup {HEADERS} \\\n    -d '{QUESTION}'"
        )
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
        writeln!(
            f,
            "The sandbox is ready: your own node and simulated lenders."
        )?;
        match self.mode {
            Mode::Lenient => self.write_lenient(f)?,
            Mode::Production => self.write_production(f)?,
        }
        let end = if self.is_kept {
            "keeps everything"
        } else {
            "removes everything"
        };
        let hint = if self.has_counter {
            ""
        } else {
            " To see a fraud ring, use --counter."
        };
        write!(f, "Ctrl-C ends it and {end}.{hint}")
    }
}
