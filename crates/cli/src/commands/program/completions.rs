//! `interlock completions`: the script with which a shell completes the program's commands and options.

use anyhow::Context as _;
use clap::{Args, CommandFactory as _};
use clap_complete::{Generator as _, Shell};
use interlock_admin::exit::Exit;

use crate::cli::Cli;
use crate::output::Output;

/// Print a shell completion script.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock completions bash > ~/.local/share/bash-completion/completions/interlock
  interlock completions fish > ~/.config/fish/completions/interlock.fish")]
pub(crate) struct Completions {
    /// The shell.
    shell: Shell,
}

impl Completions {
    pub(super) fn run(&self, output: &mut Output) -> anyhow::Result<Exit> {
        let mut program = Cli::command();
        program.set_bin_name(program.get_name().to_owned());
        program.build();
        let mut script = Vec::new();
        self.shell
            .try_generate(&program, &mut script)
            .context("cannot write the script")?;
        output.line(
            String::from_utf8(script)
                .context("the script is not valid UTF-8")?
                .trim_end(),
        )?;
        Ok(Exit::Done)
    }
}
