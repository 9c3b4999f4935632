//! How the program ends: its exit code, and the one line that says what went wrong.

use std::error::Error;
use std::io::{self, Write as _};

use clap::error::ErrorKind;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::printable;
use interlock_i18n::{Language, Message};
use interlock_rules::text::FileError;
use interlock_tables::FileErrors;
use itertools::Itertools as _;

use crate::logging;
use crate::progress;

/// The exit codes, for the end of `interlock --help`.
pub(crate) const HELP: &str = "\
Exit codes:
  0  success
  1  the command ran, but its check did not pass; its --help says when
  2  invalid command line; nothing was done
  3  invalid input file or value; nothing was sent
  4  the node is unreachable, did not respond in time, or is not ready
  5  the node rejected the request, or some of its rows or flags
  6  interrupted, or a confirmation prompt was declined
  7  timed out while waiting for a condition
  8  any other error, such as a file that cannot be written
  9  the action is not in force yet: it waits for approval by a second person";

/// Writes the error to stderr: one line, or one for each mistake in a file. Returns how the program ends.
pub(crate) fn report(error: &anyhow::Error) -> Exit {
    let exit = exit_of(error);
    if exit == Exit::Done {
        return exit;
    }
    if logging::is_json() {
        logging::unfiltered(|| tracing::error!(exit_code = exit as u8, "{error:#}"));
        return exit;
    }
    if let Some(errors) = error
        .chain()
        .find_map(<dyn Error>::downcast_ref::<FileErrors>)
    {
        errors.to_string().lines().for_each(say);
        return exit;
    }
    // A mistake in a file begins with file and line, as editors like it.
    let in_file = error.chain().any(<dyn Error>::is::<FileError>);
    let text = format!("{error:#}");
    if in_file {
        say(&text);
    } else {
        say_as_program(&text);
    }
    exit
}

fn exit_of(error: &anyhow::Error) -> Exit {
    error
        .chain()
        .find_map(exit_of_cause)
        .unwrap_or(Exit::Failed)
}

fn exit_of_cause(cause: &(dyn Error + 'static)) -> Option<Exit> {
    if let Some(failure) = cause.downcast_ref::<Failure>() {
        return Some(failure.exit());
    }
    if cause.is::<FileError>() || cause.is::<FileErrors>() {
        return Some(Exit::BadInput);
    }
    // Whoever read our output has enough of it (`interlock ... | head`): that is no failure.
    let io = cause.downcast_ref::<io::Error>()?;
    (io.kind() == io::ErrorKind::BrokenPipe).then_some(Exit::Done)
}

/// Shows help on stdout, or what is wrong with the command line in one line on stderr.
pub(crate) fn report_usage(error: &clap::Error) -> Exit {
    match error.kind() {
        ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => {
            // Nobody can be told that stdout is closed.
            let _ = error.print();
            Exit::Done
        }
        ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand => {
            let _ = error.print();
            Exit::Usage
        }
        _ => {
            say_as_program(&usage_line(&error.to_string()));
            Exit::Usage
        }
    }
}

/// What clap says in a paragraph, in one line.
fn usage_line(text: &str) -> String {
    let message = text.split("\n\nUsage:").next().unwrap_or(text);
    let message = message
        .split("\n\nFor more information")
        .next()
        .unwrap_or(message);
    let message = message.strip_prefix("error: ").unwrap_or(message);
    let line = message.split_whitespace().join(" ");
    format!("{line} (--help says what there is)")
}

/// One line on stderr, whatever `text` contains.
pub(crate) fn say(text: &str) {
    if logging::is_json() {
        logging::unfiltered(|| tracing::warn!("{text}"));
        return;
    }

    let line = text.split_whitespace().join(" ");
    // Nobody can be told that stderr is closed.
    let _ = progress::suspend(|| writeln!(io::stderr(), "{}", printable(&line)));
}

/// Says a warning, if there is one.
pub(crate) fn warn_of(warning: Option<Message>) {
    if let Some(warning) = warning {
        say(&format!("warning: {}", warning.text(Language::English)));
    }
}

/// As [`say`], after the program's name, which a JSON log leaves out.
pub(crate) fn say_as_program(text: &str) {
    if logging::is_json() {
        say(text);
    } else {
        say(&format!("interlock: {text}"));
    }
}

#[cfg(test)]
mod tests {
    use anyhow::Context as _;

    use super::*;

    #[test]
    fn a_failure_keeps_its_exit_under_context() {
        let failure = Err::<(), _>(Failure::new(Exit::Refused, "no")).context("raising");
        let error = failure.expect_err("it failed");
        assert_eq!(exit_of(&error), Exit::Refused);
        assert_eq!(format!("{error:#}"), "raising: no");
    }

    #[test]
    fn a_closed_pipe_is_no_failure_and_other_io_is() {
        let closed: anyhow::Error = io::Error::from(io::ErrorKind::BrokenPipe).into();
        assert_eq!(exit_of(&closed), Exit::Done);
        let denied: anyhow::Error = io::Error::from(io::ErrorKind::PermissionDenied).into();
        assert_eq!(exit_of(&denied), Exit::Failed);
    }

    #[test]
    fn usage_errors_are_one_line() {
        let text = "error: invalid value 'X' for '--at <TIME>': expected\n  a time\n\nUsage: interlock x\n\nFor more information, try '--help'.\n";
        assert_eq!(
            usage_line(text),
            "invalid value 'X' for '--at <TIME>': expected a time (--help says what there is)"
        );
    }

    #[test]
    fn every_exit_is_in_the_help() {
        for code in 0..=Exit::Pending as u8 {
            assert!(
                HELP.contains(&format!("\n  {code}  ")),
                "{code} must be explained"
            );
        }
    }
}
