//! `interlock dev`: a consortium in one process, for those who build a platform's backend.

use std::fmt;
use std::net::SocketAddr;
use std::path::PathBuf;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_record::Country;
use interlock_sandbox::dev::{self, Identifiers, Person, Report};
use serde::Serialize;

use crate::exit::say;
use crate::logging::log_to_stderr;
use crate::output::Output;
use crate::table::Table;

/// What a node requires of look-ups and checks.
const CONSENT: &str = "--purpose 'loan application' --consent K-1";

const NO_COUNTER: &str = "warning: an earlier release created this sandbox without a counter. Its data is here, but the simulated lenders are idle, and checks fail with COUNTER_UNAVAILABLE. For a full sandbox, name a new directory";

/// Start a sandbox: your own node, simulated lenders, identifiers with fixed outcomes.
///
/// Prints the API address, tokens for a backend and two people, sign-in links for the web console,
/// the test identifiers and a check to try. It has a counter, the policy `cautious` and this machine's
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
    #[arg(long)]
    dir: Option<PathBuf>,
    /// The nodes' country, such as ID or KE. The test identity numbers then have its format. Default:
    /// the country last used with --dir, otherwise CN.
    #[arg(long, value_name = "CODE")]
    country: Option<Country>,
}

impl Dev {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        log_to_stderr("error");
        dev::run(self.dir, self.listen, self.country, &mut |report| {
            if !report.has_counter {
                say(NO_COUNTER);
            }
            output.result(&ReportView(report))?;
            Ok(output.flush()?)
        })?;
        Ok(Exit::Done)
    }
}

#[derive(Serialize)]
struct ReportView<'a>(&'a Report);

impl ReportView<'_> {
    fn table(&self) -> Table {
        let mut table =
            Table::new(&["DEVICE", "IDENTITY NUMBER", "PHONE", "WHAT HAPPENS"]).indented(2);
        for Identifiers {
            device,
            id_number,
            phone,
            outcome,
            ..
        } in &self.0.identifiers
        {
            table.add(&[device, id_number, phone, outcome]);
        }
        table.row(["any other", "", "", "NONE, until you flag it"].map(ToOwned::to_owned));
        table
    }
}

impl fmt::Display for ReportView<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Report {
            address,
            token,
            socket,
            ..
        } = self.0;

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
        } in &self.0.people
        {
            writeln!(f, "  {name:<9}  {token}  {console}")?;
        }
        writeln!(f, "  socket     {socket}  (needs no token)")?;
        writeln!(f, "  time zone  {}\n", self.0.time_zone)?;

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
            if let Some(row) = self.0.identifiers.iter().find(|row| row.device == device) {
                writeln!(
                    f,
                    "interlock {command} --id-number {} {CONSENT}",
                    row.id_number
                )?;
            }
        }

        let end = if self.0.is_kept {
            "keeps everything"
        } else {
            "removes everything"
        };
        write!(f, "Ctrl-C ends it and {end}.")
    }
}
