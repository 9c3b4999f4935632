//! `interlock explain`: the arithmetic behind a borrower's decision, or what the borrower may be told.

mod staff;

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::times::Moment;
use interlock_admin::wording::printable;
use interlock_client::explanation::{Explanation, check_notes};
use interlock_client::view::{DecisionView, EndingView, ExplanationView, Notice, group_periods};
use interlock_client::{Borrower, Remarks};
use interlock_i18n::{Language, msg};
use interlock_wire::{timestamp, v1};
use jiff::tz::TimeZone;
use staff::ForStaff;

use crate::client::{BorrowerArgs, NodeArgs, warn_of_gap};
use crate::exit::say;
use crate::language;
use crate::output::Output;
use crate::screen;
use crate::times::{self, TypedTime};
use crate::view::{ActivityTable, Arithmetic, Render, remarks, standing_name, time_or_dash};

/// Explain a decision: points, rules and changes.
///
/// Shows each flag's points, each rule's totals and unmet conditions, all past and planned changes
/// of the measure, and any manual actions. With --borrower it prints a notice containing what the
/// borrower may be told.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock explain --id-number 11010519491231002X
  interlock explain --id-number 11010519491231002X --lang zh
  interlock explain --id-number 11010519491231002X --borrower --lang zh
  interlock explain --tag 9f2c...01 --at '2026-12-24 18:30'")]
pub(crate) struct Explain {
    #[command(flatten)]
    subject: BorrowerArgs,
    /// Explain the decision as of this time, such as 2h (ago), 2026-12-24 (start of day) or
    /// "2026-12-24 18:30". Default: now.
    #[arg(long, value_name = "TIME", value_parser = times::since)]
    at: Option<TypedTime>,
    /// Print a notice for the borrower instead of the calculation.
    #[arg(long)]
    borrower: bool,
    /// List every flag. Otherwise a terminal shows repeated flags that have ended as periods.
    #[arg(long, conflicts_with = "borrower")]
    all_flags: bool,
    /// Write a plain-language explanation in this language. Default: from LANG on a terminal; piped
    /// output is English in a stable format.
    #[arg(long, value_parser = language::parser())]
    lang: Option<Language>,
    /// The purpose, such as "customer enquiry", for the look-up log.
    #[arg(long, value_name = "TEXT")]
    purpose: Option<String>,
    /// This platform's reference for the borrower's consent, for the look-up log.
    #[arg(long, value_name = "TEXT")]
    consent: Option<String>,
    #[command(flatten)]
    node: NodeArgs,
}

impl Explain {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let language = self.lang.unwrap_or_else(language::of_reader);
        let is_for_people = self.lang.is_some() || screen::is_for_people();
        let (subject, borrower) = Borrower::from(self.subject.required()?).into_fields();
        let at = times::at(self.at, &self.node).await?;
        let at = at.map(Moment::time).map(timestamp);
        let purpose = self.purpose.unwrap_or_default();
        let consent = self.consent.unwrap_or_default();
        let node = self.node.connect().await?;

        if self.borrower {
            let language = language.code().to_owned();
            let request = v1::GetNoticeRequest {
                subject,
                language,
                at,
                purpose,
                consent,
                borrower,
            };
            let response = node.call(&request).await?;
            let warning = remarks(&Remarks::from(&response));
            let notice = Notice::from(response);
            if !warning.is_empty() {
                say(&format!("warning: do not send this notice: {warning}"));
            } else if let Some(verdict) = notice.readiness.as_ref().filter(|it| !it.ready) {
                say(&format!("warning: do not send this notice: {verdict}"));
            }
            return output.finish(&notice.shown());
        }

        let request = v1::ExplainRequest {
            subject,
            borrower,
            at,
            purpose,
            consent,
            ..Default::default()
        };
        let account = node.explain_request(request).await?;

        if is_for_people && !output.is_json() {
            let zone = screen::zone().unwrap_or(TimeZone::UTC);
            let explanation = if self.all_flags || !screen::is_for_people() {
                Explanation::new(&account, language, &zone)
            } else {
                in_periods(&account, language, &zone)
            };
            output.line(ForStaff(explanation))?;
        } else {
            warn_of_gap([&account.decision]);
            output.result(&account.shown())?;
        }
        Ok(Exit::Done)
    }
}

/// The explanation with periods and, if there are any, a note on how to see their flags.
fn in_periods(account: &ExplanationView, language: Language, zone: &TimeZone) -> Explanation {
    let mut explanation = Explanation::with_periods(account, language, zone);
    if group_periods(&account.flags, |flag| flag).len() < account.flags.len() {
        let note = msg!(explain_note, note = msg!(explain_note_periods));
        explanation.notes.push(note.text(language));
    }
    explanation
}

/// The fixed form, for programs. People get the text for staff.
impl Render for ExplanationView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let decision = &self.decision;
        writeln!(f, "subject  {}", decision.subject)?;
        writeln!(f, "at       {}", time_or_dash(self.at))?;
        let until = decision
            .apply_until
            .map_or_default(|until| format!(", until {until}"));
        writeln!(
            f,
            "apply    {} ({}){until}",
            decision.apply, decision.because
        )?;
        if let Some(own) = &self.borrower.reported_measure {
            writeln!(
                f,
                "result   {} (our loan system applies it itself)",
                own.measure
            )?;
        }
        for (whose, held) in [("consortium", &decision.consortium), ("own", &decision.own)] {
            writeln!(f, "{whose}: {}", sentence(held))?;
        }

        if let Some(EndingView {
            measure,
            because,
            flag,
            since,
            at: Some(at),
        }) = &self.borrower.ended
        {
            let flag = flag
                .as_ref()
                .map_or_default(|flag| format!(", flag {flag}"));
            let since = since.map_or_default(|since| format!("in force since {since}, "));
            writeln!(f, "ended: {measure}, {since}until {at}: {because}{flag}")?;
        }
        for act in &self.local {
            writeln!(f, "local: {}", act.shown())?;
        }

        if self.flags.is_empty() {
            writeln!(f, "\nno flag is known")?;
        }
        let arithmetic = Arithmetic {
            flags: (1..).zip(&self.flags).collect(),
            measures: &self.measures,
            transitions: &self.transitions,
            now: self.freshness.as_of.max(self.at),
            standing_name,
        };
        write!(f, "{arithmetic}{}", ActivityTable(self))?;

        if let Some(check) = &self.last_check {
            check.render(f)?;
        } else if let Some(counter) = &self.counter {
            let why = counter
                .problem
                .as_deref()
                .unwrap_or("no application check is on record here");
            writeln!(
                f,
                "\napplications and loans are unknown: {}",
                printable(why)
            )?;
        }

        for note in check_notes(self) {
            writeln!(f, "\nhint: {}", note.text(Language::English))?;
        }
        for hint in &self.hints {
            writeln!(f, "\nhint: {hint}")?;
        }
        write!(f, "\n{}", self.freshness.shown())
    }
}

fn sentence(decision: &DecisionView) -> String {
    let DecisionView {
        announced,
        effective,
        ..
    } = decision;
    let since = decision
        .since
        .map_or_default(|since| format!(", since {since}"));
    let until = decision.until.map_or_else(
        || ", no change to come".to_owned(),
        |until| format!(", until {until}"),
    );
    format!("{announced} announced, {effective} in force{since}{until}")
}

#[cfg(test)]
mod tests;
