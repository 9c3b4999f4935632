//! Questions to whoever sits at a terminal. In scripts, every answer is an option.

use interlock_admin::exit::Failure;

use crate::consent::{is_interactive, prompt_blocking};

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
    if !is_interactive() {
        return Err(unanswered().into());
    }
    loop {
        let Some(line) = prompt_blocking(&format!("{question}: ")) else {
            eprintln!();
            return Err(unanswered().into());
        };
        match read(&line) {
            Ok(value) => return Ok(value),
            Err(why) => eprintln!("  {why}"),
        }
    }
}
