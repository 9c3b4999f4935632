//! Plays a scenario on real node processes with stepped clocks, and compares their journals with the
//! run in virtual time.

mod founding;
mod journal;
mod nodes;
mod policies;
mod report;
mod stage;

use std::collections::BTreeSet;
use std::io;
use std::ops::RangeInclusive;
use std::path::Path;

use interlock_admin::wording::Say;
use interlock_record::{Measure, Time};
use interlock_sim::cascade::{Decided, Line, Play, Scenario};

use self::nodes::Nodes;
pub use self::report::{Difference, Report};
use self::stage::Stage;

/// A play, and where its nodes run.
#[derive(Debug)]
pub struct Performance<'a> {
    /// The scenario, with one platform for each node.
    pub scenario: &'a Scenario,
    /// Its statements and decisions in virtual time.
    pub play: &'a Play,
    /// The seed from which the play was made.
    pub seed: u64,
    /// A new directory for the nodes' data.
    pub directory: &'a Path,
    /// The nodes' ports on 127.0.0.1. By default, any free ones.
    pub ports: Option<RangeInclusive<u16>>,
    /// A borrower who is looked up at every node whenever their measures should change.
    pub watched: Option<&'a Decided>,
    /// Told about outages of the nodes.
    pub say: Say,
}

/// The progress of a play.
#[derive(Debug, Clone, Copy)]
pub enum Event<'a> {
    /// All nodes reach each other.
    Started,
    /// A node has been given this statement.
    Published(&'a Line),
    /// What each node applies to the watched borrower at this time.
    Measures(Time, &'a [Measure]),
}

/// Receives the progress of a play. An error ends the play.
pub type Listener<'a> = dyn FnMut(Event<'_>) -> io::Result<()> + 'a;

impl Performance<'_> {
    /// Founds the consortium, starts its nodes, plays to the end, and stops them.
    ///
    /// # Errors
    /// If the consortium cannot be founded, or a node ends or refuses a statement.
    pub async fn run(&self, listener: &mut Listener<'_>) -> anyhow::Result<Report> {
        let ports = self.ports.clone();
        let members = founding::found(self.scenario, self.play, self.directory, ports)?;
        let mut nodes = Nodes::start(members, self.say).await?;
        let report = self.perform(&nodes, listener).await;
        report.map_err(|error| nodes.ended().map_or(error, Into::into))
    }

    async fn perform(&self, nodes: &Nodes, listener: &mut Listener<'_>) -> anyhow::Result<Report> {
        listener(Event::Started)?;
        let play = self.play;
        let mut stage = Stage::new(self.scenario, nodes);
        let mut watch = self.watched.map_or_default(Watch::new);

        let mut answers = play.answers.iter().peekable();
        for line in play.lines.iter().map(Some).chain([None]) {
            while let Some(answer) = answers.next_if(|it| line.is_none_or(|line| it.at < line.at)) {
                watch.until(answer.at, &mut stage, listener).await?;
                stage.answer(answer).await?;
            }
            let next = line.map_or(play.end, |it| it.at);
            watch.until(next, &mut stage, listener).await?;
            if let Some(line) = line {
                stage.say(line).await?;
                listener(Event::Published(line))?;
            }
        }
        stage.step(play.end).await?;

        let journals = nodes.journals(self.say).await?;
        Ok(Report::new(self, &stage.said, &journals))
    }
}

/// A borrower, and the times at which the nodes should still change their measures.
#[derive(Default)]
struct Watch {
    borrower: u32,
    changes: BTreeSet<Time>,
}

impl Watch {
    fn new(decided: &Decided) -> Self {
        Self {
            borrower: decided.borrower,
            changes: decided.applied.iter().flatten().map(|it| it.at).collect(),
        }
    }

    /// Stops the clocks at each expected change before `end`, and reports what the nodes answer then.
    async fn until(
        &mut self,
        end: Time,
        stage: &mut Stage<'_>,
        listener: &mut Listener<'_>,
    ) -> anyhow::Result<()> {
        while let Some(&at) = self.changes.first()
            && at < end
        {
            self.changes.pop_first();
            stage.step(at).await?;
            let applied = stage.look_up(self.borrower).await?;
            listener(Event::Measures(at, &applied))?;
        }
        Ok(())
    }
}
