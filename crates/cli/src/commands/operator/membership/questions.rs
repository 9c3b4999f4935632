//! Questions to whoever sits at a terminal. In scripts, every answer is an option.

use std::io::{BufRead as _, IsTerminal as _, Write as _};

use anyhow::Context as _;

use crate::exit::Failure;

/// Whether somebody is there to be asked.
pub(super) fn can_ask() -> bool {
    std::io::stdin().is_terminal() && std::io::stderr().is_terminal()
}

/// The answer to a question, which is asked until it is a good one. `option` is how a script says it.
///
/// # Errors
/// When nobody can be asked.
pub(super) fn answer<T>(
    option: &str,
    question: &str,
    read: impl Fn(&str) -> Result<T, String>,
) -> anyhow::Result<T> {
    let unanswered = || Failure::usage(format!("expected {option}: {question}"));
    if !can_ask() {
        return Err(unanswered().into());
    }
    loop {
        eprint!("{question}: ");
        std::io::stderr().flush().context("cannot ask")?;
        let mut line = String::new();
        let bytes = std::io::stdin()
            .lock()
            .read_line(&mut line)
            .context("cannot read the answer")?;
        if bytes == 0 {
            eprintln!();
            return Err(unanswered().into());
        }
        match read(line.trim()) {
            Ok(value) => return Ok(value),
            Err(why) => eprintln!("  {why}"),
        }
    }
}
