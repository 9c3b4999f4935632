//! An explanation for staff: first what applies and why, then the arithmetic, the ids at the end. There is one layout;
//! its words come from the reader's language.

mod tables;
mod words;

use std::collections::BTreeSet;
use std::fmt;

use interlock_client::view::{
    Account, ActivityView, DecisionView, EndingView, LocalActView, PrincipalReasonView,
};
use interlock_i18n::Language;
use interlock_record::{Measure, Time};
use jiff::tz::TimeZone;
use unicode_width::UnicodeWidthStr as _;

use self::words::{Act, Next, Words, minute};
use crate::output::printable;
use crate::screen;
use crate::table::wrapped;
use crate::times::{LocalTime, zone_name};
use crate::view::Render;

/// An account as text, with times in the reader's time zone.
#[derive(Debug)]
pub(super) struct ForStaff<'a> {
    account: &'a Account,
    words: &'static dyn Words,
    zone: TimeZone,
}

impl<'a> ForStaff<'a> {
    pub(super) const fn new(account: &'a Account, language: Language, zone: TimeZone) -> Self {
        Self { account, words: words::of(language), zone }
    }
}

impl fmt::Display for ForStaff<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write_answer(f)?;
        self.write_notes(f)?;
        self.write_flags(f)?;
        self.write_rules(f)?;
        self.write_activities(f)?;
        self.write_changes(f)?;
        self.write_local(f)?;
        self.write_ids(f)?;
        self.write_freshness(f)
    }
}

