//! `interlock demo`: a collective lock and its end, told to somebody who lends money.

mod consortium;
mod population;
mod story;

use std::pin::pin;

use anyhow::Context as _;
use clap::Args;
use interlock_i18n::Language;
use interlock_node::{hardening, open_files};

use self::consortium::Consortium;
use self::story::Story;
use super::dev::stop_signal;
use crate::commands::operator::node::log_to_stderr;
use crate::exit::Exit;
use crate::language;
use crate::output::Output;

/// Show how five lenders jointly lock a borrower, then lift the lock.
///
/// Takes half a minute. Five real nodes run in this process, on this machine only. They then
/// process six months of synthetic borrower events at full speed. No files are left behind.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock demo
  interlock demo --lang zh --borrowers 0")]
pub(crate) struct Demo {
    /// Language of the demo. Default: from LANG.
    #[arg(long, value_name = "LANG", value_parser = language::parser())]
    lang: Option<Language>,
    /// Number of synthetic borrowers in the last part; 0 skips it.
    #[arg(long, value_name = "COUNT", default_value_t = 2_000)]
    borrowers: u32,
    /// Random seed for the synthetic borrowers.
    #[arg(long, value_name = "SEED", default_value_t = 1)]
    seed: u64,
}

impl Demo {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        log_to_stderr("error");
        hardening::guard_panic_messages();
        open_files::raise_limit().context("cannot raise the limit of open files")?;
        let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
        runtime.context("cannot start the nodes' threads")?.block_on(self.show(output))
    }

    async fn show(self, output: &mut Output) -> anyhow::Result<Exit> {
        let mut stop = pin!(stop_signal().context("cannot wait for signals")?);
        let mut consortium = tokio::select! {
            biased;
            () = &mut stop => return Ok(Exit::Interrupted),
            founded = Consortium::found() => founded?,
        };
        let ended = tokio::select! {
            biased;
            () = &mut stop => Ok(Exit::Interrupted),
            error = consortium.nodes.failed() => Err(error),
            told = self.tell(&consortium.members, output) => told.map(|()| Exit::Done),
        };
        // The directory goes after the nodes.
        consortium.nodes.stop().await;
        ended
    }

    async fn tell(&self, members: &consortium::Members, output: &mut Output) -> anyhow::Result<()> {
        let language = self.lang.unwrap_or_else(language::of_environment);
        let mut story = Story::begin(members, language, output).await?;
        story.tell().await?;
        if self.borrowers > 0 {
            population::play(members, (self.borrowers, self.seed), language, output).await?;
        }
        Ok(())
    }
}
