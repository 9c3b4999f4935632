//! `WatchDecisions`: first the state, which is the decision on every subject, then each change from
//! the journal, without end. With a cursor only the changes after it.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use interlock_engine::ledger::rows::{DecisionRow, JournalRow, LocalRow, measure};
use interlock_engine::ledger::{Column, LedgerError, Row, number_key, row};
use interlock_engine::replica::{
    DecidedMeasure, EntryFilter, JournalEntry, JournalEvent, JournalPage, LocalEvent, MAX_SET_BACK,
};
use interlock_node::readiness::Verdict;
use interlock_record::{Measure, SubjectTag, Time};
use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::{ErrorReason, Violations, refusal, timestamp, v1};
use tonic::Result;

use super::watch_customers::{customers_events, customers_state};
use super::watch_people::WatchedPeople;
use super::watch_restrictions::{Cursors, as_restriction, send_restrictions};
use crate::borrower::Borrower;
use crate::queries::journal_stream::{
    Cursor, Ended, Heartbeat, JournalRange, MAX_WAITING, MessageSender, Messages, check_resumable,
    floor, send_journal_while, stream, verdict_after_read,
};
use crate::responses::{id_bytes, stored_time};
use crate::{ReadContext, SubjectScan, decode_row, read_for_stream, requests, responses};

/// How long the state of customers waits at most for records that others have and the node lacks.
const CATCH_UP_PATIENCE: Duration = Duration::from_secs(60);
/// How often it looks whether they have come.
const CATCH_UP_POLL: Duration = Duration::from_millis(100);

/// How many subjects' decisions are read at once for the state.
const SUBJECTS_AT_ONCE: usize = 256;

pub(super) type Message = v1::WatchDecisionsResponse;

/// Which decisions a client wants.
pub(super) struct Filter {
    pub at_least: Measure,
    /// Empty: all subjects.
    subjects: BTreeSet<SubjectTag>,
    /// Empty: all kinds.
    changes: Vec<i32>,
    /// Only this member's customers, with their references.
    pub customers: bool,
    /// The people of a watch by raw identifiers, in place of `subjects`.
    people: Option<Arc<WatchedPeople>>,
    /// Whether a new fault is reported before the pending events.
    early_warnings: bool,
}

impl Filter {
    pub(super) fn wants(&self, subject: SubjectTag, measures: &[Measure]) -> bool {
        (self.subjects.is_empty() || self.subjects.contains(&subject))
            && measures.iter().any(|measure| *measure >= self.at_least)
    }

    /// Whether the client wants events with this `change`.
    pub(super) fn wants_change(&self, change: i32) -> bool {
        self.changes.is_empty() || self.changes.contains(&change)
    }

    /// Whether the node must keep easings from this client, which has not asked for the warning to ignore them.
    pub(super) fn holds_easings(&self, verdict: &Verdict) -> bool {
        !self.early_warnings && verdict.reasons.contains(&v1::DegradedReason::DataLoss)
    }

    /// Prepares for entries that are read again.
    fn forget_sent(&self) {
        if let Some(people) = &self.people {
            people.forget_sent();
        }
    }
}

/// The messages for a client.
///
/// # Errors
/// For a cursor that the client cannot go on from, or a wrong field.
pub(super) async fn watch_decisions(
    context: &ReadContext,
    request: &v1::WatchDecisionsRequest,
    subjects: Vec<Borrower>,
) -> Result<Messages<Message>> {
    let mut violations = Violations::default();
    let at_least = requests::measure("at_least", request.at_least, &mut violations);
    let begin = v1::WatchStart::try_from(request.start).map_err(|_| "expected a start");
    let begin = violations.check("start", begin);
    // Getters skip the values that this release does not know.
    let has_known_change = request
        .changes()
        .any(|change| change != v1::DecisionChange::Unspecified);
    if !request.changes.is_empty() && !has_known_change {
        violations.add("changes", "expected at least one known kind of change, such as DECISION_CHANGE_APPLIED, or an empty list for all");
    }
    let (at_least, begin) = violations.finish(at_least.zip(begin))?;

    let changes = request.changes.clone();
    let customers = request.customers;
    let early_warnings = request.early_warnings;
    let (subjects, people) = if customers || subjects.iter().all(|it| it.by_tag) {
        (subjects.iter().flat_map(Borrower::tags).collect(), None)
    } else {
        (
            BTreeSet::new(),
            Some(Arc::new(WatchedPeople::new(subjects))),
        )
    };
    let filter = Filter {
        at_least,
        subjects,
        changes,
        customers,
        people,
        early_warnings,
    };

    let end = context.journal_end();
    let mut range = JournalRange::after(end, EntryFilter::Changes);
    range.resumed = Cursor::read(&request.cursor, &context.store, end)?;
    if let Some(cursor) = range.resumed {
        check_resumable(floor(context).await?, cursor.number)?;
        range.after = cursor.number;
    }
    let with_state = range.resumed.is_none() && begin != v1::WatchStart::Tail;

    let context = context.clone();
    Ok(stream(MAX_WAITING, async move |sender| {
        let _open = customers.then(|| context.customer_streams.subscribe());
        send_decisions(&context, Arc::new(filter), range, with_state, &sender)
            .await
            .err()
            .flatten()
    }))
}

