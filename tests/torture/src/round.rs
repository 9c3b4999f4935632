//! One consortium from its founding to its check: callers write, faults happen, and when all has
//! settled, what was seen is held against what is known.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use interlock_trials::dice::Dice;
use tokio::sync::watch;
use tokio::task::JoinSet;

use crate::callers::Caller;
use crate::check::{check, end_of, journal, told_the_truth};
use crate::compare::Comparer;
use crate::consortium::{Consortium, Workspace, settled};
use crate::faults::{Fault, Injector, counted, signs};
use crate::figures::{Figure, Figures};
use crate::follow::{Entry, FollowedDecisions, FollowedJournal, Follower, JournalEnd};
use crate::history::{History, Outcome};
use crate::upgrade::upgrade;

/// How many nodes there are.
const NODES: usize = 5;
/// How many wrong things are reported.
const MAX_REPORTED: usize = 20;

/// What a round is.
#[derive(Debug, Clone)]
pub struct Round {
    /// Decides to whom faults happen, and what callers write.
    pub seed: u64,
    /// How many callers each node has.
    pub callers: u64,
    /// What happens, in this order.
    pub faults: Vec<Fault>,
    /// The `interlock` program.
    pub program: PathBuf,
    /// The program that all members run at first. They upgrade from it one by one, with faults before and
    /// after each. None: nobody upgrades.
    pub upgrade_from: Option<PathBuf>,
    /// An empty directory.
    pub dir: PathBuf,
}

impl Round {
    /// What was wrong in it, for people, and how to run it again.
    pub fn report(&self, wrong: &[String]) -> String {
        let Self {
            seed,
            callers,
            faults,
            upgrade_from,
            dir,
            ..
        } = self;
        let mut again = vec![format!("scripts/torture --seed {seed} --callers {callers}")];
        let counts = counted(faults).into_iter();
        again.extend(counts.map(|(fault, count)| format!("{} {count}", fault.option())));
        if !faults.is_empty() {
            again.push(format!("--round {}", faults.len()));
        }
        if let Some(program) = upgrade_from {
            again.push(format!("--upgrade-from {}", program.display()));
        }
        report(*seed, wrong, dir, &again.join(" "))
    }
}

/// The first violations, where the evidence is, and the command that repeats the run.
pub(crate) fn report(seed: u64, wrong: &[String], dir: &Path, again: &str) -> String {
    let first = wrong
        .iter()
        .take(MAX_REPORTED)
        .map(|what| format!("  {what}\n"));
    format!(
        "seed {seed}: {} things are wrong\n{}the nodes' data and logs, and history.jsonl: {}\n\
         run it again: {again}",
        wrong.len(),
        first.collect::<String>(),
        dir.display(),
    )
}

/// Runs a round; what was counted, and all that was wrong. If something was, the nodes' data and logs
/// and the history of all calls are left in the round's directory.
///
/// # Errors
/// When the consortium cannot be founded, or the files cannot be written.
pub async fn run(round: &Round) -> anyhow::Result<(Figures, Vec<String>)> {
    let founder = round.upgrade_from.as_ref().unwrap_or(&round.program);
    let workspace = Workspace {
        program: founder.clone(),
        dir: round.dir.clone(),
    };
    let consortium = Arc::new(Consortium::found(&workspace, NODES, &round.faults)?);
    let history = Arc::new(History::default());
    let mut figures = Figures::default();
    let ended = run_with(round, &consortium, &history, &mut figures).await;
    if let Err(error) = ended {
        history.wrong(format!("{error:#}"));
    }
    let wrong = history.all_wrong();
    if !wrong.is_empty() {
        history.save(&round.dir.join("history.jsonl"))?;
        consortium.keep_files()?;
    }
    Ok((figures, wrong))
}

async fn run_with(
    round: &Round,
    consortium: &Arc<Consortium>,
    history: &Arc<History>,
    figures: &mut Figures,
) -> anyhow::Result<()> {
    let begun = Instant::now();
    for node in &consortium.nodes {
        node.start()?;
    }
    consortium.connected().await?;

    let mut dice = Dice::new(round.seed);
    let mut load = Load::start(consortium, history, round.callers, &mut dice);

    let is_upgrade = round.upgrade_from.is_some();
    if is_upgrade {
        let comparer = Comparer {
            consortium: consortium.clone(),
            history: history.clone(),
            dice: Dice::new(dice.next()),
        };
        load.add(comparer.compare(load.stopped()));
    }
    let mut injector = Injector {
        consortium,
        dice,
        figures,
        bytes_changed: round.seed,
    };
    for (number, node) in consortium.nodes.iter().enumerate() {
        if is_upgrade {
            upgrade(node, &round.program, injector.figures).await?;
        }
        // Its part of all faults.
        let part = |number: usize| round.faults.len() * number / NODES;
        for fault in &round.faults[part(number)..part(number + 1)] {
            injector.inject(*fault).await?;
        }
    }
    for node in &consortium.nodes {
        signs(node).await?;
    }
    load.stop().await?;
    load.check(figures).await?;
    count_calls(history, figures);
    figures.add(Figure::Consortia, 1);
    figures.add(Figure::Seconds, begun.elapsed().as_secs());
    Ok(())
}

