//! What goes to stdout: readable text or JSON lines, in one place, so that a closed pipe is noticed.

use std::borrow::Cow;
use std::fmt::Display;
use std::io::{self, BufWriter, Stdout, Write as _};
use std::path::Path;

use serde::Serialize;

/// How results are written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Format {
    // Not documented to clap: one line of help is enough for both.
    Human,
    Json,
}

/// The program's stdout.
#[derive(Debug)]
pub(crate) struct Output {
    /// How results are written.
    pub format: Format,
    stdout: BufWriter<Stdout>,
}

impl Output {
    /// Stdout, in this format.
    pub(crate) fn new(format: Format) -> Self {
        Self {
            format,
            stdout: BufWriter::new(io::stdout()),
        }
    }

    /// Whether JSON is asked for.
    pub(crate) fn is_json(&self) -> bool {
        self.format == Format::Json
    }

    /// Writes one line of text.
    pub(crate) fn line(&mut self, text: impl Display) -> io::Result<()> {
        writeln!(self.stdout, "{text}")
    }

    /// Writes one line of compact JSON.
    pub(crate) fn json(&mut self, value: &impl Serialize) -> anyhow::Result<()> {
        let text = serde_json::to_string(value)?;
        Ok(self.line(text)?)
    }

    /// Writes the value as JSON, or as `Display` writes it, whichever is asked for.
    pub(crate) fn result(&mut self, value: &(impl Serialize + Display)) -> anyhow::Result<()> {
        match self.format {
            Format::Json => self.json(value),
            Format::Human => Ok(self.line(value)?),
        }
    }

    /// Lets what was written so far be seen.
    pub(crate) fn flush(&mut self) -> io::Result<()> {
        self.stdout.flush()
    }

    /// Prints the next step of a set-up on standard error, after the result. JSON output has none.
    pub(crate) fn next_step(&mut self, step: &str) -> io::Result<()> {
        if !self.is_json() {
            self.flush()?;
            crate::exit::say(&format!("next: {step}"));
        }
        Ok(())
    }

    /// As [`Self::next_step`], but only on a terminal, for a command whose result scripts capture.
    pub(crate) fn hint(&mut self, step: &str) -> io::Result<()> {
        if crate::screen::is_for_people() {
            self.next_step(step)
        } else {
            Ok(())
        }
    }
}

/// The text with whatever could move a terminal's cursor written out.
pub(crate) fn printable(text: &str) -> String {
    if !text.chars().any(char::is_control) {
        return text.to_owned();
    }
    text.chars()
        .map(|c| {
            if c.is_control() {
                c.escape_default().to_string()
            } else {
                c.to_string()
            }
        })
        .collect()
}

/// A path as a shell takes it for one word, for commands that are to be typed.
pub(crate) fn quoted(path: &Path) -> String {
    let text = path.display().to_string();
    shlex::try_quote(&text).map_or_else(|_| text.clone(), Cow::into_owned)
}

/// "1 flag", "2 flags", "2 entries".
pub(crate) fn counted(count: impl TryInto<u64>, noun: &str) -> String {
    let count = count.try_into().unwrap_or(u64::MAX);
    match noun.strip_suffix("ry") {
        _ if count == 1 => format!("1 {noun}"),
        Some(stem) => format!("{count} {stem}ries"),
        None => format!("{count} {noun}s"),
    }
}

/// "1 person", "2 people".
pub(crate) fn people(count: u64) -> String {
    if count == 1 {
        "1 person".to_owned()
    } else {
        format!("{count} people")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_printed_can_move_the_cursor() {
        assert_eq!(printable("a\u{1b}[2Jb\n"), "a\\u{1b}[2Jb\\n");
        assert_eq!(printable("张三"), "张三");
    }

    #[test]
    fn a_path_in_a_command_is_one_word() {
        for (path, word) in [
            ("acme/node.toml", "acme/node.toml"),
            ("my node/$x", "'my node/$x'"),
        ] {
            assert_eq!(quoted(Path::new(path)), word);
        }
    }

    #[test]
    fn one_is_singular() {
        assert_eq!(counted(1u32, "flag"), "1 flag");
        assert_eq!(counted(0u32, "flag"), "0 flags");
        assert_eq!(counted(2u32, "journal entry"), "2 journal entries");
    }
}