/// Sends the snapshot, if one is wanted, and then the events, without end.
async fn send_decisions(
    context: &ReadContext,
    filter: Arc<Filter>,
    mut range: JournalRange,
    with_state: bool,
    sender: &MessageSender<Message>,
) -> Result<Infallible, Ended> {
    let mut subjects = 0;
    let mut verdict = context.readiness.verdict();
    if with_state {
        (range.after, subjects, verdict) = send_snapshot(context, &filter, range, sender).await?;
    }

    let caught_up = |number, subjects, verdict, is_early| Message {
        kind: Some(state_end(context, &filter, subjects, verdict, is_early)),
        cursor: range.cursor(&context.store, number).to_string(),
    };
    let greeting = caught_up(range.after, subjects, verdict.clone(), false);
    sender.send(Ok(greeting)).await.map_err(|_| None)?;

    let messages = |page| async {
        let events = page_events(context, &filter, page).await?.into_iter();
        let messages = events.map(|(number, event)| Message {
            kind: Some(Kind::Event(event)),
            cursor: range.cursor(&context.store, number).to_string(),
        });
        Ok(messages.collect())
    };
    let mut rest = range;
    loop {
        let heartbeat = Heartbeat {
            verdict,
            early_warnings: filter.early_warnings,
            message: |number, verdict, is_early| Some(caught_up(number, 0, verdict, is_early)),
        };
        let goes_on = |verdict: &Verdict| !filter.holds_easings(verdict);
        rest.after =
            send_journal_while(context, rest, sender, messages, heartbeat, goes_on).await?;

        filter.forget_sent();
        rest.after = send_restrictions(context, &filter, rest, Cursors::Sent, sender).await?;
        filter.forget_sent();
        verdict = Verdict {
            reasons: vec![v1::DegradedReason::DataLoss],
            ..Verdict::default()
        };
    }
}

/// Sends the snapshot without its end. Returns the last entry that it is sure to include, the number of decisions,
/// and the verdict on them.
async fn send_snapshot(
    context: &ReadContext,
    filter: &Arc<Filter>,
    mut range: JournalRange,
    sender: &MessageSender<Message>,
) -> Result<(u64, u64, Verdict), Ended> {
    if filter.customers {
        wait_for_records(context, sender).await?;
        // Read again, because the state will include the records that arrived during the wait.
        range.after = context.journal_end();
    }
    // A follower lifts every measure that a snapshot lacks, so the snapshot itself is an easing.
    if filter.holds_easings(&context.readiness.verdict()) {
        send_state(context, filter, sender, as_restriction).await?;
        send_restrictions(context, filter, range, Cursors::Withheld, sender).await?;
        range.after = context.journal_end();
    }

    let mut verdict = context.readiness.verdict();
    // The state may include changes after `range.after`. The client gets them once more as events.
    let subjects = send_state(context, filter, sender, |_, it| Some(Kind::State(it))).await?;
    // The node may have degraded while the state was read.
    verdict.add_reasons(&verdict_after_read(context).await?.reasons);
    if filter.holds_easings(&verdict) {
        let why =
            "the node has found a loss of data during the snapshot: start again without a cursor";
        return Err(Some(refusal(ErrorReason::CursorOfOtherStore, why)));
    }
    Ok((range.after, subjects, verdict))
}

/// The events of a page that pass the filter, each with the entry after which a client would resume.
pub(super) async fn page_events(
    context: &ReadContext,
    filter: &Arc<Filter>,
    page: Arc<JournalPage>,
) -> Result<Vec<(u64, v1::DecisionEvent)>> {
    if !filter.customers && filter.people.is_none() {
        let event = |entry: &JournalEntry| Some((entry.number, decision_event(entry, filter)?));
        return Ok(page.entries.iter().filter_map(event).collect());
    }

    let this = context.clone();
    let filter = filter.clone();
    read_for_stream(move || match &filter.people {
        Some(people) => people.events(&this, &filter, &page),
        None => customers_events(&this, &filter, &page),
    })
    .await
}

