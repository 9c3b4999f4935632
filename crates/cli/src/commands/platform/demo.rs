//! `interlock demo`: a collective lock and its end, told to somebody who lends money.

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_i18n::{Language, msg};
use interlock_sandbox::demo::{self, Progress};

use crate::language;
use crate::logging::log_to_stderr;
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
    #[arg(long, value_parser = language::parser())]
    lang: Option<Language>,
    /// Number of synthetic borrowers in the last part; 0 skips it.
    #[arg(long, value_name = "COUNT", default_value_t = 2_000)]
    borrowers: u32,
    /// Random seed for the synthetic borrowers.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Instead, fill the consortium with synthetic borrowers, disputes and reviews, and serve the
    /// web console until Ctrl-C.
    #[arg(long, conflicts_with = "borrowers")]
    console: bool,
}

impl Demo {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        log_to_stderr("error");
        let language = self.lang.unwrap_or_else(language::of_environment);
        if !self.console {
            return demo::tell(language, self.borrowers, self.seed, &mut |line| {
                output.line(line)?;
                output.flush()
            });
        }

        demo::serve_consoles(language, self.seed, &mut |progress| {
            match progress {
                Progress::Preparing if output.is_json() => {}
                Progress::Preparing => output.line(msg!(demo_console_preparing).text(language))?,
                Progress::Ready(report) => output.result(report)?,
            }
            Ok(output.flush()?)
        })?;
        Ok(Exit::Done)
    }
}
