//! `interlock init`.

use std::fmt;
use std::path::{Path, PathBuf};

use clap::Args;
use interlock_admin::charter::warn_founders;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::manual;
use interlock_admin::membership::{NodeFiles, first_policy, read_chain};
use interlock_admin::secret::read_secret;
use interlock_admin::wording::quoted;
use interlock_record::Country;
use serde::Serialize;

use super::join::Join;
use super::member_args::MemberArgs;
use super::questions::answer;
use super::values;
use crate::consent::is_interactive;
use crate::exit::say;
use crate::output::Output;

/// Create a node's directory, with keys and a configuration.
///
/// Each founding member runs it, and sends the resulting .member file to the one that writes the
/// charter. With --consortium it instead creates a consortium of one member. On a terminal it
/// prompts for missing values.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock init --production --member acme --address acme.example:7100 \\
      --governance-key governance.pub --recovery-key recovery.pub \\
      --country CN --time-zone Asia/Shanghai --quota 5000/1h \\
      --borrower-contact help@acme.example --min-overdue-amount 100
  interlock init --consortium trial --member acme --address 127.0.0.1:7100 \\
      --country CN --time-zone Asia/Shanghai")]
pub(crate) struct Init {
    /// Create a new consortium with this name.
    #[arg(long, value_name = "NAME", value_parser = values::text)]
    consortium: Option<String>,
    /// The consortium's policy. Default: the output of `interlock policy show cautious`, with
    /// --flags-only if there is no counter.
    #[arg(long, value_name = "FILE", requires = "consortium")]
    policy: Option<PathBuf>,
    /// Make all members of the new consortium use a counter, with this key (`interlock counter key`).
    #[arg(long, value_name = "FILE", requires = "consortium")]
    counter_key: Option<PathBuf>,
    #[command(flatten)]
    member: MemberArgs,
}

/// What a new node is for.
#[derive(Debug, Clone, Copy)]
enum Purpose {
    Found,
    Join,
    /// Several members write a first charter that names them all.
    FoundTogether,
}

#[derive(Debug, Serialize)]
struct Made {
    member: String,
    directory: PathBuf,
    config: PathBuf,
    /// The consortium that was founded.
    consortium: Option<String>,
    /// The member for a first charter; none: it is in one.
    line: Option<String>,
    /// The new governance key's directory.
    governance: Option<PathBuf>,
    #[serde(skip)]
    files: NodeFiles,
    #[serde(skip)]
    country: Country,
    #[serde(skip)]
    needs_counter_table: bool,
}

impl Init {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        // Read before anybody is asked.
        let counter_key = self.counter_key.as_deref().map(read_secret).transpose()?;
        let policy = first_policy(self.policy.as_deref(), counter_key.as_ref())?;
        let Self {
            consortium, member, ..
        } = self;

        let consortium = match consortium {
            Some(name) => Some(name),
            None if member.production && member.is_named() => None,
            None => match Purpose::ask()? {
                Purpose::Found => Some(answer(
                    "--consortium",
                    "the consortium's name, such as north",
                    values::text,
                )?),
                Purpose::Join => {
                    let charter = answer(
                        "the file of a charter",
                        "the file of its charter, which any member can give you",
                        |file| {
                            let known = read_chain(Path::new(file)).map(|_| PathBuf::from(file));
                            known.map_err(|error| format!("{error:#}"))
                        },
                    )?;
                    return Join::with(charter, member).run(output);
                }
                Purpose::FoundTogether => None,
            },
        };

        let has_table = member.settings.counter_table.is_some();
        if consortium.is_some() && has_table && counter_key.is_none() {
            let why = "--counter-table: a new consortium also needs --counter-key, so that its charter names the counter";
            return Err(Failure::usage(why).into());
        }

        let is_production = member.production;
        let new = member.prepare(None)?;
        let founded = if let Some(name) = consortium {
            Some(new.found(&name, &policy, counter_key.as_ref())?)
        } else {
            new.write_for_founder()?;
            None
        };

