//! The names under which earlier releases knew commands. They keep working, but no help shows them.

use std::ffi::OsString;

/// Each released name with the current one.
const RELEASED: [(&str, &str); 30] = [
    ("audit replay", "audit recompute"),
    ("backup", "store backup"),
    ("check", "lookup"),
    ("clock", "node clock"),
    ("cure", "flag cure"),
    ("decision", "proof"),
    ("doctor", "node doctor"),
    ("erase", "flag erase"),
    ("events population", "events generate"),
    ("exempt", "review exempt"),
    ("forks", "node forks"),
    ("held", "breaker list"),
    ("journal", "node journal"),
    ("keygen", "key generate"),
    ("lift", "review lift"),
    ("lookup-log", "audit lookup-log"),
    ("override", "review override"),
    ("peers", "node peers"),
    ("protect", "flag protect"),
    ("receipt", "flag receipt"),
    ("release", "breaker accept"),
    ("replay", "events replay"),
    ("restore", "store restore"),
    ("scenario population", "events generate"),
    ("scenario", "events"),
    ("signer", "key signer"),
    ("sim fuzz", "sim chaos"),
    ("sim replay", "events evaluate"),
    ("status", "node status"),
    ("support-bundle", "node support-bundle"),
];

/// The options that may stand before or between the words of a command. Each takes a value.
const PROGRAM_OPTIONS: [&str; 3] = ["-o", "--output", "--node"];

/// The command line with the current name in place of a released one.
pub(crate) fn with_current_names(mut words: Vec<OsString>) -> Vec<OsString> {
    let places = command_words(&words);
    let is_named = |name: &str| {
        let given = places.iter().map(|place| words[*place].to_str());
        given
            .take(name.split(' ').count())
            .eq(name.split(' ').map(Some))
    };
    let Some((released, current)) = RELEASED.iter().find(|(name, _)| is_named(name)) else {
        return words;
    };
    let mut current = current.split(' ').map(OsString::from);
    let places = &places[..released.split(' ').count()];
    if let [first, second] = *places {
        // The second word first, so that the first keeps its place.
        words.splice(second..=second, current.next_back());
        words.splice(first..=first, current);
    } else {
        words.splice(places[0]..=places[0], current);
    }
    words
}

/// What to tell a person who has typed a released name that suggests another command.
pub(crate) fn note_on_name(words: &[OsString]) -> Option<&'static str> {
    (first_command_word(words) == Some("check")).then_some(
        "note: `interlock check` only looks up, and records no application. \
         Before you lend, use `interlock activity check`.",
    )
}

/// The word that names the command or its group.
pub(crate) fn first_command_word(words: &[OsString]) -> Option<&str> {
    words[*command_words(words).first()?].to_str()
}

/// The positions of the first two words that may name a command.
fn command_words(words: &[OsString]) -> Vec<usize> {
    let mut places = Vec::new();
    let mut words = words
        .iter()
        .map(|word| word.to_string_lossy())
        .enumerate()
        .skip(1);
    while places.len() < 2
        && let Some((place, word)) = words.next()
    {
        if PROGRAM_OPTIONS.contains(&&*word) {
            words.next();
        } else if word.starts_with('-') {
            if !PROGRAM_OPTIONS
                .iter()
                .any(|option| word.starts_with(option))
            {
                break;
            }
        } else if word != "help" {
            places.push(place);
        }
    }
    places
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;

    use clap::CommandFactory as _;

    use super::*;
    use crate::cli::Cli;

    fn current(line: &str) -> String {
        let words = ["interlock"]
            .into_iter()
            .chain(line.split(' '))
            .map(OsString::from)
            .collect();
        with_current_names(words)[1..]
            .join(" ".as_ref())
            .into_string()
            .expect("text")
    }

    #[test]
    fn only_the_name_of_a_command_is_replaced() {
        for (line, expected) in [
            (
                "--node status -o json status",
                "--node status -o json node status",
            ),
            (
                "-ojson --node=a help cure",
                "-ojson --node=a help flag cure",
            ),
            (
                "sim --output json replay replay",
                "events --output json evaluate replay",
            ),
            ("scenario population --seed 1", "events generate --seed 1"),
            ("restore --from backup", "store restore --from backup"),
            ("policy check status", "policy check status"),
            ("audit --limit replay", "audit --limit replay"),
        ] {
            assert_eq!(current(line), expected);
        }
    }

    #[test]
    fn every_released_name_leads_to_a_command_and_hides_none() {
        let program = Cli::command();
        let exists = |name: &str| {
            name.split(' ')
                .try_fold(&program, |command, word| command.find_subcommand(word))
                .is_some()
        };
        for (released, name) in RELEASED {
            assert_eq!(current(released), name);
            assert!(exists(name) && !exists(released), "{released}");
        }
    }

    #[test]
    fn a_start_an_end_and_a_reason_have_one_spelling_and_their_released_ones() {
        let mut aliases = Vec::new();
        let mut left = vec![Cli::command()];
        while let Some(command) = left.pop() {
            for option in command.get_arguments() {
                let (name, long) = (command.get_name(), option.get_long().unwrap_or_default());
                let is_other = ["from", "to", "start", "expires", "expires-at"].contains(&long);
                assert!(!is_other || name == "step-down", "{name} --{long}");
                let released = option.get_all_aliases().into_iter().flatten();
                aliases.extend(released.map(|alias| format!("{name} --{alias}")));
            }
            left.extend(command.get_subcommands().cloned());
        }
        let released = "recall --from,recall --to,flags --from,flags --to,audit --from,audit --to,\
            lookup-log --from,lookup-log --to,raise --expires-at,create --expires,restore --from,\
            propose --from,chaos --from,acknowledge --reason,generate --start";
        for option in released.split(',') {
            assert!(aliases.iter().any(|it| it == option), "{option}");
        }
    }

    #[test]
    fn the_manual_uses_current_names() {
        let mut left = vec![PathBuf::from(concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../docs"
        ))];
        while let Some(path) = left.pop() {
            if path.is_dir() {
                let entries = std::fs::read_dir(&path).expect("the directory is readable");
                left.extend(entries.map(|entry| entry.expect("the entry is readable").path()));
            } else if path.extension().is_some_and(|it| it == "md") && !path.ends_with("upgrade.md")
            {
                let page = std::fs::read_to_string(&path).expect("the page is readable");
                for rest in ["`interlock ", "$ interlock "]
                    .iter()
                    .flat_map(|it| page.split(it).skip(1))
                {
                    let command = rest.split(['`', '\n']).next().unwrap_or_default();
                    assert_eq!(current(command), command, "in {}", path.display());
                }
            }
        }
    }
}
