//! Generates docs/reference/commands.md from the help, and checks that the page is current.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use clap::builder::PossibleValue;
use clap::{Arg, Command};

use super::help::groups;

/// An option that this many commands share is described at the end of the page.
const COMMON_FROM: usize = 6;
const INTRODUCTION: &str = "# Commands

`interlock COMMAND --help` and `man interlock-COMMAND` also show examples. This page is generated from the program's help.

Every command takes `-o json`. A start is always `--since`, an end `--until` and a reason `--why`.
`interlock --help` lists the exit codes, and a command's own help says when it exits with code 1.
";
/// The options that name a borrower, which commands take as a set.
const IDENTIFIERS: &str = "`--id-number`, `--phone`, `--bank-card`, `--device`, `--passport`, \
    `--travel-permit`, `--residence-permit`, `--tag`";

/// How an option is written, and what it means.
type Description = (String, String);

/// The commands below and including `command` that do something themselves, with their full names.
fn runnable(parent: &str, command: &Command) -> Vec<(String, Command)> {
    let name = format!("{parent} {}", command.get_name());
    let below = command.get_subcommands().filter(|it| !it.is_hide_set());
    let below: Vec<_> = below.flat_map(|it| runnable(&name, it)).collect();
    let itself = (!command.is_subcommand_required_set()).then(|| (name, command.clone()));
    itself.into_iter().chain(below).collect()
}

/// Help text as one line of Markdown.
fn escaped(text: &impl ToString) -> String {
    let text = text
        .to_string()
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ");
    let escape = |(index, part): (usize, &str)| match index % 2 {
        0 => part
            .replace('<', "\\<")
            .replace('*', "\\*")
            .replace('[', "\\["),
        _ => part.to_owned(),
    };
    text.split('`')
        .enumerate()
        .map(escape)
        .collect::<Vec<_>>()
        .join("`")
}

fn describe(option: &Arg) -> Description {
    let takes_value = option.get_action().takes_values();
    let names = option.get_value_names().map(|names| names.join(" "));
    let value =
        takes_value.then(|| names.unwrap_or_else(|| option.get_id().as_str().to_uppercase()));
    let words: Vec<_> = option
        .get_long()
        .map(|it| format!("--{it}"))
        .into_iter()
        .chain(value)
        .collect();
    let mut meaning = option.get_help().map_or_default(escaped);
    meaning = format!("{}.", meaning.trim_end_matches('.'));
    let values = option.get_possible_values();
    let values: Vec<_> = values
        .iter()
        .filter(|it| takes_value && !it.is_hide_set())
        .map(PossibleValue::get_name)
        .collect();
    if !values.is_empty() {
        let _ = write!(meaning, " One of `{}`.", values.join("`, `"));
    }
    if let Some(default) = option
        .get_default_values()
        .first()
        .filter(|it| takes_value && !it.is_empty())
    {
        let _ = write!(meaning, " Default: `{}`.", default.display());
    }
    if option.is_required_set() && !meaning.contains("Optional if") {
        meaning.push_str(" Required.");
    }
    (format!("`{}`", words.join(" ")), meaning)
}

fn options(command: &Command) -> impl Iterator<Item = Description> {
    command
        .get_arguments()
        .filter(|it| !it.is_hide_set())
        .map(describe)
}

/// A command's options as a list. An optional one that is in `described` becomes a link to that
/// command, and new ones are added to it.
fn option_list(
    name: &str,
    command: &Command,
    common: &BTreeMap<String, String>,
    described: &mut BTreeMap<Description, String>,
) -> String {
    let mut list = String::new();
    let mut links = BTreeMap::<String, Vec<String>>::new();
    for (option, meaning) in options(command) {
        let first = described.entry((option.clone(), meaning.clone()));
        let first = first.or_insert_with(|| name.to_owned()).as_str();
        let link = if common.get(&option) == Some(&meaning) {
            "[Common options](#common-options)".to_owned()
        } else if first != name && !meaning.ends_with("Required.") {
            let anchor = first.replace(' ', "-");
            format!(
                "As for [{}](#{anchor})",
                first.trim_start_matches("interlock ")
            )
        } else {
            let _ = writeln!(list, "- {option}: {meaning}");
            continue;
        };
        let spelling = option
            .split([' ', '`'])
            .nth(1)
            .expect("an option starts with a backtick");
        links.entry(link).or_default().push(format!("`{spelling}`"));
    }
    for (link, names) in links {
        let names = names.join(", ").replace(IDENTIFIERS, "the identifiers");
        let _ = writeln!(list, "- {link}: {names}.");
    }
    list
}

fn page() -> String {
    let of_group = |top: &[Command]| {
        top.iter()
            .flat_map(|it| runnable("interlock", it))
            .collect()
    };
    let groups: Vec<(_, Vec<_>)> = groups()
        .iter()
        .map(|(name, top)| (*name, of_group(top)))
        .collect();

    let mut uses = BTreeMap::<_, usize>::new();
    for option in groups
        .iter()
        .flat_map(|it| &it.1)
        .flat_map(|(_, command)| options(command))
    {
        *uses.entry(option).or_default() += 1;
    }
    // Of several options with one spelling, only the most used is common.
    let mut by_use: Vec<_> = uses
        .into_iter()
        .filter(|(_, count)| *count >= COMMON_FROM)
        .collect();
    by_use.sort_by_key(|(_, count)| *count);
    let common: BTreeMap<_, _> = by_use.into_iter().map(|(option, _)| option).collect();

    let mut page = INTRODUCTION.to_owned();
    let mut described = BTreeMap::new();
    for (heading, commands) in &groups {
        let _ = writeln!(page, "\n## {heading}");
        for (name, command) in commands {
            let about = command.get_about().map_or_default(escaped);
            let _ = writeln!(page, "\n### {name}\n\n{}.", about.trim_end_matches('.'));
            let list = option_list(name, command, &common, &mut described);
            if !list.is_empty() {
                let _ = write!(page, "\n{list}");
            }
        }
    }

    let _ = writeln!(
        page,
        "\n## Common options\n\nThe identifiers are {IDENTIFIERS}.\n"
    );
    for (option, meaning) in common {
        let _ = writeln!(page, "- {option}: {meaning}");
    }
    page
}

#[test]
fn every_command_and_option_is_in_the_manual() {
    const PAGE: &str = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../docs/reference/commands.md"
    );
    let generated = page();
    if std::env::var_os("INTERLOCK_WRITE_DOCS").is_some() {
        std::fs::write(PAGE, &generated).expect("the page is writable");
    }
    assert!(
        std::fs::read_to_string(PAGE).expect("the page exists") == generated,
        "regenerate docs/reference/commands.md: INTERLOCK_WRITE_DOCS=1 scripts/test --bin interlock manual"
    );
}
