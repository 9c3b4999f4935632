//! What goes to stdout: readable text or JSON lines, in one place, so that a closed pipe is noticed.

use std::fmt::Display;
use std::io::{self, BufWriter, Stdout, Write as _};

use interlock_admin::exit::Exit;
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
        self.result_as(value, value)
    }

    /// Writes the value as JSON, or else the text.
    pub(crate) fn result_as(
        &mut self,
        value: &impl Serialize,
        text: impl Display,
    ) -> anyhow::Result<()> {
        match self.format {
            Format::Json => self.json(value),
            Format::Human => Ok(self.line(text)?),
        }
    }

    /// Writes the result of a command that has succeeded.
    pub(crate) fn finish(&mut self, value: &(impl Serialize + Display)) -> anyhow::Result<Exit> {
        self.finish_as(value, value)
    }

    /// As [`Self::finish`], with the text apart from the value.
    pub(crate) fn finish_as(
        &mut self,
        value: &impl Serialize,
        text: impl Display,
    ) -> anyhow::Result<Exit> {
        self.result_as(value, text)?;
        Ok(Exit::Done)
    }

    /// Lets what was written so far be seen.
    pub(crate) fn flush(&mut self) -> io::Result<()> {
        self.stdout.flush()
    }

    /// Prints a line on standard error, after the result. JSON output has none.
    pub(crate) fn note(&mut self, text: &str) -> io::Result<()> {
        if !self.is_json() {
            self.flush()?;
            crate::exit::say(text);
        }
        Ok(())
    }

    /// Prints the next step of a set-up as a note.
    pub(crate) fn next_step(&mut self, step: &str) -> io::Result<()> {
        self.note(&format!("next: {step}"))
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
