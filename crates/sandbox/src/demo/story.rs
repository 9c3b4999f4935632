//! One borrower, two reports and one mistake: what each lender's node decides, and when.

use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use interlock_client::identifier;
use interlock_client::view::time;
use interlock_i18n::{Language, Message, msg};
use interlock_record::{IdType, Measure, Reason, StatementId, Time};
use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{self, DecisionChange};
use tokio::time::{Instant, timeout};
use tonic::Streaming;
use unicode_width::UnicodeWidthStr as _;

use super::Print;
use super::consortium::{LENDERS, Members, REFERENCE};
use crate::drafts;
use interlock_client::term::wire;

/// A valid identity number that nobody can have: there is no region 999999.
const PERSON: &str = "999999199001010016";
/// How long a decision may take to come into force.
const LIMIT: Duration = Duration::from_secs(30);
/// The error for an answer without a time.
const NO_TIME: &str = "the node does not say when";
/// Width of the column that says what happened.
const EVENT_WIDTH: usize = 46;
/// Replaces the time in a row that has none.
pub(super) const INDENT: &str = "        ";

/// The story, as it goes on.
pub(super) struct Story<'a> {
    members: &'a Members,
    /// What each node says of its decisions.
    watches: Vec<Streaming<v1::WatchDecisionsResponse>>,
    language: Language,
    print: &'a mut Print<'a>,
    since: Instant,
}

fn person() -> v1::Subject {
    identifier(IdType::IdNumber, PERSON)
}

impl<'a> Story<'a> {
    /// Watches the borrower at all nodes.
    pub(super) async fn begin(
        members: &'a Members,
        language: Language,
        print: &'a mut Print<'a>,
    ) -> Result<Self> {
        let mut watches = Vec::new();
        for client in &members.clients {
            let request = v1::WatchDecisionsRequest {
                subjects: vec![person()],
                start: v1::WatchStart::Tail.into(),
                ..Default::default()
            };
            let mut watch = client.call(&request).await?;
            // The first message says that it watches.
            watch.message().await?;
            watches.push(watch);
        }
        Ok(Self {
            members,
            watches,
            language,
            print,
            since: Instant::now(),
        })
    }

    pub(super) async fn tell(&mut self) -> Result<()> {
        self.line(&format!(
            "{}\n",
            msg!(demo_introduction).text(self.language)
        ))?;
        let (_, at) = self
            .raise(0, v1::Reason::FraudSuspected, v1::Severity::High, 90)
            .await?;
        let began = self.since.elapsed();
        let decided = self
            .all_decide(DecisionChange::Announced, Measure::Review)
            .await?;
        let ms = latest_after(&decided, at);
        self.event(
            began,
            &msg!(demo_suspicion),
            Measure::Review,
            &msg!(demo_suspicion_timing, ms),
        )?;
        self.all_decide(DecisionChange::Effective, Measure::Review)
            .await?;

        let (flag, _) = self
            .raise(1, v1::Reason::Overdue, v1::Severity::Critical, 100)
            .await?;
        let began = self.since.elapsed();
        let in_force = self
            .all_decide(DecisionChange::Effective, Measure::Lock)
            .await?;
        let first = in_force.iter().min();
        let ms = first.map_or_default(|first| latest_after(&in_force, *first));
        self.event(
            began,
            &msg!(demo_overdue),
            Measure::Lock,
            &msg!(demo_overdue_timing, ms),
        )?;
        self.reasons().await?;

        let request = v1::WithdrawRequest {
            statement: flag,
            cause: v1::WithdrawCause::Error.into(),
            ..Default::default()
        };
        let client = &self.members.clients[1];
        let at = client.withdraw(request).await?.time.context(NO_TIME)?;
        let began = self.since.elapsed();
        let opened = self
            .all_decide(DecisionChange::Effective, Measure::Review)
            .await?;
        let ms = latest_after(&opened, at);
        let timing = msg!(demo_withdrawal_timing, ms);
        self.event(began, &msg!(demo_withdrawal), Measure::Review, &timing)
    }

