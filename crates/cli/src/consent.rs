//! Prompts, and the question before what cannot be undone.
//! Only people at a terminal are asked: a script goes on.

use std::fmt::Display;
use std::io::{self, IsTerminal as _, Write as _};
use std::thread;

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use tokio::sync::oneshot;

/// What every command has that cannot be undone.
#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct Consent {
    /// Skip the confirmation prompt, which appears only on a terminal.
    #[arg(long)]
    yes: bool,
}

impl Consent {
    /// Whether somebody is there to be asked: only then a preview is needed.
    pub(crate) fn is_asked(self) -> bool {
        !self.yes && is_interactive()
    }

    /// Shows what will happen, and asks whether it may.
    ///
    /// # Errors
    /// [`Failure`] when it may not.
    pub(crate) async fn ask(self, preview: impl Display) -> Result<(), Failure> {
        if !self.is_asked() {
            return Ok(());
        }
        confirm(&format!("{preview}\nThis cannot be undone. Continue?")).await
    }

    /// As [`Self::ask`], and asks again if the preview has changed by the time of the answer. It does
    /// that only once, because a faulty job may never stop.
    ///
    /// # Errors
    /// As [`Self::ask`], or when the preview fails.
    pub(crate) async fn ask_about(
        self,
        preview: impl AsyncFn() -> Result<String, Failure>,
    ) -> Result<(), Failure> {
        if !self.is_asked() {
            return Ok(());
        }
        let shown = preview().await?;
        self.ask(&shown).await?;
        let current = preview().await?;
        if current != shown {
            self.ask(format!(
                "This has changed meanwhile, and may change further:\n{current}"
            ))
            .await?;
        }
        Ok(())
    }
}

/// Whether a person at a terminal can answer a prompt.
pub(crate) fn is_interactive() -> bool {
    io::stdin().is_terminal() && io::stderr().is_terminal()
}

/// Asks a question, and fails unless the answer is yes.
pub(crate) async fn confirm(question: &str) -> Result<(), Failure> {
    if prompt(&format!("{question} [y/N] "))
        .await
        .is_some_and(|line| is_yes(&line))
    {
        return Ok(());
    }
    Err(Failure::new(Exit::Interrupted, "nothing was done"))
}

/// As [`prompt_blocking`], for commands that Ctrl-C ends in an orderly way.
pub(crate) async fn prompt(text: &str) -> Option<String> {
    let text = text.to_owned();
    let (tell, answer) = oneshot::channel();
    // Not a task: the program would wait for its end after Ctrl-C.
    thread::spawn(move || tell.send(prompt_blocking(&text)));
    answer.await.ok().flatten()
}

/// Shows a text on stderr, and reads a line from stdin, which it trims. `None` at the end of stdin.
pub(crate) fn prompt_blocking(text: &str) -> Option<String> {
    // Nobody can be told that stderr is closed.
    let _ = write!(io::stderr(), "{text}");
    let line = io::stdin().lines().next()?.ok()?;
    Some(line.trim().to_owned())
}

fn is_yes(line: &str) -> bool {
    ["y", "yes"].contains(&line.to_ascii_lowercase().as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_yes_is_yes() {
        assert!(["y", "Y", "yes", "YES"].into_iter().all(is_yes));
        assert!(!["", "n", "yep", "no y"].into_iter().any(is_yes));
    }
}
