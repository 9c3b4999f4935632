//! The pages of `interlock -h` and `interlock --help`. The second has the commands under a heading for
//! each group: clap itself can only give headings to options.

use std::fmt::Write as _;

use clap::builder::Styles;
use clap::{Command, Subcommand};
use interlock_admin::manual;

use super::{
    GovernanceCommand, OperatorCommand, PlatformCommand, ProgramCommand, ReviewerCommand,
    SimulationCommand,
};

/// The commands under one heading.
struct Group {
    heading: &'static str,
    has_command: fn(&str) -> bool,
    add_commands: fn(Command) -> Command,
}

impl Group {
    const fn of<T: Subcommand>(heading: &'static str) -> Self {
        Self {
            heading,
            has_command: T::has_subcommand,
            add_commands: T::augment_subcommands,
        }
    }
}

const GROUPS: [Group; 6] = [
    Group::of::<PlatformCommand>("Lending platforms: look up and report borrowers"),
    Group::of::<ReviewerCommand>("Reviewers: examine and correct decisions"),
    Group::of::<OperatorCommand>("Operators: run a node"),
    Group::of::<GovernanceCommand>("Consortium: agree on members and rules"),
    Group::of::<SimulationCommand>("Simulation: test policies before you adopt them"),
    Group::of::<ProgramCommand>("Shell: set up this program"),
];

/// The commands of the recommended set-up. With the lines around it, it fits a terminal of 80 by 24.
const OVERVIEW: &str = "
Try      demo        Watch five lenders lock a borrower and lift the lock
         dev         Start a sandbox with simulated lenders
Set up   init        Create your node
         charter     Found a consortium, or vote on a change
         join        Fetch the consortium's charter and shared keys
         counter     Run the private counting service
         node        Run or diagnose your node
         token       Give access to a backend or a person
Lend     activity    Check an application
         loan        Report a loan
         flag        Report fraud
         customers   Register your customers
         watch       Follow decisions about them
Answer   console     Explain decisions and handle disputes in a browser

Start here: interlock dev
";

/// What a newcomer needs next.
pub(super) const AFTER_COMMANDS: &str = "
Each platform runs a node, and most commands talk to it. Select it with --node
or the INTERLOCK_NODE environment variable; the default is the local node.
`interlock COMMAND --help` shows examples.
";

/// Each group's heading and the commands that are shown, in order.
pub(super) fn groups() -> Vec<(&'static str, Vec<Command>)> {
    let shown = |group: &Group| {
        (group.add_commands)(Command::new(""))
            .get_subcommands()
            .filter(|command| !command.is_hide_set())
            .cloned()
            .collect()
    };
    GROUPS
        .iter()
        .map(|group| (group.heading, shown(group)))
        .collect()
}

/// Adds the group that has the command `name`, if there is one.
pub(crate) fn with_group_of(name: &str, program: Command) -> Command {
    match GROUPS.iter().find(|group| (group.has_command)(name)) {
        Some(group) => (group.add_commands)(program),
        None => program,
    }
}

/// The template of `interlock -h`: clap fills in what is in braces.
pub(crate) fn short_template() -> String {
    first_screen() + "More:       interlock --help lists all commands, options and exit codes\n"
}

/// The template of `interlock --help`.
pub(crate) fn template() -> String {
    let styles = Styles::styled();
    let header = styles.get_header();
    let literal = styles.get_literal();
    let groups = groups();
    let names = groups.iter().flat_map(|(_, commands)| commands);
    let width = names
        .map(|command| command.get_name().len())
        .max()
        .unwrap_or(0);
    let mut page = first_screen();
    for (heading, commands) in &groups {
        let _ = write!(page, "\n{header}{heading}{header:#}\n");
        for command in commands {
            let about = command.get_about().map_or_default(ToString::to_string);
            let name = command.get_name();
            let _ = writeln!(page, "  {literal}{name:<width$}{literal:#}  {about}");
        }
    }
    page.push_str(AFTER_COMMANDS);
    let _ = write!(
        page,
        "\n{header}Options{header:#}\n{{options}}{{after-help}}"
    );
    page
}

