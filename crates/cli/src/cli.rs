//! The command line: the groups of commands, and what all commands share.

use std::ffi::OsString;

use std::pin::pin;
use std::time::Duration;

use anyhow::Context as _;
use clap::error::ErrorKind;
use clap::{ArgMatches, Args, CommandFactory as _, FromArgMatches as _, Parser, Subcommand};
use interlock_admin::exit::{Exit, Failure};
use interlock_client::NodeAddress;
use tokio::runtime::Runtime;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::oneshot;

use crate::client::{NODE_OPTION, ask_by_default};
use crate::commands::{
    self, GovernanceCommand, OperatorCommand, PlatformCommand, ProgramCommand, ReviewerCommand,
    SimulationCommand,
};
use crate::exit::{self, say_as_program};
use crate::import;
use crate::output::{Format, Output};
use crate::progress;
use crate::screen;

/// The options that may stand before the command. Each takes a value.
const PROGRAM_OPTIONS: [&str; 3] = ["-o", "--output", "--node"];

/// Share loan risk with other lenders, and act on it together.
#[derive(Debug, Parser)]
#[command(
    name = "interlock",
    version,
    long_version = crate::version::LONG,
    after_help = exit::HELP,
    arg_required_else_help = true
)]
pub(crate) struct Cli {
    #[command(flatten)]
    options: ProgramOptions,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Args)]
struct ProgramOptions {
    /// Output format: text, or JSON with one document per line.
    #[arg(short = 'o', long = "output", global = true, default_value = "human")]
    format: Format,
    /// The node to connect to, for commands that accept --node.
    #[arg(long = NODE_OPTION, value_name = "ADDR")]
    node: Option<NodeAddress>,
}

#[derive(Debug, Subcommand)]
#[expect(clippy::large_enum_variant, reason = "there is one value per process")]
enum Command {
    #[command(flatten)]
    Platform(PlatformCommand),
    #[command(flatten)]
    Reviewer(ReviewerCommand),
    #[command(flatten)]
    Operator(OperatorCommand),
    #[command(flatten)]
    Governance(GovernanceCommand),
    #[command(flatten)]
    Simulation(SimulationCommand),
    #[command(flatten)]
    Program(ProgramCommand),
}

impl Cli {
    /// Reads the command line.
    ///
    /// # Errors
    /// When it is not understood, or help is asked for.
    pub(crate) fn read(words: impl Iterator<Item = OsString>) -> Result<Self, clap::Error> {
        let words: Vec<OsString> = words.collect();

        // Building every command and its help takes longer than many commands run, and only an
        // error can show the difference.
        Self::parse_with(Self::command_for(&words), &words)
            .or_else(|_| Self::parse_with(Self::command_with_help_for(&words), &words))
    }

    /// The command tree with only the group of commands that `words` needs.
    fn command_for(words: &[OsString]) -> clap::Command {
        let program = ProgramOptions::augment_args(clap::Command::new("interlock"));
        match first_command_word(words) {
            Some(name) => commands::with_group_of(name, program),
            None => program,
        }
    }

    /// The command tree, with its help laid out for the terminal.
    pub(crate) fn command_with_help() -> clap::Command {
        let program = Self::command().help_template(commands::template());
        commands::with_whole_lines(program, screen::window())
    }

    /// The same tree, with a first page of one screen unless `words` ask for all of it.
    fn command_with_help_for(words: &[OsString]) -> clap::Command {
        let program = Self::command_with_help();
        if words.iter().any(|word| word == "--help" || word == "help") {
            program
        } else {
            program.help_template(commands::short_template())
        }
    }

    fn parse_with(mut program: clap::Command, words: &[OsString]) -> Result<Self, clap::Error> {
        let matches = program.try_get_matches_from_mut(words)?;
        let cli = Self::from_arg_matches(&matches).map_err(|error| error.format(&mut program))?;
        if cli.options.node.is_some() && !asks_a_node(&program, &matches) {
            let message = "unexpected argument '--node': this command does not connect to a node";
            return Err(program.error(ErrorKind::UnknownArgument, message));
        }
        Ok(cli)
    }

    /// Runs the command.
    ///
    /// # Errors
    /// Whatever kept it from being done; [`exit::report`] knows how the program ends then.
    pub(crate) fn run(self) -> anyhow::Result<Exit> {
        if self.options.format == Format::Human
            && let Err(why) = screen::write_for_people()
        {
            say_as_program(&format!("{why}: times are shown in UTC"));
        }

        let mut output = Output::new(self.options.format);
        if let Some(address) = self.options.node {
            ask_by_default(address);
        }
        let exit = match self.command {
            Command::Platform(command) => command.run(&mut output),
            Command::Reviewer(command) => command.run(&mut output),
            Command::Operator(command) => command.run(&mut output),
            Command::Governance(command) => command.run(&mut output),
            Command::Simulation(command) => command.run(&mut output),
            Command::Program(command) => command.run(&mut output),
        }?;
        output.flush()?;
        Ok(exit)
    }
}

/// The word that names the command or its group.
fn first_command_word(words: &[OsString]) -> Option<&str> {
    let mut words = words.iter().skip(1);
    while let Some(word) = words.next() {
        let word = word.to_str()?;
        if PROGRAM_OPTIONS.contains(&word) {
            words.next();
        } else if !word.starts_with('-') {
            return Some(word);
        }
    }
    None
}