    /// Has a lender report the borrower; returns the report, and when it was made.
    async fn raise(
        &self,
        lender: usize,
        reason: v1::Reason,
        severity: v1::Severity,
        confidence: u32,
    ) -> Result<(Vec<u8>, Time)> {
        let flag = v1::FlagDraft {
            confidence,
            ..drafts::flag(person(), reason, severity, REFERENCE)
        };
        let request = v1::RaiseFlagsRequest {
            flags: vec![flag],
            ..Default::default()
        };
        let client = &self.members.clients[lender];
        let answer = client.raise_flags(request).await?;
        let flag = answer
            .statements
            .into_iter()
            .next()
            .context("no flag was raised")?;
        Ok((
            flag.parse::<StatementId>()?.0.to_vec(),
            answer.time.context(NO_TIME)?,
        ))
    }

    /// Waits until every node has written this down; returns when each did.
    async fn all_decide(&mut self, change: DecisionChange, to: Measure) -> Result<Vec<Time>> {
        let mut times = Vec::new();
        for (lender, watch) in LENDERS.iter().zip(&mut self.watches) {
            let decided = async {
                while let Some(message) = watch.message().await? {
                    let Some(Kind::Event(event)) = message.kind else {
                        continue;
                    };
                    if event.change() == change && event.to == wire(to) {
                        return time(event.recorded_at).context(NO_TIME);
                    }
                }
                bail!("its node has ended")
            };
            let decided = timeout(LIMIT, decided).await;
            let decided = decided.with_context(|| format!("{lender} does not decide {to}"))?;
            times.push(decided.with_context(|| lender.to_string())?);
        }
        Ok(times)
    }

    /// Says why the borrower is locked, as lender-5 would read it.
    async fn reasons(&mut self) -> Result<()> {
        let client = &self.members.clients[4];
        let account = client.explain(person(), None).await?;
        let points = |reason: Reason| {
            let flag = account.flags.iter().find(|flag| flag.reason == reason);
            flag.map_or(0, |flag| flag.points)
        };
        let fraud = points(Reason::FraudSuspected);
        let overdue = points(Reason::Overdue);
        let why = msg!(demo_points, fraud, overdue, sum = fraud + overdue);
        self.line(&format!("{INDENT}{}", why.text(self.language)))
    }

    fn event(
        &mut self,
        at: Duration,
        event: &Message,
        measure: Measure,
        timing: &Message,
    ) -> Result<()> {
        let step = msg!(
            demo_step,
            seconds = format!("{:>4.1}", at.as_secs_f64()),
            event = event_column(event, self.language),
            measure = measure_column(measure, self.language),
            timing = *timing,
        );
        self.line(&step.text(self.language))
    }

    fn line(&mut self, text: &str) -> Result<()> {
        Ok((self.print)(text)?)
    }
}

pub(super) fn event_column(event: &Message, language: Language) -> String {
    padded(&event.text(language), EVENT_WIDTH)
}

pub(super) fn measure_column(measure: Measure, language: Language) -> String {
    let name = |measure: Measure| msg!(measure, measure).text(language);
    let widest = name(Measure::Review)
        .width()
        .max(name(Measure::Lock).width());
    padded(&name(measure), widest + 1)
}

/// The text, followed by spaces up to `width` terminal columns.
fn padded(text: &str, width: usize) -> String {
    text.to_owned() + &" ".repeat(width.saturating_sub(text.width()))
}

/// Milliseconds from `at` to the latest of `times`.
fn latest_after(times: &[Time], at: Time) -> String {
    let latest = times.iter().max().copied().unwrap_or(at);
    let micros = latest.since(at).micros();
    format!("{}.{}", micros / 1_000, micros % 1_000 / 100)
}