impl ForStaff<'_> {
    fn at(&self, at: Time) -> String {
        minute(at, &self.zone)
    }

    fn at_or_dash(&self, at: Option<Time>) -> String {
        at.map_or_else(|| "-".to_owned(), |at| self.at(at))
    }

    /// Which measure, since when, until when, and why.
    fn write_answer(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Account { decision, borrower, .. } = self.account;
        let how = self.words.because(decision.because.name(), &decision.own.effective.name());
        let applies = self.words.applies(&decision.apply.name(), self.other_time(), how);
        write_line(f, "", &applies)?;
        if decision.apply_until.is_some() || decision.apply != Measure::None {
            let since = borrower.since.map(|since| self.at(since));
            let until = decision.apply_until.map(|until| (self.at(until), self.next(until)));
            write_line(f, "  ", &self.words.period(since, until))?;
        }
        let reasons = borrower.reasons.iter().map(|reason| self.reason(reason));
        let reasons: Vec<String> = reasons.chain(self.borrowing()).collect();
        if !reasons.is_empty() && self.applied() > Measure::None {
            write_line(f, "  ", &self.words.reasons(&reasons))?;
        }
        write_line(f, "  ", &self.consortium())?;
        if let Some(EndingView { measure, because, since, at: Some(at), .. }) = &borrower.ended {
            let since = since.map(|since| self.at(since));
            write_line(
                f,
                "  ",
                &self.words.earlier(&measure.name(), since, &self.at(*at), because.name()),
            )?;
        }
        Ok(())
    }

    /// The instant that was asked about, where it is not that of the answer.
    fn other_time(&self) -> Option<String> {
        let Account { at, freshness, .. } = self.account;
        let (at, as_of) = ((*at)?, freshness.as_of?);
        let apart = at.micros().abs_diff(as_of.micros());
        (apart > 60_000_000).then(|| self.at(at))
    }

    /// What the members have decided together.
    fn consortium(&self) -> String {
        let DecisionView { announced, effective, since, effective_until, .. } =
            &self.account.decision.consortium;
        let until = effective_until.map(|until| self.at(until));
        let (announced, effective) = (announced.name(), effective.name());
        let in_force = (announced != effective).then_some((&*effective, until));
        self.words.consortium(&announced, since.map(|since| self.at(since)), in_force)
    }

    /// What becomes of the measure that applies.
    fn next(&self, at: Time) -> Next {
        let Account { decision, transitions, local, .. } = self.account;
        let change = transitions.iter().find(|change| change.at == Some(at));
        match change.filter(|change| change.from == decision.apply) {
            Some(change) if change.to == Measure::None => Next::Lifted,
            Some(change) => Next::To(change.to),
            None if local.iter().any(|act| act.until == Some(at)) => Next::RunsOut,
            None => Next::Changes,
        }
    }

    /// A reason for what applies, and who has reported it.
    fn reason(&self, reason: &PrincipalReasonView) -> String {
        let flags = self.account.flags.iter().filter(|flag| {
            let supports = flag.supports.known().unwrap_or(Measure::None);
            flag.reason == reason.reason && flag.points > 0 && supports >= self.applied()
        });
        // There are none where only this member's own decision counts its flags.
        let issuers: BTreeSet<&str> = flags.map(|flag| flag.issuer.as_str()).collect();
        let issuers: Vec<&str> = issuers.into_iter().collect();
        self.words.reported(&reason.reason.name(), &issuers)
    }

    fn applied(&self) -> Measure {
        self.account.decision.apply.known().unwrap_or(Measure::None)
    }

    /// Applications and loans that alone bring about what applies.
    fn borrowing(&self) -> impl Iterator<Item = String> {
        let applied = self.applied();
        let brings_about = move |rule: &&ActivityView| {
            let measure = rule.measure.known().unwrap_or(Measure::None);
            rule.until.is_some() && measure >= applied
        };
        let rules = self.account.activities.iter().filter(brings_about);
        rules.map(|rule| self.words.borrowing(rule))
    }

    /// What a person should know who looks at a decision at this node.
    fn write_notes(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Account { borrower, hints, .. } = self.account;
        let reasons = borrower.reasons.iter().filter(|_| self.applied() > Measure::None);
        let cautions = reasons.filter_map(|reason| self.words.caution(&reason.reason.name()));
        let hints = hints.iter().filter_map(|hint| self.words.hint(hint, &self.zone));
        for note in cautions.map(str::to_owned).chain(hints) {
            write_line(f, "  ", &self.words.note(&note))?;
        }
        Ok(())
    }

    /// What people did about it here.
    fn write_local(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.account.local.is_empty() {
            return Ok(());
        }
        writeln!(f, "\n{}", self.words.titles().local)?;
        for LocalActView { kind, measure, at, until, by, why, audit } in &self.account.local {
            let until = until.map(|until| self.at(until));
            let act = self.words.act(&Act {
                kind: kind.name(),
                measure: &measure.name(),
                until,
                by,
                why,
                audit: *audit,
            });
            write_line(f, "  ", &format!("{}  {act}", self.at_or_dash(*at)))?;
        }
        Ok(())
    }

    /// What other commands take.
    fn write_ids(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Account { decision, flags, .. } = self.account;
        let titles = self.words.titles();
        writeln!(f, "\n{}", titles.ids)?;
        writeln!(f, "  {}  {}", titles.borrower, decision.subject)?;
        for (number, flag) in (1..).zip(flags) {
            let name = self.words.flag(number);
            let blanks = " ".repeat(titles.borrower.width().saturating_sub(name.width()));
            writeln!(f, "  {name}{blanks}  {}", flag.statement)?;
        }
        Ok(())
    }

    fn write_freshness(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Account { at, freshness, .. } = self.account;
        let zone = at.map(|at| zone_name(&self.zone, LocalTime(at)));
        write!(f, "\n{}", self.words.as_of(&self.at_or_dash(freshness.as_of), zone))?;
        match &freshness.clock {
            Some(clock) if clock.problem.is_some() => {
                write!(f, "\n{}", self.words.wrong_clock(&clock.shown().to_string()))
            }
            _ => Ok(()),
        }
    }
}

/// A line of text. What the terminal has no room for goes on below, further in.
fn write_line(f: &mut fmt::Formatter<'_>, indent: &str, text: &str) -> fmt::Result {
    let text = printable(text);
    let room = screen::columns().unwrap_or(usize::MAX).saturating_sub(indent.len());
    if text.width() <= room {
        return writeln!(f, "{indent}{text}");
    }
    let lines = wrapped(&text, room.saturating_sub(2));
    writeln!(f, "{indent}{}", lines.join(&format!("\n{indent}  ")))
}

#[cfg(test)]
mod tests;
