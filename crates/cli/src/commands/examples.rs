//! The examples at the end of a command's help, on lines that a terminal shows whole, so that they can be copied.

use clap::Command;
use itertools::Itertools as _;

/// The longest line: it fits the narrowest terminal that is common.
const WIDTH: usize = 78;
/// How far the second line of an example is set in.
const INDENT: &str = "      ";

/// The command and all below it, with examples of such lines.
pub(crate) fn with_whole_lines(command: Command, window: Option<usize>) -> Command {
    let width = window.map_or(WIDTH, |columns| columns.min(WIDTH));
    let command = match command.get_after_help().map(ToString::to_string) {
        Some(help) => command.after_help(folded(&help, width)),
        None => command,
    };
    command.mut_subcommands(|below| with_whole_lines(below, window))
}

/// The help, with each line of its examples folded.
fn folded(help: &str, width: usize) -> String {
    let paragraph = |text: &str| match text.strip_prefix("Example:\n") {
        // What the source has on several lines is one command.
        Some(examples) => {
            let examples = examples.replace(&format!(" \\\n{INDENT}"), " ");
            let mut lines = examples.lines().map(|line| example(line, width));
            format!("Example:\n{}", lines.join("\n"))
        }
        None => text.to_owned(),
    };
    help.split("\n\n").map(paragraph).join("\n\n")
}

/// An example, with a backslash at the end of each line but the last. What it says after a `#` goes above it.
fn example(line: &str, width: usize) -> String {
    if line.chars().count() <= width {
        return line.to_owned();
    }
    if let Some((command, comment)) = line.split_once(" # ") {
        return format!(
            "  # {}\n{}",
            comment.trim(),
            example(command.trim_end(), width)
        );
    }
    let mut lines = Vec::new();
    let mut rest = line.to_owned();
    let mut quote = None;
    while rest.chars().count() > width {
        let Some(place) = place_of_break(&rest, quote, width - " \\".len()) else {
            break;
        };
        let after = rest.split_off(place);
        if after.starts_with(' ') {
            lines.push(format!("{rest} \\"));
            rest = format!("{INDENT}{}", after.trim_start());
            quote = None;
        } else {
            lines.push(format!("{rest}\\"));
            rest = after;
            quote = Some('"');
        }
    }
    lines.push(rest);
    lines.join("\n")
}

/// Where the line may end after at most so many characters: best before an option, else after a comma between double
/// quotation marks, where a shell joins lines too, else at any blank outside. The line may begin between such marks.
fn place_of_break(line: &str, mut quote: Option<char>, most: usize) -> Option<usize> {
    let begin = line.len() - line.trim_start().len();
    let mut depth = 0_u32;
    let mut option = None;
    let mut comma = None;
    let mut blank = None;
    for (place, c) in line.char_indices().take(most) {
        match (c, quote) {
            ('\'' | '"', None) => quote = Some(c),
            (c, Some(open)) if c == open => quote = None,
            (_, Some('\'')) => {}
            ('(', _) => depth += 1,
            (')', _) => depth = depth.saturating_sub(1),
            (',', Some(_)) if depth == 0 => comma = Some(place + 1),
            (' ', None) if depth == 0 && place > begin => {
                blank = Some(place);
                option = if line[place..].starts_with(" -") {
                    blank
                } else {
                    option
                };
            }
            _ => {}
        }
    }
    option.or(comma).or(blank)
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;
    use crate::cli::Cli;

    #[test]
    fn a_long_example_goes_on_after_a_backslash() {
        let help = "Example:\n  a --why 'one two three' --b \\\n      $(cat the file) c\n  d\n\nJSON: {\"a long line\"}";
        let expected = "Example:\n  a --why 'one two three' \\\n      --b $(cat the file) c\n  d\n\nJSON: {\"a long line\"}";
        assert_eq!(folded(help, 32), expected);
        assert_eq!(folded(help, 78), help.replace(" \\\n     ", ""));
        let commented = folded("Example:\n  a long command   # and why", 20);
        assert_eq!(commented, "Example:\n  # and why\n  a long command");
    }

    /// The examples of a help as a shell reads them.
    fn read(examples: &str) -> Vec<String> {
        let joined = examples.replace("\\\n", "");
        let commands = joined.lines().filter(|line| !line.contains("# "));
        commands
            .map(|line| line.split_whitespace().join(" "))
            .collect()
    }

    #[test]
    fn examples_give_the_purpose_and_consent_that_production_requires() {
        let mut left = vec![Cli::command()];
        while let Some(command) = left.pop() {
            left.extend(command.get_subcommands().cloned());
            let has_consent = command.get_arguments().any(|it| it.get_id() == "consent");
            // Explanations need neither.
            if has_consent && command.get_name() != "explain" {
                let help = command.get_after_help().expect("an example").to_string();
                let examples = help
                    .split("\n\n")
                    .find_map(|it| it.strip_prefix("Example:\n"));
                for line in read(examples.expect("an example")) {
                    assert!(
                        line.contains("--purpose") && line.contains("--consent"),
                        "{line}"
                    );
                }
            }
        }
    }

    #[test]
    fn every_example_can_be_copied_from_a_terminal() {
        let shown = with_whole_lines(Cli::command(), Some(80)).term_width(80);
        let mut left = vec![(shown, Cli::command())];
        while let Some((mut shown, written)) = left.pop() {
            let below = shown.get_subcommands().cloned().map(|it| it.term_width(80));
            left.extend(below.zip(written.get_subcommands().cloned()));
            let name = shown.get_name().to_owned();
            let help =
                |command: &Command| command.get_after_help().map_or_default(ToString::to_string);
            let (help, written) = (help(&shown), help(&written));
            for line in help.lines() {
                assert!(line.chars().count() <= WIDTH, "{name}: {line}");
            }
            let page = shown.render_long_help().to_string();
            assert!(
                page.ends_with(&format!("{}\n", help.trim_end())),
                "{name}: {page}"
            );
            let examples = |help: &str| {
                help.split("\n\n")
                    .find_map(|text| text.strip_prefix("Example:\n"))
                    .map(read)
            };
            if !written.contains(" # ") {
                assert_eq!(examples(&help), examples(&written), "{name}");
            }
        }
    }
}
