//! `interlock counter doctor`.

use clap::Args;
use interlock_admin::doctor::examine_counter;
use interlock_admin::exit::Exit;
use interlock_i18n::Language;

use super::CounterArgs;
use crate::commands::operator::doctor::print;
use crate::language;
use crate::output::Output;

/// Diagnose a counter: what is wrong, why it matters, and how to fix it.
///
/// Checks the configuration, the database and its replication, the policy, the members' budgets, and
/// whether this instance is listening. Exits with code 1 if it finds a problem. It changes nothing.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  sudo -u interlock interlock counter doctor")]
pub(crate) struct CounterDoctor {
    #[command(flatten)]
    counter: CounterArgs,
    /// Language of the findings. Default: from LANG.
    #[arg(long, value_parser = language::parser())]
    lang: Option<Language>,
}

impl CounterDoctor {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let findings = examine_counter(&self.counter.config, self.counter.open()).await;
        print(&findings, None, self.lang, output)
    }
}
