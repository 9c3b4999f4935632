//! `interlock init`.

use std::fmt;
use std::path::{Path, PathBuf};

use clap::Args;
use interlock_record::Country;
use interlock_rules::charter::{Charter, SignedCharter};
use interlock_rules::policy::Policy;
use serde::Serialize;

use super::files::NodeFiles;
use super::join::{Join, charters};
use super::new_member::MemberArgs;
use super::questions::{answer, can_ask};
use super::values;
use crate::chain::write_charters;
use crate::commands::governance::charter::{FirstCharter, warn_founders};
use crate::commands::simulation::policy::show::Sample;
use crate::exit::{Exit, Failure, say};
use crate::file::read_policy_text;
use crate::manual;
use crate::output::{Output, quoted};
use crate::secret::{new_secret, write_public, write_secret};

/// Create a node's directory, with keys and a commented configuration.
///
/// Each founding member runs it, and sends the resulting .member file to the one that writes the
/// charter. With --consortium it instead creates a consortium of one member, without a counter. On a
/// terminal it prompts for missing values.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock init --production --member acme --address acme.example:7100 \\
      --governance-key governance.pub --recovery-key recovery.pub \\
      --country CN --time-zone Asia/Shanghai --quota 5000/1h \\
      --borrower-contact help@acme.example --metrics-listen 127.0.0.1:7600
  interlock init --consortium trial --member acme --address 127.0.0.1:7100")]
pub(crate) struct Init {
    /// Create a new consortium with this name.
    #[arg(long, value_name = "NAME", value_parser = values::text)]
    consortium: Option<String>,
    /// The consortium's policy. Default: the output of `interlock policy show automatic`.
    #[arg(long, value_name = "FILE", requires = "consortium")]
    policy: Option<PathBuf>,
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
    country: Option<Country>,
}

impl Init {
    pub(crate) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let Self {
            consortium,
            policy,
            member,
        } = self;
        let policy = match &policy {
            Some(file) => (file.display().to_string(), read_policy_text(file)?),
            None => (
                "the sample policy".to_owned(),
                Sample::Automatic.text().to_owned(),
            ),
        };
        // Read before anybody is asked.
        Policy::from_toml(&policy.0, &policy.1)?;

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
                            let known = charters(Path::new(file)).map(|_| PathBuf::from(file));
                            known.map_err(|error| format!("{error:#}"))
                        },
                    )?;
                    return Join::with(charter, member).run(output);
                }
                Purpose::FoundTogether => None,
            },
        };

        let is_production = member.production;
        let new = member.prepare(None)?;
        let founded = match consortium {
            None => None,
            Some(name) => {
                let pepper = new_secret()?;
                let first = FirstCharter::new(name, vec![new.line.clone()]);
                let document = first.text((&policy.0, &policy.1), &pepper)?;
                let charter = Charter::parse("the charter", &document)
                    .map_err(|error| Failure::bad_input(error.message))?;
                Some((charter, document, pepper))
            }
        };

        new.write(|files| {
            let Some((_, document, pepper)) = &founded else {
                let text = toml::to_string(&new.line)?;
                let path = new.files.member_file(new.line.id.as_str());
                return files.file(&path, |path| write_public(path, &text));
            };
            let first = SignedCharter {
                document: document.clone(),
                signatures: Vec::new(),
            };
            files.file(&new.files.pepper(), |path| write_secret(path, pepper))?;
            files.file(&new.files.charters(), |path| write_charters(path, &[first]))
        })?;

        if let Some((charter, ..)) = &founded {
            warn_founders(charter);
            if is_production {
                say(&format!(
                    "warning: this consortium has no counter, and adding one takes a vote. To found one that has, see {}",
                    manual::PRODUCTION
                ));
            }
        }

        let line = if founded.is_some() {
            None
        } else {
            Some(new.line.to_string())
        };
        output.result(&Made {
            member: new.line.id.to_string(),
            directory: new.files.directory.clone(),
            config: new.files.config(),
            consortium: founded.map(|(charter, ..)| charter.id().to_string()),
            line,
            governance: new.governance,
            files: new.files,
            country: new.country,
        })?;
        Ok(Exit::Done)
    }
}

impl Purpose {
    /// Asks what a node is for. A script says it with options.
    fn ask() -> anyhow::Result<Self> {
        if !can_ask() {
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
            write_founding_steps(f, files, member, line)
        } else {
            writeln!(f, "  {}", files.start_command())?;
            writeln!(f, "  {}", files.status_command())?;
            write!(
                f,
                "  give {} to whoever wants to join",
                files.to_give(&files.charters())
            )?;
            country
                .iter()
                .try_for_each(|it| write!(f, ", and tell them to pass --country {it}"))
        }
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
    let counter_key = quoted(&files.directory.join("counter.key"));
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

    writeln!(
        f,
        "\notherwise, save the founder's charter as {charter}, add the counter's"
    )?;
    writeln!(
        f,
        "table to {}, and once the founder's node runs:",
        files.config().display()
    )?;
    writeln!(f, "  {}", files.join_command())?;
    write!(f, "\nall steps: {}", manual::PRODUCTION)
}
