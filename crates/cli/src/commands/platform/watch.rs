//! `interlock watch`: follow decisions.

use std::io;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::follow::next_message;
use interlock_admin::times::LocalTime;
use interlock_admin::wording::{counted, short};
use interlock_client::view::{CustomerDecisionView, EventView, Scope, SubjectView, Term, Update};
use interlock_client::{Start, decisions_from};
use interlock_record::Measure;
use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{WatchDecisionsRequest, WatchDecisionsResponse};
use serde::Serialize;

use crate::client::{NodeArgs, SubjectArgs};
use crate::exit::{say, say_as_program};
use crate::output::Output;
use crate::progress;
use crate::screen;
use crate::term::{term, wire};
use crate::view::{Render as _, lost_data, time_or_dash};

/// Print decisions as they change, until interrupted.
///
/// Starts with the current state of all borrowers, unless --tail or --cursor is given. Messages are
/// delivered in order, at least once. If the node becomes unavailable, the command reconnects and
/// resumes from the last cursor. Every JSON line after the initial state has a `cursor`: save it
/// and pass it to --cursor to resume after that line.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock watch --tail --at-least LOCK
  interlock watch -o json --cursor \"$(cat cursor)\" | while read -r line; do ...; done")]
pub(crate) struct Watch {
    /// Resume after this cursor (exclusive).
    #[arg(long, conflicts_with_all = ["state", "tail"])]
    cursor: Option<String>,
    /// Print all current decisions first, then changes (the default).
    #[arg(long, conflicts_with = "tail")]
    state: bool,
    /// Only changes from now on.
    #[arg(long)]
    tail: bool,
    /// Only changes from or to a measure at least this severe.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    at_least: Option<Measure>,
    /// Only this platform's customers, by its own references: see `interlock customers`.
    #[arg(long)]
    customers: bool,
    #[command(flatten)]
    subjects: SubjectArgs,
    /// Exit with code 0 after this many events.
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u64).range(1..))]
    limit: Option<u64>,
    #[command(flatten)]
    node: NodeArgs,
}

/// One line of JSON.
#[derive(Debug, Serialize)]
struct Line {
    kind: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    cursor: Option<String>,
    #[serde(flatten)]
    message: Update,
}

/// Whether lines may have colours.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Colour {
    Never,
    Always,
}

impl Watch {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let country = self
            .subjects
            .list_country(Box::pin(self.node.connect()))
            .await?;
        let subjects = self
            .subjects
            .any_in(country)?
            .into_iter()
            .map(|named| named.subject)
            .collect();
        let start = match (self.cursor, self.tail) {
            (Some(cursor), _) => Start::After(cursor),
            (None, true) => Start::Tail,
            (None, false) => Start::State,
        };

        let node = self.node.connect().await?;
        let request = WatchDecisionsRequest {
            at_least: self.at_least.map_or(0, wire),
            subjects,
            customers: self.customers,
            ..Default::default()
        };
        let mut spinner = Some(progress::spinner("catching up"));
        let mut follower = node.follow(decisions_from(start, request)).await?;

        let colour = if screen::has_colours(&io::stdout()) {
            Colour::Always
        } else {
            Colour::Never
        };
        let mut events = 0;
        // The node repeats "caught up" to move the cursor on; people need it once.
        let mut told_caught_up = false;
        let mut outdated = 0;
        let mut reported_loss = None;
        let mut degraded = Vec::new();
        loop {
            let message = next_message(&mut follower, say_as_program).await?;
            if let Some(Kind::CaughtUp(end)) = &message.kind
                && std::mem::replace(&mut outdated, end.outdated_customers) < end.outdated_customers
            {
                say(&format!(
                    "warning: {} registered without a pepper that is in use; some flags are missed until the next `interlock customers import`",
                    counted(outdated, "customer")
                ));
            }

            let Some(line) = Line::of(message) else {
                continue;
            };
            if let Update::CaughtUp {
                readiness: Some(verdict),
                ..
            } = &line.message
                && verdict.reasons != degraded
            {
                degraded.clone_from(&verdict.reasons);
                say(&if verdict.ready {
                    "the node is ready".to_owned()
                } else {
                    format!("warning: {verdict}")
                });
            }
            if let Update::CaughtUp {
                loss: Some(loss), ..
            } = &line.message
                && reported_loss.replace(loss.clone()).as_ref() != Some(loss)
            {
                let data = lost_data(loss).unwrap_or_default();
                say(&format!(
                    "warning: the node's store has lost {}; {data}",
                    loss.shown()
                ));
            }

            drop(spinner.take());
            let is_event = matches!(line.message, Update::Event(_));
            if output.is_json() {
                output.json(&line)?;
            } else if let Some(text) = line.text(colour, &mut told_caught_up) {
                output.line(text)?;
            }
            output.flush()?;

            events += u64::from(is_event);
            if self.limit == Some(events) && is_event {
                return Ok(Exit::Done);
            }
        }
    }
}

impl Line {
    /// The line of a message; none for a kind that a newer node may send.
    fn of(response: WatchDecisionsResponse) -> Option<Self> {
        let message = Update::from(response.kind?);
        let kind = match message {
            Update::State(_) => "state",
            Update::CaughtUp { .. } => "caught_up",
            Update::Event(_) => "event",
        };
        let cursor = (!response.cursor.is_empty()).then_some(response.cursor);
        Some(Self {
            kind,
            cursor,
            message,
        })
    }