/// The callers and followers of all nodes.
pub struct Load {
    consortium: Arc<Consortium>,
    history: Arc<History>,
    stop: watch::Sender<bool>,
    ends: watch::Sender<Option<Vec<JournalEnd>>>,
    callers: JoinSet<()>,
    followers: JoinSet<u64>,
    followed: Vec<(FollowedJournal, FollowedDecisions)>,
}

impl Load {
    /// Starts so many callers and two followers for each node.
    pub fn start(
        consortium: &Arc<Consortium>,
        history: &Arc<History>,
        callers: u64,
        dice: &mut Dice,
    ) -> Self {
        let mut load = Self {
            consortium: consortium.clone(),
            history: history.clone(),
            stop: watch::Sender::new(false),
            ends: watch::Sender::new(None),
            callers: JoinSet::new(),
            followers: JoinSet::new(),
            followed: Vec::new(),
        };

        for node in 0..consortium.nodes.len() {
            for _ in 0..callers {
                let dice = Dice::new(dice.next());
                let consortium = consortium.clone();
                let history = history.clone();
                load.add(
                    Caller {
                        consortium,
                        history,
                        node,
                        dice,
                    }
                    .call(load.stopped()),
                );
            }

            let follower = || {
                let consortium = consortium.clone();
                let history = history.clone();
                Follower {
                    consortium,
                    node,
                    history,
                    ends: load.ends.subscribe(),
                }
            };
            let journal = FollowedJournal::default();
            let decisions = FollowedDecisions::default();
            load.followers.spawn(follower().follow(journal.clone()));
            load.followers.spawn(follower().follow(decisions.clone()));
            load.followed.push((journal, decisions));
        }
        load
    }

    /// Becomes true when callers must stop.
    pub(crate) fn stopped(&self) -> watch::Receiver<bool> {
        self.stop.subscribe()
    }

    /// Adds a caller that watches [`Self::stopped`].
    pub(crate) fn add(&mut self, caller: impl Future<Output = ()> + Send + 'static) {
        self.callers.spawn(caller);
    }

    /// Stops the callers, and waits for their last calls.
    ///
    /// # Errors
    /// When a caller has panicked.
    pub async fn stop(&mut self) -> anyhow::Result<()> {
        self.stop.send_replace(true);
        while self.callers.join_next().await.transpose()?.is_some() {}
        Ok(())
    }

    /// Waits until all has settled, and checks the nodes against what was seen. Returns their journals.
    /// Violations are noted in the history.
    ///
    /// # Errors
    /// When the nodes do not settle, or one does not answer.
    pub async fn check(self, figures: &mut Figures) -> anyhow::Result<Vec<Vec<Entry>>> {
        let Self {
            consortium,
            history,
            followed,
            followers,
            ends: found_ends,
            ..
        } = self;
        consortium.connected().await?;
        consortium.agreed().await?;
        let mut journals = Vec::new();
        let mut ends = Vec::new();
        for (node, (_, decisions)) in consortium.nodes.iter().zip(&followed) {
            let told = async || told_the_truth(node, decisions).await;
            settled("followers were told what holds", told).await?;
            let journal = journal(node).await?;
            ends.push(end_of(&journal));
            journals.push(journal);
        }
        found_ends.send_replace(Some(ends));
        figures.add(
            Figure::Reconnects,
            followers.join_all().await.into_iter().sum(),
        );
        check(&consortium, &history, &journals, &followed, figures).await?;
        Ok(journals)
    }
}

/// Adds what callers have counted.
pub(crate) fn count_calls(history: &History, figures: &mut Figures) {
    figures.add_all(&history.figures());
    for call in history.calls() {
        match call.outcome {
            Outcome::Acknowledged(_) => {
                figures.add(Figure::WritesAcknowledged, 1);
                figures.add(Figure::WritesAfterRetries, u64::from(call.tries > 1));
                figures.at_least(Figure::LongestWaitMs, call.took.as_millis());
            }
            Outcome::Unknown => figures.add(Figure::WritesUnanswered, 1),
            // It is wrong already.
            Outcome::Refused(_) => {}
        }
        figures.add(Figure::AttemptsUnanswered, u64::from(call.unanswered));
        figures.add(Figure::WritesRepeated, u64::from(call.repeats));
    }
}