/// The end of a snapshot of so many subjects, or a heartbeat.
pub(super) fn state_end(
    context: &ReadContext,
    filter: &Filter,
    subjects: u64,
    verdict: Verdict,
    is_early: bool,
) -> Kind {
    // One report has either a loss or its acknowledgement, so the client cannot miss both.
    let report = context.writer.last_report();

    Kind::CaughtUp(v1::StateEnd {
        subjects,
        readiness: Some(verdict.into()),
        loss: report.loss.as_ref().map(super::super::operator::loss),
        loss_acknowledged_at: report.counters.loss_acknowledged_at.and_then(stored_time),
        early: is_early.then_some(true),
        outdated_customers: if filter.customers {
            context
                .writer
                .outdated_customers(&context.required_peppers())
        } else {
            0
        },
    })
}

/// Waits, for a limited time, until the node has caught up with its peers. Its store may be new or an old
/// copy, and a follower would lift every customer's lock that the state lacks.
///
/// # Errors
/// When the stream ends meanwhile, with its status, if there is somebody to read it.
async fn wait_for_records(
    context: &ReadContext,
    sender: &MessageSender<Message>,
) -> Result<(), Ended> {
    let patience = tokio::time::sleep(CATCH_UP_PATIENCE);
    tokio::pin!(patience);
    loop {
        let report = context.report().await?;
        if !report.is_catching_up() {
            return Ok(());
        }
        tokio::select! {
            () = &mut patience => return Ok(()),
            () = sender.closed() => return Err(None),
            () = tokio::time::sleep(CATCH_UP_POLL) => {}
        }
    }
}

/// Sends what `kind` makes of every decision that passes the filter, and returns how many messages there were.
async fn send_state(
    context: &ReadContext,
    filter: &Arc<Filter>,
    sender: &MessageSender<Message>,
    kind: fn(&Filter, v1::SubjectDecision) -> Option<Kind>,
) -> Result<u64> {
    let send = |decisions: Vec<v1::SubjectDecision>| {
        let kinds = decisions.into_iter().filter_map(|it| kind(filter, it));
        send_part(kinds.collect(), sender)
    };
    if let Some(people) = filter.people.clone() {
        let this = context.clone();
        let filter = filter.clone();
        let decisions = read_for_stream(move || people.state(&this, &filter)).await?;
        return Ok(send(decisions).await);
    }

    let mut scan = if filter.customers {
        SubjectScan::customers(&context.store, SUBJECTS_AT_ONCE)
    } else {
        SubjectScan::new(&context.store, Column::Decisions, SUBJECTS_AT_ONCE)
    };
    let mut count = 0;
    loop {
        let this = context.clone();
        let filter = filter.clone();
        let decisions;
        (scan, decisions) = read_for_stream(move || {
            let rows = scan.next()?;
            let wanted = if filter.customers {
                customers_state
            } else {
                wanted_decisions
            };
            let decisions = rows.map(|rows| wanted(&this, &filter, &rows)).transpose()?;
            Ok((scan, decisions))
        })
        .await?;

        let Some(decisions) = decisions else {
            return Ok(count);
        };
        if sender.is_closed() {
            return Ok(count);
        }
        count += send(decisions).await;
    }
}

/// Sends a part of the state, and returns how many decisions the client got.
async fn send_part(kinds: Vec<Kind>, sender: &MessageSender<Message>) -> u64 {
    let mut count = 0;
    for kind in kinds {
        if sender
            .send(Ok(Message {
                kind: Some(kind),
                cursor: String::new(),
            }))
            .await
            .is_err()
        {
            break;
        }
        count += 1;
    }
    count
}

fn wanted_decisions(
    context: &ReadContext,
    filter: &Filter,
    rows: &[Row],
) -> Result<Vec<v1::SubjectDecision>, LedgerError> {
    let at = snapshot_time(context)?;
    let view = context.own_view();
    let mut decisions = Vec::new();
    for (key, value) in rows {
        let row = decode_row::<DecisionRow>(value)?;
        let Some(subject) = SubjectTag::from_slice(key) else {
            continue;
        };
        let Some(consortium) = &row.consortium else {
            continue;
        };

        let local = context.row::<LocalRow>(subject)?;
        let decision = responses::subject_decision(&view, subject, Some(&row), local.as_ref(), at);
        let apply = measure(u32::try_from(decision.apply).unwrap_or(0));
        let announced = consortium.announced(at);
        let in_force = consortium.in_force(at);
        let is_empty = consortium.transitions.is_empty() && apply == Measure::None;
        if !is_empty && filter.wants(subject, &[announced, in_force, apply]) {
            decisions.push(decision);
        }
    }
    Ok(decisions)
}