    fn text(&self, colour: Colour, told_caught_up: &mut bool) -> Option<String> {
        match &self.message {
            Update::State(view) => Some(state_line(view, colour)),
            Update::Event(view) => Some(event_line(view, colour)),
            Update::CaughtUp { subjects, .. } => {
                let first = !std::mem::replace(told_caught_up, true);
                first.then(|| {
                    format!(
                        "-- caught up ({}), following",
                        counted(*subjects, "subject")
                    )
                })
            }
        }
    }
}

fn state_line(view: &SubjectView, colour: Colour) -> String {
    let SubjectView {
        subject,
        apply,
        consortium,
        ..
    } = view;
    let since = time_or_dash(consortium.since);
    let apply = painted(*apply, colour);
    let announced = &consortium.announced;
    let customers = customers(&view.customers, colour);
    format!(
        "{since:<width$}  STATE      {}  {apply} ({announced} announced){customers}",
        short(subject),
        width = LocalTime::columns()
    )
}

fn event_line(view: &EventView, colour: Colour) -> String {
    let EventView {
        change,
        scope,
        subject,
        from,
        to,
        because,
        ..
    } = view;

    let at = time_or_dash(view.at);
    let own = if *scope == Scope::Own { " (own)" } else { "" };
    let ground = view
        .applied_because
        .as_ref()
        .map_or_default(|because| format!(" ({because})"));
    let simulated = if view.simulated { ", simulated" } else { "" };
    let because = match because.len() {
        0 => String::new(),
        flags => format!(", because of {}", counted(flags, "flag")),
    };
    let corrects = view
        .corrects
        .map_or_default(|number| format!(", corrects {number}"));
    let ended = view.ended.as_ref().map_or_default(|ended| {
        let flag = ended
            .flag
            .as_ref()
            .map_or_default(|flag| format!(" of {}", short(flag)));
        format!(", ended by {}{flag}", ended.because)
    });

    let subject = short(subject);
    let to = painted(*to, colour);
    format!(
        "{at:<width$}  {change:<9}  {subject}  {from} -> {to}{own}{ground}{because}{ended}{corrects}{simulated}{}",
        customers(&view.customers, colour),
        width = LocalTime::columns()
    )
}

/// What to enforce for the customers whose identifier it is.
fn customers(customers: &[CustomerDecisionView], colour: Colour) -> String {
    let customer = |it: &CustomerDecisionView| {
        let removed = if it.removed {
            " (no customer any more)"
        } else {
            ""
        };
        format!(
            "; customer {}: {}{removed}",
            it.reference,
            painted(it.apply, colour)
        )
    };
    customers.iter().map(customer).collect()
}

/// The measure's name: green for none, yellow below a lock's neighbourhood, red from there on.
fn painted(measure: Term<Measure>, colour: Colour) -> String {
    let code = match (colour, measure.known()) {
        (Colour::Never, _) | (_, None) => return measure.to_string(),
        (Colour::Always, Some(Measure::None)) => 32,
        (Colour::Always, Some(measure)) if measure >= Measure::Freeze => 31,
        (Colour::Always, Some(_)) => 33,
    };
    format!("\u{1b}[{code}m{measure}\u{1b}[0m")
}

#[cfg(test)]
mod tests {
    use interlock_wire::v1;

    use super::*;

    fn event() -> v1::DecisionEvent {
        v1::DecisionEvent {
            number: 7,
            change: v1::DecisionChange::Effective.into(),
            subject: vec![0xab; 32],
            scope: v1::Scope::Consortium.into(),
            from: v1::Measure::None.into(),
            to: v1::Measure::Lock.into(),
            at: Some(prost_types::Timestamp {
                seconds: 0,
                nanos: 0,
            }),
            because: vec![vec![1; 32], vec![2; 32]],
            ..Default::default()
        }
    }

    fn line(kind: Kind, cursor: &str) -> Line {
        let response = WatchDecisionsResponse {
            kind: Some(kind),
            cursor: cursor.to_owned(),
        };
        Line::of(response).expect("the kind is known")
    }

    #[test]
    fn an_event_is_one_readable_line() {
        let text = line(Kind::Event(event()), "c7").text(Colour::Never, &mut false);
        let expected = "1970-01-01T00:00:00Z         EFFECTIVE  abababababab  NONE -> LOCK, because of 2 flags";
        assert_eq!(text.as_deref(), Some(expected));
        let painted = line(Kind::Event(event()), "c7").text(Colour::Always, &mut false);
        assert!(painted.is_some_and(|text| text.contains("\u{1b}[31mLOCK\u{1b}[0m")));
    }

    #[test]
    fn json_lines_carry_the_cursor_and_no_nesting() {
        let json = serde_json::to_value(line(Kind::Event(event()), "c7")).expect("it is JSON");
        assert_eq!(
            (&json["kind"], &json["cursor"], &json["to"]),
            (&"event".into(), &"c7".into(), &"LOCK".into())
        );
        let state = line(Kind::State(v1::SubjectDecision::default()), "");
        let json = serde_json::to_value(state).expect("it is JSON");
        assert!(json.get("cursor").is_none());
    }

    #[test]
    fn people_are_told_once_that_it_caught_up() {
        let caught_up = line(
            Kind::CaughtUp(v1::StateEnd {
                subjects: 2,
                ..Default::default()
            }),
            "c",
        );
        let mut told = false;
        assert!(caught_up.text(Colour::Never, &mut told).is_some());
        assert!(caught_up.text(Colour::Never, &mut told).is_none());
    }
}
