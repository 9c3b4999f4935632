//! The progress of a play, and one borrower's story, told on a terminal while the nodes play it.

use std::io;

use indicatif::ProgressBar;
use interlock_i18n::{Language, Message, msg};
use interlock_record::Time;
use interlock_sandbox::play::{Event, Performance};
use interlock_sim::cascade::{Line, Play, Scenario};
use interlock_sim_report::story::{event, measures, moment};

use crate::gain::paragraph;
use crate::language;
use crate::output::Output;
use crate::progress;
use crate::table::padded;

/// The width of the column of times.
const TIME_WIDTH: usize = 20;

pub(super) struct Narration<'a> {
    scenario: &'a Scenario,
    play: &'a Play,
    /// None if nobody reads, or nothing happens.
    borrower: Option<u32>,
    language: Language,
    bar: ProgressBar,
    output: &'a mut Output,
}

impl<'a> Narration<'a> {
    pub(super) fn new(performance: &Performance<'a>, output: &'a mut Output) -> Self {
        Self {
            scenario: performance.scenario,
            play: performance.play,
            borrower: performance.watched.map(|it| it.borrower),
            language: language::of_reader(),
            bar: ProgressBar::hidden(),
            output,
        }
    }

    pub(super) fn show(&mut self, event: Event<'_>) -> io::Result<()> {
        match event {
            Event::Started => self.begin(),
            Event::Published(line) => self.published(line),
            Event::Measures(at, applied) => self.tell(at, "  -> ", &measures(applied)),
        }
    }

    pub(super) fn end(mut self) -> io::Result<()> {
        self.bar.finish_and_clear();
        if self.borrower.is_some() {
            self.print("")
        } else {
            Ok(())
        }
    }

    fn begin(&mut self) -> io::Result<()> {
        self.bar = progress::bar(self.play.lines.len() as u64, 0, "statements");
        let Some(borrower) = self.borrower else {
            return Ok(());
        };
        let lenders = msg!(lenders, count = self.scenario.platforms.count);
        let text = msg!(sim_play_introduction, lenders, borrower).text(self.language);
        self.print(&format!("{}\n", paragraph(&text)))
    }

    /// Tells a statement that a node has just published, if it concerns the borrower.
    fn published(&mut self, line: &Line) -> io::Result<()> {
        let is_told = self
            .borrower
            .is_some_and(|borrower| self.play.concerns(line, borrower));
        if is_told && let Some(event) = event(self.scenario, line.platform, &line.statement) {
            self.tell(line.at, "", &event)?;
        }
        self.bar.inc(1);
        Ok(())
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