/// What both pages begin with.
fn first_screen() -> String {
    let mut page = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    page.push_str(OVERVIEW);
    let _ = writeln!(page, "Tutorial:   {}", manual::TUTORIAL.file().display());
    let _ = writeln!(page, "Go live:    {}", manual::PRODUCTION.file().display());
    page
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;

    use crate::cli::Cli;

    /// How many columns clap takes for granted.
    const WIDTH: usize = 100;

    #[test]
    fn every_command_is_in_the_help_once() {
        let mut program = Cli::command_with_help();
        let help = program.render_help().to_string();
        // `help` is clap's own: the page says what it does in words.
        for command in program
            .get_subcommands()
            .filter(|command| command.get_name() != "help")
        {
            let line = format!("\n  {} ", command.get_name());
            let times = help.matches(&line).count();
            assert_eq!(
                times,
                usize::from(!command.is_hide_set()),
                "{}",
                command.get_name()
            );
        }
        for line in help.lines() {
            assert!(line.chars().count() <= WIDTH, "{line:?} is too long");
        }
    }

    #[test]
    fn the_first_screen_leads_to_real_commands_and_the_manual() {
        let mut program = Cli::command_with_help();
        for line in super::OVERVIEW
            .trim()
            .lines()
            .take_while(|line| !line.is_empty())
        {
            let name = line["Set up".len()..]
                .split_whitespace()
                .next()
                .expect("a command");
            assert!(program.find_subcommand(name).is_some(), "{name}");
        }
        let help = program.render_help().to_string();
        let screen: String = help.lines().take(24).collect();
        assert!(
            screen.contains("tutorial.md") && screen.contains("production.md"),
            "{help}"
        );
    }

    /// Phrases that neither the help nor the proto comments may use, separated by commas.
    const AVOIDED: &str = "grave,graver,gravest,gravity,weightiest,is level,for good,for ever,\
        is away,shut out,open a lock,open the lock,people's acts,mend,anew,lately,bring about,\
        brings about,brought about,brought it about,objection,objections,objects to,objected,\
        end with exit,got better,taken back,make good,means nothing,small letters,at most so many,\
        whom it is about,who may call";

    /// The first avoided phrase that `text` contains as whole words.
    fn avoided_phrase(text: &str) -> Option<&'static str> {
        let text = text.to_lowercase();
        let words = text.split(|c: char| !c.is_alphanumeric() && c != '\'');
        let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
        let text = format!(" {} ", words.join(" "));
        AVOIDED
            .split(',')
            .find(|phrase| text.contains(&format!(" {phrase} ")))
    }

    #[test]
    fn help_avoids_nonstandard_phrases() {
        let mut left = vec![Cli::command_with_help()];
        while let Some(mut command) = left.pop() {
            left.extend(command.get_subcommands().cloned());
            let help = command.render_long_help().to_string();
            assert_eq!(
                avoided_phrase(&help),
                None,
                "in the help of {}",
                command.get_name()
            );
            let names_release = (1..10).any(|minor| help.contains(&format!(" 0.{minor}.0")));
            assert!(
                !names_release,
                "the help of {} names a release",
                command.get_name()
            );
        }
    }

    #[test]
    fn proto_comments_avoid_nonstandard_phrases() {
        const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../proto/interlock");
        let mut left = vec![PathBuf::from(ROOT)];
        let mut checked = 0;
        while let Some(path) = left.pop() {
            if path.is_dir() {
                let entries = std::fs::read_dir(&path).expect("the directory is readable");
                left.extend(entries.map(|entry| entry.expect("the entry is readable").path()));
            } else if path
                .extension()
                .is_some_and(|extension| extension == "proto")
            {
                let source = std::fs::read_to_string(&path).expect("the file is readable");
                let comments = source.lines().filter_map(|line| line.split_once("//"));
                let comments: Vec<&str> = comments.map(|(_, comment)| comment).collect();
                // Identifiers in backticks are exempt, because callers depend on them.
                let prose = comments
                    .join(" ")
                    .split('`')
                    .step_by(2)
                    .collect::<Vec<_>>()
                    .join(" ");
                assert_eq!(avoided_phrase(&prose), None, "in {}", path.display());
                checked += 1;
            }
        }
        assert!(checked > 0, "no proto files in {ROOT}");
    }
}
