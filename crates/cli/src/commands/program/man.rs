//! `interlock man`: a manual page for each command, made of what `--help` says.

use std::path::PathBuf;
use std::{fs, io};

use anyhow::Context as _;
use clap::{Args, Command, CommandFactory as _};
use clap_mangen::Man as Page;
use clap_mangen::roff::{Roff, bold, roman};
use interlock_admin::exit::Exit;

use crate::cli::Cli;
use crate::commands::{self, help};

/// The section of the manual for programs.
const SECTION: &str = "1";
/// How long an example's line may be: `man` sets text in by seven columns.
const EXAMPLE_WIDTH: usize = 72;

/// Write a man page for each command to a directory.
///
/// Existing pages are overwritten.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock man ~/.local/share/man/man1 && man interlock")]
pub(crate) struct Man {
    /// Output directory; created if missing.
    #[arg(value_name = "DIR")]
    directory: PathBuf,
}

impl Man {
    pub(super) fn run(&self) -> anyhow::Result<Exit> {
        let directory = &self.directory;
        fs::create_dir_all(directory)
            .with_context(|| format!("cannot create {}", directory.display()))?;
        // Clap's own `help` would double every page.
        let program = Cli::command().disable_help_subcommand(true);
        let mut program = commands::with_whole_lines(program, Some(EXAMPLE_WIDTH));
        program.build();
        let mut left = vec![program];
        while let Some(command) = left.pop() {
            left.extend(
                command
                    .get_subcommands()
                    .filter(|it| !it.is_hide_set())
                    .cloned(),
            );
            let page = Page::new(command.clone())
                .section(SECTION)
                .source(concat!("interlock ", env!("CARGO_PKG_VERSION")))
                .manual("Interlock manual");
            let path = directory.join(page.get_filename());
            let text = text(&command, &page).context("cannot write a page")?;
            fs::write(&path, text).with_context(|| format!("cannot write {}", path.display()))?;
        }
        Ok(Exit::Done)
    }
}

/// The page of a command. Its examples and tables keep their lines, which a page of [`Page::render`]
/// would run together.
fn text(command: &Command, page: &Page) -> io::Result<Vec<u8>> {
    let is_program = command
        .get_bin_name()
        .is_none_or(|name| !name.contains(' '));
    let mut text = Vec::new();
    page.render_title(&mut text)?;
    page.render_name_section(&mut text)?;
    page.render_synopsis_section(&mut text)?;
    page.render_description_section(&mut text)?;
    if is_program {
        groups().to_writer(&mut text)?;
    } else if command.has_subcommands() {
        page.render_subcommands_section(&mut text)?;
    }
    page.render_options_section(&mut text)?;
    if let Some(after) = command.get_after_help() {
        sections(&after.to_string()).to_writer(&mut text)?;
    }
    if !is_program {
        let mut also = Roff::new();
        also.control("SH", ["SEE ALSO"]);
        also.text([
            bold("interlock"),
            roman(format!("({SECTION}), which has the exit codes")),
        ]);
        also.to_writer(&mut text)?;
    }
    Ok(text)
}

/// All commands, under the headings of `interlock --help`.
fn groups() -> Roff {
    let mut page = Roff::new();
    page.control("SH", ["COMMANDS"]);
    for (heading, commands) in help::groups() {
        page.control("SS", [heading]);
        for command in commands {
            page.control("TP", []);
            page.text([
                bold(format!("interlock-{}", command.get_name())),
                roman("(1)"),
            ]);
            page.text([roman(
                command.get_about().map_or_default(ToString::to_string),
            )]);
        }
    }
    page.control("PP", []);
    page.text([roman(
        help::AFTER_COMMANDS
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" "),
    )]);
    page
}

/// What follows the options in a command's help. "Example:" and the like become headings.
fn sections(help: &str) -> Roff {
    let mut page = Roff::new();
    for paragraph in help.split("\n\n") {
        let mut lines = paragraph.lines();
        let first = lines.next().unwrap_or_default();
        let rest: Vec<&str> = match first.split_once(':') {
            Some((heading, rest)) if heading.split(' ').count() <= 2 => {
                page.control("SH", [heading.to_uppercase().as_str()]);
                Some(rest.trim())
                    .into_iter()
                    .filter(|rest| !rest.is_empty())
                    .chain(lines)
                    .collect()
            }
            _ => {
                page.control("PP", []);
                paragraph.lines().collect()
            }
        };

        if rest.first().is_some_and(|line| numbered(line).is_some()) {
            for line in rest {
                if let Some((number, line)) = numbered(line) {
                    page.control("TP", ["4"])
                        .text([bold(number)])
                        .text([roman(line)]);
                } else {
                    page.text([roman(line.trim_start())]);
                }
            }
            continue;
        }

        page.control("nf", []);
        for line in rest {
            page.text([roman(line.strip_prefix("  ").unwrap_or(line))]);
        }
        page.control("fi", []);
    }
    page
}

/// The parts of a line such as "  3  a file is not what it should be".
fn numbered(line: &str) -> Option<(&str, &str)> {
    let (number, text) = line.strip_prefix("  ")?.split_once("  ")?;
    number.parse::<u8>().is_ok().then_some((number, text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headings_of_the_help_are_headings_and_lines_stay_lines() {
        let page =
            sections("Example:\n  a b \\\n      c\n\nJSON: {}\n  more\n\nIt is so: yes.\n.x");
        let expected = ".SH EXAMPLE\n.nf\na b \\\\\n    c\n.fi\n.SH JSON\n.nf\n{}\nmore\n.fi\n\
                        .PP\n.nf\nIt is so: yes.\n\\&.x\n.fi\n";
        assert!(page.to_roff().ends_with(expected), "{}", page.to_roff());
        let page = sections("Exit codes:\n  0  done;\n     all of it\n  1  no").to_roff();
        let expected =
            ".SH \"EXIT CODES\"\n.TP 4\n\\fB0\\fR\ndone;\nall of it\n.TP 4\n\\fB1\\fR\nno\n";
        assert!(page.ends_with(expected), "{page}");
    }
}
