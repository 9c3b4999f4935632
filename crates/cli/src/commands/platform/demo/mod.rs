//! `interlock demo`: a collective lock and its end, told to somebody who lends money.

mod console;
mod consortium;
mod population;
mod stacking;
mod story;

use std::pin::pin;

use clap::Args;
use interlock_admin::clock::now;
use interlock_admin::exit::Exit;
use interlock_i18n::Language;
use interlock_node_transport::system::clock::Clock;

use self::consortium::{Consortium, Members, PerLender};
use self::story::Story;
use super::local_runtime::{self, stop_signal};
use crate::language;
use crate::output::Output;

/// Show how five lenders jointly lock a borrower, then lift the lock.
///
/// Takes half a minute. Five real nodes run in this process, on this machine only. They also
/// restrict and release a customer who borrows from four of them, and then replay six months of
/// synthetic borrower events. No files are left behind.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock demo
  interlock demo --lang zh --borrowers 0
  interlock demo --console

JSON, with --console:
  {\"sign_in\":[{\"name\",\"member\",\"about\",\"token\",\"link\"}],
  \"examples\":[{\"search\",\"about\"}]}")]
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
    /// Instead, fill the consortium with synthetic borrowers, disputes and reviews, and serve the
    /// web console until Ctrl-C.
    #[arg(long, conflicts_with = "borrowers")]
    console: bool,
}

impl Demo {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        local_runtime::block_on(self.show(output))
    }

    async fn show(self, output: &mut Output) -> anyhow::Result<Exit> {
        let stop = pin!(stop_signal()?);
        let language = self.lang.unwrap_or_else(language::of_environment);
        if self.console {
            console::run(language, self.seed, stop, output).await?;
            return Ok(Exit::Done);
        }
        // The last part replays six months of flags in seconds.
        let terms: PerLender = std::array::from_fn(|_| ",quota=none".to_owned());
        let consortium = Consortium::found(&terms, now())?;
        let counter = consortium.start_counter(Clock::system()).await?;
        let settings: PerLender = std::array::from_fn(|_| counter.settings.clone());
        let tell = async |members: &Members| self.tell(members, language, output).await;
        let told = consortium.run(&settings, stop, tell).await?;
        Ok(told.map_or(Exit::Interrupted, |()| Exit::Done))
    }

    async fn tell(
        &self,
        members: &Members,
        language: Language,
        output: &mut Output,
    ) -> anyhow::Result<()> {
        let mut story = Story::begin(members, language, output).await?;
        story.tell().await?;
        stacking::tell(members, language, output).await?;
        if self.borrowers > 0 {
            population::play(members, (self.borrowers, self.seed), language, output).await?;
        }
        Ok(())
    }
}
