//! Words for the events of one borrower, in the report and while nodes play a scenario.

use interlock_i18n::{Message, msg};
use interlock_record::{ActivityKind, Measure, Outcome, Span, Statement, Time};
use interlock_report::duration;
use interlock_sim::cascade::Scenario;

/// A time as the day of the scenario and the time of that day.
pub fn moment(scenario: &Scenario, at: Time) -> Message {
    let seconds = seconds(at.since(scenario.start));
    let time = format!(
        "{:02}:{:02}:{:02}",
        seconds / 3_600 % 24,
        seconds / 60 % 60,
        seconds % 60
    );
    msg!(sim_moment, day = day(scenario, at), time)
}

/// The day of the scenario, from 1.
pub(crate) fn day(scenario: &Scenario, at: Time) -> u64 {
    seconds(at.since(scenario.start)) / 86_400 + 1
}

/// A setting's duration, in a unit that needs no rounding.
pub(crate) fn span(span: Span) -> Message {
    let millis = span.micros().unsigned_abs() / 1_000;
    let count = seconds(span);
    if !millis.is_multiple_of(1_000) {
        msg!(sim_milliseconds, count = millis)
    } else if !count.is_multiple_of(60) {
        msg!(seconds, count)
    } else if !count.is_multiple_of(3_600) {
        msg!(minutes, count = count / 60)
    } else if count.is_multiple_of(86_400) {
        duration(count)
    } else {
        msg!(hours, count = count / 3_600)
    }
}

fn seconds(span: Span) -> u64 {
    span.micros().unsigned_abs() / 1_000_000
}

/// What a platform does by publishing a statement, or none if a story can do without it.
pub fn event(scenario: &Scenario, platform: u32, statement: &Statement) -> Option<Message> {
    let lender = scenario.member(platform);
    Some(match statement {
        Statement::Flag(flag) if !flag.derived_from.is_empty() => msg!(sim_event_copy, lender),
        Statement::Flag(flag) => {
            let reason = msg!(report_reason, reason = flag.reason);
            let severity = msg!(severity, severity = flag.severity);
            msg!(sim_event_flag, lender, reason, severity)
        }
        Statement::Withdraw(_) => msg!(sim_event_withdrawal, lender),
        Statement::Recall(_) => msg!(sim_event_recall, lender),
        Statement::Cure(_) => msg!(sim_event_cure, lender),
        Statement::Dispute(_) => msg!(sim_event_dispute, lender),
        Statement::Resolve(it) if it.outcome == Outcome::Rejected => {
            msg!(sim_event_rejection, lender)
        }
        Statement::Resolve(_) => msg!(sim_event_upholding, lender),
        Statement::Release(_) => msg!(sim_event_release, lender),
        Statement::Activity(it) if it.kind == ActivityKind::Applied => {
            msg!(sim_event_application, lender)
        }
        Statement::Activity(_)
        | Statement::Receipt(_)
        | Statement::Seen(_)
        | Statement::Erase(_) => return None,
    })
}

/// How many platforms apply which measure, the most severe first.
pub fn measures(applied: &[Measure]) -> Message {
    let counts = Measure::ALL[1..].iter().rev().filter_map(|measure| {
        let count = applied.iter().filter(|it| *it == measure).count();
        let lenders = msg!(lenders, count);
        (count > 0).then(|| msg!(sim_measure_at, measure = msg!(measure, measure), lenders))
    });
    Message::list(counts, msg!(separator_comma)).unwrap_or_else(|| msg!(sim_no_measure))
}