/// The time at which to evaluate the measures of an event: the later of now and when it was recorded.
///
/// An event can be ahead of the clock, and no further event would correct a measure from before it. The exception is
/// a clock that was set back by more than [`MAX_SET_BACK`], after which the node revises its decisions.
pub(super) fn evaluation_time(now: Time, recorded_at: Time) -> Time {
    if recorded_at > now.plus(MAX_SET_BACK) {
        now
    } else {
        now.max(recorded_at)
    }
}

/// The [`evaluation_time`] of a snapshot, which replaces all events so far. Blocks.
pub(super) fn snapshot_time(context: &ReadContext) -> Result<Time, LedgerError> {
    let end = context.journal_end();
    let last_entry = row::<JournalRow>(&context.store, &number_key(end))?;
    let recorded_at = last_entry.and_then(|it| Time::from_micros(it.recorded_at));
    Ok(evaluation_time(
        context.now(),
        recorded_at.unwrap_or(Time::MIN),
    ))
}

/// The event of a journal entry, if it is about a decision that passes the filter.
pub(super) fn decision_event(entry: &JournalEntry, filter: &Filter) -> Option<v1::DecisionEvent> {
    let event = match &entry.event {
        JournalEvent::Announced(decided) => {
            decided_event(v1::DecisionChange::Announced, decided, 0)
        }
        JournalEvent::Effective(decided) => {
            decided_event(v1::DecisionChange::Effective, decided, 0)
        }
        JournalEvent::Revised { decided, corrects } => {
            decided_event(v1::DecisionChange::Revised, decided, *corrects)
        }
        JournalEvent::Local(local) => local_event(local)?,
        _ => return None,
    };
    entry_event(entry, filter, event)
}

/// The event with what it has from its entry, if it passes the filter.
pub(super) fn entry_event(
    entry: &JournalEntry,
    filter: &Filter,
    (subject, measures, event): EventParts,
) -> Option<v1::DecisionEvent> {
    let wanted = filter.wants_change(event.change);
    (wanted && filter.wants(subject, &measures)).then(|| v1::DecisionEvent {
        number: entry.number,
        recorded_at: Some(timestamp(entry.recorded_at)),
        simulated: entry.simulated,
        ended: entry.ended.map(|ended| {
            let at = event.at;
            v1::Ending {
                at,
                measure: event.from,
                ..responses::ending(ended)
            }
        }),
        ..event
    })
}

/// The subject, the measures before and after, and the fields of the event that come from the
/// decision.
pub(crate) type EventParts = (SubjectTag, [Measure; 2], v1::DecisionEvent);

fn decided_event(
    change: v1::DecisionChange,
    decided: &DecidedMeasure,
    corrects: u64,
) -> EventParts {
    let scope = if decided.own {
        v1::Scope::Own
    } else {
        v1::Scope::Consortium
    };
    let event = v1::DecisionEvent {
        change: change.into(),
        subject: decided.subject.to_vec(),
        scope: scope.into(),
        from: responses::measure_number(decided.from),
        to: responses::measure_number(decided.to),
        at: Some(timestamp(decided.at)),
        because: id_bytes(&decided.because),
        frontier_digest: decided.frontier.to_vec(),
        corrects,
        arrivals: decided.arrivals,
        ..v1::DecisionEvent::default()
    };
    (decided.subject, [decided.from, decided.to], event)
}

/// The event of a change of the measure that this member applies or simulates.
pub(crate) fn local_event(local: &LocalEvent) -> Option<EventParts> {
    let (LocalEvent::Applied {
        subject,
        from,
        to,
        at,
        ..
    }
    | LocalEvent::Simulated {
        subject,
        from,
        to,
        at,
    }) = *local
    else {
        return None;
    };

    let (subject, measures, mut event) = applied_event(subject, [from, to], at);
    match *local {
        LocalEvent::Applied { because, .. } => {
            event.set_applied_because(responses::because(because));
        }
        _ => event.set_change(v1::DecisionChange::Simulated),
    }
    Some((subject, measures, event))
}

/// A change of the measure to enforce.
pub(crate) fn applied_event(subject: SubjectTag, [from, to]: [Measure; 2], at: Time) -> EventParts {
    let event = v1::DecisionEvent {
        change: v1::DecisionChange::Applied.into(),
        subject: subject.to_vec(),
        scope: v1::Scope::Local.into(),
        from: responses::measure_number(from),
        to: responses::measure_number(to),
        at: Some(timestamp(at)),
        ..v1::DecisionEvent::default()
    };
    (subject, [from, to], event)
}

#[cfg(test)]
mod tests;
