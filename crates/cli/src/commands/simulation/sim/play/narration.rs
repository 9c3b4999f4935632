//! One borrower's story, told on a terminal while the nodes play it.

use std::collections::BTreeSet;
use std::io;

use indicatif::ProgressBar;
use interlock_i18n::{Language, Message, msg};
use interlock_record::Time;
use interlock_sim::cascade::{Line, Play, Scenario};
use interlock_sim_report::story::{event, measures, moment};

use super::stage::Stage;
use crate::gain::paragraph;
use crate::output::Output;
use crate::table::padded;
use crate::{language, screen};

/// The width of the column of times.
const TIME_WIDTH: usize = 20;

pub(super) struct Narration<'a> {
    scenario: &'a Scenario,
    play: &'a Play,
    /// None if nobody reads, or nothing happens.
    borrower: Option<u32>,
    /// When the nodes are expected to change their measures.
    changes: BTreeSet<Time>,
    language: Language,
    bar: ProgressBar,
    output: &'a mut Output,
}

impl<'a> Narration<'a> {
    pub(super) fn begin(
        (scenario, play): (&'a Scenario, &'a Play),
        bar: ProgressBar,
        output: &'a mut Output,
    ) -> io::Result<Self> {
        let example = if screen::is_for_people() {
            play.example()
        } else {
            None
        };
        let changes = example
            .iter()
            .flat_map(|it| it.applied.iter().flatten())
            .map(|it| it.at)
            .collect();
        let borrower = example.map(|it| it.borrower);
        let language = language::of_reader();
        let mut narration = Self {
            scenario,
            play,
            borrower,
            changes,
            language,
            bar,
            output,
        };
        if let Some(borrower) = borrower {
            let lenders = msg!(lenders, count = scenario.platforms.count);
            let text = msg!(sim_play_introduction, lenders, borrower).text(language);
            narration.print(&format!("{}\n", paragraph(&text)))?;
        }
        Ok(narration)
    }

    /// Tells a statement that a node has just published, if it concerns the borrower.
    pub(super) fn published(&mut self, line: &Line) -> io::Result<()> {
        let is_told = self
            .borrower
            .is_some_and(|borrower| self.play.concerns(line, borrower));
        if is_told && let Some(event) = event(self.scenario, line.platform, &line.statement) {
            self.tell(line.at, "", &event)?;
        }
        Ok(())
    }

    /// Stops the clocks at each expected change before `end`, and tells what the nodes answer then.
    pub(super) async fn measures_before(
        &mut self,
        end: Time,
        stage: &mut Stage<'_>,
    ) -> anyhow::Result<()> {
        while let Some((at, borrower)) = self.changes.first().copied().zip(self.borrower)
            && at < end
        {
            self.changes.pop_first();
            stage.step(at).await?;
            let applied = stage.look_up(borrower).await?;
            self.tell(at, "  -> ", &measures(&applied))?;
        }
        Ok(())
    }

    pub(super) fn end(mut self) -> io::Result<()> {
        if self.borrower.is_some() {
            self.print("")
        } else {
            Ok(())
        }
    }

    fn tell(&mut self, at: Time, prefix: &str, what: &Message) -> io::Result<()> {
        let time = padded(&moment(self.scenario, at).text(self.language), TIME_WIDTH);
        self.print(&format!("{time}{prefix}{}", what.text(self.language)))
    }

    fn print(&mut self, line: &str) -> io::Result<()> {
        self.bar
            .suspend(|| self.output.line(line).and_then(|()| self.output.flush()))
    }
}