        if let Some(charter) = &founded {
            warn_founders(charter, say);
            if is_production && counter_key.is_none() {
                say(&format!(
                    "warning: this consortium has no counter, and adding one takes a vote. To found one that has, see {}",
                    manual::PRODUCTION
                ));
            }
        }

        let line = founded.is_none().then(|| new.line.to_string());
        output.finish(&Made {
            member: new.line.id.to_string(),
            directory: new.files.directory.clone(),
            config: new.files.config(),
            consortium: founded.map(|charter| charter.id().to_string()),
            line,
            governance: new.governance,
            files: new.files,
            country: new.country,
            needs_counter_table: counter_key.is_some() && !has_table,
        })
    }
}

impl Purpose {
    /// Asks what a node is for. A script says it with options.
    fn ask() -> anyhow::Result<Self> {
        if !is_interactive() {
            return Ok(Self::FoundTogether);
        }
        eprintln!(
            "What is this node for?\n  1  found a consortium: others join it later\n  2  join a consortium: you need the file of its charter, from any member\n  3  found one together with others, whose keys you collect for its first charter (recommended)"
        );
        answer("--consortium", "1, 2 or 3", |text| match text {
            "1" => Ok(Self::Found),
            "2" => Ok(Self::Join),
            "3" => Ok(Self::FoundTogether),
            _ => Err("expected 1, 2 or 3".to_owned()),
        })
    }
}

impl fmt::Display for Made {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            member,
            directory,
            config,
            consortium,
            line,
            governance,
            files,
            country,
            needs_counter_table,
        } = self;
        let directory = directory.display();
        let config = config.display();

        if let Some(consortium) = consortium {
            writeln!(f, "founded the consortium {consortium}")?;
        }
        writeln!(
            f,
            "made {directory} with the keys of {member}, and its configuration {config}"
        )?;
        if let Some(governance) = governance {
            writeln!(
                f,
                "move {} to a machine that runs no node: it signs charters for {member}",
                governance.display()
            )?;
        }

        writeln!(f, "\nnext:")?;
        if let Some(line) = line {
            return write_founding_steps(f, files, member, line);
        }

        let charter = files.to_give(&files.charters());
        if *needs_counter_table {
            writeln!(
                f,
                "  give {charter} to the counter's operator, and with its table run:"
            )?;
            writeln!(f, "  {} --counter-table FILE", files.join_command())?;
        }
        writeln!(f, "  {}", files.start_command())?;
        writeln!(f, "  {}", files.status_command())?;
        write!(
            f,
            "  give {charter} to whoever wants to join, and tell them to pass --country {country}"
        )
    }
}

/// The steps from a new node to a running consortium.
fn write_founding_steps(
    f: &mut fmt::Formatter<'_>,
    files: &NodeFiles,
    member: &str,
    line: &str,
) -> fmt::Result {
    let program = files.program();
    let pepper = quoted(&files.pepper());
    let counter_key = quoted(&files.counter_key());
    let charter = quoted(&files.charters());
    let member_file = files.to_give(&files.member_file(member));

    writeln!(
        f,
        "  send {member_file} to the founder, the member that writes the charter."
    )?;
    writeln!(
        f,
        "  It has no secrets, and stands for:\n  --member \"{line}\""
    )?;

    writeln!(
        f,
        "\nif you are the founder, collect every member's file, and run:"
    )?;
    writeln!(f, "  {program} key generate --pepper {pepper}")?;
    writeln!(f, "  {program} counter key --out {counter_key}")?;
    writeln!(f, "  interlock policy show cautious >policy.toml")?;
    writeln!(
        f,
        "  {program} charter init --name NAME --policy policy.toml --pepper {pepper} --counter-key {counter_key} --out {charter} --member-file FILE..."
    )?;

    writeln!(f, "\notherwise, save the founder's charter as {charter}.")?;
    writeln!(
        f,
        "then each member, the founder first, adds the counter's table and starts its node:"
    )?;
    writeln!(f, "  {} --counter-table FILE", files.join_command())?;
    writeln!(f, "  {}", files.start_command())?;
    write!(f, "\nall steps: {}", manual::PRODUCTION)
}
