//! `interlock join`.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::membership::{Newcomer, NodeFiles, Step, read_chain};
use interlock_admin::wording::quoted;
use interlock_record::{Signer, Span};
use tokio::time::{Instant, sleep_until};

use super::member_args::MemberArgs;
use super::questions::answer;
use crate::cli::block_on;
use crate::client::duration;
use crate::exit::{say, say_as_program};
use crate::output::Output;
use crate::view::remarks;

/// How often the other members are asked again with --wait.
const ASK_MEMBERS_EVERY: Duration = Duration::from_secs(5);
/// How often this member's own node is.
const ASK_NODE_EVERY: Duration = Duration::from_millis(500);

/// Join a consortium, step by step, until the node has caught up.
///
/// The first run needs the charter from any member: `charter.json` or the output of
/// `charter export`. It creates the node's directory and a join request, which the members add to
/// the charter. Then run it again: it fetches the charter, the pepper and any counter key from
/// them, and shows the node's progress as it catches up. On a terminal it prompts for missing
/// values. Founding members, including the founder, run it once they have the charter and the
/// counter's table.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock join charter.json --member bolt --address 10.0.0.2:7100 \\
      --country CN --time-zone Asia/Shanghai
  interlock join --dir bolt --counter-table table.toml --wait 1h")]
pub(crate) struct Join {
    /// The consortium's charter, from any member. Needed only on the first run.
    charter: Option<PathBuf>,
    /// Wait up to this long for the next step to become possible.
    #[arg(long, value_name = "DURATION")]
    wait: Option<Span>,
    #[command(flatten)]
    member: MemberArgs,
}

impl Join {
    /// Begins with the file of a charter.
    pub(super) const fn with(charter: PathBuf, member: MemberArgs) -> Self {
        Self {
            charter: Some(charter),
            wait: None,
            member,
        }
    }

    pub(crate) fn run(self, output: &mut Output) -> Result<Exit> {
        let wait = self.wait;
        let files = match self.member.files() {
            Some(files) if files.exist()? => self.known(files)?,
            _ => {
                let (files, step) = self.begin()?;
                output.result(&step)?;
                if wait.is_none() {
                    return Ok(Exit::Done);
                }
                output.flush()?;
                files
            }
        };
        // Whoever is asked for a passphrase can press Ctrl-C only here.
        let signer = Newcomer::read(&files)?.signer()?;
        block_on(async {
            let (step, is_done) = go_on(&files, signer, wait).await?;
            Newcomer::read(&files)?.warn_of_counter(say);
            output.result(&step)?;
            Ok(if is_done { Exit::Done } else { Exit::TimedOut })
        })
    }

    /// The files of a node that is there already, with the given settings.
    fn known(&self, files: NodeFiles) -> Result<NodeFiles> {
        let Some(charter) = &self.charter else {
            self.member.update(&files)?;
            return Ok(files);
        };
        Err(Failure::usage(format!(
            "{} already exists and has the charter: omit {} to continue",
            files.config().display(),
            charter.display()
        ))
        .into())
    }

    /// Makes the node's directory and the request.
    fn begin(self) -> Result<(NodeFiles, Step)> {
        let chain = match (&self.charter, self.member.files()) {
            (Some(file), _) => read_chain(file)?,
            (None, Some(files)) => {
                let config = files.config();
                let directory = quoted(&files.directory);
                return Err(Failure::usage(format!(
                    "there is no {}. To begin, add the file of the consortium's charter, which any member can give you: interlock join charter.json --dir {directory}",
                    config.display()
                ))
                .into());
            }
            (None, None) => answer(
                "the file of a charter",
                "the file of the consortium's charter, which any member can give you",
                |file| read_chain(Path::new(file)).map_err(|error| format!("{error:#}")),
            )?,
        };

        let new = self.member.prepare(Some(chain.charters.newest()))?;
        let step = new.request_to_join(&chain)?;
        Ok((new.files, step))
    }
}

/// The least time between two lines of progress.
const PROGRESS_EVERY: Duration = Duration::from_secs(2);

/// Takes the next step, and says whether it was the one that was waited for. An obstacle may pass,
/// so it is reported only when the time is up.
async fn go_on(
    files: &NodeFiles,
    signer: Option<Arc<dyn Signer>>,
    wait: Option<Span>,
) -> Result<(Step, bool)> {
    let until = wait.map(|wait| Instant::now() + duration(wait));
    let mut told = String::new();
    let mut progress_at = Instant::now();

    loop {
        let newcomer = Newcomer::read(files)?;
        let (waits_for, every) = match newcomer.next(signer.clone(), say, remarks).await? {
            Err(why) => match until {
                Some(until) if Instant::now() < until => (
                    "waits until a member that knows this node answers".to_owned(),
                    ASK_MEMBERS_EVERY,
                ),
                _ => return Err(Failure::new(Exit::TimedOut, why).into()),
            },
            Ok(step) => {
                let (is_done, waits_for) = match &step {
                    Step::Running { level, .. } => {
                        if let Some(progress) = level.progress()
                            && progress_at.elapsed() >= PROGRESS_EVERY
                        {
                            say_as_program(&progress);
                            progress_at = Instant::now();
                        }
                        (level.is_level(), "the node runs, and catches up".to_owned())
                    }
                    // Who waits after that step waits for the node, which may be starting.
                    Step::Joined { is_new, .. } => (
                        *is_new || until.is_none(),
                        format!("waits for the node: {}", files.start_command()),
                    ),
                    Step::Requested { .. } => (true, String::new()),
                };

                if is_done || until.is_none_or(|until| Instant::now() >= until) {
                    return Ok((step, is_done));
                }
                (waits_for, ASK_NODE_EVERY)
            }
        };

        if told != waits_for {
            say_as_program(&waits_for);
            told = waits_for;
        }
        let next = Instant::now() + every;
        sleep_until(until.map_or(next, |until| until.min(next))).await;
    }
}