/// Whether the command that was given has an option that names a node.
fn asks_a_node(program: &clap::Command, matches: &ArgMatches) -> bool {
    let mut command = program;
    let mut matches = matches;
    while let Some((name, below)) = matches.subcommand() {
        let Some(found) = command.find_subcommand(name) else {
            return false;
        };
        command = found;
        matches = below;
    }
    command
        .get_arguments()
        .any(|argument| argument.get_long() == Some(NODE_OPTION))
}

/// Runs a command that speaks to nodes, until it is done or the program is told to stop.
pub(crate) fn block_on(
    command: impl Future<Output = anyhow::Result<Exit>>,
) -> anyhow::Result<Exit> {
    const TIME_TO_YIELD: Duration = Duration::from_millis(500);

    let runtime = Runtime::new().context("cannot start the runtime")?;
    runtime.block_on(async {
        let mut terminate = signal(SignalKind::terminate()).context("cannot wait for SIGTERM")?;
        let mut interrupt = signal(SignalKind::interrupt()).context("cannot wait for SIGINT")?;
        let (stop, stopped) = oneshot::channel();
        // A command that reads a large file does not yield, so it cannot be dropped in time.
        let watchdog = tokio::spawn(async move {
            tokio::select! {
                _ = interrupt.recv() => {}
                _ = terminate.recv() => {}
            }
            let _ = stop.send(());
            tokio::time::sleep(TIME_TO_YIELD).await;
            progress::hide();
            std::process::exit(exit::report(&interruption()) as i32);
        });

        // Pinned, so that its clean-up begins only after the watchdog has ended.
        let command = pin!(command);
        let result = tokio::select! {
            done = command => done,
            _ = stopped => Err(interruption()),
        };
        watchdog.abort();
        result
    })
}

fn interruption() -> anyhow::Error {
    let message = if import::is_unfinished() {
        "interrupted, and some rows may be imported: run the same command again to finish the import"
    } else {
        "interrupted"
    };
    Failure::new(Exit::Interrupted, message).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_well_formed() {
        Cli::command().debug_assert();
    }

    #[test]
    fn every_shell_command_of_the_manual_parses() {
        /// The public key of the first test vector in RFC 8032.
        const KEY: &str = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";
        let commands = interlock_test_support::manual::shell_commands();
        assert!(commands.len() > 20, "too few commands found: {commands:?}");

        for (page, command) in commands {
            let command = command.replace("$(cat new/feed.pub)", KEY);
            let command = command.replace("$flag", KEY);
            let words = shlex::split(&command).expect("quotes are balanced");
            if let Err(error) = Cli::read(words.into_iter().map(OsString::from)) {
                panic!("{page}: {command}: {error}");
            }
        }
    }

    #[test]
    fn a_node_may_be_named_before_a_command_that_asks_one() {
        let read = |line: &str| Cli::read(line.split(' ').map(OsString::from));
        for line in [
            "interlock --node unix:a node status",
            "interlock -o json --node=unix:a flag list --live",
            "interlock --node unix:a node status --node unix:b",
        ] {
            assert!(
                read(line).is_ok_and(|cli| cli.options.node.is_some()),
                "{line}"
            );
        }
        for line in [
            "interlock --node unix:a policy check a.toml",
            "interlock --node a node status",
        ] {
            let error = read(line).expect_err(line).to_string();
            assert!(error.contains("--node"), "{error}");
        }
    }

    #[test]
    fn a_command_is_built_without_the_other_groups() {
        let whole = Cli::command();
        for command in whole.get_subcommands() {
            let name = command.get_name();
            let part = Cli::command_for(&["interlock", "-o", "json", name].map(OsString::from));
            assert!(part.find_subcommand(name).is_some(), "{name}");
            assert!(part.get_subcommands().count() < whole.get_subcommands().count());
        }
    }

    #[test]
    fn every_option_has_one_name_and_times_are_named_alike() {
        let mut left = vec![Cli::command()];
        while let Some(command) = left.pop() {
            let name = command.get_name();
            for option in command.get_arguments() {
                let long = option.get_long().unwrap_or_default();
                let is_other = ["from", "to", "start", "expires", "expires-at"].contains(&long);
                assert!(!is_other || name == "step-down", "{name} --{long}");
                assert_eq!(option.get_all_aliases(), None, "{name} --{long}");
            }
            left.extend(command.get_subcommands().cloned());
        }
    }

    #[test]
    fn a_command_is_unknown_without_its_group() {
        for name in ["status", "check", "keygen", "doctor"] {
            let words = ["interlock", name].into_iter().map(OsString::from);
            let error = Cli::read(words).expect_err(name);
            assert_eq!(error.kind(), ErrorKind::InvalidSubcommand, "{name}");
        }
    }

    #[test]
    fn every_command_has_an_example() {
        let mut left = vec![Cli::command()];
        while let Some(command) = left.pop() {
            let subcommands: Vec<_> = command.get_subcommands().cloned().collect();
            // Some, such as `interlock audit`, do something themselves too.
            if !command.is_subcommand_required_set() {
                let help = command.get_after_help().map_or_default(ToString::to_string);
                assert!(
                    help.contains("Example:"),
                    "{} has no example",
                    command.get_name()
                );
            }
            left.extend(subcommands);
        }
    }
}
